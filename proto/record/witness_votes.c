/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Encodes and validates the votes of a passive witness. Members of different versions share these
 * bytes, so the order is spelled out here and does not follow the structs. A change needs a new
 * version in the signed header.
 */
#include "proto/record/witness_votes.h"

#include "proto/base/bytes.h"

/* The highest version: beyond what writes and restarts can reach, and far from wrapping around. */
static const uint64_t VERSION_MAX = UINT64_C(1) << 62;

/* The longest lease in a stored vote; heartbeat_check has the same limit. */
static const int64_t LEASE_MAX_NS = INT64_C(600) * 1000000000;

/* Writes `value`, or reads a number of at most `max`; returns it. */
static uint64_t pack_bounded(struct codec *codec, uint64_t value, uint64_t max)
{
	varint_u64(codec, &value);
	codec->has_failed |= value > max;
	return value > max ? 0 : value;
}

static void pack_stamp(struct codec *codec, struct stamp *stamp)
{
	stamp->incarnation = (uint32_t)pack_bounded(codec, stamp->incarnation, UINT32_MAX);
	varint_u64(codec, &stamp->seq);
}

static void pack_set(struct codec *codec, struct in_sync_set *set)
{
	uint8_t bytes[IN_SYNC_SET_BYTES];
	struct writer writer = {bytes, sizeof bytes, 0};

	if (set->version != 0)
		in_sync_put(&writer, set);
	struct reader reader = {bytes, (size_t)pack_bounded(codec, writer.used, sizeof bytes),
	                        false};
	varint_bytes(codec, bytes, reader.left);
	if (codec->is_reading && !codec->has_failed && reader.left > 0)
		codec->has_failed =
		    !in_sync_get(&reader, set) || reader.truncated || reader.left > 0;
}

static void pack_vote(struct codec *codec, struct witness_vote *vote)
{
	struct identities *set = &vote->identities;

	varint_u64(codec, &vote->role);
	varint_u64(codec, &vote->holder);
	varint_u64(codec, &vote->granted);
	pack_stamp(codec, &vote->by);
	varint_i64(codec, &vote->lease.ns);
	varint_i64(codec, &vote->release.ns);
	vote->endless = pack_bounded(codec, vote->endless, 1) != 0;
	varint_u64(codec, &vote->top);
	varint_u64(codec, &vote->record.epoch);
	vote->record.counter = (uint32_t)pack_bounded(codec, vote->record.counter, UINT32_MAX);
	vote->record.wanted = (enum wanted)pack_bounded(codec, vote->record.wanted, WANTED_STOPPED);
	pack_set(codec, &vote->record.in_sync);
	set->count = (uint8_t)pack_bounded(codec, set->count, IDENTITIES_MAX);
	for (uint8_t i = 0; i < set->count; i++)
		set->ids[i] = (uint32_t)pack_bounded(codec, set->ids[i], UINT32_MAX);
}

void witness_mark_pack(struct codec *codec, struct witness_mark *mark)
{
	varint_u64(codec, &mark->version);
	varint_u64(codec, &mark->writer);
	pack_stamp(codec, &mark->by);
}

bool witness_mark_equal(const struct witness_mark *a, const struct witness_mark *b)
{
	return a->version == b->version && a->writer == b->writer && stamp_equal(a->by, b->by);
}

const struct witness_vote *witness_votes_find(const struct witness_votes *votes, uint64_t role)
{
	for (uint8_t i = 0; i < votes->count; i++)
		if (votes->votes[i].role == role)
			return &votes->votes[i];
	return NULL;
}

bool witness_votes_are_complete(const struct witness_votes *votes)
{
	return (votes->mark.version < WITNESS_VERSION_LEAP || votes->is_rebuilt) &&
	       votes->count < ROLES_MAX;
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
	       vote->by.incarnation <= INCARNATION_MAX &&
	       (vote->holder == 0 || (vote->granted > 0 && vote->by.incarnation > 0));
}

/* The votes that 0.9.0 wrote have no cluster id, so a bit of the count says whether one follows.
 * Another bit holds is_rebuilt. */
static void pack_count_and_cluster(struct codec *codec, struct witness_votes *votes)
{
	const uint64_t is_rebuilt = 1 << 7, has_cluster_id = 1 << 8;
	uint64_t word = votes->count | (votes->is_rebuilt ? is_rebuilt : 0) |
	                (votes->cluster_id != CLUSTER_ID_LEGACY ? has_cluster_id : 0);

	varint_u64(codec, &word);
	const uint64_t count = word & ~(is_rebuilt | has_cluster_id);
	codec->has_failed |= count > ROLES_MAX;
	votes->count = count > ROLES_MAX ? 0 : (uint8_t)count;
	votes->is_rebuilt = (word & is_rebuilt) != 0;
	if ((word & has_cluster_id) != 0)
		varint_u64(codec, &votes->cluster_id);
}

void witness_votes_pack(struct codec *codec, struct witness_votes *votes)
{
	witness_mark_pack(codec, &votes->mark);
	varint_u64(codec, &votes->voters);
	pack_count_and_cluster(codec, votes);
	for (uint8_t i = 0; i < votes->count; i++)
		pack_vote(codec, &votes->votes[i]);
	if (!codec->is_reading || codec->has_failed)
		return;
	codec->has_failed = votes->mark.version == 0 || votes->mark.version > VERSION_MAX;
	for (uint8_t i = 0; i < votes->count; i++)
		codec->has_failed |= !is_sound(votes, i);
}
