/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How often this member speaks, and whether the others answer it in time. A lease lives on answers:
 * each confirms what the claimant said a moment before, and counts from then. So a voter answers as
 * often as the claimant sends, even if its own file says less; and a node that is further from a
 * majority than half its lease does not try.
 */
#include "proto/policy/pace.h"

#include "proto/base/rate_limit.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"
#include "proto/wire/path.h"
#include "proto/wire/sent.h"

enum {
	/* Of its own heartbeats a member has to know when it sent them for so long: others answer
	 * one with the next of theirs, and the first may be lost. */
	REMEMBERED_HEARTBEATS = 4,
	/* A lease with less left than so many heartbeats is asked for in so many parts of that. */
	ENOUGH_HEARTBEATS = 2,
	LAST_TRIES = 4,
	/* A lease is lost soon within so many promises; so many such losses in a row make the wait
	 * longer, up to eight promises: a role that can be run now and then is better than none. */
	SHORT_REIGN_PROMISES = 2,
	SHORT_REIGNS_MAX = 3,
	/* Heartbeats before their time, in a row: more than the changes of a takeover of all roles.
	 */
	HURRIES = 2 * ROLES_MAX,
	/* So many pages each member can check at once if all speak at the same time. For each
	 * further one changes are collected for so long, which is a few times what a check takes.
	 */
	CHECKED_AT_ONCE = 4,
	CHECK_US = 250,
	/* The fastest heartbeat that a file may have. */
	FASTEST_MS = 2,
	/* Parts of a heartbeat: by one the leader is early, and the others by one at most. */
	LEAD_PARTS = 64,
	FOLLOW_PARTS = 4,
};

static struct span at_least(struct span span, struct span least)
{
	return span.ns > least.ns ? span : least;
}

/* A vote in force, whose holder waits for it to be repeated. */
static bool is_awaited(const struct role *role, struct instant now)
{
	return role->voter.holder != 0 && instant_before(now, role->voter.until);
}

/* What is left of a lease may be no more than this member's heartbeat: it was won by a file with a
 * faster timing, or answers were lost. Then it is asked for more often, some ten times at most
 * until it is renewed or over. */
static struct span needed_for_leases(const struct member *m, struct instant now)
{
	struct span needed = m->timing.heartbeat;
	for (uint8_t r = 0; r < m->role_count; r++) {
		const struct claim *claim = &m->roles[r].claim;
		if (claim->state != CLAIM_HOLDING)
			continue;
		struct span left = instant_since(claim->lease_end, now);
		if (left.ns < ENOUGH_HEARTBEATS * m->timing.heartbeat.ns &&
		    left.ns / LAST_TRIES < needed.ns)
			needed = span_divided(left, LAST_TRIES);
	}
	return at_least(needed, span_ms(PACE_LEAST_MS));
}

/* A holder may lie, and then all voters speak as fast as this. So below PACE_LEAST_MS they go only
 * as far as leaves each receiver twice CHECK_US for a page: with the hurries that is still within
 * what it checks of one member (admission.c). */
static struct span fastest_for_others(const struct member *m)
{
	const struct span checked =
	    span_us(2 * CHECK_US * m->page_count * (m->setup->member_count - 1));
	return checked.ns < span_ms(PACE_LEAST_MS).ns ? at_least(checked, span_ms(FASTEST_MS))
	                                              : span_ms(PACE_LEAST_MS);
}

/* Any faster, and the log of sent pages would not reach back far enough. */
static struct span fastest_remembered(const struct member *m)
{
	const struct span logged = span_times(m->timing.heartbeat, REMEMBERED_HEARTBEATS);
	return span_divided(span_times(logged, m->page_count), sent_room(&m->sent));
}

/*
 * The voter bears the cost: while a member with `wan` votes for an owner with `fast`, it sends 50
 * heartbeats a second to every member instead of one. So it is for as long as that promise only,
 * and there are two limits. One is for what a peer may declare. The other is for the log of what
 * was sent, which is of a fixed size: if it went round before the answers to this member's own
 * claims were there, they would not count.
 */
struct span pace_of(const struct member *m, struct instant now)
{
	struct span pace = m->timing.heartbeat;
	for (uint8_t r = 0; r < m->role_count; r++) {
		uint8_t holder = NO_MEMBER;
		if (is_awaited(&m->roles[r], now))
			holder = member_index(m, m->roles[r].voter.holder);
		if (holder == NO_MEMBER || holder == m->setup->self)
			continue;
		struct span its = m->peers[holder].timing.heartbeat;
		if (its.ns > 0 && its.ns < pace.ns)
			pace = its;
	}
	pace = at_least(pace, fastest_for_others(m));
	struct span needed = needed_for_leases(m, now);
	if (needed.ns < pace.ns)
		pace = needed;
	pace = at_least(pace, fastest_remembered(m));
	return pace.ns < m->timing.heartbeat.ns ? pace : m->timing.heartbeat;
}

/* The holder of all votes in force; NO_MEMBER: there is none, or more than one. */
static uint8_t leader_of(const struct member *m, struct instant now)
{
	uint64_t holder = 0;
	for (uint8_t r = 0; r < m->role_count; r++) {
		if (!is_awaited(&m->roles[r], now))
			continue;
		if (holder != 0 && holder != m->roles[r].voter.holder)
			return NO_MEMBER;
		holder = m->roles[r].voter.holder;
	}
	return holder == 0 ? NO_MEMBER : member_index(m, holder);
}

/*
 * To wake up costs more than all that is done then. So members keep step: one that hears the leader
 * shortly before its own heartbeat is due sends that at once, and the pages of all arrive together.
 * The leader is a little faster than the others, which is how it finds them and stays ahead.
 *
 * A heartbeat is only ever early by this, and by a quarter at most, so safety does not depend on
 * it. How many losses a lease survives does: the leader is answered at once, but the page of a
 * follower crosses those of the voters, and is answered a whole heartbeat later. So there is no
 * leader while a second member needs answers.
 */
struct span pace_in_step(const struct member *m, struct instant now)
{
	const struct span pace = pace_of(m, now);
	const struct span soonest = {pace.ns - pace.ns / FOLLOW_PARTS};
	const struct span least = at_least(span_ms(PACE_LEAST_MS), fastest_remembered(m));
	if (!m->setup->keeps_step || soonest.ns < least.ns)
		return pace;
	const uint8_t leader = leader_of(m, now);
	if (leader == m->setup->self)
		return (struct span){pace.ns - pace.ns / LEAD_PARTS};
	const bool follows = leader != NO_MEMBER && m->peers[leader].heard_at.ns == now.ns &&
	                     instant_reached(now, instant_plus(m->heartbeat_at, soonest));
	return follows ? soonest : pace;
}

/* Every receiver checks every page, so with many members, or many roles that take several pages,
 * changes in quick succession are sent together. */
static struct span collected_for(const struct member *m)
{
	int checks = m->page_count * (m->setup->member_count - 1);
	return span_us(checks > CHECKED_AT_ONCE ? (checks - CHECKED_AT_ONCE) * CHECK_US : 0);
}

/*
 * A change is sent at once, with two limits: that, and how often in a row. Each page may ask for a
 * vote, and no other member dictates how often: so many at once, and then as often as the fastest
 * preset; SENT_MAX counts on that, and what the others check of one member (admission.c).
 */
bool pace_may_hurry(struct step *step)
{
	const struct member *m = step->m;
	const struct span each = span_ms(PACE_LEAST_MS);
	const struct instant full_at = instant_later(m->hurries_full_at, step->now);
	return step_reached(step, instant_plus(m->heartbeat_at, collected_for(m))) &&
	       step_reached(step, instant_minus(full_at, span_times(each, HURRIES - 1))) &&
	       rate_limit_take(&step->m->hurries_full_at, step->now, each, HURRIES);
}

/* The shortest recent round trip; 0: none was measured. */
static struct span quickest(const struct peer *peer)
{
	struct span least = {0};
	for (uint8_t i = 0; i < PATHS_MAX; i++) {
		struct span rtt = path_quickest(&peer->paths[i]);
		if (rtt.ns > 0 && (least.ns == 0 || rtt.ns < least.ns))
			least = rtt;
	}
	return least;
}

/*
 * An answer is there after a round trip and a heartbeat of each side, and a heartbeat is a quarter
 * of a lease at most: so a lease can be held with voters whose round trip is half of it. It goes by
 * the shortest of many, because a machine that stalled for a while is not far away. A peer that was
 * not measured yet counts as near.
 */
bool pace_is_near(const struct member *m, uint8_t p)
{
	return 2 * quickest(&m->peers[p]).ns <= m->timing.lease.ns;
}

bool pace_holds_lease(const struct member *m, struct instant now)
{
	uint8_t near = voters_contain(&m->voters, m->self_id), reachable = near;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		if (p == m->setup->self || !peer_counts(m, p, now))
			continue;
		reachable++;
		near = (uint8_t)(near + pace_is_near(m, p));
	}
	uint8_t needed = quorum_of(m->voters.count);
	return near >= needed || reachable < needed;
}

/* The voter that completes a majority decides, after the nearest one has failed. */
struct span pace_distance(const struct member *m, struct instant now)
{
	const uint8_t needed =
	    (uint8_t)(quorum_of(m->voters.count) - voters_contain(&m->voters, m->self_id));
	struct span deciding = {0};
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct span rtt = quickest(&m->peers[p]);
		uint8_t nearer = 0;
		if (p == m->setup->self || !peer_counts(m, p, now))
			continue;
		for (uint8_t q = 0; q < m->setup->member_count; q++)
			if (q != m->setup->self && peer_counts(m, q, now) &&
			    quickest(&m->peers[q]).ns < rtt.ns)
				nearer++;
		if (nearer <= needed && rtt.ns > deciding.ns)
			deciding = rtt;
	}
	const struct span both = span_times(deciding, 2);
	return both.ns > m->timing.heartbeat.ns ? both : (struct span){0};
}

void pace_update(struct step *step)
{
	struct member *m = step->m;
	bool far = m->setup->members[m->setup->self].is_node && !pace_holds_lease(m, step->now);
	if (far == m->is_too_far)
		return;
	m->is_too_far = far;
	step_changed(step);
	step_log(step, (struct decision){.kind = far ? DECISION_TOO_FAR : DECISION_NEAR_ENOUGH,
	                                 .peer = NO_MEMBER,
	                                 .span = m->timing.lease});
}

/*
 * A lease that ends soon after it was won would be won and lost over and over, and each time the
 * role starts and is killed: where answers come too late, or too many are lost. The votes are not
 * the reason, so others may try at once; this node waits for a promise, and for twice as long each
 * further time. It is forgiven when it kept a lease for longer than that.
 */
void pace_lease_lost(struct step *step, uint8_t r)
{
	struct role *role = &step->m->roles[r];
	const struct timing timing = step->m->timing;
	struct span promise = timing_promise(role->claim.is_gated ? timing_gated(timing) : timing);
	struct span reign = instant_since(step->now, role->claim.since);
	if (role->claim.state != CLAIM_HOLDING)
		return;
	if (role->claim.policy.is_resumed || reign.ns > SHORT_REIGN_PROMISES * promise.ns) {
		role->short_reigns = 0;
		return;
	}
	struct span wait = span_times(promise, INT64_C(1) << role->short_reigns);
	role->lease_retry_at = instant_plus(step->now, wait);
	if (role->short_reigns < SHORT_REIGNS_MAX)
		role->short_reigns++;
	step_log(step, (struct decision){.kind = DECISION_LEASE_SHORT,
	                                 .role = role->id,
	                                 .epoch = role->claim.epoch,
	                                 .peer = NO_MEMBER,
	                                 .span = wait});
}
