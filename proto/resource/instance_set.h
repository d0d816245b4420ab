/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Sets of resource instances, as bits. Bit i stands for row i of the node's table (instances.h).
 */
#pragma once

#include <stdint.h>

enum {
	/* The table has room for the 128 resources of a file, and for twice as many run records. */
	INSTANCES_MAX = 384,
	NO_INSTANCE = INSTANCES_MAX,
	INSTANCE_SET_WORDS = INSTANCES_MAX / 64,
};

struct instance_set {
	uint64_t words[INSTANCE_SET_WORDS];
};

static inline bool instance_set_has(const struct instance_set *set, uint16_t index)
{
	return (set->words[index / 64] >> index % 64 & 1) != 0;
}

static inline void instance_set_add(struct instance_set *set, uint16_t index)
{
	set->words[index / 64] |= UINT64_C(1) << index % 64;
}

static inline void instance_set_remove(struct instance_set *set, uint16_t index)
{
	set->words[index / 64] &= ~(UINT64_C(1) << index % 64);
}

static inline void instance_set_unite(struct instance_set *set, const struct instance_set *other)
{
	for (unsigned w = 0; w < INSTANCE_SET_WORDS; w++)
		set->words[w] |= other->words[w];
}

static inline void instance_set_subtract(struct instance_set *set, const struct instance_set *other)
{
	for (unsigned w = 0; w < INSTANCE_SET_WORDS; w++)
		set->words[w] &= ~other->words[w];
}

/* Returns whether the two sets have an instance in common. */
static inline bool instance_sets_meet(const struct instance_set *a, const struct instance_set *b)
{
	uint64_t common = 0;
	for (unsigned w = 0; w < INSTANCE_SET_WORDS; w++)
		common |= a->words[w] & b->words[w];
	return common != 0;
}
