/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The worker's end of the channel to the guard, and the sockets that the guard keeps for it.
 */
#include "daemon/platform/linux/process/guard_channel.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/if_packet.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "config/text.h"
#include "daemon/platform/guard_host.h"
#include "daemon/platform/linux/loop.h"
#include "daemon/platform/linux/process/starter_link.h"

/* The descriptor numbers are passed across exec in this environment variable. */
static const char NAME[] = "FAILOVERD_KEPT_SOCKETS";

enum { NUMBER_BYTES = 12, NO_PACKET_SOCKET = -1 };

/* Returns the protocol that a packet socket is bound to: 0 if it is unbound, and NO_PACKET_SOCKET
 * for any other descriptor. */
static int protocol_of(int fd)
{
	struct sockaddr_ll at = {0};
	socklen_t length = sizeof at;
	if (getsockname(fd, (struct sockaddr *)&at, &length) != 0 || at.sll_family != AF_PACKET)
		return NO_PACKET_SOCKET;
	return ntohs(at.sll_protocol);
}

/* Gets a socket's local address. Returns false if it is not an IPv4 or IPv6 socket. */
static bool port_of(int fd, struct sockaddr_storage *at)
{
	memset(at, 0, sizeof *at);
	return getsockname(fd, (struct sockaddr *)at, &(socklen_t){sizeof *at}) == 0 &&
	       (at->ss_family == AF_INET || at->ss_family == AF_INET6);
}

static bool is_port(int fd)
{
	struct sockaddr_storage at;
	return port_of(fd, &at);
}

void kept_sockets_hand_on(const struct kept_sockets *sockets)
{
	char text[KEPT_SOCKETS_MAX * NUMBER_BYTES + 1] = "";
	for (unsigned i = 0; i < sockets->count; i++)
		if (fcntl(sockets->fds[i], F_SETFD, 0) == 0)
			text_append(text, sizeof text, " %d", sockets->fds[i]);
	if (text[0] != '\0')
		(void)setenv(NAME, text, 1);
}

bool guard_host_has_inherited_sockets(void)
{
	return getenv(NAME) != NULL;
}

void kept_sockets_inherit(struct kept_sockets *sockets)
{
	const char *text = getenv(NAME);
	sockets->count = 0;
	while (text != NULL && sockets->count < KEPT_SOCKETS_MAX) {
		char *rest = NULL;
		const long fd = strtol(text, &rest, 10);
		if (fd <= STDERR_FILENO || fd > INT_MAX)
			break;
		/* A descriptor that is close-on-exec was not inherited, or is in the list
		 * already. */
		if ((protocol_of((int)fd) != NO_PACKET_SOCKET || is_port((int)fd)) &&
		    fcntl((int)fd, F_GETFD) == 0 && fcntl((int)fd, F_SETFD, FD_CLOEXEC) == 0)
			sockets->fds[sockets->count++] = (int)fd;
		text = rest;
	}
	(void)unsetenv(NAME);
}

void kept_sockets_add(struct kept_sockets *sockets, int fd)
{
	if (sockets->count < KEPT_SOCKETS_MAX)
		sockets->fds[sockets->count++] = fd;
	else
		(void)close(fd);
}

/* Removes the socket that is bound to `at` from the list, and returns it for the caller to own.
 * Returns -1 if there is none. */
static int take_port(struct kept_sockets *sockets, const struct sockaddr_storage *at)
{
	struct sockaddr_storage its;
	for (unsigned i = 0; i < sockets->count; i++) {
		const int fd = sockets->fds[i];
		if (port_of(fd, &its) && memcmp(&its, at, sizeof its) == 0) {
			sockets->fds[i] = sockets->fds[--sockets->count];
			return fd;
		}
	}
	return -1;
}

void kept_sockets_drop(struct kept_sockets *sockets, int fd)
{
	struct sockaddr_storage at;
	const int copy = port_of(fd, &at) ? take_port(sockets, &at) : -1;
	if (copy >= 0)
		(void)close(copy);
	(void)close(fd);
}

static int take_bound(struct kept_sockets *sockets, uint16_t protocol)
{
	for (unsigned i = 0; i < sockets->count; i++) {
		const int fd = sockets->fds[i];
		if (protocol_of(fd) == protocol) {
			sockets->fds[i] = sockets->fds[--sockets->count];
			return fd;
		}
	}
	return -1;
}

/* Takes from the list a packet socket that is bound to the protocol or unbound; rebinding would
 * take an RCU grace period, too. The socket may hold old frames, and the caller owns it. Returns -1
 * if there is none. */
static int kept_sockets_take(struct kept_sockets *sockets, uint16_t protocol)
{
	const int fd = take_bound(sockets, protocol);
	return fd >= 0 ? fd : take_bound(sockets, 0);
}

void kept_sockets_close(struct kept_sockets *sockets)
{
	while (sockets->count > 0)
		(void)close(sockets->fds[--sockets->count]);
}

struct guard_channel {
	int fd;
	bool may_exit;       /* the guard has answered GUARD_WORD_REPLACE */
	struct watch *watch; /* owned; NULL while the guard is not being watched */
	void (*gone)(void *context);
	void *context;             /* borrowed */
	struct kept_sockets spare; /* sockets from earlier workers that are not in use yet */
	struct kept_sockets ports; /* the UDP sockets that this worker has used */
};

/* A control message buffer for the one descriptor that can accompany a message. */
struct one_descriptor {
	alignas(struct cmsghdr) char bytes[CMSG_SPACE(sizeof(int))];
};

/* If the file was replaced while this process runs, the kernel appends " (deleted)" to its name. */
bool guard_channel_program(char path[PATH_MAX])
{
	static const char ENDING[] = " (deleted)";
	assert(path != NULL);
	ssize_t length = readlink("/proc/self/exe", path, PATH_MAX - 1);
	if (length <= 0)
		return false;
	path[length] = '\0';
	char *ending = strstr(path, ENDING);
	if (ending != NULL && ending[sizeof ENDING - 1] == '\0')
		*ending = '\0';
	return true;
}

/* Empties the signal mask rather than restoring it: a guard that was executed by an earlier guard
 * inherits a full mask. */
void guard_channel_unblock_signals(void)
{
	sigset_t none;
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
}

struct guard_channel *guard_channel_open(bool *is_managed)
{
	const char *text = getenv(GUARD_CHANNEL_NAME);
	char *rest = NULL;
	*is_managed = getenv(GUARD_MANAGED_NAME) != NULL;
	if (text == NULL)
		return NULL;
	long number = strtol(text, &rest, 10);
	bool sound = rest != text && *rest == '\0' && number > 2 && number < 1024;
	/* Set the process name, which would otherwise be that of the link /proc/self/exe. */
	(void)prctl(PR_SET_NAME, "failoverd", 0, 0, 0);
	/* The children of this process must not inherit the guard's variables. */
	const char *tunables = getenv(GUARD_TUNABLES_NAME);
	if (tunables != NULL && strcmp(tunables, GUARD_TUNABLES) == 0)
		(void)unsetenv(GUARD_TUNABLES_NAME);
	(void)unsetenv(GUARD_CHANNEL_NAME);
	(void)unsetenv(GUARD_MANAGED_NAME);
	if (!sound || fcntl((int)number, F_SETFD, FD_CLOEXEC) != 0)
		return NULL;
	struct guard_channel *channel = calloc(1, sizeof *channel);
	if (channel == NULL)
		return NULL;
	channel->fd = (int)number;
	kept_sockets_inherit(&channel->spare);
	return channel;
}

static void on_readable(void *context)
{
	struct guard_channel *channel = context;
	char word;
	/* Once the worker runs, the guard has only that one answer to give. */
	channel->may_exit |= recv(channel->fd, &word, 1, MSG_DONTWAIT) == 1;
	if (!guard_channel_is_dead(channel))
		return;
	watch_close(channel->watch);
	channel->watch = NULL;
	channel->gone(channel->context);
}

enum code guard_channel_watch(struct guard_channel *channel, uv_loop_t *loop,
                              void (*gone)(void *context), void *context, struct error *error)
{
	channel->gone = gone;
	channel->context = context;
	int failed = watch_open(&channel->watch, loop, channel->fd, on_readable, channel);
	if (failed != 0)
		return error_set(error, CODE_SYSTEM,
		                 "cannot watch the connection to the guard process: %s",
		                 uv_strerror(failed));
	return CODE_OK;
}

void guard_channel_close(struct guard_channel *channel)
{
	if (channel == NULL)
		return;
	watch_close(channel->watch);
	(void)close(channel->fd);
	kept_sockets_close(&channel->spare);
	kept_sockets_close(&channel->ports);
	free(channel);
}

void guard_channel_wake(struct guard_channel *channel)
{
	(void)send(channel->fd, &GUARD_WORD_RECHECK, 1, MSG_NOSIGNAL | MSG_DONTWAIT);
}

void guard_channel_replace(struct guard_channel *channel)
{
	(void)send(channel->fd, &GUARD_WORD_REPLACE, 1, MSG_NOSIGNAL | MSG_DONTWAIT);
}

bool guard_channel_may_exit(const struct guard_channel *channel)
{
	return channel->may_exit;
}

static struct msghdr message_of(struct iovec *word, struct one_descriptor *control)
{
	return (struct msghdr){.msg_iov = word,
	                       .msg_iovlen = 1,
	                       .msg_control = control->bytes,
	                       .msg_controllen = sizeof control->bytes};
}

bool descriptor_send(int socket, void *bytes, size_t length, int fd)
{
	struct iovec part = {bytes, length};
	struct one_descriptor control = {{0}};
	const struct msghdr message = message_of(&part, &control);
	struct cmsghdr *head = CMSG_FIRSTHDR(&message);
	*head = (struct cmsghdr){
	    .cmsg_len = CMSG_LEN(sizeof fd), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
	memcpy(CMSG_DATA(head), &fd, sizeof fd);
	return sendmsg(socket, &message, MSG_NOSIGNAL | MSG_DONTWAIT) >= 0;
}

static void send_socket(const struct guard_channel *channel, char word, int fd)
{
	(void)descriptor_send(channel->fd, &word, 1, fd);
}

ssize_t guard_channel_receive(int channel, char *word, int *fd)
{
	struct iovec part = {word, 1};
	struct one_descriptor control = {{0}};
	struct msghdr message = message_of(&part, &control);
	const ssize_t got = recvmsg(channel, &message, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
	const struct cmsghdr *head = got > 0 ? CMSG_FIRSTHDR(&message) : NULL;
	*fd = -1;
	if (head != NULL && head->cmsg_level == SOL_SOCKET && head->cmsg_type == SCM_RIGHTS)
		memcpy(fd, CMSG_DATA(head), sizeof *fd);
	return got;
}

int guard_channel_packet_socket(struct guard_channel *channel, uint16_t protocol)
{
	int fd = channel == NULL ? -1 : kept_sockets_take(&channel->spare, protocol);
	if (fd >= 0)
		return fd;
	/* With protocol 0, the socket receives nothing until it is bound. */
	fd = socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd >= 0 && channel != NULL)
		send_socket(channel, GUARD_WORD_KEEP, fd);
	return fd;
}

int guard_channel_find_port(struct guard_channel *channel, const struct sockaddr_storage *at)
{
	if (channel == NULL)
		return -1;
	int fd = take_port(&channel->spare, at);
	if (fd < 0)
		fd = take_port(&channel->ports, at);
	if (fd < 0)
		return -1;
	kept_sockets_add(&channel->ports, fd);
	return fcntl(fd, F_DUPFD_CLOEXEC, 0);
}

void guard_channel_keep_port(struct guard_channel *channel, int fd)
{
	if (channel == NULL || channel->ports.count + channel->spare.count == KEPT_SOCKETS_MAX)
		return;
	const int copy = fcntl(fd, F_DUPFD_CLOEXEC, 0);
	if (copy < 0)
		return;
	kept_sockets_add(&channel->ports, copy);
	send_socket(channel, GUARD_WORD_KEEP, copy);
}

void guard_channel_ready(struct guard_channel *channel)
{
	struct kept_sockets *spare = &channel->spare;
	for (unsigned i = spare->count; i > 0; i--) {
		const int fd = spare->fds[i - 1];
		if (!is_port(fd))
			continue;
		spare->fds[i - 1] = spare->fds[--spare->count];
		send_socket(channel, GUARD_WORD_DROP, fd);
		(void)close(fd);
	}
	(void)send(channel->fd, &GUARD_WORD_READY, 1, MSG_NOSIGNAL | MSG_DONTWAIT);
}

bool guard_channel_is_dead(const struct guard_channel *channel)
{
	char word;
	ssize_t got = recv(channel->fd, &word, 1, MSG_DONTWAIT | MSG_PEEK);
	return got == 0 || (got < 0 && errno != EAGAIN && errno != EINTR);
}

enum code guard_channel_start_installed(char *const argv[], int64_t *pid, struct error *error)
{
	char program[PATH_MAX];
	if (!guard_channel_program(program))
		return error_set(error, CODE_SYSTEM, "guard: %s", strerror(errno));
	pid_t made = starter_pid() != 0 ? starter_run_guard() : fork();
	if (made == 0) {
		guard_channel_unblock_signals();
		execv(program, argv);
		_exit(127);
	}
	if (made < 0)
		return error_set(error, CODE_SYSTEM, "guard: cannot create a process: %s",
		                 strerror(errno));
	*pid = made;
	return CODE_OK;
}

bool guard_channel_collect(int64_t pid)
{
	return waitpid((pid_t)pid, NULL, WNOHANG) == (pid_t)pid;
}
