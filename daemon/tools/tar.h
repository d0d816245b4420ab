/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Writes a tar archive of plain files, and finds a file in one: the format that POSIX calls ustar
 * (pax, "ustar Interchange Format"). Knows nothing of what they are.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/error.h"

struct tar {
	int file;         /* its number, as libuv has it */
	int64_t time;     /* of all that is in it, in seconds since 1970 */
	const char *path; /* borrowed */
	bool has_failed;  /* something is missing in it */
	bool is_output;
};

/* Makes the archive, which must not exist, and which only this user can read. CODE_EXISTS. */
enum code tar_open(struct tar *tar, const char *path, struct error *error);
/* The same on standard output, which is neither closed nor removed. */
void tar_open_output(struct tar *tar);
/* `name` has at most 99 bytes. */
enum code tar_add(struct tar *tar, const char *name, const void *bytes, size_t length,
                  struct error *error);
/* Ends the archive, and closes it whatever happened. It is removed if anything could not be
 * written. */
enum code tar_close(struct tar *tar, struct error *error);

/* The content of the file `name`, inside `archive`, and its *length. NULL: it is not there as a
 * whole. The archive may be any bytes; what stands before its first head is skipped. */
const char *tar_find(const char *archive, size_t archive_length, const char *name, size_t *length);
