/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The socket of sd_notify(3). With a message may come descriptors: systemd-notify(1) waits until
 * the other end of a pipe is closed (BARRIER=1), and so stays a process that can be looked at.
 */
#include "daemon/platform/child.h"

#include <assert.h>
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "daemon/platform/linux/files.h"

enum {
	READS_PER_TURN = 16,
	FDS_MAX = 253, /* SCM_MAX_FD of the kernel */
};

static_assert(sizeof "NOTIFY_SOCKET=" + sizeof((struct sockaddr_un *)0)->sun_path <=
                  READINESS_VARIABLE_BYTES,
              "each path has room");

struct readiness_socket {
	uv_poll_t poll;
	int fd;
	readiness_heard heard;
	void *context;
	char variable[READINESS_VARIABLE_BYTES];
	bool is_closing;
};

struct arrival {
	char text[READINESS_BYTES + 1];
	int64_t pid;
	int fds[FDS_MAX];
	unsigned fd_count;
};

static void take_control(const struct msghdr *message, struct arrival *arrival)
{
	for (struct cmsghdr *part = CMSG_FIRSTHDR(message); part != NULL;
	     part = CMSG_NXTHDR((struct msghdr *)message, part)) {
		const size_t length = part->cmsg_len - CMSG_LEN(0);
		struct ucred sender;
		if (part->cmsg_level != SOL_SOCKET)
			continue;
		if (part->cmsg_type == SCM_RIGHTS && length <= sizeof arrival->fds) {
			memcpy(arrival->fds, CMSG_DATA(part), length);
			arrival->fd_count = (unsigned)(length / sizeof(int));
		} else if (part->cmsg_type == SCM_CREDENTIALS && length == sizeof sender) {
			memcpy(&sender, CMSG_DATA(part), sizeof sender);
			arrival->pid = sender.pid;
		}
	}
}

static bool receive(int fd, struct arrival *arrival)
{
	_Alignas(struct cmsghdr) char
	    control[CMSG_SPACE(sizeof(struct ucred)) + CMSG_SPACE(sizeof arrival->fds)];
	struct iovec bytes = {arrival->text, READINESS_BYTES};
	struct msghdr message = {.msg_iov = &bytes,
	                         .msg_iovlen = 1,
	                         .msg_control = control,
	                         .msg_controllen = sizeof control};
	const ssize_t length = recvmsg(fd, &message, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
	if (length < 0)
		return false;
	arrival->text[length] = '\0';
	arrival->pid = 0;
	arrival->fd_count = 0;
	take_control(&message, arrival);
	return true;
}

static void on_readable(uv_poll_t *poll, int status, int events)
{
	struct readiness_socket *readiness = poll->data;
	struct arrival arrival;
	(void)status;
	(void)events;
	for (int i = 0; i < READS_PER_TURN && !readiness->is_closing; i++) {
		if (!receive(readiness->fd, &arrival))
			return;
		readiness->heard(readiness->context, arrival.pid, arrival.text);
		for (unsigned fd = 0; fd < arrival.fd_count; fd++)
			close(arrival.fds[fd]);
	}
}

static bool bind_to(int fd, const char *path)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	errno = ENAMETOOLONG;
	if (strlen(path) >= sizeof address.sun_path)
		return false;
	memcpy(address.sun_path, path, strlen(path) + 1);
	(void)unlink(path);
	/* The mode of the process leaves others nothing. */
	return setsockopt(fd, SOL_SOCKET, SO_PASSCRED, &(int){1}, sizeof(int)) == 0 &&
	       bind(fd, (const struct sockaddr *)&address, sizeof address) == 0 &&
	       path_share_socket(path, (gid_t)-1, 0666);
}

enum code readiness_open(struct readiness_socket **readiness, uv_loop_t *loop, const char *path,
                         readiness_heard heard, void *context, struct error *error)
{
	struct readiness_socket *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->heard = heard;
	made->context = context;
	made->fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (made->fd < 0 || !bind_to(made->fd, path) ||
	    uv_poll_init(loop, &made->poll, made->fd) != 0) {
		error_set(error, CODE_SYSTEM, "cannot listen at %s: %s", path, strerror(errno));
		if (made->fd >= 0)
			close(made->fd);
		free(made);
		return error->code;
	}
	(void)snprintf(made->variable, sizeof made->variable, "NOTIFY_SOCKET=%s", path);
	made->poll.data = made;
	(void)uv_poll_start(&made->poll, UV_READABLE, on_readable);
	*readiness = made;
	return CODE_OK;
}

const char *readiness_variable(const struct readiness_socket *readiness)
{
	return readiness->variable;
}

static void on_closed(uv_handle_t *handle)
{
	struct readiness_socket *readiness = handle->data;
	close(readiness->fd);
	free(readiness);
}

void readiness_close(struct readiness_socket *readiness)
{
	if (readiness == NULL)
		return;
	readiness->is_closing = true;
	(void)unlink(strchr(readiness->variable, '=') + 1);
	uv_close((uv_handle_t *)&readiness->poll, on_closed);
}
