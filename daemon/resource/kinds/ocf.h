/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Questions to a resource agent that change nothing: `meta-data`, `validate-all`. Knows nothing
 * of what the answers mean.
 */
#pragma once

#include "config/ocf_metadata.h"
#include "daemon/resource/resource.h"
#include "daemon/run/program.h"

struct ocf_answer {
	struct child_end end;
	size_t length;
	char text[METADATA_BYTES]; /* what it wrote; more is left out */
};

enum { OCF_ASK_S = 10 }; /* twice what agents advise for these actions */

/* Runs the action in this loop. `user` NULL: as this process. */
struct ocf_question {
	const struct config_resource *config;
	const char *action;
	const struct user *user;
};

/* The same in a loop of its own: blocks for at most OCF_ASK_S. CODE_SYSTEM: it could not be run, or
 * took too long. */
enum code ocf_ask(const struct config_resource *config, const char *action, const struct user *user,
                  struct ocf_answer *answer, struct error *error);

/* --- advice:
 * Asks the agent of a resource, once and without blocking, for the times that the file does not
 * set. Knows nothing of starts and stops.
 */

struct advice;

/* Asks soon, so that a takeover need not wait for it. `done` is called from the loop after each
 * attempt; resource->advised is set if there was an answer, and `problem` is NULL unless the agent
 * could not be executed. `user` is borrowed; NULL: as the daemon. Returns NULL without memory. */
struct advice *advice_open(struct resource *resource, const struct user *user,
                           void (*done)(struct resource *resource, const char *problem));
/* Asks now unless the agent has answered or timed out. True: `done` follows within OCF_ASK_S.
 * Accepts NULL. */
bool advice_ask(struct advice *advice);
void advice_close(struct advice *advice); /* accepts NULL */
