/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Builds the views of a member's state for display. Only reads the state, and never changes it.
 */
#include "proto/explain/view.h"

#include <string.h>

#include "proto/explain/silent_paths.h"
#include "proto/lease/long_promise.h"
#include "proto/lease/voter.h"
#include "proto/policy/flapping.h"
#include "proto/policy/maintenance.h"
#include "proto/policy/placement.h"
#include "proto/policy/quarantine.h"
#include "proto/policy/rank.h"
#include "proto/policy/readiness.h"
#include "proto/policy/retry.h"
#include "proto/policy/scheduler.h"
#include "proto/replica/copy.h"
#include "proto/state/disarm.h"
#include "proto/state/peers.h"
#include "proto/voters/membership.h"
#include "proto/wire/path.h"
#include "proto/wire/sent.h"
#include "proto/wire/wire.h"
#include "proto/witness/passive.h"

static struct span until(struct instant now, struct instant t)
{
	return instant_before(now, t) ? instant_since(t, now) : (struct span){0};
}

static void view_path(const struct member *m, uint8_t peer, uint8_t index, struct instant now,
                      struct path_view *view)
{
	const struct path *path = &m->peers[peer].paths[index];
	struct instant lost_at = instant_plus(path->heard_at, m->timing.lease);
	*view = (struct path_view){
	    .heard = path->heard && instant_before(now, lost_at),
	    .age = path->heard ? instant_since(now, path->heard_at) : (struct span){0},
	    .two_way_age = instant_since(now, instant_earlier(path->heard_at, path->delivered_at)),
	    .has_rtt = path->has_rtt,
	    .rtt = path->rtt,
	    .loss_in = path_loss(path, m->peers[peer].heard),
	    .loss_out = path->loss_out,
	};
}

bool member_view_vote(const struct member *m, uint8_t role, uint64_t epoch, uint8_t peer,
                      struct vote_view *view)
{
	const struct peer_role_report *heard = &m->peers[peer].roles[role];
	const struct role_report *report = &heard->report;
	const struct sent *sent = sent_find(&m->sent, report->by.seq);
	if (!heard->known || !peer_same_voters(m, peer) || report->holder != m->self_id ||
	    report->granted != epoch || report->by.incarnation != m->incarnation || sent == NULL)
		return false;
	*view = (struct vote_view){
	    .age = until(heard->same_since, m->now),
	    .took = until(sent->at, heard->same_since),
	    .awaited = until(sent->at, instant_later(sent->at, heard->other_vote_at))};
	return true;
}

static void view_passive(const struct member *m, uint8_t member, struct instant now,
                         struct peer_view *view)
{
	const struct peer *peer = &m->peers[member];
	view->ever = peer->heard_at.ns != INSTANT_PAST.ns;
	view->age = view->ever ? instant_since(now, peer->heard_at) : (struct span){0};
	view->heard = view->ever && !m->passive.is_silent;
	view->fresh = passive_answers(m, member, now);
	view->expected = !view->fresh && peers_are_expected(m, now);
	view->abstaining = view->ever && !m->passive.is_known;
}

static void view_earlier_contact(const struct last_contact *contact, struct instant now,
                                 struct peer_view *view)
{
	if (view->ever || !contact->is_known)
		return;
	view->ever = true;
	view->age = until(contact->at, now);
	view->leaving = contact->leaving;
	view->stray = contact->stray;
}

/* For an operator, a member that abstains for one role has not joined yet. */
static bool abstains(const struct member *m)
{
	return m->abstaining || m->long_promises.forgotten.roles != 0;
}

static struct instant abstention_end(const struct member *m)
{
	const struct long_promises *own = &m->long_promises;
	return instant_later(
	    m->abstaining ? m->abstain_until : INSTANT_PAST,
	    own->forgotten.roles != 0
		? instant_plus(own->forgotten_since, long_promise_span(&own->forgotten))
		: INSTANT_PAST);
}

void member_view_peer(const struct member *m, uint8_t member, struct instant now,
                      struct peer_view *view)
{
	const struct peer *peer = &m->peers[member];
	memset(view, 0, sizeof *view);
	if (member == m->setup->self) {
		*view = (struct peer_view){
		    .heard = true,
		    .fresh = true,
		    .ever = true,
		    .incarnation = m->incarnation,
		    .paused = m->paused,
		    .relearning = m->relearning,
		    .abstaining = abstains(m),
		    .leaving = m->leaving,
		    .stray = m->stray,
		    .disk_fails = peer->readiness.disk_fails,
		    .witness_refuses = peer->readiness.witness_refuses,
		    .lacks_guard = peer->readiness.lacks_guard,
		    .disarmed = disarm_is_on(m, now),
		    .quarantine = quarantine_left(m, member, now),
		};
		return;
	}
	if (m->setup->members[member].is_passive) {
		view_passive(m, member, now, view);
		return;
	}
	view->ever = peer->heard.incarnation != 0 && peer->heard_at.ns != INSTANT_PAST.ns;
	view->age = view->ever ? instant_since(now, peer->heard_at) : (struct span){0};
	view->heard = view->ever && view->age.ns < peer->timing.lease.ns;
	view->fresh = peer_is_fresh(m, member, now);
	view->expected = !view->fresh && peers_are_expected(m, now);
	view->incarnation = peer->heard.incarnation;
	view->paused = peer->paused;
	view->relearning = peer->relearning;
	view->abstaining = peer->abstaining;
	for (uint8_t r = 0; r < m->role_count; r++)
		view->abstaining |= peer->roles[r].report.abstains;
	view->leaving = peer->leaving;
	/* A peer sets its own `leaving` flag only once its roles are down, so check its role
	 * reports too. */
	for (uint8_t r = 0; r < m->role_count && view->heard; r++)
		view->leaving |=
		    peer->roles[r].known && peer->roles[r].report.effect == BARS_LEAVING;
	view->stray = peer->stray;
	view->disk_fails = view->heard && peer->readiness.disk_fails;
	view->witness_refuses = view->heard && peer->readiness.witness_refuses;
	view->lacks_guard = view->heard && peer->readiness.lacks_guard;
	view->disarmed = peer->disarmed;
	view->quarantine = quarantine_left(m, member, now);
	view->voters_differ = peer->voters_differ && !membership_is_passing(m, member, now);
	view->config_differs = peer->config_differs;
	view->disbelieved = instant_before(now, peer->disbelieved_until);
	view->crowds = instant_before(now, peer->crowds_until);
	view->path_count = silent_paths_between(m, member);
	for (uint8_t i = 0; i < view->path_count; i++)
		view_path(m, member, i, now, &view->paths[i]);
	view_earlier_contact(&peer->earlier, now, view);
}

/* Describes an owner that is known only from another member's vote. A vote has no phase, and the
 * owner's last report may be long out of date. */
static void view_unheard_owner(const struct member *m, uint8_t r, struct role_view *view)
{
	view->epoch = m->peers[view->shown_by].roles[r].report.granted;
	view->is_phase_unknown = true;
	view->owner_phase = PHASE_STARTING;
}

/* The node that `voter` hears and has promised its newest vote to, if this member does not reach
 * that node; else NO_MEMBER. */
static uint8_t unheard_holder(const struct member *m, uint8_t r, uint8_t voter, struct instant now)
{
	const struct peer_role_report *heard = &m->peers[voter].roles[r];
	if (voter == m->setup->self || !heard->known || heard->report.holder == 0 ||
	    !peer_is_fresh(m, voter, now) || !instant_before(now, heard->vote_free_at) ||
	    heard->report.granted < m->roles[r].noted_owner_epoch)
		return NO_MEMBER;
	const uint8_t holder = member_index(m, heard->report.holder);
	return holder != NO_MEMBER && !peer_is_fresh(m, holder, now) && !m->peers[holder].leaving &&
	               m->peers[voter].hears[holder] != 0
	           ? holder
	           : NO_MEMBER;
}

static void view_owner(const struct member *m, uint8_t r, struct instant now,
                       struct role_view *view)
{
	const struct role *role = &m->roles[r];
	view->owner = NO_MEMBER;
	view->epoch = role->voter.top;
	if (role->claim.state == CLAIM_HOLDING && instant_before(now, role->claim.lease_end)) {
		view->owner = m->setup->self;
		view->owner_phase = role->phase;
		view->epoch = role->claim.epoch;
		view->placed = role->claim.policy.placed;
		view->is_held = role->claim.is_held;
		view->in_maintenance = role->claim.policy.maintained != MAINTAINED_NOTHING;
		if (role->claim.policy.maintained == MAINTAINED_ROLE)
			view->maintenance_left = until(now, role->claim.policy.maintained_until);
	}
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct peer_role_report *heard = &m->peers[p].roles[r];
		if (p == m->setup->self || !heard->known || !heard->report.is_candidate ||
		    heard->report.claim != CLAIM_HOLDING || m->peers[p].leaving ||
		    !instant_before(now, heard->fresh_until))
			continue;
		if (view->owner != NO_MEMBER && heard->report.claim_epoch < view->epoch)
			continue;
		view->owner = p;
		view->owner_phase = heard->report.phase;
		view->epoch = heard->report.claim_epoch;
		view->placed = heard->report.placed;
		view->in_maintenance = heard->report.in_maintenance;
		view->maintenance_left = span_ms(heard->report.maintenance_s * INT64_C(1000));
	}
	if (view->owner != NO_MEMBER)
		return;
	view->owner = passive_owner(m, r, now);
	view->shown_by = setup_passive(m->setup);
	for (uint8_t p = 0; p < m->setup->member_count && view->owner == NO_MEMBER; p++) {
		view->owner = unheard_holder(m, r, p, now);
		view->shown_by = p;
	}
	if (view->owner != NO_MEMBER)
		view_unheard_owner(m, r, view);
}

const char *owner_phase_word(const struct role_view *view)
{
	return view->is_phase_unknown ? "unknown" : phase_word(view->owner_phase);
}

bool member_may_still_run(const struct member *m, uint8_t role, uint8_t node, struct instant now)
{
	const struct peer_role_report *heard = &m->peers[node].roles[role];
	if (node == m->setup->self)
		return m->roles[role].claim.may_run;
	const bool is_listed =
	    role < m->setup->role_count && setup_role_lists(&m->setup->roles[role], node);
	return heard->known && heard->report.may_run &&
	       !instant_before(heard->at, m->peers[node].fencing.off_at) &&
	       (is_listed || instant_before(now, heard->fresh_until));
}

bool member_is_releasing(const struct member *m, uint8_t role, uint8_t node, struct instant now)
{
	const struct peer_role_report *heard = &m->peers[node].roles[role];
	if (node == m->setup->self)
		return m->roles[role].claim.state == CLAIM_RELEASING;
	return heard->known && heard->report.claim == CLAIM_RELEASING &&
	       instant_before(now, heard->fresh_until);
}

uint8_t member_find_role(const struct member *m, uint64_t id)
{
	return roles_find(m, id);
}

static void view_candidate(const struct member *m, uint8_t r, uint8_t member, uint8_t owner,
                           struct instant now, struct candidate_view *view)
{
	struct standing standing = rank_standing(m, r, member, now);
	const struct peer_role_report *heard = &m->peers[member].roles[r];
	const struct role *role = &m->roles[r];
	bool self = member == m->setup->self;
	struct instant failed_at = self ? role->failed_at : heard->failed_at;
	const uint16_t down = member_bit(owner);
	const bool backs_off =
	    standing.condition == CONDITION_FAILED && failed_at.ns != INSTANT_PAST.ns;
	struct instant retry_at =
	    self ? role->retry_at
	    : backs_off
		? instant_plus(failed_at, retry_after(&m->setup->roles[r], standing.failures))
		: now;
	if (owner == NO_MEMBER)
		retry_at = instant_later(retry_at, retry_left_until(m, r, member, failed_at, now));
	struct constraint constraint = {CONSTRAINT_NONE, 0};
	/* The node may not know yet that it has left the in-sync set. */
	if (standing.effect == ALLOWS && m->setup->roles[r].copies > 0 &&
	    !set_has(copy_set_members(m, r), member))
		standing.condition = CONDITION_STALE;
	/* A node leaves a role that fails everywhere to its last owner; see retry.c. */
	if (standing.condition == CONDITION_NONE && owner == NO_MEMBER &&
	    instant_before(now, retry_at))
		standing.condition = CONDITION_FAILED;
	if (standing.effect == BARS_BY_PLACEMENT)
		constraint = placement_forbids(m, r, member);
	*view = (struct candidate_view){
	    .member = member,
	    .reachable = standing.reachable,
	    .known = standing.known,
	    .condition = standing.condition,
	    .effect = condition_row(standing.condition)->effect,
	    .constraint = constraint,
	    .no_takeover = member == owner ? CONDITION_NONE
	                                   : readiness_to_acquire(m, r, member, owner, down, now),
	    .mismatch = standing.mismatch,
	    .failures = standing.failures,
	    .penalty = m->setup->roles[r].probes_nodes && !(standing.reachable && standing.known)
	                   ? PENALTY_UNKNOWN
	                   : standing.penalty,
	    .failed_known = standing.failures > 0 && failed_at.ns != INSTANT_PAST.ns,
	    .failed_ago = instant_since(now, failed_at),
	    .retry_in = until(now, retry_at),
	    .claim = self ? role->claim.state : heard->report.claim,
	    .phase = self ? role->phase : heard->report.phase,
	    .may_run = member_may_still_run(m, r, member, now),
	};
}

struct constraint member_constraint(const struct member *m, uint8_t r, uint8_t member,
                                    struct instant now)
{
	const uint8_t leader = scheduler_leader(m->setup, r);
	struct constraint constraint = {leader == ROLES_MAX ? CONSTRAINT_NONE : CONSTRAINT_WITH,
	                                leader == ROLES_MAX ? 0 : leader};
	if (member != NO_MEMBER)
		constraint = placement_forbids(m, r, member);
	if (constraint.kind == CONSTRAINT_NONE)
		(void)rank_move(m, r, member == NO_MEMBER ? UINT16_MAX : member_bit(member), now,
		                &constraint);
	return constraint;
}

bool member_is_starting(const struct member *m, struct instant now)
{
	struct peer_view view = {0};
	for (uint8_t p = 0; p < m->setup->member_count && !view.expected; p++)
		member_view_peer(m, p, now, &view);
	return view.expected;
}

uint8_t member_role_count(const struct member *m)
{
	return m->role_count;
}

bool candidate_is_ready(const struct candidate_view *view)
{
	return view->reachable && view->known && view->effect == ALLOWS && !view->mismatch;
}

const char *candidate_word(const struct candidate_view *view)
{
	return view->may_run            ? "may-still-run"
	       : !view->reachable       ? "unreachable"
	       : !view->known           ? "not-heard-of"
	       : view->effect != ALLOWS ? condition_word(view->condition)
	       : view->mismatch         ? "config-mismatch"
	                                : "";
}

void member_view_role(const struct member *m, uint8_t r, struct instant now, struct role_view *view)
{
	const struct role *role = &m->roles[r];
	memset(view, 0, sizeof *view);
	view->id = role->id;
	view->setup_role = r < m->setup->role_count ? r : m->setup->role_count;
	view->wanted = role->record.wanted;
	view_owner(m, r, now, view);
	view->defers_failure =
	    view->owner != NO_MEMBER && maintenance_blocks(m, r, view->owner, RELEASE_FAILED);
	if (view->owner != NO_MEMBER && view->owner_phase == PHASE_DOWN && r < m->setup->role_count)
		view->constraint = placement_starts_after(m, r);
	view->claim = role->claim.state;
	if (role->claim.state == CLAIM_HOLDING || role->claim.state == CLAIM_RELEASING)
		view->lease_left = until(now, role->claim.lease_end);
	view->holder = NO_MEMBER;
	view->leader = ROLES_MAX;
	if (!voter_is_free(&role->voter, now)) {
		view->holder = member_index(m, role->voter.holder);
		view->promised = until(now, role->voter.until);
	}
	view->obstacle = role->claim.state == CLAIM_NONE ? role->obstacle : OBSTACLE_NONE;
	struct instant retry_at = instant_later(instant_later(role->retry_at, role->lease_retry_at),
	                                        role->fence_retry_at);
	if (view->owner == NO_MEMBER && role->claim.state == CLAIM_NONE)
		retry_at = instant_later(
		    retry_at, retry_left_until(m, r, m->setup->self, role->failed_at, now));
	view->retrying = instant_before(now, retry_at);
	view->retry_in = until(now, retry_at);
	if (r >= m->setup->role_count)
		return;
	const struct setup_role *setup = &m->setup->roles[r];
	view->leader = scheduler_leader(m->setup, r);
	view->flaps_for = flapping_wait(m, r, now);
	for (uint8_t i = 0; i < setup->node_count; i++)
		view_candidate(m, r, setup->nodes[i], view->owner, now,
		               &view->candidates[view->candidate_count++]);
	for (uint8_t i = view->candidate_count; i-- > 0 && view->owner == NO_MEMBER;)
		if (view->candidates[i].constraint.kind != CONSTRAINT_NONE)
			view->constraint = view->candidates[i].constraint;
}

uint64_t member_needs_witness(const struct member *m)
{
	return m->passive.needed;
}

uint64_t member_witness_holder(const struct member *m, uint8_t witness, uint8_t role)
{
	return m->passive.is_known ? m->peers[witness].roles[role].report.holder : 0;
}

void member_view(const struct member *m, struct instant now, struct member_view *view)
{
	uint8_t heard = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		heard = (uint8_t)(heard + membership_is_reached(m, p, now));
	*view = (struct member_view){
	    .incarnation = m->incarnation,
	    .quorum = heard >= quorum_of(m->voters.count),
	    .voters_heard = heard,
	    .voters_total = m->voters.count,
	    .votes_needed = quorum_of(m->voters.count),
	    .slow_ppm = m->slew.ppm,
	    .relearning = m->relearning,
	    .abstaining = abstains(m),
	    .abstains_for = abstains(m) ? until(now, abstention_end(m)) : (struct span){0},
	    .paused = m->paused,
	    .file_voters_differ = m->file_voters_differ,
	    .disarmed_for = until(now, m->disarm.until),
	    .disarmed_by = member_index(m, m->disarm.said.by),
	    .disarmed_reason = m->disarm.said.reason,
	    .margin = &m->margin,
	};
}
