/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd replay`: what members decided, from their recordings, up to the first promise that was
 * broken. All of it is played, whatever is left out of the output.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include "daemon/base/version.h"
#include <string.h>
#include <time.h>
#include <uv.h>

#include "config/plain.h"
#include "daemon/cli/base/moment.h"
#include "daemon/cli/commands.h"
#include "daemon/observe/recorder/recorder.h"
#include "daemon/recorder/scenario.h"
#include "daemon/tools/replay/audit.h"
#include "daemon/tools/replay/merge.h"

static const struct cli_option role_option = {
    .name = "--role", .value = "NAME", .help = "only decisions about this role"};
static const struct cli_option since_option = {
    .name = "--since", .value = "TIME", .help = "only what happened since then: 10m, 03:12"};
static const struct cli_option until_option = {
    .name = "--until", .value = "TIME", .help = "only what happened until then: 10m, 03:12"};
static const struct cli_option step_option = {.name = "--step",
                                              .help = "wait for Enter after each decision"};
static const struct cli_option scenario_option = {.name = "--scenario",
                                                  .help = "print what happened as a test scenario"};

enum { RECORDINGS_TIME_BYTES = 32 };

/*
 * Where recordings are, and how a line that is made of them looks.
 */

static bool is_there(const char *path)
{
	uv_fs_t request;
	const bool found = uv_fs_stat(NULL, &request, path, NULL) == 0;

	uv_fs_req_cleanup(&request);
	return found;
}

/* The caller closes *merge. Blocks on the disk. */
static enum code recordings_open(struct merge *merge, const struct options *options,
                                 struct error *error)
{
	char before[FILE_PATH_BYTES], now[FILE_PATH_BYTES];
	const char *const own[] = {now, before};

	if (options->operand_count > 0)
		return merge_open(merge, options->operands, (unsigned)options->operand_count,
		                  error);
	if (file_path(before, options->state_dir, RECORDING_OLD, error) != CODE_OK ||
	    file_path(now, options->state_dir, RECORDING, error) != CODE_OK)
		return error->code;
	return merge_open(merge, own, is_there(before) ? 2 : 1, error);
}

/* In UTC, as the log has it. */
/* The time (nanoseconds since 1970) as every line begins with it. */
static void recordings_time(int64_t at_ns, char out[RECORDINGS_TIME_BYTES])
{
	const time_t seconds = (time_t)(at_ns / 1000000000);
	const struct tm *utc = gmtime(&seconds);
	char date[20] = "";

	if (utc != NULL)
		(void)strftime(date, sizeof date, "%Y-%m-%dT%H:%M:%S", utc);
	(void)snprintf(out, RECORDINGS_TIME_BYTES, "%s.%03uZ", date,
	               (unsigned)(at_ns / 1000000 % 1000));
}

/* Prints a line: when (nanoseconds since 1970), who, and what. */
static void recordings_tell(int64_t at_ns, const char *member, const char *text)
{
	char time[RECORDINGS_TIME_BYTES];

	recordings_time(at_ns, time);
	(void)printf("%s  %-10s  %s\n", time, member, text);
}

/* After the last turn: names on standard error every recording that was not read as a whole. */
static void recordings_tell_damage(const char *verb, const struct merge *merge)
{
	for (unsigned i = 0; i < merge->count; i++) {
		const struct player *player = merge->players[i];

		if (player->unread_bytes > 0)
			(void)fprintf(stderr,
			              "failoverd: %s: a recording of %s is damaged: %zu of its %zu "
			              "bytes were left out\n",
			              verb, player->setup.members[player->setup.self].name,
			              player->unread_bytes, player->length);
	}
}

/* Says why, and returns the exit code. */
static enum exit_code recordings_failed(const char *verb, const struct error *error)
{
	(void)fprintf(stderr, "failoverd: %s: %s\n", verb, error->text);
	return EXIT_REFUSED;
}

/*
 * `failoverd audit`: whether a cluster kept its promises, from the recordings of its members.
 */

/* Returns whether all of it is sound. */
static bool look_through(struct merge *merge, struct audit *audit, struct error *error)
{
	const struct player *player;

	while ((player = merge_turn(merge, error)) != NULL) {
		if (!audit_look(audit, player, merge_time(merge, player)))
			return false;
		if (player->differs) {
			(void)snprintf(audit->violation, sizeof audit->violation,
			               "%s decided otherwise than failoverd %s does: it ran %s, or "
			               "a changed program",
			               player->setup.members[player->setup.self].name,
			               failoverd_version, player->version);
			return false;
		}
	}
	return error->code == CODE_OK;
}

static void print(const struct audit *audit, unsigned files)
{
	(void)printf("%u recording%s of %u member%s, %" PRId64 " s, %" PRIu64 " start%s of roles, "
	             "%" PRIu64 " command%s: never two owners, epochs grew, no acknowledged "
	             "command was lost\n",
	             files, files == 1 ? "" : "s", audit->member_count,
	             audit->member_count == 1 ? "" : "s",
	             (audit->to_ns - audit->from_ns) / 1000000000, audit->reigns,
	             audit->reigns == 1 ? "" : "s", audit->acknowledged.count,
	             audit->acknowledged.count == 1 ? "" : "s");
}

/* Nobody may take the verdict for one about the whole cluster. A witness without a host records
 * nothing. */
static void tell_missing(const struct audit *audit, const struct setup *setup)
{
	for (uint8_t i = 0; i < setup->member_count; i++) {
		bool is_covered = setup->members[i].is_passive;

		for (unsigned known = 0; known < audit->member_count; known++)
			is_covered |= audit->members[known] == setup->members[i].id;
		if (!is_covered)
			(void)fprintf(stderr,
			              "failoverd: audit: no recording of %s: its decisions are not "
			              "checked\n",
			              setup->members[i].name);
	}
}

static enum exit_code run_audit(const struct options *options)
{
	struct audit *audit = calloc(1, sizeof *audit);
	struct merge merge;
	struct error error;
	bool is_sound;

	if (audit == NULL || recordings_open(&merge, options, &error) != CODE_OK) {
		free(audit);
		return recordings_failed("audit", &error);
	}
	is_sound = look_through(&merge, audit, &error);
	if (is_sound) {
		print(audit, merge.count);
		tell_missing(audit, &merge.players[0]->setup);
	} else if (audit->violation[0] != '\0') {
		recordings_tell(audit->to_ns, "VIOLATED", audit->violation);
	}
	recordings_tell_damage("audit", &merge);
	merge_close(&merge);
	free(audit);
	if (error.code != CODE_OK)
		return recordings_failed("audit", &error);
	return is_sound ? EXIT_DONE : EXIT_REFUSED;
}

enum {
	/* Shown before a broken promise, although they were not asked for. */
	LAST_LINES = 20,
	NS_PER_MS = 1000000,
};

struct line {
	int64_t at_ns;
	char member[NAME_BYTES];
	char text[NOTE_TEXT_BYTES];
	bool is_told;
};

struct replay {
	const struct options *options;
	int64_t since_ns, until_ns;
	struct merge merge;
	struct audit audit;
	struct scenario scenario;
	struct line last[LAST_LINES]; /* of all lines, by their number */
	unsigned line_count;
	int64_t first_ns; /* of the first entry; 0: there is none */
	bool is_any_told;
	bool knows_role; /* a member has the one of --role */
	bool differs;
};

static void tell_line(struct line *line)
{
	if (!line->is_told)
		recordings_tell(line->at_ns, line->member, line->text);
	line->is_told = true;
}

static void add_line(struct replay *replay, const struct player *player, const char *text,
                     bool is_wanted)
{
	struct line *line = &replay->last[replay->line_count++ % LAST_LINES];
	const struct setup *setup = &player->setup;

	*line = (struct line){.at_ns = merge_time(&replay->merge, player)};
	(void)snprintf(line->member, sizeof line->member, "%s", setup->members[setup->self].name);
	(void)snprintf(line->text, sizeof line->text, "%s", text);
	if (!is_wanted || line->at_ns < replay->since_ns)
		return;
	tell_line(line);
	replay->is_any_told = true;
}

/* What is about no role befell the cluster, and may be why a role moved. */
static bool is_wanted(const struct replay *replay, const struct setup *setup, uint64_t role)
{
	const uint8_t index = role == 0 ? setup->role_count : setup_role_of(setup, role);

	return option_text(replay->options, &role_option) == NULL || role == 0 ||
	       (index < setup->role_count &&
	        strcmp(setup->roles[index].name, option_text(replay->options, &role_option)) == 0);
}

static void add_notes(struct replay *replay, const struct player *player)
{
	for (uint16_t i = 0; i < player->effects.count; i++) {
		const struct effect *effect = &player->effects.items[i];
		char text[NOTE_TEXT_BYTES];

		if (effect->kind != EFFECT_NOTE)
			continue;
		note_format(&player->setup, &effect->as.note, text, sizeof text);
		plain_make(text);
		add_line(replay, player, text,
		         is_wanted(replay, &player->setup, effect->as.note.role));
	}
}

static void add_entry(struct replay *replay, const struct player *player)
{
	char text[NOTE_TEXT_BYTES];

	if (player->entry.kind == ENTRY_IMAGE && player->has_gap)
		add_line(replay, player, "(the recording lacks what was before this)", true);
	if (player->differs) {
		(void)snprintf(text, sizeof text,
		               "(from here on failoverd %s decides otherwise than %s did)",
		               FAILOVERD_VERSION, player->version);
		add_line(replay, player, text, true);
	}
	if (player->entry.kind == ENTRY_STEP)
		add_notes(replay, player);
	for (uint8_t i = 0;
	     option_text(replay->options, &role_option) != NULL && i < player->setup.role_count;
	     i++)
		replay->knows_role |= strcmp(player->setup.roles[i].name,
		                             option_text(replay->options, &role_option)) == 0;
}

static void tell_violation(struct replay *replay)
{
	const unsigned count = replay->line_count < LAST_LINES ? replay->line_count : LAST_LINES;

	for (unsigned i = replay->line_count - count; i < replay->line_count; i++)
		tell_line(&replay->last[i % LAST_LINES]);
	recordings_tell(replay->audit.to_ns, "VIOLATED", replay->audit.violation);
}

/* False: nobody is there to type it, so there is no further pause. */
static bool wait_for_enter(void)
{
	int typed;

	(void)fflush(stdout);
	do
		typed = getchar();
	while (typed != '\n' && typed != EOF);
	return typed != EOF;
}

/* Returns whether no promise was broken. */
static bool play(struct replay *replay, struct error *error)
{
	const struct player *player;
	bool pauses = option_is_set(replay->options, &step_option);

	while ((player = merge_turn(&replay->merge, error)) != NULL) {
		const int64_t now_ns = merge_time(&replay->merge, player);
		const unsigned before = replay->line_count;

		if (replay->first_ns == 0)
			replay->first_ns = now_ns;
		if (now_ns > replay->until_ns)
			break;
		add_entry(replay, player);
		replay->differs |= player->differs;
		if (!audit_look(&replay->audit, player, now_ns)) {
			tell_violation(replay);
			return false;
		}
		if (pauses && replay->line_count > before &&
		    replay->last[(replay->line_count - 1) % LAST_LINES].is_told)
			pauses = wait_for_enter();
	}
	return true;
}

/* It goes on beyond a broken promise: that is what the scenario is to show. */
static enum exit_code print_scenario(struct replay *replay)
{
	const struct player *player;
	struct error error;

	while ((player = merge_turn(&replay->merge, &error)) != NULL &&
	       merge_time(&replay->merge, player) <= replay->until_ns)
		scenario_look(&replay->scenario, player, merge_time(&replay->merge, player));
	recordings_tell_damage("replay", &replay->merge);
	merge_close(&replay->merge);
	if (error.code != CODE_OK || scenario_end(&replay->scenario, &error) != CODE_OK)
		return recordings_failed("replay", &error);
	scenario_print(&replay->scenario, stdout);
	return EXIT_DONE;
}

static enum code parse_times(struct replay *replay, struct error *error)
{
	const struct options *options = replay->options;
	const int64_t now = moment_now();
	int64_t since = 0, until = INT64_MAX / NS_PER_MS - 1;

	if (option_is_set(options, &scenario_option) &&
	    (option_text(options, &since_option) != NULL ||
	     option_text(options, &role_option) != NULL || option_is_set(options, &step_option)))
		return error_set(error, CODE_INVALID,
		                 "--scenario does not go with --since, --role or --step");
	if (option_text(options, &since_option) != NULL &&
	    moment_parse(option_text(options, &since_option), now, &since, error) != CODE_OK)
		return error_wrap(error, "--since");
	if (option_text(options, &until_option) != NULL &&
	    moment_parse_end(option_text(options, &until_option), now, since, &until, error) !=
	        CODE_OK)
		return error_wrap(error, "--until");
	if (until < since)
		return error_set(error, CODE_INVALID, "--until is before --since");
	replay->since_ns = since * NS_PER_MS;
	replay->until_ns = (until + 1) * NS_PER_MS - 1; /* with all of that millisecond */
	return CODE_OK;
}

static void tell_nothing(const struct replay *replay)
{
	char first[RECORDINGS_TIME_BYTES];

	recordings_time(replay->first_ns, first);
	(void)fprintf(stderr,
	              "failoverd: replay: nothing was decided in that time; the recordings begin "
	              "at %s\n",
	              first);
}

static enum exit_code run(struct replay *replay)
{
	const char *role = option_text(replay->options, &role_option);
	struct error error;
	bool is_sound;

	if (parse_times(replay, &error) != CODE_OK) {
		(void)recordings_failed("replay", &error);
		return EXIT_USAGE;
	}
	if (recordings_open(&replay->merge, replay->options, &error) != CODE_OK)
		return recordings_failed("replay", &error);
	if (option_is_set(replay->options, &scenario_option))
		return print_scenario(replay);
	is_sound = play(replay, &error);
	recordings_tell_damage("replay", &replay->merge);
	merge_close(&replay->merge);
	const bool is_before_all = replay->first_ns > replay->until_ns;
	if (error.code == CODE_OK && role != NULL && !replay->knows_role && !is_before_all)
		(void)error_set(&error, CODE_NOT_FOUND, "these recordings have no role %s", role);
	if (error.code != CODE_OK)
		return recordings_failed("replay", &error);
	if (!replay->is_any_told && replay->first_ns != 0)
		tell_nothing(replay);
	return is_sound && !replay->differs ? EXIT_DONE : EXIT_REFUSED;
}

static enum exit_code run_replay(const struct options *options)
{
	struct replay *replay = calloc(1, sizeof *replay);
	enum exit_code result = EXIT_REFUSED;

	if (replay == NULL)
		return result;
	replay->options = options;
	result = run(replay);
	free(replay);
	return result;
}

const struct subcommand command_replay = {
    .name = "replay",
    .operands = "[RECORDING...]",
    .most = OPERANDS_MAX,
    .options = {&role_option, &since_option, &until_option, &step_option, &scenario_option,
                &option_state_dir},
    .run = run_replay,
    .summary = "show again what members decided, from their recordings",
    .details = "Feeds the recorded events to the rules of this program; without operands, those of "
	       "this host. Ends at the first broken promise. Exit code 1: there was one, or the "
	       "rules now decide differently.",
};

const struct subcommand command_audit = {
    .name = "audit",
    .operands = "[RECORDING...]",
    .most = OPERANDS_MAX,
    .options = {&option_state_dir},
    .run = run_audit,
    .summary = "check the recordings of all members for broken promises",
    .details = "Checks that no role had two owners, that epochs grew, and that no acknowledged "
	       "command was lost. Exit code 1: something was violated.",
};
