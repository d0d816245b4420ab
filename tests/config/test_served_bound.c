/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The bound for a sick owner, as failoverd.ini(5) computes it, and the roles that lack a probe.
 */
#include "config/served_bound.h"

#include <check.h>
#include <stdio.h>
#include <string.h>

#include "config/load.h"
#include "proto/base/count.h"
#include "proto/policy/disk_health.h"
#include "tests/suite.h"

#define IP      "[resource ip]\ntype = vip\naddress = 10.0.0.100/24\ninterface = eth0\n"
#define PROCESS "[resource app]\ntype = process\ncommand = /bin/app\n"
#define UNIT    "[resource app]\ntype = service\nunit = app\n"
#define PROBE   "probe = tcp 127.0.0.1:80\n"
#define BOTH    "resources = ip, app\n" IP
#define OTHER   "[resource other]\ntype = process\ncommand = /bin/other\nstop_timeout = 2s\n"

constexpr int TAKEOVER_MS = 3000;
constexpr int DELAYS_MS = 200 + 400 + 800;

static const struct example {
	const char *text;
	int total_ms;
	bool lacks_probe, needs_stop_command, may_stay;
} examples[] = {
    {"resources = ip\n" IP, .total_ms = 9400},
    {BOTH PROCESS, DISK_VERDICT_MS + 30'000, .lacks_probe = true},
    {BOTH PROCESS PROBE "probe_weight = 1\n", DISK_VERDICT_MS + 30'000, .lacks_probe = true},
    {BOTH PROCESS PROBE, .total_ms = (4 * (18'000 + 5000)) + DELAYS_MS},
    {BOTH PROCESS PROBE "stop_timeout = 1s\nrestart = none\n", .total_ms = 18'000 + 1000},
    {BOTH PROCESS PROBE "stop_timeout = 1s\nrestart = none\nprobe_timeout = 7s\n",
     .total_ms = 5000 + (3 * 7000) + 1000},
    {"release = 9s\n" BOTH PROCESS PROBE, .total_ms = (4 * (18'000 + 9000)) + DELAYS_MS},
    {"hook = /bin/hook\nhook_timeout = 4s\n" BOTH PROCESS PROBE,
     .total_ms = (4 * 23'000) + DELAYS_MS + 4000},
    {BOTH PROCESS PROBE "restart = 3/1m\n", (4 * 23'000) + DELAYS_MS, .may_stay = true},
    {BOTH PROCESS PROBE "critical = no\n", .total_ms = DISK_VERDICT_MS + 30'000},
    /* A dependent stops for each restart, and a dependency only for the move. */
    {"resources = app, other\n" OTHER PROCESS PROBE, .total_ms = (4 * 25'000) + DELAYS_MS},
    {"resources = other, app\n" OTHER "restart = none\n" PROCESS PROBE,
     .total_ms = (4 * 23'000) + DELAYS_MS + 2000},
    {"resources = app\n" PROCESS PROBE "[role next]\nwith = web\nresources = other\n" OTHER,
     .total_ms = (4 * 25'000) + DELAYS_MS},
    {BOTH UNIT PROBE "stop_timeout = 40s\n", .total_ms = (4 * 23'000) + DELAYS_MS},
    {BOTH UNIT PROBE "stop_timeout = 40s\n", (4 * 58'000) + DELAYS_MS, .needs_stop_command = true},
    {BOTH "[resource app]\ntype = script\nstart = /bin/a\nstop = /bin/b\nstatus = /bin/c\n",
     (4 * (60'000 + 30'000)) + DELAYS_MS, .lacks_probe = true},
    {BOTH "[resource app]\ntype = replicated\ndriver = /bin/driver\n",
     .total_ms = (3 * 11'000) + 30'000},
};

START_TEST(the_bound_is_the_slowest_way_to_a_move)
{
	static struct config config;
	static struct resource_advice advice[CONFIG_RESOURCES_MAX];
	const struct example *example = &examples[_i];
	struct findings findings = {};
	char text[2048];

	(void)snprintf(text, sizeof text,
	               "[cluster]\nname = ledger\n"
	               "[node alpha]\naddress = 10.0.0.11\n"
	               "key = xBGBfeYO5cj9+BJtgouPtjaAd3KWmhwBQgvySTTzYuo=\n"
	               "[node beta]\naddress = 10.0.0.12\n"
	               "key = QZ8jFvEG7C3OWQ9/AwGiNiSJnsQs+7mvLSGmcQgEZYA=\n"
	               "[role web]\nnodes = alpha, beta\n%s",
	               example->text);
	ck_assert_int_eq(config_load(text, strlen(text), nullptr, &config, &findings), CODE_OK);
	for (size_t i = 0; i < COUNT_OF(advice); i++)
		advice[i].needs_stop_command = example->needs_stop_command;
	const struct served_bound bound = served_bound(&config, 0, advice, span_ms(TAKEOVER_MS));

	ck_assert_int_eq(bound.total.ns, span_ms(example->total_ms + TAKEOVER_MS).ns);
	ck_assert_int_eq(bound.failure.may_stay, example->may_stay);
	ck_assert_int_eq(served_unprobed(&config, 0) != nullptr, example->lacks_probe);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {};
	const struct suite suite = {
	    .name = "served_bound",
	    .loops = {{the_bound_is_the_slowest_way_to_a_move, COUNT_OF(examples)}},
	};

	return suite_run(&suite, tests);
}
