/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One handle of libuv for each descriptor.
 */
#include "daemon/platform/linux/watch.h"

#include <stdlib.h>
#include <unistd.h>

struct watch {
	uv_poll_t poll;
	int fd; /* to be closed in the end; -1: none */
	void (*readable)(void *context);
	void *context;
};

static void on_closed(uv_handle_t *handle)
{
	struct watch *watch = handle->data;
	if (watch->fd >= 0)
		close(watch->fd);
	free(watch);
}

static void on_readable(uv_poll_t *poll, int status, int events)
{
	struct watch *watch = poll->data;
	(void)events;
	/* libuv stops polling a socket after an error, such as a netlink overflow or an interface
	 * that went down. Reading clears the error, so resume. */
	if (status < 0)
		(void)uv_poll_start(poll, UV_READABLE, on_readable);
	watch->readable(watch->context);
}

static void end(struct watch *watch, int fd)
{
	watch->fd = fd;
	uv_close((uv_handle_t *)&watch->poll, on_closed);
}

int watch_open(struct watch **watch, uv_loop_t *loop, int fd, void (*readable)(void *context),
               void *context)
{
	struct watch *made = calloc(1, sizeof *made);
	int failed = made == NULL ? UV_ENOMEM : uv_poll_init(loop, &made->poll, fd);
	if (failed != 0) {
		free(made);
		return failed;
	}
	made->poll.data = made;
	made->readable = readable;
	made->context = context;
	failed = uv_poll_start(&made->poll, UV_READABLE, on_readable);
	if (failed != 0)
		end(made, -1);
	else
		*watch = made;
	return failed;
}

void watch_close(struct watch *watch)
{
	if (watch != NULL)
		end(watch, -1);
}

void watch_close_all(struct watch *watch)
{
	uv_os_fd_t fd = -1;
	if (watch == NULL)
		return;
	(void)uv_fileno((const uv_handle_t *)&watch->poll, &fd);
	end(watch, fd);
}
