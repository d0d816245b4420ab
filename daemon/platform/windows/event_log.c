/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The log is opened again for each event, because its service may have been restarted. Every event
 * id has a text in the message table of the program, which begins with the log line.
 */
#include "daemon/platform/windows/event_log.h"

#include <winsock2.h>
#include <windows.h>

#include <stdio.h>

#include "daemon/platform/host_log.h"
#include "daemon/platform/windows/text.h"

/* As many lines of as many bytes as log.c has. */
enum { LINE_BYTES = 640, WAITING = 128, FINISH_MS = 500 };

static const wchar_t SOURCE[] = L"failoverd";
static const wchar_t KEY[] =
    L"SYSTEM\\CurrentControlSet\\Services\\EventLog\\Application\\failoverd";

/* --- the source */

bool event_log_add_source(void)
{
	static const DWORD types =
	    EVENTLOG_ERROR_TYPE | EVENTLOG_WARNING_TYPE | EVENTLOG_INFORMATION_TYPE;
	wchar_t program[TEXT_PATH_UNITS];
	const DWORD length = GetModuleFileNameW(NULL, program, TEXT_PATH_UNITS);
	if (length == 0 || length >= TEXT_PATH_UNITS)
		return false;
	LSTATUS failed =
	    RegSetKeyValueW(HKEY_LOCAL_MACHINE, KEY, L"EventMessageFile", REG_EXPAND_SZ, program,
	                    (DWORD)((length + 1) * sizeof *program));
	if (failed == ERROR_SUCCESS)
		failed = RegSetKeyValueW(HKEY_LOCAL_MACHINE, KEY, L"TypesSupported", REG_DWORD,
		                         &types, sizeof types);
	SetLastError((DWORD)failed);
	return failed == ERROR_SUCCESS;
}

void event_log_remove_source(void)
{
	(void)RegDeleteKeyW(HKEY_LOCAL_MACHINE, KEY);
}

static bool has_source(void)
{
	HKEY key;
	if (RegOpenKeyExW(HKEY_LOCAL_MACHINE, KEY, 0, KEY_QUERY_VALUE, &key) != ERROR_SUCCESS)
		return false;
	RegCloseKey(key);
	return true;
}

/* --- reporting: a thread does it, because the service behind the log may hang */

struct event {
	enum event_id id;
	enum note_level level;
	char line[LINE_BYTES];
};

/* A ring. `free` and `told` count its places: each side touches only its own. */
struct teller {
	HANDLE free, told;
	unsigned first, next;
	struct event events[WAITING];
};

static void report(const struct event *event)
{
	static const WORD types[] = {
	    [LEVEL_ERROR] = EVENTLOG_ERROR_TYPE,
	    [LEVEL_WARNING] = EVENTLOG_WARNING_TYPE,
	    [LEVEL_INFO] = EVENTLOG_INFORMATION_TYPE,
	    [LEVEL_DEBUG] = EVENTLOG_INFORMATION_TYPE,
	};
	wchar_t text[LINE_BYTES];
	const wchar_t *texts[] = {text};
	if (!has_source() || !text_to_wide(event->line, text, LINE_BYTES))
		return;
	HANDLE log = RegisterEventSourceW(NULL, SOURCE);
	if (log == NULL)
		return;
	(void)ReportEventW(log, types[event->level], 0, event->id, NULL, 1, 0, texts, NULL);
	(void)DeregisterEventSource(log);
}

static DWORD WINAPI report_all(void *context)
{
	struct teller *teller = context;
	while (WaitForSingleObject(teller->told, INFINITE) == WAIT_OBJECT_0) {
		report(&teller->events[teller->first]);
		teller->first = (teller->first + 1) % WAITING;
		(void)ReleaseSemaphore(teller->free, 1, NULL);
	}
	return 0;
}

static BOOL CALLBACK open_teller(PINIT_ONCE once, void *context, void **unused)
{
	struct teller *teller = context;
	(void)once;
	(void)unused;
	teller->told = CreateSemaphoreW(NULL, 0, WAITING, NULL);
	HANDLE free = CreateSemaphoreW(NULL, WAITING, WAITING, NULL);
	HANDLE thread = teller->told == NULL || free == NULL
	                    ? NULL
	                    : CreateThread(NULL, 0, report_all, teller, CREATE_SUSPENDED, NULL);
	if (thread == NULL)
		return TRUE; /* without a thread, no event is reported */
	teller->free = free;
	(void)ResumeThread(thread);
	CloseHandle(thread);
	return TRUE;
}

/* Of this process, until it ends. */
static struct teller *the_teller(void)
{
	static INIT_ONCE once = INIT_ONCE_STATIC_INIT;
	static struct teller teller;
	(void)InitOnceExecuteOnce(&once, open_teller, &teller, NULL);
	return &teller;
}

void event_log_begin(void)
{
	(void)the_teller();
}

static bool take_place(const struct teller *teller, DWORD ms)
{
	return teller->free != NULL && WaitForSingleObject(teller->free, ms) == WAIT_OBJECT_0;
}

void host_log_tell(enum event_id id, enum note_level level, const char *line)
{
	if (id == EVENT_ID_OTHER && level > LEVEL_WARNING)
		return;
	struct teller *teller = the_teller();
	if (!take_place(teller, 0))
		return;
	struct event *event = &teller->events[teller->next];
	event->id = id;
	event->level = level;
	(void)snprintf(event->line, sizeof event->line, "%s", line);
	teller->next = (teller->next + 1) % WAITING;
	(void)ReleaseSemaphore(teller->told, 1, NULL);
}

/* Every event has been reported when all places are free. */
void host_log_finish(void)
{
	const struct teller *teller = the_teller();
	const ULONGLONG until = GetTickCount64() + FINISH_MS;
	LONG taken = 0;
	for (ULONGLONG now = GetTickCount64(); taken < WAITING && now < until;
	     now = GetTickCount64()) {
		if (!take_place(teller, (DWORD)(until - now)))
			break;
		taken++;
	}
	if (taken > 0)
		(void)ReleaseSemaphore(teller->free, taken, NULL);
}
