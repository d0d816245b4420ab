/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides which members are reachable from the newest page of each, which receive.c stores.
 */
#include "proto/state/peers.h"

#include <stddef.h>

#include "proto/state/step.h"

uint8_t member_index(const struct member *m, uint64_t id)
{
	return setup_member_of(m->setup, id);
}

/* A running peer is heard within one heartbeat, and hears this member within another. */
enum { EXPECTED_HEARTBEATS = 3 };

struct instant peers_expected_until(const struct member *m)
{
	return instant_plus(m->started_at, span_times(m->timing.heartbeat, EXPECTED_HEARTBEATS));
}

bool peers_are_expected(const struct member *m, struct instant now)
{
	return instant_before(now, peers_expected_until(m));
}

bool peer_is_fresh(const struct member *m, uint8_t peer, struct instant now)
{
	return peer == m->setup->self ||
	       (instant_before(now, m->peers[peer].fresh_until) && !m->peers[peer].leaving);
}

bool peer_is_heard(const struct member *m, uint8_t peer, struct instant now)
{
	const struct peer *other = &m->peers[peer];
	return instant_before(now, instant_plus(other->heard_at, other->timing.lease));
}

bool peer_same_voters(const struct member *m, uint8_t peer)
{
	return peer == m->setup->self || m->peers[peer].voters == m->voters_id;
}

bool passive_answers(const struct member *m, uint8_t peer, struct instant now)
{
	const struct passive *passive = &m->passive;
	struct span patience = span_times(m->timing.lease, WITNESS_PATIENCE_LEASES);
	struct span lately = span_plus(span_ms(WITNESS_READ_MS), patience);
	return m->setup->members[peer].is_passive && passive->is_known && !passive->is_silent &&
	       instant_before(now, instant_plus(m->peers[peer].heard_at, lately));
}

uint32_t peer_state_id(const struct member *m, uint8_t peer)
{
	return peer == m->setup->self ? m->state_id : m->peers[peer].state_id;
}

bool peer_is_relearning(const struct member *m, uint8_t peer)
{
	return peer == m->setup->self ? m->relearning : m->peers[peer].relearning;
}

bool peer_has_lost_vote(const struct member *m, uint8_t peer)
{
	return peer_is_relearning(m, peer) && peer_same_voters(m, peer) &&
	       peer_state_id(m, peer) != STATE_ID_UNKNOWN;
}

bool peer_counts(const struct member *m, uint8_t peer, struct instant now)
{
	return (peer_is_fresh(m, peer, now) || passive_answers(m, peer, now)) &&
	       peer_same_voters(m, peer) && !peer_has_lost_vote(m, peer) &&
	       voters_contain(&m->voters, m->setup->members[peer].id);
}

/* The holder gave up the role, so its votes come free on the other voters as fast as here. */
void peers_votes_come_free(struct step *step, uint8_t r, uint64_t holder, uint32_t incarnation)
{
	for (uint8_t p = 0; p < step->m->setup->member_count; p++) {
		struct peer_role_report *other = &step->m->peers[p].roles[r];
		if (other->report.holder == holder && other->known &&
		    !step->m->setup->members[p].is_passive &&
		    (incarnation == ANY_INCARNATION ||
		     other->report.by.incarnation == incarnation) &&
		    instant_before(step->now, other->vote_free_at))
			other->vote_free_at = step->now;
	}
}

static struct span longer_lease(const struct member *m, const struct peer *peer)
{
	return m->timing.lease.ns > peer->timing.lease.ns ? m->timing.lease : peer->timing.lease;
}

struct instant peer_connecting_until(const struct member *m, uint8_t peer)
{
	const struct peer *other = &m->peers[peer];
	return instant_plus(instant_later(other->first_heard_at, other->restarted_at),
	                    longer_lease(m, other));
}

/* A link counts as one-way only after a lease: every link is one-way until the first echo is
 * back. */
static enum link link_of(struct step *step, struct peer *peer)
{
	struct span lease = peer->timing.lease;
	if (peer->leaving)
		return PEER_SILENT;
	if (!step_reached(step, peer->fresh_until))
		return PEER_UP;
	if (step_reached(step, instant_plus(peer->heard_at, lease)))
		return PEER_SILENT;
	struct instant since = instant_later(peer->first_heard_at, peer->fresh_until);
	struct span longer = longer_lease(step->m, peer);
	return step_reached(step, instant_plus(since, longer)) ? PEER_ONE_WAY : peer->link;
}

static void link_update(struct step *step, uint8_t p)
{
	static const enum decision_kind decisions[] = {
	    [PEER_SILENT] = DECISION_PEER_SILENT,
	    [PEER_ONE_WAY] = DECISION_PEER_ONE_WAY,
	    [PEER_UP] = DECISION_PEER_HEARD,
	};
	struct peer *peer = &step->m->peers[p];
	if (peer->heard.incarnation == 0 || peer->heard_at.ns == INSTANT_PAST.ns)
		return;
	enum link link = link_of(step, peer);
	if (link == peer->link && !peer->is_link_unlogged)
		return;
	if (link != peer->link)
		peer->link_since = step->now;
	peer->link = link;
	/* A daemon that has restarted hears this member only after its first heartbeat. */
	peer->is_link_unlogged =
	    link == PEER_ONE_WAY && !step_reached(step, peer_connecting_until(step->m, p));
	if (peer->leaving || peer->is_link_unlogged)
		return; /* a shutdown was already logged */
	if (link == PEER_SILENT)
		step->out->hints.silent |= member_bit(p);
	step->out->hints.has_peer_returned |= link == PEER_UP;
	step_log_limited(step, (struct decision){.kind = decisions[link],
	                                         .peer = p,
	                                         .epoch = peer->heard.incarnation,
	                                         .span = instant_since(step->now, peer->heard_at)});
}

void peers_update(struct step *step)
{
	struct member *m = step->m;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		struct peer *peer = &m->peers[p];
		if (p == m->setup->self)
			continue;
		if (instant_before(peer->heard_at, instant_minus(step->now, peer->timing.lease)))
			peer->first_heard_at = INSTANT_NEVER;
		else if (peer->first_heard_at.ns == INSTANT_NEVER.ns)
			peer->first_heard_at = step->now;
		link_update(step, p);
	}
}

bool member_is_candidate(const struct member *m, uint8_t r)
{
	return r < m->setup->role_count && setup_role_lists(&m->setup->roles[r], m->setup->self);
}

bool member_is_listed(const struct member *m, uint8_t r, uint8_t member)
{
	return setup_role_lists(&m->setup->roles[r], member);
}

uint8_t roles_find(const struct member *m, uint64_t id)
{
	for (uint8_t r = 0; r < m->role_count; r++)
		if (m->roles[r].id == id)
			return r;
	return ROLES_MAX;
}

void role_set_owner(struct role *role, uint64_t member, uint64_t epoch)
{
	role->noted_owner_epoch = epoch;
	role->last_owner = member;
}
