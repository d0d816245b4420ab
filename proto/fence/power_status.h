/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Asks a fence agent whether a silent owner is off already.
 */
#pragma once

#include "proto/state/step.h"

/* Which node policy expects to get the role if `owner` lost it. It only decides who asks. */
typedef uint8_t next_owner_fn(const struct member *m, uint8_t role, uint8_t owner,
                              struct instant now);

/* After fence_update. */
void power_status_update(struct step *step, next_owner_fn *next_owner);
/* EVENT_STATUS. */
void power_status_hear(struct step *step, const struct event *event);
/* A page of `sender` in that incarnation, which echoes what this member sent at `echoed_at`: an
 * agent that had called it off before is not asked again. */
void power_status_hear_page(struct step *step, uint8_t sender, uint32_t incarnation,
                            struct instant echoed_at);
