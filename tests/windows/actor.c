/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A program for tests to start, which does as its first word says. Windows gives it its words as
 * one line, and takes that apart.
 */
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <wchar.h>
#include <windows.h>

#include <sddl.h>
#include <tlhelp32.h>
#include <winternl.h>

enum { PATIENCE_MS = 60000, SLOW_MS = 300, BEAT_MS = 2, BEAT_BYTES = 96, EPOCH_BYTES = 24 };
static const uint64_t TICKS_A_SECOND = 10000000; /* of 100 ns, since 1601 */

/* Prints each of the others as numbers, for a console would change them. */
static int print_words(int count, wchar_t **words)
{
	for (int i = 2; i < count; i++) {
		for (const wchar_t *at = words[i]; *at != L'\0'; at++)
			(void)printf("%x ", (unsigned)*at);
		(void)printf("\n");
	}
	return 0;
}

static int say(int count, wchar_t **words)
{
	return count == 3 && printf("%ls\n", words[2]) > 0 ? 0 : 1;
}

static int sleep_on(int count, wchar_t **words)
{
	(void)count;
	(void)words;
	(void)printf("asleep\n");
	(void)fflush(stdout);
	Sleep(PATIENCE_MS);
	return 3;
}

/* Leaves a child behind that sleeps. */
static int leave_child(int count, wchar_t **words)
{
	wchar_t program[MAX_PATH], line[] = L"actor sleep";
	STARTUPINFOW startup = {.cb = sizeof startup};
	PROCESS_INFORMATION made;
	(void)count;
	(void)words;
	(void)GetModuleFileNameW(NULL, program, MAX_PATH);
	return CreateProcessW(program, line, NULL, NULL, TRUE, 0, NULL, NULL, &startup, &made) ? 0
	                                                                                       : 1;
}

static int echo(int count, wchar_t **words)
{
	int byte;
	(void)count;
	(void)words;
	while ((byte = getchar()) != EOF)
		(void)putchar(byte);
	return 7;
}

static bool is_in(const char *group)
{
	PSID sid = NULL;
	BOOL is_member = FALSE;
	return ConvertStringSidToSidA(group, &sid) && CheckTokenMembership(NULL, sid, &is_member) &&
	       is_member;
}

static bool may_impersonate(void)
{
	TOKEN_PRIVILEGES wanted = {1, {{.Attributes = SE_PRIVILEGE_ENABLED}}};
	HANDLE token = NULL;
	return !OpenProcessToken(GetCurrentProcess(), TOKEN_ADJUST_PRIVILEGES, &token) ||
	       !LookupPrivilegeValueA(NULL, "SeImpersonatePrivilege", &wanted.Privileges[0].Luid) ||
	       !AdjustTokenPrivileges(token, FALSE, &wanted, 0, NULL, NULL) ||
	       GetLastError() != ERROR_NOT_ALL_ASSIGNED;
}

/* The name of this process's user, as the stand-ins of the lab report it. */
static bool find_user(wchar_t name[MAX_PATH])
{
	union {
		TOKEN_USER user;
		BYTE bytes[sizeof(TOKEN_USER) + SECURITY_MAX_SID_SIZE];
	} found;
	wchar_t domain[MAX_PATH];
	DWORD size, name_size = MAX_PATH, domain_size = MAX_PATH;
	SID_NAME_USE use;
	HANDLE token = NULL;
	return OpenProcessToken(GetCurrentProcess(), TOKEN_QUERY, &token) &&
	       GetTokenInformation(token, TokenUser, &found, sizeof found, &size) &&
	       LookupAccountSidW(NULL, found.user.User.Sid, name, &name_size, domain, &domain_size,
	                         &use);
}

/* who FILE [sleep]: appends the name of its account, and what it has of the daemon's rights. */
static int record_account(int count, wchar_t **words)
{
	wchar_t name[MAX_PATH];
	if (count < 3 || LoadLibraryA("iphlpapi.dll") == NULL || !find_user(name))
		return 2;
	FILE *file = _wfopen(words[2], L"a");
	if (file == NULL)
		return 2;
	(void)fprintf(file, "%ls%s%s%s\n", name, is_in("BA") ? " administrator" : "",
	              may_impersonate() ? " impersonates" : "",
	              GetEnvironmentVariableA("OF_THE_DAEMON", NULL, 0) > 0 ? " inherits" : "");
	(void)fclose(file);
	return count > 3 && wcscmp(words[3], L"sleep") == 0 ? sleep_on(count, words) : 0;
}

/* unelevated PROGRAM WORD: runs it as a console does that was not opened as an administrator. */
static int run_unelevated(int count, wchar_t **words)
{
	wchar_t line[2 * MAX_PATH] = L"";
	SID_AND_ATTRIBUTES administrators = {0};
	STARTUPINFOW startup = {.cb = sizeof startup};
	PROCESS_INFORMATION made;
	HANDLE own = NULL, token = NULL;
	DWORD status = 2;
	if (count == 4 && _snwprintf(line, 2 * MAX_PATH - 1, L"program %ls", words[3]) > 0 &&
	    ConvertStringSidToSidA("BA", &administrators.Sid) &&
	    OpenProcessToken(GetCurrentProcess(), TOKEN_ALL_ACCESS, &own) &&
	    CreateRestrictedToken(own, DISABLE_MAX_PRIVILEGE, 1, &administrators, 0, NULL, 0, NULL,
	                          &token) &&
	    CreateProcessAsUserW(token, words[2], line, NULL, NULL, TRUE, 0, NULL, NULL, &startup,
	                         &made) &&
	    WaitForSingleObject(made.hProcess, PATIENCE_MS) == WAIT_OBJECT_0)
		(void)GetExitCodeProcess(made.hProcess, &status);
	return (int)status;
}

/* privileges: prints the number of each that it has. */
static int print_privileges(int count, wchar_t **words)
{
	union {
		TOKEN_PRIVILEGES list;
		BYTE bytes[1024];
	} held;
	HANDLE token = NULL;
	DWORD size;
	(void)count, (void)words;
	if (!OpenProcessToken(GetCurrentProcess(), TOKEN_QUERY, &token) ||
	    !GetTokenInformation(token, TokenPrivileges, &held, sizeof held, &size))
		return 2;
	const LUID_AND_ATTRIBUTES *each = held.list.Privileges;
	(void)printf("privileges:");
	for (DWORD i = 0; i < held.list.PrivilegeCount; i++)
		(void)printf(" %lu", each[i].Luid.LowPart);
	(void)printf("\n");
	return 0;
}

static void print_command_line(HANDLE process)
{
	PROCESS_BASIC_INFORMATION facts;
	RTL_USER_PROCESS_PARAMETERS given;
	PEB block;
	wchar_t line[4096] = L"";
	if (NtQueryInformationProcess(process, ProcessBasicInformation, &facts, sizeof facts,
	                              NULL) == 0 &&
	    ReadProcessMemory(process, facts.PebBaseAddress, &block, sizeof block, NULL) &&
	    ReadProcessMemory(process, block.ProcessParameters, &given, sizeof given, NULL) &&
	    given.CommandLine.Length < sizeof line &&
	    ReadProcessMemory(process, given.CommandLine.Buffer, line, given.CommandLine.Length,
	                      NULL))
		(void)printf("%ls\n", line);
}

/* list: prints the command lines as the Task Manager finds them, which no program of wine does. */
static int list_processes(int count, wchar_t **words)
{
	PROCESSENTRY32W entry = {.dwSize = sizeof entry};
	HANDLE all = CreateToolhelp32Snapshot(TH32CS_SNAPPROCESS, 0);
	(void)count, (void)words;
	for (BOOL has = Process32FirstW(all, &entry); has; has = Process32NextW(all, &entry))
		print_command_line(OpenProcess(PROCESS_QUERY_INFORMATION | PROCESS_VM_READ, FALSE,
		                               entry.th32ProcessID));
	return 0;
}

/* --- a service */

struct service {
	HANDLE stop;
	SERVICE_STATUS_HANDLE handle;
	bool is_stuck;           /* it never gets ready */
	bool is_slow;            /* it says nothing of a stop until that is done */
	bool is_shared;          /* it reports so, and its process outlasts it */
	bool fails;              /* asked to stop, it waits for an event and ends with an error */
	HANDLE beats;            /* the file of a beacon; NULL: it is none */
	uint64_t ahead;          /* of a beacon: the ticks by which the wall clock is ahead */
	const wchar_t *hang;     /* a beacon takes this file away and hangs; NULL: never */
	char epoch[EPOCH_BYTES]; /* of a beacon, after a blank; "": it knows none */
};

static struct service service;

/* With a state added, this control code makes the service report that state and stay in it. */
enum { CONTROL_REPORT = 128 };

static void report(DWORD state)
{
	SERVICE_STATUS status = {.dwServiceType = service.is_shared ? SERVICE_WIN32_SHARE_PROCESS
	                                                            : SERVICE_WIN32_OWN_PROCESS,
	                         .dwCurrentState = state,
	                         .dwControlsAccepted =
	                             state == SERVICE_RUNNING || state == SERVICE_PAUSED
	                                 ? SERVICE_ACCEPT_STOP | SERVICE_ACCEPT_PAUSE_CONTINUE
	                                 : 0};
	if (service.fails && state == SERVICE_STOPPED)
		status.dwWin32ExitCode = ERROR_EXCEPTION_IN_SERVICE;
	(void)SetServiceStatus(service.handle, &status);
}

static DWORD WINAPI on_control(DWORD control, DWORD type, void *data, void *context)
{
	(void)type;
	(void)data;
	(void)context;
	if (control == SERVICE_CONTROL_STOP)
		(void)SetEvent(service.stop);
	else if (control == SERVICE_CONTROL_PAUSE)
		report(SERVICE_PAUSED);
	else if (control == SERVICE_CONTROL_CONTINUE)
		report(SERVICE_RUNNING);
	else if (control > CONTROL_REPORT)
		report(control - CONTROL_REPORT);
	return NO_ERROR;
}

/* control SERVICE NUMBER: sends a control code, which the sc.exe of wine cannot. */
static int send_control(int count, wchar_t **words)
{
	SERVICE_STATUS status;
	return count != 4 ||
	       !ControlService(OpenServiceW(OpenSCManagerW(NULL, NULL, SC_MANAGER_CONNECT),
	                                    words[2],
	                                    SERVICE_PAUSE_CONTINUE | SERVICE_USER_DEFINED_CONTROL),
	                       wcstoul(words[3], NULL, 10), &status);
}

/* force SERVICE: enables a service and starts it, as an installer may. The daemon can disable it
 * again in between. */
static int force_start(int count, wchar_t **words)
{
	const DWORD same = SERVICE_NO_CHANGE;
	SC_HANDLE forced = OpenServiceW(OpenSCManagerW(NULL, NULL, SC_MANAGER_CONNECT),
	                                words[count - 1], SERVICE_CHANGE_CONFIG | SERVICE_START);
	while (ChangeServiceConfigW(forced, same, SERVICE_DEMAND_START, same, NULL, NULL, NULL,
	                            NULL, NULL, NULL, NULL)) {
		if (StartServiceW(forced, 0, NULL))
			return 0;
		if (GetLastError() != ERROR_SERVICE_DISABLED)
			break;
	}
	return 1;
}

/* Appends "SECONDS PROCESS [EPOCH]", as tests/lab/tools/beacon.c does on Linux, by the lease clock
 * of the test machine. A program for Windows cannot read that clock, so it subtracts `ahead` from
 * the wall clock. */
static bool beat(void)
{
	char line[BEAT_BYTES];
	FILETIME time;
	DWORD written;
	GetSystemTimePreciseAsFileTime(&time);
	const uint64_t ticks =
	    ((uint64_t)time.dwHighDateTime << 32 | time.dwLowDateTime) - service.ahead;
	const int length = snprintf(
	    line, sizeof line, "%llu.%07llu %lu%s\n", (unsigned long long)(ticks / TICKS_A_SECOND),
	    (unsigned long long)(ticks % TICKS_A_SECOND), GetCurrentProcessId(), service.epoch);
	return WriteFile(service.beats, line, (DWORD)length, &written, NULL);
}

static void record_parameters(DWORD count, LPWSTR *words)
{
	FILE *file = count > 1 ? fopen("C:\\parameters", "w") : NULL;
	if (file == NULL)
		return;
	for (DWORD i = 1; i < count; i++)
		(void)fprintf(file, "[%ls]", words[i]);
	(void)fclose(file);
}

static void WINAPI serve(DWORD count, LPWSTR *words)
{
	record_parameters(count, words);
	service.stop = CreateEventW(NULL, TRUE, FALSE, NULL);
	service.handle = RegisterServiceCtrlHandlerExW(L"", on_control, NULL);
	report(service.is_stuck ? SERVICE_START_PENDING : SERVICE_RUNNING);
	while (service.beats != NULL && beat() &&
	       (service.hang == NULL || !DeleteFileW(service.hang)) &&
	       WaitForSingleObject(service.stop, BEAT_MS) == WAIT_TIMEOUT)
		;
	(void)WaitForSingleObject(service.stop, INFINITE);
	if (service.is_slow)
		Sleep(SLOW_MS);
	if (service.fails) {
		report(SERVICE_STOP_PENDING);
		(void)WaitForSingleObject(
		    OpenEventW(SYNCHRONIZE, FALSE, L"Global\\failoverd-test-fails"), INFINITE);
	}
	report(SERVICE_STOPPED);
}

/* Others may wait for this process, and nothing else. */
static bool protect(void)
{
	PSECURITY_DESCRIPTOR rights = NULL;
	return ConvertStringSecurityDescriptorToSecurityDescriptorW(
		   L"D:(A;;0x100000;;;WD)", SDDL_REVISION_1, &rights, NULL) &&
	       SetKernelObjectSecurity(GetCurrentProcess(), DACL_SECURITY_INFORMATION, rights);
}

static int run_service(int count, wchar_t **words)
{
	wchar_t name[] = L"";
	const SERVICE_TABLE_ENTRYW table[] = {{name, serve}, {NULL, NULL}};
	service.is_stuck = count > 2 && wcscmp(words[2], L"stuck") == 0;
	service.fails = count > 2 && wcscmp(words[2], L"fails") == 0;
	service.is_slow = count > 2 && wcscmp(words[2], L"slow") == 0;
	if (count > 2 && wcscmp(words[2], L"protected") == 0 && !protect())
		return 1;
	service.is_shared = count > 2 && wcscmp(words[2], L"shared") == 0;
	if (!StartServiceCtrlDispatcherW(table))
		return 1;
	if (service.is_shared)
		Sleep(PATIENCE_MS);
	return 0;
}

/* beacon FILE TICKS [HANG]: a service that records when it runs. */
static int run_beacon(int count, wchar_t **words)
{
	if (count < 4)
		return 2;
	service.hang = words[4];
	service.ahead = wcstoull(words[3], NULL, 10);
	service.beats = CreateFileW(words[2], FILE_APPEND_DATA, FILE_SHARE_READ | FILE_SHARE_WRITE,
	                            NULL, OPEN_ALWAYS, 0, NULL);
	return service.beats == INVALID_HANDLE_VALUE ? 1 : run_service(count, words);
}

/* member FILE TICKS RECORD: a beacon that takes its epoch from the daemon's record of it. */
static int run_member(int count, wchar_t **words)
{
	char line[BEAT_BYTES];
	FILE *record = count == 5 ? _wfopen(words[4], L"r") : NULL;
	if (record == NULL)
		return 2;
	while (service.epoch[0] == '\0' && fgets(line, sizeof line, record) != NULL)
		if (strncmp(line, "epoch ", 6) == 0)
			(void)snprintf(service.epoch, EPOCH_BYTES, " %.*s",
			               (int)strcspn(line + 6, "\n"), line + 6);
	(void)fclose(record);
	words[4] = NULL;
	return run_beacon(4, words);
}

struct reading {
	const wchar_t *path;
	DWORD sharing, hold_ms;
};

static HANDLE open_to_read(const struct reading *reading)
{
	return CreateFileW(reading->path, GENERIC_READ, reading->sharing, NULL, OPEN_EXISTING, 0,
	                   NULL);
}

static DWORD WINAPI read_again_and_again(void *context)
{
	const struct reading *reading = context;
	for (;;) {
		HANDLE file = open_to_read(reading);
		if (file != INVALID_HANDLE_VALUE) {
			Sleep(reading->hold_ms);
			CloseHandle(file);
		}
		Sleep(reading->hold_ms / 2);
	}
	return 0;
}

/* hold SHARING MS FILE...: reads files until its input ends, as a backup or a virus scanner does.
 * It keeps each open for MS at a time, or with 0 all the time. It skips a file that is in use. */
static int hold_open(int count, wchar_t **words)
{
	static struct reading readings[64];
	if (count < 5 || count - 4 > (int)(sizeof readings / sizeof *readings))
		return 2;
	for (int i = 4; i < count; i++) {
		struct reading *reading = &readings[i - 4];
		*reading = (struct reading){words[i], wcstoul(words[2], NULL, 10),
		                            wcstoul(words[3], NULL, 10)};
		if (reading->hold_ms > 0
		        ? CreateThread(NULL, 0, read_again_and_again, reading, 0, NULL) == NULL
		        : open_to_read(reading) == INVALID_HANDLE_VALUE &&
		              GetLastError() != ERROR_SHARING_VIOLATION &&
		              GetLastError() != ERROR_FILE_NOT_FOUND)
			return 1;
	}
	(void)printf("open\n");
	(void)fflush(stdout);
	(void)getchar();
	return 0;
}

/* Not CommandLineToArgvW: the time to load shell32.dll would count as part of each takeover. */
int wmain(int count, wchar_t **words);
int wmain(int count, wchar_t **words)
{
	static const struct {
		const wchar_t *word;
		int (*act)(int count, wchar_t **words);
	} acts[] = {
	    {L"say", say},
	    {L"words", print_words},
	    {L"sleep", sleep_on},
	    {L"leave", leave_child},
	    {L"echo", echo},
	    {L"service", run_service},
	    {L"beacon", run_beacon},
	    {L"member", run_member},
	    {L"who", record_account},
	    {L"hold", hold_open},
	    {L"control", send_control},
	    {L"unelevated", run_unelevated},
	    {L"privileges", print_privileges},
	    {L"list", list_processes},
	    {L"force", force_start},
	};
	for (size_t i = 0; count > 1 && i < sizeof acts / sizeof *acts; i++)
		if (wcscmp(words[1], acts[i].word) == 0)
			return acts[i].act(count, words);
	return 2;
}
