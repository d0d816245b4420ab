/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Order, digest and arithmetic of generations.
 */
#include "proto/base/generation.h"

#include <string.h>

#include "proto/base/bytes.h"

bool generation_newer(struct generation_id a, struct generation_id than)
{
	if (a.force != than.force)
		return a.force > than.force;
	return a.tag != than.tag ? a.tag > than.tag : a.number > than.number;
}

bool generation_is_first(struct generation_id id)
{
	return id.force == 0 && id.tag == 0 && id.number == 0;
}

bool generation_same_force(struct generation_id a, struct generation_id b)
{
	return a.force == b.force && a.tag == b.tag;
}

uint64_t generation_epoch(struct generation_id id)
{
	return ((uint64_t)id.force + id.number) * GENERATION_EPOCHS;
}

static void put_id(struct writer *writer, struct generation_id id)
{
	writer_put(writer, id.force, 4);
	writer_put(writer, id.tag, 4);
	writer_put(writer, id.number, 4);
}

static bool is_legacy_first(const struct succession *succession)
{
	return succession->cluster_id == CLUSTER_ID_LEGACY && generation_is_first(succession->id);
}

uint64_t generation_digest(const struct succession *succession, const struct voters *voters)
{
	static const char word[] = "generation";
	uint8_t bytes[sizeof word + 8 + 4 * MEMBERS_MAX + 12 + 8 + 1 + 12 + 4 + 8];
	struct writer writer = {bytes, sizeof bytes, sizeof word};
	if (is_legacy_first(succession))
		return voters_digest(voters);
	memcpy(bytes, word, sizeof word);
	writer_put(&writer, voters_digest(voters), 8);
	for (uint8_t i = 0; i < voters->count; i++)
		writer_put(&writer, voters->state_ids[i], 4);
	put_id(&writer, succession->id);
	writer_put(&writer, succession->forcing.maker, 8);
	writer_put(&writer, succession->forcing.others_are_off, 1);
	put_id(&writer, succession->forcing.basis);
	if (succession->forcing.recovery != 0)
		writer_put(&writer, succession->forcing.recovery, 4);
	if (succession->cluster_id != CLUSTER_ID_LEGACY)
		writer_put(&writer, succession->cluster_id, 8);
	return hash_id(bytes, writer.used);
}

uint32_t succession_lineage(const struct succession *succession)
{
	const uint32_t recovery = succession->forcing.recovery;
	return recovery != 0 ? recovery : succession->id.force;
}

bool succession_is_blank(const struct succession *succession)
{
	return generation_is_first(succession->id) && !succession->is_unsettled &&
	       succession->promised == 0;
}

static bool is_set(const struct voters *voters, bool are_initial)
{
	if (voters->count == 0 || voters->count > MEMBERS_MAX)
		return false;
	for (uint8_t i = 0; i < voters->count; i++)
		if (voters->ids[i] <= (i == 0 ? 0 : voters->ids[i - 1]) ||
		    voters->state_ids[i] == STATE_ID_UNKNOWN ||
		    (are_initial && voters->state_ids[i] != STATE_ID_INITIAL))
			return false;
	return true;
}

bool succession_is_sound(const struct succession *succession, const struct voters *voters)
{
	const struct forcing *forcing = &succession->forcing;
	struct voters next = *voters;
	if (succession->cluster_id == CLUSTER_ID_NONE && !succession_is_blank(succession))
		return false;
	if (!is_set(voters, is_legacy_first(succession)) ||
	    succession->accepted > succession->promised ||
	    memchr(forcing->reason, 0, sizeof forcing->reason) == NULL)
		return false;
	if (succession->is_unsettled ? generation_is_first(succession->id)
	                             : succession->is_contested)
		return false;
	if (succession->id.force == 0 ? succession->id.tag != 0 || forcing->maker != 0
	                              : forcing->maker == 0)
		return false;
	if (forcing->recovery != 0 && succession->id.number == 0)
		return false;
	return succession->accepted == 0 ? change_equal(succession->change, (struct change){0})
	                                 : change_apply(succession->change, &next);
}

static bool is_none_or_change(struct change change, struct voters voters)
{
	return change_equal(change, (struct change){0}) || change_apply(change, &voters);
}

bool generation_report_is_sound(const struct generation_report *report, uint64_t digest)
{
	return succession_is_sound(&report->succession, &report->voters) &&
	       is_none_or_change(report->stance.desired, report->voters) &&
	       is_none_or_change(report->stance.proposal, report->voters) &&
	       generation_digest(&report->succession, &report->voters) == digest;
}

bool voters_have_other_state(const struct voters *voters, uint64_t id, uint32_t state_id)
{
	for (uint8_t i = 0; i < voters->count; i++)
		if (voters->ids[i] == id)
			return voters->state_ids[i] != state_id;
	return false;
}

bool change_equal(struct change a, struct change b)
{
	return a.kind == b.kind && a.member == b.member && a.state_id == b.state_id;
}

static void insert(struct voters *voters, uint64_t id, uint32_t state_id)
{
	uint8_t at = voters->count++;
	for (; at > 0 && voters->ids[at - 1] > id; at--) {
		voters->ids[at] = voters->ids[at - 1];
		voters->state_ids[at] = voters->state_ids[at - 1];
	}
	voters->ids[at] = id;
	voters->state_ids[at] = state_id;
}

static void take_out(struct voters *voters, uint64_t id)
{
	struct voters rest = {0};
	for (uint8_t i = 0; i < voters->count; i++)
		if (voters->ids[i] != id)
			insert(&rest, voters->ids[i], voters->state_ids[i]);
	*voters = rest;
}

/* A change adds or removes only one voter, so any majority of the old set shares a voter with any
 * majority of the new set. */
bool change_apply(struct change change, struct voters *voters)
{
	const bool is_in = voters_contain(voters, change.member);
	if (change.kind == CHANGE_ADD && change.member != 0 &&
	    change.state_id != STATE_ID_UNKNOWN && !is_in && voters->count < MEMBERS_MAX)
		insert(voters, change.member, change.state_id);
	else if (change.kind == CHANGE_REMOVE && is_in && voters->count > 1)
		take_out(voters, change.member);
	else
		return false;
	return true;
}

struct change change_between(const struct voters *from, const struct voters *to)
{
	struct change change = {0};
	uint8_t count = 0;
	for (uint8_t i = 0; i < to->count; i++) {
		if (voters_have_other_state(from, to->ids[i], to->state_ids[i]))
			return (struct change){0};
		if (!voters_contain(from, to->ids[i]) && count++ == 0)
			change = (struct change){CHANGE_ADD, to->ids[i], to->state_ids[i]};
	}
	for (uint8_t i = 0; i < from->count; i++)
		if (!voters_contain(to, from->ids[i]) && count++ == 0)
			change = (struct change){CHANGE_REMOVE, from->ids[i], 0};
	return count == 1 ? change : (struct change){0};
}
