/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Windows does not document that a process runs none of its code while its termination is pending.
 * So no group is known, and a process counts as running until it has exited.
 */
#include "daemon/platform/process_group.h"

struct process_group process_group_of(int64_t)
{
	return (struct process_group){};
}

struct group_fate process_group_fate(const struct process_group *)
{
	return (struct group_fate){.may_run = true};
}

struct group_fate process_group_fate_of_child(const struct child_id *)
{
	return (struct group_fate){.may_run = true};
}

bool process_group_of_service(const char *, struct child_id *)
{
	return false;
}
