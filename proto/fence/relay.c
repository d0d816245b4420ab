/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Passes the release of a fenced role on to voters that do not hear its former owner. Their votes
 * do not expire, and a node that is alive and heard is not fenced, so the role would stay down.
 *
 * A report says that the former owner had no claim to the role at some moment after a given time.
 * The reporter knows that from a signed page which echoes what the reporter sent at that time. If a
 * voter last renewed its vote before that time, the claim that it voted for has ended. The times
 * are compared as for a power-off (fence.c). The vote then ends with its ordinary promise.
 *
 * The report is signed by the reporter, and not by the former owner. That gives a stolen key no new
 * power: the same nodes may report that the owner is off, which frees the same vote at once.
 */
#include "proto/fence/relay.h"

#include "proto/fence/fence.h"
#include "proto/lease/voter.h"
#include "proto/state/peers.h"
#include "proto/wire/wire.h"

/* Returns the node whose release `voter` has missed, or NO_MEMBER. A voter that hears the owner
 * reports a change within a lease, so an ordinary move causes no report. */
static uint8_t missed_by(const struct member *m, uint8_t r, uint8_t voter, struct instant now)
{
	const struct peer_role_report *vote = &m->peers[voter].roles[r];
	if (!vote->report.endless || !instant_before(now, vote->fresh_until) ||
	    instant_before(vote->at, instant_plus(vote->same_since, m->timing.lease)))
		return NO_MEMBER;
	const uint8_t holder = member_index(m, vote->report.holder);
	if (holder == NO_MEMBER || !member_is_candidate(m, r))
		return NO_MEMBER;
	const struct peer_role_report *said = &m->peers[holder].roles[r];
	const bool has_released = said->known && said->report.claim == CLAIM_NONE &&
	                          instant_before(now, said->fresh_until) &&
	                          instant_before(vote->same_since, said->made_after);
	return has_released ? holder : NO_MEMBER;
}

static uint8_t missed_by_any(const struct member *m, uint8_t r, struct instant now)
{
	uint8_t holder = NO_MEMBER;
	for (uint8_t p = 0; p < m->setup->member_count && holder == NO_MEMBER; p++)
		holder = missed_by(m, r, p, now);
	return holder;
}

bool relay_has_news(const struct member *m, struct instant now)
{
	for (uint8_t r = 0; r < m->setup->role_count; r++)
		if (missed_by_any(m, r, now) != NO_MEMBER)
			return true;
	return false;
}

void relay_fill_page(const struct member *m, struct instant now, struct heartbeat *page)
{
	for (uint8_t r = 0; r < m->setup->role_count && page->released_count < RELEASED_MAX; r++) {
		const uint8_t holder = missed_by_any(m, r, now);
		if (holder == NO_MEMBER)
			continue;
		page->released[page->released_count++] = (struct released){
		    .member = m->setup->members[holder].id,
		    .role = m->roles[r].id,
		    .ago_ms = fence_ago_ms(now, m->peers[holder].roles[r].made_after),
		};
		if (wire_bytes(page) > WIRE_BODY_BYTES)
			page->released_count--;
	}
}

void relay_hear(struct step *step, uint8_t sender, const struct heartbeat *page,
                struct instant echoed_at)
{
	struct member *m = step->m;
	for (uint8_t i = 0; i < page->released_count && peer_same_voters(m, sender); i++) {
		const struct released *report = &page->released[i];
		const uint8_t r = roles_find(m, report->role);
		if (r == ROLES_MAX || report->member == m->self_id ||
		    !fence_may_report(m, r, sender))
			continue;
		struct voter *voter = &m->roles[r].voter;
		if (!voter->endless || voter->holder != report->member ||
		    !instant_before(voter->renewed_at, fence_earliest(echoed_at, report->ago_ms)))
			continue;
		voter_expect_off(voter, report->member);
		step_changed(step);
	}
}
