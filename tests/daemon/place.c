/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The directory has files only.
 */
#include "tests/daemon/place.h"

#include <check.h>
#include <stdio.h>
#include <uv.h>

#include "daemon/io/file.h"

static char place[FILE_PATH_BYTES];

void make_place(void)
{
	char above[FILE_PATH_BYTES / 2];
	size_t size = sizeof above;
	uv_fs_t request;
	ck_assert_int_eq(uv_os_tmpdir(above, &size), 0);
	(void)snprintf(place, sizeof place, "%s/failoverd-XXXXXX", above);
	ck_assert_int_eq(uv_fs_mkdtemp(NULL, &request, place, NULL), 0);
	(void)snprintf(place, sizeof place, "%s", request.path);
	uv_fs_req_cleanup(&request);
}

void remove_place(void)
{
	uv_fs_t all, one;
	uv_dirent_t entry;
	char path[FILE_PATH_BYTES];
	ck_assert_int_ge(uv_fs_scandir(NULL, &all, place, 0, NULL), 0);
	while (uv_fs_scandir_next(&all, &entry) != UV_EOF) {
		ck_assert_int_eq(file_path(path, place, entry.name, NULL), CODE_OK);
		(void)uv_fs_unlink(NULL, &one, path, NULL);
		uv_fs_req_cleanup(&one);
	}
	uv_fs_req_cleanup(&all);
	ck_assert_int_eq(uv_fs_rmdir(NULL, &one, place, NULL), 0);
	uv_fs_req_cleanup(&one);
}

const char *path_of(const char *name)
{
	static char path[FILE_PATH_BYTES];
	ck_assert_int_eq(file_path(path, place, name, NULL), CODE_OK);
	return path;
}
