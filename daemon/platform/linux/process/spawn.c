/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The code between fork and exec, which must not allocate, lock or print, because the daemon has
 * threads; and a simple blocking spawn for commands.
 */
#include "daemon/platform/linux/process/spawn.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <linux/capability.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <spawn.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/platform/child.h"
#include "daemon/platform/linux/exposure.h"
#include "daemon/platform/linux/net/ping.h"
#include "daemon/platform/linux/process/apart.h"
#include "daemon/platform/linux/process/cgroup.h"
#include "daemon/platform/linux/process/users.h"
#include "daemon/platform/role_account.h"

enum stage {
	STAGE_SESSION,
	STAGE_INPUT,
	STAGE_PERMIT,
	STAGE_USER,
	STAGE_RIGHTS,
	STAGE_DIRECTORY,
	STAGE_PROGRAM
};

enum { SIGNALS = 64, EXIT_NOT_RUN = 127, SAFE_FD = 10, CLOSE_ON_EXEC = 1 << 2 };

void launch_prepare(struct launch *launch, const struct child_options *options)
{
	const struct command *command = options->command;
	const char *word = command->words;
	launch->command = command;
	launch->bounds = options->bounds;
	if (launch->bounds.owner == NULL)
		launch->bounds.owner = options->name != NULL ? options->name : "";
	for (unsigned i = 0; i < command->word_count; i++) {
		launch->words[i] = word;
		word += strlen(word) + 1;
	}
	launch->words[command->word_count] = NULL;
}

int launch_open_input(const char *bytes, size_t length)
{
	int input[2];
	if (bytes == NULL)
		return open("/dev/null", O_RDONLY | O_CLOEXEC);
	if (pipe2(input, O_CLOEXEC) != 0)
		return -1;
	/* The whole input fits into the pipe's buffer, so this cannot block. */
	ssize_t written = write(input[1], bytes, length);
	int reason = errno;
	close(input[1]);
	if (written == (ssize_t)length)
		return input[0];
	close(input[0]);
	errno = written < 0 ? reason : EIO;
	return -1;
}

[[noreturn]] static void give_up(const struct launch *launch, enum stage stage)
{
	struct launch_failure failure = {.stage = (int)stage, .reason = errno};
	send(launch->channel, &failure, sizeof failure, MSG_NOSIGNAL);
	_exit(EXIT_NOT_RUN);
}

/* Restores the default signal actions and mask, which programs expect, whatever the daemon has
 * set. */
static void reset_signals(void)
{
	struct sigaction standard = {.sa_handler = SIG_DFL};
	for (int number = 1; number <= SIGNALS; number++)
		sigaction(number, &standard, NULL); /* fails for signals that cannot be changed */
	sigset_t none;
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
}

static void connect_standard(const struct launch *launch)
{
	/* Move the descriptors out of the way first: the daemon may have been started with 0, 1 or
	 * 2 closed. */
	int input = fcntl(launch->input, F_DUPFD_CLOEXEC, SAFE_FD);
	int output = fcntl(launch->output, F_DUPFD_CLOEXEC, SAFE_FD);
	if (input < 0 || output < 0 || dup2(input, STDIN_FILENO) < 0 ||
	    dup2(output, STDOUT_FILENO) < 0 || dup2(output, STDERR_FILENO) < 0)
		give_up(launch, STAGE_INPUT);
}

/* Limits the user's processes: a resource that forks without end must not prevent its own stop, or
 * the start of other resources. Call this after setuid: otherwise exec would fail for a user with
 * more processes elsewhere. */
static void limit_processes(uint64_t processes)
{
	struct rlimit limit;
	if (processes == 0 || getrlimit(RLIMIT_NPROC, &limit) != 0 || limit.rlim_max <= processes)
		return;
	limit = (struct rlimit){.rlim_cur = processes, .rlim_max = processes};
	setrlimit(RLIMIT_NPROC, &limit);
}

/* Keeps the programs without a `user` from each other. A ping probe gets a separate group under any
 * account, which keeps its raw sockets from other programs; see apart.c. That group does not exist
 * in every user namespace. */
static void set_apart(const struct launch *launch)
{
	enum { NO_GROUP = 65534 };
	const struct child_bounds *bounds = &launch->bounds;
	const bool is_of_role = role_account_is(launch->user->name);
	if (is_of_role)
		umask(077);
	if ((is_of_role || strcmp(launch->user->name, platform_common_account()) == 0) &&
	    !bounds->is_exempt && !apart_take_group(bounds->owner, launch->words[0][0] != '/'))
		give_up(launch, STAGE_USER);
	if (ping_is_command(launch->words))
		(void)!setgid(NO_GROUP);
}

static void become_user(const struct launch *launch)
{
	if (launch->user == NULL)
		return;
	const struct identity identity = credentials_of(launch->user);
	/* Staying the same user needs no privilege. */
	const bool is_same = identity.user == geteuid() && identity.group == getegid();
	if ((setgroups(identity.group_count, identity.groups) != 0 && !is_same) ||
	    setgid(identity.group) != 0)
		give_up(launch, STAGE_USER);
	set_apart(launch);
	if (setuid(identity.user) != 0)
		give_up(launch, STAGE_USER);
	if (identity.user != 0)
		limit_processes(launch->processes);
}

/* Drops the capabilities that the program would inherit. A daemon that is not root has its
 * capabilities in the ambient set, which every program that it starts would inherit, and which
 * survives a change between two users that are not root. Memory locks, and capabilities that are no
 * longer inheritable, end with exec. */
static void drop_rights(const struct launch *launch)
{
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
	struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3];
	if (launch->keeps_rights)
		return;
	if (prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0) != 0 ||
	    syscall(SYS_capget, &header, sets) != 0)
		give_up(launch, STAGE_RIGHTS);
	for (int i = 0; i < _LINUX_CAPABILITY_U32S_3; i++)
		sets[i].inheritable = 0;
	if (syscall(SYS_capset, &header, sets) != 0)
		give_up(launch, STAGE_RIGHTS);
}

static void drop_priority(const struct launch *launch)
{
	const struct sched_param ordinary = {.sched_priority = 0};
	(void)sched_setaffinity(0, sizeof launch->processors, &launch->processors);
	/* Real-time priority is only for guard and worker. */
	if (sched_getscheduler(0) != SCHED_OTHER &&
	    sched_setscheduler(0, SCHED_OTHER, &ordinary) != 0)
		give_up(launch, STAGE_RIGHTS);
}

/* Lifts the limit on real-time CPU time, which is only for guard and worker. */
static void lift_limit(void)
{
	struct rlimit limit;
	if (getrlimit(RLIMIT_RTTIME, &limit) != 0)
		return;
	limit.rlim_cur = limit.rlim_max;
	setrlimit(RLIMIT_RTTIME, &limit);
}

/* Drops the protection from the OOM killer, which is only for guard and worker
 * (platform_spare_from_oom). This needs a dumpable process, because any other owns none of its
 * files in /proc; the secrets that made the daemon non-dumpable are not in this process
 * (platform_keep_from_children). Fails silently: the child is then spared longer than other
 * processes. */
static void be_first_to_end(void)
{
	char score[sizeof HOLD_OOM_SCORE] = "";
	if (prctl(PR_SET_DUMPABLE, 1, 0, 0, 0) != 0)
		return;
	int fd = open("/proc/self/oom_score_adj", O_RDWR | O_CLOEXEC);
	if (fd < 0)
		return;
	if (read(fd, score, sizeof score - 1) == sizeof score - 1 &&
	    memcmp(score, HOLD_OOM_SCORE, sizeof score) == 0)
		(void)!pwrite(fd, "0", 1, 0);
	(void)close(fd);
}

static void wait_for_go(const struct launch *launch)
{
	char go;
	ssize_t got;
	do
		got = read(launch->channel, &go, 1);
	while (got < 0 && errno == EINTR);
	if (got != 1)
		_exit(
		    EXIT_NOT_RUN); /* the daemon is gone, so nothing would supervise this process */
}

/* Reads the secret files in the child, so that the daemon neither waits for a disk nor holds the
 * secrets. Checking a file's owner may query the name service; if that hangs, the command times out
 * like any other. */
static void read_secrets(const struct launch *launch, struct child_environment *environment)
{
	struct launch_failure failure = {0};
	if (child_environment_make(environment, launch->environment, launch->secret_files,
	                           &failure.why) == CODE_OK)
		return;
	send(launch->channel, &failure, sizeof failure, MSG_NOSIGNAL);
	_exit(EXIT_NOT_RUN);
}

/* Refuses a privileged command that others can change. This runs as the command's user, and so sees
 * the files that exec will see. */
static void check_exposure(const struct launch *launch, uid_t daemon)
{
	struct exposure of = {geteuid(), getegid(), launch->directory, ""};
	struct launch_failure failure = {0};
	if (launch->bounds.is_exempt || (of.user != 0 && of.user != daemon))
		return;
	for (const char *const *word = launch->environment; *word != NULL; word++)
		if (strncmp(*word, "PATH=", 5) == 0)
			of.search = *word + 5;
	if (exposure_check(&of, launch->command, &failure.why) == CODE_OK &&
	    (launch->bounds.stop == NULL ||
	     exposure_check(&of, launch->bounds.stop, &failure.why) != CODE_DENIED))
		return;
	send(launch->channel, &failure, sizeof failure, MSG_NOSIGNAL);
	_exit(EXIT_NOT_RUN);
}

/* Opens the sockets of a ping probe, replacing descriptors that exec would close. The probe itself
 * reports missing sockets. Returns the first descriptor that the program does not inherit. */
static unsigned open_ping_sockets(const struct launch *launch)
{
	if (!ping_is_command(launch->words))
		return PING_FIRST_FD;
	for (unsigned kind = 0; kind < PING_SOCKETS; kind++) {
		const int place = PING_FIRST_FD + (int)kind, fd = ping_open_socket(kind);
		if (fd < 0 || dup2(fd, place) < 0 || fcntl(place, F_SETFD, 0) != 0)
			(void)close(place);
		if (fd >= 0 && fd != place)
			(void)close(fd);
	}
	return PING_FIRST_FD + PING_SOCKETS;
}

[[noreturn]] void launch_run(const struct launch *launch)
{
	struct launch moved = *launch;
	struct child_environment environment;
	reset_signals();
	/* Close our copy of the parent's end of the channel, or the daemon's death would go
	 * unnoticed. */
	close(launch->parents_channel);
	moved.channel = fcntl(launch->channel, F_DUPFD_CLOEXEC, SAFE_FD);
	if (moved.channel < 0)
		_exit(EXIT_NOT_RUN);
	if (setsid() < 0)
		give_up(&moved, STAGE_SESSION);
	/* If the child cannot join the control group, it is still found by its session. */
	cgroup_join(launch->group);
	connect_standard(&moved);
	if (launch->keeps_rights)
		(void)prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0);
	wait_for_go(&moved);
	errno = EPERM;
	if (launch->is_refused)
		give_up(&moved, STAGE_PERMIT);
	umask(022);
	lift_limit();
	be_first_to_end();
	read_secrets(&moved, &environment);
	const unsigned kept = open_ping_sockets(&moved);
	const uid_t daemon = geteuid();
	become_user(&moved);
	drop_rights(&moved);
	drop_priority(&moved);
	if (chdir(launch->directory[0] == '\0' ? "/" : launch->directory) != 0)
		give_up(&moved, STAGE_DIRECTORY);
	check_exposure(&moved, daemon);
	/* The daemon's own descriptors are all close-on-exec; this covers those that it
	 * inherited. */
	syscall(SYS_close_range, kept, ~0U, CLOSE_ON_EXEC);
	const char *program = launch->words[0][0] == '/' ? launch->words[0] : "/proc/self/exe";
	execve(program, (char *const *)launch->words, (char *const *)environment.words);
	give_up(&moved, STAGE_PROGRAM);
}

void launch_failure_text(const struct launch_failure *failure, const char *program, char *out,
                         size_t size)
{
	static const char *const doing[] = {
	    [STAGE_SESSION] = "create a process session for",
	    [STAGE_INPUT] = "set up standard input and output for",
	    [STAGE_PERMIT] = "find a command in the configuration that permits running",
	    [STAGE_USER] = "switch to the configured user to run",
	    [STAGE_RIGHTS] = "drop the daemon's capabilities before running",
	    [STAGE_DIRECTORY] = "change to the working directory for",
	    [STAGE_PROGRAM] = "run",
	};
	unsigned stage = (unsigned)failure->stage;
	const char *text = stage < sizeof doing / sizeof doing[0] ? doing[stage] : "start";
	if (failure->why.code != CODE_OK)
		snprintf(out, size, "%s", failure->why.text);
	else
		snprintf(out, size, "cannot %s %s: %s", text, program, strerror(failure->reason));
}

/* --- the blocking spawn */

extern char **environ;

/* The most output that is read: enough for systemctl to describe some 1,000 units. The rest is
 * ignored. */
enum { ANSWER_BYTES = 1024 * 1024 };

/* Reads a program's output into `text`. Returns true if the end of the output was reached. */
static bool read_answer(int fd, int patience, char *text)
{
	struct pollfd wait = {.fd = fd, .events = POLLIN};
	size_t length = 0;
	ssize_t got = -1;
	text[0] = '\0';
	while (length + 1 < ANSWER_BYTES && poll(&wait, 1, patience * 1000) == 1) {
		got = read(fd, text + length, ANSWER_BYTES - 1 - length);
		if (got <= 0)
			break;
		length += (size_t)got;
		text[length] = '\0';
	}
	return got == 0;
}

static bool start(const char *const *words, int input, int output, bool has_errors, pid_t *child)
{
	posix_spawn_file_actions_t actions;
	if (posix_spawn_file_actions_init(&actions) != 0)
		return false;
	const bool is_made =
	    posix_spawn_file_actions_adddup2(&actions, output, 1) == 0 &&
	    (input >= 0
	         ? posix_spawn_file_actions_adddup2(&actions, input, 0)
	         : posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0)) == 0 &&
	    (has_errors ||
	     posix_spawn_file_actions_addopen(&actions, 2, "/dev/null", O_WRONLY, 0) == 0) &&
	    posix_spawnp(child, words[0], &actions, NULL, (char *const *)(uintptr_t)words,
	                 environ) == 0;
	(void)posix_spawn_file_actions_destroy(&actions);
	return is_made;
}

static int code_of(pid_t child)
{
	int status = 0;
	while (waitpid(child, &status, 0) != child)
		if (errno != EINTR)
			return -1;
	return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

char *spawn_for_output(const char *const *words, int input, int patience, int *code)
{
	int ends[2], ended = -1;
	pid_t child;
	char *text = calloc(1, ANSWER_BYTES);
	if (text == NULL || pipe2(ends, O_CLOEXEC) != 0) {
		free(text);
		return NULL;
	}
	const bool has_started = start(words, input, ends[1], code != NULL, &child);
	(void)close(ends[1]);
	if (has_started) {
		if (!read_answer(ends[0], patience, text))
			(void)kill(child, SIGKILL);
		ended = code_of(child);
	}
	(void)close(ends[0]);
	if (code != NULL)
		*code = ended;
	if (text[0] != '\0')
		return text;
	free(text);
	return NULL;
}
