/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The check runs in its own process, as systemd and other services may take seconds to answer. That
 * process has the user, the capabilities and the sandbox of the daemon, so it can become the user
 * of each resource.
 */
#include "daemon/readiness/self_check.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/command.h"
#include "config/digest.h"
#include "config/value.h"
#include "daemon/base/buffer.h"
#include "daemon/base/json.h"
#include "daemon/child/poller.h"
#include "daemon/platform/files.h"
#include "daemon/platform/library.h"
#include "daemon/platform/platform.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/state/file_watch.h"

enum {
	FIRST_AFTER_MS = 10 * 1000,
	EVERY_MS = 10 * 60 * 1000,
	/* The shorter intervals while the status shows a lack or a warning: an operator may be
	 * waiting for it to disappear. */
	LACK_EVERY_MS = 2 * 1000,
	WARNING_EVERY_MS = 60 * 1000,
	/* Runs at the shorter intervals take at most a tenth of the time. */
	REST_TIMES = 10,
	TIME_LIMIT_MS = 60 * 1000,
	/* How long a result counts as recent: longer than a member waits between two queries; see
	 * remote.c. */
	RECENT_MS = 2000,
	/* The exit status of `check` if it cannot use the configuration or the key. */
	STATUS_UNUSABLE = 5,
};

/* The index of the resource that a row is about, or resource_count. */
static uint8_t find_resource(const struct config *config, const char *what)
{
	const size_t length = strcspn(what, " :");

	for (uint8_t i = 0; i < config->resource_count; i++)
		if (strlen(config->resources[i].name) == length &&
		    strncmp(config->resources[i].name, what, length) == 0)
			return i;
	return config->resource_count;
}

static bool begins_with(const char *text, const char *start)
{
	return strncmp(text, start, strlen(start)) == 0;
}

/* Returns whether a finding goes into the status. Findings about the passive witness do not: the
 * daemon tries the witness all the time, and has newer results than the check. */
static bool is_for_status(const struct config *config, bool is_lack, const char *text)
{
	return find_resource(config, text) < config->resource_count ||
	       begins_with(text, "fence ") ||
	       (is_lack ? !begins_with(text, "witness ") : begins_with(text, "notify:"));
}

static bool is_in(const struct self_check_list *list, const char *text)
{
	for (unsigned i = 0; i < list->count; i++)
		if (strcmp(list->items[i].text, text) == 0)
			return true;
	return false;
}

/* Returns a slot for a finding, or NULL. In a full list, a lack replaces a warning. */
static struct self_check_finding *find_place(struct self_check_list *list, bool is_lack)
{
	if (list->count < SELF_CHECK_FINDINGS)
		return &list->items[list->count++];
	for (unsigned i = list->count; is_lack && i-- > 0;)
		if (!list->items[i].is_lack)
			return &list->items[i];
	return NULL;
}

static void add_finding(struct self_check *check, bool is_lack, bool is_shown, const char *text)
{
	struct self_check_finding *finding = find_place(&check->next, is_lack);

	if (finding == NULL)
		return;
	finding->is_lack = is_lack;
	finding->is_shown = is_shown;
	(void)snprintf(finding->text, sizeof finding->text, "%s", text);
	if (is_shown && !is_in(&check->reported, text))
		log_write(check->settings.log, LEVEL_WARNING, "check: %s", text);
}

/* The check reads the file on disk. What an edit there would lack says nothing about the resource
 * that this daemon would start, so the definitions have to be equal. */
static void note_lack(struct self_check *check, const char *text, uint64_t prevented)
{
	const struct config *config = check->settings.config;
	const uint8_t i = find_resource(config, text);

	if (i < config->resource_count && check->lacks[i][0] == '\0' &&
	    digest_program(&config->resources[i]) == prevented)
		(void)snprintf(check->lacks[i], sizeof check->lacks[i], "%.*s",
		               HOST_ROLE_WHY_BYTES - 1, text);
}

/* Lines that are not JSON come from the standard error of `check`, and are ignored. */
static void take_line(struct self_check *check)
{
	cJSON *row = cJSON_Parse(check->line);
	const bool is_lack = json_equals(row, "verdict", "missing");
	const char *text = json_string(row, "finding", "");

	check->row_count += json_get(row, "verdict") != NULL;
	if (is_lack)
		note_lack(check, text, strtoull(json_string(row, "prevents", "0"), NULL, 10));
	if (is_lack || json_equals(row, "verdict", "warning"))
		add_finding(check, is_lack, is_for_status(check->settings.config, is_lack, text),
		            text);
	cJSON_Delete(row);
}

/* Splits the check's output into lines. output_lines.h is not used, because it leaves lines out
 * when there are many, which would lose findings. */
static void on_output(void *context, const char *bytes, size_t length)
{
	struct self_check *check = context;

	for (size_t i = 0; i < length; i++) {
		if (bytes[i] != '\n') {
			if (bytes[i] != '\r' && check->length < sizeof check->line - 1)
				check->line[check->length++] = bytes[i];
			continue;
		}
		check->line[check->length] = '\0';
		take_line(check);
		check->length = 0;
	}
}

static bool shows(const struct self_check *check, bool is_lack)
{
	for (unsigned i = 0; i < check->reported.count; i++)
		if (check->reported.items[i].is_shown &&
		    check->reported.items[i].is_lack == is_lack)
			return true;
	return false;
}

static struct span pause_after_run(const struct self_check *check)
{
	const struct span rest = span_times(
	    instant_since(check->tried_at, poller_state(check->poller)->began), REST_TIMES);
	const struct span pause = span_ms(shows(check, true)    ? LACK_EVERY_MS
	                                  : shows(check, false) ? WARNING_EVERY_MS
	                                                        : EVERY_MS);

	return rest.ns > pause.ns ? rest : pause;
}

static uint64_t find_active_roles(const struct self_check *check)
{
	uint64_t roles = 0;

	for (uint8_t r = 0; r < check->settings.config->setup.role_count; r++)
		roles |= (uint64_t)check->settings.roles[r].active << r;
	return roles;
}

/* The finding that the program of the role's hook cannot be run, or NULL. */
static const char *find_lack_of_hook(const struct self_check *check, uint8_t role)
{
	const struct command *hook = hook_command(check->settings.config, role);
	char row[sizeof hook->words + sizeof " hook: :"];

	(void)snprintf(row, sizeof row, " hook: %s:", hook->words);
	for (unsigned i = 0; hook->word_count > 0 && i < check->reported.count; i++)
		if (check->reported.items[i].is_lack &&
		    strstr(check->reported.items[i].text, row) != NULL)
			return check->reported.items[i].text;
	return NULL;
}

/* The finding that this node would not obey a fencing that the role relies on, or NULL. */
static const char *find_lack_of_sbd(const struct self_check *check, uint8_t role)
{
	const struct setup *setup = &check->settings.config->setup;

	if (!setup->roles[role].fences && !setup->is_pair)
		return NULL;
	for (unsigned i = 0; i < check->reported.count; i++)
		if (check->reported.items[i].is_lack &&
		    strstr(check->reported.items[i].text, SELF_CHECK_NO_SBD) != NULL)
			return check->reported.items[i].text;
	return NULL;
}

/* An earlier resource of the role may bring what a later one lacks, for example by mounting a file
 * system. Such a lack counts only if the resource is known to be complete without the role. */
static void judge_role(struct self_check *check, uint8_t r, bool was_active)
{
	const struct config *config = check->settings.config;
	const char *why = find_lack_of_hook(check, r);
	bool may_be_provided = false;

	if (why == NULL)
		why = find_lack_of_sbd(check, r);
	for (uint8_t place = 0; place < config->roles[r].resource_count; place++) {
		const uint8_t i = config->roles[r].resources[place];

		if (check->lacks[i][0] == '\0')
			check->is_self_contained[i] |= !was_active;
		else if (why == NULL && config_is_critical(config, r, place) &&
		         (!may_be_provided || check->is_self_contained[i]))
			why = check->lacks[i];
		may_be_provided |= resource_kind(config->resources[i].type)->may_provide;
	}
	check->settings.fitness(check->settings.context, r, CONDITION_CHECK, why);
}

/* A run that is not complete proves of no resource that it lacks nothing. */
static void judge_roles(struct self_check *check, bool is_complete)
{
	const uint64_t active = check->active_roles | find_active_roles(check);

	for (uint8_t r = 0; r < check->settings.config->setup.role_count; r++)
		if (setup_role_lists(&check->settings.config->setup.roles[r],
		                     check->settings.config->setup.self))
			judge_role(check, r, !is_complete || (active >> r & 1) != 0);
}

/* Warns if a library of the worker was replaced. The check command cannot find this out, because no
 * other process may inspect the worker. */
static void check_own_libraries(struct self_check *check)
{
	char file[LIBRARY_PATH_BYTES], text[SELF_CHECK_TEXT_BYTES];

	if (!library_is_replaced_here(file))
		return;
	(void)snprintf(text, sizeof text,
	               "the daemon still uses %s, which was replaced on disk: run `failoverd "
	               "reload --keep-config`",
	               file);
	add_finding(check, false, true, text);
}

static void on_ended(void *context, const struct program_end *end)
{
	struct self_check *check = context;
	const bool is_unusable = end->child.exited && end->child.status == STATUS_UNUSABLE;
	/* A process that cannot execute failoverd-tools exits without a row. */
	const bool is_complete = end->child.exited && check->row_count > 0;

	check->tried_at = platform_now();
	if (is_unusable)
		add_finding(check, true, true,
		            "the configuration file or the key cannot be used, so a restart would "
		            "fail or keep the earlier file: see `failoverd check` there");
	/* Earlier findings may have been repaired since. */
	if (is_complete || is_unusable)
		check->ended_at = check->tried_at;
	else
		add_finding(
		    check, false, true,
		    "the periodic check of this host did not finish: see `failoverd check` there");
	check_own_libraries(check);
	check->reported = check->next;
	judge_roles(check, is_complete);
	/* The file watch notices the repair of the configuration or of the key. */
	check->interval = is_unusable ? span_ms(WARNING_EVERY_MS) : pause_after_run(check);
}

bool self_check_command(struct command *command, char *const *argv)
{
	size_t length = sizeof "check --json";

	for (char *const *word = argv; *word != NULL; word++)
		length += strlen(*word) + 1;
	if (length > sizeof command->words)
		return false;
	command_add(command, COMMAND_SELF);
	command_add(command, "check");
	for (char *const *word = argv + 2; word[0] != NULL; word += 2) {
		if (strcmp(word[0], "--log-level") == 0)
			continue;
		command_add(command, word[0]);
		command_add(command, word[1]);
	}
	command_add(command, "--json");
	return true;
}

struct child_options self_check_options(const struct command *command)
{
	static const char *const environment[] = {"PATH=/usr/sbin:/usr/bin:/sbin:/bin",
	                                          SELF_CHECK_READS_ONLY "=1", NULL};

	return (struct child_options){
	    .command = command,
	    .environment = environment,
	    .directory = "",
	    .name = "check",
	    .keeps_rights = true,
	};
}

static void start(void *context)
{
	struct self_check *check = context;
	const struct child_options options = self_check_options(&check->command);
	struct error error;

	check->reason = check->next_reason;
	check->next_reason = SELF_CHECK_PERIODIC;
	check->next.count = 0;
	check->row_count = 0;
	check->active_roles = find_active_roles(check);
	memset(check->lacks, 0, check->settings.config->resource_count * sizeof *check->lacks);
	check->length = 0;
	if (poller_run(check->poller, &options, &error) == CODE_OK)
		return;
	log_write(check->settings.log, LEVEL_DEBUG, "check: %s", error.text);
	check->tried_at = platform_now();
	check->interval = span_ms(EVERY_MS);
}

static struct polling_rules rules_of(const void *context)
{
	const struct self_check *check = context;

	return (struct polling_rules){.interval = check->interval,
	                              .timeout = span_ms(TIME_LIMIT_MS),
	                              .not_before = check->next_reason == SELF_CHECK_PERIODIC
	                                                ? check->calm_at
	                                                : (struct instant){0}};
}

/* Starts a run now, or as soon as the current run has ended. */
static void request(struct self_check *check, enum self_check_reason reason)
{
	check->next_reason = reason;
	poller_request(check->poller, INSTANT_PAST);
	(void)poller_turn(check->poller, true);
}

void self_check_pause(struct self_check *check, struct instant until)
{
	check->calm_at = until;
}

bool self_check_refresh(struct self_check *check)
{
	const bool is_recent =
	    check->tried_at.ns != 0 &&
	    instant_since(platform_now(), check->tried_at).ns < span_ms(RECENT_MS).ns;

	/* Report a lack only from a run that began after the request, as it may have been repaired
	 * since an earlier one. */
	if (check->poller == nullptr ||
	    (is_recent && (!shows(check, true) || (check->reason == SELF_CHECK_REFRESHED &&
	                                           !self_check_is_running(check)))))
		return true;
	if (!self_check_is_running(check))
		request(check, SELF_CHECK_REFRESHED);
	return false;
}

void self_check_repeat(struct self_check *check)
{
	if (check->poller != nullptr)
		request(check, SELF_CHECK_REPEATED);
}

/* During a run, a file change stays pending in the watch, because that run may have checked too
 * early. */
void self_check_turn(struct self_check *check, struct instant now)
{
	if (check->files != NULL && !self_check_is_running(check) &&
	    instant_since(now, check->tried_at).ns >= span_ms(RECENT_MS).ns &&
	    file_watch_take_change(check->files))
		poller_hasten(check->poller);
}

bool self_check_is_running(const struct self_check *check)
{
	return check->poller != nullptr && poller_is_busy(check->poller);
}

bool self_check_shows_findings(const struct self_check *check)
{
	return shows(check, true) || shows(check, false);
}

void self_check_describe(const struct self_check *check, cJSON *json)
{
	cJSON *missing = cJSON_AddArrayToObject(json, "missing");

	if (check->poller == nullptr)
		return;
	for (char *const *word = check->settings.argv + 2; word[0] != NULL; word += 2)
		if (strcmp(word[0], "--config") == 0)
			(void)cJSON_AddStringToObject(json, "config", word[1]);
	for (unsigned i = 0; i < check->reported.count; i++)
		if (check->reported.items[i].is_lack)
			json_sentence(missing, "%s", check->reported.items[i].text);
}

/* --- the files that are watched */

static void add_path(struct buffer *paths, const char *path)
{
	if (path == NULL || !value_is_absolute(path))
		return;
	for (size_t at = 0; at < paths->length; at += strlen(paths->text + at) + 1)
		if (strcmp(paths->text + at, path) == 0)
			return;
	buffer_add_bytes(paths, path, strlen(path) + 1);
}

static void add_program(struct buffer *paths, const struct command *command)
{
	if (command->word_count == 0)
		return;
	add_path(paths, command->words);
	add_path(paths, interpreter_operand(command));
}

static void add_secret_files(struct buffer *paths, const struct command *files)
{
	for (uint8_t i = 0; i < files->word_count; i++)
		add_path(paths, assignment_value(command_word(files, i)));
}

static void add_resource_files(struct buffer *paths, const struct config *config, uint8_t index)
{
	const struct config_resource *resource = &config->resources[index];

	add_program(paths, &resource->start);
	add_program(paths, &resource->stop);
	add_program(paths, &resource->status);
	add_secret_files(paths, &resource->secret_files);
	add_path(paths, resource->directory);
	add_path(paths, resource->tsig_key);
	add_path(paths, resource->keytab);
	for (uint8_t i = 0; i < config->probe_count; i++)
		if (config->probes[i].resource == index && config->probes[i].kind == PROBE_EXEC)
			add_program(paths, &config->probes[i].words);
}

static void add_configured_files(struct buffer *paths, const struct config *config)
{
	add_program(paths, &config->notify);
	add_secret_files(paths, &config->secret_files);
	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		const struct config_role *role = &config->roles[r];

		if (!setup_role_lists(&config->setup.roles[r], config->setup.self))
			continue;
		add_program(paths, &config->hook);
		add_program(paths, &role->hook);
		add_program(paths, &role->notify);
		add_program(paths, &role->notify_state);
		for (uint8_t i = 0; i < role->resource_count; i++)
			add_resource_files(paths, config, role->resources[i]);
	}
	for (uint8_t i = 0; i < config->fence_count; i++) {
		add_path(paths, config->fences[i].agent);
		add_secret_files(paths, &config->fences[i].secret_files);
	}
}

static enum code watch_files(struct self_check *check, struct error *error)
{
	struct buffer paths = {0};

	for (char *const *word = check->settings.argv + 2; word[0] != NULL; word += 2)
		if (strcmp(word[0], "--config") == 0 || strcmp(word[0], "--key") == 0)
			buffer_add_bytes(&paths, word[1], strlen(word[1]) + 1);
	add_path(&paths, platform_places()->users);
	add_path(&paths, platform_places()->groups);
	add_configured_files(&paths, check->settings.config);
	const enum code code = paths.length > 0
	                           ? file_watch_open(&check->files, paths.text, paths.length, error)
	                           : CODE_OK;

	buffer_clear(&paths);
	return code;
}

enum code self_check_open(struct self_check *check, const struct self_check_settings *settings,
                          struct error *error)
{
	check->settings = *settings;
	if (settings->argv == NULL)
		return CODE_OK;
	if (!self_check_command(&check->command, settings->argv)) {
		log_write(
		    settings->log, LEVEL_WARNING,
		    "check: periodic checks are disabled: the daemon's file paths are too long");
		return CODE_OK;
	}
	check->poller = poller_open(settings->loop, &(struct poller_settings){.context = check,
	                                                                      .rules = rules_of,
	                                                                      .start = start,
	                                                                      .output = on_output,
	                                                                      .ended = on_ended});
	if (check->poller == nullptr)
		return error_set(error, CODE_SYSTEM, "out of memory");
	poller_request(check->poller, instant_plus(platform_now(), span_ms(FIRST_AFTER_MS)));
	return watch_files(check, error);
}

void self_check_close(struct self_check *check)
{
	file_watch_close(check->files);
	check->files = NULL;
	poller_close(check->poller);
	check->poller = nullptr;
}
