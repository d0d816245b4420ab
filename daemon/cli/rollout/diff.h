/* SPDX-License-Identifier: Apache-2.0 */
/*
 * In which lines two configurations differ. Both are documents as members answer them, with every
 * default written out, so that only what means something else is a difference.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/cli/base/paint.h"
#include "daemon/main/options.h"

/* An array of lines, which the caller frees: the head of each section that differs, and under it
 * the lines that only `ours` ("- ") or only `theirs` ("+ ") has. */
cJSON *config_diff(const cJSON *ours, const cJSON *theirs);
/* Prints such an array, or that there is nothing to see in it. */
void config_diff_print(const cJSON *lines, const struct paint *paint);
