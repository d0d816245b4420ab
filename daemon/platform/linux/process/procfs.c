/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Inspects and kills processes through /proc. A pid alone is never trusted.
 */
#include "daemon/platform/linux/process/procfs.h"

#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "daemon/platform/linux/process/starter_link.h"

enum { WORD_BYTES = 24, STAT_BYTES = 1024, ENVIRONMENT_BYTES = 65536, PATH_BYTES = 64 };

/* PF_FORKNOEXEC, which ps(1) lists under PROCESS FLAGS, and PF_SIGNALED. */
enum { FLAG_ONLY_FORKED = 0x40, FLAG_SIGNALED = 0x400 };

static ssize_t read_file(int64_t pid, const char *name, char *text, size_t size)
{
	char path[PATH_BYTES];
	snprintf(path, sizeof path, "/proc/%" PRId64 "/%s", pid, name);
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return -1;
	size_t length = 0;
	ssize_t got = 1;
	while (got > 0 && length < size - 1) {
		got = read(fd, text + length, size - 1 - length);
		length += got > 0 ? (size_t)got : 0;
	}
	close(fd);
	text[length] = '\0';
	return got < 0 ? -1 : (ssize_t)length;
}

bool procfs_query(int64_t pid, struct process *process)
{
	char text[STAT_BYTES];
	struct process seen = {.pid = pid};
	unsigned flags;
	uint64_t pending;
	if (read_file(pid, "stat", text, sizeof text) <= 0)
		return false;
	/* The format is "pid (name) state parent group session ... flags(9) ... started(22) ...
	 * pending signals(31) ...", and a name may contain anything. */
	const char *rest = strrchr(text, ')');
	if (rest == NULL ||
	    sscanf(rest,
	           ") %c %" SCNd64 " %*d %" SCNd64
	           " %*d %*d %u %*u %*u %*u %*u %*u %*u %*d %*d %*d %*d %*d "
	           "%*d %" SCNu64 " %*s %*s %*s %*s %*s %*s %*s %*s %" SCNu64,
	           &seen.state, &seen.parent, &seen.session, &flags, &seen.started, &pending) != 6)
		return false;
	seen.is_only_forked = (flags & FLAG_ONLY_FORKED) != 0;
	seen.is_killed = (flags & FLAG_SIGNALED) != 0 || (pending >> (SIGKILL - 1) & 1) != 0;
	*process = seen;
	return true;
}

uintptr_t procfs_heap_start(void)
{
	enum { NAME_FIELD = 2, START_BRK_FIELD = 47 }; /* field numbers from proc(5) */
	char text[STAT_BYTES];
	const char *at =
	    read_file(getpid(), "stat", text, sizeof text) > 0 ? strrchr(text, ')') : NULL;
	for (int field = NAME_FIELD; at != NULL && field < START_BRK_FIELD; field++)
		at = strchr(at + 1, ' ');
	return at == NULL ? 0 : (uintptr_t)strtoull(at, NULL, 10);
}

void procfs_describe(uint32_t pid, char *text, size_t size)
{
	char name[WORD_BYTES];
	ssize_t length = pid > 0 ? read_file(pid, "comm", name, sizeof name) : 0;
	text[0] = '\0';
	if (pid == 0 || pid > INT32_MAX)
		return;
	if (length > 0)
		name[strcspn(name, "\n")] = '\0';
	/* Replace unprintable characters: a process may give itself any name. */
	for (ssize_t i = 0; i < length && name[i] != '\0'; i++)
		name[i] = name[i] < ' ' || name[i] > '~' ? '?' : name[i];
	(void)snprintf(text, size, length > 0 ? "process %" PRIu32 " (%s)" : "process %" PRIu32,
	               pid, length > 0 ? name : "");
}

bool procfs_login(int64_t pid, uint32_t *user)
{
	char text[WORD_BYTES];
	return pid > 0 && read_file(pid, "loginuid", text, sizeof text) > 0 &&
	       sscanf(text, "%" SCNu32, user) == 1 && *user != UINT32_MAX;
}

bool procfs_user(int64_t pid, uint32_t *user)
{
	char path[PATH_BYTES];
	struct stat about;
	snprintf(path, sizeof path, "/proc/%" PRId64, pid);
	if (stat(path, &about) != 0)
		return false;
	*user = about.st_uid;
	return true;
}

/* Returns the most recently assigned pid, or 0 if it is unknown. */
static int64_t last_pid(void)
{
	int64_t pid = 0;
	FILE *file = fopen("/proc/loadavg", "re");
	if (file == NULL)
		return 0;
	if (fscanf(file, "%*s %*s %*s %*s %" SCNd64, &pid) != 1)
		pid = 0;
	(void)fclose(file);
	return pid;
}

int64_t procfs_find_command(const char *name,
                            bool (*matches)(const char *words, size_t length, const void *context),
                            const void *context)
{
	enum { RECENT = 1024, WORDS_BYTES = 4096 };
	char comm[WORD_BYTES], words[WORDS_BYTES];
	const int64_t last = last_pid();
	for (int64_t pid = last; pid > 0 && pid > last - RECENT; pid--) {
		if (read_file(pid, "comm", comm, sizeof comm) <= 0)
			continue;
		comm[strcspn(comm, "\n")] = '\0';
		const ssize_t length =
		    strcmp(comm, name) == 0 ? read_file(pid, "cmdline", words, sizeof words) : 0;
		if (length > 0 && matches(words, (size_t)length, context))
			return pid;
	}
	return 0;
}

bool procfs_session_lives(int64_t session)
{
	DIR *all = opendir("/proc");
	if (all == NULL)
		return true; /* unknown, so assume that the session is alive */
	bool lives = false;
	for (const struct dirent *entry = readdir(all); entry != NULL && !lives;
	     entry = readdir(all)) {
		struct process process;
		int64_t pid = strtoll(entry->d_name, NULL, 10);
		/* getsid is a thousand times cheaper than reading a file, and there may be
		 * thousands of processes. */
		if (pid > 1 && getsid((pid_t)pid) == session)
			lives = procfs_query(pid, &process) && process.state != 'Z' &&
			        process.state != 'X';
	}
	closedir(all);
	return lives;
}

bool procfs_has_word(int64_t pid, const char *word)
{
	char *text = malloc(ENVIRONMENT_BYTES);
	if (text == NULL)
		return false;
	ssize_t length = read_file(pid, "environ", text, ENVIRONMENT_BYTES);
	bool found = false;
	for (ssize_t at = 0; at < length && !found; at += (ssize_t)strlen(text + at) + 1)
		found = strcmp(text + at, word) == 0;
	free(text);
	return length < 0 && starter_pid() != 0 ? starter_has_mark(pid, word) : found;
}

bool procfs_is_of(int64_t pid, uid_t user)
{
	char text[STAT_BYTES], line[WORD_BYTES];
	(void)snprintf(line, sizeof line, "\nUid:\t%u\t", user);
	return read_file(pid, "status", text, sizeof text) > 0 && strstr(text, line) != NULL;
}

bool procfs_runs(int64_t pid, const char *words, size_t length)
{
	char text[STAT_BYTES];
	return read_file(pid, "cmdline", text, sizeof text) > (ssize_t)length &&
	       memcmp(text, words, length) == 0;
}

int procfs_open(int64_t pid)
{
	return (int)syscall(SYS_pidfd_open, (pid_t)pid, 0);
}

bool procfs_session_is(int64_t session, const char *word)
{
	unsigned with = 0, without = 0;
	DIR *all = opendir("/proc");
	if (all == NULL)
		return false;
	for (const struct dirent *entry = readdir(all); entry != NULL; entry = readdir(all)) {
		struct process process;
		int64_t pid = strtoll(entry->d_name, NULL, 10);
		if (pid <= 1 || getsid((pid_t)pid) != session || !procfs_query(pid, &process) ||
		    process.state == 'Z')
			continue;
		if (procfs_has_word(pid, word))
			with++;
		else
			without++;
	}
	closedir(all);
	return with > 0 && without == 0;
}

bool procfs_signal(int64_t pid, uint64_t started, int signal)
{
	if (starter_pid() != 0)
		return starter_signal(pid, started, signal);
	int fd = procfs_open(pid);
	if (fd < 0)
		return false;
	struct process now;
	const bool is_sent = procfs_query(pid, &now) && now.started == started &&
	                     syscall(SYS_pidfd_send_signal, fd, signal, NULL, 0) == 0;
	close(fd);
	return is_sent;
}

void procfs_kill(const struct process *process)
{
	(void)procfs_signal(process->pid, process->started, SIGKILL);
}
