/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Two nodes that request votes at the same time may split them, and a voter grants an epoch only
 * once. So one gives way as soon as it hears of the other, and the other then asks again at the
 * next epoch: that costs two round trips. If both give way, or neither, because they do not know
 * the same of each other, they try again after a random delay. Safety rests on the voters alone.
 */
#include "proto/contest.h"

#include <stddef.h>

#include "proto/rank.h"

/* What another node of the role says of it now; NULL: nothing. */
static const struct role_report *report_of(const struct step *step, uint8_t r, uint8_t p)
{
	const struct peer_role_report *heard = &step->m->peers[p].roles[r];
	if (p == step->m->setup->self || !heard->known || !heard->report.is_candidate ||
	    !instant_before(step->now, heard->fresh_until))
		return NULL;
	return &heard->report;
}

/* Where their definitions of the role differ, each of two nodes ranks itself first. Then the
 * digests decide, which both know. */
static bool goes_first(const struct step *step, uint8_t r, uint8_t p)
{
	const struct member *m = step->m;
	const struct standing its = rank_standing(m, r, p, step->now);
	const struct standing own = rank_standing(m, r, m->setup->self, step->now);
	if (its.has_other_voters)
		return false;
	if (its.mismatch && rank_is_ready(its) == rank_is_ready(own))
		return m->peers[p].roles[r].report.definition < m->setup->roles[r].definition;
	return rank_is_better(m, r, p, m->setup->self, step->now);
}

bool contest_is_lost(const struct step *step, uint8_t r)
{
	for (uint8_t p = 0; p < step->m->setup->member_count; p++) {
		const struct role_report *report = report_of(step, r, p);
		if (report != NULL && (report->claim == CLAIM_HOLDING ||
		                       (report->claim == CLAIM_SEEKING && goes_first(step, r, p))))
			return true;
	}
	return false;
}

/* Once in an attempt, or a liar could keep this member from ever waiting for its votes. */
bool contest_has_spent_epoch(const struct step *step, uint8_t r)
{
	if (step->m->roles[r].claim.is_repeated)
		return false;
	for (uint8_t p = 0; p < step->m->setup->member_count; p++) {
		const struct role_report *report = report_of(step, r, p);
		if (report != NULL && report->claim == CLAIM_NONE &&
		    report->claim_epoch >= step->m->roles[r].claim.epoch)
			return true;
	}
	return false;
}
