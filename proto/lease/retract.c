/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An owner that is heard but hears nothing has its votes renewed for one more lease, in vain. As a
 * rule it frees them when its role is down. But its watchdog may reset the host first, and then the
 * takeover would wait for a lease and a promise. So such an owner says when its lease has expired,
 * and voters take back the renewals that it has not heard of. Such a page also neither prolongs
 * a promise nor holds back a candidate, in case the owner hears again before it is reset.
 *
 * Voters cannot simply stop renewing for an owner whose echoes grow old. It may hear the next
 * answer, and then its lease continues by that renewal: every short outage would cost a lease.
 *
 * Why that is safe: an expired lease never comes back (lease.c), so the owner counts no vote that
 * it hears after that page. Of this voter it has counted only pages up to the one that it echoes,
 * which report only renewals made before that one was sent. Their promises stay in force, and the
 * argument of voter.c holds as if the later ones had never been made. Nothing rests on the
 * watchdog.
 *
 * The remaining promises end one promise after the echoed page at the latest, if all were equally
 * long and for one claim of one process. Whenever that changes, all that was promised until then is
 * firm. Corrections of the voter's clock lengthen a promise, or move the time of the echoed page
 * back; they are added for as long as a promise that they concern can last.
 */
#include "proto/lease/retract.h"

#include "proto/lease/long_promise.h"
#include "proto/lease/voter.h"

/* A host is reset by its watchdog, or by the daemon if a role with its own release is late. Any
 * other owner lives to free its votes as soon as the role is down. Until then the renewals keep a
 * successor from starting beside a script that is known to be stopping still. The same holds for a
 * host that outlives `release` although it should have been reset. */
bool retract_is_offered(const struct member *m, uint8_t r, struct instant now)
{
	const struct claim *claim = &m->roles[r].claim;
	const bool is_reset =
	    m->setup->has_watchdog || m->has_watchdog || m->roles[r].release.ns != 0;
	return is_reset && !claim->may_run && claim->state == CLAIM_RELEASING && claim->forced &&
	       instant_reached(now, claim->lease_end);
}

void retract_note_vote(struct role *role, const struct voter *before, const struct bid *bid)
{
	if (before->holder != bid->claimant || before->granted != bid->epoch ||
	    !stamp_continues(bid->by, before->by) || role->last_promise.ns != bid->promise.ns)
		role->firm_until = instant_later(role->firm_until, before->until);
	role->last_promise = bid->promise;
}

static struct span recent_corrections(const struct member *m, struct instant now)
{
	return instant_before(now, m->corrected_until) ? m->corrected : (struct span){0};
}

void retract_note_correction(struct member *m, struct instant now, struct span by)
{
	m->corrected = span_plus(recent_corrections(m, now), by);
	const struct span concerned = span_plus(long_promise_longest(m), m->corrected);
	m->corrected_until = instant_later(m->corrected_until, instant_plus(now, concerned));
}

/* Returns the end of the promises that were made up to the time `last`. */
static struct instant promised_until(const struct step *step, const struct role *role,
                                     struct instant last)
{
	const struct instant end =
	    instant_later(role->firm_until, instant_plus(last, role->last_promise));
	return instant_plus(end, recent_corrections(step->m, step->now));
}

void retract_hear(struct step *step, uint8_t r, uint8_t peer, struct instant echoed)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	struct peer_role_report *heard = &m->peers[peer].roles[r];
	if (!heard->report.expired || echoed.ns == INSTANT_PAST.ns)
		return;
	heard->fresh_until = instant_earlier(heard->fresh_until, step->now);
	const struct instant needed = promised_until(step, role, echoed);
	role->is_retracted |= voter_retract(&role->voter, m->setup->members[peer].id,
	                                    heard->report.claim_epoch, heard->stamp, needed);
}

/*
 * A non-expiring promise gets an end when its holder is heard in a new incarnation. The end is a
 * whole promise later, because a page that is still to come may renew the claim (voter.c). Once the
 * new incarnation has said that it has no claim, it has nothing up, and that wait is needless.
 * Every renewal stays in force: the sender may be a clone, and the original's lease rests on the
 * renewals.
 */
void retract_hear_none(struct step *step, uint8_t r, const struct heartbeat *page)
{
	struct role *role = &step->m->roles[r];
	role->is_retracted |= voter_hear_return(&role->voter, page->sender, page->stamp,
	                                        promised_until(step, role, role->voter.renewed_at));
}

/* The pages do not show when a retracted vote comes free, so a heartbeat is sent at that moment. */
void retract_update(struct step *step, uint8_t r)
{
	struct role *role = &step->m->roles[r];
	if (!role->is_retracted || !step_reached(step, role->voter.until))
		return;
	role->is_retracted = false;
	step_changed(step);
}
