/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which members are reachable, and other questions that every layer asks.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

bool peer_is_fresh(const struct member *m, uint8_t peer, struct instant now);
/* Returns whether the peer was heard within its lease, fresh or not, so that it is too early to
 * fence the peer. */
bool peer_is_heard(const struct member *m, uint8_t peer, struct instant now);
/* Returns until when a peer that is heard but not fresh may only be connecting: for a lease after a
 * silence or a restart. */
struct instant peer_connecting_until(const struct member *m, uint8_t peer);
/* Returns whether the peer is fresh and has the same set of voters. Only such a peer's grants
 * count. */
bool peer_counts(const struct member *m, uint8_t peer, struct instant now);
/* Returns whether the peer has the same set of voters. The peer need not be fresh, which is enough
 * for a grant that is dated by itself. */
bool peer_same_voters(const struct member *m, uint8_t peer);
/* In the next three functions, `peer` may also be this member itself; see recovery.c. */
uint32_t peer_state_id(const struct member *m, uint8_t peer);
bool peer_is_relearning(const struct member *m, uint8_t peer);
/* Returns whether the peer has permanently lost the state with which it is a voter of this
 * generation. */
bool peer_has_lost_vote(const struct member *m, uint8_t peer);
/* Returns whether this member has only just started, so that a peer's silence means nothing yet. */
bool peers_are_expected(const struct member *m, struct instant now);
/* Returns when peers_are_expected becomes false. */
struct instant peers_expected_until(const struct member *m);
void peers_update(struct step *step);
uint8_t member_index(const struct member *m, uint64_t id);
/* peers_votes_come_free records that the peers' promises to this incarnation of `holder`, or to
 * ANY_INCARNATION of it, end at once. */
enum { ANY_INCARNATION = 0 };
void peers_votes_come_free(struct step *step, uint8_t role, uint64_t holder, uint32_t incarnation);

enum {
	WITNESS_READ_MS = 1000, /* how often the passive witness is read while it is not needed */
	/* a request to the passive witness is abandoned after this many leases */
	WITNESS_PATIENCE_LEASES = 2,
};
/* Returns whether `peer` is the passive witness, and its vote could be had now. */
bool passive_answers(const struct member *m, uint8_t peer, struct instant now);
/* Returns whether the configuration lists this member for the role. */
bool member_is_candidate(const struct member *m, uint8_t role);
/* Returns whether `member` is among the nodes of the setup's `role`. */
bool member_is_listed(const struct member *m, uint8_t role, uint8_t member);
/* Returns the table index of the role with this id, or ROLES_MAX if it is not in the table. */
uint8_t roles_find(const struct member *m, uint64_t id);
/* Records that `member` owns the role at `epoch`, which is later than that of all earlier
 * owners. */
void role_set_owner(struct role *role, uint64_t member, uint64_t epoch);
