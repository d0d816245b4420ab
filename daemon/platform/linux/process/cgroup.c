/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Control groups of children, and their limits. A child's group is below the daemon's, so the
 * limits of the systemd unit still apply.
 */
#include "daemon/platform/linux/process/cgroup.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <linux/magic.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "daemon/platform/linux/process/starter_link.h"
#include "daemon/platform/platform.h"

/* Processes reserved for the daemon, and for the commands that stop a runaway resource. */
enum { KEPT_PROCESSES = 256 };

/* Returns whether the comma-separated list `words` contains `word`. */
static bool lists(const char *words, const char *word)
{
	const size_t length = strlen(word);
	while (strncmp(words, word, length) != 0 ||
	       (words[length] != ',' && words[length] != '\0')) {
		words = strchr(words, ',');
		if (words == NULL)
			return false;
		words++;
	}
	return true;
}

/* Reads a process's control group from /proc/PID/cgroup, whose lines are "0::/path", or
 * "4:memory:/path" in version 1. A `pid` of 0 means this process. */
static bool group_of(int64_t pid, const char *controller, char path[CHILD_PATH_BYTES])
{
	char name[48] = "/proc/self/cgroup";
	if (pid != 0)
		(void)snprintf(name, sizeof name, "/proc/%" PRId64 "/cgroup", pid);
	FILE *file = fopen(name, "re");
	char line[CHILD_PATH_BYTES];
	bool found = false;
	while (file != NULL && !found && fgets(line, sizeof line, file) != NULL) {
		char *names = strchr(line, ':'),
		     *end = names == NULL ? NULL : strchr(names + 1, ':');
		if (end == NULL)
			continue;
		*end++ = '\0';
		end[strcspn(end, "\n")] = '\0';
		found = lists(names + 1, controller);
		if (found)
			(void)snprintf(path, CHILD_PATH_BYTES, "%s", end);
	}
	if (file != NULL)
		fclose(file);
	return found;
}

/* Finds the mount of a control group hierarchy in mountinfo, whose lines are "36 35 98:0 /root
 * /mount options - cgroup2 source options", or end in "- cgroup source rw,memory" in version 1. */
static bool mount_point(const char *controller, char root[CHILD_PATH_BYTES],
                        char mount[CHILD_PATH_BYTES])
{
	const char *type = controller[0] == '\0' ? " - cgroup2 " : " - cgroup ";
	FILE *file = fopen("/proc/self/mountinfo", "re");
	char line[CHILD_PATH_BYTES];
	bool found = false;
	while (file != NULL && !found && fgets(line, sizeof line, file) != NULL) {
		line[strcspn(line, "\n")] = '\0';
		found = strstr(line, type) != NULL &&
		        (controller[0] == '\0' || lists(strrchr(line, ' ') + 1, controller)) &&
		        sscanf(line, "%*d %*d %*s %1023s %1023s", root, mount) == 2;
	}
	if (file != NULL)
		fclose(file);
	return found;
}

/* Removes the last component of `path` if it is the daemon's own subgroup. */
static void leave_own(char path[CHILD_PATH_BYTES])
{
	char *last = strrchr(path, '/');
	if (last != NULL && last != path && strcmp(last + 1, CGROUP_OWN) == 0)
		*last = '\0';
}

/* Finds the directory of a group that group_of has named. Returns false if there is none. */
static bool directory_of(const char *own, const char *controller, char path[CHILD_PATH_BYTES])
{
	char root[CHILD_PATH_BYTES], mount[CHILD_PATH_BYTES];
	if (!mount_point(controller, root, mount))
		return false;
	const char *below = own;
	if (strcmp(root, "/") != 0) {
		/* In a container only a part of the hierarchy is mounted. */
		size_t length = strlen(root);
		if (strncmp(own, root, length) != 0)
			return false;
		below = own + length;
	}
	const char *end = strcmp(below, "/") == 0 ? "" : below;
	int length = snprintf(path, CHILD_PATH_BYTES, "%s%s", mount, end);
	return length > 0 && length < CHILD_PATH_BYTES;
}

/* Finds the directory in which the daemon `pid` (0 for this process) creates its children's groups:
 * in the version 2 hierarchy, or in the version 1 hierarchy of `controller`. Returns false if there
 * is none. */
static bool cgroup_directory_of(int64_t pid, const char *controller, char path[CHILD_PATH_BYTES])
{
	char own[CHILD_PATH_BYTES];
	if (!group_of(pid, controller, own))
		return false;
	leave_own(own);
	return directory_of(own, controller, path);
}

/* The group has to be seen with processes, or a wrong path would look like a group whose processes
 * have all exited. */
void cgroup_find(int64_t pid, char path[CHILD_GROUP_BYTES])
{
	char group[CHILD_PATH_BYTES], own[CHILD_PATH_BYTES], directory[CHILD_PATH_BYTES];
	path[0] = '\0';
	if (group_of(pid, "", group) && group_of(0, "", own) && strcmp(group, own) != 0 &&
	    directory_of(group, "", directory) && strlen(directory) < CHILD_GROUP_BYTES &&
	    !cgroup_is_empty(directory))
		memcpy(path, directory, strlen(directory) + 1);
}

bool cgroup_top(char path[CHILD_PATH_BYTES])
{
	char root[CHILD_PATH_BYTES];
	static const char slice[] = ".slice";
	if (!cgroup_directory_of(0, "", path))
		return false;
	for (char *at = path; at != NULL; at = strchr(at, '/')) {
		size_t length = strcspn(++at, "/"), end = sizeof slice - 1;
		if (length <= end || memcmp(at + length - end, slice, end) != 0)
			continue;
		at[-1] = '\0';
		return true;
	}
	/* The daemon is outside every slice of the service manager, so use the mount point. */
	return mount_point("", root, path);
}

void cgroup_make(const char *name, char path[CHILD_GROUP_BYTES])
{
	char directory[CHILD_PATH_BYTES];
	path[0] = '\0';
	if (!cgroup_directory_of(0, "", directory))
		return;
	char made[CHILD_GROUP_BYTES];
	int length = snprintf(made, sizeof made, "%s/failoverd.%s.%d.%" PRIx64, directory, name,
	                      (int)getpid(), (uint64_t)platform_now().ns);
	if (length <= 0 || (size_t)length >= sizeof made || mkdir(made, 0755) != 0)
		return;
	memcpy(path, made, (size_t)length + 1);
}

/* Checking the text of the path is enough, because the hierarchy has no links. */
bool cgroup_is_ours(const char *path)
{
	char root[CHILD_PATH_BYTES], mount[CHILD_PATH_BYTES];
	return mount_point("", root, mount) && strncmp(path, mount, strlen(mount)) == 0 &&
	       path[strlen(mount)] == '/' && strstr(path, "/..") == NULL &&
	       fnmatch("/failoverd.*.*.*", strrchr(path, '/'), 0) == 0;
}

bool cgroup_is_of_child(int64_t pid)
{
	char group[CHILD_PATH_BYTES];
	if (!group_of(pid, "", group))
		return false;
	for (const char *at = strchr(group, '/'); at != NULL; at = strchr(at + 1, '/'))
		if (fnmatch("/failoverd.*.*.*", at, FNM_PATHNAME | FNM_LEADING_DIR) == 0)
			return true;
	return false;
}

bool cgroup_is_possible(void)
{
	char path[CHILD_GROUP_BYTES];
	cgroup_make("check", path);
	cgroup_remove(path);
	return path[0] != '\0';
}

uint64_t cgroup_share(void)
{
	char directory[CHILD_PATH_BYTES], path[CHILD_PATH_BYTES + 16], line[32] = "";
	if (!cgroup_directory_of(0, "", directory))
		return 0;
	snprintf(path, sizeof path, "%s/pids.max", directory);
	FILE *file = fopen(path, "re");
	if (file == NULL)
		return 0;
	char *got = fgets(line, sizeof line, file);
	fclose(file);
	const uint64_t all = got == NULL ? 0 : strtoull(line, NULL, 10); /* "max" parses as 0 */
	return all > 2 * KEPT_PROCESSES ? all - KEPT_PROCESSES : (all + 1) / 2;
}

/* Opens a file of a control group, and refuses files on any other file system: the path may come
 * from a record that root reads and another user wrote. */
static int open_in(const char *path, const char *file, int flags)
{
	char full[CHILD_GROUP_BYTES + 32];
	struct statfs system;
	/* No snprintf: also called between fork and exec. */
	size_t length = strlen(path), extra = strlen(file);
	errno = ENOENT;
	if (length == 0 || length + extra + 2 > sizeof full)
		return -1;
	memcpy(full, path, length);
	full[length] = '/';
	memcpy(full + length + 1, file, extra + 1);
	int fd = open(full, flags | O_CLOEXEC | O_NOFOLLOW);
	if (fd < 0 || (fstatfs(fd, &system) == 0 && (system.f_type == CGROUP2_SUPER_MAGIC ||
	                                             system.f_type == CGROUP_SUPER_MAGIC)))
		return fd;
	close(fd);
	errno = ENOENT;
	return -1;
}

/* Writes `text` to a file of a control group of either version. */
static bool cgroup_write(const char *path, const char *file, const char *text)
{
	int fd = open_in(path, file, O_WRONLY);
	if (fd < 0)
		return false;
	bool done = write(fd, text, strlen(text)) > 0;
	close(fd);
	return done;
}

bool cgroup_join(const char *path)
{
	return cgroup_write(path, "cgroup.procs", "0");
}

static bool cgroup_read(const char *path, const char *file, char *text, size_t size)
{
	int fd = open_in(path, file, O_RDONLY);
	ssize_t length = fd < 0 ? -1 : read(fd, text, size - 1);
	if (fd >= 0)
		close(fd);
	if (length >= 0)
		text[length] = '\0';
	return length >= 0;
}

/* Enables a version 2 controller for the groups of children, if that is possible. */
static void cgroup_pass_on(const char *controller)
{
	char directory[CHILD_PATH_BYTES], text[32];
	(void)snprintf(text, sizeof text, "+%s", controller);
	if (cgroup_directory_of(0, "", directory))
		(void)cgroup_write(directory, "cgroup.subtree_control", text);
}

bool cgroup_is_empty(const char *path)
{
	if (path[0] == '\0')
		return true;
	int fd = open_in(path, "cgroup.events", O_RDONLY);
	if (fd < 0)
		return errno == ENOENT; /* any other error proves nothing about the processes */
	char text[256];
	ssize_t length = read(fd, text, sizeof text - 1);
	close(fd);
	if (length < 0)
		return errno == ENODEV;
	text[length] = '\0';
	return strstr(text, "populated 0") != NULL;
}

/* The last component of the path is unique, so it does not matter where the hierarchy is
 * mounted. */
bool cgroup_has(const char *path, int64_t pid)
{
	char group[CHILD_PATH_BYTES];
	const char *name = strrchr(path, '/');
	if (name == NULL || !group_of(pid, "", group))
		return false;
	const char *found = strstr(group, name);
	return found != NULL && (found[strlen(name)] == '\0' || found[strlen(name)] == '/');
}

/* Kills a group's processes one by one, for kernels before 5.14. A process that forks meanwhile is
 * caught by the next call. */
static void kill_each(const char *path)
{
	int fd = open_in(path, "cgroup.procs", O_RDONLY);
	FILE *file = fd < 0 ? NULL : fdopen(fd, "r");
	char line[32];
	while (file != NULL && fgets(line, sizeof line, file) != NULL) {
		long pid = strtol(line, NULL, 10);
		if (pid > 1)
			starter_kill(pid, SIGKILL);
	}
	if (file != NULL)
		fclose(file);
	else if (fd >= 0)
		close(fd);
}

void cgroup_kill(const char *path)
{
	if (path[0] != '\0' && !cgroup_write(path, "cgroup.kill", "1"))
		kill_each(path);
}

void cgroup_remove(const char *path)
{
	if (path[0] != '\0')
		rmdir(path);
}

/* Returns whether `name` is a child's group older than `age`. A younger group may be empty because
 * its child has yet to join. */
static bool is_older(const char *name, struct span age)
{
	if (fnmatch("failoverd.*.*.*", name, 0) != 0)
		return false;
	const uint64_t made_ns = strtoull(strrchr(name, '.') + 1, NULL, 16);
	const int64_t limit_ns = instant_minus(platform_now(), age).ns;
	return limit_ns > 0 && made_ns < (uint64_t)limit_ns;
}

void platform_child_sweep(struct span age)
{
	char directory[CHILD_PATH_BYTES], path[CHILD_GROUP_BYTES];
	DIR *all = cgroup_directory_of(0, "", directory) ? opendir(directory) : NULL;
	if (all == NULL)
		return;
	for (const struct dirent *entry = readdir(all); entry != NULL; entry = readdir(all)) {
		const int length = snprintf(path, sizeof path, "%s/%s", directory, entry->d_name);
		if (length <= 0 || (size_t)length >= sizeof path || !is_older(entry->d_name, age) ||
		    !cgroup_is_empty(path))
			continue;
		cgroup_limits_remove(path);
		cgroup_remove(path);
	}
	closedir(all);
}

/*
 * One row for each controller. Version 2 offers a controller's files in the children's groups once
 * the parent group enables the controller, which requires that the parent has no processes of its
 * own. That is so in a host's root group, and where the service manager puts the daemon into
 * CGROUP_OWN.
 */

enum { NUMBER_BYTES = 24, EVENTS_BYTES = 512 };

static const struct controller {
	const char *name, *file, *file_of_version_1;
} controllers[] = {
    {"memory", "memory.max", "memory.limit_in_bytes"},
    {"pids", "pids.max", "pids.max"},
};
enum { CONTROLLERS = sizeof controllers / sizeof *controllers };

/* Builds the path of the group with the same name in the controller's version 1 hierarchy. */
static bool twin_of(const char *group, const struct controller *controller,
                    char path[CHILD_GROUP_BYTES])
{
	char directory[CHILD_PATH_BYTES];
	const char *name = strrchr(group, '/');
	if (name == NULL || !cgroup_directory_of(0, controller->name, directory))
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
	       cgroup_write(path, controller->file_of_version_1, number) &&
	       (child->pid == 0 || cgroup_write(path, "cgroup.procs", pid));
}

static bool set_one(const struct child_id *child, const struct controller *controller,
                    uint64_t limit)
{
	char number[NUMBER_BYTES];
	(void)snprintf(number, sizeof number, "%" PRIu64, limit);
	if (limit == 0 || cgroup_write(child->group, controller->file, number))
		return true;
	cgroup_pass_on(controller->name);
	return cgroup_write(child->group, controller->file, number) ||
	       set_in_twin(child, controller, number);
}

bool cgroup_limits_set(const struct child_id *child, const struct child_limits *limits)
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
	cgroup_make("check", nobody.group);
	const bool can = nobody.group[0] != '\0' && cgroup_limits_set(&nobody, limits);
	cgroup_limits_remove(nobody.group);
	cgroup_remove(nobody.group);
	return can;
}

static bool has_text(const char *group, const char *file, const char *wanted)
{
	char text[EVENTS_BYTES];
	return cgroup_read(group, file, text, sizeof text) && strstr(text, wanted) != NULL;
}

/* Returns whether the daemon `by` can use the controller. This process is in another control group
 * than that daemon, so trying it here would prove nothing. */
static bool is_offered(int64_t by, const struct controller *controller)
{
	char group[CHILD_PATH_BYTES];
	if (cgroup_directory_of(by, controller->name, group))
		return access(group, W_OK) == 0;
	if (!cgroup_directory_of(by, "", group))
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
	                 "starts (with systemd, that needs version 254); use type = service, with "
	                 "MemoryMax= and TasksMax= in its unit");
}

/* Returns whether the group's events file counts an out-of-memory kill, as in "oom_kill 1". */
static bool has_ended_some(const char *group, const char *file)
{
	static const char word[] = "oom_kill ";
	char text[EVENTS_BYTES];
	const char *found = cgroup_read(group, file, text, sizeof text) ? strstr(text, word) : NULL;
	return found != NULL && strtoull(found + sizeof word - 1, NULL, 10) > 0;
}

bool cgroup_limits_was_short_of_memory(const char *group)
{
	char path[CHILD_GROUP_BYTES];
	return has_ended_some(group, "memory.events") ||
	       (twin_of(group, &controllers[0], path) &&
	        has_ended_some(path, "memory.oom_control"));
}

void cgroup_limits_remove(const char *group)
{
	char path[CHILD_GROUP_BYTES];
	for (size_t i = 0; i < CONTROLLERS; i++)
		if (twin_of(group, &controllers[i], path))
			(void)rmdir(path);
}
