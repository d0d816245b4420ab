/* SPDX-License-Identifier: Apache-2.0 */
/*
 * systemd starts each command of a unit as a child of its own, in a new session. While a run of the
 * unit lasts, the commands that start after it was seen up are those that reload or stop it.
 */
#include "daemon/platform/linux/stop_commands.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "daemon/platform/platform.h"
#include "daemon/platform/service_manager.h"

enum { ANCESTORS_MAX = 32, STAT_BYTES = 1024, FORKED_WITHOUT_EXEC = 0x40 };

static const int64_t SECOND_NS = 1000000000;

struct process {
	long parent, session;
	long long started;  /* in ticks since the boot */
	bool is_plain_fork; /* of a program other than systemd */
};

static bool read_process(long pid, struct process *process)
{
	char path[64], text[STAT_BYTES];
	unsigned flags;
	(void)snprintf(path, sizeof path, "/proc/%ld/stat", pid);
	const int fd = open(path, O_RDONLY | O_CLOEXEC);
	const ssize_t length = fd < 0 ? -1 : read(fd, text, sizeof text - 1);
	if (fd >= 0)
		(void)close(fd);
	text[length < 0 ? 0 : length] = '\0';
	const char *name = strchr(text, '('), *rest = strrchr(text, ')');
	if (name == NULL || rest == NULL ||
	    sscanf(
		rest,
		") %*c %ld %*d %ld %*d %*d %u %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %lld",
		&process->parent, &process->session, &flags, &process->started) != 4)
		return false;
	/* Until it runs the command, systemd's child is called "(command)". */
	process->is_plain_fork = (flags & FORKED_WITHOUT_EXEC) != 0 && name[1] != '(';
	return true;
}

/* systemd makes this link when a run begins, and removes it when the unit has stopped. */
bool stop_commands_are_possible(const char *unit, struct service_mark mark)
{
	char path[SERVICE_ID_BYTES + 64];
	struct stat link;
	struct timespec now;
	(void)snprintf(path, sizeof path, "/run/systemd/units/invocation:%s", unit);
	if (mark.up_at.ns == 0 || lstat(path, &link) != 0)
		return false;
	const struct span since_up = instant_since(platform_now(), mark.up_at);
	(void)clock_gettime(CLOCK_REALTIME, &now);
	return (now.tv_sec - link.st_mtim.tv_sec) * SECOND_NS + now.tv_nsec -
	           link.st_mtim.tv_nsec >=
	       since_up.ns;
}

bool stop_commands_include(struct service_mark mark, long pid)
{
	const long long up_tick = mark.up_at.ns / (SECOND_NS / sysconf(_SC_CLK_TCK));
	struct process process;
	for (int i = 0; i < ANCESTORS_MAX && read_process(pid, &process); i++) {
		if (process.started < up_tick || pid == mark.main_pid)
			return false;
		if (process.parent != 1)
			pid = process.parent;
		else if (process.session <= 1) /* just made, and still in systemd's session */
			return true;
		else if (process.session != pid) /* an orphan */
			pid = process.session;
		else
			return !process.is_plain_fork;
	}
	return false;
}
