/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An active instance of failoverd-order@.target stands between a unit and failoverd.service. At a
 * shutdown all three get stop jobs, so the unit's job waits for the daemon to exit. At any other
 * time the target has no job and orders nothing: the daemon can be stopped, restarted and reloaded
 * while the unit has a job. Starting an instance needs no daemon-reload and runs no program.
 *
 * The daemon's own order to stop the unit is merged into that waiting job. Repeating it in the mode
 * ignore-dependencies lets the job run.
 */
#include "daemon/platform/linux/unit_shutdown.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "daemon/platform/linux/unit_links.h"

static const char SYSTEMD[] = "org.freedesktop.systemd1";
static const char MANAGER_PATH[] = "/org/freedesktop/systemd1";
static const char MANAGER[] = "org.freedesktop.systemd1.Manager";
static const char OWN_UNIT[] = "failoverd.service";
static const char AT_ONCE[] = "ignore-dependencies";

enum { LATER_MAX = 64 };

/* The units that are ordered after the daemon's. */
struct later {
	char names[LATER_MAX][SERVICE_ID_BYTES];
	unsigned count;
	bool has_unit; /* the one in question is among them */
};

static bool is_later(const struct later *later, const char *unit)
{
	for (unsigned i = 0; i < later->count; i++)
		if (strcmp(later->names[i], unit) == 0)
			return true;
	return false;
}

static void add_later(void *context, const char *unit, unsigned effects, const char *word)
{
	struct later *later = context;
	(void)effects, (void)word;
	if (later->count < LATER_MAX && strcmp(unit, "shutdown.target") != 0 &&
	    !is_later(later, unit))
		(void)snprintf(later->names[later->count++], SERVICE_ID_BYTES, "%s", unit);
}

static void note_earlier(void *context, const char *unit, unsigned effects, const char *word)
{
	struct later *later = context;
	(void)effects, (void)word;
	later->has_unit |= is_later(later, unit);
}

/* systemd breaks an ordering cycle by dropping one of its jobs, which may be the daemon's stop. An
 * inactive unit may not be loaded, and so be missing from the Before= of others. */
static int refuse_cycle(const struct sd_bus_api *api, sd_bus *bus, const char *unit)
{
	struct later later = {.count = 0};
	const struct service_link_sink sink = {.found = add_later, .context = &later};
	int result = 0;
	add_later(&later, OWN_UNIT, 0, NULL);
	for (unsigned i = 0; i < later.count && result >= 0; i++)
		result = unit_links_list(api, bus, later.names[i], "Before", &sink);
	if (result >= 0)
		result = unit_links_list(api, bus, unit, "After",
		                         &(struct service_link_sink){note_earlier, &later});
	return later.has_unit || later.count == LATER_MAX ? -ELOOP : result;
}

int unit_shutdown_order(const struct sd_bus_api *api, sd_bus *bus, const char *unit, bool is_trial,
                        sd_bus_error *refusal)
{
	char target[SERVICE_ID_BYTES];
	if (snprintf(target, sizeof target, SERVICE_ORDER_FORMAT, unit) >= (int)sizeof target)
		return -ENAMETOOLONG;
	const int result = refuse_cycle(api, bus, unit);
	if (result < 0)
		return result;
	if (is_trial)
		return api->call_method(bus, SYSTEMD, MANAGER_PATH, MANAGER, "RefUnit", refusal,
		                        NULL, "s", target);
	return api->call_method(bus, SYSTEMD, MANAGER_PATH, MANAGER, "StartUnit", refusal, NULL,
	                        "ss", target, AT_ONCE);
}

/* A unit that is ordered after this one and is stopping now may finish first. */
static int is_blocked(const struct sd_bus_api *api, sd_bus_message *jobs, const char *target)
{
	const char *unit, *type, *state, *job_path, *unit_path;
	uint32_t number;
	bool waits_for_daemon = false;
	int result = api->message_enter_container(jobs, 'a', "(usssoo)");
	while (result > 0 && (result = api->message_read(jobs, "(usssoo)", &number, &unit, &type,
	                                                 &state, &job_path, &unit_path)) > 0) {
		if (strcmp(unit, target) == 0 || strcmp(unit, OWN_UNIT) == 0)
			waits_for_daemon = true;
		else if (strcmp(state, "running") == 0)
			return 0;
	}
	return result < 0 ? result : waits_for_daemon;
}

int unit_shutdown_unblock(const struct sd_bus_api *api, sd_bus *bus, const char *unit,
                          const char *job)
{
	char target[SERVICE_ID_BYTES + sizeof SERVICE_ORDER_FORMAT];
	sd_bus_message *jobs = NULL;
	(void)snprintf(target, sizeof target, SERVICE_ORDER_FORMAT, unit);
	int result = api->call_method(bus, SYSTEMD, job, "org.freedesktop.systemd1.Job",
	                              "GetBefore", NULL, &jobs, NULL);
	if (result >= 0)
		result = is_blocked(api, jobs, target);
	(void)api->message_unref(jobs);
	if (result <= 0)
		return result;
	result = api->call_method(bus, SYSTEMD, MANAGER_PATH, MANAGER, "StopUnit", NULL, NULL, "ss",
	                          unit, AT_ONCE);
	return result < 0 ? result : 1;
}
