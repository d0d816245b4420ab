/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The penalties of the nodes for a role. Roles are those of the setup.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/event.h"
#include "proto/state/step.h"

void penalty_begin(struct member *m, uint8_t role);
/* EVENT_PENALTY. */
void penalty_hear(struct step *step, const struct event *event);

/* Of the role and its followers that are to run and have influence, as `node` last reported; or
 * PENALTY_UNKNOWN. */
uint16_t penalty_of(const struct member *m, uint8_t role, uint8_t node);
/* For so long a node must have had a lower penalty before the role moves there. */
struct span penalty_wait(const struct member *m, uint8_t role);

/* This member became the owner. `is_placed`: an operator moved the role here. */
void penalty_taken(struct member *m, uint8_t role, bool is_placed);
/* Whether that move still stands. An owner calls it in every step, to notice changes. */
bool penalty_is_ignored(struct member *m, uint8_t role);

/* Whether this node, which could seek the role now, waits for the results of probes first. */
bool penalty_holds_back(struct step *step, uint8_t role);
