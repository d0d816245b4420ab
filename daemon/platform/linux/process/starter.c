/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The starter. It only forks, signals and reads /proc, so the worker never waits for more than
 * that. A command is checked in the process that is to run it, while the worker records that
 * process. The worker becomes the new process's parent, and so learns of its exit without the
 * starter.
 *
 * Worker and starter have the same user. The kernel does not let a process trace, or open the
 * memory or descriptors of, a process with capabilities that the first lacks.
 */
#include "daemon/platform/starter.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "daemon/platform/linux/process/confine.h"
#include "daemon/platform/linux/process/fsuid.h"
#include "daemon/platform/linux/process/guard_channel.h"
#include "daemon/platform/linux/process/procfs.h"
#include "daemon/platform/linux/process/starter_link.h"
#include "daemon/platform/process.h"
#include "daemon/platform/service_manager.h"

const bool STARTER_EXISTS = true;

enum { SOCKET_FD = 3, LIFELINE_FD, FIRST_FREE_FD, FDS_MAX = 1024 };
enum { EXIT_NOT_RUN = 127, TITLE_BYTES = 8192 };

struct starter {
	const struct starter_settings *settings;
	char *argv[CONFIG_WORDS_MAX + 1];
	bool checks_signals;
	struct starter_request request;
	int fds[STARTER_FDS]; /* the descriptors that came with the request; -1 where none */
};

/* Works like fork(2), but the new process is a child of the worker. */
static pid_t fork_sibling(void)
{
#ifdef __s390__
	return (pid_t)syscall(SYS_clone, 0L, (long)(CLONE_PARENT | SIGCHLD), 0L, 0L, 0L);
#else
	return (pid_t)syscall(SYS_clone, (long)(CLONE_PARENT | SIGCHLD), 0L, 0L, 0L, 0L);
#endif
}

/* --- in the new process */

static bool is_whole(const struct command *command)
{
	unsigned count = 0;
	if (command->length > sizeof command->words)
		return false;
	for (size_t i = 0; i < command->length; i++)
		count += command->words[i] == '\0';
	return count == command->word_count && count <= CONFIG_WORDS_MAX &&
	       (command->length == 0 || command->words[command->length - 1] == '\0');
}

/* Returns whether a descriptor has this type and is open for writing. That matters because a
 * program that opens /dev/stdout opens the file again, with its own rights. */
static bool is_writable(int fd, mode_t type)
{
	struct stat facts;
	return fstat(fd, &facts) == 0 && (facts.st_mode & S_IFMT) == type &&
	       (fcntl(fd, F_GETFL) & O_ACCMODE) != O_RDONLY;
}

static bool split(const char *text, const char *words[CHILD_VARIABLES_MAX + 1])
{
	size_t count = 0;
	for (; *text != '\0' && count < CHILD_VARIABLES_MAX; text += strlen(text) + 1)
		words[count++] = text;
	words[count] = NULL;
	return *text == '\0';
}

[[noreturn]] static void run(struct starter *starter)
{
	struct starter_request *request = &starter->request;
	const char *environment[CHILD_VARIABLES_MAX + 1];
	struct user *user = request->has_user != 0 ? &request->user : NULL;
	const struct child_options options = {
	    .command = &request->command,
	    .environment = environment,
	    .secret_files = &request->secret_files,
	    .directory = request->directory,
	    .user = user,
	    .input = request->input_length > 0 ? request->input : NULL,
	    .input_length = request->input_length,
	    .listens = starter->fds[STARTER_INPUT] >= 0,
	    .keeps_rights = request->keeps_rights != 0,
	    .bounds = {request->owner, &request->stop, request->is_exempt != 0},
	};
	struct launch launch = {
	    .environment = environment,
	    .secret_files = &request->secret_files,
	    .directory = options.directory,
	    .user = user,
	    .group = request->id.group,
	    .processors = request->processors,
	    .processes = request->processes,
	    .keeps_rights = options.keeps_rights,
	    .input = starter->fds[STARTER_INPUT],
	    .output = starter->fds[STARTER_OUTPUT],
	    .channel = starter->fds[STARTER_CHANNEL],
	    .parents_channel = SOCKET_FD,
	};
	(void)close(LIFELINE_FD);
	if (options.command->length == 0 || !is_whole(options.command) ||
	    !is_whole(options.secret_files) || !is_whole(options.bounds.stop) ||
	    !split(request->environment, environment) || options.input_length > CHILD_INPUT_BYTES ||
	    !is_writable(launch.channel, S_IFSOCK) || !is_writable(launch.output, S_IFIFO) ||
	    (options.listens && !is_writable(launch.input, S_IFSOCK)))
		_exit(EXIT_NOT_RUN);
	launch.is_refused = !starter->settings->allows(starter->settings->context, &options, user);
	if (!options.listens)
		launch.input = launch_open_input(options.input, options.input_length);
	sodium_memzero(request->input, sizeof request->input);
	launch_prepare(&launch, &options);
	launch_run(&launch);
}

/* --- requests; each returns its answer, or -1 and errno */

static int start_command(struct starter *starter)
{
	errno = EMFILE;
	const pid_t pid = starter->fds[STARTER_OUTPUT] < 0 ? -1 : fork_sibling();
	if (pid == 0)
		run(starter);
	if (pid > 0 && starter->checks_signals)
		permits_add_child(starter->settings->permits, pid);
	return pid;
}

static int start_guard(const struct starter *starter)
{
	char program[PATH_MAX];
	errno = EPERM;
	if (starter->argv[0] == NULL || !guard_channel_program(program))
		return -1;
	const pid_t pid = fork_sibling();
	if (pid != 0)
		return pid;
	guard_channel_unblock_signals();
	(void)execv(program, starter->argv);
	_exit(EXIT_NOT_RUN);
}

static int refuse(void)
{
	errno = EPERM;
	return -1;
}

static int send_signal(const struct starter *starter)
{
	const struct child_id *id = &starter->request.id;
	/* Refuse an unused pid: the permits would allow it, and any new process may have it a
	 * moment later. */
	if (kill((pid_t)id->pid, 0) != 0 && errno == ESRCH)
		return -1;
	if (starter->checks_signals && !permits_have_process(starter->settings->permits, id->pid))
		return refuse();
	if (id->started == 0)
		return kill((pid_t)id->pid, starter->request.signal);
	return procfs_signal(id->pid, id->started, starter->request.signal) ? 0 : refuse();
}

static int try_kill(const struct starter *starter)
{
	const struct child_id *id = &starter->request.id;
	if (starter->checks_signals && !permits_have_unit(starter->settings->permits, id->group))
		return service_is_empty(id->group);
	return service_try_kill(id->group, service_mark_of(id), NULL);
}

/* Returns whether a process has a resource's mark in its environment, which only the process's user
 * can read. Only the mark can be queried, because any other variable may be a secret. */
static int has_mark(const struct starter *starter)
{
	static const char name[] = "FAILOVERD_RESOURCE=";
	const struct child_id *id = &starter->request.id;
	char path[32];
	struct stat owner;
	struct fsuid_saved saved;
	(void)snprintf(path, sizeof path, "/proc/%lld", (long long)id->pid);
	if (strncmp(id->group, name, sizeof name - 1) != 0 || stat(path, &owner) != 0 ||
	    !permits_have_process(starter->settings->permits, id->pid) ||
	    !fsuid_enter(&saved, owner.st_uid, owner.st_gid))
		return refuse();
	const bool has = procfs_has_word(id->pid, id->group);
	fsuid_leave(&saved);
	return has;
}

static int carry_out(struct starter *starter)
{
	switch (starter->request.action) {
	case STARTER_RUN:
		return start_command(starter);
	case STARTER_SIGNAL:
		return send_signal(starter);
	case STARTER_TRY_KILL:
		return try_kill(starter);
	case STARTER_GUARD:
		return start_guard(starter);
	case STARTER_MARK:
		return has_mark(starter);
	default:
		return refuse();
	}
}

/* Receives a request into a buffer that must be all zero. Returns false if the worker is gone. */
static bool receive(struct starter *starter)
{
	struct starter_request *request = &starter->request;
	alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof starter->fds)];
	struct iovec bytes = {request, sizeof *request};
	/* The control buffer excludes the padding, in which the kernel would put another
	 * descriptor. */
	struct msghdr message = {.msg_iov = &bytes,
	                         .msg_iovlen = 1,
	                         .msg_control = control,
	                         .msg_controllen = CMSG_LEN(sizeof starter->fds)};
	if (recvmsg(SOCKET_FD, &message, MSG_CMSG_CLOEXEC) <= 0)
		return false;
	const struct cmsghdr *part = CMSG_FIRSTHDR(&message);
	memset(starter->fds, -1, sizeof starter->fds);
	if (part != NULL && part->cmsg_level == SOL_SOCKET && part->cmsg_type == SCM_RIGHTS)
		memcpy(starter->fds, CMSG_DATA(part), part->cmsg_len - CMSG_LEN(0));
	request->id.group[sizeof request->id.group - 1] = '\0';
	request->directory[sizeof request->directory - 1] = '\0';
	request->owner[sizeof request->owner - 1] = '\0';
	request->user.name[sizeof request->user.name - 1] = '\0';
	memset(request->environment + sizeof request->environment - 2, 0, 2);
	return true;
}

static void serve(struct starter *starter)
{
	while (receive(starter)) {
		const int result = carry_out(starter);
		const int32_t answer = result < 0 ? -errno : result;
		for (size_t i = 0; i < STARTER_FDS; i++)
			if (starter->fds[i] >= 0)
				(void)close(starter->fds[i]);
		(void)send(SOCKET_FD, &answer, sizeof answer, MSG_NOSIGNAL);
		sodium_memzero(&starter->request, sizeof starter->request);
	}
}

/* --- its start */

static bool keep_only(int socket, int lifeline)
{
	socket = fcntl(socket, F_DUPFD, FIRST_FREE_FD);
	lifeline = fcntl(lifeline, F_DUPFD, FIRST_FREE_FD);
	if (dup3(socket, SOCKET_FD, O_CLOEXEC) < 0 || dup3(lifeline, LIFELINE_FD, O_CLOEXEC) < 0)
		return false;
	if (syscall(SYS_close_range, FIRST_FREE_FD, ~0U, 0U) != 0)
		for (int fd = FIRST_FREE_FD; fd < FDS_MAX; fd++) /* the fallback before Linux 5.9 */
			(void)close(fd);
	return true;
}

/* Overwrites the command line, so that ps(1) does not show two workers. */
static void set_title(void)
{
	static const char title[] = "failoverd: starter";
	char line[TITLE_BYTES];
	const int fd = open("/proc/self/cmdline", O_RDONLY | O_CLOEXEC);
	const ssize_t length = fd < 0 ? -1 : read(fd, line, sizeof line);
	if (fd >= 0)
		(void)close(fd);
	if (length < (ssize_t)sizeof title ||
	    strncmp(line, program_invocation_name, (size_t)length) != 0)
		return;
	memset(program_invocation_name, 0, (size_t)length);
	memcpy(program_invocation_name, title, sizeof title);
}

[[noreturn]] static void become_starter(const struct starter_settings *settings, int socket,
                                        int lifeline)
{
	struct starter starter = {.settings = settings, .checks_signals = permits_are_protected()};
	sigset_t all;
	/* Block all signals: a signal to the whole daemon is meant for the worker, which needs the
	 * starter until it exits. */
	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, NULL);
	if (prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0) != 0 || !keep_only(socket, lifeline))
		_exit(EXIT_FAILURE);
	for (size_t i = 0;
	     settings->argv != NULL && settings->argv[i] != NULL && i < CONFIG_WORDS_MAX; i++)
		if ((starter.argv[i] = strdup(settings->argv[i])) == NULL)
			_exit(EXIT_FAILURE);
	set_title();
	/* Errors are ignored here, because the worker reports what the host refuses. */
	(void)platform_hold_memory(NULL);
	(void)platform_hold_processor(HOLD_WORKER, NULL);
	serve(&starter);
	_exit(EXIT_SUCCESS);
}

enum code starter_open(const struct starter_settings *settings, struct error *error)
{
	int sockets[2], lifeline[2];
	pid_t pid = -1;
	platform_no_core_dumps();
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, sockets) == 0 &&
	    pipe2(lifeline, O_CLOEXEC) == 0)
		pid = fork();
	if (pid == 0)
		become_starter(settings, sockets[1], lifeline[1]);
	if (pid < 0 || !starter_link_open(pid, sockets[0], lifeline[0]))
		return error_set(error, CODE_SYSTEM,
		                 "cannot create the starter process, which launches programs: %s",
		                 strerror(errno));
	(void)close(sockets[1]);
	(void)close(lifeline[1]);
	return confine_begin(error);
}
