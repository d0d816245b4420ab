/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Loads a library from the directory of this program or from System32, and likewise those that it
 * needs. The usual search includes the working directory and PATH, where others may write.
 */
#include "daemon/platform/library.h"

#include <string.h>
#include <winsock2.h>
#include <windows.h>

/* The caller names the files of all systems. */
static HMODULE open_library(const char *file)
{
	const char *ending = strrchr(file, '.');
	if (ending == NULL || strcmp(ending, ".dll") != 0)
		return NULL;
	return LoadLibraryExA(file, NULL,
	                      LOAD_LIBRARY_SEARCH_APPLICATION_DIR | LOAD_LIBRARY_SEARCH_SYSTEM32);
}

bool library_load(const char *const *files, size_t file_count,
                  const struct library_function *functions, size_t function_count)
{
	HMODULE library = NULL;
	for (size_t i = 0; i < file_count && library == NULL; i++)
		library = open_library(files[i]);
	for (size_t i = 0; i < function_count && library != NULL; i++) {
		const FARPROC found = GetProcAddress(library, functions[i].name);
		if (found == NULL)
			return false;
		memcpy(functions[i].at, &found, sizeof found);
	}
	return library != NULL;
}

bool library_is_replaced_here(char file[LIBRARY_PATH_BYTES])
{
	file[0] = '\0';
	return false;
}

int64_t library_find_replaced(const struct child_id *child, char file[LIBRARY_PATH_BYTES])
{
	(void)child;
	file[0] = '\0';
	return 0;
}
