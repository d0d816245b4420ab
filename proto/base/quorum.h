/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Counting votes: how many make a majority, and since when or until when a majority agrees.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/limits.h"

/* The instants of the votes that were counted, at most one for each voter. */
struct tally {
	uint8_t count;
	struct instant at[MEMBERS_MAX];
};

/* Returns the size of a majority: more than half of `voters`. Safety rests on the fact that any two
 * majorities share a voter. */
uint8_t quorum_of(uint8_t voters);

void tally_add(struct tally *tally, struct instant at);

/* Returns the latest instant that a majority of `voters` reaches or exceeds, that is, the
 * quorum_of(voters)-th latest vote. Returns INSTANT_PAST if there are fewer votes. */
struct instant tally_majority(const struct tally *tally, uint8_t voters);
