/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Paths through directories of other users. Root runs commands in the directories of the daemon,
 * whose user can put a link under any name there at any moment. Allocates nothing.
 */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

/* The arguments for openat(2) and its relatives. */
struct path {
	int directory;
	const char *name; /* points into the text of the path */
	uid_t stranger;   /* the owner of the directory if this process is root, else 0 */
};

/* Resolves all but the last name. Root follows a link in a directory of another user only to a
 * directory of that user. Returns false with errno, ELOOP for any other link. Call path_close
 * either way. */
bool path_resolve(struct path *path, const char *text);
/* Keeps errno. */
void path_close(struct path *path);

/* Opens an existing file of this `type` (S_IFREG, ...), and never waits. Follows a symbolic link
 * only to read, and never a stranger's. Returns the descriptor, or -1 with errno: ELOOP for a link,
 * including a stranger's hard link to a file of another user, and ENXIO for another type. */
int path_open(const char *text, int flags, mode_t type);
/* Sets the group (-1: unchanged) and the mode of a bound socket. Returns false with errno. */
bool path_share_socket(const char *text, gid_t group, mode_t mode);
