/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The contract of child.h with real processes.
 */
#include "daemon/platform/child.h"

#include <check.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "config/command.h"
#include "config/value.h"
#include "tests/daemon/fixtures/loop_fixture.h"
#include "tests/daemon/fixtures/process_fixture.h"
#include "tests/daemon/fixtures/stage.h"
#include "tests/suite.h"

enum { PATIENCE_MS = 15000 };

static const char *const MARK = "FAILOVERD_RESOURCE=test";
static const char *const environment[] = {"FAILOVERD_RESOURCE=test", "PATH=/usr/bin:/bin", NULL};

struct act {
	struct loop_fixture loop;
	struct child *child;
	struct command command;
	bool has_begun, has_ended;
	char problem[256];
	char output[8192];
	size_t output_length;
	struct child_end end;
};

static void on_began(void *context, const char *problem)
{
	struct act *act = context;
	ck_assert(!act->has_ended && !act->has_begun);
	act->has_begun = true;
	snprintf(act->problem, sizeof act->problem, "%s", problem == NULL ? "" : problem);
}

static void on_output(void *context, const char *bytes, size_t length)
{
	struct act *act = context;
	ck_assert(!act->has_ended || act->has_begun);
	if (length > sizeof act->output - 1 - act->output_length)
		length = sizeof act->output - 1 - act->output_length;
	memcpy(act->output + act->output_length, bytes, length);
	act->output_length += length;
}

static void on_ended(void *context, struct child_end end)
{
	struct act *act = context;
	act->has_ended = true;
	act->end = end;
}

static struct act *make_listener(const char *words, const char *directory, const struct user *user,
                                 bool listens)
{
	struct act *act = calloc(1, sizeof *act);
	struct error error;
	ck_assert_int_eq(value_command(words, &act->command, NULL), CODE_OK);
	loop_fixture_open(&act->loop);
	const struct child_options options = {
	    .command = &act->command,
	    .environment = environment,
	    .directory = directory,
	    .user = user,
	    .name = "test",
	    .listens = listens,
	};
	const struct child_events events = {
	    .context = act, .began = on_began, .output = on_output, .ended = on_ended};
	enum code code =
	    platform_child_start(&act->child, &act->loop.loop, &options, &events, &error);
	ck_assert_msg(code == CODE_OK, "%s", error.text);
	return act;
}

static struct act *make(const char *words, const char *directory, const struct user *user)
{
	return make_listener(words, directory, user, false);
}

static struct act *start(const char *words)
{
	struct act *act = make(words, "", NULL);
	platform_child_go(act->child);
	return act;
}

static void until(struct act *act, const bool *flag)
{
	ck_assert_msg(loop_fixture_run(&act->loop, flag, PATIENCE_MS), "waited in vain");
}

static void until_gone(struct act *act, bool kills)
{
	uint64_t end = uv_hrtime() + PATIENCE_MS * UINT64_C(1000000);
	while (!(kills ? platform_child_kill(act->child) : platform_child_is_gone(act->child))) {
		ck_assert_msg(uv_hrtime() < end, "it does not go");
		loop_fixture_turn(&act->loop);
	}
}

static void finish(struct act *act)
{
	until_gone(act, true);
	platform_child_close(act->child);
	loop_fixture_close(&act->loop);
	free(act);
}

START_TEST(a_child_is_held_until_it_may_go)
{
	struct act *act = make("/bin/echo hello", "", NULL);
	for (int i = 0; i < 20; i++)
		loop_fixture_turn(&act->loop);
	ck_assert(!act->has_begun && !act->has_ended);
	ck_assert(stage_is_alive(platform_child_id(act->child)->pid));
	platform_child_go(act->child);
	until(act, &act->has_ended);
	ck_assert_str_eq(act->output, "hello\n");
	ck_assert_str_eq(act->problem, "");
	ck_assert(act->end.known && act->end.exited && act->end.status == 0);
	finish(act);
}
END_TEST

START_TEST(both_outputs_and_the_status_are_reported)
{
	struct act *act = start("/bin/sh -c 'echo out; echo err >&2; read x || echo none; exit 7'");
	until(act, &act->has_ended);
	ck_assert_str_eq(act->output, "out\nerr\nnone\n");
	ck_assert(act->end.known && act->end.exited);
	ck_assert_int_eq(act->end.status, 7);
	finish(act);
	act = start("/bin/sh -c 'kill -9 $$'");
	until(act, &act->has_ended);
	ck_assert(act->end.known && !act->end.exited && act->end.was_killed);
	ck_assert_str_eq(act->end.cause, "signal 9");
	ck_assert_str_eq(act->end.meaning, "Killed");
	finish(act);
}
END_TEST

START_TEST(a_child_that_listens_hears_more_and_more)
{
	static const char much[CHILD_QUEUE_BYTES];
	struct act *act = make_listener(
	    "/bin/sh -c 'read a; echo $a; read b; echo $b; exec sleep 1000'", "", NULL, true);
	ck_assert(
	    platform_child_write(act->child, "one\n", 4)); /* it waits until the child may go */
	platform_child_go(act->child);
	while (strcmp(act->output, "one\n") != 0)
		loop_fixture_turn(&act->loop);
	ck_assert(platform_child_write(act->child, "two\n", 4));
	while (strcmp(act->output, "one\ntwo\n") != 0)
		loop_fixture_turn(&act->loop);
	/* Nobody reads any more: there is room, but not for ever, and nothing waits for it. */
	ck_assert(platform_child_write(act->child, much, sizeof much));
	while (platform_child_write(act->child, much, sizeof much))
		;
	finish(act);
}
END_TEST

START_TEST(a_child_that_cannot_begin_says_why)
{
	struct act *act = start("/no/such/program");
	until(act, &act->has_ended);
	ck_assert_str_eq(act->problem, "cannot run /no/such/program: No such file or directory");
	finish(act);
	act = make("/bin/true", "/no/such/directory", NULL);
	platform_child_go(act->child);
	until(act, &act->has_ended);
	ck_assert_str_eq(
	    act->problem,
	    "cannot change to the working directory for /bin/true: No such file or directory");
	finish(act);
}
END_TEST

START_TEST(a_child_has_its_own_user_directory_signals_and_nothing_of_ours)
{
	struct user user;
	const struct user *other = NULL;
	if (geteuid() == 0 && platform_user("nobody", &user, NULL) == CODE_OK)
		other = &user;
	int leaked = open("/dev/null", O_RDONLY); /* not close-on-exec */
	signal(SIGPIPE, SIG_IGN);
	ck_assert_int_ge(leaked, 0);
	struct act *act = make("/bin/sh -c 'id -un; id -gn; id -G | wc -w; pwd; umask; ls "
	                       "/proc/self/fd | tr \"\\n\" \" \"; "
	                       "grep SigIgn /proc/self/status; env | sort'",
	                       "/usr", other);
	platform_child_go(act->child);
	until(act, &act->has_ended);
	static const char expected[] = "nobody\nnogroup\n1\n/usr\n0022\n"
				       "0 1 2 3 SigIgn:\t0000000000000000\n"
				       "FAILOVERD_RESOURCE=test\nPATH=/usr/bin:/bin\nPWD=/usr\n";
	if (other != NULL)
		ck_assert_str_eq(act->output, expected);
	else
		ck_assert_ptr_nonnull(strstr(act->output, "0 1 2 3 SigIgn:\t0000000000000000\n"));
	finish(act);
}
END_TEST

/* In a namespace of its own, where the control group of this process says so. */
static bool limit_own_group(const char *processes)
{
	char path[512];
	process_fixture_group_make(path, sizeof path);
	process_fixture_group_end(path);
	if (path[0] == '\0' || unshare(CLONE_NEWNS) != 0 ||
	    mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) != 0)
		return false;
	*strrchr(path, '/') = '\0';
	if (mount("tmpfs", path, "tmpfs", 0, NULL) != 0)
		return false;
	const size_t length = strlen(path);
	snprintf(path + length, sizeof path - length, "/pids.max");
	FILE *file = fopen(path, "we");
	return file != NULL && fputs(processes, file) >= 0 && fclose(file) == 0;
}

START_TEST(a_child_that_forks_without_end_leaves_room_for_others)
{
	struct user user;
	if (geteuid() != 0 || platform_user("nobody", &user, NULL) != CODE_OK ||
	    !limit_own_group("600"))
		return;
	struct act *act = make("/bin/grep processes /proc/self/limits", "", &user);
	platform_child_go(act->child);
	until(act, &act->has_ended);
	unsigned limit = 0;
	ck_assert_int_eq(sscanf(act->output, "Max processes %u", &limit), 1);
	ck_assert_uint_eq(limit, 600 - 256);
	finish(act);
}
END_TEST

/* Where the unit puts the daemon into a group of its own: below that one it could limit nothing. */
START_TEST(children_have_their_groups_beside_that_of_the_daemon)
{
	char unit[256], own[sizeof unit + 8];
	process_fixture_group_make(unit, sizeof unit);
	snprintf(own, sizeof own, "%s/daemon", unit);
	if (unit[0] == '\0' || mkdir(own, 0755) != 0 || !process_fixture_group_join(own)) {
		process_fixture_group_end(unit);
		return;
	}
	struct act *act = start("/bin/sleep 60");
	const char *group = platform_child_id(act->child)->group;
	ck_assert_ptr_eq(strstr(group, unit), group);
	ck_assert_ptr_eq(strrchr(group, '/'), group + strlen(unit));
	until_gone(act, true);
	finish(act);
	*strrchr(unit, '/') = '\0';
	ck_assert(process_fixture_group_join(unit));
	ck_assert_int_eq(rmdir(own), 0);
	*strrchr(own, '/') = '\0';
	process_fixture_group_end(own);
}
END_TEST

START_TEST(asking_ends_the_whole_session)
{
	struct act *act = start("/bin/sh -c 'sleep 60 & echo ready; wait'");
	while (act->output_length == 0)
		loop_fixture_turn(&act->loop);
	ck_assert(!platform_child_is_gone(act->child));
	platform_child_terminate(act->child, "");
	until(act, &act->has_ended);
	until_gone(act, false);
	finish(act);
}
END_TEST

START_TEST(what_a_dead_child_left_is_not_gone_until_killed)
{
	struct act *act = start("/bin/sh -c 'sleep 60 & echo $!'");
	until(act, &act->has_ended);
	long left = strtol(act->output, NULL, 10);
	ck_assert(!platform_child_is_gone(act->child));
	ck_assert(stage_is_alive(left));
	until_gone(act, true);
	ck_assert(!stage_is_alive(left));
	finish(act);
}
END_TEST

START_TEST(a_stopped_child_can_be_asked_and_killed)
{
	struct act *act = start("/bin/sh -c 'echo ready; kill -STOP $$; exec sleep 60'");
	while (act->output_length == 0)
		loop_fixture_turn(&act->loop);
	platform_child_terminate(act->child, "");
	until(act, &act->has_ended);
	ck_assert(!act->end.exited && !act->end.was_killed);
	finish(act);
}
END_TEST

START_TEST(many_children_leave_no_descriptor_behind)
{
	int before = open("/dev/null", O_RDONLY | O_CLOEXEC);
	close(before);
	for (int i = 0; i < 20; i++) {
		struct act *act = start(i % 2 == 0 ? "/bin/true" : "/no/such/program");
		until(act, &act->has_ended);
		finish(act);
	}
	int after = open("/dev/null", O_RDONLY | O_CLOEXEC);
	ck_assert_int_eq(after, before);
	close(after);
}
END_TEST

/* Runs in a process of its own, as the daemon would, until that is killed. */
static void be_daemon(int channel, const char *words, bool may_go)
{
	struct act *act = make(words, "", NULL);
	if (may_go) {
		platform_child_go(act->child);
		while (act->output_length == 0)
			loop_fixture_turn(&act->loop);
	}
	const struct child_id *id = platform_child_id(act->child);
	if (write(channel, id, sizeof *id) != sizeof *id || write(channel, act->output, 64) != 64)
		_exit(1);
	for (;;)
		loop_fixture_turn(&act->loop);
}

/* A child of a daemon that is dead by now, and what the child had written. */
static struct child_id orphan(const char *words, bool may_go, char output[64])
{
	int channel[2];
	struct child_id id;
	ck_assert_int_eq(pipe2(channel, O_CLOEXEC), 0);
	pid_t daemon = fork();
	if (daemon == 0)
		be_daemon(channel[1], words, may_go);
	close(channel[1]);
	ck_assert_int_eq(read(channel[0], &id, sizeof id), sizeof id);
	ck_assert_int_eq(read(channel[0], output, 64), 64);
	close(channel[0]);
	kill(daemon, SIGKILL);
	waitpid(daemon, NULL, 0);
	return id;
}

/* A process that is no child of this one; it may have ended already. */
static void await_end(int64_t pid)
{
	int fd = (int)syscall(SYS_pidfd_open, (pid_t)pid, 0);
	struct pollfd end = {.fd = fd, .events = POLLIN};
	if (fd < 0)
		return;
	ck_assert_int_eq(poll(&end, 1, 10000), 1);
	close(fd);
}

START_TEST(a_held_child_ends_with_its_daemon)
{
	bool was_there;
	char output[64];
	struct child_id id = orphan("/bin/sleep 60", false, output);
	await_end(id.pid);
	ck_assert(!stage_is_alive(id.pid));
	ck_assert_int_eq(platform_child_end(&id, MARK, span_ms(1000), &was_there, NULL), CODE_OK);
}
END_TEST

START_TEST(a_later_life_ends_what_an_earlier_one_left)
{
	static const char *const words[] = {
	    "/bin/sh -c 'sleep 60 & echo $!; wait'",
	    "/bin/sh -c 'sleep 60 & echo $!'", /* the child itself is gone */
	    "/bin/sh -c 'trap \"\" TERM HUP INT; sleep 60 & echo $!; wait'",
	};
	for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
		char output[64];
		struct error error;
		struct child_id id = orphan(words[i], true, output);
		long left = strtol(output, NULL, 10);
		ck_assert(stage_is_alive(left));
		struct child_id found = id;
		bool was_there = false;
		if (i % 2 == 1)
			found.group[0] = '\0'; /* by its session alone */
		enum code code =
		    platform_child_end(&found, MARK, span_ms(3000), &was_there, &error);
		ck_assert_msg(code == CODE_OK, "%s", error.text);
		ck_assert(was_there);
		ck_assert(!stage_is_alive(left));
		ck_assert(!stage_is_alive(id.pid));
		ck_assert_int_eq(platform_child_end(&id, MARK, span_ms(3000), &was_there, &error),
		                 CODE_OK);
	}
}
END_TEST

START_TEST(a_process_that_got_the_pid_later_is_not_touched)
{
	bool was_there;
	char output[64];
	struct child_id id = orphan("/bin/sh -c 'echo; exec sleep 60'", true, output);
	struct child_id other = id;
	other.started--;
	other.group[0] = '\0';
	ck_assert_int_eq(platform_child_end(&other, MARK, span_ms(100), &was_there, NULL), CODE_OK);
	ck_assert(stage_is_alive(id.pid));
	ck_assert_int_eq(platform_child_end(&id, MARK, span_ms(3000), &was_there, NULL), CODE_OK);
	ck_assert(!stage_is_alive(id.pid));
}
END_TEST

START_TEST(a_process_without_the_mark_is_not_killed_but_named)
{
	bool was_there;
	char output[64], pid[32];
	struct error error = {.text = ""};
	struct child_id id = orphan("/bin/sh -c 'sleep 60 & echo $!'", true, output);
	struct child_id session = id;
	session.group[0] = '\0';
	long left = strtol(output, NULL, 10);
	/* The shell ends by itself; as long as nobody has collected it, its session is known to be
	 * its own. */
	while (kill((pid_t)id.pid, 0) == 0)
		nanosleep(&(struct timespec){.tv_nsec = 1000000}, NULL);
	ck_assert_int_eq(platform_child_end(&session, "FAILOVERD_RESOURCE=other", span_ms(50),
	                                    &was_there, &error),
	                 CODE_DENIED);
	ck_assert(stage_is_alive(left));
	snprintf(pid, sizeof pid, "process %ld ", left);
	ck_assert_msg(strstr(error.text, pid) != NULL, "%s", error.text);
	ck_assert_int_eq(platform_child_end(&id, MARK, span_ms(3000), &was_there, NULL), CODE_OK);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_child_is_held_until_it_may_go,
	    both_outputs_and_the_status_are_reported,
	    a_child_that_listens_hears_more_and_more,
	    a_child_that_cannot_begin_says_why,
	    a_child_has_its_own_user_directory_signals_and_nothing_of_ours,
	    a_child_that_forks_without_end_leaves_room_for_others,
	    children_have_their_groups_beside_that_of_the_daemon,
	    asking_ends_the_whole_session,
	    what_a_dead_child_left_is_not_gone_until_killed,
	    a_stopped_child_can_be_asked_and_killed,
	    many_children_leave_no_descriptor_behind,
	    a_held_child_ends_with_its_daemon,
	    a_later_life_ends_what_an_earlier_one_left,
	    a_process_that_got_the_pid_later_is_not_touched,
	    a_process_without_the_mark_is_not_killed_but_named,
	};
	return suite_run(&(struct suite){.name = "child", .seconds = 20}, tests);
}
