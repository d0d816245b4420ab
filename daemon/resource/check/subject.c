/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The rows about files, and what hides a file from the daemon that this process can see.
 */
#include "daemon/resource/check/subject.h"

#include <stdio.h>
#include <string.h>

#include "daemon/file.h"
#include "daemon/platform/programs.h"
#include "daemon/platform/sandbox.h"

static const char HIDDEN[] =
    "hidden by the unit (ProtectHome=); allow it in a drop-in with ProtectHome=no";

enum { ROW_BYTES = 64 };

bool subject_is_new(struct subject *on, const char *what, const char *path)
{
	char fact[FILE_PATH_BYTES + ROW_BYTES];
	const size_t room = sizeof on->told - on->told_length;

	(void)snprintf(fact, sizeof fact, "%s %s", what, path);
	for (size_t at = 0; at < on->told_length; at += strlen(on->told + at) + 1)
		if (strcmp(on->told + at, fact) == 0)
			return false;
	if (strlen(fact) < room) {
		memcpy(on->told + on->told_length, fact, strlen(fact) + 1);
		on->told_length += strlen(fact) + 1;
	}
	return true;
}

void subject_miss(const struct subject *on, const char *what, const char *path, const char *why)
{
	struct error error;
	char row[ROW_BYTES + NAME_BYTES];

	(void)snprintf(row, sizeof row, "%s %s", on->resource, what);
	(void)error_set(&error, CODE_NOT_FOUND, "%s: %s", path, why);
	check_lack(on->check, row, &error);
}

void subject_find(const struct subject *on, const char *what, const char *path)
{
	char row[ROW_BYTES + NAME_BYTES];

	(void)snprintf(row, sizeof row, "%s %s", on->resource, what);
	check_fine(row, path);
}

bool subject_is_in_unit(const struct subject *on)
{
	return on->check->stands_in || sandbox_is_here();
}

static bool is_hidden(const struct subject *on, const char *path)
{
	static const char *const homes[] = {"/home", "/root", "/run/user"};

	for (size_t i = 0; i < sizeof homes / sizeof *homes; i++) {
		const char *rest = path + strlen(homes[i]);
		if (subject_is_in_unit(on) && strncmp(path, homes[i], strlen(homes[i])) == 0 &&
		    (*rest == '/' || *rest == '\0'))
			return true;
	}
	return false;
}

/* What it finds is what the daemon would. */
static bool sees_sandbox(const struct check *check)
{
	return check->guard != 0 || sandbox_is_here();
}

void subject_place(const struct subject *on, const char *what, const char *path)
{
	if (is_hidden(on, path) && !sees_sandbox(on->check))
		subject_miss(on, what, path, HIDDEN);
	else
		subject_find(on, what, path);
}

const char *subject_reason(const struct subject *on, const char *path, const struct error *error)
{
	return is_hidden(on, path) ? HIDDEN : error->text;
}

bool subject_looks_up(const struct subject *on, const char *name)
{
	char path[CONFIG_PATH_BYTES];
	return platform_find_program(on->user, name, path);
}
