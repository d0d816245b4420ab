/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shared memory as mapped files.
 */
#include "daemon/platform/shared.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>
#include <uv.h>

#include "daemon/io/file.h"
#include "daemon/platform/files.h"

enum code platform_shared_open(const char *path, size_t size, void **memory, bool *is_cut,
                               struct error *error)
{
	struct stat info;
	enum code code = CODE_OK;
	const int fd = file_open_or_make(path, O_RDWR, 0600);
	if (fd < 0)
		return file_failure(error, path, "open", fd);
	*is_cut = fstat(fd, &info) != 0 || info.st_size < (off_t)size;
	/* Taken now: a full file system must not kill the worker at a later store. What is longer
	 * is another program's, and its layout says so. */
	int failed = posix_fallocate(fd, 0, (off_t)size);
	void *mapped = MAP_FAILED;
	if (failed == 0) {
		mapped = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
		failed = mapped == MAP_FAILED ? errno : 0;
	}
	if (failed != 0)
		code = error_set(error, CODE_SYSTEM, "%s: %s", path, strerror(failed));
	else
		*memory = mapped;
	close(fd);
	return code;
}

enum code platform_shared_find(const char *path, size_t size, void **memory, struct error *error)
{
	struct stat info;
	const int fd = platform_file_open(path, O_RDWR);
	if (fd < 0 && fd != UV_ENOENT && fd != UV_EFTYPE)
		return file_failure(error, path, "open", fd);
	void *mapped = MAP_FAILED;
	if (fd >= 0 && fstat(fd, &info) == 0 && info.st_size == (off_t)size)
		mapped = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	if (fd >= 0)
		close(fd);
	if (mapped == MAP_FAILED)
		return error_set(error, CODE_NOT_FOUND, "%s: nothing that can be used", path);
	*memory = mapped;
	return CODE_OK;
}

enum code platform_shared_forget(const char *path, struct error *error)
{
	const int failed = platform_file_remove(path);
	return failed == 0 ? CODE_OK : file_failure(error, path, "remove", failed);
}

void platform_shared_close(void *memory, size_t size)
{
	if (memory != NULL)
		munmap(memory, size);
}
