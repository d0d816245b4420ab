/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Why a family stays on its node although a follower is down there.
 */
#pragma once

#include <stdint.h>

#include "proto/base/constraint.h"

/* The later a reason is listed, the less the move lacks. */
enum stay_reason {
	STAY_NONE,    /* the follower is not down because of its node */
	STAY_NO_NODE, /* no other node can run the follower */
	/* These speak against `node`. */
	STAY_LEADER,     /* it is not ready for the leader */
	STAY_FAILED,     /* the follower has failed there too often */
	STAY_UNPROVEN,   /* the follower waits there, or its probes have no result */
	STAY_QUARANTINE, /* it is in quarantine */
	STAY_CONSTRAINT, /* `constraint` says why */
	STAY_BROKEN,     /* constraint.role has to come along, and has failed there twice */
	STAY_PRIORITY,   /* constraint.role would have to leave, and matters as much */
	/* With these, nothing speaks against `node`. */
	STAY_INFLUENCE,   /* the follower has none */
	STAY_MAINTENANCE, /* of the family or of the cluster */
	STAY_PAUSED,      /* the node of the family is */
	STAY_LIMIT,       /* failover_limit holds the follower back */
	STAY_BACK_OFF,    /* the family came back a short time ago, which only its owner knows */
	STAY_PENDING,     /* nothing is known that keeps the family */
};
enum { STAY_REASONS = STAY_PENDING + 1 };

struct stay {
	enum stay_reason reason;
	uint8_t node; /* index in setup.members */
	struct constraint constraint;
};
