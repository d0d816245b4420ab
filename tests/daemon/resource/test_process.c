/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Processes that say when they are ready. With arguments this program is such a process.
 */
#include <check.h>
#include <fcntl.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "daemon/platform/child.h"
#include "tests/daemon/fixtures/stage.h"
#include "tests/suite.h"

/* --- the process. Each word is a message, with | for the end of a line, but for these:
 * <FIFO    waits until somebody opens it
 * ?FILE    says nothing more without that file
 * BARRIER  waits until all messages were read
 * AGAIN    connects anew, as each call of sd_notify does
 * END      ends it */

static int connect_to(const char *path)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	int fd = socket(AF_UNIX, SOCK_DGRAM, 0);
	(void)snprintf(address.sun_path, sizeof address.sun_path, "%s", path);
	if (fd < 0 || connect(fd, (struct sockaddr *)&address, sizeof address) != 0)
		exit(EXIT_FAILURE);
	return fd;
}

static void say(int fd, char *message)
{
	for (char *end = message; (end = strchr(end, '|')) != NULL;)
		*end = '\n';
	if (send(fd, message, strlen(message), 0) < 0)
		exit(EXIT_FAILURE);
}

static void wait_until_read(int fd)
{
	char text[] = "BARRIER=1", byte;
	int ends[2];
	union {
		struct cmsghdr head;
		char bytes[CMSG_SPACE(sizeof(int))];
	} control = {.head = {CMSG_LEN(sizeof(int)), SOL_SOCKET, SCM_RIGHTS}};
	struct iovec bytes = {text, sizeof text - 1};
	const struct msghdr message = {.msg_iov = &bytes,
	                               .msg_iovlen = 1,
	                               .msg_control = &control,
	                               .msg_controllen = sizeof control};
	if (pipe(ends) != 0)
		exit(EXIT_FAILURE);
	memcpy(CMSG_DATA(&control.head), &ends[1], sizeof(int));
	if (sendmsg(fd, &message, 0) < 0)
		exit(EXIT_FAILURE);
	close(ends[1]);
	(void)!read(ends[0], &byte, 1);
}

static int be_process(char **words)
{
	int fd = connect_to(getenv("NOTIFY_SOCKET"));
	for (; *words != NULL; words++) {
		if (strcmp(*words, "END") == 0)
			return EXIT_SUCCESS;
		if (**words == '?' && access(*words + 1, F_OK) != 0)
			break;
		if (strcmp(*words, "AGAIN") == 0)
			fd = connect_to(getenv("NOTIFY_SOCKET"));
		else if (strcmp(*words, "BARRIER") == 0)
			wait_until_read(fd);
		else if (**words == '<')
			close(open(*words + 1, O_RDONLY));
		else if (**words != '?')
			say(fd, *words);
	}
	pause();
	return EXIT_SUCCESS;
}

/* --- the tests */

/* This program, between these words. */
static struct config_resource *add_process(struct stage *stage, const char *before,
                                           const char *after)
{
	char program[256] = "", command[512];
	ck_assert_int_gt(readlink("/proc/self/exe", program, sizeof program - 1), 0);
	(void)snprintf(command, sizeof command, "%s%s %s", before, program, after);
	struct config_resource *db = stage_process(stage, 0, "db", command);
	db->tells_ready = true;
	return db;
}

static const char *path_of(const struct stage *stage, const char *name)
{
	static char path[128];
	(void)snprintf(path, sizeof path, "%s/%s", stage->directory, name);
	return path;
}

static const char *wanted; /* detail */

static bool has_detail(struct stage *stage)
{
	return strcmp(stage_view(stage, "db").detail, wanted) == 0;
}

static void until_detail(struct stage *stage, const char *text)
{
	wanted = text;
	stage_until(stage, has_detail, text);
}

static bool is_started(struct stage *stage)
{
	return stage->roles[0].started > 0;
}

static bool has_failed(struct stage *stage)
{
	return stage->roles[0].failed > 0;
}

START_TEST(it_is_up_when_it_says_so)
{
	struct stage *stage = stage_new();
	ck_assert_int_eq(mkfifo(path_of(stage, "go"), 0600), 0);
	add_process(stage, "", "STATUS=log '<go' 'READY=1|STATUS=serving'");
	stage_open(stage);
	runner_start(stage->runner, 0, 1);
	until_detail(stage, "waiting for READY=1: log");
	ck_assert_int_eq(stage_view(stage, "db").state, RESOURCE_STARTING);
	ck_assert_uint_eq(stage->roles[0].started, 0);
	close(open(path_of(stage, "go"), O_WRONLY));
	stage_until(stage, is_started, "the role is up");
	auto view = stage_view(stage, "db");
	ck_assert_str_eq(view.detail, "serving");
	stage_release(stage, 0, 1, false);
	view = stage_view(stage, "db");
	ck_assert_str_eq(view.detail, "");
	stage_close(stage);
}
END_TEST

START_TEST(a_process_that_never_says_so_did_not_start_in_time)
{
	struct stage *stage = stage_new();
	add_process(stage, "", "STATUS=log")->start_timeout = span_ms(3000);
	stage_open(stage);
	runner_start(stage->runner, 0, 1);
	stage_until(stage, has_failed, "the role has failed");
	ck_assert_str_eq(stage->roles[0].why, "resource db: did not start within 3s: waiting "
	                                      "for READY=1: log");
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

START_TEST(a_process_that_it_started_may_say_so)
{
	struct stage *stage = stage_new();
	add_process(stage, "/bin/sh -c '", "READY=1 BARRIER END; exec sleep 60'");
	stage_open(stage);
	stage_start(stage, 0, 1);
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

/* As most do; the daemon lets nobody into its files. */
START_TEST(a_process_of_another_user_may_say_so)
{
	if (geteuid() != 0)
		return;
	struct stage *stage = stage_new();
	struct config_resource *db = add_process(stage, "", "READY=1");
	ck_assert_int_eq(chmod(stage->directory, 0711), 0);
	(void)snprintf(db->user, sizeof db->user, "nobody");
	const mode_t before = umask(0077);
	stage_open(stage);
	stage_start(stage, 0, 1);
	stage_release(stage, 0, 1, false);
	umask(before);
	stage_close(stage);
}
END_TEST

START_TEST(what_others_say_does_not_count)
{
	struct stage *stage = stage_new();
	add_process(stage, "", "STATUS=log");
	stage_open(stage);
	runner_start(stage->runner, 0, 1);
	until_detail(stage, "waiting for READY=1: log");
	glob_t found;
	ck_assert_int_eq(glob(path_of(stage, "notify.db/*"), 0, NULL, &found), 0);
	int fd = connect_to(found.gl_pathv[0]);
	globfree(&found);
	say(fd, (char[]){"READY=1|STATUS=foreign"});
	close(fd);
	stage_until_logged(stage, "ignored a message to its NOTIFY_SOCKET from process");
	ck_assert_uint_eq(stage->roles[0].started, 0);
	auto view = stage_view(stage, "db");
	ck_assert_str_eq(view.detail, "waiting for READY=1: log");
	stage_release(stage, 0, 1, true);
	stage_close(stage);
}
END_TEST

START_TEST(the_next_daemon_goes_on_listening)
{
	struct stage *stage = stage_new();
	ck_assert_int_eq(mkfifo(path_of(stage, "go"), 0600), 0);
	add_process(stage, "", "READY=1 '<go' AGAIN RELOADING=1");
	stage_open(stage);
	stage_start(stage, 0, 1);
	const int64_t pid = stage_view(stage, "db").pid;
	stage_forget(stage);
	stage_again(stage);
	stage_adopt(stage, 0, 1);
	ck_assert_int_eq(stage_view(stage, "db").pid, pid);
	ck_assert_int_eq(stage_view(stage, "db").state, RESOURCE_UP);
	close(open(path_of(stage, "go"), O_WRONLY));
	until_detail(stage, "reloading");
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

START_TEST(the_next_daemon_waits_for_a_process_that_was_not_ready)
{
	struct stage *stage = stage_new();
	const bool is_lost = _i == 1; /* its READY=1, while no worker runs */
	add_process(stage, "",
	            is_lost ? "STATUS=log '?done' READY=1" : "STATUS=log '<next' AGAIN READY=1");
	ck_assert_int_eq(mkfifo(path_of(stage, "next"), 0600), 0);
	stage_open(stage);
	runner_start(stage->runner, 0, 1);
	until_detail(stage, "waiting for READY=1: log");
	const int64_t pid = stage_view(stage, "db").pid;
	stage_forget(stage);
	stage->config.resources[0].start_timeout = span_ms(is_lost ? 3000 : 20000);
	stage_again(stage);
	ck_assert_int_eq(runner_adopt(stage->runner, (uint64_t[STAGE_ROLES]){1}, NULL), CODE_OK);
	ck_assert_int_eq(stage_view(stage, "db").state, RESOURCE_STARTING);
	close(open(path_of(stage, is_lost ? "done" : "next"), O_CREAT | O_WRONLY, 0600));
	stage_until(stage, is_started, "it is ready");
	ck_assert_int_eq(stage_view(stage, "db").pid != pid, is_lost);
	ck_assert_int_eq(stage_is_alive(pid), !is_lost);
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

START_TEST(a_process_that_was_up_stays_when_it_has_to_say_so_from_now_on)
{
	struct stage *stage = stage_new();
	struct config_resource *db = stage_process(stage, 0, "db", "/usr/bin/sleep 60");
	stage_open(stage);
	stage_start(stage, 0, 1);
	const int64_t pid = stage_view(stage, "db").pid;
	stage_forget(stage);
	db->tells_ready = true;
	stage_again(stage);
	stage_adopt(stage, 0, 1);
	ck_assert_int_eq(stage_view(stage, "db").pid, pid);
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

/* --- limits, where this host can keep them */

static struct config_resource *add_limited(struct stage *stage, const char *command,
                                           struct child_limits limits)
{
	struct error error;
	if (platform_child_can_limit(&limits, 0, &error) != CODE_OK) {
		puts(error.text);
		exit(EXIT_SUCCESS);
	}
	struct config_resource *app = stage_process(stage, 0, "db", command);
	app->memory_max = limits.memory;
	app->tasks_max = (uint16_t)limits.tasks;
	app->restarts = 0;
	return app;
}

START_TEST(a_process_beyond_its_memory_limit_is_ended)
{
	struct stage *stage = stage_new();
	add_limited(stage, "/usr/bin/tail /dev/zero", (struct child_limits){.memory = 16 << 20});
	stage_open(stage);
	runner_start(stage->runner, 0, 1);
	stage_until(stage, has_failed, "the role has failed");
	ck_assert_str_eq(stage->roles[0].why,
	                 "resource db: was killed by signal 9 (out of memory)");
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

START_TEST(a_process_cannot_start_more_processes_than_its_limit)
{
	struct stage *stage = stage_new();
	add_limited(stage, "/bin/sh -c 'sleep 60 & sleep 60 & sleep 60 & exit 3'",
	            (struct child_limits){.tasks = 3});
	stage_open(stage);
	runner_start(stage->runner, 0, 1);
	stage_until(stage, has_failed, "the role has failed");
	ck_assert_msg(strstr(stage->roles[0].why, "fork") != NULL, "%s", stage->roles[0].why);
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

START_TEST(it_is_up_only_if_it_outlives_its_delay)
{
	struct stage *stage = stage_new();
	stage_process(stage, 0, "db", "/bin/sleep 60")->ready_delay = span_ms(300);
	stage_process(stage, 1, "brief", "/bin/sleep 0.1")->ready_delay = span_ms(9000);
	stage_open(stage);
	const uint64_t began = uv_hrtime();
	stage_start(stage, 0, 1);
	ck_assert_int_ge((int64_t)(uv_hrtime() - began), span_ms(290).ns);
	stage_start_fails(stage, 1, 1);
	ck_assert_uint_eq(stage->roles[1].started, 0);
	stage_release(stage, 0, 1, false);
	stage_release(stage, 1, 1, false);
	stage_close(stage);
}
END_TEST

int main(int argc, char **argv)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    it_is_up_only_if_it_outlives_its_delay,
	    it_is_up_when_it_says_so,
	    a_process_that_never_says_so_did_not_start_in_time,
	    a_process_that_it_started_may_say_so,
	    a_process_of_another_user_may_say_so,
	    what_others_say_does_not_count,
	    the_next_daemon_goes_on_listening,
	    a_process_that_was_up_stays_when_it_has_to_say_so_from_now_on,
	    a_process_beyond_its_memory_limit_is_ended,
	    a_process_cannot_start_more_processes_than_its_limit,
	};
	if (argc > 1)
		return be_process(argv + 1);
	return suite_run(
	    &(struct suite){.name = "process",
	                    .loops = {{the_next_daemon_waits_for_a_process_that_was_not_ready, 2}},
	                    .seconds = 60},
	    tests);
}
