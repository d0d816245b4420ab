/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd timeline`: the journals of all members that answer, as one. Times are those of the
 * member that was asked: what the clock of another one was ahead, when it answered, is taken off,
 * from the times that this clock would have shown if nobody had set it.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/cli/base/document.h"
#include "daemon/cli/base/gather.h"
#include "daemon/cli/base/moment.h"
#include "daemon/cli/commands.h"
#include "daemon/observe/journal/entry.h"
#include "daemon/observe/journal/merge.h"
#include "proto/base/limits.h"

static const struct cli_option since_option = {
    .name = "--since", .value = "TIME", .help = "only what happened since then: 10m, 03:12"};
static const struct cli_option all_option = {.name = "--all",
                                             .help = "every line of the journals, including votes"};

/* A whole journal over a slow link. */
enum { LIMIT_MS = 10000 };

/* The journal of one member, read up to its next entry. */
struct strand {
	const char *name;  /* of the member */
	const cJSON *line; /* after the entry; NULL: there is none */
	int64_t ahead_ms;  /* the clock there now, of the clock here */
	struct dates dates;
	bool is_known; /* of journal_is_about */
	bool has_entry;
	struct journal_entry entry;
	const char *text; /* its line */
};

struct timeline {
	unsigned count;
	struct strand strands[MEMBERS_MAX];
	const char *role; /* NULL: all */
	int64_t since;
	bool is_all; /* with what only explains how the members came to agree */
	struct news news;
};

/* Damaged lines are skipped, as the first often is: the rest of the journal stays where it is. */
static void advance(const struct timeline *timeline, struct strand *strand)
{
	strand->has_entry = false;
	while (strand->line != NULL && !strand->has_entry) {
		const char *text = cJSON_GetStringValue(strand->line);

		strand->line = strand->line->next;
		if (text == NULL || !journal_decode(text, strlen(text), &strand->entry))
			continue;
		strand->entry.time_ms =
		    dates_find(&strand->dates, &strand->entry) - strand->ahead_ms;
		strand->text = text;
		strand->has_entry =
		    journal_is_about(&strand->entry, timeline->role, &strand->is_known) &&
		    strand->entry.time_ms >= timeline->since;
	}
}

/* The epoch of the ownership that the entry is part of; 0: of none. */
static int64_t ownership_of(const struct journal_entry *entry)
{
	static const char *const events[] = {"seeking",    "acquired",  "up",      "vote-granted",
	                                     "owner-seen", "releasing", "released"};

	for (size_t i = 0; i < sizeof events / sizeof events[0]; i++)
		if (strcmp(entry->event, events[i]) == 0)
			return entry->epoch;
	return 0;
}

/* Epochs of a role grow, whatever clocks say. */
static bool comes_before(const struct journal_entry *a, const struct journal_entry *b)
{
	const int64_t one = ownership_of(a), other = ownership_of(b);

	if (strcmp(a->role, b->role) == 0 && one != 0 && other != 0 && one != other)
		return one < other;
	if (a->time_ms == b->time_ms) /* a command comes before what it causes */
		return strcmp(a->event, "command") == 0 && strcmp(b->event, "command") != 0;
	return a->time_ms < b->time_ms;
}

/* The strand with the earliest entry; NULL: all are at their end. The lines of one member stay in
 * their order. */
static struct strand *find_next(struct timeline *timeline)
{
	struct strand *next = NULL;

	for (unsigned i = 0; i < timeline->count; i++) {
		struct strand *strand = &timeline->strands[i];

		if (strand->has_entry &&
		    (next == NULL || comes_before(&strand->entry, &next->entry)))
			next = strand;
	}
	return next;
}

static void begin(struct timeline *timeline, const cJSON *members)
{
	const cJSON *member;

	cJSON_ArrayForEach(member, members)
	{
		const char *name = json_string(member, "name", "?");
		struct strand *strand = &timeline->strands[timeline->count];

		if (!json_is(member, "ok")) {
			(void)fprintf(stderr, "failoverd: timeline: without %s: %s\n", name,
			              json_string(member, "error", "no answer"));
			continue;
		}
		if (timeline->count == MEMBERS_MAX)
			return;
		strand->name = name;
		entries_find_dates(json_get(member, "document"), &strand->dates);
		strand->line =
		    cJSON_GetArrayItem(json_get(json_get(member, "document"), "lines"), 0);
		strand->ahead_ms = entries_ahead_ms(member);
		advance(timeline, strand);
		timeline->count++;
	}
}

static void print_entry(const struct strand *strand, int width)
{
	const struct journal_entry *entry = &strand->entry;
	char time[MOMENT_BYTES];

	moment_format(entry->time_ms, time);
	(void)printf("%s  %-*s  %s%s%s%s\n", time, width, strand->name, entry->text,
	             entry->user[0] != '\0' ? " (by " : "", entry->user,
	             entry->user[0] != '\0' ? ")" : "");
}

static void print_all(struct timeline *timeline, bool is_json)
{
	struct strand *next = find_next(timeline);
	char zone[ZONE_BYTES];
	bool has_printed = false;
	int width = 0;

	for (unsigned i = 0; i < timeline->count; i++) {
		const int length = (int)strlen(timeline->strands[i].name);

		width = length > width ? length : width;
	}
	for (; next != NULL; advance(timeline, next), next = find_next(timeline)) {
		if (!timeline->is_all && !news_take(&timeline->news, &next->entry))
			continue;
		if (!has_printed && !is_json) {
			moment_zone(next->entry.time_ms, zone);
			(void)printf("Times are in %s.\n", zone);
		}
		has_printed = true;
		if (is_json)
			(void)puts(next->text);
		else
			print_entry(next, width);
	}
	if (!has_printed)
		(void)fprintf(stderr, "failoverd: timeline: the journals have no such entries\n");
}

static enum exit_code gather_journals(const struct options *options, cJSON **found)
{
	const struct gather_question question = {"timeline", "journal", NULL, span_ms(LIMIT_MS)};
	const int64_t asked_ms = moment_now();
	enum exit_code result = gather(options, &question, found);
	unsigned waits = 0;

	while (result == EXIT_DONE && entries_are_older(json_get(*found, "members"), asked_ms) &&
	       entries_wait(&waits)) {
		cJSON_Delete(*found);
		*found = NULL;
		result = gather(options, &question, found);
	}
	return result;
}

static enum exit_code run_timeline(const struct options *options)
{
	struct timeline *timeline = calloc(1, sizeof *timeline);
	cJSON *found = NULL;
	struct error error;
	enum exit_code result = EXIT_USAGE;

	if (timeline == NULL)
		return EXIT_REFUSED;
	timeline->role = options->operand_count > 0 ? options->operands[0] : NULL;
	timeline->is_all = option_is_set(options, &all_option);
	if (option_text(options, &since_option) != NULL &&
	    moment_parse(option_text(options, &since_option), moment_now(), &timeline->since,
	                 &error) != CODE_OK)
		(void)fprintf(stderr, "failoverd: timeline: --since: %s\n", error.text);
	else
		result = gather_journals(options, &found);
	if (result == EXIT_DONE) {
		begin(timeline, json_get(found, "members"));
		print_all(timeline, options->json);
	}
	cJSON_Delete(found);
	free(timeline);
	return result;
}

const struct subcommand command_timeline = {
    .name = "timeline",
    .operands = "[ROLE]",
    .most = 1,
    .options = {&all_option, &since_option, &option_json, &option_run_dir},
    .run = run_timeline,
    .summary = "show what happened on all members, as one journal",
    .details = "Commands, failures, lost members and changes of owner, in the order in which they "
	       "happened, even if clocks differ.",
};
