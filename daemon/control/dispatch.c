/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The table of verbs and their handlers. A command is turned into an event and answered when the
 * member says so; everything else is answered at once.
 */
#include "daemon/control/dispatch.h"

#include <cjson/cJSON.h>
#include <stdio.h>
#include <string.h>

#include "config/print.h"
#include "daemon/base/control_request.h"
#include "daemon/base/version.h"
#include "daemon/control/force_quorum.h"
#include "daemon/control/names.h"
#include "daemon/control/remote_query.h"
#include "daemon/control/watch.h"
#include "daemon/control/what_if.h"
#include "daemon/observe/self_check.h"
#include "daemon/observe/status/sections.h"
#include "daemon/observe/status/status.h"
#include "daemon/platform/platform.h"
#include "proto/explain/view.h"
#include "proto/member.h"
#include "proto/state/event.h"

/*
 * An answer between members has no room for text. The cause of a failure is taken from what the
 * owner reports of its resources.
 */

/* Its name as the configuration has it, if the role has such a resource; else NULL. */
static const char *find_in(const struct config *config, uint8_t role, const char *name)
{
	for (uint8_t i = 0; i < config->roles[role].resource_count; i++) {
		const char *its = config->resources[config->roles[role].resources[i]].name;

		if (strcmp(its, name) == 0)
			return its;
	}
	return NULL;
}

/* A shared resource runs on the owner of each of its roles; this node goes first. */
static enum code resolve_resource(const struct status_sources *from, const char *name,
                                  struct answer_about *about, struct error *error)
{
	const struct setup *setup = &from->config->setup;
	uint8_t chosen = NO_MEMBER, other = NO_MEMBER;

	for (uint8_t r = 0; r < setup->role_count && chosen != setup->self; r++) {
		const char *resource = find_in(from->config, r, name);
		const uint8_t owner = where_look(from->member, r).owner;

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
	if (about->resource == NULL)
		return error_set(error, CODE_INVALID, "there is no %s %s",
		                 about->kind == REQUEST_RELOAD ? "resource" : "role or resource",
		                 name);
	if (other != NO_MEMBER && chosen != setup->self)
		return error_set(error, CODE_INVALID,
		                 "%s runs on %s and on %s; type this on the node that is meant",
		                 name, setup->members[chosen].name, setup->members[other].name);
	return CODE_OK;
}

/* Fills in kind, role and resource of `about` from the name in request->role. CODE_INVALID with a
 * sentence for the client: the name is unknown, or ambiguous here. */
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

/* What `owner` last reported as the cause of a failed restart or reload; "" for nothing. */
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

/* The name of a resource of the role that `node` owns and has given up; NULL: none is known. */
static const char *restart_given_up(const struct status_sources *from, uint8_t role, uint8_t node)
{
	const struct config_role *config = &from->config->roles[role];

	if (node == NO_MEMBER || where_look(from->member, role).owner != node)
		return NULL;
	for (uint8_t i = 0; i < config->resource_count; i++) {
		struct resource_heard seen;

		if (status_resource_report(from, config->resources[i], node, platform_now(),
		                           &seen) &&
		    seen.report.state == RESOURCE_FAILED)
			return from->config->resources[config->resources[i]].name;
	}
	return NULL;
}

/*
 * Only the owner knows how the resources are. A resource that several roles share is spared in all
 * of them that this node owns.
 */

/* What the name means for this role, a bit for each scope. A role hides a resource of the same
 * name; a list of addresses has a place for each. */
static uint32_t scopes_of(const struct config *config, uint8_t role, const char *name)
{
	uint32_t scopes = 0;

	for (uint8_t r = 0; r < config->setup.role_count; r++)
		if (strcmp(config->setup.roles[r].name, name) == 0)
			return r == role ? 1U << MAINTENANCE_ROLE : 0;
	for (uint8_t i = 0; i < config->roles[role].resource_count; i++) {
		const struct config_resource *one =
		    &config->resources[config->roles[role].resources[i]];

		if (strcmp(one->name, name) == 0 ||
		    (one->turn != 0 && strcmp(config->resources[one->whole].name, name) == 0))
			scopes |= 1U << i;
	}
	return scopes;
}

static void answer(const struct setup *setup, uint8_t owner, struct control_client *client,
                   const struct control_request *request)
{
	char text[ERROR_TEXT_BYTES], limit[SPAN_TEXT_BYTES];

	if (owner != setup->self) {
		(void)snprintf(text, sizeof text, "%s is not up on this node: %s%s", request->role,
		               owner == NO_MEMBER ? "it is not started on any node"
		                                  : "ask its owner, ",
		               owner == NO_MEMBER ? "" : setup->members[owner].name);
		control_refuse(client, text);
		return;
	}
	span_text(request->limit, limit);
	(void)snprintf(text, sizeof text,
	               request->limit.ns > span_ms(1).ns
	                   ? "failures of %s have no consequences for %s"
	                   : "the maintenance of %s ends now",
	               request->role, limit);
	control_done(client, text);
}

/* Begins or ends the maintenance of what request->role names, and answers the client. */
static void maintain_request(const struct config *config, const struct member *member,
                             struct maintain_hooks hooks, struct control_client *client,
                             const struct control_request *request)
{
	const struct setup *setup = &config->setup;
	struct maintenance maintenance = {.until = instant_plus(platform_now(), request->limit)};
	char text[ERROR_TEXT_BYTES];
	uint8_t nearest = NO_MEMBER;
	bool is_known = false;

	(void)snprintf(maintenance.note, sizeof maintenance.note, "%.*s",
	               MAINTENANCE_NOTE_BYTES - 1, request->note);
	for (uint8_t r = 0; r < setup->role_count; r++) {
		const uint32_t scopes = scopes_of(config, r, request->role);

		if (scopes == 0)
			continue;
		struct role_view view;

		member_view_role(member, r, platform_now(), &view);
		/* Until its resources start, the runner has no epoch for the maintenance. */
		const bool waits = view.owner == setup->self && view.owner_phase == PHASE_DOWN;
		const uint8_t owner = waits ? NO_MEMBER : view.owner;
		is_known = true;
		if (owner == setup->self || nearest == NO_MEMBER)
			nearest = owner;
		for (uint8_t scope = 0; scope < MAINTENANCE_SCOPES; scope++)
			if (owner == setup->self && (scopes >> scope & 1) != 0)
				hooks.maintain(hooks.context, r, scope, &maintenance);
	}
	if (is_known) {
		answer(setup, nearest, client, request);
		return;
	}
	(void)snprintf(text, sizeof text, "unknown role or resource %s", request->role);
	control_refuse(client, text);
}

struct verb {
	const char *name;
	bool needs_admin;
	bool needs_role, needs_node; /* a node of move is optional */
	enum request_kind kind;      /* for verb_command */
	void (*run)(struct verbs *verbs, struct control_client *client, const struct verb *verb,
	            const struct control_request *request);
};

static void verb_version(struct verbs *verbs, struct control_client *client,
                         const struct verb *verb, const struct control_request *request)
{
	cJSON *json = cJSON_CreateObject();

	(void)verb, (void)request;
	(void)cJSON_AddBoolToObject(json, "ok", true);
	(void)cJSON_AddStringToObject(json, "version", failoverd_version);
	(void)cJSON_AddNumberToObject(json, "pid", (double)uv_os_getpid());
	(void)cJSON_AddBoolToObject(json, "starting",
	                            member_is_starting(verbs->settings.member, platform_now()));
	control_reply_json(client, json);
}

static void verb_status(struct verbs *verbs, struct control_client *client, const struct verb *verb,
                        const struct control_request *request)
{
	struct status_sources sources =
	    verbs->settings.hooks.sources(verbs->settings.hooks.context);

	(void)verb;
	sources.is_overview = strcmp(request->document, STATUS_OVERVIEW) == 0;
	control_reply_json(client, status_json(&sources, platform_now()));
}

/* --- commands */

static void reply_answer(struct verbs *verbs, struct control_client *client,
                         const struct answer_about *about, const struct answer *answer)
{
	const struct setup *setup = &verbs->settings.config->setup;
	uint8_t target = answer->target != 0 ? setup_member_of(setup, answer->target) : NO_MEMBER;
	bool done = answer->verdict == VERDICT_ACCEPTED || answer->verdict == VERDICT_ALREADY;
	struct answer_about known = *about;
	cJSON *json = cJSON_CreateObject();
	char text[ANSWER_TEXT_BYTES], lack[HOSTS_SENTENCE_BYTES], cause[ANSWER_TEXT_BYTES];
	const struct status_sources sources =
	    verbs->settings.hooks.sources(verbs->settings.hooks.context);

	if (target == NO_MEMBER)
		target = about->target;
	if (about->kind == REQUEST_MOVE)
		known.constraint =
		    member_constraint(verbs->settings.member, about->role, target, platform_now());
	if (target != NO_MEMBER && hosts_apart_sentence(sources.hosts, target, lack))
		known.lack = lack;
	if (answer->verdict == VERDICT_FAILED) {
		restart_cause(&sources, about, target, cause);
		known.cause = cause;
	}
	known.is_unowned = about->kind == REQUEST_START &&
	                   where_look(verbs->settings.member, about->role).owner == NO_MEMBER;
	verdict_text(setup, &known, answer, text);
	(void)cJSON_AddBoolToObject(json, "ok", done);
	(void)cJSON_AddStringToObject(json, "verdict", verdict_word(answer->verdict));
	if (target != NO_MEMBER)
		(void)cJSON_AddStringToObject(json, "target", setup->members[target].name);
	(void)cJSON_AddStringToObject(json, done ? "text" : "error", text);
	if (verdict_passes(&known, answer))
		(void)cJSON_AddBoolToObject(json, "passes", true);
	/* Where a move that was accepted sets out from: what led there was not its doing. */
	if (about->kind == REQUEST_MOVE && done) {
		const struct where from = where_look(verbs->settings.member, about->role);

		where_add(json, setup, &from);
	}
	control_reply_json(client, json);
}

static void submit(struct verbs *verbs, struct control_client *client,
                   const struct answer_about *about)
{
	struct event event = {.kind = EVENT_REQUEST};
	unsigned place = 0;

	while (place < VERBS_PENDING_MAX && verbs->pending[place].handle != 0)
		place++;
	if (place == VERBS_PENDING_MAX) {
		const struct answer full = {.verdict = VERDICT_TABLE_FULL};

		reply_answer(verbs, client, about, &full);
		return;
	}
	verbs->pending[place] = (struct verbs_pending){++verbs->last_handle, client, *about};
	control_keep(client, true);
	event.as.request.kind = about->kind;
	event.as.request.role = about->role;
	event.as.request.target = about->target;
	if (request_is_restart(about->kind) && about->resource != NULL)
		event.as.request.resource = name_id(about->resource);
	event.as.request.handle = verbs->last_handle;
	event.as.request.limit = about->limit;
	verbs->settings.hooks.step(verbs->settings.hooks.context, &event);
}

/* A role that the file does not have, but that another member has reported. */
static bool find_removed(const struct verbs *verbs, const char *name, struct answer_about *about)
{
	const uint8_t role = member_find_role(verbs->settings.member, name_id(name));

	if (role == ROLES_MAX || role < verbs->settings.config->setup.role_count)
		return false;
	about->role = role;
	(void)snprintf(about->removed, sizeof about->removed, "%.*s", NAME_BYTES - 1, name);
	return true;
}

static void verb_command(struct verbs *verbs, struct control_client *client,
                         const struct verb *verb, const struct control_request *request)
{
	struct answer_about about = {
	    .kind = verb->kind, .target = NO_MEMBER, .limit = request->limit};
	const bool is_removed =
	    about.kind == REQUEST_CLEAR && find_removed(verbs, request->role, &about);

	if (verb->needs_role && !is_removed) {
		about.role = names_role(&verbs->settings.config->setup, client, request->role);
		if (about.role == ROLES_MAX)
			return;
	}
	if (request->node[0] != '\0') {
		about.target = names_node(&verbs->settings.config->setup, client, request->node);
		if (about.target == NO_MEMBER)
			return;
	}
	if (about.kind == REQUEST_CLEAR && !is_removed) {
		const struct status_sources sources =
		    verbs->settings.hooks.sources(verbs->settings.hooks.context);

		about.resource = restart_given_up(&sources, about.role, about.target);
	}
	submit(verbs, client, &about);
}

static void verb_restart(struct verbs *verbs, struct control_client *client,
                         const struct verb *verb, const struct control_request *request)
{
	const struct status_sources sources =
	    verbs->settings.hooks.sources(verbs->settings.hooks.context);
	struct answer_about about = {.target = NO_MEMBER, .limit = request->limit};
	struct error error;

	(void)verb;
	if (restart_resolve(&sources, request, &about, &error) == CODE_OK)
		submit(verbs, client, &about);
	else
		control_refuse(client, error.text);
}

void verbs_answer(struct verbs *verbs, uint64_t handle, const struct answer *answer)
{
	for (unsigned i = 0; i < VERBS_PENDING_MAX; i++) {
		struct verbs_pending *pending = &verbs->pending[i];

		if (pending->handle != handle)
			continue;
		pending->handle = 0;
		if (pending->client == NULL)
			return;
		control_keep(pending->client, false);
		reply_answer(verbs, pending->client, &pending->about, answer);
		return;
	}
}

/* --- following and the rest */

static void verb_follow(struct verbs *verbs, struct control_client *client, const struct verb *verb,
                        const struct control_request *request)
{
	const uint8_t role = names_role(&verbs->settings.config->setup, client, request->role);

	(void)verb;
	if (role != ROLES_MAX)
		followers_add(&verbs->followers,
		              verbs->settings.hooks.sources(verbs->settings.hooks.context).runner,
		              client, role);
}

static void verb_watch(struct verbs *verbs, struct control_client *client, const struct verb *verb,
                       const struct control_request *request)
{
	(void)verb, (void)request;
	watchers_add(&verbs->watchers, client);
}

/* The program and the configuration in their files; the running daemon decides which files. */
static void verb_reload(struct verbs *verbs, struct control_client *client, const struct verb *verb,
                        const struct control_request *request)
{
	(void)verb, (void)request;
	if (verbs->settings.hooks.replace(verbs->settings.hooks.context))
		control_done(client,
		             "the daemon switches to the installed binary and configuration");
	else
		control_refuse(client,
		               "this daemon has no guard, so it cannot be replaced while it runs");
}

static void verb_maintenance(struct verbs *verbs, struct control_client *client,
                             const struct verb *verb, const struct control_request *request)
{
	(void)verb;
	maintain_request(verbs->settings.config, verbs->settings.member,
	                 verbs->settings.maintenance, client, request);
}

static void verb_rehearsed(struct verbs *verbs, struct control_client *client,
                           const struct verb *verb, const struct control_request *request)
{
	const uint8_t role = names_role(&verbs->settings.config->setup, client, request->role);

	(void)verb;
	if (role == ROLES_MAX)
		return;
	verbs->settings.hooks.rehearsed(verbs->settings.hooks.context, role, request->limit);
	control_done(client, "noted");
}

static void verb_disarm(struct verbs *verbs, struct control_client *client, const struct verb *verb,
                        const struct control_request *request)
{
	const bool disarms = strcmp(verb->name, "disarm") == 0;
	const struct setup *setup = &verbs->settings.config->setup;
	const uint8_t passive = setup_passive(setup);
	struct event event = {.kind = EVENT_DISARM};
	char text[ERROR_TEXT_BYTES], limit[SPAN_TEXT_BYTES];

	if (strlen(request->note) >= DISARM_NOTE_BYTES) {
		(void)snprintf(
		    text, sizeof text,
		    "the reason has %zu bytes, and at most %d are allowed; letters beyond "
		    "ASCII take two or more",
		    strlen(request->note), DISARM_NOTE_BYTES - 1);
		control_refuse(client, text);
		return;
	}
	if (disarms && request->holds && passive != NO_MEMBER) {
		(void)snprintf(
		    text, sizeof text,
		    "--hold is not safe here: %s is a passive witness, and would vote for "
		    "a second owner after a reboot; omit --hold",
		    setup->members[passive].name);
		control_refuse(client, text);
		return;
	}
	event.as.disarm.limit = disarms ? request->limit : (struct span){0};
	event.as.disarm.note = request->note;
	event.as.disarm.holds = request->holds;
	verbs->settings.hooks.step(verbs->settings.hooks.context, &event);
	span_text(request->limit, limit);
	(void)snprintf(text, sizeof text, "%s%s", disarms ? "no failover for " : "failover is on",
	               disarms ? limit : "");
	control_done(client, text);
}

static void verb_what_if(struct verbs *verbs, struct control_client *client,
                         const struct verb *verb, const struct control_request *request)
{
	(void)verb;
	what_if_answer(verbs->settings.member, client, request, platform_now());
}

static void verb_ask(struct verbs *verbs, struct control_client *client, const struct verb *verb,
                     const struct control_request *request)
{
	(void)verb;
	ask_members(verbs->settings.config, verbs->settings.remote, client, request);
}

static void verb_force(struct verbs *verbs, struct control_client *client, const struct verb *verb,
                       const struct control_request *request)
{
	const struct force_way way = {verbs->settings.member, verbs->settings.hooks.context,
	                              verbs->settings.hooks.step};

	(verb->needs_admin ? force_quorum : force_plan)(&way, client, request);
}

/* No command for the journal: it changes nothing but what the status knows. */
static void verb_check(struct verbs *verbs, struct control_client *client, const struct verb *verb,
                       const struct control_request *request)
{
	struct self_check *check = verbs->settings.self_check;
	cJSON *json = cJSON_CreateObject();

	(void)request;
	if (strcmp(verb->name, "recheck") == 0 && control_is_admin(client))
		self_check_repeat(check);
	(void)cJSON_AddBoolToObject(json, "ok", true);
	(void)cJSON_AddBoolToObject(json, "running", self_check_is_running(check));
	(void)cJSON_AddBoolToObject(
	    json, "doubtful", self_check_is_running(check) || self_check_shows_findings(check));
	control_reply_json(client, json);
}

/* --- the table */

static const struct verb table[] = {
    {"status", false, false, false, REQUEST_MOVE, verb_status},
    {"watch", false, false, false, REQUEST_MOVE, verb_watch},
    {"version", false, false, false, REQUEST_MOVE, verb_version},
    {"ask", false, false, false, REQUEST_MOVE, verb_ask},
    {"checking", false, false, false, REQUEST_MOVE, verb_check},
    {"recheck", false, false, false, REQUEST_MOVE, verb_check},
    {"what-if", false, false, false, REQUEST_MOVE, verb_what_if},
    {"plan-move", false, true, false, REQUEST_MOVE, verb_what_if},
    {"plan-drain", false, false, false, REQUEST_MOVE, verb_what_if},
    {"plan-roll", false, false, false, REQUEST_MOVE, verb_what_if},
    {"follow", false, true, false, REQUEST_MOVE, verb_follow},
    {"reload-binary", true, false, false, REQUEST_MOVE, verb_reload},
    {"move", true, true, false, REQUEST_MOVE, verb_command},
    {"stop", true, true, false, REQUEST_STOP, verb_command},
    {"start", true, true, false, REQUEST_START, verb_command},
    {"pause", true, false, true, REQUEST_PAUSE, verb_command},
    {"resume", true, false, true, REQUEST_RESUME, verb_command},
    {"clear", true, true, true, REQUEST_CLEAR, verb_command},
    {"restart", true, true, false, REQUEST_RESTART, verb_restart},
    {"maintenance", true, true, false, REQUEST_MOVE, verb_maintenance},
    {"rehearsed", true, true, false, REQUEST_MOVE, verb_rehearsed},
    {"disarm", true, false, false, REQUEST_MOVE, verb_disarm},
    {"arm", true, false, false, REQUEST_MOVE, verb_disarm},
    {"plan-force", false, false, false, REQUEST_MOVE, verb_force},
    {"force-quorum", true, false, false, REQUEST_MOVE, verb_force},
};

static const struct verb *find_verb(const char *name)
{
	for (size_t i = 0; i < sizeof table / sizeof table[0]; i++)
		if (strcmp(table[i].name, name) == 0)
			return &table[i];
	return NULL;
}

bool verbs_is_command(const char *verb)
{
	return find_verb(verb) != NULL && find_verb(verb)->needs_admin;
}

static void take_line(void *context, struct control_client *client, const char *line, size_t length)
{
	struct verbs *verbs = context;
	struct control_request request;
	struct error error;
	const struct verb *verb = NULL;
	const char *group = verbs->settings.config->group;

	if (request_parse(line, length, &request, &error) == CODE_OK) {
		verb = find_verb(request.verb);
		if (verb == NULL)
			(void)error_set(&error, CODE_NOT_FOUND, "unknown verb \"%s\"",
			                request.verb);
		else if (verb->needs_admin && !control_is_admin(client))
			(void)error_set(&error, CODE_DENIED,
			                "permission denied: only root%s%s can do this",
			                group[0] != '\0' ? " and users of the group " : "", group);
		else if (verb->needs_role && request.role[0] == '\0')
			(void)error_set(&error, CODE_INVALID, "%s needs a \"role\"", verb->name);
		else if (verb->needs_node && request.node[0] == '\0')
			(void)error_set(&error, CODE_INVALID, "%s needs a \"node\"", verb->name);
		else
			error.code = CODE_OK;
	}
	if (error.code == CODE_OK)
		verb->run(verbs, client, verb, &request);
	else
		control_refuse(client, error.text);
}

static void forget_client(void *context, struct control_client *client)
{
	struct verbs *verbs = context;

	remote_forget(verbs->settings.remote, client);
	for (unsigned i = 0; i < VERBS_PENDING_MAX; i++)
		if (verbs->pending[i].client == client)
			verbs->pending[i].client = NULL;
	followers_forget(&verbs->followers, client);
	watchers_forget(&verbs->watchers, client);
}

struct control_hooks verbs_open(struct verbs *verbs, const struct verbs_settings *settings)
{
	const struct watchers_settings watchers = {
	    .loop = settings->loop,
	    .setup = &settings->config->setup,
	    .member = settings->member,
	    .context = settings->hooks.context,
	    .sources = settings->hooks.sources,
	};

	verbs->settings = *settings;
	verbs->followers =
	    (struct followers){.setup = &settings->config->setup, .member = settings->member};
	watchers_open(&verbs->watchers, &watchers);
	return (struct control_hooks){.context = verbs, .line = take_line, .gone = forget_client};
}

void verbs_close(struct verbs *verbs)
{
	watchers_close(&verbs->watchers);
}
