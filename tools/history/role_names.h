/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A member writes the id of a role that its configuration lacks. The id is a hash of the name, so
 * any entry of any journal that has the name can supply it.
 */
#pragma once

#include "daemon/journal/entry.h"
#include "proto/base/limits.h"

/* Journals can name more roles than one configuration has. */
constexpr size_t ROLE_NAMES_MAX = (size_t)4 * ROLES_MAX;

/* Zero it before use. When it is full, a new name replaces the one that was learned first. */
struct role_names {
	size_t learned;
	struct known_role {
		char id[NAME_BYTES], name[NAME_BYTES];
	} roles[ROLE_NAMES_MAX];
};

void role_names_learn(struct role_names *names, const struct journal_entry *entry);
/* Replaces the id in the entry's role and text with the name. Returns false if an id remains. */
bool role_names_apply(const struct role_names *names, struct journal_entry *entry);
