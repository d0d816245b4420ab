/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The status document for people: an overview that fits 80 columns and 24 rows, or one role or
 * member in detail.
 */
#pragma once

#include "tools/client/paint.h"
#include "tools/status_types.h"

/* Prints the overview: first what is wrong, then a line for each member and each role. */
void view_overview(const struct status *status, const struct paint *paint);
/* Prints everything about the role or member called `name`. Returns false if there is neither. */
bool view_detail(const struct status *status, const char *name, const struct paint *paint);
