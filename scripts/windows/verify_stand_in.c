/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the roles of `verify.ps1 -Lab` run, and the calls that PowerShell lacks.
 *
 *   service             a service that does nothing; the control 200 keeps it busy for a while
 *   try REPORT PATH...  reports its account, the error of opening each path, and a Ctrl+C
 *   take REPORT PORT    reports the errors of taking a UDP port, and names like the daemon's
 *   freeze PID          suspends this process, and its children that run failoverd.exe
 *   end PID             suspends the same processes, and then kills them
 *   runs PID            exits with 0 if this process runs
 *   hold MARK PATH...   opens the files as a backup does, creates MARK, and ends when MARK is gone
 *   stall MARK WORD...  runs the command; when MARK appears, blocks its output and removes MARK
 *   allow|deny ACCOUNT  gives or takes the right "Log on as a batch job"
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <winsock2.h>
#include <windows.h>
#include <winternl.h>

#include <ntsecapi.h>
#include <tlhelp32.h>

enum { NAME_BYTES = 257, RECHECK_MS = 50, LINE_BYTES = 4096, CONTROL_BUSY = 200, BUSY_MS = 15000 };

static HANDLE stop; /* the handler of Ctrl+C gets no context */

static void WINAPI on_control(DWORD control)
{
	if (control == SERVICE_CONTROL_STOP)
		(void)SetEvent(stop);
	if (control == CONTROL_BUSY)
		Sleep(BUSY_MS);
}

static BOOL WINAPI on_interrupt(DWORD event)
{
	return (event == CTRL_C_EVENT || event == CTRL_BREAK_EVENT) && SetEvent(stop);
}

static void WINAPI serve(DWORD count, char **words)
{
	SERVICE_STATUS_HANDLE handle = RegisterServiceCtrlHandlerA(words[0], on_control);
	SERVICE_STATUS status = {.dwServiceType = SERVICE_WIN32_OWN_PROCESS,
	                         .dwCurrentState = SERVICE_RUNNING,
	                         .dwControlsAccepted = SERVICE_ACCEPT_STOP};
	(void)count;
	(void)SetServiceStatus(handle, &status);
	(void)WaitForSingleObject(stop, INFINITE);
	status.dwCurrentState = SERVICE_STOPPED;
	(void)SetServiceStatus(handle, &status);
}

static int try_paths(const char *path, char **paths)
{
	char account[NAME_BYTES];
	DWORD size = sizeof account;
	if (!SetConsoleCtrlHandler(on_interrupt, TRUE) || !GetUserNameA(account, &size))
		return 1;
	FILE *report = fopen(path, "w");
	if (report == NULL)
		return 1;
	(void)fprintf(report, "%s\n", account);
	for (; *paths != NULL; paths++) {
		HANDLE file = CreateFileA(*paths, GENERIC_READ, FILE_SHARE_READ | FILE_SHARE_WRITE,
		                          NULL, OPEN_EXISTING, 0, NULL);
		(void)fprintf(report, "%lu\n", file == INVALID_HANDLE_VALUE ? GetLastError() : 0);
		if (file != INVALID_HANDLE_VALUE)
			CloseHandle(file);
	}
	(void)fflush(report);
	(void)WaitForSingleObject(stop, INFINITE);
	(void)fputs("interrupted\n", report);
	return fclose(report) == 0 ? 0 : 1;
}

/* No daemon of the lab has this address, so only a filter can refuse the bind. */
static int take_port(const char *port)
{
	const struct sockaddr_in at = {.sin_family = AF_INET,
	                               .sin_port = htons((u_short)strtoul(port, NULL, 10)),
	                               .sin_addr.S_un.S_un_b = {127, 0, 0, 9}};
	(void)WSAStartup(MAKEWORD(2, 2), &(WSADATA){0});
	return bind(socket(AF_INET, SOCK_DGRAM, 0), (const struct sockaddr *)&at, sizeof at) == 0
	           ? 0
	           : WSAGetLastError();
}

static DWORD take_pipe(void)
{
	return CreateNamedPipeA("\\\\.\\pipe\\ProtectedPrefix\\Administrators\\failoverd-verify",
	                        PIPE_ACCESS_DUPLEX, PIPE_TYPE_BYTE, 1, 0, 0, 0,
	                        NULL) != INVALID_HANDLE_VALUE
	           ? NO_ERROR
	           : GetLastError();
}

NTSYSAPI NTSTATUS NTAPI NtCreateJobObject(HANDLE *job, ACCESS_MASK access, OBJECT_ATTRIBUTES *name);

static DWORD take_job(void)
{
	wchar_t path[] = L"\\failoverd-verify";
	UNICODE_STRING name = {sizeof path - sizeof *path, sizeof path, path};
	OBJECT_ATTRIBUTES attributes = {.Length = sizeof attributes, .ObjectName = &name};
	HANDLE job;
	return LsaNtStatusToWinError(NtCreateJobObject(&job, JOB_OBJECT_QUERY, &attributes));
}

static int take_names(const char *path, const char *port)
{
	FILE *report = fopen(path, "w");
	if (report == NULL)
		return 1;
	(void)fprintf(report, "%d %lu %lu\n", take_port(port), take_pipe(), take_job());
	return fclose(report) == 0 && WaitForSingleObject(stop, INFINITE) == WAIT_OBJECT_0 ? 0 : 1;
}

/* A guard, its worker and its deputy replace each other unless all are suspended first. */
static int freeze(DWORD pid, BOOL kills)
{
	enum { FAMILY_MAX = 64 };
	HANDLE family[FAMILY_MAX];
	unsigned count = 0;
	PROCESSENTRY32W entry = {.dwSize = sizeof entry};
	typedef LONG(NTAPI * suspend_process)(HANDLE);
	const suspend_process suspend = (suspend_process)(void (*)(void))GetProcAddress(
	    GetModuleHandleA("ntdll.dll"), "NtSuspendProcess");
	TOKEN_PRIVILEGES wanted = {1, {{.Attributes = SE_PRIVILEGE_ENABLED}}};
	HANDLE token = NULL;
	/* Administrators have it, and need it for the processes of a service. */
	if (OpenProcessToken(GetCurrentProcess(), TOKEN_ADJUST_PRIVILEGES, &token) &&
	    LookupPrivilegeValueA(NULL, "SeDebugPrivilege", &wanted.Privileges[0].Luid))
		(void)AdjustTokenPrivileges(token, FALSE, &wanted, 0, NULL, NULL);
	HANDLE all = CreateToolhelp32Snapshot(TH32CS_SNAPPROCESS, 0);
	for (BOOL has = Process32FirstW(all, &entry); has && count < FAMILY_MAX;
	     has = Process32NextW(all, &entry)) {
		if ((entry.th32ProcessID != pid && entry.th32ParentProcessID != pid) ||
		    _wcsicmp(entry.szExeFile, L"failoverd.exe") != 0)
			continue;
		family[count] = OpenProcess(PROCESS_SUSPEND_RESUME | PROCESS_TERMINATE, FALSE,
		                            entry.th32ProcessID);
		count += suspend != NULL && family[count] != NULL && suspend(family[count]) == 0;
	}
	for (unsigned i = 0; kills && i < count; i++)
		(void)TerminateProcess(family[i], 1);
	return count == 0;
}

static int runs(const char *pid)
{
	HANDLE process = OpenProcess(SYNCHRONIZE, FALSE, strtoul(pid, NULL, 10));
	return process != NULL && WaitForSingleObject(process, 0) == WAIT_TIMEOUT ? 0 : 1;
}

static BOOL exists(const char *path)
{
	return GetFileAttributesA(path) != INVALID_FILE_ATTRIBUTES;
}

/* A backup leaves out what it cannot open. */
static int hold(const char *mark, char **paths)
{
	const DWORD shares = FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE;
	unsigned count = 0;
	for (; *paths != NULL; paths++)
		count += CreateFileA(*paths, GENERIC_READ, shares, NULL, OPEN_EXISTING, 0, NULL) !=
		         INVALID_HANDLE_VALUE;
	FILE *file = count > 0 ? fopen(mark, "w") : NULL;
	if (file == NULL || fclose(file) != 0)
		return 1;
	while (exists(mark))
		Sleep(RECHECK_MS);
	return 0;
}

/* This write never ends, and every later write to the pipe waits behind it. */
static DWORD WINAPI fill_pipe(void *pipe)
{
	static const char blanks[256 * 1024];
	DWORD written;
	return !WriteFile(pipe, blanks, sizeof blanks, &written, NULL);
}

static DWORD waiting_in(HANDLE pipe)
{
	DWORD count = 0;
	return PeekNamedPipe(pipe, NULL, 0, NULL, &count, NULL) ? count : 0;
}

static void copy_output(HANDLE pipe)
{
	char bytes[LINE_BYTES];
	DWORD length;
	while (waiting_in(pipe) > 0 && ReadFile(pipe, bytes, sizeof bytes, &length, NULL))
		(void)fwrite(bytes, 1, length, stdout);
	(void)fflush(stdout);
}

static int stall(const char *mark, char **words)
{
	SECURITY_ATTRIBUTES inherited = {.nLength = sizeof inherited, .bInheritHandle = TRUE};
	STARTUPINFOA startup = {.cb = sizeof startup, .dwFlags = STARTF_USESTDHANDLES};
	PROCESS_INFORMATION made;
	char line[LINE_BYTES] = "";
	HANDLE pipe;
	for (; *words != NULL; words++)
		(void)snprintf(line + strlen(line), sizeof line - strlen(line), "\"%s\" ", *words);
	if (!CreatePipe(&pipe, &startup.hStdError, &inherited, 0))
		return 1;
	startup.hStdOutput = startup.hStdError;
	if (!CreateProcessA(NULL, line, NULL, NULL, TRUE, 0, NULL, NULL, &startup, &made))
		return 1;
	while (!exists(mark) && WaitForSingleObject(made.hProcess, RECHECK_MS) == WAIT_TIMEOUT)
		copy_output(pipe);
	if (CreateThread(NULL, 0, fill_pipe, startup.hStdError, 0, NULL) == NULL)
		return 1;
	while (waiting_in(pipe) < LINE_BYTES)
		Sleep(RECHECK_MS);
	(void)DeleteFileA(mark);
	return WaitForSingleObject(made.hProcess, INFINITE) == WAIT_OBJECT_0 ? 0 : 1;
}

static int set_batch_right(const char *account, BOOL is_allowed)
{
	wchar_t name[] = L"SeBatchLogonRight";
	LSA_UNICODE_STRING right = {sizeof name - sizeof *name, sizeof name, name};
	LSA_OBJECT_ATTRIBUTES none = {0};
	LSA_HANDLE policy = NULL;
	BYTE sid[SECURITY_MAX_SID_SIZE];
	char domain[NAME_BYTES];
	DWORD sid_size = sizeof sid, domain_size = sizeof domain;
	SID_NAME_USE use;
	if (!LookupAccountNameA(NULL, account, sid, &sid_size, domain, &domain_size, &use) ||
	    LsaOpenPolicy(NULL, &none, POLICY_CREATE_ACCOUNT | POLICY_LOOKUP_NAMES, &policy) != 0)
		return 1;
	return (is_allowed ? LsaAddAccountRights(policy, sid, &right, 1)
	                   : LsaRemoveAccountRights(policy, sid, FALSE, &right, 1)) != 0;
}

int main(int count, char **words)
{
	char name[] = "";
	const SERVICE_TABLE_ENTRYA table[] = {{name, serve}, {NULL, NULL}};
	stop = CreateEventA(NULL, TRUE, FALSE, NULL);
	if (count == 2 && strcmp(words[1], "service") == 0)
		return StartServiceCtrlDispatcherA(table) ? 0 : 1;
	if (count > 2 && strcmp(words[1], "try") == 0)
		return try_paths(words[2], words + 3);
	if (count == 4 && strcmp(words[1], "take") == 0)
		return take_names(words[2], words[3]);
	if (count == 3 && (strcmp(words[1], "freeze") == 0 || strcmp(words[1], "end") == 0))
		return freeze(strtoul(words[2], NULL, 10), words[1][0] == 'e');
	if (count == 3 && strcmp(words[1], "runs") == 0)
		return runs(words[2]);
	if (count > 3 && strcmp(words[1], "hold") == 0)
		return hold(words[2], words + 3);
	if (count > 3 && strcmp(words[1], "stall") == 0)
		return stall(words[2], words + 3);
	if (count == 3 && (strcmp(words[1], "allow") == 0 || strcmp(words[1], "deny") == 0))
		return set_batch_right(words[2], words[1][0] == 'a');
	return 2;
}
