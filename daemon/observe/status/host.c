/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One function for each of its objects.
 */
#include <stdio.h>

#include "config/print.h"
#include "config/schema.h"
#include "daemon/base/json.h"
#include "daemon/observe/journal/dates.h"
#include "daemon/observe/journal/journal.h"
#include "daemon/observe/status/sections.h"
#include "daemon/observe/status/status.h"

/*
 * One entry for each match of the configuration, with what each node of its role said.
 */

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

/*
 * From memory: the files are for `failoverd history`.
 */

/* The clock of this host may have been set since. */
static void find_dates(struct dates *dates, const struct journal *journal)
{
	unsigned count = 0;

	while (journal_recent(journal, count) != NULL)
		count++;
	while (count > 0)
		dates_look(dates, journal_recent(journal, --count));
	dates_look_now(dates);
}

void status_journal(cJSON *json, const struct journal *journal)
{
	cJSON *list = cJSON_AddArrayToObject(json, "journal");
	const struct journal_entry *entry;
	struct dates dates = {0};

	find_dates(&dates, journal);
	for (unsigned back = 0; (entry = journal_recent(journal, back)) != NULL; back++) {
		cJSON *line = cJSON_CreateObject();

		json_number(line, "sequence", (uint64_t)entry->sequence);
		json_number(line, "unix_ms", (uint64_t)dates_find(&dates, entry));
		json_text(line, "role", entry->role, true);
		json_text(line, "text", entry->text, true);
		(void)cJSON_AddItemToArray(list, line);
	}
}

enum {
	CONFLICT_WARNS_MS = 10 * 60 * 1000,
};

static void add_guard(cJSON *json, const struct status_sources *from)
{
	const struct shared_memory *memory = from->self_fencing->memory;
	cJSON *guard = cJSON_AddObjectToObject(json, "guard");

	json_number(json, "pid", (uint64_t)uv_os_getpid());
	(void)cJSON_AddBoolToObject(guard, "watches", guard_link_holds(from->guard_link));
	if (memory == NULL) {
		(void)cJSON_AddNullToObject(guard, "pid");
		(void)cJSON_AddNullToObject(guard, "worker_starts");
	} else {
		json_number(guard, "pid", (uint64_t)atomic_load(&memory->guard_pid));
		json_number(guard, "worker_starts", atomic_load(&memory->worker_starts));
	}
}

/* This member withholds votes that it cannot store, so a failover may lack its vote. */
static void add_store(cJSON *json, cJSON *risks, const struct status_sources *from)
{
	const char *trouble = store_trouble(from->store);

	json_text(json, "state_error", trouble != NULL ? trouble : "", trouble != NULL);
	if (trouble != NULL)
		json_sentence(risks, trouble);
}

static void add_watchdog(cJSON *json, const struct status_sources *from, struct instant now)
{
	const struct watchdog_feeder *feeder = &from->self_fencing->watchdog.feeder;
	const struct watchdog *policy = &feeder->policy;
	const bool armed = policy->armed.ns > 0;
	cJSON *watchdog = cJSON_AddObjectToObject(json, "watchdog");

	(void)cJSON_AddStringToObject(watchdog, "use", use_word(from->config->watchdog));
	json_text(watchdog, "device", feeder->device.path, feeder->in_use);
	json_text(watchdog, "identity", feeder->facts.identity, feeder->proven);
	(void)cJSON_AddBoolToObject(watchdog, "armed", armed);
	if (feeder->in_use)
		json_ms(watchdog, "timeout_ms", policy->timeout);
	else
		(void)cJSON_AddNullToObject(watchdog, "timeout_ms");
	if (armed)
		json_ms(watchdog, "fed_ms", instant_since(now, policy->fed));
	else
		(void)cJSON_AddNullToObject(watchdog, "fed_ms");
	json_text(watchdog, "error", feeder->trouble, true);
}

static void add_senses(cJSON *json, const struct status_sources *from, struct instant now)
{
	const struct reannounce *reannounce = from->reannounce;
	cJSON *pauses = cJSON_AddObjectToObject(json, "pauses");

	json_number(pauses, "count", reannounce->pauses);
	json_ms(pauses, "last_ms", reannounce->last_pause);
	json_ms(pauses, "longest_ms", reannounce->longest_pause);
	if (reannounce->pauses > 0)
		json_ms(pauses, "ago_ms", instant_since(now, reannounce->paused_at));
	else
		(void)cJSON_AddNullToObject(pauses, "ago_ms");
	json_number(json, "announced_again", reannounce->announced);
}

static void warn_of_conflicts(cJSON *warnings, const struct status_sources *from,
                              struct instant now)
{
	const struct config *config = from->config;

	for (uint8_t i = 0; i < config->resource_count; i++) {
		char station[STATION_TEXT_BYTES], sentence[SENTENCE_BYTES];
		struct resource_view view;

		runner_view(from->runner, i, &view);
		if (view.conflict.signs == 0 ||
		    instant_since(now, view.conflict.heard_at).ns > span_ms(CONFLICT_WARNS_MS).ns)
			continue;
		station_format(view.conflict.station, station);
		(void)snprintf(sentence, sizeof sentence,
		               "%s: station %s claims the address (seen %u times)",
		               config->resources[i].name, station, (unsigned)view.conflict.signs);
		json_sentence(warnings, sentence);
	}
}

static void warn_of_use(cJSON *warnings, const struct status_sources *from)
{
	for (uint8_t i = 0; i < from->config->resource_count; i++) {
		char use[ADDRESS_USE_TEXT_BYTES], sentence[SENTENCE_BYTES];

		if (!address_use_find(from->address_use, i, use))
			continue;
		(void)snprintf(sentence, sizeof sentence, "%s: %s while its role has no owner",
		               from->config->resources[i].name, use);
		json_sentence(warnings, sentence);
	}
}

static void add_escalation(cJSON *json, cJSON *warnings, const struct status_sources *from)
{
	const struct reboot_reason *last = &from->self_fencing->escalator.last;
	cJSON *escalation = cJSON_AddObjectToObject(json, "escalation");
	char sentence[LASTWORDS_TEXT_BYTES + 96];

	(void)cJSON_AddStringToObject(escalation, "means", escalate_word(from->config->escalate));
	json_text(escalation, "last_at", last->date, last->known);
	json_text(escalation, "last_why", last->text, last->known);
	if (!last->fresh)
		return;
	(void)snprintf(sentence, sizeof sentence, "failoverd rebooted this host at %s: %s",
	               last->date, last->text);
	json_sentence(warnings, sentence);
}

static void warn_of_notices(const struct status_verdict *verdict, const struct status_sources *from)
{
	const struct notifier_backlog backlog = notifier_backlog(from->notifier);
	char sentence[SENTENCE_BYTES];

	if (backlog.why[0] != '\0' || backlog.is_half_full) {
		(void)snprintf(sentence, sizeof sentence,
		               "notifications: %u wait, because the command %s", backlog.count,
		               backlog.why[0] != '\0' ? backlog.why : "does not keep up");
		json_sentence(backlog.is_half_full ? verdict->problems : verdict->warnings,
		              sentence);
	}
	if (backlog.lost > 0) {
		(void)snprintf(sentence, sizeof sentence,
		               "notifications: the queue was full; events dropped: %u",
		               backlog.lost);
		json_sentence(verdict->problems, sentence);
	}
}

static void add_findings(const struct status_verdict *verdict, const struct self_check_list *found)
{
	char sentence[SELF_CHECK_TEXT_BYTES + 8];

	for (unsigned i = 0; i < found->count; i++) {
		if (!found->items[i].is_of_resource)
			continue;
		(void)snprintf(sentence, sizeof sentence, "check: %s", found->items[i].text);
		json_sentence(found->items[i].is_lack ? verdict->risks : verdict->warnings,
		              sentence);
	}
}

void status_host(cJSON *json, const struct status_verdict *verdict,
                 const struct status_sources *from, struct instant now)
{
	cJSON *warnings = verdict->warnings;
	cJSON *strangers = cJSON_AddObjectToObject(json, "strangers");

	json_refused(strangers, from->admission->refused_strangers);
	add_store(json, status_verdict_faults(verdict), from);
	json_number(json, "log_lines_lost", log_dropped(from->log));
	add_guard(json, from);
	add_senses(json, from, now);
	warn_of_conflicts(warnings, from, now);
	warn_of_use(warnings, from);
	add_watchdog(json, from, now);
	add_escalation(json, warnings, from);
	warn_of_notices(verdict, from);
	add_findings(verdict, &from->self_check->told);
}
