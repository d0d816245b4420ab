/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Voters that change while the faults of a profile go on. Private to tests/simulated/sim.
 */
#pragma once

#include "tests/simulated/sim/run.h"

/* Draws what the file says of it; after the rest of the plan. */
void changes_draw(struct run *run, struct plan *plan);
/* What the operator does in the place of a fault; false: nothing. */
bool changes_fault(struct run *run);
/* The time until the next fault, which is short while something is being decided. */
int64_t changes_gap(struct run *run, int64_t gap);
/* Heals all, gives them one file, and demands its voters everywhere; then as run_heal. */
bool changes_heal(struct run *run);

/* The operator's next step in forcing the quorum: changes_force.c. */
void changes_force(struct run *run);
void changes_force_go_on(struct run *run);
/* Those that were kept off may start. */
void changes_let_return(struct run *run, bool joins);

/* Two nodes without a third vote: pair.c. After changes_draw, and after healing. */
void pair_draw(struct run *run, struct plan *plan);
bool pair_let_agents_end(struct run *run);
bool pair_lose_one(struct run *run);
