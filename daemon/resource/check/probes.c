/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the probes of a resource need of this host. Those that run a command are tried once.
 */
#include <stdio.h>
#include <string.h>

#include "config/print.h"
#include "config/probe.h"
#include "config/text.h"
#include "daemon/probe/ask.h"
#include "daemon/resource/check/subject.h"
#include "daemon/run/account.h"

enum { ROW_BYTES = NAME_BYTES + 16 };

static void check_library(struct check *check, const struct config_resource *resource)
{
	char row[ROW_BYTES];
	struct error error;

	(void)snprintf(row, sizeof row, "%s probe", resource->name);
	if (probe_ask_is_possible(&error) != CODE_OK)
		check_lack(check, row, &error);
}

/* One run has just succeeded, and those after it time out back to back. */
static void tell_limit(const struct config_resource *resource)
{
	const struct span limit = span_plus(
	    resource->probe_interval, span_times(probe_time_limit(resource), resource->probe_fall));
	char row[ROW_BYTES], time[SPAN_TEXT_BYTES], text[SPAN_TEXT_BYTES + 64];

	(void)snprintf(row, sizeof row, "%s probes", resource->name);
	span_text(limit, time);
	(void)snprintf(text, sizeof text, "a resource that does not answer has failed within %s",
	               time);
	check_fine(row, text);
}

static void check_user(struct subject *on, const struct config_resource *resource,
                       struct user *user)
{
	const char *name = account_of_probe(resource);

	if (name[0] == '\0' && platform_check_right(0, RIGHT_USERS, NULL) == CODE_OK)
		name = platform_common_account();
	if (name[0] == '\0')
		return;
	/* The user of the resource has a row already. */
	if (strcmp(name, resource->user) != 0)
		(void)subject_user(on, name, user);
	else if (account_find(name, user, NULL) == CODE_OK)
		on->user = user;
	else
		on->is_wanting = true;
}

/* Commands run there. For the user of the resource it has a row already. */
static void check_directory(struct subject *on, const struct config_resource *resource)
{
	const char *path = resource->directory;
	struct error error;

	if (on->is_wanting || path[0] == '\0' ||
	    platform_may_use(on->user, path, USE_EXECUTE, &error) == CODE_OK)
		return;
	if (error.code == CODE_DENIED && on->user != NULL &&
	    strcmp(on->user->name, resource->user) != 0)
		subject_refuse(on, "probe directory", path, USE_EXECUTE, &error);
	on->is_wanting = true;
}

void check_probes(struct check *check, const struct config_resource *resource)
{
	const uint8_t index = (uint8_t)(resource - check->config->resources);
	const struct config_probe *probe = NULL;
	struct subject on = {.check = check, .resource = resource->name};
	struct user user;
	bool needs_library = false;

	if (probe_next(check->config, index, NULL) == NULL)
		return;
	check_user(&on, resource, &user);
	while ((probe = probe_next(check->config, index, probe)) != NULL) {
		needs_library |= probe->kind == PROBE_HTTP || probe->kind == PROBE_TLS;
		if (probe->kind != PROBE_EXEC)
			continue;
		check_directory(&on, resource);
		check_command(&on, "probe", &probe->words);
		subject_try(&on, resource, "probe", &probe->words, probe_time_limit(resource));
	}
	if (needs_library)
		check_library(check, resource);
	tell_limit(resource);
}
