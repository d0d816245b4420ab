/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Running as another user, with the mounts of another process, and in the daemon's sandbox; and
 * finding a program that a user may run.
 *
 * The sandbox is a transient systemd unit with those properties of failoverd.service that limit
 * what its processes may see and do. Its directories and kill settings are left out, so nothing is
 * created or removed.
 */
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
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "config/text.h"
#include "daemon/platform/child.h"
#include "daemon/platform/linux/exposure.h"
#include "daemon/platform/linux/process/cgroup.h"
#include "daemon/platform/linux/process/spawn.h"
#include "daemon/platform/linux/process/users.h"
#include "daemon/platform/run_as.h"

/* The user that the systemd unit runs as. */
static const char UNIT_USER[] = "failoverd";

/* The capabilities of the systemd unit, for when there is no running daemon to inspect. */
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

/* Limits this process's capabilities to those that it holds and the daemon is allowed. */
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

/* Returns what follows `key` in /proc/PID/status, or NULL if there is no such line. A `pid` of 0
 * means this process. */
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

/* Takes the supplementary groups from the running guard, because a unit may have more groups than
 * its user. */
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

/* Finds the systemd unit's user. Returns false if that user does not exist, or the running daemon
 * has another. */
static bool find_user(int64_t guard, struct user *user)
{
	char path[64];
	struct stat facts;
	if (platform_user(UNIT_USER, user, NULL) != CODE_OK)
		return false;
	(void)snprintf(path, sizeof path, "/proc/%lld", (long long)guard);
	return guard <= 0 || (stat(path, &facts) == 0 && facts.st_uid == credentials_of(user).user);
}

/* Enters the guard's mount namespace. Returns true if this process is in it now, or already was. */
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

enum code platform_become_daemon(int64_t guard, struct error *text)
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
		    "this host is checked as root, not as user %s, who has fewer rights: %s",
		    UNIT_USER, strerror(errno));
	limit_rights(guard);
	(void)error_set(
	    text, CODE_OK, "the remaining checks run as user %s%s", UNIT_USER,
	    guard <= 0 ? ", outside the sandbox of failoverd's systemd unit, which is not running"
	    : sees_sandbox ? ", in the sandbox of the running daemon"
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

/* Runs `ask` in a child process, because a change of user cannot be undone. */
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
	int reason; /* the errno of the attempt */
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

struct inquiry {
	struct exposure of;
	const struct command *command;
	struct error error;
};

static void inquire(void *data)
{
	struct inquiry *inquiry = data;
	(void)exposure_check(&inquiry->of, inquiry->command, &inquiry->error);
}

enum code platform_check_exposure(const struct command_place *place, const struct command *command,
                                  struct error *error)
{
	struct inquiry inquiry = {.of = {geteuid(), getegid(), place->directory,
	                                 place->search != NULL ? place->search : CHILD_PATH},
	                          .command = command};
	char process[32];
	struct stat daemon;
	(void)snprintf(process, sizeof process, "/proc/%lld", (long long)place->daemon);
	if (place->daemon > 0 && stat(process, &daemon) == 0) {
		inquiry.of.user = daemon.st_uid;
		inquiry.of.group = daemon.st_gid;
	}
	if (place->user != NULL) {
		const struct identity who = credentials_of(place->user);
		if (who.user != 0 && who.user != inquiry.of.user)
			return CODE_OK;
		inquiry.of.user = who.user;
		inquiry.of.group = who.group;
	}
	/* The command's user may see directories that this process cannot enter. */
	if (!platform_as_user(geteuid() == 0 ? NULL : place->user, inquire, &inquiry,
	                      sizeof inquiry))
		inquire(&inquiry);
	if (inquiry.error.code != CODE_DENIED)
		return CODE_OK;
	*error = inquiry.error;
	return CODE_DENIED;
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

enum { WORDS_MAX = 192, WORD_BYTES = 512, UNIT_BYTES = 64, PATIENCE_S = 5 };

/* The first exit code that systemd itself uses when it cannot start a program. */
enum { CODES_OF_SYSTEMD = 200 };

static const char FILE_VARIABLE[] = "FAILOVERD_SANDBOX_FILE";

/* The prefixes of the unit file keys that are copied to the sandbox. */
static const char *const keys[] = {
    "User=",
    "Group=",
    "SupplementaryGroups=",
    "UMask=",
    "Ambient",
    "Capability",
    "NoNewPrivileges=",
    "Protect",
    "Private",
    "ReadWritePaths",
    "ReadOnlyPaths",
    "InaccessiblePaths",
    "ExecPaths",
    "NoExecPaths",
    "Bind",
    "TemporaryFileSystem=",
    "Device",
    "Restrict",
    "LockPersonality=",
    "DelegateSubgroup=",
    "MemoryDenyWriteExecute=",
    "SystemCall",
    "Limit",
    "LoadCredential",
    "SetCredential",
    "Environment=",
    "RootDirectory=",
    "WorkingDirectory=",
    "NetworkNamespacePath=",
    "EnvironmentFile=",
};

/* Returns whether a unit file line is copied to the sandbox. Restart=, RestartSec= and
 * RestartPreventExitStatus= are not, although they begin like Restrict. */
static bool counts(const char *line)
{
	if (strncmp(line, "Restart", 7) == 0 && strncmp(line, "Restrict", 8) != 0)
		return false;
	for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
		if (strncmp(line, keys[i], strlen(keys[i])) == 0)
			return strchr(line, '=') != NULL;
	return false;
}

/* Returns whether a unit file line concerns what platform_become_daemon takes from the running
 * daemon, for which it needs root's privileges. */
static bool is_joined(const char *line)
{
	static const char *const joined[] = {"User=",   "Group=",     "SupplementaryGroups=",
	                                     "Ambient", "Capability", "RestrictNamespaces="};
	for (size_t i = 0; i < sizeof joined / sizeof *joined; i++)
		if (strncmp(line, joined[i], strlen(joined[i])) == 0)
			return true;
	return false;
}

/* The capability sets. Each line of a unit file adds to a set, whereas a systemd-run property
 * replaces it. */
static const char *const sets[] = {"AmbientCapabilities=", "CapabilityBoundingSet="};
enum { SETS = sizeof sets / sizeof *sets };

struct question {
	char unit[UNIT_BYTES];
	char rights[SETS][WORD_BYTES - 64];
	bool has_rights[SETS];
	const char *words[WORDS_MAX + 1];
	char texts[WORDS_MAX][WORD_BYTES];
	unsigned count;
};

static void add(struct question *question, const char *option, const char *value)
{
	if (question->count == WORDS_MAX)
		return;
	char *text = question->texts[question->count];
	(void)snprintf(text, WORD_BYTES, "%s%s", option, value);
	question->words[question->count++] = text;
	question->words[question->count] = NULL;
}

/* Merges a unit file line into its capability set; returns false for any other line. An empty value
 * resets the set, and ~ alone means all capabilities. */
static bool add_right(struct question *question, const char *line)
{
	for (size_t i = 0; i < SETS; i++) {
		const size_t length = strlen(sets[i]);
		char *rights = question->rights[i];
		if (strncmp(line, sets[i], length) != 0)
			continue;
		question->has_rights[i] = true;
		if (line[length] == '\0' || strcmp(line + length, "~") == 0)
			(void)snprintf(rights, sizeof question->rights[i], "%s", line + length);
		else if (strcmp(rights, "~") != 0)
			text_append(rights, sizeof question->rights[i], " %s", line + length);
		return true;
	}
	return false;
}

static void add_rights(struct question *question)
{
	char text[WORD_BYTES];
	for (size_t i = 0; i < SETS; i++) {
		(void)snprintf(text, sizeof text, "--property=%s", sets[i]);
		if (question->has_rights[i])
			add(question, text, question->rights[i]);
	}
}

/* Handles a unit file line with an empty value by removing what earlier lines with that key have
 * added. systemd-run (252) refuses an empty BindPaths=, though a unit may have one.
 * See tests/real/assumptions/systemd-run-refuses-an-empty-list.sh. */
static void take_back(struct question *question, const char *line)
{
	char option[WORD_BYTES];
	const int length = snprintf(option, sizeof option, "--property=%s", line);
	unsigned kept = 0;
	for (unsigned i = 0; i < question->count; i++)
		if (strncmp(question->texts[i], option, (size_t)length) != 0)
			memmove(question->texts[kept++], question->texts[i], WORD_BYTES);
	question->count = kept;
	question->words[kept] = NULL;
}

/* Adds a unit file line as a systemd-run property. %n is replaced with the sandbox unit's name,
 * which its control group also has. */
static void add_property(struct question *question, const char *line)
{
	char text[WORD_BYTES - 16];
	const char *name = strstr(line, "%n");
	if (line[strlen(line) - 1] == '=') {
		take_back(question, line);
		return;
	}
	if (name == NULL)
		(void)snprintf(text, sizeof text, "%s", line);
	else
		(void)snprintf(text, sizeof text, "%.*s%s%s", (int)(name - line), line,
		               question->unit, name + 2);
	add(question, "--property=", text);
}

/* Makes the directories that the unit would create writable in the sandbox, if they exist. */
static void add_directories(struct question *question, const char *line)
{
	static const struct {
		const char *key, *place;
	} rows[] = {{"StateDirectory=", "/var/lib"},
	            {"CacheDirectory=", "/var/cache"},
	            {"LogsDirectory=", "/var/log"},
	            {"RuntimeDirectory=", "/run"}};
	char path[WORD_BYTES - 64];
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		const char *name = line + strlen(rows[i].key);
		if (strncmp(line, rows[i].key, strlen(rows[i].key)) != 0)
			continue;
		for (size_t length; (length = strcspn(name, " :")) > 0;
		     name += length + strspn(name + length, " :")) {
			(void)snprintf(path, sizeof path, "%s/%.*s", rows[i].place, (int)length,
			               name);
			add(question, "--property=ReadWritePaths=-", path);
		}
	}
}

/* Adds the properties of the unit and its drop-ins, in the order in which they apply. Returns false
 * if there is no such unit. */
static bool add_unit(struct question *question, bool stands_in)
{
	static const char *const show[] = {"systemctl", "cat", "--no-pager", "failoverd.service",
	                                   NULL};
	bool is_service = false, bars_namespaces = false;
	char *text = spawn_for_output(show, -1, PATIENCE_S, NULL), *next = text;
	while (next != NULL) {
		char *line = next;
		next = strchr(line, '\n');
		if (next != NULL)
			*next++ = '\0';
		if (line[0] == '[')
			is_service = strcmp(line, "[Service]") == 0;
		else if (stands_in && is_joined(line))
			bars_namespaces = strncmp(line, "Restrict", 8) == 0
			                      ? strcmp(line, "RestrictNamespaces=yes") == 0
			                      : bars_namespaces;
		else if (is_service && counts(line) && !add_right(question, line))
			add_property(question, line);
		else if (is_service)
			add_directories(question, line);
	}
	if (bars_namespaces)
		add_property(question, "RestrictNamespaces=mnt");
	add_rights(question);
	free(text);
	return text != NULL;
}

/* systemd's exit code for a program that it cannot execute. The checking program may be in a place
 * that the unit cannot see, unlike the unit's installed program. */
enum { NO_PROGRAM = 203 };

/* Explanations of some of systemd's exit codes; systemd.exec(5) lists them all. */
static const struct {
	int code;
	const char *why;
} failures[] = {
    {216, "one of the unit's groups does not exist (216/GROUP): see SupplementaryGroups= in its "
          "drop-ins"},
    {217, "the unit's user account does not exist (217/USER)"},
    {218, "this host does not grant the capabilities that the unit asks for (218/CAPABILITIES)"},
    {226, "the unit's mounts cannot be set up here (226/NAMESPACE); in a drop-in, put a - before "
          "any directory that may be missing"},
    {228, "the unit's system call filter cannot be set up here (228/SECCOMP)"},
    {243, "systemd cannot read the unit's credential files (243/CREDENTIALS)"},
};

static enum code judge(int code, struct error *text)
{
	if (code < CODES_OF_SYSTEMD || code == NO_PROGRAM)
		return error_set(text, CODE_UNSUPPORTED,
		                 "cannot test the sandbox of failoverd's unit: systemd did not run "
		                 "the test in it");
	for (size_t i = 0; i < sizeof failures / sizeof *failures; i++)
		if (failures[i].code == code)
			return error_set(text, CODE_SYSTEM,
			                 "failoverd's systemd unit cannot be started: %s",
			                 failures[i].why);
	return error_set(
	    text, CODE_SYSTEM,
	    "failoverd's systemd unit cannot be started: it fails with systemd status %d", code);
}

bool sandbox_has(int64_t pid)
{
	return pid > 0 && cgroup_has("/failoverd.service", pid);
}

bool sandbox_is_here(void)
{
	return getenv("FAILOVERD_SANDBOX") != NULL;
}

/* Returns whether one of the space-separated drop-in files changed after `since`. Uses the change
 * time, because a package gives its files the modification time of its own build. */
static bool has_newer(char *files, long long since)
{
	struct stat facts;
	for (char *rest = NULL, *file = strtok_r(files, " ", &rest); file != NULL;
	     file = strtok_r(NULL, " ", &rest))
		if (stat(file, &facts) == 0 && facts.st_ctime > since)
			return true;
	return false;
}

bool sandbox_is_outdated(void)
{
	static const char *const show[] = {
	    "systemctl",         "show",
	    "--timestamp=unix",  "--property=ExecMainStartTimestamp,FragmentPath,DropInPaths",
	    "failoverd.service", NULL};
	char *text = spawn_for_output(show, -1, PATIENCE_S, NULL), *rest = NULL;
	char *files[WORDS_MAX];
	long long since = 0;
	unsigned count = 0;
	bool is = false;
	for (char *line = text == NULL ? NULL : strtok_r(text, "\n", &rest); line != NULL;
	     line = strtok_r(NULL, "\n", &rest)) {
		char *value = strchr(line, '=');
		if (value != NULL && value[1] == '@')
			since = strtoll(value + 2, NULL, 10);
		else if (value != NULL && count < WORDS_MAX)
			files[count++] = value + 1;
	}
	for (unsigned i = 0; i < count && since > 0; i++)
		is = is || has_newer(files[i], since);
	free(text);
	return is;
}

const char *sandbox_file(const char *path)
{
	const char *handed = getenv(FILE_VARIABLE);
	return handed != NULL && strcmp(handed, path) == 0 ? "/dev/stdin" : path;
}

static bool can_ask(void)
{
	return geteuid() == 0 && !sandbox_is_here() && access("/run/systemd/system", F_OK) == 0;
}

/* Builds the systemd-run command line. Returns false if there is no unit, or it has too many
 * lines. */
static bool make_question(struct question *question, const struct sandbox_call *call)
{
	static const char *const begin[] = {"systemd-run",
	                                    "--quiet",
	                                    "--pipe",
	                                    "--wait",
	                                    "--collect",
	                                    "--property=Delegate=yes",
	                                    "--no-ask-password",
	                                    "--setenv=FAILOVERD_SANDBOX=1"};
	char self[WORD_BYTES] = "", unit[UNIT_BYTES], file[UNIT_BYTES];
	if (readlink("/proc/self/exe", self, sizeof self - 1) <= 0)
		return false;
	/* The pid in the unit name keeps two concurrent checks apart. */
	(void)snprintf(unit, sizeof unit, "failoverd-check-%d.service", (int)getpid());
	memcpy(question->unit, unit, sizeof unit);
	for (size_t i = 0; i < sizeof begin / sizeof *begin; i++)
		add(question, begin[i], "");
	(void)snprintf(file, sizeof file, "--setenv=%s=", FILE_VARIABLE);
	if (call->file != NULL)
		add(question, file, call->file);
	add(question, "--unit=", unit);
	if (!add_unit(question, call->stands_in))
		return false;
	add(question, "--property=ReadWritePaths=-", call->state);
	add(question, "--property=ReadWritePaths=-", call->run);
	add(question, "--", "");
	add(question, self, "");
	for (const char *const *word = call->words; *word != NULL; word++)
		add(question, *word, "");
	return question->count < WORDS_MAX;
}

/* Returns a world-readable copy of a file in memory, writable only by those who could write the
 * file. Returns -1 on failure. */
static int copy_of(const char *path)
{
	struct stat facts;
	const int from = path == NULL ? -1 : open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	int copy = -1;
	if (from < 0)
		return -1;
	if (fstat(from, &facts) == 0 && S_ISREG(facts.st_mode))
		copy = memfd_create("file", MFD_CLOEXEC);
	if (copy >= 0 &&
	    (sendfile(copy, from, NULL, (size_t)facts.st_size) != facts.st_size ||
	     fchmod(copy, (facts.st_mode & 0666) | 0444) != 0 || lseek(copy, 0, SEEK_SET) != 0)) {
		(void)close(copy);
		copy = -1;
	}
	(void)close(from);
	return copy;
}

enum code sandbox_run(const struct sandbox_call *call, int *exit_code, struct error *text)
{
	struct question *question = can_ask() ? calloc(1, sizeof *question) : NULL;
	enum code code = CODE_UNSUPPORTED;
	*exit_code = -1;
	if (question != NULL && make_question(question, call)) {
		const int file = copy_of(call->file);
		char *said = spawn_for_output(question->words, file, SANDBOX_WAIT_S, exit_code);
		/* A check that refuses its files reports that only on standard error. Exit code 1
		 * means that systemd-run itself failed. */
		const bool ran = said != NULL || (*exit_code > 1 && *exit_code < CODES_OF_SYSTEMD);
		code = ran ? CODE_OK : judge(*exit_code, text);
		if (said != NULL && !call->is_quiet)
			(void)fputs(said, stdout);
		free(said);
		if (file >= 0)
			(void)close(file);
	}
	free(question);
	return code == CODE_UNSUPPORTED ? judge(-1, text) : code;
}

/* Programs are searched for in fixed directories, because a daemon's PATH depends on what started
 * it. */

bool platform_find_program(const struct user *user, const char *name, char path[CONFIG_PATH_BYTES])
{
	static const char *const places[] = {"/usr/sbin", "/usr/local/sbin", "/sbin",
	                                     "/usr/bin",  "/usr/local/bin",  "/bin"};
	for (size_t i = 0; i < sizeof places / sizeof *places; i++)
		if (snprintf(path, CONFIG_PATH_BYTES, "%s/%s", places[i], name) <
		        CONFIG_PATH_BYTES &&
		    platform_may_use(user, path, USE_EXECUTE, NULL) == CODE_OK)
			return true;
	return false;
}
