/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd check` for one host. Every check adds rows to one result, from which the text, the
 * JSON document and the HTML page are made. Checks change nothing, and may block for seconds.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>

#include "daemon/cli/check/report.h"
#include "daemon/main/options.h"

/* Finds the running daemon. Returns true if the whole command was run again in the sandbox of the
 * daemon's unit instead; *code is then its exit code, or -1. */
bool check_begin(struct check *check, int *code);
/* Runs all checks, and prints the text as it goes if that is the format. `warnings` counts those
 * about the configuration. The caller deletes the result, which failoverd(8) describes. */
cJSON *check_host(struct check *check, const struct config *config, unsigned warnings);
/* Has the running daemon repeat its own check if its findings may be stale, and waits for that. */
void check_update_daemon(const struct check *check);

/* Measures for `duration` (0: since the daemon started) which lease this host can keep, and prints
 * that. */
enum exit_code check_timing(const struct options *options, struct span duration);

/* Print the result of check_host, or of findings_all, as a page. */
void check_host_html(const cJSON *result);
void check_cluster_html(const cJSON *found);
