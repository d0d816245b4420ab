/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The rows about files, and what hides a file from the daemon that this process can see.
 */
#include "daemon/resource/check/subject.h"

#include <stdio.h>
#include <string.h>

#include "daemon/io/file.h"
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

static void report(struct subject *on, const char *what, const char *path, const char *why,
                   bool is_known)
{
	struct error error;
	char row[ROW_BYTES + NAME_BYTES];

	on->is_wanting = true;
	(void)snprintf(row, sizeof row, "%s %s", on->resource, what);
	(void)error_set(&error, CODE_NOT_FOUND, "%s: %s", path, why);
	if (is_known)
		check_lack(on->check, row, &error);
	else
		check_unknown(row, error.text);
}

void subject_miss(struct subject *on, const char *what, const char *path, const char *why)
{
	struct error unmounted;

	if (check_is_unmounted(on->check, path, &unmounted))
		report(on, what, path, unmounted.text, false);
	else
		report(on, what, path, why, true);
}

void subject_lacks_user(struct subject *on, const char *name, const struct error *error)
{
	report(on, "user", name, error->text, error->code != CODE_SYSTEM);
}

void subject_find(const struct subject *on, const char *what, const char *path)
{
	char row[ROW_BYTES + NAME_BYTES];

	(void)snprintf(row, sizeof row, "%s %s", on->resource, what);
	check_fine(row, path);
}

bool subject_can_act(const struct subject *on)
{
	const int64_t guard = on->check->guard;
	struct user self;

	if (platform_check_right(0, RIGHT_USERS, NULL) == CODE_OK)
		return true;
	if (guard > 0 && platform_check_right(guard, RIGHT_USERS, NULL) == CODE_OK)
		return false;
	return on->user == NULL ||
	       (platform_self(&self, NULL) == CODE_OK && strcmp(self.name, on->user->name) == 0);
}

bool subject_is_root(const struct subject *on)
{
	return on->user != NULL && strcmp(on->user->name, "root") == 0;
}

static bool is_hidden(const struct subject *on, const char *path)
{
	static const char *const homes[] = {"/home", "/root", "/run/user"};

	for (size_t i = 0; i < sizeof homes / sizeof *homes; i++) {
		const char *rest = path + strlen(homes[i]);
		if (on->check->is_in_unit && strncmp(path, homes[i], strlen(homes[i])) == 0 &&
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

void subject_place(struct subject *on, const char *what, const char *path)
{
	if (is_hidden(on, path) && !sees_sandbox(on->check))
		subject_miss(on, what, path, HIDDEN);
	else
		subject_find(on, what, path);
}

void subject_refuse(struct subject *on, const char *what, const char *path, enum use use,
                    const struct error *error)
{
	/* Without the sandbox root regains its capabilities, but only once its program runs. */
	const bool may_gain = subject_is_root(on) && use != USE_EXECUTE && on->check->is_in_unit &&
	                      !platform_root_is_limited(0);

	if (error->code == CODE_DENIED && (may_gain || !subject_can_act(on)))
		report(on, what, path, "this check lacks the rights that the command will have",
		       false);
	else
		subject_miss(on, what, path, is_hidden(on, path) ? HIDDEN : error->text);
}

bool subject_looks_up(const struct subject *on, const char *name)
{
	char path[CONFIG_PATH_BYTES];
	return platform_find_program(on->user, name, path);
}
