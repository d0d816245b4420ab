/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The table of roles. Those of the setup come first and stay; after them come those that only other
 * members have, so that a member votes for a role that its own file does not name yet while an edit
 * is rolled out.
 *
 * A member that invents roles must not fill the table for others. So each has a share of the places
 * for roles that no other node has. Further roles of a new file get their places when a second node
 * has read it. A place is freed when no node has the role any more and no vote is in force. That
 * forgets what operators decided for the role, so it waits until a place is needed.
 */
#include "proto/lease/role_table.h"

#include <string.h>

#include "proto/lease/voter.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"

enum {
	/* A member's share is a third of the spare entries, so one liar and one edit of the same
	 * size still leave room. */
	SHARES = 3,
	/* A node no longer has a role after this many silent leases, or once its file has
	 * changed. */
	IDLE_LEASES = 10,
	LOG_INTERVAL_MS = 60000,
};

static void clear(struct member *m, uint8_t r, uint64_t id)
{
	memset(&m->roles[r], 0, sizeof m->roles[r]);
	m->roles[r].id = id;
	/* epoch_floor is the one number that remembers the epochs of all forgotten roles. */
	voter_raise_top(&m->roles[r].voter, m->epoch_floor);
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		m->peers[p].roles[r] = (struct peer_role_report){0};
}

/* Returns whether the peer's own file lets it own the role, as of its last report on the role. */
static bool has(const struct member *m, uint8_t peer, uint8_t r)
{
	return m->peers[peer].roles[r].known && m->peers[peer].roles[r].report.is_candidate;
}

static bool another_has(const struct member *m, uint8_t peer, uint8_t r)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p != peer && has(m, p, r))
			return true;
	return false;
}

/* Returns whether only `peer` has the role. After a restart, a vote for the peer shows this before
 * any peer has been heard. */
static bool is_only_of(const struct member *m, uint8_t r, uint8_t peer)
{
	return !another_has(m, peer, r) &&
	       (has(m, peer, r) || m->roles[r].voter.holder == m->setup->members[peer].id);
}

static uint8_t share(const struct member *m)
{
	return (uint8_t)((ROLES_MAX - m->setup->role_count + SHARES - 1) / SHARES);
}

static bool has_its_share(const struct member *m, uint8_t peer)
{
	uint8_t count = 0;
	for (uint8_t r = m->setup->role_count; r < m->role_count; r++)
		count = (uint8_t)(count + is_only_of(m, r, peer));
	return count >= share(m);
}

static bool is_idle(const struct member *m, uint8_t r, struct instant now)
{
	const struct span long_ago = span_times(m->timing.lease, IDLE_LEASES);
	if (!voter_is_free(&m->roles[r].voter, now))
		return false;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (has(m, p, r) &&
		    instant_before(now, instant_plus(m->peers[p].roles[r].at, long_ago)))
			return false;
	return true;
}

/* Reuses an idle entry for role `id`. Unless `of` is NO_MEMBER, only an entry that belongs to that
 * peer alone is reused. */
static uint8_t reuse(struct step *step, uint64_t id, uint8_t of)
{
	struct member *m = step->m;
	for (uint8_t r = m->setup->role_count; r < m->role_count; r++) {
		if (!is_idle(m, r, step->now) || (of != NO_MEMBER && !is_only_of(m, r, of)))
			continue;
		if (m->roles[r].voter.seen > m->epoch_floor)
			m->epoch_floor = m->roles[r].voter.seen;
		clear(m, r, id);
		return r;
	}
	return ROLES_MAX;
}

static uint8_t append(struct member *m, uint64_t id)
{
	if (m->role_count == ROLES_MAX)
		return ROLES_MAX;
	clear(m, m->role_count, id);
	return m->role_count++;
}

static void log_decision(struct step *step, uint8_t sender)
{
	struct peer *peer = &step->m->peers[sender];
	if (instant_before(step->now, peer->crowds_until))
		return;
	peer->crowds_until = instant_plus(step->now, span_ms(LOG_INTERVAL_MS));
	step_log(step, (struct decision){.kind = DECISION_TOO_MANY_ROLES,
	                                 .peer = sender,
	                                 .count = share(step->m)});
}

/* Makes a table entry for a role that has none. A role that other members only remember gets an
 * entry only while there are free ones. */
static uint8_t make_place(struct step *step, uint8_t sender, const struct role_report *report)
{
	struct member *m = step->m;
	uint8_t made = ROLES_MAX;
	if (report->claim == CLAIM_NONE && report->record.epoch == 0)
		return ROLES_MAX;
	if (!report->is_candidate)
		return append(m, report->role);
	if (has_its_share(m, sender)) {
		made = reuse(step, report->role, sender);
		if (made == ROLES_MAX)
			log_decision(step, sender);
		return made;
	}
	made = append(m, report->role);
	return made < ROLES_MAX ? made : reuse(step, report->role, NO_MEMBER);
}

uint8_t role_table_place(struct step *step, uint8_t sender, const struct role_report *report)
{
	const struct member *m = step->m;
	const uint8_t r = roles_find(m, report->role);
	if (r >= m->role_count)
		return make_place(step, sender, report);
	/* The share also applies to existing entries. Otherwise a peer could keep alive the roles
	 * that it invented before this member restarted. */
	if (r >= m->setup->role_count && report->is_candidate && !is_only_of(m, r, sender) &&
	    !another_has(m, sender, r) && has_its_share(m, sender))
		return ROLES_MAX;
	return r;
}
