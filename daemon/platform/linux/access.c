/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Commands come through a socket in the file system here, which its mode keeps for a user and a
 * group; the kernel tells who connected.
 */
#include "daemon/platform/access.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/platform/linux/credentials.h"
#include "daemon/platform/linux/path.h"
#include "daemon/platform/linux/procfs.h"

enum {
	SOCKET_PATH_BYTES = 107, /* what every Unix has room for, without the zero */
	BACKLOG = 128,           /* a full one would refuse those that come in a burst */
	GROUPS_MAX = 64,         /* of who connects; with more it may do less */
};

const char PLATFORM_READERS[] = "failoverd-web";

struct access {
	uid_t user;
	gid_t group;
	bool has_group;
};

enum code platform_access_open(struct access **access, const char *group, struct error *error)
{
	struct access *made = calloc(1, sizeof *made);
	enum code code = CODE_OK;

	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->user = geteuid();
	made->has_group = group[0] != '\0';
	if (made->has_group)
		code = credentials_group(group, &made->group, error);
	if (code == CODE_OK)
		*access = made;
	else
		free(made);
	return code;
}

void platform_access_close(struct access *access)
{
	free(access);
}

/* Before anybody can connect: bound, but not yet listening. */
static int set_access(const struct access *access, const char *path)
{
	const gid_t group = access->has_group ? access->group : (gid_t)-1;

	return path_share_socket(path, group, 0660) ? 0 : uv_translate_sys_error(errno);
}

enum code platform_access_listen(struct access *access, uv_pipe_t *pipe, const char *path,
                                 uv_connection_cb connected, struct error *error)
{
	int failed;

	if (strlen(path) > SOCKET_PATH_BYTES)
		return error_set(error, CODE_TOO_LARGE,
		                 "%s: too long for a socket; at most %d characters are possible: "
		                 "choose a shorter --run-dir",
		                 path, SOCKET_PATH_BYTES);
	(void)unlink(path);
	failed = uv_pipe_bind(pipe, path);
	if (failed == 0)
		failed = set_access(access, path);
	if (failed == 0)
		failed = uv_listen((uv_stream_t *)pipe, BACKLOG, connected);
	if (failed == 0)
		return CODE_OK;
	return error_set(error, failed == UV_EPERM ? CODE_DENIED : CODE_SYSTEM, "%s: listen: %s%s",
	                 path, uv_strerror(failed),
	                 failed == UV_EPERM && access->has_group
	                     ? ": the user of the daemon must be in the `group` of the "
	                       "configuration (SupplementaryGroups= of the unit)"
	                     : "");
}

/* ERANGE and kernels before 4.13: without supplementary groups who connects may do less, not more.
 */
static bool is_in_group(int fd, gid_t group)
{
	gid_t groups[GROUPS_MAX];
	socklen_t length = sizeof groups;

	if (getsockopt(fd, SOL_SOCKET, SO_PEERGROUPS, groups, &length) != 0)
		return false;
	for (size_t i = 0; i < length / sizeof groups[0]; i++) {
		if (groups[i] == group)
			return true;
	}
	return false;
}

/* Also the open socket in *fd. */
static bool who_connected(const uv_pipe_t *connection, struct ucred *peer, uv_os_fd_t *fd)
{
	socklen_t length = sizeof *peer;

	return uv_fileno((const uv_handle_t *)connection, fd) == 0 &&
	       getsockopt(*fd, SOL_SOCKET, SO_PEERCRED, peer, &length) == 0;
}

/* A socket in the file system cannot be reached from elsewhere. */
bool platform_access_is_local(const uv_pipe_t *connection)
{
	(void)connection;
	return true;
}

bool platform_access_has(const struct access *access, const uv_pipe_t *connection)
{
	struct ucred peer;
	uv_os_fd_t fd;

	if (!who_connected(connection, &peer, &fd))
		return false;
	if (peer.uid == 0 || peer.uid == access->user)
		return true;
	return access->has_group && (peer.gid == access->group || is_in_group(fd, access->group));
}

/* Who logged in stays known through sudo and su: proc_pid_loginuid(5). */
void platform_access_user(const uv_pipe_t *connection, char *user, size_t size)
{
	struct ucred peer;
	uv_os_fd_t fd;
	uint32_t login;

	user[0] = '\0';
	if (!who_connected(connection, &peer, &fd))
		return;
	if (!procfs_login(peer.pid, &login))
		login = peer.uid;
	(void)snprintf(user, size, "%" PRIu32, login);
}

void platform_access_connect(uv_connect_t *connect, uv_pipe_t *pipe, const char *path,
                             uv_connect_cb connected)
{
	uv_pipe_connect(connect, pipe, path, connected);
}
