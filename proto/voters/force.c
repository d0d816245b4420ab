/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Without a majority nothing can be decided, but an operator can declare new voters. They begin a
 * chain above all earlier ones, and vote only when each has heard all the others there and has
 * waited for their promises to end (handover.c).
 *
 * That is safe by itself where the named voters block the generation that they leave: it has no
 * majority without one of them, so its leases end with their promises, and they know its epochs and
 * commands. The same must hold of its neighbours. The one before is over, as the maker has settled.
 * The one after exists only if a named voter accepted it; unless that one is blocked, too, such a
 * voter contests the force, which then waits for every member. Only one side may be forced: two
 * halves block each other.
 *
 * Anywhere else it is safe only while all other members are off, voters or not, for one may have
 * got a vote in a generation that the named never heard of. They return with `run --join`, which
 * marks their state as lost (recovery.c). What only they knew of commands is lost.
 *
 * They may also know of an earlier force. Only the wall clock can order two acts that share no
 * member, so a force is numbered by it, in seconds. The later one then wins, and has the higher
 * epochs, if more seconds than changes of the voters lie between the two.
 */
#include "proto/voters/force.h"

#include "proto/base/bytes.h"
#include "proto/explain/voters_view.h"
#include "proto/lease/recovery.h"
#include "proto/lease/voter.h"
#include "proto/state/peers.h"
#include "proto/state/voter_set.h"
#include "proto/voters/founding.h"
#include "proto/voters/membership.h"
#include "proto/witness/passive.h"

enum {
	FORCE_ORIGIN_S = 1767225600, /* forces are numbered from 2026-01-01 */
	/* The step between force numbers if the wall clock is not set. */
	FORCE_LEAP = 1000,
};

static bool blocks(const struct voters *named, const struct voters *voters)
{
	uint8_t others = 0;
	for (uint8_t i = 0; i < voters->count; i++)
		if (!voters_contain(named, voters->ids[i]))
			others++;
	return others < quorum_of(voters->count);
}

static bool blocks_successor(const struct member *m, const struct voters *named,
                             struct change accepted)
{
	struct voters next = m->voters;
	return !change_apply(accepted, &next) || blocks(named, &next);
}

/* Returns the voters for a force of `members`. A member that has no state id yet gets its vote
 * later. */
static struct voters voters_of(const struct member *m, uint16_t members)
{
	struct voters voters = {0};
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const uint32_t state_id =
		    p == m->setup->self ? m->next_state_id : m->peers[p].state_id;
		if (set_has(members, p))
			(void)change_apply(
			    (struct change){CHANGE_ADD, m->setup->members[p].id, state_id},
			    &voters);
	}
	return voters;
}

static uint64_t generations_used(const struct member *m)
{
	return generation_epoch(m->membership.next.id) / GENERATION_EPOCHS;
}

/* --- what a force would mean */

static enum force_risk risk_of(const struct member *m, const struct voters *named, uint8_t p)
{
	const struct succession *own = &m->membership.next;
	const struct membership_peer *said = &m->membership.peers[p];
	const bool is_self = p == m->setup->self;
	if (peer_is_relearning(m, p))
		return RISK_FORGOTTEN;
	if (!peer_same_voters(m, p) ||
	    !blocks_successor(m, named, is_self ? own->change : said->change))
		return RISK_PENDING;
	return RISK_NONE;
}

/* Returns whether some node cannot be blocked by the forced voters: an owner that keeps its role
 * without a majority, or a node of a pair, which may force itself. */
static bool may_be_held(const struct member *m)
{
	bool holds = m->setup->is_pair;
	for (uint8_t r = 0; r < m->setup->role_count; r++)
		holds |= m->setup->roles[r].holds;
	return holds;
}

/* Returns whether member `p` is not heard, but renews a vote of the passive witness. */
static bool is_writing(const struct member *m, uint8_t p, struct instant now)
{
	for (uint8_t r = 0; r < m->role_count; r++)
		if (passive_owner(m, r, now) == p)
			return true;
	return false;
}

static void weigh(const struct member *m, uint16_t members, struct force_plan *plan)
{
	const struct voters named = voters_of(m, members);
	if (!blocks(&named, &m->voters) || may_be_held(m))
		plan->risk = RISK_MAJORITY;
	else if (m->membership.next.is_unsettled)
		plan->risk = RISK_UNSETTLED;
	for (uint8_t p = 0; p < m->setup->member_count && plan->risk == RISK_NONE; p++) {
		if ((members & member_bit(p)) != 0)
			plan->risk = risk_of(m, &named, p);
		if (plan->risk != RISK_NONE)
			plan->who = p;
	}
}

/* Restored hosts cannot tell whether they replace the originals, or are a copy of them for a test.
 * A force takes the passive witness away from the originals. Only a voter that still has its state
 * shows that the hosts are no copy, because a member without a vote never counts as relearning.
 * New hosts have to read the store to know that it is unused. And votes that cannot be read may be
 * those of the machine that a member without its state has replaced. */
static bool may_share_store(const struct member *m, uint16_t members, struct instant now)
{
	const uint8_t w = setup_passive(m->setup);
	if (w == NO_MEMBER)
		return false;
	if (m->passive.is_foreign)
		return true;
	if (!membership_has_cluster(m))
		return !instant_before(INSTANT_PAST, m->peers[w].heard_at);
	if (voters_include(m, w) && !passive_answers(m, w, now) && membership_lost(m, now) != 0)
		return true;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (set_has(members, p) && voters_include(m, p) && !peer_is_relearning(m, p))
			return false;
	return true;
}

/* Returns whether the force leaves out no member that could own a role. A voter that the file does
 * not name might own one, and so might the unknown hosts whose votes are in the passive witness's
 * store. */
static bool names_all(const struct member *m, const struct force_plan *plan)
{
	return plan->others == 0 && !plan->may_share_store &&
	       voters_among(m, UINT16_MAX, &m->voters) == m->voters.count;
}

static enum force_verdict judge_member(const struct member *m, uint8_t p, struct instant now)
{
	if (m->setup->members[p].is_passive)
		return FORCE_PASSIVE;
	if (!peer_is_fresh(m, p, now))
		return FORCE_UNREACHABLE;
	return FORCE_SAFE;
}

static enum force_verdict judge_maker(const struct member *m, uint16_t members, struct instant now)
{
	const struct setup_member *self = &m->setup->members[m->setup->self];
	if (generations_used(m) >= UINT32_MAX - FORCE_LEAP)
		return FORCE_EXHAUSTED;
	if (!self->is_node || !self->votes)
		return FORCE_NOT_NODE;
	if ((members & member_bit(m->setup->self)) == 0)
		return FORCE_WITHOUT_SELF;
	return membership_has_quorum(m, now) ? FORCE_HAS_QUORUM : FORCE_SAFE;
}

struct force_plan member_plan_force(const struct member *m, uint16_t voters, struct instant now)
{
	struct force_plan plan = {.verdict = judge_maker(m, voters, now), .who = NO_MEMBER};
	for (uint8_t p = 0; p < m->setup->member_count && plan.verdict == FORCE_SAFE; p++) {
		if ((voters & member_bit(p)) != 0) {
			plan.verdict = judge_member(m, p, now);
			plan.who = plan.verdict == FORCE_SAFE ? NO_MEMBER : p;
		} else if (!m->setup->members[p].is_passive) {
			plan.others |= member_bit(p);
			if ((peer_is_heard(m, p, now) && !m->peers[p].leaving) ||
			    is_writing(m, p, now))
				plan.alive |= member_bit(p);
		}
	}
	if (plan.verdict != FORCE_SAFE)
		return plan;
	weigh(m, voters, &plan);
	plan.may_share_store = may_share_store(m, voters, now);
	if (plan.risk != RISK_NONE && !names_all(m, &plan))
		plan.verdict = FORCE_IF_OFF;
	return plan;
}

bool force_is_contested(const struct member *m, const struct generation_report *report)
{
	const struct succession *its = &report->succession, *own = &m->membership.stored;
	if (its->id.force == 0 || its->id.number > 0 || its->forcing.others_are_off ||
	    !voters_contain(&report->voters, m->self_id))
		return false;
	return generation_newer(own->id, its->forcing.basis) ||
	       !blocks_successor(m, &report->voters, own->change);
}

/* --- carrying out a force */

static struct generation_id next_id(struct step *step, uint64_t wall_ms)
{
	const uint64_t used = generations_used(step->m);
	const uint64_t seconds = wall_ms / 1000;
	const bool is_set = seconds > FORCE_ORIGIN_S && seconds < UINT32_MAX;
	const uint64_t force = is_set ? seconds - FORCE_ORIGIN_S : used + FORCE_LEAP;
	return (struct generation_id){
	    .force = (uint32_t)(force > used ? force : used + 1),
	    .tag = (uint32_t)step_jitter(step, (struct span){UINT32_MAX}).ns};
}

static void set_reason(struct forcing *forcing, const char *reason)
{
	for (size_t i = 0; reason != NULL && reason[i] != '\0' && i < sizeof forcing->reason - 1;
	     i++)
		forcing->reason[i] = byte_of_text((uint8_t)reason[i]);
}

void force_requested(struct step *step, const struct event *event)
{
	struct member *m = step->m;
	const struct force_plan plan = member_plan_force(m, event->as.force.voters, step->now);
	const bool are_off = event->as.force.others_are_off && plan.alive == 0;
	if (plan.verdict != FORCE_SAFE && (plan.verdict != FORCE_IF_OFF || !are_off))
		return;
	struct forcing forcing = {.maker = m->self_id,
	                          .others_are_off = are_off || names_all(m, &plan)};
	if (!forcing.others_are_off)
		forcing.basis = m->membership.stored.id;
	set_reason(&forcing, event->as.force.reason);
	recovery_need_state_id(step);
	const struct voters voters = voters_of(m, event->as.force.voters);
	const struct generation_id id = next_id(step, event->as.force.wall_ms);
	/* The operator's assurance that the partner is off replaces the fence agent's, and the
	 * roles here stay up. */
	if (are_off && plan.others != 0 && two_node_may_continue(m) && !membership_is_storing(m))
		membership_continue_alone(step, id, &forcing);
	else
		membership_enter(step, founding_cluster_id(step), id, &forcing, &voters);
}

/* Treats member `p` as off, on the operator's assurance or on what a node of a pair knows
 * itself. */
static void take_for_off(struct member *m, uint8_t p)
{
	for (uint8_t r = 0; r < m->role_count; r++) {
		struct role_report *report = &m->peers[p].roles[r].report;
		voter_expect_off(&m->roles[r].voter, m->setup->members[p].id);
		report->claim = CLAIM_NONE;
		report->phase = PHASE_DOWN;
	}
}

static void take_others_for_off(struct member *m, struct instant now)
{
	const struct succession *own = &m->membership.stored;
	const bool are_off =
	    own->id.number == 0 && own->forcing.others_are_off && voters_include(m, m->setup->self);
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (!voters_include(m, p) &&
		    (m->pair.is_gone || (are_off && !peer_is_heard(m, p, now))))
			take_for_off(m, p);
}

void force_entered(struct step *step, bool is_forced)
{
	struct member *m = step->m;
	const struct succession *own = &m->membership.stored;
	const uint8_t maker = member_index(m, own->forcing.maker);
	take_others_for_off(m, step->now);
	if (is_forced)
		step_log(step, (struct decision){.kind = DECISION_FORCED,
		                                 .peer = maker,
		                                 .detail = own->forcing.others_are_off,
		                                 .count = own->id.force,
		                                 .text = own->forcing.reason});
	if (m->pair.is_gone)
		step_log(step,
		         (struct decision){.kind = DECISION_ALONE, .peer = m->setup->self == 0});
	if (own->is_contested)
		step_log(step, (struct decision){.kind = DECISION_FORCE_CONTESTED, .peer = maker});
}

/* A restart brings stored votes back, so absent members are treated as off again in every step
 * until the generation has settled. */
void force_update(struct step *step)
{
	if (step->m->membership.stored.is_unsettled)
		take_others_for_off(step->m, step->now);
}
