/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shows whether processes that have not exited can still run their own code.
 */
#pragma once

#include <stdint.h>

#include "daemon/platform/child.h"

/* The processes that the system keeps together with a given one, whoever has started it. */
struct process_group {
	char name[CHILD_GROUP_BYTES]; /* "" if the group is unknown */
};

struct group_fate {
	bool may_run;    /* a process is not known to be killed; true for an unknown group */
	bool has_killed; /* a process was killed, and has not finished exiting */
};

/* Finds the group of a running process. The group is unknown if the system keeps none, or cannot
 * show a pending kill. */
struct process_group process_group_of(int64_t pid);
/* Looks at every process of the group. Touches no disk. */
struct group_fate process_group_fate(const struct process_group *group);
/* Does the same for a child and those of its descendants that can be found. */
struct group_fate process_group_fate_of_child(const struct child_id *id);
