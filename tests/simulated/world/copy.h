/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Replaces a member by a copy that was made of the bytes of proto/record/image.h. As nothing may
 * come of that, every narration and every simulation with it shows that these bytes lack nothing.
 */
#pragma once

#include <stdint.h>

struct event;
struct world;
struct copy;

/* Whether the next step gets a copy. A copy costs as much as hundreds of steps, so the interval
 * begins at plan.copy_steps and grows with the length of the run. */
bool copy_is_due(const struct world *world);
/* Before a step of `host`. A member that cannot be read back violates the run. */
void copy_replace(struct world *world, uint8_t host);
void copy_free(struct copy *copy);

/* Steps the member with a renewal, and a copy of it with the same page as if it were new. Both must
 * have the same effects, deadline and claims. */
void copy_step_both_ways(struct world *world, uint8_t host, const struct event *event);
