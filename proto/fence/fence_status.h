/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether a silent owner is off already: what fence_status.c offers to other steps of a member.
 * Private to proto/.
 */
#pragma once

#include "proto/state/step.h"

/* After fence_update. */
void fence_status_update(struct step *step);
/* EVENT_STATUS. */
void fence_status_hear(struct step *step, const struct event *event);
/* A page of `sender` in that incarnation, which echoes what this member sent at `echoed_at`: an
 * agent that had called it off before is not asked again. */
void fence_status_hear_page(struct step *step, uint8_t sender, uint32_t incarnation,
                            struct instant echoed_at);
