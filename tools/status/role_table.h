/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The table of roles in the overview of `failoverd status`.
 */
#pragma once

#include "tools/client/paint.h"
#include "tools/status_types.h"

/* Prints a blank line, the headings and a line for each role; nothing if there is no role. */
void role_table_print(const struct status *status, const struct paint *paint);
