/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Passes the reports of a kind to the resource's listener.
 */
#include "daemon/resource/resource.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "config/everywhere.h"
#include "config/text.h"
#include "daemon/resource/callbacks.h"

static void date_failure(struct resource *resource, bool runs)
{
	if (runs)
		resource->failed_at = (struct instant){0};
	else if (resource->failed_at.ns == 0)
		resource->failed_at = platform_now();
}

void resource_observe(struct resource *resource, bool runs)
{
	date_failure(resource, runs);
	resource->listener->observed(resource);
}

struct instant resource_failed_at(const struct resource *resource)
{
	return resource->unproven_at.ns != 0 ? resource->unproven_at : resource->failed_at;
}

void resource_report(struct resource *resource, enum kind_report report)
{
	if (report == REPORT_UP)
		resource->detail[0] = '\0';
	if (report != REPORT_UP)
		resource->unmonitored[MONITOR_STATUS][0] = '\0';
	resource->manual_stop.since = (struct instant){0};
	date_failure(resource, report != REPORT_FAILED);
	resource->listener->report(resource, report);
}

void resource_report_problem(struct resource *resource, enum kind_report report, const char *format,
                             ...)
{
	va_list args;
	va_start(args, format);
	vsnprintf(resource->detail, sizeof resource->detail, format, args);
	va_end(args);
	resource_report(resource, report);
}

void resource_object(struct resource *resource, enum objector objector, const char *why)
{
	struct objection *all = resource->objections;
	all[objector].holds = why != nullptr;
	(void)snprintf(all[objector].why, DETAIL_BYTES, "%s", why != nullptr ? why : "");
	const struct objection *first =
	    &all[all[OBJECTOR_KIND].holds ? OBJECTOR_KIND : OBJECTOR_PROBES];
	if (resource->is_fit != first->holds && strcmp(resource->unfit_why, first->why) == 0)
		return;
	resource->is_fit = !first->holds;
	memcpy(resource->unfit_why, first->why, DETAIL_BYTES);
	resource->listener->fitness(resource);
}

void resource_set_fit(struct resource *resource, bool is_fit, const char *why)
{
	resource_object(resource, OBJECTOR_KIND, is_fit ? nullptr : why);
}

void resource_set_unmonitored(struct resource *resource, enum resource_monitor monitor,
                              const char *why)
{
	char *known = resource->unmonitored[monitor];
	if (why[0] != '\0' && known[0] == '\0' && resource->context->log != NULL)
		log_write(resource->context->log, LEVEL_WARNING, "resource %s is not monitored: %s",
		          resource->config->name, why);
	(void)snprintf(known, DETAIL_BYTES, "%s", why);
	plain_make(known); /* Clean up a UTF-8 character that the truncation may have split. */
}

struct action_times resource_times(const struct resource *resource)
{
	struct action_times times = times_of(resource->config, resource->advised);
	times.start = span_plus(times.start, resource->start_extension);
	return times;
}

uint8_t resource_role(const struct resource *resource)
{
	return resource->listener->role(resource);
}

bool resource_may_act(const struct resource *resource)
{
	return resource->listener->may_act(resource);
}

void resource_has_processes(struct resource *resource, const struct gate_processes *processes)
{
	const struct runner_callbacks *hooks = resource->context->hooks;
	resource->is_gated =
	    hooks != NULL && hooks->silence != NULL && !everywhere_is_role(resource->role) &&
	    hooks->silence(hooks->context, resource->config->name,
	                   resource->recorded != NULL ? resource_role(resource) : ROLES_MAX,
	                   processes);
}
