/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Worlds whose first role has replicated data, under the faults of any other profile and some of
 * their own. Private to tests/simulated/sim.
 */
#pragma once

#include "tests/simulated/sim/run.h"

/* Chooses the profile whose world and faults are used. */
void replicas_borrow(struct run *run);
/* After the rest of the plan. */
void replicas_draw(struct run *run, struct plan *plan);
/* What befalls the data in the place of another fault; false: nothing. */
bool replicas_fault(struct run *run);
uint8_t replicas_some_node(struct run *run);
/* An operator gives a command about the copy on `target`, on any member. */
void replicas_type(struct run *run, enum request_kind kind, uint8_t target);
/* The same as replicas_fault for the profile `user-data`: replicas_user_data.c. */
bool replicas_user_data_fault(struct run *run);
/* An operator has a dump replaced that keeps the node from following. */
void replicas_rebuild_spared(struct world *world, uint8_t host);
/* An operator takes back what commands and failures have left behind on a node. */
void replicas_resume(struct world *world, uint8_t host);
/* Heals all, and demands a primary, a full set and writes; then the same after a move, and with one
 * node less: replicas_heal.c. */
bool replicas_heal(struct run *run);
/* In a world that is whole, an operator restores and reinstalls at will: replicas_restores.c. */
bool replicas_restore(struct run *run, int64_t round);
