/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd status`: asks this host's daemon for its status document and prints it, whole or about
 * one role or member, once or whenever it changes.
 */
#include <stdbool.h>
#include <cjson/cJSON.h>
#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "daemon/cli/base/client.h"
#include "daemon/cli/base/document.h"
#include "daemon/cli/base/paint.h"
#include "daemon/cli/status_screen.h"
#include "daemon/cli/status_view.h"
#include "daemon/observe/status/status.h"

/*
 * One line for each cluster, in the order of the answer, which has the worst first; or one cluster
 * with its members and roles.
 */

enum { NAME_WIDTH = 24, STATE_WIDTH = 11, REST_BYTES = 400 };

/* Whether such a witness has answered, and not a member of one cluster. */
static bool status_clusters_is(const cJSON *status)
{
	return json_get(status, "clusters") != NULL || json_get(status, "reason") != NULL;
}

static enum paint_colour colour_of(const char *state)
{
	return strcmp(state, "unhealthy") == 0  ? PAINT_BAD
	       : strcmp(state, "degraded") == 0 ? PAINT_WARN
	                                        : PAINT_GOOD;
}

static void print_all(const cJSON *status, const struct paint *paint)
{
	const double left_out = json_double(status, "clusters_left_out");
	const cJSON *row;

	paint_text(paint, "witness of %.0f clusters: %.0f unhealthy, %.0f degraded\n",
	           json_double(status, "clusters_total"), json_double(status, "clusters_unhealthy"),
	           json_double(status, "clusters_degraded"));
	cJSON_ArrayForEach(row, json_get(status, "clusters"))
	{
		const char *state = json_string(row, "state", "?");

		paint_name(paint, json_string(row, "cluster", "?"), NAME_WIDTH);
		paint_cell(paint, colour_of(state), state, STATE_WIDTH);
		paint_rest(paint, PAINT_PLAIN, json_string(row, "reason", ""),
		           NAME_WIDTH + STATE_WIDTH + 2);
	}
	if (left_out > 0)
		paint_text(paint, "and %.0f more\n", left_out);
}

static void print_one(const cJSON *status, const struct paint *paint)
{
	const bool healthy = json_is(status, "healthy"), degraded = json_is(status, "degraded");
	const char *reason = json_string(status, "reason", "");
	char rest[REST_BYTES];
	const cJSON *item;

	(void)snprintf(rest, sizeof rest, "cluster %s, seen by %s: %s%s%s",
	               json_string(status, "cluster", "?"), json_string(status, "self", "?"),
	               !healthy   ? "NOT HEALTHY"
	               : degraded ? "degraded"
	                          : "healthy",
	               reason[0] != '\0' ? ": " : "", reason);
	paint_rest(paint, !healthy ? PAINT_BAD : degraded ? PAINT_WARN : PAINT_GOOD, rest, 0);
	cJSON_ArrayForEach(item, json_get(status, "members"))
	{
		paint_name(paint, json_string(item, "name", "?"), NAME_WIDTH);
		paint_rest(paint, PAINT_PLAIN, json_string(item, "state", "?"), NAME_WIDTH + 1);
	}
	cJSON_ArrayForEach(item, json_get(status, "roles"))
	{
		(void)snprintf(rest, sizeof rest, "%s, owner %s, vote of this witness: %s",
		               json_string(item, "phase", "?"), json_string(item, "owner", "none"),
		               json_string(item, "promised_to", "free"));
		paint_name(paint, json_string(item, "name", "?"), NAME_WIDTH);
		paint_rest(paint, PAINT_PLAIN, rest, NAME_WIDTH + 1);
	}
}

/* Prints every cluster in the answer: all of them, or only that of --cluster. */
static void status_clusters_print(const cJSON *status, const struct paint *paint)
{
	if (json_get(status, "clusters") != NULL)
		print_all(status, paint);
	else
		print_one(status, paint);
}

/*
 * `failoverd explain`: which node would acquire a role next, and why each other one would not. The
 * daemon ranks the nodes; this only puts its status into words.
 */

static bool is_named(const cJSON *role, const char *key, const cJSON *node)
{
	return strcmp(json_string(role, key, ""), json_string(node, "member", "?")) == 0;
}

/* NULL: the node is not ready. `is_later`: the role lists it after the next owner. */
static const char *standing_of(const cJSON *role, const cJSON *node, bool is_later,
                               bool is_quarantined)
{
	if (is_named(role, "owner", node))
		return json_is(role, "placed") ? "owns it: an operator moved it there" : "owns it";
	if (is_named(role, "next", node))
		return "would acquire it next";
	if (!json_is(node, "ready"))
		return NULL;
	if (json_double(node, "failures") > 0)
		return "ready, but the role has failed there";
	if (json_string(role, "next", NULL) == NULL)
		return "ready, but it might not get the role: see `failoverd what-if`";
	if (is_quarantined)
		return "ready, but only as a last resort";
	return is_later ? "ready, but listed later"
	                : "ready, but ranked lower because of another role";
}

static void print_role(const cJSON *role, const cJSON *members)
{
	const cJSON *node;
	bool is_later = false;

	if (strcmp(json_string(role, "wanted", ""), "stopped") == 0)
		(void)puts("stopped by an operator: no node acquires it until it is started");
	if (json_is(role, "owner_unknown"))
		(void)puts("no quorum here: the owner is unknown, and no node here can acquire it");
	cJSON_ArrayForEach(node, json_get(role, "nodes"))
	{
		const char *name = json_string(node, "member", "?");
		const long quarantine_ms =
		    (long)json_double(json_named(members, name), "quarantine_ms");
		const char *standing = standing_of(role, node, is_later, quarantine_ms > 0);
		const char *detail = json_string(node, "detail", "");

		(void)printf("%s: ", name);
		if (standing != NULL)
			(void)fputs(standing, stdout);
		else
			(void)printf("not ready: %s%s%s", json_string(node, "reason", "?"),
			             detail[0] != '\0' ? ": " : "", detail);
		if (quarantine_ms > 0)
			(void)printf("; in quarantine for another %lds",
			             (quarantine_ms + 999) / 1000);
		(void)putchar('\n');
		is_later = is_later || is_named(role, "next", node);
	}
}

enum exit_code command_explain(const struct options *options)
{
	cJSON *status = NULL;
	enum exit_code result = client_status(options, &status);
	const cJSON *role = json_named(json_get(status, "roles"), options->operands[0]);

	if (role != NULL) {
		print_role(role, json_get(status, "members"));
	} else if (result == EXIT_DONE) {
		(void)fprintf(
		    stderr, "failoverd: explain: unknown role %s; `failoverd status` lists them\n",
		    options->operands[0]);
		result = EXIT_REFUSED;
	}
	cJSON_Delete(status);
	return result;
}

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
