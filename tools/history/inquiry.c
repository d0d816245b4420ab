/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The journals are fetched once for all roles. Finding the outages is cheap and explaining one is
 * not, so only those that are listed are explained.
 */
#include "tools/history/inquiry.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/base/json.h"
#include "daemon/base/wall_clock.h"
#include "tools/client/gather.h"

/* The time limit for all members to answer. An unreachable member is not waited for. */
enum { LIMIT_MS = 10000 };
enum { OUTAGES_MAX = 200 };

/* --- the journals */

/* Gathers a document from the members. Returns NULL if no daemon answers, or if the daemon is not
 * the member whose journal files were read. */
static struct gathered *ask(const struct inquiry *inquiry, const char *document,
                            const char *members, struct error *error)
{
	const struct gather_question query = {"why", document, members, span_ms(LIMIT_MS)};
	struct gathered *found = nullptr;

	if (gather_quietly(inquiry->run_dir, &query, &found, error) == CODE_OK &&
	    (inquiry->state_dir == NULL || strcmp(found->self, inquiry->self) == 0))
		return found;
	cleanup_gathered(&found);
	return nullptr;
}

void inquiry_begin(struct inquiry *inquiry, int64_t at_ms)
{
	inquiry->query.self = inquiry->self;
	inquiry->query.at_ms = at_ms;
	inquiry->asked_ms = wall_clock_ms();
}

/* Adds the journals that the members have sent. From this member's journal, only the entries after
 * sequence number `written` are added. */
static enum code take_journals(struct inquiry *inquiry, const struct gathered *found,
                               int64_t written, struct error *error)
{
	size_t answers = 0;

	inquiry->query.is_running = found != nullptr;
	inquiry->query.is_majority = inquiry->is_stale = inquiry->is_behind = false;
	if (found == nullptr)
		return CODE_OK;
	FOR_EACH (member, found->members) {
		const bool is_self = strcmp(member->name, inquiry->self) == 0;

		answers += member->ok;
		TRY(entries_merge(&inquiry->entries, member, is_self ? written : 0, error));
	}
	inquiry->is_stale = merge_is_stale(found, inquiry->asked_ms);
	inquiry->is_behind = inquiry->is_stale && merge_is_stale(found, inquiry->query.at_ms);
	inquiry->query.is_majority = 2 * answers > found->members.count;
	return CODE_OK;
}

/* Merges this host's journal files with the journals that the daemon fetches. The files reach
 * further back, but lack entries that could not be written. A user who may not read the files gets
 * only what the daemon sends. */
enum code inquiry_read(struct inquiry *inquiry, struct error *error)
{
	struct entries *entries = &inquiry->entries;
	enum code code = CODE_DENIED;
	int64_t written = 0;
	struct error unasked;

	entries_free(entries);
	if (inquiry->state_dir != NULL)
		code = entries_read(entries, inquiry->state_dir, error);
	if (code != CODE_DENIED && (code != CODE_OK || entries->count == 0))
		return code;
	struct error *why = inquiry->state_dir == NULL ? error : &unasked;

	if (code == CODE_OK) {
		memcpy(inquiry->self, entries->items[entries->count - 1].member,
		       sizeof inquiry->self);
		written = entries->items[entries->count - 1].sequence;
	} else {
		inquiry->state_dir = NULL;
	}
	[[gnu::cleanup(cleanup_gathered)]] struct gathered *found =
	    ask(inquiry, "journal", NULL, why);

	if (code != CODE_OK && found == NULL)
		return error->code;
	if (code != CODE_OK)
		(void)snprintf(inquiry->self, sizeof inquiry->self, "%s", found->self);
	TRY(take_journals(inquiry, found, written, error));
	entries_name_roles(entries);
	return CODE_OK;
}

struct status *inquiry_status(const struct inquiry *inquiry, const char *member)
{
	struct error error;
	[[gnu::cleanup(cleanup_gathered)]] struct gathered *found =
	    member != nullptr ? ask(inquiry, "status", member, &error) : nullptr;

	if (found == nullptr)
		return status_take(nullptr);
	return status_take(
	    cJSON_Duplicate(gathered_member_named(&found->members, member)->document, true));
}

void inquiry_note_owner(struct why_query *query, const struct status_role *role)
{
	query->is_owner_unknown = role->owner_unknown;
	query->is_unheard = role->phase == STATUS_ROLE_PHASE_UNKNOWN;
	query->owner =
	    query->is_unheard || role->phase == STATUS_ROLE_PHASE_UP ? role->owner : NULL;
}

/* --- one outage */

static void add_steps(cJSON *to, const struct why *why)
{
	cJSON *list = cJSON_AddArrayToObject(to, "steps");

	for (unsigned i = 0; i < why->steps.count; i++) {
		const struct journal_entry *entry = why->steps.entries[i];
		cJSON *step = json_append(list);

		(void)cJSON_AddNumberToObject(step, "offset_ms",
		                              (double)(entry->time_ms - why->time_ms));
		(void)cJSON_AddStringToObject(step, "member", entry->member);
		(void)cJSON_AddStringToObject(step, "text", why_step_text(why, entry));
		json_text(step, "user", entry->user, true);
	}
	json_number(to, "steps_omitted", why->steps.left_out);
}

cJSON *inquiry_outage_json(const struct why *why)
{
	cJSON *json = cJSON_CreateObject();

	(void)cJSON_AddStringToObject(json, "role", why->role);
	json_number(json, "began_ms", (uint64_t)why->time_ms);
	json_number_if(json, "ended_ms", (uint64_t)why->ended_ms, why->ended_ms != 0);
	json_bool(json, "uncertain", why->is_uncertain);
	json_bool(json, "planned", why->is_planned);
	(void)cJSON_AddStringToObject(json, "severity", severity_word(why->severity));
	(void)cJSON_AddStringToObject(json, "reason", cause_row(why->code)->word);
	json_bool(json, "recorded", why->code != CAUSE_UNKNOWN);
	json_bool(json, "first_start", why->from[0] == '\0');
	json_text(json, "from", why->from, true);
	json_text(json, "to", why->to, true);
	json_text(json, "user", why->user, true);
	(void)cJSON_AddStringToObject(json, "cause", why->cause);
	(void)cJSON_AddStringToObject(json, "outage", why->outage);
	(void)cJSON_AddStringToObject(json, "attempts", why->attempts);
	(void)cJSON_AddStringToObject(json, "more", why->more);
	add_steps(json, why);
	return json;
}

/* --- all outages */

struct newest {
	int64_t since_ms;
	size_t count, omitted;
	struct incident incidents[OUTAGES_MAX];
};

/* Orders outages by age. An ongoing outage always counts as newer than one that is over. */
static bool is_older(const struct incident *a, const struct incident *b)
{
	return a->is_over != b->is_over ? a->is_over : a->sign < b->sign;
}

static void keep_if_new(void *context, const struct incident *incident)
{
	struct newest *newest = context;
	struct incident *oldest = newest->incidents;

	if (incident->is_over && incident->entries[incident->end - 1].time_ms < newest->since_ms)
		return;
	if (newest->count < OUTAGES_MAX) {
		newest->incidents[newest->count++] = *incident;
		return;
	}
	for (size_t i = 1; i < OUTAGES_MAX; i++)
		if (is_older(&newest->incidents[i], oldest))
			oldest = &newest->incidents[i];
	if (is_older(oldest, incident))
		*oldest = *incident;
	newest->omitted++;
}

/* Visits each role that has had an owner, beginning with the latest. Journals can name more roles
 * than one configuration has. */
static void find_newest(const struct entries *entries, struct newest *newest)
{
	static const char *const events[] = {"acquired",  "owner-seen", "up", "interrupted",
	                                     "releasing", "lease-over", NULL};
	const char *roles[4 * ROLES_MAX];
	size_t count = 0;

	for (size_t i = entries->count; i > 0 && count < sizeof roles / sizeof *roles; i--) {
		const struct journal_entry *entry = &entries->items[i - 1];
		size_t known = 0;

		if (entry->role[0] == '\0' || !entry_is_any(entry, events))
			continue;
		while (known < count && strcmp(roles[known], entry->role) != 0)
			known++;
		if (known < count)
			continue;
		roles[count++] = entry->role;
		outage_each(entries->items, entries->count, entry->role, keep_if_new, newest);
	}
}

static int compare_beginnings(const void *one, const void *other)
{
	const struct incident *a = one, *b = other;
	const int64_t later =
	    b->began.earliest_ms + b->began.latest_ms - a->began.earliest_ms - a->began.latest_ms;

	return later != 0 ? (later > 0) - (later < 0) : strcmp(a->role, b->role);
}

/* Explains the newest outages. The daemon's status is consulted, because it may know of an owner
 * whose journal is missing. A role that the daemon no longer has is not reported as down. */
static cJSON *explain_all(const struct inquiry *inquiry, struct newest *newest)
{
	cJSON *json = cJSON_CreateObject(), *list = cJSON_AddArrayToObject(json, "outages");
	[[gnu::cleanup(cleanup_status)]] struct status *status =
	    inquiry_status(inquiry, inquiry->query.is_running ? inquiry->self : nullptr);
	struct why_query query = inquiry->query;
	struct why why;

	query.now_ms = wall_clock_ms();
	for (size_t i = 0; i < newest->count; i++)
		outage_measure(&newest->incidents[i]);
	qsort(newest->incidents, newest->count, sizeof *newest->incidents, compare_beginnings);
	for (size_t i = 0; i < newest->count; i++) {
		const struct incident *incident = &newest->incidents[i];
		const struct status_role *role = status_role_named(&status->roles, incident->role);

		inquiry_note_owner(&query, role);
		why_describe(incident, &query, &why);
		if (!why.is_doubtful &&
		    (incident->is_over || !status->is_present || role->is_present))
			(void)cJSON_AddItemToArray(list, inquiry_outage_json(&why));
	}
	json_number(json, "omitted", newest->omitted);
	return json;
}

enum code inquiry_outages(struct inquiry *inquiry, int64_t since_ms, cJSON **document,
                          struct error *error)
{
	unsigned waits = 0;
	enum code code;

	do
		code = inquiry_read(inquiry, error);
	while (code == CODE_OK && inquiry->is_stale && merge_wait(&waits));
	if (code != CODE_OK)
		return code;
	struct newest *newest = calloc(1, sizeof *newest);

	if (newest == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	newest->since_ms = since_ms;
	find_newest(&inquiry->entries, newest);
	*document = explain_all(inquiry, newest);
	free(newest);
	return CODE_OK;
}
