/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A forecast takes the input that the scheduler would get now (rank.c), changes it as the event
 * would, and runs the scheduler. It names a node only if all nodes that take part in the decision
 * would start from the same input; otherwise they race, and the forecast is uncertain.
 */
#include "proto/explain/forecast.h"

#include <string.h>

#include "proto/explain/copies_view.h"
#include "proto/policy/placement.h"
#include "proto/policy/rank.h"
#include "proto/policy/read_only.h"
#include "proto/policy/readiness.h"
#include "proto/policy/request.h"
#include "proto/policy/retry.h"
#include "proto/policy/scheduler.h"
#include "proto/replica/copy.h"
#include "proto/state/disarm.h"
#include "proto/state/peers.h"
#include "proto/state/voter_set.h"
#include "proto/voters/membership.h"
#include "proto/witness/passive.h"

static uint8_t count_voters(const struct member *m, uint16_t down, struct instant now)
{
	uint8_t count = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		count = (uint8_t)(count + (!set_has(down, p) && peer_counts(m, p, now) &&
		                           membership_is_reached(m, p, now)));
	return count;
}

static uint16_t listed_nodes(const struct setup_role *role)
{
	uint16_t nodes = 0;
	for (uint8_t i = 0; i < role->node_count; i++)
		nodes |= member_bit(role->nodes[i]);
	return nodes;
}

/* --- uncertainty */

/* Returns true if `listener` reports that it hears `speaker`. This member must hear `listener`. */
static bool hears(const struct forecast *f, uint8_t listener, uint8_t speaker)
{
	const struct member *m = f->member;
	return listener == m->setup->self ? peer_is_heard(m, speaker, f->now)
	                                  : m->peers[listener].hears[speaker] != 0;
}

/* Returns true if this member does not reach `node`, but another member or the passive witness
 * shows that the node is running. */
static bool is_hidden(const struct forecast *f, uint8_t node)
{
	const struct member *m = f->member;
	if (peer_is_fresh(m, node, f->now) || m->peers[node].leaving)
		return false;
	for (uint8_t r = 0; r < m->setup->role_count; r++)
		if (passive_owner(m, r, f->now) == node)
			return true;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p != node && peer_is_fresh(m, p, f->now) && hears(f, p, node))
			return true;
	return false;
}

static void doubt(struct forecast_role *role, uint8_t deaf, uint8_t unheard)
{
	role->is_uncertain = true;
	role->deaf = deaf;
	role->unheard = unheard;
}

/* Marks *out as uncertain if a link between the nodes involved is broken. The `listed` nodes may
 * get the roles of a scope; the `deciding` nodes own one of those roles, or are ready for one. */
static void find_broken_link(const struct forecast *f, uint16_t listed, uint16_t deciding,
                             struct forecast_role *out)
{
	const struct member *m = f->member;
	const uint8_t self = m->setup->self;
	for (uint8_t a = 0; a < m->setup->member_count; a++) {
		if (set_has(listed, a) && is_hidden(f, a))
			doubt(out, hears(f, self, a) ? a : self, hears(f, self, a) ? self : a);
		for (uint8_t b = 0; set_has(deciding, a) && b < m->setup->member_count; b++)
			if (a != b && set_has(deciding, b) && !hears(f, a, b))
				doubt(out, a, b);
	}
}

/* Returns true if several nodes may race for the vote of the passive witness. Each node reads the
 * witness at its own pace, so no rank decides which node first sees that the vote of a lost owner
 * has run out there. An owner renews that vote only if a link is broken. */
static bool may_race_for_witness(const struct forecast *f, uint8_t r)
{
	const struct member *m = f->member;
	const uint8_t witness = setup_passive(m->setup);
	const uint16_t ready = f->schedule.candidates[r].ready;
	return witness != NO_MEMBER && (ready & (ready - 1)) != 0 &&
	       m->peers[witness].roles[r].report.holder == m->setup->members[f->roles[r].owner].id;
}

/* Marks *out as uncertain if the owner survives without a majority while another node has one. Such
 * an owner releases the role in its own time, and a voter that misses the release keeps its vote
 * until the promise ends. */
static void find_lost_voter(const struct forecast *f, uint8_t r, uint16_t down,
                            struct forecast_role *out)
{
	const struct member *m = f->member;
	const struct forecast_role *role = &f->roles[r];
	const uint16_t ready = f->schedule.candidates[r].ready;
	if (ready == 0 || readiness_to_keep(m, r, role->owner, down, f->now) == CONDITION_NONE)
		return;
	const uint8_t other = (uint8_t)__builtin_ctz(ready);
	const unsigned lost = m->peers[other].votes & ~m->peers[role->owner].votes;
	doubt(out, role->owner, lost == 0 ? other : (uint8_t)__builtin_ctz(lost));
}

static void find_broken_link_of(const struct forecast *f, uint8_t owner, struct forecast_role *out)
{
	const struct member *m = f->member;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		if (p == owner || m->setup->members[p].is_passive || !peer_is_fresh(m, p, f->now))
			continue;
		if (!hears(f, p, owner))
			doubt(out, p, owner);
		else if (!hears(f, owner, p))
			doubt(out, owner, p);
	}
}

/* Marks *out as uncertain if unreachable nodes could form a majority with the passive witness. The
 * witness does not report whom it hears, so nodes that no member here reaches may be alive. */
static void find_rival_side(const struct forecast *f, uint16_t listed, uint16_t down,
                            struct forecast_role *out)
{
	const struct member *m = f->member;
	const uint8_t witness = setup_passive(m->setup);
	uint8_t votes = 1, node = NO_MEMBER;
	if (witness == NO_MEMBER || set_has(down, witness) || f->is_disarmed)
		return;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		if (p == witness || set_has(down, p) || m->peers[p].leaving ||
		    peer_is_fresh(m, p, f->now))
			continue;
		votes++;
		node = set_has(listed, p) ? p : node;
	}
	if (node != NO_MEMBER && votes >= quorum_of(m->voters.count))
		doubt(out, m->setup->self, node);
}

/* Marks the roles of `scope` as uncertain if any of them needs a node and the outcome is open. */
static void judge_scope(struct forecast *f, uint64_t scope, uint16_t down, bool is_takeover)
{
	const struct schedule *s = &f->schedule;
	struct forecast_role verdict = {0};
	uint16_t listed = 0, deciding = 0, gone = down;
	for (uint8_t r = 0; r < s->setup->role_count; r++) {
		const struct forecast_role *role = &f->roles[r];
		if (!set_has(scope & s->wanted, r))
			continue;
		listed |= listed_nodes(&s->setup->roles[r]);
		deciding |= s->candidates[r].ready | member_bit(role->next);
		deciding |= is_takeover ? 0 : member_bit(role->owner);
		if (set_has(down, role->owner) && may_race_for_witness(f, r))
			find_broken_link_of(f, role->owner, &verdict);
		if (is_takeover && role->owner != NO_MEMBER && !set_has(down, role->owner))
			find_lost_voter(f, r, down, &verdict);
		if (is_takeover && role->next == NO_MEMBER)
			find_rival_side(f, listed_nodes(&s->setup->roles[r]), down, &verdict);
		if (role->owner == NO_MEMBER)
			gone = 0; /* a hidden node may own the role, and lose it */
		if (role->owner == NO_MEMBER || role->next != role->owner)
			f->touched |= scope;
	}
	if ((f->touched & scope) != 0)
		find_broken_link(f, listed & (uint16_t)~gone, deciding & (uint16_t)~down, &verdict);
	for (uint8_t r = 0; verdict.is_uncertain && r < s->setup->role_count; r++)
		if (set_has(scope, r))
			doubt(&f->roles[r], verdict.deaf, verdict.unheard);
}

/* --- a step */

/* Corrects the scheduler's input for role `r` where other nodes know more than this member does. */
static void complete(struct forecast *f, uint8_t r)
{
	struct schedule *s = &f->schedule;
	struct role_view view;
	s->constraints[r] = (struct constraint){CONSTRAINT_NONE, 0};
	if (s->setup->roles[r].retired) /* this member is the one with the old definition */
		s->candidates[r].mismatch = 0;
	/* A node may not know yet that it has left the in-sync set. */
	if (s->setup->roles[r].copies > 0)
		s->candidates[r].ready &= copy_set_members(f->member, r);
	if (s->nodes[r] != NO_MEMBER)
		return;
	member_view_role(f->member, r, f->now, &view);
	if (view.is_phase_unknown) {
		s->nodes[r] = view.owner;
		s->stickiness.up |= role_bit(r);
	}
}

void forecast_begin(const struct member *m, struct instant now, struct forecast *f)
{
	const uint8_t count = m->setup->role_count;
	f->member = m;
	f->now = now;
	f->voters = count_voters(m, 0, now);
	f->needed = two_node_may_continue(m) ? 1 : quorum_of(m->voters.count);
	f->is_disarmed = false;
	f->down = 0;
	f->touched = f->exempt = f->vacated = f->started = 0;
	rank_observe(m, count == 0 ? 0 : UINT64_MAX >> (64 - count), now, &f->schedule);
	for (uint8_t r = 0; r < count; r++)
		complete(f, r);
}

void forecast_assume_start(struct forecast *f, uint8_t r)
{
	f->schedule.wanted |= role_bit(r);
	f->schedule.limited &= ~role_bit(r);
	f->started |= role_bit(r);
	f->exempt |= scheduler_family(f->schedule.setup, r);
}

void forecast_assume_stop(struct forecast *f, uint8_t r)
{
	f->schedule.wanted &= ~role_bit(r);
	scheduler_evict(&f->schedule, r);
}

/* Assumes that `node` is no longer unfit for `reason`. A node reports only the first reason why it
 * is unfit, so any further reason is unknown here. */
static void assume_mended(struct forecast *f, uint8_t r, uint8_t node, enum condition_effect reason)
{
	const struct setup_role *role = &f->schedule.setup->roles[r];
	struct candidates *candidates = &f->schedule.candidates[r];
	if (!set_has(listed_nodes(role), node))
		return;
	const struct standing standing = rank_standing(f->member, r, node, f->now);
	if (!standing.reachable || standing.effect != reason ||
	    (role->copies > 0 && !set_has(copy_set_members(f->member, r), node)) ||
	    placement_forbids(f->member, r, node).kind == CONSTRAINT_REPLICA)
		return;
	candidates->fit |= member_bit(node);
	candidates->ready |= member_bit(node);
	candidates->retrying &= (uint16_t)~member_bit(node);
}

void forecast_assume_resume(struct forecast *f, uint8_t node)
{
	f->schedule.paused &= (uint16_t)~member_bit(node);
	for (uint8_t r = 0; r < f->schedule.setup->role_count; r++)
		assume_mended(f, r, node, BARS_PAUSED);
}

void forecast_assume_clear(struct forecast *f, uint8_t r, uint8_t node)
{
	f->schedule.quarantined &= (uint16_t)~member_bit(node);
	f->schedule.candidates[r].failed &= (uint16_t)~member_bit(node);
	f->schedule.candidates[r].broken &= (uint16_t)~member_bit(node);
	assume_mended(f, r, node, BARS_UNTIL_RETRY);
}

void forecast_assume_armed(struct forecast *f)
{
	f->exempt = UINT64_MAX;
}

static void open_step(struct forecast *f)
{
	const struct schedule *s = &f->schedule;
	for (uint8_t r = 0; r < s->setup->role_count; r++)
		f->roles[r] = (struct forecast_role){.owner = s->nodes[r],
		                                     .is_wanted = set_has(s->wanted, r),
		                                     .deaf = NO_MEMBER,
		                                     .unheard = NO_MEMBER,
		                                     .unready = NO_MEMBER};
}

/* Records in *out which other role the start of role `r` waits for, and how long. A follower starts
 * after its leader, so their waits overlap. */
static void add_wait(const struct schedule *s, uint8_t r, struct forecast_role *out)
{
	const struct constraint after = scheduler_waits_for(s, r);
	if (after.kind == CONSTRAINT_NONE)
		return;
	while (!set_has(s->setup->roles[r].after, after.role) ||
	       s->setup->roles[r].after_timeout.ns == 0)
		r = scheduler_leader(s->setup, r);
	out->constraint = after;
	out->wait = s->setup->roles[r].after_timeout;
}

static void close_step(struct forecast *f, uint16_t down, bool is_takeover)
{
	const struct schedule *s = &f->schedule;
	const bool has_quorum = count_voters(f->member, 0, f->now) >= f->needed;
	for (uint8_t r = 0; r < s->setup->role_count; r++) {
		struct forecast_role *role = &f->roles[r];
		role->next = role->is_wanted ? s->nodes[r] : NO_MEMBER;
		if (role->next == NO_MEMBER)
			role->constraint = s->constraints[r];
		else if (role->next != role->owner)
			add_wait(s, r, role);
		role->is_uncertain = !has_quorum;
	}
	for (uint64_t left = has_quorum ? s->scope : 0; left != 0;) {
		const uint64_t scope = scheduler_scope(s->setup, (uint8_t)__builtin_ctzll(left));
		judge_scope(f, scope, down, is_takeover);
		left &= ~scope;
	}
}

/* Marks the roles that have just got a node as up, which they are by the time of the next move. */
static void settle(struct schedule *s)
{
	for (uint8_t r = 0; r < s->setup->role_count; r++)
		if (s->nodes[r] != NO_MEMBER)
			s->stickiness.up |= role_bit(r);
}

/* Returns the members of `nodes` that are kept from role `r`, which has `with_replica`, only by the
 * state of their copy. */
static uint16_t barred_by_copy(const struct forecast *f, uint8_t r, uint16_t nodes)
{
	uint16_t barred = 0;
	for (uint8_t p = 0; p < f->schedule.setup->member_count; p++) {
		const struct standing standing = rank_standing(f->member, r, p, f->now);
		if (standing.reachable && standing.effect == BARS_BY_PLACEMENT &&
		    placement_forbids(f->member, r, p).kind == CONSTRAINT_REPLICA)
			barred |= member_bit(p);
	}
	return barred & nodes;
}

/* Updates the candidates for the roles that run with a replica of `source`, after the primary of
 * `source` has moved. */
static void follow_primary(struct forecast *f, uint8_t source)
{
	struct schedule *s = &f->schedule;
	for (uint8_t r = 0; r < s->setup->role_count; r++) {
		if (read_only_source(s->setup, r) != source)
			continue;
		s->candidates[r].ready |= barred_by_copy(f, r, member_bit(s->nodes[source]));
		for (uint8_t p = 0; p < s->setup->member_count; p++)
			s->candidates[r].penalties[p] =
			    penalty_add(rank_standing(f->member, r, p, f->now).penalty,
			                p == s->nodes[source] ? PENALTY_OF_PRIMARY : 0);
	}
}

/* Updates the candidates for a with_replica role whose source loses its primary. Without a primary,
 * only the in-sync set is current. Another replica keeps the role if a member of the set is left to
 * be promoted. */
static void lose_primary(struct forecast *f, uint8_t r, uint16_t down)
{
	struct schedule *s = &f->schedule;
	const uint8_t source = read_only_source(s->setup, r);
	if (source == ROLES_MAX || !set_has(down, f->roles[source].owner) || f->is_disarmed)
		return;
	const uint16_t set = copy_set_members(f->member, source) & (uint16_t)~down;
	s->candidates[r].ready = (s->candidates[r].ready & set) | barred_by_copy(f, r, set);
	if (set == 0 && !set_has(s->stickiness.pinned, r))
		scheduler_evict(s, r);
}

/* Returns the members of `nodes` that would get the votes for the role. *why describes the first
 * node that would not. */
static uint16_t electable(const struct forecast *f, uint8_t r, uint16_t nodes, uint16_t down,
                          struct forecast_role *why)
{
	const struct setup_role *role = &f->schedule.setup->roles[r];
	for (uint8_t i = role->node_count; i-- > 0;) {
		const uint8_t node = role->nodes[i];
		if (!set_has(nodes, node))
			continue;
		const enum condition_code readiness =
		    readiness_to_acquire(f->member, r, node, f->roles[r].owner, down, f->now);
		if (readiness == CONDITION_NONE)
			continue;
		nodes &= (uint16_t)~member_bit(node);
		why->no_takeover = readiness;
		why->unready = node;
	}
	return nodes;
}

/* Returns the ready nodes that leave a failing role without an owner to its last owner (retry.c).
 * They do not if that node is among `gone`, or if an operator starts or clears the role. */
static uint16_t leaving_to_last_owner(const struct forecast *f, uint8_t r, uint16_t gone)
{
	const struct member *m = f->member;
	const struct role *role = &m->roles[r];
	const struct candidates *candidates = &f->schedule.candidates[r];
	const uint8_t last = member_index(m, role->last_owner);
	uint16_t nodes = 0;
	if (f->schedule.nodes[r] != NO_MEMBER ||
	    !set_has(candidates->failed & (uint16_t)~gone, last) ||
	    role->record.wanted != WANTED_STARTED || set_has(f->started, r) ||
	    request_wants_owner(m, r, f->now))
		return 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct instant failed_at =
		    p == m->setup->self ? role->failed_at : m->peers[p].roles[r].failed_at;
		if (instant_before(f->now, retry_left_until(m, r, p, failed_at, f->now)))
			nodes |= member_bit(p);
	}
	return nodes & candidates->ready & candidates->failed;
}

/* Moves each family whose follower can run only on another node, as the family's owner would. */
static void reunite(struct forecast *f, uint16_t down)
{
	struct schedule *s = &f->schedule;
	for (uint8_t i = 0; i < s->setup->role_count && !disarm_is_on(f->member, f->now); i++) {
		const uint8_t r = s->order[i];
		struct forecast_role ignored;
		if (scheduler_misses_follower(s, r))
			(void)scheduler_reunite(
			    s, r, electable(f, r, s->candidates[r].ready, down, &ignored));
	}
}

/* Returns the most votes that any surviving member could get. This member may have a broken link,
 * and reach fewer voters than another node does. */
static uint8_t count_best_majority(const struct forecast *f, uint16_t down)
{
	uint8_t most = count_voters(f->member, down, f->now);
	for (uint8_t p = 0; p < f->schedule.setup->member_count; p++)
		if (!set_has(down, p) && peer_is_fresh(f->member, p, f->now) &&
		    readiness_votes(f->member, p, down) > most)
			most = readiness_votes(f->member, p, down);
	return most;
}

/* Runs the scheduler as a takeover would: roles that need no fencing take their nodes first. The
 * other roles are placed again once their owner is off, and find the first roles already there. */
static void take_over(struct schedule *s)
{
	const struct stickiness stickiness = s->stickiness;
	uint8_t nodes[ROLES_MAX];
	uint64_t early = 0, late = 0;
	memcpy(nodes, s->nodes, sizeof nodes);
	scheduler_run(s);
	for (uint8_t r = 0; r < s->setup->role_count; r++)
		if (nodes[r] == NO_MEMBER && s->setup->roles[r].fences)
			late |= scheduler_family(s->setup, r);
	for (uint8_t r = 0; r < s->setup->role_count; r++)
		if (nodes[r] == NO_MEMBER && s->nodes[r] != NO_MEMBER && !set_has(late, r))
			early |= role_bit(r);
	if (early == 0 || late == 0)
		return;
	for (uint8_t r = 0; r < s->setup->role_count; r++)
		s->nodes[r] = set_has(early, r) ? s->nodes[r] : nodes[r];
	s->stickiness = stickiness;
	s->stickiness.up |= early;
	scheduler_run(s);
}

/* A node that yields to others because of a [match] takes a role that would have no node. */
static bool add_last_resorts(struct forecast *f, uint16_t down, struct forecast_role *reasons)
{
	struct schedule *s = &f->schedule;
	bool has_added = false;
	for (uint8_t r = 0; r < s->setup->role_count; r++) {
		uint16_t nodes = 0;
		if (s->nodes[r] != NO_MEMBER || f->is_disarmed)
			continue;
		for (uint8_t p = 0; p < s->setup->member_count; p++)
			if (!set_has(down, p) && readiness_yields(f->member, r, p, f->now))
				nodes |= member_bit(p);
		nodes = electable(f, r, nodes, down, &reasons[r]);
		s->candidates[r].ready |= nodes;
		has_added |= nodes != 0;
	}
	return has_added;
}

void forecast_failure(struct forecast *f, uint16_t down)
{
	struct schedule *s = &f->schedule;
	struct forecast_role reasons[ROLES_MAX];
	open_step(f);
	f->down = down;
	f->voters = count_best_majority(f, down);
	f->is_disarmed = disarm_is_on(f->member, f->now);
	for (uint8_t r = 0; r < s->setup->role_count; r++) {
		const uint8_t owner = f->roles[r].owner;
		const enum condition_code keeps =
		    owner == NO_MEMBER ? CONDITION_NONE
				       : readiness_to_keep(f->member, r, owner, down, f->now);
		const uint16_t lost = down | (keeps == CONDITION_NONE ? 0 : member_bit(owner));
		uint16_t *ready = &s->candidates[r].ready;
		reasons[r] = f->roles[r];
		lose_primary(f, r, down);
		const uint16_t leaving = leaving_to_last_owner(f, r, down) & (uint16_t)~down;
		if (leaving != 0) {
			*ready &= (uint16_t)~leaving;
			reasons[r].no_takeover = CONDITION_FAILED;
			reasons[r].unready = (uint8_t)__builtin_ctz(leaving);
		}
		*ready = f->is_disarmed && !set_has(f->exempt, r)
		             ? 0
		             : electable(f, r, *ready & (uint16_t)~lost, down, &reasons[r]);
		if (keeps == CONDITION_NONE)
			continue;
		scheduler_evict(s, r);
		if (!set_has(down, owner)) {
			reasons[r].no_takeover = keeps;
			reasons[r].unready = owner;
		}
	}
	take_over(s);
	if (add_last_resorts(f, down, reasons))
		scheduler_run(s);
	reunite(f, down);
	for (uint8_t r = 0; r < s->setup->role_count; r++)
		if (s->nodes[r] == NO_MEMBER)
			f->roles[r] = reasons[r];
	close_step(f, down, true);
}

/* Returns true if the copy on `target` is stale but receives from the primary. In a move, the owner
 * waits for such a named target to catch up. */
static bool will_catch_up(const struct forecast *f, uint8_t r, uint8_t target)
{
	struct copies_view view;
	(void)member_view_copies(f->member, r, f->now, &view);
	const struct copy_view *copy = copies_find(&view, target);
	return copy != NULL && copy->is_connected && copy->fault == FAULT_NONE &&
	       rank_standing(f->member, r, target, f->now).effect == BARS_UNTIL_SYNC;
}

static bool move(struct forecast *f, uint8_t r, uint8_t target)
{
	struct schedule *s = &f->schedule;
	struct forecast_role why = f->roles[r];
	const uint16_t named = target == NO_MEMBER ? UINT16_MAX : member_bit(target);
	s->candidates[r].ready |= will_catch_up(f, r, target) ? named : 0;
	const uint16_t others = s->candidates[r].ready & (uint16_t)~member_bit(s->nodes[r]);
	f->touched |= role_bit(r);
	if (s->nodes[r] == NO_MEMBER || s->nodes[r] == target)
		return s->nodes[r] != NO_MEMBER;
	const bool moves = scheduler_move(s, r, electable(f, r, named & others, 0, &why));
	settle(s);
	if (moves) {
		follow_primary(f, r);
		reunite(f, 0);
	} else {
		if (barred_by_copy(f, r, named & (uint16_t)~member_bit(s->nodes[r])) != 0)
			s->constraints[r] =
			    (struct constraint){CONSTRAINT_REPLICA, read_only_source(s->setup, r)};
		f->roles[r] = why;
		f->roles[r].constraint = s->constraints[r];
	}
	return moves;
}

bool forecast_move(struct forecast *f, uint8_t r, uint8_t target)
{
	open_step(f);
	const bool moves = move(f, r, target);
	close_step(f, 0, false);
	return moves;
}

/* Called after a failed move. Stops a role that has to give way on all other nodes, as would happen
 * if its node were lost, and returns true if so. */
static bool stop_outranked(struct forecast *f, uint8_t r)
{
	struct schedule *s = &f->schedule;
	if (!scheduler_gives_way(s, r))
		return false;
	/* If a node would take the role without one of its followers, the priority is not to
	 * blame. */
	struct schedule after = *s;
	scheduler_evict(&after, r);
	scheduler_run(&after);
	if (after.nodes[r] != NO_MEMBER)
		return false;
	*s = after;
	f->vacated |= scheduler_family(s->setup, r);
	return true;
}

/* Gives a node to the roles that have none, before `drained` is drained. */
static void place_unowned(struct forecast *f, uint8_t drained)
{
	struct schedule *s = &f->schedule;
	uint16_t leaving[ROLES_MAX] = {};
	for (uint8_t r = 0; r < s->setup->role_count; r++) {
		f->touched |= set_has(s->wanted, r) && s->nodes[r] == NO_MEMBER ? role_bit(r) : 0;
		leaving[r] = leaving_to_last_owner(f, r, member_bit(drained));
		s->candidates[r].ready &= (uint16_t)~leaving[r];
	}
	scheduler_run(s);
	settle(s);
	/* Such a node still accepts a role that is moved to it. */
	for (uint8_t r = 0; r < s->setup->role_count; r++)
		s->candidates[r].ready |= leaving[r];
}

bool forecast_drain(struct forecast *f, uint8_t node, uint8_t target)
{
	struct schedule *s = &f->schedule;
	const uint16_t was_paused = s->paused;
	uint64_t was_ready = 0;
	bool is_empty = true;
	place_unowned(f, node);
	open_step(f);
	s->paused |= member_bit(node);
	for (uint8_t r = 0; r < s->setup->role_count; r++) {
		was_ready |= set_has(s->candidates[r].ready, node) ? role_bit(r) : 0;
		s->candidates[r].ready &= (uint16_t)~member_bit(node);
	}
	for (uint8_t i = 0; i < s->setup->role_count; i++) {
		const uint8_t r = s->order[i];
		/* A retired role leaves, whether or not another node takes it. */
		if (s->nodes[r] == node && s->setup->roles[r].with == 0)
			is_empty &= move(f, r, target) || s->setup->roles[r].retired ||
			            (target == NO_MEMBER && stop_outranked(f, r));
	}
	close_step(f, 0, false);
	s->paused = was_paused;
	for (uint8_t r = 0; r < s->setup->role_count; r++)
		s->candidates[r].ready |= set_has(was_ready, r) ? member_bit(node) : 0;
	return is_empty;
}

bool forecast_gives_way(const struct forecast *f, uint8_t r)
{
	return f->roles[r].next == NO_MEMBER &&
	       (set_has(f->vacated, r) || scheduler_gives_way(&f->schedule, r));
}

/* --- every single failure */

/* Returns true if one of `others` would take the role once the system that the role follows moved
 * there. */
static bool awaits_other_system(const struct forecast *f, uint8_t r, uint16_t others)
{
	for (uint8_t p = 0; p < f->schedule.setup->member_count; p++) {
		if (!set_has(others, p))
			continue;
		const struct standing standing = rank_standing(f->member, r, p, f->now);
		if (standing.reachable && standing.effect == BARS_AS_FOLLOWER)
			return true;
	}
	return false;
}

/* Returns true if the role's outage after the loss of `failed` needs no warning, as when the role
 * has only one fit node by design. A role that goes down with its leader, or waits for a role that
 * goes down, is covered by that role's forecast. */
static bool is_by_design(const struct forecast *f, uint8_t r, uint8_t failed)
{
	const struct setup *setup = f->schedule.setup;
	const uint16_t others = listed_nodes(&setup->roles[r]) & (uint16_t)~member_bit(failed);
	const uint8_t leader = scheduler_leader(setup, r);
	if (others == 0)
		return true;
	if (f->roles[r].wait.ns > 0 && !f->roles[r].is_uncertain) {
		const struct forecast_role *awaited = &f->roles[f->roles[r].constraint.role];
		return awaited->is_wanted && awaited->owner != NO_MEMBER;
	}
	if (leader != ROLES_MAX && f->roles[leader].next == NO_MEMBER && !f->roles[r].is_uncertain)
		return true;
	return failed == f->roles[r].owner && awaits_other_system(f, r, others);
}

static void add_failure(const struct forecast *f, uint8_t failed, struct exposure *exposures)
{
	for (uint8_t r = 0; r < f->schedule.setup->role_count; r++) {
		const struct forecast_role *role = &f->roles[r];
		struct exposure *exposure = &exposures[r];
		const uint8_t next = role->is_uncertain ? NO_MEMBER : role->next;
		if (role->owner == failed && role->is_wanted)
			exposure->next = next;
		const bool may_be_up =
		    role->owner != NO_MEMBER || (role->deaf != NO_MEMBER && failed != NO_MEMBER);
		const bool stays_up = next != NO_MEMBER && role->wait.ns == 0;
		if (stays_up || !role->is_wanted || !may_be_up || is_by_design(f, r, failed))
			continue;
		if (exposure->fatal == 0 || role->owner == failed ||
		    (role->owner == NO_MEMBER && role->unheard == failed)) {
			exposure->example = failed;
			exposure->result = *role;
		}
		exposure->fatal |= member_bit(failed);
	}
}

void forecast_exposure(const struct member *m, struct instant now,
                       struct exposure exposures[ROLES_MAX])
{
	struct forecast present, after;
	forecast_begin(m, now, &present);
	for (uint8_t r = 0; r < m->setup->role_count; r++)
		exposures[r] = (struct exposure){.next = NO_MEMBER, .example = NO_MEMBER};
	for (uint8_t r = 0; r < m->setup->role_count; r++) {
		if (set_has(present.schedule.wanted, r))
			continue;
		after = present;
		after.schedule.wanted |= role_bit(r);
		forecast_failure(&after, 0);
		if (!after.roles[r].is_uncertain)
			exposures[r].next = after.roles[r].next;
	}
	after = present;
	forecast_failure(&after, 0);
	add_failure(&after, NO_MEMBER, exposures);
	for (uint8_t r = 0; r < m->setup->role_count; r++)
		exposures[r].gives_way =
		    after.roles[r].owner == NO_MEMBER && forecast_gives_way(&after, r);
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		after = present;
		forecast_failure(&after, member_bit(p));
		add_failure(&after, p, exposures);
	}
}
