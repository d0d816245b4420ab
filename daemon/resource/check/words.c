/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Files that a command names behind its program: what an interpreter is to run, which has to be
 * there, and logs, which have to be writable.
 */
#include <stdio.h>
#include <string.h>

#include "config/interpreter.h"
#include "daemon/io/file.h"
#include "daemon/resource/check/subject.h"

static const char READ_ONLY[] = "read-only file system; if it is the sandbox of the unit, allow it "
				"in a drop-in with ReadWritePaths=";

static void check_operand(struct subject *on, const struct command *command)
{
	const char *path = interpreter_operand(command);
	const bool is_program = interpreter_of(command->words) == INTERPRETER_STARTS;
	const char *what = is_program ? "program" : "script";
	const enum use use = is_program ? USE_EXECUTE : USE_READ;
	struct error error;

	if (path == NULL || !subject_is_new(on, what, path))
		return;
	if (*path != '/') {
		if (!subject_looks_up(on, path))
			subject_miss(on, what, path, "not found by /usr/bin/env");
		return;
	}
	if (platform_may_use(on->user, path, use, &error) != CODE_OK) {
		subject_refuse(on, what, path, use, &error);
		return;
	}
	subject_place(on, what, path);
	check_contents(on, path, is_program);
}

/* A name ending in .log, or a file where logs are kept. "//" is from a URL. */
static bool is_log(const char *path)
{
	static const char place[] = "/var/log/", suffix[] = ".log";
	const size_t length = strlen(path);

	return path[0] == '/' && path[1] != '/' &&
	       (strncmp(path, place, sizeof place - 1) == 0 ||
	        (length > sizeof suffix && strcmp(path + length - sizeof suffix + 1, suffix) == 0));
}

/* A log that does not exist yet is created in its directory. */
static void check_log(struct subject *on, const char *path)
{
	char parent[FILE_PATH_BYTES];
	struct error error;
	enum code code = platform_may_use(on->user, path, USE_WRITE, &error);

	if (code == CODE_NOT_FOUND) {
		(void)snprintf(parent, sizeof parent, "%.*s", (int)(strrchr(path, '/') - path) + 1,
		               path);
		code = platform_may_use(on->user, parent, USE_WRITE | USE_EXECUTE, &error);
	}
	if (code == CODE_OK)
		subject_place(on, "log", path);
	else if (code == CODE_UNSUPPORTED)
		subject_miss(on, "log", path, READ_ONLY);
	else
		subject_refuse(on, "log", path, USE_WRITE, &error);
}

/* Wherever it is in a word: --log=FILE, -lFILE, or `>>FILE` in a word for a shell. */
static void check_logs(struct subject *on, const struct command *command)
{
	static const char ends[] = " \t=:,;<>|&()'\"";
	char part[FILE_PATH_BYTES];
	size_t length;

	for (size_t at = 0; at < command->length; at += length + 1) {
		length = strcspn(command->words + at, ends);
		(void)snprintf(part, sizeof part, "%.*s", (int)length, command->words + at);
		const char *path = part + (part[0] == '-' ? strcspn(part, "/") : 0);

		if (is_log(path) && subject_is_new(on, "log", path))
			check_log(on, path);
	}
}

/* sh -c TEXT, and its like: -ec. */
static void check_inline(struct subject *on, const struct command *command)
{
	const char *word = command->words;

	if (interpreter_of(word) != INTERPRETER_READS)
		return;
	for (uint8_t i = 1; i < command->word_count; i++) {
		const bool is_text = word[0] == '-' && word[strlen(word) - 1] == 'c';

		word += strlen(word) + 1;
		if (is_text)
			check_shell_text(on, word);
	}
}

void check_words(struct subject *on, const struct command *command)
{
	check_operand(on, command);
	check_inline(on, command);
	check_logs(on, command);
}
