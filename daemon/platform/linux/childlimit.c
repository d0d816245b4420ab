/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One row for each controller. Version 2 offers a file in the groups of children once their parent
 * passes the controller on, which it can only while it has no processes of its own: that is so in
 * the first group of a host, and where the manager of services puts the daemon into CHILDGROUP_OWN.
 */
#include "daemon/platform/linux/childlimit.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/platform/linux/childgroup.h"

enum { NUMBER_BYTES = 24, EVENTS_BYTES = 512 };

static const struct controller {
	const char *name, *file, *file_of_version_1;
} controllers[] = {
    {"memory", "memory.max", "memory.limit_in_bytes"},
    {"pids", "pids.max", "pids.max"},
};
enum { CONTROLLERS = sizeof controllers / sizeof *controllers };

/* The group of that name in the hierarchy of the controller. */
static bool twin_of(const char *group, const struct controller *controller,
                    char path[CHILD_GROUP_BYTES])
{
	char directory[CHILD_PATH_BYTES];
	const char *name = strrchr(group, '/');
	if (name == NULL || !childgroup_directory(controller->name, directory))
		return false;
	const int length = snprintf(path, CHILD_GROUP_BYTES, "%s%s", directory, name);
	return length > 0 && length < CHILD_GROUP_BYTES;
}

static bool set_in_twin(const struct child_id *child, const struct controller *controller,
                        const char *number)
{
	char path[CHILD_GROUP_BYTES], pid[NUMBER_BYTES];
	(void)snprintf(pid, sizeof pid, "%" PRId64, child->pid);
	if (!twin_of(child->group, controller, path))
		return false;
	return (mkdir(path, 0755) == 0 || errno == EEXIST) &&
	       childgroup_write(path, controller->file_of_version_1, number) &&
	       (child->pid == 0 || childgroup_write(path, "cgroup.procs", pid));
}

static bool set_one(const struct child_id *child, const struct controller *controller,
                    uint64_t limit)
{
	char number[NUMBER_BYTES];
	(void)snprintf(number, sizeof number, "%" PRIu64, limit);
	if (limit == 0 || childgroup_write(child->group, controller->file, number))
		return true;
	childgroup_pass_on(controller->name);
	return childgroup_write(child->group, controller->file, number) ||
	       set_in_twin(child, controller, number);
}

bool childlimit_set(const struct child_id *child, const struct child_limits *limits)
{
	const uint64_t numbers[CONTROLLERS] = {limits->memory, limits->tasks};
	bool are_set = true;
	for (size_t i = 0; i < CONTROLLERS; i++)
		are_set = set_one(child, &controllers[i], numbers[i]) && are_set;
	return are_set;
}

static bool can_set(const struct child_limits *limits)
{
	struct child_id nobody = {.pid = 0};
	childgroup_make("check", nobody.group);
	const bool can = nobody.group[0] != '\0' && childlimit_set(&nobody, limits);
	childlimit_remove(nobody.group);
	childgroup_remove(nobody.group);
	return can;
}

static bool has_text(const char *group, const char *file, const char *wanted)
{
	char text[EVENTS_BYTES];
	return childgroup_read(group, file, text, sizeof text) && strstr(text, wanted) != NULL;
}

/* This process is in another control group than that daemon, so a trial here would say nothing. */
static bool is_offered(int64_t by, const struct controller *controller)
{
	char group[CHILD_PATH_BYTES];
	if (childgroup_directory_of(by, controller->name, group))
		return access(group, W_OK) == 0;
	if (!childgroup_directory_of(by, "", group))
		return false;
	const bool has_processes = has_text(group, "cgroup.procs", "\n");
	return has_text(group, "cgroup.subtree_control", controller->name) ||
	       (!has_processes && has_text(group, "cgroup.controllers", controller->name));
}

enum code platform_child_can_limit(const struct child_limits *limits, int64_t by,
                                   struct error *error)
{
	if (can_set(limits) ||
	    (by > 0 && (limits->memory == 0 || is_offered(by, &controllers[0])) &&
	     (limits->tasks == 0 || is_offered(by, &controllers[1]))))
		return CODE_OK;
	return error_set(error, CODE_UNSUPPORTED,
	                 "this host does not let the daemon limit the memory and tasks of what it "
	                 "starts (with systemd, that takes version 254); use type = service, with "
	                 "MemoryMax= and TasksMax= in its unit");
}

/* "oom_kill 1" */
static bool has_ended_some(const char *group, const char *file)
{
	static const char word[] = "oom_kill ";
	char text[EVENTS_BYTES];
	const char *found =
	    childgroup_read(group, file, text, sizeof text) ? strstr(text, word) : NULL;
	return found != NULL && strtoull(found + sizeof word - 1, NULL, 10) > 0;
}

bool childlimit_was_short_of_memory(const char *group)
{
	char path[CHILD_GROUP_BYTES];
	return has_ended_some(group, "memory.events") ||
	       (twin_of(group, &controllers[0], path) &&
	        has_ended_some(path, "memory.oom_control"));
}

void childlimit_remove(const char *group)
{
	char path[CHILD_GROUP_BYTES];
	for (size_t i = 0; i < CONTROLLERS; i++)
		if (twin_of(group, &controllers[i], path))
			(void)rmdir(path);
}
