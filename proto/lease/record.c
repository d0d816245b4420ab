/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What must be on disk: the operators' records, the reserved epochs, the longest promise, and the
 * votes that do not expire. A member reports only what its disk holds, never what it only intends
 * to write.
 */
#include "proto/lease/record.h"

#include <assert.h>

#include "proto/lease/epochs.h"
#include "proto/lease/long_promise.h"
#include "proto/lease/voter.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"

static void adopt(struct step *step, uint8_t r, struct record record)
{
	struct role *role = &step->m->roles[r];
	bool restarted = role->record.wanted == WANTED_STOPPED && record.wanted == WANTED_STARTED;
	/* Only an owner writes a record, so the holder has been succeeded (voter.c). Otherwise a
	 * voter that was away would have a former owner fenced. For the equality, see store_vote.
	 */
	if (role->record.epoch == role->voter.granted && record.epoch > role->voter.granted)
		voter_expect_off(&role->voter, role->voter.holder);
	role->record = record;
	role->record_write_seq = step_persist(step);
	if (restarted) {
		/* By starting a stopped role, an operator asks for another attempt. */
		role->failures = 0;
		role->retry_at = step->now;
	}
}

void record_hear(struct step *step, uint8_t r, const struct record *record)
{
	if (!record_newer(record, &step->m->roles[r].record))
		return;
	adopt(step, r, *record);
	/* Count the record's epoch as seen, whatever `top` came with it: an owner at a lower epoch
	 * would have to give up at once. */
	voter_raise_seen(&step->m->roles[r].voter, record->epoch);
}

/* No operator gives enough commands to exhaust the counters, but a lying member can report that. A
 * further record then needs a new epoch: the owner gives up, and the next owner counts from 0. */
bool record_is_last(const struct record *record)
{
	return record->counter == UINT32_MAX || record->in_sync.version == UINT32_MAX;
}

bool record_is_followed(const struct record *record, uint64_t follows)
{
	return follows == record->counter || (follows == UINT32_MAX && record->counter == 0);
}

void record_write(struct step *step, uint8_t r, enum wanted wanted)
{
	const struct role *role = &step->m->roles[r];
	assert(role->claim.state == CLAIM_HOLDING);
	assert(role->record.epoch <= role->claim.epoch);
	assert(!record_is_last(&role->record));
	adopt(step, r,
	      (struct record){role->claim.epoch, role->record.counter + 1, wanted,
	                      role->record.in_sync});
}

void record_write_set(struct step *step, uint8_t r, const struct in_sync_set *set)
{
	const struct role *role = &step->m->roles[r];
	struct record record = role->record;
	assert(role->claim.state >= CLAIM_HOLDING && record.epoch == role->claim.epoch);
	assert(!record_is_last(&record));
	record.in_sync = *set;
	record.in_sync.version = role->record.in_sync.version + 1;
	adopt(step, r, record);
}

/* Rewrites the record with this owner's epoch. An earlier owner's write that never reached a
 * majority may be on some disk; the new epoch makes what this owner's majority knows outrank that
 * write forever. */
void record_restamp(struct step *step, uint8_t r)
{
	struct record record = step->m->roles[r].record;
	if (record.epoch > step->m->roles[r].claim.epoch)
		return; /* the record is from a later owner, of which this owner is about to hear */
	const bool is_new = record.epoch < step->m->roles[r].claim.epoch;
	if (is_new && record.counter == UINT32_MAX)
		record.counter = 0;
	if (is_new && (record.in_sync.version == UINT32_MAX || record.in_sync.data == 0))
		record.in_sync.version = record.in_sync.data != 0;
	record.epoch = step->m->roles[r].claim.epoch;
	adopt(step, r, record);
}

bool record_is_decided(const struct member *m, uint8_t r, struct instant now)
{
	const struct role *role = &m->roles[r];
	if (record_newer(&role->record, &role->stored))
		return false;
	uint8_t votes = voters_contain(&m->voters, m->self_id) && !m->relearning;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct peer_role_report *heard = &m->peers[p].roles[r];
		if (p != m->setup->self && peer_counts(m, p, now) && !m->peers[p].relearning &&
		    heard->known && !record_newer(&role->record, &heard->report.record))
			votes++;
	}
	return votes >= quorum_of(m->voters.count);
}

void record_persisted(struct step *step, uint64_t write_seq)
{
	struct member *m = step->m;
	m->persisted = write_seq;
	if (write_seq >= m->reserved_write_seq)
		m->reserved_on_disk = m->reserved_epoch;
	if (write_seq >= m->longest_write_seq)
		m->longest_on_disk = m->longest_promise;
	long_promise_persisted(m, write_seq);
	for (uint8_t r = 0; r < m->role_count; r++) {
		struct role *role = &m->roles[r];
		if (m->persisted < role->record_write_seq ||
		    !record_newer(&role->record, &role->stored))
			continue;
		role->stored = role->record;
		step_changed(step);
	}
}

/*
 * Lowers the stored longest promise, so that a lease that was once long, by mistake or for a while,
 * does not delay every reboot forever. Each promise given before `needed_since` was at most
 * `longest_promise`, so after that time all of them are over; promises given since were at most
 * `longest_needed`. These times are on this member's clock, like the promises. A restart of the
 * process only restarts the wait, and from the moment of the decision nothing longer is granted,
 * whatever the disk still says.
 *
 * A change of the voters waits for the longest promise that they declare (handover.c). Each voter
 * of an owner's majority has made a promise within the owner's lease, so none has forgotten how
 * long that promise was.
 */
static void forget_lapsed_promises(struct step *step)
{
	struct member *m = step->m;
	struct span needed = m->longest_needed;
	if (!instant_reached(step->now, instant_plus(m->needed_since, m->longest_promise)))
		return;
	m->longest_needed = timing_promise(m->timing);
	m->needed_since = step->now;
	if (needed.ns >= m->longest_promise.ns)
		return;
	m->longest_promise = needed;
	if (m->longest_on_disk.ns > needed.ns)
		m->longest_on_disk = needed;
	m->longest_write_seq = step_persist(step);
	step_log(step, (struct decision){
			   .kind = DECISION_PROMISE_LAPSED, .peer = NO_MEMBER, .span = needed});
}

/* --- votes that do not expire */

/* A vote for this member itself is not stored, because a reboot stops what this member runs. */
struct stored_vote record_vote_of(const struct member *m, const struct role *role)
{
	const struct voter *voter = &role->voter;
	if (!voter->endless || voter->holder == 0 || voter->holder == m->self_id)
		return (struct stored_vote){0};
	return (struct stored_vote){voter->holder, voter->granted, voter->by};
}

/*
 * No abstention makes up for a forgotten vote that does not expire. So the vote's holder is on disk
 * before a page shows the vote; renewals and the end of the vote need not wait. A seeker that gave
 * up before the write was done stays on disk, or on a slow disk none of its attempts would ever
 * succeed. So the stored epoch may be too low, but never beside a record of that epoch.
 */
static void store_vote(struct step *step, struct role *role)
{
	const struct stored_vote vote = record_vote_of(step->m, role), was = role->stored_vote;
	if (role->vote_write_seq != 0 && role->voter.holder == 0)
		return;
	if (vote.holder != was.holder || vote.granted != was.granted ||
	    vote.by.incarnation != was.by.incarnation) {
		const uint64_t write_seq = step_persist(step);
		role->stored_vote = vote;
		if (vote.holder != was.holder ||
		    (vote.granted != was.granted && role->record.epoch >= was.granted))
			role->vote_write_seq = vote.holder != 0 ? write_seq : 0;
	}
	if (role->vote_write_seq != 0 && step->m->persisted >= role->vote_write_seq) {
		role->vote_write_seq = 0;
		step_changed(step);
	}
}

/* --- each step */

/* Reserves epochs before they are needed, so that no takeover waits for a disk. */
void record_reserve(struct step *step)
{
	struct member *m = step->m;
	uint64_t used = epochs_to_reserve(m);
	if (m->epoch_floor > used)
		used = m->epoch_floor;
	for (uint8_t r = 0; r < m->role_count; r++) {
		store_vote(step, &m->roles[r]);
		if (m->roles[r].voter.seen > used)
			used = m->roles[r].voter.seen;
	}
	/* Store the promise that this member's own claim would need, also after the timing was
	 * raised. */
	record_need_promise(step, timing_promise(m->timing));
	forget_lapsed_promises(step);
	long_promise_update(step);
	if (used + EPOCH_BLOCK / 2 <= m->reserved_epoch || m->reserved_epoch == EPOCH_MAX)
		return;
	m->reserved_epoch = epoch_block_end(used);
	m->reserved_write_seq = step_persist(step);
	step_log(step, (struct decision){.kind = DECISION_EPOCHS_RESERVED,
	                                 .peer = NO_MEMBER,
	                                 .epoch = m->reserved_epoch});
}

void record_need_promise(struct step *step, struct span promise)
{
	struct member *m = step->m;
	if (promise.ns > m->longest_needed.ns)
		m->longest_needed = promise;
	if (promise.ns <= m->longest_promise.ns)
		return;
	m->longest_promise = promise;
	m->longest_write_seq = step_persist(step);
}

/* A lease that is long by mistake delays other members' reboots only once its node claims a
 * role. */
void record_expect_promise(struct step *step, struct timing timing)
{
	if (timing.lease.ns <= span_ms(LONG_LEASE_MS).ns &&
	    timing.release.ns <= span_ms(LONG_LEASE_MS).ns)
		record_need_promise(step, timing_promise(timing));
}
