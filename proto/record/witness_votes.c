/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Encodes and validates the votes of a passive witness. Members of different versions share these
 * bytes, so the order is spelled out here and does not follow the structs. A change needs a new
 * version in the signed header.
 */
#include "proto/record/witness_votes.h"

/* Beyond what writes and restarts can reach, and far from wrapping around. */
static const uint64_t VERSION_MAX = UINT64_C(1) << 62;

/* The same limit as in heartbeat_check. */
static const int64_t LEASE_MAX_NS = INT64_C(600) * 1000000000;

/* Writes `value`, or reads a number of at most `max`; returns it. */
static uint64_t pack_bounded(struct packer *packer, uint64_t value, uint64_t max)
{
	pack_number(packer, &value);
	packer->has_failed |= value > max;
	return value > max ? 0 : value;
}

static void pack_stamp(struct packer *packer, struct stamp *stamp)
{
	stamp->incarnation = (uint32_t)pack_bounded(packer, stamp->incarnation, UINT32_MAX);
	pack_number(packer, &stamp->seq);
}

static void pack_vote(struct packer *packer, struct witness_vote *vote)
{
	struct identities *set = &vote->identities;

	pack_number(packer, &vote->role);
	pack_number(packer, &vote->holder);
	pack_number(packer, &vote->granted);
	pack_stamp(packer, &vote->by);
	pack_signed(packer, &vote->lease.ns);
	pack_signed(packer, &vote->release.ns);
	vote->endless = pack_bounded(packer, vote->endless, 1) != 0;
	pack_number(packer, &vote->top);
	pack_number(packer, &vote->record.epoch);
	vote->record.counter = (uint32_t)pack_bounded(packer, vote->record.counter, UINT32_MAX);
	vote->record.wanted =
	    (enum wanted)pack_bounded(packer, vote->record.wanted, WANTED_STOPPED);
	set->count = (uint8_t)pack_bounded(packer, set->count, IDENTITIES_MAX);
	for (uint8_t i = 0; i < set->count; i++)
		set->ids[i] = (uint32_t)pack_bounded(packer, set->ids[i], UINT32_MAX);
}

void witness_mark_pack(struct packer *packer, struct witness_mark *mark)
{
	pack_number(packer, &mark->version);
	pack_number(packer, &mark->writer);
	pack_stamp(packer, &mark->by);
}

bool witness_mark_equal(const struct witness_mark *a, const struct witness_mark *b)
{
	return a->version == b->version && a->writer == b->writer && stamp_equal(a->by, b->by);
}

static bool is_span(struct span span)
{
	return span.ns >= 0 && span.ns <= LEASE_MAX_NS;
}

static bool is_sound(const struct witness_votes *votes, uint8_t i)
{
	const struct witness_vote *vote = &votes->votes[i];

	for (uint8_t j = 0; j < i; j++)
		if (votes->votes[j].role == vote->role)
			return false;
	return vote->role != 0 && vote->top <= EPOCH_MAX && vote->granted <= vote->top &&
	       vote->record.epoch <= EPOCH_MAX && is_span(vote->lease) && is_span(vote->release) &&
	       vote->by.incarnation < INCARNATION_MAX &&
	       (vote->holder == 0 || (vote->granted > 0 && vote->by.incarnation > 0));
}

void witness_votes_pack(struct packer *packer, struct witness_votes *votes)
{
	witness_mark_pack(packer, &votes->mark);
	pack_number(packer, &votes->voters);
	votes->count = (uint8_t)pack_bounded(packer, votes->count, ROLES_MAX);
	for (uint8_t i = 0; i < votes->count; i++)
		pack_vote(packer, &votes->votes[i]);
	if (!packer->is_reading || packer->has_failed)
		return;
	packer->has_failed = votes->mark.version == 0 || votes->mark.version > VERSION_MAX;
	for (uint8_t i = 0; i < votes->count; i++)
		packer->has_failed |= !is_sound(votes, i);
}
