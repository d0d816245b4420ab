/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The handlers of requests that are answered at once, and what every handler needs. dispatch.c has
 * the table that selects them.
 */
#pragma once

#include "config/config.h"
#include "daemon/base/control_request.h"
#include "daemon/control/control.h"
#include "daemon/peers/remote.h"
#include "daemon/resource/engine/maintenance.h"
#include "proto/member.h"

struct self_check;
struct status_sources;

/* These hooks are called from the event loop. */
struct dispatcher_hooks {
	void *context; /* borrowed as long as a client may ask */
	/* Passes the event to the member, and carries out its effects before returning. */
	void (*step)(void *context, const struct event *event);
	/* Returns the current sources from which a status document is built. */
	struct status_sources (*sources)(void *context);
	/* Records a rehearsal and its longest outage. */
	void (*rehearsed)(void *context, uint8_t role, struct span longest);
	/* Schedules the replacement of this process with the installed binary. Returns NULL, or the
	 * reason for refusing. */
	const char *(*replace)(void *context);
	/* Begins or ends a maintenance; see runner_maintain. */
	void (*maintain)(void *context, uint8_t role, uint8_t scope,
	                 const struct maintenance *maintenance);
};

struct dispatcher_settings {
	uv_loop_t *loop;             /* borrowed */
	const struct config *config; /* `config` and `member` are borrowed */
	const struct member *member;
	struct dispatcher_hooks hooks;
	struct remote *remote; /* `remote` and `self_check` are borrowed */
	struct self_check *self_check;
};

/* One request being handled. Everything is borrowed until the handler returns. */
struct call {
	const struct dispatcher_settings *daemon;
	const struct setup *setup;
	struct control_client *client;
	const struct control_request *request;
};

/* These look up the role or node that the request names. If the name is unknown, they refuse the
 * client and return ROLES_MAX or NO_MEMBER. */
uint8_t call_role(const struct call *call); /* an index in setup.roles */
uint8_t call_node(const struct call *call); /* an index in setup.members */
/* Returns a bit for each member in request->members, or 0 after refusing the client. */
uint16_t call_members(const struct call *call);
void call_refuse(const struct call *call, const char *format, ...)
    __attribute__((format(__printf__, 2, 3)));
struct status_sources call_sources(const struct call *call);

struct scopes {
	bool is_role;
	slot_set slots;
};

/* Resolves `name` to the role itself or to resource slots of the role. A role hides a resource of
 * the same name. A list of addresses has a slot for each address. */
struct scopes scopes_of(const struct config *config, uint8_t role, const char *name);

void handle_version(const struct call *call);
void handle_status(const struct call *call);
void handle_check(const struct call *call);
/* Replies with the local_digest of the configuration in use, but only to clients that may give
 * commands. */
void handle_digest(const struct call *call);
void handle_reload(const struct call *call);
void handle_rehearsed(const struct call *call);
/* Handles a `maintenance` request. Returns ROLES_MAX if it has replied. Otherwise the caller has to
 * pass the request on to the owner of the returned role. *resource is then a name in the
 * configuration, or NULL for the whole role. A dry run that would change something is left to the
 * caller, too. */
uint8_t handle_maintenance(const struct call *call, const char **resource);
/* Carries out the REQUEST_MAINTAIN of another member, as if it had been typed here. */
void maintenance_for_peer(const struct dispatcher_settings *daemon, const struct request *request);
void handle_disarm(const struct call *call);

/*
 * Forecasts:
 *   what-if     `members` fail at once
 *   plan-move   `role` moves to each of `members` in turn; without any, to its best other node
 *   plan-drain  each of `members` in turn is drained, to `node` if that is given, and then resumed
 *   plan-roll   as plan-drain, and then the last of `members` fails
 * The reply is about the last step, or the first that would be refused: then "possible" is false.
 */
void handle_forecast(const struct call *call);

void handle_plan_force(const struct call *call); /* changes nothing */
/* Replies at once. The status shows when the new voters have been stored, and when they take
 * effect. */
void handle_force_quorum(const struct call *call);

/* Queries the named members, or all, and this one too unless the request has `before`. Replies at
 * once with
 * {"ok": true, "cluster": NAME, "self": NAME, "members": [NAME, ...]}. A line for each of these
 * follows, in any order: {"ok": true, "member": NAME, "text": DOCUMENT, ...} or
 * {"ok": false, "member": NAME, "error": MESSAGE}. */
void handle_ask(const struct call *call);
/* Sends the client one member's reply line for handle_ask. Serves as remote_hooks.done. */
void ask_done(const struct config *config, struct control_client *client,
              const struct fetch_result *result);
