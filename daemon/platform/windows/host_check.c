/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Host checks for `check`: privileges and ports. Changes nothing.
 */
#include "daemon/platform/platform.h"

#include <winsock2.h>
#include <windows.h>

#include <inttypes.h>

#include "daemon/platform/gate.h"
#include "daemon/platform/windows/lsa.h"
#include "daemon/platform/windows/network.h"
#include "daemon/platform/windows/sockets.h"
#include "daemon/platform/windows/system.h"

/* Whether its token has the group Administrators, and not only to deny it things. */
static bool is_administrator(HANDLE process)
{
	uint8_t administrators[SECURITY_MAX_SID_SIZE];
	DWORD size = sizeof administrators;
	HANDLE token = NULL, copy = NULL;
	BOOL is_member = FALSE;
	if (!OpenProcessToken(process, TOKEN_QUERY | TOKEN_DUPLICATE, &token))
		return false;
	if (CreateWellKnownSid(WinBuiltinAdministratorsSid, NULL, administrators, &size) &&
	    DuplicateTokenEx(token, TOKEN_QUERY, NULL, SecurityIdentification, TokenImpersonation,
	                     &copy)) {
		(void)CheckTokenMembership(copy, administrators, &is_member);
		CloseHandle(copy);
	}
	CloseHandle(token);
	return is_member != FALSE;
}

static enum code check_right(HANDLE process, enum right right, struct error *error)
{
	switch (right) {
	case RIGHT_ADDRESSES:
		if (!ip_api_is_complete(ip_api_of_system()))
			return ip_api_refuse(error);
		return is_administrator(process)
		           ? CODE_OK
		           : error_set(error, CODE_DENIED,
		                       "only administrators may change addresses (the service "
		                       "runs as one, a console has to be opened as one)");
	case RIGHT_GATE:
		return gate_probe(error);
	case RIGHT_URGENCY:
		return CODE_OK; /* every process may have what platform_hold_processor asks for */
	case RIGHT_USERS:
		return lsa_trusts(process)
		           ? CODE_OK
		           : error_set(
				 error, CODE_UNSUPPORTED,
				 "only a service that runs as LocalSystem can log other users on");
	case RIGHT_REBOOT:
		return privilege_has(process, SE_SHUTDOWN_NAME)
		           ? CODE_OK
		           : error_set(error, CODE_DENIED,
		                       "the user right \"Shut down the system\" is missing");
	case RIGHTS:
		break;
	}
	return CODE_OK;
}

enum code platform_check_right(int64_t pid, enum right right, struct error *error)
{
	if (pid == 0)
		return check_right(GetCurrentProcess(), right, error);
	HANDLE process = OpenProcess(PROCESS_QUERY_LIMITED_INFORMATION, FALSE, (DWORD)pid);
	if (process == NULL)
		return system_failure(error, GetLastError(), "process %" PRId64, pid);
	const enum code code = check_right(process, right, error);
	CloseHandle(process);
	return code;
}

static int try_port(const struct address *address, uint16_t port)
{
	SOCKADDR_INET at;
	const int length = sockaddr_fill(address, port, &at);
	const BOOL is_alone = TRUE;
	const SOCKET made = socket(at.si_family, SOCK_DGRAM, IPPROTO_UDP);
	if (made == INVALID_SOCKET)
		return WSAGetLastError();
	(void)setsockopt(made, SOL_SOCKET, SO_EXCLUSIVEADDRUSE, (const char *)&is_alone,
	                 sizeof is_alone);
	const int failed =
	    bind(made, (const struct sockaddr *)&at, length) == 0 ? 0 : WSAGetLastError();
	(void)closesocket(made);
	return failed;
}

enum code platform_check_port(const struct address *address, uint16_t port, struct error *error)
{
	char text[ADDRESS_TEXT_BYTES];
	WSADATA unused;
	address_format(address, text);
	int failed = WSAStartup(MAKEWORD(2, 2), &unused);
	if (failed == 0) {
		failed = try_port(address, port);
		(void)WSACleanup();
	}
	if (failed == WSAEADDRINUSE || failed == WSAEACCES)
		return error_set(error, CODE_EXISTS,
		                 "UDP port %u of %s is in use by another process", port, text);
	if (failed == WSAEADDRNOTAVAIL)
		return error_set(error, CODE_NOT_FOUND, "%s is not an address of this host", text);
	if (failed != 0)
		return system_failure(error, (uint32_t)failed, "UDP port %u of %s", port, text);
	return CODE_OK;
}

/* By job objects, which nothing can leave. */
enum code platform_check_groups(struct error *error)
{
	(void)error;
	return CODE_OK;
}
