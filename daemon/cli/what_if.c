/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd what-if`: where each role would be if some members failed.
 */
#include <stdio.h>
#include <string.h>

#include "config/print.h"
#include "daemon/cli/base/client.h"
#include "daemon/cli/base/document.h"
#include "proto/base/limits.h"

static void print_change(const cJSON *role, const char *owner, const char *next)
{
	char wait[SPAN_TEXT_BYTES];

	span_text(span_ms((int64_t)json_double(role, "wait_ms")), wait);
	(void)printf("%s%s%s", owner != NULL ? owner : "", owner != NULL ? " -> " : "", next);
	if (json_double(role, "wait_ms") > 0)
		(void)printf(", but down for %s: %s", wait, json_string(role, "reason", "?"));
	(void)printf("\n");
}

static void print_role(const cJSON *role)
{
	const char *owner = json_string(role, "owner", NULL),
		   *next = json_string(role, "next", NULL);
	const char *reason = json_string(role, "reason", NULL);

	(void)printf("%s: ", json_string(role, "name", "?"));
	if (next == NULL)
		(void)printf("%s%s%s\n", json_is(role, "uncertain") ? "cannot tell" : "down",
		             reason != NULL ? ": " : "", reason != NULL ? reason : "");
	else if (owner != NULL && strcmp(owner, next) == 0)
		(void)printf("stays on %s\n", next);
	else
		print_change(role, owner, next);
}

static enum exit_code print_forecast(const cJSON *forecast)
{
	const double heard = json_double(forecast, "voters_heard");
	const double needed = json_double(forecast, "votes_needed");
	enum exit_code result = EXIT_DONE;
	const cJSON *role;

	(void)printf("%squorum: %.0f voter%s reachable, %.0f needed\n", heard < needed ? "no " : "",
	             heard, heard == 1 ? "" : "s", needed);
	cJSON_ArrayForEach(role, json_get(forecast, "roles"))
	{
		print_role(role);
		if (json_string(role, "next", NULL) == NULL || json_double(role, "wait_ms") > 0)
			result = EXIT_UNHEALTHY;
	}
	return result;
}

enum exit_code command_what_if(const struct options *options)
{
	char members[MEMBERS_MAX * NAME_BYTES] = "";
	const struct client_question question = {.verb = "what-if", .members = members};
	cJSON *answer = NULL;
	enum exit_code result;
	size_t used = 0;

	for (int i = 0; i < options->operand_count && used < sizeof members; i++)
		used += (size_t)snprintf(members + used, sizeof members - used, "%s%s",
		                         i > 0 ? "," : "", options->operands[i]);
	result = client_fetch(options, &question, &answer);
	if (result == EXIT_DONE)
		result = json_is(answer, "ok") ? print_forecast(answer)
		                               : client_print("what-if", answer);
	cJSON_Delete(answer);
	return result;
}
