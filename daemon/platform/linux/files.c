/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Files as the units, the package and the file systems of Linux have them.
 */
#include "daemon/platform/files.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>
#include <uv.h>

#include "daemon/platform/linux/path.h"

const char PLATFORM_SEPARATORS[] = "/";
const bool PLATFORM_GIVES_FILES = true;

const struct platform_places *platform_places(void)
{
	static const struct platform_places places = {
	    .config = "/etc/failoverd/failoverd.ini",
	    .key = "/etc/failoverd/node.key",
	    .state_dir = "/var/lib/failoverd",
	    .run_dir = "/run/failoverd",
	    .boot_empties_run_dir = true, /* file-hierarchy(7) */
	};
	return &places;
}

/* Closes `path`, and turns the result of a system call into one of libuv. */
static int finish(struct path *path, int result)
{
	path_close(path);
	return result >= 0 ? result : uv_translate_sys_error(errno);
}

int platform_file_make(const char *path, int mode)
{
	struct path at;
	if (!path_resolve(&at, path))
		return finish(&at, -1);
	return finish(&at,
	              openat(at.directory, at.name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode));
}

int platform_directory_make(const char *path, int mode)
{
	struct path at;
	return finish(&at,
	              path_resolve(&at, path) ? mkdirat(at.directory, at.name, (mode_t)mode) : -1);
}

int platform_file_open(const char *path, int flags)
{
	const int fd = path_open(path, flags, (flags & O_DIRECTORY) != 0 ? S_IFDIR : S_IFREG);
	if (fd >= 0)
		return fd;
	return errno == ENXIO ? UV_EFTYPE : uv_translate_sys_error(errno);
}

static int give_name(const char *from, const char *to, bool keeps_old)
{
	struct path old, fresh = {.directory = -1};
	int result = -1;
	if (path_resolve(&old, from) && path_resolve(&fresh, to))
		result = keeps_old ? linkat(old.directory, old.name, fresh.directory, fresh.name, 0)
		                   : renameat(old.directory, old.name, fresh.directory, fresh.name);
	path_close(&old);
	return finish(&fresh, result);
}

int platform_file_check(int file)
{
	struct stat facts;
	if (fstat(file, &facts) != 0)
		return uv_translate_sys_error(errno);
	return S_ISREG(facts.st_mode) ? 0 : UV_EFTYPE;
}

uint64_t platform_file_number(const char *path)
{
	struct stat facts;
	return lstat(path, &facts) == 0 ? facts.st_ino : 0;
}

int platform_file_rename(const char *from, const char *to)
{
	return give_name(from, to, false);
}

int platform_file_link(const char *from, const char *to)
{
	return give_name(from, to, true);
}

int platform_file_remove(const char *path)
{
	struct path at;
	return finish(&at, path_resolve(&at, path) ? unlinkat(at.directory, at.name, 0) : -1);
}

int platform_sync_name(const char *path, const char *directory)
{
	uv_fs_t request;
	const int fd = uv_fs_open(NULL, &request, directory, O_RDONLY | O_DIRECTORY, 0, NULL);
	(void)path;
	uv_fs_req_cleanup(&request);
	if (fd < 0)
		return fd;
	const int failed = uv_fs_fsync(NULL, &request, fd, NULL);
	uv_fs_req_cleanup(&request);
	(void)uv_fs_close(NULL, &request, fd, NULL);
	uv_fs_req_cleanup(&request);
	return failed;
}

/* File systems without second names (FAT, some SMB servers) know how to rename without replacing,
 * and NFS, which does not, has second names. */
int platform_file_claim(const char *from, const char *to)
{
	const int failed = platform_file_link(from, to);
	if (failed != UV_EPERM && failed != UV_ENOTSUP && failed != UV_ENOSYS)
		return failed;
	return renameat2(AT_FDCWD, from, AT_FDCWD, to, RENAME_NOREPLACE) == 0
	           ? 0
	           : uv_translate_sys_error(errno);
}

enum writers platform_writers(const char *path, const char **advice)
{
	struct stat facts;
	*advice = "chmod o-w";
	if (stat(path, &facts) != 0)
		return WRITERS_TRUSTED;
	if ((facts.st_mode & S_IWOTH) != 0)
		return WRITERS_ALL;
	return (facts.st_mode & S_IWGRP) != 0 ? WRITERS_GROUP : WRITERS_TRUSTED;
}
