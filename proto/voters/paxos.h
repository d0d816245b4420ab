/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The choice of the next generation of voters.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

void paxos_update(struct step *step);
/* The change that most voters have accepted in one ballot, and how many they are. */
uint8_t paxos_leading(const struct member *m, struct change *change);
