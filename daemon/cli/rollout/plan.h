/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a reload of this node changes: roles, resources, members, voters and settings, and whether
 * another member must go first. Applies the next daemon's rules to the running daemon's state;
 * changes nothing.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>

#include "config/config.h"
#include "config/edit.h"
#include "daemon/base/buffer.h"
#include "daemon/main/options.h"

struct reload_plan {
	bool is_current;      /* the daemon has this configuration already */
	const char *obstacle; /* why no new worker could follow this one; NULL: one can */
	struct edit_verdict verdict;
	struct buffer changes; /* a line each, or "nothing changes" */
};

/* From the daemon that runs here to `after`, whose setup.self is set if the key did not give it.
 * `objections` as for edit_judge. CODE_NOT_FOUND: no daemon runs, and only the verdict is set.
 * CODE_TIMEOUT, CODE_DENIED. Blocks for options->timeout at most.
 * reload_plan_clear follows in either case. */
enum code reload_plan_make(struct reload_plan *plan, const struct options *options,
                           struct config *after, unsigned objections, struct error *error);
void reload_plan_clear(struct reload_plan *plan);
