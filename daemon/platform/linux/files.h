/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Safe paths through other users' directories. Root runs commands in the daemon's directories,
 * where the daemon's user can put a link under any name at any moment. Allocates nothing.
 */
#pragma once

#include <sys/types.h>

/* A resolved path: the arguments for openat(2) and its relatives. */
struct path {
	int directory;
	const char *name; /* points into the text of the path */
	uid_t stranger;   /* the owner of the directory if this process is root, else 0 */
};

/* Resolves all but the last name. Root follows a link in a directory of another user only to a
 * directory of that user. Returns false with errno, ELOOP for any other link. Call path_close
 * either way. */
bool path_resolve(struct path *path, const char *text);
/* Closes the path's directory. Preserves errno. */
void path_close(struct path *path);

/* Opens an existing file of this `type` (S_IFREG, ...), and never waits. Follows a symbolic link
 * only to read, and never as root in another user's directory. Returns the descriptor, or -1 with
 * errno: ELOOP for a link, including a hard link in such a directory to a file that the directory's
 * owner does not own, and ENXIO for another type. */
int path_open(const char *text, int flags, mode_t type);
/* Sets the mode of a bound socket, and its group unless `group` is -1. Returns false with errno on
 * failure. */
bool path_share_socket(const char *text, gid_t group, mode_t mode);
