/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Installs the habits of Windows in each program that loads this library, except in wine's own.
 */
#include "tests/windows/stand_ins/habits.h"

#include <string.h>

static bool belongs_to_wine(void)
{
	static const char directory[] = "C:\\windows\\";
	char program[MAX_PATH] = "";
	GetModuleFileNameA(NULL, program, sizeof program);
	return _strnicmp(program, directory, strlen(directory)) == 0;
}

/* Linux shows neither the parent nor the environment of a process under wine. Tests recognize a
 * worker by this open file; wine gets a descriptor for a file only when it is read. */
static void mark_worker(void)
{
	char channel[256];
	if (GetEnvironmentVariableA("FAILOVERD_GUARD", channel, sizeof channel) > 0 &&
	    strstr(channel, "deputy") == NULL)
		ReadFile(CreateFileA("C:\\lab\\worker", GENERIC_READ, FILE_SHARE_READ, NULL,
		                     OPEN_ALWAYS, 0, NULL),
		         channel, 1, &(DWORD){0}, NULL);
}

BOOL WINAPI DllMain(HINSTANCE self, DWORD reason, void *unused)
{
	(void)self, (void)unused;
	if (reason != DLL_PROCESS_ATTACH || belongs_to_wine())
		return TRUE;
	mark_worker();
	imports_begin();
	tokens_begin();
	logons_begin();
	binding_begin();
	scanning_begin();
	pipe_rights_begin();
	stalling_begin();
	services_begin();
	network_begin();
	/* Only the machines of tests/real/mixed/injection have it. It wraps the stand-ins, too. */
	LoadLibraryA("C:\\lab\\injector.dll");
	return TRUE;
}
