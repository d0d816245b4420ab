/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The roles that an earlier incarnation of this daemon owns and that the configuration does not let
 * this member own any more. What they are made of stands in the configuration of that incarnation,
 * which is kept in the run directory for it. Knows no votes; how such a role is given up is in
 * proto/policy/retire.c.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "config/config.h"
#include "proto/state/state.h"

struct log;
struct member;
struct runner_remains;

struct retire_settings {
	struct config *config; /* borrowed, as are the rest; see retire_open */
	const char *run_dir;
	const struct member *member;          /* not asked before retire_follow */
	const struct runner_remains *remains; /* of roles without a claim; they are retired, too */
	struct log *log;
	bool is_kept; /* what is up here outlives this process: the configuration must, too */
};

struct retire {
	struct retire_settings settings;
	uint64_t roles; /* that are being given up, a bit for each */
};

/*
 * Before anything is cleaned up: adds to settings->config, which is `file` so far, the roles that
 * `kept` has a claim to and that it does not list setup.self for, as they were. A role whose
 * definition is lost is added without resources if it has records of more than addresses. Says in
 * the log what becomes of each. Blocks.
 */
void retire_open(struct retire *retire, const struct retire_settings *settings,
                 const struct config *file, const struct kept *kept);

/* The same for what settings->remains has gained since; before the member is initialized. */
void retire_load(struct retire *retire, const struct kept *kept);

/* Adds to `config` what retire_open would for a claim to this role. Changes no file. Blocks. */
void retire_foresee(struct config *config, const char *run_dir, uint64_t role);

/* After each step: forgets the definition of a retired role that is down. */
void retire_follow(struct retire *retire);

/* Whether `role` may start: nothing it would start is a resource of a retired role that is not down
 * yet, or has the name of one. */
bool retire_allows(const struct retire *retire, uint8_t role);
