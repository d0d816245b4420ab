/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The table of members that `check --all` prints, as text and as HTML: what stands in each column.
 * Prints nothing.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>

#include "daemon/cli/base/document.h"

enum { CHECK_COLUMNS = 6 };

/* Of a member that has answered; both are parts of what gather() found of "facts". */
struct check_column {
	const char *title;
	int width;
	void (*text)(const cJSON *found, const cJSON *member, char out[VIEW_CELL_BYTES]);
};
extern const struct check_column check_columns[CHECK_COLUMNS];

/* --- check_html:
 * What `check --all` found as one HTML page, to keep or to send. It needs nothing else: no script,
 * no other host. Knows no daemon.
 */
