/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Written beside its place and renamed, so that a reader finds the old file or the new one.
 */
#include "daemon/resource/run_file.h"

#include <uv.h>

#include "daemon/file.h"
#include "daemon/platform/files.h"

static const char BESIDE[] = "new-left"; /* a file that is being written */

/* Exclusive, so no link is followed. Not platform_file_make, which may look up accounts. */
static int create(const char *path)
{
	uv_fs_t request;
	const int fd = uv_fs_open(NULL, &request, path,
	                          UV_FS_O_WRONLY | UV_FS_O_CREAT | UV_FS_O_EXCL, 0600, NULL);
	uv_fs_req_cleanup(&request);
	return fd;
}

static enum code write_whole(const char *beside, const char *path, const char *bytes, size_t length,
                             struct error *error)
{
	/* Synchronous calls of a file system in memory. */
	uv_fs_t request;
	int fd = create(beside);
	/* Seldom is anything in the way, and a takeover waits for this. */
	if (fd < 0) {
		file_remove(beside);
		fd = create(beside);
	}
	int result = fd;
	if (fd >= 0) {
		file_keep_owner(fd, beside);
		uv_buf_t buffer = uv_buf_init((char *)bytes, (unsigned)length);
		result = uv_fs_write(NULL, &request, fd, &buffer, 1, 0, NULL);
		uv_fs_req_cleanup(&request);
		uv_fs_close(NULL, &request, fd, NULL);
		uv_fs_req_cleanup(&request);
		if (result >= 0 && (size_t)result != length)
			result = UV_ENOSPC;
	}
	if (result >= 0)
		result = platform_file_rename(beside, path);
	if (result < 0)
		return error_set(error, CODE_SYSTEM,
		                 "cannot record what runs in %s: %s; make room, or set --run-dir",
		                 path, uv_strerror(result));
	return CODE_OK;
}

enum code run_file_replace(const char *run_dir, const char *name, const char *bytes, size_t length,
                           struct error *error)
{
	char path[FILE_PATH_BYTES], beside[FILE_PATH_BYTES];
	enum code code = file_path(path, run_dir, name, error);
	if (code == CODE_OK)
		code = file_path(beside, run_dir, BESIDE, error);
	return code == CODE_OK ? write_whole(beside, path, bytes, length, error) : code;
}
