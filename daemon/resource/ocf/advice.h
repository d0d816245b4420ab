/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Asks the agent of a resource, once and without blocking, for the times that the file does not
 * set. Knows nothing of starts and stops.
 */
#pragma once

#include "daemon/resource/resource.h"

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
