/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The command runs without privileges, so it can neither mount nor fill a file system. Directories
 * in which no file can be created, renamed or removed stand in for a disk that takes no writes.
 */
#include "tools/check_driver/disks.h"

#include <sys/stat.h>
#include <uv.h>

#include "daemon/io/file.h"
#include "daemon/platform/files.h"

constexpr unsigned DEPTH_MAX = 16;
constexpr unsigned OWNER_WRITES = 0200;
constexpr unsigned PERMISSIONS = 07777;

/* The facts are those of the target, if the path is a symbolic link. */
struct visitor {
	enum code (*visit)(const void *context, const char *path, const uv_stat_t *facts,
	                   bool is_link, struct error *error);
	const void *context;
};

/* Visits `path` and the directories below it, without descending into symbolic links. A server may
 * be running, so entries that vanish are skipped. */
/* NOLINTNEXTLINE(misc-no-recursion): the depth is limited. */
static enum code walk(const char *path, bool is_link, unsigned depth, const struct visitor *visitor,
                      struct error *error)
{
	uv_stat_t facts;
	uv_fs_t request;
	uv_dirent_t entry;
	enum code code = CODE_OK;

	if (file_stat(path, &facts) != 0 || (facts.st_mode & S_IFMT) != S_IFDIR)
		return CODE_OK;
	TRY(visitor->visit(visitor->context, path, &facts, is_link, error));
	if (is_link || depth == DEPTH_MAX)
		return CODE_OK;
	const int count = uv_fs_scandir(nullptr, &request, path, 0, nullptr);

	while (count > 0 && code == CODE_OK && uv_fs_scandir_next(&request, &entry) == 0) {
		char below[FILE_PATH_BYTES];

		code = file_path(below, path, entry.name, error);
		if (code == CODE_OK)
			code = walk(below, entry.type == UV_DIRENT_LINK, depth + 1, visitor, error);
	}
	uv_fs_req_cleanup(&request);
	return code;
}

enum code disks_check_paths(const struct status_reader *reader, struct error *error)
{
	uv_stat_t facts;

	if (reader->has_unusable_disk)
		return error_set(error, CODE_INVALID,
		                 "failoverd would ignore a `disk.NAME` key: name at most %u "
		                 "absolute paths, each shorter than %d bytes",
		                 DISK_PATHS_MAX, CONFIG_PATH_BYTES);
	for (unsigned i = 0; i < reader->disks.count; i++) {
		const int failure = file_stat(reader->disks.paths[i], &facts);

		if (failure != 0)
			return error_set(error, CODE_INVALID, "the status names the disk %s: %s",
			                 reader->disks.paths[i], uv_strerror(failure));
	}
	return CODE_OK;
}

static enum code check_named(const void *context, const char *path, const uv_stat_t *facts, bool,
                             struct error *error)
{
	const struct disk_paths *named = context;
	uv_stat_t disk;

	for (unsigned i = 0; i < named->count; i++)
		if (file_stat(named->paths[i], &disk) == 0 &&
		    (disk.st_dev == facts->st_dev || (disk.st_mode & S_IFMT) == S_IFBLK))
			return CODE_OK;
	return error_set(error, CODE_INVALID,
	                 "no `disk.NAME` key names the file system of %s, so failoverd would not "
	                 "notice that it is hung, full or read-only",
	                 path);
}

enum code disks_check_coverage(const struct disk_paths *named, const char *directory,
                               struct error *error)
{
	return walk(directory, false, 0, &(struct visitor){check_named, named}, error);
}

static enum code change_mode(const void *context, const char *path, const uv_stat_t *facts,
                             bool is_link, struct error *error)
{
	const bool *is_writable = context;
	const uint64_t others = facts->st_mode & PERMISSIONS & ~OWNER_WRITES;
	uv_fs_t request;

	if (is_link)
		return CODE_OK;
	const int failure = uv_fs_chmod(nullptr, &request, path,
	                                (int)(others | (*is_writable ? OWNER_WRITES : 0)), nullptr);

	uv_fs_req_cleanup(&request);
	return failure == 0 || failure == UV_ENOENT
	           ? CODE_OK
	           : error_set(error, CODE_UNSUPPORTED, "cannot change the mode of %s: %s", path,
	                       uv_strerror(failure));
}

enum code disks_set_writable(const char *directory, bool is_writable, struct error *error)
{
	char probe[FILE_PATH_BYTES];

	TRY(walk(directory, false, 0, &(struct visitor){change_mode, &is_writable}, error));
	TRY(file_path(probe, directory, "writable", error));
	const int file = is_writable ? -1 : platform_file_make(probe, 0600);

	if (file < 0)
		return CODE_OK;
	file_close(file);
	(void)platform_file_remove(probe);
	return error_set(error, CODE_UNSUPPORTED,
	                 "this user can write to any directory: run the command as another user");
}
