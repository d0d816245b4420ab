/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The contracts of the tally, which quorum.c proves and lease.c uses. Each of them first declares
 * the predicates `sorted` and `inserted`.
 */
#pragma once

#include "proto/base/quorum.h"
#include "tests/proofs/contracts/common.h"

/*@
assigns \nothing;
ensures more_than_half: voters < 2 * \result <= voters + 2;
*/
uint8_t quorum_of(uint8_t voters);

/*@
requires \valid(tally) && tally->count < MEMBERS_MAX && sorted(*tally);
assigns *tally;
ensures sorted: sorted(*tally);
ensures inserted: inserted(\old(*tally), *tally, at.ns);
*/
void tally_add(struct tally *tally, struct instant at);

/*@
requires \valid_read(tally) && tally->count <= MEMBERS_MAX && sorted(*tally);
assigns \nothing;
ensures too_few: 2 * tally->count <= voters ==> \result.ns == INSTANT_PAST.ns;
ensures majority: 2 * tally->count > voters ==>
	\forall integer i; 0 <= 2 * i <= voters ==> tally->at[i].ns >= \result.ns;
ensures latest: 2 * tally->count > voters ==>
	\forall integer i; i < tally->count && 2 * (i + 1) > voters ==>
		tally->at[i].ns <= \result.ns;
*/
struct instant tally_majority(const struct tally *tally, uint8_t voters);
