/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A promise outlasts a lease by `release`, the time that the owner has to bring the role down.
 * Addresses behind a packet gate need none: the kernel compares each packet with the lease end,
 * whether any process runs or not. The pages of such a claim say `gated`, and a voter promises for
 * the lease and GATED_RELEASE_MS, which lets a packet that has just passed leave the host. The
 * addresses are still removed within `release`, so guard, watchdog and escalation keep their times.
 *
 * Why that is safe: the argument of voter.c needs a promise that outlasts the lease and whatever
 * the owner takes after it to fall silent.
 *   - A page says `gated` only while the gate is in place for all that the claim covers.
 *   - A vote for such a page counts only while that is still so (lease.c). Any page up to the last
 *     that said it is taken for one, which can only lose a vote.
 *   - A lease that needs such votes is marked, and the mark is kept for the next process. When the
 *     gate falls away, or the next process has another file, that lease ends earlier by what the
 *     release takes in addition. From then on it is like any other, and only votes for the whole
 *     release renew it.
 *   - No release absorbs a slew that begins while a worker hangs or is replaced, so the gate and
 *     the next process get lease ends that allow for the worst (clock_correction.c).
 *   - A voter may always promise more. A passive witness and the owner
 *     itself do; so does one that has lost its memory, for disks know of the whole release. A
 *     promise is never shortened by a page that asks for less.
 *
 * Where less than a release is left, the role is given up at once and others may start it before
 * it is down. That takes a gate that fails: before a reload or an upgrade the owner asks for the
 * whole release, and waits until its leases rest on that.
 */
#include "proto/lease/release.h"

#include "proto/lease/lease.h"

static bool has_only_addresses(const struct member *m, uint8_t r)
{
	const struct setup_role *file = &m->setup->roles[r];
	const struct claim *claim = &m->roles[r].claim;
	return file->is_gated && !file->retired && !claim->grows &&
	       identities_cover(&file->identities, &claim->covers);
}

bool gated_is_silenced(const struct member *m, uint8_t r)
{
	return (m->gates >> r & 1) != 0 && has_only_addresses(m, r);
}

bool gated_is_declared(const struct member *m, uint8_t r)
{
	return m->roles[r].claim.state != CLAIM_NONE && !m->is_prolonged && gated_is_silenced(m, r);
}

struct span gated_promise(struct timing timing, const struct role_report *report)
{
	return timing_promise(report->gated ? timing_gated(timing) : timing);
}

static struct span silent_after(const struct claim *claim)
{
	const struct timing whole = {.release = claim->release_limit};
	return claim->is_gated ? timing_gated(whole).release : whole.release;
}

static void fall_back(struct claim *claim)
{
	const struct instant silent_by = instant_plus(claim->lease_end, silent_after(claim));
	lease_shorten(claim, instant_minus(silent_by, claim->release_limit));
	claim->is_gated = false;
}

void gated_hear(struct member *m, uint64_t roles)
{
	m->gates = roles;
	for (uint8_t r = 0; r < m->setup->role_count; r++)
		if (m->roles[r].claim.is_gated && !gated_is_silenced(m, r))
			fall_back(&m->roles[r].claim);
}

/* The gate outlives the process: EVENT_GATES comes before the first page. */
void gated_resume(struct member *m, uint8_t r, bool is_gated)
{
	m->roles[r].claim.is_gated = is_gated;
	if (is_gated && !has_only_addresses(m, r))
		fall_back(&m->roles[r].claim);
}

struct span member_silent_after(const struct member *m, uint8_t role)
{
	return silent_after(&m->roles[role].claim);
}

void gated_sent(struct member *m, uint8_t r)
{
	m->roles[r].claim.gated_seq = m->seq;
}
