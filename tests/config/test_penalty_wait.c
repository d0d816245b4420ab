/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How far apart two nodes may notice the same change, as failoverd-probes(5) computes it.
 */
#include <check.h>
#include <stdio.h>
#include <string.h>

#include "config/load.h"
#include "tests/suite.h"

static const char TEXT[] = "[cluster]\nname = ledger\n"
			   "[node alpha]\naddress = 10.0.0.11\n"
			   "key = xBGBfeYO5cj9+BJtgouPtjaAd3KWmhwBQgvySTTzYuo=\n"
			   "[node beta]\naddress = 10.0.0.12\n"
			   "key = QZ8jFvEG7C3OWQ9/AwGiNiSJnsQs+7mvLSGmcQgEZYA=\n"
			   "[role web]\nnodes = alpha, beta\nresources = a, b\n"
			   "[resource a]\ntype = probe\nprobe = file /run/a\n%s\n"
			   "[resource b]\ntype = probe\nprobe = file /run/b\n%s\n";

START_TEST(the_wait_follows_from_the_keys_of_the_probes_that_rank)
{
	static const struct {
		const char *a, *b;
		int64_t seconds;
	} rows[] = {
	    {"", "", 0},
	    {"probe_weight = 1", "probe_interval = 1m", 5 + 3},
	    {"probe_weight = 1", "probe_weight = 1\nprobe_interval = 9s", 9 + 6},
	    {"probe_weight = 1\nprobe_timeout = 7s\nprobe_rise = 4", "", 5 + 7 + 4 * 2},
	    {"probe_weight = 1\nprobe_timeout = 1s\nprobe_fall.beta = 5", "", 5 + 1 + 2 * 5},
	    {"probe_weight.beta = 1", "", 5 + 3},
	};
	static struct config config;
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct findings findings = {0};
		char text[1024];
		(void)snprintf(text, sizeof text, TEXT, rows[i].a, rows[i].b);
		ck_assert_int_eq(config_load(text, strlen(text), NULL, &config, &findings),
		                 CODE_OK);
		ck_assert(config.setup.roles[0].probes_nodes);
		ck_assert_int_eq(config.setup.roles[0].penalty_wait.ns,
		                 span_ms(rows[i].seconds * 1000).ns);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_wait_follows_from_the_keys_of_the_probes_that_rank,
	};
	return suite_run(&(struct suite){.name = "penalty wait"}, tests);
}
