/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Corrects leases and promises for a clock that a time daemon slews, and (second half) for one that
 * stopped with its virtual machine.
 *
 * The lease clock counts suspend, and is slewed: a daemon that corrects the time of day lets it run
 * up to a tenth slow or fast, far beyond the drift that promises allow for. The oscillator of the
 * host is not slewed. By how much the lease clock is behind it comes with every event, so what was
 * lost or gained is known afterwards, exactly, and is put right before anything is decided:
 *
 * - Lost: what the clock measured lasted longer than it says. So what this member sent counts as
 *   sent that much earlier, and its leases and the freshness of others end that much earlier. Its
 *   promises lasted longer, too, which is harmless.
 * - Gained: what the clock measured was shorter than it says. So what this member promised ends
 * that much later. Its leases ended early, which is harmless.
 *
 * With both, leases and promises are measured by oscillators, as their drift is what promises allow
 * for. What is left is what the clock loses between two events, at most a heartbeat. What acts at
 * a lease end without this member (the guard, the packet gate) reads a lease end that is earlier
 * by the rate of the moment: see slew_expected.
 *
 * A slew that begins while no step is made is not known in time. The release mostly absorbs that;
 * a gated claim (release.c) has none, so all that has to hold for it without a further step allows
 * for the worst slew: the lease end that others read, and what is kept for the next process.
 */
#include "proto/lease/clock_correction.h"
#include "proto/lease/lease.h"
#include "proto/lease/retract.h"
#include "proto/lease/voter.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"
#include "proto/wire/sent.h"

enum {
	/* An error below a lease divided by this is not corrected: the reading is not that
	 * exact. */
	HEEDED = 1000,
	/* The slew rate is measured over a heartbeat, but over at least this time. */
	WINDOW_MS = 250,
	/* Slew in this many windows in a row is real, and not a measurement error. */
	WINDOWS_BEFORE_LOG = 4,
	MILLION = 1000000,
	BOUND_PPM = DRIFT_PER_MILLE * 1000,
	/* No kernel slews faster than this, so a higher reading is ignored. */
	RATE_MAX_PPM = 200000,
	/* No kernel lets a clock lose or gain more than the elapsed time divided by this. */
	WORST = 10,
};

static void count_lost(struct member *m, struct span lost)
{
	retract_note_correction(m, m->now, lost);
	sent_count_as_earlier(&m->sent, lost);
	for (uint8_t r = 0; r < m->role_count; r++)
		lease_shorten(&m->roles[r].claim,
		              instant_shift(m->roles[r].claim.lease_end, -lost.ns));
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		struct peer *peer = &m->peers[p];

		peer->fresh_until = instant_shift(peer->fresh_until, -lost.ns);
		for (uint8_t r = 0; r < m->role_count; r++)
			peer->roles[r].fresh_until =
			    instant_shift(peer->roles[r].fresh_until, -lost.ns);
		/* Otherwise the lost time would be mistaken for a pause of the clock. */
		peer->lag.least.ns -= lost.ns;
		peer->lag.least_now.ns -= lost.ns;
	}
}

/* The promises of the passive witness are timed on this clock, too. */
static void passive_count_gained(struct member *m, struct span gained)
{
	const uint8_t w = setup_passive(m->setup);
	if (w == NO_MEMBER)
		return;
	m->passive.older_since = instant_shift(m->passive.older_since, gained.ns);
	for (uint8_t r = 0; r < m->role_count; r++) {
		struct peer_role_report *heard = &m->peers[w].roles[r];
		m->passive.missing_since[r] = instant_shift(m->passive.missing_since[r], gained.ns);
		heard->same_since = instant_shift(heard->same_since, gained.ns);
		heard->vote_free_at = instant_shift(heard->vote_free_at, gained.ns);
	}
}

static void count_gained(struct member *m, struct span gained)
{
	for (uint8_t r = 0; r < m->role_count; r++)
		voter_prolong(&m->roles[r].voter, gained);
	retract_note_correction(m, m->now, gained);
	passive_count_gained(m, gained);
	if (m->membership.is_informed)
		m->membership.settles_at = instant_shift(m->membership.settles_at, gained.ns);
	/* An abstention that was over at the previous step is not revived. */
	if (m->abstaining)
		m->abstain_until = instant_shift(m->abstain_until, gained.ns);
	m->long_promises.forgotten_since =
	    instant_shift(m->long_promises.forgotten_since, gained.ns);
}

static void log_slew(struct step *step, struct slew *slew)
{
	const int64_t off = slew->ppm < 0 ? -slew->ppm : slew->ppm;
	const bool is_beyond = off > (slew->is_logged ? BOUND_PPM / 2 : BOUND_PPM);

	slew->windows = is_beyond == slew->is_logged ? 0 : slew->windows + 1;
	if (slew->windows < WINDOWS_BEFORE_LOG)
		return;
	slew->windows = 0;
	slew->is_logged = is_beyond;
	step_log(step, (struct decision){.kind = is_beyond ? DECISION_CLOCK_SLEWED
	                                                   : DECISION_CLOCK_STEADY,
	                                 .peer = NO_MEMBER,
	                                 .detail = slew->ppm < 0,
	                                 .count = (uint32_t)off});
}

static void measure(struct step *step, struct slew *slew, struct span behind)
{
	const struct span heartbeat = step->m->timing.heartbeat;
	const struct span elapsed = instant_since(step->now, slew->marked_at);
	const int64_t lost = behind.ns - slew->marked.ns;

	if (elapsed.ns < heartbeat.ns || elapsed.ns < span_ms(WINDOW_MS).ns)
		return;
	slew->ppm = lost / (elapsed.ns / MILLION);
	if (slew->ppm > RATE_MAX_PPM || slew->ppm < -RATE_MAX_PPM)
		slew->ppm = 0;
	slew->marked = behind;
	slew->marked_at = step->now;
	log_slew(step, slew);
}

/* A promise is as short as the lease of its holder, whose file may have a faster timing. */
static bool is_gain_heeded(const struct member *m, struct span gained)
{
	struct span lease = m->timing.lease;

	if (gained.ns == 0)
		return false;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (m->peers[p].timing.lease.ns > 0 && m->peers[p].timing.lease.ns < lease.ns)
			lease = m->peers[p].timing.lease;
	return gained.ns >= lease.ns / HEEDED;
}

void slew_update(struct step *step, struct span behind)
{
	struct slew *slew = &step->m->slew;
	const struct span heeded = span_divided(step->m->timing.lease, HEEDED);

	if (!slew->known) {
		*slew = (struct slew){.known = true,
		                      .least = behind,
		                      .most = behind,
		                      .marked = behind,
		                      .marked_at = step->now};
		return;
	}
	measure(step, slew, behind);
	if (behind.ns < slew->least.ns)
		slew->least = behind;
	if (behind.ns > slew->most.ns)
		slew->most = behind;
	if (behind.ns - slew->least.ns >= heeded.ns) {
		count_lost(step->m, (struct span){behind.ns - slew->least.ns});
		slew->least = behind;
	}
	if (is_gain_heeded(step->m, (struct span){slew->most.ns - behind.ns})) {
		count_gained(step->m, (struct span){slew->most.ns - behind.ns});
		slew->most = behind;
	}
}

struct instant slew_expected(const struct member *m, const struct claim *claim)
{
	const struct instant end = claim->lease_end;
	const int64_t left = end.ns - m->now.ns;

	if (left <= 0 || end.ns == INSTANT_NEVER.ns)
		return end;
	if (claim->is_gated)
		return (struct instant){end.ns - left / WORST};
	if (m->slew.ppm <= 0)
		return end;
	const int64_t lasts = left + claim->release_limit.ns;
	return (struct instant){end.ns - lasts / MILLION * m->slew.ppm};
}

struct instant slew_kept_lease(const struct member *m, const struct claim *claim)
{
	return claim->is_gated ? slew_expected(m, claim) : claim->lease_end;
}

struct instant slew_kept_promise(const struct member *m, uint8_t r)
{
	const struct voter *voter = &m->roles[r].voter;

	if (voter->holder == 0 || instant_reached(m->now, voter->until))
		return voter->until;
	const uint8_t holder = member_index(m, voter->holder);
	if (holder == NO_MEMBER || !release_is_gated(m->peers[holder].roles[r].report.release))
		return voter->until;
	return instant_plus(voter->until,
	                    span_divided(instant_since(voter->until, voter->renewed_at), WORST));
}

void slew_end_leases(struct step *step)
{
	for (uint8_t r = 0; r < step->m->role_count; r++) {
		struct claim *claim = &step->m->roles[r].claim;
		const struct instant published = slew_expected(step->m, claim);
		if (claim->state == CLAIM_HOLDING && instant_reached(step->now, published))
			lease_shorten(claim, published);
	}
}

void slew_wake(struct step *step)
{
	for (uint8_t r = 0; r < step->m->role_count; r++) {
		const struct claim *claim = &step->m->roles[r].claim;
		if (claim->state == CLAIM_HOLDING)
			step_reached(step, slew_expected(step->m, claim));
	}
}

/*
 * Detects from the other members' clocks, which every page carries, that this member's clock has
 * stopped, as it does when a hypervisor pauses the machine.
 *
 * The difference between a page's local arrival time and its sender's timestamp is the same for all
 * pages of a sender, except for transit time and drift. A delay makes the difference larger, never
 * smaller. So the minimum over a window belongs to the least delayed page, and a page far below the
 * minimum can only mean that the local clock missed that much time. The estimate may be too high by
 * the transit time of the window's quickest page, and by the drift over two windows, which is a
 * twelfth of a lease. Because a single clock may jump, a pause is believed only if a majority of
 * the reachable members show it, and only if it exceeds half a lease. Only a fresh page begins a
 * window: one with nothing but pages that have waited in a queue would make the next prompt page
 * look like a pause.
 *
 * Intervals on the local clock were then longer than measured. Promises given to others last longer
 * too, which is harmless. Promises made to this member do not: so every page that it sent counts as
 * sent that much earlier, and every lease, and the freshness of every peer, ends that much earlier.
 * Until enough pages are read, this member believes what was true before its pause; the first page
 * of an owner at a later epoch ends a lease by itself (claim.c).
 */

enum {
	/* The window, in leases, over which the minimum clock difference is taken. */
	WHILE_LEASES = 2,
	/* Pages that were queued during a pause are read one by one, and each reveals more of the
	 * pause. Beyond half a lease, further missed time counts once it reaches a lease divided by
	 * this. */
	FURTHER = 16,
};

void clock_pause_hear(struct step *step, uint8_t sender, const struct heartbeat *page)
{
	const struct member *m = step->m;
	struct lag *lag = &step->m->peers[sender].lag;
	struct span window = span_times(m->timing.lease, WHILE_LEASES);
	struct span behind = instant_since(step->now, page->clock);
	struct span elapsed = instant_since(step->now, lag->since);
	const bool is_fresh = instant_before(step->now, m->peers[sender].fresh_until);
	const bool is_outdated =
	    lag->incarnation != page->stamp.incarnation || elapsed.ns > 2 * window.ns;
	if (!page->has_clock || (is_outdated && !is_fresh))
		return;
	if (is_outdated) {
		*lag = (struct lag){.incarnation = page->stamp.incarnation,
		                    .since = step->now,
		                    .missed_at = INSTANT_PAST,
		                    .least_now = behind};
		return;
	}
	if (is_fresh && elapsed.ns >= window.ns) {
		lag->has_least = true;
		lag->least = lag->least_now;
		lag->least_now = behind;
		lag->since = step->now;
	} else if (behind.ns < lag->least_now.ns) {
		lag->least_now = behind;
	}
	struct span missed = {lag->least.ns - behind.ns};
	if (!lag->has_least || missed.ns <= m->timing.lease.ns / FURTHER)
		return;
	lag->missed = missed;
	lag->missed_at = step->now;
}

/* Returns the time that the local clock missed according to a majority of the reachable members, or
 * 0. */
static struct span missed_by_majority(const struct step *step)
{
	const struct member *m = step->m;
	unsigned reachable = 0, agree = 0;
	struct span least = {INT64_MAX};
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct lag *lag = &m->peers[p].lag;
		if (p == m->setup->self || !peer_is_fresh(m, p, step->now))
			continue;
		reachable++;
		if (!instant_before(step->now, instant_plus(lag->missed_at, m->timing.lease)))
			continue;
		agree++;
		if (lag->missed.ns < least.ns)
			least = lag->missed;
	}
	return agree * 2 > reachable ? least : (struct span){0};
}

static void go_on_without(struct member *m, struct span missed)
{
	retract_note_correction(m, m->now, missed);
	sent_count_as_earlier(&m->sent, missed);
	for (uint8_t r = 0; r < m->setup->role_count; r++)
		lease_shorten(&m->roles[r].claim,
		              instant_shift(m->roles[r].claim.lease_end, -missed.ns));
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		struct peer *peer = &m->peers[p];
		peer->fresh_until = instant_shift(peer->fresh_until, -missed.ns);
		peer->requests_fresh_until = INSTANT_PAST;
		for (uint8_t r = 0; r < m->role_count; r++)
			peer->roles[r].fresh_until =
			    instant_shift(peer->roles[r].fresh_until, -missed.ns);
		/* This member's report of a power-off would now be dated too late. */
		peer->fencing.reported_until = INSTANT_PAST;
		peer->lag.least.ns -= missed.ns;
		peer->lag.missed_at = INSTANT_PAST;
	}
}

/* Logs a pause of the clock once, when its measured length has stopped growing. */
static void log_pause(struct step *step)
{
	struct member *m = step->m;
	if (m->stood.ns == 0 || !step_reached(step, instant_plus(m->stood_at, m->timing.heartbeat)))
		return;
	step_log(step, (struct decision){
			   .kind = DECISION_CLOCK_STOOD, .peer = NO_MEMBER, .span = m->stood});
	step->out->hints.was_paused = true;
	m->stood = (struct span){0};
}

void clock_pause_update(struct step *step)
{
	struct member *m = step->m;
	struct span missed = missed_by_majority(step);
	struct span enough = span_divided(m->timing.lease, m->stood.ns > 0 ? FURTHER : 2);
	if (missed.ns > enough.ns) {
		go_on_without(m, missed);
		m->stood = span_plus(m->stood, missed);
		m->stood_at = m->reconfirm_since = step->now;
		step_changed(step);
	}
	log_pause(step);
}

/* Detects a gap in which this process did not run, after which its knowledge may be outdated. */
void clock_notice_gap(struct step *step)
{
	struct member *m = step->m;
	struct span gap = instant_since(step->now, instant_later(m->now, m->wake));
	step->out->hints.late = gap;
	if (gap.ns <= m->timing.lease.ns / 2)
		return;
	step->out->hints.was_paused = true;
	m->reconfirm_since = step->now;
	step_log(step,
	         (struct decision){.kind = DECISION_PAUSE_NOTICED, .peer = NO_MEMBER, .span = gap});
}
