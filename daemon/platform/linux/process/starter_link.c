/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Sends requests to the starter. Having a starter is a property of the whole process, like its
 * user, so the link is kept in the environment. No program inherits the link, because a confined
 * process executes no program.
 */
#include "daemon/platform/linux/process/starter_link.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sodium.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/platform/blocking.h"

static const char PID_NAME[] = "FAILOVERD_STARTER", SOCKET_NAME[] = "FAILOVERD_STARTER_SOCKET";

/* The wait for the starter's reply counts polls, not elapsed time: both processes may have been
 * paused together. */
enum { WAIT_MS = 100, WAITS_MAX = 20 };

static void die(int signal)
{
	static const char line[] = "failoverd: the starter process, which launches programs, has "
				   "died or hangs: killing the worker\n";
	struct pollfd out = {.fd = STDERR_FILENO, .events = POLLOUT};
	(void)signal;
	if (poll(&out, 1, 0) == 1)
		(void)!write(STDERR_FILENO, line, sizeof line - 1);
	(void)raise(SIGKILL);
}

static bool set_number(const char *name, int number)
{
	char text[16];
	(void)snprintf(text, sizeof text, "%d", number);
	return setenv(name, text, 1) == 0;
}

static int number_of(const char *name)
{
	const char *text = getenv(name);
	return text == NULL ? 0 : (int)strtol(text, NULL, 10);
}

/* The lifeline raises a signal, because a signal reaches the worker in any of its loops, and
 * outside of them. */
bool starter_link_open(pid_t pid, int socket, int lifeline)
{
	return signal(SIGIO, die) != SIG_ERR && fcntl(lifeline, F_SETOWN, getpid()) == 0 &&
	       fcntl(lifeline, F_SETFL, O_ASYNC) == 0 && set_number(SOCKET_NAME, socket) &&
	       set_number(PID_NAME, pid);
}

pid_t starter_pid(void)
{
	return number_of(PID_NAME);
}

/* Sends a request to the starter. Returns the reply, or -1 with errno. */
static int ask(struct starter_request *request, size_t length, const int *fds, size_t fd_count)
{
	alignas(struct cmsghdr) char control[CMSG_SPACE(STARTER_FDS * sizeof(int))] = {0};
	struct iovec bytes = {request, length};
	struct msghdr message = {.msg_iov = &bytes, .msg_iovlen = 1};
	struct pollfd link = {.fd = number_of(SOCKET_NAME), .events = POLLIN};
	int32_t answer = -EIO;
	if (fd_count > 0) {
		struct cmsghdr *part = (struct cmsghdr *)(void *)control;
		message.msg_control = control;
		message.msg_controllen = CMSG_SPACE(fd_count * sizeof(int));
		part->cmsg_len = CMSG_LEN(fd_count * sizeof(int));
		part->cmsg_level = SOL_SOCKET;
		part->cmsg_type = SCM_RIGHTS;
		memcpy(CMSG_DATA(part), fds, fd_count * sizeof(int));
	}
	if (sendmsg(link.fd, &message, MSG_NOSIGNAL | MSG_DONTWAIT) < 0 && errno != EPIPE)
		return -1;
	blocking_begin("the starter");
	for (int waits = 0; waits < WAITS_MAX && poll(&link, 1, WAIT_MS) != 1; waits++)
		continue;
	blocking_end();
	if (recv(link.fd, &answer, sizeof answer, MSG_DONTWAIT) != sizeof answer)
		die(0);
	errno = answer < 0 ? -answer : 0;
	return answer < 0 ? -1 : answer;
}

static int ask_about(enum starter_action action, const struct child_id *id, int signal)
{
	struct starter_request request = {.action = action, .signal = signal, .id = *id};
	return ask(&request, offsetof(struct starter_request, command), NULL, 0);
}

pid_t starter_run(const struct child_options *options, const struct launch *launch)
{
	const int fds[STARTER_FDS] = {launch->channel, launch->output, launch->input};
	struct starter_request request = {.action = STARTER_RUN,
	                                  .command = *options->command,
	                                  .has_user = options->user != NULL,
	                                  .keeps_rights = options->keeps_rights,
	                                  .is_exempt = launch->bounds.is_exempt,
	                                  .processors = launch->processors,
	                                  .processes = launch->processes,
	                                  .input_length = (uint32_t)options->input_length};
	size_t length = 0;
	for (const char *const *word = options->environment; *word != NULL; word++) {
		const size_t size = strlen(*word) + 1;
		errno = E2BIG;
		if (length + size >= sizeof request.environment)
			return -1;
		memcpy(request.environment + length, *word, size);
		length += size;
	}
	(void)snprintf(request.id.group, sizeof request.id.group, "%s", launch->group);
	(void)snprintf(request.directory, sizeof request.directory, "%s", options->directory);
	(void)snprintf(request.owner, sizeof request.owner, "%s", launch->bounds.owner);
	if (launch->bounds.stop != NULL)
		request.stop = *launch->bounds.stop;
	if (options->secret_files != NULL)
		request.secret_files = *options->secret_files;
	if (options->user != NULL)
		request.user = *options->user;
	if (options->input != NULL)
		memcpy(request.input, options->input, options->input_length);
	const pid_t pid = ask(&request, offsetof(struct starter_request, environment) + length, fds,
	                      options->listens ? STARTER_FDS : STARTER_INPUT);
	sodium_memzero(request.input, sizeof request.input);
	return pid;
}

pid_t starter_run_guard(void)
{
	return ask_about(STARTER_GUARD, &(struct child_id){0}, 0);
}

int starter_kill(int64_t pid, int signal)
{
	if (signal == 0 || starter_pid() == 0)
		return kill((pid_t)pid, signal);
	if (kill((pid_t)pid, 0) != 0 && errno == ESRCH)
		return -1;
	return ask_about(STARTER_SIGNAL, &(struct child_id){.pid = pid}, signal);
}

bool starter_signal(int64_t pid, uint64_t started, int signal)
{
	const struct child_id id = {.pid = pid, .started = started};
	return ask_about(STARTER_SIGNAL, &id, signal) == 0;
}

bool starter_try_kill(const char *unit, struct service_mark mark)
{
	struct child_id id = {0};
	(void)snprintf(id.group, sizeof id.group, "%s", unit);
	service_mark_put(mark, &id);
	return ask_about(STARTER_TRY_KILL, &id, 0) == 1;
}

bool starter_has_mark(int64_t pid, const char *mark)
{
	struct child_id id = {.pid = pid};
	static_assert(sizeof id.group >= CHILD_MARK_BYTES, "a mark fits");
	(void)snprintf(id.group, sizeof id.group, "%s", mark);
	return ask_about(STARTER_MARK, &id, 0) == 1;
}
