/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which release a role gets for its stop commands, and for which of them the host resets itself.
 */
#include "config/overlap.h"

#include <check.h>
#include <string.h>

#include "tests/suite.h"

static const struct example {
	enum resource_type type;
	int64_t stop_timeout_ms, learned_ms;
	int64_t release_ms; /* 0: the cluster's, and no reset */
} examples[] = {
    {RESOURCE_SCRIPT, 30000, 0, 33000},
    {RESOURCE_SCRIPT, 100, 0, 3100},
    {RESOURCE_OCF, 0, 40000, 43000},
    {RESOURCE_OCF, 10000, 40000, 13000},
    {RESOURCE_SERVICE, 30000, 0, 0}, /* killing ends this unit */
    {RESOURCE_SERVICE, 0, 20000, 23000},
    {RESOURCE_SERVICE, 3000, 90000, 6000},
    {RESOURCE_SERVICE, 0, 3600000, 93000},
    {RESOURCE_PROCESS, 30000, 0, 0},
    {RESOURCE_VIP, 5000, 0, 0},
};

static struct config *with_resource(const struct example *example)
{
	static struct config config;
	memset(&config, 0, sizeof config);
	config.resource_count = config.roles[0].resource_count = 1;
	config.setup.role_count = 1;
	config.setup.roles[0] = (struct setup_role){.name = "web", .node_count = 2};
	config.setup.timing.release = span_ms(500);
	config.resources[0] =
	    (struct config_resource){.name = "app",
	                             .type = example->type,
	                             .stop_timeout = span_ms(example->stop_timeout_ms)};
	return &config;
}

START_TEST(the_release_covers_a_stop_that_killing_does_not_replace)
{
	const struct example *example = &examples[_i];
	const struct span learned = span_ms(example->learned_ms);
	const struct role_release found = overlap_release(with_resource(example), 0, &learned);
	ck_assert_int_eq(found.release.ns, span_ms(example->release_ms).ns);
	ck_assert_int_eq(found.slowest != NULL, example->release_ms > 0);
}
END_TEST

START_TEST(each_way_out_ends_both_the_wait_and_the_reset)
{
	enum { RESOURCE, CLUSTER, KILL, FENCE, ONE_NODE, EVERYWHERE, WAYS };
	for (int way = 0; way < WAYS; way++) {
		struct config *config = with_resource(examples);
		config->resources[0].accepts_overlap = way == RESOURCE;
		config->accepts_overlap = way == CLUSTER;
		config->resources[0].kill_suffices = way == KILL ? KILL_SUFFICES : KILL_AUTO;
		config->setup.roles[0].fences = way == FENCE;
		config->setup.roles[0].node_count = way == ONE_NODE ? 1 : 2;
		config->resources[0].everywhere = way == EVERYWHERE;
		const struct role_release found = overlap_release(config, 0, NULL);
		ck_assert_msg(found.release.ns == 0 && found.slowest == NULL, "way %d", way);
	}
}
END_TEST

START_TEST(a_shorter_release_or_a_required_watchdog_still_resets_the_host)
{
	struct config *config = with_resource(examples);
	config->roles[0].release = span_ms(10000);
	ck_assert_int_eq(overlap_release(config, 0, NULL).release.ns, span_ms(10000).ns);
	ck_assert_ptr_nonnull(overlap_release(config, 0, NULL).slowest);
	config->roles[0].release = (struct span){0};
	config->watchdog = USE_REQUIRED;
	ck_assert_int_eq(overlap_release(config, 0, NULL).release.ns, 0);
	ck_assert_ptr_nonnull(overlap_release(config, 0, NULL).slowest);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    each_way_out_ends_both_the_wait_and_the_reset,
	    a_shorter_release_or_a_required_watchdog_still_resets_the_host,
	};
	const struct suite suite = {
	    .name = "overlap",
	    .loops = {{the_release_covers_a_stop_that_killing_does_not_replace,
	               sizeof examples / sizeof *examples}},
	};
	return suite_run(&suite, tests);
}
