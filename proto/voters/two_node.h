/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Two nodes with fencing and without a third vote.
 */
#pragma once

#include <stdint.h>

#include "proto/explain/voters_view.h"
#include "proto/state/step.h"

/* Initializes the pair's state from the kept memory, which is NULL if there is none. */
void two_node_begin(struct member *m, const struct kept *kept);
/* Updates the pair's state. Call it before fence_update, which acts on m->pair.is_missing and
 * is_due. `has_use` says that this node could run a role; a node that could not does not fence its
 * partner. */
void two_node_update(struct step *step, bool has_use);
/* Returns whether the partner has shut down, and this node is a write or two from continuing
 * alone. */
bool two_node_is_taking_over(const struct member *m);
/* Returns whether this node may accept the change now. */
bool two_node_allows(struct step *step, struct change change);
enum pair_state two_node_state_of(const struct member *m, struct instant now);
