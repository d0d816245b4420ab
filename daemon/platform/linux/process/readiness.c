/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The socket of sd_notify(3). A message may carry descriptors: systemd-notify(1) waits until the
 * other end of a pipe is closed (BARRIER=1), and so stays alive long enough to be inspected.
 *
 * A program may change its user before it reports, so the socket's mode cannot keep other users
 * out. The socket's name does: it is random, in a directory that only the daemon can list.
 */
#include "daemon/platform/child.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "daemon/platform/files.h"
#include "daemon/platform/linux/files.h"
#include "daemon/platform/linux/loop.h"
#include "daemon/platform/linux/net/discard.h"
#include "daemon/platform/platform.h"
#include "proto/base/rate_limit.h"

enum {
	/* The rate limit: this many messages at once, then one each millisecond. A faster sender
	 * has to wait. */
	BURST = 16,
	PAUSE_MS = 10,
	/* The random name has only 72 bits, in base64, because a socket path must be short. */
	SECRET_BYTES = 9,
	SECRET_LENGTH = 12,
	PATH_BYTES = sizeof((struct sockaddr_un *)0)->sun_path,
};

static_assert(sizeof "NOTIFY_SOCKET=" + PATH_BYTES <= READINESS_VARIABLE_BYTES,
              "each path has room");

/* The socket is bound under this name and then renamed, because every user can read the bound name
 * in /proc/net/unix. */
static const char FIRST_NAME[] = "new";

struct readiness_socket {
	uv_timer_t pause;
	struct discarder *discarder; /* owned */
	int fd;                      /* -1 if the socket is stopped */
	struct watch *watch;         /* owned; NULL while stopped or pausing */
	struct instant full_at;      /* when the rate limit is fully replenished */
	readiness_heard heard;
	void *context;
	char variable[READINESS_VARIABLE_BYTES];
};

/* --- messages */

struct arrival {
	char text[READINESS_BYTES + 1];
	int64_t pid;
	bool has_descriptors;
};

static bool peek(int fd, struct arrival *arrival)
{
	struct ucred sender = {.pid = 0};
	/* The credentials come first, and leave no room for a descriptor. */
	alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof sender)];
	struct iovec bytes = {arrival->text, READINESS_BYTES};
	struct msghdr message = {.msg_iov = &bytes,
	                         .msg_iovlen = 1,
	                         .msg_control = control,
	                         .msg_controllen = sizeof control};
	const ssize_t length = recvmsg(fd, &message, MSG_PEEK | MSG_DONTWAIT);
	if (length < 0)
		return false;
	const struct cmsghdr *part = CMSG_FIRSTHDR(&message);
	if (part != NULL && part->cmsg_level == SOL_SOCKET && part->cmsg_type == SCM_CREDENTIALS)
		memcpy(&sender, CMSG_DATA(part), sizeof sender);
	arrival->text[length] = '\0';
	arrival->pid = sender.pid;
	arrival->has_descriptors = (message.msg_flags & MSG_CTRUNC) != 0;
	return true;
}

static void resume(uv_timer_t *pause);

static void pause_reading(struct readiness_socket *readiness)
{
	watch_close(readiness->watch);
	readiness->watch = NULL;
	(void)uv_timer_start(&readiness->pause, resume, PAUSE_MS, 0);
}

static void on_readable(void *context)
{
	struct readiness_socket *readiness = context;
	const struct watch *watch = readiness->watch;
	struct arrival arrival;
	if (discarder_poll(readiness->discarder) > 0 ||
	    !rate_limit_take(&readiness->full_at, platform_now(), span_ms(1), BURST)) {
		pause_reading(readiness);
		return;
	}
	if (!peek(readiness->fd, &arrival))
		return;
	readiness->heard(readiness->context, arrival.pid, arrival.text);
	if (readiness->watch != watch) /* the callback has stopped the socket */
		return;
	if (arrival.has_descriptors)
		discard_datagram(readiness->discarder, readiness->fd);
	else
		(void)recv(readiness->fd, NULL, 0, MSG_DONTWAIT);
}

static void resume(uv_timer_t *pause)
{
	struct readiness_socket *readiness = pause->data;
	if (watch_open(&readiness->watch, pause->loop, readiness->fd, on_readable, readiness) != 0)
		pause_reading(readiness);
}

/* --- the socket; these functions set errno on failure */

static DIR *open_directory(const char *path)
{
	struct path at;
	if (path_resolve(&at, path)) {
		(void)unlinkat(at.directory, at.name, 0); /* removes anything but a directory */
		(void)mkdirat(at.directory, at.name, 0700);
	}
	path_close(&at);
	const int fd = path_open(path, O_RDONLY | O_DIRECTORY, S_IFDIR);
	if (fd < 0)
		return NULL;
	file_keep_owner(fd, path);
	DIR *directory = fchmod(fd, 0711) == 0 ? fdopendir(fd) : NULL;
	if (directory == NULL)
		(void)close(fd);
	return directory;
}

/* Chooses the socket's secret name. An earlier worker's name is reused if there is one, because
 * that worker's program may still run. */
static void choose_name(DIR *directory, char name[SECRET_LENGTH + 1])
{
	uint8_t secret[SECRET_BYTES];
	for (const struct dirent *entry; (entry = readdir(directory)) != NULL;)
		if (strlen(entry->d_name) == SECRET_LENGTH) {
			memcpy(name, entry->d_name, SECRET_LENGTH + 1);
			return;
		}
	randombytes_buf(secret, sizeof secret);
	sodium_bin2base64(name, SECRET_LENGTH + 1, secret, sizeof secret,
	                  sodium_base64_VARIANT_URLSAFE_NO_PADDING);
}

static bool bind_in(int fd, int directory, const char *name)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	(void)snprintf(address.sun_path, PATH_BYTES, "/proc/self/fd/%d/%s", directory, FIRST_NAME);
	(void)unlinkat(directory, FIRST_NAME, 0);
	return fchmod(fd, 0600) == 0 &&
	       setsockopt(fd, SOL_SOCKET, SO_PASSCRED, &(int){1}, sizeof(int)) == 0 &&
	       bind(fd, (const struct sockaddr *)&address, sizeof address) == 0 &&
	       renameat(directory, FIRST_NAME, directory, name) == 0;
}

static char *path_of(struct readiness_socket *readiness)
{
	return strchr(readiness->variable, '=') + 1;
}

static bool open_socket(struct readiness_socket *readiness, const char *path)
{
	char name[SECRET_LENGTH + 1];
	errno = ENAMETOOLONG;
	DIR *directory = strlen(path) + sizeof name < PATH_BYTES ? open_directory(path) : NULL;
	if (directory == NULL)
		return false;
	choose_name(directory, name);
	(void)snprintf(readiness->variable, sizeof readiness->variable, "NOTIFY_SOCKET=%s/%s", path,
	               name);
	readiness->fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	const bool is_open = readiness->fd >= 0 && bind_in(readiness->fd, dirfd(directory), name) &&
	                     path_share_socket(path_of(readiness), (gid_t)-1, 0666);
	const int reason = errno;
	(void)closedir(directory);
	errno = reason;
	return is_open;
}

static void close_socket(struct readiness_socket *readiness)
{
	if (readiness->fd < 0)
		return;
	(void)uv_timer_stop(&readiness->pause);
	watch_close(readiness->watch);
	readiness->watch = NULL;
	discard_all(readiness->discarder, readiness->fd);
	(void)close(readiness->fd);
	readiness->fd = -1;
}

/* --- opening and closing */

static struct readiness_socket *readiness_new(uv_loop_t *loop)
{
	struct readiness_socket *made = calloc(1, sizeof *made);
	if (made == NULL || (made->discarder = discarder_open()) == NULL) {
		free(made);
		return NULL;
	}
	made->fd = -1;
	made->full_at = INSTANT_PAST;
	(void)uv_timer_init(loop, &made->pause);
	made->pause.data = made;
	return made;
}

enum code readiness_open(struct readiness_socket **readiness, uv_loop_t *loop, const char *path,
                         readiness_heard heard, void *context, struct error *error)
{
	if (*readiness == NULL && (*readiness = readiness_new(loop)) == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	struct readiness_socket *made = *readiness;
	assert(made->fd < 0);
	made->heard = heard;
	made->context = context;
	if (discarder_poll(made->discarder) >= DISCARD_BUSY)
		return error_set(
		    error, CODE_SYSTEM,
		    "cannot listen at %s: the daemon is stuck closing file descriptors that a "
		    "process sent to this socket: run `failoverd reload`",
		    path);
	if (!open_socket(made, path)) {
		(void)error_set(error, CODE_SYSTEM, "cannot listen at %s: %s", path,
		                strerror(errno));
		close_socket(made);
		return CODE_SYSTEM;
	}
	resume(&made->pause);
	return CODE_OK;
}

const char *readiness_variable(const struct readiness_socket *readiness)
{
	return readiness->variable;
}

void readiness_stop(struct readiness_socket *readiness)
{
	struct path at;
	if (readiness == NULL || readiness->fd < 0)
		return;
	close_socket(readiness);
	char *path = path_of(readiness);
	(void)platform_file_remove(path);
	*strrchr(path, '/') = '\0';
	if (path_resolve(&at, path))
		(void)unlinkat(at.directory, at.name, AT_REMOVEDIR);
	path_close(&at);
}

static void on_closed(uv_handle_t *handle)
{
	struct readiness_socket *readiness = handle->data;
	discarder_close(readiness->discarder);
	free(readiness);
}

void readiness_close(struct readiness_socket *readiness)
{
	if (readiness == NULL)
		return;
	close_socket(readiness);
	uv_close((uv_handle_t *)&readiness->pause, on_closed);
}
