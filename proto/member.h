/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One member: its peers, its votes, its claims, and the one function that changes them. Same state
 * and same event give the same effects. Reads no clock, does no I/O, allocates nothing, writes no
 * text.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/constraint.h"
#include "proto/base/limits.h"
#include "proto/base/setup.h"
#include "proto/record/witness_votes.h"
#include "proto/state/effect.h"
#include "proto/state/event.h"
#include "proto/state/member_state.h"
#include "proto/state/snapshot_state.h"
#include "proto/wire/heartbeat.h"

/*
 * Starts a member in memory that is all zero; what this cluster has no use for stays untouched.
 * Nothing outside is referenced except `setup`, which must outlive it.
 *   durable  what the state file holds; NULL: none or damaged, the member starts as new
 *   kept     what an earlier incarnation of this daemon on this boot left in memory; NULL: none.
 * Without it the shell has released every leftover before, for the first page says `none`; and with
 * it, every leftover of a role that setup does not list this member for, not even as retired.
 * seed     of the jitter; any value Nothing is sent before the first EVENT_PERSISTED: the new
 * incarnation must be on disk first.
 */
void member_init(struct member *m, const struct setup *setup, const struct durable *durable,
                 const struct kept *kept, uint64_t seed, struct instant now);

/* Lets a restarted member renew its leases before it has written anything. A caller must call this
 * at every start or never, before the first step and with the arguments of member_init. Returns a
 * write_seq for an immediate EVENT_PERSISTED, or 0 if the member must wait for its disk. The first
 * snapshot must be written in either case. */
uint64_t member_use_reserve(struct member *m, const struct durable *durable,
                            const struct kept *kept);

/* Between member_init and the first step: something of the role may run here from `epoch`, although
 * no claim was kept. It is released like a role whose lease has just ended. The setup must list
 * this member for it. */
void member_find_remains(struct member *m, uint8_t role, uint64_t epoch, struct instant now);

/* Applies one event. Cannot fail, does not allocate; *out is overwritten. A state that breaks a
 * rule afterwards is named in out->broken, which every caller looks at first. */
void member_step(struct member *m, const struct event *event, struct effects *out);

/*
 * Whether the last step only heard a page. That may have renewed votes, but no other member sees
 * them before the next heartbeat. Unless a lease end has changed, such a step need not be kept: to
 * a process that takes over, it is as if the datagram had been lost.
 */
bool member_only_heard(const struct member *m, enum event_kind kind, const struct effects *out);

/* When the next EVENT_DEADLINE is due if nothing else happens before. */
struct instant member_deadline(const struct member *m);

/*
 * Makes the next page of the heartbeat that is due; false: all pages are made. `now` is read from
 * the lease clock before the first page is sent, for it dates every vote that answers it.
 */
bool member_next_page(struct member *m, struct instant now, struct heartbeat *page);

/* The snapshot to write to disk; returns its write_seq for EVENT_PERSISTED. */
uint64_t member_durable(const struct member *m, struct durable *out);

/* The snapshot for a restart of the process on this boot. */
void member_keep(const struct member *m, struct kept *out);

/* Changes the timing, as a reload does. Leases and promises in force keep what was declared. */
void member_set_timing(struct member *m, struct timing timing);

/* This process is about to end for another one that continues: asks for leases of `lease` at least,
 * so that they outlast the change, with the next heartbeat, which is due at the next event. Until
 * member_set_timing. */
void member_prolong(struct member *m, struct span lease);
/* Whether every lease of this member has half of that left and needs no packet gate, an owner has
 * stored its state, and no role is sought, starts or stops here: what is half up when the process
 * ends has failed for the next. */
bool member_may_be_replaced(const struct member *m, struct instant now);

/* What the passive witness is to be asked for; after a step with `ask_witness`. */
void member_witness_request(const struct member *m, struct witness_request *out);

/* The roles of setup whose lease here rests on the vote of the passive witness, as a set; members
 * alone are no majority for it. */
uint64_t member_needs_witness(const struct member *m);
/* The holder of the passive witness's vote for the role, as last read; 0: none. */
uint64_t member_witness_holder(const struct member *m, uint8_t witness, uint8_t role);

/*
 * What the driver of the role's replicated data is to do next. The shell asks whenever no verb is
 * running, and reports the status after each by EVENT_COPY, including after the promotion and the
 * demotion that start and stop the resource. Safety needs this of it:
 *   - One verb runs at a time, by an order that was read after the last EVENT_COPY.
 *   - A status was taken after every earlier verb had ended, or was killed.
 *   - It promotes only with `may_promote`, and with the `wait_for` of the same order.
 * A rebuild is of no use any more when `primary` changes.
 */
struct copy_order member_copy_order(const struct member *m, uint8_t role, struct instant now);
/* As in failoverd-driver(7). */
const char *verb_word(enum copy_verb verb);

/* What was heard from each member, for admission. */
const struct replay_window *member_heard(const struct member *m);
/* Returns the cluster that this member belongs to or is just joining, or CLUSTER_ID_NONE. */
uint64_t member_cluster_id(const struct member *m);

/* What people want to know; all values as of `now`. */

struct path_view {
	bool heard;
	struct span age; /* since a page last arrived on it */
	bool has_rtt;
	struct span rtt;
	uint8_t loss_in;  /* percent of the peer's pages that did not arrive here */
	uint8_t loss_out; /* percent of ours that did not arrive there, as the peer says */
};

struct peer_view {
	bool heard;    /* within a lease */
	bool fresh;    /* heard, and it hears us: counts as reachable */
	bool expected; /* not fresh, but this member has only just begun */
	bool ever;
	struct span age;
	uint32_t incarnation;
	bool paused, relearning, abstaining, leaving;
	bool stray; /* it runs a resource of a role to which it has no claim */
	bool disarmed;
	bool disk_fails, witness_refuses; /* while it is heard; see readiness_report */
	bool lacks_guard;                 /* likewise */
	struct span quarantine;           /* what is left of it; 0: it is in none */
	bool voters_differ, config_differs;
	bool disbelieved; /* within the last minute it reported numbers that cannot be meant */
	bool crowds;      /* likewise it claimed more roles than it may that no other member has */
	uint8_t path_count;
	struct path_view paths[PATHS_MAX];
};

/* `member` may be this member itself: then fresh, and no paths. */
void member_view_peer(const struct member *m, uint8_t member, struct instant now,
                      struct peer_view *view);

struct vote_view {
	struct span age;  /* since it arrived */
	struct span took; /* from the heartbeat that asked for it until then */
};

/* The newest vote of `peer` for this member's claim at `epoch`, as of the last step. False: the
 * peer reports no such vote, or the vote is too old to date. */
bool member_view_vote(const struct member *m, uint8_t role, uint64_t epoch, uint8_t peer,
                      struct vote_view *view);

/* Whether some member is `expected`: until then the views lack members that are there. */
bool member_is_starting(const struct member *m, struct instant now);

struct candidate_view {
	uint8_t member;
	bool reachable;
	bool known; /* it has said something about the role */
	enum unfit unfit;
	struct constraint constraint; /* with UNFIT_CONSTRAINT, as far as it is known here */
	enum readiness readiness;     /* to take over if the owner failed now */
	bool mismatch;                /* its definition of the role differs from ours */
	uint8_t failures;
	uint16_t penalty;       /* or PENALTY_UNKNOWN */
	bool failed_known;      /* since when this member has known of the last one: */
	struct span failed_ago; /* not when it was before the daemon here started */
	struct span retry_in;   /* what is left of its back-off; 0: nothing, or not known */
	enum claim_state claim;
	enum role_phase phase;
	bool may_run; /* it is not the owner any more, and could not prove that it is down there */
};

/* The owner could hand the role over to it now. A takeover also needs `readiness`. */
bool candidate_is_ready(const struct candidate_view *view);
/* What is to be said against it, in one word; "": nothing. */
const char *candidate_word(const struct candidate_view *view);

struct role_view {
	uint64_t id;
	uint8_t setup_role; /* setup.role_count: only heard of */
	enum wanted wanted;
	uint8_t leader; /* the role that it is with: index in setup.roles; ROLES_MAX: none */
	uint8_t owner;  /* NO_MEMBER: no owner is known */
	enum role_phase owner_phase;
	bool is_phase_unknown;        /* only a vote shows the owner; owner_phase is void */
	uint8_t shown_by;             /* then: the member whose vote that is */
	bool is_held;                 /* by this member, without a majority, as configured */
	bool placed;                  /* an operator moved it there: no failback */
	bool in_maintenance;          /* the role or one of its resources is, on its owner */
	struct span maintenance_left; /* of the whole role; 0: it is not in maintenance */
	bool defers_failure; /* maintenance, also of a follower, keeps it there if it fails */
	/* Which other role keeps it down, on its owner or on a node that could be, if any does. */
	struct constraint constraint;
	uint64_t epoch;         /* of the owner, else the highest known */
	enum claim_state claim; /* this member's */
	struct span lease_left; /* this member's, while it holds; else 0 */
	uint8_t holder;         /* to whom this member's vote is promised; NO_MEMBER: it is free */
	struct span promised;   /* for how long still */
	struct span
	    flaps_for; /* a node would leave it without an owner so long if this one failed */
	enum obstacle obstacle; /* what keeps this member from seeking; none while it claims */
	bool retrying;          /* this member waits out a back-off */
	struct span retry_in;
	uint8_t candidate_count;
	struct candidate_view candidates[MEMBERS_MAX]; /* in the order of `nodes` */
};

/* The word for owner_phase, or "unknown". */
const char *owner_phase_word(const struct role_view *view);

/* Roles of setup first, in its order, then those only heard of. */
uint8_t member_role_count(const struct member *m);
void member_view_role(const struct member *m, uint8_t role, struct instant now,
                      struct role_view *view);

/* Which other role keeps `role` of setup from `member`, as far as is known here; NO_MEMBER: from
 * every node but that of its owner. */
struct constraint member_constraint(const struct member *m, uint8_t role, uint8_t member,
                                    struct instant now);

struct member_view {
	uint32_t incarnation;
	bool quorum; /* fresh voters of our set, this member included, are a majority */
	uint8_t voters_heard, voters_total, votes_needed;
	int64_t slow_ppm; /* the recent rate of the clock against its oscillator; negative: fast */
	bool relearning;
	bool abstaining;
	struct span abstains_for;
	bool paused;
	bool file_voters_differ;     /* the file names other voters than the remembered set */
	struct span disarmed_for;    /* failover is suspended for so long; 0: it is not */
	uint8_t disarmed_by;         /* the member where that was typed; NO_MEMBER: not known */
	const char *disarmed_reason; /* borrowed */
	const struct margin *margin; /* likewise */
};

void member_view(const struct member *m, struct instant now, struct member_view *view);

/* Right to act: the claim is `holding` and its lease has not ended. Read before every act of a
 * start. */
bool member_may_act(const struct member *m, uint8_t role, struct instant now);
/* Lease end of role for the guard, as the clock will show it at the rate it runs now; INSTANT_PAST
 * when this member has no lease. */
struct instant member_lease_end(const struct member *m, uint8_t role);
/* How long after that lease end the resources may take to be down: what was declared by the
 * heartbeats that it rests on. */
struct span member_release_limit(const struct member *m, uint8_t role);
/* How long after that lease end others wait: the same, or less where the packet gate silences the
 * role before it is down. */
struct span member_silent_after(const struct member *m, uint8_t role);
