/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The choice of the next generation.
 * Private to proto/.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

void successor_update(struct step *step);
/* The change that most voters have accepted in one ballot, and how many they are. */
uint8_t successor_leading(const struct member *m, struct change *change);
