/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The smaller parts of a heartbeat: readiness, fencing, dropouts, disarming, resources,
 * matches, conditions and the host.
 */
#pragma once

#include <stdint.h>

#include "proto/base/condition.h"
#include "proto/base/limits.h"

/* What would keep the sender from taking over a role; all zero if nothing is wrong. */
struct readiness_report {
	/* The voters whose vote the sender cannot get now: bit i is voters.ids[i]. */
	uint16_t lacks;
	bool disk_fails; /* the sender's state cannot be written */
	/* the disk fails, and a vote for a new owner would have to be stored first */
	bool cannot_vote;
	bool witness_refuses; /* the sender can read the passive witness, but not write to it */
	/* the sender may continue without its partner; see two_node_may_continue */
	bool may_go_alone;
	/* the sender's guard has died; this is only reported, and decides nothing */
	bool lacks_guard;
};

/* A member that was off at some time after it was last heard in this or an earlier incarnation; see
 * fence.c. */
struct fenced {
	uint64_t member;
	uint32_t incarnation;
	/* How long before this page the sender requested the fencing that was then confirmed,
	 * rounded up. */
	uint32_t ago_ms;
};

/* A member that had no claim to the role at some moment in the last `ago_ms`; see relay.c. */
struct released {
	uint64_t member, role;
	uint32_t ago_ms;
};
enum { RELEASED_MAX = 8 };

/* How often a node has dropped out of the cluster and returned; see quarantine.c. */
struct dropout_report {
	uint64_t member;  /* the id of the node; 0 if there is no report */
	uint32_t counter; /* orders the reports about `member` */
	uint8_t count;    /* the number of dropouts; 0 after an operator has cleared them */
	uint32_t ago_ms;  /* the time since `count` last changed, rounded down */
};

/* Whether a node is paused, as the node last said; see drain.c. */
struct drain {
	uint64_t member;  /* the id of the node; 0 if nothing is known */
	uint32_t counter; /* the node's pause_counter */
	bool paused;
};

/* A suspension of failover; see disarm.c. */

enum { DISARM_REASON_BYTES = 56, DISARM_MAX_MS = 24 * 3600 * 1000 };

struct disarm_report {
	uint64_t counter; /* orders the operators' commands; 0 if none was ever given */
	uint64_t by;      /* the member on which the command was given */
	uint32_t left_ms; /* the time left of the suspension; 0 if it is over */
	char reason[DISARM_REASON_BYTES]; /* the operator's reason; see byte_of_text */
};

/* The state of a resource, for display only. */

enum resource_state {
	RESOURCE_DOWN,
	RESOURCE_STARTING,
	RESOURCE_UP,
	RESOURCE_STOPPING,
	/* an optional resource has used up its restarts, or this resource made its role fail */
	RESOURCE_FAILED,
	RESOURCE_STOPPED, /* the resource was stopped by hand, and its grace period is not over */
	/* The following states describe a role that the sender does not own. */
	RESOURCE_STRAY,     /* the resource runs on the sender */
	RESOURCE_WAS_STRAY, /* the resource recently ran on the sender */
};
enum { RESOURCE_STATES = RESOURCE_WAS_STRAY + 1 };

/* One resource of a role that the sender owns, or a stray. */
struct resource_report {
	uint64_t role;
	uint64_t resource; /* the name_id of the resource's name */
	enum resource_state state;
	uint32_t seconds;                   /* the time in `state`; UINT32_MAX if unknown */
	char detail[RESOURCE_DETAIL_BYTES]; /* the resource's last error, or ""; see byte_of_text */
	uint32_t maintenance_s; /* the time left of the resource's own maintenance, or 0 */
	/* The reason for the resource's maintenance, or else for its role's. */
	char reason[RESOURCE_DETAIL_BYTES];
};

/* Matches are reported as digests, never as contents. */

enum match_state {
	MATCH_READ,
	MATCH_MISSING, /* the compared item does not exist on the node */
	/* the item is unreadable or its command failed; the node itself says why */
	MATCH_UNREADABLE,
};
enum { MATCH_STATES = MATCH_UNREADABLE + 1 };

/* A digest of the compared item, keyed with a secret that the sender shares with `member`. `member`
 * reports the same digest for the sender if their contents are equal. So every member can compare
 * the two nodes, but no third party can guess at the contents. */
struct match_digest {
	uint64_t member;
	uint64_t digest;
};

enum {
	MATCH_DAYS_NONE = UINT16_MAX, /* the item has no expiry date, or it is unknown */
	MATCH_DIGESTS_MAX = MEMBERS_MAX - 1,
};

struct match_report {
	uint64_t match; /* the name_id of the match's name */
	enum match_state state;
	uint16_t days; /* days until the certificate expires, rounded up; 0 if it has expired */
	uint8_t digest_count;
	struct match_digest digests[MATCH_DIGESTS_MAX];
};

struct host_report {
	uint64_t wall_ms; /* the Unix time at which the page was made; 0 if not reported */
	char version[VERSION_BYTES]; /* the sender's failoverd version; see byte_of_text */
};

enum { CONDITIONS_PER_PAGE = 4 };

/* A condition of the sender, for display only. Elections read role_report.effect. */
struct condition_report {
	uint64_t role; /* 0 if the condition is about the member as a whole */
	struct condition condition;
};
