/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each member's part of `config push` and `config rollback`: check and stage a configuration, then
 * switch to it. Every step can be repeated, even after a kill.
 */
#include "tools/config/member.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/base/cleanup.h"
#include "daemon/main/host.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/process.h"
#include "daemon/platform/run_as.h"
#include "daemon/state/keys.h"
#include "daemon/state/versions.h"
#include "tools/client/client.h"
#include "tools/client/transport.h"
#include "tools/config/applied.h"
#include "tools/config/judge.h"
#include "tools/config/plan.h"
#include "tools/config/reload.h"
#include "tools/config/verify.h"

static const struct cli_option replaces_option = {
    .name = "--replaces",
    .value = "DIGEST",
    .help = "refuse unless the configuration file has this digest"};
static const struct cli_option new_service_option = {
    .name = "--new-service",
    .value = "RESOURCE",
    .help = "print the host check's warnings about this new resource"};
static const struct cli_option unfixed_option = {
    .name = "--unfixed", .help = "accept that the host still starts the new service itself"};

/* --- retired keys */

static struct config *config_keys_in_use(const struct options *options)
{
	return config_in_use(options, client_lock_holder(options->run_dir) != 0);
}

enum code config_keys_check(const struct options *options, const char *text, size_t length,
                            struct error *error)
{
	struct config *in_use = config_keys_in_use(options), *after = config_of_text(text, length);
	const enum code code = in_use != NULL && after != NULL
	                           ? known_keys_check(options->state_dir, in_use, after, error)
	                           : CODE_OK;

	free(after);
	free(in_use);
	return code;
}

static enum exit_code fail(const struct error *error)
{
	(void)fprintf(stderr, "failoverd: config: %s\n", error->text);
	return EXIT_REFUSED;
}

/* Locks the configuration files. Waits for only half of --timeout: the pushing host aborts a step
 * after --timeout, and must learn before then who holds the lock. */
static enum code lock_files(const struct options *options, struct versions *versions,
                            struct error *error)
{
	return versions_open(versions, options->config, span_divided(options->timeout, 2), error);
}

/* Begins a step: allocates *version, locks the configuration files, and makes sure that the step
 * finishes even if the reader of its output goes away. */
static enum code begin(const struct options *options, struct versions *versions,
                       struct version **version, struct error *error)
{
	(void)platform_outlive_readers(true);
	*version = calloc(1, sizeof **version);
	if (*version == NULL)
		return error_set(error, CODE_SYSTEM,
		                 "out of memory while loading the configuration");
	return lock_files(options, versions, error);
}

/* With --replaces, checks that the current file has that digest or `digest`, so that no other edit
 * is lost. The files must be locked. Overwrites *scratch. */
static enum code check_replaced(const struct options *options, const struct versions *versions,
                                const char *digest, struct version *scratch, struct error *error)
{
	const char *replaces = option_text(options, &replaces_option);
	const enum code code =
	    replaces != NULL ? version_read(versions->file, scratch, error) : CODE_OK;

	if (replaces == NULL || code != CODE_OK || strcmp(scratch->digest, replaces) == 0 ||
	    strcmp(scratch->digest, digest) == 0)
		return code;
	return error_set(error, CODE_EXISTS,
	                 "%s has been changed meanwhile, and this command would overwrite that "
	                 "change: finish or undo the change, and try again",
	                 versions->file);
}

/* --- receive */

static enum code read_input(const char *digest, struct version *version, struct error *error)
{
	const enum code code = file_read_input((uint8_t *)version->text, sizeof version->text,
	                                       &version->length, error);

	if (code != CODE_OK)
		return code;
	version_seal(version);
	return strcmp(version->digest, digest) == 0
	           ? CODE_OK
	           : error_set(error, CODE_DAMAGED,
	                       "the configuration file did not arrive as it was sent: %zu bytes "
	                       "with the digest %s, expected %s",
	                       version->length, version->digest, digest);
}

static bool begins_with(const char *text, const char *start)
{
	return strncmp(text, start, strlen(start)) == 0;
}

/* Returns the rest of a `check` output line after the verdict and the new service's name, or NULL
 * if the line is about something else. */
static const char *about_new_service(const struct options *options, const char *line)
{
	const char *resource = option_text(options, &new_service_option);

	line += strcspn(line, " \n");
	line += strspn(line, " ");
	return resource != NULL && begins_with(line, resource) && line[strlen(resource)] == ' '
	           ? line + strlen(resource) + 1
	           : NULL;
}

struct check_lines {
	struct buffer missing;
	struct buffer *warnings; /* borrowed; receives only the warnings about the new service */
	unsigned excused;        /* the number of MISSING lines that --unfixed accepts */
};

/* Sorts the lines of `check` into missing, excused and warnings. Warnings in the "service" row,
 * which says who else starts the service and whether it runs, are dropped: `config add-role` has
 * already shown them. */
static void sort_lines(const struct options *options, const char *line, struct check_lines *lines)
{
	while (line != NULL && *line != '\0') {
		const size_t length = strcspn(line, "\n");
		const char *row = about_new_service(options, line);
		const bool is_fixable =
		    row != NULL &&
		    (begins_with(row, "service:") || begins_with(row, "unit: nothing can start"));

		if (begins_with(line, "MISSING") && is_fixable &&
		    option_is_set(options, &unfixed_option))
			lines->excused++;
		else if (begins_with(line, "MISSING"))
			buffer_add(&lines->missing, "%.*s\n", (int)length, line);
		else if (begins_with(line, "warning") && row != NULL && !is_fixable)
			buffer_add(lines->warnings, "%.*s\n", (int)length, line);
		line += length + (line[length] == '\n');
	}
}

/* Runs `failoverd check` as a child, because that switches to the daemon's user permanently. */
static enum exit_code check(const struct options *options, const char *staged,
                            struct buffer *warnings)
{
	const char *const words[] = {"check", NULL};
	struct buffer output = {0}, problems = {0};
	const struct transport_pipes pipes = {.output = &output, .problems = &problems};
	const int code = transport_run_self(options, staged, words, &pipes, options->timeout);
	struct check_lines lines = {.warnings = warnings};

	sort_lines(options, output.text, &lines);
	const bool has_passed =
	    code == EXIT_DONE || (code == EXIT_REFUSED && lines.excused > 0 &&
	                          lines.missing.length == 0 && !lines.missing.has_failed);
	if (!has_passed)
		(void)fprintf(stderr, "%s%s", problems.text != NULL ? problems.text : "",
		              lines.missing.text != NULL ? lines.missing.text : "");
	buffer_clear(&lines.missing);
	buffer_clear(&output);
	buffer_clear(&problems);
	return has_passed ? EXIT_DONE : EXIT_REFUSED;
}

/* Loads the staged file without printing warnings, which `check` has already printed. */
static enum exit_code open_staged(struct host **host, const struct options *options,
                                  const char *staged)
{
	struct options lenient = *options;

	lenient.config = staged;
	lenient.only_errors = true;
	return host_open_for_daemon(host, &lenient);
}

/* Judges the edit for this member, and describes the changes; without a daemon there are none. */
static enum exit_code preview(const struct options *options, const char *staged,
                              unsigned objections, struct buffer *changes)
{
	struct host *host = NULL;
	struct reload_plan plan = {0};
	struct error error = {0};

	if (open_staged(&host, options, staged) == EXIT_DONE)
		(void)reload_plan_make(&plan, options, &host->config,
		                       EDIT_UNSAFE | (options->force ? 0 : objections),
		                       &(struct error){0});
	buffer_add(changes, "%s", plan.changes.text != NULL ? plan.changes.text : "");
	if (plan.obstacle != NULL && !plan.is_current)
		(void)error_set(&error, CODE_DENIED, "%s", plan.obstacle);
	else if (plan.verdict.objection != EDIT_ACCEPTED)
		(void)error_set(&error, CODE_DENIED, "%s%s", plan.verdict.why.text,
		                plan.verdict.objection != EDIT_UNSAFE ? " (--force overrides this)"
		                                                      : "");
	reload_plan_clear(&plan);
	host_close(host);
	return error.code == CODE_OK ? EXIT_DONE : fail(&error);
}

/* Checks that the daemon's user can read a file that becomes private. Such a file is shared only
 * with the daemon's usual group. */
static enum code check_readable(const struct options *options, const struct versions *versions,
                                struct error *error)
{
	struct user user;

	if (file_is_private(versions->file) || !file_is_private(versions->staged) ||
	    platform_lesser_writer(options->state_dir, &user, error) != CODE_OK ||
	    platform_may_use(&user, versions->staged, USE_READ, error) != CODE_DENIED)
		return CODE_OK;
	return error_set(error, CODE_DENIED,
	                 "the new configuration file is private, and the daemon's user %s could "
	                 "not read it: give %s a group of that user and mode 640",
	                 user.name, versions->file);
}

static enum exit_code stage(const struct options *options, const struct versions *versions,
                            const struct version *version, unsigned objections,
                            struct buffer *changes)
{
	struct error error;

	if (version_write(versions, versions->staged, version, &error) != CODE_OK)
		return fail(&error);
	enum exit_code result = check_readable(options, versions, &error) == CODE_OK &&
	                                versions_try_switch(versions, &error) == CODE_OK
	                            ? check(options, versions->staged, changes)
	                            : fail(&error);
	if (result == EXIT_DONE)
		result = preview(options, versions->staged, objections, changes);
	if (result != EXIT_DONE)
		file_remove(versions->staged);
	return result;
}

static void print_changes(struct buffer *changes)
{
	(void)fputs(changes->text != NULL ? changes->text : "", stdout);
	buffer_clear(changes);
}

static enum exit_code run_config_receive(const struct options *options)
{
	struct versions versions;
	struct version *version = NULL;
	struct error error;
	struct buffer changes = {0};
	enum exit_code result = EXIT_REFUSED;
	enum code code = begin(options, &versions, &version, &error);

	if (code == CODE_OK)
		code = check_replaced(options, &versions, options->operands[0], version, &error);
	if (code == CODE_OK) {
		version->is_private = options->operand_count > 1 &&
		                      strcmp(options->operands[1], RECEIVE_PRIVATE) == 0;
		code = read_input(options->operands[0], version, &error);
	}
	result = code == CODE_OK ? stage(options, &versions, version, EDIT_NEEDS_FORCE, &changes)
	                         : fail(&error);
	if (result == EXIT_DONE) {
		(void)printf(ANSWER_STAGED "%s\n", version->digest);
		print_changes(&changes);
	}
	buffer_clear(&changes);
	free(version);
	return result;
}

static enum exit_code run_config_discard(const struct options *options)
{
	struct versions versions;
	struct version *version = NULL;
	struct error error;
	const enum code code = begin(options, &versions, &version, &error);

	if (code == CODE_OK && (options->operand_count == 0 ||
	                        (version_read(versions.staged, version, &error) == CODE_OK &&
	                         strcmp(version->digest, options->operands[0]) == 0)))
		file_remove(versions.staged);
	free(version);
	return code == CODE_OK ? EXIT_DONE : fail(&error);
}

/* --- switch */

/* Finds the staged file with this digest, or sets *is_in_use if it is already the current file.
 * That happens if a command was killed after switching, or if the operator edited the file in
 * place. */
static enum code find_staged(const struct versions *versions, const char *digest,
                             struct version *version, bool *is_in_use, struct error *error)
{
	enum code code = version_read(versions->file, version, error);

	*is_in_use = code == CODE_OK && strcmp(version->digest, digest) == 0;
	if (*is_in_use || (code != CODE_OK && code != CODE_NOT_FOUND))
		return code;
	code = version_read(versions->staged, version, error);
	if (code == CODE_OK && strcmp(version->digest, digest) == 0)
		return CODE_OK;
	return error_set(error, CODE_NOT_FOUND,
	                 "the staged configuration %s is not the file that was sent: another "
	                 "`failoverd config` has replaced or discarded it; try again",
	                 versions->staged);
}

/* Installs the new configuration file and reloads the daemon, unless another member has to switch
 * first. Restores the old file if the daemon refuses the new one. */
static enum exit_code take_over(const struct options *options, const struct versions *versions,
                                bool is_in_use, bool is_back, const char **answer)
{
	struct host *host = NULL;
	struct reload_plan plan = {0};
	struct error error;
	enum exit_code result =
	    open_staged(&host, options, is_in_use ? versions->file : versions->staged);
	enum code code = CODE_OK;

	if (result == EXIT_DONE)
		code = reload_plan_make(&plan, options, &host->config, EDIT_TOO_EARLY, &error);
	/* If no daemon runs, leave the applied copy of the old configuration in place when the next
	 * start needs it to keep a renamed role stopped. */
	const bool needs_old_copy = code == CODE_NOT_FOUND &&
	                            judge_edit(options, &host->config, NULL, 0, NULL).stopped != 0;
	host_close(host);
	*answer = code == CODE_OK ? ANSWER_SWITCHED : ANSWER_INSTALLED;
	if (result == EXIT_DONE && code != CODE_OK && code != CODE_NOT_FOUND)
		result = fail(&error);
	if (result == EXIT_DONE && plan.verdict.objection == EDIT_TOO_EARLY) {
		(void)printf(ANSWER_WAITS "%s\n", plan.verdict.why.text);
		result = EXIT_REFUSED;
	}
	if (result == EXIT_DONE && !is_in_use && versions_switch(versions, &error) != CODE_OK)
		result = fail(&error);
	else if (result == EXIT_DONE) {
		if (code == CODE_OK && (!plan.is_current || reload_was_refused(options)))
			result =
			    reload_run(options, EDIT_UNSAFE | EDIT_TOO_EARLY,
			               is_back ? "a push has failed or was rolled back" : nullptr);
		/* Keep the new file after EXIT_NOT_RUNNING too, which means that the daemon has
		 * accepted the file but does not answer yet. */
		const bool is_kept = result == EXIT_DONE || result == EXIT_NOT_RUNNING;
		if (is_kept && !needs_old_copy)
			applied_keep(versions->file);
		if (versions_settle(versions, is_kept, &error) != CODE_OK)
			result = fail(&error);
	}
	reload_plan_clear(&plan);
	return result;
}

static enum exit_code switch_to(const struct options *options, const struct versions *versions,
                                const char *digest, struct version *version, bool is_back,
                                const char **answer)
{
	struct error error;
	bool is_in_use = false;

	if (check_replaced(options, versions, digest, version, &error) != CODE_OK ||
	    find_staged(versions, digest, version, &is_in_use, &error) != CODE_OK ||
	    (is_in_use && versions_restrict(versions, &error) != CODE_OK))
		return fail(&error);
	struct config *undone = is_back ? config_keys_in_use(options) : NULL;
	const enum exit_code result = take_over(options, versions, is_in_use, is_back, answer);
	if (result == EXIT_DONE) {
		file_remove(versions->staged);
		config_keys_undo(options, undone, version);
	}
	free(undone);
	return result;
}

static enum exit_code run_config_switch(const struct options *options)
{
	const char *digest = options->operands[0], *answer = "";
	const bool is_back =
	    options->operand_count > 1 && strcmp(options->operands[1], SWITCH_BACK) == 0;
	struct versions versions;
	struct version *version = NULL;
	struct error error;
	const enum code code = begin(options, &versions, &version, &error);
	const enum exit_code result =
	    code != CODE_OK ? fail(&error)
			    : switch_to(options, &versions, digest, version, is_back, &answer);

	if (result == EXIT_DONE)
		(void)printf("%s%s\n", answer, digest);
	free(version);
	return result;
}

/* Switches back to `version`, which is staged and gets overwritten. */
static enum exit_code switch_back(const struct options *options, const struct versions *versions,
                                  struct version *version)
{
	char digest[DIGEST_TEXT_BYTES];
	const char *answer = "";

	memcpy(digest, version->digest, sizeof digest);
	return switch_to(options, versions, digest, version, true, &answer);
}

static enum exit_code roll_back_and_verify(const struct options *options,
                                           const struct versions *versions, struct version *version)
{
	[[gnu::cleanup(cleanup_memory)]] struct version *before = calloc(1, sizeof *before);
	struct error error;

	if (options->force || before == nullptr || !applied_read(options, before) ||
	    version_local_meaning(before) == version_local_meaning(version))
		return switch_back(options, versions, version);
	[[gnu::cleanup(cleanup_verification)]] struct verification *verification =
	    verification_open(options, VERIFY_MEMBER, before, version, true);
	const enum exit_code result =
	    verification != nullptr ? switch_back(options, versions, version) : EXIT_REFUSED;

	if (result != EXIT_DONE || verification_wait(verification))
		return result;
	(void)command_fail(options, "undoing the rollback");
	if (version_write(versions, versions->staged, before, &error) != CODE_OK)
		return fail(&error);
	if (switch_back(options, versions, before) != EXIT_DONE)
		return command_fail(options,
		                    "the rollback has not been undone; see `failoverd status`");
	return command_fail(options, "the rollback is undone%s",
	                    verification_wait_restored(verification)
	                        ? ", and the roles are up again"
	                        : "; see `failoverd status`");
}

enum exit_code config_rollback_here(const struct options *options)
{
	struct versions versions;
	struct version *version = NULL;
	struct error error;
	struct buffer changes = {0};
	const char *path = NULL;
	enum exit_code result;
	enum code code = begin(options, &versions, &version, &error);

	if (code == CODE_OK)
		code = applied_choose(options, &versions, &path, &error);
	if (code == CODE_OK)
		code = version_read(path, version, &error);
	result = code == CODE_OK
	             ? stage(options, &versions, version, EDIT_NEEDS_FORCE | EDIT_OUTAGE, &changes)
	             : fail(&error);
	if (result == EXIT_DONE && options->dry_run) {
		print_changes(&changes);
		file_remove(versions.staged);
	} else if (result == EXIT_DONE) {
		result = roll_back_and_verify(options, &versions, version);
	}
	buffer_clear(&changes);
	free(version);
	return result;
}

const struct subcommand command_config_receive = {
    .name = "internal receive",
    .operands = "DIGEST [private]",
    .least = 1,
    .most = 2,
    .options = {&option_force, &replaces_option, &new_service_option, &unfixed_option, HOST_OPTIONS,
                &option_timeout},
    .run = run_config_receive,
    .summary = "check and stage the configuration on standard input",
};

const struct subcommand command_config_switch = {
    .name = "internal switch",
    .operands = "DIGEST [back]",
    .least = 1,
    .most = 2,
    .options = {&replaces_option, HOST_OPTIONS, &option_timeout},
    .run = run_config_switch,
    .summary = "switch to the configuration that a push has staged",
};

const struct subcommand command_config_discard = {
    .name = "internal discard",
    .operands = "[DIGEST]",
    .most = 1,
    .options = {HOST_OPTIONS, &option_timeout},
    .run = run_config_discard,
    .summary = "remove the configuration that a push has staged",
};
