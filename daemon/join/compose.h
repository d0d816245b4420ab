/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The text of a first configuration, and the sections of members that join. As a person would write
 * it: what is not said has its default. Whether the text is valid is config/'s question.
 */
#pragma once

#include <stdbool.h>

#include "daemon/base/buffer.h"
#include "daemon/join/inviter.h"
#include "proto/base/error.h"
#include "proto/wire/join.h"

struct first_file {
	const char *cluster, *timing;
	struct join_guest self;
	const char *role, *virtual_address, *interface; /* no virtual address: there is no role */
};

/* Whether what a stranger says of itself can stand in a file: a name could end its line and begin
 * another section, with commands. To be asked before any text is composed. */
enum code compose_check(const struct join_guest *guest, struct error *error);

void compose_first(struct buffer *out, const struct first_file *file,
                   const struct inviter_guests *guests);

/* One member. Without `has_vote` it can join a cluster that runs. */
void compose_member(struct buffer *out, const struct join_guest *member, bool has_vote);
