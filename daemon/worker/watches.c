/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Opens and closes the parts of the worker that watch the networks of the roles' addresses.
 */
#include "daemon/worker/root.h"

static void step(void *context, struct event event)
{
	events_step(context, event);
}

enum code addresses_open(struct daemon *daemon, struct error *error)
{
	const struct address_use_settings use = {.config = &daemon->config,
	                                         .member = &daemon->member,
	                                         .log = daemon->log,
	                                         .loop = &daemon->loop,
	                                         .guard = daemon->guard_link.settings.channel};
	const struct client_watch_settings watch = {.config = &daemon->config,
	                                            .member = &daemon->member,
	                                            .bulletin = &daemon->bulletin,
	                                            .log = daemon->log,
	                                            .guard = use.guard,
	                                            .context = daemon,
	                                            .step = step};

	daemon->bulletin.ignored |= 1U << POSTING_REACH; /* the watch keeps these itself */
	TRY(address_use_open(&daemon->address_use, &use, error));
	return client_watch_open(&daemon->client_watch, &watch, error);
}

void addresses_close(struct daemon *daemon)
{
	address_use_close(daemon->address_use);
	daemon->address_use = nullptr;
	client_watch_close(daemon->client_watch);
	daemon->client_watch = nullptr;
}
