/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the lines in which two configurations differ. Both are documents as members report them,
 * with every default written out, so that only a change of meaning counts as a difference.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/main/options.h"
#include "tools/client/paint.h"

/* Returns an array of lines, which the caller frees: the header of each section that differs, and
 * under it the lines that only `ours` ("- ") or only `theirs` ("+ ") has. */
cJSON *config_diff(const cJSON *ours, const cJSON *theirs);
/* Prints the lines from config_diff, or, if there are none, a note that only the order differs. */
void config_diff_print(const cJSON *lines, const struct paint *paint);
