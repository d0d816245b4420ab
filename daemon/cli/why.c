/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd why`: the last outage of a role, from the journals of all members that answer.
 */
#include "daemon/cli/journal/why.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "daemon/base/wall_clock.h"
#include "daemon/cli/base/document.h"
#include "daemon/cli/base/gather.h"
#include "daemon/cli/base/moment.h"
#include "daemon/cli/journal/merge.h"

static const struct cli_option at_option = {
    .name = "--at", .value = "TIME", .help = "the last one before this time: 10m, 03:12"};

/* For the answers of all members. One that is unreachable is not waited for. */
enum { LIMIT_MS = 10000 };

struct inquiry {
	const struct options *options;
	struct why_query query;
	int64_t asked_ms;       /* since 1970 */
	bool is_stale;          /* a journal was copied before that, */
	bool is_behind;         /* and before the time in question */
	char self[NAME_BYTES];  /* a copy, as entries move when they grow */
	char owner[NAME_BYTES]; /* likewise */
	char
	    stay[WHY_SENTENCE_BYTES]; /* why the leader does not move for the role; "": no matter */
	struct entries entries;       /* owned */
	struct why why;               /* borrows from them */
};

/* NULL: no daemon answers, or it is not the one whose journal was read. */
static cJSON *ask(const struct inquiry *inquiry, const char *document, const char *members)
{
	const struct gather_question query = {"why", document, members, span_ms(LIMIT_MS)};
	cJSON *found = NULL;
	struct error error;

	if (gather_quietly(inquiry->options->run_dir, &query, &found, &error) == CODE_OK &&
	    strcmp(json_string(found, "self", ""), inquiry->self) == 0)
		return found;
	cJSON_Delete(found);
	return NULL;
}

/* The files of this host reach further back than what members send each other, but lack what could
 * not be written. */
static enum code read_journals(struct inquiry *inquiry, struct error *error)
{
	struct entries *entries = &inquiry->entries;
	const cJSON *member;
	int answers = 0;

	entries_free(entries);
	enum code code = entries_read(entries, inquiry->options->state_dir, error);
	if (code != CODE_OK || entries->count == 0)
		return code;
	memcpy(inquiry->self, entries->items[entries->count - 1].member, sizeof inquiry->self);
	const int64_t written = entries->items[entries->count - 1].sequence;
	cJSON *found = ask(inquiry, "journal", NULL);

	cJSON_ArrayForEach(member, json_get(found, "members"))
	{
		const bool is_self = strcmp(json_string(member, "name", ""), inquiry->self) == 0;

		answers += json_is(member, "ok");
		if (code == CODE_OK)
			code = entries_merge(entries, member, is_self ? written : 0, error);
	}
	inquiry->is_stale = merge_is_stale(json_get(found, "members"), inquiry->asked_ms);
	inquiry->is_behind =
	    inquiry->is_stale && merge_is_stale(json_get(found, "members"), inquiry->query.at_ms);
	inquiry->query.is_running = found != NULL;
	inquiry->query.is_majority = 2 * answers > cJSON_GetArraySize(json_get(found, "members"));
	cJSON_Delete(found);
	return code;
}

/* The role in question, in the answer of `member` to a request for its status. */
static const cJSON *role_in(const struct inquiry *inquiry, const cJSON *found, const char *member)
{
	const cJSON *status = json_get(json_named(json_get(found, "members"), member), "document");

	return json_named(json_get(status, "roles"), inquiry->query.role);
}

/* Only the node of the family knows of its back-off, so its answer is preferred. */
static void ask_why_family_stays(struct inquiry *inquiry, const cJSON *stay)
{
	const char *node = json_string(stay, "on", inquiry->self);
	cJSON *found = strcmp(node, inquiry->self) == 0 ? NULL : ask(inquiry, "status", node);
	const cJSON *there = json_get(role_in(inquiry, found, node), "family_stays");

	(void)snprintf(inquiry->stay, sizeof inquiry->stay, "%s",
	               json_string(there, "detail", json_string(stay, "detail", "")));
	cJSON_Delete(found);
}

/* The daemon may know of an owner whose journal is missing or behind. */
static void ask_for_owner(struct inquiry *inquiry)
{
	cJSON *found = ask(inquiry, "status", inquiry->self);
	const cJSON *role = role_in(inquiry, found, inquiry->self);
	const char *phase = json_string(role, "phase", "");

	(void)snprintf(inquiry->owner, sizeof inquiry->owner, "%s", json_string(role, "owner", ""));
	inquiry->query.is_unheard = strcmp(phase, "unknown") == 0;
	if (inquiry->query.is_unheard || strcmp(phase, "up") == 0)
		inquiry->query.owner = inquiry->owner;
	ask_why_family_stays(inquiry, json_get(role, "family_stays"));
	cJSON_Delete(found);
}

static bool find_outage(struct inquiry *inquiry)
{
	inquiry->query.now_ms = wall_clock_ms();
	return why_explain(inquiry->entries.items, inquiry->entries.count, &inquiry->query,
	                   &inquiry->why);
}

static void print_steps(const struct steps *steps, int64_t began_ms, const char *role)
{
	const size_t head = strlen(role);
	int width = 0;

	for (unsigned i = 0; i < steps->count; i++)
		if ((int)strlen(steps->entries[i]->member) > width)
			width = (int)strlen(steps->entries[i]->member);
	for (unsigned i = 0; i < steps->count; i++) {
		const struct journal_entry *entry = steps->entries[i];
		const char *text = entry->text;

		/* Every line is about this role. */
		if (strncmp(text, role, head) == 0 && strncmp(text + head, ": ", 2) == 0)
			text += head + 2;
		if (i == STEPS_MAX / 2 && steps->left_out > 0)
			(void)printf("%12s  %zu more lines: see `failoverd history %s --all`\n",
			             "...", steps->left_out, role);
		(void)printf("%+9" PRId64 " ms  %-*s  %s%s%s%s\n", entry->time_ms - began_ms, width,
		             entry->member, text, entry->user[0] != '\0' ? " (by " : "",
		             entry->user, entry->user[0] != '\0' ? ")" : "");
	}
}

static void print_why(const struct why *why, const char *role, const char *stay)
{
	const char *const ends[] = {why->outage, why->attempts, stay, why->more};
	char time[MOMENT_BYTES], zone[ZONE_BYTES];
	const char *gap = "\n";

	moment_format(why->time_ms, time);
	moment_zone(why->time_ms, zone);
	(void)printf("%s\n\n%s %s\n", why->cause, time, zone);
	print_steps(&why->steps, why->time_ms, role);
	for (size_t i = 0; i < sizeof ends / sizeof ends[0]; i++) {
		if (ends[i][0] == '\0')
			continue;
		(void)printf("%s%s\n", gap, ends[i]);
		gap = "";
	}
}

static enum exit_code explain(struct inquiry *inquiry)
{
	const char *role = inquiry->query.role;
	struct error error;
	enum code code = read_journals(inquiry, &error);
	unsigned waits = 0;

	while (code == CODE_OK && inquiry->is_stale &&
	       (inquiry->is_behind || !find_outage(inquiry) || !inquiry->why.is_whole) &&
	       merge_wait(&waits))
		code = read_journals(inquiry, &error);
	if (code != CODE_OK)
		return command_fail(inquiry->options, "%s", error.text);
	if (find_outage(inquiry) && !inquiry->why.is_whole)
		ask_for_owner(inquiry);
	if (!find_outage(inquiry))
		return command_fail(inquiry->options, "the journals have no record of role %s%s",
		                    role,
		                    inquiry->query.at_ms == INT64_MAX ? "" : " up to that time");
	print_why(&inquiry->why, role, inquiry->query.at_ms == INT64_MAX ? inquiry->stay : "");
	return EXIT_DONE;
}

static enum exit_code run_why(const struct options *options)
{
	struct inquiry inquiry = {.options = options, .query.role = options->operands[0]};
	struct error error;
	enum exit_code result;

	inquiry.query.self = inquiry.self;
	inquiry.query.at_ms = INT64_MAX;
	inquiry.asked_ms = wall_clock_ms();
	if (option_text(options, &at_option) != NULL &&
	    moment_parse(option_text(options, &at_option), wall_clock_ms(), &inquiry.query.at_ms,
	                 &error) != CODE_OK) {
		(void)fprintf(stderr, "failoverd: why: --at: %s\n", error.text);
		return EXIT_USAGE;
	}
	result = explain(&inquiry);
	entries_free(&inquiry.entries);
	return result;
}

const struct subcommand command_why = {
    .name = "why",
    .operands = "ROLE",
    .least = 1,
    .most = 1,
    .options = {&at_option, &option_state_dir, &option_run_dir},
    .run = run_why,
    .summary = "explain the last takeover, move, failure or outage of a role",
    .details = "Reads the journals of all members that answer, or only that of this member while "
	       "no daemon runs.",
};
