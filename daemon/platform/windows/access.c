/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The named pipes. The access control list of that for commands admits only users who may give
 * them, so each of its clients may. Clients on other hosts are rejected.
 */
#include "daemon/platform/access.h"
#include "daemon/platform/windows/accounts.h"

#include <accctrl.h>
#include <aclapi.h>
#include <io.h>
#include <sddl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/platform/windows/system.h"
#include "daemon/platform/windows/text.h"

enum {
	BACKLOG = 128,
	PIPE_NAME_CHARACTERS = 256, /* the most that Windows takes */
	LIST_BYTES = 512,
	BUSY_MS = 2000,
	/* To read and write, but not to make a pipe of the same name. */
	CLIENT_RIGHTS = (FILE_GENERIC_READ | FILE_GENERIC_WRITE) & ~FILE_APPEND_DATA,
};

/* Without the dot, each start of a worker would wait for a domain controller. */
const char PLATFORM_READERS[] = ".\\failoverd-web";

struct access {
	PSECURITY_DESCRIPTOR rights; /* owned */
	HANDLE anchor;               /* an instance of the pipe; NULL: none yet */
};

/* *sid: to be given to LocalFree. */
static enum code take_group(const char *name, char **sid, struct error *error)
{
	struct user group;
	const enum code code = platform_user(name, &group, error);
	if (code == CODE_NOT_FOUND)
		return error_set(error, code, "group %s does not exist on this host", name);
	if (code == CODE_OK && !ConvertSidToStringSidA(account_sid(&group), sid))
		return system_failure(error, GetLastError(), "group %s", name);
	return code;
}

/* SYSTEM, administrators and the user of this process may do everything, the group may talk. */
static enum code make_rights(struct access *access, const char *group, struct error *error)
{
	struct user self;
	char list[LIST_BYTES], *own = NULL, *others = NULL;
	enum code code = platform_self(&self, error);
	if (code != CODE_OK)
		return code;
	if (group[0] != '\0')
		code = take_group(group, &others, error);
	if (code != CODE_OK)
		return code;
	if (!ConvertSidToStringSidA(account_sid(&self), &own))
		own = NULL;
	(void)snprintf(list, sizeof list, "D:P(A;;FA;;;SY)(A;;FA;;;BA)(A;;FA;;;%s)",
	               own != NULL ? own : "BA");
	if (others != NULL)
		(void)snprintf(list + strlen(list), sizeof list - strlen(list), "(A;;0x%x;;;%s)",
		               (unsigned)CLIENT_RIGHTS, others);
	if (!ConvertStringSecurityDescriptorToSecurityDescriptorA(list, SDDL_REVISION_1,
	                                                          &access->rights, NULL))
		code = system_failure(error, GetLastError(), "access rights %s", list);
	LocalFree(own);
	LocalFree(others);
	return code;
}

enum code platform_access_open(struct access **access, const char *group, struct error *error)
{
	struct access *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	const enum code code = make_rights(made, group, error);
	if (code == CODE_OK)
		*access = made;
	else
		platform_access_close(made);
	return code;
}

void platform_access_close(struct access *access)
{
	if (access == NULL)
		return;
	if (access->anchor != NULL)
		CloseHandle(access->anchor);
	LocalFree(access->rights);
	free(access);
}

/* Pipes are in a place of their own, without directories. */
static bool pipe_name(const char *path, char name[PIPE_NAME_CHARACTERS],
                      wchar_t wide[PIPE_NAME_CHARACTERS])
{
	static const char place[] = "\\\\.\\pipe\\";
	if (strlen(place) + strlen(path) >= PIPE_NAME_CHARACTERS)
		return false;
	(void)snprintf(name, PIPE_NAME_CHARACTERS, "%s%s", place, path);
	for (char *at = name + strlen(place); *at != '\0'; at++)
		if (strchr("\\/:", *at) != NULL)
			*at = '-';
	return text_to_wide(name, wide, PIPE_NAME_CHARACTERS);
}

/* libuv makes a pipe to which everybody may connect to read. All its instances get the rights of
 * the first; nothing is sent to anybody who has not written. */
static DWORD set_rights(const struct access *access, const uv_pipe_t *pipe)
{
	uv_os_fd_t handle;
	BOOL has_list = FALSE, is_default = FALSE;
	PACL list = NULL;
	if (uv_fileno((const uv_handle_t *)pipe, &handle) != 0 ||
	    !GetSecurityDescriptorDacl(access->rights, &has_list, &list, &is_default))
		return ERROR_INVALID_HANDLE;
	return SetSecurityInfo(handle, SE_KERNEL_OBJECT,
	                       DACL_SECURITY_INFORMATION | PROTECTED_DACL_SECURITY_INFORMATION,
	                       NULL, NULL, list, NULL);
}

/*
 * The rights go with the last instance, and libuv closes one whose client has left before it was
 * served: that could be all. So there is another one, to which nobody can connect, because its
 * client was sent away. For that somebody has to be connected: as many try as there are instances.
 */
static DWORD set_anchor(struct access *access, const wchar_t *name)
{
	enum { INSTANCES = 2 };
	HANDLE clients[INSTANCES];
	HANDLE anchor = CreateNamedPipeW(name, PIPE_ACCESS_DUPLEX, PIPE_TYPE_BYTE,
	                                 PIPE_UNLIMITED_INSTANCES, 0, 0, 0, NULL);
	if (anchor == INVALID_HANDLE_VALUE)
		return GetLastError();
	access->anchor = anchor;
	for (int i = 0; i < INSTANCES; i++)
		clients[i] = CreateFileW(name, CLIENT_RIGHTS, 0, NULL, OPEN_EXISTING, 0, NULL);
	const DWORD failed = DisconnectNamedPipe(anchor) ? ERROR_SUCCESS : GetLastError();
	for (int i = 0; i < INSTANCES; i++)
		if (clients[i] != INVALID_HANDLE_VALUE)
			CloseHandle(clients[i]);
	return failed;
}

enum code platform_access_listen(struct access *access, uv_pipe_t *pipe, const char *path,
                                 uv_connection_cb connected, struct error *error)
{
	char name[PIPE_NAME_CHARACTERS];
	wchar_t wide[PIPE_NAME_CHARACTERS];
	if (!pipe_name(path, name, wide))
		return error_set(error, CODE_TOO_LARGE,
		                 "%s: too long for a named pipe: choose a shorter --run-dir", path);
	int failed = uv_pipe_bind(pipe, name);
	if (failed == UV_EADDRINUSE)
		return error_set(error, CODE_DENIED, "%s: another process has this named pipe",
		                 name);
	DWORD refused = failed == 0 ? set_rights(access, pipe) : ERROR_SUCCESS;
	if (failed == 0 && refused == ERROR_SUCCESS)
		refused = set_anchor(access, wide);
	if (refused != ERROR_SUCCESS)
		return system_failure(error, refused, "%s: set its access rights", name);
	if (failed == 0)
		failed = uv_listen((uv_stream_t *)pipe, BACKLOG, connected);
	return failed == 0
	           ? CODE_OK
	           : error_set(error, CODE_SYSTEM, "%s: listen: %s", name, uv_strerror(failed));
}

/* Windows lets administrators of other hosts connect, too. */
bool platform_access_is_local(const uv_pipe_t *connection)
{
	typedef BOOL(WINAPI * get_computer)(HANDLE pipe, wchar_t * name, ULONG size);
	const get_computer get =
	    (get_computer)system_function("kernel32.dll", "GetNamedPipeClientComputerNameW");
	wchar_t name[MAX_PATH];
	uv_os_fd_t handle;
	if (uv_fileno((const uv_handle_t *)connection, &handle) != 0)
		return false;
	/* A system without the function has no pipes over the network. */
	return get == NULL ||
	       (!get(handle, name, sizeof name) && GetLastError() == ERROR_PIPE_LOCAL);
}

bool platform_access_has(const struct access *access, const uv_pipe_t *connection)
{
	(void)access;
	return platform_access_is_local(connection);
}

void platform_access_user(const uv_pipe_t *connection, char *user, size_t size)
{
	typedef BOOL(WINAPI * get_process)(HANDLE pipe, ULONG * pid);
	const get_process get =
	    (get_process)system_function("kernel32.dll", "GetNamedPipeClientProcessId");
	uv_os_fd_t handle;
	ULONG pid = 0;
	if (get == NULL || uv_fileno((const uv_handle_t *)connection, &handle) != 0 ||
	    !get(handle, &pid) || !account_of_process(pid, user, size))
		user[0] = '\0';
}

/* --- the other side */

/* The maker of the pipe learns who connects, but may not act in that name. */
static int open_pipe(const wchar_t *name, int *fd)
{
	HANDLE opened;
	do
		opened = CreateFileW(
		    name, CLIENT_RIGHTS, 0, NULL, OPEN_EXISTING,
		    FILE_FLAG_OVERLAPPED | SECURITY_SQOS_PRESENT | SECURITY_IDENTIFICATION, NULL);
	while (opened == INVALID_HANDLE_VALUE && GetLastError() == ERROR_PIPE_BUSY &&
	       WaitNamedPipeW(name, BUSY_MS));
	if (opened == INVALID_HANDLE_VALUE)
		return uv_translate_sys_error((int)GetLastError());
	*fd = account_has_made(opened) ? _open_osfhandle((intptr_t)opened, 0) : -1;
	if (*fd >= 0)
		return 0;
	CloseHandle(opened);
	return UV_EACCES;
}

struct connecting {
	uv_timer_t at_once;
	uv_connect_t *connect;
	uv_connect_cb connected;
	int failed;
};

static void on_closed(uv_handle_t *timer)
{
	free(timer->data);
}

static void finish(uv_timer_t *timer)
{
	const struct connecting *connecting = timer->data;
	uv_close((uv_handle_t *)timer, on_closed);
	connecting->connected(connecting->connect, connecting->failed);
}

void platform_access_connect(uv_connect_t *connect, uv_pipe_t *pipe, const char *path,
                             uv_connect_cb connected)
{
	char name[PIPE_NAME_CHARACTERS];
	wchar_t wide[PIPE_NAME_CHARACTERS];
	struct connecting *made = calloc(1, sizeof *made);
	int fd = -1;
	connect->handle = (uv_stream_t *)pipe;
	if (made == NULL) {
		connected(connect, UV_ENOMEM);
		return;
	}
	made->connect = connect;
	made->connected = connected;
	made->failed = pipe_name(path, name, wide) ? open_pipe(wide, &fd) : UV_ENAMETOOLONG;
	if (made->failed == 0)
		made->failed = uv_pipe_open(pipe, fd);
	(void)uv_timer_init(pipe->loop, &made->at_once); /* cannot fail */
	made->at_once.data = made;
	(void)uv_timer_start(&made->at_once, finish, 0, 0);
}
