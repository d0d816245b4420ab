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

void command_update(struct step *step);
