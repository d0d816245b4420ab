/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The contract of service_manager.h while calls of Windows fail. The test installs `actor` as two
 * services, of which the second needs the first.
 */
#include "daemon/platform/service_manager.h"

#include <check.h>
#include <stdio.h>
#include <string.h>

#include "daemon/platform/platform.h"
#include "tests/suite.h"
#include "tests/windows/injection/injector.h"
#include "tests/windows/injection/sweep.h"

#include "daemon/platform/windows/service/service_group.h"

enum { PATIENCE_MS = 20000, SERVICES = 2 };
/* The ending of the first is a part of its name, which takes the registry to find out. */
static const char *const UNITS[SERVICES] = {"failoverd.failing.service", "failoverd-needy"};

static SC_HANDLE scm, services[SERVICES];

static void install(void)
{
	char path[MAX_PATH], line[MAX_PATH + 32];
	ck_assert_uint_gt(GetModuleFileNameA(NULL, path, sizeof path), 0);
	*strrchr(path, '\\') = '\0';
	(void)snprintf(line, sizeof line, "\"%s\\..\\actor.exe\" service", path);
	scm = OpenSCManagerA(NULL, NULL, SC_MANAGER_ALL_ACCESS);
	for (int i = 0; i < SERVICES; i++) {
		services[i] = OpenServiceA(scm, UNITS[i], SERVICE_ALL_ACCESS);
		if (services[i] == NULL)
			services[i] = CreateServiceA(
			    scm, UNITS[i], NULL, SERVICE_ALL_ACCESS, SERVICE_WIN32_OWN_PROCESS,
			    SERVICE_DEMAND_START, SERVICE_ERROR_NORMAL, line, NULL, NULL,
			    i == 1 ? "failoverd.failing.service\0" : NULL, NULL, NULL);
		ck_assert_ptr_nonnull(services[i]);
	}
}

static void stop_service(void)
{
	const struct instant end = instant_plus(platform_now(), span_ms(PATIENCE_MS));
	(void)ControlService(services[0], SERVICE_CONTROL_STOP, &(SERVICE_STATUS){0});
	for (; !service_is_empty(UNITS[0]); Sleep(1))
		ck_assert(instant_before(platform_now(), end));
}

static void uninstall(void)
{
	stop_service();
	for (int i = SERVICES - 1; i >= 0; i--) {
		(void)DeleteService(services[i]);
		CloseServiceHandle(services[i]);
	}
	CloseServiceHandle(scm);
	sweep_judge();
}

static SERVICE_STATUS_PROCESS status_now(void)
{
	SERVICE_STATUS_PROCESS status;
	ck_assert(QueryServiceStatusEx(services[0], SC_STATUS_PROCESS_INFO, (BYTE *)&status,
	                               sizeof status, &(DWORD){0}));
	return status;
}

static HANDLE open_service_process(void)
{
	return OpenProcess(PROCESS_QUERY_LIMITED_INFORMATION, FALSE, status_now().dwProcessId);
}

static bool process_runs(HANDLE process)
{
	DWORD status = 0;
	return GetExitCodeProcess(process, &status) && status == STILL_ACTIVE;
}

/* Wine's manager goes on reporting a service as running after its process was killed. */
static bool service_runs(void)
{
	HANDLE process = open_service_process();
	const bool runs = status_now().dwCurrentState == SERVICE_RUNNING && process_runs(process);
	CloseHandle(process);
	return runs;
}

/* Starts the first service unless it runs, and puts it into no job. */
static void run_service(void)
{
	const struct instant end = instant_plus(platform_now(), span_ms(PATIENCE_MS));
	for (; !service_runs(); Sleep(1)) {
		ck_assert(instant_before(platform_now(), end));
		(void)StartServiceA(services[0], 0, NULL);
	}
}

static enum code look(bool is_spared, struct service_view *view, struct error *error)
{
	struct service_manager *manager = NULL;
	enum code code = service_manager_open(&manager, UNITS[0], error);
	if (code == CODE_OK && is_spared)
		service_spare(manager);
	if (code == CODE_OK)
		code = service_query(manager, view, error);
	service_manager_close(manager);
	return code;
}

/* Fault 81: a query that fails is no answer. */
START_TEST(a_service_that_runs_is_never_absent_or_down)
{
	struct service_view view;
	struct error error;
	run_service();
	while (sweep_next()) {
		sweep_begin();
		const enum code code = look(true, &view, &error);
		sweep_end();
		if (code == CODE_OK)
			sweep_expect(view.state == SERVICE_UP && view.has_processes, view.text);
		else /* CODE_INVALID would count as down */
			sweep_expect(code != CODE_INVALID && sweep_is_named(error.text),
			             error.text);
	}
}
END_TEST

/* A stop would wait for processes that are not there, until its time is over. */
START_TEST(a_stopped_service_has_no_processes_or_the_cause_is_named)
{
	struct service_view view;
	struct error error;
	run_service();
	ck_assert_int_eq(look(false, &view, NULL), CODE_OK);
	stop_service();
	while (sweep_next()) {
		sweep_begin();
		const enum code code = look(true, &view, &error);
		sweep_end();
		sweep_expect(code == CODE_OK ? !view.has_processes : sweep_is_named(error.text),
		             code == CODE_OK ? "it has processes" : error.text);
	}
}
END_TEST

START_TEST(the_guard_never_finds_a_running_service_empty)
{
	run_service();
	while (sweep_next()) {
		sweep_begin();
		const bool is_empty = service_is_empty(UNITS[0]);
		sweep_end();
		sweep_expect(!is_empty, "the service counts as empty");
	}
}
END_TEST

/* The guard repeats the kill every few milliseconds, and logs the cause that it gets. */
START_TEST(the_guard_kills_a_service_or_names_the_cause)
{
	while (sweep_next()) {
		struct error error = {0};
		run_service();
		const struct instant end = instant_plus(platform_now(), span_ms(PATIENCE_MS));
		HANDLE process = open_service_process();
		bool is_down = false;
		sweep_begin();
		while (!is_down && error.code == CODE_OK && instant_before(platform_now(), end))
			is_down = service_try_kill(UNITS[0], (struct service_mark){0}, &error);
		sweep_end();
		sweep_expect(is_down ? !process_runs(process) : sweep_is_named(error.text),
		             is_down ? "it still runs" : error.text);
		CloseHandle(process);
		stop_service();
	}
}
END_TEST

static void on_link(void *context, const char *other, unsigned effects, const char *word)
{
	(void)word;
	*(bool *)context |= strcmp(other, UNITS[0]) == 0 && (effects & LINK_STARTS) != 0;
}

/* What a service needs may belong to a role that runs elsewhere, and Windows would start it. */
START_TEST(no_dependency_is_overlooked)
{
	struct service_manager *manager = NULL;
	struct service_traits traits;
	struct error error;
	ck_assert_int_eq(service_manager_open(&manager, UNITS[1], NULL), CODE_OK);
	while (sweep_next()) {
		bool is_found = false;
		const struct service_link_sink sink = {on_link, &is_found};
		sweep_begin();
		const enum code code = service_links(manager, UNITS[1], &sink, &traits, &error);
		sweep_end();
		sweep_expect(code == CODE_OK ? is_found : sweep_is_named(error.text),
		             code == CODE_OK ? "the dependency is missing" : error.text);
	}
	service_manager_close(manager);
}
END_TEST

static bool stops_by_itself(void)
{
	const struct instant end = instant_plus(platform_now(), span_ms(PATIENCE_MS));
	for (; status_now().dwCurrentState != SERVICE_STOPPED; Sleep(1))
		if (instant_reached(platform_now(), end))
			return false;
	return true;
}

/* If its queries fail, service_order returns as soon as the service has accepted the order. */
START_TEST(a_stop_works_or_names_its_cause)
{
	struct service_manager *manager = NULL;
	struct error error;
	ck_assert_int_eq(service_manager_open(&manager, UNITS[0], NULL), CODE_OK);
	while (sweep_next()) {
		run_service();
		sweep_begin();
		const enum code code = service_order(manager, ORDER_STOP, &error);
		sweep_end();
		if (code == CODE_OK)
			sweep_expect(stops_by_itself(), "it still runs");
		else /* A refusal has a message of its own, and a list is not needed for a stop. */
			sweep_expect(code == CODE_DENIED || (sweep_is_named(error.text) &&
			                                     strstr(error.text, "list") == NULL),
			             error.text);
	}
	service_manager_close(manager);
}
END_TEST

/* Outside its job the service would outlive guard and worker. */
START_TEST(a_service_is_put_into_its_job_or_the_cause_is_named)
{
	struct service_view view;
	struct error error;
	while (sweep_next()) {
		if (!service_group_is_empty(UNITS[0]))
			stop_service();
		run_service();
		sweep_begin();
		const enum code code = look(false, &view, &error);
		sweep_end();
		sweep_expect(!service_group_is_empty(UNITS[0]) ||
		                 sweep_is_named(code == CODE_OK ? view.warning : error.text),
		             code == CODE_OK ? view.warning : error.text);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_service_that_runs_is_never_absent_or_down,
	    a_stopped_service_has_no_processes_or_the_cause_is_named,
	    the_guard_never_finds_a_running_service_empty,
	    the_guard_kills_a_service_or_names_the_cause,
	    no_dependency_is_overlooked,
	    a_stop_works_or_names_its_cause,
	    a_service_is_put_into_its_job_or_the_cause_is_named,
	};
	injector_install();
	return suite_run(
	    &(struct suite){.name = "failing services", .setup = install, .teardown = uninstall},
	    tests);
}
