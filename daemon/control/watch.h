/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Subscriptions on the control socket. A watcher gets the whole status at once, soon after each
 * change, and often enough that the leases in it have not expired. A follower gets the location of
 * one role.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "daemon/control/control.h"
#include "proto/base/clock.h"
#include "proto/member.h"

/* --- the location of a role */

struct where {
	uint8_t owner;     /* NO_MEMBER: none */
	uint8_t releasing; /* still releasing it; NO_MEMBER: none */
	enum role_phase phase;
	uint64_t epoch;
};

struct where role_locate(const struct member *member, uint8_t role);
void role_location_add(cJSON *to, const struct setup *setup, const struct where *where);

/* --- clients that follow one role: a line with its location, and another on each change */

struct member;
struct runner;
struct setup;

struct follower {
	struct control_client *client; /* borrowed until followers_forget; NULL: a free place */
	uint8_t role;
	struct where reported; /* last */
	const char *missing;   /* likewise, while the role is up here: see runner_missing */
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

struct member;
struct setup;
struct status_sources;

enum {
	/* The others are left to commands. */
	WATCHERS_MAX = CONTROL_CLIENTS_MAX / 2,
	/* Changes that are nearer to each other are sent together. */
	WATCHERS_LOOK_MS = 100,
	/* Without a change. Readers take a daemon that is silent for three of them for dead. */
	WATCHERS_REPEAT_MS = 1000,
	/* A client that has read nothing for so long is dropped. */
	WATCHERS_PATIENCE_MS = 5000,
};

struct watchers_settings {
	uv_loop_t *loop; /* borrowed, as is what follows */
	const struct setup *setup;
	const struct member *member;
	void *context;
	struct status_sources (*sources)(void *context);
};

struct watcher {
	struct control_client
	    *client;         /* borrowed until watchers_forget; NULL: this place is free */
	struct instant sent; /* the last document */
};

struct watchers {
	struct watchers_settings settings;
	uv_timer_t look;
	unsigned count;
	struct watcher watchers[WATCHERS_MAX];
	uint64_t seen; /* a digest of what was sent last, without the times */
	struct instant sent;
};

void watchers_open(struct watchers *watchers, const struct watchers_settings *settings);
/* Answers `client`, which may watch already, or refuses when there are too many. */
void watchers_add(struct watchers *watchers, struct control_client *client);
/* The client is not used any more. */
void watchers_forget(struct watchers *watchers, const struct control_client *client);
/* After the last client has gone. The memory is needed until the loop has ended. */
void watchers_close(struct watchers *watchers);
