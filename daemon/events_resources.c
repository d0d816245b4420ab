/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the resources report, as events; and what they ask of the rest of the daemon.
 */
#include <stdio.h>
#include <string.h>

#include "daemon/events.h"
#include "daemon/observe/journal/events.h"
#include "daemon/platform/platform.h"
#include "daemon/root.h"
#include "daemon/self_fencing/slots.h"

static void resources_step(struct daemon *daemon, enum event_kind kind, uint8_t role,
                           uint64_t epoch)
{
	struct event event = {.kind = kind};

	event.as.resources.role = role;
	event.as.resources.epoch = epoch;
	events_step(daemon, event);
}

/* A resource in maintenance may fail to restart, or lose its carrier. Its maintenance then covers
 * the whole role, which would otherwise move because of it. */
static bool covers_role(const struct daemon *daemon, uint8_t role, uint8_t scope)
{
	struct resource_view view;

	if (scope == MAINTENANCE_ROLE)
		return true;
	runner_view(daemon->runner, daemon->config.roles[role].resources[scope], &view);
	return ((view.state == RESOURCE_FAILED && !view.is_left_alone) || view.is_unfit) &&
	       config_is_critical(&daemon->config, role, scope);
}

static struct event maintenance_of(const struct daemon *daemon, uint8_t role)
{
	struct event event = {.kind = EVENT_MAINTENANCE};

	event.as.maintenance.role = role;
	event.as.maintenance.epoch = daemon->roles[role].epoch;
	for (uint8_t scope = 0; scope < MAINTENANCE_SCOPES; scope++) {
		const struct instant until = runner_maintenance(daemon->runner, role, scope)->until;

		if (until.ns == INSTANT_PAST.ns)
			continue;
		if (covers_role(daemon, role, scope)) {
			event.as.maintenance.what = MAINTAINED_ROLE;
			event.as.maintenance.until = until;
		} else if (event.as.maintenance.what == MAINTAINED_NOTHING) {
			event.as.maintenance.what = MAINTAINED_RESOURCES;
		}
	}
	return event;
}

static void maintenance(void *context, uint8_t role)
{
	events_step(context, maintenance_of(context, role));
}

static void refresh_maintenance(struct daemon *daemon, uint8_t role)
{
	if (maintenance_of(daemon, role).as.maintenance.what != MAINTAINED_NOTHING)
		maintenance(daemon, role);
}

void events_resume_maintenance(struct daemon *daemon)
{
	for (uint8_t r = 0; r < daemon->config.setup.role_count; r++)
		refresh_maintenance(daemon, r);
}

static void started(void *context, uint8_t role, uint64_t epoch)
{
	struct daemon *daemon = context;

	daemon->roles[role].failure[0] = '\0';
	daemon->roles[role].is_adopting = false;
	unfencer_started(daemon->unfencer, role);
	resources_step(daemon, EVENT_STARTED, role, epoch);
	refresh_maintenance(daemon, role);
}

static void dropped(void *context, uint8_t role, uint64_t epoch)
{
	resources_step(context, EVENT_DROPPED, role, epoch);
}

static void released(void *context, uint8_t role, uint64_t epoch)
{
	struct daemon *daemon = context;

	if (daemon->roles[role].epoch == epoch)
		daemon->roles[role].active = false;
	resources_step(daemon, EVENT_RELEASED, role, epoch);
}

static void stop_failed(void *context, uint8_t role, uint64_t epoch)
{
	resources_step(context, EVENT_STOP_FAILED, role, epoch);
}

static void stopped(void *context, uint8_t role, uint16_t slots)
{
	struct daemon *daemon = context;

	strays_set_stopped(&daemon->strays, role, slots);
	standby_follow(daemon->standby);
	if (slots != 0)
		standby_follow_release(daemon->standby);
}

static void failed(void *context, uint8_t role, uint64_t epoch, const char *why)
{
	struct daemon *daemon = context;

	(void)snprintf(daemon->roles[role].failure, HOST_ROLE_WHY_BYTES, "%s", why);
	log_write(daemon->log, LEVEL_ERROR, "%s: cannot run here: %s",
	          daemon->config.setup.roles[role].name, why);
	refresh_maintenance(daemon, role);
	resources_step(daemon, EVENT_FAILED, role, epoch);
}

static void answered(void *context, uint8_t role, enum verdict verdict)
{
	struct event event = {.kind = EVENT_RESTARTED};

	event.as.restarted.role = role;
	event.as.restarted.verdict = verdict;
	events_step(context, event);
}

static void restarted(void *context, uint8_t role, const char *problem)
{
	const struct daemon *daemon = context;

	if (problem != NULL)
		log_write(daemon->log, LEVEL_WARNING, "%s: the restart has failed: %s",
		          daemon->config.setup.roles[role].name, problem);
	answered(context, role, problem == NULL ? VERDICT_ACCEPTED : VERDICT_FAILED);
}

static void proven(void *context, uint8_t role, uint64_t epoch, struct instant at)
{
	struct event event = {.kind = EVENT_WORKS};

	event.as.resources.role = role;
	event.as.resources.epoch = epoch;
	event.as.resources.at = at;
	events_step(context, event);
}

static void stuck(void *context, uint8_t role)
{
	struct daemon *daemon = context;

	escalator_stuck(&daemon->self_fencing.escalator, &daemon->member, role);
}

void events_fitness(struct daemon *daemon, uint8_t role, enum fitness_source source,
                    const char *why)
{
	struct host_role *known = &daemon->roles[role];
	struct event event = {.kind = EVENT_FITNESS};
	char before[HOST_ROLE_WHY_BYTES];

	memcpy(before, host_role_why(known), sizeof before);
	(void)snprintf(known->unfit[source], HOST_ROLE_WHY_BYTES, "%s", why == NULL ? "" : why);
	if (daemon->runner == NULL)
		return;
	const char *after = host_role_why(known);

	if (after[0] != '\0' && strcmp(before, after) != 0) {
		log_write(daemon->log, LEVEL_WARNING, "%s: not possible here: %s",
		          daemon->config.setup.roles[role].name, after);
		journal_unable(daemon->journal, &daemon->config, role, after);
	}
	event.as.fitness.role = role;
	event.as.fitness.fit = after[0] == '\0';
	event.as.fitness.follows =
	    host_role_lacks_only(known, FIT_RESOURCES) && runner_only_follows(daemon->runner, role);
	event.as.fitness.yields = host_role_only_yields(known);
	events_step(daemon, event);
}

static void fitness(void *context, uint8_t role, bool fit, const char *why)
{
	if (!fit)
		refresh_maintenance(context, role);
	events_fitness(context, role, FIT_RESOURCES, fit ? NULL : why);
	if (fit)
		refresh_maintenance(context, role);
}

static void changed(void *context, const struct resource_change *change)
{
	const struct daemon *daemon = context;

	journal_resource(daemon->journal, &daemon->config, change);
}

/* The member remembers the role that this one is with as up, but the guard may have released it,
 * or a reload added to it. */
static bool waits_for_leader(const struct daemon *daemon, uint8_t role)
{
	const struct setup *setup = &daemon->config.setup;

	for (uint8_t r = 0; daemon->roles[role].is_adopting && r < setup->role_count; r++)
		if ((setup->roles[role].with >> r & 1) != 0 && daemon->roles[r].is_adopting)
			return true;
	return false;
}

static bool may_act(void *context, uint8_t role)
{
	const struct daemon *daemon = context;

	return member_may_act(&daemon->member, role, platform_now()) &&
	       self_fencing_allow(&daemon->self_fencing, role) &&
	       unfencer_allows(daemon->unfencer, role) && standby_allows(daemon->standby, role) &&
	       retire_allows(&daemon->retire, role) && !waits_for_leader(daemon, role);
}

static bool silence(void *context, const char *resource, uint8_t role,
                    const struct gate_processes *processes)
{
	struct daemon *daemon = context;
	const uint64_t roles =
	    role < ROLES_MAX ? UINT64_C(1) << role : slots_of_resource(&daemon->config, resource);

	return gatekeeper_guard_processes(&daemon->self_fencing.gatekeeper, roles, processes);
}

static void network_changed(void *context, const struct network_change *change)
{
	struct daemon *daemon = context;

	self_fencing_network(&daemon->self_fencing, change);
	strays_hear(&daemon->strays, change);
}

struct runner_hooks events_runner_hooks(struct daemon *daemon)
{
	return (struct runner_hooks){
	    .context = daemon,
	    .started = started,
	    .dropped = dropped,
	    .released = released,
	    .stop_failed = stop_failed,
	    .stopped = stopped,
	    .failed = failed,
	    .fitness = fitness,
	    .proven = proven,
	    .restarted = restarted,
	    .answered = answered,
	    .maintenance = maintenance,
	    .stuck = stuck,
	    .may_act = may_act,
	    .changed = changed,
	    .silence = silence,
	    .network = network_changed,
	};
}
