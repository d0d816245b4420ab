/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which node should own a role, as this member sees it.
 */
#pragma once

#include <stdint.h>

#include "proto/policy/scheduler.h"
#include "proto/state/step.h"

struct standing {
	bool reachable;
	bool known;
	enum condition_code condition; /* for display only */
	enum condition_effect effect;
	bool mismatch;
	bool has_other_voters; /* the node counts with other voters; this also sets `mismatch` */
	uint8_t failures;
	uint16_t penalty;
};
struct standing rank_standing(const struct member *m, uint8_t role, uint8_t member,
                              struct instant now);
/* Returns true if the role's key `nodes` lists member `a` before member `b`. */
bool rank_is_listed_before(const struct member *m, uint8_t r, uint8_t a, uint8_t b);
bool rank_is_ready(struct standing standing);
/* Returns true if a node with this standing can acquire the role when the owner fails. Unlike a
 * planned move, a takeover does not need the same definition of the role. */
bool rank_can_take_over(struct standing standing);

/* Fills in the scheduler's input for the roles of `scope`. The schedule borrows from `m`. */
void rank_observe(const struct member *m, uint64_t scope, struct instant now,
                  struct schedule *schedule);

/* Returns this node's rank for a role of the setup: the number of nodes that should take the role
 * in preference to this node. */
uint8_t rank_own(struct step *step, uint8_t role);
/* Whether this node should leave the role alone until other roles have reached their nodes. */
bool rank_must_wait(struct step *step, uint8_t role);
/* Returns the other nodes that are not ready for a role of the setup, but may only be slower to
 * start than this node. The set is empty once the role has had an owner or an operator starts the
 * role, and after a short time in any case: no takeover waits for a node that has just come
 * back. */
uint16_t rank_starting_nodes(struct step *step, uint8_t role);
/* Returns true if the role should go to a node that is still starting, or may have this node only
 * if such a node comes and takes another role. */
bool rank_awaits_node(struct step *step, uint8_t role);
/* Returns true if node `a` should take the role in preference to node `b`. Both must be
 * reachable. */
bool rank_is_better(const struct member *m, uint8_t role, uint8_t a, uint8_t b, struct instant now);
/* Returns the best node for the role among `nodes`, which must not be empty. */
uint8_t rank_best_of(const struct member *m, uint8_t role, uint16_t nodes, struct instant now);
/* Returns true if the role's key `nodes` lists this member first, and nothing lowers its rank. */
bool rank_is_home(const struct member *m, uint8_t role, struct instant now);
/* The node that would get the role if `owner` lost it now; NO_MEMBER: none. */
uint8_t rank_next(const struct member *m, uint8_t role, uint8_t owner, struct instant now);
/* The other nodes to which a role of the setup can be handed over at this moment. */
uint16_t rank_targets(const struct member *m, uint8_t role, struct instant now);
/* The successor for a role that this member has to give up; NO_MEMBER: none can be named. */
uint8_t rank_best_other(const struct member *m, uint8_t role, struct instant now);
/* Returns the best of `targets` that can take the role with all its followers. If none can, returns
 * NO_MEMBER, and *constraint names the role that is in the way, if there is one. */
uint8_t rank_move(const struct member *m, uint8_t role, uint16_t targets, struct instant now,
                  struct constraint *constraint);
