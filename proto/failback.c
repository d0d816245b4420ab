/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When an owner hands its role back to a preferred node that can own it again. Never where an
 * operator moved the role to: a person who works on the preferred node would get it back in the
 * midst of that. And later each time to a node that does not keep it, such as one that reboots over
 * and over: each return is an outage, and so is each loss.
 */
#include "proto/failback.h"

#include "proto/disarm.h"
#include "proto/maintenance.h"
#include "proto/rank.h"

enum {
	/* A node that loses the role again so soon after it got it back ... */
	LASTING_S = 30 * 60,
	/* ... gets it back only after this time, twice as long each time, up to LASTING. */
	FIRST_S = 30,
	RETURNS_MAX = 7,
};

void failback_taken(struct step *step, uint8_t r)
{
	struct role *role = &step->m->roles[r];
	struct instant lasting = instant_plus(role->returned_at, span_ms(LASTING_S * 1000));
	if (role->returned_at.ns == INSTANT_PAST.ns || !instant_before(step->now, lasting))
		role->returns = 0;
	else if (role->returns < RETURNS_MAX)
		role->returns++;
}

static struct span wait_of(const struct member *m, uint8_t r)
{
	struct span wait = m->setup->roles[r].failback;
	uint8_t returns = m->roles[r].returns;
	int64_t seconds = returns == 0 ? 0 : (int64_t)FIRST_S << (returns - 1);
	struct span least = span_ms((seconds < LASTING_S ? seconds : LASTING_S) * 1000);
	return wait.ns > least.ns ? wait : least;
}

/* The time may include midnight, as from 22:00 to 04:00. */
static bool is_time_for_it(const struct setup_role *role, uint16_t minute)
{
	uint16_t from = role->failback_from, to = role->failback_to;
	if (from == to)
		return true;
	return from < to ? minute >= from && minute < to : minute >= from || minute < to;
}

uint8_t failback_target(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	const struct setup_role *setup = &m->setup->roles[r];
	uint8_t better = NO_MEMBER;
	if (setup->fails_back && !role->claim.placed && role->phase == PHASE_UP &&
	    !disarm_is_on(m, step->now) &&
	    !maintenance_blocks(m, r, m->setup->self, RELEASE_FAILBACK))
		better = rank_preferred(m, r, step->now);
	if (better == NO_MEMBER)
		role->better_since = INSTANT_NEVER;
	else if (role->better_since.ns == INSTANT_NEVER.ns)
		role->better_since = step->now;
	bool is_due = better != NO_MEMBER &&
	              step_reached(step, instant_plus(role->better_since, wait_of(m, r)));
	if (!is_due || !is_time_for_it(setup, m->minute))
		return NO_MEMBER;
	role->returned_at = step->now;
	return better;
}
