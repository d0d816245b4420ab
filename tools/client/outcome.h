/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The one JSON object that a command with --json prints, whether it has succeeded or failed.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/main/options.h"

/* Prints and frees `json`, and returns `result`. */
enum exit_code outcome_print_document(cJSON *json, enum exit_code result);
/* Prints and frees `json`, which may be NULL, and returns `result`. First sets "ok" and "error"
 * from `result` and options->failure, and sets "changed" to false if it is missing. */
enum exit_code outcome_print(const struct options *options, cJSON *json, enum exit_code result);
