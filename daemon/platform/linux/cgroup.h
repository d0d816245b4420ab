/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Control groups: finding and killing all descendants of a child (version 2), and limiting what
 * they use. Every path is "" if the host offers no group.
 */
#pragma once

#include <stdbool.h>

#include "daemon/platform/child.h"

enum { CHILD_PATH_BYTES = 1024 };

/* The daemon's own group, if its unit has DelegateSubgroup=. Those of its children are siblings. */
#define CGROUP_OWN "daemon"

/* The directory below which the manager of services has its groups; false: there are none. */
bool cgroup_top(char path[CHILD_PATH_BYTES]);
/* A new empty group; "" in path when this host has none to give: no version 2 hierarchy, or not
 * writable. */
void cgroup_make(const char *name, char path[CHILD_GROUP_BYTES]);
/* Whether cgroup_make of any daemon on this host could have made this path. */
bool cgroup_is_ours(const char *path);
/* Whether the process is in such a group, or below one. */
bool cgroup_is_of_child(int64_t pid);
bool cgroup_is_possible(void);
/* How many processes and threads a child may bring its user to, so that the daemon can still start
 * others in the group that all of them share; 0: that group has no limit. */
uint64_t cgroup_share(void);
/* The caller joins. Safe between fork and exec. */
bool cgroup_join(const char *path);
/* True for "" and for a group that does not exist any more. */
bool cgroup_is_empty(const char *path);
/* Whether the process is in this group or in one below it. */
bool cgroup_has(const char *path, int64_t pid);
void cgroup_kill(const char *path);
void cgroup_remove(const char *path);

/* Limits for a child and its descendants. Version 2 keeps them in the child's group, version 1 in a
 * group of the same name in each controller's hierarchy. */

/* Call before the child starts. False: this host cannot enforce one of them. `pid` 0: no
 * process. */
bool cgroup_limits_set(const struct child_id *child, const struct child_limits *limits);
/* Whether the kernel has ended a process of the group because of its memory. */
bool cgroup_limits_was_short_of_memory(const char *group);
/* What version 1 has of it; nothing happens while a process is in it. */
void cgroup_limits_remove(const char *group);

/* The control group of a unit (service_group.c). Does not involve systemd. */

/* Its open directory, which the caller closes; -1: nothing of the unit runs. */
int service_group_find(const char *unit);
/* Whether that group has been told to freeze. */
bool service_group_is_frozen(const char *unit);
