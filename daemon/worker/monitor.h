/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds out whether one resource that should be down on this host is. Never on the loop: a process
 * follows its unit or runs its `status`. Changes nothing on the host, and leaves no record. Knows
 * no roles.
 */
#pragma once

#include <stdbool.h>

#include "daemon/resource/resource.h"

enum finding {
	FINDING_UNKNOWN, /* an error, a time-out, or an answer that proves nothing */
	FINDING_DOWN,
	FINDING_DOUBTFUL, /* a unit whose stop failed; another stop would only seem to succeed */
	FINDING_STARTING,
	FINDING_UP,
};

struct monitor;

struct monitor_settings {
	struct resource *resource; /* this and the next: borrowed until closed */
	const struct user *user;   /* NULL: as the daemon */
	void *context;
	/* From the loop, for each answer, and so repeatedly for the same. */
	void (*found)(void *context, enum finding finding);
};

/* NULL: out of memory. Starts nothing. */
struct monitor *monitor_open(const struct monitor_settings *settings);
/* Ends what is late, and starts what is due; a process only if `may_start`. True: it started one.
 * To be called at least once a second while the resource should be down. */
bool monitor_turn(struct monitor *monitor, struct instant now, bool may_start);
/* Discards the answer that is under way, and asks again from `due` on. Only writes to memory: the
 * process is killed by the next monitor_turn. */
void monitor_reset(struct monitor *monitor, struct instant due);
/* Asks as soon as possible, unless an answer is under way or a unit is being followed. */
void monitor_hasten(struct monitor *monitor);
/* Whether a `status` runs, or is being killed. */
bool monitor_is_busy(const struct monitor *monitor);
/* Whether there has been an answer since `since`; a unit that is followed always has one. */
bool monitor_has_answered(const struct monitor *monitor, struct instant since);
/* Kills what runs. Accepts NULL. */
void monitor_close(struct monitor *monitor);
