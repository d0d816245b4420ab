/* SPDX-License-Identifier: Apache-2.0 */
/*
 * File shares on Linux, where a share is mounted with its login, and root can start a helper as any
 * user.
 */
#include "daemon/platform/share.h"

#include <limits.h>
#include <mntent.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include <uv.h>

enum code platform_share_log_in(const char *login, const char *password_file, struct error *error)
{
	(void)login, (void)password_file, (void)error;
	return CODE_OK;
}

enum code platform_share_enter(const char *path, struct error *error)
{
	uv_fs_t request;
	const int failed = uv_chdir(path);
	const enum code code = failed == UV_ENOENT || failed == UV_ENOTDIR ? CODE_NOT_FOUND
	                       : failed == UV_EACCES || failed == UV_EPERM ? CODE_DENIED
	                                                                   : CODE_SYSTEM;
	if (failed != 0)
		return error_set(error, code, "%s: the directory cannot be entered: %s", path,
		                 uv_strerror(failed));
	/* NFS clients cache both existing and missing names. They ask the server again when the
	 * directory is opened by its path and has changed. */
	if (uv_fs_opendir(NULL, &request, path, NULL) == 0) {
		uv_dir_t *opened = request.ptr;
		uv_fs_req_cleanup(&request);
		(void)uv_fs_closedir(NULL, &request, opened, NULL);
	}
	uv_fs_req_cleanup(&request);
	return CODE_OK;
}

void platform_share_leave(void)
{
	(void)uv_chdir("/");
}

enum mount_kind { MOUNT_NONE, MOUNT_LOCAL, MOUNT_REMOTE, MOUNT_SMB_WITH_LEASES };

static enum mount_kind kind_of(const struct mntent *mount)
{
	static const char *const remote[] = {"nfs", "fuse", "ceph", "9p", "virtiofs"};

	if (strcmp(mount->mnt_type, "cifs") == 0 || strcmp(mount->mnt_type, "smb3") == 0)
		return hasmntopt(mount, "nolease") != NULL ? MOUNT_REMOTE : MOUNT_SMB_WITH_LEASES;
	for (size_t i = 0; i < sizeof remote / sizeof *remote; i++)
		if (strncmp(mount->mnt_type, remote[i], strlen(remote[i])) == 0)
			return MOUNT_REMOTE;
	return MOUNT_LOCAL;
}

/* Returns the kind of mount at a directory. Of several mounts on one directory, the last hides the
 * others. */
static enum mount_kind mount_at(const char *directory)
{
	FILE *table = setmntent("/proc/self/mounts", "re");
	enum mount_kind kind = MOUNT_NONE;
	char line[2 * PATH_MAX];
	struct mntent mount;

	if (table == NULL)
		return MOUNT_REMOTE;
	while (getmntent_r(table, &mount, line, sizeof line) != NULL)
		if (strcmp(mount.mnt_dir, directory) == 0)
			kind = kind_of(&mount);
	(void)endmntent(table);
	return kind;
}

/* Appends the components of `path` to `at` and follows symbolic links, up to the first mount of a
 * file server. realpath(3) would go further, and hang if that server does not answer. */
static enum mount_kind walk(char at[PATH_MAX], const char *path, unsigned *links_left)
{
	enum mount_kind kind = MOUNT_NONE;
	char target[PATH_MAX];

	if (path[0] == '/')
		at[0] = '\0';
	while (kind < MOUNT_REMOTE && *(path += strspn(path, "/")) != '\0') {
		const size_t length = strcspn(path, "/"), parent = strlen(at);

		(void)snprintf(at + parent, PATH_MAX - parent, "/%.*s", (int)length, path);
		path += length;
		if (strcmp(at + parent, "/.") == 0 || strcmp(at + parent, "/..") == 0) {
			at[parent] = '\0';
			if (length == 2 && parent > 0)
				*strrchr(at, '/') = '\0';
			continue;
		}
		kind = mount_at(at);
		const ssize_t got =
		    kind == MOUNT_NONE ? readlink(at, target, sizeof target - 1) : -1;
		if (got > 0 && *links_left > 0) {
			--*links_left;
			target[got] = at[parent] = '\0';
			kind = walk(at, target, links_left);
		}
	}
	return kind;
}

/* tests/real/assumptions/cifs-lease-refuses-second-name.sh shows the trouble with SMB leases. */
enum code platform_share_check_mount(const char *path, struct error *error)
{
	char at[PATH_MAX] = "";
	unsigned links_left = 16;

	if (walk(at, path, &links_left) != MOUNT_SMB_WITH_LEASES)
		return CODE_OK;
	return error_set(error, CODE_INVALID,
	                 "the SMB share at %s is mounted without nolease, so the witness fails now "
	                 "and then: add nolease to its options and mount it again",
	                 at);
}

bool platform_share_can_stall(const char *path)
{
	(void)path;
	return false;
}

bool platform_share_is_personal(void)
{
	return false;
}

enum code platform_rerun_as_service(int *exit_code, struct error *error)
{
	(void)exit_code;
	return error_set(error, CODE_UNSUPPORTED,
	                 "testing a share from a temporary service is supported only on Windows");
}

bool platform_serve_rerun(int (*run)(const void *context), const void *context)
{
	(void)run, (void)context;
	return false;
}
