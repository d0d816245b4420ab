/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The status document, one function for each of its objects. Times are milliseconds unless the name
 * says otherwise; what is not known is null, never left out.
 */
#include "daemon/observe/status/status.h"

#include <stdio.h>

#include "config/print.h"
#include "daemon/base/json.h"
#include "daemon/base/version.h"
#include "daemon/observe/status/sections.h"

/*
 * The histogram is sparse: pairs of an upper limit in milliseconds and a count.
 */

static void add_classes(cJSON *to, const struct margin *margin)
{
	cJSON *classes = cJSON_AddArrayToObject(to, "classes");

	for (unsigned i = 0; i < MARGIN_CLASSES; i++) {
		cJSON *class;

		if (margin->classes[i] == 0)
			continue;
		class = cJSON_CreateArray();
		(void)cJSON_AddItemToArray(class,
		                           cJSON_CreateNumber((double)margin_limit(i).ns / 1e6));
		(void)cJSON_AddItemToArray(class, cJSON_CreateNumber(margin->classes[i]));
		(void)cJSON_AddItemToArray(classes, class);
	}
}

void status_timing(cJSON *json, const struct timing *timing, const struct margin *margin)
{
	cJSON *to = cJSON_AddObjectToObject(json, "timing");
	cJSON *renewals;

	json_ms(to, "heartbeat_ms", timing->heartbeat);
	json_ms(to, "lease_ms", timing->lease);
	json_ms(to, "release_ms", timing->release);
	json_ms(to, "promise_ms", timing_promise(*timing));
	renewals = cJSON_AddObjectToObject(to, "renewals");
	json_number(renewals, "count", margin->count);
	add_classes(renewals, margin);
}

/* --- members */

static void add_path(cJSON *list, const struct status_sources *from, uint8_t member, uint8_t path,
                     const struct path_view *view)
{
	const struct config *config = from->config;
	const struct net_errors errors = net_path_errors(from->net, member, path);
	char here[ADDRESS_TEXT_BYTES], there[ADDRESS_TEXT_BYTES];
	cJSON *json = cJSON_CreateObject();

	(void)cJSON_AddItemToArray(list, json);
	address_format(&config->members[config->setup.self].addresses[path], here);
	address_format(&config->members[member].addresses[path], there);
	(void)cJSON_AddStringToObject(json, "here", here);
	(void)cJSON_AddStringToObject(json, "there", there);
	(void)cJSON_AddBoolToObject(json, "heard", view->heard);
	if (view->heard)
		json_ms(json, "age_ms", view->age);
	else
		(void)cJSON_AddNullToObject(json, "age_ms");
	if (view->has_rtt)
		json_number(json, "rtt_us", (uint64_t)(view->rtt.ns / 1000));
	else
		(void)cJSON_AddNullToObject(json, "rtt_us");
	json_number(json, "loss_in_percent", view->loss_in);
	json_number(json, "loss_out_percent", view->loss_out);
	json_number(json, "send_errors", errors.count);
	json_text(json, "send_error", errors.last, true);
}

static const char *member_state(const struct peer_view *view, bool is_self, bool is_passive)
{
	if (is_self)
		return "self";
	if (view->fresh)
		return "up";
	if (view->heard && !is_passive)
		return "one-way";
	return view->ever ? "silent" : "never-heard";
}

static void warn_of_member(const struct status_verdict *verdict, const char *name,
                           const struct peer_view *view)
{
	const struct {
		bool holds;
		cJSON *list;
		const char *text;
	} rows[] = {
	    {!view->heard && !view->leaving && view->ever, verdict->causes, " is unreachable"},
	    {!view->heard && !view->leaving && !view->ever, verdict->causes,
	     " was never heard: is its daemon running, and the UDP port open between the two?"},
	    {view->leaving, verdict->causes, view->heard ? " is shutting down" : " was shut down"},
	    {view->heard && !view->fresh && !view->leaving, verdict->causes,
	     " is heard but does not hear this member"},
	    {view->voters_differ, verdict->causes,
	     " has a different voter set: its votes do not count"},
	    {view->config_differs, verdict->warnings, " has a different configuration"},
	    {view->disbelieved, verdict->warnings,
	     " sends implausible reports and its key may be compromised: see the log"},
	    {view->crowds, verdict->warnings,
	     " claims too many roles that no other member has: reload the others"},
	    {view->paused, verdict->causes, " is paused"},
	};
	char sentence[SENTENCE_BYTES];

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		if (!rows[i].holds)
			continue;
		(void)snprintf(sentence, sizeof sentence, "%s%s", name, rows[i].text);
		json_sentence(rows[i].list, sentence);
	}
}

static void add_quarantine(cJSON *to, cJSON *causes, const char *name, struct span left)
{
	char sentence[SENTENCE_BYTES], span[SPAN_TEXT_BYTES];

	json_ms(to, "quarantine_ms", left);
	if (left.ns == 0)
		return;
	span_text(span_ms((left.ns / SECOND_NS + 1) * 1000), span);
	(void)snprintf(sentence, sizeof sentence,
	               "%s keeps dropping out: in quarantine for another %s; `failoverd clear ROLE "
	               "%s` once the cause is fixed",
	               name, span, name);
	json_sentence(causes, sentence);
}

static void add_member(cJSON *list, const struct status_verdict *verdict,
                       const struct status_sources *from, uint8_t member, struct instant now)
{
	const struct setup *setup = &from->config->setup;
	const bool is_self = member == setup->self;
	const bool is_passive = setup->members[member].is_passive;
	struct peer_view view;
	cJSON *json = cJSON_CreateObject();
	cJSON *paths;

	member_view_peer(from->member, member, now, &view);
	(void)cJSON_AddItemToArray(list, json);
	(void)cJSON_AddStringToObject(json, "name", setup->members[member].name);
	(void)cJSON_AddStringToObject(json, "kind",
	                              setup->members[member].is_node ? "node" : "witness");
	(void)cJSON_AddBoolToObject(
	    json, "votes", voters_contain(&from->member->voters, setup->members[member].id));
	(void)cJSON_AddBoolToObject(json, "votes_in_file", setup->members[member].votes);
	(void)cJSON_AddStringToObject(json, "state", member_state(&view, is_self, is_passive));
	if (view.ever && !is_self)
		json_ms(json, "age_ms", view.age);
	else
		(void)cJSON_AddNullToObject(json, "age_ms");
	json_number(json, "incarnation", view.incarnation);
	(void)cJSON_AddBoolToObject(json, "paused", view.paused);
	(void)cJSON_AddBoolToObject(json, "relearning", view.relearning);
	(void)cJSON_AddBoolToObject(json, "abstaining", view.abstaining);
	(void)cJSON_AddBoolToObject(json, "disk_fails", view.disk_fails);
	(void)cJSON_AddBoolToObject(json, "witness_refuses", view.witness_refuses);
	(void)cJSON_AddBoolToObject(json, "leaving", view.leaving);
	(void)cJSON_AddBoolToObject(json, "disarmed", view.disarmed);
	(void)cJSON_AddBoolToObject(json, "voters_differ", view.voters_differ);
	(void)cJSON_AddBoolToObject(json, "config_differs", view.config_differs);
	(void)cJSON_AddBoolToObject(json, "disbelieved", view.disbelieved);
	(void)cJSON_AddBoolToObject(json, "too_many_roles", view.crowds);
	add_quarantine(json, verdict->causes, setup->members[member].name, view.quarantine);
	status_member_host(json, from, member, now);
	paths = cJSON_AddArrayToObject(json, "paths");
	for (uint8_t i = 0; i < view.path_count; i++)
		add_path(paths, from, member, i, &view.paths[i]);
	json_refused(json, from->admission->refused[member]);
	status_fence(json, verdict->warnings, from, member, now);
	status_witness(json, verdict->causes, from, member, now);
	if (!is_passive)
		warn_of_member(verdict, setup->members[member].name, &view);
	status_strays(json, verdict, from, member, now);
}

/* A network that went dead while others carry on: once for all, or for each member on it. */
static void warn_of_path(cJSON *warnings, const struct status_sources *from, uint8_t path,
                         struct instant now)
{
	const struct setup *setup = &from->config->setup;
	bool silent[MEMBERS_MAX] = {false};
	unsigned with = 0, dead = 0;
	char sentence[SENTENCE_BYTES];

	for (uint8_t i = 0; i < setup->member_count; i++) {
		struct peer_view view;

		member_view_peer(from->member, i, now, &view);
		if (!view.heard || path >= view.path_count || view.path_count < 2)
			continue;
		silent[i] = !view.paths[path].heard;
		with++;
		dead += silent[i];
	}
	if (dead > 1 && dead == with) {
		(void)snprintf(sentence, sizeof sentence,
		               "network %u is silent: no member heard on it", path + 1u);
		json_sentence(warnings, sentence);
		return;
	}
	for (uint8_t i = 0; i < setup->member_count; i++) {
		if (!silent[i])
			continue;
		(void)snprintf(sentence, sizeof sentence, "network %u to %s is silent", path + 1u,
		               setup->members[i].name);
		json_sentence(warnings, sentence);
	}
}

/* After the roles. This member has the error of its own disk; see status_host. */
static void warn_of_faults(const struct status_verdict *verdict, const struct status_sources *from,
                           struct instant now)
{
	const struct setup *setup = &from->config->setup;
	const uint8_t witness = setup_passive(setup);
	char sentence[SENTENCE_BYTES];

	for (uint8_t i = 0; i < setup->member_count; i++) {
		const char *name = setup->members[i].name;
		struct peer_view view;

		member_view_peer(from->member, i, now, &view);
		if (view.disk_fails && i != setup->self) {
			(void)snprintf(
			    sentence, sizeof sentence,
			    "%s cannot write its state to disk: see `failoverd status` there",
			    name);
			json_sentence(status_verdict_faults(verdict), sentence);
		}
		if (view.lacks_guard) {
			(void)snprintf(sentence, sizeof sentence,
			               "the daemon on %s has no guard: see its log", name);
			json_sentence(verdict->risks, sentence);
		}
		if (view.witness_refuses && witness != NO_MEMBER) {
			(void)snprintf(sentence, sizeof sentence,
			               "%s cannot write to %s, so it cannot get its vote", name,
			               setup->members[witness].name);
			json_sentence(status_verdict_faults(verdict), sentence);
		}
	}
}

/* --- the whole */

static void judge_quorum(const struct status_verdict *verdict, const struct setup *setup,
                         const struct member_view *view)
{
	const bool is_last = view->quorum && view->voters_heard == view->votes_needed;
	char sentence[SENTENCE_BYTES];

	if (is_last && view->voters_heard < view->voters_total) {
		(void)snprintf(sentence, sizeof sentence,
		               "losing one more voter loses quorum: %u of %u reachable, %u needed",
		               view->voters_heard, view->voters_total, view->votes_needed);
		json_sentence(verdict->outages, sentence);
	} else if (is_last && view->file_voters_differ && view->voters_total == 1) {
		json_sentence(verdict->outages, "losing the only voter loses quorum");
	} else if (is_last && view->file_voters_differ) {
		(void)snprintf(sentence, sizeof sentence,
		               "losing one voter loses quorum: all %u are needed until the voters "
		               "of the configuration count",
		               view->votes_needed);
		json_sentence(verdict->outages, sentence);
	} else if (is_last && view->voters_total == 2 && !setup->is_pair) {
		json_sentence(verdict->outages, "losing either voter loses quorum: add a witness");
	}
	if (view->quorum)
		return;
	(void)snprintf(sentence, sizeof sentence, "no quorum: %u of %u voters reachable, %u needed",
	               view->voters_heard, view->voters_total, view->votes_needed);
	json_sentence(verdict->consequences, sentence);
}

static void add_disarmed(cJSON *to, const struct status_verdict *verdict, const struct setup *setup,
                         const struct member_view *view)
{
	const bool known = view->disarmed_by != NO_MEMBER;
	char sentence[SENTENCE_BYTES], left[SPAN_TEXT_BYTES];
	cJSON *json;

	if (view->disarmed_for.ns == 0) {
		(void)cJSON_AddNullToObject(to, "disarmed");
		return;
	}
	json = cJSON_AddObjectToObject(to, "disarmed");
	json_ms(json, "left_ms", view->disarmed_for);
	json_text(json, "by", known ? setup->members[view->disarmed_by].name : "", known);
	json_text(json, "note", view->disarmed_note, true);
	(void)cJSON_AddBoolToObject(json, "hold", view->disarm_holds);
	span_text(span_ms((view->disarmed_for.ns / SECOND_NS + 1) * 1000), left);
	(void)snprintf(sentence, sizeof sentence, "disarmed for another %s: no failover%s%s", left,
	               view->disarmed_note[0] != '\0' ? ": " : "", view->disarmed_note);
	json_sentence(verdict->outages, sentence);
}

static void add_self(cJSON *json, const struct status_verdict *verdict,
                     const struct status_sources *from, struct instant now)
{
	struct member_view view;
	cJSON *quorum;

	member_view(from->member, now, &view);
	json_number(json, "incarnation", view.incarnation);
	quorum = cJSON_AddObjectToObject(json, "quorum");
	(void)cJSON_AddBoolToObject(quorum, "seen", view.quorum);
	json_number(quorum, "voters_heard", view.voters_heard);
	json_number(quorum, "voters_total", view.voters_total);
	json_number(quorum, "votes_needed", view.votes_needed);
	(void)cJSON_AddBoolToObject(json, "relearning", view.relearning);
	(void)cJSON_AddBoolToObject(json, "abstaining", view.abstaining);
	json_ms(json, "abstains_ms", view.abstains_for);
	(void)cJSON_AddBoolToObject(json, "paused", view.paused);
	(void)cJSON_AddBoolToObject(json, "file_voters_differ", view.file_voters_differ);
	status_timing(json, &from->config->setup.timing, view.margin);
	add_disarmed(json, verdict, &from->config->setup, &view);
	judge_quorum(verdict, &from->config->setup, &view);
	if (view.relearning)
		json_sentence(verdict->warnings,
		              "this member has no state, as at a first start: it votes once it has "
		              "heard enough of the others");
	status_voters(json, verdict, from->member, now);
}

cJSON *status_json(const struct status_sources *from, struct instant now)
{
	const struct setup *setup = &from->config->setup;
	cJSON *json = cJSON_CreateObject();
	struct status_verdict verdict;
	cJSON *list;

	json_number(json, "schema", STATUS_SCHEMA);
	(void)cJSON_AddStringToObject(json, "version", failoverd_version);
	(void)cJSON_AddStringToObject(json, "cluster", from->config->cluster);
	(void)cJSON_AddStringToObject(json, "self", setup->members[setup->self].name);
	json_ms(json, "uptime_ms", instant_since(now, from->started));
	(void)cJSON_AddBoolToObject(json, "starting", member_is_starting(from->member, now));
	json_ms(json, "clock_ms", instant_since(now, (struct instant){0}));
	verdict = status_verdict_open(json);
	add_self(json, &verdict, from, now);
	list = cJSON_AddArrayToObject(json, "members");
	for (uint8_t i = 0; i < setup->member_count; i++)
		add_member(list, &verdict, from, i, now);
	for (uint8_t path = 0; path < PATHS_MAX; path++)
		warn_of_path(verdict.warnings, from, path, now);
	status_roles(json, &verdict, from, now);
	warn_of_faults(&verdict, from, now);
	status_resources(json, verdict.warnings, from, now);
	status_matches(json, &verdict, from, now);
	status_host(json, &verdict, from, now);
	status_journal(json, from->journal);
	status_verdict_close(&verdict, json);
	return json;
}
