/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A start that is cut short is begun again, and a long recovery never ends; a stop that is cut
 * short is a kill.
 */
#include "daemon/resource/service/check_times.h"

#include <stdio.h>

#include "config/hook.h"
#include "config/print.h"
#include "config/times.h"
#include "config/type.h"
#include "daemon/platform/service_manager.h"

enum { ROW_BYTES = NAME_BYTES + 16, TEXT_BYTES = SERVICE_ID_BYTES + 256 };

static const char OWN_UNIT[] = "failoverd.service";

static bool look(const char *unit, struct service_view *view)
{
	struct service_manager *manager = NULL;
	struct error error;
	const bool is_known = service_manager_open(&manager, unit, &error) == CODE_OK &&
	                      service_look(manager, view, &error) == CODE_OK &&
	                      view->state != SERVICE_ABSENT;
	service_manager_close(manager);
	return is_known;
}

static void write_timeout(struct span timeout, char text[SPAN_TEXT_BYTES])
{
	if (timeout.ns == SERVICE_TIMEOUT_MAX.ns)
		(void)snprintf(text, SPAN_TEXT_BYTES, "any time");
	else
		span_text(timeout, text);
}

/* `allowed` 0: it is not set. */
static void compare(struct check *check, const struct config_resource *config, const char *action,
                    struct span needed, const char *setting, struct span allowed,
                    const char *remedy)
{
	char row[ROW_BYTES], text[TEXT_BYTES], theirs[SPAN_TEXT_BYTES], ours[SPAN_TEXT_BYTES];
	if (allowed.ns == 0 || needed.ns <= allowed.ns)
		return;
	write_timeout(needed, theirs);
	write_timeout(allowed, ours);
	(void)snprintf(row, sizeof row, "%s time-outs", config->name);
	(void)snprintf(text, sizeof text, "%s may take %s to %s, but %s is %s: %s", config->unit,
	               theirs, action, setting, ours, remedy);
	check_warn(check, row, text);
}

void service_check_times(struct check *check, const struct config_resource *config)
{
	static const char remove_key[] = "remove it to use the unit's own";
	struct service_view unit, own;
	if (!look(config->unit, &unit))
		return;
	compare(check, config, "start", unit.start_timeout, "start_timeout", config->start_timeout,
	        remove_key);
	compare(check, config, "stop", unit.stop_timeout, "stop_timeout", config->stop_timeout,
	        remove_key);
	if (look(OWN_UNIT, &own))
		compare(check, config, "stop",
		        config->stop_timeout.ns > 0 ? config->stop_timeout : unit.stop_timeout,
		        "TimeoutStopSec of failoverd.service", own.stop_timeout,
		        "raise it with systemctl edit failoverd, or a shutdown may kill the unit");
}

/* 0 for what stops at once. */
static struct span stop_time_of(const struct config_resource *config)
{
	struct service_view unit;
	if (type_is_address(config) || type_at(config->type)->is_in_background ||
	    config->type == RESOURCE_FOLLOW)
		return (struct span){0};
	if (config->unit[0] != '\0' && config->stop_timeout.ns == 0 && look(config->unit, &unit))
		return unit.stop_timeout;
	return times_of(config, NULL).stop;
}

void service_check_role_times(struct check *check, uint8_t role)
{
	const struct config *config = check->config;
	char row[ROW_BYTES], text[TEXT_BYTES], theirs[SPAN_TEXT_BYTES], ours[SPAN_TEXT_BYTES];
	struct span sum = hook_limit(config, role), longest_unit = {0};
	struct service_view own;
	if (!check->is_in_unit || !look(OWN_UNIT, &own))
		return;
	for (uint8_t i = 0; i < config->roles[role].resource_count; i++) {
		const struct config_resource *one =
		    &config->resources[config->roles[role].resources[i]];
		const struct span time = stop_time_of(one);
		sum = span_plus(sum, time);
		if (sum.ns > SERVICE_TIMEOUT_MAX.ns)
			sum = SERVICE_TIMEOUT_MAX;
		if (one->unit[0] != '\0' && time.ns > longest_unit.ns)
			longest_unit = time;
	}
	/* A unit that accounts for all of it has a row already. */
	if (own.stop_timeout.ns == 0 || sum.ns <= own.stop_timeout.ns || sum.ns == longest_unit.ns)
		return;
	write_timeout(sum, theirs);
	write_timeout(own.stop_timeout, ours);
	(void)snprintf(row, sizeof row, "role %s", config->setup.roles[role].name);
	(void)snprintf(
	    text, sizeof text,
	    "its resources may take %s to stop, but TimeoutStopSec of %s is %s: raise it "
	    "with systemctl edit failoverd, or a shutdown may kill them",
	    theirs, OWN_UNIT, ours);
	check_warn(check, row, text);
}
