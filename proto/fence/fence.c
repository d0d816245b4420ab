/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Fences a node that may still run a role, before this member takes the role. voter.c has the
 * promises that do not expire, and what frees them. This file decides which node may be fenced and
 * reports the result to the other members; policy decides whose turn it is, and the shell runs the
 * agents.
 *
 * A node that could be the owner is never fenced. A node requests fencing only when a majority of
 * the voters, itself among them, can reach it now, and each of their votes is either free or
 * promised to a node that is unreachable here and has not renewed the vote for a lease. An owner
 * has a majority too; the voter in both majorities has not renewed for a lease, so the owner's
 * lease is over, by the owner's clock too. An isolated node does not reach a majority and never
 * requests fencing; when a cluster splits, at most one side has a majority. But see two_node.c.
 *
 * A confirmed power-off is reported for two leases and then forgotten. If a member was unreachable
 * in that time, or the requester died before it could report, one more request is needed, and
 * switching off a node that is off changes nothing. Two requests at once do no harm either. A
 * restart of the process loses the fencing state, which only costs time.
 */
#include "proto/fence/fence.h"

#include <assert.h>

#include "proto/base/backoff.h"
#include "proto/fence/power_status.h"
#include "proto/lease/voter.h"
#include "proto/lease/voting.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"
#include "proto/witness/passive.h"

enum {
	/* The delay before fencing is retried after a failure, or after a success that did not
	 * bring the role. An agent that cannot log in now may succeed once its controller is up
	 * again, which takes some controllers ten seconds; faster retries lock accounts. */
	AGAIN_FIRST_S = 10,
	/* The retry delay doubles after each failure up to this limit, so that the cluster soon
	 * notices when an operator has repaired the agent. */
	AGAIN_LIMIT_S = 300,
	/* A power-off is reported for this many leases, in which several heartbeats bring the news
	 * to every reachable voter. */
	REPORT_LEASES = 2,
};

/* --- choosing the target */

/* Returns the time by which a lease that `member` renewed at `renewed_at` is over, on that member's
 * clock too. */
static struct instant lease_is_over_at(const struct member *m, uint8_t member,
                                       struct instant renewed_at)
{
	struct span own = m->timing.lease, its = m->peers[member].timing.lease;
	int64_t lease = its.ns > own.ns ? its.ns : own.ns;
	struct span stretched = {lease / (1000 - DRIFT_PER_MILLE) * (1000 + DRIFT_PER_MILLE)};
	return instant_plus(renewed_at, stretched);
}

static bool is_out_of_reach(struct step *step, uint8_t member)
{
	const struct member *m = step->m;
	return member != NO_MEMBER && member != m->setup->self &&
	       (m->peers[member].leaving || step_reached(step, m->peers[member].fresh_until));
}

/* The votes that this member could get if the nodes that block it were off. */
struct hope {
	unsigned votes;
	uint8_t target; /* the blocking node with the newest epoch; NO_MEMBER: none */
	uint64_t epoch;
};

static void is_in_the_way(struct hope *hope, uint8_t member, uint64_t epoch)
{
	if (hope->target != NO_MEMBER && epoch <= hope->epoch)
		return;
	hope->target = member;
	hope->epoch = epoch;
}

static bool hope_for_own(struct step *step, uint8_t r, struct hope *hope)
{
	const struct member *m = step->m;
	const struct voter *voter = &m->roles[r].voter;
	bool votes = voters_contain(&m->voters, m->self_id);
	if (!voter_is_free(voter, step->now)) {
		uint8_t holder = member_index(m, voter->holder);
		if (!voter->endless || !is_out_of_reach(step, holder) ||
		    !step_reached(step, lease_is_over_at(m, holder, voter->renewed_at)))
			return false;
		is_in_the_way(hope, holder, voter->granted);
	}
	hope->votes += votes;
	return true;
}

static void hope_for(struct step *step, uint8_t r, uint8_t peer, struct hope *hope)
{
	const struct member *m = step->m;
	const struct peer_role_report *heard = &m->peers[peer].roles[r];
	if (!peer_counts(m, peer, step->now) || m->peers[peer].abstaining ||
	    m->peers[peer].relearning)
		return;
	if (!heard->known || instant_reached(step->now, heard->vote_free_at)) {
		hope->votes++;
		return;
	}
	uint8_t holder = member_index(m, heard->report.holder);
	/* The vote is judged as of the voter's last page; it may have been renewed since. */
	if (!heard->report.endless || !is_out_of_reach(step, holder) ||
	    instant_before(heard->at, lease_is_over_at(m, holder, heard->same_since)))
		return;
	hope->votes++;
	is_in_the_way(hope, holder, heard->report.granted);
}

/* The peer's epoch is compared with what this member has itself heard or granted. `top` would not
 * do, because after a reboot it starts beyond every epoch in use. */
bool fence_is_last_owner(const struct member *m, uint8_t r, uint8_t p)
{
	const struct role *role = &m->roles[r];
	const struct peer_role_report *heard = &m->peers[p].roles[r];
	const struct role_report *report = &heard->report;
	return p != m->setup->self && heard->known && report->fences &&
	       (report->claim == CLAIM_HOLDING || report->claim == CLAIM_RELEASING) &&
	       report->claim_epoch >= role->noted_owner_epoch &&
	       report->claim_epoch >= role->voter.granted;
}

/* Finds a silent owner even if its voters have lost their memory. An owner that is still heard is
 * waited for instead (candidacy.c). */
static void search_owner(const struct step *step, uint8_t r, struct hope *hope)
{
	const struct member *m = step->m;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (fence_is_last_owner(m, r, p) && !peer_is_fresh(m, p, step->now))
			is_in_the_way(hope, p, m->peers[p].roles[r].report.claim_epoch);
}

/* A passive witness counts as reachable for long after its last answer. That proves no majority:
 * this node may have been cut off from the witness and the target at once. So the witness must have
 * answered in the last third of the lease for which the target still counted as reachable, or
 * later. This costs at most one read, because passive.c reads the witness that often once a member
 * is missing. */
static bool answered_since(const struct member *m, uint8_t witness, uint8_t target)
{
	const struct peer *peer = &m->peers[target];
	const struct span third = span_divided(peer->timing.lease, 3);
	return instant_before(peer->fresh_until, instant_plus(m->peers[witness].heard_at, third));
}

static uint8_t target_of(struct step *step, uint8_t r)
{
	struct hope hope = {.target = NO_MEMBER};
	uint8_t witness = NO_MEMBER; /* a passive witness whose vote is counted on */
	if (!hope_for_own(step, r, &hope))
		return NO_MEMBER;
	for (uint8_t p = 0; p < step->m->setup->member_count; p++) {
		const unsigned before = hope.votes;
		if (p != step->m->setup->self)
			hope_for(step, r, p, &hope);
		if (hope.votes > before && step->m->setup->members[p].is_passive)
			witness = p;
	}
	if (hope.votes < quorum_of(step->m->voters.count))
		return NO_MEMBER;
	search_owner(step, r, &hope);
	if (hope.target != NO_MEMBER && witness != NO_MEMBER &&
	    hope.votes == quorum_of(step->m->voters.count) &&
	    !answered_since(step->m, witness, hope.target))
		return NO_MEMBER;
	return hope.target;
}

uint8_t fence_aim(struct step *step, uint8_t r)
{
	return step->m->roles[r].fence_target = target_of(step, r);
}

/* --- requesting fencing */

struct span fence_again_after(uint8_t failures)
{
	return backoff(span_ms(AGAIN_FIRST_S * 1000), span_ms(AGAIN_LIMIT_S * 1000),
	               failures > 0 ? failures - 1u : 0);
}

/* The newest incarnation of the member that any reachable member reports. */
static uint32_t newest_incarnation(const struct member *m, uint8_t member)
{
	uint64_t id = m->setup->members[member].id;
	uint32_t newest = m->peers[member].heard.incarnation;
	for (uint8_t r = 0; r < m->role_count; r++) {
		const struct voter *voter = &m->roles[r].voter;
		if (voter->holder == id && voter->by.incarnation > newest)
			newest = voter->by.incarnation;
		for (uint8_t p = 0; p < m->setup->member_count; p++) {
			const struct peer_role_report *heard = &m->peers[p].roles[r];
			if (heard->known && heard->report.holder == id &&
			    heard->report.by.incarnation > newest)
				newest = heard->report.by.incarnation;
		}
	}
	return newest;
}

/* Requests that `member` be fenced for role `r`, or for the quorum if `r` is ROLES_MAX. */
static void ask(struct step *step, uint8_t member, uint8_t r)
{
	struct member *m = step->m;
	struct fencing *fencing = &m->peers[member].fencing;
	/* A report of an earlier power-off would be mistaken for the answer to this request. */
	fencing->reported_until = INSTANT_PAST;
	fencing->was_found = false;
	fencing->asked = true;
	fencing->asked_at = step->now;
	fencing->incarnation = newest_incarnation(m, member);
	assert(fencing->incarnation > 0);
	step_fence(step, EFFECT_FENCE, member, r < ROLES_MAX ? r : 0);
	step_log(step, (struct decision){.kind = DECISION_FENCING,
	                                 .role = r < ROLES_MAX ? m->roles[r].id : 0,
	                                 .peer = member,
	                                 .epoch = fencing->incarnation,
	                                 .span = m->setup->members[member].fence_limit});
}

/* Cancels fencing, because the target is back, the votes came free without it, or this member can
 * no longer take over. */
static void cancel(struct step *step, uint8_t member)
{
	struct fencing *fencing = &step->m->peers[member].fencing;
	fencing->asked = false;
	fencing->not_before = instant_plus(step->now, step->m->timing.lease);
	step_fence(step, EFFECT_FENCE_CANCEL, member, 0);
	step_log(step, (struct decision){.kind = DECISION_FENCE_CANCELLED, .peer = member});
}

/* Ends the back-off after failed fencing, because `member` no longer blocks anything. The agent
 * still gets the shortest retry delay, so that a flapping link locks no account. */
static void fence_forgive(struct step *step, uint8_t member)
{
	struct member *m = step->m;
	struct fencing *fencing = &m->peers[member].fencing;
	if (fencing->failures > 0)
		fencing->not_before = instant_earlier(
		    fencing->not_before, instant_plus(fencing->asked_at, fence_again_after(0)));
	fencing->failures = 0;
	for (uint8_t r = 0; r < m->setup->role_count; r++) {
		if (m->roles[r].fence_failed_on != member)
			continue;
		m->roles[r].fence_failed_on = NO_MEMBER;
		m->roles[r].fence_retry_at = step->now;
		step_changed(step);
	}
}

static void member_update(struct step *step, uint8_t member)
{
	struct member *m = step->m;
	struct fencing *fencing = &m->peers[member].fencing;
	bool needed = m->pair.is_missing;
	uint8_t due = ROLES_MAX;
	for (uint8_t r = 0; r < m->setup->role_count; r++) {
		if (m->roles[r].fence_target != member)
			continue;
		needed = true;
		if (m->roles[r].fence_due && due == ROLES_MAX)
			due = r;
	}
	if (fencing->asked && !needed)
		cancel(step, member);
	else if (!fencing->asked && (due < ROLES_MAX || m->pair.is_due) &&
	         step_reached(step, fencing->not_before))
		ask(step, member, due);
	if (fencing->failures > 0 && peer_is_fresh(m, member, step->now))
		fence_forgive(step, member);
}

void fence_update(struct step *step)
{
	struct member *m = step->m;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p != m->setup->self)
			member_update(step, p);
	for (uint8_t r = 0; r < m->setup->role_count; r++)
		if (m->roles[r].fence_target == NO_MEMBER)
			m->roles[r].fence_since = INSTANT_NEVER;
}

/* --- the result of fencing */

static void failed(struct step *step, uint8_t member)
{
	struct member *m = step->m;
	struct fencing *fencing = &m->peers[member].fencing;
	if (fencing->failures < UINT8_MAX)
		fencing->failures++;
	fencing->not_before = instant_plus(step->now, fence_again_after(fencing->failures));
	for (uint8_t r = 0; r < m->setup->role_count; r++) {
		if (m->roles[r].fence_target != member)
			continue;
		m->roles[r].fence_failed_on = member;
		m->roles[r].fence_retry_at = fencing->not_before;
	}
	step_changed(step);
}

void fence_confirm(struct step *step, uint8_t member, uint32_t incarnation, struct instant asked_at)
{
	struct member *m = step->m;
	struct fencing *fencing = &m->peers[member].fencing;
	fencing->incarnation = incarnation;
	fencing->asked_at = asked_at;
	fencing->off_at = step->now;
	fencing->reported_until =
	    instant_plus(step->now, span_times(m->timing.lease, REPORT_LEASES));
	step_changed(step);
	fence_learn(step, &(struct fence_news){.member = member,
	                                       .reporter = m->setup->self,
	                                       .incarnation = incarnation,
	                                       .off_after = asked_at});
	for (uint8_t r = 0; r < m->setup->role_count; r++)
		peers_votes_come_free(step, r, m->setup->members[member].id, ANY_INCARNATION);
}

void fence_ended(struct step *step, const struct event *event)
{
	struct member *m = step->m;
	uint8_t member = event->as.fenced.member;
	assert(member < m->setup->member_count);
	struct fencing *fencing = &m->peers[member].fencing;
	if (!fencing->asked || fencing->incarnation != event->as.fenced.incarnation)
		return;
	fencing->asked = false;
	if (!event->as.fenced.is_off) {
		failed(step, member);
		step_log(step, (struct decision){.kind = DECISION_FENCE_FAILED,
		                                 .peer = member,
		                                 .count = fencing->failures,
		                                 .span = fence_again_after(fencing->failures)});
		return;
	}
	fencing->failures = 0;
	fencing->not_before = instant_plus(step->now, fence_again_after(0));
	m->pair.is_off = m->pair.is_missing;
	step_log(step, (struct decision){.kind = DECISION_FENCED,
	                                 .peer = member,
	                                 .epoch = fencing->incarnation,
	                                 .span = instant_since(step->now, fencing->asked_at)});
	fence_confirm(step, member, fencing->incarnation, fencing->asked_at);
}

/*
 * Reports of a power-off, sent and received.
 *
 * Such a report means that the fenced member had no power at some moment after the request. So
 * whatever that member said before that moment is void in every role, whether or not the role uses
 * fencing: voters free their earlier promises to it (voter_hear_off). A voter dates the request on
 * its own clock: the reporting page was made after the voter's page that it echoes, so the request
 * was later than the sending of the echoed page less the reported age, stretched by the drift. A
 * later promise may be to an incarnation that started after the power came back, and stays in
 * force.
 */

/* Contradictory power-off reports are logged at most once in this many seconds. */
enum { DOUBT_S = 60 };

/* --- accepting reports */

bool fence_may_report(const struct member *m, uint8_t r, uint8_t reporter)
{
	if (r < m->setup->role_count)
		return member_is_listed(m, r, reporter);
	const struct peer_role_report *heard = &m->peers[reporter].roles[r];
	return heard->known && heard->report.is_candidate;
}

/* No agent can switch off a member without a [fence] section. But the member's own configuration
 * may have a section that ours lacks; the member has then asked for a vote that only a power-off
 * report can free. */
static bool can_be_off(const struct member *m, uint8_t r, uint8_t member)
{
	const struct setup_member *setup = &m->setup->members[member];
	const struct voter *voter = &m->roles[r].voter;
	const struct peer_role_report *heard = &m->peers[member].roles[r];
	return setup->fence_limit.ns > 0 || (voter->holder == setup->id && voter->endless) ||
	       (heard->known && heard->report.fences);
}

/* Marks a member that is found off early as unreachable. Otherwise it would keep its rank, and be
 * handed roles, for the rest of a lease. */
static void end_freshness(struct step *step, const struct fence_news *news)
{
	struct peer *peer = &step->m->peers[news->member];
	if (!instant_before(step->now, peer->fresh_until) ||
	    peer->heard.incarnation > news->incarnation ||
	    !instant_before(peer->heard_at, news->off_after))
		return;
	peer->fresh_until = step->now;
	if (news->reporter != step->m->setup->self)
		step_log_limited(
		    step, (struct decision){.kind = DECISION_FOUND_OFF,
		                            .peer = news->member,
		                            .other = news->reporter,
		                            .epoch = news->incarnation,
		                            .span = instant_since(step->now, peer->heard_at)});
}

void fence_learn(struct step *step, const struct fence_news *news)
{
	struct member *m = step->m;
	for (uint8_t r = 0; r < m->role_count; r++) {
		if (!fence_may_report(m, r, news->reporter))
			continue;
		if (!can_be_off(m, r, news->member))
			continue;
		struct peer_role_report *heard = &m->peers[news->member].roles[r];
		end_freshness(step, news);
		if (voting_off(step, r, news))
			peers_votes_come_free(step, r, m->setup->members[news->member].id,
			                      ANY_INCARNATION);
		passive_hear_off(step, r, news);
		if (heard->known && heard->stamp.incarnation <= news->incarnation &&
		    instant_before(heard->at, news->off_after)) {
			heard->was_off |= heard->report.claim == CLAIM_HOLDING ||
			                  heard->report.claim == CLAIM_RELEASING;
			heard->report.claim = CLAIM_NONE;
			heard->report.release = (struct span){0};
			heard->report.phase = PHASE_DOWN;
		}
	}
	fence_forgive(step, news->member);
}

/* --- reporting */

uint32_t fence_ago_ms(struct instant now, struct instant then)
{
	int64_t ago_ms = instant_since(now, then).ns / 1000000 + 1;
	return ago_ms < UINT32_MAX ? (uint32_t)ago_ms : UINT32_MAX;
}

struct instant fence_earliest(struct instant echoed_at, uint32_t ago_ms)
{
	struct span ago =
	    span_ms((int64_t)ago_ms * (1000 + DRIFT_PER_MILLE) / (1000 - DRIFT_PER_MILLE) + 1);
	return instant_minus(echoed_at, ago);
}

static bool is_reported(const struct fencing *fencing, struct instant now)
{
	return instant_before(now, fencing->reported_until);
}

bool fence_has_news(const struct member *m, struct instant now)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (is_reported(&m->peers[p].fencing, now))
			return true;
	return false;
}

void fence_fill_page(const struct member *m, struct instant now, struct heartbeat *page)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct fencing *fencing = &m->peers[p].fencing;
		if (!is_reported(fencing, now))
			continue;
		page->fenced[page->fenced_count++] = (struct fenced){
		    .member = m->setup->members[p].id,
		    .incarnation = fencing->incarnation,
		    .ago_ms = fence_ago_ms(now, fencing->asked_at),
		};
	}
}

bool fence_covers(const struct member *m, const struct role_report *report, struct instant since,
                  struct instant now)
{
	uint8_t holder = member_index(m, report->holder);
	if (holder == NO_MEMBER || holder == m->setup->self)
		return false;
	const struct fencing *fencing = &m->peers[holder].fencing;
	/* A status query follows the last renewal so closely that a voter may not know which came
	 * first. Waiting for that vote would delay the fencing. */
	return is_reported(fencing, now) && !fencing->was_found &&
	       report->by.incarnation <= fencing->incarnation &&
	       instant_before(since, fencing->asked_at);
}

/* Logs that reports contradict each other, so that an operator checks the fence agent. */
static void doubt(struct step *step, enum decision_kind kind, uint8_t peer)
{
	struct fencing *fencing = &step->m->peers[peer].fencing;
	struct instant again = instant_plus(fencing->doubted_at, span_ms(DOUBT_S * 1000));
	if (instant_before(step->now, again))
		return;
	fencing->doubted_at = step->now;
	step_log(step, (struct decision){.kind = kind, .peer = peer});
}

/* Handles proof that the sender is alive: it has a new incarnation, or was never off. The page
 * echoes what this member sent at `echoed_at`. */
static void hear_incarnation(struct step *step, uint8_t sender, const struct heartbeat *page,
                             struct instant echoed_at)
{
	struct member *m = step->m;
	struct fencing *fencing = &m->peers[sender].fencing;
	struct instant until = instant_plus(step->now, timing_promise(page->timing));
	/* While this member abstains, no claim could make the vote endless again. */
	for (uint8_t r = 0; r < m->role_count && instant_reached(step->now, m->abstain_until); r++)
		voter_hear_incarnation(&m->roles[r].voter, page->sender, page->stamp, until);
	if (fencing->off_at.ns == INSTANT_PAST.ns || !instant_before(fencing->off_at, echoed_at))
		return;
	fencing->off_at = fencing->reported_until = INSTANT_PAST;
	if (page->stamp.incarnation > fencing->incarnation)
		return;
	m->peers[sender].status.is_disproved = true;
	doubt(step, DECISION_NOT_OFF, sender);
}

void fence_hear(struct step *step, uint8_t sender, const struct heartbeat *page,
                struct instant echoed_at)
{
	struct member *m = step->m;
	hear_incarnation(step, sender, page, echoed_at);
	power_status_hear_page(step, sender, page->stamp.incarnation, echoed_at);
	if (!peer_same_voters(m, sender))
		return;
	for (uint8_t i = 0; i < page->fenced_count; i++) {
		const struct fenced *fenced = &page->fenced[i];
		struct fence_news news = {
		    .member = member_index(m, fenced->member),
		    .reporter = sender,
		    .incarnation = fenced->incarnation,
		    .off_after = fence_earliest(echoed_at, fenced->ago_ms),
		};
		if (news.member == NO_MEMBER)
			continue;
		if (news.member != m->setup->self)
			fence_learn(step, &news);
		else if (fenced->incarnation >= m->incarnation &&
		         instant_before(m->started_at, news.off_after))
			doubt(step, DECISION_CALLED_OFF, sender);
	}
}
