/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A voter refuses a page that asks for a longer promise than its disk knows of, until that is
 * written. So an owner whose file has a longer timing now, or who wants its leases to outlast the
 * change of its program, could lose a short lease to slow disks. It asks for the longer promise
 * while the present lease has time, and for no more than the voters have granted before when half
 * of that is over. Each vote counts for what its own page declared (lease.c), so the choice affects
 * availability, not safety.
 */
#include "proto/lease/timing.h"

static bool has_lease(const struct claim *claim, struct instant now)
{
	return (claim->state == CLAIM_HOLDING || claim->state == CLAIM_RELEASING) &&
	       instant_before(now, claim->lease_end);
}

/* Returns whether timing `a` needs a longer promise than `b`; a promise grows with this sum. */
static bool is_longer(struct timing a, struct timing b)
{
	return a.lease.ns + a.release.ns > b.lease.ns + b.release.ns;
}

struct timing declared_timing(const struct member *m, struct instant now)
{
	struct instant soon = instant_plus(now, span_divided(m->granted.lease, 2));
	for (uint8_t r = 0; r < m->setup->role_count && is_longer(m->timing, m->granted); r++) {
		const struct claim *claim = &m->roles[r].claim;
		if (has_lease(claim, now) && instant_before(claim->lease_end, soon))
			return m->granted;
	}
	return m->timing;
}

struct timing declared_to_self(const struct member *m)
{
	bool is_stored = timing_promise(m->timing).ns <= m->longest_on_disk.ns;
	return is_stored || !is_longer(m->timing, m->granted) ? m->timing : m->granted;
}

/* Returns whether the lease can rest only on pages that declared the current timing. */
static bool rests_on_timing(const struct member *m, const struct claim *claim, struct instant now)
{
	struct instant before = instant_plus(now, m->granted.lease);
	return claim->release_limit.ns >= m->timing.release.ns &&
	       (m->timing.lease.ns <= m->granted.lease.ns ||
	        instant_before(before, claim->lease_end));
}

void declared_update(struct step *step)
{
	struct member *m = step->m;
	for (uint8_t r = 0; r < m->setup->role_count && is_longer(m->timing, m->granted); r++) {
		const struct claim *claim = &m->roles[r].claim;
		if (has_lease(claim, step->now) && !rests_on_timing(m, claim, step->now))
			return;
	}
	m->granted = m->timing;
}

void member_set_timing(struct member *m, struct timing timing)
{
	m->timing = timing;
	m->is_prolonged = false;
}

void member_prolong(struct member *m, struct span lease)
{
	if (m->timing.lease.ns < lease.ns)
		m->timing.lease = lease;
	m->is_prolonged = m->changed = true;
}

bool member_may_be_replaced(const struct member *m, struct instant now)
{
	struct instant enough = instant_plus(now, span_divided(m->timing.lease, 2));
	/* If the process is replaced during a write, nothing is renewed until the write has ended.
	 * The next process would also wait for its own first write: see member_use_reserve. */
	const bool is_writing = m->persisted < m->write_seq;
	for (uint8_t r = 0; r < m->setup->role_count; r++) {
		const struct role *role = &m->roles[r];
		bool is_short = instant_before(role->claim.lease_end, enough);
		/* A start that failed during maintenance is over, and may need a new file. */
		bool starts = role->phase == PHASE_STARTING && !role->claim.policy.failure_due;
		bool moves = starts || role->phase == PHASE_STOPPING || role->restart.active;
		if (has_lease(&role->claim, now) &&
		    (is_short || is_writing || moves || role->claim.is_gated))
			return false;
		/* The next process would restart the stop commands and miss the release. */
		if (role->claim.state == CLAIM_RELEASING &&
		    role->claim.release_limit.ns > m->timing.release.ns &&
		    instant_before(
			now, instant_plus(role->claim.lease_end, role->claim.release_limit)) &&
		    !has_lease(&role->claim, now))
			return false;
		/* The next process would seek again, and the prolonged promises that this one was
		 * given would block the role until they expire (voter.c). */
		if (role->claim.state == CLAIM_SEEKING)
			return false;
	}
	return true;
}
