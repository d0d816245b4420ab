/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A planned move, as a step of other commands.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/main/options.h"

struct move_order {
	const char *role;
	const char *target; /* the target node; NULL means the best other node */
	/* The move is part of a drain, which has printed the plan and must resume the old owner as
	 * soon as the role fails on the target. */
	bool is_step;
	/* The role returns to a node that no operator had chosen, so it may fail back from
	 * there. */
	bool returns;
	/* If this is NULL, each phase is printed. Otherwise nothing is printed, and *outage is set
	 * to the outage, as the daemon has measured it; it is 0 if the role was
	 * already on the target or did not get there. */
	struct span *outage;
	/* If this is not NULL, nothing is printed on stdout, and the object receives the fields of
	 * --json. */
	cJSON *report;
};

/* Moves the role, and waits until it is up, together with its followers and the roles that it
 * displaces to other nodes. Reports failures on stderr. */
enum exit_code move_and_wait(const struct options *options, const struct move_order *order);
/* Moves a role back to `node`, which may have just been resumed, and waits until the role is up.
 * Refuses if another role would be left without a node. With `is_placed`, the move counts as an
 * operator's choice. */
enum exit_code move_back(const struct options *options, const char *role, const char *node,
                         bool is_placed);
