/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The steps by which add-role takes a service over and gives it back, while calls of Windows fail.
 */
#include "daemon/platform/service_undo.h"

#include <check.h>
#include <string.h>

#include "tests/suite.h"
#include "tests/windows/injection/injector.h"
#include "tests/windows/injection/sweep.h"

static const char UNIT[] = "failoverd-failing-undo";
static SC_HANDLE scm, service;

static void set_start_type(DWORD type)
{
	ck_assert(ChangeServiceConfigA(service, SERVICE_NO_CHANGE, type, SERVICE_NO_CHANGE, NULL,
	                               NULL, NULL, NULL, NULL, NULL, NULL));
}

static bool is_automatic(void)
{
	QUERY_SERVICE_CONFIGA config[64];
	ck_assert(QueryServiceConfigA(service, config, sizeof config, &(DWORD){0}));
	return config->dwStartType == SERVICE_AUTO_START;
}

static void install(void)
{
	scm = OpenSCManagerA(NULL, NULL, SC_MANAGER_ALL_ACCESS);
	service = CreateServiceA(scm, UNIT, NULL, SERVICE_ALL_ACCESS, SERVICE_WIN32_OWN_PROCESS,
	                         SERVICE_AUTO_START, SERVICE_ERROR_NORMAL, "C:\\absent.exe", NULL,
	                         NULL, NULL, NULL, NULL);
	ck_assert_ptr_nonnull(service);
}

static void uninstall(void)
{
	(void)DeleteService(service);
	CloseServiceHandle(service);
	CloseServiceHandle(scm);
	sweep_judge();
}

static void on_change(void *context, const struct service_change *change)
{
	*(bool *)context |= strstr(change->how, "from Automatic") != NULL;
}

START_TEST(a_plan_is_complete_or_names_its_cause)
{
	struct error error;
	while (sweep_next()) {
		bool is_planned = false;
		sweep_begin();
		const enum code code = services_plan(UNIT, on_change, &is_planned, &error);
		sweep_end();
		sweep_expect(code == CODE_OK ? is_planned : sweep_is_named(error.text),
		             code == CODE_OK ? "the plan lacks the start type" : error.text);
	}
}
END_TEST

START_TEST(a_setting_comes_back_or_the_cause_is_named)
{
	static struct service_saved saved;
	struct error error;
	while (sweep_next()) {
		set_start_type(SERVICE_AUTO_START);
		sweep_begin();
		enum code code = services_save(UNIT, &saved, &error);
		set_start_type(SERVICE_DEMAND_START);
		if (code == CODE_OK)
			code = services_restore(&saved, &error);
		sweep_end();
		sweep_expect(code == CODE_OK ? is_automatic() : sweep_is_named(error.text),
		             code == CODE_OK ? "the start type is not back" : error.text);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_plan_is_complete_or_names_its_cause,
	    a_setting_comes_back_or_the_cause_is_named,
	};
	injector_install();
	return suite_run(
	    &(struct suite){.name = "failing undo", .setup = install, .teardown = uninstall},
	    tests);
}
