/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Where distributions put programs: PATH of a daemon is that of whatever started it.
 */
#include "daemon/platform/programs.h"

#include <stdio.h>

bool platform_find_program(const struct user *user, const char *name, char path[CONFIG_PATH_BYTES])
{
	static const char *const places[] = {"/usr/sbin", "/usr/local/sbin", "/sbin",
	                                     "/usr/bin",  "/usr/local/bin",  "/bin"};
	for (size_t i = 0; i < sizeof places / sizeof *places; i++)
		if (snprintf(path, CONFIG_PATH_BYTES, "%s/%s", places[i], name) <
		        CONFIG_PATH_BYTES &&
		    platform_may_use(user, path, USE_EXECUTE, NULL) == CODE_OK)
			return true;
	return false;
}

bool platform_find_agent(const char *name, char path[CONFIG_PATH_BYTES])
{
	return platform_find_program(NULL, name, path);
}
