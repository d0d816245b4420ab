/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The contracts of the voter that other proofs use; voter.c proves them.
 */
#pragma once

#include "proto/lease/voter.h"
#include "tests/proofs/contracts/common.h"

/*@
requires \valid_read(voter);
assigns \nothing;
ensures by_time: \result != 0 <==>
	voter->holder == 0 || (!voter->endless && now.ns >= voter->until.ns);
*/
bool voter_is_free(const struct voter *voter, struct instant now);

/*@
requires \valid(voter);
assigns voter->top, voter->seen;
ensures voter->top == \max(\old(voter->top), epoch);
ensures voter->seen == \max(\old(voter->seen), epoch);
*/
void voter_raise_top(struct voter *voter, uint64_t epoch);

/*@
requires \valid(voter);
assigns voter->seen;
ensures voter->seen == \max(\old(voter->seen), epoch);
*/
void voter_raise_seen(struct voter *voter, uint64_t epoch);
