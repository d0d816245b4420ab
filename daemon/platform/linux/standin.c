/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Another user in this process, for good, or in a child, for one question; and the mounts of
 * another process.
 */
#include "daemon/platform/standin.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <linux/capability.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "daemon/platform/linux/credentials.h"

/* As whom the unit of systemd runs. */
static const char UNIT_USER[] = "failoverd";

/* What the unit has, where none runs that could be asked. */
static const unsigned unit_rights[] = {CAP_NET_ADMIN, CAP_NET_RAW,  CAP_BPF,
                                       CAP_PERFMON,   CAP_SYS_NICE, CAP_IPC_LOCK,
                                       CAP_SETUID,    CAP_SETGID,   CAP_KILL};

struct rights {
	struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3];
};

static bool rights_of(int pid, struct rights *rights)
{
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3,
	                                          .pid = pid};
	return syscall(SYS_capget, &header, rights->sets) == 0;
}

/* What is allowed and held. */
static void limit_rights(int64_t guard)
{
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
	struct rights allowed = {0}, held;
	if (guard <= 0 || !rights_of((int)guard, &allowed))
		for (size_t i = 0; i < sizeof unit_rights / sizeof *unit_rights; i++)
			allowed.sets[unit_rights[i] / 32].permitted |= 1U << unit_rights[i] % 32;
	if (!rights_of(0, &held))
		return;
	for (int i = 0; i < _LINUX_CAPABILITY_U32S_3; i++) {
		held.sets[i].permitted &= allowed.sets[i].permitted;
		held.sets[i].effective = held.sets[i].permitted;
		held.sets[i].inheritable = 0;
	}
	(void)syscall(SYS_capset, &header, held.sets);
}

static bool become(const struct identity *who)
{
	return setgroups(who->group_count, who->groups) == 0 &&
	       setresgid(who->group, who->group, who->group) == 0 &&
	       setresuid(who->user, who->user, who->user) == 0;
}

enum { STATUS_LINE_BYTES = 1024 };

/* What follows `key` in /proc/PID/status; `pid` 0: of this process. NULL: no such line. */
static const char *status_of(int64_t pid, const char *key, char line[STATUS_LINE_BYTES])
{
	char path[64] = "/proc/self/status";
	bool is_found = false;
	if (pid > 0)
		(void)snprintf(path, sizeof path, "/proc/%lld/status", (long long)pid);
	FILE *file = fopen(path, "re");
	while (file != NULL && !is_found && fgets(line, STATUS_LINE_BYTES, file) != NULL)
		is_found = strncmp(line, key, strlen(key)) == 0;
	if (file != NULL)
		(void)fclose(file);
	return is_found ? line + strlen(key) : NULL;
}

/* A unit may have more groups than its user. */
static void take_groups(int64_t guard, struct identity *who)
{
	char line[STATUS_LINE_BYTES], *end = NULL;
	const char *at = guard > 0 ? status_of(guard, "Groups:", line) : NULL;
	if (at == NULL)
		return;
	for (who->group_count = 0; who->group_count < USER_GROUPS_MAX; at = end) {
		const unsigned long group = strtoul(at, &end, 10);
		if (end == at)
			break;
		who->groups[who->group_count++] = (gid_t)group;
	}
}

/* The user of a running daemon, or that of the unit; false: there is nobody to stand in for. */
static bool find_user(int64_t guard, struct user *user)
{
	char path[64];
	struct stat facts;
	if (platform_user(UNIT_USER, user, NULL) != CODE_OK)
		return false;
	(void)snprintf(path, sizeof path, "/proc/%lld", (long long)guard);
	return guard <= 0 || (stat(path, &facts) == 0 && facts.st_uid == credentials_of(user).user);
}

/* True: its mounts are ours now, or were. */
static bool join_mounts(int64_t guard)
{
	char path[64];
	struct stat theirs, ours;
	if (guard <= 0)
		return true;
	(void)snprintf(path, sizeof path, "/proc/%lld/ns/mnt", (long long)guard);
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	bool joined = fstat(fd, &theirs) == 0 && stat("/proc/self/ns/mnt", &ours) == 0 &&
	              theirs.st_ino == ours.st_ino;
	joined = joined || setns(fd, CLONE_NEWNS) == 0;
	(void)close(fd);
	return joined;
}

enum code platform_stand_in(int64_t guard, struct error *text)
{
	struct user user;
	text->code = CODE_OK;
	text->text[0] = '\0';
	/* Tools that this process runs, such as dig, do not inherit its capabilities. */
	(void)prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0);
	if (geteuid() != 0 || !find_user(guard, &user))
		return CODE_OK;
	struct identity who = credentials_of(&user);
	take_groups(guard, &who);
	const bool sees_sandbox = join_mounts(guard);
	if (guard > 0 && platform_root_is_limited(guard))
		(void)prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
	if (prctl(PR_SET_KEEPCAPS, 1, 0, 0, 0) != 0 || !become(&who))
		return error_set(
		    text, CODE_SYSTEM,
		    "this is checked as root, not as user %s, who has fewer rights: %s", UNIT_USER,
		    strerror(errno));
	limit_rights(guard);
	(void)error_set(text, CODE_OK, "the rest is checked as user %s%s", UNIT_USER,
	                guard <= 0     ? ", outside the sandbox of the unit, which is not running"
	                : sees_sandbox ? ", in the sandbox of the daemon that runs"
	                               : "");
	return CODE_OK;
}

bool platform_is_program(const char *path, const char header[PROGRAM_HEADER_BYTES])
{
	static const char elf[PROGRAM_HEADER_BYTES] = {0x7f, 'E', 'L', 'F'};
	(void)path;
	return memcmp(header, elf, sizeof elf) == 0;
}

bool platform_root_is_limited(int64_t by)
{
	char line[STATUS_LINE_BYTES];
	const char *value = status_of(by, "NoNewPrivs:", line);
	return value != NULL && strcmp(value, "\t1\n") == 0;
}

enum privilege platform_privilege_of(const char *path)
{
	struct stat facts;
	if (stat(path, &facts) != 0 || !S_ISREG(facts.st_mode))
		return PRIVILEGE_NONE;
	if ((facts.st_mode & S_ISUID) != 0)
		return PRIVILEGE_USER;
	if ((facts.st_mode & S_ISGID) != 0)
		return PRIVILEGE_GROUP;
	return getxattr(path, "security.capability", NULL, 0) > 0 ? PRIVILEGE_CAPABILITIES
	                                                          : PRIVILEGE_NONE;
}

/* In a child: a user cannot be left again. */
bool platform_as_user(const struct user *user, void (*ask)(void *data), void *data, size_t size)
{
	if (user == NULL) {
		ask(data);
		return true;
	}
	const struct identity who = credentials_of(user);
	void *shared = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	int status = 0;
	if (shared == MAP_FAILED)
		return false;
	const pid_t child = fork();
	if (child == 0) {
		if (!become(&who) && who.user != geteuid())
			_exit(EXIT_FAILURE);
		ask(data);
		memcpy(shared, data, size);
		_exit(EXIT_SUCCESS);
	}
	pid_t ended = -1;
	while (child > 0 && (ended = waitpid(child, &status, 0)) < 0 && errno == EINTR)
		continue;
	const bool is_done = ended > 0 && WIFEXITED(status) && WEXITSTATUS(status) == EXIT_SUCCESS;
	if (is_done)
		memcpy(data, shared, size);
	(void)munmap(shared, size);
	return is_done;
}

struct attempt {
	const char *path;
	enum use use;
	int reason; /* errno */
};

static void try_use(void *data)
{
	struct attempt *attempt = data;
	const enum use use = attempt->use;
	const int mode = ((use & USE_EXECUTE) != 0 ? X_OK : 0) |
	                 ((use & USE_WRITE) != 0 ? W_OK : 0) | ((use & USE_READ) != 0 ? R_OK : 0);
	attempt->reason = access(attempt->path, mode) == 0 ? 0 : errno;
}

enum code platform_may_use(const struct user *user, const char *path, enum use use,
                           struct error *error)
{
	struct attempt attempt = {.path = path, .use = use};
	if (!platform_as_user(user, try_use, &attempt, sizeof attempt))
		try_use(&attempt);
	const int reason = attempt.reason;
	if (reason == 0)
		return CODE_OK;
	return error_set(error,
	                 reason == ENOENT  ? CODE_NOT_FOUND
	                 : reason == EROFS ? CODE_UNSUPPORTED
	                                   : CODE_DENIED,
	                 "%s", strerror(reason));
}

enum code platform_check_group(const char *name, struct error *error)
{
	gid_t groups[USER_GROUPS_MAX];
	gid_t group = 0;
	const enum code code = credentials_group(name, &group, error);
	if (code != CODE_OK)
		return code;
	const int count = getgroups(USER_GROUPS_MAX, groups);
	if (geteuid() == 0 || getegid() == group)
		return CODE_OK;
	for (int i = 0; i < count; i++)
		if (groups[i] == group)
			return CODE_OK;
	return error_set(error, CODE_DENIED, "the daemon is not in group %s", name);
}
