/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which claims and numbers of other members are believed.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* Takes out of a report what is not believed of its sender. Numbers that are not are noted, once a
 * minute. False: its epochs are not believed. */
bool peer_limits_role(struct step *step, uint8_t sender, struct role_report *report);
/* Whether this record may be taken from `sender` now. */
bool peer_limits_record(struct step *step, uint8_t sender, uint8_t role,
                        const struct record *record);
/* Whether `sender`, which remembers a later incarnation of this member, is followed there. */
bool peer_limits_incarnation(struct step *step, uint8_t sender, uint32_t incarnation);
/* Whether this member begins a new incarnation now, on that word of `sender`. */
bool peer_limits_restart(struct step *step, uint8_t sender);
/* The epoch up to which `sender` makes this member reserve; 0: it does not. */
uint64_t peer_limits_need(struct step *step, uint8_t sender, uint64_t epoch);
