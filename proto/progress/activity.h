/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The activity of a role on a node: how far the node's resources have come with the definition that
 * its worker uses, and what has failed in that worker. Only the node knows of restarts in place and
 * of pending checks, so it judges them and reports the result. Nothing here outlasts the worker,
 * and so a failure can never be blamed on a later definition.
 */
#pragma once

#include <stddef.h>

#include "proto/member.h"
#include "proto/wire/activity_report.h"

enum {
	/* A process with a wrong argument exits within this time. */
	ACTIVITY_SETTLE_MS = 5000,
	/* A first check that is due later than this is not waited for. */
	ACTIVITY_VERIFY_MS = 65000,
};

struct activity {
	bool is_known;
	uint32_t definition;
	enum activity_state state;
	bool is_busy, has_left_down;        /* see struct activity_report */
	struct instant failed_at, broke_at; /* INSTANT_PAST if there was no such failure */
	struct activity_cause cause;
};

/* What the reconciler knows of one critical resource of a role. The texts are borrowed. */
struct resource_facts {
	const char *name, *detail;
	const char *last_failure; /* the cause of the last restart in place */
	enum resource_state state;
	struct instant since; /* when the state began; INSTANT_PAST if unknown */
	uint32_t restarts;
	bool is_everywhere;
	bool is_failure_ignored;
	bool is_unverified;
	struct span check_in; /* with is_unverified, the time until the first check is due */
};

/* This node's record for one role. It begins as all zero. */
struct own_activity {
	struct activity now;
	uint32_t restarts;  /* the sum of the resources' restarts, as last observed */
	uint64_t left_down; /* a bit for each resource that was left down, as last observed */
	struct activity_cause failure; /* the cause of the last failure */
};

/* Returns whether a critical resource is missing from a role that its node holds. */
static inline bool activity_is_down(enum activity_state state, bool has_left_down)
{
	return state == ACTIVITY_INTERRUPTED || has_left_down;
}

/* Updates the record from the role's critical resources, which must come in the same order each
 * time. The first call has to precede any new failure: it takes what it finds as inherited. */
void activity_observe(struct own_activity *own, const struct member *m, uint8_t role,
                      const struct resource_facts *resources, size_t count, struct instant now);
/* Notes why the role is about to fail here. */
void activity_explain_failure(struct own_activity *own, const char *why);
/* Returns this node's activity, with the role's last failure as the member knows it now. */
struct activity activity_of_self(const struct own_activity *own, const struct member *m,
                                 uint8_t role, struct instant now);

/* These convert between an activity and its report in a page that is made or heard at `now`. */
struct activity_report activity_to_report(const struct activity *activity, uint64_t role,
                                          struct instant now);
struct activity activity_from_report(const struct activity_report *report, struct instant now);
