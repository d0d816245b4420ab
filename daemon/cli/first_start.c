/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The same two commands that an administrator would type, with their output.
 */
#include "daemon/cli/first_start.h"

#include <stdio.h>
#include <string.h>

#include "daemon/cli/config_file.h"
#include "daemon/cli/config_here.h"
#include "daemon/cli/first_quorum.h"
#include "daemon/platform/files.h"
#include "daemon/platform/installation.h"

enum code first_start_is_possible(const struct options *options, struct error *error)
{
	const struct platform_places *places = platform_places();

	if (options->start && (strcmp(options->config, places->config) != 0 ||
	                       strcmp(options->key, places->key) != 0))
		return error_set(error, CODE_INVALID,
		                 "--start: the service reads %s and %s; omit --config and --key",
		                 places->config, places->key);
	return config_file_is_missing(options->config, error);
}

bool first_start_is_witness_only(const struct options *options)
{
	return strcmp(options->config, platform_places()->config) == 0 &&
	       platform_is_witness_only();
}

static bool run_start_command(const char *verb)
{
	char line[FILE_PATH_BYTES];
	const char *words[OPERANDS_MAX];
	struct transport transport = {verb, words, 0};

	(void)snprintf(line, sizeof line, "%s", PLATFORM_START);
	for (char *word = line; word != NULL && transport.count < OPERANDS_MAX;) {
		words[transport.count++] = word;
		word = strchr(word, ' ');
		if (word != NULL)
			*word++ = '\0';
	}
	return transport_run(&transport, "this host", NULL, NULL, (struct span){0}) == 0;
}

static bool start(const struct options *options, const char *verb)
{
	struct error error;
	const enum code code = platform_start_service(options->timeout, &error);

	if (code == CODE_UNSUPPORTED)
		return run_start_command(verb);
	if (code != CODE_OK)
		(void)fprintf(stderr, "failoverd: %s: %s\n", verb, error.text);
	return code == CODE_OK;
}

enum exit_code first_start(const struct options *options, const char *verb, const char *when)
{
	const char *const check[] = {"check", NULL};

	if (!options->start) {
		(void)printf("%s: failoverd check%s%s\n", when, PLATFORM_THEN, PLATFORM_START);
		return EXIT_DONE;
	}
	if (config_run_here(options, options->config, check, NULL, (struct span){0}) == EXIT_DONE &&
	    start(options, verb)) {
		if (!options->no_wait)
			return first_quorum(options, verb);
		(void)puts("The daemon runs; `failoverd status` shows the cluster");
		return EXIT_DONE;
	}
	(void)fprintf(stderr,
	              "failoverd: %s: this host is a member, but its daemon was not started; fix "
	              "what is reported above, then: failoverd check%s%s\n",
	              verb, PLATFORM_THEN, PLATFORM_START);
	return EXIT_REFUSED;
}
