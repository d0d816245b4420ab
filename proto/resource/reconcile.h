/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The reconciler: the only code that decides when a resource of this node starts or stops. Each
 * step records one input in the table (instances.h), compares what runs with what should run, and
 * returns actions. It does no I/O, reads no clock, allocates nothing and calls nobody back.
 *
 * The reconciler does not know the leases. Whoever executes ACTION_START checks the lease at the
 * last moment, and answers INPUT_REFUSED without one. "Resources" in ARCHITECTURE.md has the rules.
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
	FOUND_DEAD,     /* It was up but is seen down; INPUT_FAILED or FOUND_UP follows. */
};

/* What a monitor says about a resource that should be down. */
enum monitor_finding {
	FINDING_UNKNOWN, /* an error, a time-out, or an answer that proves nothing */
	FINDING_DOWN,
	FINDING_DOUBTFUL, /* as STRAY_DOUBTFUL */
	FINDING_STARTING,
	FINDING_UP,
};

/* Each comment names the fields of struct reconcile_input that the kind uses. */
enum input_kind {
	INPUT_TIME, /* is due at the table's deadline, and harmless at any time */

	/* The member's orders for `role`. */
	INPUT_START,   /* epoch. The role must be down or finishing. */
	INPUT_ADOPT,   /* epoch. Replaces INPUT_START in a new worker; see adoption.h. */
	INPUT_RELEASE, /* Stops the role in order. It never softens a forced release. */
	INPUT_FORCE,   /* limit. Kills all resources of the role at once, each time. */
	/* The results of the hook of `role`. */
	INPUT_PREPARED,
	INPUT_NOT_PREPARED,
	INPUT_FINISHED,

	/* An operator's commands. */
	INPUT_RESTART,  /* role; instances, or NULL for all that no other role holds */
	INPUT_CLEAR,    /* role. Retries what was given up, and vouches for doubtful strays. */
	INPUT_MAINTAIN, /* until; instance, or NO_INSTANCE and role */
	INPUT_ENABLE,   /* roles: the new value of `enabled` */
	INPUT_DRAIN,    /* is_so */
	INPUT_PAUSE,    /* until. Delays all starts, so that the loop can renew the leases. */

	/* The reports of the kind of `instance`. A report that comes too late is ignored. */
	INPUT_UP,
	INPUT_FAILED,      /* The start failed, the resource broke, or a stray's stop failed. */
	INPUT_REFUSED,     /* Nothing was started, because no lease is valid. */
	INPUT_DOWN,        /* answers ACTION_STOP and ACTION_KILL: nothing is left */
	INPUT_STOP_FAILED, /* is_so: only an operator can help. INPUT_DOWN is still to come. */
	INPUT_FITNESS,     /* is_so: the host has what the resource needs */
	INPUT_OBSERVED,    /* is_so: the new value of `is_seen_down` */
	INPUT_TIMEOUTS,    /* timeouts, which also apply to the operation under way */
	INPUT_HISTORY,     /* history; is_so: its role has been edited since. See adoption.h. */
	INPUT_FOUND,       /* found. See adoption.h. It may also answer ACTION_RECHECK. */
	/* The reports of the monitor of `instance`. It runs unless this node claims one of its
	 * roles. */
	INPUT_WATCH,   /* is_so: the monitor runs; roles: as in struct stray_watch */
	INPUT_FINDING, /* finding */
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
	ACTION_KILL, /* span: the time that is left for a stop command; 0 after a time-out */
	ACTION_RECHECK, /* The kind reports an ignored failure again, or a start that succeeded. */
	ACTION_CONFIRM, /* The monitor answers INPUT_FINDING as soon as it can. */
	ACTION_ASSIGN,  /* A shared instance now runs under the lease of `role`. */
	/* Runs of the hook of `role`. */
	ACTION_BEFORE_START, /* is answered by INPUT_PREPARED or INPUT_NOT_PREPARED */
	ACTION_AFTER_STOP,   /* is answered by INPUT_FINISHED */

	/* News of `role` for the member. */
	ACTION_STARTED,     /* All critical resources are up. */
	ACTION_FAILED,      /* `instance` is the cause; NO_INSTANCE: the hook is. */
	ACTION_DROPPED,     /* The adopted role has no orphans any more. */
	ACTION_RELEASED,    /* Nothing runs for the role any more. */
	ACTION_STOP_FAILED, /* A failed stop holds up the orderly release. This is repeated. */
	ACTION_ESCALATE,    /* That stop has lasted three time-outs. This is repeated. */
	/* Exactly one of these answers INPUT_RESTART. */
	ACTION_RESTARTED,
	ACTION_NOT_RESTARTED, /* `instance` has failed; NO_INSTANCE: the role fails or leaves. */
	ACTION_RESTART_BUSY,  /* An earlier restart has not been answered yet. */
	ACTION_RESTART_IDLE,  /* The role does not run here. */
	ACTION_RESTART_HELD,  /* Other roles hold all resources of the role. */

	/* News of `instance` for the log. `span` is how long its previous state had lasted. */
	NOTICE_UP,
	NOTICE_DOWN,
	NOTICE_TIMED_OUT, /* The start took too long. One of the next three follows. */
	NOTICE_START_FAILED,
	NOTICE_FAILED,
	NOTICE_IGNORED,
	NOTICE_STUCK, /* A kill has not ended the instance. This is repeated. */
	NOTICE_RETRIED,
	NOTICE_MAINTENANCE_OVER, /* NO_INSTANCE: the maintenance was that of `role`. */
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

/* How many actions one step and the immediate answers to its actions can produce together. */
static inline size_t reconcile_actions_max(const struct instances *table)
{
	return 8 * ((size_t)table->count + table->role_count + 1);
}

/* Appends to `actions`, which the caller executes in order. The caller must have executed and
 * removed all earlier actions, unless the input has `more_follows`. `now` never decreases. */
void reconcile_step(struct instances *table, const struct reconcile_input *input,
                    struct instant now, struct reconcile_actions *actions);

/* The instances that INPUT_RESTART would stop and start, with their dependents. `named` is as in
 * that input. */
struct instance_set reconcile_foresee_restart(const struct instances *table, uint8_t role,
                                              const struct instance_set *named);
