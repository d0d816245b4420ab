/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The worker's end of its connection to the guard: reports readiness, asks to be replaced, and
 * notices the guard's death. Without a guard, nothing would enforce the leases of a hung worker. So
 * the worker gets a new guard, which kills it and starts another that adopts what runs. If no guard
 * comes, it hands its roles over and exits.
 */
#pragma once

#include <stdbool.h>
#include <uv.h>

#include "proto/base/clock.h"
#include "proto/base/error.h"

struct guard_channel;
struct log;
struct shared_memory;

/* Called from the loop. */
struct guard_link_hooks {
	void *context; /* borrowed until guard_link_close */
	/* The guard has died. */
	void (*orphaned)(void *context);
	/* No new guard has come: hand over everything and leave. */
	void (*no_guard)(void *context);
	/* This process is about to be replaced: extend the leases to cover that. False: they do not
	 * yet; the call is repeated for a limited time. */
	bool (*prolong)(void *context);
	/* Whether this process could exit at once; NULL: it always can. A process cannot exit while
	 * one of its threads waits for a disk, and nobody would renew its leases meanwhile. So the
	 * call is repeated without a limit. */
	bool (*can_exit)(void *context);
	/* The replacement is called off. */
	void (*stay)(void *context);
	/* The guard will start the installed binary: exit now. */
	void (*replaced)(void *context);
};

struct guard_link_settings {
	uv_loop_t *loop; /* borrowed until guard_link_close, as is the log */
	struct log *log;
	/* Owned from now on; NULL: there is no guard, and nothing happens below. */
	struct guard_channel *channel;
	struct shared_memory *memory; /* borrowed; there is one if there is a channel */
	bool is_managed;              /* a service manager starts the next guard */
	char *const *argv;            /* how to start one otherwise; borrowed, NULL at the end */
	struct span heartbeat;
	struct guard_link_hooks hooks;
};

struct guard_link {
	struct guard_link_settings settings;
	bool is_open;
	uv_timer_t timer;
	bool is_replacing;
	bool is_asked_to_end; /* by a signal or the service manager; set by the caller */
	bool is_orphan;       /* its guard has died */
	unsigned looks;       /* checks of whether the leases are long enough */
	unsigned waited_ms;   /* for a new guard */
	int64_t revived;      /* process id of the guard being started; 0: none */
};

enum code guard_link_open(struct guard_link *link, const struct guard_link_settings *settings,
                          struct error *error);
/* Reports that this process is ready. */
void guard_link_ready(struct guard_link *link);
/* A lease ends before the guard would wake up. */
void guard_link_wake_guard(struct guard_link *link);
/* Exits soon, without releasing anything, so that the installed binary takes over. False: there is
 * no guard to start it. */
bool guard_link_replace(struct guard_link *link);
/* Calls that off, unless the guard knows of it already. */
void guard_link_stay(struct guard_link *link);
/* After this process has shut down, the guard executes the installed binary and starts a new
 * worker. False: there is no guard. */
bool guard_link_restart(struct guard_link *link);
/* Whether a guard watches. */
bool guard_link_holds(const struct guard_link *link);
void guard_link_close(struct guard_link *link);
