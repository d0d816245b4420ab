/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the passive witness answered, as the newest page of a peer. See passive.c.
 */
#include "proto/witness/passive.h"

#include <stddef.h>

#include "proto/lease/epochs.h"
#include "proto/lease/lease.h"
#include "proto/lease/peer_limits.h"
#include "proto/lease/record.h"
#include "proto/lease/relearn.h"
#include "proto/lease/roles.h"
#include "proto/lease/voter.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"

/* Some hundred new starts of the witness: see passive_write.c. */
static const uint64_t VERSIONS_MAX = UINT64_C(1) << 40;

static const struct witness_vote *find(const struct witness_votes *votes, uint64_t role)
{
	for (uint8_t i = 0; i < votes->count; i++)
		if (votes->votes[i].role == role)
			return &votes->votes[i];
	return NULL;
}

/* A renewal changes nothing that has to be remembered. */
static bool is_renewal(const struct witness_vote *before, const struct witness_vote *vote)
{
	return before != NULL && before->holder == vote->holder &&
	       before->granted == vote->granted && before->top == vote->top &&
	       before->lease.ns == vote->lease.ns && before->release.ns == vote->release.ns &&
	       before->record.epoch == vote->record.epoch &&
	       before->record.counter == vote->record.counter;
}

static bool only_renews(const struct witness_votes *before, const struct witness_votes *votes)
{
	for (uint8_t i = 0; i < votes->count; i++)
		if (!is_renewal(find(before, votes->votes[i].role), &votes->votes[i]))
			return false;
	return before->count == votes->count;
}

static struct role_report report_of(const struct witness_vote *vote)
{
	return (struct role_report){
	    .role = vote->role,
	    .holder = vote->holder,
	    .granted = vote->granted,
	    .by = vote->by,
	    .endless = vote->endless,
	    .top = vote->top,
	    .record = vote->record,
	    .identities = vote->identities,
	};
}

static void set_missing(struct step *step, uint8_t r, bool missing)
{
	struct passive *passive = &step->m->passive;
	if (missing == passive_is_missing(step->m, r))
		return;
	passive->missing ^= UINT64_C(1) << r;
	passive->missing_since[r] = step->now;
}

/* The vote as peers.c keeps that of a page, but that it can be had when it says so: no voter looks
 * at it again. */
static void hear_vote(struct step *step, uint8_t w, uint8_t r, const struct witness_vote *vote)
{
	struct member *m = step->m;
	struct peer_role_report *heard = &m->peers[w].roles[r];
	struct role_report report = report_of(vote);
	/* Nobody can fence a member that was taken out of the file: see snapshot.c. */
	report.endless = vote->endless && member_index(m, vote->holder) != NO_MEMBER;
	struct span promise =
	    timing_promise((struct timing){.lease = vote->lease, .release = vote->release});
	bool is_same = heard->known && heard->report.holder == report.holder &&
	               stamp_equal(heard->report.by, report.by);
	struct instant since = is_same ? heard->same_since : step->now;
	struct instant free_at = is_same ? heard->vote_free_at : instant_plus(since, promise);
	if (report.holder == 0)
		free_at = step->now;
	else if (report.endless && !is_same)
		free_at = INSTANT_NEVER;
	relearn_promise(step, promise);
	epochs_hear_role(step, &report, false);
	record_hear(step, r, &report.record);
	if (m->relearning)
		voter_raise_top(&m->roles[r].voter, report.top);
	else
		voter_raise_seen(&m->roles[r].voter, report.top);
	*heard = (struct peer_role_report){
	    .known = true,
	    .report = report,
	    .at = step->now,
	    .fresh_until = INSTANT_PAST,
	    .same_since = since,
	    .promise = promise,
	    .vote_free_at = free_at,
	    .failed_at = INSTANT_PAST,
	};
}

/* Nobody may count on it, nor on having it soon. `promise`: what may still bind the witness. */
static void hear_nothing(struct step *step, uint8_t w, uint8_t r, struct span promise)
{
	step->m->peers[w].roles[r] = (struct peer_role_report){
	    .known = true,
	    .report = {.role = step->m->roles[r].id},
	    .at = step->now,
	    .fresh_until = INSTANT_PAST,
	    .same_since = step->now,
	    .promise = promise,
	    .vote_free_at = INSTANT_NEVER,
	    .failed_at = INSTANT_PAST,
	};
}

/* Epochs beyond belief are as good as forgotten ones: see peer_limits.c. */
static bool is_credible(struct step *step, uint8_t w, const struct witness_vote *vote)
{
	struct role_report report = report_of(vote);
	return credible_role(step, w, &report);
}

/* A role that only others have in their files may be made of the same as one of this member: see
 * sharing.c. It needs a place here, or nobody would wait for the promise to its owner. */
static void place_claimed(struct step *step, uint8_t w)
{
	const struct witness_votes *votes = &step->m->passive.votes;
	for (uint8_t i = 0; i < votes->count; i++) {
		const struct role_report claimed = {.role = votes->votes[i].role,
		                                    .claim = CLAIM_HOLDING};
		if (votes->votes[i].holder != 0)
			(void)roles_place(step, w, &claimed);
	}
}

static void hear_votes(struct step *step, uint8_t w)
{
	struct member *m = step->m;
	place_claimed(step, w);
	for (uint8_t r = 0; r < m->role_count; r++) {
		const struct witness_vote *vote = find(&m->passive.votes, m->roles[r].id);
		bool is_there = vote != NULL && is_credible(step, w, vote);
		set_missing(step, r, !is_there);
		if (is_there)
			hear_vote(step, w, r, vote);
		else
			hear_nothing(step, w, r, span_ms(vote == NULL ? 0 : WITNESS_PROMISE_MS));
	}
}

static bool has_disbelieved_vote(const struct member *m)
{
	for (uint8_t r = 0; r < m->role_count; r++)
		if (passive_is_missing(m, r) && find(&m->passive.votes, m->roles[r].id) != NULL)
			return true;
	return false;
}

/* It vouches for epochs and commands like a member that was heard whole: see epochs.c. `asked_at`:
 * what it says was true at that moment or later. A role that it knows nothing of for long is new
 * there, or never had an owner since the witness was started anew; to wait on would be in vain,
 * for nobody can give it a vote there while this member learns. */
static void vouch(struct step *step, uint8_t w, struct instant asked_at)
{
	struct member *m = step->m;
	struct peer *peer = &m->peers[w];
	if (m->relearning && has_disbelieved_vote(m))
		return;
	for (uint8_t r = 0; r < m->setup->role_count; r++)
		if (passive_is_missing(m, r) &&
		    !step_reached(step, instant_plus(m->passive.missing_since[r],
		                                     span_ms(WITNESS_PROMISE_MS))))
			return;
	peer->is_learned = peer->vouches = true;
	peer->vouches_late |= !instant_before(asked_at, m->abstain_until);
}

static void hear_newest(struct step *step, uint8_t w, const struct witness_votes *votes)
{
	struct member *m = step->m;
	struct passive *passive = &m->passive;
	bool is_news = !only_renews(&passive->votes, votes);
	if (votes->voters != 0)
		m->peers[w].voters = votes->voters;
	passive->is_known = true;
	passive->highest = votes->mark.version;
	passive->votes = *votes;
	hear_votes(step, w);
	vouch(step, w, passive->asked_at);
	/* The version on disk may be older by some renewals. A backup of that time has the same
	 * holder, and this member waits for its promise anew after a restart. */
	if (is_news)
		step_persist(step);
}

/* Further ahead than members can be that were cut off for long: somebody else has a key. */
static bool is_too_far(const struct passive *passive, uint64_t version)
{
	return passive->highest != 0 && version > passive->highest &&
	       version - passive->highest > VERSIONS_MAX;
}

/* As a rule it is a read that came late. What changes is in use, also where this member cannot read
 * it: the file of others names a member that the file here does not. */
static void hear_older(struct step *step, const struct witness_mark *mark)
{
	struct passive *passive = &step->m->passive;
	if (!passive->is_known && passive->older_since.ns != INSTANT_NEVER.ns &&
	    witness_mark_equal(&passive->older, mark))
		return;
	passive->is_known = false;
	passive->older = *mark;
	passive->older_since = step->now;
}

/* As a voter frees its own vote. A page from before the vote says nothing about it. */
void passive_hear_none(struct step *step, uint8_t r, const struct heartbeat *page)
{
	const uint8_t w = setup_passive(step->m->setup);
	if (w == NO_MEMBER)
		return;
	struct peer_role_report *heard = &step->m->peers[w].roles[r];
	if (heard->report.holder == page->sender && stamp_continues(page->stamp, heard->report.by))
		heard->vote_free_at = instant_earlier(heard->vote_free_at, step->now);
}

/* Whatever it wrote was there when it was off, and is void since. */
void passive_hear_off(struct step *step, uint8_t r, const struct fence_news *news)
{
	const struct member *m = step->m;
	const uint8_t w = setup_passive(m->setup);
	if (w == NO_MEMBER)
		return;
	struct peer_role_report *heard = &step->m->peers[w].roles[r];
	if (heard->report.holder == m->setup->members[news->member].id &&
	    heard->report.by.incarnation <= news->incarnation &&
	    instant_before(heard->same_since, news->off_after))
		heard->vote_free_at = instant_earlier(heard->vote_free_at, step->now);
}

/* Another got the vote at a later epoch, which takes longer than a lease that rests on it: the
 * clock of this machine stood still, as in superseded.c. */
static void end_superseded(struct step *step, uint8_t w)
{
	struct member *m = step->m;
	for (uint8_t r = 0; r < m->setup->role_count; r++) {
		struct claim *claim = &m->roles[r].claim;
		const struct role_report *report = &m->peers[w].roles[r].report;
		if (claim->state != CLAIM_NONE && claim->state != CLAIM_SEEKING &&
		    report->holder != 0 && report->holder != m->self_id &&
		    report->granted > claim->epoch &&
		    !instant_before(step->now, lease_without(step, r, w)))
			lease_shorten(claim, step->now);
	}
}

void passive_hear(struct step *step, const struct event *event)
{
	static const struct witness_mark none;
	const enum witness_answer answer = event->as.witness.answer;
	const struct witness_votes *votes = event->as.witness.votes;
	struct member *m = step->m;
	struct passive *passive = &m->passive;
	const uint8_t w = setup_passive(m->setup);
	if (w == NO_MEMBER || !passive->is_asked || event->as.witness.id != passive->requests)
		return;
	passive->is_asked = false;
	passive->is_silent = answer == WITNESS_SILENT;
	if (passive->is_silent)
		return;
	m->peers[w].heard_at = step->now;
	m->peers[w].voters = m->voters_id;
	if (answer != WITNESS_VOTES || votes->mark.version < passive->highest ||
	    is_too_far(passive, votes->mark.version))
		hear_older(step, answer == WITNESS_NONE ? &none : &votes->mark);
	else
		hear_newest(step, w, votes);
	m->peers[w].abstaining = !passive->is_known;
	m->peers[w].voters_differ = !peer_same_voters(m, w);
	end_superseded(step, w);
}
