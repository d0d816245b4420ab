/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Windows calls back on a thread of its own. powrprof.dll is loaded at run time: see imports.c.
 */
#include "daemon/platform/windows/power.h"

#include "daemon/platform/windows/system.h"

enum { BY_CALLBACK = 2 }; /* DEVICE_NOTIFY_CALLBACK */

static ULONG CALLBACK on_power(void *event, ULONG what, void *setting)
{
	(void)what, (void)setting;
	(void)SetEvent(event);
	return ERROR_SUCCESS;
}

HANDLE power_open(HANDLE event)
{
	struct {
		ULONG(CALLBACK *tell)(void *context, ULONG what, void *setting);
		void *context;
	} recipient = {on_power, event}; /* DEVICE_NOTIFY_SUBSCRIBE_PARAMETERS */
	typedef DWORD(WINAPI * function)(DWORD how, void *recipient, HANDLE *news);
	const function subscribe =
	    (function)system_function("powrprof.dll", "PowerRegisterSuspendResumeNotification");
	HANDLE news = NULL;
	return subscribe != NULL && subscribe(BY_CALLBACK, &recipient, &news) == ERROR_SUCCESS
	           ? news
	           : NULL;
}

void power_close(HANDLE news)
{
	typedef DWORD(WINAPI * function)(HANDLE news);
	if (news == NULL)
		return;
	const function unsubscribe =
	    (function)system_function("powrprof.dll", "PowerUnregisterSuspendResumeNotification");
	if (unsubscribe != NULL)
		(void)unsubscribe(news);
}
