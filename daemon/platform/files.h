/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an operating system must provide for files: where they are, who may read and write those
 * that this program makes, and what survives a power cut. Knows no content. Blocks on the disk.
 *
 * Root can use the calls that make, open, rename, link and remove in a directory of
 * another user: no link of that user redirects them. They return UV_ELOOP instead.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/error.h"

/* The default paths of the daemon on this system. */
struct platform_places {
	const char *config, *key;        /* files */
	const char *state_dir, *run_dir; /* directories */
	bool boot_empties_run_dir;
};
const struct platform_places *platform_places(void);

/* What stands between the names in a path: any of these characters, as a rule the first. */
extern const char PLATFORM_SEPARATORS[];
/* Whether a file can be given to another user with uv_fs_fchown. */
extern const bool PLATFORM_GIVES_FILES;

/* Makes a file that must not exist (no symbolic link either) and opens it for writing, for
 * uv_fs_write. `mode` as in Unix; where a system has no such thing, 0600 leaves the file to the
 * administrator and the user of this process, and others can read what has another mode. Returns
 * the number of the open file, or an error of libuv. */
int platform_file_make(const char *path, int mode);
/* The same for a directory. Returns 0 or an error of libuv. */
int platform_directory_make(const char *path, int mode);

/* Opens an existing file, or with UV_FS_O_DIRECTORY a directory, and never waits. Returns
 * the number of the open file, or an error of libuv. */
int platform_file_open(const char *path, int flags);
/* 0: the open file is a regular one. Else UV_EFTYPE, or another error of libuv. */
int platform_file_check(int file);
/* What tells the file itself from another of the same name; no link is followed. 0: there is none,
 * or it cannot be told. */
uint64_t platform_file_number(const char *path);
/* As rename(2), link(2) and unlink(2). Return 0 or an error of libuv. */
int platform_file_rename(const char *from, const char *to);
int platform_file_link(const char *from, const char *to);
int platform_file_remove(const char *path);

/* Flushes the name of the file `path` in `directory` to disk. Returns 0 or an error of libuv. */
int platform_sync_name(const char *path, const char *directory);

/* Gives the file `from` the name `to` if that is free: of several who try, on whatever hosts that
 * share the directory, one succeeds. Then `from` may be gone. Returns 0, UV_EEXIST, or another
 * error of libuv, after which nobody knows. */
int platform_file_claim(const char *from, const char *to);

enum writers {
	WRITERS_TRUSTED, /* administrators only */
	WRITERS_GROUP,   /* also a group */
	WRITERS_ALL,     /* every user */
};
/* Returns who can write to a file, and in `advice` the command that restricts it. A file that does
 * not exist is WRITERS_TRUSTED. */
enum writers platform_writers(const char *path, const char **advice);
