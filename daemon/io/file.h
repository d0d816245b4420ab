/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whole small files: bounded reads, and writes that are on disk when they return. Everything
 * blocks, so the callers are start-up code, commands and threads; the loop uses writer.h.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "daemon/platform/files.h"
#include "proto/base/error.h"

enum {
	/* Disk space that journal and recordings leave free for the other files of the state
	 * directory, and for the state file on a file system that copies on write. */
	FILE_RESERVE_BYTES = 1024 * 1024,
};

/* Joins directory and name with the system's separator. Returns CODE_TOO_LARGE if the path does not
 * fit. */
enum code file_path(char path[FILE_PATH_BYTES], const char *directory, const char *name,
                    struct error *error);

/* Opens a regular file, without blocking if another user has put a pipe or device there. Returns
 * the descriptor or a libuv error, which is UV_EFTYPE if the file is not regular. */
int file_open_named(const char *path);

/* Reads at most `size` bytes of a regular file. Fails with CODE_NOT_FOUND, CODE_DENIED,
 * CODE_TOO_LARGE, CODE_INVALID (not a regular file) or CODE_SYSTEM. */
enum code file_read(const char *path, uint8_t *bytes, size_t size, size_t *length,
                    struct error *error);

/* Reads at most `size` bytes of a regular file in the run or state directory, following no link of
 * another user. Fails with the codes of file_read. */
enum code file_read_own(const char *path, uint8_t *bytes, size_t size, size_t *length,
                        struct error *error);

/* Reads standard input to its end, with the size limit of file_read. */
enum code file_read_input(uint8_t *bytes, size_t size, size_t *length, struct error *error);

/* Creates, writes and syncs a file with this mode, or removes it again on failure. The file belongs
 * to the owner of its directory. Returns CODE_EXISTS if the name is taken, even by a symbolic
 * link. */
enum code file_create(const char *path, int mode, const uint8_t *bytes, size_t length,
                      struct error *error);

/* Replaces path by way of path.new. A whole file of that name exists at every moment, and on return
 * the new one survives a power cut. The previous one is kept as path.old. */
enum code file_replace(const char *path, const uint8_t *bytes, size_t length, struct error *error);
/* Replaces a file atomically and durably, reusing the blocks of path.old, so that it usually works
 * on a full disk. After a failure, path.old may be damaged or have the new content. */
enum code file_replace_reusing(const char *path, const uint8_t *bytes, size_t length,
                               struct error *error);

/* Writes into an existing file of the run or state directory at `offset`, and syncs it. A power cut
 * during the call may leave any bytes in the blocks that it touches. */
enum code file_overwrite(const char *path, size_t offset, const uint8_t *bytes, size_t length,
                         struct error *error);

/* Opens a file for appending. A missing file is created with this mode and the owner of its
 * directory. Returns the open file's number, or a libuv error. */
int file_open_to_append(const char *path, int mode);

/* Returns the free bytes on the disk of this directory, or UINT64_MAX if unknown. */
uint64_t file_room(const char *directory);

/* Whether optional files may grow in this directory: more than FILE_RESERVE_BYTES are free, or the
 * free space is unknown. */
static inline bool file_has_room(const char *directory)
{
	return file_room(directory) > FILE_RESERVE_BYTES;
}

/* Returns whether the file exists, following symbolic links. Returns false if the file cannot be
 * examined. */
bool file_exists(const char *path);

/* Returns whether the file exists and other users cannot read it. This is the only permission that
 * is copied with a file to another host, since hosts differ in their users and groups. */
bool file_is_private(const char *path);

/* Renames a file, replacing any file named `to`. On return, the rename survives a power cut. */
enum code file_rename(const char *from, const char *to, struct error *error);
/* Gives the file a second name, which must be free. */
enum code file_link(const char *path, const char *name, struct error *error);
void file_remove(const char *path); /* harmless if the file does not exist */
void file_remove_in(const char *directory, const char *name);
/* Gives `path` the owner, the group and the mode of the file `from`, or the mode `otherwise` if
 * there is no such file. */
enum code file_take_rights(const char *path, const char *from, int otherwise, struct error *error);

/* Renames path to path<suffix>, replacing any file of that name. */
enum code file_set_aside(const char *path, const char *suffix, struct error *error);
