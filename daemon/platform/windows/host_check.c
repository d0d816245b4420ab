/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Host checks for `check`: privileges and ports. Changes nothing.
 */
#include "daemon/platform/platform.h"

#include <winsock2.h>
#include <windows.h>

#include <stdlib.h>
#include <string.h>

#include "daemon/platform/gate.h"
#include "daemon/platform/sockets.h"
#include "daemon/platform/windows/net/network.h"
#include "daemon/platform/windows/net/sockets.h"
#include "daemon/platform/windows/system.h"

enum { TOKEN_FACT_BYTES = 128 * 1024 }; /* A token has at most 1024 groups. */

/* Returns whether the Administrators group is enabled. The token of a console that is not elevated
 * has that group for deny entries only. */
static bool has_administrators(const TOKEN_GROUPS *groups)
{
	const SID_AND_ATTRIBUTES *group = groups->Groups;
	for (DWORD i = 0; i < groups->GroupCount; i++)
		if ((group[i].Attributes & SE_GROUP_ENABLED) != 0 &&
		    IsWellKnownSid(group[i].Sid, WinBuiltinAdministratorsSid))
			return true;
	return false;
}

static bool has_privilege(const TOKEN_PRIVILEGES *privileges, LUID wanted)
{
	const LUID_AND_ATTRIBUTES *privilege = privileges->Privileges;
	for (DWORD i = 0; i < privileges->PrivilegeCount; i++)
		if (memcmp(&privilege[i].Luid, &wanted, sizeof wanted) == 0)
			return true;
	return false;
}

/* Reads only the token information that `right` depends on. Returns false on failure; see
 * GetLastError. */
static bool read_token(HANDLE token, enum right right, void *facts, bool *has_right)
{
	static const TOKEN_INFORMATION_CLASS classes[RIGHTS] = {[RIGHT_ADDRESSES] = TokenGroups,
	                                                        [RIGHT_USERS] = TokenUser,
	                                                        [RIGHT_REBOOT] = TokenPrivileges};
	DWORD length = 0;
	LUID shutdown;
	if (!GetTokenInformation(token, classes[right], facts, TOKEN_FACT_BYTES, &length) ||
	    (right == RIGHT_REBOOT && !LookupPrivilegeValueA(NULL, SE_SHUTDOWN_NAME, &shutdown)))
		return false;
	if (right == RIGHT_USERS)
		*has_right = IsWellKnownSid(((TOKEN_USER *)facts)->User.Sid, WinLocalSystemSid);
	else
		*has_right = right == RIGHT_REBOOT ? has_privilege(facts, shutdown)
		                                   : has_administrators(facts);
	return true;
}

/* An administrator may query the token of a service that has its own SID, but may not duplicate it,
 * which CheckTokenMembership would need. Returns a Windows error code. */
static DWORD ask_token(int64_t pid, enum right right, bool *has_right)
{
	HANDLE token = NULL;
	void *facts = malloc(TOKEN_FACT_BYTES);
	if (facts == NULL)
		return ERROR_NOT_ENOUGH_MEMORY;
	HANDLE process = pid == 0
	                     ? GetCurrentProcess()
	                     : OpenProcess(PROCESS_QUERY_LIMITED_INFORMATION, FALSE, (DWORD)pid);
	const bool is_read = process != NULL && OpenProcessToken(process, TOKEN_QUERY, &token) &&
	                     read_token(token, right, facts, has_right);
	const DWORD reason = is_read ? ERROR_SUCCESS : GetLastError();
	if (token != NULL)
		CloseHandle(token);
	if (pid != 0 && process != NULL)
		CloseHandle(process);
	free(facts);
	return reason;
}

enum code platform_check_right(int64_t pid, enum right right, struct error *error)
{
	static const struct {
		enum code code;
		const char *text;
	} lacks[RIGHTS] = {
	    [RIGHT_ADDRESSES] = {CODE_DENIED,
	                         "only administrators may change IP addresses (the service runs as "
	                         "one; open a console with \"Run as administrator\")"},
	    [RIGHT_USERS] = {CODE_UNSUPPORTED,
	                     "only a service that runs as LocalSystem can log other users on"},
	    [RIGHT_REBOOT] = {CODE_DENIED, "the user right \"Shut down the system\" is missing"},
	};
	bool has_right = false;
	if (right == RIGHT_GATE)
		return gate_probe(error);
	if (right == RIGHT_URGENCY)
		return CODE_OK; /* platform_hold_processor needs no privilege. */
	if (right == RIGHT_ADDRESSES && !ip_api_is_complete(ip_api_of_system()))
		return ip_api_refuse(error);
	const DWORD failed = ask_token(pid, right, &has_right);
	if (failed != ERROR_SUCCESS)
		return error_set(error, CODE_SYSTEM, "cannot read the Windows privileges of %s: %s",
		                 pid == 0 ? "this process" : "the daemon",
		                 text_reason(failed).text);
	return has_right ? CODE_OK : error_set(error, lacks[right].code, "%s", lacks[right].text);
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
	WSADATA unused;
	int failed = WSAStartup(MAKEWORD(2, 2), &unused);
	if (failed == 0) {
		failed = try_port(address, port);
		(void)WSACleanup();
	}
	if (failed == WSAEAFNOSUPPORT)
		return address_is_missing(address, error);
	return failed == 0 ? CODE_OK : socket_bind_error(address, port, failed, error);
}

/* Always succeeds: children are grouped in job objects, which no process can leave. */
enum code platform_check_groups(struct error *error)
{
	(void)error;
	return CODE_OK;
}
