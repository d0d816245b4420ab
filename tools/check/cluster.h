/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The result of `check --all`. `found` is what gather() returns for the members' "facts", and
 * `member` is one of its "members". Nothing here prints or blocks.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stddef.h>

#include "tools/client/document.h"

enum { CHECK_DISK_BYTES = 96, CHECK_COLUMNS = 6 };

/* Adds "problems" and "warnings": arrays of {"text": SENTENCE, "members": [NAME, ...]}. */
void findings_all(cJSON *found);

/* Describes the member's state disk: "sync 2.1 ms, slowest 14.0 ms, 900 MiB free", or "unknown". */
void check_disk_text(const cJSON *member, char out[CHECK_DISK_BYTES]);
/* The worst problem of the member's state disk, or NULL. */
const char *check_disk_warning(const cJSON *member);

/* A column of the member table. It is filled in only for members that answered. */
struct check_column {
	const char *title;
	int width;
	void (*text)(const cJSON *found, const cJSON *member, char out[VIEW_CELL_BYTES]);
};
extern const struct check_column check_columns[CHECK_COLUMNS];

/* Whether the member answered, and its configuration differs from this host's. */
bool check_config_differs(const cJSON *found, const cJSON *member);
/* This host's own facts, or NULL. */
const cJSON *check_own_document(const cJSON *found);
/* Returns the worst-case takeover time of a role in this host's facts. The shorter bound of
 * `release_mode = gate` applies only if every member confirms it, since a member may lack the
 * gate. */
double check_takeover_ms(const cJSON *found, const cJSON *role);
/* Lists the members to which a finding applies: "alpha, beta", or "every member". */
void check_members_text(const cJSON *found, const cJSON *finding, char *out, size_t size);
