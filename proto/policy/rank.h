/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which node should own a role, as this member sees it.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/policy/scheduler.h"
#include "proto/state/step.h"

struct standing {
	bool reachable;
	bool known;
	enum unfit unfit;
	bool mismatch;
	bool has_other_voters; /* then there is a mismatch, too */
	uint8_t failures;
	uint16_t penalty;
};
struct standing rank_standing(const struct member *m, uint8_t role, uint8_t member,
                              struct instant now);
/* Whether `nodes` names a before b. */
bool rank_is_listed_before(const struct member *m, uint8_t r, uint8_t a, uint8_t b);
bool rank_is_ready(struct standing standing);
/* Whether it can acquire the role if the owner fails. Unlike a planned move, this does not need the
 * same definition of the role. */
bool rank_can_take_over(struct standing standing);

/* Fills in the input of the scheduler for the roles of `scope`. It borrows from `m`. */
void rank_observe(const struct member *m, uint64_t scope, struct instant now,
                  struct schedule *schedule);

/* How many nodes should rather take a role of the setup than this one. */
uint8_t rank_own(struct step *step, uint8_t role);
/* Whether this node should leave the role alone until other roles have reached their nodes. */
bool rank_must_wait(struct step *step, uint8_t role);
/* The other nodes that are not ready for a role of the setup, but may only be slower to start than
 * this one. There are none once the role had an owner or an operator starts it, and none for long:
 * no takeover waits for a node that has just come back. */
uint16_t rank_starting_nodes(struct step *step, uint8_t role);
/* Whether the role goes to one of those nodes, or may have this one only if such a node comes and
 * takes another role. */
bool rank_awaits_node(struct step *step, uint8_t role);
/* Of two reachable nodes: whether `a` should rather take the role than `b`. */
bool rank_is_better(const struct member *m, uint8_t role, uint8_t a, uint8_t b, struct instant now);
/* The same of a set that is not empty. */
uint8_t rank_best_of(const struct member *m, uint8_t role, uint16_t nodes, struct instant now);
/* Whether `nodes` lists this member first, and nothing lowers its rank. */
bool rank_is_home(const struct member *m, uint8_t role, struct instant now);
/* The node that would get the role if `owner` lost it now; NO_MEMBER: none. */
uint8_t rank_next(const struct member *m, uint8_t role, uint8_t owner, struct instant now);
/* The other nodes to which a role of the setup can be handed over at this moment. */
uint16_t rank_targets(const struct member *m, uint8_t role, struct instant now);
/* The successor for a role that this member has to give up; NO_MEMBER: none can be named. */
uint8_t rank_best_other(const struct member *m, uint8_t role, struct instant now);
/* The best of `targets` that can take the role with all its followers. NO_MEMBER: none; then
 * *constraint names the role that is in the way, if one is. */
uint8_t rank_move(const struct member *m, uint8_t role, uint16_t targets, struct instant now,
                  struct constraint *constraint);
