/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The file of permits. It lies in a directory of the daemon's account, so its name proves nothing.
 * Its owner and mode do: the account cannot create a file that belongs to root, and root gives the
 * sticky bit to no other file that the account could move there.
 */
#include "daemon/platform/permits.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/platform/files.h"
#include "daemon/platform/linux/process/cgroup.h"
#include "daemon/platform/linux/process/fsuid.h"
#include "daemon/platform/linux/process/procfs.h"
#include "daemon/platform/process.h"

enum {
	PERMITS_MAX = 4096,  /* twice what the largest configuration needs */
	SESSIONS_MAX = 1024, /* recorded at a time; any others are known by their control groups */
	MODE = S_ISVTX | 0600,
};

static const char NAME[] = "permits";

struct entry {
	struct permit permit;
	/* when the permit was last added; 0 marks the end of the used entries */
	uint32_t generation;
	uint32_t term; /* enum permit_term */
};

struct session {
	int64_t pid; /* 0 marks the end of the used sessions */
	uint64_t started;
};

struct permits {
	struct boot boot;
	uint32_t generation; /* incremented for each worker */
	struct entry entries[PERMITS_MAX];
	struct session sessions[SESSIONS_MAX];
};

/* --- the file */

bool permits_are_protected(void)
{
	return geteuid() != 0 && platform_check_right(getpid(), RIGHT_USERS, NULL) == CODE_OK;
}

static int open_as_root(int directory, const char *name, int flags)
{
	struct fsuid_saved saved;
	if (!fsuid_enter(&saved, 0, getegid()))
		return -1;
	const int fd = openat(directory, name, flags | O_RDWR | O_CLOEXEC, MODE);
	fsuid_leave(&saved);
	return fd;
}

static int open_trusted(const char *path)
{
	char again[32];
	struct stat facts;
	int fd = -1;
	const int found = open(path, O_PATH | O_NOFOLLOW | O_CLOEXEC);
	if (found < 0)
		return -1;
	(void)snprintf(again, sizeof again, "/proc/self/fd/%d", found);
	errno = EPERM;
	if (fstat(found, &facts) == 0 && facts.st_uid == 0 && facts.st_mode == (S_IFREG | MODE) &&
	    facts.st_size == sizeof(struct permits))
		fd = open_as_root(AT_FDCWD, again, 0);
	(void)close(found);
	return fd;
}

/* Creates the permits file, owned by root. Root has no capability to write in the run directory
 * here, so the file is created in a temporary directory and moved. */
static bool make_trusted(const char *path)
{
	char place[FILE_PATH_BYTES + sizeof ".XXXXXX"];
	(void)snprintf(place, sizeof place, "%s.XXXXXX", path);
	if (mkdtemp(place) == NULL)
		return false;
	const int directory = open(place, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	if (directory < 0)
		return false;
	const int fd =
	    fchmod(directory, 0733) == 0 ? open_as_root(directory, NAME, O_CREAT | O_EXCL) : -1;
	int reason = fd < 0 ? errno : posix_fallocate(fd, 0, sizeof(struct permits));
	if (reason == 0 && renameat(directory, NAME, AT_FDCWD, path) != 0)
		reason = errno;
	if (fd >= 0)
		(void)close(fd);
	(void)unlinkat(directory, NAME, 0);
	(void)close(directory);
	(void)rmdir(place);
	errno = reason;
	return reason == 0;
}

/* Maps the permits file if it is trustworthy. Returns NULL with errno on failure. */
static struct permits *map_trusted(const char *path)
{
	const int fd = open_trusted(path);
	if (fd < 0)
		return NULL;
	void *mapped = mmap(NULL, sizeof(struct permits), PROT_READ | PROT_WRITE,
	                    MAP_SHARED | MAP_POPULATE, fd, 0);
	(void)close(fd);
	return mapped == MAP_FAILED ? NULL : mapped;
}

enum code permits_open(struct permits **permits, const char *run_dir, struct error *error)
{
	char path[FILE_PATH_BYTES];
	struct boot boot;
	void *mapped = NULL;
	bool is_cut = false;
	enum code code = platform_boot(&boot, error);
	if (code != CODE_OK)
		return code;
	(void)snprintf(path, sizeof path, "%s/%s", run_dir, NAME);
	if (!permits_are_protected())
		code = platform_shared_open(path, sizeof **permits, &mapped, &is_cut, error);
	else if ((mapped = map_trusted(path)) == NULL &&
	         (!make_trusted(path) || (mapped = map_trusted(path)) == NULL))
		return error_set(error, CODE_SYSTEM,
		                 "cannot create %s, the list of permitted commands, as root: %s",
		                 path, strerror(errno));
	if (code != CODE_OK)
		return code;
	*permits = mapped;
	if (memcmp(&(*permits)->boot, &boot, sizeof boot) != 0) {
		memset(mapped, 0, sizeof **permits);
		(*permits)->boot = boot;
	}
	return CODE_OK;
}

struct permits *permits_find(const char *run_dir)
{
	char path[FILE_PATH_BYTES];
	struct boot boot;
	(void)snprintf(path, sizeof path, "%s/%s", run_dir, NAME);
	struct permits *found = map_trusted(path);
	if (found != NULL && platform_boot(&boot, NULL) == CODE_OK &&
	    memcmp(&found->boot, &boot, sizeof boot) == 0)
		return found;
	permits_close(found);
	return platform_pages_take(sizeof *found);
}

void permits_close(struct permits *permits)
{
	platform_pages_return(permits, sizeof *permits);
}

/* --- commands and units */

void permits_expire(struct permits *permits)
{
	permits->generation++;
}

/* Returns the index of the permit's entry, or else the index at which it would be added. */
static size_t place_of(const struct permits *permits, struct permit permit)
{
	size_t oldest = 0;
	for (size_t i = 0; i < PERMITS_MAX; i++) {
		const struct entry *entry = &permits->entries[i];
		if (entry->generation == 0 || memcmp(&entry->permit, &permit, sizeof permit) == 0)
			return i;
		if (entry->generation < permits->entries[oldest].generation)
			oldest = i;
	}
	return oldest;
}

void permits_add(struct permits *permits, struct permit permit, enum permit_term term)
{
	struct entry *entry = &permits->entries[place_of(permits, permit)];
	if (memcmp(&entry->permit, &permit, sizeof permit) != 0 || term == PERMIT_UNTIL_REBOOT)
		entry->term = term;
	entry->permit = permit;
	entry->generation = permits->generation;
}

bool permits_have(const struct permits *permits, struct permit permit)
{
	const struct entry *entry = &permits->entries[place_of(permits, permit)];
	return memcmp(&entry->permit, &permit, sizeof permit) == 0 &&
	       (entry->generation == permits->generation || entry->term == PERMIT_UNTIL_REBOOT);
}

static struct permit permit_of_unit(const char *unit)
{
	struct permit permit;
	(void)crypto_generichash(permit.bytes, sizeof permit.bytes, (const uint8_t *)unit,
	                         strlen(unit), NULL, 0);
	return permit;
}

void permits_add_unit(struct permits *permits, const char *unit)
{
	permits_add(permits, permit_of_unit(unit), PERMIT_UNTIL_REBOOT);
}

bool permits_have_unit(const struct permits *permits, const char *unit)
{
	return permits_have(permits, permit_of_unit(unit));
}

/* --- processes. Either the session or the control group proves that a process is ours, because a
 * process may leave its session, a login manager may move it out of its control group, and a host
 * may have no such groups. */

static bool exists(int64_t pid)
{
	return kill((pid_t)pid, 0) == 0 || errno != ESRCH;
}

void permits_add_child(struct permits *permits, int64_t pid)
{
	struct process child;
	if (!procfs_query(pid, &child))
		return;
	for (size_t i = 0; i < SESSIONS_MAX; i++) {
		struct session *session = &permits->sessions[i];
		if (session->pid == 0 || session->pid == pid ||
		    (!exists(-session->pid) && !exists(session->pid))) {
			*session = (struct session){pid, child.started};
			return;
		}
	}
}

static bool has_session(const struct permits *permits, int64_t pid)
{
	struct process leader;
	for (size_t i = 0; i < SESSIONS_MAX && permits->sessions[i].pid != 0; i++)
		if (permits->sessions[i].pid == pid &&
		    (!procfs_query(pid, &leader) || leader.started == permits->sessions[i].started))
			return true;
	return false;
}

static bool has_only_children(pid_t group)
{
	bool is_so = true;
	DIR *all = opendir("/proc");
	if (all == NULL)
		return false;
	for (const struct dirent *entry; is_so && (entry = readdir(all)) != NULL;) {
		const pid_t pid = (pid_t)strtol(entry->d_name, NULL, 10);
		if (pid > 0 && getpgid(pid) == group)
			is_so = cgroup_is_of_child(pid) || !exists(pid);
	}
	(void)closedir(all);
	return is_so;
}

bool permits_have_process(const struct permits *permits, int64_t pid)
{
	if (pid < -INT32_MAX || pid > INT32_MAX || llabs(pid) <= 1)
		return false;
	if (has_session(permits, llabs(pid)))
		return true;
	if (pid > 0)
		return has_session(permits, getsid((pid_t)pid)) || cgroup_is_of_child(pid) ||
		       !exists(pid);
	return !exists(pid) || has_only_children((pid_t)-pid);
}

bool permits_have_child(const struct permits *permits, const struct child_id *id)
{
	struct process leader;
	if (id->pid <= 1 || (id->group[0] != '\0' && !cgroup_is_ours(id->group)))
		return false;
	/* A reused pid is harmless, because it is never signalled. */
	return (procfs_query(id->pid, &leader) && leader.started != id->started) ||
	       (permits_have_process(permits, id->pid) && permits_have_process(permits, -id->pid));
}
