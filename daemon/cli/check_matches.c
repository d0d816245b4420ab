/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether the daemon can compare what [match NAME] names: files that it may read, and commands that
 * succeed. Whether the others have the same, `status` says.
 */
#include <stdio.h>

#include "config/act.h"
#include "config/match.h"
#include "daemon/cli/check.h"
#include "daemon/match/look.h"
#include "daemon/match/run.h"
#include "daemon/platform/registry.h"

enum { WHAT_BYTES = NAME_BYTES + sizeof "match " };

static void on_ended(void *context, const struct match_content *content)
{
	*(struct match_content *)context = *content;
}

/* Runs the command of the match as the daemon does. False: that cannot be done from here. */
static bool run_once(const struct config_match *match, struct match_content *content)
{
	struct match_run run = {0};
	struct user user;
	struct error error;
	uv_loop_t loop;
	const bool is_other = platform_check_right(0, RIGHT_USERS, NULL) == CODE_OK &&
	                      platform_user(match->user, &user, NULL) == CODE_OK;

	if (uv_loop_init(&loop) != 0)
		return false;
	const bool has_begun =
	    match_run_open(&run, &loop, content, on_ended, &error) == CODE_OK &&
	    match_run_start(&run, match, is_other ? &user : NULL, &error) == CODE_OK;
	while (run.program != NULL)
		(void)uv_run(&loop, UV_RUN_ONCE);
	match_run_close(&run);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	(void)uv_loop_close(&loop);
	return has_begun;
}

static void report(struct check *check, const char *what, const struct match_content *content)
{
	if (content->state == MATCH_READ)
		check_fine(what, "can be compared");
	else
		check_warn(check, what, content->problem);
}

static void try_command(struct check *check, const char *what, const struct config_match *match)
{
	struct match_content content = {0};

	if (run_once(match, &content))
		report(check, what, &content);
	else
		check_unknown(what, "no process could be made to try it");
}

static void check_files(struct check *check, const char *what, const struct config_match *match)
{
	struct match_look look = {.match = match};

	match_look_at(&look);
	if (look.content.state == MATCH_READ && match->private_key[0] != '\0')
		try_command(check, what, match);
	else
		report(check, what, &look.content);
}

/* As a resource has its commands asked about. */
static void check_output(struct check *check, const char *what, const struct config_match *match)
{
	struct config_resource as = {.type = RESOURCE_PROCESS, .start = match->command};
	const unsigned lacks = check->lacks;

	(void)snprintf(as.name, sizeof as.name, "%.*s", NAME_BYTES - 1, what);
	(void)snprintf(as.user, sizeof as.user, "%s", match->user);
	if (match->version[0] != '\0')
		act_add(&as.start, match->version);
	check_program(check, &as, match->version[0] != '\0' ? "version" : "command");
	if (check->lacks == lacks)
		try_command(check, what, match);
}

void check_matches(struct check *check)
{
	const struct config *config = check->config;

	for (uint8_t i = 0; i < config->match_count; i++) {
		const struct config_match *match = &config->matches[i];
		const struct setup_role *role = &config->setup.roles[match->role];
		char what[WHAT_BYTES];

		if (!setup_role_lists(role, config->setup.self) ||
		    (match_is_of_windows(match) && !platform_has_registry()))
			continue;
		(void)snprintf(what, sizeof what, "match %s", match->name);
		if (match->command.word_count > 0 || match->version[0] != '\0')
			check_output(check, what, match);
		else
			check_files(check, what, match);
	}
}
