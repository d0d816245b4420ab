/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd status`: asks this host's daemon for its status document and prints it, whole or about
 * one role or member, once or whenever it changes.
 */
#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "daemon/cli/client.h"
#include "daemon/cli/screen.h"
#include "daemon/cli/status_clusters.h"
#include "daemon/cli/view.h"
#include "daemon/cli/watch.h"
#include "daemon/control/status.h"

enum { RETRY_MS = 1000 };

static enum exit_code print_json(const cJSON *status, bool watch)
{
	/* One document in each line can be read by a program that watches. */
	char *text = watch ? cJSON_PrintUnformatted(status) : cJSON_Print(status);

	if (text == NULL || printf("%s\n", text) < 0) {
		cJSON_free(text);
		return EXIT_REFUSED;
	}
	cJSON_free(text);
	return EXIT_DONE;
}

static enum exit_code exit_code_of(const cJSON *status)
{
	if (!cJSON_IsTrue(cJSON_GetObjectItemCaseSensitive(status, "healthy")))
		return EXIT_UNHEALTHY;
	return cJSON_IsTrue(cJSON_GetObjectItemCaseSensitive(status, "degraded")) ? EXIT_DEGRADED
	                                                                          : EXIT_DONE;
}

static enum exit_code show(const struct options *options, const cJSON *status)
{
	const struct paint paint = paint_stdout();
	const char *name = options->operand_count > 0 ? options->operands[0] : NULL;

	if (cJSON_IsFalse(cJSON_GetObjectItemCaseSensitive(status, "ok")))
		return client_print("status", status);
	if (options->json) {
		if (print_json(status, options->watch) != EXIT_DONE)
			return EXIT_REFUSED;
	} else if (status_clusters_is(status)) {
		status_clusters_print(status, &paint);
	} else if (name == NULL) {
		view_overview(status, &paint);
	} else if (!view_detail(status, name, &paint)) {
		(void)fprintf(stderr,
		              "failoverd: status: no role and no member is called %s; `failoverd "
		              "status` lists them\n",
		              name);
		return EXIT_REFUSED;
	}
	return exit_code_of(status);
}

static enum exit_code ask_once(const struct options *options)
{
	const bool is_overview = options->operand_count == 0 && !options->json;
	const struct client_question question = {
	    .verb = "status",
	    .document = is_overview ? STATUS_OVERVIEW : NULL,
	    .cluster = options->cluster,
	};
	cJSON *status = NULL;
	enum exit_code result = client_fetch(options, &question, &status);

	if (result == EXIT_DONE)
		result = show(options, status);
	cJSON_Delete(status);
	return result;
}

struct watching {
	const struct options *options;
	bool repaints;
	char failure[ERROR_TEXT_BYTES]; /* that was printed last; "": there was a status since */
};

static bool show_next(void *context, cJSON *status)
{
	struct watching *watching = context;

	watching->failure[0] = '\0';
	if (watching->repaints)
		(void)fputs("\033[H\033[J", stdout);
	(void)show(watching->options, status);
	if (!watching->repaints && !watching->options->json)
		(void)printf("\n");
	cJSON_Delete(status);
	return fflush(stdout) == 0; /* else nobody reads any more */
}

static enum exit_code watch(const struct options *options)
{
	struct watching watching = {
	    .options = options,
	    /* On a terminal each picture replaces the one before. */
	    .repaints = !options->json && uv_guess_handle(1) == UV_TTY,
	};
	struct error error;

	while (watch_status(options->run_dir, show_next, &watching, &error) != CODE_OK) {
		if (strcmp(watching.failure, error.text) != 0)
			(void)client_failed("status", &error);
		memcpy(watching.failure, error.text, sizeof watching.failure);
		uv_sleep(RETRY_MS);
	}
	return EXIT_REFUSED;
}

static enum exit_code watch_on_screen(const struct options *options)
{
	cJSON *last = screen_run(options);
	const enum exit_code result = last == NULL ? EXIT_NOT_RUNNING : exit_code_of(last);

	cJSON_Delete(last);
	return result;
}

enum exit_code command_status(const struct options *options)
{
	if (!options->watch)
		return ask_once(options);
	return !options->json && screen_is_possible() ? watch_on_screen(options) : watch(options);
}
