/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Controls IIS through appcmd.exe. Only the values of attributes are interpreted, as its messages
 * are translated. An answer that is not understood never means "stopped".
 */
#include "daemon/platform/windows/service/iis.h"

#include <stdio.h>
#include <string.h>

#include "config/service.h"
#include "daemon/platform/windows/process/spawn.h"
#include "daemon/platform/windows/service/scm.h"

enum {
	ANSWER_BYTES = 200,
	PIPE_BYTES = 64 * 1024,
	PATIENCE_MS = 30000,
	PENDING_MS = 200,
	EXIT_EMPTY_LIST = 1
};

static const struct kind {
	const char *prefix, *object, *get_automatic, *set_manual;
	const wchar_t *service; /* the Windows service that runs units of this kind */
	int stop_ms;            /* IIS gives the processes of a pool 90 s by default */
} kinds[] = {
    {UNIT_IIS_SITE, "site", "/text:serverAutoStart", "/serverAutoStart:false", L"W3SVC", 0},
    {UNIT_IIS_POOL, "apppool", "/text:autoStart", "/autoStart:false", L"WAS", 100000},
};

static const struct kind *kind_of(const char *unit)
{
	for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++)
		if (strncmp(unit, kinds[i].prefix, strlen(kinds[i].prefix)) == 0)
			return &kinds[i];
	return NULL;
}

bool iis_is_unit(const char *unit)
{
	return kind_of(unit) != NULL;
}

struct answer {
	DWORD exit_code;
	char line[ANSWER_BYTES]; /* the first line of output */
};

/* Waits for appcmd.exe, and reads its exit code and first line. Returns a Windows error code. */
static DWORD collect(HANDLE process, HANDLE pipe, struct answer *answer)
{
	DWORD length = 0;
	const DWORD result = WaitForSingleObject(process, PATIENCE_MS);
	if (result != WAIT_OBJECT_0) {
		const DWORD reason = result == WAIT_TIMEOUT ? ERROR_TIMEOUT : GetLastError();
		(void)TerminateProcess(process, reason);
		return reason;
	}
	if (!GetExitCodeProcess(process, &answer->exit_code) ||
	    !PeekNamedPipe(pipe, answer->line, ANSWER_BYTES - 1, &length, NULL, NULL))
		return GetLastError();
	answer->line[length] = '\0';
	const char *text = answer->line + strspn(answer->line, "\r\n");
	memmove(answer->line, text, strlen(text) + 1);
	answer->line[strcspn(answer->line, "\r\n")] = '\0';
	return NO_ERROR;
}

/* Runs appcmd.exe with these arguments. Returns a Windows error code. */
static DWORD run(const char *const *words, struct answer *answer)
{
	SECURITY_ATTRIBUTES inherited = {.nLength = sizeof inherited, .bInheritHandle = TRUE};
	struct arguments arguments;
	wchar_t system[MAX_PATH];
	PROCESS_INFORMATION made;
	HANDLE from, to;
	if (GetSystemDirectoryW(system, MAX_PATH) == 0 || !arguments_join(words, arguments.line))
		return ERROR_INVALID_PARAMETER;
	(void)wide_format(arguments.program, TEXT_PATH_UNITS, L"%ls\\inetsrv\\appcmd.exe", system);
	if (!CreatePipe(&from, &to, &inherited, PIPE_BYTES))
		return GetLastError();
	const struct launch launch = {.program = arguments.program,
	                              .line = arguments.line,
	                              .flags = DETACHED_PROCESS,
	                              .standard = {to, to, to}};
	DWORD reason = launch_process(&launch, &made) ? NO_ERROR : GetLastError();
	if (reason == NO_ERROR) {
		reason = collect(made.hProcess, from, answer);
		CloseHandle(made.hThread);
		CloseHandle(made.hProcess);
	}
	CloseHandle(from);
	CloseHandle(to);
	return reason;
}

/* Applies an appcmd verb to the unit; `option` may be NULL. Returns CODE_NOT_FOUND if this host
 * lacks the unit or IIS. */
static enum code appcmd(const char *verb, const char *unit, const char *option,
                        struct answer *answer, struct error *error)
{
	const struct kind *kind = kind_of(unit);
	const bool is_list = strcmp(verb, "list") == 0;
	char which[SERVICE_ID_BYTES + 16];
	/* `list` filters by the name attribute, because a bare identifier could be taken for a
	 * URL. */
	(void)snprintf(which, sizeof which, "/%s%sname:%s", is_list ? "" : kind->object,
	               is_list ? "" : ".", unit + strlen(kind->prefix));
	*answer = (struct answer){0};
	const DWORD reason = run(
	    (const char *const[]){"appcmd.exe", verb, kind->object, which, option, NULL}, answer);
	if (reason != NO_ERROR)
		return system_failure(error, reason, "%s: cannot run appcmd.exe of IIS", unit);
	if (is_list && answer->exit_code <= EXIT_EMPTY_LIST && answer->line[0] == '\0')
		return error_set(error, CODE_NOT_FOUND, "%s: IIS has no such %s", unit,
		                 kind->object);
	if (answer->exit_code != 0)
		return error_set(error, CODE_SYSTEM, "%s: appcmd.exe %s exited with %lu: %s", unit,
		                 verb, answer->exit_code, answer->line);
	return CODE_OK;
}

static bool is_stopped(SC_HANDLE manager, const wchar_t *name)
{
	SERVICE_STATUS_PROCESS status;
	SC_HANDLE service = OpenServiceW(manager, name, SERVICE_QUERY_STATUS);
	if (service == NULL)
		return false;
	const bool is_so = scm_query(service, &status) && status.dwCurrentState == SERVICE_STOPPED;
	CloseServiceHandle(service);
	return is_so;
}

enum code iis_query(SC_HANDLE manager, const char *unit, struct service_view *view,
                    struct error *error)
{
	static const char *const states[] = {[SERVICE_DOWN] = "stopped",
	                                     [SERVICE_STARTING] = "starting",
	                                     [SERVICE_UP] = "started",
	                                     [SERVICE_STOPPING] = "stopping"};
	struct answer answer;
	struct error why;
	const enum code code = appcmd("list", unit, "/text:state", &answer, &why);
	view->stop_timeout = span_ms(kind_of(unit)->stop_ms);
	for (size_t i = 0; code == CODE_OK && i < sizeof states / sizeof *states; i++) {
		if (states[i] == NULL || _stricmp(answer.line, states[i]) != 0)
			continue;
		view->state = (enum service_state)i;
		(void)snprintf(view->text, sizeof view->text, "%s", states[i]);
		return CODE_OK;
	}
	if (code == CODE_NOT_FOUND || is_stopped(manager, kind_of(unit)->service)) {
		view->state = code == CODE_NOT_FOUND ? SERVICE_ABSENT : SERVICE_DOWN;
		(void)snprintf(view->text, sizeof view->text, "%.199s",
		               code == CODE_NOT_FOUND ? why.text : "stopped: IIS is not running");
		return CODE_OK;
	}
	return code != CODE_OK
	           ? error_set(error, CODE_SYSTEM, "%s", why.text)
	           : error_set(error, CODE_SYSTEM, "%s: IIS reports the unexpected state '%s'",
	                       unit, answer.line);
}

enum code iis_order(SC_HANDLE manager, const char *unit, bool is_start, struct error *error)
{
	struct service_view view;
	struct answer answer;
	enum code code;
	/* IIS refuses commands during a transition, and refuses to stop a unit that is stopped. */
	while ((code = iis_query(manager, unit, &view, error)) == CODE_OK &&
	       (view.state == SERVICE_STARTING || view.state == SERVICE_STOPPING))
		Sleep(PENDING_MS);
	if (code != CODE_OK || (view.state == SERVICE_UP) == is_start)
		return code;
	code = appcmd(is_start ? "start" : "stop", unit, NULL, &answer, error);
	/* The IIS tools may make a start permanent, so that the unit would start again after a
	 * reboot. */
	return code == CODE_OK ? iis_set_manual(unit, NULL, error) : code;
}

enum code iis_is_automatic(const char *unit, bool *is_automatic, struct error *error)
{
	struct answer answer;
	const enum code code = appcmd("list", unit, kind_of(unit)->get_automatic, &answer, error);
	*is_automatic = _stricmp(answer.line, "false") != 0;
	return code;
}

enum code iis_set_manual(const char *unit, void (*changed)(const char *unit, const char *how),
                         struct error *error)
{
	struct answer answer;
	bool is_automatic;
	if (iis_is_automatic(unit, &is_automatic, NULL) == CODE_OK && !is_automatic)
		return CODE_OK;
	const enum code code = appcmd("set", unit, kind_of(unit)->set_manual, &answer, error);
	if (code == CODE_OK && changed != NULL)
		changed(unit, "no longer starts automatically with IIS");
	return code;
}
