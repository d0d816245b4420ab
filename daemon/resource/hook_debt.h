/* SPDX-License-Identifier: Apache-2.0 */
/*
 * That a role's hook is still to run for `after-stop`, as a file in the run directory.
 * Runs nothing.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/error.h"

struct hook_debt {
	uint64_t epoch;   /* for which `before-start` was begun; 0: nothing is owed */
	bool is_prepared; /* it has succeeded */
};

/* Nothing is owed if there is no valid record. */
struct hook_debt hook_debt_find(const char *run_dir, const char *role);
/* Replaces the record. */
enum code hook_debt_record(struct hook_debt debt, const char *run_dir, const char *role,
                           struct error *error);
