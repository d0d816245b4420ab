/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The votes of a passive witness as bytes, by the tables of shape.h; and the checks that such a
 * table cannot do.
 */
#include "proto/record/witness_votes.h"

#include "proto/record/shape.h"

/* Far beyond what writes and new starts can reach, and far from where it would begin anew. */
static const uint64_t VERSION_MAX = UINT64_C(1) << 62;

/* As heartbeat_check has it. */
static const int64_t LEASE_MAX_NS = INT64_C(600) * 1000000000;

static const struct field mark_fields[] = {
    {.kind = FIELD_U64, .at = offsetof(struct witness_mark, version)},
    {.kind = FIELD_U64, .at = offsetof(struct witness_mark, writer)},
    {.kind = FIELD_PART, .at = offsetof(struct witness_mark, by), .shape = &stamp_shape},
};
const struct shape witness_mark_shape = {sizeof(struct witness_mark), mark_fields,
                                         sizeof mark_fields / sizeof mark_fields[0]};

static const struct field vote_fields[] = {
    {.kind = FIELD_U64, .at = offsetof(struct witness_vote, role)},
    {.kind = FIELD_U64, .at = offsetof(struct witness_vote, holder)},
    {.kind = FIELD_U64, .at = offsetof(struct witness_vote, granted)},
    {.kind = FIELD_PART, .at = offsetof(struct witness_vote, by), .shape = &stamp_shape},
    {.kind = FIELD_I64, .at = offsetof(struct witness_vote, lease)},
    {.kind = FIELD_I64, .at = offsetof(struct witness_vote, release)},
    {.kind = FIELD_BOOL, .at = offsetof(struct witness_vote, endless)},
    {.kind = FIELD_U64, .at = offsetof(struct witness_vote, top)},
    {.kind = FIELD_PART, .at = offsetof(struct witness_vote, record), .shape = &record_shape},
    {.kind = FIELD_PART,
     .at = offsetof(struct witness_vote, identities),
     .shape = &identities_shape},
};
static const struct shape vote_shape = {sizeof(struct witness_vote), vote_fields,
                                        sizeof vote_fields / sizeof vote_fields[0]};

static const struct field votes_fields[] = {
    {.kind = FIELD_PART, .at = offsetof(struct witness_votes, mark), .shape = &witness_mark_shape},
    {.kind = FIELD_U8, .at = offsetof(struct witness_votes, count), .below = ROLES_MAX + 1},
    {.kind = FIELD_PART,
     .at = offsetof(struct witness_votes, votes),
     .shape = &vote_shape,
     .count = ROLES_MAX},
    {.kind = FIELD_U64, .at = offsetof(struct witness_votes, voters)},
};
const struct shape witness_votes_shape = {sizeof(struct witness_votes), votes_fields,
                                          sizeof votes_fields / sizeof votes_fields[0]};

void witness_mark_pack(struct packer *packer, struct witness_mark *mark)
{
	shape_pack(packer, &witness_mark_shape, mark);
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
	shape_pack(packer, &witness_votes_shape, votes);
	if (!packer->is_reading || packer->has_failed)
		return;
	packer->has_failed = votes->mark.version == 0 || votes->mark.version > VERSION_MAX;
	for (uint8_t i = 0; i < votes->count; i++)
		packer->has_failed |= !is_sound(votes, i);
}
