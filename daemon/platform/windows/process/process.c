/* SPDX-License-Identifier: Apache-2.0 */
/*
 * This process on Windows: standard streams, lock files, locked memory, priority, and pages.
 */
#include <winsock2.h>
#include <windows.h>
#include <fcntl.h>
#include <io.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>
#include <wchar.h>

#include "daemon/platform/process.h"
#include "daemon/platform/process_list.h"
#include "daemon/platform/windows/file_names.h"
#include "daemon/platform/windows/host_log.h"
#include "daemon/platform/windows/process/spawn.h"
#include "daemon/platform/windows/process/users.h"
#include "daemon/platform/windows/service/service_main.h"
#include "daemon/platform/windows/system.h"

enum {
	TRIES = 20, /* a process that only tests the lock holds it briefly */
	PAUSE_MS = 5,
	NUMBER_BYTES = 24,
};

/* Reconnects a standard stream that the C library disabled because it had no handle. The older
 * library, msvcrt, has no function for that.
 * See tests/real/assumptions/wine-freopen-without-standard-handle.sh. */
static void revive(FILE *stream, int fd)
{
	if (_fileno(stream) == fd)
		return;
#ifdef _UCRT
	if (freopen("NUL", "r+", stream) != NULL)
		(void)_dup2(fd, _fileno(stream));
#else
	stream->_file = fd;
#endif
}

/* libuv prints the cause of a fatal error, and then terminates the process with a breakpoint. The C
 * library buffers standard error unless it is a console, so without this flush the cause would be
 * lost. */
static LONG CALLBACK flush_last_words(EXCEPTION_POINTERS *exception)
{
	if (exception->ExceptionRecord->ExceptionCode == EXCEPTION_BREAKPOINT)
		(void)fflush(stderr);
	return EXCEPTION_CONTINUE_SEARCH;
}

/* A service has no standard streams, or on some systems streams that lead nowhere. Its standard
 * error is sent to the log file. */
enum code platform_open_standard(struct error *error)
{
	static const DWORD all[] = {STD_INPUT_HANDLE, STD_OUTPUT_HANDLE, STD_ERROR_HANDLE};
	FILE *const streams[] = {stdin, stdout, stderr};
	(void)AddVectoredExceptionHandler(0, flush_last_words);
	/* A crash must end the process with an error code. A crash dialog would block a script. */
	platform_no_core_dumps();
	for (int fd = 0; fd < (int)(sizeof all / sizeof *all); fd++) {
		const HANDLE handle = GetStdHandle(all[fd]);
		const bool is_open = handle != NULL && handle != INVALID_HANDLE_VALUE;
		const bool is_for_log = all[fd] == STD_ERROR_HANDLE;
		if (is_open && !(is_for_log && manager_is_parent()))
			continue;
		int made = is_for_log ? log_file_open() : -1;
		if (made < 0)
			made = _open("NUL", _O_RDWR | _O_BINARY);
		if (made < 0 || (made != fd && _dup2(made, fd) != 0))
			return error_set(error, CODE_SYSTEM,
			                 "standard stream %d is closed, and the NUL device cannot "
			                 "be opened in its place",
			                 fd);
		if (made != fd)
			(void)_close(made);
		revive(streams[fd], fd);
	}
	return CODE_OK;
}

/* A C library function that no header declares. It returns the arguments that wmain would get. */
int __wgetmainargs(int *count, wchar_t ***words, wchar_t ***environment, int expands, int *startup);

static char *copy_word(const wchar_t *word)
{
	const size_t size = 3 * wcslen(word) + 1;
	char *copy = malloc(size);
	if (copy != NULL)
		(void)text_from_wide(word, copy, size);
	return copy;
}

/* Converts the wide command line to UTF-8. The arguments of main are in the host's code page, which
 * replaces most characters by similar ones; they are used only if memory is short. */
char **platform_words(int *count, char **given)
{
	wchar_t **wide = NULL, **environment = NULL;
	int found = 0, startup = 0, copied = 0;
	if (__wgetmainargs(&found, &wide, &environment, 0, &startup) != 0)
		return given;
	char **words = calloc((size_t)found + 1, sizeof *words);
	while (words != NULL && copied < found && (words[copied] = copy_word(wide[copied])) != NULL)
		copied++;
	if (words == NULL || copied < found)
		return given;
	*count = found;
	return words;
}

/* Windows reads a command line from the memory of its process, where GetCommandLineW points. */
void process_list_hide(const char *argument)
{
	wchar_t wide[TEXT_PATH_UNITS];
	const size_t length = strlen(argument);
	if (length > 0 && text_to_wide(argument, wide, TEXT_PATH_UNITS))
		for (wchar_t *at = GetCommandLineW(); (at = wcsstr(at, wide)) != NULL;)
			at = wmemset(at, L'*', wcslen(wide)) + wcslen(wide);
	memset((char *)(uintptr_t)argument, '*', length);
}

/* Windows Error Reporting writes a dump of a crashed process to a file, unless the process handles
 * errors itself. */
void platform_no_core_dumps(void)
{
	(void)SetErrorMode(SEM_FAILCRITICALERRORS | SEM_NOGPFAULTERRORBOX);
}

/* Does nothing: on Windows a child inherits no memory. */
void platform_keep_from_children(void *bytes, size_t size)
{
	(void)bytes;
	(void)size;
}

/* On Windows a write to a closed pipe merely fails. */
bool platform_outlive_readers(bool outlive)
{
	(void)outlive;
	return true;
}

void platform_end_family(int pid)
{
	(void)uv_kill(pid, SIGTERM);
}

/* libuv gives every file the owner 0. */
uint64_t platform_own_user(void)
{
	return 0;
}

/* --- the lock file. A byte beyond its contents is locked, since locked bytes cannot be read. */

static OVERLAPPED locked_byte(void)
{
	return (OVERLAPPED){.Offset = 0x7fffffff};
}

/* `kind` is LOCKFILE_EXCLUSIVE_LOCK, or 0 for a shared lock. */
static bool take(HANDLE file, DWORD kind)
{
	OVERLAPPED at = locked_byte();
	return LockFileEx(file, kind | LOCKFILE_FAIL_IMMEDIATELY, 0, 1, 0, &at) != 0;
}

static HANDLE open_lock(const char *path, DWORD access, DWORD how)
{
	wchar_t wide[TEXT_PATH_UNITS];
	if (!text_to_wide(path, wide, TEXT_PATH_UNITS)) {
		SetLastError(ERROR_INVALID_NAME);
		return INVALID_HANDLE_VALUE;
	}
	SECURITY_ATTRIBUTES attributes = {.nLength = sizeof attributes, .bInheritHandle = FALSE};
	if (how == OPEN_ALWAYS && !rights_for(wide, 0600, false, &attributes.lpSecurityDescriptor))
		return INVALID_HANDLE_VALUE;
	HANDLE file =
	    file_open_waiting(wide, access, FILE_SHARE_READ | FILE_SHARE_WRITE, &attributes, how,
	                      FILE_ATTRIBUTE_NORMAL | FILE_FLAG_OPEN_REPARSE_POINT);
	const DWORD reason = GetLastError();
	LocalFree(attributes.lpSecurityDescriptor);
	SetLastError(reason);
	return file;
}

static long long holder_of(HANDLE file)
{
	char text[NUMBER_BYTES] = "";
	DWORD length = 0;
	OVERLAPPED from = {.Offset = 0};
	(void)ReadFile(file, text, sizeof text - 1, &length, &from);
	return strtoll(text, NULL, 10);
}

static enum code taken(HANDLE file, const char *path, struct error *error)
{
	return error_set(error, CODE_EXISTS, "process %lld has locked %s", holder_of(file), path);
}

enum code platform_lock(const char *path, struct error *error)
{
	char text[NUMBER_BYTES];
	DWORD written = 0;
	OVERLAPPED from = {.Offset = 0};
	const int length =
	    snprintf(text, sizeof text, "%lu\r\n", (unsigned long)GetCurrentProcessId());
	HANDLE file = open_lock(path, GENERIC_READ | GENERIC_WRITE, OPEN_ALWAYS);
	if (file == INVALID_HANDLE_VALUE)
		return system_failure(error, GetLastError(), "%s: open", path);
	for (int tries = 0; !take(file, LOCKFILE_EXCLUSIVE_LOCK); tries++) {
		const DWORD reason = GetLastError();
		if (reason == ERROR_LOCK_VIOLATION && tries < TRIES) {
			Sleep(PAUSE_MS);
			continue;
		}
		const enum code code = reason == ERROR_LOCK_VIOLATION
		                           ? taken(file, path, error)
		                           : system_failure(error, reason, "%s: lock", path);
		CloseHandle(file);
		return code;
	}
	/* The pid is informative; the lock holds without it. */
	(void)SetEndOfFile(file);
	(void)WriteFile(file, text, (DWORD)length, &written, &from);
	return CODE_OK; /* the file stays open until this process exits */
}

/* LockFileEx does not lock directories, and a sharing mode would conflict with virus scanners and
 * backup programs. So only the member's port excludes a daemon with another run directory. */
enum code platform_lock_directory(const char *path, bool is_exclusive, struct error *error)
{
	(void)path, (void)is_exclusive, (void)error;
	return CODE_OK;
}

/* Returns a job that kills its processes, but not their children, when this process exits. */
static HANDLE make_tie(void)
{
	JOBOBJECT_EXTENDED_LIMIT_INFORMATION limits = {.BasicLimitInformation.LimitFlags =
	                                                   JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE |
	                                                   JOB_OBJECT_LIMIT_SILENT_BREAKAWAY_OK};
	HANDLE job = CreateJobObjectW(NULL, NULL);
	if (job != NULL)
		(void)SetInformationJobObject(job, JobObjectExtendedLimitInformation, &limits,
		                              sizeof limits);
	return job;
}

/* Ignores Ctrl+C and Ctrl+Break. The child gets the same event from the console, and decides
 * whether the command ends. */
static BOOL WINAPI leave_to_child(DWORD event)
{
	return event == CTRL_C_EVENT || event == CTRL_BREAK_EVENT;
}

/* Windows cannot replace the program of a process. So this process waits for a child, and exits
 * with the child's exit code. */
enum code platform_become(const char *program, char *const argv[], struct error *error)
{
	wchar_t path[TEXT_PATH_UNITS];
	char shown[3 * TEXT_PATH_UNITS];
	const bool has_console = GetConsoleCP() != 0;
	/* By default, Windows opens a window for the child of a process without a console. */
	struct launch launch = {.program = path,
	                        .line = GetCommandLineW(),
	                        .flags = has_console ? 0 : CREATE_NO_WINDOW,
	                        .job = make_tie()};
	PROCESS_INFORMATION made;
	DWORD code = EXIT_FAILURE;
	(void)argv;
	if (!arguments_installed_program(program, path) ||
	    !text_from_wide(path, shown, sizeof shown))
		return system_failure(error, GetLastError(), "cannot find the path of program %s",
		                      program);
	if (!launch_pass_on(&launch) || !launch_process(&launch, &made)) {
		const DWORD reason = GetLastError();
		(void)system_failure(error, reason, "%s", shown);
		return reason == ERROR_FILE_NOT_FOUND ? CODE_NOT_FOUND : error->code;
	}
	/* Only the child knows which argument is a token; see process_list_hide. */
	wmemset(launch.line, L' ', wcslen(launch.line));
	if (has_console)
		(void)SetConsoleCtrlHandler(leave_to_child, TRUE);
	if (WaitForSingleObject(made.hProcess, INFINITE) != WAIT_OBJECT_0 ||
	    !GetExitCodeProcess(made.hProcess, &code))
		return system_failure(error, GetLastError(), "cannot wait for program %s to exit",
		                      shown);
	exit((int)code);
}

enum code platform_check_lock(const char *path, struct error *error)
{
	OVERLAPPED at = locked_byte();
	enum code code = CODE_OK;
	HANDLE file = open_lock(path, GENERIC_READ, OPEN_EXISTING);
	if (file == INVALID_HANDLE_VALUE && GetLastError() == ERROR_FILE_NOT_FOUND)
		return CODE_OK;
	if (file == INVALID_HANDLE_VALUE)
		return system_failure(error, GetLastError(), "%s: open", path);
	/* Take a shared lock, so that two processes that test the lock do not mistake each other
	 * for its holder. */
	if (take(file, 0))
		(void)UnlockFileEx(file, 0, 1, 0, &at);
	else
		code = GetLastError() == ERROR_LOCK_VIOLATION
		           ? taken(file, path, error)
		           : system_failure(error, GetLastError(), "%s: lock", path);
	CloseHandle(file);
	return code;
}

int64_t platform_lock_holder(const char *path)
{
	HANDLE file = open_lock(path, GENERIC_READ, OPEN_EXISTING);
	const int64_t pid = file == INVALID_HANDLE_VALUE ? 0 : holder_of(file);
	if (file != INVALID_HANDLE_VALUE)
		CloseHandle(file);
	return pid > 0 ? pid : LOCK_HOLDER_UNKNOWN;
}

/*
 * These settings keep the process running on a host that is short of memory or CPU time: a working
 * set that Windows may not page out, a priority class above that of ordinary processes, and precise
 * timers.
 */

enum {
	KEPT_BYTES = 24 << 20, /* more than this program needs */
	MOST_BYTES = 64 << 20, /* not enforced, but Windows requires a maximum */
	TIMER_MS = 1,          /* the timer resolution; by default timers fire up to 15.6 ms late */
};

enum code platform_hold_memory(struct error *error)
{
	/* Load user32.dll now, because a reboot must not wait for a disk. */
	(void)system_function("user32.dll", "ExitWindowsEx");
	/* When the host has to be rebooted, it may lack the memory to enable this privilege. */
	(void)privilege_take_shutdown();
	(void)privilege_take(SE_INC_WORKING_SET_NAME);
	if (SetProcessWorkingSetSizeEx(GetCurrentProcess(), KEPT_BYTES, MOST_BYTES,
	                               QUOTA_LIMITS_HARDWS_MIN_ENABLE |
	                                   QUOTA_LIMITS_HARDWS_MAX_DISABLE))
		return CODE_OK;
	return error_set(error, CODE_DENIED, "the daemon's memory may be paged out (%s)",
	                 text_reason(GetLastError()).text);
}

/* Does nothing: Windows kills no process when memory runs out. */
void platform_spare_from_oom(void)
{
}

/* Opts out of power throttling. By default Windows 11 delays the timers of processes without a
 * window, and slows processes down to save power. */
static void refuse_economy(void)
{
	enum { POWER_THROTTLING = 4, VERSION = 1, SPEED = 1, TIMERS = 4 };
	struct {
		ULONG version, controlled, state;
	} economy = {VERSION, SPEED | TIMERS, 0};
	typedef BOOL(WINAPI * set_information)(HANDLE process, int what, void *bytes, DWORD size);
	const set_information set =
	    (set_information)system_function("kernel32.dll", "SetProcessInformation");
	if (set != NULL)
		(void)set(GetCurrentProcess(), POWER_THROTTLING, &economy, sizeof economy);
}

/* Raises the timer resolution. winmm.dll is loaded at run time, for the reason in imports.c. */
static void sharpen_timers(void)
{
	typedef UINT(WINAPI * begin_period)(UINT ms);
	const begin_period begin = (begin_period)system_function("winmm.dll", "timeBeginPeriod");
	if (begin != NULL)
		(void)begin(TIMER_MS);
}

/* The priority class applies to the whole process, and children do not inherit it.
 * HIGH_PRIORITY_CLASS is below the system's own work, and Windows still lets other processes run
 * from time to time. */
enum code platform_hold_processor(enum hold_rank rank, struct error *error)
{
	(void)rank;
	refuse_economy();
	sharpen_timers();
	if (SetPriorityClass(GetCurrentProcess(), HIGH_PRIORITY_CLASS))
		return CODE_OK;
	return error_set(error, CODE_DENIED,
	                 "a busy host may delay the daemon (cannot raise its priority class: %s)",
	                 text_reason(GetLastError()).text);
}

void platform_let_processor_go(void)
{
	(void)SetPriorityClass(GetCurrentProcess(), NORMAL_PRIORITY_CLASS);
}

/* Sets the affinity of this thread only, because children would inherit the affinity of the
 * process. */
enum code platform_choose_processors(uint64_t processors, struct error *error)
{
	if (SetThreadAffinityMask(GetCurrentThread(), (DWORD_PTR)processors) != 0)
		return CODE_OK;
	return error_set(error, CODE_INVALID,
	                 "the daemon may run on any processor (cannot apply `cpus`: %s)",
	                 text_reason(GetLastError()).text);
}

/* The libraries that kill processes, remove addresses, ask the service manager and reboot. Windows
 * would load some of them only at their first use. Together they fit into KEPT_BYTES. */
static const char *const LOCKED_LIBRARIES[] = {
    "ntdll.dll",   "kernel32.dll", "kernelbase.dll", "msvcrt.dll", "advapi32.dll",
    "sechost.dll", "rpcrt4.dll",   "iphlpapi.dll",   "nsi.dll",
};
enum { LOCKED_COUNT = sizeof LOCKED_LIBRARIES / sizeof *LOCKED_LIBRARIES };

/* Returns whether a memory region is to be locked: this program, the listed libraries, or a
 * writable mapped file, which can only be the memory that guard and worker share. */
static bool is_to_lock(const MEMORY_BASIC_INFORMATION *region, const HMODULE *libraries)
{
	if (region->State != MEM_COMMIT)
		return false;
	for (size_t i = 0; i < LOCKED_COUNT; i++)
		if (region->AllocationBase == libraries[i])
			return true;
	return region->AllocationBase == GetModuleHandleW(NULL) ||
	       (region->Type == MEM_MAPPED && region->Protect == PAGE_READWRITE);
}

void platform_load_program(void)
{
	HMODULE libraries[LOCKED_COUNT];
	MEMORY_BASIC_INFORMATION region;
	for (size_t i = 0; i < LOCKED_COUNT; i++)
		libraries[i] =
		    LoadLibraryExA(LOCKED_LIBRARIES[i], NULL, LOAD_LIBRARY_SEARCH_SYSTEM32);
	for (const char *at = NULL; VirtualQuery(at, &region, sizeof region) == sizeof region;
	     at = (const char *)region.BaseAddress + region.RegionSize)
		if (is_to_lock(&region, libraries))
			(void)VirtualLock(region.BaseAddress, region.RegionSize);
}

void platform_work_in_background(void)
{
	(void)SetThreadPriority(GetCurrentThread(), THREAD_MODE_BACKGROUND_BEGIN);
}

/*
 * Memory allocated directly from the system, which clears a page when it is first touched.
 */

void *platform_pages_take(size_t size)
{
	return VirtualAlloc(NULL, size, MEM_RESERVE | MEM_COMMIT, PAGE_READWRITE);
}

void platform_pages_return(void *pages, size_t size)
{
	(void)size;
	if (pages != NULL)
		(void)VirtualFree(pages, 0, MEM_RELEASE);
}

/* Does nothing: the Windows heap has no setting for when to allocate whole pages. */
void platform_pages_for_tables(bool is_wanted)
{
	(void)is_wanted;
}
