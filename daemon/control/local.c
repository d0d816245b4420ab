/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The requests about this daemon itself, which are answered at once.
 */
#include <cjson/cJSON.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "daemon/base/version.h"
#include "daemon/control/call.h"
#include "daemon/control/dispatch.h"
#include "daemon/platform/platform.h"
#include "daemon/readiness/self_check.h"
#include "daemon/status/status.h"

static void handle_version(const struct call *call)
{
	cJSON *json = cJSON_CreateObject();

	(void)cJSON_AddBoolToObject(json, "ok", true);
	(void)cJSON_AddStringToObject(json, "version", failoverd_version);
	(void)cJSON_AddNumberToObject(json, "pid", (double)uv_os_getpid());
	(void)cJSON_AddBoolToObject(json, "refused",
	                            call_sources(call).refusal != nullptr ||
	                                call_sources(call).is_reload_refused);
	(void)cJSON_AddBoolToObject(json, "starting",
	                            member_is_starting(call->daemon->member, platform_now()));
	control_reply_json(call->client, json);
}

static void handle_status(const struct call *call)
{
	struct status_sources sources = call_sources(call);

	sources.is_overview = strcmp(call->request->document, STATUS_OVERVIEW) == 0;
	control_reply_json(call->client, status_json(&sources, platform_now()));
}

/* A `recheck` is not journaled as a command, because it only refreshes the status. */
static void handle_check(const struct call *call)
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

/* Replies with the local_digest of the configuration in use, but only to clients that may give
 * commands. */
static void handle_digest(const struct call *call)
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
static void handle_reload(const struct call *call)
{
	const char *refusal = call->daemon->hooks.replace(call->daemon->hooks.context);

	if (refusal != nullptr)
		control_refuse(call->client, refusal);
	else if (strcmp(call->request->action, "reload-back") == 0)
		control_done(call->client, "the daemon is switching");
	else
		control_done(call->client,
		             "the daemon is switching to the installed binary and configuration");
}

static void handle_rehearsed(const struct call *call)
{
	const uint8_t role = call_role(call);

	if (role == ROLES_MAX)
		return;
	call->daemon->hooks.rehearsed(call->daemon->hooks.context, role, call->request->limit);
	control_done(call->client, "noted");
}

static void note_refused_reload(const struct call *call)
{
	call->dispatcher->is_reload_refused = true;
	control_done(call->client, "noted");
}

const struct route local_routes[] = {
    {.name = "status", .handle = handle_status},
    {.name = "version", .handle = handle_version},
    {.name = "digest", .handle = handle_digest},
    {.name = "checking", .handle = handle_check},
    {.name = "recheck", .handle = handle_check},
    {.name = "reload-binary", .needs = NEEDS_ADMIN, .handle = handle_reload, .typed = "reload"},
    {.name = "reload-back",
     .needs = NEEDS_ADMIN,
     .handle = handle_reload,
     .typed = "reload back to the previous configuration"},
    {.name = "reload-refused", .needs = NEEDS_ADMIN, .handle = note_refused_reload},
    {.name = "rehearsed", .needs = NEEDS_ADMIN | NEEDS_ROLE, .handle = handle_rehearsed},
    {},
};
