/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One line: a version, the epoch, and 0 or 1.
 */
#include "daemon/resource/hook_debt.h"

#include <inttypes.h>
#include <stdio.h>

#include "daemon/file.h"
#include "daemon/resource/run_file.h"
#include "proto/limits.h"

enum { LINE_BYTES = 64, FILE_NAME_BYTES = NAME_BYTES + 8 };

static void name_of(const char *role, char name[FILE_NAME_BYTES])
{
	(void)snprintf(name, FILE_NAME_BYTES, "hook.%s", role);
}

struct hook_debt hook_debt_find(const char *run_dir, const char *role)
{
	char name[FILE_NAME_BYTES], path[FILE_PATH_BYTES], line[LINE_BYTES] = "", digit;
	uint64_t epoch;
	size_t length;
	name_of(role, name);
	if (file_path(path, run_dir, name, NULL) != CODE_OK ||
	    file_read_own(path, (uint8_t *)line, sizeof line - 1, &length, NULL) != CODE_OK ||
	    sscanf(line, "failoverd-hook 1 %" SCNu64 " %c", &epoch, &digit) != 2)
		return (struct hook_debt){0};
	return (struct hook_debt){epoch, digit == '1'};
}

enum code hook_debt_record(struct hook_debt debt, const char *run_dir, const char *role,
                           struct error *error)
{
	char name[FILE_NAME_BYTES], line[LINE_BYTES];
	const int length = snprintf(line, sizeof line, "failoverd-hook 1 %" PRIu64 " %d\n",
	                            debt.epoch, debt.is_prepared);
	name_of(role, name);
	return run_file_replace(run_dir, name, line, (size_t)length, error);
}
