/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Control groups (version 2) as a way to find and kill all processes a child started, whatever they
 * did to leave it. Knows no child; every path is "" where the host offers no group.
 */
#pragma once

#include <stdbool.h>

#include "daemon/platform/child.h"

enum { CHILD_PATH_BYTES = 1024 };

/* The group that only the daemon is in, where its unit says so (DelegateSubgroup=). Those of its
 * children are beside it. */
#define CHILDGROUP_OWN "daemon"

/* The directory below which the manager of services has its groups; false: there are none. */
bool childgroup_top(char path[CHILD_PATH_BYTES]);
/* A new empty group; "" in path when this host has none to give: no version 2 hierarchy, or not
 * writable. */
void childgroup_make(const char *name, char path[CHILD_GROUP_BYTES]);
/* Whether childgroup_make of any daemon on this host could have made this path. */
bool childgroup_is_ours(const char *path);
bool childgroup_is_possible(void);
/* How many processes and threads a child may bring its user to, so that the daemon can still start
 * others in the group that all of them share; 0: that group has no limit. */
uint64_t childgroup_share(void);
/* Where those of children are made, in the hierarchy of version 2, or in that of this controller of
 * version 1. False: there is none. */
bool childgroup_directory(const char *controller, char path[CHILD_PATH_BYTES]);
/* The same for the children of another daemon. */
bool childgroup_directory_of(int64_t pid, const char *controller, char path[CHILD_PATH_BYTES]);
/* Lets groups that are made there have this controller of version 2, if that is possible. */
void childgroup_pass_on(const char *controller);
/* A file of a group, of either version. */
bool childgroup_write(const char *path, const char *file, const char *text);
bool childgroup_read(const char *path, const char *file, char *text, size_t size);
/* The caller joins. Safe between fork and exec. */
bool childgroup_join(const char *path);
/* True for "" and for a group that does not exist any more. */
bool childgroup_is_empty(const char *path);
/* Whether the process is in this group or in one below it. */
bool childgroup_has(const char *path, int64_t pid);
void childgroup_kill(const char *path);
void childgroup_remove(const char *path);
