/* SPDX-License-Identifier: Apache-2.0 */
/*
 * On which networks between the members the addresses of a role are.
 */
#include "config/vip.h"

#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "config/value.h"
#include "tests/suite.h"

static void set_address(struct address *address, const char *text)
{
	ck_assert_int_eq(value_address(text, address, NULL), CODE_OK);
}

static uint8_t paths_of(const char *network)
{
	struct config *config = calloc(1, sizeof *config);
	ck_assert_ptr_nonnull(config);
	config->setup.self = 1;
	config->setup.member_count = 2;
	config->members[1].address_count = 3;
	set_address(&config->members[1].addresses[0], "10.0.0.12");
	set_address(&config->members[1].addresses[1], "10.1.7.12");
	set_address(&config->members[1].addresses[2], "2001:db8::12");
	config->setup.role_count = 1;
	config->roles[0].resource_count = 1;
	config->resource_count = 1;
	config->resources[0].type = RESOURCE_VIP;
	ck_assert_int_eq(value_network(network, &config->resources[0].address,
	                               &config->resources[0].prefix, NULL),
	                 CODE_OK);
	paths_find(config);
	uint8_t paths = config->setup.roles[0].paths;
	free(config);
	return paths;
}

START_TEST(an_address_is_on_the_paths_within_its_prefix)
{
	static const struct {
		const char *network;
		uint8_t paths;
	} cases[] = {
	    {"10.0.0.100/24", 1}, {"10.1.0.100/16", 2},     {"10.1.6.100/24", 0},
	    {"10.0.0.100/8", 3},  {"2001:db8::100/64", 4},  {"2001:db8:1::100/64", 0},
	    {"10.0.0.100/32", 0}, {"2001:db8::100/128", 0},
	};
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
		ck_assert_msg(paths_of(cases[i].network) == cases[i].paths, "%s", cases[i].network);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    an_address_is_on_the_paths_within_its_prefix,
	};
	return suite_run(&(struct suite){.name = "paths"}, tests);
}
