/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Completes and prints the JSON object of a command. An exit code that reports the cluster's health
 * does not count as a failure of the command.
 */
#include "tools/client/outcome.h"

#include <stdio.h>

#include "daemon/base/json.h"

enum exit_code outcome_print_document(cJSON *json, enum exit_code result)
{
	char *text = cJSON_Print(json);
	const bool is_printed = text != NULL && puts(text) >= 0;

	cJSON_free(text);
	cJSON_Delete(json);
	return is_printed ? result : EXIT_REFUSED;
}

enum exit_code outcome_print(const struct options *options, cJSON *json, enum exit_code result)
{
	const bool is_ok =
	    result == EXIT_DONE || result == EXIT_UNHEALTHY || result == EXIT_DEGRADED;

	if (json == NULL)
		json = cJSON_CreateObject();
	cJSON_DeleteItemFromObjectCaseSensitive(json, "ok");
	json_bool(json, "ok", is_ok);
	if (json_get(json, "changed") == NULL)
		json_bool(json, "changed", false);
	json_text(json, "error", options->failure->text, !is_ok);
	return outcome_print_document(json, result);
}
