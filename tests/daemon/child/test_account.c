/* SPDX-License-Identifier: Apache-2.0 */
/*
 * daemon/child/account.c as root and as a user who cannot become another.
 */
#include "daemon/child/account.h"

#include <check.h>
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/suite.h"

enum { NOBODY = 65534 };

/* An address, a process and a script without a user, and a process with one. */
static struct config filled(void)
{
	struct config config = {
	    .resource_count = 4,
	    .setup = {.role_count = 2,
	              .roles = {{.name = "web"},
	                        {.name = "a-name-that-leaves-no-room", .id = 0xabc}}},
	    .roles = {{.resources = {0, 1}, .resource_count = 2},
	              {.resources = {1, 2, 3}, .resource_count = 3}},
	    .resources = {{.type = RESOURCE_VIP},
	                  {.type = RESOURCE_PROCESS},
	                  {.type = RESOURCE_SCRIPT},
	                  {.type = RESOURCE_PROCESS, .user = "web"}}};
	(void)account_fill(&config, 0, NULL, NULL);
	return config;
}

START_TEST(commands_without_a_user_never_run_as_the_daemon)
{
	if (geteuid() != 0)
		return;
	const struct config config = filled();
	ck_assert_str_eq(config.resources[0].user, "");
	ck_assert_str_eq(config.resources[1].user, "failoverd.web");
	ck_assert_str_eq(config.resources[2].user, "failoverd.abc");
	ck_assert_str_eq(config.resources[3].user, "web");
}
END_TEST

START_TEST(the_store_of_a_witness_shares_no_account_with_services)
{
	struct config config = {.setup.member_count = 1, .members = {{.type = WITNESS_ETCD}}};
	if (geteuid() != 0)
		return;
	(void)account_fill(&config, 0, NULL, NULL);
	ck_assert_str_eq(config.members[0].user, "failoverd-store");
}
END_TEST

START_TEST(probes_run_as_root_only_on_request)
{
	static const struct {
		struct config_resource resource;
		const char *account;
	} cases[] = {
	    {{.type = RESOURCE_SERVICE, .user = "root"}, ""},
	    {{.type = RESOURCE_OCF, .user = "root"}, ""},
	    {{.type = RESOURCE_DNS, .user = "root"}, ""},
	    {{.type = RESOURCE_OCF, .user = "web"}, "web"},
	    {{.type = RESOURCE_PROCESS, .user = "root"}, "root"},
	    {{.type = RESOURCE_SERVICE, .user = "root", .probe_user = "root"}, "root"},
	    {{.type = RESOURCE_VIP, .probe_user = "web"}, "web"},
	};
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
		ck_assert_str_eq(account_of_probe(&cases[i].resource), cases[i].account);
}
END_TEST

static bool write_own(const char *path, const char *text)
{
	const int fd = open(path, O_WRONLY | O_CLOEXEC);
	const bool done = fd >= 0 && write(fd, text, strlen(text)) == (ssize_t)strlen(text);
	if (fd >= 0)
		close(fd);
	return done;
}

static bool become_nobody(void)
{
	return geteuid() != 0 || (setgid(NOBODY) == 0 && setuid(NOBODY) == 0);
}

/* With all capabilities, and no other user to become. False: such namespaces are not allowed. */
static bool become_root_of_a_namespace(void)
{
	char map[32];
	const unsigned user = geteuid(), group = getegid();
	if (unshare(CLONE_NEWUSER) != 0 || !write_own("/proc/self/setgroups", "deny"))
		return false;
	snprintf(map, sizeof map, "0 %u 1", user);
	if (!write_own("/proc/self/uid_map", map))
		return false;
	snprintf(map, sizeof map, "0 %u 1", group);
	return write_own("/proc/self/gid_map", map);
}

START_TEST(a_daemon_that_cannot_change_its_user_keeps_it)
{
	static bool (*const become[])(void) = {become_nobody, become_root_of_a_namespace};
	enum { STAYED, CHANGED, IMPOSSIBLE };
	int status = -1;
	const pid_t child = fork();
	ck_assert_int_ge(child, 0);
	if (child == 0) {
		if (!become[_i]())
			_exit(IMPOSSIBLE);
		const struct config config = filled();
		_exit(config.resources[1].user[0] == '\0' ? STAYED : CHANGED);
	}
	ck_assert_int_eq(waitpid(child, &status, 0), child);
	ck_assert(WIFEXITED(status) && WEXITSTATUS(status) != CHANGED);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    commands_without_a_user_never_run_as_the_daemon,
	    the_store_of_a_witness_shares_no_account_with_services,
	    probes_run_as_root_only_on_request,
	};
	const struct suite suite = {
	    .name = "account",
	    .loops = {{a_daemon_that_cannot_change_its_user_keeps_it, 2}},
	};
	return suite_run(&suite, tests);
}
