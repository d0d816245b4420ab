/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The order in which a command works on the members one at a time: those without a role first, so
 * that a mistake shows where it costs least, this host last.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>

#include "proto/base/limits.h"

struct member_turn {
	char name[NAME_BYTES];
	bool is_node, is_self, is_up, is_paused, is_left_out;
	unsigned rank; /* the lowest comes first */
};

struct turns {
	struct member_turn items[MEMBERS_MAX];
	unsigned count;
};

/* Puts the member in its place, by the status document of the daemon here. */
void turns_add(struct turns *turns, const cJSON *status, const char *name, bool is_node);
/* Puts that member before all others, if it is among them. */
void turns_put_first(struct turns *turns, const char *name);
/* Marks the members that --without lists; NULL: none. False, after a message of the command
 * `caller`: it lists something else. A passive witness has no turn, and may be listed. */
bool turns_leave_out(struct turns *turns, const cJSON *status, const char *caller,
                     const char *list);
/* Whether the member is this host or heard by it, as its state in the status document says. */
bool turns_is_up(const cJSON *member);
/* Whether the name is in a list like that of --without. */
bool turns_is_listed(const char *list, const char *name);
