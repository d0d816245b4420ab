/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The service and the process of the campaign: `pulse.exe service|process`. For as long as it runs,
 * it appends "MILLISECONDS PID" to C:\service.beats or C:\process.beats, by the wall clock.
 */
#include <stdio.h>
#include <string.h>
#include <windows.h>

enum { BEAT_MS = 40, TICKS_PER_MS = 10000 };
static const ULONGLONG TICKS_TO_1970 = 116444736000000000;

static HANDLE stop;

static void beat_until_stopped(const char *path)
{
	HANDLE file = CreateFileA(path, FILE_APPEND_DATA, FILE_SHARE_READ | FILE_SHARE_WRITE, NULL,
	                          OPEN_ALWAYS, 0, NULL);
	do {
		char line[64];
		FILETIME now;
		GetSystemTimePreciseAsFileTime(&now);
		const ULONGLONG ticks = (ULONGLONG)now.dwHighDateTime << 32 | now.dwLowDateTime;
		const int length =
		    snprintf(line, sizeof line, "%llu %lu\n",
		             (ticks - TICKS_TO_1970) / TICKS_PER_MS, GetCurrentProcessId());
		(void)WriteFile(file, line, (DWORD)length, &(DWORD){0}, NULL);
	} while (WaitForSingleObject(stop, BEAT_MS) == WAIT_TIMEOUT);
}

static void WINAPI on_control(DWORD control)
{
	if (control == SERVICE_CONTROL_STOP)
		(void)SetEvent(stop);
}

static void WINAPI serve(DWORD count, char **words)
{
	const SERVICE_STATUS_HANDLE handle = RegisterServiceCtrlHandlerA("", on_control);
	SERVICE_STATUS status = {.dwServiceType = SERVICE_WIN32_OWN_PROCESS,
	                         .dwCurrentState = SERVICE_RUNNING,
	                         .dwControlsAccepted = SERVICE_ACCEPT_STOP};
	(void)count, (void)words;
	(void)SetServiceStatus(handle, &status);
	beat_until_stopped("C:\\service.beats");
	status.dwCurrentState = SERVICE_STOPPED;
	(void)SetServiceStatus(handle, &status);
}

int main(int count, char **words)
{
	char name[] = "";
	stop = CreateEventA(NULL, TRUE, FALSE, NULL);
	if (count == 2 && strcmp(words[1], "service") == 0)
		return !StartServiceCtrlDispatcherA((SERVICE_TABLE_ENTRYA[]){{name, serve}, {0}});
	beat_until_stopped("C:\\process.beats");
	return 0;
}
