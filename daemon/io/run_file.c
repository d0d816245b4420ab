/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each file is written under another name and renamed, so a reader finds either the old file or the
 * new one.
 */
#include "daemon/io/run_file.h"

#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "daemon/io/file.h"
#include "daemon/platform/files.h"

static const char BESIDE[] = "new-left"; /* the name of a file while it is being written */
static const char DRAFT[] = "draft-";    /* prefix of the name of a draft */

/* Creates the file exclusively, so that no link is followed. Avoids platform_file_make, which may
 * look up accounts. */
static int create(const char *path)
{
	uv_fs_t request;
	const int fd = uv_fs_open(NULL, &request, path,
	                          UV_FS_O_WRONLY | UV_FS_O_CREAT | UV_FS_O_EXCL, 0600, NULL);
	uv_fs_req_cleanup(&request);
	return fd;
}

/* Writes a new file and returns it, still open, or a libuv error. The calls are synchronous, as the
 * file system is in memory. */
static int write_new(const char *path, const char *bytes, size_t length)
{
	uv_fs_t request;
	int fd = create(path);
	/* Remove an old file only after a failure: the name is usually free, and a takeover may be
	 * waiting. */
	if (fd < 0) {
		file_remove(path);
		fd = create(path);
	}
	if (fd < 0)
		return fd;
	file_keep_owner(fd, path);
	uv_buf_t buffer = uv_buf_init((char *)bytes, (unsigned)length);
	const int written = uv_fs_write(NULL, &request, fd, &buffer, 1, 0, NULL);
	uv_fs_req_cleanup(&request);
	if (written >= 0 && (size_t)written == length)
		return fd;
	file_close(fd);
	return written < 0 ? written : UV_ENOSPC;
}

/* The file is renamed before it is closed, because a virus scanner opens it at the close. */
static enum code replace(const char *run_dir, const char *name, const char *bytes, size_t length,
                         int (*rename_file)(const char *from, const char *to), struct error *error)
{
	char path[FILE_PATH_BYTES], beside[FILE_PATH_BYTES];
	enum code code = file_path(path, run_dir, name, error);
	if (code == CODE_OK)
		code = file_path(beside, run_dir, BESIDE, error);
	if (code != CODE_OK)
		return code;
	const int fd = write_new(beside, bytes, length);
	const int failed = fd < 0 ? fd : rename_file(beside, path);
	if (fd >= 0)
		file_close(fd);
	if (failed == 0)
		return CODE_OK;
	return error_set(error, CODE_SYSTEM, "cannot record what runs here in the file %s: %s; %s",
	                 path, uv_strerror(failed),
	                 failed == UV_EBUSY ? "stop the program that has the file open"
	                                    : "free some disk space, or set --run-dir");
}

enum code run_file_replace(const char *run_dir, const char *name, const char *bytes, size_t length,
                           struct error *error)
{
	return replace(run_dir, name, bytes, length, platform_file_rename, error);
}

enum code run_file_replace_patiently(const char *run_dir, const char *name, const char *bytes,
                                     size_t length, struct error *error)
{
	return replace(run_dir, name, bytes, length, file_rename_patiently, error);
}

static bool draft_path(char path[FILE_PATH_BYTES], const char *run_dir, const char *name)
{
	char draft[FILE_PATH_BYTES];
	(void)snprintf(draft, sizeof draft, "%s%s", DRAFT, name);
	return file_path(path, run_dir, draft, NULL) == CODE_OK;
}

bool run_file_draft(const char *run_dir, const char *name, const char *bytes, size_t length)
{
	char draft[FILE_PATH_BYTES];
	const int fd = draft_path(draft, run_dir, name) ? write_new(draft, bytes, length) : -1;
	if (fd >= 0)
		file_close(fd);
	return fd >= 0;
}

static bool commit(const char *run_dir, const char *name,
                   int (*rename_file)(const char *from, const char *to))
{
	char path[FILE_PATH_BYTES], draft[FILE_PATH_BYTES];
	return draft_path(draft, run_dir, name) &&
	       file_path(path, run_dir, name, NULL) == CODE_OK && rename_file(draft, path) >= 0;
}

bool run_file_commit(const char *run_dir, const char *name)
{
	return commit(run_dir, name, platform_file_rename);
}

bool run_file_commit_patiently(const char *run_dir, const char *name)
{
	return commit(run_dir, name, file_rename_patiently);
}

void run_file_discard(const char *run_dir, const char *name)
{
	char draft[FILE_PATH_BYTES];
	if (draft_path(draft, run_dir, name))
		file_remove(draft);
}

void run_file_discard_all(const char *run_dir)
{
	uv_fs_t request;
	uv_dirent_t entry;
	const int count = uv_fs_scandir(NULL, &request, run_dir, 0, NULL);
	while (count > 0 && uv_fs_scandir_next(&request, &entry) != UV_EOF)
		if (strncmp(entry.name, DRAFT, strlen(DRAFT)) == 0)
			run_file_discard(run_dir, entry.name + strlen(DRAFT));
	uv_fs_req_cleanup(&request);
}
