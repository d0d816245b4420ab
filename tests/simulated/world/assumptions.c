/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Counts and names the assumptions that a simulated run has relied on.
 */
#include "tests/simulated/world/assumptions.h"

#include "tests/simulated/world/world.h"

void assumption_count(struct world *world, enum assumption assumption)
{
	world->check.assumed[assumption]++;
}

const char *assumption_text(enum assumption assumption)
{
	static const char *const texts[ASSUMPTIONS] = {
	    [ASSUMPTION_OWNER_STOPS] = "The old owner can stop its role in time",
	    [ASSUMPTION_FORCE] = "Nobody forces the quorum",
	    [ASSUMPTION_RESTORE_NOTICED] = "A restore is noticed",
	    [ASSUMPTION_STATES_SURVIVE] = "Most voters keep their state",
	    [ASSUMPTION_COPY_SURVIVES] = "A copy that is in sync survives",
	};
	return texts[assumption];
}
