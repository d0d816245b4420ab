/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a member remembers of each other member; a part of member_state.h.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/limits.h"
#include "proto/state/snapshot_state.h"
#include "proto/wire/heartbeat.h"
#include "proto/wire/page_set.h"
#include "proto/wire/path.h"

/* The newest that a peer said about one role. */
struct peer_role_report {
	bool known;
	bool was_off; /* its claim is `none` because it was off since, not because it said so */
	struct role_report report;
	struct stamp stamp; /* of the page that said it */
	struct instant at;
	struct instant made_after;   /* this member sent then what the page echoes */
	struct instant fresh_until;  /* INSTANT_PAST: the page was not fresh */
	struct instant same_since;   /* its grant is by this page of this holder since then */
	struct span promise;         /* what a grant to its claim binds for */
	struct instant vote_free_at; /* estimate: when the peer's vote can be had by this member */
	struct instant failed_at;    /* its count of failures was seen to grow; INSTANT_PAST: no */
	struct instant penalty_fell_at; /* its penalty was last seen to fall, or first heard */
	bool is_put_off;                /* see rejoin.c */
};

enum link { PEER_SILENT, PEER_ONE_WAY, PEER_UP };

/* What this member does about switching a peer off; see fence.c. */
struct fencing {
	bool asked;     /* the shell is at it */
	bool was_found; /* found off by a status query alone, and reported as such */
	struct instant asked_at;
	uint32_t incarnation;      /* the highest of its incarnations that was heard of then */
	uint8_t failures;          /* in a row */
	struct instant not_before; /* the next time */
	struct instant off_at; /* when it was confirmed; INSTANT_PAST: it lives since, or was not */
	struct instant reported_until; /* it is reported so long; INSTANT_PAST: nothing to report */
	struct instant doubted_at;     /* when it was last said to be off and is not */
};

/* What this member asks the fence agent of a peer; see power_status.c. */
struct status_query {
	bool is_open;          /* the shell is at it */
	bool is_test;          /* the peer was heard when it was asked */
	bool is_disproved;     /* the peer was called off, and was not */
	bool has_fallback;     /* the last test ended with POWER_FALLBACK */
	uint8_t failures;      /* tests in a row */
	uint32_t number;       /* of the last question */
	uint32_t incarnation;  /* of the peer at that time */
	uint32_t on_in;        /* the incarnation of which the last test said "on"; 0: it did not */
	uint32_t off_in;       /* the incarnation of which it last said "off"; 0: none */
	struct instant off_at; /* when that answer came */
	struct instant asked_at;
	struct instant tested_at; /* the last test ended; INSTANT_PAST: there was none */
	struct instant missed_at; /* the last question that was no test; INSTANT_PAST: none */
};

/* How far the local clock is behind that of a peer, as its pages show; see clock_correction.c. */
struct lag {
	uint32_t incarnation;
	bool has_least;
	struct span least;        /* of the while before */
	struct span least_now;    /* of the present one */
	struct instant since;     /* it began */
	struct span missed;       /* a notable part of a lease, as its last such page showed ... */
	struct instant missed_at; /* ... then; INSTANT_PAST: none did */
};

/* What this member has seen of a node since it last counted a dropout; see quarantine.c. */
enum presence {
	PRESENCE_UNKNOWN, /* or it is away for a reason that does not count */
	PRESENCE_HERE,
	PRESENCE_UNHEARD, /* by this member, which has a majority without it */
	PRESENCE_MISSED,  /* by a majority of the voters */
};

struct dropouts {
	uint32_t counter; /* as in dropout_report; 0: none are known */
	uint8_t count;
	struct instant at; /* when `count` last changed */
	enum presence presence;
	uint32_t incarnation;       /* in which it was last here */
	struct instant log_full_at; /* see rate_limit.h */
};

struct peer {
	struct stamp heard;         /* newest */
	struct stamp requests_from; /* page that last spoke of requests */
	struct instant heard_at;
	struct last_contact earlier;   /* valid while heard_at is INSTANT_PAST */
	struct instant first_heard_at; /* since the link was last silent */
	struct instant fresh_until;
	enum link link;
	struct instant link_since;
	/* Its pages that were fresh and made while it knew its own epochs; of these, those made
	 * while it was not recovering; of these, those made after this member's abstention. And
	 * whether a whole heartbeat of each was heard; see epochs.c. */
	struct page_set fresh, sure, late;
	bool is_learned, vouches, vouches_late;
	bool voters_differ, config_differs;
	struct timing timing;
	uint64_t cluster_id, voters, config;
	uint64_t roles_id; /* as it last said */
	bool paused, relearning, abstaining, leaving, stray;
	bool is_translated; /* Its newest page came across NAT, so only its key identifies it. */
	uint32_t state_id;
	bool disarmed;         /* it reports that failover is suspended */
	uint64_t unsure_epoch; /* as page->unsure_epoch */
	uint64_t needed_epoch; /* the same as far as it is believed */
	uint32_t
	    remembers; /* the latest incarnation of this member, if later than the present one */
	struct instant credit_full_at, disbelieved_until; /* see peer_limits.c */
	struct instant records_full_at, lone_word_at;     /* likewise */
	struct instant remembers_since;
	uint64_t highest_reported; /* of the implausible epochs of its present incarnation */
	struct instant log_full_at, left_out_until; /* see step_log_limited */
	bool is_left_out;
	struct instant crowds_until; /* that it claims too many roles was logged */
	uint32_t pause_counter;
	struct instant requests_fresh_until; /* of the page that said them */
	uint8_t request_count;
	struct request requests[REQUESTS_MAX];
	uint64_t maintained_for; /* id of its last request for a maintenance that was carried out */
	struct path paths[PATHS_MAX];
	uint8_t silent_paths; /* bits, as last said; see silent_paths.c */
	uint8_t
	    hears[MEMBERS_MAX]; /* bits: on which paths it hears each member; see client_path.c */
	struct readiness_report readiness; /* also of this member itself */
	uint16_t votes;                    /* the members that are not in readiness.lacks */
	struct fencing fencing;
	struct status_query status;
	struct lag lag;
	struct dropouts dropouts;                 /* also of this member itself */
	struct peer_role_report roles[ROLES_MAX]; /* by index of member.roles */
};
