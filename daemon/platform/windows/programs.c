/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Programs are beside this one, or in PATH. The directories of Unix do not count: every user may
 * create C:\usr\sbin.
 */
#include "daemon/platform/programs.h"

#include <stdlib.h>
#include <windows.h>

#include "daemon/platform/windows/arguments.h"

enum { VARIABLE_UNITS = 32768 /* the most that Windows has */ };

static bool search(const wchar_t *places, const wchar_t *name, char path[CONFIG_PATH_BYTES])
{
	static const wchar_t *const endings[] = {L".exe", L".cmd", L".ps1"};
	wchar_t found[TEXT_PATH_UNITS];
	for (size_t i = 0; i < sizeof endings / sizeof *endings; i++) {
		const DWORD length =
		    SearchPathW(places, name, endings[i], TEXT_PATH_UNITS, found, NULL);
		if (length > 0 && length < TEXT_PATH_UNITS)
			return text_from_wide(found, path, CONFIG_PATH_BYTES);
	}
	return false;
}

static bool search_beside(const wchar_t *name, char path[CONFIG_PATH_BYTES])
{
	wchar_t own[TEXT_PATH_UNITS];
	wchar_t *last = arguments_own_program(own) ? wcsrchr(own, L'\\') : NULL;
	if (last == NULL)
		return false;
	last[1] = L'\0';
	return search(own, name, path);
}

static bool search_path(const wchar_t *name, char path[CONFIG_PATH_BYTES])
{
	wchar_t *places = calloc(VARIABLE_UNITS, sizeof *places);
	const bool is_found = places != NULL &&
	                      GetEnvironmentVariableW(L"PATH", places, VARIABLE_UNITS) > 0 &&
	                      search(places, name, path);
	free(places);
	return is_found;
}

bool platform_find_program(const struct user *user, const char *name, char path[CONFIG_PATH_BYTES])
{
	wchar_t wide[TEXT_PATH_UNITS];
	return text_to_wide(name, wide, TEXT_PATH_UNITS) &&
	       (search_beside(wide, path) || search_path(wide, path)) &&
	       platform_may_use(user, path, USE_EXECUTE, NULL) == CODE_OK;
}

/* Installers often add directories to PATH that every user may write to. */
bool platform_find_agent(const char *name, char path[CONFIG_PATH_BYTES])
{
	wchar_t wide[TEXT_PATH_UNITS];
	return text_to_wide(name, wide, TEXT_PATH_UNITS) && search_beside(wide, path);
}
