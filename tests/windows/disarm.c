/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The code under test reboots a host on which a stop hangs. Wine cannot do that, but Windows can.
 */
#include <windows.h>

#include "tests/suite.h"

/* A privilege that is removed from the token cannot be enabled again, not even by a child. */
void suite_disarm(void)
{
	TOKEN_PRIVILEGES removed = {.PrivilegeCount = 1,
	                            .Privileges = {{.Attributes = SE_PRIVILEGE_REMOVED}}};
	HANDLE token = NULL;
	if (!LookupPrivilegeValueA(NULL, "SeShutdownPrivilege", &removed.Privileges[0].Luid) ||
	    !OpenProcessToken(GetCurrentProcess(), TOKEN_ADJUST_PRIVILEGES, &token))
		return;
	(void)AdjustTokenPrivileges(token, FALSE, &removed, 0, NULL, NULL);
	(void)CloseHandle(token);
}
