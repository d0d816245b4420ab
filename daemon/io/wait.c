/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The pause and the deadline of every polling loop of a command.
 */
#include "daemon/io/wait.h"

#include <uv.h>

#include "daemon/platform/platform.h"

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
