/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Retired roles: an earlier incarnation owned them, and the configuration no longer lets this node
 * own them. Their definitions come from the earlier configuration, which is kept in the run
 * directory. proto/policy/ decides how they are given up.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "config/config.h"
#include "proto/state/snapshot_state.h"

struct log;
struct member;
struct cleanup_remains;

struct retire_settings {
	struct config *config; /* borrowed, as are the rest; see retire_open */
	const char *run_dir;
	const struct member *member;           /* not asked before retire_update */
	const struct cleanup_remains *remains; /* of roles without a claim; they are retired, too */
	struct log *log;
	bool is_kept; /* what is up here outlives this process: the configuration must, too */
};

struct retire {
	struct retire_settings settings;
	uint64_t roles; /* that are being given up, a bit for each */
};

/* Call before any cleanup, with settings->config equal to `file`. Adds the earlier definition of
 * each role that `kept` claims and that no longer lists this node, and logs it. A role whose
 * definition is lost is added without resources, if it has records of more than addresses.
 * Blocks. */
void retire_open(struct retire *retire, const struct retire_settings *settings,
                 const struct config *file, const struct kept *kept);

/* The same for what settings->remains has gained since; before the member is initialized. */
void retire_load(struct retire *retire, const struct kept *kept);

/* Adds to `config` what retire_open would for a claim to this role. Changes no file. Blocks. */
void retire_preview(struct config *config, const char *run_dir, uint64_t role);

/* After each step: forgets the definition of a retired role that is down. */
void retire_update(struct retire *retire);
