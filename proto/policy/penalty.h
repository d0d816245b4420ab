/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The penalties of the nodes for a role. Roles are indexes in the setup.
 */
#pragma once

#include <stdint.h>

#include "proto/state/event.h"
#include "proto/state/step.h"

void penalty_begin(struct member *m, uint8_t role);
/* Handles EVENT_PENALTY, which reports this node's new penalty for a role. */
void penalty_hear(struct step *step, const struct event *event);

/* Returns the penalty that `node` last reported for the role, including the followers that are to
 * run and have influence; or PENALTY_UNKNOWN. */
uint16_t penalty_of(const struct member *m, uint8_t role, uint8_t node);
/* Returns how far apart two nodes may notice a change, for the probes of the role's family that
 * fail on this node. */
struct penalty_waits penalty_waits_of(const struct member *m, uint8_t role);
/* Returns the new value of peer_role_report.penalty_fell_at when `report` replaces `before`. */
struct instant penalty_fell_at(const struct peer_role_report *before,
                               const struct role_report *report, struct instant now);
/* Returns true if the penalty of `node` is lower than this member's, and not just because one of
 * the two notices a change sooner. Only a heartbeat can change the answer, so no timer is
 * needed. */
bool penalty_is_confirmed(const struct member *m, uint8_t role, uint8_t node, struct instant now);

/* Called when this member becomes the role's owner. `is_placed` means that an operator moved the
 * role here. */
void penalty_taken(struct member *m, uint8_t role, bool is_placed);
/* Returns true while penalties are ignored because an operator moved the role here. An owner calls
 * this in every step, to notice changes of the penalties. */
bool penalty_is_ignored(struct member *m, uint8_t role);

/* Whether this node, which could seek the role now, waits for the results of probes first. */
bool penalty_holds_back(struct step *step, uint8_t role);
