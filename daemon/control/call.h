/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What every handler of a request needs. A handler has its route in the table at the end of its own
 * file.
 */
#pragma once

#include "config/config.h"
#include "daemon/base/control_request.h"
#include "daemon/control/control.h"
#include "daemon/peers/remote.h"
#include "daemon/resource/engine/maintenance.h"
#include "proto/member.h"

struct call;
struct dispatcher;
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
	/* Schedules the replacement of this process with the installed binary. Returns nullptr, or
	 * the reason for refusing. */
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

enum {
	/* The request changes something. It needs an administrator, and is journaled. */
	NEEDS_ADMIN = 1,
	NEEDS_ROLE = 2,
	NEEDS_NODE = 4,
	NEEDS_COPY = NEEDS_ADMIN | NEEDS_ROLE | NEEDS_NODE,
	/* Without this flag a request with "dry_run" is refused, as it would be carried out without
	 * being journaled. */
	HAS_DRY_RUN = 8,
};

struct route {
	const char *name; /* the verb; nullptr ends a table */
	unsigned needs;
	void (*handle)(const struct call *call); /* replies at once, or keeps the client */
	enum request_kind kind;                  /* for a command that goes through the cluster */
	const char *typed; /* the command as the journal names it, if that is not the verb */
};

extern const struct route cluster_routes[], force_routes[], forecast_routes[], local_routes[],
    maintenance_routes[], query_routes[], subscription_routes[];

/* One request being handled. Everything is borrowed until the handler returns. */
struct call {
	const struct dispatcher_settings *daemon;
	const struct setup *setup;
	struct control_client *client;
	const struct control_request *request;
	const struct route *route;
	struct dispatcher *dispatcher;
};

/* These look up the role or node that the request names. If the name is unknown, they refuse the
 * client and return ROLES_MAX or NO_MEMBER. */
uint8_t call_role(const struct call *call); /* an index in setup.roles */
uint8_t call_node(const struct call *call); /* an index in setup.members */
/* Returns a bit for each member in request->members, or 0 after refusing the client. */
uint16_t call_members(const struct call *call);
/* Returns the member whose name is the first `length` bytes of `name`, or NO_MEMBER. */
uint8_t call_find_member(const struct setup *setup, const char *name, size_t length);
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

/* Carries out the REQUEST_MAINTAIN of another member, as if it had been typed here. */
void maintenance_for_peer(const struct dispatcher_settings *daemon, const struct request *request);
/* Sends the client one member's reply line to an `ask` request. Serves as remote_hooks.done. */
void ask_done(const struct config *config, struct control_client *client,
              const struct fetch_result *result);
