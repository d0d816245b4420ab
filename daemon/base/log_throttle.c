/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Logs repeats at powers of two: a day of attempts every five seconds gives 15 lines.
 */
#include "daemon/base/log_throttle.h"

#include <stdio.h>
#include <string.h>

bool refrain_is_due(struct refrain *refrain, const char *text)
{
	if (strncmp(refrain->text, text, sizeof refrain->text - 1) != 0) {
		(void)snprintf(refrain->text, sizeof refrain->text, "%s", text);
		refrain->times = 0;
	}
	refrain->times++;
	return (refrain->times & (refrain->times - 1)) == 0;
}
