/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The worker's end of its connection to the guard: reports readiness, asks to be replaced, and
 * notices the guard's death. Without a guard, nothing would enforce the leases of a hung worker. So
 * the worker gets a new guard, which kills it and starts another that adopts what runs. If no guard
 * comes, it hands its roles over and exits.
 */
#pragma once

#include <uv.h>

#include "proto/base/clock.h"
#include "proto/base/error.h"

struct guard_channel;
struct log;
struct shared_memory;

/* Callbacks into the worker, all called from the event loop. */
struct guard_link_hooks {
	void *context; /* borrowed until guard_link_close */
	/* The guard has died. */
	void (*orphaned)(void *context);
	/* No new guard has started: the worker must hand over all roles and exit. */
	void (*no_guard)(void *context);
	/* This process is about to be replaced: extend the leases to cover the gap. Returns false
	 * if the leases are still too short; the call is then repeated for a limited time. */
	bool (*prolong)(void *context);
	/* Returns whether this process could exit at once; if the hook is NULL, it always can. A
	 * process cannot exit while one of its threads waits for a disk, and its leases would not
	 * be renewed meanwhile. So the call is repeated without a limit. */
	bool (*can_exit)(void *context);
	/* The replacement of this process has been cancelled. */
	void (*stay)(void *context);
	/* The guard will start the installed binary: exit now. */
	void (*replaced)(void *context);
};

struct guard_link_settings {
	uv_loop_t *loop; /* borrowed until guard_link_close, as is the log */
	struct log *log;
	/* The channel to the guard, which the link takes over. If NULL, there is no guard and the
	 * link does nothing. */
	struct guard_channel *channel;
	struct shared_memory *memory; /* borrowed; never NULL if there is a channel */
	bool is_managed;              /* a service manager starts the next guard */
	/* starts a guard if no service manager does; borrowed, NULL-terminated */
	char *const *argv;
	struct span heartbeat;
	struct guard_link_hooks hooks;
};

struct guard_link {
	struct guard_link_settings settings;
	bool is_open;
	uv_timer_t timer;
	bool is_replacing;
	bool has_told_guard; /* the replacement only waits for the guard's answer */
	/* a signal or the service manager requested a shutdown; set by the caller */
	bool is_asked_to_end;
	bool is_orphan; /* this worker's guard has died */
	/* how often the replacement has checked whether the leases are long enough */
	unsigned polls;
	unsigned waited_ms; /* how long this worker has waited for a new guard */
	int64_t revived;    /* process id of the guard being started; 0: none */
};

enum code guard_link_open(struct guard_link *link, const struct guard_link_settings *settings,
                          struct error *error);
/* Reports to the guard that this worker is ready. */
void guard_link_ready(struct guard_link *link);
/* Wakes the guard, because a lease ends before the guard would wake up by itself. */
void guard_link_wake_guard(struct guard_link *link);
/* Makes the worker exit soon, without releasing anything, so that the installed binary takes over.
 * The worker renews its leases until the guard has answered that it has a successor of its own.
 * Returns false if there is no guard to start that binary. */
bool guard_link_replace(struct guard_link *link);
/* Cancels guard_link_replace, unless the guard has already been notified. */
void guard_link_stay(struct guard_link *link);
/* Asks the guard to execute the installed binary and start a new worker after this process has shut
 * down. Returns false if there is no guard. */
bool guard_link_restart(struct guard_link *link);
/* Returns whether a guard is watching this worker. */
bool guard_link_holds(const struct guard_link *link);
void guard_link_close(struct guard_link *link);
