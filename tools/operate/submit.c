/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The daemon says when a command is done. The phases in between are only shown, and come from the
 * differences between the status documents that arrive meanwhile.
 */
#include "tools/operate/submit.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "daemon/base/cleanup.h"
#include "daemon/platform/platform.h"
#include "tools/client/client.h"
#include "tools/client/document.h"
#include "tools/operate/procedure.h"

/* The followers of a started role are awaited this long after the last start or stop. */
constexpr int64_t GAP_MS = 1000;

enum exit_code submit_request(const struct options *options, const struct control_request *request)
{
	struct control_request trial = *request;
	[[gnu::cleanup(cleanup_status)]] struct status *status = nullptr;
	[[gnu::cleanup(cleanup_json)]] cJSON *answer = nullptr;
	const cJSON *line;

	if (!options->dry_run)
		return client_request(options, request);
	trial.is_dry_run = true;
	/* Fetch the status only for its side effect: client_status waits until a daemon that has
	 * just started has heard the other members. */
	enum exit_code result = client_status(options, &status);

	if (result == EXIT_DONE)
		result = client_fetch(options, &trial, &answer);
	if (result == EXIT_DONE && json_get(answer, "lines") == NULL)
		result = client_print(options->command->name, answer);
	cJSON_ArrayForEach(line, json_get(answer, "lines"))
	{
		if (cJSON_IsString(line))
			(void)puts(line->valuestring);
	}
	return result;
}

/* --- phases */

struct phases {
	const struct options *options;
	const struct control_request *request;
	struct await await;
	struct instant began;  /* when the command was sent */
	struct status *status; /* owned; the last status, or nullptr */
	cJSON *answer;         /* owned; nullptr until the command is answered */
};

static bool is_named(const struct status *status, const struct status_role *role, const char *name)
{
	return status_role_named(&status->roles, name)->is_present
	           ? strcmp(role->name, name) == 0
	           : status_role_resource_named(&role->resources, name)->is_present;
}

static bool is_affected(const struct status *status, const struct status_role *role,
                        const char *name)
{
	FOR_EACH (named, status->roles)
		if (is_named(status, named, name) &&
		    (named == role || procedure_follows(status, role, named->name)))
			return true;
	return false;
}

static void print_phase(const struct phases *phases, const char *kind, const char *name,
                        const char *state, const char *node)
{
	const int64_t us = instant_since(platform_now(), phases->began).ns / 1000;

	(void)printf("%6" PRId64 ".%" PRId64 " ms  %s%s: %s on %s\n", us / 1000, us % 1000 / 100,
	             kind, name, state, node);
	(void)fflush(stdout);
}

static void compare_role(const struct phases *phases, const struct status_role *before,
                         const struct status_role *role)
{
	FOR_EACH (resource, role->resources) {
		const char *was =
		    status_role_resource_named(&before->resources, resource->name)->state;

		if (text_is_set(role->owner) && text_is_set(resource->state) &&
		    strcmp(resource->state, text_or(was, "down")) != 0)
			print_phase(phases, "resource ", resource->name, resource->state,
			            role->owner);
	}
	FOR_EACH (node, role->nodes) {
		const struct status_role_node *earlier = view_node(before, node->member);

		if (node->failures > earlier->failures)
			print_phase(phases, "", role->name, "failed", node->member);
		if (strcmp(node->phase, text_or(earlier->phase, "down")) != 0)
			print_phase(phases, "", role->name, node->phase, node->member);
	}
}

static bool print_phases(void *context, const struct status *status)
{
	struct phases *phases = context;

	if (phases->status == nullptr) {
		phases->began = phases->await.sent_at;
	} else {
		FOR_EACH (role, status->roles) {
			const struct status_role *before =
			    status_role_named(&phases->status->roles, role->name);

			if (before->is_present && is_affected(status, role, phases->request->role))
				compare_role(phases, before, role);
		}
	}
	decode_free(phases->status);
	phases->status = status_take(cJSON_Duplicate(status->json, true));
	return true;
}

static bool is_restart(const struct phases *phases)
{
	return strcmp(phases->request->action, "restart") == 0;
}

/* The answer to a restart is its result, and so belongs after its phases. */
static void hear_answer(void *context, const cJSON *answer)
{
	struct phases *phases = context;

	phases->answer = cJSON_Duplicate(answer, true);
	if (!is_restart(phases))
		(void)client_print(phases->options->command->name, answer);
	(void)fflush(stdout);
}

/* A follower that does not start is no failure of the command, so it is awaited only while
 * something happens. */
static void await_followers(struct phases *phases)
{
	[[gnu::cleanup(cleanup_status)]] struct status *status = phases->status;
	[[gnu::cleanup(cleanup_memory)]] struct awaited *goals = calloc(ROLES_MAX, sizeof *goals);
	const struct options *options = phases->options;
	struct await await = {
	    .goals = goals, .limit = span_ms(GAP_MS), .context = phases, .watch = print_phases};

	/* The goals borrow their names from `status`, which print_phases must not free. */
	phases->status = status_take(cJSON_Duplicate(status->json, true));
	if (options->has_timeout)
		await.until = instant_plus(phases->began, options->timeout);
	FOR_EACH (role, status->roles)
		if (goals != nullptr && await.count < ROLES_MAX &&
		    role->wanted == STATUS_ROLE_WANTED_STARTED &&
		    procedure_follows(status, role, phases->request->role))
			goals[await.count++] = (struct awaited){.kind = GOAL_UP,
			                                        .role = role->name,
			                                        .since = phases->began,
			                                        .outlasts_failures = true};
	if (await.count > 0)
		(void)await_goals(options, &await, &(struct error){});
}

static enum exit_code confirm(const struct phases *phases)
{
	FOR_EACH (role, phases->status->roles)
		if (is_named(phases->status, role, phases->request->role))
			return procedure_confirm(
			    phases->options,
			    (struct procedure_started){.role = role->name,
			                               .has_followers = is_restart(phases),
			                               .since = phases->began},
			    WATCH_BRIEFLY);
	return EXIT_DONE;
}

enum exit_code submit_and_watch(const struct options *options,
                                const struct control_request *request)
{
	struct phases phases = {
	    .options = options, .request = request, .await = await_within_timeout(options)};
	struct awaited goal = {};
	enum exit_code result = EXIT_DONE;
	struct error error;

	if (options->dry_run)
		return submit_request(options, request);
	phases.await.goals = &goal;
	phases.await.count = 1;
	phases.await.command = request;
	phases.await.context = &phases;
	phases.await.answered = hear_answer;
	phases.await.watch = print_phases;
	const enum code code = await_goals(options, &phases.await, &error);

	if (code == CODE_OK && strcmp(request->action, "stop") != 0 &&
	    confirm(&phases) != EXIT_DONE)
		result = EXIT_REFUSED;
	else if (phases.answer != nullptr && is_restart(&phases))
		result = client_print(options->command->name, phases.answer);
	else if (phases.answer != nullptr && code == CODE_DENIED)
		result = EXIT_REFUSED;
	else if (code != CODE_OK)
		result = await_complain(options, options->command->name, &phases.await,
		                        request->role, &error);
	else if (goal.result.is_partial)
		(void)puts(goal.result.text);
	else if (strcmp(request->action, "start") == 0)
		await_followers(&phases);
	decode_free(phases.status);
	cJSON_Delete(phases.answer);
	return result;
}
