/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The clocks, and the identity of this boot.
 */
#include "daemon/platform/platform.h"

#include <winsock2.h>
#include <windows.h>

#include <assert.h>
#include <string.h>
#include <winternl.h>

#include "daemon/platform/windows/system.h"

enum { NS_PER_S = 1000000000, NS_PER_TICK = 100 /* one tick of interrupt time */ };

typedef void(WINAPI *interrupt_time)(ULONGLONG *ticks);

/* Interrupt time and the performance counter both count from boot, continue in sleep and
 * hibernation, and follow no adjustment of the time of day ("Acquiring high-resolution time stamps"
 * in the Windows documentation). Interrupt time has an exact unit, and is preferred; Windows 10 and
 * later have it. */
struct instant platform_now(void)
{
	/* These variables are set by the first caller, or by several at once with the same result.
	 * `frequency` is written last and read first, so a thread that sees it also sees
	 * `precise`. */
	static _Atomic(interrupt_time) precise;
	static _Atomic(int64_t) frequency;
	int64_t per_s = frequency;
	if (per_s == 0) {
		LARGE_INTEGER found;
		(void)QueryPerformanceFrequency(&found); /* cannot fail since Windows XP */
		precise =
		    (interrupt_time)system_function("kernelbase.dll", "QueryInterruptTimePrecise");
		frequency = per_s = found.QuadPart;
	}
	const interrupt_time read = precise;
	if (read != NULL) {
		ULONGLONG ticks = 0;
		read(&ticks);
		return (struct instant){(int64_t)ticks * NS_PER_TICK};
	}
	LARGE_INTEGER count;
	(void)QueryPerformanceCounter(&count);
	return (struct instant){count.QuadPart / per_s * NS_PER_S +
	                        count.QuadPart % per_s * NS_PER_S / per_s};
}

uint16_t platform_minute(void)
{
	SYSTEMTIME local;
	GetLocalTime(&local);
	return (uint16_t)(local.wHour * 60 + local.wMinute);
}

/* Always zero: Windows slews only the time of day, not the monotonic clock. */
struct span platform_behind(void)
{
	return (struct span){0};
}

/* SystemTimeOfDayInformation. `boot` is the boot time, and `boot_bias` is the amount by which
 * setting the time of day has shifted `boot` since. */
struct time_of_day {
	LARGE_INTEGER boot, now, zone_bias;
	ULONG zone_id, reserved;
	ULONGLONG boot_bias, sleep_bias;
};

typedef NTSTATUS(NTAPI *query_system)(ULONG what, void *bytes, ULONG size, ULONG *length);

enum code platform_boot(struct boot *boot, struct error *error)
{
	enum { TIME_OF_DAY = 3 };
	struct time_of_day times;
	const query_system query =
	    (query_system)system_function("ntdll.dll", "NtQuerySystemInformation");
	memset(&times, 0, sizeof times);
	const NTSTATUS status = query == NULL ? 0 : query(TIME_OF_DAY, &times, sizeof times, NULL);
	if (status != 0 || times.boot.QuadPart == 0)
		return error_set(error, CODE_SYSTEM,
		                 "cannot get the boot time of Windows: status 0x%lx",
		                 (unsigned long)status);
	const uint64_t began = (uint64_t)times.boot.QuadPart - times.boot_bias;
	static_assert(sizeof began <= sizeof boot->bytes, "the boot time fits");
	memset(boot, 0, sizeof *boot);
	memcpy(boot->bytes, &began, sizeof began);
	return CODE_OK;
}
