/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Renews leases and votes from a second thread while the event loop is held up in a blocking call
 * (daemon/platform/blocking.h). The renewer reads heartbeats, steps the member and sends the
 * member's heartbeats. It queues all other effects, and the loop applies them in order when it
 * continues.
 *
 * This is safe because the member considers no effect done until an event says so. To the member,
 * the resources, the disk and the passive witness are merely slow. The guard, the packet gate and
 * the watchdog get each lease end before a heartbeat leaves, as on the loop. The renewer gives the
 * guard no sign of life, so the guard still releases what has expired, and replaces a worker that
 * stays blocked.
 *
 * No event confirms that a fence agent was started or cancelled, and the next heartbeat already
 * acknowledges a maintenance. While such an effect is queued, the renewer therefore does nothing,
 * and the member is as silent as a paused process.
 */
#pragma once

#include "daemon/peers/udp/net.h"
#include "proto/member.h"

struct log;
struct recorder;

/* All pointers are borrowed until renewer_close. The callbacks are called from the renewer's
 * thread. */
struct renewer_settings {
	const struct member *member;
	struct admission *admission;
	struct net *net;
	struct recorder *recorder; /* may be NULL */
	struct log *log;
	void *context;
	/* Returns whether the event loop is blocked at a point where `step` and `send` may be
	 * called. */
	bool (*may_step)(void *context);
	/* Steps the member and enforces its lease ends, but applies no effect. */
	void (*step)(void *context, struct event event, struct effects *effects);
	/* Sends the heartbeat that is due, using `page` as scratch space. */
	void (*send)(void *context, struct heartbeat *page);
};

struct renewer;

/* Starts the renewer's thread. This and all other renewer_ functions must be called from the event
 * loop's thread. */
enum code renewer_open(struct renewer **renewer, const struct renewer_settings *settings,
                       struct error *error);
/* Waits for the renewer's thread to exit, and drops the queued effects, as a crash would. Accepts
 * NULL. */
void renewer_close(struct renewer *renewer);

/* Must be called with the member's deadline before the event loop sleeps. Returns the time at which
 * the loop has to step the member, which is at once if the renewer has run. Accepts NULL. */
struct instant renewer_schedule(struct renewer *renewer, struct instant deadline);

/* Returns how many times the renewer has run in place of the event loop. Accepts NULL. */
uint64_t renewer_turns(const struct renewer *renewer);

/* Must be called after each step that the event loop makes. Returns false if the renewer has not
 * run since the previous step. Otherwise `effects` are queued behind the renewer's effects, for
 * renewer_take. Accepts NULL. */
bool renewer_append(struct renewer *renewer, const struct effects *effects);
/* Moves the oldest queued effects into `effects`. Returns false if the queue is empty. */
bool renewer_take(struct renewer *renewer, struct effects *effects);

/* Returns whether the member may be stepped again before these effects are applied. */
bool renewer_may_delay(const struct effect *items, size_t count);
