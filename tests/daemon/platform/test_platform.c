/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The contract of platform.h, as far as it takes calls of Linux to test it. See test_contract.c.
 */
#include "daemon/platform/platform.h"

#include <check.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "config/value.h"
#include "daemon/platform/process.h"
#include "daemon/platform/sockets.h"
#include "tests/suite.h"

static struct address address_of(const char *text)
{
	struct address address;
	ck_assert_int_eq(value_address(text, &address, NULL), CODE_OK);
	return address;
}

static uint16_t port_of(int fd)
{
	struct sockaddr_in at;
	socklen_t length = sizeof at;
	ck_assert_int_eq(getsockname(fd, (struct sockaddr *)&at, &length), 0);
	return ntohs(at.sin_port);
}

/* A time daemon may slew it meanwhile, but by no more than a tenth. */
START_TEST(the_clock_keeps_beside_the_oscillator_of_the_host)
{
	const struct instant begin = platform_now();
	const struct span before = platform_behind();
	while (instant_since(platform_now(), begin).ns < span_ms(50).ns)
		;
	const struct span lost = {platform_behind().ns - before.ns};
	const struct span limit = span_divided(instant_since(platform_now(), begin), 5);
	ck_assert_int_lt(lost.ns, limit.ns);
	ck_assert_int_gt(lost.ns, -limit.ns);
}
END_TEST

/* A socket whose loop never runs: the tests read and write it themselves. */
struct open_socket {
	uv_loop_t loop;
	uv_udp_t udp;
	uv_os_fd_t fd; /* -1: there is none */
};

static enum code open_socket(struct open_socket *socket, const struct address *address,
                             uint16_t port, uint8_t dscp, struct error *error)
{
	ck_assert_int_eq(uv_loop_init(&socket->loop), 0);
	ck_assert_int_eq(uv_udp_init(&socket->loop, &socket->udp), 0);
	enum code code = platform_udp_open(&socket->udp, NULL, address, port, dscp, error);
	if (uv_fileno((const uv_handle_t *)&socket->udp, &socket->fd) != 0)
		socket->fd = -1;
	ck_assert(code == CODE_OK || socket->fd == -1);
	return code;
}

static void close_socket(struct open_socket *socket)
{
	uv_close((uv_handle_t *)&socket->udp, NULL);
	ck_assert_int_eq(uv_run(&socket->loop, UV_RUN_DEFAULT), 0);
	ck_assert_int_eq(uv_loop_close(&socket->loop), 0);
}

START_TEST(a_socket_does_not_block_and_is_not_inherited)
{
	struct address loopback = address_of("127.0.0.1");
	struct open_socket socket;
	ck_assert_int_eq(open_socket(&socket, &loopback, 0, DSCP_DEFAULT, NULL), CODE_OK);
	ck_assert_int_ne(fcntl(socket.fd, F_GETFL) & O_NONBLOCK, 0);
	ck_assert_int_ne(fcntl(socket.fd, F_GETFD) & FD_CLOEXEC, 0);
	close_socket(&socket);
}
END_TEST

START_TEST(a_taken_port_is_an_error_that_names_it)
{
	struct address loopback = address_of("127.0.0.1");
	struct error error;
	char port[16];
	struct open_socket first, second;
	ck_assert_int_eq(open_socket(&first, &loopback, 0, DSCP_DEFAULT, NULL), CODE_OK);
	const uint16_t free_port = port_of(first.fd);
	snprintf(port, sizeof port, "%u", free_port);
	ck_assert_int_eq(open_socket(&second, &loopback, free_port, DSCP_DEFAULT, &error),
	                 CODE_EXISTS);
	ck_assert_ptr_nonnull(strstr(error.text, port));
	close_socket(&second);
	ck_assert_int_eq(platform_check_port(&loopback, free_port, &error), CODE_EXISTS);
	close_socket(&first);
	ck_assert_int_eq(platform_check_port(&loopback, free_port, &error), CODE_OK);
}
END_TEST

START_TEST(a_socket_may_wait_for_an_address_that_is_not_there_yet)
{
	struct address v4 = address_of("192.0.2.77"), v6 = address_of("2001:db8::77");
	struct open_socket socket;
	ck_assert_int_eq(open_socket(&socket, &v4, 0, DSCP_DEFAULT, NULL), CODE_OK);
	close_socket(&socket);
	ck_assert_int_eq(open_socket(&socket, &v6, 0, DSCP_DEFAULT, NULL), CODE_OK);
	close_socket(&socket);
	ck_assert_int_eq(platform_check_port(&v4, 7360, NULL), CODE_NOT_FOUND);
}
END_TEST

/* What a datagram asks the networks for, as the other end reads it. */
static int class_of(int from, int family)
{
	struct sockaddr_storage to;
	socklen_t length = sizeof to;
	const int yes = 1;
	union {
		struct cmsghdr align;
		char bytes[CMSG_SPACE(sizeof(int))];
	} control;
	char byte;
	struct iovec into = {&byte, 1};
	struct msghdr message = {.msg_iov = &into,
	                         .msg_iovlen = 1,
	                         .msg_control = &control,
	                         .msg_controllen = sizeof control};
	ck_assert_int_eq(getsockname(from, (struct sockaddr *)&to, &length), 0);
	if (family == AF_INET)
		ck_assert_int_eq(setsockopt(from, IPPROTO_IP, IP_RECVTOS, &yes, sizeof yes), 0);
	else
		ck_assert_int_eq(setsockopt(from, IPPROTO_IPV6, IPV6_RECVTCLASS, &yes, sizeof yes),
		                 0);
	ck_assert_int_eq(sendto(from, "x", 1, 0, (const struct sockaddr *)&to, length), 1);
	ck_assert_int_eq(recvmsg(from, &message, MSG_DONTWAIT), 1);
	ck_assert_ptr_nonnull(CMSG_FIRSTHDR(&message));
	return *(const unsigned char *)CMSG_DATA(CMSG_FIRSTHDR(&message));
}

static int priority_of(int fd)
{
	int priority = -1;
	socklen_t length = sizeof priority;
	ck_assert_int_eq(getsockopt(fd, SOL_SOCKET, SO_PRIORITY, &priority, &length), 0);
	return priority;
}

START_TEST(a_datagram_asks_networks_for_its_class)
{
	static const char *const loopbacks[] = {"127.0.0.1", "::1"};
	static const uint8_t classes[] = {DSCP_DEFAULT, 0, 46, DSCP_MAX};
	static const int priorities[] = {6, 0, 5, 6}; /* in the queues of this host */
	struct address loopback = address_of(loopbacks[_i]);
	for (size_t i = 0; i < sizeof classes; i++) {
		struct open_socket socket;
		ck_assert_int_eq(open_socket(&socket, &loopback, 0, classes[i], NULL), CODE_OK);
		ck_assert_int_eq(class_of(socket.fd, loopback.family), classes[i] << 2);
		ck_assert_int_eq(priority_of(socket.fd), priorities[i]);
		close_socket(&socket);
	}
}
END_TEST

static bool arrives(int fd, const void *bytes, size_t length)
{
	struct sockaddr_in to = {.sin_family = AF_INET, .sin_port = htons(port_of(fd))};
	to.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
	int from = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	char got[2048];
	ck_assert_int_eq(sendto(from, bytes, length, 0, (const struct sockaddr *)&to, sizeof to),
	                 (ssize_t)length);
	close(from);
	/* Loopback delivers before sendto returns. */
	return recv(fd, got, sizeof got, MSG_DONTWAIT) == (ssize_t)length;
}

START_TEST(a_filter_passes_only_what_has_the_bytes_in_their_place)
{
	struct address loopback = address_of("127.0.0.1");
	const struct datagram_match matches[] = {
	    {.offset = 0, .length = 4, .bytes = "FOVD"},
	    {.offset = 6, .length = 7, .bytes = {1, 2, 3, 4, 5, 6, 7}},
	};
	struct open_socket socket;
	ck_assert_int_eq(open_socket(&socket, &loopback, 0, DSCP_DEFAULT, NULL), CODE_OK);
	ck_assert(arrives(socket.fd, "junk", 4));
	ck_assert_int_eq(platform_udp_filter(&socket.udp, matches, 2, 100, NULL), CODE_OK);
	char datagram[101] = "FOVDxx\1\2\3\4\5\6\7";
	ck_assert(arrives(socket.fd, datagram, 100));
	ck_assert(arrives(socket.fd, datagram, 13));
	ck_assert(!arrives(socket.fd, datagram, 101)); /* too long */
	ck_assert(!arrives(socket.fd, datagram, 12));  /* ends within the bytes */
	ck_assert(!arrives(socket.fd, datagram, 0));
	for (int i = 0; i < 13; i++) {
		if (i == 4 || i == 5)
			continue;
		datagram[i] ^= 1;
		ck_assert_msg(!arrives(socket.fd, datagram, 100), "byte %d", i);
		datagram[i] ^= 1;
	}
	ck_assert_int_eq(
	    platform_udp_filter(&socket.udp, matches, DATAGRAM_MATCHES_MAX + 1, 100, NULL),
	    CODE_TOO_LARGE);
	close_socket(&socket);
}
END_TEST

START_TEST(users_and_groups_are_found_by_name)
{
	struct user user;
	struct error error;
	struct access *access = NULL;
	ck_assert_int_eq(platform_user("root", &user, &error), CODE_OK);
	ck_assert_str_eq(user.name, "root");
	ck_assert_int_eq(platform_access_open(&access, "root", &error), CODE_OK);
	platform_access_close(access);
	ck_assert_int_eq(platform_user("no-such-user", &user, &error), CODE_NOT_FOUND);
	ck_assert_ptr_nonnull(strstr(error.text, "no-such-user"));
	ck_assert_int_eq(platform_access_open(&access, "no-such-group", &error), CODE_NOT_FOUND);
}
END_TEST

START_TEST(a_secret_others_can_read_is_refused_with_advice)
{
	char path[] = "/tmp/failoverd-secret-XXXXXX";
	struct error error;
	int fd = mkstemp(path);
	ck_assert_int_eq(platform_check_secret(path, &error), CODE_OK);
	ck_assert_int_eq(fchmod(fd, 0640), 0);
	ck_assert_int_eq(platform_check_secret(path, &error), CODE_DENIED);
	ck_assert_ptr_nonnull(strstr(error.text, "chmod 600"));
	ck_assert_int_eq(fchmod(fd, 0400), 0);
	ck_assert_int_eq(platform_check_secret(path, &error), CODE_OK);
	close(fd);
	unlink(path);
	ck_assert_int_eq(platform_check_secret(path, &error), CODE_NOT_FOUND);
	ck_assert_int_eq(platform_check_secret("/tmp", &error), CODE_INVALID);
}
END_TEST

START_TEST(what_is_kept_from_children_is_zero_in_them_and_stays_here)
{
	enum { SECRET_BYTES = 100 };
	ck_assert_int_ge(sodium_init(), 0);
	uint8_t *secret = sodium_malloc(SECRET_BYTES);
	int status = 0;
	platform_keep_from_children(secret, SECRET_BYTES);
	memset(secret, 7, SECRET_BYTES);
	int pid = fork();
	if (pid == 0)
		_exit(sodium_is_zero(secret, SECRET_BYTES) == 1 ? 0 : 1);
	ck_assert_int_eq(waitpid(pid, &status, 0), pid);
	ck_assert_int_eq(status, 0);
	ck_assert_uint_eq(secret[SECRET_BYTES - 1], 7);
	sodium_free(secret);
}
END_TEST

START_TEST(questions_about_this_host_have_an_answer)
{
	struct error error = {.text = ""};
	enum code code = platform_check_groups(&error);
	ck_assert(code == CODE_OK || (code == CODE_UNSUPPORTED && error.text[0] != '\0'));
}
END_TEST

START_TEST(a_right_is_had_or_named_also_of_another_process)
{
	struct error error;
	int pid = fork();
	if (pid == 0) {
		pause();
		_exit(0);
	}
	for (enum right right = 0; right < RIGHTS; right++) {
		enum code code = platform_check_right(0, right, &error);
		ck_assert(code == CODE_OK || code == CODE_DENIED);
		ck_assert(code == CODE_OK || strstr(error.text, "CAP_") != NULL);
		ck_assert_int_eq(platform_check_right(pid, right, &error), code);
	}
	ck_assert_int_eq(kill(pid, SIGKILL), 0);
	ck_assert_int_eq(waitpid(pid, NULL, 0), pid);
	ck_assert_int_eq(platform_check_right(pid, RIGHT_GATE, &error), CODE_SYSTEM);
	if (geteuid() != 0)
		return;
	/* As an ordinary user, of this process of its own only. */
	ck_assert_int_eq(setuid(65534), 0);
	ck_assert_int_eq(platform_check_right(0, RIGHT_ADDRESSES, &error), CODE_DENIED);
	ck_assert_ptr_nonnull(strstr(error.text, "CAP_NET_ADMIN, CAP_NET_RAW missing"));
}
END_TEST

/* As the unit of systemd has it: root's, and readable for the group of the daemon. */
START_TEST(a_secret_of_root_may_be_readable_for_the_group_of_the_daemon)
{
	enum { GROUP = 12345, STRANGER = 12346, NOBODY = 65534 };
	char path[] = "/tmp/failoverd-secret-XXXXXX";
	struct error error;
	if (geteuid() != 0)
		return;
	int fd = mkstemp(path);
	ck_assert_int_eq(fchown(fd, 0, GROUP), 0);
	ck_assert_int_eq(fchmod(fd, 0640), 0);
	ck_assert_int_eq(platform_check_secret(path, &error), CODE_DENIED);
	ck_assert_int_eq(setegid(GROUP), 0);
	ck_assert_int_eq(seteuid(NOBODY), 0);
	ck_assert_int_eq(platform_check_secret(path, &error), CODE_OK);
	ck_assert_int_eq(seteuid(0), 0);
	ck_assert_int_eq(fchmod(fd, 0660), 0);
	ck_assert_int_eq(seteuid(NOBODY), 0);
	ck_assert_int_eq(platform_check_secret(path, &error), CODE_DENIED);
	ck_assert_int_eq(seteuid(0), 0);
	ck_assert_int_eq(fchmod(fd, 0640), 0);
	ck_assert_int_eq(setegid(STRANGER), 0);
	ck_assert_int_eq(seteuid(NOBODY), 0);
	ck_assert_int_eq(platform_check_secret(path, &error), CODE_DENIED);
	ck_assert_int_eq(seteuid(0), 0);
	ck_assert_int_eq(fchown(fd, NOBODY, GROUP), 0);
	ck_assert_int_eq(setegid(GROUP), 0);
	ck_assert_int_eq(seteuid(NOBODY), 0);
	ck_assert_int_eq(platform_check_secret(path, &error), CODE_DENIED);
	ck_assert_int_eq(seteuid(0), 0);
	close(fd);
	unlink(path);
}
END_TEST

/* A figure of /proc/self/status. */
static long own_kib(const char *name)
{
	char line[256];
	long kib = -1;
	FILE *status = fopen("/proc/self/status", "re");
	ck_assert_ptr_nonnull(status);
	while (fgets(line, sizeof line, status) != NULL)
		if (strncmp(line, name, strlen(name)) == 0)
			kib = strtol(line + strlen(name), NULL, 10);
	fclose(status);
	return kib;
}

START_TEST(free_pages_below_a_block_are_returned_and_the_heap_stays_locked)
{
	enum { BLOCKS = 2000, BLOCK_BYTES = 4000, HALF_KIB = BLOCKS * BLOCK_BYTES / 2048 };
	static void *blocks[BLOCKS];
	const bool is_held = platform_hold_memory(NULL) == CODE_OK;
	const char *const heap = sbrk(0);
	for (size_t i = 0; i < BLOCKS; i++)
		blocks[i] = memset(malloc(BLOCK_BYTES), 1, BLOCK_BYTES);
	const long used = own_kib("RssAnon:"), locked = own_kib("VmLck:");
	const bool is_in_heap = (const char *)sbrk(0) > heap; /* not with another allocator */
	for (size_t i = 0; i < BLOCKS - 1; i++)
		free(blocks[i]);
	platform_pages_for_tables(false);
	ck_assert(!is_in_heap || own_kib("RssAnon:") < used - HALF_KIB);
	ck_assert(!is_held || own_kib("VmLck:") > locked - HALF_KIB);
	free(blocks[BLOCKS - 1]);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_clock_keeps_beside_the_oscillator_of_the_host,
	    a_socket_does_not_block_and_is_not_inherited,
	    a_taken_port_is_an_error_that_names_it,
	    a_socket_may_wait_for_an_address_that_is_not_there_yet,
	    a_filter_passes_only_what_has_the_bytes_in_their_place,
	    users_and_groups_are_found_by_name,
	    a_secret_others_can_read_is_refused_with_advice,
	    a_secret_of_root_may_be_readable_for_the_group_of_the_daemon,
	    what_is_kept_from_children_is_zero_in_them_and_stays_here,
	    questions_about_this_host_have_an_answer,
	    a_right_is_had_or_named_also_of_another_process,
	    free_pages_below_a_block_are_returned_and_the_heap_stays_locked,
	};
	const struct suite suite = {
	    .name = "platform",
	    .loops = {{a_datagram_asks_networks_for_its_class, 2}},
	};
	return suite_run(&suite, tests);
}
