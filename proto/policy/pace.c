/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides how often this member sends heartbeats, and whether the others answer in time. A lease
 * depends on answers: each answer confirms what the claimant sent a moment before, and counts from
 * then. So a voter answers as often as the claimant sends, even if the voter's own file sets a
 * slower heartbeat. A node whose round trip to a majority exceeds half its lease does not try to
 * acquire roles.
 */
#include "proto/policy/pace.h"

#include "proto/base/rate_limit.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"
#include "proto/wire/path.h"
#include "proto/wire/sent.h"

enum {
	/* The log of sent pages has to reach back this many heartbeat intervals: other members
	 * answer a heartbeat with their next one, and the first answer may be lost. */
	REMEMBERED_HEARTBEATS = 4,
	/* When fewer than ENOUGH_HEARTBEATS remain of a lease, its renewal is requested LAST_TRIES
	 * times within the remaining time. */
	ENOUGH_HEARTBEATS = 2,
	LAST_TRIES = 4,
	/* A lease is short-lived if it is lost within SHORT_REIGN_PROMISES promises. Up to
	 * SHORT_REIGNS_MAX such losses in a row double the wait, to at most eight promises: a role
	 * that runs now and then is better than none. */
	SHORT_REIGN_PROMISES = 2,
	SHORT_REIGNS_MAX = 3,
	/* The most early heartbeats in a row: more than the changes in a takeover of all roles. */
	HURRIES = 2 * ROLES_MAX,
	/* Each member can verify CHECKED_AT_ONCE pages at once if all members send at the same
	 * time. For each further page, changes are collected for CHECK_US, which is a few times
	 * what verifying a page takes. */
	CHECKED_AT_ONCE = 4,
	CHECK_US = 250,
	/* The fastest heartbeat that a file may have. */
	FASTEST_MS = 2,
	/* To keep step, the leading member sends 1/LEAD_PARTS of a heartbeat early, and the others
	 * at most 1/FOLLOW_PARTS early. */
	LEAD_PARTS = 64,
	FOLLOW_PARTS = 4,
};

static struct span at_least(struct span span, struct span least)
{
	return span.ns > least.ns ? span : least;
}

/* Returns true if this member's vote for the role is in force, so its holder waits for renewals. */
static bool is_awaited(const struct role *role, struct instant now)
{
	return role->voter.holder != 0 && instant_before(now, role->voter.until);
}

/* Returns the heartbeat interval that this member's own leases need. The rest of a lease may be no
 * longer than this member's heartbeat, if the lease was won under a file with a faster timing, or
 * answers were lost. Then renewal is requested more often, some ten times at most until the lease
 * is renewed or over. */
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

/* Returns the shortest heartbeat interval that a vote holder can impose. A holder may lie, and then
 * all voters send this fast. So below PACE_LEAST_MS the interval still leaves each receiver twice
 * CHECK_US for a page: even with early heartbeats, that is within what a receiver accepts from one
 * member (admission.c). */
static struct span fastest_for_others(const struct member *m)
{
	const struct span checked =
	    span_us(2 * CHECK_US * m->page_count * (m->setup->member_count - 1));
	return checked.ns < span_ms(PACE_LEAST_MS).ns ? at_least(checked, span_ms(FASTEST_MS))
	                                              : span_ms(PACE_LEAST_MS);
}

/* Returns the shortest heartbeat interval at which the log of sent pages reaches back far
 * enough. */
static struct span fastest_remembered(const struct member *m)
{
	const struct span logged = span_times(m->timing.heartbeat, REMEMBERED_HEARTBEATS);
	return span_divided(span_times(logged, m->page_count), sent_room(&m->sent));
}

/*
 * A voter sends as often as the holder of its vote, and bears the cost: while a member with `wan`
 * votes for an owner with `fast`, the voter sends 50 heartbeats a second to every member instead of
 * one. So the faster pace lasts only as long as that promise, and has two limits. One limits what a
 * peer may declare. The other protects the log of sent pages, which has a fixed size: if the log
 * wrapped before the answers to this member's own claims arrived, those answers would not count.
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

/* Returns the member that holds all of this member's votes in force, or NO_MEMBER if there is no
 * holder or more than one. */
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
 * Waking up costs more than all the work that is done then. So members keep step: a member that
 * hears the leader shortly before its own heartbeat is due sends the heartbeat at once, and the
 * pages of all members arrive together. The leader is a little faster than the others, so that it
 * catches up with them and stays ahead.
 *
 * Keeping step only ever makes a heartbeat early, by a quarter at most, so safety does not depend
 * on it. The number of losses that a lease survives does: the leader is answered at once, but the
 * page of a follower crosses the pages of the voters, and is answered a whole heartbeat later. So
 * there is no leader while a second member needs answers.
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

/* Returns how long changes are collected before they are sent together. Every receiver verifies
 * every page, so this time grows with the number of members and of pages. */
static struct span collected_for(const struct member *m)
{
	int checks = m->page_count * (m->setup->member_count - 1);
	return span_us(checks > CHECKED_AT_ONCE ? (checks - CHECKED_AT_ONCE) * CHECK_US : 0);
}

/*
 * A change is sent at once, with two limits: the collection time, and the number of early
 * heartbeats in a row. Each page may ask for a vote, and no other member may dictate how often:
 * HURRIES pages go at once, and then as many as the fastest preset sends. SENT_MAX relies on that
 * limit, and so does the rate that other members accept from one member (admission.c).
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

/* Returns the shortest recent round trip to the peer, or 0 if none was measured. */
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
 * An answer arrives after a round trip and a heartbeat of each side, and a heartbeat is a quarter
 * of a lease at most. So a lease can be held with voters whose round trip is half the lease. The
 * shortest of many round trips counts, because a machine that stalled for a while is not far away.
 * A peer that was not measured yet counts as near.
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

/* The round trip that counts is that of the voter which completes a majority after the nearest
 * voter has failed. */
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
 * Where answers come too late or too many are lost, a lease would be won and lost over and over,
 * and each time the role would start and be killed. The votes are not the reason, so other nodes
 * may try at once. This node waits for the length of a promise, and twice as long each further
 * time. The wait is reset once the node has kept a lease for longer.
 */
void pace_lease_lost(struct step *step, uint8_t r)
{
	struct role *role = &step->m->roles[r];
	const struct span release = span_ms(role->claim.is_gated ? GATED_RELEASE_MS : 0);
	struct span promise = timing_promise(timing_with_release(step->m->timing, release));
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
