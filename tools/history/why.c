/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd why`: the last outage of a role, or a list of the outages of all roles, from the
 * journals of all members that answer.
 */
#include "tools/history/explain.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "config/print.h"
#include "daemon/base/wall_clock.h"
#include "tools/client/document.h"
#include "tools/client/moment.h"
#include "tools/client/outcome.h"
#include "tools/client/paint.h"
#include "tools/history/inquiry.h"
#include "tools/outage_list_types.h"

static const struct cli_option at_option = {
    .name = "--at", .value = "TIME", .help = "the last outage before this time: 10m, 03:12"};
static const struct cli_option all_option = {.name = "--all",
                                             .help = "every member; for why, every role"};
static const struct cli_option since_option = {
    .name = "--since", .value = "TIME", .help = "only entries since TIME, such as 10m or 03:12"};

/* --- one role */

/* Writes why the role's leader, with all its followers (the family), does not move for this role's
 * sake, or "" if that does not apply. Only the node that runs the family knows of its back-off, so
 * that node's answer is preferred. */
static void ask_why_family_stays(const struct inquiry *inquiry, const struct status_role *here,
                                 char out[WHY_SENTENCE_BYTES])
{
	const char *node = text_or(here->family_stays.on, inquiry->self);
	[[gnu::cleanup(cleanup_status)]] struct status *status =
	    inquiry_status(inquiry, strcmp(node, inquiry->self) == 0 ? nullptr : node);
	const struct status_role *there = status_role_named(&status->roles, inquiry->query.role);

	(void)snprintf(out, WHY_SENTENCE_BYTES, "%s",
	               text_or(there->family_stays.detail, here->family_stays.detail));
}

static bool find_outage(struct inquiry *inquiry, struct why *why)
{
	inquiry->query.now_ms = wall_clock_ms();
	return why_explain(inquiry->entries.items, inquiry->entries.count, &inquiry->query, why);
}

static void print_steps(const struct why *why)
{
	const struct steps *steps = &why->steps;
	int width = 0;

	for (unsigned i = 0; i < steps->count; i++)
		if ((int)strlen(steps->entries[i]->member) > width)
			width = (int)strlen(steps->entries[i]->member);
	for (unsigned i = 0; i < steps->count; i++) {
		const struct journal_entry *entry = steps->entries[i];
		const char *text = why_step_text(why, entry);

		if (i == STEPS_MAX / 2 && steps->left_out > 0)
			(void)printf("%12s  %zu more lines: see `failoverd history %s --all`\n",
			             "...", steps->left_out, why->role);
		(void)printf("%+9" PRId64 " ms  %-*s  %s%s%s%s\n", entry->time_ms - why->time_ms,
		             width, entry->member, text, entry->user[0] != '\0' ? " (by " : "",
		             entry->user, entry->user[0] != '\0' ? ")" : "");
	}
}

static void print_why(const struct why *why, const char *stay)
{
	const char *const ends[] = {why->outage, why->attempts, stay, why->more};
	char time[MOMENT_BYTES], zone[ZONE_BYTES];
	const char *gap = "\n";

	moment_format(why->time_ms, time);
	moment_zone(why->time_ms, zone);
	(void)printf("%s\n\n%s %s\n", why->cause, time, zone);
	print_steps(why);
	for (size_t i = 0; i < sizeof ends / sizeof ends[0]; i++) {
		if (ends[i][0] == '\0')
			continue;
		(void)printf("%s%s\n", gap, ends[i]);
		gap = "";
	}
}

/* Prints the last outage. The status is consulted, because the daemon may know of an owner whose
 * journal is missing or behind. */
static void print_last(const struct options *options, struct inquiry *inquiry, struct why *why)
{
	[[gnu::cleanup(cleanup_status)]] struct status *status =
	    inquiry_status(inquiry, why->is_whole ? nullptr : inquiry->self);
	const struct status_role *role = status_role_named(&status->roles, inquiry->query.role);
	char stay[WHY_SENTENCE_BYTES] = "";

	inquiry_note_owner(&inquiry->query, role);
	(void)find_outage(inquiry, why);
	if (inquiry->query.at_ms == INT64_MAX)
		ask_why_family_stays(inquiry, role, stay);
	if (options->json)
		(void)outcome_print_document(inquiry_outage_json(why), EXIT_DONE);
	else
		print_why(why, stay);
}

static enum exit_code explain(const struct options *options, struct inquiry *inquiry)
{
	struct error error;
	enum code code = inquiry_read(inquiry, &error);
	unsigned waits = 0;
	struct why why;

	while (code == CODE_OK && inquiry->is_stale &&
	       (inquiry->is_behind || !find_outage(inquiry, &why) || !why.is_whole) &&
	       merge_wait(&waits))
		code = inquiry_read(inquiry, &error);
	if (code != CODE_OK)
		return command_fail(options, "%s", error.text);
	if (!find_outage(inquiry, &why))
		return command_fail(options, "the journals have no record of role %s%s",
		                    inquiry->query.role,
		                    inquiry->query.at_ms == INT64_MAX ? "" : " up to that time");
	print_last(options, inquiry, &why);
	return EXIT_DONE;
}

/* --- all roles */

static const char *kind_of(const struct outage_list_outage *outage)
{
	if (outage->first_start)
		return "first start";
	if (!outage->recorded)
		return "no record";
	return outage->planned ? "planned" : "unplanned";
}

static void print_outage(const struct outage_list_outage *outage, const struct paint *paint)
{
	const int64_t began_ms = (int64_t)outage->began_ms;
	const int64_t ended_ms = (int64_t)outage->ended_ms.value;
	char time[MOMENT_BYTES], zone[ZONE_BYTES];

	moment_format(began_ms, time);
	moment_zone(began_ms, zone);
	paint_text(paint, "%s %s  %s: %s, ", time, zone, outage->role, kind_of(outage));
	if (ended_ms == 0)
		paint_text(paint, "not over\n");
	else if (ended_ms == began_ms)
		paint_text(paint, "0ms\n");
	else
		paint_text(paint, "%s\n", span_string_rounded(span_ms(ended_ms - began_ms)).text);
	const bool is_trouble = strcmp(outage->severity, severity_word(SEVERITY_PROBLEM)) == 0 ||
	                        strcmp(outage->severity, severity_word(SEVERITY_RISK)) == 0;

	paint_sentence(paint, is_trouble ? PAINT_WARN : PAINT_PLAIN, ' ', outage->cause);
}

static enum exit_code list_all(const struct options *options, struct inquiry *inquiry,
                               int64_t since_ms)
{
	const struct paint paint = paint_stdout();
	cJSON *document = NULL;
	struct error error;

	if (inquiry_outages(inquiry, since_ms, &document, &error) != CODE_OK)
		return command_fail(options, "%s", error.text);
	if (options->json)
		return outcome_print_document(document, EXIT_DONE);
	[[gnu::cleanup(cleanup_outage_list)]] struct outage_list *found =
	    outage_list_take(document);

	FOR_EACH (outage, found->outages)
		print_outage(outage, &paint);
	if (found->outages.count == 0)
		paint_text(&paint, "the journals show no outage\n");
	if (found->omitted > 0)
		paint_text(&paint, "and %.0f older outages: see `failoverd why ROLE --at TIME`\n",
		           found->omitted);
	return EXIT_DONE;
}

/* --- the command */

static enum exit_code run_why(const struct options *options)
{
	const bool is_all = option_is_set(options, &all_option);
	const struct cli_option *time = is_all ? &since_option : &at_option;
	struct inquiry inquiry = {.run_dir = options->run_dir,
	                          .state_dir = options->state_dir,
	                          .query.role = options->operands[0]};
	int64_t ms = is_all ? 0 : INT64_MAX;
	struct error error;

	if (is_all == (options->operand_count > 0))
		return command_misused(options, "expected either ROLE or --all");
	if (option_is_set(options, is_all ? &at_option : &since_option))
		return command_misused(options, "--at goes with ROLE, and --since with --all");
	if (option_is_set(options, time) &&
	    moment_parse(option_text(options, time), wall_clock_ms(), &ms, &error) != CODE_OK) {
		(void)command_fail(options, "%s: %s", time->name, error.text);
		return EXIT_USAGE;
	}
	inquiry_begin(&inquiry, is_all ? INT64_MAX : ms);
	const enum exit_code result =
	    is_all ? list_all(options, &inquiry, ms) : explain(options, &inquiry);

	entries_free(&inquiry.entries);
	return options->json && result != EXIT_DONE ? outcome_print(options, NULL, result) : result;
}

const struct subcommand command_why = {
    .name = "why",
    .operands = "[ROLE]",
    .most = 1,
    .options = {&at_option, &all_option, &since_option, &option_json, &option_state_dir,
                &option_run_dir},
    .run = run_why,
    .summary = "explain the last takeover, move, failure or outage of a role",
    .details = "With --all, lists the outages of all roles. Reads the journals of all members that "
	       "answer, or only that of this member while "
	       "no daemon runs.",
};
