/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The host's log on Linux. The service manager collects standard error, and events have no numbers.
 */
#include "daemon/platform/host_log.h"

#include <stdio.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

/* Room for a journal entry: a log line and the fields around it. */
enum { ENTRY_BYTES = 1024 };

void host_log_write(enum event_id id, enum log_level level, const char *line)
{
	(void)id;
	(void)level;
	(void)line;
}

void host_log_finish(void)
{
}

/* Uses the journal's native protocol; the journal adds the sender's unit. Output is rate-limited,
 * so a socket for each line is cheap enough. */
bool host_log_output(const char *resource, int priority, const char *line)
{
	static const struct sockaddr_un journal = {.sun_family = AF_UNIX,
	                                           .sun_path = "/run/systemd/journal/socket"};
	char entry[ENTRY_BYTES];
	const int length =
	    snprintf(entry, sizeof entry,
	             "SYSLOG_IDENTIFIER=failoverd/%s\nSYSLOG_FACILITY=3\nPRIORITY=%d\nMESSAGE=%s\n",
	             resource, priority, line);
	const int fd = length < ENTRY_BYTES ? socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0) : -1;
	if (fd < 0)
		return false;
	const ssize_t sent = sendto(fd, entry, (size_t)length, MSG_NOSIGNAL,
	                            (const struct sockaddr *)&journal, sizeof journal);
	close(fd);
	return sent == length;
}

void host_log_trim(int out)
{
	(void)out;
}
