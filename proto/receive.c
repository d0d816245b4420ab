/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Hands each part of an admitted page to the rule that needs it. TRUSTED: only a fresh page moves a
 * vote, and only what peer_limits.c believes raises an epoch.
 */
#include "proto/receive.h"

#include <assert.h>

#include "proto/fence/fence.h"
#include "proto/fence/relay.h"
#include "proto/lease/claim.h"
#include "proto/lease/clock_correction.h"
#include "proto/lease/epochs.h"
#include "proto/lease/freshness.h"
#include "proto/lease/peer_limits.h"
#include "proto/lease/record.h"
#include "proto/lease/recovery.h"
#include "proto/lease/release.h"
#include "proto/lease/retract.h"
#include "proto/lease/role_table.h"
#include "proto/lease/voter.h"
#include "proto/lease/voting.h"
#include "proto/policy/candidacy.h"
#include "proto/policy/client_path.h"
#include "proto/policy/disk_health.h"
#include "proto/policy/drain.h"
#include "proto/policy/flapping.h"
#include "proto/policy/penalty.h"
#include "proto/policy/readiness.h"
#include "proto/policy/rejoin.h"
#include "proto/policy/request.h"
#include "proto/replica/rewind.h"
#include "proto/state/disarm.h"
#include "proto/state/listed.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"
#include "proto/state/voter_set.h"
#include "proto/voters/membership.h"
#include "proto/wire/path.h"
#include "proto/witness/passive.h"
#include "proto/witness/rebuild.h"

static bool is_same_grant(const struct peer_role_report *before, const struct role_report *report)
{
	return before->known && before->report.holder == report->holder &&
	       stamp_equal(before->report.by, report->by);
}

static struct instant other_vote_at(const struct peer_role_report *before,
                                    const struct role_report *report, const struct heartbeat *page)
{
	if (is_same_grant(before, report))
		return before->other_vote_at;
	return before->known && before->stamp.incarnation == page->stamp.incarnation ? before->at
	                                                                             : INSTANT_PAST;
}

/* Returns when the vote of the peer that sent `page` will be free. The peer's promise ran from when
 * it heard the holder's page `by`, and its echo of the holder dates that moment. */
static struct instant vote_free_at(const struct step *step, uint8_t r,
                                   const struct peer_role_report *before,
                                   const struct role_report *report, const struct heartbeat *page,
                                   struct instant since)
{
	const struct member *m = step->m;
	if (report->holder == 0 ||
	    (report->holder == m->self_id &&
	     stamp_continues((struct stamp){m->incarnation, m->seq}, report->by)))
		return step->now;
	uint8_t holder = member_index(m, report->holder);
	struct span promise = timing_promise(timing_with_release(m->timing, release_whole(m, r)));
	if (holder != NO_MEMBER && m->peers[holder].heard.incarnation != 0)
		promise =
		    release_promise(m->peers[holder].timing, &m->peers[holder].roles[r].report);
	if (report->endless)
		return fence_covers(m, report, since, step->now) ? step->now : INSTANT_NEVER;
	struct instant at_most = instant_plus(step->now, promise);
	const struct echo *echo = fresh_echo(page, report->holder);
	if (echo != NULL && stamp_equal(echo->stamp, report->by))
		return instant_minus(at_most, span_us(echo->age_us));
	return is_same_grant(before, report) ? before->vote_free_at : at_most;
}

static void hear_claim(struct step *step, uint8_t r, uint8_t sender)
{
	if (voting_is_new_owner(step, r, sender))
		flapping_see_owner(step, r, step->m->setup->members[sender].id);
	voting_hear(step, r, sender);
}

static void hear_none(struct step *step, uint8_t r, const struct role_report *report,
                      const struct heartbeat *page)
{
	struct role *role = &step->m->roles[r];
	peers_votes_come_free(step, r, page->sender, page->stamp.incarnation);
	/* Announce the free vote only if there is no successor. A successor asks for the vote at
	 * once, and would first have to verify a page from every voter that says it is free. */
	if (voting_none(step, r, page->sender, page->stamp) && report->successor == 0)
		step_changed(step);
	retract_hear_none(step, r, page);
	passive_hear_none(step, r, page);
	if (report->effect == BARS_UNTIL_RETRY || report->effect == BARS ||
	    report->effect == BARS_AS_FOLLOWER || report->effect == YIELDS)
		flapping_lose(role, report->claim_epoch);
	if (report->successor == 0 || report->claim_epoch <= role->handed_epoch)
		return;
	role->handed_epoch = report->claim_epoch;
	role->successor = report->successor;
	role->successor_placed = report->placed;
	role->successor_until = instant_plus(step->now, span_times(step->m->timing.heartbeat, 3));
}

/* Returns when a peer's failure count was last seen to grow, or INSTANT_PAST if unknown. */
static struct instant note_peer_failure(struct role *role, uint64_t peer,
                                        const struct peer_role_report *before,
                                        const struct role_report *report, struct instant now)
{
	struct peer_failure *latest = &role->peer_failure;
	if (!before->known)
		return latest->member == peer ? latest->at : INSTANT_PAST;
	if (report->failures <= before->report.failures)
		return before->failed_at;
	*latest = (struct peer_failure){peer, now};
	return now;
}

/* Processes one role report. Returns false if it ignored something that a member must learn while
 * the member lacks its state or settles into a generation. */
static bool hear_role(struct step *step, uint8_t sender, const struct heartbeat *page,
                      const struct role_report *said, struct instant echoed)
{
	struct member *m = step->m;
	const struct instant fresh_until = fresh_until_of(step, page, echoed);
	struct role_report believed, *const report = &believed;
	if (!listed_in_full(m, page, said, &believed))
		return true;
	const bool has_epochs = peer_limits_role(step, sender, &believed),
		   is_fresh = instant_before(step->now, fresh_until);
	epochs_hear_role(step, report, is_fresh);
	/* The role's epochs must be handed on, even if only other members have the role; see
	 * handover.c and rebuild.c. */
	if ((m->membership.stored.is_unsettled || rebuild_is_pending(m)) && report->top != 0)
		(void)role_table_place(step, sender,
		                       &(struct role_report){.role = report->role,
		                                             .is_candidate = report->is_candidate,
		                                             .claim = CLAIM_HOLDING});
	uint8_t r = role_table_place(step, sender, report);
	if (r >= m->role_count)
		return has_epochs;
	struct peer_role_report *heard = &m->peers[sender].roles[r];
	/* An outdated page may have news still, if the newer page was not believed. */
	if (heard->known && !stamp_newer(page->stamp, heard->stamp))
		return has_epochs && report->top <= m->roles[r].voter.top &&
		       !record_newer(&report->record, &m->roles[r].record);
	struct instant since = is_same_grant(heard, report) ? heard->same_since : step->now;
	struct instant free_at = vote_free_at(step, r, heard, report, page, since);
	overdue_hear(step, sender, heard, report);
	candidacy_hear(step, r, heard, report);
	*heard = (struct peer_role_report){
	    .known = true,
	    .report = *report,
	    .stamp = page->stamp,
	    .at = step->now,
	    .made_after = echoed,
	    .penalty_fell_at = penalty_fell_at(heard, report, step->now),
	    .fresh_until = fresh_until,
	    .same_since = since,
	    .other_vote_at = other_vote_at(heard, report, page),
	    .promise = release_promise(page->timing, report),
	    .usual_promise = timing_promise(page->timing),
	    .vote_free_at = free_at,
	    .failed_at = note_peer_failure(&m->roles[r], page->sender, heard, report, step->now),
	};
	const bool has_record = peer_limits_record(step, sender, r, &report->record);
	if (has_record)
		record_hear(step, r, &report->record);
	const bool is_put_off = rejoin_hear(step, r, sender, page);
	/* A voter without memory does not know which of these epochs it has granted itself. */
	if (m->relearning)
		voter_raise_top(&m->roles[r].voter, report->top);
	else if (!is_put_off)
		voter_raise_seen(&m->roles[r].voter, report->top);
	/* Only a fresh page changes votes, even for `none`: a sender whose disk was lost may have
	 * used its numbers before, so a replayed page of that incarnation may seem newer. */
	if (report->is_candidate && report->claim != CLAIM_NONE && is_fresh)
		hear_claim(step, r, sender);
	else if (report->is_candidate && report->claim == CLAIM_NONE &&
	         (is_fresh || fresh_since_grant(m, r, page)))
		hear_none(step, r, report, page);
	retract_hear(step, r, sender, echoed);
	return has_epochs && has_record && report->top <= m->roles[r].voter.seen;
}

static void note_differences(struct step *step, uint8_t sender, struct peer *peer)
{
	bool config_differs = peer->config != step->m->setup->config_digest;
	if (config_differs && !peer->config_differs)
		step_log_limited(
		    step, (struct decision){.kind = DECISION_CONFIG_DIFFERS, .peer = sender});
	peer->voters_differ = peer->voters != step->m->voters_id;
	peer->config_differs = config_differs;
}

static void hear_sender(struct step *step, uint8_t sender, const struct heartbeat *page)
{
	struct member *m = step->m;
	struct peer *peer = &m->peers[sender];
	if (page->leaving && !peer->leaving)
		step_log_limited(step,
		                 (struct decision){.kind = DECISION_PEER_LEAVING, .peer = sender});
	peer->minor = page->minor;
	peer->timing = page->timing;
	peer->cluster_id = page->cluster_id;
	peer->voters = page->voters;
	peer->config = page->config;
	/* A first page without roles_id means that the sender's role list is unknown. */
	if (page->has_requests || page->roles_id != 0)
		peer->roles_id = page->roles_id;
	peer->paused = page->paused;
	peer->pause_counter = page->pause_counter;
	peer->relearning = page->relearning;
	peer->state_id = page->state_id;
	peer->abstaining = page->abstaining;
	peer->leaving = page->leaving;
	peer->stray = page->stray;
	peer->unsure_epoch = page->unsure_epoch;
	peer->needed_epoch = peer_limits_need(step, sender, page->unsure_epoch);
	note_differences(step, sender, peer);
	if (m->setup->members[sender].is_node && instant_before(step->now, peer->fresh_until))
		record_expect_promise(step, page->timing);
}

static void hear_requests(struct step *step, uint8_t sender, const struct heartbeat *page,
                          struct instant fresh_until)
{
	struct peer *peer = &step->m->peers[sender];
	peer->requests_from = page->stamp;
	peer->requests_fresh_until = fresh_until;
	peer->request_count = page->request_count;
	/* Only the first page of a heartbeat carries the disarm state, as with requests. */
	peer->disarmed = page->disarm.left_ms > 0;
	for (uint8_t i = 0; i < page->request_count; i++)
		peer->requests[i] = page->requests[i];
	if (instant_before(step->now, peer->fresh_until))
		request_hear_answers(step, page);
}

void peers_receive(struct step *step, uint8_t sender, uint8_t path, const struct heartbeat *page)
{
	struct member *m = step->m;
	assert(sender < m->setup->member_count && sender != m->setup->self);
	struct peer *peer = &m->peers[sender];
	if (cluster_ids_conflict(member_cluster_id(m), page->cluster_id) ||
	    !replay_window_is_news(&m->heard[sender], page->stamp))
		return;
	replay_window_add(&m->heard[sender], page->stamp);
	bool newest = stamp_newer(page->stamp, peer->heard);
	if (path < PATHS_MAX)
		path_arrival(&peer->paths[path], page->stamp, step->now);
	const struct echo *echo = fresh_echo(page, m->self_id);
	if (echo != NULL)
		recovery_incarnation(step, sender, echo->stamp);
	struct instant echoed = fresh_echoed_at(step, peer, page);
	struct instant fresh_until = fresh_until_of(step, page, echoed);
	if (newest) {
		membership_hear(step, sender, page);
		if (page->stamp.incarnation != peer->heard.incarnation) {
			peer->highest_reported = 0;
			peer->restarted_at = step->now;
		}
		rewind_hear(step, sender, page);
		peer->heard = page->stamp;
		peer->heard_at = step->now;
		peer->fresh_until = fresh_until;
		margin_hear(step, sender, echoed);
		hear_sender(step, sender, page);
		if (page->generation.voters.count == 0)
			client_path_hear(step, sender, page);
		drain_note(step, sender, page);
		readiness_hear(step, sender, page);
		disk_health_hear_page(m, sender, page, echoed);
		clock_pause_hear(step, sender, page);
		if (instant_before(step->now, fresh_until))
			fence_hear(step, sender, page, echoed);
	}
	membership_hear_section(step, sender, page, fresh_until);
	/* A member that has joined no cluster yet may hear two, and must not carry the epochs and
	 * commands of one into the other. */
	if (!membership_has_cluster(m) && page->cluster_id != CLUSTER_ID_NONE)
		return;
	if (page->has_requests && stamp_newer(page->stamp, peer->requests_from))
		hear_requests(step, sender, page, fresh_until);
	bool is_taken_whole = true;
	for (uint8_t i = 0; i < page->role_count; i++)
		is_taken_whole &= hear_role(step, sender, page, &page->roles[i], echoed);
	if (instant_before(step->now, fresh_until)) {
		if (is_taken_whole || (!m->relearning && !m->membership.stored.is_unsettled))
			epochs_hear(step, sender, page, echoed);
		disarm_hear(step, page);
		drain_hear_reminder(step, sender, page);
		relay_hear(step, sender, page, echoed);
	}
}

void peers_twin(struct step *step, uint8_t sender, uint8_t path, struct stamp stamp)
{
	if (path < PATHS_MAX)
		path_arrival(&step->m->peers[sender].paths[path], stamp, step->now);
}
