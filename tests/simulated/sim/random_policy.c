/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Asks proto/lease/ for anything at any time, allowed or not. If a promise breaks all the same,
 * safety rests on policy somewhere. The choices come from the member's own generator, so a seed
 * replays.
 */
#include "tests/simulated/sim/random_policy.h"

#include "proto/fence/fence.h"
#include "proto/lease/claim.h"

void __real_election_seek(struct step *step, uint8_t r);
void __wrap_election_seek(struct step *step, uint8_t r);
void __real_election_update(struct step *step, uint8_t r);
void __wrap_election_update(struct step *step, uint8_t r);
uint8_t __real_rank_best_of(const struct member *m, uint8_t r, uint16_t nodes, struct instant now);
uint8_t __wrap_rank_best_of(const struct member *m, uint8_t r, uint16_t nodes, struct instant now);

static bool is_random;

void random_policy_set(bool is_on)
{
	is_random = is_on;
}

static unsigned below(struct step *step, unsigned limit)
{
	return (unsigned)step_jitter(step, (struct span){limit}).ns;
}

static void seek(struct step *step, uint8_t r)
{
	const struct span patience = span_times(step->m->timing.heartbeat, 1 + below(step, 8));
	if (claim_seek(step, r))
		step->m->roles[r].claim.policy.deadline = instant_plus(step->now, patience);
}

/* Rare enough for owners to last a few leases. */
static void ask_for_anything(struct step *step, uint8_t r)
{
	const struct setup *setup = step->m->setup;
	if (below(step, 24) == 0)
		seek(step, r);
	if (below(step, 64) == 0)
		claim_withdraw(step, r);
	if (below(step, 2) == 0)
		claim_acquire(step, r);
	if (below(step, 2) == 0)
		claim_start(step, r);
	if (below(step, 200) == 0) {
		const enum release_reason reason = below(step, RELEASE_REASONS);
		const unsigned next = below(step, setup->member_count + 1u);
		claim_release(step, r, reason,
		              next < setup->member_count ? setup->members[next].id : 0);
	}
	if (below(step, 4) == 0)
		claim_stop(step, r);
}

void __wrap_election_seek(struct step *step, uint8_t r)
{
	struct role *role = &step->m->roles[r];
	if (!is_random) {
		__real_election_seek(step, r);
		return;
	}
	if (role->claim.state == CLAIM_NONE && below(step, 16) != 0) {
		const uint8_t target = fence_aim(step, r);
		role->fence_due = target != NO_MEMBER &&
		                  step->m->setup->members[target].fence_limit.ns > 0 &&
		                  below(step, 2) == 0;
	}
	ask_for_anything(step, r);
}

void __wrap_election_update(struct step *step, uint8_t r)
{
	const struct claim *claim = &step->m->roles[r].claim;
	if (!is_random) {
		__real_election_update(step, r);
		return;
	}
	ask_for_anything(step, r);
	/* An invariant for the sake of availability, which member_check asserts of any policy. */
	if (claim->state == CLAIM_SEEKING && step_reached(step, claim->policy.deadline))
		claim_withdraw(step, r);
}

uint8_t __wrap_rank_best_of(const struct member *m, uint8_t r, uint16_t nodes, struct instant now)
{
	if (!is_random)
		return __real_rank_best_of(m, r, nodes, now);
	uint8_t node = (uint8_t)(m->random >> 32) % MEMBERS_MAX;
	while (!set_has(nodes, node))
		node = (uint8_t)((node + 1) % MEMBERS_MAX);
	return node;
}
