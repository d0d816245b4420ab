/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A planned move, as a step of other commands.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/main/options.h"

struct move_order {
	const char *role;
	const char *target; /* NULL: the best other node */
	/* Part of a drain, which has printed the plan and must resume the old owner as soon as the
	 * role fails on the target. */
	bool is_step;
	/* The role returns to a node that no operator had chosen, so it may fail back from
	 * there. */
	bool returns;
	/* NULL: each phase is printed. Otherwise only this is set: from the beginning of the stop
	 * until the role is up; 0 if it was there already, or did not get there. */
	struct span *outage;
	/* Not NULL: nothing is printed on stdout, and this object gets the fields of --json. */
	cJSON *report;
};

/* Moves the role, and waits until it is up, as well as its followers and the roles that it
 * displaces to other nodes. Says on stderr what went wrong. */
enum exit_code move_and_wait(const struct options *options, const struct move_order *order);
/* The same for a role that returns to `node`, which may have just been resumed. Refused if another
 * role would be left without a node. With `is_placed` the move counts as an operator's choice. */
enum exit_code move_back(const struct options *options, const char *role, const char *node,
                         bool is_placed);
