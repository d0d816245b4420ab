/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the service control manager knows of programs.
 */
#include "daemon/platform/services.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <windows.h>

#include "config/unit.h"
#include "daemon/platform/windows/scm.h"
#include "daemon/platform/windows/text.h"

enum { CONFIG_BYTES = 8 * 1024 /* the most Windows has */ };

static const char *word_of(const struct command *command, unsigned number)
{
	const char *word = command->words;
	while (number-- > 0)
		word += strlen(word) + 1;
	return word;
}

/* --- one service */

static bool is_restarted(SC_HANDLE handle)
{
	union {
		SERVICE_FAILURE_ACTIONSW actions;
		BYTE room[CONFIG_BYTES];
	} answer;
	DWORD size;
	if (!QueryServiceConfig2W(handle, SERVICE_CONFIG_FAILURE_ACTIONS, answer.room,
	                          sizeof answer, &size))
		return false;
	for (DWORD i = 0; i < answer.actions.cActions; i++)
		if (answer.actions.lpsaActions[i].Type == SC_ACTION_RESTART)
			return true;
	return false;
}

static void describe(const wchar_t *name, SC_HANDLE handle, const QUERY_SERVICE_CONFIGW *config,
                     struct service *service)
{
	SERVICE_STATUS_PROCESS status;
	char title[SERVICE_NAME_BYTES];
	(void)scm_unit_of(name, service->name);
	(void)text_from_wide(name, title, sizeof title);
	service->is_active = scm_query(handle, &status) && status.dwCurrentState != SERVICE_STOPPED;
	service->is_masked = config->dwStartType == SERVICE_DISABLED;
	service->is_restarted = is_restarted(handle);
	service->is_automatic = config->dwStartType == SERVICE_AUTO_START;
	if (service->is_automatic)
		(void)snprintf(service->wanted_by, sizeof service->wanted_by, "Windows");
	(void)snprintf(service->remedy, sizeof service->remedy,
	               "sc.exe config \"%s\" start= demand", title);
}

/* The path may be in quotation marks, and arguments may follow. */
static bool runs(const wchar_t *line, const wchar_t *program)
{
	const size_t length = wcslen(program);
	const bool is_quoted = *line == L'"';
	line += is_quoted;
	return _wcsnicmp(line, program, length) == 0 &&
	       (line[length] == L'\0' || line[length] == (is_quoted ? L'"' : L' '));
}

struct search {
	SC_HANDLE manager;
	const wchar_t *program; /* NULL: whatever it runs */
	void (*found)(void *context, const struct service *service);
	void *context;
};

static void look_at(const struct search *search, const wchar_t *name)
{
	union {
		QUERY_SERVICE_CONFIGW config;
		BYTE room[CONFIG_BYTES];
	} answer;
	DWORD size;
	struct service service = {.is_named = search->program == NULL};
	SC_HANDLE handle =
	    OpenServiceW(search->manager, name, SERVICE_QUERY_CONFIG | SERVICE_QUERY_STATUS);
	const bool is_known =
	    handle != NULL && QueryServiceConfigW(handle, &answer.config, sizeof answer, &size);
	if (is_known)
		describe(name, handle, &answer.config, &service);
	else
		(void)scm_unit_of(name, service.name);
	service.is_absent = !is_known;
	if (handle != NULL)
		CloseServiceHandle(handle);
	if (search->program == NULL ||
	    (is_known && runs(answer.config.lpBinaryPathName, search->program)))
		search->found(search->context, &service);
}

/* --- all of them */

static void look_at_all(const struct search *search)
{
	DWORD size = 0, more, count = 0;
	(void)EnumServicesStatusExW(search->manager, SC_ENUM_PROCESS_INFO, SERVICE_WIN32,
	                            SERVICE_STATE_ALL, NULL, 0, &size, &count, NULL, NULL);
	ENUM_SERVICE_STATUS_PROCESSW *all = malloc(size);
	if (all != NULL &&
	    EnumServicesStatusExW(search->manager, SC_ENUM_PROCESS_INFO, SERVICE_WIN32,
	                          SERVICE_STATE_ALL, (BYTE *)all, size, &more, &count, NULL, NULL))
		for (DWORD i = 0; i < count; i++)
			look_at(search, all[i].lpServiceName);
	free(all);
}

/* "failoverd unit start NAME", "sc.exe start NAME", "net.exe start NAME". */
static const char *name_in(const struct command *command)
{
	static const char *const programs[] = {COMMAND_SELF, "sc.exe", "net.exe"};
	const char *program = command->words;
	const char *last = strrchr(program, '\\');
	const unsigned verb = strcmp(program, COMMAND_SELF) == 0 ? 2 : 1;
	program = last == NULL ? program : last + 1;
	if (command->word_count < verb + 2 || strcmp(word_of(command, verb), "start") != 0)
		return NULL;
	for (size_t i = 0; i < sizeof programs / sizeof *programs; i++)
		if (_stricmp(program, programs[i]) == 0)
			return word_of(command, verb + 1);
	return NULL;
}

void services_of(const struct command *command,
                 void (*found)(void *context, const struct service *service), void *context)
{
	wchar_t name[SCM_NAME_UNITS], program[TEXT_PATH_UNITS];
	const char *named = name_in(command);
	struct search search = {.found = found, .context = context};
	if (command->word_count > 0)
		search.manager =
		    OpenSCManagerW(NULL, NULL, SC_MANAGER_CONNECT | SC_MANAGER_ENUMERATE_SERVICE);
	if (search.manager == NULL)
		return;
	if (named != NULL && scm_name_of(named, name)) {
		look_at(&search, name);
	} else if (text_to_wide(command->words, program, TEXT_PATH_UNITS)) {
		search.program = program;
		look_at_all(&search);
	}
	CloseServiceHandle(search.manager);
}

void services_named(const struct command *command, void (*found)(void *context, const char *name),
                    void *context)
{
	char unit[CONFIG_UNIT_BYTES];
	const char *named = name_in(command);
	if (named != NULL && unit_of_service(named, unit))
		found(context, unit);
}

/* --- processes */

/* Other processes do not tell all users here what they were started with. */
int64_t services_process(const struct command *command)
{
	(void)command;
	return 0;
}
