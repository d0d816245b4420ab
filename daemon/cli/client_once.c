/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One question and its answer, with the messages and exit codes of a command. Knows nothing of the
 * connection.
 */
#include <stdio.h>
#include <uv.h>

#include "daemon/cli/client.h"
#include "daemon/platform/platform.h"

enum { ASK_AGAIN_MS = 20 };

enum exit_code client_failed(const char *verb, const struct error *error)
{
	(void)fprintf(stderr, "failoverd: %s: %s\n", verb, error->text);
	return error->code == CODE_NOT_FOUND || error->code == CODE_TIMEOUT ? EXIT_NOT_RUNNING
	                                                                    : EXIT_REFUSED;
}

enum exit_code client_print(const char *verb, const cJSON *answer)
{
	const bool done = cJSON_IsTrue(cJSON_GetObjectItemCaseSensitive(answer, "ok"));
	const char *text =
	    cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(answer, done ? "text" : "error"));

	if (text == NULL)
		text = "unexpected response from the daemon";
	if (done)
		(void)printf("%s\n", text);
	else
		(void)fprintf(stderr, "failoverd: %s: %s\n", verb, text);
	return done ? EXIT_DONE : EXIT_REFUSED;
}

enum exit_code client_fetch(const struct options *options, const struct client_question *question,
                            cJSON **answer)
{
	struct client *client = NULL;
	struct error error;
	enum code code = client_open(&client, options->run_dir, options->timeout, &error);

	*answer = NULL;
	if (code == CODE_OK)
		code = client_ask(client, question, &error);
	if (code == CODE_OK)
		code = client_next(client, answer, &error);
	client_close(client);
	if (code == CODE_OK)
		return EXIT_DONE;
	return client_failed(question->command != NULL ? question->command : question->verb,
	                     &error);
}

enum exit_code client_status(const struct options *options, cJSON **status)
{
	const struct client_question question = {.verb = "status"};
	const struct instant until = instant_plus(platform_now(), options->timeout);
	enum exit_code result;

	while ((result = client_fetch(options, &question, status)) == EXIT_DONE &&
	       cJSON_IsTrue(cJSON_GetObjectItemCaseSensitive(*status, "starting")) &&
	       instant_before(platform_now(), until)) {
		cJSON_Delete(*status);
		uv_sleep(ASK_AGAIN_MS);
	}
	return result;
}

enum exit_code client_command(const struct options *options, const char *verb, const char *role,
                              const char *node)
{
	const struct client_question question = {
	    .verb = verb, .role = role, .node = node, .limit = options->timeout};
	cJSON *answer = NULL;
	enum exit_code result = client_fetch(options, &question, &answer);

	if (result == EXIT_DONE)
		result = client_print(verb, answer);
	cJSON_Delete(answer);
	return result;
}
