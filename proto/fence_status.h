/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether a silent owner is off already: what fence_status.c offers to other steps of a member.
 * Private to proto/.
 */
#pragma once

#include "proto/step.h"

/* After fence_update. */
void fence_status_update(struct step *step);
/* EVENT_STATUS. */
void fence_status_hear(struct step *step, const struct event *event);
