/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a member remembers of each other member; a part of member_state.h.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/limits.h"
#include "proto/state/snapshot_state.h"
#include "proto/wire/heartbeat.h"
#include "proto/wire/page_set.h"
#include "proto/wire/path.h"

/* A peer's newest report on one role. */
struct peer_role_report {
	bool known;
	/* the claim is `none` because the peer was found off, not because it said so */
	bool was_off;
	struct role_report report;
	struct stamp stamp; /* the stamp of the page that carried the report */
	struct instant at;
	struct instant made_after; /* when this member sent what the report's page echoes */
	/* the end of the page's freshness; INSTANT_PAST if it was not fresh */
	struct instant fresh_until;
	/* since when the peer's vote has named the same holder and page */
	struct instant same_since;
	/* when that incarnation of the peer last reported another vote, or INSTANT_PAST */
	struct instant other_vote_at;
	struct span promise;         /* how long a grant to the peer's claim binds a voter */
	struct span usual_promise;   /* the same without a release of the claim's own */
	struct instant vote_free_at; /* an estimate of when this member can get the peer's vote */
	struct instant failed_at;    /* when the peer's failure count last grew, or INSTANT_PAST */
	struct instant penalty_fell_at; /* when the peer's penalty last fell, or was first heard */
	bool is_put_off; /* the returning peer's request for votes is deferred; see rejoin.c */
};

enum link { PEER_SILENT, PEER_ONE_WAY, PEER_UP };

/* The state of this member's attempts to fence a peer; see fence.c. */
struct fencing {
	bool asked; /* the shell is fencing the peer */
	/* the peer was found off by a status query alone, and is reported as such */
	bool was_found;
	struct instant asked_at;
	uint32_t incarnation;      /* the peer's highest known incarnation at `asked_at` */
	uint8_t failures;          /* failed fencing attempts in a row */
	struct instant not_before; /* the earliest time for the next attempt */
	/* When the power-off was confirmed; INSTANT_PAST if it was not, or the peer has been heard
	 * since. */
	struct instant off_at;
	struct instant reported_until; /* until when the power-off is reported, or INSTANT_PAST */
	struct instant doubted_at; /* when a report that the peer is off was last contradicted */
};

/* The state of this member's power status queries about a peer; see power_status.c. */
struct status_query {
	bool is_open;          /* the shell is running a query */
	bool is_test;          /* the query is a test, because the peer was heard when it began */
	bool is_disproved;     /* the agent reported the peer off when it was not */
	bool has_fallback;     /* the last test ended with POWER_FALLBACK */
	uint8_t failures;      /* failed tests in a row */
	uint32_t number;       /* the number of the last query */
	uint32_t incarnation;  /* the peer's incarnation at the last query */
	uint32_t on_in;        /* the peer's incarnation if the last test said "on", else 0 */
	uint32_t off_in;       /* the peer's incarnation when the agent last said "off", or 0 */
	struct instant off_at; /* when the agent last answered "off" */
	struct instant asked_at;
	struct instant tested_at; /* when the last test ended, or INSTANT_PAST */
	/* the time of the last query that was not a test, or INSTANT_PAST */
	struct instant missed_at;
};

/* How far the local clock is behind that of a peer, as its pages show; see clock_correction.c. */
struct lag {
	uint32_t incarnation;
	bool has_least;
	struct span least;     /* the least clock difference in the previous window */
	struct span least_now; /* the least clock difference in the current window */
	struct instant since;  /* when the current window began */
	struct span missed; /* the time that the local clock missed, if a notable part of a lease */
	struct instant missed_at; /* when a page last showed `missed`, or INSTANT_PAST */
};

/* What this member has seen of a node since it last counted a dropout; see quarantine.c. */
enum presence {
	/* nothing is known, or the node is away for a reason that does not count */
	PRESENCE_UNKNOWN,
	PRESENCE_HERE,
	PRESENCE_UNHEARD, /* this member does not hear the node, and has a majority without it */
	PRESENCE_MISSED,  /* a majority of the voters miss the node */
};

struct dropouts {
	uint32_t counter; /* orders the dropout reports on the node; 0 if none are known */
	uint8_t count;
	struct instant at; /* when `count` last changed */
	enum presence presence;
	uint32_t incarnation;       /* the node's incarnation when it was last present */
	struct instant log_full_at; /* the rate limit for logging dropouts; see rate_limit.h */
};

struct peer {
	struct stamp heard;         /* the peer's newest page */
	struct stamp requests_from; /* the peer's last page with a requests section */
	struct instant heard_at;
	/* an earlier process's last contact; valid while heard_at is INSTANT_PAST */
	struct last_contact earlier;
	struct instant first_heard_at; /* when the peer was first heard after its last silence */
	struct instant restarted_at;   /* when its present incarnation was first heard */
	struct instant fresh_until;
	enum link link;
	struct instant link_since;
	bool is_link_unlogged; /* `link` is PEER_ONE_WAY, but the peer may only be connecting */
	/* `fresh` has the peer's pages that were fresh and made while it knew its own epochs.
	 * `sure` has those of them made while it was not recovering, and `late` those of `sure`
	 * made after this member's abstention. The three flags say whether each set has a whole
	 * heartbeat; see epochs.c. */
	struct page_set fresh, sure, late;
	bool is_learned, vouches, vouches_late;
	bool voters_differ, config_differs;
	uint8_t minor; /* the minor version of the protocol that the peer speaks */
	struct timing timing;
	uint64_t cluster_id, voters, config;
	uint64_t roles_id; /* the digest of the peer's role list, as last reported */
	bool paused, relearning, abstaining, leaving, stray;
	/* The peer's newest page came across NAT, so only its key identifies the peer. */
	bool is_translated;
	uint32_t state_id;
	bool disarmed;         /* the peer reports that failover is suspended */
	uint64_t unsure_epoch; /* the unsure_epoch on the peer's newest page */
	uint64_t needed_epoch; /* unsure_epoch, as far as it is believed */
	/* The latest incarnation of this member that the peer remembers, if later than the present
	 * one. */
	uint32_t remembers;
	struct instant credit_full_at, disbelieved_until; /* limits on epochs; see peer_limits.c */
	struct instant records_full_at, lone_word_at;     /* rate limits; see peer_limits.c */
	struct instant remembers_since;
	/* the highest implausible epoch from the peer's present incarnation */
	uint64_t highest_reported;
	/* the rate limit for logging about the peer; see step_log_limited */
	struct instant log_full_at, left_out_until;
	bool is_left_out;
	struct instant crowds_until; /* the peer's excess of roles is not logged again until then */
	uint32_t pause_counter;
	struct drain drain;                  /* the newest that the peer has ever reported */
	struct instant requests_fresh_until; /* until when the page with `requests` is fresh */
	uint8_t request_count;
	struct request requests[REQUESTS_MAX];
	/* the id of the peer's last maintenance request that was carried out */
	uint64_t maintained_for;
	struct path paths[PATHS_MAX];
	/* the set of silent paths to the peer, as last logged; see silent_paths.c */
	uint8_t silent_paths;
	/* For each member, the set of paths on which the peer hears it; see client_path.c. */
	uint8_t hears[MEMBERS_MAX];
	struct readiness_report readiness; /* also kept for this member itself */
	uint16_t votes; /* the members whose votes the peer can get (not in readiness.lacks) */
	struct disk_report disks;   /* also kept for this member itself */
	struct instant disks_after; /* the peer made that report after this time */
	struct fencing fencing;
	struct status_query status;
	struct lag lag;
	/* How often the peer was seen to restart or to lose time, and how far its clock was behind
	 * the local one on its newest page; see rewind.c. */
	uint32_t interruptions;
	struct span clock_behind;
	struct dropouts dropouts;                 /* also kept for this member itself */
	struct peer_role_report roles[ROLES_MAX]; /* indexed like member.roles */
};
