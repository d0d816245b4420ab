/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The choice of the next generation of voters.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

void paxos_update(struct step *step);
/* Returns the set of voters known to have accepted the highest ballot, and sets *change to that
 * ballot's change. If there are none, *change is untouched. */
uint16_t paxos_accepted(const struct member *m, struct change *change);
