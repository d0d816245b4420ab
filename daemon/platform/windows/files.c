/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Files below ProgramData, where every user may make some: so what this program makes has an access
 * control list of its own from the start.
 */
#include "daemon/platform/files.h"
#include "daemon/platform/windows/accounts.h"

#include <winsock2.h>
#include <windows.h>

#include <accctrl.h>
#include <aclapi.h>
#include <fcntl.h>
#include <io.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "daemon/io/file.h"
#include "daemon/platform/windows/rights.h"
#include "daemon/platform/windows/system.h"
#include "daemon/platform/windows/text.h"

/* A virus scanner, an indexer or a backup opens each new file for a moment. Meanwhile it can be
 * neither renamed nor replaced, and perhaps not written. */
enum { BUSY_TRIES = 20, BUSY_PAUSE_MS = 5 };

const char PLATFORM_SEPARATORS[] = "\\/";
const bool PLATFORM_GIVES_FILES = false;

/* --- places */

struct own_places {
	struct platform_places places;
	char config[FILE_PATH_BYTES], key[FILE_PATH_BYTES], state[FILE_PATH_BYTES],
	    run[FILE_PATH_BYTES];
};

/* Not from the environment: that of a service may name another place. */
static void find_data(char data[FILE_PATH_BYTES])
{
	wchar_t path[FILE_PATH_BYTES];
	DWORD size = sizeof path;
	if (RegGetValueW(HKEY_LOCAL_MACHINE,
	                 L"SOFTWARE\\Microsoft\\Windows NT\\CurrentVersion\\ProfileList",
	                 L"ProgramData", RRF_RT_REG_SZ, NULL, path, &size) != ERROR_SUCCESS ||
	    !text_from_wide(path, data, FILE_PATH_BYTES))
		(void)snprintf(data, FILE_PATH_BYTES, "C:\\ProgramData");
}

static BOOL CALLBACK find_places(PINIT_ONCE once, void *context, void **unused)
{
	struct own_places *own = context;
	char data[FILE_PATH_BYTES];
	const struct {
		char *path;
		const char *name;
	} all[] = {{own->config, "failoverd.ini"},
	           {own->key, "node.key"},
	           {own->state, "state"},
	           {own->run, "run"}};
	(void)once;
	(void)unused;
	find_data(data);
	for (size_t i = 0; i < sizeof all / sizeof *all; i++)
		(void)snprintf(all[i].path, FILE_PATH_BYTES, "%s\\failoverd\\%s", data,
		               all[i].name);
	own->places = (struct platform_places){own->config, own->key, own->state, own->run, false};
	return TRUE;
}

const struct platform_places *platform_places(void)
{
	static INIT_ONCE once = INIT_ONCE_STATIC_INIT;
	static struct own_places own; /* never changed after that */
	(void)InitOnceExecuteOnce(&once, find_places, &own, NULL);
	return &own.places;
}

/* --- what is made */

int platform_file_make(const char *path, int mode)
{
	wchar_t wide[TEXT_PATH_UNITS];
	SECURITY_ATTRIBUTES attributes = {.nLength = sizeof attributes};
	if (!text_to_wide(path, wide, TEXT_PATH_UNITS))
		return UV_ENOENT;
	if (!rights_for(wide, mode, false, &attributes.lpSecurityDescriptor))
		return UV_EPERM;
	HANDLE made = CreateFileW(wide, GENERIC_WRITE | READ_CONTROL | FILE_READ_ATTRIBUTES,
	                          FILE_SHARE_READ | FILE_SHARE_DELETE, &attributes, CREATE_NEW,
	                          FILE_ATTRIBUTE_NORMAL, NULL);
	const DWORD reason = GetLastError();
	LocalFree(attributes.lpSecurityDescriptor);
	if (made == INVALID_HANDLE_VALUE)
		return uv_translate_sys_error((int)reason);
	const int fd = _open_osfhandle((intptr_t)made, _O_BINARY);
	if (fd < 0)
		CloseHandle(made);
	return fd >= 0 ? fd : UV_EMFILE;
}

int platform_directory_make(const char *path, int mode)
{
	wchar_t wide[TEXT_PATH_UNITS];
	SECURITY_ATTRIBUTES attributes = {.nLength = sizeof attributes};
	if (!text_to_wide(path, wide, TEXT_PATH_UNITS))
		return UV_ENOENT;
	if (!rights_for(wide, mode, true, &attributes.lpSecurityDescriptor))
		return UV_EPERM;
	const DWORD reason = CreateDirectoryW(wide, &attributes) ? ERROR_SUCCESS : GetLastError();
	LocalFree(attributes.lpSecurityDescriptor);
	return reason == ERROR_SUCCESS ? 0 : uv_translate_sys_error((int)reason);
}

int platform_file_open(const char *path, int flags)
{
	uv_fs_t request;
	const int result = uv_fs_open(NULL, &request, path, flags, 0, NULL);
	uv_fs_req_cleanup(&request);
	return result;
}

/* Not by uv_fs_fstat, here and below: that asks for much more, also about the volume. */
int platform_file_check(int file)
{
	FILE_STANDARD_INFO facts;
	HANDLE handle = (HANDLE)_get_osfhandle(file);
	if (GetFileType(handle) != FILE_TYPE_DISK)
		return UV_EFTYPE;
	if (!GetFileInformationByHandleEx(handle, FileStandardInfo, &facts, sizeof facts))
		return uv_translate_sys_error((int)GetLastError());
	return facts.Directory ? UV_EFTYPE : 0;
}

/* FileInternalInformation, of NtQueryInformationFile. */
uint64_t platform_file_number(const char *path)
{
	enum { INTERNAL_INFORMATION = 6 };
	typedef LONG(NTAPI * query_file)(HANDLE file, void *answer, void *facts, ULONG size,
	                                 int what);
	static _Atomic(query_file) found;
	ULONG_PTR answer[2];
	uint64_t number = 0;
	wchar_t wide[TEXT_PATH_UNITS];
	if (found == NULL)
		found = (query_file)system_function("ntdll.dll", "NtQueryInformationFile");
	const query_file query = found;
	if (query == NULL || !text_to_wide(path, wide, TEXT_PATH_UNITS))
		return 0;
	HANDLE file = CreateFileW(
	    wide, FILE_READ_ATTRIBUTES, FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE,
	    NULL, OPEN_EXISTING, FILE_FLAG_BACKUP_SEMANTICS | FILE_FLAG_OPEN_REPARSE_POINT, NULL);
	if (file == INVALID_HANDLE_VALUE)
		return 0;
	const LONG status = query(file, answer, &number, sizeof number, INTERNAL_INFORMATION);
	CloseHandle(file);
	return status == 0 ? number : 0;
}

/* After a failure: true if the call is worth repeating now. Leaves the last error as it is. */
static bool wait_for_others(int *tries)
{
	const DWORD reason = GetLastError();
	if ((reason != ERROR_SHARING_VIOLATION && reason != ERROR_ACCESS_DENIED) ||
	    ++*tries > BUSY_TRIES)
		return false;
	(void)SleepEx(BUSY_PAUSE_MS, TRUE);
	return true;
}

static int move(const char *from, const char *to, DWORD how)
{
	wchar_t source[TEXT_PATH_UNITS], target[TEXT_PATH_UNITS];
	int tries = 0;
	if (!text_to_wide(from, source, TEXT_PATH_UNITS) ||
	    !text_to_wide(to, target, TEXT_PATH_UNITS))
		return UV_EINVAL;
	while (!MoveFileExW(source, target, how))
		if (!wait_for_others(&tries))
			return uv_translate_sys_error((int)GetLastError());
	return 0;
}

int platform_file_rename(const char *from, const char *to)
{
	return move(from, to, MOVEFILE_REPLACE_EXISTING);
}

int platform_file_link(const char *from, const char *to)
{
	uv_fs_t request;
	const int result = uv_fs_link(NULL, &request, from, to, NULL);
	uv_fs_req_cleanup(&request);
	return result;
}

int platform_file_remove(const char *path)
{
	uv_fs_t request;
	const int result = uv_fs_unlink(NULL, &request, path, NULL);
	uv_fs_req_cleanup(&request);
	return result;
}

/* NTFS writes its journal in order: what is flushed takes all changes before it along. */
int platform_sync_name(const char *path, const char *directory)
{
	wchar_t wide[TEXT_PATH_UNITS];
	HANDLE file;
	int tries = 0;
	(void)directory;
	if (!text_to_wide(path, wide, TEXT_PATH_UNITS))
		return UV_EINVAL;
	do
		file = CreateFileW(wide, GENERIC_WRITE,
		                   FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE, NULL,
		                   OPEN_EXISTING, FILE_ATTRIBUTE_NORMAL, NULL);
	while (file == INVALID_HANDLE_VALUE && wait_for_others(&tries));
	if (file == INVALID_HANDLE_VALUE)
		return uv_translate_sys_error((int)GetLastError());
	const DWORD reason = FlushFileBuffers(file) ? ERROR_SUCCESS : GetLastError();
	CloseHandle(file);
	return reason == ERROR_SUCCESS ? 0 : uv_translate_sys_error((int)reason);
}

int platform_file_claim(const char *from, const char *to)
{
	return move(from, to, MOVEFILE_WRITE_THROUGH);
}

/* --- who may change what is there */

static bool is_everybody(PSID who)
{
	static const WELL_KNOWN_SID_TYPE all[] = {WinWorldSid, WinAuthenticatedUserSid,
	                                          WinBuiltinUsersSid, WinInteractiveSid};
	for (size_t i = 0; i < sizeof all / sizeof *all; i++)
		if (IsWellKnownSid(who, all[i]))
			return true;
	return false;
}

enum writers platform_writers(const char *path, const char **advice)
{
	static const DWORD writing = FILE_WRITE_DATA | FILE_APPEND_DATA | DELETE | WRITE_DAC |
	                             WRITE_OWNER | GENERIC_WRITE | GENERIC_ALL;
	wchar_t wide[TEXT_PATH_UNITS];
	PSECURITY_DESCRIPTOR facts = NULL;
	PACL list = NULL;
	enum writers writers = WRITERS_TRUSTED;
	*advice = "icacls /inheritance:r /grant:r *S-1-5-18:F *S-1-5-32-544:F *S-1-5-32-545:R";
	if (!text_to_wide(path, wide, TEXT_PATH_UNITS) ||
	    GetNamedSecurityInfoW(wide, SE_FILE_OBJECT, DACL_SECURITY_INFORMATION, NULL, NULL,
	                          &list, NULL, &facts) != ERROR_SUCCESS)
		return WRITERS_TRUSTED;
	for (DWORD i = 0; list != NULL && i < list->AceCount; i++) {
		void *entry = NULL;
		PSID who = GetAce(list, i, &entry) ? account_allowed(entry, writing) : NULL;
		if (who == NULL || account_is_trusted(who))
			continue;
		if (is_everybody(who) || writers == WRITERS_ALL)
			writers = WRITERS_ALL;
		else
			writers = WRITERS_GROUP;
	}
	if (list == NULL)
		writers = WRITERS_ALL;
	LocalFree(facts);
	return writers;
}
