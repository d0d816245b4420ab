/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Carrying them out: what command.c offers to other steps of a member.
 * Private to proto/.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/policy/request.h"
#include "proto/state/step.h"

/* --- restart:
 * The commands that the resources of an owner carry out: restart and reload.
 * Private to proto/.
 */

/* EVENT_RESTARTED. */
void restart_ended(struct step *step, uint8_t role, enum verdict verdict);

void command_update(struct step *step);
