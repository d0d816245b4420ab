/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Subscriptions on the control socket. A watcher gets the whole status at once, soon after each
 * change, and often enough that the leases in it have not expired. A follower gets the location of
 * one role.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdint.h>
#include <uv.h>

#include "daemon/control/control.h"
#include "proto/base/clock.h"
#include "proto/member.h"

/* --- the location of a role */

struct where {
	uint8_t owner;     /* NO_MEMBER: none */
	uint8_t releasing; /* the member that is still releasing the role, or NO_MEMBER */
	enum role_phase phase;
	uint64_t epoch;
};

struct where role_locate(const struct member *member, uint8_t role);
void role_location_add(cJSON *to, const struct setup *setup, const struct where *where);

/* --- clients that follow one role: a line with its location, and another on each change */

struct member;
struct runner;
struct setup;

enum { FOLLOWERS_MAX = 48 };

struct follower {
	/* borrowed until followers_forget; NULL if the slot is free */
	struct control_client *client;
	uint8_t role;
	struct where reported; /* the location that was last sent to the client */
	const char *missing;   /* the last result of runner_missing, while the role is up here */
};

struct followers {
	const struct setup *setup; /* `setup` and `member` are borrowed */
	const struct member *member;
	struct follower followers[FOLLOWERS_MAX];
};

/* Subscribes the client to the role and replies. Refuses if the client already follows a role or
 * there are too many followers. */
void followers_add(struct followers *followers, const struct runner *runner,
                   struct control_client *client, uint8_t role);
/* Notifies the followers whose role has changed. `runner` may be NULL. */
void followers_after_step(struct followers *followers, const struct runner *runner);
/* Removes the client's subscription, so that the client is no longer used. */
void followers_forget(struct followers *followers, const struct control_client *client);

struct member;
struct setup;
struct status_sources;

enum {
	WATCHERS_MAX = 8,
	/* A command that watches the status has a slot that no other watcher can take. */
	WATCHING_COMMANDS_MAX = 16,
	/* The polling interval. Changes within one interval are sent together. */
	WATCHERS_POLL_MS = 100,
	/* The status is sent this often even without a change. Readers consider the daemon dead
	 * after three such intervals of silence. */
	WATCHERS_REPEAT_MS = 1000,
	/* A client that has read nothing for so long is dropped. */
	WATCHERS_PATIENCE_MS = 5000,
};

struct watchers_settings {
	uv_loop_t *loop; /* all pointers in this struct are borrowed */
	const struct setup *setup;
	const struct member *member;
	void *context;
	struct status_sources (*sources)(void *context);
};

struct watcher {
	struct control_client
	    *client;         /* borrowed until watchers_forget; NULL if the slot is free */
	struct instant sent; /* when the last document was sent to this client */
};

struct watchers {
	struct watchers_settings settings;
	uv_timer_t recheck_timer;
	unsigned count;
	struct watcher watchers[WATCHERS_MAX + WATCHING_COMMANDS_MAX];
	uint64_t seen; /* a digest of what was sent last, without the times */
	struct instant sent;
};

void watchers_open(struct watchers *watchers, const struct watchers_settings *settings);
/* Subscribes `client`, which may be a watcher already, and sends it the status. Refuses if there
 * are too many watchers. */
void watchers_add(struct watchers *watchers, struct control_client *client, bool is_command);
/* Sends a changed status now, instead of at the next poll. */
void watchers_flush(struct watchers *watchers);
/* Removes the client's subscription, so that the client is no longer used. */
void watchers_forget(struct watchers *watchers, const struct control_client *client);
/* Call this after the last client has gone. The memory of `watchers` must remain valid until the
 * loop has ended. */
void watchers_close(struct watchers *watchers);
