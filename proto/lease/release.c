/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A promise outlasts a lease by `release`, the time that the owner has to bring the role down. The
 * cluster's release is enough to kill processes and remove addresses. A claim may declare another:
 *   - a longer one, if only a stop command ends one of its resources;
 *   - GATED_RELEASE_MS, if it has only addresses behind a packet gate. The kernel compares each
 *     packet with the lease end, whether any process runs or not, and that time lets a packet that
 *     has just passed leave the host.
 *
 * Why that is safe: the argument of voter.c needs a promise that outlasts the lease and whatever
 * the owner takes after it to fall silent. So the owner takes no longer than it was promised.
 *   - A voter promises for the release that the page declares for the role, and never shortens a
 *     promise for a page that asks for less. It may always promise more: a passive witness and the
 *     owner itself know of no gate, and a voter of an earlier version takes the page's longest.
 *   - A vote counts for no more than its page declared. The claim remembers a lower bound.
 *   - claim.release_limit is what a majority of the votes behind the lease end has promised
 *     (lease.c). The layers of self-fencing get that, not what the role would like to have: if a
 *     stop takes longer, they reset the host.
 *   - A voter that has lost its memory waits for what it may have promised (long_promise.c).
 *
 * A gated lease has less than the layers need, so they keep the cluster's release, and:
 *   - A page declares the gated release only while the gate is in place for all that the claim
 *     covers. A vote for such a page counts only while that is still so.
 *   - A lease that needs such votes is marked, and the mark is kept for the next process. When the
 *     gate falls away, or the next process has another file, that lease ends earlier by what the
 *     release takes in addition. From then on it is like any other.
 *   - No release absorbs a slew that begins while a worker hangs or is replaced, so the gate and
 *     the next process get lease ends that allow for the worst (clock_correction.c).
 *
 * Where less than a release is left, the role is given up at once and others may start it before
 * it is down. That takes a gate that fails: before a reload or an upgrade the owner asks for the
 * whole release, and waits until its leases rest on that.
 */
#include "proto/lease/release.h"

#include "proto/lease/lease.h"

/* --- what a claim declares */

/* Returns whether the claim covers something that the file no longer lists for the role. */
static bool covers_orphans(const struct member *m, uint8_t r)
{
	const struct setup_role *file = &m->setup->roles[r];
	return file->retired || !identities_cover(&file->identities, &m->roles[r].claim.covers);
}

/* The file does not say what the stop of an orphan takes, so an orphan keeps the time it had. */
struct span release_whole(const struct member *m, uint8_t r)
{
	const struct role *role = &m->roles[r];
	struct span wanted = role->release;
	if (role->claim.release_limit.ns > m->timing.release.ns &&
	    role->claim.state >= CLAIM_HOLDING && covers_orphans(m, r))
		wanted = span_longer(wanted, role->claim.release_limit);
	return setup_release(m->setup, m->timing, wanted);
}

/* A voter must store a longer promise before it gives it. As in timing.c, the owner goes back to
 * what it has when half of its lease is over, so that a slow disk does not cost it the role. */
struct span release_declared(const struct member *m, uint8_t r, struct instant now)
{
	const struct claim *claim = &m->roles[r].claim;
	if (claim->state == CLAIM_NONE)
		return (struct span){0};
	if (!m->is_prolonged && gated_is_silenced(m, r))
		return span_ms(GATED_RELEASE_MS);
	struct span release = release_whole(m, r);
	const struct instant soon = instant_plus(now, span_divided(m->granted.lease, 2));
	if (claim->state >= CLAIM_HOLDING && instant_before(claim->lease_end, soon))
		release = span_shorter(release, claim->release_limit);
	return release.ns > m->timing.release.ns ? release : (struct span){0};
}

/* Orders declared releases, among which 0 stands between the gated one and all others. */
static bool is_less(struct span a, struct span b)
{
	if (release_is_gated(a) || release_is_gated(b))
		return !release_is_gated(b);
	return a.ns < b.ns;
}

void release_begin(struct member *m, uint8_t r)
{
	struct claim *claim = &m->roles[r].claim;
	claim->declared = claim->declared_earlier = release_declared(m, r, m->now);
}

void release_sent(struct member *m, uint8_t r, struct span declared)
{
	struct claim *claim = &m->roles[r].claim;
	if (is_less(claim->declared, declared))
		claim->raised_after = m->seq - 1;
	if (is_less(declared, claim->declared_earlier))
		claim->declared_earlier = declared;
	claim->declared = declared;
}

struct span release_of_page(const struct claim *claim, const struct sent *page)
{
	const struct span own =
	    page->seq > claim->raised_after ? claim->declared : claim->declared_earlier;
	return timing_with_release((struct timing){.release = page->release}, own).release;
}

struct span release_promise(struct timing timing, const struct role_report *report)
{
	return timing_promise(timing_with_release(timing, report->release));
}

struct span member_release_needed(const struct member *m, uint8_t role)
{
	return release_whole(m, role);
}

bool member_release_is_promised(const struct member *m, uint8_t role)
{
	return m->roles[role].claim.release_limit.ns >= release_whole(m, role).ns;
}

/* --- the packet gate */

static bool has_only_addresses(const struct member *m, uint8_t r)
{
	return m->setup->roles[r].is_gated && !m->roles[r].claim.grows && !covers_orphans(m, r);
}

bool gated_is_silenced(const struct member *m, uint8_t r)
{
	return (m->gates >> r & 1) != 0 && has_only_addresses(m, r);
}

static struct span silent_after(const struct claim *claim)
{
	return claim->is_gated ? span_ms(GATED_RELEASE_MS) : claim->release_limit;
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
