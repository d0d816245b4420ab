/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Only a node itself pauses and resumes, and it counts these changes. So the state with the highest
 * counter is the newest, and a node that reports a lower counter has been reinstalled or restored.
 * A member that could vote for the node hears that counter first, and sends the reminder with its
 * next heartbeat.
 *
 * Only a pause is written to disk, so that the state file keeps its plain format while no node is
 * drained. A resume is remembered in memory, to outrank a member that was away and missed it.
 */
#include "proto/policy/drain.h"

#include "proto/state/voter_set.h"
#include "proto/wire/wire.h"

/* Counters are serial numbers (RFC 1982), so that no value can outrank all later ones. */
static bool is_newer(uint32_t a, uint32_t b)
{
	return a != b && a - b < UINT32_C(1) << 31;
}

void drain_note(struct step *step, uint8_t sender, const struct heartbeat *page)
{
	struct drain *known = &step->m->peers[sender].drain;

	/* A member without a cluster may hear two. */
	if (!step->m->setup->members[sender].is_node || !membership_has_cluster(step->m) ||
	    is_newer(known->counter, page->pause_counter))
		return;
	if (known->paused != page->paused ||
	    (page->paused && known->counter != page->pause_counter))
		step_persist(step);
	*known = (struct drain){page->sender, page->pause_counter, page->paused};
}

void drain_hear_reminder(struct step *step, uint8_t sender, const struct heartbeat *page)
{
	struct member *m = step->m;
	const struct drain *reminder = &page->reminder;

	if (reminder->member != m->self_id || m->pausing.active ||
	    !is_newer(reminder->counter, m->pause_counter))
		return;
	/* An operator may have paused the new installation before it met the cluster. */
	const bool stays_paused = m->paused && !reminder->paused && !m->is_pause_recalled;

	m->pause_counter = reminder->counter + (stays_paused ? 1 : 0);
	m->paused_write_seq = step_persist(step);
	step_changed(step);
	if (stays_paused || m->paused == reminder->paused)
		return;
	m->paused = m->is_pause_recalled = reminder->paused;
	step_log_limited(step, (struct decision){.kind = m->paused ? DECISION_PAUSE_RECALLED
	                                                           : DECISION_RESUME_RECALLED,
	                                         .peer = sender});
}

void drain_fill_page(const struct member *m, struct heartbeat *page)
{
	const uint8_t count = m->setup->member_count;

	for (uint8_t i = 0; i < count; i++) {
		const struct peer *peer = &m->peers[(m->seq + i) % count];

		if (peer->heard_at.ns == INSTANT_PAST.ns || peer->drain.member == 0 ||
		    !is_newer(peer->drain.counter, peer->pause_counter))
			continue;
		/* The second section header is for the identities, for which page.c keeps room. */
		if (wire_bytes(page) + (size_t)(2 * WIRE_SECTION_BYTES + WIRE_REMINDER_BYTES) <=
		    WIRE_BODY_BYTES)
			page->reminder = peer->drain;
		return;
	}
}
