/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each discard job is a thread that empties its own copy of a socket. So the socket is empty at its
 * last close, whichever thread or child performs that close.
 */
#include "daemon/platform/linux/net/discard.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/platform/process.h"

enum { CHUNK_BYTES = 4096, STACK_BYTES = 256 * 1024 };

enum job_state { JOB_FREE, JOB_WAITING, JOB_RUNNING };

struct job {
	struct discarder *discarder;
	atomic_int state;
	int fd; /* owned */
	void (*work)(int fd);
};

struct discarder {
	atomic_uint references; /* one for the owner, and one for each thread */
	struct job jobs[DISCARD_JOBS_MAX];
};

static void let_go(struct discarder *discarder)
{
	if (atomic_fetch_sub(&discarder->references, 1) == 1)
		free(discarder);
}

/* --- in a thread */

static void drop_datagram(int fd)
{
	(void)recv(fd, NULL, 0, MSG_DONTWAIT);
}

static void drop_datagrams(int fd)
{
	while (recv(fd, NULL, 0, MSG_DONTWAIT) >= 0)
		;
}

static void drop_bytes(int fd)
{
	char bytes[CHUNK_BYTES];
	ssize_t got;
	do
		got = recv(fd, bytes, sizeof bytes, MSG_DONTWAIT);
	while (got > 0 || (got < 0 && errno == ECONNRESET)); /* ECONNRESET is reported only once */
}

static void drop_connections(int listener)
{
	for (int fd; (fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC)) >= 0; (void)close(fd)) {
		(void)shutdown(fd, SHUT_RD);
		drop_bytes(fd);
	}
}

static void *run_job(void *context)
{
	struct job *job = context;
	struct discarder *discarder = job->discarder;
	platform_work_in_background();
	job->work(job->fd);
	(void)close(job->fd);
	atomic_store(&job->state, JOB_FREE);
	let_go(discarder);
	return NULL;
}

/* --- in the loop */

/* Starts a job's thread with signals blocked: a signal that went to a waiting thread would not
 * reach the loop. */
static void start_job(struct job *job)
{
	pthread_attr_t attributes;
	pthread_t thread;
	sigset_t all, before;
	if (pthread_attr_init(&attributes) != 0)
		return;
	(void)pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
	(void)pthread_attr_setstacksize(&attributes, STACK_BYTES);
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	atomic_fetch_add(&job->discarder->references, 1);
	atomic_store(&job->state, JOB_RUNNING);
	if (pthread_create(&thread, &attributes, run_job, job) != 0) {
		atomic_store(&job->state, JOB_WAITING);
		atomic_fetch_sub(&job->discarder->references, 1);
	}
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	(void)pthread_attr_destroy(&attributes);
}

static void add_job(struct discarder *discarder, int fd, void (*work)(int fd))
{
	for (struct job *job = discarder->jobs; job < discarder->jobs + DISCARD_JOBS_MAX; job++) {
		if (atomic_load(&job->state) != JOB_FREE)
			continue;
		job->discarder = discarder;
		job->work = work;
		job->fd = fcntl(fd, F_DUPFD_CLOEXEC, 0);
		if (job->fd >= 0) {
			atomic_store(&job->state, JOB_WAITING);
			start_job(job);
		}
		return;
	}
}

struct discarder *discarder_open(void)
{
	struct discarder *made = calloc(1, sizeof *made);
	if (made != NULL)
		atomic_store(&made->references, 1);
	return made;
}

/* The socket of a job that still gets no thread stays open until the process ends. */
void discarder_close(struct discarder *discarder)
{
	if (discarder == NULL)
		return;
	(void)discarder_poll(discarder);
	let_go(discarder);
}

unsigned discarder_poll(struct discarder *discarder)
{
	unsigned count = 0;
	for (struct job *job = discarder->jobs; job < discarder->jobs + DISCARD_JOBS_MAX; job++) {
		if (atomic_load(&job->state) == JOB_WAITING)
			start_job(job);
		count += atomic_load(&job->state) != JOB_FREE;
	}
	return count;
}

ssize_t discard_peek(int fd, void *bytes, size_t size)
{
	struct iovec room = {bytes, size};
	struct msghdr message = {.msg_iov = &room, .msg_iovlen = 1};
	/* Without SO_OOBINLINE a peek would skip out-of-band data, which a read then drops. */
	if (setsockopt(fd, SOL_SOCKET, SO_OOBINLINE, &(int){1}, sizeof(int)) != 0)
		return -1;
	const ssize_t length = recvmsg(fd, &message, MSG_PEEK | MSG_DONTWAIT);
	if (length < 0 || (message.msg_flags & MSG_CTRUNC) == 0)
		return length;
	errno = EPROTO;
	return -1;
}

void discard_datagram(struct discarder *discarder, int fd)
{
	add_job(discarder, fd, drop_datagram);
}

/* Empties a stream socket. An ordinary unread request is read right here, because it is not worth a
 * thread. */
static void discard_stream(struct discarder *discarder, int fd)
{
	char bytes[CHUNK_BYTES];
	(void)shutdown(fd, SHUT_RDWR);
	const ssize_t length = discard_peek(fd, bytes, sizeof bytes);
	if (length > 0)
		(void)recv(fd, bytes, (size_t)length, MSG_DONTWAIT);
	if (length != 0 && discard_peek(fd, bytes, 1) != 0)
		add_job(discarder, fd, drop_bytes);
}

static void discard_connections(struct discarder *discarder, int listener)
{
	(void)shutdown(listener, SHUT_RD);
	const int first = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
	if (first < 0)
		return;
	discard_stream(discarder, first);
	(void)close(first);
	add_job(discarder, listener, drop_connections);
}

/* Empties a datagram socket. It peeks only if no job is running: if a thread removed the datagram
 * during a peek, the loop would hold the last reference. */
static void discard_datagrams(struct discarder *discarder, int fd)
{
	(void)shutdown(fd, SHUT_RD);
	if (discarder_poll(discarder) > 0 || recv(fd, NULL, 0, MSG_PEEK | MSG_DONTWAIT) >= 0)
		add_job(discarder, fd, drop_datagrams);
}

static int option_of(int fd, int name)
{
	int value = 0;
	(void)getsockopt(fd, SOL_SOCKET, name, &value, &(socklen_t){sizeof value});
	return value;
}

void discard_all(struct discarder *discarder, int fd)
{
	if (option_of(fd, SO_TYPE) == SOCK_DGRAM)
		discard_datagrams(discarder, fd);
	else if (option_of(fd, SO_ACCEPTCONN) != 0)
		discard_connections(discarder, fd);
	else
		discard_stream(discarder, fd);
}
