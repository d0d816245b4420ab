/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whole small files: read with a limit, write so that they are on disk when the call returns. All
 * of it blocks: callers are the start-up, the command line and worker threads. Knows no format.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/platform/files.h"
#include "proto/base/error.h"

enum {
	/* What records for people leave free on the disk for the state file, without which this
	 * member gives no votes: many times what that and the lists beside it take. */
	FILE_RESERVE_BYTES = 1024 * 1024,
};

/* "directory/name", as the system writes it. CODE_TOO_LARGE when it does not fit. */
enum code file_path(char path[FILE_PATH_BYTES], const char *directory, const char *name,
                    struct error *error);

/* Opens a regular file, and waits for nobody where another user has put a pipe or a device; returns
 * the number of the open file, or an error of libuv, UV_EFTYPE where there is something else. */
int file_open_named(const char *path);

/* Reads at most `size` bytes of a regular file. CODE_NOT_FOUND, CODE_DENIED, CODE_TOO_LARGE,
 * CODE_INVALID (it is something else), CODE_SYSTEM. */
enum code file_read(const char *path, uint8_t *bytes, size_t size, size_t *length,
                    struct error *error);

/* The same in the run or state directory; see file_open_to_read. */
enum code file_read_own(const char *path, uint8_t *bytes, size_t size, size_t *length,
                        struct error *error);

/* The same from standard input, until its end. */
enum code file_read_input(uint8_t *bytes, size_t size, size_t *length, struct error *error);

/* Creates a file that must not exist (no symbolic link either), with this mode; it is written and
 * synced, or removed again; it belongs to the owner of its directory. CODE_EXISTS. */
enum code file_create(const char *path, int mode, const uint8_t *bytes, size_t length,
                      struct error *error);

/* Replaces path by way of path.new: at every moment there is a whole file of that name, and when
 * the call returns the new one survives a power cut. What stood there is kept as path.old. */
enum code file_replace(const char *path, const uint8_t *bytes, size_t length, struct error *error);
/* Writes and syncs like file_replace, but then removes what it wrote and leaves `path` alone. */
enum code file_try_replace(const char *path, const uint8_t *bytes, size_t length,
                           struct error *error);

/* As file_open_or_make, for appending. */
int file_open_to_append(const char *path, int mode);

/* Free bytes on the disk of this directory; UINT64_MAX: not known. */
uint64_t file_room(const char *directory);

/* Whether something that the daemon can do without may grow in this directory: there is more room
 * than FILE_RESERVE_BYTES, or nobody knows. */
static inline bool file_has_room(const char *directory)
{
	return file_room(directory) > FILE_RESERVE_BYTES;
}

/* Renames a file, over what has that name; survives a power cut when the call returns. */
enum code file_rename(const char *from, const char *to, struct error *error);
/* Gives the file a second name, which must be free. */
enum code file_link(const char *path, const char *name, struct error *error);
void file_remove(const char *path); /* harmless if there is none */
/* Gives `path` the owner, the group and the mode of the file `from`, or the mode `otherwise` if
 * there is no such file. */
enum code file_take_rights(const char *path, const char *from, int otherwise, struct error *error);

/* Renames path to path<suffix>, over what has that name. */
enum code file_set_aside(const char *path, const char *suffix, struct error *error);
