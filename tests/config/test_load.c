/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What loading makes of a text beyond its findings: indexes, ids, digests, the host's own section;
 * the limits of size; and rules that no file can be written for.
 */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/load.h"
#include "config/local.h"
#include "config/member.h"
#include "config/print.h"
#include "config/role.h"
#include "config/rules.h"
#include "config/value.h"
#include "tests/suite.h"

static const char key_a[] = "W63ugvYOMQEzJgFXS76qPgBQRE6WoXALhZnA9xcaJj0=";
static const char key_b[] = "6zwrjYb+M24zPt+ZT/yAavEG4x2tNYMrTjqOkFRPLT8=";
static const char key_w[] = "VVJ9PY4uGQOen/elI9DlN8VBn8jSLS8wtKQ2xTKg67g=";

static const char members[] =
    "[cluster]\nname = ledger\n"
    "[node alpha]\naddress = 10.0.0.1\nkey = W63ugvYOMQEzJgFXS76qPgBQRE6WoXALhZnA9xcaJj0=\n"
    "[node beta]\naddress = 10.0.0.2\nkey = 6zwrjYb+M24zPt+ZT/yAavEG4x2tNYMrTjqOkFRPLT8=\n"
    "[witness w1]\naddress = 10.0.0.3\nkey = VVJ9PY4uGQOen/elI9DlN8VBn8jSLS8wtKQ2xTKg67g=\n";
static const char role[] = "[role ledger]\nnodes = beta, alpha\nresources = app\n"
			   "[resource app]\ntype = process\ncommand = /opt/app\n";

enum { TEXT_BYTES = CONFIG_FILE_BYTES + 4096 };

/* A text under construction and what became of it. */
struct load {
	size_t length;
	char text[TEXT_BYTES];
	struct config config;
	struct findings findings;
};

static struct load *begin(void)
{
	struct load *load = calloc(1, sizeof *load);
	ck_assert_ptr_nonnull(load);
	return load;
}

static void add(struct load *load, const char *text)
{
	size_t length = strlen(text);
	ck_assert_uint_lt(load->length + length, TEXT_BYTES);
	memcpy(load->text + load->length, text, length + 1);
	load->length += length;
}

static enum code finish(struct load *load)
{
	return config_load(load->text, load->length, NULL, &load->config, &load->findings);
}

static struct load *load_parts(const char *first, const char *second)
{
	struct load *load = begin();
	add(load, first);
	add(load, second);
	ck_assert_msg(finish(load) == CODE_OK, "%s", load->findings.items[0].text);
	return load;
}

static bool tells(const struct load *load, const char *text)
{
	for (unsigned i = 0; i < load->findings.count; i++)
		if (strcmp(load->findings.items[i].text, text) == 0)
			return true;
	return false;
}

START_TEST(references_become_indexes_and_names_become_ids)
{
	struct load *load = load_parts(members, role);
	const struct setup *setup = &load->config.setup;
	ck_assert_uint_eq(setup->name_hash, name_id("ledger"));
	ck_assert_uint_eq(setup->member_count, 3);
	ck_assert_uint_eq(setup->members[2].id, name_id("w1"));
	ck_assert(setup->members[1].is_node && !setup->members[2].is_node);
	ck_assert(setup->members[0].votes && setup->members[2].votes);
	ck_assert_uint_eq(setup->members[0].path_count, 1);
	ck_assert_uint_eq(setup->role_count, 1);
	ck_assert_uint_eq(setup->roles[0].id, name_id("ledger"));
	ck_assert_uint_eq(setup->roles[0].node_count, 2);
	ck_assert_uint_eq(setup->roles[0].nodes[0], 1);
	ck_assert_uint_eq(setup->roles[0].nodes[1], 0);
	ck_assert_uint_eq(load->config.roles[0].resource_count, 1);
	ck_assert_uint_eq(load->config.roles[0].resources[0], 0);
	ck_assert_int_eq(load->config.resources[0].type, RESOURCE_PROCESS);
	ck_assert_uint_eq(setup->self, NO_MEMBER);
	free(load);
}
END_TEST

START_TEST(host_finds_its_section_by_its_key)
{
	static const struct {
		const char *key;
		uint8_t self;
	} hosts[] = {{key_a, 0}, {key_b, 1}, {key_w, 2}};
	struct load *load = load_parts(members, role);
	for (size_t i = 0; i < sizeof hosts / sizeof *hosts; i++) {
		struct public_key self;
		ck_assert_int_eq(value_key(hosts[i].key, &self, NULL), CODE_OK);
		ck_assert_int_eq(
		    config_load(load->text, load->length, &self, &load->config, &load->findings),
		    CODE_OK);
		ck_assert_uint_eq(load->config.setup.self, hosts[i].self);
	}
	free(load);
}
END_TEST

/* A release must not change it: no role could be moved between two versions during an upgrade. */
START_TEST(digest_is_stable)
{
	struct load *load = load_parts(
	    members, "[role r]\nnodes = alpha, beta\nresources = o, p, s, v\n"
		     "[resource o]\ntype = ocf\nagent = ocf:heartbeat:Dummy\n"
		     "[resource p]\ntype = process\ncommand = /opt/app\nprobe = tcp 127.0.0.1:80\n"
		     "[resource s]\ntype = service\nunit = a.service\n"
		     "[resource v]\ntype = vip\naddress = 10.0.0.9/24\ninterface = eth0\n");
	ck_assert_uint_eq(load->config.setup.config_digest, UINT64_C(0xa07a9e5ee1ab6374));
	free(load);
}
END_TEST

START_TEST(digest_is_of_the_meaning_and_not_of_the_text)
{
	struct load *one = load_parts(members, role);
	struct load *other = begin();
	add(other, "; the same in other words\n[cluster]\ntiming=lan\nlease = 2000ms\n");
	add(other, members + strlen("[cluster]\n"));
	add(other, "votes = 1 ; as ever\n\n");
	add(other, role);
	ck_assert_int_eq(finish(other), CODE_OK);
	ck_assert_uint_ne(one->config.setup.config_digest, 0);
	ck_assert_uint_eq(other->config.setup.config_digest, one->config.setup.config_digest);
	ck_assert_uint_eq(other->config.setup.roles[0].definition,
	                  one->config.setup.roles[0].definition);
	free(other);
	free(one);
}
END_TEST

START_TEST(a_value_of_one_node_counts_there_and_no_file_differs)
{
	static const char own[] = "critical.beta = no\n";
	struct load *here = begin();
	add(here, members);
	add(here, role);
	add(here, own);
	ck_assert_int_eq(finish(here), CODE_OK);
	const uint64_t digest = here->config.setup.config_digest;
	here->config.setup.self = 0;
	local_apply(&here->config);
	ck_assert(here->config.resources[0].critical);
	here->config.setup.self = 1;
	local_apply(&here->config);
	ck_assert(!here->config.resources[0].critical);
	struct load *without = load_parts(members, role);
	ck_assert_uint_ne(digest, without->config.setup.config_digest);
	free(without);
	free(here);
}
END_TEST

static const struct {
	const char *addition; /* behind the one resource */
	bool changes_role;
} changes[] = {
    {"critical = no\n", true},
    {"user = www-data\n", true},
    {"stop_timeout = 31s\n", true},
    {"[node gamma]\naddress = 10.0.0.4\nkey = sG9PSMZaGmUG61K51szGafAdqj9pYX+94b4oH9UsNks=\n",
     false},
    {"[resource spare]\ntype = process\ncommand = /opt/spare\n", false},
};

START_TEST(digest_changes_with_every_value)
{
	struct load *one = load_parts(members, role);
	struct load *other = begin();
	add(other, members);
	add(other, role);
	add(other, changes[_i].addition);
	ck_assert_int_eq(finish(other), CODE_OK);
	ck_assert_uint_ne(other->config.setup.config_digest, one->config.setup.config_digest);
	ck_assert_int_eq(other->config.setup.roles[0].definition !=
	                     one->config.setup.roles[0].definition,
	                 changes[_i].changes_role);
	free(other);
	free(one);
}
END_TEST

START_TEST(definition_is_of_the_role_alone)
{
	struct load *one = load_parts(members, role);
	struct load *other = begin();
	add(other, members);
	add(other, "[role first]\nnodes = alpha\nresources = first\n"
	           "[resource first]\ntype = process\ncommand = /opt/first\n");
	add(other, role);
	ck_assert_int_eq(finish(other), CODE_OK);
	ck_assert_uint_eq(other->config.setup.roles[1].definition,
	                  one->config.setup.roles[0].definition);
	ck_assert_uint_ne(other->config.setup.roles[0].definition,
	                  one->config.setup.roles[0].definition);
	free(other);
	free(one);
}
END_TEST

START_TEST(file_larger_than_the_limit_is_refused_unread)
{
	struct load *load = begin();
	memset(load->text, '\n', CONFIG_FILE_BYTES + 1);
	load->length = CONFIG_FILE_BYTES + 1;
	ck_assert_int_eq(finish(load), CODE_INVALID);
	ck_assert_uint_eq(load->findings.errors, 1);
	ck_assert_str_eq(load->findings.items[0].text,
	                 "the configuration file is too large: it has 262145 bytes, and at most "
	                 "262144 are allowed");
	free(load);
}
END_TEST

START_TEST(more_findings_than_are_kept_are_counted_and_the_first_lines_kept)
{
	struct load *load = begin();
	add(load, members);
	add(load, role);
	for (int i = 0; i < FINDINGS_MAX * 2; i++)
		add(load, "x = 1\n");
	ck_assert_int_eq(finish(load), CODE_INVALID);
	ck_assert_uint_eq(load->findings.errors, FINDINGS_MAX * 2);
	ck_assert_uint_eq(load->findings.count, FINDINGS_MAX);
	ck_assert_uint_eq(load->findings.items[0].line, 18);
	ck_assert_uint_eq(load->findings.items[FINDINGS_MAX - 1].line, 18 + FINDINGS_MAX - 1);
	free(load);
}
END_TEST

START_TEST(error_found_late_in_an_early_line_displaces_a_later_one)
{
	struct load *load = begin();
	add(load, "[cluster]\nname = ledger\nlease = 20ms\n");
	add(load, members + strlen("[cluster]\nname = ledger\n"));
	add(load, role);
	for (int i = 0; i < FINDINGS_MAX * 2; i++)
		add(load, "x = 1\n");
	ck_assert_int_eq(finish(load), CODE_INVALID);
	ck_assert_uint_eq(load->findings.count, FINDINGS_MAX);
	ck_assert_uint_eq(load->findings.items[0].line, 3);
	free(load);
}
END_TEST

static void add_numbered(struct load *load, const char *format_before, int number,
                         const char *behind)
{
	char text[16];
	add(load, format_before);
	snprintf(text, sizeof text, "%d", number);
	add(load, text);
	add(load, behind);
}

/* A file with as many roles and resources as there may be, and `more` beyond. */
static void add_full(struct load *load, int more)
{
	add(load, members);
	for (int i = 0; i < ROLES_MAX + more; i++) {
		add_numbered(load, "[role r", i, "]\nnodes = alpha\n");
		add_numbered(load, "resources = a", i, "");
		add_numbered(load, ", b", i, "\n");
	}
	for (int i = 0; i < CONFIG_RESOURCES_MAX / 2 + more; i++) {
		add_numbered(load, "[resource a", i, "]\ntype = process\ncommand = /opt/a\n");
		add_numbered(load, "[resource b", i, "]\ntype = process\ncommand = /opt/b\n");
	}
}

/* Each of its resources needs the next. */
static void add_largest_role(struct load *load)
{
	add(load, members);
	add(load, "[role r]\nnodes = alpha\nresources = a0");
	for (int i = 1; i < CONFIG_ROLE_RESOURCES_MAX; i++)
		add_numbered(load, ", a", i, "");
	add(load, "\n");
	for (int i = 0; i < CONFIG_ROLE_RESOURCES_MAX; i++) {
		add_numbered(load, "[resource a", i, "]\ntype = process\n");
		add_numbered(load, "command = /opt/a", i, "\n");
		if (i + 1 < CONFIG_ROLE_RESOURCES_MAX)
			add_numbered(load, "needs = a", i + 1, "\n");
		else
			add(load, "needs = none\n");
	}
}

START_TEST(the_largest_role_has_all_its_needs_and_identities)
{
	struct load *load = begin();
	add_largest_role(load);
	ck_assert_int_eq(finish(load), CODE_OK);
	ck_assert_uint_eq(needs_of(&load->config, 0, 0), UINT64_MAX - 1);
	const uint8_t last = CONFIG_ROLE_RESOURCES_MAX - 1;
	for (uint8_t i = 0; i <= last; i++)
		ck_assert_int_eq(set_has(needs_restarted_by(&load->config, 0, i), last), i != last);
	ck_assert_uint_eq(load->config.setup.roles[0].identities.count, IDENTITIES_MAX);
	free(load);
}
END_TEST

START_TEST(full_file_loads_and_prints_and_loads_again)
{
	struct load *load = begin(), *again = begin();
	struct error error;
	add_full(load, 0);
	ck_assert_int_eq(finish(load), CODE_OK);
	ck_assert_uint_eq(load->config.setup.role_count, ROLES_MAX);
	ck_assert_uint_eq(load->config.resource_count, CONFIG_RESOURCES_MAX);
	ck_assert_int_eq(
	    config_print(&load->config, again->text, sizeof again->text, &again->length, &error),
	    CODE_OK);
	ck_assert_int_eq(finish(again), CODE_OK);
	ck_assert_mem_eq(&again->config, &load->config, sizeof load->config);
	free(again);
	free(load);
}
END_TEST

/* There are as many warnings as can be kept before the errors come. */
START_TEST(one_role_and_one_resource_too_many_are_reported_before_any_warning)
{
	struct load *load = begin();
	add_full(load, 1);
	ck_assert_int_eq(finish(load), CODE_INVALID);
	ck_assert_uint_eq(load->findings.errors, 3);
	ck_assert(tells(load, "too many sections: a file can define at most 64 roles"));
	ck_assert(tells(load, "too many sections: a file can define at most 128 resources"));
	ck_assert(tells(load, "[role r0] can run only on node 'alpha', so it cannot fail over"));
	free(load);
}
END_TEST

START_TEST(print_says_how_much_room_it_needs)
{
	struct load *load = load_parts(members, role);
	struct error error;
	char small[100];
	size_t length = 77;
	ck_assert_int_eq(config_print(&load->config, small, sizeof small, &length, &error),
	                 CODE_TOO_LARGE);
	ck_assert_uint_eq(length, 77);
	ck_assert_ptr_nonnull(strstr(error.text, "the output buffer of 100 bytes"));
	free(load);
}
END_TEST

/* Nobody can name two members so that 64 bits of their hashes are equal; so the ids are made so. */
START_TEST(members_and_roles_with_equal_ids_are_refused)
{
	struct load *load = load_parts(members, role);
	struct draft *draft =
	    calloc(1, sizeof *draft + DRAFT_SECTIONS_MAX * sizeof *draft->sections);
	ck_assert_ptr_nonnull(draft);
	load->config.setup.members[1].id = load->config.setup.members[0].id;
	load->config.setup.roles[1] = load->config.setup.roles[0];
	memcpy(load->config.setup.roles[1].name, "second", sizeof "second");
	draft->config = &load->config;
	draft->findings = &load->findings;
	draft->sections[0] = (struct section){.kind = SECTION_NODE, .index = 0, .line = 1};
	draft->sections[1] = (struct section){.kind = SECTION_NODE, .index = 1, .line = 2};
	draft->sections[2] = (struct section){.kind = SECTION_ROLE, .index = 0, .line = 3};
	draft->sections[3] = (struct section){.kind = SECTION_ROLE, .index = 1, .line = 4};
	draft->section_count = 4;
	draft->is_partial = true;
	memset(&load->findings, 0, sizeof load->findings);
	config_rules_apply(draft, member_rules, NULL);
	config_rules_apply(draft, role_rules, NULL);
	ck_assert_str_eq(load->findings.items[0].text,
	                 "the names of [node alpha] and [node beta] happen to have the same hash, "
	                 "so failoverd cannot tell the members apart; rename one of them");
	ck_assert_uint_eq(load->findings.items[0].line, 2);
	ck_assert(tells(load,
	                "the names of [role ledger] and [role second] happen to have the same "
	                "hash, so failoverd cannot tell the roles apart; rename one of them"));
	free(draft);
	free(load);
}
END_TEST

START_TEST(each_address_of_a_list_is_needed_and_has_the_values_of_its_node)
{
	static const char text[] =
	    "[role web]\nnodes = alpha, beta\nresources = app, ip\n"
	    "[resource app]\ntype = process\ncommand = /opt/app\nneeds = ip\n"
	    "[resource ip]\ntype = vip\naddress = 10.9.0.1/24, 10.9.0.2/24, 10.9.0.3/24\n"
	    "interface = eth0\ninterface.beta = ens3\nneeds = none\n";
	struct load *load = load_parts(members, text);
	const struct config *config = &load->config;
	ck_assert_uint_eq(config->roles[0].resource_count, 4);
	ck_assert_uint_eq(needs_of(config, 0, 0), 1 << 1 | 1 << 2 | 1 << 3);
	ck_assert_uint_eq(needs_of(config, 0, 3), 0);
	load->config.setup.self = 1;
	local_apply(&load->config);
	for (uint8_t i = 1; i < config->resource_count; i++)
		ck_assert_str_eq(config->resources[i].interface, "ens3");
	ck_assert_str_eq(config->resources[3].name, "ip.3");
	free(load);
}
END_TEST

START_TEST(finding_names_file_and_line_and_grade)
{
	struct finding finding = {.is_error = true, .line = 7, .text = "it is wrong"};
	char text[64];
	finding_format(&finding, "a.ini", text, sizeof text);
	ck_assert_str_eq(text, "a.ini:7: error: it is wrong");
	finding.line = 0;
	finding.is_error = false;
	finding_format(&finding, "a.ini", text, sizeof text);
	ck_assert_str_eq(text, "a.ini: warning: it is wrong");
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    references_become_indexes_and_names_become_ids,
	    host_finds_its_section_by_its_key,
	    digest_is_stable,
	    digest_is_of_the_meaning_and_not_of_the_text,
	    a_value_of_one_node_counts_there_and_no_file_differs,
	    definition_is_of_the_role_alone,
	    file_larger_than_the_limit_is_refused_unread,
	    more_findings_than_are_kept_are_counted_and_the_first_lines_kept,
	    error_found_late_in_an_early_line_displaces_a_later_one,
	    the_largest_role_has_all_its_needs_and_identities,
	    full_file_loads_and_prints_and_loads_again,
	    one_role_and_one_resource_too_many_are_reported_before_any_warning,
	    print_says_how_much_room_it_needs,
	    members_and_roles_with_equal_ids_are_refused,
	    each_address_of_a_list_is_needed_and_has_the_values_of_its_node,
	    finding_names_file_and_line_and_grade,
	};
	const struct suite suite = {
	    .name = "load",
	    .loops = {{digest_changes_with_every_value, sizeof changes / sizeof *changes}},
	};
	return suite_run(&suite, tests);
}
