/* SPDX-License-Identifier: Apache-2.0 */
/*
 * tools/config/role/sections.c: what is written for a new role is what the members read.
 */
#include "tools/config/role/sections.h"

#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "config/load.h"
#include "config/local.h"
#include "tests/suite.h"

static const char BASE[] = "; kept\n[cluster]\nname = lab\n"
			   "[node alpha]\naddress = 10.0.0.11\n"
			   "key = fXicuBZRSRfkZht6Xl1RlvRE8NRQ0ozBJwtXOrrp9S4=\n"
			   "[node beta]\naddress = 10.0.0.12\n"
			   "key = TesrDZ76VUs0/T7Qwq/XxPZ99/CmsQIvrgNjUHrdRjY=\n"
			   "[witness w1]\naddress = 10.0.0.13\n"
			   "key = oMox41y7Q28YLs4/OdpyDLqHXRJQLbrEZ4uiYSjtrEo=";

struct files {
	struct new_role role;
	struct version base, after;
	struct config config;
	struct findings findings;
};

/* The config is that which beta reads, where the service and the interface have other names. */
static struct files *add(const struct role_words *words, const char *unit_on_beta)
{
	struct files *files = calloc(1, sizeof *files);
	struct new_role *role = &files->role;
	struct buffer sections = {0};
	struct error error;

	files->base.length = strlen(BASE);
	memcpy(files->base.text, BASE, sizeof BASE);
	ck_assert_int_eq(config_load(BASE, strlen(BASE), NULL, &files->config, &files->findings),
	                 CODE_OK);
	const struct public_key beta = files->config.members[1].keys[0];
	ck_assert_msg(new_role_read(role, words, &error) == CODE_OK, "%s", error.text);
	ck_assert_int_eq(new_role_choose_nodes(role, &files->config.setup, "alpha,beta", &error),
	                 CODE_OK);
	role->nodes[0] = (struct role_node){"alpha", "eth0", "ledger.service"};
	role->nodes[1] = (struct role_node){"beta", "Ethernet 2", ""};
	ck_assert_int_eq(new_role_read_unit(unit_on_beta, role->nodes[1].unit, &error), CODE_OK);
	new_role_print(role, &sections);
	ck_assert_msg(new_role_append(&files->base, sections.text, &files->after, &error) ==
	                  CODE_OK,
	              "%s", error.text);
	buffer_clear(&sections);
	ck_assert_int_eq(config_load(files->after.text, files->after.length, &beta, &files->config,
	                             &files->findings),
	                 CODE_OK);
	local_apply(&files->config);
	return files;
}

START_TEST(each_node_reads_its_own_names)
{
	static const char *const units[][2] = {
	    {"MSSQL$INST1", "mssql-inst1"},
	    {"My # Service = 2", "my-service-2"},
	    {"postgresql@15-main.service", "postgresql-15-main"},
	    {"a-very-long-name-of-a--service", "a-very-long-name-of-a-s"}};

	for (size_t i = 0; i < sizeof units / sizeof *units; i++) {
		struct files *files =
		    add(&(struct role_words){.service = units[i][0], .address = "10.0.0.100/24"},
		        units[i][0]);

		ck_assert_str_eq(files->config.setup.roles[0].name, units[i][1]);
		ck_assert_str_eq(files->config.resources[0].interface, "Ethernet 2");
		ck_assert_str_eq(files->config.resources[1].unit, files->role.unit);
		ck_assert_mem_eq(files->after.text, BASE, strlen(BASE));
		ck_assert(new_role_exists(&files->role, &files->config, "", true));
		free(files);
	}
}
END_TEST

START_TEST(a_name_server_adds_a_resource_that_points_to_the_address)
{
	struct files *files =
	    add(&(struct role_words){"ledger", "10.0.0.100/24", "books", "Books.example.org.",
	                             "10.0.0.5, 10.0.0.6", "/etc/dns.key", NULL},
	        "ledger");
	const struct config_resource *name = &files->config.resources[2];
	struct new_role other = {0};
	struct error error;

	ck_assert_str_eq(name->record, "books.example.org");
	ck_assert_str_eq(name->target, "10.0.0.100");
	ck_assert_str_eq(name->tsig_key, "/etc/dns.key");
	ck_assert(new_role_exists(&files->role, &files->config, "", false));
	ck_assert_int_eq(new_role_read(&other,
	                               &(struct role_words){"other", "10.0.0.101", NULL,
	                                                    "books.example.org", NULL, NULL, NULL},
	                               &error),
	                 CODE_OK);
	ck_assert_int_eq(new_role_check_unique(&other, &files->config, &error), CODE_EXISTS);
	ck_assert_ptr_nonnull(strstr(error.text, "books-dns has this DNS name"));
	free(files);
}
END_TEST

START_TEST(what_another_system_manages_is_refused)
{
	static const struct role_words words[] = {{.service = "sql", .address = "10.0.0.100/24"},
	                                          {.service = "new", .address = "10.0.0.51/24"}};
	struct files *files =
	    add(&(struct role_words){.service = "other", .address = "10.0.0.99/24"}, "other");
	struct config_resource *follow = &files->config.resources[files->config.resource_count++];
	struct error error;

	*follow = (struct config_resource){.name = "beside", .more_count = 1};
	ck_assert_int_eq(new_role_read_unit("SQL", follow->followed_unit, &error), CODE_OK);
	ck_assert_int_eq(value_address("10.0.0.51", &follow->more[0].address, &error), CODE_OK);
	for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
		struct new_role role = {0};

		ck_assert_int_eq(new_role_read(&role, &words[i], &error), CODE_OK);
		ck_assert_int_eq(new_role_check_unique(&role, &files->config, &error), CODE_EXISTS);
		ck_assert_ptr_nonnull(strstr(error.text, "resource beside has this"));
	}
	free(files);
}
END_TEST

START_TEST(a_name_that_the_file_would_read_differently_is_refused)
{
	static const char *const names[] = {"a\nb", "a\rb", "a ;b", " a",
	                                    "a ",   "a\tb", "",     "a\xff"};
	char unit[CONFIG_UNIT_BYTES];

	for (size_t i = 0; i < sizeof names / sizeof *names; i++)
		ck_assert_msg(new_role_read_unit(names[i], unit, NULL) == CODE_INVALID, "%zu", i);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    each_node_reads_its_own_names,
	    a_name_server_adds_a_resource_that_points_to_the_address,
	    what_another_system_manages_is_refused,
	    a_name_that_the_file_would_read_differently_is_refused,
	};
	return suite_run(&(struct suite){.name = "new_role"}, tests);
}
