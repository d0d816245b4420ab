/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Saves and restores a member's memory: the durable part for the disk, and the kept part for a
 * restart of the process on the same boot. The shell decides where each part is stored.
 */
#include "proto/lease/snapshot.h"

#include <assert.h>
#include <stddef.h>

#include "proto/lease/claim.h"
#include "proto/lease/clock_correction.h"
#include "proto/lease/epochs.h"
#include "proto/lease/lease.h"
#include "proto/lease/long_promise.h"
#include "proto/lease/record.h"
#include "proto/lease/recovery.h"
#include "proto/lease/release.h"
#include "proto/lease/sharing.h"
#include "proto/lease/voter.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"
#include "proto/state/voter_set.h"

/* Returns the table entry for a stored or kept role, adding one if the setup no longer has the
 * role. Returns NULL if the table is full. */
static struct role *slot_of(struct member *m, uint64_t id)
{
	uint8_t found = roles_find(m, id);
	if (found < m->role_count)
		return &m->roles[found];
	if (m->role_count == ROLES_MAX)
		return NULL;
	struct role *role = &m->roles[m->role_count++];
	role->id = id;
	return role;
}

/* No member can fence a host that is no longer in the file; the operator who removed the host is
 * responsible for it. */
static bool can_be_fenced(const struct member *m, uint64_t holder)
{
	return member_index(m, holder) != NO_MEMBER;
}

/* Restores a vote from disk, assuming that it may have been renewed until this moment. */
static void take_stored_vote(struct member *m, struct role *role, struct stored_vote vote)
{
	const uint8_t r = (uint8_t)(role - m->roles);
	if (!can_be_fenced(m, vote.holder))
		return;
	voter_restore(&role->voter, &(struct voter){.holder = vote.holder,
	                                            .granted = vote.granted,
	                                            .by = vote.by,
	                                            .until = m->now,
	                                            .renewed_at = m->now,
	                                            .endless = true,
	                                            .top = vote.granted});
	role->firm_until = m->now;
	if (r < m->setup->role_count)
		role->promised = m->setup->roles[r].identities;
}

void snapshot_take_durable(struct member *m, const struct durable *durable)
{
	m->state_id = m->next_state_id = durable != NULL ? durable->state_id : STATE_ID_UNKNOWN;
	if (durable == NULL)
		return;
	m->incarnation = durable->incarnation;
	m->reserved_epoch = durable->reserved_epoch;
	m->longest_promise = m->longest_on_disk = promise_capped(durable->longest_promise);
	m->reserved_on_disk = durable->reserved_epoch;
	m->paused = durable->paused;
	m->pause_counter = durable->pause_counter;
	for (uint8_t i = 0; i < durable->drain_count; i++) {
		const uint8_t p = member_index(m, durable->drains[i].member);
		if (p != NO_MEMBER && p != m->setup->self)
			m->peers[p].drain = durable->drains[i];
	}
	m->voters = durable->voters;
	for (uint8_t i = 0; i < durable->role_count; i++) {
		struct role *role = slot_of(m, durable->roles[i].role);
		if (role == NULL)
			continue;
		role->record = role->stored = durable->roles[i].record;
		role->failures = durable->roles[i].failures;
		take_stored_vote(m, role, durable->roles[i].vote);
	}
	/* Every epoch up to the reserved end may have been granted or used before the reboot. */
	epochs_begin(m, durable->reserved_epoch);
}

/* Abstains until a kept promise is over, because the role table has no room to remember it. The
 * file's other roles may have the same resources, so none of them may be granted meanwhile. A
 * non-expiring promise binds for the longest promise. */
static void abstain_instead(struct member *m, const struct kept_role *kept, struct instant now)
{
	struct instant until = kept->endless ? instant_plus(now, m->longest_promise) : kept->until;
	if (kept->holder != 0)
		m->abstain_until = instant_later(m->abstain_until, until);
}

static void resume_lease(struct member *m, uint8_t r, const struct kept_role *kept,
                         struct instant now)
{
	const struct setup_role *file = &m->setup->roles[r];
	struct claim *claim = &m->roles[r].claim;
	lease_restore(claim, kept->lease_end);
	/* confirmed_at is only an estimate; after a gap the lease is confirmed again. */
	claim->confirmed_at =
	    instant_earlier(now, instant_minus(kept->lease_end, m->granted.lease));
	claim->release_limit = kept->release_limit;
	sharing_resume(claim, &kept->covers, file->retired ? &kept->covers : &file->identities,
	               now);
	gated_resume(m, r, kept->is_gated);
}

static void resume_claim(struct member *m, struct role *role, const struct kept_role *kept,
                         struct instant now)
{
	/* The member continues as if the previous process had been slow. Saying `none` would free
	 * promises while resources are still up, so an expired lease must end in a release. */
	struct claim *claim = &role->claim;
	resume_lease(m, (uint8_t)(role - m->roles), kept, now);
	bool holds = kept->claim == CLAIM_HOLDING && !kept->releasing &&
	             instant_before(now, claim->lease_end);
	claim_restore(role, holds, kept->phase, now);
	claim->reason = kept->releasing && instant_before(now, claim->lease_end)
	                    ? kept->reason
	                    : RELEASE_RESTARTED;
	claim->successor = claim->reason != RELEASE_RESTARTED ? kept->successor : 0;
	claim->policy.placed = (holds || claim->successor != 0) && kept->placed;
	claim->policy.ignores_penalties = holds && kept->ignores_penalties;
	claim->policy.is_resumed = true;
	claim->first_seq = 1;
	claim->release_due = !holds;
	/* A role that the previous process could not prove down may still be running. */
	claim->may_run = !holds && kept->may_run;
	role_set_owner(role, m->self_id, claim->epoch);
}

/* A reload does not lift failover_limit, but a shorter window in the new file shortens the wait. */
static void take_failovers(struct member *m, uint8_t r, const struct kept_role *kept,
                           struct instant now)
{
	struct role *role = &m->roles[r];
	if (r >= m->setup->role_count || m->setup->roles[r].failovers == 0)
		return;
	role->failovers_full_at = instant_earlier(
	    kept->failovers_full_at, instant_plus(now, m->setup->roles[r].failover_window));
	role->lost_epoch = kept->lost_epoch;
	role_set_owner(role, kept->lost_owner, kept->lost_epoch);
}

/* Restores the proof that copies may be rewound. The proof lasts as long as the ownership, so that
 * a reload costs no new copy of the data. */
static void take_rewindable(const struct member *m, struct role *role, const struct kept_role *kept)
{
	struct rewind_proof *proof = &role->replication.proof;
	*proof = (struct rewind_proof){.epoch = kept->claim_epoch,
	                               .primary = m->setup->self,
	                               .needed = quorum_of(m->voters.count),
	                               .lineage = succession_lineage(&m->membership.stored)};
	for (uint8_t i = 0; i < COPIES_MAX && kept->rewindable[i] != 0; i++)
		proof->nodes |= member_bit(member_index(m, kept->rewindable[i]));
}

static void keep_rewindable(const struct member *m, const struct role *role, struct kept_role *kept)
{
	const struct rewind_proof *proof = &role->replication.proof;
	if (proof->primary != m->setup->self || proof->epoch != role->claim.epoch)
		return;
	for (uint8_t p = 0, count = 0; proof->nodes >> p != 0 && count < COPIES_MAX; p++)
		if (set_has(proof->nodes, p))
			kept->rewindable[count++] = m->setup->members[p].id;
}

static void take_kept_role(struct member *m, const struct kept_role *kept, struct instant now)
{
	struct role *role = slot_of(m, kept->role);
	if (role == NULL) {
		abstain_instead(m, kept, now);
		return;
	}
	const uint8_t r = (uint8_t)(role - m->roles);
	const bool is_up = kept->claim == CLAIM_HOLDING || kept->claim == CLAIM_RELEASING;
	/* A claim is not resumed if it was seeking when the process died, or if the setup does not
	 * list this member for the role, not even as retired. Such a claim is gone, and nothing is
	 * up. */
	const bool resumes = is_up && member_is_candidate(m, r);
	const struct voter vote = {
	    .holder = !resumes && kept->holder == m->self_id ? 0 : kept->holder,
	    .granted = kept->granted,
	    .by = kept->by,
	    .until = kept->until,
	    .renewed_at = kept->renewed_at,
	    .endless = kept->endless && can_be_fenced(m, kept->holder),
	    .top = kept->top,
	};
	voter_restore(&role->voter, &vote);
	role->firm_until = kept->until;
	role->promised = kept->promised;
	role->claim.epoch = kept->claim_epoch;
	role->claim.won = kept->won;
	role->replication.highest_durable = kept->highest_durable;
	take_failovers(m, r, kept, now);
	if (!resumes)
		return;
	take_rewindable(m, role, kept);
	resume_claim(m, role, kept, now);
}

void member_find_remains(struct member *m, uint8_t r, uint64_t epoch, struct instant now)
{
	struct role *role = &m->roles[r];
	const struct kept_role kept = {.claim = CLAIM_RELEASING,
	                               .covers = m->setup->roles[r].identities,
	                               .lease_end = now,
	                               .release_limit = release_whole(m, r)};
	assert(role->claim.state == CLAIM_NONE && member_is_candidate(m, r));
	/* Any epoch will do to give a role up, but it must be one that this member can have
	 * used. */
	role->claim.epoch = epoch > 0 && epoch <= m->reserved_on_disk ? epoch : 1;
	voter_raise_top(&role->voter, role->claim.epoch);
	resume_claim(m, role, &kept, now);
}

/* The kept state names only the peer's newest page, so all earlier pages count as heard. */
static void take_heard(struct member *m, uint8_t peer, struct stamp heard)
{
	m->heard[peer] = replay_window_up_to(heard);
	m->peers[peer].heard = m->peers[peer].requests_from = heard;
}

/* Epochs used on this boot are kept with each role; epochs used earlier are known only if the
 * previous process knew them. A role that the previous process did not have is treated as after a
 * reboot. */
static void take_kept_epochs(struct member *m, const struct kept *kept)
{
	uint64_t reserved = m->epoch_jump;
	m->epoch_jump = kept->epoch_jump;
	m->epoch_floor = reserved;
	for (uint8_t r = 0; r < m->role_count; r++) {
		bool is_kept = false;
		for (uint8_t i = 0; i < kept->role_count; i++)
			is_kept |= kept->roles[i].role == m->roles[r].id;
		if (!is_kept)
			voter_raise_top(&m->roles[r].voter, reserved);
	}
}

/* Restores the history of contacts and failures, which a shutdown forgets. An edit of the file ends
 * the back-off, because the edit may have fixed the cause. */
static void take_history(struct member *m, const struct kept *kept)
{
	for (uint8_t i = 0; i < kept->peer_count; i++) {
		const uint8_t peer = member_index(m, kept->peers[i].member);
		if (peer != NO_MEMBER)
			m->peers[peer].earlier = kept->peers[i].contact;
	}
	for (uint8_t i = 0; i < kept->role_count; i++) {
		const uint8_t r = roles_find(m, kept->roles[i].role);
		if (r >= m->setup->role_count || kept->config_digest != m->setup->config_digest)
			continue;
		m->roles[r].failed_at = kept->roles[i].failed_at;
		m->roles[r].peer_failure = kept->roles[i].peer_failure;
		m->roles[r].retry_at = kept->roles[i].retry_at;
	}
}

static void snapshot_take_kept(struct member *m, const struct kept *kept, struct instant now)
{
	if (kept->incarnation > m->incarnation)
		m->incarnation = kept->incarnation;
	/* The previous process found the disk outdated, and died before it could record that. */
	if (kept->state_id != m->state_id)
		m->state_id = m->next_state_id = STATE_ID_UNKNOWN;
	m->abstain_until = kept->abstain_until;
	/* Abstain for as long as a lease may rest on the lost vote; see membership_is_complete. */
	if (m->state_id == STATE_ID_UNKNOWN && kept->state_id != STATE_ID_UNKNOWN)
		m->abstain_until = instant_later(m->abstain_until,
		                                 instant_plus(now, timing_promise(kept->granted)));
	m->granted = kept->granted;
	m->disarm = kept->disarm;
	take_kept_epochs(m, kept);
	for (uint8_t i = 0; i < kept->peer_count; i++) {
		uint8_t peer = member_index(m, kept->peers[i].member);
		if (peer != NO_MEMBER)
			take_heard(m, peer, kept->peers[i].heard);
	}
	for (uint8_t i = 0; i < kept->role_count; i++)
		take_kept_role(m, &kept->roles[i], now);
	if (!kept->leaving)
		take_history(m, kept);
}

void snapshot_begin(struct member *m, const struct durable *durable, const struct kept *kept,
                    struct instant now)
{
	const struct span promise = timing_promise(m->timing);
	m->granted = m->timing;
	m->reconfirm_since = m->outbid_at = INSTANT_PAST;
	/* Abstain until any promise that this member made before it lost its memory is over. */
	m->longest_promise = m->longest_promise.ns > promise.ns ? m->longest_promise : promise;
	m->abstain_until = instant_plus(now, m->longest_promise);
	m->needed_since = now;
	m->has_kept = kept != NULL;
	if (kept != NULL)
		snapshot_take_kept(m, kept, now);
	/* The disk may be an image from before the founding, whose state id has voted since. */
	if (kept == NULL && !membership_has_cluster(m))
		m->state_id = m->next_state_id = STATE_ID_UNKNOWN;
	long_promise_begin(m, durable, kept);
	m->abstaining = instant_before(now, m->abstain_until);
	for (uint8_t r = 0; r < m->role_count; r++)
		m->roles[r].stored_vote = record_vote_of(m, &m->roles[r]);
	recovery_refresh(m);
	m->incarnation++;
	m->reserved_epoch = epoch_block_end(m->reserved_epoch);
	/* The first snapshot holds the new incarnation, reserved epochs and longest promise.
	 * Nothing is sent or granted until it is written. */
	m->write_seq = 1;
	m->incarnation_write_seq = m->reserved_write_seq = m->longest_write_seq = 1;
}

/*
 * Each stored incarnation reserves the next one. Only the direct successor on the same boot may use
 * that before it is written, and a start without memory skips it, so no number is used twice.
 *
 * The successor acts on the state that it read as if its own write had ended. That is sound only
 * if its predecessor had no write pending: otherwise the file may show what was never synced, or
 * lack a vote that the memory has.
 */
uint64_t member_use_reserve(struct member *m, const struct durable *durable,
                            const struct kept *kept)
{
	assert(m->persisted == 0);
	if (durable != NULL && kept == NULL)
		m->incarnation++;
	if (durable == NULL || kept == NULL || kept->stored_incarnation != durable->incarnation ||
	    m->relearning || m->write_seq != m->incarnation_write_seq)
		return 0;
	m->reserved_write_seq = m->longest_write_seq = ++m->write_seq;
	return m->incarnation_write_seq;
}

uint64_t member_durable(const struct member *m, struct durable *out)
{
	*out = (struct durable){
	    .incarnation = m->incarnation,
	    .reserved_epoch = m->reserved_epoch,
	    .longest_promise = m->longest_promise,
	    .long_promise = m->long_promises.newest,
	    .roles_id = m->long_promises.newest.roles != 0 ? m->roles_id : 0,
	    .paused = m->paused,
	    .pause_counter = m->pause_counter,
	    .state_id = m->next_state_id,
	    .voters = membership_is_storing(m) ? m->membership.next_voters : m->voters,
	    .succession = m->membership.next,
	    .witness_version = m->passive.highest,
	};
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (m->peers[p].drain.paused)
			out->drains[out->drain_count++] = m->peers[p].drain;
	for (uint8_t r = 0; r < m->role_count; r++) {
		const struct role *role = &m->roles[r];
		if (role->record.epoch == 0 && role->failures == 0 && role->stored_vote.holder == 0)
			continue;
		out->roles[out->role_count++] = (struct durable_role){.role = role->id,
		                                                      .record = role->record,
		                                                      .failures = role->failures,
		                                                      .vote = role->stored_vote};
	}
	return m->write_seq;
}

static struct last_contact last_contact_of(const struct peer *peer)
{
	if (peer->heard_at.ns == INSTANT_PAST.ns)
		return peer->earlier;
	return (struct last_contact){true, peer->leaving, peer->stray, peer->heard_at};
}

void member_keep(const struct member *m, struct kept *out)
{
	out->incarnation = m->incarnation;
	out->cluster_id = m->membership.stored.cluster_id;
	out->state_id = m->next_state_id;
	out->stored_incarnation = m->persisted == m->write_seq ? m->incarnation : 0;
	out->is_current = m->pair.is_current;
	out->contact_until = m->pair.contact_until;
	out->abstain_until = m->abstain_until;
	out->epoch_jump = m->epoch_jump;
	out->granted = m->granted;
	out->disarm = m->disarm;
	out->config_digest = m->setup->config_digest;
	out->leaving = m->leaving;
	out->peer_count = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (m->heard[p].newest.incarnation != 0)
			out->peers[out->peer_count++] =
			    (struct kept_peer){.member = m->setup->members[p].id,
			                       .heard = m->heard[p].newest,
			                       .contact = last_contact_of(&m->peers[p])};
	out->role_count = m->role_count;
	for (uint8_t r = 0; r < m->role_count; r++) {
		const struct role *role = &m->roles[r];
		const bool is_lost = role->lost_epoch == role->noted_owner_epoch;
		out->roles[r] = (struct kept_role){
		    .role = role->id,
		    .holder = role->voter.holder,
		    .granted = role->voter.granted,
		    .by = role->voter.by,
		    .until = slew_kept_promise(m, r),
		    .renewed_at = role->voter.renewed_at,
		    .endless = role->voter.endless,
		    .abstains = long_promise_is_forgotten(m, r),
		    .promised = role->promised,
		    .top = role->voter.seen,
		    .highest_durable = role->replication.highest_durable,
		    .failovers_full_at = role->failovers_full_at,
		    .lost_owner = is_lost ? role->last_owner : 0,
		    .lost_epoch = is_lost ? role->lost_epoch : 0,
		    .claim = role->claim.state,
		    .claim_epoch = role->claim.epoch,
		    .won = role->claim.won,
		    .successor = role->claim.successor,
		    .failed_at = role->failed_at,
		    .retry_at = role->retry_at,
		    .peer_failure = role->peer_failure,
		    .covers = role->claim.covers,
		    .lease_end = slew_kept_lease(m, &role->claim),
		    .release_limit = role->claim.release_limit,
		    .releasing = role->claim.state == CLAIM_RELEASING,
		    .reason = role->claim.forced ? RELEASE_RESTARTED : role->claim.reason,
		    .may_run = role->claim.may_run,
		    .placed = role->claim.policy.placed,
		    .ignores_penalties = role->claim.policy.ignores_penalties,
		    .is_gated = role->claim.is_gated,
		    .phase = role->phase,
		};
		keep_rewindable(m, role, &out->roles[r]);
	}
}
