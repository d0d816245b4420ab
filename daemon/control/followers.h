/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Clients that follow one role: each gets a line that says where it is, and another one for each
 * change. Knows no verbs.
 */
#pragma once

#include <stdint.h>

#include "daemon/control/control.h"
#include "daemon/control/where.h"

struct member;
struct runner;
struct setup;

struct follower {
	struct control_client *client; /* borrowed until followers_forget; NULL: a free place */
	uint8_t role;
	struct where told;   /* last */
	const char *missing; /* likewise, while the role is up here: see runner_missing */
};

struct followers {
	const struct setup *setup; /* borrowed, as is the next */
	const struct member *member;
	struct follower followers[CONTROL_CLIENTS_MAX];
};

/* Answers the client, or refuses it if it follows a role already or there are too many. */
void followers_add(struct followers *followers, const struct runner *runner,
                   struct control_client *client, uint8_t role);
/* Reports what has changed. `runner` may be NULL. */
void followers_after_step(struct followers *followers, const struct runner *runner);
/* The client is not used any more. */
void followers_forget(struct followers *followers, const struct control_client *client);
