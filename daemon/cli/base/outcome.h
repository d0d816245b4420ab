/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The one JSON object that a command with --json prints, whether it has succeeded or failed.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/main/options.h"

/* Prints and frees `json`, and returns `result`. */
enum exit_code outcome_print_document(cJSON *json, enum exit_code result);
/* The same, but sets "ok" and "error" by the result and options->failure, and "changed" to false
 * unless it is there. `json` may be NULL. */
enum exit_code outcome_print(const struct options *options, cJSON *json, enum exit_code result);
