/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd history`: the journal of this member, from its files, so that it works without a
 * daemon.
 */
#include <stdio.h>

#include "daemon/cli/base/moment.h"
#include "daemon/cli/commands.h"
#include "daemon/observe/journal/dates.h"
#include "daemon/observe/journal/reader.h"

static const struct cli_option since_option = {
    .name = "--since", .value = "TIME", .help = "only what happened since then: 10m, 03:12"};

static void print_entry(const struct journal_entry *entry)
{
	char time[MOMENT_BYTES];

	moment_format(entry->time_ms, time);
	(void)printf("%s  %s%s%s%s\n", time, entry->text, entry->user[0] != '\0' ? " (by " : "",
	             entry->user, entry->user[0] != '\0' ? ")" : "");
}

/* The first line of what follows. */
static void print_zone(const struct journal_entry *entry)
{
	char zone[ZONE_BYTES];

	moment_zone(entry->time_ms, zone);
	(void)printf("Times are in %s.\n", zone);
}

/* Reads all once: when an entry was written depends on later ones. */
static enum code find_dates(const char *state_dir, struct dates *dates, struct error *error)
{
	struct journal_reader *reader;
	struct journal_entry entry;
	const enum code code = journal_reader_open(&reader, state_dir, error);

	if (code != CODE_OK)
		return code;
	while (journal_reader_next(reader, &entry))
		dates_add(dates, &entry);
	journal_reader_close(reader);
	dates_add_now(dates);
	return CODE_OK;
}

/* False: there was nothing to print. */
static bool print_all(struct journal_reader *reader, const struct dates *dates,
                      const struct options *options, int64_t since)
{
	const char *role = options->operand_count > 0 ? options->operands[0] : NULL;
	struct journal_entry entry;
	bool has_printed = false, is_known = false;

	while (journal_reader_next(reader, &entry)) {
		entry.time_ms = dates_find(dates, &entry);
		if (!journal_is_about(&entry, role, &is_known) || entry.time_ms < since)
			continue;
		if (options->json) {
			(void)puts(journal_reader_line(reader));
		} else {
			if (!has_printed)
				print_zone(&entry);
			print_entry(&entry);
		}
		has_printed = true;
	}
	return has_printed;
}

static enum exit_code run_history(const struct options *options)
{
	struct journal_reader *reader;
	struct dates dates = {0};
	struct error error;
	int64_t since = 0;

	if (option_text(options, &since_option) != NULL &&
	    moment_parse(option_text(options, &since_option), moment_now(), &since, &error) !=
	        CODE_OK) {
		(void)fprintf(stderr, "failoverd: history: --since: %s\n", error.text);
		return EXIT_USAGE;
	}
	if (find_dates(options->state_dir, &dates, &error) != CODE_OK ||
	    journal_reader_open(&reader, options->state_dir, &error) != CODE_OK) {
		(void)fprintf(stderr, "failoverd: history: %s\n", error.text);
		return EXIT_REFUSED;
	}
	if (!print_all(reader, &dates, options, since))
		(void)fprintf(stderr, "failoverd: history: the journal of this member has no such "
		                      "entries\n");
	if (journal_reader_damaged(reader) > 0)
		(void)fprintf(stderr, "failoverd: history: %u damaged line%s skipped\n",
		              journal_reader_damaged(reader),
		              journal_reader_damaged(reader) == 1 ? "" : "s");
	journal_reader_close(reader);
	return EXIT_DONE;
}

const struct subcommand command_history = {
    .name = "history",
    .operands = "[ROLE]",
    .most = 1,
    .options = {&since_option, &option_json, &option_state_dir},
    .run = run_history,
    .summary = "show what happened on this member, and who asked for it",
    .details = "Reads the journal of this member, even while no daemon runs. failoverd-status(5) "
	       "describes its lines under JOURNAL.",
};
