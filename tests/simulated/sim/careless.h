/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An operator who reinstalls, restores and automates, and has read no warning.
 */
#pragma once

#include "tests/simulated/sim/run.h"

/* Decides whether this operator works in the run. Call it after world_reset. */
void careless_begin(struct run *run);
/* Lets the operator act. Returns true if that takes the place of the next fault. */
bool careless_fault(struct run *run);
/* Puts the last backup of a host's state back while the host is off. Unless `is_noticed`, nothing
 * on the host gives a sign of that. */
void careless_restore(struct world *world, uint8_t host, bool is_noticed);
