/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The words of `cluster` that say what its roles have to do with each other: "r2.never_with=r1".
 */
#pragma once

#include "tests/simulated/scenario/words.h"
#include "tests/simulated/world/plan.h"

/* "r2.KEY=VALUE" or "n1.KEY=VALUE", whether or not KEY is known. */
bool constraint_is_word(const char *word);
/* Reads all such words into the plan, which has its roles and members; false: one is wrong. */
bool constraints_take(struct plan *plan, const struct words *words);
