/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The smaller parts of a heartbeat: readiness, fencing, dropouts, disarming, resources,
 * matches and the host.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/limits.h"

enum readiness {
	READY,
	/* A node reports these three for each role; see role_report.readiness. */
	READINESS_DISK,    /* it would have to write its state first, and cannot */
	READINESS_FENCE,   /* it would have to fence the owner, and its agent fails or is missing */
	READINESS_LIMIT,   /* failover_limit */
	READINESS_QUORUM,  /* it would not get the votes of a majority */
	READINESS_WITNESS, /* it would, if it could write to the passive witness */
	READINESS_VOTER_DISK, /* it would, if all voters could store its vote or its in-sync set */
	READINESS_MUTE,       /* it abstains, or is recovering its state */
	READINESS_UNHEARD,    /* it is down, or no recent heartbeat of it is known here */
};
enum { READINESS_REASONS = READINESS_UNHEARD + 1 };

/* One word for JSON, and a clause about the node ("it cannot ..."); "" for READY. */
const char *readiness_word(enum readiness readiness);
const char *readiness_text(enum readiness readiness);

/* All zero: nothing is wrong. */
struct readiness_report {
	/* The voters whose vote the sender cannot get now: bit i is voters.ids[i]. */
	uint16_t lacks;
	bool disk_fails;      /* its state cannot be written */
	bool cannot_vote;     /* and a vote for a new owner would have to be stored first */
	bool witness_refuses; /* it can read the passive witness, but not write to it */
	bool may_go_alone;    /* see two_node_may_continue */
	bool lacks_guard;     /* its guard has died; only reported, decides nothing */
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
	uint64_t member;  /* 0: there is no report */
	uint32_t counter; /* orders the reports about that member */
	uint8_t count;    /* 0: an operator has cleared them */
	uint32_t ago_ms;  /* since `count` last changed, rounded down */
};

/* A suspension of failover; see disarm.c. */

enum { DISARM_REASON_BYTES = 56, DISARM_MAX_MS = 24 * 3600 * 1000 };

struct disarm_report {
	uint64_t counter;                 /* orders what was said; 0: nothing was */
	uint64_t by;                      /* the member where it was typed */
	uint32_t left_ms;                 /* 0: it is over */
	char reason[DISARM_REASON_BYTES]; /* why; see byte_of_text */
};

/* The state of resources, for people only. */

enum resource_state {
	RESOURCE_DOWN,
	RESOURCE_STARTING,
	RESOURCE_UP,
	RESOURCE_STOPPING,
	RESOURCE_FAILED,  /* not critical, restarts used up; or the one that made its role fail */
	RESOURCE_STOPPED, /* by hand, and its grace period is not over */
	/* Of a role that the sender does not own: */
	RESOURCE_STRAY,     /* it runs there */
	RESOURCE_WAS_STRAY, /* it did so recently */
	RESOURCE_UNFIT,   /* the role cannot run there; `reason` continues the reason in `detail` */
	RESOURCE_PENALTY, /* likewise why the sender has a penalty; also of an owner */
	RESOURCE_COPY,    /* likewise a line about its copy of the data; also of an owner */
};
enum { RESOURCE_STATES = RESOURCE_COPY + 1 };

/* One resource of a role that the sender owns, or a stray. */
struct resource_report {
	uint64_t role;
	uint64_t resource; /* name_id of its name */
	enum resource_state state;
	uint32_t seconds;                   /* in that state; UINT32_MAX: not known */
	char detail[RESOURCE_DETAIL_BYTES]; /* its last error, "" for none; see byte_of_text */
	uint32_t maintenance_s;             /* left of its own maintenance; 0: there is none */
	char reason[RESOURCE_DETAIL_BYTES]; /* of that, or else of the maintenance of its role */
};

/* Matches are reported as digests, never as contents. */

enum match_state {
	MATCH_READ,
	MATCH_MISSING,    /* there is nothing at that place */
	MATCH_UNREADABLE, /* or the command failed; the node itself says why */
};
enum { MATCH_STATES = MATCH_UNREADABLE + 1 };

/* Keyed with a secret of the sender and `member`. `member` reports the same digest for the sender
 * if their contents are equal. So every member can compare the two, but no third party can guess at
 * the contents. */
struct match_digest {
	uint64_t member;
	uint64_t digest;
};

enum {
	MATCH_DAYS_NONE = UINT16_MAX, /* no expiry, or unknown */
	MATCH_DIGESTS_MAX = MEMBERS_MAX - 1,
};

struct match_report {
	uint64_t match; /* name_id of its name */
	enum match_state state;
	uint16_t days; /* until the certificate ends, rounded up; 0: it has ended */
	uint8_t digest_count;
	struct match_digest digests[MATCH_DIGESTS_MAX];
};

struct host_report {
	uint64_t wall_ms; /* since 1970, UTC, when the page was made; 0: it does not say */
	char version[VERSION_BYTES]; /* of failoverd there; see byte_of_text */
};

enum { FAULT_TEXT_BYTES = 200 };

/* A summary of the faults that only the sender can observe. */
struct fault_report {
	bool is_present;             /* false: this page says nothing about faults */
	uint8_t problems;            /* how many of them make the cluster unhealthy */
	uint8_t risks;               /* how many of them make it degraded */
	char text[FAULT_TEXT_BYTES]; /* describes the most severe one; see byte_of_text */
};
