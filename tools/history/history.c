/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd history`: prints this member's journal from its files, which needs no daemon. With
 * --all, it merges the journals of all members that answer. Times are shown by this host's clock as
 * it is set now.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/base/json.h"
#include "daemon/base/wall_clock.h"
#include "daemon/journal/reader.h"
#include "tools/client/client.h"
#include "tools/client/gather.h"
#include "tools/client/moment.h"
#include "tools/history/merge.h"
#include "tools/history/older.h"
#include "tools/history/outage.h"
#include "tools/history/role_names.h"

static const struct cli_option all_option = {.name = "--all",
                                             .help = "every member; for why, every role"};
static const struct cli_option verbose_option = {.name = "--verbose",
                                                 .help = "with --all: every line, including votes"};
static const struct cli_option since_option = {
    .name = "--since", .value = "TIME", .help = "only entries since TIME, such as 10m or 03:12"};

enum {
	/* The time limit for fetching a whole journal over a slow link. */
	LIMIT_MS = 10000,
	/* Equal entries of different members that are at most this far apart count as one event. */
	ECHO_MS = 15 * 1000,
	SHOWN_MAX = 64,
	/* The time limit for journals that are fetched only for the names of roles. */
	NAMES_LIMIT_MS = 2000,
};

/* --- the summary: what was asked for, what failed and where roles went, each once */

/* The most recent entries that the summary has printed, kept to detect repetitions. */
struct summary {
	size_t count; /* the number of entries shown so far */
	struct journal_entry entries[SHOWN_MAX];
};

/* The events that every member writes, and that the summary shows only once. */
static const char *const echoed[] = {
    "member-lost",    "member-leaving", "member-one-way",   "config-differs",
    "voters-changed", "maintenance",    "maintenance-over", "fenced",
    "found-off",      "quarantined",    "failover-limit",   NULL,
};

/* Recovery events, which are shown only if the fault that they end was shown. */
static const struct {
	const char *event, *const *faults;
} recoveries[] = {
    {"member-back", (const char *const[]){"member-lost", "member-one-way", NULL}},
    {"quorum-back", (const char *const[]){"quorum-lost", NULL}},
};

/* Returns the last entry shown for the same role and peer whose event is in `events` or equals
 * `other`, or NULL. If `member` is not NULL, only entries written by that member count. */
static const struct journal_entry *find_shown(const struct summary *summary,
                                              const struct journal_entry *entry,
                                              const char *const *events, const char *other,
                                              const char *member)
{
	for (size_t back = 1; back <= SHOWN_MAX && back <= summary->count; back++) {
		const struct journal_entry *last =
		    &summary->entries[(summary->count - back) % SHOWN_MAX];
		if ((entry_is_any(last, events) || entry_is(last, other)) &&
		    strcmp(last->role, entry->role) == 0 && strcmp(last->peer, entry->peer) == 0 &&
		    (member == NULL || strcmp(last->member, member) == 0))
			return last;
	}
	return NULL;
}

static bool is_notable(const struct summary *summary, const struct journal_entry *entry)
{
	const char *const same[] = {entry->event, NULL};
	const struct journal_entry *last;
	for (size_t i = 0; i < sizeof recoveries / sizeof recoveries[0]; i++) {
		if (!entry_is(entry, recoveries[i].event))
			continue;
		last =
		    find_shown(summary, entry, recoveries[i].faults, entry->event, entry->member);
		return last != NULL && !entry_is(last, entry->event);
	}
	if (entry_is_any(entry, echoed)) {
		last = find_shown(summary, entry, same, entry->peer[0] != '\0' ? "member-back" : "",
		                  NULL);
		return last == NULL || !entry_is(last, entry->event) ||
		       strcmp(last->member, entry->member) == 0 ||
		       strcmp(last->asked_on, entry->asked_on) != 0 ||
		       entry->time_ms - last->time_ms > ECHO_MS;
	}
	/* Show an `unowned` entry only if it is news: after each attempt, a node repeats why it
	 * cannot acquire the role. */
	if (entry_is(entry, "unowned")) {
		last = find_shown(summary, entry, same, "", entry->member);
		return last == NULL || strcmp(last->reason, entry->reason) != 0 ||
		       entry_is(find_shown(summary, entry, same, "up", NULL), "up");
	}
	/* Hide these events when another entry already gives their reason. */
	if (entry_is(entry, "interrupted"))
		return strcmp(entry->reason, "release") != 0 &&
		       strcmp(entry->reason, "failed") != 0;
	if (entry_is(entry, "releasing"))
		return strcmp(entry->reason, "failed") != 0;
	if (entry_is(entry, "restored"))
		return strcmp(entry->reason, "adopted") != 0;
	if (entry_is(entry, "daemon-ended"))
		return strcmp(entry->reason, "replaced") != 0;
	return !journal_is_routine(entry->event);
}

/* --- the journals, read side by side */

/* The journal of one member, read up to its next entry. */
struct cursor {
	const char *name;  /* the member's name; NULL if it is not printed */
	const cJSON *line; /* the line after the current entry, or NULL */
	int64_t ahead_ms;  /* how far the member's clock is ahead */
	struct dates dates;
	bool is_known; /* state kept between calls of journal_is_about */
	bool has_entry;
	struct journal_entry entry;
	const char *text; /* the current entry's raw line */
};

struct history {
	const char *role; /* the role to show; NULL means all */
	bool has_role;    /* some journal shows that the role exists or existed */
	int64_t since;
	bool is_summary;
	struct summary summary;
	struct role_names names;
	int width; /* the length of the longest member name */
	unsigned count;
	struct cursor cursors[MEMBERS_MAX];
};

static void advance(struct history *history, struct cursor *cursor)
{
	cursor->has_entry = false;
	while (cursor->line != NULL && !cursor->has_entry) {
		const char *text = cJSON_GetStringValue(cursor->line);

		cursor->line = cursor->line->next;
		if (text == NULL || !journal_decode(text, strlen(text), &cursor->entry))
			continue;
		cursor->entry.time_ms =
		    dates_find(&cursor->dates, &cursor->entry) - cursor->ahead_ms;
		cursor->text = text;
		(void)role_names_apply(&history->names, &cursor->entry);
		/* Entries of commands do not prove that the role exists: a command is journaled
		 * with whatever name was typed. */
		history->has_role |= history->role != NULL &&
		                     strcmp(cursor->entry.role, history->role) == 0 &&
		                     !entry_is(&cursor->entry, "command") &&
		                     !entry_is(&cursor->entry, "command-refused");
		cursor->has_entry =
		    journal_is_about(&cursor->entry, history->role, &cursor->is_known) &&
		    cursor->entry.time_ms >= history->since;
	}
}

/* Learns the names of the roles in a journal. Returns false if it has an id whose name was not
 * known by that line. */
static bool learn_names(struct history *history, const cJSON *document)
{
	struct journal_entry entry;
	const cJSON *line = nullptr;
	bool has_all = true;

	cJSON_ArrayForEach(line, merge_lines(document))
	{
		const char *text = cJSON_GetStringValue(line);

		if (text == nullptr || !journal_decode(text, strlen(text), &entry))
			continue;
		role_names_learn(&history->names, &entry);
		has_all &= role_names_apply(&history->names, &entry);
	}
	return has_all;
}

/* A role that only another member has ever had is named only in the journal of that member. */
static void ask_for_names(struct history *history, const struct options *options)
{
	const struct gather_question question = {"history", "journal", nullptr,
	                                         span_ms(NAMES_LIMIT_MS)};
	[[gnu::cleanup(cleanup_gathered)]] struct gathered *found = nullptr;
	struct error error;

	if (gather_quietly(options->run_dir, &question, &found, &error) != CODE_OK)
		return;
	FOR_EACH (member, found->members)
		(void)learn_names(history, member->document);
}

/* Adds a member's journal. `document` comes from journal_reader_document and is borrowed. */
static void add_journal(struct history *history, const char *name, const cJSON *document,
                        int64_t ahead_ms)
{
	struct cursor *cursor = &history->cursors[history->count++];

	cursor->name = name;
	cursor->line = cJSON_GetArrayItem(merge_lines(document), 0);
	cursor->ahead_ms = ahead_ms;
	merge_find_dates(document, &cursor->dates);
	advance(history, cursor);
	if (name != NULL && (int)strlen(name) > history->width)
		history->width = (int)strlen(name);
}

/* Returns the epoch of the ownership to which the entry belongs, or 0. */
static int64_t ownership_of(const struct journal_entry *entry)
{
	static const char *const events[] = {"seeking",    "acquired",  "up",       "vote-granted",
	                                     "owner-seen", "releasing", "released", NULL};

	return entry_is_any(entry, events) ? entry->epoch : 0;
}

/* Orders two entries. Epochs take precedence over times, since a role's epochs grow whatever the
 * clocks say. */
static bool comes_before(const struct journal_entry *a, const struct journal_entry *b)
{
	const int64_t one = ownership_of(a), other = ownership_of(b);

	if (strcmp(a->role, b->role) == 0 && one != 0 && other != 0 && one != other)
		return one < other;
	if (a->time_ms == b->time_ms) /* a command comes before what it causes */
		return entry_is(a, "command") && !entry_is(b, "command");
	return a->time_ms < b->time_ms;
}

/* A summary shows the record of a cause once, and only if the owner's journal cannot speak for
 * itself. The silence of an owner shows as a lost member. */
static bool is_cause_shown(const struct history *history, const struct journal_entry *entry)
{
	static const char *const events[] = {"cause", nullptr};
	const struct journal_entry *last =
	    find_shown(&history->summary, entry, events, "", nullptr);

	for (unsigned i = 0; i < history->count; i++)
		if (strcmp(history->cursors[i].name, entry->peer) == 0)
			return false;
	return cause_row(cause_entry_read(entry).code)->origin > ORIGIN_OBSERVED &&
	       (last == nullptr || last->epoch != entry->epoch ||
	        strcmp(last->text, entry->text) != 0);
}

/* Returns the cursor with the earliest entry, or NULL when all journals are exhausted. Each journal
 * keeps its own order. */
static struct cursor *find_next(struct history *history)
{
	struct cursor *next = NULL;

	for (struct cursor *at = history->cursors; at < history->cursors + history->count; at++)
		if (at->has_entry && (next == NULL || comes_before(&at->entry, &next->entry)))
			next = at;
	return next;
}

static void print_entry(const struct cursor *cursor, int width, bool is_first)
{
	const struct journal_entry *entry = &cursor->entry;
	char time[MOMENT_BYTES], zone[ZONE_BYTES];

	if (is_first) {
		moment_zone(entry->time_ms, zone);
		(void)printf("Times are in %s.\n", zone);
	}
	moment_format(entry->time_ms, time);
	(void)printf("%s  ", time);
	if (cursor->name != NULL)
		(void)printf("%-*s  ", width, cursor->name);
	(void)printf(entry->user[0] != '\0' ? "%s (by %s)\n" : "%s%s\n", entry->text, entry->user);
}

/* Asks the daemon whether the role exists: a role that has long been quiet is in no journal. */
static bool daemon_has_role(const struct options *options, const char *role)
{
	const struct control_request request = {.action = "status"};
	cJSON *document = nullptr;
	struct error error;

	if (client_query(options->run_dir, span_ms(LIMIT_MS), &request, &document, &error) !=
	    CODE_OK) {
		cJSON_Delete(document);
		return false;
	}
	[[gnu::cleanup(cleanup_status)]] struct status *status = status_take(document);

	return status_role_named(&status->roles, role)->is_present;
}

static enum exit_code print_all(struct history *history, const struct options *options)
{
	struct summary *summary = &history->summary;

	for (struct cursor *next; (next = find_next(history)) != NULL; advance(history, next)) {
		if (history->is_summary &&
		    !(entry_is(&next->entry, "cause") ? is_cause_shown(history, &next->entry)
		                                      : is_notable(summary, &next->entry)))
			continue;
		if (options->json)
			(void)puts(next->text);
		else
			print_entry(next, history->width, summary->count == 0);
		summary->entries[summary->count++ % SHOWN_MAX] = next->entry;
	}
	if (history->role != NULL && !history->has_role && !daemon_has_role(options, history->role))
		return command_fail(
		    options, "unknown role %s: neither the journal nor a running daemon has it",
		    history->role);
	if (summary->count == 0)
		(void)command_fail(options, "no matching entries");
	return EXIT_DONE;
}

/* --- the command */

static enum exit_code print_own(struct history *history, const struct options *options)
{
	struct journal_reader *reader;
	struct error error;
	int64_t last;

	if (journal_reader_open(&reader, options->state_dir, &error) != CODE_OK)
		return command_fail(options, "%s", error.text);
	cJSON *document = journal_reader_document(reader, &last);
	const unsigned damaged = journal_reader_damaged(reader);

	journal_reader_close(reader);
	/* A name may come after its id, so only the second pass shows that one is missing. */
	bool has_names = learn_names(history, document);

	if (!has_names)
		has_names = learn_names(history, document);
	if (!has_names)
		ask_for_names(history, options);
	add_journal(history, NULL, document, 0);
	const enum exit_code result = print_all(history, options);
	if (damaged > 0)
		(void)command_fail(options, "%u damaged line%s of the journal skipped", damaged,
		                   damaged == 1 ? "" : "s");
	cJSON_Delete(document);
	return result;
}

/* Fetches the member's older lines for --since, and says what is still missing. */
static void complete(const struct history *history, const struct options *options,
                     const struct gathered_member *member)
{
	const struct older_question question = {options->run_dir, history->since,
	                                        history->is_summary};
	const char *why = "use --since for them";
	char time[MOMENT_BYTES];
	struct error error;

	if (option_is_set(options, &since_option))
		why = older_fetch(&question, member, &error) == CODE_OK
		          ? "the member no longer has them, or runs an earlier release"
		          : error.text;
	const int64_t missing_ms = older_missing_before(member, history->since);

	if (missing_ms == 0)
		return;
	moment_format(missing_ms, time);
	(void)command_fail(options, "the entries of %s before %s are not shown: %s", member->name,
	                   time, why);
}

static enum exit_code print_members(struct history *history, const struct options *options)
{
	const struct gather_question question = {"history", "journal", NULL, span_ms(LIMIT_MS)};
	const int64_t asked_ms = wall_clock_ms();
	[[gnu::cleanup(cleanup_gathered)]] struct gathered *found = nullptr;
	unsigned waits = 0;

	do {
		cleanup_gathered(&found);
		const enum exit_code result = gather(options, &question, &found);

		if (result != EXIT_DONE)
			return result;
	} while (merge_is_stale(found, asked_ms) && merge_wait(&waits));
	history->is_summary = !option_is_set(options, &verbose_option);
	FOR_EACH (member, found->members) {
		if (!member->ok) {
			(void)command_fail(options, "cannot get the journal from %s: %s",
			                   member->name, text_or(member->error, "no answer"));
		} else {
			complete(history, options, member);
			(void)learn_names(history, member->document);
		}
	}
	FOR_EACH (member, found->members)
		if (member->ok && history->count < MEMBERS_MAX)
			add_journal(history, member->name, member->document,
			            merge_ahead_ms(member));
	return print_all(history, options);
}

static enum exit_code run_history(const struct options *options)
{
	const char *since = option_text(options, &since_option);
	struct error error;
	int64_t since_ms = 0;

	if (option_is_set(options, &verbose_option) && !option_is_set(options, &all_option))
		return command_misused(options, "--verbose needs --all");
	if (since != NULL && moment_parse(since, wall_clock_ms(), &since_ms, &error) != CODE_OK) {
		(void)command_fail(options, "--since: %s", error.text);
		return EXIT_USAGE;
	}
	struct history *history = calloc(1, sizeof *history);
	if (history == NULL)
		return command_fail(options, "out of memory");
	history->role = options->operand_count > 0 ? options->operands[0] : NULL;
	history->since = since_ms;
	const enum exit_code result = option_is_set(options, &all_option)
	                                  ? print_members(history, options)
	                                  : print_own(history, options);
	free(history);
	return result;
}

const struct subcommand command_history = {
    .name = "history",
    .operands = "[ROLE]",
    .most = 1,
    .options = {&all_option, &verbose_option, &since_option, &option_json, &option_state_dir,
                &option_run_dir},
    .run = run_history,
    .summary = "show what happened, and who asked for it",
    .details = "Prints the journal of this member, even while no daemon runs. failoverd-status(5) "
	       "describes its lines under JOURNAL.\n"
	       "With --all: the commands, failures, lost members and changes of owner of all "
	       "members, in the order in which they happened, even if clocks differ.",
};
