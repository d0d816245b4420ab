/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The deputy's view of the guard on Linux. The guard is alive for as long as it is the parent.
 */
#include "daemon/platform/guard_watch.h"

#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "daemon/platform/linux/process/guard_channel.h"
#include "daemon/platform/linux/process/procfs.h"

/* How often to look for the guard and at the clock if the kernel has no pidfd. */
enum { POLL_MS = 20 };

bool guard_watch_open(struct guard_watch *watch)
{
	watch->pid = guard_host_inherit_pid(GUARD_DEPUTY_OF_NAME);
	if (watch->pid == 0)
		return false;
	/* The name differs so that `pkill failoverd` and killall(1) leave this process alone. */
	(void)prctl(PR_SET_NAME, "lease-deputy", 0, 0, 0);
	watch->is_managed = getenv(GUARD_MANAGED_NAME) != NULL;
	watch->end = procfs_open(watch->pid);
	watch->timer = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC);
	return true;
}

bool guard_watch_wait(struct guard_watch *watch, struct instant until)
{
	struct pollfd events[] = {{(int)watch->end, POLLIN, 0}, {(int)watch->timer, POLLIN, 0}};
	guard_host_set_timer((int)watch->timer, until);
	if (getppid() == watch->pid)
		(void)poll(events, 2, watch->end < 0 || watch->timer < 0 ? POLL_MS : -1);
	return getppid() == watch->pid;
}

void guard_watch_kill(struct guard_watch *watch)
{
	if (getppid() == watch->pid)
		(void)kill((pid_t)watch->pid, SIGKILL);
}

/* The exec only replaces the deputy's title, so a failure does no harm. */
void guard_watch_succeed(struct guard_watch *watch, char *const argv[])
{
	(void)watch;
	execv("/proc/self/exe", argv);
}
