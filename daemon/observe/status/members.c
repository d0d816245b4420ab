/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Every heartbeat says whether its sender has a stray; the names follow where a page has room.
 */
#include <stdio.h>

#include "config/print.h"
#include "config/schema.h"
#include "config/witness.h"
#include "daemon/base/json.h"
#include "daemon/control/names.h"
#include "daemon/observe/status/sections.h"
#include "daemon/observe/status/status.h"
#include "daemon/witness/passive.h"
#include "proto/policy/readiness.h"

/*
 * One object for each member that this one can switch off.
 */

void status_fence(cJSON *member, cJSON *warnings, const struct status_sources *from, uint8_t index,
                  struct instant now)
{
	const struct setup_member *setup = &from->config->setup.members[index];
	const struct fencer_run *run = &from->fencer->runs[index];
	char sentence[SENTENCE_BYTES];
	cJSON *json, *last;

	if (setup->fence_limit.ns == 0 || index == from->config->setup.self) {
		(void)cJSON_AddNullToObject(member, "fencing");
		return;
	}
	json = cJSON_AddObjectToObject(member, "fencing");
	(void)cJSON_AddBoolToObject(json, "running", run->is_running);
	(void)cJSON_AddBoolToObject(json, "failing", readiness_cannot_fence(from->member, index));
	if (run->is_known) {
		last = cJSON_AddObjectToObject(json, "last");
		(void)cJSON_AddBoolToObject(last, "off", run->is_off);
		json_ms(last, "ago_ms", instant_since(now, run->ended));
		json_ms(last, "took_ms", run->took);
		json_text(last, "text", run->text, true);
	} else {
		(void)cJSON_AddNullToObject(json, "last");
	}
	if (!run->is_running)
		return;
	(void)snprintf(sentence, sizeof sentence, "%s is being fenced", setup->name);
	json_sentence(warnings, sentence);
}

/*
 * One object: how the store answers here, and what is wrong with it.
 */

static void add_times(cJSON *json, const struct passive_witness_view *view, struct instant now)
{
	if (view->has_answered) {
		json_ms(json, "answered_ms", instant_since(now, view->answered_at));
		json_ms(json, "took_ms", view->took);
		json_ms(json, "took_99_ms", view->took_99);
		return;
	}
	(void)cJSON_AddNullToObject(json, "answered_ms");
	(void)cJSON_AddNullToObject(json, "took_ms");
	(void)cJSON_AddNullToObject(json, "took_99_ms");
}

/* Here: the lease of another node is its own to tell. */
static void add_roles(cJSON *json, const struct status_sources *from)
{
	const struct setup *setup = &from->config->setup;
	const uint64_t needed = member_needs_witness(from->member);
	cJSON *roles = cJSON_AddArrayToObject(json, "needed_by");

	for (uint8_t r = 0; r < setup->role_count; r++)
		if ((needed >> r & 1) != 0)
			(void)cJSON_AddItemToArray(roles, cJSON_CreateString(setup->roles[r].name));
}

static void add_holders(cJSON *json, const struct status_sources *from, uint8_t index)
{
	const struct setup *setup = &from->config->setup;
	cJSON *holders = cJSON_AddObjectToObject(json, "holders");
	char spare[NAME_BYTES];

	for (uint8_t r = 0; r < setup->role_count; r++) {
		const uint64_t holder = member_witness_holder(from->member, index, r);

		if (holder != 0)
			(void)cJSON_AddStringToObject(holders, setup->roles[r].name,
			                              names_of_id(setup, holder, spare));
	}
}

void status_witness_no_vote(cJSON *list, const struct status_sources *from, struct instant now)
{
	const struct setup *setup = &from->config->setup;
	const uint8_t index = setup_passive(setup);
	struct passive_witness_view store;
	struct peer_view peer;
	struct error sentence;

	if (index == NO_MEMBER || from->witness == NULL)
		return;
	member_view_peer(from->member, index, now, &peer);
	passive_witness_view(from->witness, &store);
	if (!peer.abstaining)
		return;
	(void)error_set(
	    &sentence, CODE_OK,
	    "%s has no votes, or has lost them: it votes after a minute with a majority "
	    "of members that have their state; without them it takes `failoverd "
	    "force-quorum`%s",
	    setup->members[index].name,
	    store.is_refused ? ". Its newest file cannot be verified; " VERIFIED_REMEDY : "");
	json_sentence(list, sentence.text);
}

void status_witness(cJSON *member, cJSON *causes, const struct status_sources *from, uint8_t index,
                    struct instant now)
{
	const struct config_member *config = &from->config->members[index];
	const char *name = from->config->setup.members[index].name;
	char sentence[SENTENCE_BYTES];
	struct passive_witness_view view;
	cJSON *json;

	if (!from->config->setup.members[index].is_passive || from->witness == NULL) {
		(void)cJSON_AddNullToObject(member, "witness");
		return;
	}
	passive_witness_view(from->witness, &view);
	json = cJSON_AddObjectToObject(member, "witness");
	(void)cJSON_AddStringToObject(json, "type", witness_type_word(config->type));
	(void)cJSON_AddStringToObject(json, "path", witness_place(&config->store));
	(void)cJSON_AddStringToObject(json, "health", witness_health_word(view.health));
	json_text(json, "why", view.why, true);
	add_times(json, &view, now);
	add_roles(json, from);
	add_holders(json, from, index);
	status_witness_no_vote(causes, from, now);
	if (view.why[0] == '\0')
		return;
	(void)snprintf(sentence, sizeof sentence, "%s is %s: %s", name,
	               witness_health_word(view.health), view.why);
	json_sentence(causes, sentence);
}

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
