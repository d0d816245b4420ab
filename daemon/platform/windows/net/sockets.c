/* SPDX-License-Identifier: Apache-2.0 */
/*
 * UDP sockets, and the named pipes that serve as control sockets.
 *
 * The access control list of the command pipe admits only users who may give commands, so its
 * clients need no further check. Clients on other hosts are rejected.
 */
#include "daemon/platform/windows/net/sockets.h"

#include <string.h>
#include <mswsock.h>
#include <stdlib.h>
#include <accctrl.h>
#include <aclapi.h>
#include <io.h>
#include <sddl.h>
#include <stdio.h>

#include "config/text.h"
#include "daemon/platform/sockets.h"
#include "daemon/platform/windows/net/kept_ports.h"
#include "daemon/platform/windows/process/guard_channel.h"
#include "daemon/platform/windows/process/users.h"
#include "daemon/platform/windows/system.h"

ADDRESS_FAMILY sockaddr_family(uint8_t family)
{
	return family == ADDRESS_IPV4 ? AF_INET : AF_INET6;
}

int sockaddr_fill(const struct address *address, uint16_t port, SOCKADDR_INET *out)
{
	memset(out, 0, sizeof *out);
	out->si_family = sockaddr_family(address->family);
	if (address->family == ADDRESS_IPV4) {
		out->Ipv4.sin_port = htons(port);
		memcpy(&out->Ipv4.sin_addr, address->bytes, sizeof out->Ipv4.sin_addr);
		return sizeof out->Ipv4;
	}
	out->Ipv6.sin6_port = htons(port);
	memcpy(&out->Ipv6.sin6_addr, address->bytes, sizeof out->Ipv6.sin6_addr);
	return sizeof out->Ipv6;
}

bool sockaddr_read(const SOCKADDR_INET *from, struct address *address)
{
	memset(address, 0, sizeof *address);
	if (from->si_family == AF_INET) {
		address->family = ADDRESS_IPV4;
		memcpy(address->bytes, &from->Ipv4.sin_addr, sizeof from->Ipv4.sin_addr);
	} else if (from->si_family == AF_INET6) {
		address->family = ADDRESS_IPV6;
		memcpy(address->bytes, &from->Ipv6.sin6_addr, sizeof from->Ipv6.sin6_addr);
	} else {
		return false;
	}
	return true;
}

/* Windows neither filters datagrams for a program nor spreads them over sockets, so all are read
 * and checked by the daemon. */

enum {
	/* A burst of junk must not push out heartbeats: room for some thousand datagrams. */
	RECEIVE_BYTES = 4 << 20,
};

/* Microsoft does not document what happens to a socket whose address is removed. */
const bool PLATFORM_UDP_OUTLASTS_ADDRESS = false;

static bool set_option(SOCKET made, int level, int name, int value)
{
	return setsockopt(made, level, name, (const char *)&value, sizeof value) == 0;
}

/* Disables SIO_UDP_CONNRESET. Otherwise the ICMP error from a host whose daemon is not running
 * would make a later read fail. */
static void ignore_refusals(SOCKET made)
{
	BOOL is_enabled = FALSE;
	DWORD unused = 0;
	(void)WSAIoctl(made, SIO_UDP_CONNRESET, &is_enabled, sizeof is_enabled, NULL, 0, &unused,
	               NULL, NULL);
}

/* Sets the socket options, and ignores the failure of those that are not essential. Windows accepts
 * a class of service (RFC 2474) only through a host policy. */
static bool set_options(SOCKET made, ADDRESS_FAMILY family, uint8_t dscp)
{
	set_option(made, SOL_SOCKET, SO_RCVBUF, RECEIVE_BYTES);
	ignore_refusals(made);
	if (family == AF_INET)
		set_option(made, IPPROTO_IP, IP_TOS, dscp << 2);
	/* Without exclusive use, any user could bind the same port and take our heartbeats. */
	return set_option(made, SOL_SOCKET, SO_EXCLUSIVEADDRUSE, 1) &&
	       (family == AF_INET || set_option(made, IPPROTO_IPV6, IPV6_V6ONLY, 1));
}

enum code socket_bind_error(const struct address *address, uint16_t port, int reason,
                            struct error *error)
{
	char text[ADDRESS_TEXT_BYTES];
	address_format(address, text);
	if (reason == WSAEADDRNOTAVAIL)
		return address_is_missing(address, error);
	/* Hyper-V and containers reserve ranges of ports, in which no process is seen to listen. */
	if (reason == WSAEADDRINUSE || reason == WSAEACCES)
		return error_set(
		    error, CODE_EXISTS, "UDP port %u of %s is in use by another process%s", port,
		    text,
		    reason == WSAEADDRINUSE
			? ""
			: ", or Windows has reserved it: see `netsh interface ipv4 show "
			  "excludedportrange protocol=udp`");
	return system_failure(error, (uint32_t)reason, "cannot listen on UDP port %u of %s", port,
	                      text);
}

enum code platform_udp_open(uv_udp_t *udp, struct guard_channel *guard,
                            const struct address *address, uint16_t port, uint8_t dscp,
                            struct error *error)
{
	SOCKADDR_INET at;
	HANDLE keeper[GUARD_HANDLES];
	const bool is_kept = guard != NULL && guard_channel_handles(keeper);
	const int length = sockaddr_fill(address, port, &at);
	const SOCKET made = WSASocketW(at.si_family, SOCK_DGRAM, IPPROTO_UDP, NULL, 0,
	                               WSA_FLAG_OVERLAPPED | WSA_FLAG_NO_HANDLE_INHERIT);
	if (made == INVALID_SOCKET || !set_options(made, at.si_family, dscp)) {
		const int reason = WSAGetLastError();
		if (made != INVALID_SOCKET)
			(void)closesocket(made);
		return reason == WSAEAFNOSUPPORT
		           ? address_is_missing(address, error)
		           : system_failure(error, (uint32_t)reason, "cannot create a UDP socket");
	}
	const DWORD not_released = is_kept ? kept_ports_release(keeper, &at) : NO_ERROR;
	const int reason =
	    bind(made, (const struct sockaddr *)&at, length) == 0 ? 0 : WSAGetLastError();
	const int failed = reason == 0 ? uv_udp_open(udp, made) : 0;
	if (reason == 0 && failed == 0) {
		if (is_kept)
			kept_ports_add(keeper, made, &at);
		return CODE_OK;
	}
	(void)closesocket(made);
	if (not_released != NO_ERROR && (reason == WSAEADDRINUSE || reason == WSAEACCES))
		return system_failure(error, not_released,
		                      "cannot take over UDP port %u of %s from the guard process",
		                      port, address_string(address).text);
	return reason != 0 ? socket_bind_error(address, port, reason, error)
	                   : error_set(error, CODE_SYSTEM, "cannot listen on the UDP socket: %s",
	                               uv_strerror(failed));
}

/* Cancels the pending read explicitly. libuv expects closing a socket to do that, which holds only
 * for the last HANDLE, and the guard has another. */
void platform_udp_close(uv_udp_t *udp, uv_close_cb closed)
{
	uv_os_fd_t handle;
	if (uv_fileno((const uv_handle_t *)udp, &handle) == 0)
		(void)CancelIoEx(handle, &udp->recv_req.u.io.overlapped);
	uv_close((uv_handle_t *)udp, closed);
}

/* libuv has made the socket non-blocking. Its pending read keeps one datagram for the loop. */
int platform_udp_receive(const uv_udp_t *udp, void *bytes, size_t size,
                         struct sockaddr_storage *from)
{
	uv_os_fd_t handle;
	if (uv_fileno((const uv_handle_t *)udp, &handle) != 0)
		return -1;
	return recvfrom((SOCKET)handle, bytes, (int)size, 0, (struct sockaddr *)from,
	                &(int){sizeof *from});
}

static enum code refuse(struct error *error)
{
	return error_set(
	    error, CODE_UNSUPPORTED,
	    "Windows cannot share a UDP port between sockets, or filter its datagrams");
}

enum code platform_udp_join(uv_udp_t *udp, const uv_udp_t *first, uint8_t dscp, struct error *error)
{
	(void)udp;
	(void)first;
	(void)dscp;
	return refuse(error);
}

enum code platform_udp_sort(const uv_udp_t *first, const struct address *sources, size_t count,
                            struct error *error)
{
	(void)first;
	(void)sources;
	(void)count;
	return refuse(error);
}

enum code platform_udp_filter(const uv_udp_t *udp, const struct datagram_match *matches,
                              size_t count, size_t longest, struct error *error)
{
	(void)udp;
	(void)matches;
	(void)count;
	(void)longest;
	return refuse(error);
}

enum {
	LISTEN_BACKLOG = 128,
	PIPE_NAME_CHARACTERS = 256, /* the longest name that Windows accepts */
	LIST_BYTES = 512,
	BUSY_MS = 2000,
	HANDLES_CLOSED = 676, /* ERROR_HANDLES_CLOSED, which the MinGW headers lack */
	/* A client may read and write, but may not create a pipe of the same name. */
	CLIENT_RIGHTS = (FILE_GENERIC_READ | FILE_GENERIC_WRITE) & ~FILE_APPEND_DATA,
};

/* The dot makes the group local. Without it, each start of a worker would wait for a domain
 * controller. */
const char PLATFORM_READERS[] = ".\\failoverd-web";

struct access {
	PSECURITY_DESCRIPTOR rights; /* owned */
	HANDLE anchor;               /* a pipe instance that is kept open; NULL until listening */
};

/* Looks up a group's SID as text. The caller frees *sid with LocalFree. */
static enum code take_group(const char *name, char **sid, struct error *error)
{
	struct user group;
	const enum code code = account_look_up(name, &group, error);
	if (code == CODE_NOT_FOUND)
		return error_set(error, code, "group %s does not exist on this host", name);
	if (code == CODE_OK && !ConvertSidToStringSidA(account_sid(&group), sid))
		return system_failure(error, GetLastError(), "group %s", name);
	return code;
}

/* Builds the pipe's access list: full access for SYSTEM, administrators and this process's user,
 * and client access for `group`. */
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
		text_append(list, sizeof list, "(A;;0x%x;;;%s)", (unsigned)CLIENT_RIGHTS, others);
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

/* Any user can take a free name among the common pipes, but only administrators can create a pipe
 * with the protected prefix. A daemon that is no administrator uses a common pipe, as 0.10.0
 * does. */
static const char COMMON_PIPES[] = "\\\\.\\pipe\\";
static const char PROTECTED_PIPES[] = "\\\\.\\pipe\\ProtectedPrefix\\Administrators\\";

/* Converts a path to the name of a pipe in `place`, which has no subdirectories. */
static bool pipe_name(const char *place, const char *path, char name[PIPE_NAME_CHARACTERS],
                      wchar_t wide[PIPE_NAME_CHARACTERS])
{
	if (strlen(place) + strlen(path) >= PIPE_NAME_CHARACTERS)
		return false;
	(void)snprintf(name, PIPE_NAME_CHARACTERS, "%s%s", place, path);
	for (char *at = name + strlen(place); *at != '\0'; at++)
		if (strchr("\\/:", *at) != NULL)
			*at = '-';
	return text_to_wide(name, wide, PIPE_NAME_CHARACTERS);
}

/* Restricts a pipe, which libuv creates readable by any user. All instances get the rights of the
 * first; nothing is sent to a client that has not written. */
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
 * Keeps an extra pipe instance open, because the rights vanish with the last instance, and libuv
 * closes every instance whose client left before it was served. No client can connect to the extra
 * instance once its first client has been disconnected. To make sure that it gets a first client,
 * as many clients connect as there are instances.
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
	DWORD refusal = ERROR_SUCCESS;
	for (int i = 0; i < INSTANCES; i++) {
		clients[i] = CreateFileW(name, CLIENT_RIGHTS, 0, NULL, OPEN_EXISTING, 0, NULL);
		refusal = clients[i] == INVALID_HANDLE_VALUE ? GetLastError() : refusal;
	}
	DWORD failed = DisconnectNamedPipe(anchor) ? ERROR_SUCCESS : GetLastError();
	if (failed != ERROR_SUCCESS && refusal != ERROR_SUCCESS)
		failed = refusal;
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
	if (!pipe_name(account_is_administrator() ? PROTECTED_PIPES : COMMON_PIPES, path, name,
	               wide))
		return error_set(
		    error, CODE_TOO_LARGE,
		    "%s: the path is too long for a named pipe: choose a shorter --run-dir", path);
	int failed = uv_pipe_bind(pipe, name);
	if (failed == UV_EADDRINUSE)
		return error_set(error, CODE_DENIED,
		                 "cannot listen on %s: another process has this named pipe", name);
	DWORD refused = failed == 0 ? set_rights(access, pipe) : ERROR_SUCCESS;
	if (failed == 0 && refused == ERROR_SUCCESS)
		refused = set_anchor(access, wide);
	if (refused != ERROR_SUCCESS)
		return system_failure(error, refused,
		                      "%s: cannot set the permissions of this named pipe", name);
	if (failed == 0)
		failed = uv_listen((uv_stream_t *)pipe, LISTEN_BACKLOG, connected);
	return failed == 0
	           ? CODE_OK
	           : error_set(error, CODE_SYSTEM, "%s: listen: %s", name, uv_strerror(failed));
}

/* Returns whether the client is on this host. Windows also lets administrators of other hosts
 * connect. */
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

/* A named pipe carries only bytes, and cannot pass handles. */

bool platform_access_screen(const uv_pipe_t *connection, uv_buf_t *room)
{
	(void)connection;
	(void)room;
	return true;
}

void platform_access_discard(struct access *access, const uv_pipe_t *pipe)
{
	(void)access;
	(void)pipe;
}

bool platform_access_is_busy(struct access *access)
{
	(void)access;
	return false;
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

/* The client's side. */

/* Connects to a pipe. The pipe's server may identify the client, but may not impersonate it. */
static int open_pipe(const char *place, const char *path, int *fd)
{
	char text[PIPE_NAME_CHARACTERS];
	wchar_t name[PIPE_NAME_CHARACTERS];
	HANDLE opened;
	if (!pipe_name(place, path, text, name))
		return UV_ENAMETOOLONG;
	do
		opened = CreateFileW(
		    name, CLIENT_RIGHTS, 0, NULL, OPEN_EXISTING,
		    FILE_FLAG_OVERLAPPED | SECURITY_SQOS_PRESENT | SECURITY_IDENTIFICATION, NULL);
	while (opened == INVALID_HANDLE_VALUE && GetLastError() == ERROR_PIPE_BUSY &&
	       WaitNamedPipeW(name, BUSY_MS));
	/* Under wine, WaitNamedPipeW fails with ERROR_HANDLES_CLOSED if the server closes the pipe
	 * during the wait. */
	if (opened == INVALID_HANDLE_VALUE)
		return GetLastError() == HANDLES_CLOSED ? UV_ENOENT
		                                        : system_uv_error(GetLastError());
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
	struct connecting *made = calloc(1, sizeof *made);
	int fd = -1;
	connect->handle = (uv_stream_t *)pipe;
	if (made == NULL) {
		connected(connect, UV_ENOMEM);
		return;
	}
	made->connect = connect;
	made->connected = connected;
	made->failed = open_pipe(PROTECTED_PIPES, path, &fd);
	if (made->failed == UV_ENOENT || made->failed == UV_ENAMETOOLONG)
		made->failed = open_pipe(COMMON_PIPES, path, &fd);
	if (made->failed == 0)
		made->failed = uv_pipe_open(pipe, fd);
	(void)uv_timer_init(pipe->loop, &made->at_once); /* cannot fail */
	made->at_once.data = made;
	(void)uv_timer_start(&made->at_once, finish, 0, 0);
}
