/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The member of solo.h with a passive witness, whose answers a test makes up. The voters are A, the
 * witness and E; the roles list A, B and E.
 */
#pragma once

#include "tests/proto/solo.h"

enum { WITNESS = C, ROLE = 1, EPOCH = 5 };
/* Of the timing of solo.h, rounded up. */
enum { PROMISE_MS = 2551 };

/* It has sent one page, and has not read the witness yet. Free it with free(). */
struct solo *witnessed_new(void);
void witnessed_send(struct solo *s);
/* A claim to ROLE at EPOCH, which the last page has said. */
struct claim *witnessed_claim(struct solo *s, enum claim_state state);
/* A and E vote for that claim, for a lease from now. */
void witnessed_support(struct solo *s);

/* All are free but that for ROLE, unless `holder` is NO_MEMBER. It is by the stamp of the last page
 * of A, whoever holds it. */
struct witness_votes witnessed_votes(const struct solo *s, uint8_t holder, uint64_t epoch);
/* The answer to a request that was made just now; NULL: the store is empty. */
void witnessed_answer(struct solo *s, const struct witness_votes *votes);
/* Lets the member act: whether it asks to write the vote for ROLE. */
bool witnessed_writes(struct solo *s);
