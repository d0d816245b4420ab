/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the commands of a resource need: a user, a directory, programs that this user may run, what
 * reads them where they are scripts, and the files that they name. One row each.
 */
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <uv.h>

#include "daemon/file.h"
#include "daemon/resource/account.h"
#include "daemon/resource/check/subject.h"

enum { HEADER_BYTES = 128, SET_USER_ID = 04000 };

/* 0: there is no such file. */
static unsigned mode_of(const char *path)
{
	uv_fs_t request;
	const int failed = uv_fs_stat(NULL, &request, path, NULL);
	const unsigned mode = failed == 0 ? (unsigned)request.statbuf.st_mode : 0;

	uv_fs_req_cleanup(&request);
	return mode;
}

static bool is_of_kind(const char *path, unsigned kind)
{
	return (mode_of(path) & S_IFMT) == kind;
}

/* The first line without its end; false: the file cannot be read, which a program need not be. */
static bool read_header(const char *path, char header[HEADER_BYTES])
{
	uv_fs_t request;
	uv_buf_t buffer = uv_buf_init(header, HEADER_BYTES - 1);
	const int fd = file_open_named(path);

	if (fd < 0)
		return false;
	const int got = uv_fs_read(NULL, &request, fd, &buffer, 1, -1, NULL);
	uv_fs_req_cleanup(&request);
	(void)uv_fs_close(NULL, &request, fd, NULL);
	uv_fs_req_cleanup(&request);
	if (got <= 0)
		return false;
	header[got] = '\0';
	header[strcspn(header, "\n")] = '\0';
	return true;
}

/* The kernel takes everything behind #! up to a blank for a path, a carriage return, too. */
static void check_interpreter(struct subject *on, const char *path, char *header)
{
	char *program = header + 2 + strspn(header + 2, " \t");
	char *rest = program + strcspn(program, " \t");
	struct error error;

	if (strchr(header, '\r') != NULL) {
		subject_miss(on, "script", path, "it has the line ends of Windows: run dos2unix");
		return;
	}
	if (*rest != '\0')
		*rest++ = '\0';
	rest += strspn(rest, " \t");
	rest[strcspn(rest, " \t")] = '\0';
	if (platform_may_use(on->user, program, USE_EXECUTE, &error) != CODE_OK)
		subject_miss(on, "interpreter", program, error.text);
	else if (strcmp(program, "/usr/bin/env") == 0 && *rest != '-' &&
	         !subject_looks_up(on, rest))
		subject_miss(on, "interpreter", rest, "not found by /usr/bin/env");
	else if (subject_is_new(on, "interpreter", program))
		subject_find(on, "interpreter", program);
	if (platform_may_use(on->user, path, USE_READ, &error) != CODE_OK)
		subject_miss(on, "script", path, "its interpreter cannot read it");
}

static void check_header(struct subject *on, const char *path)
{
	char header[HEADER_BYTES] = "";

	if (!read_header(path, header))
		return;
	if (strncmp(header, "#!", 2) == 0)
		check_interpreter(on, path, header);
	else if (!platform_is_program(path, header))
		subject_miss(on, "script", path,
		             "it has no #! line with an interpreter, so it cannot be run");
}

/* "/bin/app --port 80" within quotes is the name of a program. */
static const char *reason_of(const struct subject *on, const char *path, const struct error *error)
{
	return error->code == CODE_NOT_FOUND && strpbrk(path, " \t") != NULL
	           ? "no such file; quotes make one word, so put none around a whole command"
	           : subject_reason(on, path, error);
}

/* sudo, su, mount and the like. */
static void check_set_user_id(const struct subject *on, const char *path)
{
	struct error error;

	if ((mode_of(path) & SET_USER_ID) == 0 || !subject_is_in_unit(on))
		return;
	(void)error_set(&error, CODE_DENIED,
	                "%s cannot become another user in the sandbox of the unit, where "
	                "set-user-ID bits have no effect; use the key 'user' instead",
	                path);
	check_warn(on->check, on->resource, error.text);
}

static void check_file(struct subject *on, const char *what, const char *path)
{
	struct error error;

	if (platform_may_use(on->user, path, USE_EXECUTE, &error) != CODE_OK) {
		subject_miss(on, what, path, reason_of(on, path, &error));
		return;
	}
	if (!is_of_kind(path, S_IFREG)) {
		subject_miss(on, what, path, "not a file");
		return;
	}
	subject_place(on, what, path);
	check_set_user_id(on, path);
	check_header(on, path);
}

void check_command(struct subject *on, const char *what, const struct command *command)
{
	if (command->word_count == 0)
		return;
	if (subject_is_new(on, "program", command->words))
		check_file(on, what, command->words);
	check_words(on, command);
}

static void check_directory(const struct subject *on, const char *path)
{
	struct error error;

	if (path[0] == '\0')
		return;
	if (platform_may_use(on->user, path, USE_EXECUTE, &error) != CODE_OK)
		subject_miss(on, "directory", path, subject_reason(on, path, &error));
	else if (!is_of_kind(path, S_IFDIR))
		subject_miss(on, "directory", path, "not a directory");
	else
		subject_place(on, "directory", path);
}

static void check_distance(const struct subject *on, const char *user)
{
	struct user self;

	if (subject_is_in_unit(on) && platform_self(&self, NULL) == CODE_OK &&
	    strcmp(self.name, user) == 0)
		check_warn(on->check, on->resource,
		           "it runs as the user of the daemon, who can read the secret key: set "
		           "another `user`");
}

bool subject_user(struct subject *on, const char *name, struct user *user)
{
	struct error error;

	if (account_find(name, user, &error) != CODE_OK) {
		subject_miss(on, "user", name, error.text);
		return false;
	}
	on->user = user;
	subject_find(on, "user", name);
	return true;
}

void check_program(struct check *check, const struct config_resource *resource, const char *key)
{
	struct subject on = {.check = check, .resource = resource->name};
	struct user user;

	if (resource->user[0] != '\0' && subject_user(&on, resource->user, &user))
		check_distance(&on, resource->user);
	check_directory(&on, resource->directory);
	check_command(&on, key, &resource->start);
	check_command(&on, "stop", &resource->stop);
	check_command(&on, "status", &resource->status);
	check_command(&on, "standby", &resource->standby);
}
