/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Gives tokens other users than the only one of wine: the daemon is LocalSystem, and a console is
 * not. The user is noted as the last entry of the token's default access control list, which wine
 * passes on to copies and to child processes, and which other processes can read.
 */
#include "tests/windows/stand_ins/habits.h"

#include <stdlib.h>
#include <string.h>
#include <winternl.h>

/* No entry of wine's has this access mask. */
enum { NAMES_THE_USER = 0x7360, LIST_BYTES = 1024 };

union token_facts {
	TOKEN_DEFAULT_DACL list;
	TOKEN_USER user;
	BYTE bytes[LIST_BYTES];
};

static const SID local_system = {
    SID_REVISION, 1, {SECURITY_NT_AUTHORITY}, {SECURITY_LOCAL_SYSTEM_RID}};

static bool read_token(HANDLE token, TOKEN_INFORMATION_CLASS what, union token_facts *facts)
{
	DWORD size;
	return GetTokenInformation(token, what, facts, sizeof *facts, &size);
}

bool token_set_user(HANDLE token, PSID sid)
{
	union token_facts facts;
	if (!read_token(token, TokenDefaultDacl, &facts))
		return false;
	ACL *list = facts.list.DefaultDacl;
	list->AclSize += sizeof(ACCESS_ALLOWED_ACE) - sizeof(DWORD) + GetLengthSid(sid);
	return AddAccessAllowedAce(list, ACL_REVISION, NAMES_THE_USER, sid) &&
	       SetTokenInformation(token, TokenDefaultDacl, &facts.list, sizeof facts.list);
}

/* False: the token belongs to wine's user, who is the administrator at the console. */
static bool noted_user(HANDLE token, union sid_room *user)
{
	union token_facts facts;
	ACCESS_ALLOWED_ACE *last;
	return read_token(token, TokenDefaultDacl, &facts) && facts.list.DefaultDacl != NULL &&
	       GetAce(facts.list.DefaultDacl, facts.list.DefaultDacl->AceCount - 1u,
	              (void **)&last) &&
	       last->Mask == NAMES_THE_USER && CopySid(sizeof *user, user, &last->SidStart);
}

static bool user_of_process(HANDLE process, union sid_room *user)
{
	HANDLE token;
	if (!OpenProcessToken(process, TOKEN_QUERY, &token))
		return false;
	const bool is_noted = noted_user(token, user);
	CloseHandle(token);
	return is_noted;
}

static bool is_system(HANDLE process)
{
	union sid_room user;
	return user_of_process(process, &user) && EqualSid(&user, (PSID)&local_system);
}

bool token_user(union sid_room *user)
{
	return user_of_process(GetCurrentProcess(), user);
}

bool token_is_system(void)
{
	return is_system(GetCurrentProcess());
}

/* On Windows, what an administrator or LocalSystem creates belongs to the Administrators, which is
 * the default owner in both tokens. Here all files belong to wine's user, who takes that place. */
static BOOL WINAPI query_token(HANDLE token, TOKEN_INFORMATION_CLASS what, void *answer, DWORD size,
                               DWORD *needed)
{
	union sid_room user;
	if ((what != TokenUser && what != TokenOwner) || !noted_user(token, &user))
		return GetTokenInformation(token, what, answer, size, needed);
	if (what == TokenOwner)
		return GetTokenInformation(token, TokenUser, answer, size, needed);
	TOKEN_USER *head = answer;
	*needed = sizeof *head + GetLengthSid(&user);
	if (size < *needed) {
		SetLastError(ERROR_INSUFFICIENT_BUFFER);
		return FALSE;
	}
	head->User = (SID_AND_ATTRIBUTES){.Sid = head + 1};
	return CopySid(size - sizeof *head, head + 1, &user);
}

/* An administrator may only query the token of a service that has a SID of its own. */
static BOOL WINAPI open_token(HANDLE process, DWORD access, HANDLE *token)
{
	if ((access & ~(DWORD)(TOKEN_QUERY | READ_CONTROL)) != 0 && is_system(process) &&
	    !token_is_system()) {
		SetLastError(ERROR_ACCESS_DENIED);
		return FALSE;
	}
	return OpenProcessToken(process, access, token);
}

static bool ends_with(const char *text, const char *end)
{
	return strlen(text) >= strlen(end) && _stricmp(text + strlen(text) - strlen(end), end) == 0;
}

static bool is_service(void)
{
	PROCESS_BASIC_INFORMATION self;
	char name[MAX_PATH];
	DWORD size = sizeof name;
	if (NtQueryInformationProcess(GetCurrentProcess(), ProcessBasicInformation, &self,
	                              sizeof self, NULL) != 0)
		abort();
	HANDLE parent = OpenProcess(PROCESS_QUERY_LIMITED_INFORMATION, FALSE,
	                            (DWORD)self.InheritedFromUniqueProcessId);
	if (parent == NULL)
		return false;
	const bool is_manager =
	    QueryFullProcessImageNameA(parent, 0, name, &size) && ends_with(name, "\\services.exe");
	CloseHandle(parent);
	return is_manager;
}

/* A service without this value runs as LocalSystem, as does one that is not installed yet. */
static bool is_installed_as_system(void)
{
	char account[MAX_PATH];
	DWORD size = sizeof account;
	return RegGetValueA(HKEY_LOCAL_MACHINE, "System\\CurrentControlSet\\Services\\failoverd",
	                    "ObjectName", RRF_RT_REG_SZ, NULL, account, &size) != ERROR_SUCCESS ||
	       ends_with(account, "LocalSystem");
}

/* Most tests start `failoverd run` themselves, to read its output. It stands for the service. */
static bool stands_for_the_service(void)
{
	const char *line = GetCommandLineA();
	const char *rest = line[0] == '"' ? strchr(line + 1, '"') + 1 : line + strcspn(line, " ");
	return (strcmp(rest, " run") == 0 || strncmp(rest, " run ", 5) == 0) &&
	       GetEnvironmentVariableA("IN_A_CONSOLE", NULL, 0) == 0;
}

static bool becomes_system(void)
{
	char program[MAX_PATH] = "";
	union sid_room user;
	GetModuleFileNameA(NULL, program, sizeof program);
	if (user_of_process(GetCurrentProcess(), &user) ||
	    !(ends_with(program, "\\failoverd.exe") || ends_with(program, "\\failoverd-tools.exe")))
		return false;
	return is_service() ? is_installed_as_system() : stands_for_the_service();
}

void tokens_begin(void)
{
	HANDLE token;
	imports_replace("advapi32.dll", "GetTokenInformation", query_token);
	imports_replace("advapi32.dll", "OpenProcessToken", open_token);
	if (!becomes_system())
		return;
	if (!OpenProcessToken(GetCurrentProcess(), TOKEN_QUERY | TOKEN_ADJUST_DEFAULT, &token) ||
	    !token_set_user(token, (PSID)&local_system))
		abort();
	CloseHandle(token);
}

static __typeof__(CreateFileW) *open_file;

/* Wine ignores the access control list of a pipe. Unless the configuration names a group, that of
 * the control pipe admits only administrators. */
static HANDLE WINAPI open_as_allowed(const wchar_t *path, DWORD access, DWORD shares,
                                     SECURITY_ATTRIBUTES *rights, DWORD disposition, DWORD flags,
                                     HANDLE model)
{
	union sid_room administrators;
	DWORD size = sizeof administrators;
	BOOL is_member = TRUE;
	if (wcsncmp(path, L"\\\\.\\pipe\\", 9) == 0 && wcsstr(path, L"control.sock") != NULL &&
	    CreateWellKnownSid(WinBuiltinAdministratorsSid, NULL, &administrators, &size))
		CheckTokenMembership(NULL, &administrators, &is_member);
	if (is_member)
		return open_file(path, access, shares, rights, disposition, flags, model);
	SetLastError(ERROR_ACCESS_DENIED);
	return INVALID_HANDLE_VALUE;
}

void pipe_rights_begin(void)
{
	open_file = imports_replace("kernel32.dll", "CreateFileW", open_as_allowed);
}
