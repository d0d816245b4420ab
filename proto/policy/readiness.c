/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Only a node itself knows which voters it reaches, and whether its disk, its fence agent and its
 * access to the passive witness work. So each node reports that in its regular heartbeats, and all
 * members, including the node itself, judge the node by that report. Safety does not depend on any
 * of this.
 */
#include "proto/policy/readiness.h"

#include "proto/lease/claim.h"
#include "proto/lease/epochs.h"
#include "proto/lease/long_promise.h"
#include "proto/policy/flapping.h"
#include "proto/policy/pace.h"
#include "proto/policy/rank.h"
#include "proto/state/peers.h"
#include "proto/state/voter_set.h"
#include "proto/witness/passive.h"

static_assert(MEMBERS_MAX <= 16, "a set of members must fit into 16 bits");

enum { SETTLING_HEARTBEATS = 3 };

static uint8_t size_of(uint16_t set)
{
	uint8_t size = 0;
	for (; set != 0; set &= (uint16_t)(set - 1))
		size++;
	return size;
}

/* --- the report of this member */

/* Returns true if this member has to write to its disk before it can grant a vote; see
 * voter_terms. */
static bool must_write_to_vote(const struct member *m)
{
	bool must = m->longest_on_disk.ns < m->longest_promise.ns ||
	            m->persisted < m->long_promises.write_seq ||
	            epochs_to_reserve(m) >= m->reserved_on_disk;
	for (uint8_t r = 0; r < m->role_count; r++)
		must |= m->roles[r].voter.seen >= m->reserved_on_disk;
	return must;
}

static bool witness_knows_roles(const struct member *m)
{
	for (uint8_t r = 0; r < m->setup->role_count; r++)
		if (passive_is_missing(m, r) && member_is_candidate(m, r) &&
		    m->roles[r].record.wanted == WANTED_STARTED)
			return false;
	return timing_promise(m->timing).ns <= span_ms(WITNESS_PROMISE_MS).ns;
}

static bool would_vote(const struct member *m, uint8_t p, struct instant now)
{
	const struct peer *peer = &m->peers[p];
	if (p == m->setup->self)
		return !m->abstaining && !m->relearning && !peer->readiness.cannot_vote;
	/* After a reload it takes a moment to reach the other members again, which is no cause for
	 * alarm. */
	if (!peer_counts(m, p, now))
		return !m->abstaining &&
		       instant_before(
			   now, instant_plus(m->joined_at,
		                             span_times(m->timing.heartbeat, SETTLING_HEARTBEATS)));
	if (m->setup->members[p].is_passive)
		return !m->witness_fails && witness_knows_roles(m);
	return !peer->abstaining && !peer->relearning && !peer->readiness.cannot_vote &&
	       pace_is_near(m, p);
}

void readiness_update(struct step *step)
{
	struct member *m = step->m;
	struct peer *self = &m->peers[m->setup->self];
	const uint8_t witness = setup_passive(m->setup);
	self->readiness = (struct readiness_report){
	    .disk_fails = m->disk_fails,
	    .cannot_vote = m->disk_fails && must_write_to_vote(m),
	    .witness_refuses =
		m->witness_fails && witness != NO_MEMBER && peer_counts(m, witness, step->now),
	    .may_go_alone = two_node_may_continue(m),
	    .lacks_guard = m->lacks_guard,
	};
	self->votes = 0;
	if (!m->setup->members[m->setup->self].is_node)
		return;
	for (uint8_t i = 0; i < m->voters.count; i++) {
		const uint8_t p = member_index(m, m->voters.ids[i]);
		if (p != NO_MEMBER && would_vote(m, p, step->now))
			self->votes |= member_bit(p);
		else
			self->readiness.lacks |= (uint16_t)(1u << i);
	}
	if (size_of(self->votes) < quorum_of(m->voters.count))
		m->votes_lacked_at = step->now;
}

void readiness_hear_writes(struct step *step, const struct event *event)
{
	step->m->disk_fails = event->as.writes.disk_fails;
	step->m->witness_fails = event->as.writes.witness_fails;
	step->m->lacks_guard = event->as.writes.lacks_guard;
}

bool readiness_cannot_fence(const struct member *m, uint8_t target)
{
	const struct peer *peer = &m->peers[target];
	return m->setup->members[target].fence_limit.ns == 0 || peer->fencing.failures > 0 ||
	       (peer->status.failures > 0 && !peer->status.has_fallback);
}

enum condition_code readiness_of_role(const struct member *m, uint8_t r, struct instant now)
{
	const struct role *role = &m->roles[r];
	if (role->claim.state != CLAIM_NONE)
		return CONDITION_NONE;
	if (m->disk_fails && !claim_is_stored(m, r))
		return CONDITION_DISK;
	if (role->last_owner == 0 || role->last_owner == m->self_id)
		return CONDITION_NONE;
	if (m->setup->roles[r].fences || m->setup->is_pair) {
		const uint8_t owner = member_index(m, role->last_owner);
		if (owner != NO_MEMBER && readiness_cannot_fence(m, owner))
			return CONDITION_FENCE;
	}
	return flapping_wait(m, r, now).ns > 0 ? CONDITION_LIMIT : CONDITION_NONE;
}

/* --- the reports of all */

void readiness_hear(struct step *step, uint8_t sender, const struct heartbeat *page)
{
	const struct member *m = step->m;
	struct peer *peer = &step->m->peers[sender];
	peer->readiness = page->readiness;
	peer->votes = 0;
	for (uint8_t i = 0; m->setup->members[sender].is_node && i < m->voters.count; i++) {
		const uint8_t p = member_index(m, m->voters.ids[i]);
		if (p != NO_MEMBER && (page->readiness.lacks >> i & 1) == 0)
			peer->votes |= member_bit(p);
	}
}

static enum condition_code reported_readiness(const struct member *m, uint8_t r, uint8_t node,
                                              struct instant now)
{
	return node == m->setup->self ? readiness_of_role(m, r, now)
	                              : m->peers[node].roles[r].report.no_takeover;
}

uint8_t readiness_votes(const struct member *m, uint8_t node, uint16_t down)
{
	return peer_same_voters(m, node) ? size_of(m->peers[node].votes & (uint16_t)~down) : 0;
}

static enum condition_code judge_votes(const struct member *m, uint8_t node, unsigned votes,
                                       uint16_t down)
{
	const uint8_t needed = quorum_of(m->voters.count);
	if (votes >= needed)
		return CONDITION_NONE;
	return m->peers[node].readiness.witness_refuses && votes + 1 == needed &&
	               !set_has(down, setup_passive(m->setup))
	           ? CONDITION_WITNESS
	           : CONDITION_QUORUM;
}

static bool is_unheard(const struct member *m, uint8_t node, uint16_t down, struct instant now)
{
	return set_has(down, node) || (!peer_is_fresh(m, node, now) &&
	                               (!peer_is_heard(m, node, now) || m->peers[node].leaving));
}

static uint16_t failing_disks(const struct member *m)
{
	uint16_t members = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (m->peers[p].readiness.disk_fails)
			members |= member_bit(p);
	return members;
}

/* Judges whether `node` could win the election, given the voters' disks. The other voters store
 * their vote for a fenced role (record.c). A copy is promoted only when a majority has stored an
 * in-sync set of the new epoch (in_sync.c). */
static enum condition_code judge_election(const struct member *m, uint8_t r, uint8_t node,
                                          uint16_t down)
{
	const struct setup_role *role = &m->setup->roles[r];
	const uint16_t failing = failing_disks(m) & (uint16_t)~member_bit(node);
	const enum condition_code votes =
	    judge_votes(m, node, readiness_votes(m, node, down), down);
	if (votes != CONDITION_NONE || (!role->fences && role->copies == 0))
		return votes;
	return readiness_votes(m, node, down | failing) >= quorum_of(m->voters.count)
	           ? CONDITION_NONE
	           : CONDITION_VOTER_DISK;
}

/* Returns whether a fenced role cannot go to `node` because another voter cannot store its vote. */
static bool lacks_stored_votes(const struct member *m, uint8_t r, uint8_t node)
{
	return m->setup->roles[r].fences && judge_election(m, r, node, 0) == CONDITION_VOTER_DISK;
}

uint16_t readiness_blocking_disks(const struct member *m, uint8_t owner, uint16_t down)
{
	const uint16_t failing = failing_disks(m) & (uint16_t)~down;
	if (set_has(failing, owner))
		return member_bit(owner);
	return readiness_votes(m, owner, down | failing) >= quorum_of(m->voters.count) ? 0
	                                                                               : failing;
}

enum condition_code readiness_to_acquire(const struct member *m, uint8_t r, uint8_t node,
                                         uint8_t owner, uint16_t down, struct instant now)
{
	const struct peer *peer = &m->peers[node];
	if (is_unheard(m, node, down, now))
		return CONDITION_UNHEARD;
	if (node == m->setup->self
	        ? m->abstaining || m->relearning || long_promise_is_forgotten(m, r)
	        : peer->abstaining || peer->relearning || peer->roles[r].report.abstains)
		return CONDITION_MUTE;
	const enum condition_code said = reported_readiness(m, r, node, now);
	const enum condition_code votes = judge_election(m, r, node, down);
	const bool goes_alone =
	    votes != CONDITION_NONE && down != 0 && peer->readiness.may_go_alone;
	const bool is_move = down == 0 && owner != NO_MEMBER && owner != node;
	const bool must_write = is_move || goes_alone || m->setup->roles[r].copies > 0;
	if (said == CONDITION_DISK || (peer->readiness.disk_fails && must_write))
		return CONDITION_DISK;
	if (votes != CONDITION_NONE && !goes_alone)
		return votes;
	return set_has(down, owner) || (goes_alone && said == CONDITION_FENCE) ? said
	                                                                       : CONDITION_NONE;
}

/* Counts the voters that would elect no new owner, but still renew the vote that they have given to
 * `owner`. */
static uint8_t count_renewers(const struct member *m, uint8_t r, uint8_t owner, uint16_t down,
                              struct instant now)
{
	uint8_t count = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct peer *peer = &m->peers[p];
		const bool is_self = p == m->setup->self;
		if (set_has(down | m->peers[owner].votes, p) || !peer->readiness.cannot_vote)
			continue;
		const uint64_t holder =
		    is_self ? m->roles[r].voter.holder : peer->roles[r].report.holder;
		if (holder == m->setup->members[owner].id && peer_counts(m, p, now))
			count++;
	}
	return count;
}

/* The voters whose vote for the owner of a fenced role does not count, as they cannot store it. */
static uint16_t unstored_voters(const struct member *m, uint8_t r, uint8_t owner)
{
	uint16_t voters = m->setup->roles[r].fences ? failing_disks(m) : 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const bool counts = p == m->setup->self ? m->roles[r].vote_write_seq == 0
		                                        : m->peers[p].roles[r].report.holder != 0;
		if (p == owner || counts)
			voters &= (uint16_t)~member_bit(p);
	}
	return voters;
}

enum condition_code readiness_to_keep(const struct member *m, uint8_t r, uint8_t owner,
                                      uint16_t down, struct instant now)
{
	if (is_unheard(m, owner, down, now))
		return CONDITION_UNHEARD;
	down |= unstored_voters(m, r, owner);
	const uint8_t votes = readiness_votes(m, owner, down);
	if (votes >= quorum_of(m->voters.count) || m->peers[owner].readiness.may_go_alone ||
	    m->setup->roles[r].holds)
		return CONDITION_NONE;
	return judge_votes(m, owner, (unsigned)votes + count_renewers(m, r, owner, down, now),
	                   down);
}

/* Returns true if `node` has reported too few voters for a whole lease. A report lags behind the
 * links that it describes. While links come up, as at a cold start, a node must not lose its rank
 * because this member has heard of the links first. */
static bool lacks_quorum(const struct member *m, uint8_t node)
{
	const struct peer *peer = &m->peers[node];
	if (node == m->setup->self || peer->readiness.lacks == 0 || peer->readiness.may_go_alone ||
	    !peer_same_voters(m, node) || size_of(peer->votes) >= quorum_of(m->voters.count))
		return false;
	const struct instant since = instant_later(m->votes_lacked_at, peer->link_since);
	return instant_reached(peer->heard_at, instant_plus(since, peer->timing.lease));
}

enum condition_code readiness_bar(const struct member *m, uint8_t r, uint8_t node)
{
	if (m->peers[node].readiness.disk_fails &&
	    reported_readiness(m, r, node, m->now) == CONDITION_DISK)
		return CONDITION_DISK;
	return lacks_quorum(m, node) ? CONDITION_QUORUM : CONDITION_NONE;
}

/* All nodes count the same takeovers, so once failover_limit no longer holds this member back, a
 * peer's report of that limit is out of date. */
bool readiness_is_electable(const struct member *m, uint8_t r, uint8_t node, uint8_t lost,
                            struct instant now)
{
	if (lost == NO_MEMBER) /* there is also no lost owner once it has been fenced */
		return !lacks_stored_votes(m, r, node);
	const enum condition_code found =
	    readiness_to_acquire(m, r, node, lost, member_bit(lost), now);
	return found == CONDITION_NONE ||
	       (found == CONDITION_LIMIT && flapping_wait(m, r, now).ns == 0);
}

bool readiness_yields(const struct member *m, uint8_t r, uint8_t node, struct instant now)
{
	const struct standing standing = rank_standing(m, r, node, now);
	return standing.reachable && standing.effect == YIELDS && !standing.has_other_voters;
}
