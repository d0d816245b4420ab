/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Loads a library at run time, through libuv.
 */
#include "daemon/platform/library.h"

#include <string.h>
#include <uv.h>

bool library_load(const char *const *files, size_t file_count,
                  const struct library_function *functions, size_t function_count)
{
	uv_lib_t library = {0};
	int failed = -1;

	for (size_t i = 0; i < file_count && failed != 0; i++) {
		failed = uv_dlopen(files[i], &library);
		if (failed != 0)
			uv_dlclose(&library); /* frees libuv's error message */
	}
	for (size_t i = 0; i < function_count && failed == 0; i++) {
		void *found = NULL;

		failed = uv_dlsym(&library, functions[i].name, &found);
		memcpy(functions[i].at, &found, sizeof found);
	}
	return failed == 0;
}
