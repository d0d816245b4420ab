/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The one exception to "never two owners", made on purpose: `no_quorum = hold`, and a suspension of
 * failover with --hold.
 *
 * An owner that hears no majority cannot know whether the others are dead or have another owner. It
 * assumes that they are dead, and renews its lease by itself a heartbeat before the end. As soon as
 * it hears a majority, only that can renew the lease, and a later owner ends it at once (claim.c).
 * Guard, gate and watchdog follow this lease like any other, so an owner that hangs still loses it.
 */
#include "proto/lease/hold.h"

#include <assert.h>

#include "proto/base/bytes.h"
#include "proto/lease/lease.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"

/*
 * Failover can be suspended in the whole cluster, for work on its network or storage. A lease ends
 * as always and its owner releases the role; but only that node acquires it again, or one that an
 * operator or the owner itself has named. Everything else is as before: votes, leases, the guard
 * and the watchdog protect the roles.
 *
 * With --hold an owner that reaches no majority keeps its roles meanwhile. There is no second owner
 * as long as no operator makes one: before, every other member has confirmed this very suspension,
 * in which none of them acquires a role by itself, and the owner stops well before it ends for any
 * of them. `arm` and `start` on the other side of a partition make one, and so does a majority that
 * reboots at the same time, which forgets.
 *
 * What was said last counts. Each member repeats it in its heartbeats, so that it reaches those
 * that were away, and survives the restart of any of them. It is ordered by a number that goes
 * round (RFC 1982), so a member with a stolen key cannot use up the numbers. It can suspend
 * failover, as it can stop roles, until an operator ends that, and for a day at most.
 */

/* The counter of a member that has not heard of any is 0. */
static bool is_newer(const struct disarm_report *a, const struct disarm_report *than)
{
	if (a->counter == 0 || than->counter == 0)
		return a->counter != 0;
	if (a->counter == than->counter) /* typed on two members at the same moment */
		return a->by > than->by;
	return a->counter - than->counter < UINT64_C(1) << 63;
}

bool disarm_is_on(const struct member *m, struct instant now)
{
	return instant_before(now, m->disarm.until);
}

/* A node that is cut off holds its roles for as long as the old command allows. Whether a node is
 * cut off shows only a lease later, so no check at the time of the new command can rule that
 * out. */
bool disarm_binds(const struct member *m, struct instant now)
{
	const struct disarm_report *said = &m->disarm.said;
	if (!instant_before(now, m->disarm.binds_until))
		return false;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (m->setup->members[p].is_node && p != m->setup->self &&
		    (m->peers[p].disarm_counter != said->counter ||
		     m->peers[p].disarmed_by != said->by))
			return true;
	return false;
}

/* A host forgets this when it reboots. Then the role stays down until an operator starts it or arms
 * the cluster. */
bool disarm_owned_last(const struct role *role)
{
	return role->claim.won > 0 && role->claim.won >= role->voter.seen;
}

/* A passive witness never confirms, and must not be left out. It cannot inform a rebooted node of
 * the suspension, and gives it a vote: of two nodes, one reboot would make a second owner. So the
 * daemon refuses --hold in such a cluster. */
bool disarm_keeps(const struct member *m, struct instant now)
{
	const struct disarm_report *said = &m->disarm.said;
	if (!said->holds || !instant_before(now, m->disarm.holds_until))
		return false;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p != m->setup->self &&
		    (m->peers[p].disarmed != said->counter || m->peers[p].disarmed_by != said->by))
			return false;
	return true;
}

/* A reset protects the next owner, and there is none: a release may take its time. The device is
 * never stopped, because a host that hangs could not start it again before failover resumes. */
struct instant member_watchdog_end(const struct member *m, uint8_t role)
{
	const struct instant end = member_lease_end(m, role);
	if (end.ns == INSTANT_PAST.ns || !disarm_owned_last(&m->roles[role]) ||
	    !disarm_keeps(m, m->now))
		return end;
	return instant_later(end, instant_plus(m->now, m->timing.lease));
}

/* It may end earlier for another member: by what clocks differ, and as that heard of it earlier,
 * but by less than a lease. And then a lease and a release are left. */
static struct instant holds_until(const struct member *m, struct instant until, struct span left)
{
	struct span margin = span_times(timing_promise(m->timing), 2);
	return instant_minus(until, span_plus(margin, span_divided(left, 500 / DRIFT_PER_MILLE)));
}

static void adopt(struct step *step, const struct disarm_report *said)
{
	struct disarm *disarm = &step->m->disarm;
	bool was_on = disarm->is_on;
	if (disarm->said.holds)
		disarm->binds_until = instant_later(disarm->binds_until, disarm->until);
	disarm->said = *said;
	disarm->is_on = said->left_ms > 0;
	disarm->until = instant_plus(step->now, span_ms(said->left_ms));
	disarm->holds_until = holds_until(step->m, disarm->until, span_ms(said->left_ms));
	step_changed(step);
	if (disarm->is_on || was_on)
		step_log(step, (struct decision){.kind = disarm->is_on ? DECISION_DISARMED
		                                                       : DECISION_ARMED,
		                                 .peer = member_index(step->m, said->by),
		                                 .span = span_ms(said->left_ms),
		                                 .text = disarm->said.reason});
}

void disarm_requested(struct step *step, const struct event *event)
{
	const struct member *m = step->m;
	assert(event->as.disarm.limit.ns >= 0 &&
	       event->as.disarm.limit.ns <= span_ms(DISARM_MAX_MS).ns);
	uint64_t counter = m->disarm.said.counter + 1;
	struct disarm_report said = {
	    .counter = counter == 0 ? 1 : counter,
	    .by = m->self_id,
	    .left_ms = (uint32_t)(event->as.disarm.limit.ns / 1000000),
	    .holds = event->as.disarm.holds,
	};
	const char *reason = event->as.disarm.reason;
	for (size_t i = 0; i < sizeof said.reason - 1 && reason[i] != '\0'; i++)
		said.reason[i] = byte_of_text((uint8_t)reason[i]);
	adopt(step, &said);
}

void disarm_hear(struct step *step, const struct heartbeat *page)
{
	if (is_newer(&page->disarm, &step->m->disarm.said))
		adopt(step, &page->disarm);
}

void disarm_say(const struct member *m, struct instant now, struct heartbeat *page)
{
	struct span left = instant_since(m->disarm.until, now);
	page->disarm = m->disarm.said;
	page->disarm.left_ms = left.ns <= 0 ? 0 : (uint32_t)(left.ns / 1000000) + 1;
}

void disarm_update(struct step *step)
{
	struct disarm *disarm = &step->m->disarm;
	if (!disarm_binds(step->m, step->now) || step_reached(step, disarm->binds_until))
		disarm->binds_until = INSTANT_PAST;
	if (!disarm->is_on || !step_reached(step, disarm->until))
		return;
	disarm->is_on = false;
	step_changed(step);
	step_log(step, (struct decision){.kind = DECISION_ARMED, .peer = NO_MEMBER});
}

/* One that is heard and could have voted for another owner. It need not hear this member. */
static bool is_alive(const struct member *m, uint8_t p, struct instant now)
{
	const struct peer *peer = &m->peers[p];
	struct instant lately = instant_minus(now, span_divided(m->timing.lease, 2));
	return voters_contain(&m->voters, m->setup->members[p].id) &&
	       (p == m->setup->self ||
	        (peer_same_voters(m, p) && !peer->abstaining && !peer->relearning &&
	         instant_before(lately, peer->heard_at)));
}

static bool hears_majority(const struct member *m, struct instant now)
{
	uint8_t alive = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		alive = (uint8_t)(alive + is_alive(m, p, now));
	return alive >= quorum_of(m->voters.count);
}

static bool is_to_hold(const struct member *m, uint8_t r, struct instant now)
{
	return r < m->setup->role_count && (m->setup->roles[r].holds || disarm_keeps(m, now));
}

void hold_alone(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	struct claim *claim = &step->m->roles[r].claim;
	bool was_held = claim->is_held;
	claim->is_held =
	    is_to_hold(m, r, step->now) && claim->state == CLAIM_HOLDING &&
	    !lease_needs_proofs(claim) && !hears_majority(m, step->now) &&
	    (was_held ||
	     instant_reached(step->now, instant_minus(claim->lease_end, m->timing.heartbeat)));
	if (!claim->is_held)
		return;
	lease_extend_alone(claim, instant_plus(step->now, m->timing.lease));
	if (!was_held)
		step_log(step, (struct decision){.kind = DECISION_HELD,
		                                 .role = m->roles[r].id,
		                                 .epoch = claim->epoch,
		                                 .peer = NO_MEMBER});
}
