/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The state that a member saves, and restores at its start. `durable` survives a reboot, and the
 * shell writes it whenever an effect says so. `kept` survives the process but not the host, and is
 * read out after every step. Both are plain values; the shell decides how and where to store them.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/generation.h"
#include "proto/base/limits.h"
#include "proto/base/setup.h"
#include "proto/explain/decision.h"
#include "proto/wire/heartbeat.h"

/* A vote that does not expire, as the disk has it; see record.c. */
struct stored_vote {
	uint64_t holder; /* the member that has the vote; if 0, the other fields are 0 too */
	uint64_t granted;
	struct stamp by;
};

struct durable_role {
	uint64_t role;
	struct record record;
	uint8_t failures;
	struct stored_vote vote;
};

/* Bounds on the promises for roles with a release of their own; see long_promise.c. */
struct long_promise {
	uint64_t roles;            /* a bit for each index in setup.roles that has a bound */
	struct span of[ROLES_MAX]; /* 0 for the other roles */
};

/* Those bounds on their way to the disk, and what follows from them after a reboot. */
struct long_promises {
	struct long_promise newest, on_disk; /* in the newest snapshot, and known to be written */
	uint64_t write_seq;
	struct long_promise needed; /* what was requested since needed_since */
	struct instant needed_since;
	/* No seeker gets the vote for these roles until their bounds have passed since then. */
	struct long_promise forgotten;
	struct instant forgotten_since;
};

struct durable {
	uint32_t incarnation;
	uint64_t reserved_epoch; /* every epoch up to here may have been used */
	/* the longest promise that this member may ever have given, apart from `long_promise` */
	struct span longest_promise;
	struct long_promise long_promise;
	uint64_t roles_id; /* roles_digest of the list that long_promise.roles refers to */
	bool paused;
	uint32_t pause_counter;
	uint8_t drain_count;
	struct drain drains[MEMBERS_MAX]; /* the other nodes that are paused */
	uint32_t state_id; /* STATE_ID_UNKNOWN marks this state as lost; see recovery.c */
	struct voters voters;
	struct succession succession;
	/* The highest version of a passive witness's votes that this member has read, not counting
	 * mere renewals; 0 if there is none. */
	uint64_t witness_version;
	uint8_t role_count;
	struct durable_role roles[ROLES_MAX];
};

/* The latest failure of a role on another node. Heartbeats report only the count of failures. */
struct peer_failure {
	uint64_t member; /* the node that failed; 0 if no failure was seen */
	struct instant at;
};

struct kept_role {
	uint64_t role;
	/* This member's vote in the role. */
	uint64_t holder; /* the id of the member that has the vote; 0 if the vote is free */
	uint64_t granted;
	struct stamp by;
	struct instant until, renewed_at;
	bool endless;
	/* Not 0 if a long promise may be forgotten. It lies in what was padding, because an upgrade
	 * keeps the roles only if the layout stays. */
	uint8_t abstains;
	uint64_t top;
	/* The local copy's highest durable position, kept because a new file may point to older
	 * data. */
	uint64_t highest_durable;
	/* The state for failover_limit; see flapping.c. */
	struct instant failovers_full_at;
	uint64_t lost_owner, lost_epoch; /* the last owner, if it was lost; else 0 */
	/* This member's claim to the role. */
	uint64_t rewindable[COPIES_MAX]; /* the ids of the nodes in an owner's rewind_proof, or 0 */
	enum claim_state claim;
	uint64_t claim_epoch, won;
	uint64_t successor;                 /* the target of the release under way; 0: none */
	struct instant failed_at, retry_at; /* the back-off after a failure on this node */
	struct peer_failure peer_failure;
	struct instant lease_end;
	struct span release_limit; /* the release time that was promised together with lease_end */
	bool releasing;            /* a release was under way */
	bool may_run;              /* the release could not prove in time that the role is down */
	bool placed;               /* an operator moved the role to this node */
	bool ignores_penalties; /* an operator's move overrides the penalties; see claim_policy */
	bool is_gated;          /* the lease rests on the packet gate */
	/* why the role is released; RELEASE_RESTARTED if it was forced */
	enum release_reason reason;
	enum role_phase phase; /* the state of the resources, as this member saw it */
	/* The identities come last, because they are mostly empty space. */
	struct identities promised; /* the resources that the vote covers */
	struct identities covers;   /* the resources that may be up under the claim */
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
	bool is_on; /* the end of the suspension has not been noticed yet */
};

struct kept {
	uint64_t cluster_id; /* kept because the state file may have been deleted */
	uint64_t config_digest;
	bool leaving; /* the daemon was shut down, not reloaded */
	uint32_t incarnation;
	uint32_t state_id;           /* kept because the disk may not have it yet */
	uint32_t stored_incarnation; /* `incarnation` if no write was pending; otherwise 0 */
	bool is_current; /* the partner has not continued without this node; see two_node.c */
	struct instant contact_until; /* the end of contact with the partner; see two_node.c */
	struct instant abstain_until;
	uint64_t epoch_jump;   /* any epoch up to this may have been used; 0 if `top` is exact */
	struct timing granted; /* the timing that the leases rest on */
	struct disarm disarm;
	uint8_t peer_count;
	struct kept_peer peers[MEMBERS_MAX];
	uint8_t role_count;
	struct kept_role roles[ROLES_MAX];
};
