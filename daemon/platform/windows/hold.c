/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What keeps this process able to run on a host that is short of memory or of processors: a part of
 * its memory that Windows may not page out, the priority class above that of ordinary processes,
 * and timers that fire in time.
 */
#include "daemon/platform/self.h"

#include <winsock2.h>
#include <windows.h>

#include "daemon/platform/windows/privilege.h"
#include "daemon/platform/windows/system.h"
#include "daemon/platform/windows/text.h"

enum {
	KEPT_BYTES = 24 << 20, /* more than this program needs */
	MOST_BYTES = 64 << 20, /* no limit: Windows wants a number */
	TIMER_MS = 1,          /* else timers fire up to 15.6 ms late */
};

enum code platform_hold_memory(struct error *error)
{
	/* Now, for reboot.c must not wait for a disk. */
	(void)system_function("user32.dll", "ExitWindowsEx");
	(void)privilege_take(SE_INC_WORKING_SET_NAME);
	if (SetProcessWorkingSetSizeEx(GetCurrentProcess(), KEPT_BYTES, MOST_BYTES,
	                               QUOTA_LIMITS_HARDWS_MIN_ENABLE |
	                                   QUOTA_LIMITS_HARDWS_MAX_DISABLE))
		return CODE_OK;
	return error_set(error, CODE_DENIED, "its memory may be paged out (%s)",
	                 text_reason(GetLastError()).text);
}

/* Windows ends no process when memory runs out. */
void platform_spare_from_oom(void)
{
}

/* Windows 11 lets the timers of processes without a window be late, and slows processes down to
 * save power, unless they say that they mind. */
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

/* Looked up, for the reason in imports.c. */
static void sharpen_timers(void)
{
	typedef UINT(WINAPI * begin_period)(UINT ms);
	const begin_period begin = (begin_period)system_function("winmm.dll", "timeBeginPeriod");
	if (begin != NULL)
		(void)begin(TIMER_MS);
}

/* The class is that of the whole process, and children do not inherit it. It is below that of the
 * system's own work, and Windows lets others run from time to time, too. */
enum code platform_hold_processor(enum hold_rank rank, struct error *error)
{
	(void)rank;
	refuse_economy();
	sharpen_timers();
	if (SetPriorityClass(GetCurrentProcess(), HIGH_PRIORITY_CLASS))
		return CODE_OK;
	return error_set(error, CODE_DENIED, "a busy host may delay it (priority class: %s)",
	                 text_reason(GetLastError()).text);
}

void platform_let_processor_go(void)
{
	(void)SetPriorityClass(GetCurrentProcess(), NORMAL_PRIORITY_CLASS);
}

/* Of this thread: what a process may use, its children inherit. */
enum code platform_choose_processors(uint64_t processors, struct error *error)
{
	if (SetThreadAffinityMask(GetCurrentThread(), (DWORD_PTR)processors) != 0)
		return CODE_OK;
	return error_set(error, CODE_INVALID, "it uses any processor (`cpus`: %s)",
	                 text_reason(GetLastError()).text);
}

/* The working set has room for it, and what was read once stays there. */
void platform_load_program(void)
{
}

void platform_work_in_background(void)
{
	(void)SetThreadPriority(GetCurrentThread(), THREAD_MODE_BACKGROUND_BEGIN);
}
