/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An administrator makes the key, and the service reads it as another user. So the list never names
 * the administrator's own account: the service could not tell that from any other user's, and
 * programs of that account would read the key without being elevated.
 */
#include "daemon/platform/windows/rights.h"

#include <sddl.h>
#include <stdio.h>
#include <string.h>

#include "daemon/platform/windows/accounts.h"
#include "daemon/platform/windows/text.h"

enum { LIST_BYTES = 640, OTHERS_READ = 0004 };

static const char ADMINISTRATORS[] = "BA";

static bool is_on_share(const wchar_t *path)
{
	wchar_t full[TEXT_PATH_UNITS];
	const DWORD length = GetFullPathNameW(path, TEXT_PATH_UNITS, full, NULL);
	if (length == 0 || length >= TEXT_PATH_UNITS)
		return false;
	const wchar_t *drive = wcsncmp(full, L"\\\\?\\", 4) == 0 ? full + 4 : full;
	const wchar_t root[] = {drive[0], L':', L'\\', L'\0'};
	return drive[1] != L':' || GetDriveTypeW(root) == DRIVE_REMOTE;
}

/* NULL: neither, so the user of this process needs an entry of its own. */
static const char *find_owner(void)
{
	if (account_is_in(ADMINISTRATORS))
		return ADMINISTRATORS;
	return account_is_in(ACCOUNT_DAEMON) ? ACCOUNT_DAEMON : NULL;
}

static void allow(char list[LIST_BYTES], const char *inherit, const char *what, const char *whom)
{
	const size_t used = strlen(list);
	(void)snprintf(list + used, LIST_BYTES - used, "(A;%s;%s;;;%s)", inherit, what, whom);
}

static bool allow_self(char list[LIST_BYTES], const char *inherit)
{
	struct user user;
	char *self = NULL;
	if (platform_self(&user, NULL) != CODE_OK ||
	    !ConvertSidToStringSidA(account_sid(&user), &self))
		return false;
	allow(list, inherit, "FA", self);
	LocalFree(self);
	return true;
}

bool rights_for(const wchar_t *path, int mode, bool is_directory, PSECURITY_DESCRIPTOR *rights)
{
	char list[LIST_BYTES] = "D:P";
	const char *inherit = is_directory ? "OICI" : "";
	const bool is_remote = is_on_share(path);
	*rights = NULL;
	/* On a server SYSTEM and Administrators are its own, and each node is another user. */
	if (is_remote && (mode & OTHERS_READ) != 0)
		return true;
	const char *owner = is_remote ? NULL : find_owner();
	if (owner != NULL)
		(void)snprintf(list, sizeof list, "O:%sD:P", owner);
	allow(list, inherit, "FA", "SY");
	allow(list, inherit, "FA", ADMINISTRATORS);
	allow(list, inherit, "FA", ACCOUNT_DAEMON);
	if (owner == NULL && !allow_self(list, inherit))
		return false;
	/* Not inherited: who can open a file can keep the daemon from replacing it. */
	if ((mode & OTHERS_READ) != 0)
		allow(list, "", "FRFX", "WD");
	return ConvertStringSecurityDescriptorToSecurityDescriptorA(list, SDDL_REVISION_1, rights,
	                                                            NULL);
}
