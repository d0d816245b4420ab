/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd check` for one host. Every check adds rows to one result, from which the text, the
 * JSON document and the HTML page are made. Checks change nothing, and may block for seconds.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/main/options.h"
#include "tools/check/report.h"
#include "tools/cluster_check_types.h"
#include "tools/host_check_types.h"

/* Finds the running daemon. Returns true if the whole command was run again in the sandbox of the
 * daemon's unit instead; *code is then its exit code, or -1. */
bool check_begin(struct check *check, int *code);
/* Runs all checks; in text format, prints each row at once. `warnings` is the number of
 * configuration warnings so far. The caller deletes the result, which failoverd(8) describes. */
cJSON *check_host(struct check *check, const struct config *config, unsigned warnings);
/* Makes the running daemon repeat its own check if its findings may be stale, and waits for it. */
void check_update_daemon(const struct check *check);

/* Measures for `duration` how short a lease this host can keep, and prints the result. With a
 * duration of 0, uses what the daemon has measured since it started. */
enum exit_code check_timing(const struct options *options, struct span duration);

/* These functions print the result of check_host or of findings_all as an HTML page. */
void check_host_html(const struct host_check *result);
void check_cluster_html(const struct cluster_check *found);
