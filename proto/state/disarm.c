/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Spreads `maintenance --cluster`, which suspends failover. Leases expire as always, but only the
 * last owner acquires a role again, or a node that an operator or that owner has named
 * (policy/candidacy.c). This affects availability, not safety, so it is not in the state file.
 *
 * The last command counts. Each member repeats it in its heartbeats, so that it reaches those that
 * were away, and survives the restart of any of them. Its counter wraps around (RFC 1982), so a
 * member with a stolen key cannot use up the numbers. It can suspend failover, as it can stop
 * roles, until an operator ends that, and for a day at most.
 */
#include "proto/state/disarm.h"

#include <assert.h>

#include "proto/base/bytes.h"
#include "proto/state/peers.h"

/* The counter is 0 on a member that has not heard of any suspension. */
static bool is_newer(const struct disarm_report *a, const struct disarm_report *than)
{
	if (a->counter == 0 || than->counter == 0)
		return a->counter != 0;
	if (a->counter == than->counter) /* commands given on two members at the same moment */
		return a->by > than->by;
	return a->counter - than->counter < UINT64_C(1) << 63;
}

bool disarm_is_on(const struct member *m, struct instant now)
{
	return instant_before(now, m->disarm.until);
}

static void adopt(struct step *step, const struct disarm_report *said)
{
	struct disarm *disarm = &step->m->disarm;
	bool was_on = disarm->is_on;
	disarm->said = *said;
	disarm->is_on = said->left_ms > 0;
	disarm->until = instant_plus(step->now, span_ms(said->left_ms));
	step_changed(step);
	if (disarm->is_on || was_on)
		step_log(step, (struct decision){.kind = disarm->is_on ? DECISION_DISARMED
		                                                       : DECISION_ARMED,
		                                 .peer = member_index(step->m, said->by),
		                                 .span = span_ms(said->left_ms),
		                                 .text = disarm->said.reason});
}

/* A hybrid logical clock: a command is ordered after all commands that this member knows of, and by
 * the wall clock after those given on the other side of a partition. */
static uint64_t next_counter(uint64_t last, uint64_t wall_ms)
{
	if (wall_ms > last && wall_ms - last < UINT64_C(1) << 63)
		return wall_ms;
	return last == UINT64_MAX ? 1 : last + 1;
}

void disarm_requested(struct step *step, const struct event *event)
{
	const struct member *m = step->m;
	assert(event->as.disarm.limit.ns >= 0 &&
	       event->as.disarm.limit.ns <= span_ms(DISARM_MAX_MS).ns);
	struct disarm_report said = {
	    .counter = next_counter(m->disarm.said.counter, event->as.disarm.wall_ms),
	    .by = m->self_id,
	    .left_ms = (uint32_t)(event->as.disarm.limit.ns / 1000000),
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

void disarm_fill_page(const struct member *m, struct instant now, struct heartbeat *page)
{
	struct span left = instant_since(m->disarm.until, now);
	page->disarm = m->disarm.said;
	page->disarm.left_ms = left.ns <= 0 ? 0 : (uint32_t)((left.ns - 1) / 1000000) + 1;
}

void disarm_update(struct step *step)
{
	struct disarm *disarm = &step->m->disarm;
	if (!disarm->is_on || !step_reached(step, disarm->until))
		return;
	disarm->is_on = false;
	step_changed(step);
	step_log(step, (struct decision){.kind = DECISION_ARMED, .peer = NO_MEMBER});
}
