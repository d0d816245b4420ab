/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The owner's report of a role says whether it is in maintenance, and the reports of its resources
 * carry the notes. The owner itself shows a note at full length.
 */
#include "daemon/control/status_maintenance.h"

#include <stdio.h>

#include "config/plain.h"
#include "config/print.h"
#include "daemon/base/json.h"
#include "daemon/control/status_resource.h"
#include "daemon/control/status_sources.h"

enum { SENTENCE_BYTES = 512, SECOND_NS = 1000000000 };

static void warn(cJSON *risks, const char *name, struct span left, const char *note)
{
	char sentence[SENTENCE_BYTES], span[SPAN_TEXT_BYTES];

	span_text(span_ms((left.ns + SECOND_NS - 1) / SECOND_NS * 1000), span);
	(void)snprintf(sentence, sizeof sentence,
	               "%s is in maintenance for another %s: failures have no consequences%s%s",
	               name, span, note[0] != '\0' ? ": " : "", note);
	plain_make(sentence); /* a note from the wire may end within a character */
	json_sentence(risks, sentence);
}

static void warn_of_resources(cJSON *risks, const struct status_sources *from,
                              const struct role_view *view, struct instant now)
{
	const struct config_role *role = &from->config->roles[view->setup_role];
	const bool is_here = view->owner == from->config->setup.self;

	for (uint8_t i = 0; i < role->resource_count; i++) {
		struct resource_heard seen;

		if (status_look_at(from, role->resources[i], view->owner, now, &seen) &&
		    seen.report.maintenance_s != 0)
			warn(risks, from->config->resources[role->resources[i]].name,
			     span_ms(seen.report.maintenance_s * INT64_C(1000)),
			     is_here ? runner_maintenance(from->runner, view->setup_role, i)->note
			             : seen.report.note);
	}
}

static const char *note_of_role(const struct status_sources *from, const struct role_view *view,
                                struct instant now)
{
	const struct config_role *role = &from->config->roles[view->setup_role];

	if (view->owner == from->config->setup.self)
		return runner_maintenance(from->runner, view->setup_role, MAINTENANCE_ROLE)->note;
	for (uint8_t i = 0; i < role->resource_count; i++) {
		const struct resource_heard *heard =
		    resource_news_find(from->resource_news, role->resources[i], view->owner, now);

		if (heard != NULL && heard->report.maintenance_s == 0)
			return heard->report.note;
	}
	return "";
}

/* Outside maintenance, its own or that of a follower, such a role would not count as up. */
static void report_failures(cJSON *problems, const struct status_sources *from,
                            const struct role_view *view, struct instant now)
{
	const struct config *config = from->config;
	const uint8_t r = view->setup_role;
	char sentence[SENTENCE_BYTES];

	for (uint8_t i = 0; i < config->roles[r].resource_count; i++) {
		const uint8_t resource = config->roles[r].resources[i];
		struct resource_heard seen;

		if (!config_is_critical(config, r, i) ||
		    !status_look_at(from, resource, view->owner, now, &seen) ||
		    seen.report.state != RESOURCE_FAILED)
			continue;
		(void)snprintf(sentence, sizeof sentence,
		               "%s stays on %s during maintenance, although %s has failed",
		               config->setup.roles[r].name, config->setup.members[view->owner].name,
		               config->resources[resource].name);
		json_sentence(problems, sentence);
	}
}

void status_maintenance(cJSON *to, cJSON *risks, cJSON *problems, const struct status_sources *from,
                        const struct role_view *view, struct instant now)
{
	const struct setup *setup = &from->config->setup;

	if (view->maintenance_left.ns > 0)
		json_ms(to, "maintenance_ms", view->maintenance_left);
	else
		(void)cJSON_AddNullToObject(to, "maintenance_ms");
	if (view->setup_role >= setup->role_count)
		return;
	if (view->maintenance_left.ns > 0)
		warn(risks, setup->roles[view->setup_role].name, view->maintenance_left,
		     note_of_role(from, view, now));
	if (view->in_maintenance)
		warn_of_resources(risks, from, view, now);
	if (view->defers_failure)
		report_failures(problems, from, view, now);
}
