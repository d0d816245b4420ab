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
/* Before fence_update, which acts on m->pair.is_missing and is_due. */
void pair_update(struct step *step);
/* This node is one of two voters, and may continue without the other. */
bool pair_may_go_on(const struct member *m);
/* The partner has shut down, and this node is a write or two from continuing alone. */
bool pair_is_taking_over(const struct member *m);
/* No page may be sent. */
bool pair_is_mute(const struct member *m);
/* Whether this node may accept the change now. */
bool pair_allows(struct step *step, struct change change);
enum pair_state pair_state_of(const struct member *m, struct instant now);
