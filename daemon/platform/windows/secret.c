/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A secret file: opened first and judged by its handle, so that what was judged is what is read.
 */
#include "daemon/platform/secret.h"
#include "daemon/platform/windows/accounts.h"

#include <winsock2.h>
#include <windows.h>

#include <accctrl.h>
#include <aclapi.h>
#include <sodium.h>
#include <string.h>

#include "daemon/platform/windows/system.h"
#include "daemon/platform/windows/text.h"

/* What gives somebody the secret, or lets him put another one in its place. */
static const DWORD HARMFUL = FILE_READ_DATA | FILE_WRITE_DATA | FILE_APPEND_DATA | DELETE |
                             WRITE_DAC | WRITE_OWNER | GENERIC_READ | GENERIC_WRITE | GENERIC_ALL;

static enum code refuse(const char *path, PSID who, const char *what, struct error *error)
{
	return error_set(error, CODE_DENIED,
	                 "%s: %s %s the secret: icacls \"%s\" /inheritance:r /grant:r *S-1-5-18:F "
	                 "*S-1-5-32-544:F",
	                 path, account_name_of(who).text, what, path);
}

static enum code judge_list(const char *path, PACL list, struct error *error)
{
	if (list == NULL)
		return error_set(error, CODE_DENIED, "%s: everybody can read and replace it", path);
	for (DWORD i = 0; i < list->AceCount; i++) {
		void *entry = NULL;
		PSID who = GetAce(list, i, &entry) ? account_allowed(entry, HARMFUL) : NULL;
		if (who != NULL && !account_is_trusted(who))
			return refuse(path, who, "can read or replace", error);
	}
	return CODE_OK;
}

static enum code judge(const char *path, HANDLE file, struct error *error)
{
	PSECURITY_DESCRIPTOR facts = NULL;
	PSID owner = NULL;
	PACL list = NULL;
	if (GetFileType(file) != FILE_TYPE_DISK)
		return error_set(error, CODE_INVALID, "%s is not a regular file", path);
	const DWORD failed = GetSecurityInfo(file, SE_FILE_OBJECT,
	                                     OWNER_SECURITY_INFORMATION | DACL_SECURITY_INFORMATION,
	                                     &owner, NULL, &list, NULL, &facts);
	if (failed != ERROR_SUCCESS)
		return system_failure(error, failed, "%s: who may read it", path);
	const enum code code = account_is_trusted(owner)
	                           ? judge_list(path, list, error)
	                           : refuse(path, owner, "owns the file and can replace", error);
	LocalFree(facts);
	return code;
}

static enum code open_secret(const char *path, HANDLE *file, struct error *error)
{
	wchar_t wide[TEXT_PATH_UNITS];
	if (!text_to_wide(path, wide, TEXT_PATH_UNITS))
		return error_set(error, CODE_INVALID, "%s: no path", path);
	*file = CreateFileW(wide, GENERIC_READ, FILE_SHARE_READ | FILE_SHARE_DELETE, NULL,
	                    OPEN_EXISTING, FILE_ATTRIBUTE_NORMAL, NULL);
	return *file != INVALID_HANDLE_VALUE ? CODE_OK
	                                     : system_failure(error, GetLastError(), "%s", path);
}

enum code platform_check_secret(const char *path, struct error *error)
{
	HANDLE file;
	enum code code = open_secret(path, &file, error);
	if (code != CODE_OK)
		return code;
	code = judge(path, file, error);
	CloseHandle(file);
	return code;
}

/* Reads one byte more than fits, if there is one. */
static enum code read_bytes(const char *path, HANDLE file, char *secret, size_t size,
                            size_t *length, struct error *error)
{
	size_t have = 0;
	DWORD got = 0;
	do {
		if (!ReadFile(file, secret + have, (DWORD)(size - have), &got, NULL))
			return system_failure(error, GetLastError(), "%s", path);
		have += got;
	} while (got > 0 && have < size);
	*length = have;
	return CODE_OK;
}

enum code platform_secret_bytes(const char *path, char *secret, size_t size, size_t *length,
                                struct error *error)
{
	HANDLE file;
	enum code code = open_secret(path, &file, error);
	if (code != CODE_OK)
		return code;
	code = judge(path, file, error);
	if (code == CODE_OK)
		code = read_bytes(path, file, secret, size, length, error);
	CloseHandle(file);
	if (code != CODE_OK)
		sodium_memzero(secret, size);
	return code;
}

/* The service can read all that this program makes: rights.c. */
enum code platform_secret_share(const char *path, struct error *error)
{
	(void)path;
	(void)error;
	return CODE_OK;
}

/* Services of Windows get no secrets from their manager. */
bool platform_secret_handed(const char *name, char *path, size_t size)
{
	(void)name;
	(void)path;
	(void)size;
	return false;
}
