/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The assumptions of the guarantee in README.md. The simulator may withhold a fault, or excuse what
 * follows from one, only in the name of an assumption, and its output says how often it did.
 */
#pragma once

struct world;

enum assumption {
	ASSUMPTION_OWNER_STOPS,
	ASSUMPTION_FORCE,
	ASSUMPTION_RESTORE_NOTICED,
	ASSUMPTION_STATES_SURVIVE,
	ASSUMPTION_COPY_SURVIVES,
};
enum { ASSUMPTIONS = ASSUMPTION_COPY_SURVIVES + 1 };

/* Counts one fault that was withheld, or one broken promise that was excused. */
void assumption_count(struct world *world, enum assumption assumption);
/* Returns the words with which README.md states the assumption. */
const char *assumption_text(enum assumption assumption);
