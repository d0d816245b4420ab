/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Carries out the commands of operators.
 */
#pragma once

#include <stdint.h>

#include "proto/policy/request.h"
#include "proto/state/step.h"

/* Handles EVENT_RESTARTED: answers the restart or reload of the role with `verdict`. */
void restart_ended(struct step *step, uint8_t role, enum verdict verdict);

void command_update(struct step *step);
