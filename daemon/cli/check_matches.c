/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether the daemon can compare what [match NAME] names: files that it may read, and programs that
 * are there. Whether the others have the same, `status` says.
 */
#include <stdio.h>

#include "config/act.h"
#include "config/match.h"
#include "daemon/cli/check.h"
#include "daemon/match/look.h"
#include "daemon/platform/registry.h"
#include "daemon/probe/ask.h"

enum { WHAT_BYTES = NAME_BYTES + sizeof "match " };

/* A key that only its user can read is no mistake. */
static bool has_key(const struct config_match *match, struct error *error)
{
	const struct probe_question question = {.path = match->private_key,
	                                        .certificate = match->certificate};

	if (match->private_key[0] == '\0')
		return true;
	const enum code code = probe_ask_key(&question, error);
	return code == CODE_OK || code == CODE_DENIED;
}

static void check_files(struct check *check, const char *what, const struct config_match *match)
{
	struct match_look look = {.match = match};
	struct error error;

	match_look_at(&look);
	if (look.content.state == MATCH_READ && !has_key(match, &error))
		check_warn(check, what, error.text);
	else if (look.content.state == MATCH_READ)
		check_fine(what, "can be compared");
	else
		check_warn(check, what, look.content.problem);
}

/* As a resource has its commands asked about. */
static void check_output(struct check *check, const char *what, const struct config_match *match)
{
	struct config_resource as = {.type = RESOURCE_PROCESS, .start = match->command};

	(void)snprintf(as.name, sizeof as.name, "%.*s", NAME_BYTES - 1, what);
	(void)snprintf(as.user, sizeof as.user, "%s", match->user);
	if (match->version[0] != '\0')
		act_add(&as.start, match->version);
	check_program(check, &as, match->version[0] != '\0' ? "version" : "command");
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
