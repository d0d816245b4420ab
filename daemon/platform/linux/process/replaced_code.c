/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds code that a process has mapped from a file which has been replaced since.
 */
#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/platform/child.h"
#include "daemon/platform/library.h"
#include "daemon/platform/linux/process/cgroup.h"
#include "daemon/platform/linux/process/fsuid.h"

/* Finds mapped code whose file was deleted, and closes `maps`, which may be NULL. Some programs
 * load code from a temporary file that they delete. So with `may_be_temporary`, a deleted file
 * counts only if it was below /usr, or if its name exists again. */
static bool find_in_maps(FILE *maps, bool may_be_temporary, char file[LIBRARY_PATH_BYTES])
{
	char line[2 * LIBRARY_PATH_BYTES];
	bool is_found = false;

	while (maps != NULL && !is_found && fgets(line, sizeof line, maps) != NULL) {
		char *path = strchr(line, '/'), *end = strstr(line, " (deleted)\n");

		if (path == NULL || end == NULL || strstr(line, " r-xp ") == NULL)
			continue;
		*end = '\0';
		(void)snprintf(file, LIBRARY_PATH_BYTES, "%s", path);
		is_found = !may_be_temporary || strncmp(path, "/usr/", strlen("/usr/")) == 0 ||
		           access(path, F_OK) == 0;
	}
	if (maps != NULL)
		(void)fclose(maps);
	return is_found;
}

bool library_is_replaced_here(char file[LIBRARY_PATH_BYTES])
{
	return find_in_maps(fopen("/proc/self/maps", "re"), false, file);
}

/* Opens a process's maps as that process's user: without CAP_SYS_PTRACE, no other user can. */
static FILE *open_maps(int64_t pid)
{
	char path[64];
	struct fsuid_saved saved;
	struct stat owner;

	(void)snprintf(path, sizeof path, "/proc/%lld/maps", (long long)pid);
	if (stat(path, &owner) != 0 || !fsuid_enter(&saved, owner.st_uid, owner.st_gid))
		return NULL;
	FILE *maps = fopen(path, "re");

	fsuid_leave(&saved);
	return maps;
}

int64_t library_find_replaced(const struct child_id *child, char file[LIBRARY_PATH_BYTES])
{
	char group[CHILD_GROUP_BYTES + 1];
	DIR *all = opendir("/proc");
	int64_t found = 0;

	if (all == NULL)
		return 0;
	(void)snprintf(group, sizeof group, "/%s", child->group);
	for (const struct dirent *entry; found == 0 && (entry = readdir(all)) != NULL;) {
		const pid_t pid = (pid_t)strtol(entry->d_name, NULL, 10);

		if (pid > 1 &&
		    (child->group[0] != '\0' ? cgroup_has(group, pid)
		                             : getsid(pid) == child->pid) &&
		    find_in_maps(open_maps(pid), true, file))
			found = pid;
	}
	(void)closedir(all);
	return found;
}
