/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Renews leases and votes from a second thread while the loop is held up in a blocking call
 * (daemon/platform/blocking.h). The renewer reads heartbeats, steps the member and sends its
 * heartbeats. It queues all other effects, and the loop applies them in order when it continues.
 *
 * This is safe because the member takes no effect for done before an event says so. To the member,
 * the resources, the disk and the passive witness are merely slow. Guard, packet gate and watchdog
 * get each lease end before a heartbeat leaves, as on the loop. The renewer gives the guard no sign
 * of life, so the guard still releases what has expired, and replaces a worker that stays blocked.
 *
 * No event confirms that a fence agent was started or cancelled, and the next heartbeat already
 * acknowledges a maintenance. While such an effect waits, the renewer therefore does nothing, and
 * the member is as silent as a paused process.
 */
#pragma once

#include "daemon/io/net.h"
#include "proto/member.h"

struct log;
struct recorder;

/* Everything is borrowed until renewer_close. The hooks are called from the second thread. */
struct renewer_settings {
	const struct member *member;
	struct admission *admission;
	struct net *net;
	struct recorder *recorder; /* may be NULL */
	struct log *log;
	void *context;
	/* Whether the loop is blocked at a point where the next two hooks may be called. */
	bool (*may_step)(void *context);
	/* Steps the member and enforces its lease ends, but applies no effect. */
	void (*step)(void *context, struct event event, struct effects *effects);
	/* Sends the heartbeat that is due, using `page` as scratch space. */
	void (*send)(void *context, struct heartbeat *page);
};

struct renewer;

/* Starts the thread. This and all other functions are for the thread of the loop. */
enum code renewer_open(struct renewer **renewer, const struct renewer_settings *settings,
                       struct error *error);
/* Waits for the thread, and drops what is queued, as a crash would. Accepts NULL. */
void renewer_close(struct renewer *renewer);

/* Call it before the loop sleeps, with the member's deadline. Returns when the loop has to step the
 * member, which is at once if the renewer has run. Accepts NULL. */
struct instant renewer_schedule(struct renewer *renewer, struct instant deadline);

/* Counts the turns that the renewer has taken. Accepts NULL. */
uint64_t renewer_turns(const struct renewer *renewer);

/* Call it after each step of the loop. Returns false if the renewer has not run since the last one.
 * Otherwise `effects` were queued behind the renewer's, for renewer_take. Accepts NULL. */
bool renewer_append(struct renewer *renewer, const struct effects *effects);
/* Moves the oldest queued effects into `effects`. Returns false if nothing is left to do. */
bool renewer_take(struct renewer *renewer, struct effects *effects);

/* Whether the member may be stepped again before these effects are applied. */
bool renewer_may_delay(const struct effect *items, size_t count);
