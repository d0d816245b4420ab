/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Replaces functions in the import table of the program. Copies of wine's core libraries would not
 * find their halves for Linux, so those libraries cannot be replaced as a whole.
 */
#include "tests/windows/stand_ins/habits.h"

#include <stdlib.h>
#include <string.h>

enum { REPLACED_MAX = 64 };

static struct {
	const char *library, *name;
	void *ours;
} replaced[REPLACED_MAX];
static unsigned replaced_count;

static void replace_in_program(const void *original, void *ours)
{
	char *program = (char *)GetModuleHandleA(NULL);
	const IMAGE_NT_HEADERS *head = (void *)(program + ((IMAGE_DOS_HEADER *)program)->e_lfanew);
	const IMAGE_DATA_DIRECTORY table =
	    head->OptionalHeader.DataDirectory[IMAGE_DIRECTORY_ENTRY_IAT];
	void **imports = (void **)(program + table.VirtualAddress);
	DWORD rights;
	for (size_t i = 0; i < table.Size / sizeof *imports; i++)
		if (imports[i] == original &&
		    VirtualProtect(&imports[i], sizeof *imports, PAGE_READWRITE, &rights))
			imports[i] = ours;
}

static FARPROC WINAPI find_function(HMODULE module, const char *name)
{
	for (unsigned i = replaced_count; i-- > 0 && !IS_INTRESOURCE(name);)
		if (strcmp(name, replaced[i].name) == 0 &&
		    module == GetModuleHandleA(replaced[i].library))
			return (FARPROC)replaced[i].ours;
	return GetProcAddress(module, name);
}

void *imports_replace(const char *library, const char *name, void *ours)
{
	const HMODULE module = GetModuleHandleA(library);
	void *previous = module == NULL ? NULL : (void *)find_function(module, name);
	if (replaced_count == REPLACED_MAX)
		abort();
	replaced[replaced_count].library = library;
	replaced[replaced_count].name = name;
	replaced[replaced_count++].ours = ours;
	if (previous != NULL)
		replace_in_program(previous, ours);
	return previous;
}

void imports_begin(void)
{
	imports_replace("kernel32.dll", "GetProcAddress", find_function);
}
