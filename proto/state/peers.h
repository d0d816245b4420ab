/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which members are reachable, and other questions that every layer asks.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

bool peer_is_fresh(const struct member *m, uint8_t peer, struct instant now);
/* Within its lease, fresh or not: it is too early to fence it. */
bool peer_is_heard(const struct member *m, uint8_t peer, struct instant now);
/* Fresh, and counts votes over the same set: only such a member's grants count. */
bool peer_counts(const struct member *m, uint8_t peer, struct instant now);
/* The set does not have to be fresh for a grant that is dated by itself. */
bool peer_same_voters(const struct member *m, uint8_t peer);
/* These three also answer for this member itself; see recovery.c. */
uint32_t peer_state_id(const struct member *m, uint8_t peer);
bool peer_is_relearning(const struct member *m, uint8_t peer);
/* The state with which it is a voter of this generation is gone for good. */
bool peer_has_lost_vote(const struct member *m, uint8_t peer);
/* This member has just begun: that it does not reach another yet says nothing about that one. */
bool peers_are_expected(const struct member *m, struct instant now);
struct instant peers_expected_until(const struct member *m); /* when that ends */
void peers_update(struct step *step);
uint8_t member_index(const struct member *m, uint64_t id);
/* The promises to this incarnation of `holder`, or to ANY_INCARNATION of it, are seen to end at
 * once. */
enum { ANY_INCARNATION = 0 };
void peers_votes_come_free(struct step *step, uint8_t role, uint64_t holder, uint32_t incarnation);

enum {
	WITNESS_READ_MS = 1000, /* how often the passive witness is read while it is not needed */
	WITNESS_PATIENCE_LEASES = 2, /* a request to it that takes longer is given up */
};
/* Whether `peer` is the passive witness, and its vote could be had now. */
bool passive_answers(const struct member *m, uint8_t peer, struct instant now);
/* Whether the configuration lists this member for the role. */
bool member_is_candidate(const struct member *m, uint8_t role);
/* Among the nodes of a role of setup. */
bool member_is_listed(const struct member *m, uint8_t role, uint8_t member);
/* ROLES_MAX: it is not in the table. */
uint8_t roles_find(const struct member *m, uint64_t id);
/* `member` owns the role at a later epoch than all before it. */
void role_set_owner(struct role *role, uint64_t member, uint64_t epoch);
