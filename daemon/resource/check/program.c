/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the commands of a resource need: a user, a directory, programs that this user may run, what
 * reads them where they are scripts, and the files that they name. One row each.
 */
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <uv.h>

#include "config/times.h"
#include "daemon/io/file.h"
#include "daemon/resource/check/subject.h"
#include "daemon/run/account.h"

enum { HEADER_BYTES = 128, TEXT_BYTES = 16 * 1024 };

/* A file as its user sees it: the daemon's user may not get into its directory. */
struct sight {
	const char *path;
	unsigned kind; /* S_IFREG and the like; 0: not known */
	enum privilege privilege;
	char text[TEXT_BYTES]; /* its start; "": it cannot be read, which a program need not be */
};

static void read_start(struct sight *sight)
{
	uv_fs_t request;
	uv_buf_t buffer = uv_buf_init(sight->text, TEXT_BYTES - 1);
	const int fd = file_open_named(sight->path);

	if (fd < 0)
		return;
	(void)uv_fs_read(NULL, &request, fd, &buffer, 1, -1, NULL);
	uv_fs_req_cleanup(&request);
	(void)uv_fs_close(NULL, &request, fd, NULL);
	uv_fs_req_cleanup(&request);
}

static void see(void *data)
{
	struct sight *sight = data;
	uv_fs_t request;

	if (uv_fs_stat(NULL, &request, sight->path, NULL) == 0)
		sight->kind = (unsigned)request.statbuf.st_mode & S_IFMT;
	uv_fs_req_cleanup(&request);
	sight->privilege = platform_privilege_of(sight->path);
	if (sight->kind == S_IFREG)
		read_start(sight);
}

static void look_at(const struct subject *on, const char *path, struct sight *sight)
{
	*sight = (struct sight){.path = path};
	if (!platform_as_user(on->user, see, sight, sizeof *sight))
		see(sight);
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
		subject_refuse(on, "interpreter", program, USE_EXECUTE, &error);
	else if (strcmp(program, "/usr/bin/env") == 0 && *rest != '-' &&
	         !subject_looks_up(on, rest))
		subject_miss(on, "interpreter", rest, "not found by /usr/bin/env");
	else if (subject_is_new(on, "interpreter", program))
		subject_find(on, "interpreter", program);
	if (platform_may_use(on->user, path, USE_READ, &error) == CODE_OK)
		return;
	(void)error_set(&error, error.code, "its interpreter cannot read it");
	subject_refuse(on, "script", path, USE_READ, &error);
}

static void check_header(struct subject *on, const struct sight *sight)
{
	char header[HEADER_BYTES] = "";

	if (sight->text[0] == '\0')
		return;
	(void)snprintf(header, sizeof header, "%.*s", HEADER_BYTES - 1, sight->text);
	header[strcspn(header, "\n")] = '\0';
	if (strncmp(header, "#!", 2) == 0)
		check_interpreter(on, sight->path, header);
	else if (!platform_is_program(sight->path, header))
		subject_miss(on, "script", sight->path,
		             "it has no #! line with an interpreter, so it cannot be run");
}

/* "#!/bin/sh -e", "#!/usr/bin/env bash" */
static bool is_for_shell(const char *text)
{
	const char *end = text + strcspn(text, "\n");

	for (const char *at = text; (at = strstr(at, "sh")) != NULL && at < end; at++)
		if (at[2] == '\n' || at[2] == ' ')
			return strncmp(text, "#!", 2) == 0;
	return false;
}

static void check_sight(struct subject *on, const struct sight *sight, bool is_program)
{
	if (is_program)
		check_privilege(on, sight->path, sight->privilege);
	if (is_for_shell(sight->text))
		check_shell_text(on, sight->text);
}

void check_contents(struct subject *on, const char *path, bool is_program)
{
	struct sight sight;

	look_at(on, path, &sight);
	check_sight(on, &sight, is_program);
}

static void check_file(struct subject *on, const char *what, const char *path)
{
	struct sight sight;
	struct error error;

	if (platform_may_use(on->user, path, USE_EXECUTE, &error) != CODE_OK) {
		/* "/bin/app --port 80" within quotes is the name of a program. */
		if (error.code == CODE_NOT_FOUND && strpbrk(path, " \t") != NULL)
			(void)error_set(&error, error.code,
			                "no such file; quotes make one word, so put none around a "
			                "whole command");
		subject_refuse(on, what, path, USE_EXECUTE, &error);
		return;
	}
	look_at(on, path, &sight);
	if (sight.kind != 0 && sight.kind != S_IFREG) {
		subject_miss(on, what, path, "not a file");
		return;
	}
	subject_place(on, what, path);
	check_sight(on, &sight, true);
	check_header(on, &sight);
}

void check_command(struct subject *on, const char *what, const struct command *command)
{
	if (command->word_count == 0)
		return;
	if (subject_is_new(on, "program", command->words))
		check_file(on, what, command->words);
	check_words(on, command);
}

static void check_directory(struct subject *on, const char *path)
{
	struct sight sight;
	struct error error;

	if (path[0] == '\0')
		return;
	if (platform_may_use(on->user, path, USE_EXECUTE, &error) != CODE_OK) {
		subject_refuse(on, "directory", path, USE_EXECUTE, &error);
		return;
	}
	look_at(on, path, &sight);
	if (sight.kind != 0 && sight.kind != S_IFDIR)
		subject_miss(on, "directory", path, "not a directory");
	else
		subject_place(on, "directory", path);
}

static void check_distance(const struct subject *on, const char *user)
{
	struct user self;

	if (on->check->is_in_unit && platform_self(&self, NULL) == CODE_OK &&
	    strcmp(self.name, user) == 0)
		check_warn(on->check, on->resource,
		           "it runs as the user of the daemon, who can read the secret key: set "
		           "another `user`");
}

bool subject_user(struct subject *on, const char *name, struct user *user)
{
	struct error error;

	if (account_find(name, user, &error) != CODE_OK) {
		subject_lacks_user(on, name, &error);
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
	/* The daemon runs it on every node, unless it ignores strays. */
	if (resource->type == RESOURCE_SCRIPT && resource->stray != STRAY_IGNORE &&
	    resource->status.word_count > 0)
		subject_try(&on, resource, "status", &resource->status,
		            times_of(resource, NULL).status);
}
