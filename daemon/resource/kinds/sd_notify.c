/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Parses the sd_notify(3) lines that describe a program's state. EXTEND_TIMEOUT_USEC is ignored: it
 * would make the time of a failover unbounded.
 */
#include "daemon/resource/kinds/sd_notify.h"

#include <stdio.h>
#include <string.h>

#include "config/text.h"

static const char STATUS[] = "STATUS=";
enum { STATUS_LENGTH = sizeof STATUS - 1 };

static void parse_line(struct sd_notify_state *says, const char *line, size_t length)
{
	static const char *const phases[] = {
	    [SD_NOTIFY_READY] = "READY=1",
	    [SD_NOTIFY_RELOADING] = "RELOADING=1",
	    [SD_NOTIFY_STOPPING] = "STOPPING=1",
	};
	for (enum sd_notify_phase i = SD_NOTIFY_READY; i <= SD_NOTIFY_STOPPING; i++)
		if (length == strlen(phases[i]) && memcmp(line, phases[i], length) == 0)
			says->phase = i;
	if (length < STATUS_LENGTH || memcmp(line, STATUS, STATUS_LENGTH) != 0)
		return;
	(void)snprintf(says->status, sizeof says->status, "%.*s", (int)(length - STATUS_LENGTH),
	               line + STATUS_LENGTH);
	plain_make(says->status);
}

void sd_notify_parse(struct sd_notify_state *says, const char *message)
{
	while (*message != '\0') {
		const size_t length = strcspn(message, "\n");
		parse_line(says, message, length);
		message += length + (message[length] == '\n');
	}
}

void sd_notify_describe(const struct sd_notify_state *says, char out[DETAIL_BYTES])
{
	static const char *const words[] = {
	    [SD_NOTIFY_NOTHING] = "waiting for READY=1",
	    [SD_NOTIFY_READY] = "",
	    [SD_NOTIFY_RELOADING] = "reloading",
	    [SD_NOTIFY_STOPPING] = "stopping",
	};
	const char *word = words[says->phase];
	const bool has_both = word[0] != '\0' && says->status[0] != '\0';
	(void)snprintf(out, DETAIL_BYTES, "%s%s%s", word, has_both ? ": " : "", says->status);
}
