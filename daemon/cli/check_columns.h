/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The table of members that `check --all` prints, as text and as HTML: what stands in each column.
 * Prints nothing.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>

#include "daemon/cli/view_values.h"

enum { CHECK_COLUMNS = 6 };

/* Of a member that has answered; both are parts of what gather() found of "facts". */
struct check_column {
	const char *title;
	int width;
	void (*text)(const cJSON *found, const cJSON *member, char out[VIEW_CELL_BYTES]);
};
extern const struct check_column check_columns[CHECK_COLUMNS];

/* Whether a member has answered whose configuration differs from that of this host. */
bool check_config_differs(const cJSON *found, const cJSON *member);
/* What this host answered itself; NULL: nothing. */
const cJSON *check_own_document(const cJSON *found);
/* For a role of that document. The shorter time of `release = gate` only if every member confirms
 * it: one may lack the gate, or be of a version that promises the longer time. */
double check_takeover_ms(const cJSON *found, const cJSON *role);
/* The members of a finding, "alpha, beta", or "every member". */
void check_members_text(const cJSON *found, const cJSON *finding, char *out, size_t size);
