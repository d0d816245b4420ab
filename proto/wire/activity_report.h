/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a node tells the others about its resources of one role, so that any member can judge the
 * progress of a command or a configuration. No vote depends on it.
 */
#pragma once

#include <stdint.h>

#include "proto/base/limits.h"

/* Only critical resources count. */
enum activity_state {
	/* In the first three states the role is not up on the node. */
	ACTIVITY_IDLE,
	ACTIVITY_PREPARING, /* a resource that runs everywhere is changing or has not settled */
	ACTIVITY_BROKEN,    /* a resource that runs everywhere has failed */
	/* In the others the role has come up on the node. */
	ACTIVITY_INTERRUPTED, /* a resource is being restarted in place, or was stopped by hand */
	ACTIVITY_UNVERIFIED,  /* a resource has yet to pass a probe or its first status check */
	ACTIVITY_SETTLING,    /* all resources are up, but not yet for ACTIVITY_SETTLE_MS */
	ACTIVITY_SETTLED,
};

enum {
	ACTIVITY_STATES = ACTIVITY_SETTLED + 1,
	/* The first minor version of the protocol whose members send these reports. */
	ACTIVITY_FIRST_MINOR = 2,
	ACTIVITIES_PER_PAGE = 6,
	ACTIVITY_DETAIL_BYTES = 160,
};

/* What a node waits for, or what has failed on it. Each text may be "". */
struct activity_cause {
	char resource[NAME_BYTES];
	char detail[ACTIVITY_DETAIL_BYTES];
};

struct activity_report {
	uint64_t role;
	uint32_t definition; /* the definition that this is about; see setup_role.definition */
	enum activity_state state;
	bool is_busy;       /* a timeout of the node ends the state */
	bool has_left_down; /* a resource has failed, and nothing restarts it */
	/* The times since the role, and since one of its resources, last failed in the sender's
	 * present worker. UINT32_MAX if there was no such failure. */
	uint32_t failed_ago_ms, broke_ago_ms;
	struct activity_cause cause; /* that of a recent failure, or else that of the state */
};
