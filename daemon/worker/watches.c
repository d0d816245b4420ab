/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Opens and closes the parts of the worker that watch the roles' networks and disks.
 */
#include <string.h>

#include "daemon/readiness/disks/first_probe.h"
#include "daemon/worker/root.h"

static void step(void *context, struct event event)
{
	events_step(context, event);
}

static void report(void *context, const struct reach_report *reach, struct instant now)
{
	struct daemon *daemon = context;

	bulletin_post(&daemon->bulletin, &(struct posting){POSTING_REACH, .as.reach = *reach}, now);
}

enum code watches_open_networks(struct daemon *daemon, struct error *error)
{
	const struct address_use_settings use = {.config = &daemon->config,
	                                         .member = &daemon->member,
	                                         .log = daemon->log,
	                                         .loop = &daemon->loop,
	                                         .guard = daemon->guard_link.settings.channel};
	const struct client_watch_settings watch = {.config = &daemon->config,
	                                            .member = &daemon->member,
	                                            .log = daemon->log,
	                                            .handover = daemon->handover,
	                                            .guard = use.guard,
	                                            .context = daemon,
	                                            .step = step,
	                                            .report = report};

	daemon->bulletin.ignored |= 1U << POSTING_REACH; /* the watch keeps these itself */
	TRY(address_use_open(&daemon->address_use, &use, error));
	return client_watch_open(&daemon->client_watch, &watch, error);
}

void watches_close_networks(struct daemon *daemon)
{
	address_use_close(daemon->address_use);
	daemon->address_use = nullptr;
	client_watch_close(daemon->client_watch);
	daemon->client_watch = nullptr;
}

static void disks_found(void *context, uint8_t role, struct role_disks found)
{
	events_step(context, (struct event){.kind = EVENT_DISKS, .as.disks = {role, found}});
}

/* The watcher neither replaces nor ends the CONDITION_CHECKING of a standby command. When that one
 * ends, conditions_store puts the watcher's in its place. */
static void disks_fitness(void *context, uint8_t role, enum condition_code code, const char *why)
{
	struct daemon *daemon = context;
	const char *present = host_role_text(&daemon->roles[role], code);

	if (code == CONDITION_CHECKING && present[0] != '\0' &&
	    strcmp(present, FIRST_PROBE_TEXT) != 0)
		return;
	events_fitness(daemon, role, code, why);
}

enum code watches_open_disks(struct daemon *daemon, struct error *error)
{
	const struct disk_watcher_settings settings = {.config = &daemon->config,
	                                               .member = &daemon->member,
	                                               .loop = &daemon->loop,
	                                               .log = daemon->log,
	                                               .handover = daemon->handover,
	                                               .context = daemon,
	                                               .fitness = disks_fitness,
	                                               .found = disks_found};

	return disk_watcher_open(&daemon->disks, &settings, error);
}
