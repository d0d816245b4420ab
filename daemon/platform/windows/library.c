/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Loads a library and its dependencies from System32 only. The usual search includes the working
 * directory and PATH, where other users may write.
 */
#include "daemon/platform/library.h"

#include "daemon/platform/windows/system.h"

bool library_load(const char *const *files, size_t file_count,
                  const struct library_function *functions, size_t function_count)
{
	for (size_t i = 0; i < file_count; i++)
		if (system_load(files[i], functions, function_count, NULL) == CODE_OK)
			return true;
	return false;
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
