/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the descendants of this process without a control group. A subreaper inherits its orphaned
 * descendants, so the chain of parents leads to this process even from a server that has detached.
 */
#include <dirent.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/platform/child.h"
#include "daemon/platform/linux/process/procfs.h"

void platform_descendants_track(void)
{
	(void)prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0);
}

void platform_descendants_collect(bool (*is_watched)(void *context, int64_t pid), void *context)
{
	for (;;) {
		siginfo_t info = {0};
		if (waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT) != 0 || info.si_pid == 0 ||
		    is_watched(context, info.si_pid))
			return;
		(void)waitpid(info.si_pid, NULL, 0);
	}
}

/* Returns whether the process descends from a child that we started. Each such child has its own
 * session; a process in our session was inherited from a shell. */
static bool is_descendant(struct process process)
{
	while (process.parent != getpid())
		if (process.parent <= 1 || !procfs_query(process.parent, &process))
			return false;
	return process.session != getsid(0);
}

/* Signals every descendant, and returns whether there is any. */
static bool signal_descendants(int signal)
{
	DIR *all = opendir("/proc");
	bool has_any = false;
	if (all == NULL)
		return false;
	for (const struct dirent *entry = readdir(all); entry != NULL; entry = readdir(all)) {
		struct process process;
		const int64_t pid = strtoll(entry->d_name, NULL, 10);
		if (pid <= 1 || !procfs_query(pid, &process) || !is_descendant(process))
			continue;
		(void)procfs_signal(pid, process.started, signal);
		has_any = true;
	}
	closedir(all);
	return has_any;
}

/* All descendants are stopped first, so that none can react to the death of another. */
bool platform_descendants_kill(void)
{
	return !signal_descendants(SIGSTOP) || !signal_descendants(SIGKILL);
}
