/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A short random history: a cluster, a few commands and faults, and then one member that falls
 * silent for good while the others recover.
 */
#pragma once

#include "tests/simulated/world/world.h"

/* Runs the history of a seed. Returns the silent member; world->check says what was broken. */
uint8_t history_run(struct world *world, uint64_t seed);
