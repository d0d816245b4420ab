/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What keeps the guard running when nothing else does, and its channel to the worker. After
 * guard_host_open the guard's side neither allocates nor blocks, except where stated.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "daemon/platform/child.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

struct guard_host;

/* A worker, and never another process that got its number. */
struct worker_id {
	int64_t pid; /* 0: none */
	uint64_t started;
};

/* Hardens this process: locks its memory, raises its priority, and makes it the parent of the
 * worker's orphans. What the host refuses is listed in `lacking` ("": nothing) and is not an error.
 * From now on the host's requests arrive through guard_host_wait. */
enum code guard_host_open(struct guard_host **host, char *lacking, size_t size,
                          struct error *error);
void guard_host_close(struct guard_host *host); /* accepts NULL */

/* What the guard must go on doing while it waits for the system. */
struct guard_duty {
	struct instant (*run)(void *context); /* returns when it has to run again */
	void *context;
};

/*
 * Starts the worker: this very program, whatever its file holds by now, with `argv`. It finds the
 * connection by guard_channel_open; that closes when either dies. It is held: it begins with
 * guard_host_go, and never if this process dies before. Where creating a process reads the disk,
 * the call waits for that and runs `duty` meanwhile.
 */
enum code guard_host_spawn(struct guard_host *host, char *const argv[],
                           const struct guard_duty *duty, struct worker_id *worker,
                           struct error *error);
void guard_host_go(struct guard_host *host);

enum guard_wake {
	WAKE_TIME = 1 << 0,
	WAKE_WORKER_ENDED = 1 << 1,
	WAKE_WORKER_READY = 1 << 2,   /* it said so for the first time */
	WAKE_WORKER_REPLACE = 1 << 3, /* it ends now, for the program in the file to take over */
	WAKE_ASKED_TO_END = 1 << 4,
	WAKE_ASKED_TO_RELOAD = 1 << 5,
};

enum { WORKER_CAUSE_BYTES = 32 };

struct worker_end {
	bool exited;    /* by itself, with `status` */
	bool was_asked; /* ended by the request to end, for it did not listen yet */
	int status;
	char cause[WORKER_CAUSE_BYTES]; /* otherwise, the name of what ended it */
};

/* Waits for something of the above; `until` on the lease clock. A set of enum guard_wake. */
unsigned guard_host_wait(struct guard_host *host, struct instant until, struct worker_end *end);

/* Passes the request to end on to the worker. */
void guard_host_ask_worker(struct guard_host *host);
void guard_host_kill_worker(struct guard_host *host);
/* Kills a worker whose guard is gone. True: it is not there any more; else ask again.
 * `error`, which may be NULL, is set only if the worker could not be killed. */
bool guard_host_end_orphan(const struct worker_id *worker, struct error *error);

bool guard_host_worker_lives(const struct worker_id *worker);
/* For the log: what becomes of resources on this system when guard and worker have both ended. */
extern const char GUARD_HOST_AFTERMATH[];

/* With the worker gone, switches to the program that is now in our file. If a process can replace
 * its program, the guard does so with `argv`, and this does not return; otherwise only workers
 * change. CODE_OK: the next worker runs the new program. Else it runs the old one. */
enum code guard_host_renew(struct guard_host *host, char *const argv[], struct error *error);

enum manager_word {
	MANAGER_READY,     /* the daemon works */
	MANAGER_RELOADING, /* reloading the file; MANAGER_READY must follow */
	MANAGER_STOPPING,  /* it ends */
	MANAGER_ALIVE,     /* see guard_host_manager_interval */
	MANAGER_WORDS
};

/* Notifies the service manager, if there is one. */
void guard_host_notify_manager(struct guard_host *host, enum manager_word word);
/* How often the manager wants to hear that the guard is alive; 0: it does not. */
struct span guard_host_manager_interval(const struct guard_host *host);

/* Kills the child and what can be found of it without scanning the host. True: nothing is left.
 * `error`, which may be NULL, is set only if the system refused a call. */
bool guard_host_strike(const struct child_id *id, struct error *error);

/* The worker's side. None of it blocks. */

struct guard_channel;

/* This process's connection to the guard that started it; NULL: no guard watches over it, or out of
 * memory. Call it once, before this process starts anything. *is_managed: a service manager starts
 * the next guard. */
struct guard_channel *guard_channel_open(bool *is_managed);
/* Calls `gone` from the loop, once, when the guard is gone. `context` is borrowed until closed. */
enum code guard_channel_watch(struct guard_channel *channel, uv_loop_t *loop,
                              void (*gone)(void *context), void *context, struct error *error);
void guard_channel_close(struct guard_channel *channel); /* accepts NULL */

/* This process works. */
void guard_channel_ready(struct guard_channel *channel);
/* The guard looks again at what is up and until when. */
void guard_channel_wake(struct guard_channel *channel);
/* This process ends now without releasing anything, for the program in the file to continue. */
void guard_channel_replace(struct guard_channel *channel);
/* Whether the guard is gone. */
bool guard_channel_is_dead(const struct guard_channel *channel);
/* Starts what is now in the file of this program, with the output of this process: a worker starts
 * a new guard that way. Collected by guard_channel_collect, or in a guard by guard_host_wait. */
enum code guard_channel_start_installed(char *const argv[], int64_t *pid, struct error *error);
/* True: the guard that was started has ended without having taken over. */
bool guard_channel_collect(int64_t pid);

/* For each system's guard_host_open: lock memory, raise priority, be killed last. */

/* Lists what the host refused in `lacking`; "": nothing. */
void harden(char *lacking, size_t size);
/* Adds a reason. */
void harden_lack(char *lacking, size_t size, const char *what);
