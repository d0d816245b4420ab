/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Of the lines only those count here that say how the program is. A longer time for a start
 * (EXTEND_TIMEOUT_USEC) is not given: nobody could tell then how long a failover takes.
 */
#include "daemon/resource/kinds/sd_notify.h"

#include <stdio.h>
#include <string.h>

#include "config/plain.h"

static const char STATUS[] = "STATUS=";
enum { STATUS_LENGTH = sizeof STATUS - 1 };

static void hear_line(struct says *says, const char *line, size_t length)
{
	static const char *const phases[] = {
	    [SAYS_READY] = "READY=1",
	    [SAYS_RELOADING] = "RELOADING=1",
	    [SAYS_STOPPING] = "STOPPING=1",
	};
	for (enum says_phase i = SAYS_READY; i <= SAYS_STOPPING; i++)
		if (length == strlen(phases[i]) && memcmp(line, phases[i], length) == 0)
			says->phase = i;
	if (length < STATUS_LENGTH || memcmp(line, STATUS, STATUS_LENGTH) != 0)
		return;
	(void)snprintf(says->status, sizeof says->status, "%.*s", (int)(length - STATUS_LENGTH),
	               line + STATUS_LENGTH);
	plain_make(says->status);
}

void says_hear(struct says *says, const char *message)
{
	while (*message != '\0') {
		const size_t length = strcspn(message, "\n");
		hear_line(says, message, length);
		message += length + (message[length] == '\n');
	}
}

void says_text(const struct says *says, char out[DETAIL_BYTES])
{
	static const char *const words[] = {
	    [SAYS_NOTHING] = "waiting for READY=1",
	    [SAYS_READY] = "",
	    [SAYS_RELOADING] = "reloading",
	    [SAYS_STOPPING] = "stopping",
	};
	const char *word = words[says->phase];
	const bool has_both = word[0] != '\0' && says->status[0] != '\0';
	(void)snprintf(out, DETAIL_BYTES, "%s%s%s", word, has_both ? ": " : "", says->status);
}
