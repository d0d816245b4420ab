/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Forms a group around each node in turn, and compares the others with the best group. A missing
 * digest between two nodes does not count against them.
 */
#include "proto/wire/match.h"

#include <assert.h>
#include <stddef.h>
#include <string.h>

static const struct match_digest *digest_for(const struct match_node *node, uint64_t member)
{
	for (uint8_t i = 0; i < node->report->digest_count; i++)
		if (node->report->digests[i].member == member)
			return &node->report->digests[i];
	return NULL;
}

static bool has_it(const struct match_node *node)
{
	return node->report != NULL && node->report->state == MATCH_READ;
}

static bool agree(const struct match_node *a, const struct match_node *b, bool differ)
{
	const struct match_digest *one = digest_for(a, b->id), *other = digest_for(b, a->id);

	return one == NULL || other == NULL || (one->digest != other->digest) == differ;
}

/* Differing is not transitive, so a node is compared with every node that is already in the
 * group. */
static uint16_t group_of(const struct match_node *nodes, uint8_t count, uint8_t first, bool differ)
{
	uint16_t group = (uint16_t)(1u << first);

	for (uint8_t i = 0; i < count; i++) {
		bool fits = has_it(&nodes[i]) && agree(&nodes[first], &nodes[i], differ);

		for (uint8_t j = 0; j < i && fits && differ; j++)
			fits = (group >> j & 1) == 0 || agree(&nodes[j], &nodes[i], differ);
		if (fits)
			group |= (uint16_t)(1u << i);
	}
	return group;
}

static unsigned size_of(uint16_t set)
{
	unsigned size = 0;

	for (; set != 0; set &= (uint16_t)(set - 1))
		size++;
	return size;
}

static uint16_t best_group(const struct match_node *nodes, uint8_t count, bool differ)
{
	uint16_t best = 0;
	unsigned most = 0;

	for (uint8_t i = 0; i < count; i++) {
		const uint16_t group = has_it(&nodes[i]) ? group_of(nodes, count, i, differ) : 0;
		const unsigned size = size_of(group);

		if (size > most) {
			best = group;
			most = size;
		}
	}
	return best;
}

struct match_verdict match_judge(const struct match_node *nodes, uint8_t count, uint8_t owner,
                                 bool differ)
{
	struct match_verdict verdict = {0};

	assert(count <= MEMBERS_MAX && owner <= count);
	verdict.good = owner < count && has_it(&nodes[owner])
	                   ? group_of(nodes, count, owner, differ)
	                   : best_group(nodes, count, differ);
	for (uint8_t i = 0; i < count; i++) {
		const uint16_t bit = (uint16_t)(1u << i);

		if (nodes[i].report == NULL)
			continue;
		if (nodes[i].report->state == MATCH_MISSING)
			verdict.missing |= bit;
		else if (nodes[i].report->state == MATCH_UNREADABLE)
			verdict.unreadable |= bit;
		else if ((verdict.good & bit) == 0)
			verdict.odd |= bit;
	}
	return verdict;
}

bool match_yields(const struct match_verdict *verdict, const struct match_node *nodes,
                  uint8_t count, uint8_t self)
{
	if (((verdict->odd | verdict->missing | verdict->unreadable) >> self & 1) == 0)
		return false;
	for (uint8_t i = 0; i < count; i++)
		if ((verdict->good >> i & 1) != 0 && nodes[i].is_fit)
			return true;
	return false;
}

void match_clocks(int64_t offsets[MEMBERS_MAX], uint8_t count)
{
	int64_t middle = 0;

	assert(count <= MEMBERS_MAX);
	for (uint8_t i = 0; i < count; i++) {
		uint8_t before = 0;

		for (uint8_t j = 0; j < count; j++)
			if (offsets[j] < offsets[i] || (offsets[j] == offsets[i] && j < i))
				before++;
		if (before == (count - 1) / 2)
			middle = offsets[i];
	}
	for (uint8_t i = 0; i < count; i++)
		offsets[i] -= middle;
}
