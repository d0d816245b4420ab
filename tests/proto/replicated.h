/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The member of solo.h among three, with replicated data in CLAIM_ROLE. Sets of members are written
 * as their letters: "AB".
 */
#pragma once

#include "proto/member.h"
#include "tests/proto/solo.h"

enum { DATA_ID = 0xda7a, POSITION = 1000, FLOOR = 500, MAX_LAG_MS = 1000 };

uint16_t letters(const char *members);

/* It has stored this set at CLAIM_EPOCH, and has heard B and C, whose copies are replicas. Its own
 * copy is a replica at POSITION. Free it with free(). */
struct solo *replicated_new(const char *set);
/* The same as the owner that has not started; B and C vote for it, and have stored nothing new. */
struct solo *replicated_owner(const char *set);
/* The same with the set committed, the role up, and the other members of the set awaited. */
struct solo *replicated_primary(const char *set);

/* What a peer said last, to be changed in place. */
struct role_report *replicated_report(struct solo *s, uint8_t peer);
/* B reports that it is the primary at this epoch. */
void replicated_hear_primary(struct solo *s, uint64_t epoch);
/* These members have the newest record on disk; then a step. */
void replicated_store(struct solo *s, const char *members);
/* The driver reports this; then a step. */
void replicated_hear(struct solo *s, struct copy_status status);
/* The last status, to be changed and heard again. */
struct copy_status replicated_status(const struct solo *s);
void replicated_step(struct solo *s);

uint16_t replicated_set(const struct solo *s);
struct copy_order replicated_order(const struct solo *s);
