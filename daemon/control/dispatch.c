/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The table of requests, and the commands that go through the cluster: such a command becomes an
 * event, and is answered when the member has a verdict. To add a request, write a handler and give
 * it a row.
 */
#include "daemon/control/dispatch.h"

#include <cjson/cJSON.h>
#include <stdio.h>
#include <string.h>

#include "daemon/base/control_request.h"
#include "daemon/control/dry_run.h"
#include "daemon/control/handlers.h"
#include "daemon/control/watch.h"
#include "daemon/platform/platform.h"
#include "daemon/status/sections.h"
#include "daemon/status/status.h"
#include "proto/explain/view.h"
#include "proto/member.h"
#include "proto/policy/maintenance.h"
#include "proto/state/event.h"

/* --- restart and clear; a verdict has no text, so causes come from the owner's resource reports */

/* Returns the configuration's copy of `name` if the role has such a resource, and otherwise
 * NULL. */
static const char *find_in(const struct config *config, uint8_t role, const char *name)
{
	for (uint8_t i = 0; i < config->roles[role].resource_count; i++) {
		const char *its = config->resources[config->roles[role].resources[i]].name;

		if (strcmp(its, name) == 0)
			return its;
	}
	return NULL;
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

		if (resource == NULL)
			continue;
		if (chosen == NO_MEMBER || owner == setup->self) {
			about->role = r;
			about->resource = resource;
			chosen = owner;
		} else if (owner != NO_MEMBER && owner != chosen) {
			other = owner;
		}
	}
	if (about->resource == NULL && setup_role_of(setup, name_id(name)) < setup->role_count)
		return error_set(error, CODE_INVALID,
		                 "%s is a role; --reload needs one of its resources", name);
	if (about->resource == NULL)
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
	about->resource = NULL;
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

/* Returns the name of a resource of the role that `node` runs and has given up on, or NULL if none
 * is known. */
static const char *restart_given_up(const struct status_sources *from, uint8_t role, uint8_t node)
{
	const struct config_role *config = &from->config->roles[role];

	if (node == NO_MEMBER)
		return NULL;
	const bool owns = role_locate(from->member, role).owner == node;

	for (uint8_t i = 0; i < config->resource_count; i++) {
		struct resource_heard seen;

		if ((owns || from->config->resources[config->resources[i]].everywhere) &&
		    status_resource_report(from, config->resources[i], node, platform_now(),
		                           &seen) &&
		    seen.report.state == RESOURCE_FAILED)
			return from->config->resources[config->resources[i]].name;
	}
	return NULL;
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
	if (request_is_restart(about->kind) && about->resource != NULL)
		event.as.request.resource = name_id(about->resource);
	if (about->kind == REQUEST_MAINTAIN) {
		event.as.request.resource = maintenance_target((struct maintenance_order){
		    .resource = about->resource != NULL ? (uint32_t)name_id(about->resource) : 0,
		    .duration_ms = (uint32_t)(about->duration.ns / span_ms(1).ns)});
		event.as.request.note = about->note;
	}
	event.as.request.handle = dispatcher->last_handle;
	event.as.request.limit = about->limit;
	dispatcher->settings.hooks.step(dispatcher->settings.hooks.context, &event);
}

/* Returns false after refusing the client. */
static bool add_command_goal(struct dispatcher *dispatcher, const struct call *call,
                             const struct answer_about *about)
{
	if (!call->request->waits || call->request->role[0] == '\0')
		return true;
	const struct goal goal = goal_of_command(dispatcher->settings.member, about->kind,
	                                         about->role, about->target, platform_now());

	return waiters_add(&dispatcher->waiters, call->client, call->request->role, &goal);
}

static void submit_or_try(struct dispatcher *dispatcher, const struct call *call,
                          const struct answer_about *about)
{
	struct answer answer;

	if (!call->request->is_dry_run) {
		if (add_command_goal(dispatcher, call, about))
			submit(dispatcher, call->client, about);
	} else if (about->kind == REQUEST_MAINTAIN)
		dry_run_maintenance(call);
	else if (!dry_run_command(call, about, &answer))
		reply_answer(dispatcher, call->client, about, &answer);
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

static void submit_command(struct dispatcher *dispatcher, const struct call *call,
                           enum request_kind kind)
{
	struct answer_about about = {.kind = kind,
	                             .purpose = purpose_of(kind, call->request),
	                             .target = NO_MEMBER,
	                             .limit = call->request->limit};
	const bool is_removed =
	    about.kind == REQUEST_CLEAR && find_removed(dispatcher, call->request->role, &about);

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
	submit_or_try(dispatcher, call, &about);
}

static void submit_restart(struct dispatcher *dispatcher, const struct call *call)
{
	const struct status_sources sources = call_sources(call);
	struct answer_about about = {.target = NO_MEMBER, .limit = call->request->limit};
	struct error error;

	if (restart_resolve(&sources, call->request, &about, &error) == CODE_OK)
		submit_or_try(dispatcher, call, &about);
	else
		control_refuse(call->client, error.text);
}

/* In a maintenance request, `limit` is the length of the maintenance. The timeout is derived from
 * the lease instead: a reachable owner answers well within two leases. */
static void submit_maintenance(struct dispatcher *dispatcher, const struct call *call)
{
	struct answer_about about = {
	    .kind = REQUEST_MAINTAIN,
	    .target = NO_MEMBER,
	    .limit = span_plus(span_times(call->setup->timing.lease, 2), span_ms(1000)),
	    .duration = call->request->ends ? span_ms(0) : call->request->limit};

	(void)snprintf(about.note, sizeof about.note, "%s", call->request->reason);
	about.role = handle_maintenance(call, &about.resource);
	if (about.role != ROLES_MAX)
		submit_or_try(dispatcher, call, &about);
}

static void disarm_or_try(const struct call *call)
{
	(call->request->is_dry_run ? dry_run_disarm : handle_disarm)(call);
}

void dispatcher_answer(struct dispatcher *dispatcher, uint64_t handle, const struct answer *answer)
{
	for (unsigned i = 0; i < PENDING_COMMANDS_MAX; i++) {
		struct pending_command *pending = &dispatcher->pending[i];

		if (pending->handle != handle)
			continue;
		pending->handle = 0;
		if (pending->client == NULL)
			return;
		control_keep(pending->client, false);
		if (answer->verdict == VERDICT_ACCEPTED || answer->verdict == VERDICT_ALREADY)
			waiters_accept(&dispatcher->waiters, pending->client, answer);
		reply_answer(dispatcher, pending->client, &pending->about, answer);
		return;
	}
}

/* --- subscriptions */

static void add_follower(struct dispatcher *dispatcher, const struct call *call)
{
	const uint8_t role = call_role(call);

	if (role != ROLES_MAX)
		followers_add(&dispatcher->followers, call_sources(call).runner, call->client,
		              role);
}

static void add_watcher(struct dispatcher *dispatcher, const struct call *call)
{
	watchers_add(&dispatcher->watchers, call->client, call->request->waits);
}

static void add_goal(struct dispatcher *dispatcher, const struct call *call)
{
	const struct control_request *request = call->request;
	const struct instant now = platform_now();
	struct goal goal = goal_make(GOAL_UP, name_id(request->role), NO_MEMBER, now);

	while ((int)goal.kind < GOAL_KINDS && strcmp(goal_word(goal.kind), request->goal) != 0)
		goal.kind++;
	if ((int)goal.kind == GOAL_KINDS || goal.kind == GOAL_MOVED || goal.kind == GOAL_ANSWER) {
		call_refuse(call, "unknown goal \"%s\"", request->goal);
		return;
	}
	if (request->node[0] != '\0' && (goal.node = call_node(call)) == NO_MEMBER)
		return;
	if (request->members[0] != '\0' && (goal.excused = call_members(call)) == 0)
		return;
	goal.definition = request->definition;
	goal.must_settle = request->must_settle;
	goal.outlasts_failures = request->outlasts_failures;
	goal.since = instant_minus(now, span_ms(request->ago_ms));
	/* A change of the configuration begins long before its members have their new workers. */
	goal.fresh_after = goal.kind == GOAL_UP || goal.kind == GOAL_DOWN ? goal.since : now;
	(void)waiters_add(&dispatcher->waiters, call->client, request->role, &goal);
}

static void note_refused_reload(struct dispatcher *dispatcher, const struct call *call)
{
	dispatcher->is_reload_refused = true;
	control_done(call->client, "noted");
}

/* --- the table */

enum { NEEDS_ADMIN = 1, NEEDS_ROLE = 2, NEEDS_NODE = 4 };
/* A request with "dry_run" is refused unless its route has this flag, as it would be carried out
 * without being journaled. */
enum { HAS_DRY_RUN = 8 };
enum { NEEDS_COPY = NEEDS_ADMIN | NEEDS_ROLE | NEEDS_NODE };

/* A route has either `handle` or `keep`, or else it is a cluster command of the given `kind`. */
static const struct route {
	const char *name;
	unsigned needs;
	enum request_kind kind;
	void (*handle)(const struct call *call); /* replies at once */
	void (*keep)(struct dispatcher *dispatcher,
	             const struct call *call); /* changes the dispatcher; may reply later */
} table[] = {
    {.name = "status", .handle = handle_status},
    {.name = "watch", .keep = add_watcher},
    {.name = "follow", .needs = NEEDS_ROLE, .keep = add_follower},
    {.name = "await", .needs = NEEDS_ROLE, .keep = add_goal},
    {.name = "version", .handle = handle_version},
    {.name = "digest", .handle = handle_digest},
    {.name = "ask", .handle = handle_ask},
    {.name = "checking", .handle = handle_check},
    {.name = "recheck", .handle = handle_check},
    {.name = "what-if", .handle = handle_forecast},
    {.name = "plan-move", .needs = NEEDS_ROLE, .handle = handle_forecast},
    {.name = "plan-drain", .handle = handle_forecast},
    {.name = "plan-roll", .handle = handle_forecast},
    {.name = "plan-force", .handle = handle_plan_force},
    {.name = "force-quorum", .needs = NEEDS_ADMIN, .handle = handle_force_quorum},
    {.name = "reload-binary", .needs = NEEDS_ADMIN, .handle = handle_reload},
    {.name = "reload-refused", .needs = NEEDS_ADMIN, .keep = note_refused_reload},
    {.name = "maintenance",
     .needs = NEEDS_ADMIN | NEEDS_ROLE | HAS_DRY_RUN,
     .keep = submit_maintenance},
    {.name = "rehearsed", .needs = NEEDS_ADMIN | NEEDS_ROLE, .handle = handle_rehearsed},
    {.name = "disarm", .needs = NEEDS_ADMIN | HAS_DRY_RUN, .handle = disarm_or_try},
    {.name = "arm", .needs = NEEDS_ADMIN | HAS_DRY_RUN, .handle = disarm_or_try},
    {.name = "move", .needs = NEEDS_ADMIN | NEEDS_ROLE, .kind = REQUEST_MOVE},
    {.name = "seed", .needs = NEEDS_ADMIN | NEEDS_ROLE | NEEDS_NODE, .kind = REQUEST_SEED},
    {.name = "reseed", .needs = NEEDS_ADMIN | NEEDS_ROLE | NEEDS_NODE, .kind = REQUEST_RESEED},
    {.name = "reseed-blank", .needs = NEEDS_COPY, .kind = REQUEST_RESEED_BLANK},
    {.name = "stop", .needs = NEEDS_ADMIN | NEEDS_ROLE | HAS_DRY_RUN, .kind = REQUEST_STOP},
    {.name = "start", .needs = NEEDS_ADMIN | NEEDS_ROLE | HAS_DRY_RUN, .kind = REQUEST_START},
    {.name = "pause", .needs = NEEDS_ADMIN | NEEDS_NODE, .kind = REQUEST_PAUSE},
    {.name = "resume", .needs = NEEDS_ADMIN | NEEDS_NODE | HAS_DRY_RUN, .kind = REQUEST_RESUME},
    {.name = "clear",
     .needs = NEEDS_ADMIN | NEEDS_ROLE | NEEDS_NODE | HAS_DRY_RUN,
     .kind = REQUEST_CLEAR},
    {.name = "restart", .needs = NEEDS_ADMIN | NEEDS_ROLE | HAS_DRY_RUN, .keep = submit_restart},
    {.name = "reload-copy", .needs = NEEDS_COPY, .kind = REQUEST_RELOAD_COPY},
    {.name = "restart-copy", .needs = NEEDS_COPY, .kind = REQUEST_RESTART_COPY},
    {.name = "rebuild", .needs = NEEDS_COPY, .kind = REQUEST_REBUILD_COPY},
};

static const struct route *find_route(const char *name)
{
	for (size_t i = 0; i < sizeof table / sizeof table[0]; i++)
		if (strcmp(table[i].name, name) == 0)
			return &table[i];
	return NULL;
}

bool dispatcher_is_command(const char *action)
{
	return find_route(action) != NULL && (find_route(action)->needs & NEEDS_ADMIN) != 0;
}

static void take_line(void *context, struct control_client *client, const char *line, size_t length)
{
	struct dispatcher *dispatcher = context;
	const struct config *config = dispatcher->settings.config;
	struct control_request request;
	const struct call call = {&dispatcher->settings, &config->setup, client, &request};
	struct error error;

	if (request_parse(line, length, &request, &error) != CODE_OK) {
		control_refuse(client, error.text);
		return;
	}
	const struct route *route = find_route(request.action);

	if (route == NULL)
		call_refuse(&call, "unknown verb \"%s\"", request.action);
	else if ((route->needs & NEEDS_ADMIN) != 0 && !control_is_admin(client))
		call_refuse(&call, "permission denied: %s%s%s", platform_elevation_advice(),
		            config->group[0] != '\0' ? ", or as a member of the group " : "",
		            config->group);
	else if (request.is_dry_run && ((route->needs & HAS_DRY_RUN) == 0 || request.reloads))
		call_refuse(&call, "this form of the %s command does not support --dry-run",
		            route->name);
	else if ((route->needs & NEEDS_ROLE) != 0 && request.role[0] == '\0')
		call_refuse(&call, "the %s request needs a \"role\"", route->name);
	else if ((route->needs & NEEDS_NODE) != 0 && request.node[0] == '\0')
		call_refuse(&call, "the %s request needs a \"node\"", route->name);
	else if (route->handle != NULL)
		route->handle(&call);
	else if (route->keep != NULL)
		route->keep(dispatcher, &call);
	else
		submit_command(dispatcher, &call, route->kind);
}

/* Withdraws the moves and seeds whose client has gone. A move may wait minutes for a copy, and must
 * not happen long after its command was interrupted. */
static void withdraw_abandoned(void *context)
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

		if (pending->handle != 0 && pending->client == NULL &&
		    (about->kind == REQUEST_MOVE || request_is_seed(about->kind)) &&
		    dispatcher->settings.config->setup.roles[about->role].copies > 0)
			dispatcher->settings.hooks.step(dispatcher->settings.hooks.context, &event);
	}
}

static void forget_client(void *context, struct control_client *client)
{
	struct dispatcher *dispatcher = context;

	remote_forget(dispatcher->settings.remote, client);
	for (unsigned i = 0; i < PENDING_COMMANDS_MAX; i++) {
		if (dispatcher->pending[i].client != client)
			continue;
		dispatcher->pending[i].client = NULL;
		/* The withdrawal is deferred, because the client may have gone during a step. */
		if (dispatcher->withdrawal != NULL)
			timer_set(dispatcher->withdrawal, (struct span){0});
	}
	followers_forget(&dispatcher->followers, client);
	watchers_forget(&dispatcher->watchers, client);
	waiters_forget(&dispatcher->waiters, client);
}

struct control_hooks dispatcher_open(struct dispatcher *dispatcher,
                                     const struct dispatcher_settings *settings)
{
	const struct watchers_settings watchers = {
	    .loop = settings->loop,
	    .setup = &settings->config->setup,
	    .member = settings->member,
	    .context = settings->hooks.context,
	    .sources = settings->hooks.sources,
	};

	dispatcher->settings = *settings;
	dispatcher->followers =
	    (struct followers){.setup = &settings->config->setup, .member = settings->member};
	dispatcher->withdrawal = timer_open(settings->loop, withdraw_abandoned, dispatcher);
	watchers_open(&dispatcher->watchers, &watchers);
	waiters_open(&dispatcher->waiters, settings->loop, settings->hooks.sources,
	             settings->hooks.context);
	return (struct control_hooks){
	    .context = dispatcher, .line = take_line, .gone = forget_client};
}

void dispatcher_close(struct dispatcher *dispatcher)
{
	timer_close(dispatcher->withdrawal);
	dispatcher->withdrawal = NULL;
	watchers_close(&dispatcher->watchers);
	waiters_close(&dispatcher->waiters);
}
