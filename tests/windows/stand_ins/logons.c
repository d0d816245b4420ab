/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Local accounts and their logons, which wine lacks. An account is a file in C:\lab\accounts, and
 * has the right "Log on as a batch job" if C:\lab\batch has a file of the same name. The token of
 * an account lacks the group Administrators. Each logon is appended to C:\lab\logons as "PID NAME",
 * each logon for other servers to C:\lab\outbound, and the account of each built-in probe to
 * C:\lab\probes. A file server refuses a password that has a file in C:\lab\wrong, and appends it
 * to C:\lab\refused.
 */
#include "tests/windows/stand_ins/habits.h"

#include <lm.h>
#include <ntsecapi.h>
#include <sddl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <wchar.h>

enum { NAME_UNITS = 256, LAB_DOMAIN = 7360 };
static const NTSTATUS NO_MEMORY = (NTSTATUS)0xC0000017, CONNECTION_REFUSED = (NTSTATUS)0xC0000041,
		      NO_SUCH_USER = (NTSTATUS)0xC0000064,
		      LOGON_TYPE_NOT_GRANTED = (NTSTATUS)0xC000015B;

struct path {
	wchar_t text[MAX_PATH];
};

static struct path path_of(const wchar_t *directory, const wchar_t *name)
{
	struct path path = {L""};
	_snwprintf(path.text, MAX_PATH - 1, L"C:\\lab\\%ls\\%ls", directory, name);
	return path;
}

static bool is_listed(const wchar_t *directory, const wchar_t *name)
{
	/* The value for a missing file has every bit set, and so that of a directory, too. */
	return (GetFileAttributesW(path_of(directory, name).text) & FILE_ATTRIBUTE_DIRECTORY) == 0;
}

static void list(const wchar_t *directory, const wchar_t *name)
{
	CloseHandle(CreateFileW(path_of(directory, name).text, 0, 0, NULL, OPEN_ALWAYS, 0, NULL));
}

static void record(const char *path, const char *format, ...)
{
	va_list arguments;
	FILE *file = fopen(path, "a");
	if (file == NULL)
		abort();
	va_start(arguments, format);
	vfprintf(file, format, arguments);
	va_end(arguments);
	fclose(file);
}

/* The relative identifier is a hash of the name, so that no process has to store it. */
static union sid_room sid_of(const wchar_t *name)
{
	SID_IDENTIFIER_AUTHORITY authority = {SECURITY_NT_AUTHORITY};
	DWORD parts[] = {SECURITY_NT_NON_UNIQUE, LAB_DOMAIN, 0, 0, 0};
	union sid_room room = {0};
	for (; *name != L'\0'; name++)
		parts[4] = parts[4] * 31 + towlower(*name);
	InitializeSid(&room, &authority, 5);
	for (DWORD i = 0; i < 5; i++)
		*GetSidSubAuthority(&room, i) = parts[i];
	return room;
}

static bool name_of(PSID sid, wchar_t name[MAX_PATH])
{
	WIN32_FIND_DATAW found;
	bool is_found = false;
	HANDLE search = FindFirstFileW(path_of(L"accounts", L"*").text, &found);
	if (search == INVALID_HANDLE_VALUE)
		return false;
	do {
		union sid_room other = sid_of(wcscpy(name, found.cFileName));
		is_found = EqualSid(sid, &other);
	} while (!is_found && FindNextFileW(search, &found));
	FindClose(search);
	return is_found;
}

static BOOL WINAPI look_up_name(const wchar_t *host, const wchar_t *name, PSID sid, DWORD *sid_size,
                                wchar_t *domain, DWORD *domain_size, SID_NAME_USE *use)
{
	const wchar_t *bare = wcschr(name, L'\\') != NULL ? wcschr(name, L'\\') + 1 : name;
	if (!is_listed(L"accounts", bare))
		return LookupAccountNameW(host, name, sid, sid_size, domain, domain_size, use);
	union sid_room found = sid_of(bare);
	*use = SidTypeUser;
	return CopySid(*sid_size, sid, &found) && GetComputerNameW(domain, domain_size);
}

static BOOL WINAPI look_up_sid(const wchar_t *host, PSID sid, wchar_t *name, DWORD *name_size,
                               wchar_t *domain, DWORD *domain_size, SID_NAME_USE *use)
{
	wchar_t found[MAX_PATH];
	if (!name_of(sid, found) || wcslen(found) >= *name_size)
		return LookupAccountSidW(host, sid, name, name_size, domain, domain_size, use);
	*name_size = (DWORD)wcslen(wcscpy(name, found));
	*use = SidTypeUser;
	return GetComputerNameW(domain, domain_size);
}

static DWORD WINAPI add_user(const wchar_t *host, DWORD level, USER_INFO_1 *user, DWORD *bad)
{
	(void)host, (void)level, (void)bad;
	if (is_listed(L"accounts", user->usri1_name))
		return NERR_UserExists;
	list(L"accounts", user->usri1_name);
	return NERR_Success;
}

static NTSTATUS WINAPI add_rights(LSA_HANDLE policy, PSID sid, LSA_UNICODE_STRING *rights,
                                  ULONG count)
{
	wchar_t name[MAX_PATH];
	(void)policy;
	if (!name_of(sid, name))
		return NO_SUCH_USER;
	for (ULONG i = 0; i < count; i++)
		if (wcsncmp(rights[i].Buffer, L"SeBatchLogonRight", rights[i].Length / 2) == 0)
			list(L"batch", name);
	return 0;
}

static bool make_token(const wchar_t *name, PSID sid, HANDLE *token)
{
	union sid_room administrators;
	SID_AND_ATTRIBUTES dropped = {.Sid = &administrators};
	DWORD size = sizeof administrators;
	HANDLE own;
	if (!CreateWellKnownSid(WinBuiltinAdministratorsSid, NULL, &administrators, &size) ||
	    !OpenProcessToken(GetCurrentProcess(), TOKEN_ALL_ACCESS, &own))
		return false;
	const bool is_made = CreateRestrictedToken(own, 0, 1, &dropped, 0, NULL, 0, NULL, token) &&
	                     token_set_user(*token, sid);
	CloseHandle(own);
	record("C:\\lab\\logons", "%lu %ls\n", GetCurrentProcessId(), name);
	return is_made;
}

static NTSTATUS WINAPI connect_to_lsa(LSA_STRING *origin, HANDLE *lsa, LSA_OPERATIONAL_MODE *mode)
{
	(void)origin, (void)mode;
	*lsa = GetCurrentProcess();
	return token_is_system() ? 0 : CONNECTION_REFUSED;
}

static NTSTATUS WINAPI find_package(HANDLE lsa, LSA_STRING *name, ULONG *package)
{
	(void)lsa, (void)name;
	*package = 1;
	return 0;
}

static NTSTATUS WINAPI disconnect_from_lsa(HANDLE lsa)
{
	(void)lsa;
	return 0;
}

/* The arguments are those of LsaLogonUser; only a logon by S4U is understood. */
static NTSTATUS WINAPI log_on_local(HANDLE lsa, LSA_STRING *origin, SECURITY_LOGON_TYPE type,
                                    ULONG package, MSV1_0_S4U_LOGON *request, ULONG size,
                                    void *groups, void *source, void **profile, ULONG *profile_size,
                                    LUID *id, HANDLE *token, void *quotas, NTSTATUS *detail)
{
	wchar_t name[NAME_UNITS] = L"";
	(void)lsa, (void)origin, (void)package, (void)size, (void)groups, (void)source, (void)id;
	(void)quotas;
	*profile = NULL, *profile_size = 0, *detail = 0;
	_snwprintf(name, NAME_UNITS - 1, L"%.*ls", request->UserPrincipalName.Length / 2,
	           request->UserPrincipalName.Buffer);
	if (!is_listed(L"accounts", name))
		return NO_SUCH_USER;
	if (type != Batch || !is_listed(L"batch", name))
		return LOGON_TYPE_NOT_GRANTED;
	union sid_room sid = sid_of(name);
	return make_token(name, &sid, token) ? 0 : NO_MEMORY;
}

static wchar_t outbound_password[NAME_UNITS];
static __typeof__(SetCurrentDirectoryW) *change_directory;

/* A server sees the password only when the share is used. */
static BOOL WINAPI enter_directory(const wchar_t *path)
{
	if (wcsncmp(path, L"\\\\", 2) != 0 || !is_listed(L"wrong", outbound_password))
		return change_directory(path);
	record("C:\\lab\\refused", "%ls\n", outbound_password);
	SetLastError(ERROR_LOGON_FAILURE);
	return FALSE;
}

/* LocalService, NetworkService, and a copy of the caller's token with credentials for servers. */
static BOOL WINAPI log_on(const wchar_t *name, const wchar_t *domain, const wchar_t *password,
                          DWORD type, DWORD provider, HANDLE *token)
{
	union sid_room sid;
	DWORD size = sizeof sid;
	(void)provider;
	if (type == LOGON32_LOGON_NEW_CREDENTIALS) {
		record("C:\\lab\\outbound", "%ls at %ls with %ls\n", name, domain, password);
		_snwprintf(outbound_password, NAME_UNITS - 1, L"%ls", password);
		return OpenProcessToken(GetCurrentProcess(), TOKEN_ALL_ACCESS, token);
	}
	if (type != LOGON32_LOGON_SERVICE || !token_is_system()) {
		SetLastError(ERROR_ACCESS_DENIED);
		return FALSE;
	}
	const bool is_local = _wcsicmp(name, L"LocalService") == 0;
	return CreateWellKnownSid(is_local ? WinLocalServiceSid : WinNetworkServiceSid, NULL, &sid,
	                          &size) &&
	       make_token(name, &sid, token);
}

/* The handles of guard and worker would give a probe all power over them. */
static void record_probe(void)
{
	wchar_t name[MAX_PATH] = L"", domain[MAX_PATH];
	DWORD name_size = MAX_PATH, domain_size = MAX_PATH;
	union sid_room user;
	SID_NAME_USE use;
	if (token_user(&user))
		look_up_sid(NULL, &user, name, &name_size, domain, &domain_size, &use);
	record("C:\\lab\\probes", "%ls %s handles\n", name,
	       getenv("FAILOVERD_KEEPERS") != NULL ? "with" : "without");
}

void logons_begin(void)
{
	if (strstr(GetCommandLineA(), " internal probe ") != NULL)
		record_probe();
	imports_replace("advapi32.dll", "LookupAccountNameW", look_up_name);
	imports_replace("advapi32.dll", "LookupAccountSidW", look_up_sid);
	imports_replace("advapi32.dll", "LsaAddAccountRights", add_rights);
	imports_replace("advapi32.dll", "LogonUserW", log_on);
	change_directory = imports_replace("kernel32.dll", "SetCurrentDirectoryW", enter_directory);
	imports_replace("netapi32.dll", "NetUserAdd", add_user);
	imports_replace("secur32.dll", "LsaRegisterLogonProcess", connect_to_lsa);
	imports_replace("secur32.dll", "LsaLookupAuthenticationPackage", find_package);
	imports_replace("secur32.dll", "LsaLogonUser", log_on_local);
	imports_replace("secur32.dll", "LsaDeregisterLogonProcess", disconnect_from_lsa);
}
