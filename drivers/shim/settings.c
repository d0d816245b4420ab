/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Gives the driver the last word on the settings that it changes while the server runs.
 *
 * The command line cannot hold them, and each process of the server reads the configuration files
 * by itself, with no hook. The last line of postgresql.auto.conf wins. So whatever that file has,
 * and even if it is gone, the server reads one more line there, which includes the driver's file.
 */
#include "shim.h"

#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char last_line[] = "\ninclude_if_exists 'failoverd.pinned'\n";

struct reader {
	FILE *file;
	bool is_unreadable;
	size_t appended;
};

static bool has_appended;

/* These replace the functions of the C library. */
#pragma GCC visibility push(default)
FILE *shim_fopen(const char *path, const char *mode) __asm__("fopen");
FILE *shim_fopen64(const char *path, const char *mode) __asm__("fopen64");
#pragma GCC visibility pop

/* The server would skip a file that it cannot open, and reset the settings in it. After an error in
 * reading, it changes nothing. */
static ssize_t read_more(void *context, char *bytes, size_t size)
{
	struct reader *reader = context;
	const size_t left = sizeof last_line - 1 - reader->appended;
	size_t count = reader->file != NULL ? fread(bytes, 1, size, reader->file) : 0;

	if (reader->is_unreadable || (reader->file != NULL && ferror(reader->file))) {
		errno = EIO;
		return -1;
	}
	if (count > 0)
		return (ssize_t)count;
	count = left < size ? left : size;
	memcpy(bytes, last_line + reader->appended, count);
	reader->appended += count;
	has_appended = true;
	return (ssize_t)count;
}

static int close_reader(void *context)
{
	FILE *file = ((struct reader *)context)->file;

	free(context);
	return file != NULL ? fclose(file) : 0;
}

/* Takes the result of opening postgresql.auto.conf, with its errno. A process that is out of memory
 * must not go on without the file. */
static FILE *with_last_line(FILE *file)
{
	const cookie_io_functions_t functions = {.read = read_more, .close = close_reader};
	const bool is_unreadable = file == NULL && errno != ENOENT;
	struct reader *reader = malloc(sizeof *reader);
	FILE *joined = reader != NULL ? fopencookie(reader, "r", functions) : NULL;

	if (joined == NULL)
		abort();
	*reader = (struct reader){.file = file, .is_unreadable = is_unreadable};
	return joined;
}

/* ALTER SYSTEM and pg_read_file() use a relative path, and so get the file as it is. */
static bool is_read_for_settings(const char *path, const char *mode)
{
	const size_t length = &DataDir != NULL && DataDir != NULL ? strlen(DataDir) : 0;

	return length > 0 && strcmp(mode, "r") == 0 && strncmp(path, DataDir, length) == 0 &&
	       strcmp(path + length, "/postgresql.auto.conf") == 0;
}

static FILE *open_with(const char *function, const char *path, const char *mode)
{
	FILE *(*next)(const char *, const char *);

	*(void **)&next = dlsym(RTLD_NEXT, function);
	FILE *file = next(path, mode);

	return is_read_for_settings(path, mode) ? with_last_line(file) : file;
}

FILE *shim_fopen(const char *path, const char *mode)
{
	return open_with("fopen", path, mode);
}

FILE *shim_fopen64(const char *path, const char *mode)
{
	return open_with("fopen64", path, mode);
}

void settings_verify(void)
{
	if (!has_appended)
		shim_report(PG_FATAL, "the shim cannot protect synchronous_standby_names",
		            "in this build of PostgreSQL: add `param.shim = no` to accept that");
	if (max_wal_senders == 0)
		shim_report(PG_FATAL, "max_wal_senders",
		            "is 0, so no commit would wait for a replica: raise it");
}
