/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a member hands out to be kept and takes back at start. `durable` survives a reboot and is
 * written by the shell whenever an effect says so; `kept` survives the process but not the host and
 * is read out after every step. Both are plain values; how and where they are stored is the
 * shell's.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/generation.h"
#include "proto/base/limits.h"
#include "proto/base/setup.h"
#include "proto/explain/decision.h"
#include "proto/wire/heartbeat.h"

/* A vote that does not expire, as the disk has it; see record.c. */
struct stored_vote {
	uint64_t holder; /* 0: none, and the rest is 0 */
	uint64_t granted;
	struct stamp by;
};

struct durable_role {
	uint64_t role;
	struct record record;
	uint8_t failures;
	struct stored_vote vote;
};

struct durable {
	uint32_t incarnation;
	uint64_t reserved_epoch;     /* every epoch up to here may have been used */
	struct span longest_promise; /* that this member may ever have given */
	bool paused;
	uint32_t pause_counter;
	uint32_t state_id; /* STATE_ID_UNKNOWN marks this state as lost; see recovery.c */
	struct voters voters;
	struct succession succession;
	/* The highest version of its votes that was read of a passive witness, but for mere
	 * renewals; 0: there is none. */
	uint64_t witness_version;
	uint8_t role_count;
	struct durable_role roles[ROLES_MAX];
};

/* The latest failure of a role on another node. Heartbeats report only the count of failures. */
struct peer_failure {
	uint64_t member; /* 0: none was seen */
	struct instant at;
};

struct kept_role {
	uint64_t role;
	/* as voter */
	uint64_t holder; /* member id, 0: free */
	uint64_t granted;
	struct stamp by;
	struct instant until, renewed_at;
	bool endless;
	uint64_t top;
	uint64_t highest_durable; /* of the local copy: a new file may point to older data */
	/* for failover_limit; see flapping.c */
	struct instant failovers_full_at;
	uint64_t lost_owner, lost_epoch; /* the last owner, if it was lost; else 0 */
	/* as claimant */
	uint64_t rewindable[COPIES_MAX]; /* ids or 0: the nodes of an owner's rewind_proof */
	enum claim_state claim;
	uint64_t claim_epoch, won;
	uint64_t successor;                 /* the target of the release under way; 0: none */
	struct instant failed_at, retry_at; /* the back-off after a failure on this node */
	struct peer_failure peer_failure;
	struct instant lease_end;
	struct span release_limit;  /* promised together with lease_end */
	bool releasing;             /* a release was under way */
	bool may_run;               /* which nothing proved in time */
	bool placed;                /* an operator put it here */
	bool ignores_penalties;     /* as in claim_policy */
	bool is_gated;              /* its lease rests on the packet gate */
	enum release_reason reason; /* of that release; RELEASE_RESTARTED if it was forced */
	enum role_phase phase;      /* of the resources, as this member saw them */
	/* Last, because they are mostly empty space. */
	struct identities promised; /* what the vote is for */
	struct identities covers;   /* what may be up under the claim */
};

/* How an earlier incarnation last heard a peer. For display; no decision depends on it. */
struct last_contact {
	bool is_known;
	bool leaving, stray;
	struct instant at;
};

struct kept_peer {
	uint64_t member;
	struct stamp heard;
	struct last_contact contact;
};

/* What this member knows of a suspension of failover. */
struct disarm {
	struct disarm_report said;
	struct instant until;
	bool is_on; /* its end was not noticed yet */
};

struct kept {
	uint64_t cluster_id; /* the state file may have been deleted */
	uint64_t config_digest;
	bool leaving; /* the daemon was shut down, not reloaded */
	uint32_t incarnation;
	uint32_t state_id;            /* the disk may not have it yet */
	uint32_t stored_incarnation;  /* `incarnation` if no write was pending; otherwise 0 */
	bool is_current;              /* see two_node.c */
	struct instant contact_until; /* likewise */
	struct instant abstain_until;
	uint64_t epoch_jump;   /* any epoch up to here may have been used; 0: `top` knows */
	struct timing granted; /* what the leases rest on */
	struct disarm disarm;
	uint8_t peer_count;
	struct kept_peer peers[MEMBERS_MAX];
	uint8_t role_count;
	struct kept_role roles[ROLES_MAX];
};
