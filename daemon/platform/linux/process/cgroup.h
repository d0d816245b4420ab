/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Control groups: finding and killing all descendants of a child (version 2), and limiting what
 * they use. Every path is "" if the host offers no group.
 */
#pragma once

#include "daemon/platform/child.h"

enum { CHILD_PATH_BYTES = 1024 };

/* The daemon's own control group, if its unit has DelegateSubgroup=. The groups of the daemon's
 * children are siblings of this group. */
#define CGROUP_OWN "daemon"

/* Finds the directory below which the service manager keeps its control groups. Returns false if
 * there is none. */
bool cgroup_top(char path[CHILD_PATH_BYTES]);
/* Creates an empty control group. Leaves `path` empty if this host has no writable version 2
 * hierarchy. */
void cgroup_make(const char *name, char path[CHILD_GROUP_BYTES]);
/* Finds the control group of a process. Leaves `path` empty if it has none apart from this
 * process's. */
void cgroup_find(int64_t pid, char path[CHILD_GROUP_BYTES]);
/* Returns whether cgroup_make of any daemon on this host could have created this path. */
bool cgroup_is_ours(const char *path);
/* Returns whether the process is in or below a group that cgroup_make could have created. */
bool cgroup_is_of_child(int64_t pid);
bool cgroup_is_possible(void);
/* Returns the limit on processes and threads for a child's user that leaves the daemon room to
 * start other children in the shared control group. Returns 0 if that group has no limit. */
uint64_t cgroup_share(void);
/* Moves the calling process into the group. Safe between fork and exec. */
bool cgroup_join(const char *path);
/* Returns whether the group has no processes; also true for "" and for a group that no longer
 * exists. */
bool cgroup_is_empty(const char *path);
/* Whether the process is in this group or in one below it. */
bool cgroup_has(const char *path, int64_t pid);
void cgroup_kill(const char *path);
void cgroup_remove(const char *path);

/* Limits for a child and its descendants. Version 2 keeps them in the child's group, version 1 in a
 * group of the same name in each controller's hierarchy. */

/* Applies the limits; call this before the child starts. Returns false if this host cannot enforce
 * one of them. A `pid` of 0 means that there is no process. */
bool cgroup_limits_set(const struct child_id *child, const struct child_limits *limits);
/* Returns whether the kernel has killed a process of the group for lack of memory. */
bool cgroup_limits_was_short_of_memory(const char *group);
/* Removes the group's version 1 directories; does nothing while they contain a process. */
void cgroup_limits_remove(const char *group);

/* The control group of a unit (service_group.c). Does not involve systemd. */

/* Opens the directory of the unit's control group; the caller closes it. Returns -1 if nothing of
 * the unit runs. */
int service_group_find(const char *unit);
/* Returns whether the unit's control group has been asked to freeze. */
bool service_group_is_frozen(const char *unit);
