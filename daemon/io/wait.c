/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The pause and the deadline of every polling loop of a command.
 */
#include "daemon/io/wait.h"

#include <uv.h>

#include "daemon/platform/platform.h"
#include "daemon/platform/process.h"

struct instant wait_deadline(struct span limit)
{
	return instant_plus(platform_now(), limit);
}

bool wait_again(struct instant until, unsigned pause_ms)
{
	if (instant_reached(platform_now(), until))
		return false;
	uv_sleep(pause_ms);
	return true;
}

enum code wait_for_lock(const char *path, struct span limit, struct error *error)
{
	enum { PAUSE_MS = 50 };
	const struct instant end = wait_deadline(limit);
	enum code code;

	while ((code = platform_lock(path, error)) == CODE_EXISTS && wait_again(end, PAUSE_MS))
		continue;
	return code;
}
