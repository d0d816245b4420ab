/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A process of its own, as systemd and other services may take seconds to answer. It has the user,
 * the capabilities and the sandbox of the daemon, so it can become the user of each resource.
 */
#include "daemon/observe/self_check.h"

#include <stdio.h>
#include <string.h>

#include "config/command.h"
#include "daemon/base/timer.h"
#include "daemon/platform/platform.h"
#include "daemon/run/program.h"

enum {
	FIRST_AFTER_MS = 10 * 1000,
	EVERY_MS = 10 * 60 * 1000,
	/* While the status shows a lack, or a warning: an operator may be waiting for it to go. */
	LACK_EVERY_MS = 2 * 1000,
	WARNING_EVERY_MS = 60 * 1000,
	/* Those runs take at most a tenth of the time. */
	REST_TIMES = 10,
	TIME_LIMIT_MS = 60 * 1000,
	/* Longer than a member waits between two questions, see remote.c. */
	RECENT_MS = 2000,
	/* The exit status of `check` if it cannot use the configuration or the key. */
	STATUS_UNUSABLE = 5,
};

static bool is_of_resource(const struct config *config, const char *what)
{
	const size_t length = strcspn(what, " :");

	for (uint8_t i = 0; i < config->resource_count; i++)
		if (strlen(config->resources[i].name) == length &&
		    strncmp(config->resources[i].name, what, length) == 0)
			return true;
	return strncmp(what, "fence ", 6) == 0;
}

static bool is_in(const struct self_check_list *list, const char *text)
{
	for (unsigned i = 0; i < list->count; i++)
		if (strcmp(list->items[i].text, text) == 0)
			return true;
	return false;
}

/* In a full list, what is missing takes the place of a warning. NULL: there is no place. */
static struct self_check_finding *find_place(struct self_check_list *list, bool is_lack)
{
	if (list->count < SELF_CHECK_FINDINGS)
		return &list->items[list->count++];
	for (unsigned i = list->count; is_lack && i-- > 0;)
		if (!list->items[i].is_lack)
			return &list->items[i];
	return NULL;
}

static void add_finding(struct self_check *check, bool is_lack, bool of_resource, const char *text)
{
	struct self_check_finding *finding = find_place(&check->next, is_lack);

	if (finding == NULL)
		return;
	finding->is_lack = is_lack;
	finding->is_of_resource = of_resource;
	(void)snprintf(finding->text, sizeof finding->text, "%s", text);
	if (of_resource && !is_in(&check->reported, text))
		log_write(check->settings.log, LEVEL_WARNING, "check: %s", text);
}

/* "VERDICT  WHAT: TEXT" */
static void take_line(struct self_check *check)
{
	const bool is_lack = strncmp(check->line, "MISSING ", 8) == 0;
	const char *text = check->line + strcspn(check->line, " ");

	text += strspn(text, " ");
	/* The status reports a command of `notify` that is missing when it is first needed. */
	const bool is_shown = is_of_resource(check->settings.config, text) ||
	                      (!is_lack && strncmp(text, "notify:", 7) == 0);
	if (is_lack || strncmp(check->line, "warning ", 8) == 0)
		add_finding(check, is_lack, is_shown, text);
}

/* output_lines.h leaves lines out when there are many, which would lose findings. */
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
		if (check->reported.items[i].is_of_resource &&
		    check->reported.items[i].is_lack == is_lack)
			return true;
	return false;
}

static struct span pause_after_run(const struct self_check *check)
{
	const struct span rest =
	    span_times(instant_since(check->tried_at, check->began_at), REST_TIMES);
	const struct span pause = span_ms(shows(check, true)    ? LACK_EVERY_MS
	                                  : shows(check, false) ? WARNING_EVERY_MS
	                                                        : EVERY_MS);

	return rest.ns > pause.ns ? rest : pause;
}

static void run(struct self_check *check, bool is_asked);

static void on_ended(void *context, const struct program_end *end)
{
	struct self_check *check = context;

	program_close(check->program);
	check->program = NULL;
	check->tried_at = platform_now();
	if (end->child.exited && end->child.status == STATUS_UNUSABLE)
		add_finding(check, true, false,
		            "the configuration file or the key cannot be used, so the daemon would "
		            "not start again: see `failoverd check` there");
	/* Earlier findings may have been repaired since. */
	if (end->child.exited)
		check->ended_at = check->tried_at;
	else
		add_finding(check, false, true,
		            "the check of this host did not finish: see `failoverd check` there");
	check->reported = check->next;
	if (check->is_outdated)
		run(check, false);
	else
		timer_set(check->timer, pause_after_run(check));
}

bool self_check_command(struct command *command, char *const *argv)
{
	size_t length = sizeof "check";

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

static enum code start(struct self_check *check, struct error *error)
{
	const struct child_options options = self_check_options(&check->command);
	const struct program_events events = {
	    .context = check, .output = on_output, .ended = on_ended};

	check->next.count = 0;
	check->length = 0;
	return program_start(&check->program, check->settings.loop, &options,
	                     span_ms(TIME_LIMIT_MS), &events, error);
}

static void run(struct self_check *check, bool is_asked)
{
	struct error error;

	check->began_at = platform_now();
	check->is_asked = is_asked;
	check->is_outdated = false;
	if (start(check, &error) == CODE_OK) {
		timer_stop(check->timer);
	} else {
		log_write(check->settings.log, LEVEL_DEBUG, "check: %s", error.text);
		check->tried_at = platform_now();
		timer_set(check->timer, span_ms(EVERY_MS));
	}
}

static void on_timer(void *context)
{
	struct self_check *check = context;
	const struct span pause = instant_since(check->calm_at, platform_now());

	if (pause.ns > 0)
		timer_set(check->timer, pause);
	else
		run(check, false);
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

	/* A lack may have been repaired since a run that began before the question. */
	if (check->timer == NULL ||
	    (is_recent && (!shows(check, true) || (check->is_asked && check->program == NULL))))
		return true;
	if (check->program == NULL)
		run(check, true);
	return false;
}

void self_check_repeat(struct self_check *check)
{
	if (check->program != NULL)
		check->is_outdated = true;
	else if (check->timer != NULL)
		run(check, false);
}

bool self_check_is_running(const struct self_check *check)
{
	return check->program != NULL;
}

bool self_check_shows_findings(const struct self_check *check)
{
	return shows(check, true) || shows(check, false);
}

enum code self_check_open(struct self_check *check, const struct self_check_settings *settings,
                          struct error *error)
{
	check->settings = *settings;
	if (settings->argv == NULL)
		return CODE_OK;
	if (!self_check_command(&check->command, settings->argv)) {
		log_write(settings->log, LEVEL_WARNING,
		          "check: not repeated by the daemon: the paths of its files are too long");
		return CODE_OK;
	}
	check->timer = timer_open(settings->loop, on_timer, check);
	if (check->timer == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	timer_set(check->timer, span_ms(FIRST_AFTER_MS));
	return CODE_OK;
}

void self_check_close(struct self_check *check)
{
	timer_close(check->timer);
	program_close(check->program);
	check->timer = NULL;
	check->program = NULL;
}
