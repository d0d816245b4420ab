/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Worlds under default settings in which some roles have a script: each such role has a release of
 * its own, its stop may take longer than that, and no second copy is excused by a slow stop.
 */
#pragma once

#include "tests/simulated/sim/run.h"

/* From now on the worlds of every profile are of this kind. */
void stops_everywhere(void);
/* Adds the scripts to a plan that is complete otherwise, if the run is of this kind. */
void stops_draw(struct run *run, struct plan *plan);
/* Before a fault: now and then a host finds that a stop needs more or less time than it thought. */
void stops_change(struct run *run);
