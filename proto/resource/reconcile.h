/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The reconciler: the only code that decides when a resource of this node starts or stops. Each
 * step records one input in the table (instances.h), compares what runs with what should run, and
 * returns actions. It does no I/O, reads no clock, allocates nothing and calls nobody back.
 *
 * The reconciler does not know the leases. The executor of ACTION_START checks the lease at the
 * last moment, and answers INPUT_REFUSED without one. README.md has the rules.
 */
#pragma once

#include <stddef.h>

#include "proto/resource/instances.h"

/* The state in which a new worker finds a resource. */
enum found {
	FOUND_NOTHING,
	FOUND_UP,
	FOUND_STARTING, /* The kind will answer as after ACTION_START. */
	FOUND_REMAINS,  /* Something is left that has to be stopped before a start. */
	FOUND_DEAD, /* The resource was up but is seen down; INPUT_FAILED or FOUND_UP follows. */
};

/* What a monitor says about a resource that should be down. */
enum monitor_finding {
	FINDING_UNKNOWN, /* an error, a timeout, or an answer that proves nothing */
	FINDING_DOWN,
	FINDING_DOUBTFUL, /* a unit's stop has failed; see STRAY_DOUBTFUL */
	FINDING_STARTING,
	FINDING_UP,
	/* What this node itself has started may still run. Neither a drain nor `stray = report`
	 * delays its stop, since those are there for what an operator or a package starts. */
	FINDING_LEFT,
};

/* The inputs of the reconciler. Each comment names the fields of struct reconcile_input that the
 * input uses. */
enum input_kind {
	/* Time has passed. It is due at the table's deadline, and harmless at any time. */
	INPUT_TIME,

	/* The next inputs are the member's orders for `role`. */
	INPUT_START,   /* Starts the role at `epoch`. The role must be down or finishing. */
	INPUT_ADOPT,   /* Replaces INPUT_START in a new worker, with `epoch`; see adoption.h. */
	INPUT_RELEASE, /* Stops the role in order. This input never softens a forced release. */
	INPUT_FORCE,   /* Kills all resources of the role at once, each time, within `limit`. */
	/* The next inputs are the results of the hook of `role`. */
	INPUT_PREPARED,
	INPUT_NOT_PREPARED,
	INPUT_FINISHED,

	/* The next inputs are an operator's commands. */

	/* Restarts `instances` of `role`, or with NULL all that no other role holds. */
	INPUT_RESTART,
	/* Retries the resources of `role` that were given up, and vouches for doubtful strays. */
	INPUT_CLEAR,
	/* Sets a maintenance `until` for `instance`, or with NO_INSTANCE for `role`. */
	INPUT_MAINTAIN,
	INPUT_ENABLE, /* Sets the table's `enabled` to `roles`. */
	INPUT_DRAIN,  /* `is_so` says whether the node is drained. */
	/* Delays all starts `until` then, so that the event loop can renew the leases. */
	INPUT_PAUSE,

	/* The reports from the resource kind of `instance`. A report that comes too late is
	 * ignored. */
	INPUT_UP,
	INPUT_FAILED,  /* The start failed, the resource broke, or a stray's stop failed. */
	INPUT_REFUSED, /* Nothing was started, because no lease is valid. */
	INPUT_DOWN,    /* Answers ACTION_STOP and ACTION_KILL: nothing of the resource is left. */
	/* A stop has failed; with `is_so`, only an operator can help. INPUT_DOWN is still to
	 * come. */
	INPUT_STOP_FAILED,
	INPUT_FITNESS,  /* `is_so` says whether the host has what the resource needs. */
	INPUT_OBSERVED, /* `is_so` is the new value of the instance's `is_seen_down`. */
	INPUT_TIMEOUTS, /* Sets new `timeouts`, which also apply to the operation in progress. */
	/* Restores `history`; `is_so` says that the role has been edited since. See adoption.h. */
	INPUT_HISTORY,
	/* Reports the state `found`; see adoption.h. This input may also answer ACTION_RECHECK. */
	INPUT_FOUND,
	/* The reports from the monitor of `instance`. The monitor runs unless this node claims one
	 * of the instance's roles. */

	/* `is_so` says whether the monitor runs; `roles` are those that do not start before a stop
	 * of the stray was attempted. */
	INPUT_WATCH,
	INPUT_FINDING, /* Reports the monitor's `finding`. */
};
enum { INPUT_KINDS = INPUT_FINDING + 1 };

struct reconcile_input {
	enum input_kind kind;
	/* The step only records this input, because another step follows. That is how a caller
	 * passes on answers while it still executes the actions of an earlier step. */
	bool more_follows;
	uint8_t role;
	uint16_t instance;
	bool is_so;
	const struct instance_set *instances; /* borrowed for the step; may be NULL */
	union {
		uint64_t epoch, roles;
		struct span limit;
		struct instant until;
		struct {
			struct span start, stop;
		} timeouts;
		enum found found;
		enum monitor_finding finding;
		const struct instance_history *history; /* borrowed for the step */
	};
};

enum action_kind {
	/* Operations on `instance`, which runs for `role`. */
	ACTION_START,
	ACTION_STOP, /* A stray gets one attempt. Any other stop is repeated until it succeeds. */
	/* Kills the instance. `span` is the time left for a stop command, or 0 after a timeout. */
	ACTION_KILL,
	/* Asks the resource kind to report an ignored failure again, or a start that succeeded. */
	ACTION_RECHECK,
	ACTION_CONFIRM, /* Asks the monitor to answer with INPUT_FINDING as soon as it can. */
	ACTION_ASSIGN,  /* A shared instance now runs under the lease of `role`. */
	/* The next two actions run the hook of `role`. */
	ACTION_BEFORE_START, /* The caller answers with INPUT_PREPARED or INPUT_NOT_PREPARED. */
	ACTION_AFTER_STOP,   /* The caller answers with INPUT_FINISHED. */

	/* The next actions report news of `role` to the member. */
	ACTION_STARTED, /* All critical resources are up. */
	/* The role has failed because of `instance`, or with NO_INSTANCE because of the hook. */
	ACTION_FAILED,
	ACTION_DROPPED,  /* The adopted role has no orphans any more. */
	ACTION_RELEASED, /* Nothing runs for the role any more. */
	/* A failed stop holds up the orderly release. This action is repeated. */
	ACTION_STOP_FAILED,
	ACTION_ESCALATE, /* A failed stop has lasted three timeouts. This action is repeated. */
	/* Exactly one of the following five actions answers INPUT_RESTART. */
	ACTION_RESTARTED,
	/* `instance` has failed; with NO_INSTANCE, the role has failed or is leaving. */
	ACTION_NOT_RESTARTED,
	ACTION_RESTART_BUSY, /* An earlier restart has not been answered yet. */
	ACTION_RESTART_IDLE, /* The role does not run here. */
	ACTION_RESTART_HELD, /* Other roles hold all resources of the role. */

	/* The notices report news of `instance` for the log. `span` is how long the instance's
	 * previous state had lasted. */
	NOTICE_UP,
	NOTICE_DOWN,
	NOTICE_TIMED_OUT, /* The start took too long. One of the next three notices follows. */
	NOTICE_START_FAILED,
	NOTICE_FAILED,
	NOTICE_IGNORED,
	NOTICE_STUCK, /* The instance has survived a kill. This notice is repeated. */
	NOTICE_RETRIED,
	/* The maintenance of `instance` is over, or with NO_INSTANCE that of `role`. */
	NOTICE_MAINTENANCE_OVER,
};
enum { ACTION_KINDS = NOTICE_MAINTENANCE_OVER + 1 };

struct reconcile_action {
	enum action_kind kind;
	uint8_t role;
	uint16_t instance;
	struct span span;
};

struct reconcile_actions {
	struct reconcile_action *items; /* borrowed; has room for reconcile_actions_max */
	size_t count;
};

/* Returns the most actions that one step and the immediate answers to its actions can produce
 * together. */
static inline size_t reconcile_actions_max(const struct instances *table)
{
	return 8 * ((size_t)table->count + table->role_count + 1);
}

/* Applies one input, and appends to `actions`, which the caller executes in order. The caller must
 * have executed and removed all earlier actions, unless the input has `more_follows`. `now` never
 * decreases. */
void reconcile_step(struct instances *table, const struct reconcile_input *input,
                    struct instant now, struct reconcile_actions *actions);

/* Returns the instances that INPUT_RESTART would stop and start, with their dependents. `named` is
 * the `instances` field of that input. */
struct instance_set reconcile_foresee_restart(const struct instances *table, uint8_t role,
                                              const struct instance_set *named);
