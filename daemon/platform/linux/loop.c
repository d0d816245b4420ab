/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The event loop on Linux: watched descriptors, a timerfd, the host's requests as signals, and low
 * latency.
 */
#include "daemon/platform/linux/loop.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#include "daemon/platform/loop.h"

struct watch {
	uv_poll_t poll;
	int fd; /* the descriptor to close when the watch is freed, or -1 */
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

/* Stops watching a descriptor, and closes it later in the loop. Accepts NULL. */
static void watch_close_all(struct watch *watch)
{
	uv_os_fd_t fd = -1;
	if (watch == NULL)
		return;
	(void)uv_fileno((const uv_handle_t *)&watch->poll, &fd);
	end(watch, fd);
}

/* A timerfd on the lease clock, which keeps counting during suspend. */

enum { NS_PER_S = 1000000000 };

struct wakeup {
	int fd; /* the timerfd that `watch` watches */
	struct watch *watch;
	struct instant at; /* when the timer expires; INSTANT_NEVER if it is disarmed */
	void (*ring)(void *context);
	void *context;
};

/* Handles an expired timer. There is nothing to read if the timer was set again after it
 * expired. */
static void on_expired(void *context)
{
	struct wakeup *wakeup = context;
	uint64_t times;
	if (read(wakeup->fd, &times, sizeof times) != sizeof times)
		return;
	wakeup->at = INSTANT_NEVER;
	wakeup->ring(wakeup->context);
}

enum code wakeup_open(struct wakeup **wakeup, uv_loop_t *loop, void (*ring)(void *context),
                      void *context, struct error *error)
{
	struct wakeup *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	*made = (struct wakeup){.at = INSTANT_NEVER, .ring = ring, .context = context};
	made->fd = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK);
	if (made->fd < 0) {
		free(made);
		return error_set(error, CODE_SYSTEM, "cannot create a timer: %s", strerror(errno));
	}
	const int failed = watch_open(&made->watch, loop, made->fd, on_expired, made);
	if (failed != 0) {
		(void)close(made->fd);
		free(made);
		return error_set(error, CODE_SYSTEM, "cannot create a timer: %s",
		                 uv_strerror(failed));
	}
	*wakeup = made;
	return CODE_OK;
}

void wakeup_set(struct wakeup *wakeup, struct instant at)
{
	struct itimerspec spec = {{0, 0}, {0, 0}}; /* all zero disarms the timer */
	if (at.ns == wakeup->at.ns)
		return;
	if (at.ns < INSTANT_NEVER.ns) {
		const int64_t ns = at.ns > 0 ? at.ns : 1;
		spec.it_value.tv_sec = (time_t)(ns / NS_PER_S);
		spec.it_value.tv_nsec = (long)(ns % NS_PER_S);
	}
	/* This fails only for an invalid timer or time. */
	(void)timerfd_settime(wakeup->fd, TFD_TIMER_ABSTIME, &spec, NULL);
	wakeup->at = at;
}

void wakeup_close(struct wakeup *wakeup)
{
	if (wakeup == NULL)
		return;
	watch_close_all(wakeup->watch);
	free(wakeup);
}

static const struct {
	enum host_request request;
	int number;
} signals[] = {
    {HOST_STOP, SIGTERM},
    {HOST_INTERRUPT, SIGINT},
    {HOST_RELOAD, SIGHUP},
    {HOST_YIELD, SIGXCPU},
};

enum { SIGNALS = sizeof signals / sizeof signals[0] };

struct host_requests {
	void (*asked)(void *context, enum host_request request);
	void *context; /* borrowed */
	unsigned count;
	unsigned open; /* how many handles are not closed yet */
	struct handle {
		struct host_requests *requests; /* the object that owns this handle */
		enum host_request request;
		uv_signal_t signal;
	} handles[SIGNALS];
};

static void on_signal(uv_signal_t *signal, int number)
{
	const struct handle *handle = signal->data;

	(void)number;
	handle->requests->asked(handle->requests->context, handle->request);
}

static void on_signal_closed(uv_handle_t *signal)
{
	const struct handle *handle = signal->data;
	struct host_requests *requests = handle->requests;

	if (--requests->open == 0)
		free(requests);
}

static int listen_to(struct host_requests *requests, uv_loop_t *loop, size_t i)
{
	struct handle *handle = &requests->handles[requests->count];
	int failed = uv_signal_init(loop, &handle->signal);

	if (failed != 0)
		return failed;
	handle->requests = requests;
	handle->request = signals[i].request;
	handle->signal.data = handle;
	requests->open = ++requests->count;
	return uv_signal_start(&handle->signal, on_signal, signals[i].number);
}

enum code host_requests_open(struct host_requests **requests, uv_loop_t *loop, unsigned wanted,
                             void (*asked)(void *context, enum host_request request), void *context,
                             struct error *error)
{
	struct host_requests *made = calloc(1, sizeof *made);
	int failed = 0;

	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->asked = asked;
	made->context = context;
	for (size_t i = 0; i < SIGNALS && failed == 0; i++) {
		if ((wanted & signals[i].request) != 0)
			failed = listen_to(made, loop, i);
	}
	if (failed == 0) {
		*requests = made;
		return CODE_OK;
	}
	host_requests_close(made);
	return error_set(error, CODE_SYSTEM, "cannot listen for signals: %s", uv_strerror(failed));
}

void host_requests_close(struct host_requests *requests)
{
	if (requests == NULL)
		return;
	for (unsigned i = 0; i < requests->count; i++)
		uv_close((uv_handle_t *)&requests->handles[i].signal, on_signal_closed);
	if (requests->count == 0)
		free(requests);
}

/* Low latency: a PM QoS request, which lasts while its file is open, and busy polling of the loop's
 * sockets. */

enum {
	/* The wake-up latency to request. A halted processor wakes up within this time, but not a
	 * processor whose caches were switched off. */
	WAKE_LIMIT_US = 20,
	/* How long to busy-poll: about the round trip to a neighbour, and what the kernel's
	 * documentation advises. */
	BUSY_POLL_US = 50,
};

static const char DEVICE[] = "/dev/cpu_dma_latency";

/* struct epoll_params and EPIOCSPARAMS of Linux 6.9, which older headers lack. */
struct polling {
	uint32_t busy_poll_us;
	uint16_t budget; /* 0 for the kernel's default */
	uint8_t is_preferred, padding;
};
static const unsigned long SET_POLLING = _IOW(0x8a, 1, struct polling);

struct latency {
	int device; /* the PM QoS device; -1 if it may not be opened */
	int poll;   /* the loop's epoll descriptor; borrowed */
};

/* Sets busy polling on an epoll descriptor. An older kernel ignores this and polls according to
 * net.core.busy_poll. */
static void set_polling(int poll, uint32_t busy_poll_us)
{
	const struct polling polling = {.busy_poll_us = busy_poll_us};
	(void)ioctl(poll, SET_POLLING, &polling);
}

static enum code open_device(int *device, struct error *error)
{
	*device = open(DEVICE, O_WRONLY | O_CLOEXEC);
	if (*device >= 0)
		return CODE_OK;
	return error_set(error, errno == ENOENT ? CODE_UNSUPPORTED : CODE_DENIED,
	                 "processors of this host may sleep too deeply to wake up in time (%s: %s)",
	                 DEVICE, strerror(errno));
}

enum code latency_hold(struct latency **latency, uv_loop_t *loop, struct error *error)
{
	const int32_t limit_us = WAKE_LIMIT_US;
	struct latency *made = calloc(1, sizeof *made);
	*latency = made;
	if (made == NULL)
		return error_set(error, CODE_UNSUPPORTED, "out of memory");
	made->poll = uv_backend_fd(loop);
	set_polling(made->poll, BUSY_POLL_US);
	const enum code code = open_device(&made->device, error);
	if (code == CODE_OK && write(made->device, &limit_us, sizeof limit_us) != sizeof limit_us)
		return error_set(error, CODE_UNSUPPORTED, "%s: %s", DEVICE, strerror(errno));
	return code;
}

void latency_release(struct latency *latency)
{
	if (latency == NULL)
		return;
	set_polling(latency->poll, 0);
	if (latency->device >= 0)
		(void)close(latency->device);
	free(latency);
}

/* Only opens the PM QoS device, which requests nothing until a number is written to it. */
enum code latency_probe(struct error *error)
{
	int device = -1;
	const enum code code = open_device(&device, error);
	if (code == CODE_OK)
		(void)close(device);
	return code;
}
