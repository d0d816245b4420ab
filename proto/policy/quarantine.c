/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A node that keeps dropping out of the cluster costs an outage each time it owns a role. From its
 * third return on it is in quarantine, twice as long each time. That only lowers its rank: it
 * votes, keeps what it owns, and acquires at once what no other node can. Safety does not depend on
 * any of this.
 *
 * A node that crashes cannot count for itself, so the others do. Nodes that disagree about ranks
 * lose time in an election, so every member repeats the newest count in its heartbeats. That also
 * carries it over restarts: nothing is stored.
 */
#include "proto/policy/quarantine.h"

#include "proto/base/backoff.h"
#include "proto/base/rate_limit.h"
#include "proto/state/disarm.h"
#include "proto/state/peers.h"
#include "proto/wire/wire.h"

enum {
	/* The number of dropouts that begins a quarantine. A fault and its repair are two dropouts;
	 * three are a pattern. */
	THRESHOLD = 3,
	FIRST_MS = 30 * 1000,
	LONGEST_MS = 30 * 60 * 1000,
	/* Dropouts are forgotten after this time without another. */
	REMEMBERED_MS = 60 * 60 * 1000,
	/* Dropouts are reported for a shorter time than they are remembered, so that a report does
	 * not remind a member that has just forgotten them. */
	REPORTED_MS = REMEMBERED_MS - 60 * 1000,
	/* The most log lines about one node in a burst, whatever a member with a stolen key
	 * reports. */
	LINES_BURST = 8,
};

struct span quarantine_left(const struct member *m, uint8_t node, struct instant now)
{
	const struct dropouts *dropouts = &m->peers[node].dropouts;
	if (dropouts->count < THRESHOLD)
		return (struct span){0};
	const struct span length =
	    backoff(span_ms(FIRST_MS), span_ms(LONGEST_MS), dropouts->count - (unsigned)THRESHOLD);
	const struct instant end = instant_plus(dropouts->at, length);
	return instant_since(instant_later(end, now), now);
}

static void adopt(struct step *step, uint8_t node, const struct dropout_report *report)
{
	struct member *m = step->m;
	struct dropouts *dropouts = &m->peers[node].dropouts;
	const bool was_on = quarantine_left(m, node, step->now).ns > 0;
	dropouts->counter = report->counter;
	dropouts->count = report->count;
	dropouts->at = instant_minus(step->now, span_ms(report->ago_ms));
	dropouts->presence = PRESENCE_UNKNOWN; /* the node's return is not counted a second time */
	m->next_dropouts = node;
	const struct span left = quarantine_left(m, node, step->now);
	if ((left.ns == 0 && !was_on) ||
	    !rate_limit_take(&dropouts->log_full_at, step->now, span_ms(FIRST_MS), LINES_BURST))
		return;
	step_changed(step);
	step_log(step, (struct decision){.kind = left.ns > 0 ? DECISION_QUARANTINED
	                                                     : DECISION_QUARANTINE_CLEARED,
	                                 .peer = node,
	                                 .count = dropouts->count,
	                                 .span = left});
}

static void set_count(struct step *step, uint8_t node, uint8_t count)
{
	const uint32_t counter = step->m->peers[node].dropouts.counter + 1;
	adopt(step, node,
	      &(struct dropout_report){.counter = counter == 0 ? 1 : counter, .count = count});
}

bool quarantine_clear(struct step *step)
{
	const uint8_t self = step->m->setup->self;
	const bool was_on = quarantine_left(step->m, self, step->now).ns > 0;
	if (step->m->peers[self].dropouts.count > 0)
		set_count(step, self, 0);
	return was_on;
}

/* Returns true if the report is newer than the known dropouts. The counter wraps around (RFC 1982),
 * so that it cannot be used up. */
static bool is_newer(const struct dropout_report *report, const struct dropouts *than)
{
	if (report->counter == than->counter)
		return report->count < than->count;
	return than->counter == 0 || report->counter - than->counter < UINT32_C(1) << 31;
}

void quarantine_hear(struct step *step, uint8_t sender, const struct heartbeat *page)
{
	struct member *m = step->m;
	const struct dropout_report *report = &page->dropouts;
	if (report->counter == 0 || report->ago_ms >= REPORTED_MS ||
	    !stamp_equal(page->stamp, m->peers[sender].heard) ||
	    !peer_is_fresh(m, sender, step->now))
		return;
	const uint8_t node = member_index(m, report->member);
	if (node == NO_MEMBER || !m->setup->members[node].is_node)
		return;
	struct dropouts *known = &m->peers[node].dropouts;
	if (is_newer(report, known))
		adopt(step, node, report);
	/* The fastest clock ends the quarantine for all members. */
	else if (report->counter == known->counter)
		known->at =
		    instant_earlier(known->at, instant_minus(step->now, span_ms(report->ago_ms)));
}

void quarantine_fill_page(struct member *m, struct instant now, struct heartbeat *page)
{
	for (uint8_t i = 0; i < m->setup->member_count; i++) {
		const uint8_t node = (uint8_t)((m->next_dropouts + i) % m->setup->member_count);
		const struct dropouts *dropouts = &m->peers[node].dropouts;
		const int64_t ago_ms = instant_since(now, dropouts->at).ns / 1000000;
		if (dropouts->counter == 0 || ago_ms >= REPORTED_MS)
			continue;
		/* The second section header is for the identities, for which page.c keeps room. */
		if (wire_bytes(page) + 2 * WIRE_SECTION_BYTES + WIRE_DROPOUTS_BYTES >
		    WIRE_BODY_BYTES)
			return;
		page->dropouts = (struct dropout_report){.member = m->setup->members[node].id,
		                                         .counter = dropouts->counter,
		                                         .count = dropouts->count,
		                                         .ago_ms = (uint32_t)ago_ms};
		m->next_dropouts = (uint8_t)(node + 1);
		return;
	}
}

/* Returns true if a majority of the voters has lost contact with `node`. Of two members with a bad
 * link between them, neither knows which is at fault. A passive witness does not report whom it
 * hears. */
static bool is_missed_by_majority(const struct member *m, uint8_t node, struct instant now)
{
	uint8_t votes = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (peer_counts(m, p, now) && !m->setup->members[p].is_passive &&
		    (p == m->setup->self || m->peers[p].hears[node] == 0 ||
		     m->peers[node].hears[p] == 0))
			votes++;
	return votes >= quorum_of(m->voters.count);
}

/* Returns true if the peer's absence is not a dropout: the fault may be here or everywhere, or an
 * operator is working on the node or the network. */
static bool is_excused(const struct member *m, const struct peer *peer, struct instant now)
{
	return !m->quorum_seen || peer->leaving || peer->paused || disarm_is_on(m, now);
}

static bool has_dropped_out(const struct peer *peer)
{
	const struct dropouts *dropouts = &peer->dropouts;
	const bool has_restarted = dropouts->incarnation != peer->heard.incarnation;
	return dropouts->presence == PRESENCE_MISSED ||
	       (dropouts->presence == PRESENCE_UNHEARD && has_restarted);
}

static void observe(struct step *step, uint8_t node)
{
	struct member *m = step->m;
	const struct peer *peer = &m->peers[node];
	struct dropouts *dropouts = &m->peers[node].dropouts;
	if (is_excused(m, peer, step->now)) {
		dropouts->presence = PRESENCE_UNKNOWN;
	} else if (peer_is_fresh(m, node, step->now)) {
		if (has_dropped_out(peer))
			set_count(step, node,
			          (uint8_t)(dropouts->count + (dropouts->count < UINT8_MAX)));
		dropouts->presence = PRESENCE_HERE;
		dropouts->incarnation = peer->heard.incarnation;
	} else if (dropouts->presence == PRESENCE_HERE || dropouts->presence == PRESENCE_UNHEARD) {
		dropouts->presence =
		    is_missed_by_majority(m, node, step->now) ? PRESENCE_MISSED : PRESENCE_UNHEARD;
	}
}

/* No timer is set for dropouts that expire, because the next heartbeat wakes the member anyway. */
void quarantine_update(struct step *step)
{
	struct member *m = step->m;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		struct dropouts *dropouts = &m->peers[p].dropouts;
		if (instant_reached(step->now, instant_plus(dropouts->at, span_ms(REMEMBERED_MS))))
			dropouts->counter = dropouts->count = 0;
		if (p != m->setup->self && m->setup->members[p].is_node)
			observe(step, p);
	}
}
