/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a reload of this node changes: roles, resources, members, voters and settings, and whether
 * another member must go first. Applies the next daemon's rules to the running daemon's state;
 * changes nothing.
 */
#pragma once

#include "config/config.h"
#include "config/edit.h"
#include "daemon/base/buffer.h"
#include "daemon/main/options.h"

struct reload_plan {
	bool is_current;       /* the daemon has this configuration already */
	const char *obstacle;  /* why no new worker could replace the current one, or NULL */
	struct error watchdog; /* `obstacle` may point to this text */
	struct edit_verdict verdict;
	struct buffer others;  /* a line for each objection after the first */
	struct buffer changes; /* a line for each change, or "nothing changes" */
};

/* Plans the reload from the running daemon to `after`, whose setup.self is set if the key did not
 * determine it. `objections` has the EDIT_ bits of the objections to test for. Returns
 * CODE_NOT_FOUND, with only the verdict set, if no daemon runs; other errors are CODE_TIMEOUT and
 * CODE_DENIED. Blocks for at most options->timeout. Call reload_plan_clear afterwards, even on
 * failure. */
enum code reload_plan_make(struct reload_plan *plan, const struct options *options,
                           struct config *after, unsigned objections, struct error *error);
void reload_plan_clear(struct reload_plan *plan);
