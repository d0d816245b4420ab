/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Requests that are answered at once: forecasts, forced quorum, queries to other members, status
 * and maintenance.
 */
#include "daemon/control/handlers.h"

#include <cjson/cJSON.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "config/config.h"
#include "config/print.h"
#include "config/text.h"
#include "daemon/base/control_request.h"
#include "daemon/base/json.h"
#include "daemon/base/utc.h"
#include "daemon/base/version.h"
#include "daemon/base/wall_clock.h"
#include "daemon/platform/platform.h"
#include "daemon/readiness/self_check.h"
#include "daemon/status/status.h"
#include "proto/base/error.h"
#include "proto/explain/copies_view.h"
#include "proto/explain/voters_view.h"
#include "proto/member.h"
#include "proto/policy/maintenance.h"
#include "proto/policy/rank.h"
#include "proto/policy/read_only.h"
#include "proto/state/event.h"

/* --- names */

void call_refuse(const struct call *call, const char *format, ...)
{
	char text[ERROR_TEXT_BYTES];
	va_list arguments;

	va_start(arguments, format);
	(void)vsnprintf(text, sizeof text, format, arguments);
	va_end(arguments);
	control_refuse(call->client, text);
}

struct status_sources call_sources(const struct call *call)
{
	return call->daemon->hooks.sources(call->daemon->hooks.context);
}

uint8_t call_role(const struct call *call)
{
	const struct setup *setup = call->setup;
	const char *name = call->request->role;
	char text[ERROR_TEXT_BYTES];

	for (uint8_t i = 0; i < setup->role_count; i++) {
		if (strcmp(setup->roles[i].name, name) == 0)
			return i;
	}
	(void)snprintf(text, sizeof text, "unknown role %s; the roles are", name);
	for (uint8_t i = 0; i < setup->role_count; i++)
		text_append(text, sizeof text, "%s %s", i == 0 ? "" : ",", setup->roles[i].name);
	control_refuse(call->client, setup->role_count == 0 ? "this cluster has no roles" : text);
	return ROLES_MAX;
}

uint8_t call_node(const struct call *call)
{
	const struct setup *setup = call->setup;
	const char *name = call->request->node;
	char text[ERROR_TEXT_BYTES];

	for (uint8_t i = 0; i < setup->member_count; i++) {
		if (strcmp(setup->members[i].name, name) != 0)
			continue;
		/* `clear` accepts a witness, which may have an orphan from its time as a node. */
		if (setup->members[i].is_node ||
		    (!setup->members[i].is_passive && strcmp(call->request->action, "clear") == 0))
			return i;
		call_refuse(call, "%s is a witness, which only votes and runs no roles", name);
		return NO_MEMBER;
	}
	(void)snprintf(text, sizeof text, "unknown node %s; the nodes are", name);
	for (uint8_t i = 0, shown = 0; i < setup->member_count; i++) {
		if (setup->members[i].is_node)
			text_append(text, sizeof text, "%s %s", shown++ == 0 ? "" : ",",
			            setup->members[i].name);
	}
	control_refuse(call->client, text);
	return NO_MEMBER;
}

static uint8_t find_member(const struct setup *setup, const char *name, size_t length)
{
	for (uint8_t i = 0; i < setup->member_count; i++) {
		const char *its = setup->members[i].name;
		if (strlen(its) == length && memcmp(its, name, length) == 0)
			return i;
	}
	return NO_MEMBER;
}

uint16_t call_members(const struct call *call)
{
	const char *list = call->request->members;
	uint16_t found = 0;

	while (*list != '\0') {
		const size_t length = strcspn(list, ",");
		const uint8_t member = find_member(call->setup, list, length);

		if (member == NO_MEMBER) {
			call_refuse(call, "unknown member %.*s", (int)length, list);
			return 0;
		}
		found = (uint16_t)(found | 1U << member);
		list += length + (list[length] == ',');
	}
	if (found == 0)
		control_refuse(call->client, "the request names no \"members\"");
	return found;
}

/* --- forecasts */

/* A copy that its driver reports as unready is still promoted if no other copy can be, and the
 * promotion may work. Returns the node of such a copy, or NO_MEMBER. */
static uint8_t find_unready_copy(const struct forecast *forecast, uint8_t r)
{
	struct copies_view view;
	if (forecast->roles[r].next != NO_MEMBER || forecast->voters < forecast->needed ||
	    !set_has(forecast->down, forecast->roles[r].owner))
		return NO_MEMBER;
	(void)member_view_copies(forecast->member, r, forecast->now, &view);
	for (uint8_t i = 0; i < view.count; i++) {
		const uint8_t node = view.copies[i].member;

		if (set_has(view.in_sync, node) && !set_has(forecast->down, node) &&
		    view.copies[i].fault == FAULT_NONE &&
		    rank_standing(forecast->member, r, node, forecast->now).condition ==
		        CONDITION_RESOURCE)
			return node;
	}
	return NO_MEMBER;
}

static void add_role(cJSON *list, const struct status_sources *from,
                     const struct forecast *forecast, uint8_t r)
{
	const struct setup *setup = forecast->schedule.setup;
	const struct forecast_role *role = &forecast->roles[r];
	const uint8_t leader = scheduler_leader(setup, r);
	const uint8_t source = read_only_source(setup, r);
	cJSON *json = cJSON_CreateObject();
	char reason[FORECAST_TEXT_BYTES];

	status_forecast_reason(setup, role, reason);
	if (forecast->is_disarmed && role->next == NO_MEMBER && reason[0] == '\0')
		(void)snprintf(
		    reason, sizeof reason,
		    "the cluster is in maintenance until `failoverd maintenance --cluster --end`");
	const uint8_t unready = reason[0] == '\0' ? find_unready_copy(forecast, r) : NO_MEMBER;
	if (unready != NO_MEMBER)
		(void)snprintf(reason, sizeof reason,
		               "%s has a current copy and may take over, but it is not ready",
		               setup->members[unready].name);
	(void)cJSON_AddItemToArray(list, json);
	(void)cJSON_AddStringToObject(json, "name", setup->roles[r].name);
	json_text(json, "with", leader == ROLES_MAX ? "" : setup->roles[leader].name, true);
	json_text(json, "with_replica", source == ROLES_MAX ? "" : setup->roles[source].name, true);
	json_member(json, "owner", setup, role->owner);
	json_member(json, "next", setup, role->is_uncertain ? NO_MEMBER : role->next);
	(void)cJSON_AddBoolToObject(json, "uncertain", role->is_uncertain || unready != NO_MEMBER);
	if (forecast_gives_way(forecast, r))
		(void)cJSON_AddBoolToObject(json, "gives_way", true);
	json_ms(json, "wait_ms", role->wait);
	status_copies_forecast(json, from, forecast, r, reason);
	json_text(json, "reason", reason, true);
}

static void reply_forecast(const struct call *call, const struct forecast *forecast,
                           bool is_possible)
{
	const struct status_sources sources = call_sources(call);
	const struct schedule *schedule = &forecast->schedule;
	cJSON *json = cJSON_CreateObject(), *roles;

	(void)cJSON_AddBoolToObject(json, "ok", true);
	(void)cJSON_AddBoolToObject(json, "possible", is_possible);
	json_number(json, "voters_heard", forecast->voters);
	json_number(json, "votes_needed", forecast->needed);
	roles = cJSON_AddArrayToObject(json, "roles");
	for (uint8_t i = 0; i < schedule->setup->role_count; i++)
		if (forecast->roles[schedule->order[i]].is_wanted)
			add_role(roles, &sources, forecast, schedule->order[i]);
	control_reply_json(call->client, json);
}

/* Takes the first name off a list that call_members has accepted. */
static uint8_t take_member(const struct setup *setup, const char **list)
{
	const size_t length = strcspn(*list, ",");
	const uint8_t member = find_member(setup, *list, length);

	*list += length + ((*list)[length] == ',');
	return member;
}

void handle_forecast(const struct call *call)
{
	const struct control_request *request = call->request;
	const struct setup *setup = call->setup;
	const bool moves = strcmp(request->action, "plan-move") == 0;
	const char *list = request->members;
	uint8_t role = ROLES_MAX, target = NO_MEMBER, last = NO_MEMBER;
	uint16_t named = 0;
	struct forecast forecast;
	bool is_possible = true;

	if ((moves && (role = call_role(call)) == ROLES_MAX) ||
	    (request->node[0] != '\0' && (target = call_node(call)) == NO_MEMBER) ||
	    ((!moves || *list != '\0') && (named = call_members(call)) == 0))
		return;
	forecast_begin(call->daemon->member, platform_now(), &forecast);
	if (strcmp(request->action, "what-if") == 0)
		forecast_failure(&forecast, named);
	else if (named == 0)
		is_possible = forecast_move(&forecast, role, target);
	else
		while (is_possible && *list != '\0') {
			last = take_member(setup, &list);
			is_possible = moves ? forecast_move(&forecast, role, last)
			                    : forecast_drain(&forecast, last, target);
		}
	if (is_possible && strcmp(request->action, "plan-roll") == 0)
		forecast_failure(&forecast, member_bit(last));
	reply_forecast(call, &forecast, is_possible);
}

/* --- forced quorum */

enum { USER_BYTES = 64, USER_SHOWN = 12, UTC_MINUTE_BYTES = 16 };

/* Why a quorum cannot be forced. A reason that concerns a member follows the member's name. */
static const char *const refusals[FORCE_VERDICTS] = {
    [FORCE_EXHAUSTED] =
	"the generations of the voter set are used up: see A STOLEN KEY in failoverd-protocol(7)",
    [FORCE_NOT_NODE] = "run force-quorum on a node that has a vote in the configuration",
    [FORCE_WITHOUT_SELF] = "run force-quorum on one of the new voters",
    [FORCE_HAS_QUORUM] = "there is a quorum: change `votes` in the configuration instead",
    [FORCE_PASSIVE] = "is a passive witness: leave it out of --voters; it gets its vote back later",
    [FORCE_UNREACHABLE] = "is not reachable: name only reachable members in --voters",
};

static const char *const risks[FORCE_RISKS] = {
    [RISK_NONE] = "",
    [RISK_MAJORITY] = "the members left out may be a majority, or hold a role without one",
    [RISK_UNSETTLED] = "the members left out may be a majority of the previous set of voters",
    [RISK_PENDING] = "knows of a change of voters that may give a majority to those left out",
    [RISK_FORGOTTEN] = "has no saved voting state, or has lost it",
};

static void describe_member(const struct setup *setup, uint8_t who, const char *text,
                            char out[ERROR_TEXT_BYTES])
{
	const bool is_named = who != NO_MEMBER;

	(void)snprintf(out, ERROR_TEXT_BYTES, "%s%s%s", is_named ? setup->members[who].name : "",
	               is_named ? " " : "", text);
}

static void refuse_living(const struct setup *setup, struct control_client *client, uint16_t alive)
{
	struct buffer text = {0};

	buffer_add(&text, "these members still seem to be running: ");
	names_list(setup, alive, &text);
	buffer_add(&text, "; name each with --voters, or switch it off");
	control_refuse(client, text.has_failed ? "out of memory" : text.text);
	buffer_clear(&text);
}

/* Builds the text "user 0 at 2026-12-20T14:35Z: reason", which a member logs whenever it learns of
 * the change. The user comes from the socket, not the client, and is numeric because a name service
 * may hang. A long user ID is cut to its end, which is the distinctive part. Returns false after
 * refusing the client. */
static bool make_reason(struct control_client *client, const char *given,
                        char reason[FORCE_REASON_BYTES])
{
	char user[USER_BYTES], when[UTC_BYTES], text[ERROR_TEXT_BYTES];
	size_t used;

	control_user(client, user, sizeof user);
	utc_format(wall_clock_s() * 1000, when);
	used = (size_t)snprintf(reason, FORCE_REASON_BYTES, "user %.*s at %.*sZ: ", USER_SHOWN,
	                        user + (strlen(user) > USER_SHOWN ? strlen(user) - USER_SHOWN : 0),
	                        UTC_MINUTE_BYTES, when);
	if (given[0] != '\0' && used + strlen(given) < FORCE_REASON_BYTES) {
		memcpy(reason + used, given, strlen(given) + 1);
		return true;
	}
	(void)snprintf(text, sizeof text, "--reason has %zu bytes; expected 1 to %zu",
	               strlen(given), FORCE_REASON_BYTES - 1 - used);
	control_refuse(client, text);
	return false;
}

/* Plans the forced quorum. Returns the new voters, or 0 after refusing the client. */
static uint16_t make_plan(const struct call *call, struct force_plan *plan)
{
	const struct setup *setup = call->setup;
	const uint16_t voters = call_members(call);
	char text[ERROR_TEXT_BYTES];

	if (voters == 0)
		return 0;
	*plan = member_plan_force(call->daemon->member, voters, platform_now());
	if (plan->alive != 0 && (plan->verdict == FORCE_IF_OFF ||
	                         (plan->verdict == FORCE_SAFE && call->request->others_are_off))) {
		refuse_living(setup, call->client, plan->alive);
		return 0;
	}
	if (plan->verdict == FORCE_SAFE || plan->verdict == FORCE_IF_OFF)
		return voters;
	describe_member(setup, plan->verdict >= FORCE_PASSIVE ? plan->who : NO_MEMBER,
	                refusals[plan->verdict], text);
	control_refuse(call->client, text);
	return 0;
}

static void add_list(cJSON *to, const char *key, struct buffer *text)
{
	json_text(to, key, text->length > 0 ? text->text : "", !text->has_failed);
	buffer_clear(text);
}

/* Lists the other hosts, including known voters that this member's configuration lacks. */
static void list_others(const struct member *local, const struct force_plan *plan,
                        struct buffer *text)
{
	const struct setup *setup = local->setup;
	char spare[NAME_BYTES];

	names_list(setup, plan->others, text);
	for (uint8_t i = 0; i < local->voters.count; i++)
		if (setup_member_of(setup, local->voters.ids[i]) == NO_MEMBER)
			buffer_add(text, "%s%s", text->length > 0 ? ", " : "",
			           names_of_id(setup, local->voters.ids[i], spare));
	if (plan->may_share_store)
		buffer_add(text, "%severy other host that uses %s", text->length > 0 ? ", " : "",
		           setup->members[setup_passive(setup)].name);
}

void handle_plan_force(const struct call *call)
{
	const struct setup *setup = call->setup;
	char risk[ERROR_TEXT_BYTES], reason[FORCE_REASON_BYTES];
	struct force_plan plan;
	const uint16_t voters = make_plan(call, &plan);
	cJSON *json;

	if (voters == 0 || !make_reason(call->client, call->request->reason, reason))
		return;
	json = cJSON_CreateObject();
	describe_member(setup, plan.who, risks[plan.risk], risk);
	(void)cJSON_AddBoolToObject(json, "ok", true);
	(void)cJSON_AddBoolToObject(json, "safe", plan.verdict == FORCE_SAFE);
	json_text(json, "risk", risk, true);
	struct buffer named = {0}, others = {0};

	names_list(setup, voters, &named);
	add_list(json, "voters", &named);
	list_others(call->daemon->member, &plan, &others);
	add_list(json, "others", &others);
	control_reply_json(call->client, json);
}

void handle_force_quorum(const struct call *call)
{
	struct event event = {.kind = EVENT_FORCE};
	struct force_plan plan;
	struct membership_view view;
	char reason[FORCE_REASON_BYTES];
	cJSON *json;

	event.as.force.voters = make_plan(call, &plan);
	if (event.as.force.voters == 0 || !make_reason(call->client, call->request->reason, reason))
		return;
	if (plan.verdict == FORCE_IF_OFF && !call->request->others_are_off) {
		control_refuse(call->client, "forcing this quorum is safe only if the other "
		                             "members are off; if they are, add --others-are-off");
		return;
	}
	member_view_membership(call->daemon->member, platform_now(), &view);
	json = cJSON_CreateObject();
	(void)cJSON_AddBoolToObject(json, "ok", true);
	(void)cJSON_AddStringToObject(json, "text", "quorum is forced with the new set of voters");
	json_number(json, "forced_before", view.succession->id.force);
	event.as.force.others_are_off = call->request->others_are_off;
	event.as.force.reason = reason;
	event.as.force.wall_ms = (uint64_t)wall_clock_ms();
	call->daemon->hooks.step(call->daemon->hooks.context, &event);
	control_reply_json(call->client, json);
}

/* --- queries to other members */

/* The documents, by the names that clients use. The configuration reveals more than the status
 * does, and a check starts a program, so both need an administrator. Readers get the journal, from
 * which the dashboard explains outages. */
static const struct {
	const char *word;
	bool needs_admin;
} documents[QUERY_SUBJECTS] = {
    [QUERY_STATUS] = {"status", false},  [QUERY_FACTS] = {"facts", false},
    [QUERY_CONFIG] = {"config", true},   [QUERY_JOURNAL] = {"journal", false},
    [QUERY_CHECKED] = {"checked", true}, [QUERY_SUMMARY] = {"summary", false},
};

/* Returns the document with this name, or 0 if the name is unknown. */
static enum query_subject find_document(const char *word)
{
	unsigned i = QUERY_SUBJECTS - 1;

	while (i > 0 && (documents[i].word == NULL || strcmp(documents[i].word, word) != 0))
		i--;
	return (enum query_subject)i;
}

void ask_done(const struct config *config, struct control_client *client,
              const struct fetch_result *result)
{
	cJSON *json = cJSON_CreateObject();

	(void)cJSON_AddBoolToObject(json, "ok", result->text != NULL);
	(void)cJSON_AddStringToObject(json, "member", config->setup.members[result->member].name);
	if (result->text == NULL) {
		(void)cJSON_AddStringToObject(json, "error", result->why);
	} else {
		(void)cJSON_AddNumberToObject(json, "round_trip_us",
		                              (double)(result->round_trip.ns / 1000));
		(void)cJSON_AddNumberToObject(json, "clock_ahead_us", (double)result->ahead_us);
		(void)cJSON_AddStringToObject(json, "text", result->text);
	}
	control_keep(client, false);
	control_reply_json(client, json);
}

/* Tells the client which members will reply. */
static void announce(const struct setup *setup, const char *cluster, struct control_client *client,
                     uint16_t members)
{
	cJSON *json = cJSON_CreateObject(), *list;

	(void)cJSON_AddBoolToObject(json, "ok", true);
	(void)cJSON_AddStringToObject(json, "cluster", cluster);
	(void)cJSON_AddStringToObject(json, "self", setup->members[setup->self].name);
	list = cJSON_AddArrayToObject(json, "members");
	for (uint8_t i = 0; i < setup->member_count; i++)
		if ((members & 1U << i) != 0)
			(void)cJSON_AddItemToArray(list,
			                           cJSON_CreateString(setup->members[i].name));
	control_reply_json(client, json);
}

static void ask_one(const struct call *call, uint8_t member, enum query_subject document)
{
	struct fetch_result result = {.member = member};
	struct error error;

	control_keep(call->client, true);
	if (remote_ask_before(call->daemon->remote, call->client, member, document,
	                      call->request->before, call->request->limit, &error) == CODE_OK)
		return;
	result.why = error.text;
	ask_done(call->daemon->config, call->client, &result);
}

void handle_ask(const struct call *call)
{
	const struct setup *setup = call->setup;
	const enum query_subject document = find_document(call->request->document);
	const uint8_t passive = setup_passive(setup);
	uint16_t members = UINT16_MAX;

	if (document == 0) {
		control_refuse(call->client,
		               "ask: \"document\" is missing or unknown; expected status, facts, "
		               "config, journal, summary or checked");
		return;
	}
	if (documents[document].needs_admin && !control_is_admin(call->client)) {
		control_refuse(call->client,
		               "permission denied: only those who may give commands can "
		               "read configurations and start checks");
		return;
	}
	if (call->request->members[0] != '\0')
		members = call_members(call);
	if (members == 0)
		return;
	if (passive != NO_MEMBER && members == 1U << passive) {
		call_refuse(call, "%s is a passive witness: it has no daemon and no configuration",
		            setup->members[passive].name);
		return;
	}
	if (call->request->before == 0) /* the numbers of lines differ between journals */
		members |= (uint16_t)(1U << setup->self);
	if (passive != NO_MEMBER)
		members &= (uint16_t) ~(1U << passive);
	control_expect_many(call->client);
	announce(setup, call->daemon->config->cluster, call->client, members);
	for (uint8_t i = 0; i < setup->member_count; i++)
		if ((members & 1U << i) != 0)
			ask_one(call, i, document);
}

/* --- status and the daemon itself */

void handle_version(const struct call *call)
{
	cJSON *json = cJSON_CreateObject();

	(void)cJSON_AddBoolToObject(json, "ok", true);
	(void)cJSON_AddStringToObject(json, "version", failoverd_version);
	(void)cJSON_AddNumberToObject(json, "pid", (double)uv_os_getpid());
	(void)cJSON_AddBoolToObject(json, "refused",
	                            call_sources(call).refusal != NULL ||
	                                call_sources(call).is_reload_refused);
	(void)cJSON_AddBoolToObject(json, "starting",
	                            member_is_starting(call->daemon->member, platform_now()));
	control_reply_json(call->client, json);
}

void handle_status(const struct call *call)
{
	struct status_sources sources = call_sources(call);

	sources.is_overview = strcmp(call->request->document, STATUS_OVERVIEW) == 0;
	control_reply_json(call->client, status_json(&sources, platform_now()));
}

/* A `recheck` is not journaled as a command, because it only refreshes the status. */
void handle_check(const struct call *call)
{
	struct self_check *check = call->daemon->self_check;
	cJSON *json = cJSON_CreateObject();

	if (strcmp(call->request->action, "recheck") == 0 && control_is_admin(call->client))
		self_check_repeat(check);
	(void)cJSON_AddBoolToObject(json, "ok", true);
	(void)cJSON_AddBoolToObject(json, "running", self_check_is_running(check));
	(void)cJSON_AddBoolToObject(
	    json, "doubtful", self_check_is_running(check) || self_check_shows_findings(check));
	if (control_is_admin(call->client))
		self_check_describe(check, json);
	control_reply_json(call->client, json);
}

void handle_digest(const struct call *call)
{
	cJSON *json = cJSON_CreateObject();
	char text[2 * sizeof(uint64_t) + 1];

	(void)snprintf(text, sizeof text, "%016" PRIx64, call_sources(call).config->local_digest);
	(void)cJSON_AddBoolToObject(json, "ok", true);
	if (control_is_admin(call->client))
		(void)cJSON_AddStringToObject(json, "digest", text);
	control_reply_json(call->client, json);
}

/* The running daemon, not the client, decides which binary and configuration are loaded. */
void handle_reload(const struct call *call)
{
	const char *refusal = call->daemon->hooks.replace(call->daemon->hooks.context);

	if (refusal == NULL)
		control_done(call->client,
		             "the daemon is switching to the installed binary and configuration");
	else
		control_refuse(call->client, refusal);
}

void handle_rehearsed(const struct call *call)
{
	const uint8_t role = call_role(call);

	if (role == ROLES_MAX)
		return;
	call->daemon->hooks.rehearsed(call->daemon->hooks.context, role, call->request->limit);
	control_done(call->client, "noted");
}

/* --- maintenance; only the owner knows the resources, and spares a shared one in all its roles */

struct scopes scopes_of(const struct config *config, uint8_t role, const char *name)
{
	struct scopes scopes = {0};

	for (uint8_t r = 0; r < config->setup.role_count; r++)
		if (strcmp(config->setup.roles[r].name, name) == 0)
			return (struct scopes){.is_role = r == role};
	for (uint8_t i = 0; i < config->roles[role].resource_count; i++) {
		const struct config_resource *one =
		    &config->resources[config->roles[role].resources[i]];

		if (strcmp(one->name, name) == 0 ||
		    (one->turn != 0 && strcmp(config->resources[one->whole].name, name) == 0))
			scopes.slots |= slot_bit(i);
	}
	return scopes;
}

/* What a maintenance request has found in the roles that the requested name refers to. */
struct maintenance_survey {
	bool is_known; /* there is such a role or resource */
	bool is_here;  /* the role or resource is up on this node */
	bool was_on;   /* the role or resource was in maintenance */
	/* the resource's role, or a resource of the role, that stays in maintenance; or NULL */
	const char *remains;
	uint16_t owners;     /* the other nodes that own one of the matching roles */
	uint8_t role;        /* a matching role that another node owns */
	const char *why_not; /* why the role or resource is not up on any node */
};

static bool is_in_maintenance(const struct call *call, uint8_t role, uint8_t scope)
{
	return instant_before(platform_now(),
	                      runner_maintenance(call_sources(call).runner, role, scope)->until);
}

static void maintain_here(const struct call *call, uint8_t r, struct scopes scopes,
                          struct maintenance_survey *found)
{
	const struct control_request *request = call->request;
	const struct config *config = call->daemon->config;
	const bool is_role = scopes.is_role;
	/* Each maintenance replaces the previous one, so --end sets a maintenance of 1 ms. */
	struct maintenance maintenance = {
	    .until = instant_plus(platform_now(), request->ends ? span_ms(1) : request->limit)};

	(void)snprintf(maintenance.reason, sizeof maintenance.reason, "%.*s",
	               MAINTENANCE_REASON_BYTES - 1, request->reason);
	found->is_here = true;
	for (uint8_t scope = 0; scope < MAINTENANCE_SCOPES; scope++) {
		if (scope == MAINTENANCE_ROLE ? !is_role : !set_has(scopes.slots, scope))
			continue;
		const bool was_on = is_in_maintenance(call, r, scope);

		found->was_on |= was_on;
		if ((was_on || !request->ends) && !request->is_dry_run)
			call->daemon->hooks.maintain(call->daemon->hooks.context, r, scope,
			                             &maintenance);
	}
	if (!is_role && is_in_maintenance(call, r, MAINTENANCE_ROLE))
		found->remains = config->setup.roles[r].name;
	for (uint8_t i = 0; is_role && i < config->roles[r].resource_count; i++)
		if (is_in_maintenance(call, r, i))
			found->remains = config->resources[config->roles[r].resources[i]].name;
}

static const char *why_not_up(const struct call *call, const struct role_view *view)
{
	struct member_view self;

	member_view(call->daemon->member, platform_now(), &self);
	if (view->owner != NO_MEMBER)
		return "its resources have not been started yet";
	return self.quorum ? "no node owns the role" : "its owner is unknown: no quorum here";
}

static void reply_maintenance(const struct call *call, const struct maintenance_survey *found)
{
	const struct control_request *request = call->request;
	char text[ERROR_TEXT_BYTES];
	const bool remains = request->ends && found->remains != NULL;

	if (!request->ends)
		(void)snprintf(text, sizeof text,
		               "in maintenance: failures of %s are ignored for %s", request->role,
		               span_string(request->limit).text);
	else if (found->was_on)
		(void)snprintf(text, sizeof text, "the maintenance of %s ends now", request->role);
	else
		(void)snprintf(text, sizeof text, "%s %s", request->role,
		               remains ? "is not itself in maintenance" : "is not in maintenance");
	if (remains)
		text_append(text, sizeof text,
		            "; the maintenance of %s lasts until `failoverd maintenance %s --end`",
		            found->remains, found->remains);
	if (remains && !found->was_on)
		control_refuse(call->client, text);
	else
		control_done(call->client, text);
}

/* Applies the maintenance request to the roles that are up here. Does not use the client. */
static struct maintenance_survey maintain_all(const struct call *call)
{
	const char *name = call->request->role;
	struct maintenance_survey found = {0};

	for (uint8_t r = 0; r < call->setup->role_count; r++) {
		const struct scopes scopes = scopes_of(call->daemon->config, r, name);
		struct role_view view;

		if (!scopes.is_role && scopes.slots == 0)
			continue;
		member_view_role(call->daemon->member, r, platform_now(), &view);
		/* Until the role's resources start, the runner has no epoch for the maintenance. */
		if (view.owner == call->setup->self && view.owner_phase != PHASE_DOWN) {
			maintain_here(call, r, scopes, &found);
		} else if (view.owner != call->setup->self && view.owner != NO_MEMBER) {
			found.owners |= member_bit(view.owner);
			found.role = r;
		} else {
			found.why_not = why_not_up(call, &view);
		}
		found.is_known = true;
	}
	return found;
}

/* Returns the name of the resource with this `id` (see struct maintenance_order), or NULL. */
static const char *resource_named(const struct config *config, uint32_t id)
{
	for (uint8_t i = 0; i < config->resource_count; i++)
		if ((uint32_t)name_id(config->resources[i].name) == id)
			return config->resources[i].name;
	return NULL;
}

uint8_t handle_maintenance(const struct call *call, const char **resource)
{
	const char *name = call->request->role;
	const struct maintenance_survey found = maintain_all(call);
	const bool is_role = setup_role_of(call->setup, name_id(name)) < call->setup->role_count;

	*resource = is_role ? NULL : resource_named(call->daemon->config, (uint32_t)name_id(name));
	if (found.is_here && call->request->is_dry_run && (found.was_on || !call->request->ends))
		return found.role;
	if (found.is_here)
		reply_maintenance(call, &found);
	else if (!found.is_known)
		call_refuse(call, "unknown role or resource %s", name);
	else if (found.owners == 0)
		call_refuse(call, "%s is not up: %s", name, found.why_not);
	else if ((found.owners & (found.owners - 1)) != 0)
		call_refuse(call, "%s runs on several nodes; run this on the node that you mean",
		            name);
	else
		return found.role;
	return ROLES_MAX;
}

void maintenance_for_peer(const struct dispatcher_settings *daemon, const struct request *request)
{
	const struct setup *setup = &daemon->config->setup;
	const struct maintenance_order order = maintenance_order_of(request->target);
	char reason[REQUEST_NOTE_BYTES];
	const struct control_request typed = {
	    .role = order.resource == 0 ? setup->roles[setup_role_of(setup, request->role)].name
	                                : resource_named(daemon->config, order.resource),
	    .limit = span_ms(order.duration_ms),
	    .ends = order.duration_ms == 0,
	    .reason = reason};

	memcpy(reason, request->note, sizeof reason);
	plain_make(reason);
	if (typed.role != NULL)
		(void)maintain_all(
		    &(struct call){.daemon = daemon, .setup = setup, .request = &typed});
}

void handle_disarm(const struct call *call)
{
	const struct control_request *request = call->request;
	const bool disarms = strcmp(request->action, "disarm") == 0;
	struct event event = {.kind = EVENT_DISARM};
	char text[ERROR_TEXT_BYTES], limit[SPAN_TEXT_BYTES];

	if (strlen(request->reason) >= DISARM_REASON_BYTES) {
		call_refuse(call,
		            "the reason has %zu bytes, and at most %d are allowed; non-ASCII "
		            "characters take two or more",
		            strlen(request->reason), DISARM_REASON_BYTES - 1);
		return;
	}
	event.as.disarm.limit = disarms ? request->limit : (struct span){0};
	event.as.disarm.reason = request->reason;
	event.as.disarm.wall_ms = (uint64_t)wall_clock_ms();
	call->daemon->hooks.step(call->daemon->hooks.context, &event);
	span_text(request->limit, limit);
	(void)snprintf(text, sizeof text, "%s%s", disarms ? "no failover for " : "failover is on",
	               disarms ? limit : "");
	control_done(call->client, text);
}
