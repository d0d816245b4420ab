/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The runner connects the reconciler (proto/resource/reconcile.h) to the world: to the worker,
 * which starts and releases roles, and to the kinds, which operate the resources. It decides
 * nothing about their order. Its only link to leases is the `may_act` callback.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/enforce/address_lifetime.h"
#include "daemon/io/log.h"
#include "daemon/platform/network.h"
#include "daemon/resource/callbacks.h"
#include "daemon/resource/engine/cleanup.h"
#include "daemon/resource/engine/maintenance.h"
#include "daemon/resource/interference.h"
#include "daemon/resource/stop_time.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/wire/heartbeat.h"

struct action_times;
struct copies;
struct shared_memory;
struct runner;

struct runner_settings {
	const struct config *config; /* this and the others: borrowed until closed */
	const char *run_dir;
	const char *state_dir;
	struct log *log;
	struct shared_memory
	    *memory; /* what is up is entered in its ledger; NULL: there is no guard */
	struct guard_channel *guard; /* likewise */
	struct copies *copies;       /* NULL: there are none */
	struct handover *handover;   /* may be NULL */
};

struct resource_view {
	enum resource_state state;
	bool since_known;
	struct instant since;    /* it is in this state */
	uint32_t restarts;       /* in place, since the role came up here */
	char last_failure[160];  /* the error behind the last of them, or "" */
	bool is_failure_ignored; /* until its maintenance ends */
	bool is_left_alone;      /* it has ended by itself or by hand, and no restart has begun */
	const char *action; /* "restart", "failover" or "stop" is scheduled; NULL: nothing is */
	struct span action_in;
	bool has_pid;
	bool is_unfit; /* this host lacks what it needs */
	int64_t pid;
	bool is_gated; /* it is up, and its processes are silenced when the lease expires */
	/* It is up, and its status or a probe has yet to succeed; when the first is due. */
	bool is_unverified;
	struct span unverified_for;
	char detail[160];      /* last error or "" */
	char unmonitored[160]; /* why its status command or a probe cannot run; "": all can */
	struct address_conflict conflict;
	struct stop_time stop_time; /* of a script */
	struct repairs repairs;
	uint32_t maintenance_s; /* left of its own maintenance, rounded up; 0: there is none */
	char reason[MAINTENANCE_REASON_BYTES]; /* of that, or else of the maintenance of its role */
};

/* Watches what the resources of roles owned by setup.self need; starts nothing. */
enum code runner_open(struct runner **runner, uv_loop_t *loop,
                      const struct runner_settings *settings, const struct runner_callbacks *hooks,
                      struct error *error);
/* Stops watching and frees in the loop; resources that run stay as they are. */
void runner_close(struct runner *runner, void (*closed)(void *context), void *context);

/* Why the role is started or released next, and who owned it before, "" if that is unknown; for the
 * environment of its commands (task.h). Both are borrowed until runner_close. */
void runner_explain(struct runner *runner, uint8_t role, const char *reason,
                    const char *previous_owner);
/* Each costs a process, and no lease is renewed while one is made: tens of milliseconds on Windows,
 * and more under a virus scanner. Further roles start unprepared. */
enum { RUNNER_EXPECTED_MAX = 2 };
/* The role is likely to be started here within `limit`; starts nothing of it. */
void runner_expect(struct runner *runner, uint8_t role, struct span limit);
/* This node waits for the votes for the role at this epoch; starts nothing of it. */
void runner_prepare(struct runner *runner, uint8_t role, uint64_t epoch);
/* Answered by one of started, failed; never if a release comes first. */
void runner_start(struct runner *runner, uint8_t role, uint64_t epoch);
/* For the resources that run everywhere: before runner_adopt, and after each change. */
void runner_demand(struct runner *runner, struct role_demand demand);
/* Stops those for good; `forced` and `limit` as for runner_release. May be repeated. Returns how
 * long they may take to stop; 0: they are down. */
struct span runner_leave(struct runner *runner, bool forced, struct span limit);
/* Whether the resource still runs here under an earlier configuration, by whatever name. */
bool runner_has_orphan(const struct runner *runner, uint8_t resource);
/*
 * Replaces runner_start for each role that has an epoch in `epochs`, which is indexed by role. Call
 * it once, before the loop runs. Resources that still match the file keep running, the others are
 * stopped in order, and missing resources are started. Each role is answered as after runner_start.
 * Blocks on the run directory. On failure something may be up unmanaged: the caller must exit and
 * leave the rest to the guard.
 */
enum code runner_adopt(struct runner *runner, const uint64_t *epochs, struct error *error);
/* Answered by released. forced: addresses are removed before this returns, processes killed at
 * once, scripts run their stop command for most of `limit` and are killed then; may follow a
 * graceful release that is under way. Graceful: each resource has its own stop_timeout and is
 * killed after it; `limit` is ignored. With nothing up, answers all the same. `epoch` comes back in
 * the answer. */
void runner_release(struct runner *runner, uint8_t role, uint64_t epoch, bool forced,
                    struct span limit);

/* --- strays; `resource` is an index of config->resources */

enum monitor_request {
	MONITOR_HASTEN, /* A stop waits for the next finding. */
	MONITOR_PAUSE,  /* The stop of the stray begins. */
	MONITOR_RESUME, /* That stop has ended, and only a new finding counts. */
};
struct stray_monitors {
	/* May be called from inside any runner_ function, and must not call one. NULL: nobody
	 * asks. */
	void (*ask)(void *context, uint8_t resource, enum monitor_request request);
	void *context;
};
void runner_set_monitors(struct runner *runner, struct stray_monitors monitors);
/* These pass on INPUT_WATCH, INPUT_FINDING and INPUT_DRAIN. The first only writes to memory. */
void runner_watch(struct runner *runner, uint8_t resource, bool is_on, uint64_t roles);
void runner_observe(struct runner *runner, uint8_t resource, enum monitor_finding finding);
void runner_drain(struct runner *runner, bool is_drained);

/* The pointers are borrowed until the runner is closed. */
struct stray_view {
	const struct stray_watch *watch;
	bool is_pending;  /* Its first stop is to come, or any stop runs. */
	bool is_stopping; /* A stop runs. */
	bool is_released; /* An orderly release of its role is under way. */
	struct span stop_timeout;
	const char *problem; /* why the last stop failed; "": it did not */
};
struct stray_view runner_stray(const struct runner *runner, uint8_t resource);

/* --- commands and questions */

/* An operator confirms that the role's resources whose stop failed are down, unless they are seen
 * to run. What was given up is started again, with all its restarts. */
void runner_clear(struct runner *runner, uint8_t role);

/* Whether the role is unfit here only because a system that it follows is active elsewhere. */
bool runner_only_follows(const struct runner *runner, uint8_t role);

/* Whether a callback is about to run: for another role in this turn of the loop, or in the next
 * turn. */
bool runner_has_pending(const struct runner *runner);

/* The name of the first critical resource of the role that is not up here, borrowed from the
 * configuration; NULL: there is none, or the role does not run here. */
const char *runner_missing(const struct runner *runner, uint8_t role);
/* Until its end or the release of the role, failures within the scope (maintenance.h) have no
 * consequences. Only for a role that was started here. */
void runner_maintain(struct runner *runner, uint8_t role, uint8_t scope,
                     const struct maintenance *maintenance);
const struct maintenance *runner_maintenance(const struct runner *runner, uint8_t role,
                                             uint8_t scope);

/* Until when the role may be up here as far as is confirmed. Called before the start and after each
 * change. Does not block. */
void runner_lease(struct runner *runner, uint8_t role, struct lifetime_lease lease);
/* Announces the role's addresses again, as neighbours may have learned otherwise during a pause or
 * a partition. Returns the number of addresses that are here. */
unsigned runner_announce(struct runner *runner, uint8_t role);

/* Carries out an operator's restart or reload of the resource with that name_id; 0: restarts the
 * whole role. Does not block. Answered once, by the callback `restarted` or `answered`. */
void runner_command(struct runner *runner, uint8_t role, uint64_t resource, bool reloads);

/* How long the role may take to start and to stop, if nothing of it runs in parallel. */
struct role_times {
	struct span start, stop; /* as of now: a unit may extend its time-outs */
	bool is_blocked;         /* a stop has failed, and only an operator can help */
};
struct role_times runner_times(const struct runner *runner, uint8_t role);
/* The name of a resource that an edit has dropped or changed and whose stop has failed, unless its
 * role is being released; borrowed. NULL: there is none. */
const char *runner_unstopped(const struct runner *runner, uint8_t role);

/* The times that the agent of a resource advises; NULL: none are known here. Borrowed until the
 * runner is closed. */
const struct action_times *runner_advice(const struct runner *runner, uint8_t resource);

void runner_view(const struct runner *runner, uint8_t resource, struct resource_view *view);
/* Its detail and its next action: "stopped by root, restart in 41 s". Only the detail is cut. */
void resource_view_text(const struct resource_view *view, char *out, size_t size);
/* Lists the role's resources that are not down: "db: does not go away, app". */
void runner_list_up(const struct runner *runner, uint8_t role, char *out, size_t size);
