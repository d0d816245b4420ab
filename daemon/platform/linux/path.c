/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One name at a time, each relative to the descriptor of the one before: what was checked cannot be
 * swapped afterwards.
 */
#include "daemon/platform/linux/path.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/openat2.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static int close_with(int fd, int reason)
{
	(void)close(fd);
	errno = reason;
	return -1;
}

void path_close(struct path *path)
{
	if (path->directory >= 0)
		path->directory = close_with(path->directory, errno);
}

static bool descend(struct path *path, const char *name)
{
	const int flags = O_PATH | O_DIRECTORY | O_CLOEXEC;
	const uid_t stranger = path->stranger;
	struct stat facts;
	int next = openat(path->directory, name, flags | O_NOFOLLOW);
	const bool is_link = next < 0 && errno == ENOTDIR;
	if (is_link)
		next = openat(path->directory, name, flags);
	path_close(path);
	path->directory = next;
	if (next < 0 || fstat(next, &facts) != 0)
		return false;
	path->stranger = facts.st_uid;
	errno = ELOOP;
	return !is_link || stranger == 0 || facts.st_uid == stranger;
}

/* The usual way has no link at all, and the kernel can walk it in one call, which a takeover waits
 * for. False, with *path as it was: take it step by step. */
static bool descend_at_once(struct path *path)
{
	const struct open_how how = {.flags = O_PATH | O_DIRECTORY | O_CLOEXEC,
	                             .resolve = RESOLVE_NO_SYMLINKS};
	const char *slash = strrchr(path->name, '/');
	char directory[PATH_MAX];
	struct stat facts;
	if (slash == NULL || slash[1] == '\0' || slash - path->name >= PATH_MAX - 1)
		return false;
	(void)snprintf(directory, sizeof directory, "%.*s/", (int)(slash - path->name), path->name);
	const int fd = (int)syscall(SYS_openat2, AT_FDCWD, directory, &how, sizeof how);
	if (fd < 0)
		return false;
	if (fstat(fd, &facts) != 0) {
		(void)close(fd);
		return false;
	}
	*path = (struct path){.directory = fd, .name = slash + 1, .stranger = facts.st_uid};
	return true;
}

bool path_resolve(struct path *path, const char *text)
{
	*path = (struct path){.directory = AT_FDCWD, .name = text};
	if (geteuid() != 0 || descend_at_once(path))
		return true;
	if (!descend(path, text[0] == '/' ? "/" : "."))
		return false;
	for (;;) {
		char name[NAME_MAX + 1] = "";
		const size_t length = strcspn(path->name, "/");
		const char *rest = path->name + length + strspn(path->name + length, "/");
		if (*rest == '\0')
			return true;
		errno = ENAMETOOLONG;
		if (length >= sizeof name)
			return false;
		memcpy(name, path->name, length);
		if (length > 0 && !descend(path, name))
			return false;
		path->name = rest;
	}
}

/* Returns an errno, or 0. */
static int objection(const struct path *path, const struct stat *facts, mode_t type)
{
	if ((facts->st_mode & S_IFMT) != type)
		return S_ISLNK(facts->st_mode) ? ELOOP : ENXIO;
	const bool is_foreign = path->stranger != 0 && facts->st_uid != path->stranger;
	return is_foreign && type != S_IFDIR && facts->st_nlink > 1 ? ELOOP : 0;
}

/* Checks before, because opening a device may have an effect, and after, because the file may have
 * been swapped. */
static int open_checked(const struct path *path, int flags, mode_t type)
{
	const bool follows = flags == O_RDONLY && path->stranger == 0;
	struct stat facts;
	if (fstatat(path->directory, path->name, &facts, follows ? 0 : AT_SYMLINK_NOFOLLOW) != 0)
		return -1;
	errno = objection(path, &facts, type);
	if (errno != 0)
		return -1;
	const int fd =
	    openat(path->directory, path->name,
	           flags | O_CLOEXEC | O_NONBLOCK | O_NOCTTY | (follows ? 0 : O_NOFOLLOW), 0);
	if (fd < 0)
		return -1;
	const int reason = fstat(fd, &facts) != 0 ? errno : objection(path, &facts, type);
	return reason == 0 ? fd : close_with(fd, reason);
}

int path_open(const char *text, int flags, mode_t type)
{
	struct path path;
	const int fd = path_resolve(&path, text) ? open_checked(&path, flags, type) : -1;
	path_close(&path);
	return fd;
}

/* A socket opens only with O_PATH, which fchmod(2) refuses. */
bool path_share_socket(const char *text, gid_t group, mode_t mode)
{
	char name[32];
	const int fd = path_open(text, O_PATH, S_IFSOCK);
	if (fd < 0)
		return false;
	(void)snprintf(name, sizeof name, "/proc/self/fd/%d", fd);
	const bool is_done =
	    (group == (gid_t)-1 || chown(name, (uid_t)-1, group) == 0) && chmod(name, mode) == 0;
	(void)close_with(fd, errno);
	return is_done;
}
