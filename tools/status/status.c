/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd status`: prints the status document of this host's daemon, whole or for one role or
 * member, once or on every change.
 */
#include <cjson/cJSON.h>
#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "daemon/io/wait.h"
#include "daemon/status/status.h"
#include "tools/client/client.h"
#include "tools/client/document.h"
#include "tools/client/paint.h"
#include "tools/client/settled.h"
#include "tools/status/status_screen.h"
#include "tools/status/status_view.h"
#include "tools/witnessed_types.h"

static const struct cli_option watch_option = {
    .name = "--watch", .help = "keep printing each change until interrupted"};
static const struct cli_option accept_degraded_option = {
    .name = "--accept-degraded", .help = "with --wait: succeed even if the cluster is degraded"};

/* --- a witness of many clusters: a line for each, worst first, or one cluster in detail */

enum { NAME_WIDTH = 24, STATE_WIDTH = 11, REST_BYTES = 400 };

static enum paint_colour colour_of(enum witnessed_cluster_state state)
{
	return state == WITNESSED_CLUSTER_STATE_UNHEALTHY  ? PAINT_BAD
	       : state == WITNESSED_CLUSTER_STATE_DEGRADED ? PAINT_WARN
	                                                   : PAINT_GOOD;
}

static void print_all(const struct witnessed *all, const struct paint *paint)
{
	paint_text(paint, "witness of %.0f clusters: %.0f unhealthy, %.0f degraded\n",
	           all->clusters_total.value, all->clusters_unhealthy.value,
	           all->clusters_degraded.value);
	FOR_EACH (row, all->clusters) {
		paint_name(paint, row->cluster, NAME_WIDTH);
		paint_cell(paint, colour_of(row->state), row->state_text, STATE_WIDTH);
		paint_rest(paint, PAINT_PLAIN, row->reason, NAME_WIDTH + STATE_WIDTH + 2);
	}
	if (all->clusters_left_out.value > 0)
		paint_text(paint, "and %.0f more\n", all->clusters_left_out.value);
}

static void print_one(const struct witnessed *one, const struct paint *paint)
{
	char rest[REST_BYTES];

	(void)snprintf(rest, sizeof rest, "cluster %s, seen by %s: %s%s%s", one->cluster, one->self,
	               !one->healthy   ? "NOT HEALTHY"
	               : one->degraded ? "degraded"
	                               : "healthy",
	               text_is_set(one->reason) ? ": " : "", one->reason);
	paint_rest(paint,
	           !one->healthy   ? PAINT_BAD
	           : one->degraded ? PAINT_WARN
	                           : PAINT_GOOD,
	           rest, 0);
	FOR_EACH (member, one->members) {
		paint_name(paint, member->name, NAME_WIDTH);
		paint_rest(paint, PAINT_PLAIN, member->state, NAME_WIDTH + 1);
	}
	FOR_EACH (role, one->roles) {
		(void)snprintf(rest, sizeof rest, "%s, owner %s, vote of this witness: %s",
		               role->phase, text_or(role->owner, "none"),
		               text_or(role->promised_to, "free"));
		paint_name(paint, role->name, NAME_WIDTH);
		paint_rest(paint, PAINT_PLAIN, rest, NAME_WIDTH + 1);
	}
}

/* Prints every cluster in the answer: all of them, or only that of --cluster-name. */
static void print_witnessed(const cJSON *answer, const struct paint *paint)
{
	[[gnu::cleanup(cleanup_witnessed)]] struct witnessed *witnessed = witnessed_read(answer);

	if (witnessed->clusters_total.is_known)
		print_all(witnessed, paint);
	else
		print_one(witnessed, paint);
}

/* --- one member */

enum { RETRY_MS = 1000, POLL_MS = 100, ANSWER_MS = 2000 };

static enum exit_code print_json(const cJSON *status, bool watch)
{
	/* With --watch, print each document on one line, for programs that read the stream. */
	char *text = watch ? cJSON_PrintUnformatted(status) : cJSON_Print(status);

	if (text == NULL || printf("%s\n", text) < 0) {
		cJSON_free(text);
		return EXIT_REFUSED;
	}
	cJSON_free(text);
	return EXIT_DONE;
}

static enum exit_code exit_code_of(const struct status *status)
{
	if (!status->healthy)
		return EXIT_UNHEALTHY;
	return status->degraded ? EXIT_DEGRADED : EXIT_DONE;
}

/* Returns whether the daemon has answered with a refusal, which has no schema. */
static bool is_refusal(const struct status *status)
{
	return status->schema == 0;
}

/* Fails if the command line names something that the status does not have. */
static enum exit_code check_names(const struct options *options, const struct status *status)
{
	const char *cluster = option_text(options, &option_cluster_name);
	const char *name = options->operand_count > 0 ? options->operands[0] : NULL;

	if (cluster != NULL && text_is_set(status->cluster) &&
	    strcmp(cluster, status->cluster) != 0)
		return command_fail(options, "unknown cluster %s; this host is a member of %s",
		                    cluster, status->cluster);
	if (name != NULL && !status_role_named(&status->roles, name)->is_present &&
	    !status_member_named(&status->members, name)->is_present)
		return command_fail(
		    options, "unknown role or member %s; `failoverd status` lists them", name);
	return EXIT_DONE;
}

static enum exit_code show(const struct options *options, const struct status *status)
{
	const struct paint paint = paint_stdout();
	const char *name = options->operand_count > 0 ? options->operands[0] : NULL;

	if (is_refusal(status))
		return client_print("status", status->json);
	if (check_names(options, status) != EXIT_DONE)
		return EXIT_REFUSED;
	if (options->json) {
		if (print_json(status->json, option_is_set(options, &watch_option)) != EXIT_DONE)
			return EXIT_REFUSED;
	} else if (!status->quorum.is_present) {
		print_witnessed(status->json, &paint);
	} else if (name == NULL) {
		view_overview(status, &paint);
	} else {
		(void)view_detail(status, name, &paint);
	}
	return exit_code_of(status);
}

static enum exit_code ask_once(const struct options *options)
{
	const bool is_overview = options->operand_count == 0 && !options->json;
	const struct control_request request = {
	    .action = "status",
	    .document = is_overview ? STATUS_OVERVIEW : NULL,
	    .cluster = option_text(options, &option_cluster_name),
	};
	cJSON *answer = nullptr;
	const enum exit_code result = client_fetch(options, &request, &answer);
	[[gnu::cleanup(cleanup_status)]] struct status *status = status_take(answer);

	return result == EXIT_DONE ? show(options, status) : result;
}

static bool is_awaited(const struct options *options, const struct status *status)
{
	return status_is_settled(status) &&
	       (!status->degraded || option_is_set(options, &accept_degraded_option));
}

/* Returns whether waiting may help. A daemon that is absent or silent may be starting; waiting
 * corrects no other error. */
static bool is_worth_waiting(const struct options *options, enum code code,
                             const struct status *status)
{
	if (code != CODE_OK)
		return code != CODE_DENIED;
	return !is_refusal(status) && !is_awaited(options, status);
}

static enum exit_code wait_and_show(const struct options *options)
{
	const struct control_request request = {
	    .action = "status", .cluster = option_text(options, &option_cluster_name)};
	const struct instant until = wait_deadline(options->timeout);
	[[gnu::cleanup(cleanup_status)]] struct status *status = nullptr;
	struct error error;
	enum code code;

	do {
		cJSON *answer = nullptr;

		code =
		    client_query(options->run_dir, span_ms(ANSWER_MS), &request, &answer, &error);
		decode_free(status);
		status = status_take(answer);
		if (status->members.count > 0 && check_names(options, status) != EXIT_DONE)
			return EXIT_REFUSED;
	} while (is_worth_waiting(options, code, status) && wait_again(until, POLL_MS));
	enum exit_code result =
	    code == CODE_OK ? show(options, status) : client_failed("status", &error);

	if (result == EXIT_DONE || result == EXIT_DEGRADED)
		result = is_awaited(options, status) ? EXIT_DONE : EXIT_DEGRADED;
	if (result == EXIT_DEGRADED || result == EXIT_UNHEALTHY) {
		(void)fflush(stdout);
		(void)command_fail(options, "%s; see --timeout",
		                   result == EXIT_DEGRADED && !status_is_settled(status)
		                       ? "the voters have not settled in time: a reachable member "
		                         "does not yet vote as configured"
		                       : "the cluster has not become healthy in time");
	}
	return result;
}

struct watching {
	const struct options *options;
	bool repaints;
	char failure[ERROR_TEXT_BYTES]; /* the last failure printed; "" after a status */
};

static bool show_next(void *context, struct status *status)
{
	struct watching *watching = context;

	watching->failure[0] = '\0';
	if (watching->repaints)
		(void)fputs("\033[H\033[J", stdout);
	(void)show(watching->options, status);
	if (!watching->repaints && !watching->options->json)
		(void)printf("\n");
	decode_free(status);
	return fflush(stdout) == 0; /* false: the reader has gone */
}

static enum exit_code watch(const struct options *options)
{
	struct watching watching = {
	    .options = options,
	    /* On a terminal each frame replaces the previous one. */
	    .repaints = !options->json && uv_guess_handle(1) == UV_TTY,
	};
	struct error error;

	while (watch_status(options->run_dir, show_next, &watching, &error) != CODE_OK) {
		if (strcmp(watching.failure, error.text) != 0)
			(void)client_failed("status", &error);
		memcpy(watching.failure, error.text, sizeof watching.failure);
		(void)wait_again(INSTANT_NEVER, RETRY_MS);
	}
	return EXIT_REFUSED;
}

static enum exit_code watch_on_screen(const struct options *options)
{
	[[gnu::cleanup(cleanup_status)]] struct status *last = status_screen_run(options);

	return last == NULL ? EXIT_NOT_RUNNING : exit_code_of(last);
}

/* Checks the names on the command line before a watch. Without a daemon they cannot be checked, and
 * the watch waits for a daemon. */
static bool can_watch(const struct options *options)
{
	const struct control_request request = {.action = "status"};
	cJSON *answer = nullptr;
	struct error error;

	if (options->operand_count > 0 || option_is_set(options, &option_cluster_name))
		(void)client_query(options->run_dir, options->timeout, &request, &answer, &error);
	[[gnu::cleanup(cleanup_status)]] struct status *status = status_take(answer);

	return status->members.count == 0 || check_names(options, status) == EXIT_DONE;
}

static enum exit_code run_status(const struct options *options)
{
	const bool waits = option_is_set(options, &option_wait);

	if (waits && option_is_set(options, &watch_option))
		return command_misused(options, "--wait excludes --watch");
	if (!waits && option_is_set(options, &accept_degraded_option))
		return command_misused(options, "--accept-degraded needs --wait");
	if (waits)
		return wait_and_show(options);
	if (!option_is_set(options, &watch_option))
		return ask_once(options);
	if (!can_watch(options))
		return EXIT_REFUSED;
	return !options->json && status_screen_is_possible() ? watch_on_screen(options)
	                                                     : watch(options);
}

const struct subcommand command_status = {
    .name = "status",
    .operands = "[ROLE|MEMBER]",
    .most = 1,
    .options = {&option_json, &watch_option, &option_wait, &accept_degraded_option,
                &option_cluster_name, CLIENT_OPTIONS},
    .run = run_status,
    .summary = "show problems, members and roles, or one of them in detail",
    .details = "Shows the cluster as this member sees it. With ROLE, also which node would acquire "
	       "it next, and why the others would not. On a witness of many clusters, "
	       "--cluster-name selects one.\nExit code 0: there is a quorum and every "
	       "wanted role is up; 6: all are up, but something needs attention; 3: not healthy; "
	       "4: the daemon is not running.",
};
