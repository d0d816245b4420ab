/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The time that a takeover may take, and what that has to know of healing. Private to
 * tests/simulated/sim.
 */
#pragma once

#include "tests/simulated/sim/run.h"

/* Loses `owner`, without which the core is a majority at rest; false: a promise was broken. */
bool takeover_is_in_time(struct run *run, uint8_t owner);

/* heal.c */
/* Mends the core; and also demands what run_heal does of it. */
void heal_begin(struct run *run);
bool heal_is_majority_without(const struct run *run, uint8_t lost);
bool heal_core(struct run *run);
int64_t heal_longest_heartbeat(const struct world *world);
/* It is of the core, may own the role, and waits out no failure. */
bool heal_is_ready(const struct run *run, uint8_t host, uint8_t role);
/* A member that was away is linked to the core again, and boots if it is off. */
void heal_return(struct run *run, uint8_t host);
