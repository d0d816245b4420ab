/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Writes the records. An owner records why it releases a role or loses its lease, in the step in
 * which that happens. The other members record only what an owner cannot: that it fell silent. A
 * sentence says no more than its author can know.
 */
#include "proto/cause/causes.h"

#include <string.h>

#include "proto/base/quorum.h"
#include "proto/policy/disk_health.h"
#include "proto/policy/scheduler.h"
#include "proto/state/peers.h"
#include "proto/state/voter_set.h"

enum { NS_PER_MS = 1000000, INTERRUPTION_BITS = 16 };

static const char *name_of(const struct causes *causes, uint8_t member)
{
	return causes->member->setup->members[member].name;
}

static const char *own_name(const struct causes *causes)
{
	return name_of(causes, causes->member->setup->self);
}

static void set_code(struct cause *cause, enum cause_code code)
{
	cause->code = code;
	cause->is_planned = cause_row(code)->is_planned;
}

/* Begins the record of the end of this member's ownership. */
static struct cause own_ending(const struct causes *causes, uint8_t r, uint64_t epoch)
{
	const struct role_causes *role = &causes->roles[r];

	return (struct cause){.epoch = epoch,
	                      .interruption =
	                          role->interrupted_epoch == epoch ? role->interruption : 0,
	                      .at = causes->member->now,
	                      .role = r,
	                      .owner = causes->member->setup->self,
	                      .asked_on = NO_MEMBER};
}

/* Returns the record in which this member has said why its ownership ends, or nullptr. */
static const struct cause *decided(const struct causes *causes, uint8_t r, uint64_t epoch)
{
	const struct cause *known = causes_ending(causes, r, epoch);

	return known != nullptr && cause_row(known->code)->origin >= ORIGIN_RECALLED ? known
	                                                                             : nullptr;
}

static void describe_command(const struct causes *causes, struct cause *cause, enum cause_code code,
                             uint8_t asked_on)
{
	set_code(cause, code);
	cause->asked_on = asked_on;
	cause_append(cause, "%s was %s by an operator",
	             code == CAUSE_DRAINED ? own_name(causes) : "it", cause_row(code)->word);
	if (asked_on != NO_MEMBER)
		cause_append(cause, ", on %s", name_of(causes, asked_on));
}

static void add_detail(const struct causes *causes, struct cause *cause, uint8_t r)
{
	const char *detail = causes->host.detail(causes->host.context, r, cause->code);

	if (detail[0] != '\0')
		cause_append(cause, ": %s", detail);
}

static void begin_with_role(const struct causes *causes, struct cause *cause, uint8_t other)
{
	cause_append(cause, "it had to stop together with role %s: ",
	             causes->member->setup->roles[other].name);
}

/* Gives a role the cause of the role that it has to stop with. */
static void inherit(const struct causes *causes, struct cause *cause, const struct cause *from)
{
	cause->code = from->code;
	cause->is_planned = from->is_planned;
	cause->asked_on = from->asked_on;
	begin_with_role(causes, cause, from->role);
	cause_append(cause, "%s", from->text);
}

/* --- a release */

static void describe_failure(const struct causes *causes, struct cause *cause)
{
	const struct role_causes *role = &causes->roles[cause->role];
	const bool was_restarted = role->failed_epoch == cause->epoch && role->has_failed_again;

	cause_append(cause, "it failed on %s%s", own_name(causes),
	             was_restarted ? ", and its restarts were used up" : "");
	add_detail(causes, cause, cause->role);
}

static bool has_penalty(const struct role *role)
{
	return role->penalty != 0 && role->penalty != PENALTY_UNKNOWN;
}

static void describe_penalty(const struct causes *causes, struct cause *cause, uint8_t successor)
{
	const struct member *m = causes->member;
	uint8_t r = cause->role;

	/* A role also moves for the penalties of its followers. */
	for (uint8_t f = 0; !has_penalty(&m->roles[r]) && f < m->setup->role_count; f++)
		if (scheduler_head(m->setup, f) == cause->role)
			r = f;
	cause_append(cause, "%s had a lower penalty for failing probes than %s",
	             successor != NO_MEMBER ? name_of(causes, successor) : "another node",
	             own_name(causes));
	if (!has_penalty(&m->roles[r]))
		return;
	cause_append(cause, ", which had a penalty of %u", m->roles[r].penalty);
	if (r != cause->role)
		cause_append(cause, " for %s", m->setup->roles[r].name);
	add_detail(causes, cause, r);
}

static void describe_constraint(const struct causes *causes, struct cause *cause,
                                struct constraint constraint)
{
	const struct member *m = causes->member;
	const struct claim *claim = &m->roles[constraint.role].claim;
	const struct cause *other = decided(causes, constraint.role, claim->epoch);
	char text[CONSTRAINT_TEXT_BYTES];

	if (constraint.kind == CONSTRAINT_WITH && other != nullptr &&
	    claim->state == CLAIM_RELEASING) {
		inherit(causes, cause, other);
		return;
	}
	constraint_text(m->setup, constraint, text);
	if (constraint.kind == CONSTRAINT_NONE)
		cause_append(cause, "a constraint with another role did not allow it on %s",
		             own_name(causes));
	cause_append(cause, "%s", text);
	if (constraint.kind == CONSTRAINT_INFLUENCE && other != nullptr &&
	    other->code == CAUSE_FAILED)
		cause_append(cause, "; role %s had stopped because %s",
		             m->setup->roles[constraint.role].name, other->text);
}

static enum cause_code code_of_release(const struct causes *causes, uint8_t r,
                                       const struct decision *decision)
{
	static const enum cause_code codes[RELEASE_REASONS] = {
	    [RELEASE_MOVE] = CAUSE_MOVED,
	    [RELEASE_STOP] = CAUSE_STOPPED,
	    [RELEASE_FAILED] = CAUSE_FAILED,
	    [RELEASE_UNFIT] = CAUSE_UNFIT,
	    [RELEASE_LEAVE] = CAUSE_SHUTDOWN,
	    [RELEASE_FAILBACK] = CAUSE_FAILBACK,
	    [RELEASE_RETIRED] = CAUSE_RETIRED,
	    [RELEASE_NETWORK] = CAUSE_NETWORK_LOST,
	    [RELEASE_CONSTRAINT] = CAUSE_CONSTRAINT,
	    [RELEASE_PENALTY] = CAUSE_PENALTY,
	    [RELEASE_DISK] = CAUSE_DISK,
	};
	const struct member *m = causes->member;
	const enum cause_code code = codes[decision->detail];

	/* A drain pauses the node, and then moves its roles from the same member. */
	if (code == CAUSE_MOVED && m->paused &&
	    (causes->paused_on == NO_MEMBER || causes->paused_on == decision->other))
		return CAUSE_DRAINED;
	if ((code == CAUSE_UNFIT || code == CAUSE_CONSTRAINT) && !causes->roles[r].has_started)
		return CAUSE_NOT_STARTED;
	return code == CAUSE_SHUTDOWN && causes->host.last_exit == EXIT_WAS_CRASH_LOOP
	           ? CAUSE_CRASH_LOOP
	           : code;
}

/* Returns the member on which the command behind a release was given, or NO_MEMBER. */
static uint8_t asker_of(const struct causes *causes, uint8_t r, const struct decision *decision)
{
	const struct role_causes *role = &causes->roles[r];

	if (decision->detail == RELEASE_STOP)
		return role->stopped_epoch == decision->epoch ? role->stopped_on : NO_MEMBER;
	return decision->other;
}

static void record_release(struct causes *causes, uint8_t r, const struct decision *decision)
{
	static const struct {
		const char *before, *after;
	} plain[CAUSE_CODES] = {
	    [CAUSE_FAILBACK] = {"it failed back from ", " to a preferred node"},
	    [CAUSE_RETIRED] = {"the configuration no longer lets ", " own the role"},
	    [CAUSE_SHUTDOWN] = {"the daemon on ", " was shut down"},
	    [CAUSE_CRASH_LOOP] = {"the daemon on ", " kept crashing"},
	    [CAUSE_UNFIT] = {"", " cannot run the role"},
	    [CAUSE_DISK] = {"a disk failed on ", ""},
	    [CAUSE_NOT_STARTED] = {"", " acquired the role, but did not start it"},
	    [CAUSE_NETWORK_LOST] = {"no heartbeats from ",
	                            " arrived on the network of the role's address"},
	};
	const enum cause_code code = code_of_release(causes, r, decision);
	struct cause cause = own_ending(causes, r, decision->epoch);

	set_code(&cause, code);
	if (cause_row(code)->verb != nullptr)
		describe_command(causes, &cause, code, asker_of(causes, r, decision));
	else if (code == CAUSE_FAILED)
		describe_failure(causes, &cause);
	else if (code == CAUSE_PENALTY)
		describe_penalty(causes, &cause, decision->peer);
	else if (code == CAUSE_CONSTRAINT)
		describe_constraint(causes, &cause, decision->constraint);
	else
		cause_append(&cause, "%s%s%s", plain[code].before, own_name(causes),
		             plain[code].after);
	if (code == CAUSE_UNFIT || code == CAUSE_NOT_STARTED)
		add_detail(causes, &cause, r);
	else if (code == CAUSE_DISK)
		add_detail(causes, &cause, disk_health_sick_role(causes->member, r));
	(void)causes_add(causes, &cause);
}

/* Records that planned work has gone wrong on this node. */
static void record_trouble(struct causes *causes, const struct cause *known, const char *text)
{
	if (known == nullptr || !known->is_planned)
		return;
	struct cause cause = *known;

	cause.is_planned = false;
	cause.revision = 1;
	cause_append(&cause, "%s", text);
	(void)causes_add(causes, &cause);
}

/* --- a lease that has expired */

/* A partition stops the votes about one lease before the lease expires. If a majority still voted
 * in the second half of the lease, the votes did not stop: they took too long. */
bool causes_votes_were_late(const struct member *m, uint8_t role, uint64_t epoch)
{
	const int64_t half = m->timing.lease.ns / 2;
	unsigned voting = voters_contain(&m->voters, m->self_id) ? 1 : 0;
	bool is_late = false;

	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		struct vote_view vote;

		/* A voter that has rebooted reports an old vote from its disk. */
		if (p == m->setup->self || !voters_contain(&m->voters, m->setup->members[p].id) ||
		    m->peers[p].abstaining || !member_view_vote(m, role, epoch, p, &vote))
			continue;
		/* After a cut or a restart, a prompt vote is reported late. A vote was slow only if
		 * its voter was heard without it long after the question. */
		if (vote.took.ns > half && vote.awaited.ns <= half / 2)
			continue;
		voting += vote.age.ns < half ? 1 : 0;
		is_late |= vote.took.ns > half;
	}
	return is_late && voting >= quorum_of(m->voters.count);
}

/* The daemon may have been frozen or cut off before it ended, so the sentence says only how it
 * ended. */
static void describe_exit(const struct causes *causes, struct cause *cause)
{
	static const struct {
		enum cause_code code;
		const char *before, *after;
	} exits[] = {
	    [EXIT_WAS_NONE] = {CAUSE_NOT_RUNNING, "the daemon on ", " ended"},
	    [EXIT_WAS_ORDERLY] = {CAUSE_NOT_RUNNING, "the daemon on ", " ended"},
	    [EXIT_WAS_REBOOT] = {CAUSE_REBOOTED, "", " was rebooted"},
	    [EXIT_WAS_KILL] = {CAUSE_KILLED, "the daemon on ", " was killed or crashed"},
	    [EXIT_WAS_CRASH_LOOP] = {CAUSE_KILLED, "the daemon on ", " kept crashing"},
	    [EXIT_WAS_POWER_LOSS] = {CAUSE_POWER_LOST, "", " lost power, crashed or was reset"},
	    [EXIT_WAS_WATCHDOG] = {CAUSE_WATCHDOG, "", " was reset by its watchdog"},
	};
	const enum last_exit exit = causes->host.last_exit;

	set_code(cause, exits[exit].code);
	cause_append(cause, "%s%s%s before it had released the role", exits[exit].before,
	             own_name(causes), exits[exit].after);
}

void causes_recall(struct causes *causes, uint8_t role, uint64_t epoch)
{
	struct cause cause = own_ending(causes, role, epoch);

	describe_exit(causes, &cause);
	(void)causes_add(causes, &cause);
}

static void describe_freeze(const struct causes *causes, struct cause *cause,
                            const struct decision *frozen)
{
	char text[DECISION_TEXT_BYTES];

	decision_format(causes->member->setup, frozen, text, sizeof text);
	set_code(cause, CAUSE_FROZEN);
	cause_append(cause, "%s was frozen: %.*s", own_name(causes), (int)strcspn(text, ";"), text);
}

/* Tells an owner that does not hear a majority from one that hears it but gets no votes. */
static void describe_voters(const struct causes *causes, struct cause *cause, struct instant since)
{
	const struct member *m = causes->member;
	const char *separator = " ";
	unsigned heard = 0;

	set_code(cause, CAUSE_NO_QUORUM);
	cause_append(cause, "%s lost its quorum: it no longer heard", own_name(causes));
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		if (!voters_contain(&m->voters, m->setup->members[p].id))
			continue;
		if (p == m->setup->self ||
		    (!m->peers[p].leaving && instant_before(since, m->peers[p].heard_at))) {
			heard++;
			continue;
		}
		cause_append(cause, "%s%s%s", separator, name_of(causes, p),
		             m->peers[p].leaving ? " (shut down)" : "");
		separator = ", ";
	}
	if (heard < quorum_of(m->voters.count))
		return;
	set_code(cause, CAUSE_NO_VOTES);
	cause->text[0] = '\0';
	cause_append(cause, "%s had no quorum: it heard the others, but got too few votes in time",
	             own_name(causes));
}

/* Votes also look late to a process that was not running when they arrived. */
static void describe_late_votes(const struct causes *causes, struct cause *cause)
{
	const struct member *m = causes->member;

	if (instant_before(m->now, instant_plus(causes->delayed_at, m->timing.lease))) {
		describe_freeze(causes, cause,
		                &(struct decision){.kind = DECISION_PAUSE_NOTICED,
		                                   .peer = NO_MEMBER,
		                                   .span = causes->delay});
		return;
	}
	set_code(cause, CAUSE_TOO_LATE);
	cause_append(cause,
	             "the lease is too short: votes reached %s too late for its lease of %u ms; "
	             "see `failoverd check --timing`",
	             own_name(causes), (unsigned)(m->timing.lease.ns / NS_PER_MS));
}

static void describe_expiry(const struct causes *causes, struct cause *cause,
                            const struct decision *decision)
{
	const struct member *m = causes->member;
	const struct claim *claim = &m->roles[cause->role].claim;
	/* What happened in the first half of the time without votes left enough time to recover. */
	const struct instant half = instant_minus(m->now, span_divided(decision->span, 2));
	const bool is_inherited = claim->reason == RELEASE_RESTARTED && claim->policy.is_resumed;

	if (decision->kind == DECISION_STALLED && instant_before(causes->frozen_at, half)) {
		set_code(cause, CAUSE_STALLED);
		cause_append(cause, "the role's resources on %s stopped responding",
		             own_name(causes));
	} else if (is_inherited || peers_are_expected(m, m->now) ||
	           (causes->host.last_exit == EXIT_WAS_KILL &&
	            instant_reached(m->started_at, half))) {
		describe_exit(causes, cause);
	} else if (instant_reached(causes->frozen_at, half)) {
		describe_freeze(causes, cause, &causes->frozen);
	} else if (decision->span.ns < m->granted.lease.ns / 2) {
		set_code(cause, CAUSE_SUPERSEDED);
		cause_append(cause,
		             "the lease of %s ended early, because of a later owner or new voters",
		             own_name(causes));
	} else if (causes_votes_were_late(m, cause->role, cause->epoch)) {
		describe_late_votes(causes, cause);
	} else {
		describe_voters(causes, cause, half);
	}
}

static void record_expiry(struct causes *causes, uint8_t r, const struct decision *decision)
{
	const struct cause *known = decided(causes, r, decision->epoch);
	struct cause cause = own_ending(causes, r, decision->epoch);

	if (known != nullptr) {
		record_trouble(causes, known, "; the lease expired before the role had stopped");
		return;
	}
	describe_expiry(causes, &cause, decision);
	(void)causes_add(causes, &cause);
}

/* A stopped clock is noticed only from the clocks of other members, which may be after the leases
 * have ended for it. */
static void note_freeze(struct causes *causes, const struct decision *decision)
{
	const struct member *m = causes->member;

	causes->frozen = *decision;
	causes->frozen_at = m->now;
	for (uint8_t r = 0; decision->kind == DECISION_CLOCK_STOOD && r < m->setup->role_count;
	     r++) {
		const struct cause *known = decided(causes, r, m->roles[r].claim.epoch);

		if (known == nullptr || cause_row(known->code)->origin != ORIGIN_EXPIRY ||
		    instant_since(m->now, known->at).ns > m->timing.lease.ns)
			continue;
		struct cause cause = *known;

		cause.revision = 2;
		cause.text[0] = '\0';
		describe_freeze(causes, &cause, decision);
		(void)causes_add(causes, &cause);
	}
}

/* --- an interruption */

void causes_note_failure(struct causes *causes, uint8_t r, uint64_t resource)
{
	struct role_causes *role = &causes->roles[r];
	const uint64_t epoch = causes->member->roles[r].claim.epoch;

	role->has_failed_again = role->failed_epoch == epoch && role->failed_resource == resource;
	role->failed_epoch = epoch;
	role->failed_resource = resource;
}

static bool is_tied_to(const struct setup *setup, uint8_t r, uint8_t other)
{
	uint8_t leader = r;

	while (leader != ROLES_MAX && leader != other)
		leader = scheduler_leader(setup, leader);
	return other != r && (leader == other || identities_meet(&setup->roles[r].identities,
	                                                         &setup->roles[other].identities));
}

/* Describes the interruption of a role for the sake of another one. Returns false if this member
 * knows of no reason in that role. */
static bool describe_other_role(const struct causes *causes, struct cause *cause)
{
	const struct member *m = causes->member;

	for (uint8_t o = 0; o < m->setup->role_count; o++) {
		const struct cause *last = causes_last(causes, o);

		if (!is_tied_to(m->setup, cause->role, o))
			continue;
		if (m->roles[o].restart.active) {
			begin_with_role(causes, cause, o);
			describe_command(causes, cause, CAUSE_RESTARTED,
			                 member_index(m, m->roles[o].restart.requester));
			return true;
		}
		if (last != nullptr && !cause_is_ending(last->code) &&
		    last->interruption == causes->roles[o].interruption) {
			inherit(causes, cause, last);
			return true;
		}
	}
	return false;
}

void causes_interrupt(struct causes *causes, uint8_t r, const struct interruption *interruption,
                      struct instant now)
{
	const struct member *m = causes->member;
	const struct role *role = &m->roles[r];

	if (role->claim.state != CLAIM_HOLDING)
		return;
	struct cause cause = own_ending(causes, r, role->claim.epoch);

	cause.at = now;
	cause.interruption =
	    ((uint64_t)m->incarnation << INTERRUPTION_BITS) + ++causes->interruptions;
	if (interruption->code == CAUSE_RESTARTED) {
		describe_command(causes, &cause, CAUSE_RESTARTED,
		                 member_index(m, role->restart.requester));
	} else if (!interruption->is_for_other || !describe_other_role(causes, &cause)) {
		set_code(&cause, interruption->code);
		cause.is_planned |= interruption->is_maintained;
		cause_append(&cause, "%s", interruption->text);
	}
	causes->roles[r].interrupted_epoch = cause.epoch;
	causes->roles[r].interruption = cause.interruption;
	(void)causes_add(causes, &cause);
}

void causes_restore(struct causes *causes, uint8_t role)
{
	causes->roles[role].interruption = 0;
}

/* --- other owners */

/* A passive witness hears nobody, so only its vote tells of the owner. An owner that has given that
 * vote back has released the role for a reason of its own. */
static void watch_witness(const struct member *m, uint8_t r, struct watched_owner *watched)
{
	const uint8_t witness = setup_passive(m->setup);

	if (witness == NO_MEMBER)
		return;
	const struct role_report *vote = &m->peers[witness].roles[r].report;

	watched->has_freed_witness |=
	    vote->holder == 0 && (vote->top != watched->witness_top ||
	                          watched->witness_holder == m->setup->members[watched->node].id);
	watched->witness_holder = vote->holder;
	watched->witness_top = vote->top;
}

/* Returns whether the voter `p` has shown that it had no word from the owner for a lease. */
static bool misses_owner(const struct causes *causes, uint8_t r, uint8_t p, bool is_replaced)
{
	const struct member *m = causes->member;
	const struct watched_owner *watched = &causes->roles[r].watched;
	const struct peer_role_report *vote = &m->peers[p].roles[r];
	const struct span lease = m->peers[watched->node].timing.lease;
	const struct instant due = instant_plus(m->peers[watched->node].heard_at, lease);

	if (p == m->setup->self)
		return true;
	if (m->setup->members[p].is_passive) {
		const bool is_owners = vote->report.holder == m->setup->members[watched->node].id;

		return !watched->has_freed_witness &&
		       (is_replaced ||
		        instant_reached(
			    vote->at,
			    is_owners ? instant_later(due, instant_plus(vote->same_since, lease))
				      : due));
	}
	/* A daemon that has just started has not heard anybody yet. */
	return m->peers[p].hears[watched->node] == 0 &&
	       instant_reached(m->peers[p].heard_at, due) &&
	       (is_replaced ||
	        instant_reached(m->peers[p].heard_at, instant_plus(causes->peers[p].since, lease)));
}

static bool is_missed_by_majority(const struct causes *causes, uint8_t r, bool is_replaced)
{
	const struct member *m = causes->member;
	const uint8_t owner = causes->roles[r].watched.node;
	unsigned missing = 0;

	if (peer_is_heard(m, owner, m->now))
		return false;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p != owner && peer_counts(m, p, m->now) &&
		    misses_owner(causes, r, p, is_replaced))
			missing++;
	return missing >= quorum_of(m->voters.count);
}

static void record_observed(struct causes *causes, uint8_t r, enum cause_code code)
{
	struct watched_owner *watched = &causes->roles[r].watched;
	const char *owner = name_of(causes, watched->node);
	struct cause cause = {.epoch = watched->epoch,
	                      .at = code == CAUSE_SILENT ? watched->heard_at : causes->member->now,
	                      .code = code,
	                      .role = r,
	                      .owner = watched->node,
	                      .asked_on = NO_MEMBER};

	if (code == CAUSE_SILENT)
		cause_append(&cause, "%s fell silent", owner);
	else
		cause_append(&cause, "it left %s, and the cause is not recorded", owner);
	watched->is_open = false;
	(void)causes_add(causes, &cause);
}

/* A member that has lacked a quorum since it heard the owner may itself have been the silent one,
 * and cannot tell what the owner did meanwhile. */
static void follow_owner(struct causes *causes, uint8_t r)
{
	const struct member *m = causes->member;
	struct watched_owner *watched = &causes->roles[r].watched;
	const struct peer_role_report *heard = &m->peers[watched->node].roles[r];
	const bool is_replaced = m->roles[r].noted_owner_epoch > watched->epoch;
	const bool holds = heard->known && heard->report.claim == CLAIM_HOLDING &&
	                   heard->report.claim_epoch == watched->epoch;

	watch_witness(m, r, watched);
	if (holds && heard->at.ns != watched->heard_at.ns) {
		watched->has_freed_witness = false;
		watched->heard_at = heard->at;
		watched->is_open = watched->had_quorum = true;
	}
	if (!watched->is_open)
		return;
	watched->had_quorum &=
	    m->quorum_seen && instant_before(causes->frozen_at, watched->heard_at);
	if (heard->was_off ||
	    (holds && watched->had_quorum && is_missed_by_majority(causes, r, is_replaced)))
		record_observed(causes, r, CAUSE_SILENT);
	else if (!holds || is_replaced)
		record_observed(causes, r, CAUSE_UNKNOWN);
}

static void watch_owner(struct causes *causes, uint8_t r)
{
	const struct member *m = causes->member;
	const struct role *role = &m->roles[r];
	struct watched_owner *watched = &causes->roles[r].watched;

	if (watched->is_open)
		follow_owner(causes, r);
	if (role->noted_owner_epoch > watched->epoch)
		*watched = (struct watched_owner){.epoch = role->noted_owner_epoch,
		                                  .node = member_index(m, role->last_owner),
		                                  .heard_at = INSTANT_PAST};
	if (!watched->is_open && watched->heard_at.ns == INSTANT_PAST.ns &&
	    watched->node != NO_MEMBER && watched->node != m->setup->self)
		follow_owner(causes, r);
}

/* --- the step */

static void take_role_decision(struct causes *causes, uint8_t r, const struct decision *decision)
{
	struct role_causes *role = &causes->roles[r];

	if (decision->kind == DECISION_RELEASING) {
		record_release(causes, r, decision);
	} else if (decision->kind == DECISION_LEASE_OVER || decision->kind == DECISION_STALLED) {
		record_expiry(causes, r, decision);
	} else if (decision->kind == DECISION_MAY_RUN && decision->peer == NO_MEMBER) {
		record_trouble(causes, decided(causes, r, decision->epoch), "");
	} else if (decision->kind == DECISION_WANTED) {
		role->stopped_on = decision->peer;
		role->stopped_epoch = decision->epoch;
	}
}

static void take_decision(struct causes *causes, const struct decision *decision)
{
	const struct setup *setup = causes->member->setup;
	const uint8_t r = setup_role_of(setup, decision->role);

	if (decision->kind == DECISION_PAUSE_NOTICED || decision->kind == DECISION_CLOCK_STOOD)
		note_freeze(causes, decision);
	else if (decision->kind == DECISION_PAUSED)
		causes->paused_on = decision->peer;
	else if (decision->kind == DECISION_FORMED)
		causes_forget(causes); /* the epochs start over */
	else if (r < setup->role_count)
		take_role_decision(causes, r, decision);
}

static bool is_resumed_release(const struct causes *causes, uint8_t r)
{
	const struct claim *claim = &causes->member->roles[r].claim;

	return claim->state == CLAIM_RELEASING && claim->policy.is_resumed && !claim->forced &&
	       claim->reason != RELEASE_RESTARTED && decided(causes, r, claim->epoch) == nullptr;
}

/* Records a release that the previous daemon began and could not hand over. The member has kept
 * only its reason. A follower waits for the record of its leader, in this step or the next. */
static void resume_release(struct causes *causes, uint8_t r)
{
	const struct member *m = causes->member;
	const struct claim *claim = &m->roles[r].claim;

	if (!is_resumed_release(causes, r))
		return;
	const uint8_t leader = scheduler_leader(m->setup, r);
	struct decision decision = {.epoch = claim->epoch,
	                            .detail = (uint8_t)claim->reason,
	                            .peer = member_index(m, claim->successor),
	                            .other = NO_MEMBER};

	if (leader != ROLES_MAX && is_resumed_release(causes, leader))
		return;
	if (leader != ROLES_MAX && m->roles[leader].claim.state == CLAIM_RELEASING)
		decision.constraint = (struct constraint){.kind = CONSTRAINT_WITH, .role = leader};
	record_release(causes, r, &decision);
}

void causes_step(struct causes *causes, const struct event *event, const struct effects *effects)
{
	const struct member *m = causes->member;

	if (event->kind == EVENT_HEARTBEAT)
		causes_hear(causes, event->as.heartbeat.sender, event->as.heartbeat.page);
	if (effects->hints.late.ns > m->timing.lease.ns / 4) {
		causes->delayed_at = m->now;
		causes->delay = effects->hints.late;
	}
	for (uint16_t i = 0; i < effects->count; i++)
		if (effects->items[i].kind == EFFECT_DECISION)
			take_decision(causes, &effects->items[i].as.decision);
	for (uint8_t r = 0; r < m->setup->role_count; r++) {
		causes->roles[r].has_started = m->roles[r].phase != PHASE_DOWN;
		resume_release(causes, r);
		watch_owner(causes, r);
	}
}

void causes_init(struct causes *causes, const struct member *member, struct cause_host host)
{
	causes->member = member;
	causes->host = host;
	causes->paused_on = NO_MEMBER;
	for (uint8_t r = 0; r < member->setup->role_count; r++)
		causes->roles[r].has_started = member->roles[r].phase != PHASE_DOWN;
	causes->frozen_at = causes->delayed_at = causes->repeated_at = INSTANT_PAST;
	causes->send_at = INSTANT_NEVER;
	for (uint8_t p = 0; p < MEMBERS_MAX; p++)
		causes->peers[p].heard_at = causes->peers[p].full_at = INSTANT_PAST;
}
