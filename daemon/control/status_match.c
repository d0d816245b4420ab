/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One entry for each match of the configuration, with what each node of its role said.
 */
#include "daemon/control/status_match.h"

#include <stdio.h>

#include "config/print.h"
#include "daemon/base/json.h"
#include "daemon/control/status_sources.h"

static const char *node_word(const struct match_verdict *verdict, uint8_t node)
{
	return (verdict->good >> node & 1) != 0         ? "good"
	       : (verdict->odd >> node & 1) != 0        ? "odd"
	       : (verdict->missing >> node & 1) != 0    ? "missing"
	       : (verdict->unreadable >> node & 1) != 0 ? "unreadable"
	                                                : "unknown";
}

static void add_nodes(cJSON *json, const struct status_sources *from, uint8_t match,
                      struct instant now)
{
	const struct setup *setup = &from->config->setup;
	const struct setup_role *role = &setup->roles[from->config->matches[match].role];
	const struct match_item *item = matcher_item(from->matcher, match);
	cJSON *nodes = cJSON_AddArrayToObject(json, "nodes");

	for (uint8_t i = 0; i < role->node_count; i++) {
		const struct match_report *report =
		    matcher_report(from->matcher, match, role->nodes[i], now);
		cJSON *node = cJSON_CreateObject();

		(void)cJSON_AddItemToArray(nodes, node);
		json_member(node, "member", setup, role->nodes[i]);
		(void)cJSON_AddStringToObject(node, "state", node_word(&item->verdict, i));
		if (report != NULL && report->days != MATCH_DAYS_NONE)
			json_number(node, "days_left", report->days);
		else
			(void)cJSON_AddNullToObject(node, "days_left");
	}
}

/* The earliest of its troubles; each is a sentence, too. */
static void add_troubles(cJSON *json, cJSON *risks, const struct match_item *item,
                         const struct status_sources *from, uint8_t match, struct instant now)
{
	struct instant since = now;
	bool is_any = false;

	for (unsigned t = 0; t < MATCH_TROUBLES; t++) {
		char sentence[MATCH_SENTENCE_BYTES], span[SPAN_TEXT_BYTES];
		char whole[MATCH_SENTENCE_BYTES + SPAN_TEXT_BYTES + sizeof ", for "];

		if (!matcher_sentence(from->matcher, match, (enum match_trouble)t, sentence))
			continue;
		const struct span lasts = instant_since(now, item->troubles[t].since);
		span_text(span_ms((lasts.ns / 1000000000 + 1) * 1000), span);
		(void)snprintf(whole, sizeof whole, "%s, for %s", sentence, span);
		json_sentence(risks, t == TROUBLE_ENDS ? sentence : whole);
		since = instant_earlier(since, item->troubles[t].since);
		is_any = true;
	}
	(void)cJSON_AddBoolToObject(json, "agrees", !is_any);
	if (is_any)
		json_ms(json, "since_ms", instant_since(now, since));
	else
		(void)cJSON_AddNullToObject(json, "since_ms");
}

static void add_hosts(const struct status_verdict *verdict, const struct status_sources *from,
                      struct instant now)
{
	char sentence[HOSTS_SENTENCE_BYTES];

	for (uint8_t i = 0; i < from->config->setup.member_count; i++) {
		if (hosts_clock_sentence(from->hosts, i, sentence))
			json_sentence(verdict->risks, sentence);
		if (hosts_apart_sentence(from->hosts, i, sentence))
			json_sentence(verdict->risks, sentence);
		else if (hosts_version_sentence(from->hosts, i, now, sentence))
			json_sentence(verdict->warnings, sentence);
	}
}

void status_matches(cJSON *json, const struct status_verdict *verdict,
                    const struct status_sources *from, struct instant now)
{
	const struct config *config = from->config;
	cJSON *list = cJSON_AddArrayToObject(json, "matches");

	for (uint8_t i = 0; i < config->match_count; i++) {
		cJSON *match = cJSON_CreateObject();

		(void)cJSON_AddItemToArray(list, match);
		(void)cJSON_AddStringToObject(match, "name", config->matches[i].name);
		(void)cJSON_AddStringToObject(match, "role",
		                              config->setup.roles[config->matches[i].role].name);
		add_troubles(match, verdict->risks, matcher_item(from->matcher, i), from, i, now);
		add_nodes(match, from, i, now);
	}
	add_hosts(verdict, from, now);
}

void status_member_host(cJSON *json, const struct status_sources *from, uint8_t member,
                        struct instant now)
{
	const struct host_heard *heard = hosts_find(from->hosts, member, now);

	json_text(json, "version", heard != NULL ? heard->report.version : "", heard != NULL);
	if (heard != NULL)
		(void)cJSON_AddNumberToObject(json, "clock_off_ms", (double)heard->off_ms);
	else
		(void)cJSON_AddNullToObject(json, "clock_off_ms");
}
