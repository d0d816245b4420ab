/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Windows has no starter: the worker logs users on and controls services itself, so it keeps the
 * account of the service, and needs no permits.
 */
#include "daemon/platform/starter.h"

#include <windows.h>

#include "daemon/platform/windows/system.h"

const bool STARTER_EXISTS = false;

enum code starter_open(const struct starter_settings *settings, struct error *error)
{
	(void)settings;
	return error_set(error, CODE_UNSUPPORTED,
	                 "the starter process, which launches programs, does not exist on Windows");
}

/* The privileges that stay, by their fixed numbers in [MS-LSAD], section 3.1.1.2.1. Programs with
 * `user = root` inherit the worker's token, so the second group is for them. */
static const DWORD KEPT[] = {
    3,  /* SeAssignPrimaryToken: starting a program as another user */
    5,  /* SeIncreaseQuota: the same, and the size of the working set */
    7,  /* SeTcb: logging a user on without a password */
    14, /* SeIncreaseBasePriority */
    19, /* SeShutdown: the reset after a late stop */
    20, /* SeDebug: killing the service of another account */
    23, /* SeChangeNotify */
    29, /* SeImpersonate: the login of a share */
    30, /* SeCreateGlobal */
    33, /* SeIncreaseWorkingSet */

    4,  /* SeLockMemory */
    8,  /* SeSecurity */
    9,  /* SeTakeOwnership */
    17, /* SeBackup */
    18, /* SeRestore */
    28, /* SeManageVolume */
    35, /* SeCreateSymbolicLink */
};

enum { PRIVILEGES_MAX = 64 };

union privileges {
	TOKEN_PRIVILEGES list;
	BYTE room[sizeof(TOKEN_PRIVILEGES) + PRIVILEGES_MAX * sizeof(LUID_AND_ATTRIBUTES)];
};

static bool is_kept(LUID privilege)
{
	for (size_t i = 0; i < sizeof KEPT / sizeof *KEPT; i++)
		if (privilege.LowPart == KEPT[i])
			return true;
	return false;
}

/* A removed privilege cannot be enabled again. Returns false on failure; see GetLastError. */
static bool remove_privileges(HANDLE token)
{
	union privileges held;
	LUID_AND_ATTRIBUTES *each = held.list.Privileges;
	DWORD size, count = 0;
	if (!GetTokenInformation(token, TokenPrivileges, &held, sizeof held, &size))
		return false;
	for (DWORD i = 0; i < held.list.PrivilegeCount; i++)
		if (!is_kept(each[i].Luid))
			each[count++] = (LUID_AND_ATTRIBUTES){each[i].Luid, SE_PRIVILEGE_REMOVED};
	held.list.PrivilegeCount = count;
	return count == 0 || AdjustTokenPrivileges(token, FALSE, &held.list, 0, NULL, NULL);
}

enum code confine_finish(struct error *error)
{
	HANDLE token = NULL;
	const enum code code =
	    OpenProcessToken(GetCurrentProcess(), TOKEN_QUERY | TOKEN_ADJUST_PRIVILEGES, &token) &&
		    remove_privileges(token)
		? CODE_OK
		: system_failure(error, GetLastError(), "cannot drop the worker's privileges");
	if (token != NULL)
		CloseHandle(token);
	return code;
}

bool confine_is_finished(void)
{
	return false;
}

bool permits_are_protected(void)
{
	return false;
}

enum code permits_open(struct permits **permits, const char *run_dir, struct error *error)
{
	*permits = permits_find(run_dir);
	return error_set(
	    error, CODE_UNSUPPORTED,
	    "permits, which limit the commands that the starter runs, do not exist on Windows");
}

struct permits *permits_find(const char *run_dir)
{
	(void)run_dir;
	return NULL;
}

void permits_close(struct permits *permits)
{
	(void)permits;
}

void permits_expire(struct permits *permits)
{
	(void)permits;
}

void permits_add(struct permits *permits, struct permit permit, enum permit_term term)
{
	(void)permits;
	(void)permit;
	(void)term;
}

bool permits_have(const struct permits *permits, struct permit permit)
{
	(void)permits;
	(void)permit;
	return false;
}

void permits_add_unit(struct permits *permits, const char *unit)
{
	(void)permits;
	(void)unit;
}

bool permits_have_unit(const struct permits *permits, const char *unit)
{
	(void)permits;
	(void)unit;
	return false;
}

bool permits_have_child(const struct permits *permits, const struct child_id *id)
{
	(void)permits;
	(void)id;
	return false;
}
