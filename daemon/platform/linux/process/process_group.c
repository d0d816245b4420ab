/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The group of a process is its control group, if it has one apart from the daemon. Otherwise its
 * forks are found by their name, which they keep when their parent has exited. That may find too
 * many, and then only delays a proof. Each thread is examined, because the first thread of a
 * process may have exited while others run.
 */
#include "daemon/platform/process_group.h"

#include <dirent.h>
#include <errno.h>
#include <fts.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemon/platform/blocking.h"
#include "daemon/platform/linux/process/cgroup.h"
#include "daemon/platform/linux/process/procfs.h"

struct census {
	struct group_fate fate;
	uint64_t digest; /* of the ids of the threads */
};

/* Returns false, with errno set, if the name cannot be read. */
static bool read_program(int64_t pid, char program[GROUP_PROGRAM_BYTES])
{
	char path[48];
	(void)snprintf(path, sizeof path, "/proc/%" PRId64 "/comm", pid);
	FILE *file = fopen(path, "re");
	if (file == nullptr)
		return false;
	const bool is_read = fgets(program, GROUP_PROGRAM_BYTES, file) != nullptr;
	(void)fclose(file);
	errno = ESRCH;
	if (is_read)
		program[strcspn(program, "\n")] = '\0';
	return is_read;
}

struct process_group process_group_of(int64_t pid)
{
	struct process_group group = {};
	struct process first;
	if (!procfs_query(pid, &first) || !read_program(pid, group.program))
		return (struct process_group){};
	group.started = first.started;
	cgroup_find(pid, group.name);
	return group;
}

static void examine(int64_t id, struct census *census)
{
	struct process thread;
	const bool is_seen = id > 0 && procfs_query(id, &thread);
	if (is_seen && thread.state == 'Z')
		return;
	census->digest = census->digest * 1'000'003 + (uint64_t)id;
	if (is_seen && thread.is_killed)
		census->fate.has_killed = true;
	else
		census->fate.may_run = true;
}

static void examine_threads(int64_t pid, struct census *census)
{
	char path[48];
	(void)snprintf(path, sizeof path, "/proc/%" PRId64 "/task", pid);
	DIR *threads = opendir(path);
	if (threads == nullptr) {
		census->fate.may_run = true;
		return;
	}
	for (const struct dirent *entry; (entry = readdir(threads)) != nullptr;)
		if (entry->d_name[0] != '.')
			examine(strtoll(entry->d_name, nullptr, 10), census);
	(void)closedir(threads);
}

static struct census count_by_name(const struct process_group *group)
{
	struct census census = {};
	DIR *all = opendir("/proc");
	if (all == nullptr)
		return (struct census){.fate.may_run = true};
	for (const struct dirent *entry; (entry = readdir(all)) != nullptr;) {
		const int64_t pid = strtoll(entry->d_name, nullptr, 10);
		char program[GROUP_PROGRAM_BYTES];
		struct process process;
		if (pid <= 0)
			continue;
		if (!read_program(pid, program))
			census.fate.may_run |= errno != ENOENT && errno != ESRCH;
		else if (strcmp(program, group->program) == 0 &&
		         (!procfs_query(pid, &process) || process.started >= group->started))
			examine_threads(pid, &census);
	}
	(void)closedir(all);
	return census;
}

static void examine_group(const char *group, struct census *census)
{
	char path[CHILD_PATH_BYTES + 32], line[32];
	(void)snprintf(path, sizeof path, "%s/cgroup.threads", group);
	FILE *file = fopen(path, "re");
	if (file == nullptr) {
		census->fate.may_run |= errno != ENOENT;
		return;
	}
	while (fgets(line, sizeof line, file) != nullptr)
		examine(strtoll(line, nullptr, 10), census);
	census->fate.may_run |= ferror(file) != 0;
	(void)fclose(file);
}

/* A service may have made groups below its own. */
static struct census count_control_group(const char *group)
{
	char top[CHILD_GROUP_BYTES];
	struct census census = {};
	(void)snprintf(top, sizeof top, "%s", group);
	FTS *tree =
	    fts_open((char *[]){top, nullptr}, FTS_PHYSICAL | FTS_NOCHDIR | FTS_NOSTAT, nullptr);
	if (tree == nullptr)
		return (struct census){.fate.may_run = true};
	for (const FTSENT *entry; (entry = fts_read(tree)) != nullptr;) {
		if (entry->fts_info == FTS_D && entry->fts_pathlen < CHILD_PATH_BYTES)
			examine_group(entry->fts_path, &census);
		else if (entry->fts_info == FTS_D ||
		         (entry->fts_errno != 0 && entry->fts_errno != ENOENT))
			census.fate.may_run = true;
	}
	census.fate.may_run |= errno != 0;
	(void)fts_close(tree);
	return census;
}

static struct census take_census(const struct process_group *group)
{
	return group->name[0] != '\0' ? count_control_group(group->name) : count_by_name(group);
}

/* A thread may have started another before it was killed, but not after. So the list is complete if
 * it is the same again once all its threads were seen to be killed. */
struct group_fate process_group_fate(const struct process_group *group)
{
	if (group->program[0] == '\0')
		return (struct group_fate){.may_run = true};
	blocking_begin("the state of a server's processes");
	struct census census = take_census(group);
	if (!census.fate.may_run) {
		const struct census again = take_census(group);
		census.fate.may_run = again.fate.may_run || again.digest != census.digest;
	}
	blocking_end();
	return census.fate;
}

static struct census take_session_census(int64_t session)
{
	struct census census = {};
	struct process process;
	DIR *all = opendir("/proc");
	if (all == nullptr)
		return (struct census){.fate.may_run = true};
	for (const struct dirent *entry; (entry = readdir(all)) != nullptr;) {
		const int64_t pid = strtoll(entry->d_name, nullptr, 10);
		if (pid > 0 && procfs_query(pid, &process) && process.session == session)
			examine_threads(pid, &census);
	}
	(void)closedir(all);
	return census;
}

/* A child without a control group is found by its session. */
static struct census take_child_census(const struct child_id *id)
{
	return id->group[0] != '\0' ? count_control_group(id->group) : take_session_census(id->pid);
}

struct group_fate process_group_fate_of_child(const struct child_id *id)
{
	blocking_begin("the state of a resource's processes");
	struct census census = take_child_census(id);
	const struct census again = take_child_census(id);
	blocking_end();
	census.fate.may_run |= again.fate.may_run || again.digest != census.digest;
	return census.fate;
}

bool process_group_of_service(const char *name, struct child_id *id)
{
	char link[32];
	const int group = service_group_find(name);
	if (group < 0)
		return false;
	*id = (struct child_id){};
	(void)snprintf(link, sizeof link, "/proc/self/fd/%d", group);
	const ssize_t length = readlink(link, id->group, sizeof id->group);
	(void)close(group);
	return length > 0 && (size_t)length < sizeof id->group;
}
