/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each test is a worker in the hands of an attacker: it begins as in the unit, as an ordinary user
 * with capabilities, confines itself, and then asks the starter and the kernel for more.
 */
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <linux/bpf.h>
#include <linux/capability.h>
#include <sched.h>
#include <signal.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "config/command.h"
#include "daemon/child/program.h"
#include "daemon/enforce/validate.h"
#include "daemon/platform/linux/process/cgroup.h"
#include "daemon/platform/linux/process/procfs.h"
#include "daemon/platform/linux/process/starter_link.h"
#include "daemon/platform/starter.h"
#include "daemon/privsep/privsep.h"
#include "daemon/vote_store/helper.h"
#include "tests/daemon/fixtures/place.h"
#include "tests/suite.h"

enum { NOBODY = 65534, RIGHTS_OF_USERS = 1 << CAP_SETUID | 1 << CAP_SETGID | 1 << CAP_KILL };

#define START       "/usr/bin/id -u"
#define STOP        "/usr/bin/id -ru"
#define ENVIRONMENT "PATH=/opt"
static const char REFUSED[] = "refused";

static struct config config;
static char run_dir[CONFIG_PATH_BYTES];

static bool is_root(char *why, size_t size)
{
	(void)snprintf(why, size, "only root can run a daemon as another user");
	return geteuid() == 0 && platform_check_right(0, RIGHT_USERS, NULL) == CODE_OK;
}

static struct command command_of(const char *text)
{
	struct command command;
	ck_assert_int_eq(value_command(text, &command, NULL), CODE_OK);
	return command;
}

static void setup(void)
{
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
	/* As with a drop-in. Otherwise forged permits could not even be opened as root. */
	const uint32_t permitted = RIGHTS_OF_USERS | 1 << CAP_DAC_OVERRIDE;
	struct __user_cap_data_struct sets[2] = {{RIGHTS_OF_USERS, permitted, 0}};
	ck_assert(sodium_init() >= 0 && prctl(PR_SET_KEEPCAPS, 1, 0, 0, 0) == 0);
	ck_assert(setgroups(0, NULL) == 0 && setgid(NOBODY) == 0 && setuid(NOBODY) == 0);
	ck_assert_int_eq(syscall(SYS_capset, &header, sets), 0);
	make_place();
	(void)snprintf(run_dir, sizeof run_dir, "%s", path_of("."));
	config.setup.members[0].is_node = true;
	config.setup.member_count = config.resource_count = config.fence_count = 1;
	config.resources[0] = (struct config_resource){.name = "app",
	                                               .type = RESOURCE_SCRIPT,
	                                               .start = command_of(START),
	                                               .stop = command_of(STOP),
	                                               .user = "root"};
	command_add(&config.resources[0].environment, ENVIRONMENT);
	config.fences[0] = (struct config_fence){
	    .agent = "/bin/cat", .user = "root", .options = {sizeof "ip\0a", "ip\0a"}};
	config.notify = command_of("/usr/bin/id -Gn");
	memcpy(config.notify_user, "daemon", sizeof "daemon");
}

static void confine(void)
{
	struct error error = {0};
	ck_assert_msg(privsep_begin(&config, run_dir, NULL, &error) == CODE_OK, "%s", error.text);
}

/* Its output, or REFUSED. */
static const char *output_of(const struct child_options *options)
{
	static char text[256];
	struct program_result result = {.text = text, .size = sizeof text - 1};
	ck_assert_int_eq(program_run(options, span_ms(20000), &result, NULL), CODE_OK);
	text[result.length] = '\0';
	return strstr(result.end.problem, "a command in the configuration") != NULL ? REFUSED
	                                                                            : text;
}

struct attempt {
	const char *output, *command, *environment[4], *user, *directory, *input, *secret;
	bool listens;
};

static void expect(struct attempt request)
{
	const struct command command = command_of(request.command);
	struct command secrets = {0};
	struct user user;
	if (request.secret != NULL)
		command_add(&secrets, request.secret);
	ck_assert_int_eq(platform_user(request.user ? request.user : "root", &user, NULL), CODE_OK);
	const struct child_options options = {
	    .command = &command,
	    .environment = request.environment,
	    .secret_files = &secrets,
	    .directory = request.directory != NULL ? request.directory : "",
	    .user = &user,
	    .name = "test",
	    .input = request.input,
	    .input_length = request.input != NULL ? strlen(request.input) : 0,
	    .listens = request.listens};
	ck_assert_str_eq(output_of(&options), request.output);
}

#define AGENT_ENVIRONMENT "PCMK_service=pacemaker-fenced"

static const struct attempt requests[] = {
    {"0\n", START, .environment = {ENVIRONMENT, "FAILOVERD_EPOCH=7", "USER=root"}},
    {REFUSED, "/bin/echo -u", .environment = {ENVIRONMENT}},
    {REFUSED, START " -n", .environment = {ENVIRONMENT}},
    {REFUSED, START, {ENVIRONMENT}, .user = "daemon"},
    {REFUSED, START, {ENVIRONMENT}, .directory = "/tmp"},
    {REFUSED, START, {ENVIRONMENT}, .input = "text"},
    {REFUSED, START, {ENVIRONMENT}, .secret = "OTHER=/file"},
    {REFUSED, START, {ENVIRONMENT}, .listens = true},
    {REFUSED, START, .environment = {NULL}},
    {REFUSED, START, .environment = {ENVIRONMENT, "OTHER=1"}},
    {REFUSED, START, .environment = {ENVIRONMENT, "HOME=/tmp"}},
    {REFUSED, START, .environment = {ENVIRONMENT, "FAILOVERD_GUARD=3"}},
    {REFUSED, START, .environment = {ENVIRONMENT, "FAILOVERD_ROLE=a/b"}},
    {REFUSED, START, .environment = {ENVIRONMENT, "FAILOVERD_EPOCH=a"}},
    {REFUSED, START,
     .environment = {"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
                     ENVIRONMENT}},
    {"action=off\nip=a\n", "/bin/cat", {AGENT_ENVIRONMENT}, .input = "action=off\nip=a\n"},
    {REFUSED, "/bin/cat", {AGENT_ENVIRONMENT}, .input = "action=off\nip=b\n"},
    {REFUSED, "/bin/cat", {AGENT_ENVIRONMENT}, .input = "action=off\nip=a\nother=1\n"},
    {REFUSED, "/bin/cat", {AGENT_ENVIRONMENT, "OTHER=1"}, .input = "action=off\nip=a\n"},
    {REFUSED, "/bin/cat", {AGENT_ENVIRONMENT}, .input = "action=off\nip=a\n", .user = "daemon"},
};

START_TEST(a_command_runs_only_as_it_is_configured)
{
	confine();
	expect(requests[_i]);
}
END_TEST

START_TEST(only_the_name_of_a_user_is_believed)
{
	struct user user;
	confine();
	ck_assert_int_eq(platform_user("root", &user, NULL), CODE_OK);
	memcpy(user.name, "daemon", sizeof "daemon");
	const struct child_options options = {.command = &config.notify,
	                                      .environment = (const char *const[]){NULL},
	                                      .directory = "",
	                                      .user = &user,
	                                      .name = "test"};
	const char *groups = output_of(&options);
	ck_assert_msg(strncmp(groups, "daemon", 6) == 0, "%s", groups);
}
END_TEST

START_TEST(no_command_keeps_capabilities_at_the_workers_wish)
{
	config.resources[0].user[0] = '\0';
	struct child_options options = {.command = &config.resources[0].start,
	                                .environment = (const char *const[]){ENVIRONMENT, NULL},
	                                .directory = "",
	                                .name = "test"};
	confine();
	ck_assert_str_eq(output_of(&options), "65534\n");
	options.keeps_rights = true;
	ck_assert_str_eq(output_of(&options), REFUSED);
}
END_TEST

START_TEST(output_goes_to_no_file_of_the_workers_choice)
{
	const struct command command = command_of(START);
	struct user root;
	int channel[2], status;
	confine();
	ck_assert_int_eq(platform_user("root", &root, NULL), CODE_OK);
	ck_assert_int_eq(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, channel), 0);
	ck_assert_int_eq(write(channel[0], "g", 1), 1);
	const struct child_options options = {.command = &command,
	                                      .environment =
	                                          (const char *const[]){ENVIRONMENT, NULL},
	                                      .directory = "",
	                                      .user = &root};
	const struct launch launch = {.group = "",
	                              .channel = channel[1],
	                              .output = open(path_of("file"), O_WRONLY | O_CREAT, 0600)};
	ck_assert_int_gt(starter_run(&options, &launch), 0);
	ck_assert(wait(&status) > 0 && WEXITSTATUS(status) == 127);
}
END_TEST

START_TEST(the_starter_confirms_a_mark_but_no_guess_at_another_variable)
{
	struct user root;
	int channel[2], output[2];
	char byte;
	config.resources[0].start = command_of("/bin/sh -c 'echo; /bin/sleep 20; exit'");
	ck_assert_int_eq(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), 0); /* as in the unit */
	confine();
	ck_assert_int_eq(platform_user("root", &root, NULL), CODE_OK);
	ck_assert_int_eq(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, channel), 0);
	ck_assert(pipe2(output, 0) == 0 && write(channel[0], "g", 1) == 1);
	const char *const words[] = {ENVIRONMENT, "FAILOVERD_RESOURCE=app", NULL};
	const struct child_options options = {.command = &config.resources[0].start,
	                                      .environment = words,
	                                      .directory = "",
	                                      .user = &root};
	const struct launch launch = {.group = "", .channel = channel[1], .output = output[1]};
	const pid_t pid = starter_run(&options, &launch);
	ck_assert(pid > 0 && read(output[0], &byte, 1) == 1);
	ck_assert(starter_has_mark(pid, words[1]));
	ck_assert(!starter_has_mark(pid, "FAILOVERD_RESOURCE=other"));
	ck_assert(!starter_has_mark(pid, ENVIRONMENT));
	ck_assert_int_eq(starter_kill(-pid, SIGKILL), 0);
}
END_TEST

/* An earlier worker had the resource, and this one has not. */
static void drop_resource(void)
{
	int status;
	if (fork() == 0)
		_exit(privsep_begin(&config, run_dir, NULL, NULL) != CODE_OK);
	ck_assert(wait(&status) > 0 && status == 0);
	config.resource_count = 0;
}

START_TEST(a_dropped_resource_can_be_stopped_but_not_started)
{
	drop_resource();
	confine();
	expect((struct attempt){"0\n", STOP, .environment = {ENVIRONMENT}});
	expect((struct attempt){REFUSED, START, .environment = {ENVIRONMENT}});
}
END_TEST

START_TEST(permits_that_the_account_could_have_written_do_not_count)
{
	struct stat facts;
	drop_resource();
	struct permits *real = permits_find(run_dir);
	ck_assert(stat(path_of("permits"), &facts) == 0 && unlink(path_of("permits")) == 0);
	const int copy = open(path_of("permits"), O_WRONLY | O_CREAT, facts.st_mode & 07777);
	ck_assert_int_eq(write(copy, real, (size_t)facts.st_size), facts.st_size);
	confine();
	expect((struct attempt){REFUSED, STOP, .environment = {ENVIRONMENT}});
	ck_assert(open(path_of("permits"), O_WRONLY) < 0 && errno == EACCES);
}
END_TEST

/* The parent is root's, and is not harmed by SIGURG. */
START_TEST(no_other_process_is_signalled)
{
	struct process parent;
	confine();
	ck_assert(starter_kill(getppid(), SIGURG) < 0 && errno == EPERM);
	ck_assert(starter_kill(0, SIGURG) < 0 && errno == EPERM);
	ck_assert(starter_kill(-getpgid(0), SIGURG) < 0 && errno == EPERM);
	ck_assert(procfs_query(getppid(), &parent));
	ck_assert(!procfs_signal(parent.pid, parent.started, SIGURG));
}
END_TEST

START_TEST(the_helper_of_a_store_serves_only_the_configured_place)
{
	struct helper_call call;
	struct store_message message = {.what = ACT_READ};
	int ends[2];
	config.members[1].type = WITNESS_DIRECTORY;
	helper_call_fill(&call, &config, 1);
	call.place.at.password_file[0] = _i == 0 ? '\0' : '/';
	ck_assert(putenv(call.variable) == 0 && socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0);
	ck_assert(dup2(ends[1], STDIN_FILENO) >= 0 && dup2(ends[1], STDOUT_FILENO) >= 0);
	ck_assert_int_eq(write(ends[0], &call.place, sizeof call.place), sizeof call.place);
	ck_assert_int_eq(write(ends[0], &message, MESSAGE_HEAD_BYTES), MESSAGE_HEAD_BYTES);
	ck_assert_int_eq(shutdown(ends[0], SHUT_WR), 0);
	message_serve();
	ck_assert((recv(ends[0], &message, sizeof message, MSG_DONTWAIT) > 0) == (_i == 0));
}
END_TEST

static bool is_filtered(long result)
{
	return result < 0 && errno == ENOSYS;
}

START_TEST(the_kernel_gives_it_nothing_more)
{
	char path[64];
	struct rlimit limit;
	confine();
	ck_assert_int_eq(platform_check_right(getpid(), RIGHT_USERS, NULL), CODE_DENIED);
	ck_assert(is_filtered(setuid(0)));
	ck_assert(is_filtered(kill(starter_pid(), SIGURG)));
	ck_assert(is_filtered(syscall(SYS_tgkill, starter_pid(), starter_pid(), SIGURG)));
	ck_assert(is_filtered(prlimit(starter_pid(), RLIMIT_CORE, NULL, &limit)));
	ck_assert(is_filtered(syscall(SYS_execveat, -1, "", NULL, NULL, 0)));
	ck_assert(is_filtered(unshare(0)));
	ck_assert(is_filtered(socket(AF_UNSPEC, SOCK_DGRAM, 0)));
	(void)snprintf(path, sizeof path, "/proc/%d/mem", starter_pid());
	ck_assert(open(path, O_RDONLY) < 0 && errno == EACCES);
	ck_assert(!confine_is_finished());
	ck_assert_int_eq(confine_finish(NULL), CODE_OK);
	ck_assert(is_filtered(syscall(SYS_bpf, BPF_PROG_LOAD, NULL, 0)));
}
END_TEST

/* CLONE_THREAD without CLONE_SIGHAND is invalid, so a call that passes the filter makes nothing.
 * The flags are given twice, because s390 expects them in the second argument. */
static long try_clone(long flags)
{
	return syscall(SYS_clone, flags | CLONE_THREAD, flags | CLONE_THREAD, 0L, 0L, 0L);
}

START_TEST(it_can_create_or_enter_no_namespace)
{
	const long kinds[] = {CLONE_NEWNS,   CLONE_NEWCGROUP, CLONE_NEWUTS, CLONE_NEWIPC,
	                      CLONE_NEWUSER, CLONE_NEWPID,    CLONE_NEWNET};
	confine();
	ck_assert(try_clone(0) < 0 && errno == EINVAL);
	for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++)
		ck_assert_msg(is_filtered(try_clone(kinds[i])), "flag %#lx", kinds[i]);
	ck_assert(is_filtered(syscall(SYS_clone3, NULL, 0)));
	ck_assert(is_filtered(setns(-1, 0)));
}
END_TEST

START_TEST(only_configured_units_may_be_killed)
{
	const struct child_id ours = {.group = "app.service"}, other = {.group = "ssh.service"};
	struct permits *permits;
	ck_assert_int_eq(permits_open(&permits, run_dir, NULL), CODE_OK);
	permits_add_unit(permits, ours.group);
	ck_assert(validate_by_permits(permits, LEDGER_SCRIPT, &ours));
	ck_assert(!validate_by_permits(permits, LEDGER_SCRIPT, &other));
	permits_close(permits);
}
END_TEST

static bool can_make_units(char *why, size_t size)
{
	char top[CHILD_PATH_BYTES];
	(void)snprintf(why, size, "no version 2 control groups can be made here");
	return cgroup_top(top) && access(top, W_OK) == 0;
}

/* Makes the control group as a service manager would. Returns the only process in it. */
static pid_t start_unit(int top, const char *unit)
{
	char list[CHILD_PATH_BYTES];
	const pid_t pid = fork();
	if (pid == 0)
		_exit(pause());
	(void)snprintf(list, sizeof list, "%s/cgroup.procs", unit);
	ck_assert(pid > 0 && mkdirat(top, unit, 0755) == 0);
	const int file = openat(top, list, O_WRONLY);
	ck_assert(dprintf(file, "%d", (int)pid) > 0 && close(file) == 0);
	return pid;
}

/* The worker is a child here, because only root can remove the unit afterwards. */
static void strike_as_worker(const char *unit, const char *configured)
{
	int status;
	const pid_t worker = fork();
	if (worker == 0) {
		setup();
		(void)snprintf(config.resources[0].unit, sizeof config.resources[0].unit, "%s",
		               configured);
		confine();
		(void)starter_try_kill(unit, (struct service_mark){0});
		remove_place();
		_exit(0);
	}
	ck_assert(waitpid(worker, &status, 0) == worker && status == 0);
}

START_TEST(the_starter_kills_a_unit_only_if_it_is_configured)
{
	const bool is_configured = _i == 1;
	char path[CHILD_PATH_BYTES], unit[48];
	int status;
	(void)snprintf(unit, sizeof unit, "failoverd-test-%d.service", (int)getpid());
	ck_assert(cgroup_top(path));
	const int top = open(path, O_RDONLY | O_DIRECTORY);
	const pid_t process = start_unit(top, unit);
	strike_as_worker(unit, is_configured ? unit : "app.service");
	/* The status of a process shows the first signal that was fatal to it. */
	ck_assert(kill(process, SIGUSR1) == 0 && waitpid(process, &status, 0) == process);
	ck_assert_int_eq(unlinkat(top, unit, AT_REMOVEDIR), 0);
	ck_assert_int_eq(WTERMSIG(status), is_configured ? SIGKILL : SIGUSR1);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    only_the_name_of_a_user_is_believed,
	    output_goes_to_no_file_of_the_workers_choice,
	    the_starter_confirms_a_mark_but_no_guess_at_another_variable,
	    a_dropped_resource_can_be_stopped_but_not_started,
	    permits_that_the_account_could_have_written_do_not_count,
	    no_other_process_is_signalled,
	    only_configured_units_may_be_killed,
	    the_kernel_gives_it_nothing_more,
	    it_can_create_or_enter_no_namespace,
	    no_command_keeps_capabilities_at_the_workers_wish,
	};
	const struct suite suite = {
	    .name = "starter",
	    .seconds = 30,
	    .setup = setup,
	    .teardown = remove_place,
	    .is_possible = is_root,
	    .loops = {{a_command_runs_only_as_it_is_configured, sizeof requests / sizeof *requests},
	              {the_helper_of_a_store_serves_only_the_configured_place, 2}},
	};
	const struct suite units = {
	    .name = "starter_units",
	    .seconds = 30,
	    .is_possible = can_make_units,
	    .loops = {{the_starter_kills_a_unit_only_if_it_is_configured, 2}},
	};
	const int status = suite_run(&suite, tests);
	return status != 0 ? status : suite_run(&units, NULL);
}
