/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The commands that members acknowledged, and whether they still hold. Looks at members while
 * their recordings are played in the order of time; knows nothing of leases or files.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "daemon/recorder/player.h"

/* The last acknowledged command of one sort: about a role, its place, or a node. */
struct acknowledgement {
	struct request request; /* id 0: there is none */
	int64_t at_ns;
};

struct acknowledged_role {
	struct acknowledgement wanted; /* stop or start */
	struct acknowledgement move;
	uint32_t counters[MEMBERS_MAX]; /* of the record that each member has */
};

struct acknowledged_member {
	struct acknowledgement pause; /* or resume */
	uint8_t open_count;
	struct own_request open[REQUESTS_MAX]; /* typed there, as after its last step */
};

/* All zero at first. Members and roles have their places in the order in which they appear. */
struct acknowledged {
	uint64_t member_ids[MEMBERS_MAX], role_ids[ROLES_MAX]; /* 0: this place is free */
	struct acknowledged_member members[MEMBERS_MAX];
	struct acknowledged_role roles[ROLES_MAX];
	uint32_t recorded; /* set of the members that were looked at */
	uint64_t count;    /* of commands */
};

/* After each turn of `player`; `now_ns` is its time on a clock that all players share.
 * CODE_INVALID: a command was lost, and `error` says which. */
enum code acknowledged_look(struct acknowledged *all, const struct player *player, int64_t now_ns,
                            struct error *error);
