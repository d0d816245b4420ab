/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One member: its peers, its votes, its claims, and the one function that changes them. Same state
 * and same event give the same effects. Reads no clock, does no I/O, allocates nothing, writes no
 * text.
 */
#pragma once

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
 * Initializes a member in memory that is all zero; what this cluster has no use for stays
 * untouched. The member refers to nothing outside except `setup`, which must outlive it.
 *   durable  the contents of the state file; NULL if it is missing or damaged, and the member
 *            starts as new
 *   kept     what an earlier incarnation of this daemon on this boot left in memory, or NULL
 *   seed     the seed of the jitter; any value
 *
 * Without `kept`, the shell must have stopped every orphan beforehand, because the first page says
 * `none`. With `kept`, it must have stopped the orphans of each role that the setup does not list
 * this member for, not even as retired.
 *
 * Nothing is sent before the first EVENT_PERSISTED: the new incarnation must be on disk first.
 */
void member_init(struct member *m, const struct setup *setup, const struct durable *durable,
                 const struct kept *kept, uint64_t seed, struct instant now);

/* Lets a restarted member renew its leases before it has written anything. A caller must call this
 * at every start or never, before the first step and with the arguments of member_init. Returns a
 * write_seq for an immediate EVENT_PERSISTED, or 0 if the member must wait for its disk. The first
 * snapshot must be written in either case. */
uint64_t member_use_reserve(struct member *m, const struct durable *durable,
                            const struct kept *kept);

/* Reports that a resource of the role may still run here from `epoch`, although no claim was kept.
 * The role is released as if its lease had just ended. Call it between member_init and the first
 * step; the setup must list this member for the role. */
void member_find_remains(struct member *m, uint8_t role, uint64_t epoch, struct instant now);

/* Applies one event, and overwrites *out. It cannot fail and does not allocate. If the new state
 * breaks an invariant, out->broken names the invariant; every caller checks that first. */
void member_step(struct member *m, const struct event *event, struct effects *out);

/*
 * Returns whether the last step only heard a page. That may have renewed votes, but no other member
 * sees them before the next heartbeat. Unless a lease end has changed, such a step need not be
 * kept: to a process that takes over, it is as if the datagram had been lost.
 */
bool member_only_heard(const struct member *m, enum event_kind kind, const struct effects *out);

/* When the next EVENT_DEADLINE is due if nothing else happens before. */
struct instant member_deadline(const struct member *m);

/*
 * Makes the next page of the heartbeat that is due. Returns false once all pages are made. Read
 * `now` from the lease clock before the first page is sent, because it dates every vote that
 * answers the page.
 */
bool member_next_page(struct member *m, struct instant now, struct heartbeat *page);

/* Fills in the snapshot to write to disk, and returns its write_seq for EVENT_PERSISTED. */
uint64_t member_durable(const struct member *m, struct durable *out);

/* Fills in the snapshot that is kept for a restart of the process on this boot. */
void member_keep(const struct member *m, struct kept *out);

/* Changes the timing, as a reload does. Leases and promises in force keep what was declared. */
void member_set_timing(struct member *m, struct timing timing);

/* Prepares for replacing this process: asks for leases of at least `lease`, so that they outlast
 * the change. The request goes out with a heartbeat at the next event, and stays in force until
 * member_set_timing. */
void member_prolong(struct member *m, struct span lease);
/* Returns whether this process can be replaced now: every lease has half of its length left and
 * needs no packet gate, an owner has stored its state, and no role is being sought, started or
 * stopped here. The next process would count a half-started role as failed. */
bool member_may_be_replaced(const struct member *m, struct instant now);

/* Fills in the request for the passive witness. Call it after a step that set `ask_witness`. */
void member_witness_request(const struct member *m, struct witness_request *out);

/* Returns the set of setup roles whose lease here rests on the vote of the passive witness, because
 * the other voters alone are not a majority. */
uint64_t member_needs_witness(const struct member *m);
/* Returns the holder of the passive witness's vote for the role, as last read, or 0. */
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
/* Returns the name of a driver verb, as in failoverd-driver(7). */
const char *verb_word(enum copy_verb verb);

/* Returns the replay windows, which record the pages heard from each member, for admission. */
const struct replay_window *member_heard(const struct member *m);
/* Returns the cluster that this member belongs to or is just joining, or CLUSTER_ID_NONE. */
uint64_t member_cluster_id(const struct member *m);

/* The views below describe the member's state for display; all values are as of `now`. */

struct path_view {
	bool heard;
	struct span age; /* the time since a page last arrived on this path */
	/* the time since pages were last known to pass in both directions */
	struct span two_way_age;
	bool has_rtt;
	struct span rtt;
	uint8_t loss_in;  /* percent of the peer's pages that did not arrive here */
	uint8_t loss_out; /* percent of our pages that did not reach the peer, as it reports */
};

struct peer_view {
	bool heard;    /* the peer was heard within a lease */
	bool fresh;    /* the peer is heard and hears us, so it counts as reachable */
	bool expected; /* the peer is not fresh, but this member has only just started */
	bool ever;
	struct span age;
	uint32_t incarnation;
	bool paused, relearning, abstaining, leaving;
	bool stray; /* the peer runs a resource of a role to which it has no claim */
	bool disarmed;
	/* as the peer reports while it is heard; see readiness_report */
	bool disk_fails, witness_refuses;
	bool lacks_guard;       /* the peer has no guard, as it reports while it is heard */
	struct span quarantine; /* the time left of the peer's quarantine, or 0 */
	bool voters_differ, config_differs;
	bool disbelieved; /* the peer reported implausible numbers within the last minute */
	/* within the last minute the peer claimed too many roles that no other member has */
	bool crowds;
	uint8_t path_count;
	struct path_view paths[PATHS_MAX];
};

/* Fills in the view of a peer. `member` may be this member itself, which is fresh and has no
 * paths. */
void member_view_peer(const struct member *m, uint8_t member, struct instant now,
                      struct peer_view *view);

struct vote_view {
	struct span age;  /* the time since the vote arrived */
	struct span took; /* the time from the heartbeat that asked for the vote until it arrived */
	/* the part of `took` in which the voter was still heard without the vote */
	struct span awaited;
};

/* Describes the newest vote of `peer` for this member's claim at `epoch`, as of the last step.
 * Returns false if the peer reports no such vote, or the vote is too old to date. */
bool member_view_vote(const struct member *m, uint8_t role, uint64_t epoch, uint8_t peer,
                      struct vote_view *view);

/* Returns whether some member is still `expected`. While one is, the views may lack members that
 * are running. */
bool member_is_starting(const struct member *m, struct instant now);

struct candidate_view {
	uint8_t member;
	bool reachable;
	bool known;                    /* the candidate has reported on the role */
	enum condition_code condition; /* why the candidate cannot own the role, in general terms */
	enum condition_effect effect;
	/* the constraint behind BARS_BY_PLACEMENT, as far as it is known here */
	struct constraint constraint;
	/* why the candidate could not take over if the owner failed now */
	enum condition_code no_takeover;
	bool mismatch; /* the candidate's definition of the role differs from ours */
	uint8_t failures;
	uint16_t penalty; /* the candidate's probe penalty, or PENALTY_UNKNOWN */
	/* failed_ago is valid; false if the last failure was before this daemon started */
	bool failed_known;
	/* the time since this member learned of the candidate's last failure */
	struct span failed_ago;
	struct span retry_in; /* the time left of the candidate's back-off; 0 if none or unknown */
	enum claim_state claim;
	enum role_phase phase;
	/* the candidate is no longer the owner, and could not prove that the role is down */
	bool may_run;
};

/* Returns whether the owner could hand the role over to this candidate now. A takeover also needs
 * `readiness`. */
bool candidate_is_ready(const struct candidate_view *view);
/* Returns one word for what keeps the candidate from the role, or "" if nothing does. */
const char *candidate_word(const struct candidate_view *view);

struct role_view {
	uint64_t id;
	/* the index in setup.roles; setup.role_count for a role that is only heard of */
	uint8_t setup_role;
	enum wanted wanted;
	/* the role that this role runs with, as an index in setup.roles; ROLES_MAX: none */
	uint8_t leader;
	uint8_t owner; /* the owner's member index; NO_MEMBER if no owner is known */
	enum role_phase owner_phase;
	bool is_phase_unknown; /* only a vote shows the owner, so owner_phase is not valid */
	uint8_t shown_by;      /* with is_phase_unknown: the member whose vote shows the owner */
	bool is_held;          /* this member keeps the role without a majority, as configured */
	bool placed;         /* an operator moved the role to its owner, so it does not fail back */
	bool in_maintenance; /* the role or one of its resources is in maintenance on the owner */
	struct span maintenance_left; /* the time left of the whole role's maintenance, or 0 */
	/* maintenance, also of a follower, keeps the role on its owner if it fails */
	bool defers_failure;
	/* The other role, if any, that keeps this role down on its owner or on a possible owner. */
	struct constraint constraint;
	uint64_t epoch;         /* the owner's epoch, or without an owner the highest known epoch */
	enum claim_state claim; /* the state of this member's claim to the role */
	/* the time left of this member's lease while it holds the role, else 0 */
	struct span lease_left;
	uint8_t holder; /* the member that has this member's vote; NO_MEMBER if the vote is free */
	struct span promised; /* the time left of this member's promise to `holder` */
	/* how long failover_limit would leave the role without an owner if this node failed */
	struct span flaps_for;
	enum obstacle obstacle; /* what keeps this member from seeking; none while it claims */
	bool retrying;          /* this member is waiting for a back-off to end */
	struct span retry_in;
	uint8_t candidate_count;
	struct candidate_view candidates[MEMBERS_MAX]; /* in the order of `nodes` */
};

/* Returns the word for the view's owner_phase, or "unknown". */
const char *owner_phase_word(const struct role_view *view);

/* Returns the number of known roles. The setup's roles come first, in their order, followed by the
 * roles that are only heard of. */
uint8_t member_role_count(const struct member *m);
void member_view_role(const struct member *m, uint8_t role, struct instant now,
                      struct role_view *view);

/* Returns the constraint that keeps the setup's `role` off `member`, as far as is known here. With
 * NO_MEMBER, returns the constraint that keeps the role off every node but its owner. */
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
	bool file_voters_differ;  /* the file names other voters than the remembered set */
	struct span disarmed_for; /* the time for which failover is still suspended, or 0 */
	uint8_t disarmed_by; /* the member on which failover was suspended; NO_MEMBER if unknown */
	const char *disarmed_reason; /* borrowed */
	const struct margin *margin; /* borrowed */
};

void member_view(const struct member *m, struct instant now, struct member_view *view);

/* Returns whether this member may act for the role: the claim is `holding` and its lease has not
 * ended. Check this before every action of a start. */
bool member_may_act(const struct member *m, uint8_t role, struct instant now);
/* Returns the role's lease end for the guard, as the clock will show it at its current rate.
 * Returns INSTANT_PAST if this member has no lease. */
struct instant member_lease_end(const struct member *m, uint8_t role);
/* Returns how long after the lease end the role's resources may take to be down, as declared by the
 * heartbeats that the lease rests on. */
struct span member_release_limit(const struct member *m, uint8_t role);
/* Returns how long after the lease end the other members wait: member_release_limit, or less if the
 * packet gate silences the role before it is down. */
struct span member_silent_after(const struct member *m, uint8_t role);
/* Returns the release that this member asks for if it claims the role without a packet gate. */
struct span member_release_needed(const struct member *m, uint8_t role);
/* Returns whether member_release_limit is as long as that. */
bool member_release_is_promised(const struct member *m, uint8_t role);
