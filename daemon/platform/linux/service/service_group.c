/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds and kills the processes of a unit by its control group, which has the unit's name and lies
 * below the groups of slices. The path is looked up each time, because a unit may change its slice,
 * and the group exists only while something runs. The processes of a timer, socket or path are
 * those of the unit that it triggers. Works while systemd hangs.
 */
#include <dirent.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "config/service.h"
#include "daemon/platform/linux/process/cgroup.h"
#include "daemon/platform/linux/process/starter_link.h"
#include "daemon/platform/linux/service/unit_file.h"
#include "daemon/platform/listeners.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/service_manager.h"

/* Finding the processes that belong to ExecStop= and ExecStopPost=. systemd starts each command as
 * its own child, in a new session; commands that start after the unit was seen up reload or stop
 * it. This code reads only what every user may read, and allocates nothing. */

enum { ANCESTORS_MAX = 32, STAT_BYTES = 1024, FORKED_WITHOUT_EXEC = 0x40 };

static const int64_t SECOND_NS = 1000000000;

struct process {
	long parent, session;
	long long started;  /* the start time, in ticks since boot */
	bool is_plain_fork; /* forked without exec by a program other than systemd */
};

static bool read_process(long pid, struct process *process)
{
	char path[64], text[STAT_BYTES];
	unsigned flags;
	(void)snprintf(path, sizeof path, "/proc/%ld/stat", pid);
	const int fd = open(path, O_RDONLY | O_CLOEXEC);
	const ssize_t length = fd < 0 ? -1 : read(fd, text, sizeof text - 1);
	if (fd >= 0)
		(void)close(fd);
	text[length < 0 ? 0 : length] = '\0';
	const char *name = strchr(text, '('), *rest = strrchr(text, ')');
	if (name == NULL || rest == NULL ||
	    sscanf(
		rest,
		") %*c %ld %*d %ld %*d %*d %u %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %lld",
		&process->parent, &process->session, &flags, &process->started) != 4)
		return false;
	/* Until it runs the command, systemd's child is called "(command)". */
	process->is_plain_fork = (flags & FORKED_WITHOUT_EXEC) != 0 && name[1] != '(';
	return true;
}

/* systemd creates a unit's "invocation:" link when a run of the unit begins, and removes the link
 * when the unit has stopped. */
/* Returns whether the mark belongs to the current run of the unit. A unit that has stopped, or was
 * started again since, has no stop commands to spare. */
static bool stop_commands_are_possible(const char *unit, struct service_mark mark)
{
	char path[SERVICE_ID_BYTES + 64], name[SERVICE_ID_BYTES];
	struct stat link;
	struct timespec now;
	unit_with_processes(unit, name);
	(void)snprintf(path, sizeof path, "/run/systemd/units/invocation:%s", name);
	if (mark.up_at.ns == 0 || lstat(path, &link) != 0)
		return false;
	const struct span since_up = instant_since(platform_now(), mark.up_at);
	(void)clock_gettime(CLOCK_REALTIME, &now);
	return (now.tv_sec - link.st_mtim.tv_sec) * SECOND_NS + now.tv_nsec -
	           link.st_mtim.tv_nsec >=
	       since_up.ns;
}

/* Returns whether this process of the unit is a stop command, or was started by one. Valid only if
 * stop_commands_are_possible. */
static bool stop_commands_include(struct service_mark mark, long pid)
{
	const long long up_tick = mark.up_at.ns / (SECOND_NS / sysconf(_SC_CLK_TCK));
	struct process process;
	for (int i = 0; i < ANCESTORS_MAX && read_process(pid, &process); i++) {
		if (process.started < up_tick || pid == mark.main_pid)
			return false;
		if (process.parent != 1)
			pid = process.parent;
		else if (process.session <= 1) /* just forked, and still in systemd's session */
			return true;
		else if (process.session != pid) /* an orphan: follow its session leader */
			pid = process.session;
		else
			return !process.is_plain_fork;
	}
	return false;
}

/* The search depth limit: nested slices, and groups below a unit's group, are never deeper in
 * practice. */
enum { DEPTH_MAX = 16, EVENTS_BYTES = 256, NUMBER_BYTES = 32 };

static bool is_slice(const char *name)
{
	static const char end[] = ".slice";
	const size_t length = strlen(name), rest = sizeof end - 1;
	return length > rest && strcmp(name + length - rest, end) == 0;
}

static int open_below(int directory, const char *name)
{
	return openat(directory, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
}

/* Searches `directory` and the slices below it for the unit's control group, and closes
 * `directory`. */
static int find_below(int directory, const char *unit, int depth)
{
	int found = open_below(directory, unit);
	DIR *stream = found >= 0 || depth == 0 ? NULL : fdopendir(directory);
	if (stream == NULL) {
		(void)close(directory);
		return found;
	}
	for (const struct dirent *entry; found < 0 && (entry = readdir(stream)) != NULL;) {
		const int below =
		    is_slice(entry->d_name) ? open_below(dirfd(stream), entry->d_name) : -1;
		if (below >= 0)
			found = find_below(below, unit, depth - 1);
	}
	(void)closedir(stream);
	return found;
}

static int open_group(const char *unit)
{
	char top[CHILD_PATH_BYTES];
	const int directory = cgroup_top(top) ? open(top, O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1;
	return directory < 0 ? -1 : find_below(directory, unit, DEPTH_MAX);
}

/* Also tries the name with a leading underscore, which systemd adds to names such as "cpu.service"
 * that would look like a kernel file. */
int service_group_find(const char *unit)
{
	char escaped[SERVICE_ID_BYTES + 1] = "_";
	unit_with_processes(unit, escaped + 1);
	const int group = open_group(escaped + 1);
	return group >= 0 ? group : open_group(escaped);
}

bool service_group_is_frozen(const char *unit)
{
	char digit = '0';
	const int group = service_group_find(unit);
	if (group < 0)
		return false;
	const int file = openat(group, "cgroup.freeze", O_RDONLY | O_CLOEXEC);
	const bool is_frozen = file >= 0 && read(file, &digit, 1) == 1 && digit == '1';
	if (file >= 0)
		(void)close(file);
	(void)close(group);
	return is_frozen;
}

static bool is_populated(int group)
{
	char text[EVENTS_BYTES];
	const int events = openat(group, "cgroup.events", O_RDONLY | O_CLOEXEC);
	const ssize_t length = events < 0 ? -1 : read(events, text, sizeof text - 1);
	if (events >= 0)
		(void)close(events);
	if (length < 0)
		return false; /* the group was removed, which is possible only when it is empty */
	text[length] = '\0';
	return strstr(text, "populated 0") == NULL;
}

/* Calls `visit` for the processes in and below a control group, and closes `group`. */
static void visit_below(int group, void (*visit)(void *context, long pid), void *context, int depth)
{
	char line[NUMBER_BYTES];
	const int list = openat(group, "cgroup.procs", O_RDONLY | O_CLOEXEC);
	FILE *file = list < 0 ? NULL : fdopen(list, "r");
	while (file != NULL && fgets(line, sizeof line, file) != NULL) {
		const long pid = strtol(line, NULL, 10);
		if (pid > 1)
			visit(context, pid);
	}
	if (file != NULL)
		(void)fclose(file);
	DIR *stream = depth == 0 ? NULL : fdopendir(group);
	if (stream == NULL) {
		(void)close(group);
		return;
	}
	for (const struct dirent *entry; (entry = readdir(stream)) != NULL;) {
		const int below = entry->d_type == DT_DIR && entry->d_name[0] != '.'
		                      ? open_below(group, entry->d_name)
		                      : -1;
		if (below >= 0)
			visit_below(below, visit, context, depth - 1);
	}
	(void)closedir(stream);
}

/* Spares the stop commands that the mark in `context` identifies, unless that is NULL. */
static void kill_process(void *context, long pid)
{
	const struct service_mark *spared = context;
	if (spared == NULL || !stop_commands_include(*spared, pid))
		(void)kill((pid_t)pid, SIGKILL);
}

/* Reads the links, because a stat of an open file would wait for its file system. */
static void find_sockets(void *context, long pid)
{
	static const char prefix[] = "socket:[";
	struct listeners *listeners = context;
	char path[64];
	(void)snprintf(path, sizeof path, "/proc/%ld/fd", pid);
	DIR *stream = opendir(path);
	if (stream == nullptr)
		return;
	for (const struct dirent *entry; (entry = readdir(stream)) != nullptr;) {
		char link[64] = "";
		if (readlinkat(dirfd(stream), entry->d_name, link, sizeof link - 1) < 0 ||
		    strncmp(link, prefix, sizeof prefix - 1) != 0)
			continue;
		const uint64_t inode = strtoull(link + sizeof prefix - 1, nullptr, 10);
		for (size_t i = 0; i < listeners->count; i++)
			listeners->items[i].is_of_service |= listeners->items[i].holder == inode;
	}
	(void)closedir(stream);
}

void listeners_find_service(struct listeners *listeners, const char *unit)
{
	const int group = service_group_find(unit);
	if (group >= 0)
		visit_below(group, find_sockets, listeners, DEPTH_MAX);
}

bool service_try_kill(const char *name, struct service_mark mark, struct error *error)
{
	(void)error; /* the kernel lets root, and so the starter, kill any process */
	if (starter_pid() != 0)
		return starter_try_kill(name, mark);
	const int group = service_group_find(name);
	if (group < 0)
		return true;
	const bool is_empty = !is_populated(group);
	if (is_empty)
		(void)close(group);
	else
		visit_below(group, kill_process,
		            stop_commands_are_possible(name, mark) ? &mark : NULL, DEPTH_MAX);
	return is_empty;
}

bool service_is_empty(const char *name)
{
	const int group = service_group_find(name);
	const bool is_empty = group < 0 || !is_populated(group);
	if (group >= 0)
		(void)close(group);
	return is_empty;
}

bool service_can_be_killed(const char *name)
{
	return unit_type_of(name) != UNIT_MOUNT;
}
