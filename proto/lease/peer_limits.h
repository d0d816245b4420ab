/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which claims and numbers of other members are believed.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Removes from a report whatever is not believed of its sender. Implausible numbers are logged,
 * once a minute. Returns false if the report's epochs are not believed. */
bool peer_limits_role(struct step *step, uint8_t sender, struct role_report *report);
/* Returns whether this record may be taken from `sender` now. */
bool peer_limits_record(struct step *step, uint8_t sender, uint8_t role,
                        const struct record *record);
/* Returns whether to believe `sender`, which remembers a later incarnation of this member. */
bool peer_limits_incarnation(struct step *step, uint8_t sender, uint32_t incarnation);
/* Returns whether this member begins a new incarnation now, because `sender` remembers a later
 * one. */
bool peer_limits_restart(struct step *step, uint8_t sender);
/* Returns the epoch up to which this member reserves at the request of `sender`, or 0. */
uint64_t peer_limits_need(struct step *step, uint8_t sender, uint64_t epoch);
