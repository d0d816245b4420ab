/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The commands that the resources of an owner carry out: restart and reload.
 * Private to proto/.
 */
#pragma once

#include <stdint.h>

#include "proto/policy/request.h"
#include "proto/state/step.h"

/* As the owner of the role, for a request without an answer. VERDICT_ACCEPTED: it is under way,
 * and will be answered here. Any other verdict is for the caller to give. */
enum verdict restart_begin(struct step *step, uint8_t role, const struct asked *asked);
/* EVENT_RESTARTED. */
void restart_ended(struct step *step, uint8_t role, enum verdict verdict);
/* Answers a restart whose role is being released. */
void restart_update(struct step *step, uint8_t role);
