/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Carries out an operator's reload, restart or rebuild of the local copy.
 */
#pragma once

#include <stdint.h>

#include "proto/policy/request.h"

/* Takes a request for this node's copy that has no answer yet. VERDICT_ACCEPTED means that it is
 * under way and will be answered here. The caller has to give any other verdict. */
enum verdict copy_command_begin(struct step *step, const struct asked *asked);
/* Advances the command with a status from the driver. Call it for each status, before copy_hear. */
void copy_command_hear(struct step *step, uint8_t role, const struct copy_status *status);
/* Ends a command that has lost its primary. Must be called in every step. */
void copy_command_update(struct step *step, uint8_t role);
