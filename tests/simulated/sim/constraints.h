/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Roles that have to do with each other: how they are drawn, and which of them may be down for that
 * reason. Written from the manual, not from proto/: both would share a mistake. Private to
 * tests/simulated/sim.
 */
#pragma once

#include "tests/simulated/sim/run.h"

void constraints_draw(struct run *run, struct plan *plan);
/* How long starts may wait for each other at most. */
int64_t constraints_wait(const struct world *world);
/* What is up on the host keeps the role from it. */
bool constraints_bar(const struct world *world, uint8_t role, uint8_t host);
/* How often roles were started so far, on all hosts together. */
unsigned constraints_starts(const struct world *world);
/* Checks the bound of failoverd-placement(7) on the starts since there were `before`. */
bool constraints_check_moves(struct world *world, unsigned before);
