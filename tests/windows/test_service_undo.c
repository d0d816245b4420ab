/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A service is planned, saved, fixed and restored. Wine stores neither recovery actions nor
 * triggers, so stand-ins keep them. Like Windows, they answer with pointers into the given buffer.
 */
#include <stdlib.h>
#include <string.h>
#include <windows.h>

#include "config/text.h"
#include "daemon/platform/service_undo.h"
#include "daemon/platform/windows/system.h"
#include "tests/suite.h"

enum { RESET_S = 86400, DELAY_MS = 60000, PLAN_BYTES = 512 };
static const char UNIT[] = "failoverd-undo";
static const GUID SUBTYPE = {0x4f27f2de, 0x14e2, 0x430b, {1, 2, 3, 4, 5, 6, 7, 8}};

/* The layouts of SERVICE_TRIGGER_INFO and its parts, from Microsoft's documentation. */
struct item {
	DWORD type, size;
	char *data;
};
struct trigger {
	DWORD type, action;
	GUID *subtype;
	DWORD count;
	struct item *items;
};
struct trigger_answer {
	DWORD count;
	struct trigger *triggers;
	void *reserved;
	struct trigger trigger;
	GUID subtype;
	struct item item;
	char data[4];
};
struct recovery_answer {
	SERVICE_FAILURE_ACTIONSW head;
	SC_ACTION actions[2];
};

static bool has_recovery, has_trigger, is_delayed;

static BOOL WINAPI query_setting(SC_HANDLE service, DWORD level, void *out, DWORD size,
                                 DWORD *needed)
{
	struct recovery_answer *recovery = out;
	struct trigger_answer *list = out;
	(void)service, (void)needed;
	memset(out, 0, size);
	if (level == SERVICE_CONFIG_DELAYED_AUTO_START_INFO)
		*(BOOL *)out = is_delayed;
	if (level == SERVICE_CONFIG_FAILURE_ACTIONS && has_recovery)
		*recovery = (struct recovery_answer){
		    {.dwResetPeriod = RESET_S, .cActions = 2, .lpsaActions = recovery->actions},
		    {{SC_ACTION_NONE, 0}, {SC_ACTION_RESTART, DELAY_MS}}};
	if (level == SERVICE_CONFIG_TRIGGER_INFO && has_trigger)
		*list = (struct trigger_answer){.count = 1,
		                                .triggers = &list->trigger,
		                                .trigger = {6, 1, &list->subtype, 1, &list->item},
		                                .subtype = SUBTYPE,
		                                .item = {2, sizeof list->data, list->data},
		                                .data = "tcp"};
	return TRUE;
}

static BOOL WINAPI change_setting(SC_HANDLE service, DWORD level, void *value)
{
	const SERVICE_FAILURE_ACTIONSW *recovery = value;
	const struct trigger_answer *list = value;
	(void)service;
	if (level == SERVICE_CONFIG_DELAYED_AUTO_START_INFO)
		is_delayed = *(BOOL *)value;
	if (level == SERVICE_CONFIG_FAILURE_ACTIONS)
		has_recovery = recovery->cActions == 2 && recovery->dwResetPeriod == RESET_S &&
		               recovery->lpsaActions[1].Delay == DELAY_MS;
	if (level == SERVICE_CONFIG_TRIGGER_INFO)
		has_trigger = list->count == 1 && IsEqualGUID(list->triggers->subtype, &SUBTYPE) &&
		              strcmp(list->triggers->items->data, "tcp") == 0;
	return TRUE;
}

__attribute__((used)) const system_any __imp_QueryServiceConfig2W = (system_any)query_setting;
__attribute__((used)) const system_any __imp_ChangeServiceConfig2W = (system_any)change_setting;

static void note(void *context, const struct service_change *change)
{
	text_append_item(context, PLAN_BYTES, "; ", change->how);
}

static void expect_plan(const char *expected)
{
	char plan[PLAN_BYTES] = "";
	struct error error;
	ck_assert_msg(services_plan(UNIT, note, plan, &error) == CODE_OK, "%s", error.text);
	ck_assert_str_eq(plan, expected);
}

static void ignore(const char *service, const char *how)
{
	(void)service, (void)how;
}

/* In the product another process restores. So this overwrites the stack that the saving has used,
 * and restores beyond it: a pointer that was not moved leads to zeros. */
static __attribute__((noinline)) enum code restore_elsewhere(const struct service_saved *saved)
{
	volatile char used[128 * 1024];
	for (size_t i = 0; i < sizeof used; i++)
		used[i] = 0;
	const enum code code = services_restore(saved, &(struct error){0});
	(void)used[0];
	return code;
}

START_TEST(every_setting_comes_back)
{
	static const char all[] = "recovery actions removed; triggers removed; start type changed "
				  "from Automatic to Manual";
	static struct service_saved saved;
	struct error error;
	SC_HANDLE scm = OpenSCManagerW(NULL, NULL, SC_MANAGER_ALL_ACCESS);
	SC_HANDLE service = CreateServiceA(
	    scm, UNIT, UNIT, SERVICE_ALL_ACCESS, SERVICE_WIN32_OWN_PROCESS, SERVICE_AUTO_START,
	    SERVICE_ERROR_NORMAL, "C:\\none.exe", NULL, NULL, NULL, NULL, NULL);
	if (service == NULL) /* a failed run has left it */
		service = OpenServiceA(scm, UNIT, SERVICE_ALL_ACCESS);
	ck_assert(ChangeServiceConfigA(service, SERVICE_NO_CHANGE, SERVICE_AUTO_START,
	                               SERVICE_NO_CHANGE, NULL, NULL, NULL, NULL, NULL, NULL,
	                               NULL));
	has_recovery = has_trigger = is_delayed = true;
	expect_plan(all);
	ck_assert_int_eq(services_save(UNIT, &saved, &error), CODE_OK);
	ck_assert_int_eq(services_fix(UNIT, ignore, &error), CODE_OK);
	is_delayed = false;
	expect_plan("");
	ck_assert_int_eq(restore_elsewhere(&saved), CODE_OK);
	expect_plan(all);
	ck_assert(is_delayed);
	memset(saved.opaque, 0x7f, sizeof saved.opaque / 2);
	ck_assert_int_eq(services_restore(&saved, &error), CODE_DAMAGED);
	ck_assert(DeleteService(service));
	CloseServiceHandle(service);
	CloseServiceHandle(scm);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {every_setting_comes_back};
	return suite_run(&(struct suite){.name = "undoing the fix of a service"}, tests);
}
