/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Every heartbeat says whether its sender has a stray; the names follow where a page has room.
 */
#include "daemon/control/status_strays.h"

#include <stdio.h>

#include "config/print.h"
#include "daemon/base/json.h"

enum { SENTENCE_BYTES = STRAY_TEXT_BYTES + NAME_BYTES + 8 };

static void add_stray(cJSON *to, const char *resource, const char *node, bool runs,
                      const char *detail)
{
	char text[STRAY_TEXT_BYTES], sentence[SENTENCE_BYTES];

	if (!runs && detail[0] == '\0')
		return;
	stray_text(text, node, runs, detail);
	(void)snprintf(sentence, sizeof sentence, "%s: %s", resource, text);
	json_sentence(to, sentence);
}

static void add_address(cJSON *problems, const struct config_resource *resource,
                        const struct network_place *place)
{
	char address[ADDRESS_TEXT_BYTES], sentence[SENTENCE_BYTES];

	address_format(&resource->address, address);
	(void)snprintf(sentence, sizeof sentence,
	               "%s: %s is on interface %s of this host, which does not own its "
	               "role%s%s: remove it there",
	               resource->name, address, place->interface,
	               place->swallowed[0] != '\0' ? " and so reaches no other host in " : "",
	               place->swallowed);
	json_sentence(problems, sentence);
}

static void add_name(cJSON *names, const struct config_resource *resource)
{
	(void)cJSON_AddItemToArray(names, cJSON_CreateString(resource->name));
}

static void add_own(cJSON *names, const struct status_verdict *verdict,
                    const struct status_sources *from, struct instant now)
{
	const struct config *config = from->config;
	cJSON *problems = verdict->problems, *warnings = verdict->warnings;

	for (uint8_t i = 0; i < config->resource_count; i++) {
		const struct stray *stray = strays_get(from->strays, i, now);
		const bool runs = stray != NULL && stray->state == RESOURCE_STRAY;

		if (runs)
			add_name(names, &config->resources[i]);
		if (strays_find(from->strays, i) != NULL)
			add_address(problems, &config->resources[i], strays_find(from->strays, i));
		else if (stray != NULL)
			add_stray(runs ? problems : warnings, config->resources[i].name,
			          config->setup.members[config->setup.self].name, runs,
			          stray->detail);
	}
}

/* Nothing stops or reports it once the daemon there is gone. */
static void warn_of_unheard(cJSON *risks, const char *node)
{
	char sentence[SENTENCE_BYTES];

	(void)snprintf(sentence, sizeof sentence,
	               "%s ran a resource of a role that it did not own when it was last heard: "
	               "stop it there, or start the daemon again",
	               node);
	json_sentence(risks, sentence);
}

void status_strays(cJSON *to, const struct status_verdict *verdict,
                   const struct status_sources *from, uint8_t member, struct instant now)
{
	const char *node = from->config->setup.members[member].name;
	cJSON *names = cJSON_AddArrayToObject(to, "strays");
	char sentence[SENTENCE_BYTES];
	struct peer_view view;
	bool is_named = false;

	if (member == from->config->setup.self) {
		add_own(names, verdict, from, now);
		return;
	}
	member_view_peer(from->member, member, now, &view);
	for (uint8_t i = 0; view.heard && i < STRAYS_HEARD_MAX; i++) {
		const struct resource_heard *heard =
		    resource_news_stray(from->resource_news, member, i, now);
		const bool runs = heard != NULL && heard->report.state == RESOURCE_STRAY;

		if (heard == NULL || (runs && !view.stray))
			continue;
		const struct config_resource *resource = &from->config->resources[heard->resource];

		add_stray(runs ? verdict->problems : verdict->warnings, resource->name, node, runs,
		          heard->report.detail);
		if (runs)
			add_name(names, resource);
		is_named = is_named || runs;
	}
	if (!view.heard && view.stray)
		warn_of_unheard(verdict->risks, node);
	if (!view.heard || !view.stray || is_named)
		return;
	(void)snprintf(sentence, sizeof sentence,
	               "%s runs a resource of a role that it does not own: see status there", node);
	json_sentence(verdict->problems, sentence);
}
