/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Logs repeats at powers of two: a day of attempts every five seconds gives 15 lines.
 */
#include "daemon/base/log_throttle.h"

#include <stdio.h>
#include <string.h>

bool log_throttle_is_due(struct log_throttle *throttle, const char *text)
{
	if (strncmp(throttle->text, text, sizeof throttle->text - 1) != 0) {
		(void)snprintf(throttle->text, sizeof throttle->text, "%s", text);
		throttle->times = 0;
	}
	throttle->times++;
	return (throttle->times & (throttle->times - 1)) == 0;
}
