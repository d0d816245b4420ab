/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Two nodes without a third vote: what pair.c offers to other steps of a member.
 * Private to proto/.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/explain/voters_view.h"
#include "proto/state/step.h"

/* After the kept memory was read. */
void pair_begin(struct member *m, bool was_current);
/* Before fence_update, which acts on m->pair.is_missing and is_due. `has_use`: this node could run
 * a role. One that could not does not fence its partner. */
void pair_update(struct step *step, bool has_use);
/* The partner has shut down, and this node is a write or two from continuing alone. */
bool pair_is_taking_over(const struct member *m);
/* Whether this node may accept the change now. */
bool pair_allows(struct step *step, struct change change);
enum pair_state pair_state_of(const struct member *m, struct instant now);
