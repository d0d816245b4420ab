/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The commands that go through the cluster. Such a command becomes an event, and is answered when
 * the member has a verdict. A verdict has no text, so causes come from the reports of the nodes.
 */
#include "daemon/control/requests.h"

#include <cjson/cJSON.h>
#include <stdio.h>
#include <string.h>

#include "daemon/control/dispatch.h"
#include "daemon/control/dry_run.h"
#include "daemon/platform/platform.h"
#include "daemon/status/status.h"
#include "proto/explain/copies_view.h"
#include "proto/explain/view.h"
#include "proto/policy/maintenance.h"

/* Returns the configuration's copy of `name` if the role has such a resource, and otherwise
 * nullptr. */
static const char *find_in(const struct config *config, uint8_t role, const char *name)
{
	for (uint8_t i = 0; i < config->roles[role].resource_count; i++) {
		const char *its = config->resources[config->roles[role].resources[i]].name;

		if (strcmp(its, name) == 0)
			return its;
	}
	return nullptr;
}

/* Finds the role through which a resource is addressed. A shared resource runs on the owner of each
 * of its roles; a role that this node owns is preferred. */
static enum code resolve_resource(const struct status_sources *from, const char *name,
                                  struct answer_about *about, struct error *error)
{
	const struct setup *setup = &from->config->setup;
	uint8_t chosen = NO_MEMBER, other = NO_MEMBER;

	for (uint8_t r = 0; r < setup->role_count && chosen != setup->self; r++) {
		const char *resource = find_in(from->config, r, name);
		const uint8_t owner = role_locate(from->member, r).owner;

		if (resource == nullptr)
			continue;
		if (chosen == NO_MEMBER || owner == setup->self) {
			about->role = r;
			about->resource = resource;
			chosen = owner;
		} else if (owner != NO_MEMBER && owner != chosen) {
			other = owner;
		}
	}
	if (about->resource == nullptr && setup_role_of(setup, name_id(name)) < setup->role_count)
		return error_set(error, CODE_INVALID,
		                 "%s is a role; --reload needs one of its resources", name);
	if (about->resource == nullptr)
		return error_set(error, CODE_INVALID, "unknown %s %s",
		                 about->kind == REQUEST_RELOAD ? "resource" : "role or resource",
		                 name);
	if (other != NO_MEMBER && chosen != setup->self)
		return error_set(error, CODE_INVALID,
		                 "resource %s runs on both %s and %s; run this command on the node "
		                 "that you mean",
		                 name, setup->members[chosen].name, setup->members[other].name);
	return CODE_OK;
}

/* Fills in kind, role and resource of `about` from the name in request->role. Returns CODE_INVALID,
 * with a message for the client, if the name is unknown or ambiguous here. */
static enum code restart_resolve(const struct status_sources *from,
                                 const struct control_request *request, struct answer_about *about,
                                 struct error *error)
{
	const struct setup *setup = &from->config->setup;

	about->kind = request->reloads ? REQUEST_RELOAD : REQUEST_RESTART;
	about->resource = nullptr;
	/* A role hides a resource of the same name, but only a resource can be reloaded. */
	for (about->role = 0; !request->reloads && about->role < setup->role_count; about->role++) {
		const struct config_role *role = &from->config->roles[about->role];

		if (strcmp(setup->roles[about->role].name, request->role) != 0)
			continue;
		if (role->resource_count > 0)
			about->first = from->config->resources[role->resources[0]].name;
		return CODE_OK;
	}
	return resolve_resource(from, request->role, about, error);
}

/* Writes the cause that `owner` last reported for a failed restart or reload, or "" if it reported
 * none. */
static void restart_cause(const struct status_sources *from, const struct answer_about *about,
                          uint8_t owner, char out[ANSWER_TEXT_BYTES])
{
	const struct config_role *role = &from->config->roles[about->role];

	out[0] = '\0';
	for (uint8_t i = 0; i < role->resource_count && owner != NO_MEMBER; i++) {
		const char *name = from->config->resources[role->resources[i]].name;
		struct resource_heard seen;

		if (!status_resource_report(from, role->resources[i], owner, platform_now(),
		                            &seen) ||
		    seen.report.detail[0] == '\0')
			continue;
		if (about->kind == REQUEST_RELOAD ? strcmp(name, about->resource) == 0
		                                  : seen.report.state != RESOURCE_UP) {
			(void)snprintf(out, ANSWER_TEXT_BYTES, "%s: %s", name, seen.report.detail);
			return;
		}
	}
}

/* Returns the name of a resource of the role that `node` runs and has given up on, or nullptr if
 * none is known. */
static const char *restart_given_up(const struct status_sources *from, uint8_t role, uint8_t node)
{
	const struct config_role *config = &from->config->roles[role];

	if (node == NO_MEMBER)
		return nullptr;
	const bool owns = role_locate(from->member, role).owner == node;

	for (uint8_t i = 0; i < config->resource_count; i++) {
		struct resource_heard seen;

		if ((owns || from->config->resources[config->resources[i]].everywhere) &&
		    status_resource_report(from, config->resources[i], node, platform_now(),
		                           &seen) &&
		    seen.report.state == RESOURCE_FAILED)
			return from->config->resources[config->resources[i]].name;
	}
	return nullptr;
}

/* --- commands */

/* Adds the state of the role's copies to the explanation of a move. `about` borrows `text`
 * afterwards. */
static void explain_by_copies(const struct status_sources *from, uint8_t target,
                              struct answer_about *about, char text[COPIES_TEXT_BYTES])
{
	struct copies_view view;

	if (!member_view_copies(from->member, about->role, platform_now(), &view))
		return;
	about->is_seeded = view.data != 0;
	if (status_copies_outage(from, about->role, platform_now(), text)) {
		about->outage = text;
	} else {
		status_copies_behind(from, about->role, target, platform_now(), text);
		about->behind = text;
	}
}

static void reply_answer(struct dispatcher *dispatcher, struct control_client *client,
                         const struct answer_about *about, const struct answer *answer)
{
	const struct setup *setup = &dispatcher->settings.config->setup;
	uint8_t target = answer->target != 0 ? setup_member_of(setup, answer->target) : NO_MEMBER;
	bool done = answer->verdict == VERDICT_ACCEPTED || answer->verdict == VERDICT_ALREADY;
	struct answer_about known = *about;
	struct member_view view;
	cJSON *json = cJSON_CreateObject();
	char text[ANSWER_TEXT_BYTES], lack[HOSTS_SENTENCE_BYTES], cause[ANSWER_TEXT_BYTES],
	    copies[COPIES_TEXT_BYTES];
	const struct status_sources sources =
	    dispatcher->settings.hooks.sources(dispatcher->settings.hooks.context);

	if (target == NO_MEMBER)
		target = about->target;
	if (about->kind == REQUEST_MOVE)
		known.constraint = member_constraint(dispatcher->settings.member, about->role,
		                                     target, platform_now());
	if (target != NO_MEMBER && hosts_apart_sentence(sources.hosts, target, lack))
		known.lack = lack;
	if (about->kind == REQUEST_MOVE && target != NO_MEMBER &&
	    answer->detail == CONDITION_RESOURCE &&
	    status_bar(&sources, about->role, target, platform_now())[0] != '\0')
		known.lack = status_bar(&sources, about->role, target, platform_now());
	if (answer->verdict == VERDICT_FAILED) {
		restart_cause(&sources, about, target, cause);
		known.cause = cause;
	}
	if (about->kind == REQUEST_MOVE)
		explain_by_copies(&sources, target, &known, copies);
	member_view(dispatcher->settings.member, platform_now(), &view);
	known.lacks_quorum = !view.quorum;
	known.is_unowned = about->kind == REQUEST_START &&
	                   role_locate(dispatcher->settings.member, about->role).owner == NO_MEMBER;
	verdict_text(setup, &known, answer, text);
	(void)cJSON_AddBoolToObject(json, "ok", done);
	(void)cJSON_AddStringToObject(json, "verdict", verdict_word(answer->verdict));
	if (target != NO_MEMBER)
		(void)cJSON_AddStringToObject(json, "target", setup->members[target].name);
	(void)cJSON_AddStringToObject(json, done ? "text" : "error", text);
	if (about->kind == REQUEST_RESTART_COPY && done)
		(void)cJSON_AddBoolToObject(json, "pending_restart", answer->detail != 0);
	if (verdict_passes(answer))
		(void)cJSON_AddBoolToObject(json, "passes", true);
	/* The reply includes the starting point of the move, so that the client ignores earlier
	 * changes. */
	if (about->kind == REQUEST_MOVE && done) {
		const struct where from = role_locate(dispatcher->settings.member, about->role);

		role_location_add(json, setup, &from);
	}
	control_reply_json(client, json);
}

static void submit(struct dispatcher *dispatcher, struct control_client *client,
                   const struct answer_about *about)
{
	struct event event = {.kind = EVENT_REQUEST};
	unsigned place = 0;

	while (place < PENDING_COMMANDS_MAX && dispatcher->pending[place].handle != 0)
		place++;
	if (place == PENDING_COMMANDS_MAX) {
		const struct answer full = {.verdict = VERDICT_TABLE_FULL};

		reply_answer(dispatcher, client, about, &full);
		return;
	}
	dispatcher->pending[place] =
	    (struct pending_command){++dispatcher->last_handle, client, *about};
	control_keep(client, true);
	event.as.request.kind = about->kind;
	event.as.request.purpose = about->purpose;
	event.as.request.role = about->role;
	event.as.request.target = about->target;
	if (request_is_restart(about->kind) && about->resource != nullptr)
		event.as.request.resource = name_id(about->resource);
	if (about->kind == REQUEST_MAINTAIN) {
		event.as.request.resource = maintenance_target((struct maintenance_order){
		    .resource = about->resource != nullptr ? (uint32_t)name_id(about->resource) : 0,
		    .duration_ms = (uint32_t)(about->duration.ns / span_ms(1).ns)});
		event.as.request.note = about->note;
	}
	event.as.request.handle = dispatcher->last_handle;
	event.as.request.limit = about->limit;
	dispatcher->settings.hooks.step(dispatcher->settings.hooks.context, &event);
}

/* Returns false after refusing the client. */
static bool add_command_goal(const struct call *call, const struct answer_about *about)
{
	if (!call->request->waits || call->request->role[0] == '\0')
		return true;
	const struct goal goal = goal_of_command(call->daemon->member, about->kind, about->role,
	                                         about->target, platform_now());

	return waiters_add(&call->dispatcher->waiters, call->client, call->request->role, &goal);
}

void requests_submit(const struct call *call, const struct answer_about *about)
{
	struct answer answer;

	if (!call->request->is_dry_run) {
		if (add_command_goal(call, about))
			submit(call->dispatcher, call->client, about);
	} else if (about->kind == REQUEST_MAINTAIN)
		dry_run_maintenance(call);
	else if (!dry_run_command(call, about, &answer))
		reply_answer(call->dispatcher, call->client, about, &answer);
}

/* Looks up a role that the configuration file lacks, but that another member has reported. */
static bool find_removed(const struct dispatcher *dispatcher, const char *name,
                         struct answer_about *about)
{
	const uint8_t role = member_find_role(dispatcher->settings.member, name_id(name));

	if (role == ROLES_MAX || role < dispatcher->settings.config->setup.role_count)
		return false;
	about->role = role;
	(void)snprintf(about->removed, sizeof about->removed, "%.*s", NAME_BYTES - 1, name);
	return true;
}

/* Refuses a request for a copy that does not exist, since no member would answer it. Returns false
 * if the request was refused. */
static bool has_copy(const struct call *call, const struct answer_about *about)
{
	const struct setup_role *role = &call->setup->roles[about->role];

	if (role->copies == 0)
		call_refuse(call, "%s has no resource of type replicated", role->name);
	else if (!setup_role_lists(role, about->target))
		call_refuse(call, "%s is not among the nodes of %s", call->request->node,
		            role->name);
	else
		return true;
	return false;
}

static enum move_purpose purpose_of(enum request_kind kind, const struct control_request *request)
{
	if (kind == REQUEST_MOVE && request->vacates)
		return MOVE_VACATES;
	return kind == REQUEST_MOVE && request->returns ? MOVE_RETURNS : MOVE_PLACES;
}

static void submit_command(const struct call *call)
{
	const enum request_kind kind = call->route->kind;
	struct answer_about about = {.kind = kind,
	                             .purpose = purpose_of(kind, call->request),
	                             .target = NO_MEMBER,
	                             .limit = call->request->limit};
	const bool is_removed = about.kind == REQUEST_CLEAR &&
	                        find_removed(call->dispatcher, call->request->role, &about);

	if (kind != REQUEST_PAUSE && kind != REQUEST_RESUME && !is_removed) {
		about.role = call_role(call);
		if (about.role == ROLES_MAX)
			return;
	}
	if (call->request->node[0] != '\0') {
		about.target = call_node(call);
		if (about.target == NO_MEMBER)
			return;
	}
	if ((request_is_seed(kind) || request_is_for_copy(kind)) && !has_copy(call, &about))
		return;
	if (about.kind == REQUEST_CLEAR && !is_removed) {
		const struct status_sources sources = call_sources(call);

		about.resource = restart_given_up(&sources, about.role, about.target);
	}
	requests_submit(call, &about);
}

static void submit_restart(const struct call *call)
{
	const struct status_sources sources = call_sources(call);
	struct answer_about about = {.target = NO_MEMBER, .limit = call->request->limit};
	struct error error;

	if (restart_resolve(&sources, call->request, &about, &error) == CODE_OK)
		requests_submit(call, &about);
	else
		control_refuse(call->client, error.text);
}

void dispatcher_answer(struct dispatcher *dispatcher, uint64_t handle, const struct answer *answer)
{
	for (unsigned i = 0; i < PENDING_COMMANDS_MAX; i++) {
		struct pending_command *pending = &dispatcher->pending[i];

		if (pending->handle != handle)
			continue;
		pending->handle = 0;
		if (pending->client == nullptr)
			return;
		control_keep(pending->client, false);
		if (answer->verdict == VERDICT_ACCEPTED || answer->verdict == VERDICT_ALREADY)
			waiters_accept(&dispatcher->waiters, pending->client, answer);
		reply_answer(dispatcher, pending->client, &pending->about, answer);
		return;
	}
}

void requests_withdraw_abandoned(void *context)
{
	struct dispatcher *dispatcher = context;

	for (unsigned i = 0; i < PENDING_COMMANDS_MAX; i++) {
		const struct pending_command *pending = &dispatcher->pending[i];
		const struct answer_about *about = &pending->about;
		const struct event event = {.kind = EVENT_REQUEST,
		                            .as.request = {.kind = about->kind,
		                                           .role = about->role,
		                                           .target = about->target,
		                                           .handle = pending->handle}};

		if (pending->handle != 0 && pending->client == nullptr &&
		    (about->kind == REQUEST_MOVE || request_is_seed(about->kind)) &&
		    dispatcher->settings.config->setup.roles[about->role].copies > 0)
			dispatcher->settings.hooks.step(dispatcher->settings.hooks.context, &event);
	}
}

const struct route cluster_routes[] = {
    {.name = "move",
     .needs = NEEDS_ADMIN | NEEDS_ROLE,
     .handle = submit_command,
     .kind = REQUEST_MOVE},
    {.name = "seed", .needs = NEEDS_COPY, .handle = submit_command, .kind = REQUEST_SEED},
    {.name = "reseed",
     .needs = NEEDS_COPY,
     .handle = submit_command,
     .kind = REQUEST_RESEED,
     .typed = "move --accept-data-loss"},
    {.name = "reseed-blank",
     .needs = NEEDS_COPY,
     .handle = submit_command,
     .kind = REQUEST_RESEED_BLANK,
     .typed = "move --accept-data-loss --force"},
    {.name = "stop",
     .needs = NEEDS_ADMIN | NEEDS_ROLE | HAS_DRY_RUN,
     .handle = submit_command,
     .kind = REQUEST_STOP},
    {.name = "start",
     .needs = NEEDS_ADMIN | NEEDS_ROLE | HAS_DRY_RUN,
     .handle = submit_command,
     .kind = REQUEST_START},
    {.name = "pause",
     .needs = NEEDS_ADMIN | NEEDS_NODE,
     .handle = submit_command,
     .kind = REQUEST_PAUSE,
     .typed = "drain"},
    {.name = "resume",
     .needs = NEEDS_ADMIN | NEEDS_NODE | HAS_DRY_RUN,
     .handle = submit_command,
     .kind = REQUEST_RESUME},
    {.name = "clear",
     .needs = NEEDS_COPY | HAS_DRY_RUN,
     .handle = submit_command,
     .kind = REQUEST_CLEAR},
    {.name = "restart", .needs = NEEDS_ADMIN | NEEDS_ROLE | HAS_DRY_RUN, .handle = submit_restart},
    {.name = "reload-copy",
     .needs = NEEDS_COPY,
     .handle = submit_command,
     .kind = REQUEST_RELOAD_COPY,
     .typed = "restart --reload"},
    {.name = "restart-copy",
     .needs = NEEDS_COPY,
     .handle = submit_command,
     .kind = REQUEST_RESTART_COPY,
     .typed = "restart"},
    {.name = "rebuild",
     .needs = NEEDS_COPY,
     .handle = submit_command,
     .kind = REQUEST_REBUILD_COPY},
    {},
};
