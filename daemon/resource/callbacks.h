/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The callbacks through which the runner reports to the worker, and asks whether a lease is valid.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "daemon/platform/gate.h"
#include "daemon/platform/network.h"
#include "proto/base/clock.h"
#include "proto/wire/heartbeat.h"

enum resource_change_kind {
	CHANGE_UP,
	CHANGE_DOWN,
	CHANGE_FAILED,
	CHANGE_STOP_FAILED,
	CHANGE_PROBE_FAILED, /* once; it has not failed yet */
	CHANGE_STRAY,        /* it runs here without a claim to its role */
	CHANGE_STRAY_GONE,
	CHANGE_INTERRUPTED, /* the role was up, and this critical resource failed or is stopped */
	CHANGE_RESTORED,    /* the role is up again without a new owner; names no resource */
	CHANGE_DEMOTING,    /* its copy is or may be a primary, without the lease */
	CHANGE_REBUILDING,
	CHANGE_REBUILT,
	CHANGE_KEPT, /* its driver has put data aside */
};

struct resource_change {
	enum resource_change_kind kind;
	uint8_t role;
	uint64_t epoch;
	const char *resource; /* its name */
	struct span took; /* the start, the stop, or the silence that a probe found; 0: unknown */
	/* Where a check found the change: the time between the two checks that enclose it. */
	struct span unchecked;
	uint32_t failure;   /* the number of a failure of a shared resource; else 0 */
	bool is_optional;   /* the role is up without the resource */
	const char *reason; /* one word; may be NULL */
	const char *text;   /* human-readable */
};

/* What the resources that run everywhere depend on. Bit r stands for role r. */
struct role_demand {
	uint64_t started;   /* no operator has stopped it */
	uint64_t claimed;   /* by this node */
	uint64_t elsewhere; /* another node owns it */
};

/* Called from the loop, never from inside a runner_ function. `why` is a sentence part for the log
 * ("interface eth0 has no carrier"). Roles are indexes of config->roles. */
struct runner_callbacks {
	void *context; /* borrowed until runner_close's `closed` */
	void (*started)(void *context, uint8_t role, uint64_t epoch);
	/* After runner_adopt: nothing of the role is up that the file does not have in it. */
	void (*dropped)(void *context, uint8_t role, uint64_t epoch);
	void (*released)(void *context, uint8_t role, uint64_t epoch);
	/* An orderly release is held up by a stop that failed or timed out. Repeated every few
	 * seconds. May be NULL. */
	void (*stop_failed)(void *context, uint8_t role, uint64_t epoch);
	/* These slots (bits) are down during a release of the role; 0 before its start. Repeated,
	 * and called from anywhere. May be NULL. */
	void (*stopped)(void *context, uint8_t role, slot_set slots);
	void (*failed)(void *context, uint8_t role, uint64_t epoch, const char *why);
	/* Answers runner_restart. `problem` NULL: all is up again. May be NULL. */
	void (*restarted)(void *context, uint8_t role, const char *problem);
	/* Called once for each role after open, and on each change. */
	void (*fitness)(void *context, uint8_t role, bool fit, const char *why);
	/* Of a role with probes_nodes: the sum of the weights of its probes that fail here, or
	 * PENALTY_UNKNOWN. Called at first, and on each change of it or of `why`. May be NULL. */
	void (*penalty)(void *context, uint8_t role, uint16_t sum, const char *why,
	                struct penalty_waits waits);
	/* The role's resources last proved at `at` that they work; from the first such call on, its
	 * lease depends on that. INSTANT_NEVER: it no longer does. May be NULL. */
	void (*proven)(void *context, uint8_t role, uint64_t epoch, struct instant at);
	/* Answers runner_command, except for a restart that began. May be NULL. */
	void (*answered)(void *context, uint8_t role, enum verdict verdict);
	/* A maintenance within the role began or ended: see runner_maintenance. May be NULL. */
	void (*maintenance)(void *context, uint8_t role);
	/* An orderly release does not end, although what holds it up was killed long ago. Repeated
	 * every few seconds. Called from anywhere. May be NULL. */
	void (*stuck)(void *context, uint8_t role);
	/* Whether the role's lease is valid right now; called before every step of a start. */
	bool (*may_act)(void *context, uint8_t role);
	/* For the record: to be written down, and nothing else. Called from anywhere, also from
	 * inside a runner_ function. May be NULL. */
	void (*changed)(void *context, const struct resource_change *change);
	/* These are now the processes of the resource of that name. True: they are silenced when
	 * the lease of `role` expires; for ROLES_MAX, those of the roles that list it. Called from
	 * anywhere. May be NULL. */
	bool (*silence)(void *context, const char *resource, uint8_t role,
	                const struct gate_processes *processes);
	/* Each network event, before the resources see it. May be NULL. */
	void (*network)(void *context, const struct network_change *change);
};
