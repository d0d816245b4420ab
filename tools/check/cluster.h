/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The result of `check --all`, which is made from the members' facts. Nothing here prints or
 * blocks.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stddef.h>

#include "tools/client/document.h"
#include "tools/cluster_check_types.h"

enum { CHECK_DISK_BYTES = 96, CHECK_COLUMNS = 6 };

/* Adds "problems" and "warnings" to the document of the facts that gather() has fetched. */
void findings_all(cJSON *document);

/* Describes a state disk: "sync 2.1 ms, slowest 14.0 ms, 900 MiB free", or "unknown". */
void check_disk_text(const struct facts_disk *disk, char out[CHECK_DISK_BYTES]);
/* The worst problem of a state disk, or NULL. */
const char *check_disk_warning(const struct facts_disk *disk);

/* A column of the member table. It is filled in only for members that answered. */
struct check_column {
	const char *title;
	int width;
	void (*text)(const struct cluster_check *found, const struct cluster_check_member *member,
	             char out[VIEW_CELL_BYTES]);
};
extern const struct check_column check_columns[CHECK_COLUMNS];

int check_count_answers(const struct cluster_check *found);
/* Whether the member answered, and its configuration differs from this host's. */
bool check_config_differs(const struct cluster_check *found,
                          const struct cluster_check_member *member);
/* This host's own facts. */
const struct facts *check_own_facts(const struct cluster_check *found);
/* Returns the worst-case takeover time of a role in this host's facts. The shorter bound of
 * `release_mode = gate` applies only if every member confirms it, since a member may lack the
 * gate. */
double check_takeover_ms(const struct cluster_check *found, const struct facts_role *role);
/* Lists the members to which a finding applies: "alpha, beta", or "every member". */
void check_members_text(const struct cluster_check *found,
                        const struct cluster_check_finding *finding, char *out, size_t size);
