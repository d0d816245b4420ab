/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The runner connects the reconciler (proto/resource/reconcile.h) to the worker, which starts and
 * releases roles, and to the resource kinds, which operate the resources. The runner does not
 * decide the order of operations. Its only link to leases is the `may_act` callback.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/enforce/address_lifetime.h"
#include "daemon/io/log.h"
#include "daemon/platform/network.h"
#include "daemon/resource/address/interference.h"
#include "daemon/resource/callbacks.h"
#include "daemon/resource/engine/cleanup.h"
#include "daemon/resource/engine/maintenance.h"
#include "daemon/resource/stop_time.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/wire/heartbeat.h"

struct action_times;
struct copies;
struct shared_memory;
struct runner;

struct runner_settings {
	/* borrowed until the runner is closed, like all these pointers */
	const struct config *config;
	const char *run_dir;
	const char *state_dir;
	struct log *log;
	struct shared_memory
	    *memory; /* holds the guard's ledger of running resources; NULL if there is no guard */
	struct guard_channel *guard; /* the channel to the guard; NULL if there is no guard */
	struct copies *copies;       /* NULL if this node has no replicated copies */
	struct handover *handover;   /* may be NULL */
};

struct resource_view {
	enum resource_state state;
	bool since_known;
	struct instant since;   /* when the resource entered `state` */
	uint32_t restarts;      /* the number of restarts in place since the role came up here */
	char last_failure[160]; /* the error that caused the last restart, or "" */
	/* the resource has failed, which is ignored until its maintenance ends */
	bool is_failure_ignored;
	/* the resource has exited or was stopped by hand, and no restart has begun */
	bool is_left_alone;
	/* the scheduled action: "restart", "failover", "stop", or NULL for none */
	const char *action;
	struct span action_in;
	/* The resource counts as up, although a probe has failed this many times in a row. */
	uint8_t failed_probes;
	bool
	    keeps_failing; /* it has failed twice in a short time, and has not been up long since */
	bool is_critical;  /* a role on this node cannot run without it */
	bool has_pid;
	bool is_unfit; /* this host lacks something that the resource needs */
	int64_t pid;
	/* the resource is up, and its processes are silenced when the lease expires */
	bool is_gated;
	/* The resource is up, but its status command or a probe has yet to succeed.
	 * `unverified_for` is the time until the first of these checks is due. */
	bool is_unverified;
	struct span unverified_for;
	char detail[160];      /* last error or "" */
	char unmonitored[160]; /* why the status command or a probe cannot run; "" if all can */
	struct address_conflict conflict;
	struct stop_time stop_time; /* how long the resource takes to stop; only for scripts */
	struct repairs repairs;
	/* the seconds left of the resource's own maintenance, rounded up; 0 if there is none */
	uint32_t maintenance_s;
	/* the reason for the resource's maintenance, or else for its role's maintenance */
	char reason[MAINTENANCE_REASON_BYTES];
};

/* Creates the runner, which then watches the prerequisites of the resources of the roles that this
 * node may own. Starts no resource. */
enum code runner_open(struct runner **runner, uv_loop_t *loop,
                      const struct runner_settings *settings, const struct runner_callbacks *hooks,
                      struct error *error);
/* Stops watching, and frees the runner from the event loop. Running resources are left as they
 * are. */
void runner_close(struct runner *runner, void (*closed)(void *context), void *context);

/* Sets the reason for the role's next start or release, and its previous owner ("" if unknown), for
 * the environment of the role's commands (task.h). Both strings are borrowed until runner_close. */
void runner_explain(struct runner *runner, uint8_t role, const char *reason,
                    const char *previous_owner);
/* The most roles that runner_expect prepares at a time; further roles start unprepared. Preparing a
 * role creates a process, and no lease is renewed meanwhile. That takes tens of milliseconds on
 * Windows, and more under a virus scanner. */
enum { RUNNER_EXPECTED_MAX = 2 };
/* Announces that the role is likely to start here within `limit`. Starts none of its resources. */
void runner_expect(struct runner *runner, uint8_t role, struct span limit);
/* Announces that this node is waiting for the votes for the role at this epoch. Starts none of the
 * role's resources. */
void runner_prepare(struct runner *runner, uint8_t role, uint64_t epoch);
/* Starts the role. The `started` or the `failed` callback follows, unless a release comes first. */
void runner_start(struct runner *runner, uint8_t role, uint64_t epoch);
/* Passes on the state of the roles, which the resources that run everywhere depend on. Must be
 * called before runner_adopt, and after each change. */
void runner_demand(struct runner *runner, struct role_demand demand);
/* Permanently stops the resources that run everywhere. With `forced`, processes are killed at once,
 * and stop commands get most of `limit`. May be called repeatedly. Returns how long those resources
 * may take to stop, or 0 if they are down. */
struct span runner_leave(struct runner *runner, bool forced, struct span limit);
/* Returns whether the resource still runs here under an earlier configuration, under any name. */
bool runner_has_orphan(const struct runner *runner, uint8_t resource);
/*
 * Replaces runner_start for each role that has an epoch in `epochs`, which is indexed by role. Call
 * it once, before the event loop runs. Resources that still match the configuration keep running,
 * the others are stopped in order, and missing resources are started. Each role gets the same
 * callbacks as after runner_start. Blocks on the run directory. After a failure, resources may be
 * running unmanaged: the caller must exit and leave them to the guard.
 */
enum code runner_adopt(struct runner *runner, const uint64_t *epochs, struct error *error);
/* Stops the role's resources. The `released` callback follows with `epoch`, even if nothing was up.
 *
 * In a graceful release, each resource is killed after its own stop_timeout, and `limit` is
 * ignored. In a forced release, addresses are removed before this function returns, processes are
 * killed at once, and scripts may run their stop command for most of `limit` before they are
 * killed. A forced release may follow a graceful release that is in progress. */
void runner_release(struct runner *runner, uint8_t role, uint64_t epoch, bool forced,
                    struct span limit);

/* Returns whether the role's last release was forced, so that nothing may delay its end. */
bool runner_was_forced(const struct runner *runner, uint8_t role);

/* --- strays; `resource` is an index of config->resources */

enum monitor_request {
	MONITOR_HASTEN, /* Check the resource soon, because a stop waits for the result. */
	MONITOR_PAUSE,  /* Pause the checks, because the stray is being stopped. */
	MONITOR_RESUME, /* Resume the checks after the stray's stop; only a new result counts. */
};
struct stray_monitors {
	/* Passes a request to a resource's monitor. May be called from inside any runner_ function,
	 * and must not call one. May be NULL. */
	void (*ask)(void *context, uint8_t resource, enum monitor_request request);
	void *context;
};
void runner_set_monitors(struct runner *runner, struct stray_monitors monitors);
/* These three functions pass INPUT_WATCH, INPUT_FINDING and INPUT_DRAIN to the reconciler.
 * runner_watch only writes to memory. */
void runner_watch(struct runner *runner, uint8_t resource, bool is_on, uint64_t roles);
void runner_observe(struct runner *runner, uint8_t resource, enum monitor_finding finding);
void runner_drain(struct runner *runner, bool is_drained);

/* The state of a resource as a stray. The pointers are borrowed until the runner is closed. */
struct stray_view {
	const struct stray_watch *watch;
	bool is_pending;  /* the stray's first stop is still to come, or a stop is in progress */
	bool is_stopping; /* a stop of the stray is in progress */
	bool is_released; /* an orderly release of the resource's role is in progress */
	/* The resource may have been up when this host went down, and was not stopped since. */
	bool owes_stop;
	bool has_container; /* a container that the resource may have started is running */
	struct span stop_timeout;
	const char *problem; /* why the last stop failed; "" if it did not fail */
};
struct stray_view runner_stray(const struct runner *runner, uint8_t resource);

/* --- commands and questions */

/* Applies an operator's confirmation that the role's resources whose stop failed are down; a
 * resource that is seen running is not cleared. Resources that were given up are started again,
 * with their restart counts reset. */
void runner_clear(struct runner *runner, uint8_t role);

/* Returns whether the role is unfit here only because a system that it follows is active
 * elsewhere. */
bool runner_only_follows(const struct runner *runner, uint8_t role);

/* Returns whether a callback is about to run: for another role in this iteration of the event loop,
 * or in the next iteration. */
bool runner_has_pending(const struct runner *runner);

/* Returns the name of the role's first critical resource that is not up here, borrowed from the
 * configuration. Returns NULL if there is none, or if the role does not run here. */
const char *runner_missing(const struct runner *runner, uint8_t role);
/* Sets a maintenance: failures within `scope` (maintenance.h) have no consequences until the
 * maintenance ends or the role is released. The role must have been started here. */
void runner_maintain(struct runner *runner, uint8_t role, uint8_t scope,
                     const struct maintenance *maintenance);
const struct maintenance *runner_maintenance(const struct runner *runner, uint8_t role,
                                             uint8_t scope);

/* Tells the runner until when the role's confirmed lease lasts. Must be called before the role
 * starts and after each change of the lease. Does not block. */
void runner_lease(struct runner *runner, uint8_t role, struct lifetime_lease lease);
/* Announces the role's addresses again, because neighbours may have learned another location during
 * a pause or a partition. Returns the number of the role's addresses that are on this node. */
unsigned runner_announce(struct runner *runner, uint8_t role);

/* Carries out an operator's restart or reload of the resource whose name_id is `resource`; 0
 * restarts the whole role. Does not block. Exactly one of the callbacks `restarted` and `answered`
 * follows. */
void runner_command(struct runner *runner, uint8_t role, uint64_t resource, bool reloads);

/* How long the role may take to start and to stop, if none of its resources do so in parallel. */
struct role_times {
	struct span start, stop; /* the current limits; a systemd unit may extend its timeouts */
	bool is_blocked;         /* a stop has failed, and only an operator can help */
};
struct role_times runner_times(const struct runner *runner, uint8_t role);
/* Returns the name (borrowed) of a resource that a reload has dropped or changed, and whose stop
 * has failed. Returns NULL if there is none, or if the role is being released. */
const char *runner_unstopped(const struct runner *runner, uint8_t role);

/* Returns the timeouts and intervals that the resource's agent advises, or NULL if none are known
 * here. The result is borrowed until the runner is closed. */
const struct action_times *runner_advice(const struct runner *runner, uint8_t resource);

void runner_view(const struct runner *runner, uint8_t resource, struct resource_view *view);
/* Formats a resource's detail and next action: "stopped by root, restart in 41 s". If the text is
 * too long, only the detail is truncated. */
void resource_view_text(const struct resource_view *view, char *out, size_t size);
/* Lists the role's resources that are not down: "db: does not go away, app". */
void runner_list_up(const struct runner *runner, uint8_t role, char *out, size_t size);
