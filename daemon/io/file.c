/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whole small files, through libuv's synchronous calls. Errors name the file and the system's
 * reason.
 */
#include "daemon/io/file.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <uv.h>

#include "daemon/platform/files.h"
#include "daemon/platform/platform.h"

enum { STANDARD_INPUT = 0, OTHERS_READ = 0004 };

enum code file_path(char path[FILE_PATH_BYTES], const char *directory, const char *name,
                    struct error *error)
{
	/* Avoid a double separator, which may make the path invalid after the name of a network
	 * share. */
	const size_t end = strlen(directory);
	const bool has_separator =
	    end > 0 && strchr(PLATFORM_SEPARATORS, directory[end - 1]) != NULL;
	int length = snprintf(path, FILE_PATH_BYTES, "%s%.*s%s", directory, has_separator ? 0 : 1,
	                      PLATFORM_SEPARATORS, name);

	if (length < 0 || length >= FILE_PATH_BYTES)
		return error_set(error, CODE_TOO_LARGE,
		                 "%s: the path is too long; at most %d characters are allowed",
		                 directory, FILE_PATH_BYTES - (int)strlen(name) - 2);
	return CODE_OK;
}

static int open_file(const char *path, int flags, int mode)
{
	const struct instant began = platform_now();
	uv_fs_t request;
	int opened;

	do {
		opened = uv_fs_open(NULL, &request, path, flags, mode, NULL);
		uv_fs_req_cleanup(&request);
	} while (platform_file_wait(opened, began));
	return opened;
}

int file_open_named(const char *path)
{
	/* The prefix of the paths that a shell passes in place of a file, as in <(command). */
	static const char handed[] = "/dev/fd/";
	uv_stat_t facts;
	int failed = file_stat(path, &facts);

	if (failed != 0)
		return failed;
	if (strncmp(path, handed, sizeof handed - 1) == 0)
		return open_file(path, O_RDONLY, 0);
	if (!S_ISREG(facts.st_mode))
		return UV_EFTYPE; /* opening a device may have side effects */
	return file_keep_regular(open_file(path, O_RDONLY | UV_FS_O_NONBLOCK | UV_FS_O_NOCTTY, 0));
}

static int sync_file(int fd)
{
	uv_fs_t request;
	int synced = uv_fs_fsync(NULL, &request, fd, NULL);

	uv_fs_req_cleanup(&request);
	return synced;
}

void file_remove(const char *path)
{
	(void)platform_file_remove(path);
}

void file_remove_in(const char *directory, const char *name)
{
	char path[FILE_PATH_BYTES];

	if (file_path(path, directory, name, NULL) == CODE_OK)
		file_remove(path);
}

bool file_exists(const char *path)
{
	return file_stat(path, &(uv_stat_t){0}) == 0;
}

static enum code read_all(int fd, const char *path, uint8_t *bytes, size_t size, size_t *length,
                          struct error *error)
{
	size_t have = 0;

	for (;;) {
		uint8_t more;
		uv_buf_t buffer = have < size
		                      ? uv_buf_init((char *)bytes + have, (unsigned)(size - have))
		                      : uv_buf_init((char *)&more, 1);
		uv_fs_t request;
		int got = uv_fs_read(NULL, &request, fd, &buffer, 1, -1, NULL);

		uv_fs_req_cleanup(&request);
		if (got < 0)
			return file_failure(error, path, "read", got);
		if (got == 0)
			break;
		if (have == size)
			return error_set(
			    error, CODE_TOO_LARGE,
			    "%s: the file is larger than %zu bytes, which is the limit", path,
			    size);
		have += (size_t)got;
	}
	*length = have;
	return CODE_OK;
}

static enum code read_and_close(int fd, const char *path, uint8_t *bytes, size_t size,
                                size_t *length, struct error *error)
{
	if (fd < 0)
		return file_failure(error, path, "open", fd);
	const enum code code = read_all(fd, path, bytes, size, length, error);
	file_close(fd);
	return code;
}

enum code file_read(const char *path, uint8_t *bytes, size_t size, size_t *length,
                    struct error *error)
{
	return read_and_close(file_open_named(path), path, bytes, size, length, error);
}

enum code file_read_own(const char *path, uint8_t *bytes, size_t size, size_t *length,
                        struct error *error)
{
	return read_and_close(file_open_to_read(path), path, bytes, size, length, error);
}

enum code file_read_input(uint8_t *bytes, size_t size, size_t *length, struct error *error)
{
	return read_all(STANDARD_INPUT, "standard input", bytes, size, length, error);
}

/* Writes all bytes to the open file at `offset`, and syncs it. */
static int write_all(int fd, size_t offset, const uint8_t *bytes, size_t length)
{
	while (length > 0) {
		uv_buf_t buffer = uv_buf_init((char *)(uintptr_t)bytes, (unsigned)length);
		uv_fs_t request;
		int written = uv_fs_write(NULL, &request, fd, &buffer, 1, (int64_t)offset, NULL);

		uv_fs_req_cleanup(&request);
		if (written < 0)
			return written;
		bytes += written;
		offset += (size_t)written;
		length -= (size_t)written;
	}
	return sync_file(fd);
}

enum code file_create(const char *path, int mode, const uint8_t *bytes, size_t length,
                      struct error *error)
{
	int fd = platform_file_make(path, mode);
	int failed;

	if (fd < 0)
		return file_failure(error, path, "create", fd);
	file_keep_owner(fd, path);
	failed = write_all(fd, 0, bytes, length);
	file_close(fd);
	if (failed == 0)
		return CODE_OK;
	file_remove(path);
	return file_failure(error, path, "write", failed);
}

enum code file_overwrite(const char *path, size_t offset, const uint8_t *bytes, size_t length,
                         struct error *error)
{
	const int fd = file_keep_regular(file_open_patiently(path, O_WRONLY));

	if (fd < 0)
		return file_failure(error, path, "open", fd);
	const int failed = write_all(fd, offset, bytes, length);

	file_close(fd);
	return failed == 0 ? CODE_OK : file_failure(error, path, "write", failed);
}

/* Links the current file to path.old, so that `path` itself is never missing. If that fails (the
 * first write, or a file system without links), path.old is absent or older. */
static void keep_old(const char *path)
{
	char old[FILE_PATH_BYTES + 4], link[FILE_PATH_BYTES + 8];

	(void)snprintf(old, sizeof old, "%s.old", path);
	(void)snprintf(link, sizeof link, "%s.old.new", path);
	file_remove(link);
	if (platform_file_link(path, link) == 0 && platform_file_rename(link, old) != 0)
		file_remove(link);
}

int file_open_to_append(const char *path, int mode)
{
	return file_open_or_make(path, O_WRONLY | O_APPEND, mode);
}

/* On a system without file modes, platform_check_secret decides. */
bool file_is_private(const char *path)
{
	struct error error;
	uv_stat_t facts;

	return file_stat(path, &facts) == 0 && ((facts.st_mode & OTHERS_READ) == 0 ||
	                                        platform_check_secret(path, &error) == CODE_OK);
}

uint64_t file_room(const char *directory)
{
	uv_fs_t request;
	uint64_t room = UINT64_MAX;

	if (uv_fs_statfs(NULL, &request, directory, NULL) == 0) {
		const uv_statfs_t *facts = request.ptr;
		room = facts->f_bavail * facts->f_bsize;
	}
	uv_fs_req_cleanup(&request);
	return room;
}

enum code file_rename(const char *from, const char *to, struct error *error)
{
	char directory[FILE_PATH_BYTES];
	int failed = file_rename_patiently(from, to);

	if (failed != 0)
		return file_failure(error, from, "rename", failed);
	file_directory_of(to, directory);
	failed = platform_sync_name(to, directory);
	return failed == 0 ? CODE_OK : file_failure(error, to, "sync its directory", failed);
}

enum code file_link(const char *path, const char *name, struct error *error)
{
	const int failed = platform_file_link(path, name);

	return failed == 0 ? CODE_OK : file_failure(error, path, "link", failed);
}

enum code file_take_rights(const char *path, const char *from, int otherwise, struct error *error)
{
	uv_stat_t facts;
	uv_fs_t request = {0};
	const bool is_there = file_stat(from, &facts) == 0;
	const int mode = is_there ? (int)(facts.st_mode & 0777) : otherwise;
	int failed = !is_there ? 0
	                       : uv_fs_chown(NULL, &request, path, (uv_uid_t)facts.st_uid,
	                                     (uv_gid_t)facts.st_gid, NULL);

	uv_fs_req_cleanup(&request);
	if (failed == 0)
		failed = uv_fs_chmod(NULL, &request, path, mode, NULL);
	uv_fs_req_cleanup(&request);
	return failed == 0 ? CODE_OK : file_failure(error, path, "set its owner and mode", failed);
}

enum code file_set_aside(const char *path, const char *suffix, struct error *error)
{
	char aside[FILE_PATH_BYTES + 16];

	(void)snprintf(aside, sizeof aside, "%s%.15s", path, suffix);
	const int failed = platform_file_rename(path, aside);
	return failed == 0 ? CODE_OK : file_failure(error, path, "rename", failed);
}

static enum code create_fresh(const char *path, char fresh[FILE_PATH_BYTES + 4],
                              const uint8_t *bytes, size_t length, struct error *error)
{
	(void)snprintf(fresh, FILE_PATH_BYTES + 4, "%s.new", path);
	(void)file_remove_patiently(fresh);
	return file_create(fresh, 0600, bytes, length, error);
}

enum code file_replace(const char *path, const uint8_t *bytes, size_t length, struct error *error)
{
	char fresh[FILE_PATH_BYTES + 4];
	const enum code code = create_fresh(path, fresh, bytes, length, error);

	if (code != CODE_OK)
		return code;
	keep_old(path);
	return file_rename(fresh, path, error);
}

/* Replaces the content of an existing file without giving up its first blocks, and syncs it. */
static enum code rewrite(const char *path, const uint8_t *bytes, size_t length, struct error *error)
{
	const int fd = file_keep_regular(file_open_patiently(path, O_WRONLY));
	uv_fs_t request;

	if (fd < 0)
		return file_failure(error, path, "open", fd);
	int failed = uv_fs_ftruncate(NULL, &request, fd, (int64_t)length, NULL);

	uv_fs_req_cleanup(&request);
	if (failed == 0)
		failed = write_all(fd, 0, bytes, length);
	file_close(fd);
	return failed == 0 ? CODE_OK : file_failure(error, path, "write", failed);
}

enum code file_replace_reusing(const char *path, const uint8_t *bytes, size_t length,
                               struct error *error)
{
	char old[FILE_PATH_BYTES + 4], fresh[FILE_PATH_BYTES + 4];
	uv_stat_t facts;

	(void)snprintf(old, sizeof old, "%s.old", path);
	(void)snprintf(fresh, sizeof fresh, "%s.new", path);
	/* After a crash in keep_old, path.old may be a second name of the current file. */
	if (file_stat(old, &facts) != 0 || facts.st_nlink != 1)
		return file_replace(path, bytes, length, error);
	/* file_rename syncs the directory, so no power cut can make the reused file the current one
	 * again. */
	enum code code = file_rename(old, fresh, error);

	if (code == CODE_OK)
		code = rewrite(fresh, bytes, length, error);
	if (code != CODE_OK) {
		(void)platform_file_rename(fresh, old);
		return code;
	}
	keep_old(path);
	return file_rename(fresh, path, error);
}
