/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What keeps the guard running when nothing else does, and its channel to the worker. After
 * guard_host_open the guard's side neither allocates nor blocks, except where stated.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "daemon/platform/child.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

struct guard_host;

/* Identifies a worker, and never another process that later gets the same process id. */
struct worker_id {
	int64_t pid; /* 0 if there is no worker */
	uint64_t started;
};

/* Hardens this process: locks its memory, raises its priority, and makes it the parent of the
 * worker's orphans. What the host refuses is listed in `lacking` ("": nothing) and is not an error.
 * From now on the host's requests arrive through guard_host_wait. */
enum code guard_host_open(struct guard_host **host, char *lacking, size_t size,
                          struct error *error);
void guard_host_close(struct guard_host *host); /* accepts NULL */

/* The work that the guard must continue to do while it waits for the system. */
struct guard_duty {
	struct instant (*run)(void *context); /* returns when it has to run again */
	void *context;
};

/*
 * Starts the worker: this very program, whatever its file holds by now, with `argv`. The worker
 * finds its connection to the guard with guard_channel_open; the connection closes when either
 * process dies. The worker is held until guard_host_go, and never runs if this process dies first.
 * Where creating a process reads the disk, the call waits for the disk and runs `duty` meanwhile.
 */
enum code guard_host_spawn(struct guard_host *host, char *const argv[],
                           const struct guard_duty *duty, struct worker_id *worker,
                           struct error *error);
void guard_host_go(struct guard_host *host);

enum guard_wake {
	WAKE_TIME = 1 << 0,
	WAKE_WORKER_ENDED = 1 << 1,
	/* the worker has reported for the first time that it is ready */
	WAKE_WORKER_READY = 1 << 2,
	/* the worker is exiting so that the installed binary takes over */
	WAKE_WORKER_REPLACE = 1 << 3,
	WAKE_ASKED_TO_END = 1 << 4,
	WAKE_ASKED_TO_RELOAD = 1 << 5,
};

enum { WORKER_CAUSE_BYTES = 32 };

struct worker_end {
	bool exited;    /* the worker exited by itself, with `status` */
	bool was_asked; /* a shutdown request killed the worker, which did not handle it yet */
	int status;
	/* if the worker did not exit, the name of what terminated it */
	char cause[WORKER_CAUSE_BYTES];
};

/* Waits for an event, at most until `until` on the lease clock. Returns the events as a set of enum
 * guard_wake. */
unsigned guard_host_wait(struct guard_host *host, struct instant until, struct worker_end *end);

/* Answers WAKE_WORKER_REPLACE: the worker may exit now. */
void guard_host_let_go(struct guard_host *host);
/* Forwards the shutdown request to the worker. */
void guard_host_ask_worker(struct guard_host *host);
void guard_host_kill_worker(struct guard_host *host);
/* Kills a worker whose guard is gone. Returns true if the worker no longer exists; otherwise call
 * this again. `error`, which may be NULL, is set only if the worker could not be killed. */
bool guard_host_end_orphan(const struct worker_id *worker, struct error *error);

bool guard_host_worker_lives(const struct worker_id *worker);
/* For the log: what becomes of resources on this system when guard and worker have both ended. */
extern const char GUARD_HOST_AFTERMATH[];

/* Switches to the installed binary once the worker is gone. If a process can replace its program,
 * the guard does so with `argv`, and this does not return; otherwise only workers change. Returns
 * CODE_OK if the next worker runs the new program; otherwise it runs the old program. */
enum code guard_host_renew(struct guard_host *host, char *const argv[], struct error *error);
/* Returns whether this process has the daemon's sockets from before guard_host_renew. Call this
 * before guard_host_open. */
bool guard_host_has_inherited_sockets(void);

/*
 * The deputy (deputy.h) is a process of this very program, which finds its guard with
 * guard_watch_open. It outlasts guard_host_renew, and is dismissed by guard_host_close.
 */

/* Returns whether a deputy is alive that this program has appointed. */
bool guard_host_has_deputy(const struct guard_host *host);
/* Starts a deputy with `argv`, and dismisses any earlier one. May wait for the disk, and runs
 * `duty` meanwhile, as guard_host_spawn does. */
enum code guard_host_appoint(struct guard_host *host, char *const argv[],
                             const struct guard_duty *duty, struct error *error);

enum manager_word {
	MANAGER_READY,     /* the daemon is ready */
	MANAGER_RELOADING, /* the daemon is reloading; MANAGER_READY must follow */
	MANAGER_STOPPING,  /* the daemon is shutting down */
	MANAGER_ALIVE,     /* a keep-alive; see guard_host_manager_interval */
	MANAGER_WORDS
};

/* Notifies the service manager, if there is one. */
void guard_host_notify_manager(struct guard_host *host, enum manager_word word);
/* Returns how often the service manager expects a keep-alive from the guard; 0 if never. */
struct span guard_host_manager_interval(const struct guard_host *host);

/* Kills the child and the descendants that can be found without scanning the host. Returns true if
 * none is left. `error`, which may be NULL, is set only if the system refused a call. */
bool guard_host_try_kill(const struct child_id *id, struct error *error);

/* The worker's end of its channel to the guard. No function on it blocks. */

struct guard_channel;

/* Opens this process's connection to the guard that started it. Returns NULL if there is no guard,
 * or no memory. Call this once, before this process starts anything. *is_managed is set if a
 * service manager starts the next guard. */
struct guard_channel *guard_channel_open(bool *is_managed);
/* Calls `gone` from the loop, once, when the guard is gone. `context` is borrowed until closed. */
enum code guard_channel_watch(struct guard_channel *channel, uv_loop_t *loop,
                              void (*gone)(void *context), void *context, struct error *error);
void guard_channel_close(struct guard_channel *channel); /* accepts NULL */

/* Reports to the guard that this worker is ready. */
void guard_channel_ready(struct guard_channel *channel);
/* Wakes the guard, so that it checks again what is up and until when. */
void guard_channel_wake(struct guard_channel *channel);
/* Reports to the guard that this worker will exit without releasing anything, so that the installed
 * binary takes over. */
void guard_channel_replace(struct guard_channel *channel);
/* Whether the guard has answered guard_channel_replace. The channel must be watched. */
bool guard_channel_may_exit(const struct guard_channel *channel);
/* Whether the guard is gone. */
bool guard_channel_is_dead(const struct guard_channel *channel);
/* Starts the installed binary of this program, with the output streams of this process; a worker
 * starts a new guard that way. The new process is reaped by guard_channel_collect, or in a guard by
 * guard_host_wait. */
enum code guard_channel_start_installed(char *const argv[], int64_t *pid, struct error *error);
/* Reaps a guard that this worker started. Returns true if that guard has exited without taking
 * over. */
bool guard_channel_collect(int64_t pid);

/* --- helpers for each system's guard_host_open */

/* Locks this process's memory, raises its priority, and has it killed last if memory runs out.
 * Lists what the host refused in `lacking`, which is empty if nothing was refused. */
void harden(char *lacking, size_t size);
/* Appends `what` to the list of refused hardening measures in `lacking`. */
void harden_lack(char *lacking, size_t size, const char *what);
