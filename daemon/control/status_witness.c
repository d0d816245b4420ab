/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One object: how the store answers here, and what is wrong with it.
 */
#include "daemon/control/status_witness.h"

#include <stdio.h>

#include "config/schema.h"
#include "config/witness.h"
#include "daemon/base/json.h"
#include "daemon/control/names.h"
#include "daemon/control/status_sources.h"
#include "daemon/witness/verified.h"

enum { SENTENCE_BYTES = NAME_BYTES + WITNESS_WHY_BYTES + 32 };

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
