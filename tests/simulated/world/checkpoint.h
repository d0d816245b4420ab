/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A moment of a world, to which that same world can return any number of times.
 */
#pragma once

#include "tests/simulated/world/world.h"

struct checkpoint;

struct checkpoint *checkpoint_open(void);
void checkpoint_close(struct checkpoint *checkpoint);

/* Between two events. Of a passive witness only the newest votes are saved. */
void checkpoint_take(struct checkpoint *checkpoint, struct world *world);
void checkpoint_restore(const struct checkpoint *checkpoint, struct world *world);
