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
/* How far apart two nodes may notice a change of the probes of that family that fail here. */
struct penalty_waits penalty_waits_of(const struct member *m, uint8_t role);
/* For peer_role_report.penalty_fell_at, when `report` replaces `before`. */
struct instant penalty_fell_at(const struct peer_role_report *before,
                               const struct role_report *report, struct instant now);
/* Whether the penalty of `node` is lower than that of this member, and not just because it notices
 * a change sooner or later. Only a heartbeat can change the answer, so no timer is needed. */
bool penalty_is_confirmed(const struct member *m, uint8_t role, uint8_t node, struct instant now);

/* This member became the owner. `is_placed`: an operator moved the role here. */
void penalty_taken(struct member *m, uint8_t role, bool is_placed);
/* Whether that move still stands. An owner calls it in every step, to notice changes. */
bool penalty_is_ignored(struct member *m, uint8_t role);

/* Whether this node, which could seek the role now, waits for the results of probes first. */
bool penalty_holds_back(struct step *step, uint8_t role);
