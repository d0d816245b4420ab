/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One connection carries the goals, the command and the status. daemon/control/waiters.h describes
 * the lines about goals.
 */
#include "tools/client/await.h"

#include <stdio.h>
#include <string.h>

#include "daemon/base/cleanup.h"
#include "daemon/io/wait.h"
#include "daemon/platform/platform.h"
#include "tools/client/client.h"
#include "tools/goal_line_types.h"

/* How long the daemon may take to reply, or to report its own timeout of a command. */
constexpr int64_t MARGIN_MS = 2000;
/* A goal counts as busy for this long without another line. */
constexpr int64_t BUSY_MS = 10000;

struct wait {
	struct await *await;
	struct client *client;
	struct instant began, deadline;
	bool lacks_answer, lacks_status;
	bool is_watch_content;
	bool was_busy;
};

struct await await_within_timeout(const struct options *options)
{
	return (struct await){.limit = options->timeout, .is_limit_firm = options->has_timeout};
}

enum exit_code await_complain(const struct options *options, const char *caller,
                              const struct await *await, const char *role,
                              const struct error *error)
{
	if (error->code != CODE_INVALID && !await->is_expired) {
		command_note_failure(options, error->text);
		return client_failed(caller, error);
	}
	command_complain(options, caller, "%s; see `failoverd status %s`", error->text, role);
	return EXIT_REFUSED;
}

/* --- requests */

static enum code send_goal(const struct wait *wait, const struct awaited *goal, struct error *error)
{
	const struct instant since = goal->since.ns != 0 ? goal->since : wait->began;
	const struct control_request request = {
	    .action = "await",
	    .goal = goal_word(goal->kind),
	    .role = goal->role,
	    .node = goal->node,
	    .members =
		goal->excused != nullptr && goal->excused[0] != '\0' ? goal->excused : nullptr,
	    .definition = goal->definition,
	    .ago_ms = (uint32_t)(instant_since(platform_now(), since).ns / span_ms(1).ns),
	    .must_settle = goal->must_settle,
	    .outlasts_failures = goal->outlasts_failures};

	return client_send(wait->client, &request, error);
}

static enum code subscribe(struct wait *wait, struct error *error)
{
	struct await *await = wait->await;

	for (size_t i = 0; i < await->count; i++)
		await->goals[i].result = (struct await_result){};
	wait->lacks_status = await->watch != nullptr;
	wait->lacks_answer = await->command != nullptr;
	if (await->watch != nullptr)
		TRY(client_send(wait->client,
		                &(struct control_request){.action = "watch", .waits = true},
		                error));
	if (await->command != nullptr) {
		struct control_request command = *await->command;

		command.waits = true;
		await->sent_at = platform_now();
		return client_send(wait->client, &command, error);
	}
	for (size_t i = 0; i < await->count; i++)
		TRY(send_goal(wait, &await->goals[i], error));
	return CODE_OK;
}

/* --- lines */

static struct await_result result_of(const struct goal_line *line)
{
	struct status_role_progress *said = decode_read(&status_role_progress_type, line->progress);
	struct await_result result = {.is_known = true,
	                              .is_busy = line->busy,
	                              .outage = {(int64_t)(line->outage_ms.value * 1e6)}};

	for (enum progress_state state = 0; (int)state < PROGRESS_STATES; state++)
		if (strcmp(progress_word(state), said->state_text) == 0)
			result.state = state;
	for (enum progress_reason reason = 0; (int)reason < PROGRESS_REASONS; reason++)
		if (strcmp(progress_reason_word(reason), said->reason) == 0)
			result.reason = reason;
	for (enum move_stage stage = 0; (int)stage < MOVE_STAGES; stage++)
		if (strcmp(move_stage_word(stage), line->stage) == 0)
			result.stage = stage;
	result.is_partial = said->partial;
	(void)snprintf(result.node, sizeof result.node, "%s", said->node);
	(void)snprintf(result.resource, sizeof result.resource, "%s", said->resource);
	(void)snprintf(result.detail, sizeof result.detail, "%s", said->detail);
	(void)snprintf(result.text, sizeof result.text, "%s", said->text);
	(void)snprintf(result.origin, sizeof result.origin, "%s", line->origin);
	decode_free(said);
	return result;
}

static void take_goal(const struct await *await, const struct goal_line *line)
{
	if (line->goal.value < 0 || line->goal.value >= (double)await->count)
		return;
	struct awaited *goal = &await->goals[(size_t)line->goal.value];
	const struct await_result result = result_of(line);
	const bool is_news = result.state != goal->result.state ||
	                     result.stage != goal->result.stage ||
	                     strcmp(result.text, goal->result.text) != 0;

	/* The end of a command is final, although its role may change again. */
	if (await->command != nullptr && goal->result.state != PROGRESS_PENDING)
		return;
	goal->result = result;
	if (await->changed != nullptr && (is_news || await->hears_repeats))
		await->changed(await->context, goal);
}

static void take_status(struct wait *wait, const cJSON *document)
{
	[[gnu::cleanup(cleanup_status)]] struct status *status = status_read(document);

	wait->lacks_status = false;
	wait->is_watch_content = wait->await->watch(wait->await->context, status);
}

static enum code take_answer(struct wait *wait, const cJSON *answer, const struct goal_line *line,
                             struct error *error)
{
	const struct await *await = wait->await;

	if (wait->lacks_answer && await->answered != nullptr)
		await->answered(await->context, answer);
	wait->lacks_answer = false;
	wait->deadline = wait_deadline(await->limit);
	if (line->ok)
		return CODE_OK;
	return error_set(error, CODE_DENIED, "%s",
	                 line->error[0] != '\0' ? line->error
	                                        : "unexpected response from the daemon");
}

static enum code take_line(struct wait *wait, const cJSON *json, struct error *error)
{
	[[gnu::cleanup(cleanup_goal_line)]] struct goal_line *line = goal_line_read(json);

	if (line->goal.is_known)
		take_goal(wait->await, line);
	else if (!line->schema.is_known)
		return take_answer(wait, json, line, error);
	else if (wait->await->watch != nullptr)
		take_status(wait, json);
	return CODE_OK;
}

/* --- the wait */

static const struct awaited *find_goal(const struct await *await, enum progress_state state)
{
	for (size_t i = 0; i < await->count; i++)
		if (await->goals[i].result.state == state)
			return &await->goals[i];
	return nullptr;
}

/* Returns when the wait ends unless the daemon says something new. */
static struct instant update_deadline(struct wait *wait)
{
	const struct await *await = wait->await;
	bool is_busy = false, lacks_reply = wait->lacks_answer || wait->lacks_status;

	for (size_t i = 0; i < await->count; i++) {
		is_busy |= await->goals[i].result.is_busy;
		lacks_reply |= !await->goals[i].result.is_known;
	}
	is_busy &= !await->is_limit_firm && await->limit.ns > 0;
	if (is_busy || wait->was_busy)
		wait->deadline = wait_deadline(is_busy ? span_longer(await->limit, span_ms(BUSY_MS))
		                                       : await->limit);
	wait->was_busy = is_busy;
	if (await->until.ns != 0)
		wait->deadline = instant_earlier(wait->deadline, await->until);
	return instant_plus(wait->deadline, span_ms(lacks_reply ? MARGIN_MS : 0));
}

static enum code expire(struct await *await, struct error *error)
{
	const struct awaited *pending = find_goal(await, PROGRESS_PENDING);

	await->is_expired = true;
	return error_set(error, CODE_TIMEOUT, "%s",
	                 pending != nullptr && pending->result.is_known
	                     ? pending->result.text
	                     : "the daemon has not reported the end of the wait");
}

static enum code receive(struct wait *wait, struct error *error)
{
	[[gnu::cleanup(cleanup_json)]] cJSON *json = nullptr;
	const struct span left = instant_since(update_deadline(wait), platform_now());

	if (left.ns <= 0)
		return expire(wait->await, error);
	client_limit(wait->client, left);
	const enum code code = client_receive(wait->client, &json, error);

	if (code == CODE_TIMEOUT)
		return expire(wait->await, error);
	return code == CODE_OK ? take_line(wait, json, error) : code;
}

/* The daemon sends the status a moment after a change, so the last one may predate the end. */
static enum code watch_end(struct wait *wait, struct error *error)
{
	if (wait->await->watch == nullptr || wait->await->count == 0)
		return CODE_OK;
	wait->lacks_status = true;
	wait->deadline = platform_now();
	TRY(client_send(wait->client, &(struct control_request){.action = "status"}, error));
	while (wait->lacks_status)
		TRY(receive(wait, error));
	return CODE_OK;
}

static bool is_done(const struct wait *wait)
{
	const struct await *await = wait->await;

	if (wait->lacks_answer || wait->lacks_status ||
	    (await->watch != nullptr && !wait->is_watch_content))
		return false;
	return await->ends_with_answer || find_goal(await, PROGRESS_PENDING) == nullptr;
}

static enum code converse(struct wait *wait, struct error *error)
{
	const struct awaited *failed;

	TRY(subscribe(wait, error));
	while ((failed = find_goal(wait->await, PROGRESS_FAILED)) == nullptr && !is_done(wait))
		TRY(receive(wait, error));
	const enum code code =
	    failed != nullptr ? error_set(error, CODE_INVALID, "%s", failed->result.text) : CODE_OK;

	(void)watch_end(wait, &(struct error){});
	return code;
}

static enum code connect_and_wait(const struct options *options, struct wait *wait,
                                  struct error *error)
{
	TRY(client_open(&wait->client, options->run_dir, options->timeout, error));
	const enum code code = converse(wait, error);

	client_close(wait->client);
	return code;
}

/* Returns whether to connect again after this error. */
static bool await_daemon(const struct options *options, const struct wait *wait, enum code code)
{
	const struct await *await = wait->await;

	if (await->command != nullptr || await->is_expired)
		return false;
	if (await->outlasts_daemon)
		return (code == CODE_NOT_FOUND || code == CODE_TIMEOUT) &&
		       wait_again(wait->deadline, WATCH_RETRY_MS);
	return code == CODE_NOT_FOUND && client_await_worker(options);
}

enum code await_goals(const struct options *options, struct await *await, struct error *error)
{
	struct wait wait = {
	    .await = await, .began = platform_now(), .deadline = wait_deadline(await->limit)};
	enum code code;

	await->is_expired = false;
	do
		code = connect_and_wait(options, &wait, error);
	while (code != CODE_OK && await_daemon(options, &wait, code));
	return code;
}
