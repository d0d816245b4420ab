/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The guard and services: the test makes a control group, as a service manager does for a service,
 * and the guard finds it by name.
 */
#include "daemon/enforce/lease_expiry.h"

#include <check.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/platform/service_manager.h"
#include "tests/daemon/fixtures/enforce_fixture.h"
#include "tests/daemon/fixtures/net_fixture.h"
#include "tests/daemon/fixtures/process_fixture.h"
#include "tests/suite.h"

enum { PATIENCE_MS = 15000 };

struct service {
	char group[CHILD_GROUP_BYTES];
	const char *name;
	pid_t process;
};

/* True: it runs, in that group. */
static bool start(struct service *service)
{
	int ends[2];
	char word = 0;
	if (pipe(ends) != 0)
		return false;
	service->process = fork();
	if (service->process == 0) {
		if (!process_fixture_group_join(service->group) || write(ends[1], "y", 1) != 1)
			_exit(1);
		for (;;)
			(void)pause();
	}
	(void)close(ends[1]);
	const bool runs = read(ends[0], &word, 1) == 1;
	(void)close(ends[0]);
	return runs;
}

static struct service make_service(void)
{
	struct service service = {.process = 0};
	process_fixture_group_make(service.group, sizeof service.group);
	return service;
}

static struct ledger_entry entry_of(struct service *service)
{
	struct ledger_entry entry = {.kind = LEDGER_SCRIPT, .role = ROLE, .resource = "web"};
	service->name = strrchr(service->group, '/') + 1;
	(void)snprintf(entry.child.group, sizeof entry.child.group, "%s", service->name);
	return entry;
}

static void enforce_until(const struct lab *lab, enum ledger_state wanted)
{
	for (int i = 0; i < PATIENCE_MS && lab_state(lab, 0) != wanted; i++) {
		ck_assert_int_ge(lab_enforce(lab, STRIKE_MS), 0); /* it looks again */
		(void)poll(NULL, 0, 1);
	}
	ck_assert_int_eq(lab_state(lab, 0), wanted);
}

START_TEST(a_service_is_killed_at_its_time_and_whenever_it_is_started_again)
{
	struct lab lab = lab_open();
	struct service service = make_service();
	struct ledger_entry web = entry_of(&service);
	ck_assert(ledger_add(lab.bench.memory, &web));
	ck_assert(start(&service));
	ck_assert_int_eq(lab_enforce(&lab, STRIKE_MS - 1), STRIKE_MS);
	ck_assert(process_fixture_lives(service.process));
	for (int round = 0; round < 2; round++) {
		enforce_until(&lab, LEDGER_RELEASED);
		ck_assert(!process_fixture_lives(service.process));
		ck_assert_int_eq(waitpid(service.process, NULL, 0), service.process);
		ck_assert(start(&service));
		enforce_until(&lab, LEDGER_UP);
	}
	/* Only a worker that has had it stopped ends this. */
	ledger_drop(lab.bench.memory, LEDGER_SCRIPT, "web");
	(void)lab_enforce(&lab, STRIKE_MS);
	process_fixture_group_end(service.group);
	lab_close(&lab);
}
END_TEST

START_TEST(at_the_end_of_the_guard_it_is_killed_once)
{
	struct lab lab = lab_open();
	struct service service = make_service();
	struct ledger_entry web = entry_of(&service);
	struct instant next = INSTANT_PAST;
	ck_assert(ledger_add(lab.bench.memory, &web));
	ck_assert(start(&service));
	for (int i = 0; i < PATIENCE_MS && instant_before(next, INSTANT_NEVER); i++) {
		next = guard_enforce(lab.bench.memory, lab.network, at(0), true);
		(void)poll(NULL, 0, 1);
	}
	ck_assert(!instant_before(next, INSTANT_NEVER));
	ck_assert(!process_fixture_lives(service.process));
	process_fixture_group_end(service.group);
	lab_close(&lab);
}
END_TEST

START_TEST(what_no_process_tells_of_is_left_to_its_stop_command)
{
	struct lab lab = lab_open();
	const struct ledger_entry mount = {.kind = LEDGER_SCRIPT, .role = ROLE, .resource = "disk"};
	ck_assert(ledger_add(lab.bench.memory, &mount));
	ck_assert_int_eq(lab_enforce(&lab, STRIKE_MS), -1);
	ck_assert_int_eq(lab_state(&lab, 0), LEDGER_UP);
	lab_close(&lab);
}
END_TEST

/* Where this very process is in a session of a user, a group of its own is in no slice. */
static bool is_found(void)
{
	struct service service = make_service();
	if (service.group[0] == '\0')
		return false;
	(void)entry_of(&service);
	const bool is = start(&service) && !service_is_empty(service.name);
	process_fixture_group_end(service.group);
	(void)waitpid(service.process, NULL, 0);
	return is;
}

static bool is_possible(char *why, size_t size)
{
	if (!net_fixture_is_possible(why, size))
		return false;
	(void)snprintf(why, size, "this process can make no group of a service");
	return is_found();
}

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_service_is_killed_at_its_time_and_whenever_it_is_started_again,
	    at_the_end_of_the_guard_it_is_killed_once,
	    what_no_process_tells_of_is_left_to_its_stop_command,
	};
	const struct suite suite = {
	    .name = "enforce_service", .seconds = 20, .is_possible = is_possible};
	return suite_run(&suite, tests);
}
