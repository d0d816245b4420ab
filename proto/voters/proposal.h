/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which change of the voters this member would agree to.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/explain/voters_view.h"
#include "proto/state/step.h"

struct proposal {
	struct change change;     /* none, unless this member is a settled voter */
	enum hindrance hindrance; /* why there is none, if the file has other voters */
	uint8_t who;
};

struct proposal proposal_of(const struct member *m, struct instant now);
/* Whether it could have wished for these: they are on the way from its voters to those of the file,
 * or `drop_voter_after` may have left them. */
bool proposal_allows(const struct member *m, const struct voters *voters);
/* A member that is there, and is not known to have the same voters in its file; NO_MEMBER: none. */
uint8_t proposal_dissenter(const struct member *m, struct instant now);
