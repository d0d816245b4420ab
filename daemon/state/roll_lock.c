/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The lock file is never removed: that could give two rolls a lock each.
 */
#include "daemon/state/roll_lock.h"

#include "daemon/io/file.h"
#include "daemon/platform/process.h"

static const char NAME[] = "roll.lock";

enum code roll_lock_take(const char *state_dir, struct error *error)
{
	char path[FILE_PATH_BYTES];
	enum code code = file_path(path, state_dir, NAME, error);

	if (code == CODE_OK)
		code = platform_lock(path, error);
	if (code != CODE_EXISTS)
		return code;
	const struct error holder = *error;
	return error_set(error, code,
	                 "another `failoverd roll` is running on this host: %s; try again later",
	                 holder.text);
}

bool roll_lock_is_taken(const char *state_dir)
{
	char path[FILE_PATH_BYTES];

	return file_path(path, state_dir, NAME, NULL) == CODE_OK &&
	       platform_check_lock(path, NULL) == CODE_EXISTS;
}
