/* SPDX-License-Identifier: Apache-2.0 */
/*
 * injector.dll, which the stand-ins load into guard, worker and helpers. All of them count their
 * calls in the mapped file C:\call-sites. The campaign maps that file, too, and writes there which
 * sites fail. tests/real/mixed/injection/sites.py has the same layout.
 */
#include <assert.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

#include "tests/windows/injection/injector.h"

enum { SLOTS = 4096, FUNCTION_BYTES = 64, PROCESS_BYTES = 32, TEXT_BYTES = 120 };

struct slot {
	_Atomic uint64_t key;  /* 0: the slot is free */
	_Atomic uint32_t site; /* written after the names */
	_Atomic uint32_t calls, failures;
	_Atomic int32_t owed; /* so many more calls fail */
	uint32_t error;       /* with this one of the function's errors, counted from 0 */
	uint32_t number;      /* of that error, once it was injected */
	LARGE_INTEGER since;  /* the performance counter at the first failure */
	char function[FUNCTION_BYTES], process[PROCESS_BYTES];
	char text[TEXT_BYTES]; /* the system's words for that error */
};
static_assert(sizeof(struct slot) == 256, "sites.py knows the layout");

static struct slot *slots;
static char process[PROCESS_BYTES];

/* FNV-1a. */
static uint64_t hash(uint64_t sum, const char *text)
{
	for (; *text != '\0'; text++)
		sum = (sum ^ (uint8_t)*text) * 0x100000001b3;
	return sum;
}

static struct slot *slot_of(const char *function, uint32_t site)
{
	const uint64_t key = hash(hash(0xcbf29ce484222325 ^ site, function), process) | 1;
	for (uint64_t i = key >> 32;; i++) {
		struct slot *slot = &slots[i % SLOTS];
		uint64_t found = 0;
		if (atomic_compare_exchange_strong(&slot->key, &found, key)) {
			(void)snprintf(slot->function, FUNCTION_BYTES, "%s", function);
			memcpy(slot->process, process, PROCESS_BYTES);
			slot->site = site;
			return slot;
		}
		if (found == key)
			return slot;
	}
}

DWORD injector_choose(const struct function *function, uint32_t site)
{
	struct slot *slot = slot_of(function->name, site);
	slot->calls++;
	if (slot->owed <= 0 || slot->owed-- <= 0)
		return 0;
	const DWORD error = function->errors[slot->error];
	if (slot->number != error &&
	    FormatMessageA(FORMAT_MESSAGE_FROM_SYSTEM | FORMAT_MESSAGE_IGNORE_INSERTS, NULL, error,
	                   0, slot->text, TEXT_BYTES, NULL) == 0)
		slot->text[0] = '\0';
	slot->number = error;
	if (slot->failures++ == 0)
		(void)QueryPerformanceCounter(&slot->since);
	return error;
}

/* Names this process "guard", "worker", or after its internal command. While the file
 * C:\lab\commands exists, a command is named "command" or "tools", after its program. False: this
 * process is none of those. */
static BOOL name_process(void)
{
	const char *line = GetCommandLineA(), *helper = strstr(line, " internal ");
	const BOOL has_commands =
	    GetFileAttributesA("C:\\lab\\commands") != INVALID_FILE_ATTRIBUTES;
	char kind[12], verb[12];
	if (has_commands && GetModuleHandleA("failoverd-tools.exe") != NULL)
		(void)snprintf(process, sizeof process, "tools");
	else if (helper != NULL && sscanf(helper, " internal %11s %11s", kind, verb) == 2)
		(void)snprintf(process, sizeof process, "%s %s", kind,
		               strcmp(kind, "unit") == 0 ? verb : "helper");
	else if (strstr(line, " run ") != NULL)
		(void)snprintf(process, sizeof process, "%s",
		               GetEnvironmentVariableA("FAILOVERD_GUARD", NULL, 0) > 0 ? "worker"
		                                                                       : "guard");
	else if (has_commands && GetModuleHandleA("failoverd.exe") != NULL)
		(void)snprintf(process, sizeof process, "command");
	return process[0] != '\0';
}

BOOL WINAPI DllMain(HINSTANCE self, DWORD reason, void *unused);
BOOL WINAPI DllMain(HINSTANCE self, DWORD reason, void *unused)
{
	(void)self, (void)unused;
	if (reason != DLL_PROCESS_ATTACH || !name_process())
		return TRUE;
	HANDLE file = CreateFileA("C:\\call-sites", GENERIC_READ | GENERIC_WRITE,
	                          FILE_SHARE_READ | FILE_SHARE_WRITE, NULL, OPEN_EXISTING, 0, NULL);
	HANDLE section = CreateFileMappingA(file, NULL, PAGE_READWRITE, 0, 0, NULL);
	slots = MapViewOfFile(section, FILE_MAP_WRITE, 0, 0, SLOTS * sizeof *slots);
	CloseHandle(section);
	CloseHandle(file);
	if (slots != NULL)
		injector_install();
	return slots != NULL;
}
