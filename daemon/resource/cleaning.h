/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an earlier incarnation of the daemon left on this host, before there is a runner. Carried
 * out in clean.c.
 */
#pragma once

#include "config/config.h"
#include "proto/base/error.h"

struct shared_memory;

/* The roles of which a process or a script may run on this host. */
struct runner_remains {
	uint8_t count;
	struct {
		uint64_t role;  /* its id */
		uint64_t epoch; /* never 0 */
		char name[NAME_BYTES];
	} roles[ROLES_MAX];
};
/* By the records in the run directory, after runner_sift. Blocks. */
void runner_find_remains(const char *run_dir, struct runner_remains *remains);

struct runner_cleaning {
	const struct config *config;
	const char *run_dir;
	struct shared_memory *memory; /* as in struct runner_settings */
	/* By index of config->roles: the epoch of what runner_adopt is to take over, 0: nothing.
	 * NULL: nothing of any role. */
	const uint64_t *adopted;
	/* Not 0: other nodes are about to start the roles. As in a forced release, all scripts are
	 * stopped at once, and a stop that fails is repeated for this long. Not with `adopted`. */
	struct span force_for;
	void (*report)(void *context, const char *line); /* gets one line for each thing ended */
	void *context;
};

/* Replaces each record that is damaged, of another version or possibly forged by one that the
 * daemon can adopt; see unknown.h. Ignores `adopted`. Blocks. */
enum code runner_sift(const struct runner_cleaning *cleaning, struct error *error);

/*
 * Ends what an earlier incarnation of this daemon left on this host: every virtual address of the
 * configuration on its interface, every process or script resource recorded in the run directory.
 * Left alone is what runs for a role that is to be adopted, whatever the configuration says of it
 * now: see runner_review. Blocks, for as long as the `stop` of a script takes; called before the
 * loop runs and before the first heartbeat. Not getting rid of something is an error: the caller
 * must not go on, for its first heartbeat would free promises. With `adopted`, the thing is
 * then recorded as unknown, and a second call succeeds if its role is adopted.
 */
enum code runner_clean(const struct runner_cleaning *cleaning, struct error *error);
