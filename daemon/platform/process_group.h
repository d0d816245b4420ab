/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shows whether processes that have not exited can still run their own code.
 */
#pragma once

#include <stdint.h>

#include "daemon/platform/child.h"

enum { GROUP_PROGRAM_BYTES = 32 };

/* A process and the others in its control group. Without a control group, these are all processes
 * that have the same name and are not older. All zero if unknown. */
struct process_group {
	char name[CHILD_GROUP_BYTES]; /* "" if the system keeps no such group */
	char program[GROUP_PROGRAM_BYTES];
	uint64_t started; /* as in child_id */
};

struct group_fate {
	bool may_run;    /* a process is not known to be killed; true for an unknown group */
	bool has_killed; /* a process was killed, and has not finished exiting */
};

/* Finds the group of a running process. The group is unknown if the system cannot show a pending
 * kill. */
struct process_group process_group_of(int64_t pid);
/* Looks at every process of the group. Touches no disk. */
struct group_fate process_group_fate(const struct process_group *group);
/* Does the same for a child and those of its descendants that can be found. */
struct group_fate process_group_fate_of_child(const struct child_id *id);
/* Finds what process_group_fate_of_child needs for the processes of a service. Returns false if the
 * service has none, or if the system cannot show a pending kill. */
bool process_group_of_service(const char *name, struct child_id *id);
