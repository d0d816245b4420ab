/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shows and waits for the copies of replicated data. The sentences about copies come from the
 * daemon, so that all screens agree.
 */
#include "tools/operate/copies.h"

#include <stdio.h>
#include <string.h>

#include "config/text.h"
#include "daemon/platform/platform.h"
#include "tools/client/document.h"

enum {
	NAME_WIDTH = 16,
	LINE_BYTES = 512,
	/* The interval between progress lines for a copy whose state has not changed. */
	REPEAT_MS = 2000,
	/* How long a request waits for a copy that makes progress, unless --timeout is given. */
	PATIENCE_MS = 10 * 60 * 1000,
	REBUILD_PATIENCE_MS = 24 * 3600 * 1000,
};

bool copy_is_well(const struct status_role_replication_copy *copy)
{
	return !text_is_set(copy->reason) &&
	       (copy_is_in_sync(copy) ||
	        copy->state == STATUS_ROLE_REPLICATION_COPY_STATE_FOLLOWING);
}

/* --- showing */

int copies_overview_rows(const struct status *status)
{
	int rows = 0;

	FOR_EACH (role, status->roles)
		rows += role->replication.is_present;
	return rows > 0 ? rows + 2 : 0;
}

/* Prints a role's copies in one row. The reasons are left out: the sentences above the tables give
 * them. */
static void print_row(const struct status_role *role, const struct paint *paint)
{
	char line[LINE_BYTES] = "";
	enum status_severity worst = STATUS_SEVERITY_GOOD;

	FOR_EACH (copy, role->replication.copies) {
		const char *text = copy->text, *end = strstr(text, ": ");

		text_append(line, sizeof line, "%s%s %.*s", line[0] != '\0' ? "; " : "",
		            copy->member, (int)(end != NULL ? (size_t)(end - text) : strlen(text)),
		            text);
		worst = copy->severity > worst ? copy->severity : worst;
	}
	paint_cell(paint, PAINT_PLAIN, role->name, NAME_WIDTH);
	paint_rest(paint, worst == STATUS_SEVERITY_GOOD ? PAINT_PLAIN : view_colour(worst), line,
	           NAME_WIDTH + 1);
}

void copies_print_overview(const struct status *status, const struct paint *paint)
{
	if (copies_overview_rows(status) == 0)
		return;
	paint_text(paint, "\n");
	paint_cell(paint, PAINT_HEAD, "DATA", NAME_WIDTH);
	paint_rest(paint, PAINT_HEAD, "COPIES", 0);
	FOR_EACH (role, status->roles) {
		if (role->replication.is_present)
			print_row(role, paint);
	}
}

void copies_print(const struct status_role *role, const struct paint *paint)
{
	const struct status_role_replication *replication = &role->replication;

	if (role->replication.is_present)
		paint_text(paint, "\ncopies of its data: %.0f of %.0f %s\n", replication->in_sync,
		           replication->wanted, replication->async ? "within max_lag" : "in sync");
	FOR_EACH (copy, role->replication.copies) {
		paint_text(paint, "  ");
		paint_cell(paint, PAINT_PLAIN, copy->member, NAME_WIDTH);
		paint_rest(paint, view_colour(copy->severity), copy->text, NAME_WIDTH + 3);
	}
}

void copies_warn_of_move(const struct options *options, const char *name)
{
	[[gnu::cleanup(cleanup_status)]] struct status *status = nullptr;

	(void)client_status(options, &status);
	const struct status_role *moved = status_role_named(&status->roles, name);
	const char *detail = copy_on(moved, moved->owner)->detail;

	if (text_is_set(detail))
		(void)printf("warning: %s on %s: %s\n", name, moved->owner, detail);
	FOR_EACH (role, status->roles)
		if (strcmp(role->with_replica, name) == 0 &&
		    role->wanted == STATUS_ROLE_WANTED_STARTED)
			(void)printf("role %s will then move to a node with a current replica, "
			             "unless it is already on one\n",
			             role->name);
}

void copies_warn_of_last(const struct options *options, const char *node)
{
	[[gnu::cleanup(cleanup_status)]] struct status *status = nullptr;

	(void)client_status(options, &status);
	FOR_EACH (role, status->roles) {
		if (copy_is_in_sync(copy_on(role, node)) && role->replication.in_sync == 1)
			(void)printf("%s has the only current copy of the data of role %s, which "
			             "cannot run without that copy\n",
			             node, role->name);
	}
}

static void print_progress(const char *before, const char *node, const char *state,
                           const char *text, struct copy_shown *shown)
{
	if (shown->at.ns != 0 && strcmp(state, shown->state) == 0 &&
	    (strncmp(text, shown->text, sizeof shown->text - 1) == 0 ||
	     instant_before(platform_now(), instant_plus(shown->at, span_ms(REPEAT_MS)))))
		return;
	(void)snprintf(shown->state, sizeof shown->state, "%s", state);
	(void)snprintf(shown->text, sizeof shown->text, "%.*s", (int)sizeof shown->text - 1, text);
	shown->at = platform_now();
	(void)printf("%s%s: %s\n", before, node, text);
	(void)fflush(stdout);
}

/* --- requests */

struct control_request copies_request(const struct options *options, const char *action,
                                      const char *role, const char *node)
{
	const int patience = strcmp(action, "rebuild") == 0 ? REBUILD_PATIENCE_MS : PATIENCE_MS;

	return (struct control_request){.action = action,
	                                .role = role,
	                                .node = node,
	                                .limit = options->has_timeout ? options->timeout
	                                                              : span_ms(patience)};
}

void copies_print_wait(const struct options *options, const struct await *await,
                       struct copy_shown *shown)
{
	const struct await_result *result = &await->goals[0].result;

	if (result->reason == REASON_COPY && !options->json &&
	    instant_reached(platform_now(), instant_plus(await->sent_at, span_ms(REPEAT_MS))))
		print_progress("waiting for ", result->node, "", result->detail, shown);
}

enum exit_code copies_give_up(const struct options *options, const char *caller,
                              const struct await *await, const struct error *error)
{
	const struct await_result *result = &await->goals[0].result;

	if (!await->is_expired || result->reason != REASON_COPY)
		return await_complain(options, caller, await, await->command->role, error);
	command_complain(options, caller, "gave up waiting for %s, whose copy of the data is %s",
	                 result->node, result->detail);
	return EXIT_REFUSED;
}

struct driver_failure {
	const char *role, *node;
	char detail[ERROR_TEXT_BYTES];
};

static bool find_driver_failure(void *context, const struct status *status)
{
	struct driver_failure *failure = context;
	const char *detail =
	    copy_on(status_role_named(&status->roles, failure->role), failure->node)->detail;

	(void)snprintf(failure->detail, sizeof failure->detail, "%s", detail);
	return strstr(detail, " failed: ") != nullptr;
}

/* Prints the driver's reason for a failure. The answer does not carry the reason, and may arrive
 * before the report that does. */
static void print_driver_failure(const struct options *options, const char *role, const char *node)
{
	struct driver_failure failure = {.role = role, .node = node};
	struct await await = {
	    .limit = span_ms(REPEAT_MS), .context = &failure, .watch = find_driver_failure};

	(void)await_goals(options, &await, &(struct error){});
	(void)command_fail(options, "%s",
	                   text_or(failure.detail, "see the log on that node for the reason"));
}

struct fetch_state {
	const struct options *options;
	struct await await;
	struct copy_shown shown;
	cJSON *answer;
};

static void keep_answer(void *context, const cJSON *answer)
{
	((struct fetch_state *)context)->answer = cJSON_Duplicate(answer, true);
}

static void print_wait(void *context, const struct awaited *)
{
	struct fetch_state *fetch = context;

	copies_print_wait(fetch->options, &fetch->await, &fetch->shown);
}

enum exit_code copies_fetch(const struct options *options, const char *action, const char *role,
                            const char *node, cJSON **answer)
{
	const struct control_request request = copies_request(options, action, role, node);
	struct awaited goal = {};
	struct fetch_state fetch = {.options = options,
	                            .await = {.goals = &goal,
	                                      .count = 1,
	                                      .command = &request,
	                                      .ends_with_answer = true,
	                                      .limit = options->timeout,
	                                      .hears_repeats = true,
	                                      .context = &fetch,
	                                      .answered = keep_answer,
	                                      .changed = print_wait}};
	struct error error = {.code = CODE_SYSTEM, .text = "out of memory"};

	(void)await_goals(options, &fetch.await, &error);
	*answer = fetch.answer;
	return *answer != nullptr
	           ? EXIT_DONE
	           : copies_give_up(options, options->command->name, &fetch.await, &error);
}

enum exit_code copies_print_answer(const struct options *options, const cJSON *answer,
                                   const char *role, const char *node)
{
	const enum exit_code result = client_print(options->command->name, answer);

	(void)fflush(stdout);
	if (json_equals(answer, "verdict", "failed"))
		print_driver_failure(options, role, node);
	return result;
}

enum exit_code copies_command(const struct options *options, const char *action, const char *role,
                              const char *node)
{
	cJSON *answer = NULL;
	enum exit_code result = copies_fetch(options, action, role, node, &answer);

	if (result == EXIT_DONE)
		result = copies_print_answer(options, answer, role, node);
	cJSON_Delete(answer);
	return result;
}

/* --- waiting until the copies are in sync */

struct copies_watch {
	const char *role;
	struct copy_shown shown[COPIES_MAX];
};

static bool print_copies(void *context, const struct status *status)
{
	struct copies_watch *watch = context;
	const struct status_role_replication *data =
	    &status_role_named(&status->roles, watch->role)->replication;

	for (size_t i = 0; i < data->copies.count && i < COPIES_MAX; i++)
		print_progress("", data->copies.at[i].member, data->copies.at[i].state_text,
		               data->copies.at[i].text, &watch->shown[i]);
	return true;
}

enum exit_code copies_await(const struct options *options, const char *role, const char *node)
{
	struct awaited goal = {.kind = GOAL_IN_SYNC, .role = role, .node = node};
	struct copies_watch watch = {.role = role};
	struct await await = await_within_timeout(options);
	struct error error;

	await.goals = &goal;
	await.count = 1;
	await.context = &watch;
	await.watch = print_copies;
	if (await_goals(options, &await, &error) == CODE_OK)
		return EXIT_DONE;
	if (await.is_expired)
		(void)error_wrap(&error, "timed out: the copies of the data are not in sync");
	return await_complain(options, options->command->name, &await, role, &error);
}

bool copies_await_node(const struct options *options, const char *node)
{
	[[gnu::cleanup(cleanup_status)]] struct status *status = nullptr;
	enum exit_code result = client_status(options, &status);

	FOR_EACH (role, status->roles)
		if (result == EXIT_DONE && copy_on(role, node)->is_present)
			result = copies_await(options, role->name, node);
	return result == EXIT_DONE;
}
