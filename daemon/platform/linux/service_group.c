/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The processes of a unit, by its control group: systemd gives it the name of the unit and puts it
 * below those of slices. The path is looked for each time, as a unit may change its slice, and the
 * group is there only while something runs. Asks nobody, so it works while systemd hangs.
 */
#include "daemon/platform/linux/service_group.h"

#include <dirent.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemon/platform/linux/childgroup.h"
#include "daemon/platform/linux/stop_commands.h"
#include "daemon/platform/service_manager.h"

/* Slices within slices, and groups within that of a unit: nobody makes deeper ones. */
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

/* Closes `directory`. */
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
	const int directory =
	    childgroup_top(top) ? open(top, O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1;
	return directory < 0 ? -1 : find_below(directory, unit, DEPTH_MAX);
}

/* "cpu.service" would look like a file of the kernel's: such names have a line before them. */
int service_group_find(const char *unit)
{
	char escaped[SERVICE_ID_BYTES + 1];
	const int group = open_group(unit);
	if (group >= 0)
		return group;
	(void)snprintf(escaped, sizeof escaped, "_%s", unit);
	return open_group(escaped);
}

static bool is_populated(int group)
{
	char text[EVENTS_BYTES];
	const int events = openat(group, "cgroup.events", O_RDONLY | O_CLOEXEC);
	const ssize_t length = events < 0 ? -1 : read(events, text, sizeof text - 1);
	if (events >= 0)
		(void)close(events);
	if (length < 0)
		return false; /* it was removed, which it can be only when it is empty */
	text[length] = '\0';
	return strstr(text, "populated 0") == NULL;
}

/* Closes `group`. `spared` NULL: no process is. */
static void kill_below(int group, const struct service_mark *spared, int depth)
{
	char line[NUMBER_BYTES];
	const int list = openat(group, "cgroup.procs", O_RDONLY | O_CLOEXEC);
	FILE *file = list < 0 ? NULL : fdopen(list, "r");
	while (file != NULL && fgets(line, sizeof line, file) != NULL) {
		const long pid = strtol(line, NULL, 10);
		if (pid > 1 && (spared == NULL || !stop_commands_include(*spared, pid)))
			(void)kill((pid_t)pid, SIGKILL);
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
			kill_below(below, spared, depth - 1);
	}
	(void)closedir(stream);
}

bool service_strike(const char *name, struct service_mark mark)
{
	const int group = service_group_find(name);
	if (group < 0)
		return true;
	const bool is_empty = !is_populated(group);
	if (is_empty)
		(void)close(group);
	else
		kill_below(group, stop_commands_are_possible(name, mark) ? &mark : NULL, DEPTH_MAX);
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
