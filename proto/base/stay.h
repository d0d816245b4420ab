/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Why a family stays on its node although a follower is down there.
 */
#pragma once

#include <stdint.h>

#include "proto/base/constraint.h"

/* The later a reason is listed, the closer the family is to moving. */
enum stay_reason {
	STAY_NONE,    /* the follower is not down because of its node */
	STAY_NO_NODE, /* no other node can run the follower */
	/* The following reasons rule out the target node, stay.node. */
	STAY_LEADER,     /* the target node is not ready for the leader */
	STAY_FAILED,     /* the follower has failed too often on the target node */
	STAY_UNPROVEN,   /* the follower waits on the target node, or its probes have no result */
	STAY_QUARANTINE, /* the target node is in quarantine */
	STAY_CONSTRAINT, /* stay.constraint rules out the target node */
	STAY_BROKEN,     /* constraint.role must move too, and has failed twice on the target */
	/* constraint.role would have to leave the target node, and is at least as important */
	STAY_PRIORITY,
	/* With the following reasons, nothing rules out the target node. */
	STAY_INFLUENCE,   /* the follower has `influence = no` */
	STAY_MAINTENANCE, /* the family or the cluster is in maintenance */
	STAY_PAUSED,      /* the family's current node is paused */
	STAY_LIMIT,       /* failover_limit holds the follower back */
	STAY_BACK_OFF,    /* the family came back a short time ago, which only its owner knows */
	STAY_PENDING,     /* nothing is known to keep the family on its node */
};
enum { STAY_REASONS = STAY_PENDING + 1 };

struct stay {
	enum stay_reason reason;
	uint8_t node; /* the target node, as an index into setup.members */
	struct constraint constraint;
};
