/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Retired roles are roles that an earlier worker owned, and that the configuration no longer lets
 * this node own. Their definitions come from the earlier configuration, which is kept in the run
 * directory. proto/policy/ decides how they are given up.
 */
#pragma once

#include <stdint.h>

#include "config/config.h"
#include "proto/state/snapshot_state.h"

struct log;
struct member;
struct cleanup_remains;

struct retire_settings {
	/* borrowed, like all these pointers; retire_open adds the retired roles to it */
	struct config *config;
	const char *run_dir;
	const struct member *member; /* not used before the first retire_update */
	/* roles with orphans but without a claim; these are retired too */
	const struct cleanup_remains *remains;
	struct log *log;
	/* resources outlive this process, so the configuration must be saved for the next worker */
	bool is_kept;
};

struct retire {
	struct retire_settings settings;
	uint64_t roles; /* the retired roles that are being given up, one bit for each */
};

/* Adds to settings->config, and logs, the earlier definition of each role that `kept` claims and
 * that no longer lists this node. A role whose definition is lost is added without resources, if it
 * has run records other than those of addresses. Must be called before any cleanup, with
 * settings->config equal to `file`. Blocks. */
void retire_open(struct retire *retire, const struct retire_settings *settings,
                 const struct config *file, const struct kept *kept);

/* Retires the roles that were added to settings->remains since retire_open. Must be called before
 * the member is initialized. */
void retire_load(struct retire *retire, const struct kept *kept);

/* Adds to `config` the definition that retire_open would add for a claim to this role. Changes no
 * file. Blocks. */
void retire_preview(struct config *config, const char *run_dir, uint64_t role);

/* Forgets the saved definition of each retired role that is down. Called after each step of the
 * member. */
void retire_update(struct retire *retire);
