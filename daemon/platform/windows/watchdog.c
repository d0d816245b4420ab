/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resetting the host. Windows gives programs no watchdog device, so only the reboot is implemented.
 */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <winsock2.h>
#include <windows.h>
#include <winternl.h>

#include "daemon/platform/watchdog.h"
#include "daemon/platform/windows/system.h"

static enum code refuse(struct error *error)
{
	return error_set(
	    error, CODE_UNSUPPORTED,
	    "Windows has no watchdog device for programs: set `watchdog = off` and use "
	    "fencing");
}

enum code platform_watchdog_query(const char *path, struct watchdog_facts *facts,
                                  struct error *error)
{
	(void)path;
	memset(facts, 0, sizeof *facts);
	return refuse(error);
}

void platform_watchdog_init(struct watchdog_device *device, const char *path)
{
	memset(device, 0, sizeof *device);
	(void)snprintf(device->path, sizeof device->path, "%s", path);
}

enum code platform_watchdog_arm(struct watchdog_device *device, struct span timeout,
                                struct span *armed, struct error *error)
{
	(void)device;
	(void)timeout;
	(void)armed;
	return refuse(error);
}

enum code platform_watchdog_pet(struct watchdog_device *device, struct error *error)
{
	assert(!device->is_open);
	return refuse(error);
}

enum code platform_watchdog_disarm(struct watchdog_device *device, struct error *error)
{
	assert(!device->is_open);
	return refuse(error);
}

void platform_watchdog_abandon(struct watchdog_device *device)
{
	assert(!device->is_open);
}

enum code platform_watchdog_fire(const char *path, struct error *error)
{
	(void)path;
	return refuse(error);
}

/* Rebooting. Each call that may hang runs in its own thread, which is abandoned if it does. */

enum { NS_PER_MS = 1000000, WORDS_BYTES = 512 };

/* The header that defines these status codes conflicts with the other Windows headers. */
static const NTSTATUS NOT_IMPLEMENTED = (NTSTATUS)0xc0000002;
static const NTSTATUS PRIVILEGE_NOT_HELD = (NTSTATUS)0xc0000061;

/* The path and text to write, owned by the writing thread. The caller cannot wait for the thread to
 * copy them, because no thread starts while another is loading a library from a stalled disk. */
struct words {
	wchar_t path[TEXT_PATH_UNITS];
	char text[WORDS_BYTES];
};

static DWORD WINAPI write_words(void *context)
{
	const struct words words = *(const struct words *)context;
	const DWORD length = (DWORD)strlen(words.text);
	DWORD written = 0, failed = ERROR_SUCCESS;
	free(context);
	HANDLE file = CreateFileW(
	    words.path, GENERIC_WRITE, FILE_SHARE_READ, NULL, CREATE_ALWAYS,
	    FILE_ATTRIBUTE_NORMAL | FILE_FLAG_WRITE_THROUGH | FILE_FLAG_OPEN_REPARSE_POINT, NULL);
	if (file == INVALID_HANDLE_VALUE)
		return GetLastError();
	if (!WriteFile(file, words.text, length, &written, NULL) || !FlushFileBuffers(file))
		failed = GetLastError();
	CloseHandle(file);
	return failed;
}

enum code platform_write_before_reboot(const char *path, const char *text, struct span limit,
                                       struct error *error)
{
	struct words *words = malloc(sizeof *words);
	DWORD failed = ERROR_SUCCESS;
	if (words == NULL || !text_to_wide(path, words->path, TEXT_PATH_UNITS)) {
		free(words);
		return error_set(
		    error, CODE_SYSTEM,
		    "cannot write %s before the reboot: out of memory, or not a valid path", path);
	}
	(void)snprintf(words->text, sizeof words->text, "%s", text);
	HANDLE thread = CreateThread(NULL, 0, write_words, words, 0, NULL);
	if (thread == NULL) {
		failed = GetLastError();
		free(words);
		return system_failure(error, failed, "%s: cannot start a thread to write the file",
		                      path);
	}
	const bool is_done =
	    WaitForSingleObject(thread, (DWORD)(limit.ns / NS_PER_MS)) == WAIT_OBJECT_0;
	if (is_done)
		(void)GetExitCodeThread(thread, &failed);
	CloseHandle(thread);
	if (!is_done)
		return error_set(error, CODE_TIMEOUT, "%s: the disk does not respond", path);
	return failed == ERROR_SUCCESS ? CODE_OK : system_failure(error, failed, "%s", path);
}

/* Reboots with NtShutdownSystem, which neither asks services to stop nor waits for them.
 * ExitWindowsEx, which does ask them, is the fallback for systems that lack that call. */
static DWORD WINAPI reboot_orderly(void *unused)
{
	enum { REBOOT = 1 };
	typedef NTSTATUS(NTAPI * shut_down)(int action);
	typedef BOOL(WINAPI * exit_windows)(UINT how, DWORD reason);
	const shut_down now = (shut_down)system_function("ntdll.dll", "NtShutdownSystem");
	(void)unused;
	if (now != NULL)
		(void)now(REBOOT);
	const exit_windows ask = (exit_windows)system_function("user32.dll", "ExitWindowsEx");
	return ask != NULL && ask(EWX_REBOOT | EWX_FORCE, SHTDN_REASON_MAJOR_APPLICATION)
	           ? ERROR_SUCCESS
	           : GetLastError();
}

/* Causes a stop error, after which Windows restarts at once if so configured; its own failover
 * cluster does the same when a node hangs. Returns only on failure. */
static NTSTATUS stop_system(void)
{
	enum { SHUT_DOWN_SYSTEM = 6 };
	static const NTSTATUS SYSTEM_PROCESS_TERMINATED = (NTSTATUS)0xc000021a;
	typedef NTSTATUS(NTAPI * raise_error)(NTSTATUS status, ULONG count, ULONG strings,
	                                      void *arguments, int option, ULONG *response);
	const raise_error stop = (raise_error)system_function("ntdll.dll", "NtRaiseHardError");
	ULONG response = 0;
	return stop == NULL
	           ? NOT_IMPLEMENTED
	           : stop(SYSTEM_PROCESS_TERMINATED, 0, 0, NULL, SHUT_DOWN_SYSTEM, &response);
}

/* The reboot is tried even if enabling the privilege fails, as it may have been enabled before. */
enum code platform_reboot_now(struct error *error)
{
	const DWORD unprivileged = privilege_take_shutdown();
	HANDLE thread = CreateThread(NULL, 0, reboot_orderly, NULL, 0, NULL);
	if (thread != NULL)
		(void)WaitForSingleObject(thread, PLATFORM_REBOOT_MS);
	const NTSTATUS status = stop_system();
	if (unprivileged != ERROR_SUCCESS && unprivileged != ERROR_PRIVILEGE_NOT_HELD)
		return error_set(
		    error, CODE_SYSTEM,
		    "this host cannot be rebooted: cannot enable the shutdown privilege: %s",
		    text_reason(unprivileged).text);
	if (status == PRIVILEGE_NOT_HELD)
		return error_set(error, CODE_DENIED,
		                 "this host cannot be rebooted: the daemon lacks the user right "
		                 "\"Shut down the system\"");
	return error_set(error, CODE_SYSTEM, "this host failed to reboot (status 0x%lx)",
	                 (unsigned long)status);
}
