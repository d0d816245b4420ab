/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The callbacks through which the runner reports to the worker, and asks whether a lease is valid.
 */
#pragma once

#include <stdint.h>

#include "config/config.h"
#include "daemon/platform/gate.h"
#include "daemon/platform/network.h"
#include "proto/base/clock.h"
#include "proto/wire/heartbeat.h"

enum resource_change_kind {
	CHANGE_UP,
	CHANGE_DOWN,
	CHANGE_FAILED,
	CHANGE_STOP_FAILED,
	CHANGE_PROBE_FAILED, /* a single probe failed; the resource does not count as failed yet */
	CHANGE_STRAY, /* the resource runs here although this node has no claim to its role */
	CHANGE_STRAY_GONE,
	CHANGE_INTERRUPTED, /* the role was up, and this critical resource failed or is stopped */
	CHANGE_RESTORED,    /* the role is up again without a new owner; names no resource */
	/* the resource's copy is or may be a primary without the lease, and is being demoted */
	CHANGE_DEMOTING,
	CHANGE_REBUILDING,
	CHANGE_REBUILT,
	CHANGE_KEPT, /* the resource's driver has set data aside */
};

struct resource_change {
	enum resource_change_kind kind;
	uint8_t role;
	uint64_t epoch;
	const char *resource; /* the resource's name */
	/* the duration of the start, the stop, or the outage that a probe found; 0 if unknown */
	struct span took;
	/* If a periodic check found the change: the time between the checks before and after the
	 * change. */
	struct span unchecked;
	uint32_t failure;   /* the sequence number of a shared resource's failure; otherwise 0 */
	bool is_optional;   /* the role can be up without this resource */
	bool is_maintained; /* the resource or its role is in maintenance */
	const char *reason; /* one word; may be NULL */
	const char *text;   /* human-readable */
};

/* The state of the roles, which decides whether resources that run everywhere are wanted. Bit r
 * stands for role r. */
struct role_demand {
	uint64_t started;   /* the roles that no operator has stopped */
	uint64_t claimed;   /* the roles that this node claims */
	uint64_t elsewhere; /* the roles that another node owns */
};

/* These callbacks are called from the event loop, never from inside a runner_ function, unless
 * noted otherwise. `why` is a phrase for the log ("interface eth0 has no carrier"). `role` is an
 * index into config->roles. */
struct runner_callbacks {
	void *context; /* borrowed until runner_close calls its `closed` callback */
	void (*started)(void *context, uint8_t role, uint64_t epoch);
	/* Called after runner_adopt, once every resource that the configuration no longer lists in
	 * the role is down. */
	void (*dropped)(void *context, uint8_t role, uint64_t epoch);
	void (*released)(void *context, uint8_t role, uint64_t epoch);
	/* Reports that an orderly release is blocked by a stop that failed or timed out. Repeated
	 * every few seconds. May be NULL. */
	void (*stop_failed)(void *context, uint8_t role, uint64_t epoch);
	/* Reports which of the role's resource slots are down during a release; `slots` is 0 before
	 * the role starts. May be repeated, and may be called from inside a runner_ function. May
	 * be NULL. */
	void (*stopped)(void *context, uint8_t role, slot_set slots);
	void (*failed)(void *context, uint8_t role, uint64_t epoch, const char *why);
	/* Reports the result of runner_restart. `problem` is NULL if everything is up again. May be
	 * NULL. */
	void (*restarted)(void *context, uint8_t role, const char *problem);
	/* Reports whether this node can run the role. Called once for each role after runner_open,
	 * and on each change. */
	void (*fitness)(void *context, uint8_t role, bool fit, const char *why);
	/* For a role with probes_nodes, reports the sum of the weights of its probes that fail
	 * here, or PENALTY_UNKNOWN. Called initially, and whenever the sum or `why` changes. May be
	 * NULL. */
	void (*penalty)(void *context, uint8_t role, uint16_t sum, const char *why,
	                struct penalty_waits waits);
	/* Reports that the role's resources last proved at time `at` that they work. From the first
	 * such call on, the role's lease depends on these proofs, until `at` is INSTANT_NEVER. May
	 * be NULL. */
	void (*proven)(void *context, uint8_t role, uint64_t epoch, struct instant at);
	/* Reports the verdict on runner_command, unless the command has begun a restart. May be
	 * NULL. */
	void (*answered)(void *context, uint8_t role, enum verdict verdict);
	/* Reports that maintenance of the role or of one of its resources began or ended; see
	 * runner_maintenance. May be NULL. */
	void (*maintenance)(void *context, uint8_t role);
	/* Reports that an orderly release does not finish, although the processes that block it
	 * were killed long ago. Repeated every few seconds. May be called from inside a runner_
	 * function. May be NULL. */
	void (*stuck)(void *context, uint8_t role);
	/* Returns whether the role's lease is valid right now; called before every step of a
	 * start. */
	bool (*may_act)(void *context, uint8_t role);
	/* Returns whether the role is leaving a hung disk, so that its killed processes count as
	 * stopped. May be called from inside a runner_ function. May be NULL. */
	bool (*abandons)(void *context, uint8_t role);
	/* Reports a change for the journal; the callback must only record it. May be called from
	 * anywhere, even from inside a runner_ function. May be NULL. */
	void (*changed)(void *context, const struct resource_change *change);
	/* Reports the stop timeout of a script, an agent or a service of the configuration, as
	 * overlap_stop_time takes it. Returns whether the host has to be reset if that stop is
	 * late. May be called from inside a runner_ function. May be NULL. */
	bool (*needs_reset)(void *context, const struct config_resource *resource,
	                    struct span stop);
	/* Reports the current processes of the named resource. Returns true if they will be
	 * silenced when the lease of `role` expires or, for ROLES_MAX, the leases of the roles that
	 * list the resource. May be called from inside a runner_ function. May be NULL. */
	bool (*silence)(void *context, const char *resource, uint8_t role,
	                const struct gate_processes *processes);
	/* Passes on each network event before the resources see it. May be NULL. */
	void (*network)(void *context, const struct network_change *change);
};
