/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Starts, adopts, watches and kills children with all their descendants.
 *
 * Until a child is reaped, its pid, which is also the id of its session's process group, cannot be
 * reused. So the group is signalled before reaping, and afterwards only if it was never seen empty.
 * An adopted child may be reaped by another process at any moment, so its pid is verified before
 * each signal.
 */
#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "daemon/platform/blocking.h"
#include "daemon/platform/child.h"
#include "daemon/platform/files.h"
#include "daemon/platform/linux/files.h"
#include "daemon/platform/linux/process/cgroup.h"
#include "daemon/platform/linux/process/procfs.h"
#include "daemon/platform/linux/process/spawn.h"
#include "daemon/platform/linux/process/starter_link.h"
#include "daemon/platform/platform.h"
#include "proto/base/rate_limit.h"

/* The descriptors that are watched for each child, in the order in which they are opened. */
enum watched { WATCHED_CHANNEL, WATCHED_OUTPUT, WATCHED_END };
enum { WATCHED = WATCHED_END + 1 };

struct child {
	struct child_id id;
	struct child_events events;
	char program[CONFIG_COMMAND_BYTES];
	uv_poll_t polls[WATCHED]; /* `data` is NULL if the handle is not open */
	int fds[WATCHED];         /* -1 where there is no descriptor */
	int input;                /* writes to a listening child; else -1 */
	unsigned references;      /* one for the caller, and one for each open handle */
	bool is_adopted;          /* usually not a child of this process */
	bool has_begun;
	bool has_limits; /* limits may have been set; see cgroup.h */
	bool is_collected;
	bool group_was_empty; /* the process group's id may have been reused */
	/* If not empty, only this variable in the environment of the process group's members proves
	 * that the group id is still the child's. */
	char mark[CHILD_MARK_BYTES];
	bool is_closing;
	struct child_end end;
	uv_timer_t pause;       /* pauses reading the output; `data` is NULL until first used */
	struct instant full_at; /* when the rate limit on output reads is fully replenished */
};

enum { OUTPUT_BYTES = 4096, READS_AT_END = 16, PROBLEM_BYTES = 512 };
/* The rate limit on reading output: about 2 MB a second. A child that writes more has to wait. */
enum { READS_BURST = 64, READ_EVERY_MS = 2 };

/* Allocates a child with nothing open yet, which platform_child_close frees. Returns NULL if out of
 * memory. */
static struct child *child_new(const struct child_events *events)
{
	struct child *made = calloc(1, sizeof *made);
	if (made == NULL)
		return NULL;
	made->events = *events;
	made->references = 1;
	for (int i = 0; i < WATCHED; i++)
		made->fds[i] = -1;
	made->input = -1;
	return made;
}

static bool has_ended(const struct child *child)
{
	struct pollfd end = {.fd = child->fds[WATCHED_END], .events = POLLIN};
	return poll(&end, 1, 0) == 1;
}

static void describe_end(const siginfo_t *info, const char *group, struct child_end *end)
{
	end->known = true;
	end->exited = info->si_code == CLD_EXITED;
	if (end->exited) {
		end->status = info->si_status;
		return;
	}
	end->was_killed = info->si_status == SIGKILL;
	const bool is_short = end->was_killed && cgroup_limits_was_short_of_memory(group);
	(void)snprintf(end->cause, sizeof end->cause, "signal %d", info->si_status);
	(void)snprintf(end->meaning, sizeof end->meaning, "%s",
	               is_short ? "out of memory" : strsignal(info->si_status));
}

/* Returns whether the child died before its program ran. The channel closes in the same way on exec
 * and on an earlier death, but the kernel knows the difference until the child is reaped. */
static bool never_began(const struct child *child)
{
	struct process dead;
	return procfs_query(child->id.pid, &dead) && dead.started == child->id.started &&
	       dead.is_only_forked;
}

static int wait_for(const struct child *child, siginfo_t *info, int flags)
{
	/* The pid of an adopted child may belong to another child of ours by now. */
	return child->is_adopted
	           ? waitid(P_PIDFD, (id_t)child->fds[WATCHED_END], info, WEXITED | WNOHANG | flags)
	           : waitid(P_PID, (id_t)child->id.pid, info, WEXITED | WNOHANG | flags);
}

/* Reaps the child if it has ended, and returns whether it has. */
static bool collect(struct child *child)
{
	if (child->is_collected)
		return true;
	siginfo_t info = {.si_pid = 0};
	const int failed = wait_for(child, &info, WNOWAIT);
	if (failed == 0 && info.si_pid == 0)
		return false;
	/* If the process is not our child, or was reaped elsewhere, only its pidfd shows that it
	 * has ended. */
	if (failed != 0 && !has_ended(child))
		return false;
	child->is_collected = true;
	if (failed != 0)
		return true;
	describe_end(&info, child->id.group, &child->end);
	child->end.never_began = !child->end.exited && never_began(child);
	(void)wait_for(child, &info, 0);
	return true;
}

static bool is_pid_reused(const struct child *child)
{
	struct process leader;
	return child->is_adopted && procfs_query(child->id.pid, &leader) &&
	       leader.started != child->id.started;
}

static bool is_proven(const struct child *child)
{
	return child->mark[0] == '\0' || procfs_session_is(child->id.pid, child->mark);
}

/* Signals the child's process group, and returns whether the group has members. Signal 0 only
 * checks, and so does every other signal until the group is proven to be the child's. */
static bool signal_group(struct child *child, int number)
{
	if (is_pid_reused(child))
		child->group_was_empty = true;
	if (child->group_was_empty)
		return false;
	if (starter_kill(-child->id.pid, number != 0 && is_proven(child) ? number : 0) == 0 ||
	    errno == EPERM)
		return true;
	/* For a moment after the fork, a held child has no session yet. */
	if (!child->is_collected)
		return starter_kill(child->id.pid, number) == 0;
	child->group_was_empty = true;
	return false;
}

const struct child_id *platform_child_id(const struct child *child)
{
	return &child->id;
}

void platform_child_go(struct child *child)
{
	/* A child that is already dead is noticed anyway. */
	ssize_t ignored = send(child->fds[WATCHED_CHANNEL], "g", 1, MSG_NOSIGNAL | MSG_DONTWAIT);
	(void)ignored;
}

bool platform_child_has(const struct child *child, int64_t pid)
{
	if (pid <= 0 || is_pid_reused(child))
		return false;
	return getsid((pid_t)pid) == (pid_t)child->id.pid || cgroup_has(child->id.group, pid);
}

bool platform_child_write(struct child *child, const void *bytes, size_t length)
{
	return send(child->input, bytes, length, MSG_NOSIGNAL | MSG_DONTWAIT) == (ssize_t)length;
}

static int number_of(const char *signal)
{
	static const struct {
		const char *name;
		int number;
	} signals[] = {
	    {"", SIGTERM},   {"TERM", SIGTERM}, {"INT", SIGINT},   {"QUIT", SIGQUIT},
	    {"HUP", SIGHUP}, {"USR1", SIGUSR1}, {"USR2", SIGUSR2}, {"WINCH", SIGWINCH},
	    {"PWR", SIGPWR}, {"ABRT", SIGABRT}, {"ALRM", SIGALRM}, {"KILL", SIGKILL},
	};
	for (size_t i = 0; i < sizeof signals / sizeof signals[0]; i++)
		if (strcmp(signals[i].name, signal) == 0)
			return signals[i].number;
	return 0;
}

/* Reading a process's state blocks while the process loads a program. */
bool platform_process_is_stopped(int64_t pid)
{
	struct process process;
	blocking_begin("the state of a process");
	const bool is_stopped = procfs_query(pid, &process) && process.state == 'T';
	blocking_end();
	return is_stopped;
}

bool platform_child_knows(const char *signal)
{
	return number_of(signal) != 0;
}

void platform_child_terminate(struct child *child, const char *signal)
{
	signal_group(child, number_of(signal));
	/* A stopped process would not handle the signal. */
	signal_group(child, SIGCONT);
}

bool platform_child_signal(struct child *child, const char *signal)
{
	const int number = number_of(signal);
	return number != 0 && procfs_signal(child->id.pid, child->id.started, number);
}

/* Reaps the orphans of the child's process group, which this process inherits if it is the init of
 * a container. */
static void collect_orphans(const struct child *child)
{
	siginfo_t info = {.si_pid = 1};
	while (!child->group_was_empty && !child->is_adopted && info.si_pid != 0) {
		info.si_pid = 0;
		if (waitid(P_PGID, (id_t)child->id.pid, &info, WEXITED | WNOHANG) != 0)
			return; /* usually ECHILD: init has inherited them */
	}
}

/* Removes the child's control group. This fails, as intended, while the group has members. */
static void remove_group(const struct child *child)
{
	if (child->has_limits)
		cgroup_limits_remove(child->id.group);
	cgroup_remove(child->id.group);
}

bool platform_child_is_gone(struct child *child)
{
	if (!collect(child))
		return false;
	collect_orphans(child);
	if (!cgroup_is_empty(child->id.group))
		return false;
	/* The process group also has members as long as init has not reaped its zombies. */
	if (signal_group(child, 0) && procfs_session_lives(child->id.pid))
		return false;
	remove_group(child);
	return true;
}

bool platform_child_kill(struct child *child)
{
	signal_group(child, SIGKILL);
	cgroup_kill(child->id.group);
	return platform_child_is_gone(child);
}

static void read_output(struct child *child, int reads)
{
	char bytes[OUTPUT_BYTES];
	for (int i = 0; i < reads && !child->is_closing; i++) {
		ssize_t length = read(child->fds[WATCHED_OUTPUT], bytes, sizeof bytes);
		if (length < 0 && errno == EINTR)
			continue;
		if (length == 0)
			uv_poll_stop(&child->polls[WATCHED_OUTPUT]);
		if (length <= 0)
			return;
		child->events.output(child->events.context, bytes, (size_t)length);
	}
}

/* Reads why the child could not start its program. Leaves `problem` empty if the child reported
 * nothing, which means that the program started. */
static void read_problem(struct child *child, char *problem, size_t size)
{
	struct launch_failure failure;
	ssize_t length = recv(child->fds[WATCHED_CHANNEL], &failure, sizeof failure, MSG_DONTWAIT);
	problem[0] = '\0';
	if (length == sizeof failure)
		launch_failure_text(&failure, child->program, problem, size);
	child->has_begun = true;
	uv_poll_stop(&child->polls[WATCHED_CHANNEL]);
}

static void on_output(uv_poll_t *poll, int status, int events);

static void resume_output(uv_timer_t *pause)
{
	struct child *child = pause->data;
	(void)uv_poll_start(&child->polls[WATCHED_OUTPUT], UV_READABLE, on_output);
}

static void on_output(uv_poll_t *poll, int status, int events)
{
	struct child *child = poll->data;
	(void)status, (void)events;
	if (rate_limit_take(&child->full_at, platform_now(), span_ms(READ_EVERY_MS), READS_BURST)) {
		read_output(child, 1);
		return;
	}
	if (child->pause.data == NULL) {
		(void)uv_timer_init(poll->loop, &child->pause);
		child->pause.data = child;
		child->references++;
	}
	uv_poll_stop(poll);
	(void)uv_timer_start(&child->pause, resume_output, READ_EVERY_MS, 0);
}

static void on_channel(uv_poll_t *poll, int status, int events)
{
	struct child *child = poll->data;
	char problem[PROBLEM_BYTES];
	(void)status;
	(void)events;
	read_problem(child, problem, sizeof problem);
	child->events.began(child->events.context, problem[0] == '\0' ? NULL : problem);
}

static void on_end(uv_poll_t *poll, int status, int events)
{
	struct child *child = poll->data;
	char problem[PROBLEM_BYTES] = "";
	(void)status;
	(void)events;
	/* Deliver the output before the exit. `began` is called here only to report a failure to
	 * start. */
	if (!child->has_begun)
		read_problem(child, problem, sizeof problem);
	if (problem[0] != '\0')
		child->events.began(child->events.context, problem);
	if (!child->is_closing)
		read_output(child, READS_AT_END);
	if (child->is_closing || !collect(child))
		return;
	uv_poll_stop(poll);
	child->events.ended(child->events.context, child->end);
}

static void let_go(struct child *child)
{
	if (--child->references > 0)
		return;
	for (int i = 0; i < WATCHED; i++)
		if (child->fds[i] >= 0)
			close(child->fds[i]);
	if (child->input >= 0)
		close(child->input);
	free(child);
}

static void on_closed(uv_handle_t *handle)
{
	let_go(handle->data);
}

void platform_child_close(struct child *child)
{
	if (child == NULL)
		return;
	assert(!child->is_closing);
	child->is_closing = true;
	if (child->is_collected || child->id.pid == 0)
		remove_group(child);
	for (unsigned i = 0; i < WATCHED; i++)
		if (child->polls[i].data != NULL)
			uv_close((uv_handle_t *)&child->polls[i], on_closed);
	if (child->pause.data != NULL)
		uv_close((uv_handle_t *)&child->pause, on_closed);
	let_go(child);
}

/* Makes the loop watch one of the child's descriptors from now on. */
static enum code child_watch(struct child *child, uv_loop_t *loop, enum watched what,
                             struct error *error)
{
	static const uv_poll_cb callbacks[] = {
	    [WATCHED_CHANNEL] = on_channel,
	    [WATCHED_OUTPUT] = on_output,
	    [WATCHED_END] = on_end,
	};
	uv_poll_t *poll = &child->polls[what];
	int failed = uv_poll_init(loop, poll, child->fds[what]);
	if (failed == 0) {
		child->references++;
		poll->data = child;
		failed = uv_poll_start(poll, UV_READABLE, callbacks[what]);
	}
	if (failed != 0)
		return error_set(error, CODE_SYSTEM, "cannot watch a child process: %s",
		                 uv_strerror(failed));
	return CODE_OK;
}

/* Starting. The code between fork and exec is in spawn.c. */

const char CHILD_PATH[] = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
const bool CHILD_IS_SLOW = false;

/* The descriptors that the parent opens for a child before the fork; all are close-on-exec. */
struct ends {
	int input;
	int output;  /* the child's end of the output pipe */
	int channel; /* the child's end of the channel */
};

/* Returns a descriptor that yields the input and then end of file, or -1 and errno. A listening
 * child gets a socket, which has enough room even when a user has so many pipes that they have
 * become small. */
static int open_input(struct child *child, const struct child_options *options)
{
	int input[2];
	if (options->listens) {
		if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, input) != 0)
			return -1;
		child->input = input[1];
		return input[0];
	}
	/* A starter creates the input pipe itself, from the input that it has checked. */
	return launch_open_input(starter_pid() != 0 ? NULL : options->input, options->input_length);
}

/* Creates a named pipe, which buffers output for the next reader. The child's end is open for
 * reading too, so writes never fail for lack of a reader. The pipe is world-writable, in a private
 * directory, because a program that reopens /dev/stdout runs as another user by then. */
static bool open_named(const char *path, int output[2])
{
	struct path at;
	(void)platform_file_remove(path);
	const bool is_made = path_resolve(&at, path) && mkfifoat(at.directory, at.name, 0600) == 0;
	path_close(&at);
	output[1] = is_made ? path_open(path, O_RDWR, S_IFIFO) : -1;
	if (output[1] < 0)
		return false;
	file_keep_owner(output[1], path);
	output[0] = path_open(path, O_RDONLY, S_IFIFO);
	/* Programs expect their output to block. */
	return output[0] >= 0 && fcntl(output[1], F_SETFL, 0) == 0 && fchmod(output[1], 0622) == 0;
}

static bool open_output(const char *path, int output[2])
{
	if (path != NULL)
		return open_named(path, output);
	/* Only our end is non-blocking: programs expect their output to block. */
	return pipe2(output, O_CLOEXEC) == 0 && fcntl(output[0], F_SETFL, O_NONBLOCK) == 0;
}

static enum code open_ends(struct child *child, struct ends *ends,
                           const struct child_options *options, struct error *error)
{
	int output[2] = {-1, -1}, channel[2] = {-1, -1};
	ends->input = open_input(child, options);
	if (ends->input < 0 || !open_output(options->output_path, output) ||
	    socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, channel) != 0)
		(void)error_set(error, CODE_SYSTEM, "cannot start %s: %s", child->program,
		                strerror(errno));
	child->fds[WATCHED_OUTPUT] = output[0];
	child->fds[WATCHED_CHANNEL] = channel[0];
	ends->output = output[1];
	ends->channel = channel[1];
	if (channel[0] < 0)
		return CODE_SYSTEM;
	return CODE_OK;
}

static void close_ends(const struct ends *ends)
{
	const int fds[] = {ends->input, ends->output, ends->channel};
	for (size_t i = 0; i < sizeof fds / sizeof fds[0]; i++)
		if (fds[i] >= 0)
			close(fds[i]);
}

/* Forks with all signals blocked, because the daemon's handlers must not run in the child. */
static pid_t fork_held(const struct launch *launch)
{
	sigset_t all, before;
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	pid_t pid = fork();
	if (pid == 0)
		launch_run(launch);
	int reason = errno;
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	errno = reason;
	return pid;
}

static enum code start_process(struct child *child, const struct child_options *options,
                               const struct launch *launch, struct error *error)
{
	pid_t pid = starter_pid() != 0 ? starter_run(options, launch) : fork_held(launch);
	if (pid < 0)
		return error_set(error, CODE_SYSTEM, "cannot start %s: %s", child->program,
		                 strerror(errno));
	child->id.pid = pid;
	child->fds[WATCHED_END] = procfs_open(pid);
	struct process facts;
	if (child->fds[WATCHED_END] < 0)
		(void)error_set(error, CODE_UNSUPPORTED,
		                "cannot watch a child process: %s (needs Linux 5.3)",
		                strerror(errno));
	else if (procfs_query(pid, &facts)) {
		child->id.started = facts.started;
		return CODE_OK;
	} else
		(void)error_set(error, CODE_SYSTEM, "cannot inspect process %d; is /proc mounted?",
		                (int)pid);
	return CODE_SYSTEM;
}

static enum code start_watched(struct child *child, uv_loop_t *loop,
                               const struct child_options *options, struct error *error)
{
	struct ends ends;
	enum code code = open_ends(child, &ends, options, error);
	for (unsigned i = WATCHED_CHANNEL; code == CODE_OK && i < WATCHED_END; i++)
		code = child_watch(child, loop, i, error);
	if (code == CODE_OK) {
		cgroup_make(options->name, child->id.group);
		child->has_limits = options->limits.memory > 0 || options->limits.tasks > 0;
		struct launch launch = {
		    .environment = options->environment,
		    .secret_files = options->secret_files,
		    .directory = options->directory,
		    .user = options->user,
		    .group = child->id.group,
		    .processes = cgroup_share(),
		    .keeps_rights = options->keeps_rights,
		    .input = ends.input,
		    .output = ends.output,
		    .channel = ends.channel,
		    .parents_channel = child->fds[WATCHED_CHANNEL],
		};
		/* Give the child the parent process's affinity: the worker itself may be on
		 * reserved processors. */
		if (sched_getaffinity(getppid(), sizeof launch.processors, &launch.processors) != 0)
			memset(&launch.processors, 0xff, sizeof launch.processors);
		launch_prepare(&launch, options);
		code = start_process(child, options, &launch, error);
	}
	close_ends(&ends);
	if (code == CODE_OK)
		(void)cgroup_limits_set(&child->id, &options->limits);
	if (code == CODE_OK)
		code = child_watch(child, loop, WATCHED_END, error);
	return code;
}

enum code platform_child_start(struct child **child, uv_loop_t *loop,
                               const struct child_options *options,
                               const struct child_events *events, struct error *error)
{
	assert(options->command->word_count > 0);
	assert(options->input_length <= CHILD_INPUT_BYTES);
	assert(options->input == NULL || !options->listens);
	assert(!options->keeps_rights || options->user == NULL);
	struct child *made = child_new(events);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	memcpy(made->program, options->command->words, sizeof made->program);
	enum code code = start_watched(made, loop, options, error);
	if (code == CODE_OK) {
		*child = made;
		return CODE_OK;
	}
	if (made->id.pid != 0) {
		/* The child is held, so it has done nothing yet and dies at once. */
		made->is_collected = starter_kill(made->id.pid, SIGKILL) == 0 &&
		                     waitpid((pid_t)made->id.pid, NULL, 0) > 0;
	}
	if (options->output_path != NULL)
		(void)platform_file_remove(options->output_path);
	platform_child_close(made);
	return code;
}

/* Adoption. An adopted process is no longer our child, so only its pid and start time identify it.
 * Both are checked after opening the pidfd, which from then on refers to that process alone. */

/* For a child that ended unobserved, returns a descriptor that reports the exit in the loop's next
 * turn. The descendants are found by control group, or else by session, whose id may have been
 * reused: a process that cannot be proven to be the child's is neither killed nor considered
 * gone. */
static int open_past_end(struct child *child, const char *mark)
{
	child->group_was_empty = child->id.group[0] != '\0';
	memcpy(child->mark, mark, strlen(mark) + 1);
	return eventfd(1, EFD_CLOEXEC | EFD_NONBLOCK);
}

static int open_end(struct child *child, const char *mark)
{
	struct process leader;
	int fd = procfs_open(child->id.pid);
	if (fd < 0)
		return errno == ESRCH ? open_past_end(child, mark) : -1;
	if (procfs_query(child->id.pid, &leader) && leader.started == child->id.started)
		return fd;
	close(fd);
	return open_past_end(child, mark);
}

enum code platform_child_adopt(struct child **child, uv_loop_t *loop,
                               const struct child_before *before, const struct child_events *events,
                               struct error *error)
{
	assert(strlen(before->mark) < CHILD_MARK_BYTES);
	struct child *made = child_new(events);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->id = *before->id;
	made->is_adopted = made->has_begun = true;
	made->has_limits = true; /* unknown, so assume that it has limits */
	enum code code = CODE_OK;
	made->fds[WATCHED_END] = open_end(made, before->mark);
	if (made->fds[WATCHED_END] < 0)
		code = error_set(error, CODE_SYSTEM, "cannot watch process %lld: %s",
		                 (long long)made->id.pid, strerror(errno));
	/* If the pipe cannot be opened, the child still runs, but its output is lost. */
	if (before->output_path != NULL)
		made->fds[WATCHED_OUTPUT] = path_open(before->output_path, O_RDONLY, S_IFIFO);
	if (code == CODE_OK && made->fds[WATCHED_OUTPUT] >= 0)
		code = child_watch(made, loop, WATCHED_OUTPUT, error);
	if (code == CODE_OK)
		code = child_watch(made, loop, WATCHED_END, error);
	if (code == CODE_OK)
		*child = made;
	else
		platform_child_close(made);
	return code;
}
