/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the route of a request, and checks what the route needs. Each topic has its handlers and
 * their routes in one file.
 */
#include "daemon/control/dispatch.h"

#include <string.h>

#include "daemon/control/requests.h"
#include "daemon/platform/platform.h"
#include "proto/base/count.h"

static const struct route *const topics[] = {
    local_routes,    subscription_routes, cluster_routes, maintenance_routes,
    forecast_routes, force_routes,        query_routes,
};

const struct route *dispatcher_route(const char *name)
{
	for (size_t i = 0; i < COUNT_OF(topics); i++)
		for (const struct route *route = topics[i]; route->name != nullptr; route++)
			if (strcmp(route->name, name) == 0)
				return route;
	return nullptr;
}

static void take_line(void *context, struct control_client *client, const char *line, size_t length)
{
	struct dispatcher *dispatcher = context;
	const struct config *config = dispatcher->settings.config;
	struct control_request request;
	struct call call = {.daemon = &dispatcher->settings,
	                    .setup = &config->setup,
	                    .client = client,
	                    .request = &request,
	                    .dispatcher = dispatcher};
	struct error error;

	if (request_parse(line, length, &request, &error) != CODE_OK) {
		control_refuse(client, error.text);
		return;
	}
	const struct route *route = dispatcher_route(request.action);

	call.route = route;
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
	else
		route->handle(&call);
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
	dispatcher->withdrawal =
	    timer_open(settings->loop, requests_withdraw_abandoned, dispatcher);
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
