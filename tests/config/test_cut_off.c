/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What of a member may not change at once, because the others would not hear it meanwhile.
 */
#include "config/reload.h"

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/value.h"
#include "tests/suite.h"

/* One member, beta, with two addresses and two keys. */
static struct config *make(void)
{
	struct config *config = calloc(1, sizeof *config);
	struct config_member *member;

	ck_assert_ptr_nonnull(config);
	config->setup.member_count = 1;
	(void)snprintf(config->setup.members[0].name, NAME_BYTES, "beta");
	config->setup.members[0].id = name_id("beta");
	member = &config->members[0];
	member->port = 7360;
	member->address_count = member->key_count = 2;
	ck_assert_int_eq(value_address("10.0.0.12", &member->addresses[0], NULL), CODE_OK);
	ck_assert_int_eq(value_address("10.1.0.12", &member->addresses[1], NULL), CODE_OK);
	member->keys[0].bytes[0] = 1;
	member->keys[1].bytes[0] = 2;
	return config;
}

static void change_port(struct config *config)
{
	config->members[0].port = 7444;
}

static void change_addresses(struct config *config)
{
	config->members[0].address_count = 1;
	ck_assert_int_eq(value_address("10.0.0.99", &config->members[0].addresses[0], NULL),
	                 CODE_OK);
}

static void change_keys(struct config *config)
{
	config->members[0].key_count = 1;
	config->members[0].keys[0].bytes[0] = 3;
}

static void keep_one_of_each(struct config *config)
{
	struct config_member *member = &config->members[0];

	member->addresses[0] = member->addresses[1];
	member->keys[0] = member->keys[1];
	member->address_count = member->key_count = 1;
}

static void replace_member(struct config *config)
{
	config->setup.members[0].id = name_id("gamma");
	change_port(config);
}

START_TEST(a_member_keeps_its_port_an_address_and_a_key)
{
	static const struct {
		void (*edit)(struct config *config);
		const char *says; /* NULL: it is heard */
	} cases[] = {
	    {change_port, "the new file changes the port of member beta from 7360 to 7444, so "
	                  "members that use the new file could not communicate with those that use "
	                  "the old one: stop every member, copy the file to each, and start them"},
	    {change_addresses, "the new file replaces all addresses of member beta, so members "
	                       "that use the new file could not communicate with those that use "
	                       "the old one: see CHANGE AN ADDRESS in failoverd-cookbook(7)"},
	    {change_keys, "the new file replaces all public keys of member beta, so members that "
	                  "use the new file could not communicate with those that use the old one: "
	                  "use `failoverd key rotate`, which replaces a key in steps"},
	    {keep_one_of_each, NULL},
	    {replace_member, NULL},
	};
	struct config *before = make(), *after = make();
	char why[CUT_OFF_WHY_BYTES] = "";

	cases[_i].edit(after);
	ck_assert_int_eq(cut_off_is(before, after, 0, why), cases[_i].says != NULL);
	if (cases[_i].says != NULL)
		ck_assert_str_eq(why, cases[_i].says);
	free(before);
	free(after);
}
END_TEST

START_TEST(a_passive_witness_has_no_address_to_keep)
{
	struct config *host = make(), *store = make();
	char why[CUT_OFF_WHY_BYTES] = "";

	store->setup.members[0].is_passive = true;
	store->members[0].address_count = store->members[0].key_count = 0;
	ck_assert(!cut_off_is(store, store, 0, why));
	ck_assert(cut_off_is(host, store, 0, why));
	free(host);
	free(store);
}
END_TEST

/* Under systemd the key may be a credential, which `reload` cannot read. */
START_TEST(a_member_that_cannot_read_its_key_looks_for_its_name)
{
	struct config *before = make(), *after = make();
	char why[CUT_OFF_WHY_BYTES] = "";

	after->setup.self = NO_MEMBER;
	ck_assert(!cut_off_loses_state(before, after, "beta", why));
	replace_member(after);
	ck_assert(cut_off_loses_state(before, after, "beta", why));
	ck_assert_str_eq(
	    why, "the new file no longer lists this member, beta: stop its daemon to remove it, or "
		 "see RENAME THE CLUSTER OR A MEMBER in failoverd-cookbook(7)");
	free(before);
	free(after);
}
END_TEST

START_TEST(neither_a_member_nor_the_cluster_gets_another_name)
{
	static const char renamed[] =
	    "the new file renames member beta to gamma, but a member cannot keep its state or its "
	    "vote under another name: see RENAME THE CLUSTER OR A MEMBER in failoverd-cookbook(7)";
	struct config *before = make(), *after = make();
	char why[CUT_OFF_WHY_BYTES] = "", why_dropped[CUT_OFF_WHY_BYTES] = "";

	replace_member(after);
	(void)snprintf(after->setup.members[0].name, NAME_BYTES, "gamma");
	ck_assert(cut_off_loses_state(before, after, "beta", why));
	ck_assert_str_eq(why, renamed);
	ck_assert(cut_off_is_dropped(before, after, 0, (struct cut_off_stake){0}, why_dropped));
	ck_assert_str_eq(why_dropped, renamed);

	(void)snprintf(before->cluster, NAME_BYTES, "old");
	(void)snprintf(after->cluster, NAME_BYTES, "new");
	after->setup.name_hash = name_id("new");
	ck_assert(cut_off_loses_state(before, after, "beta", why));
	ck_assert_str_eq(why, "the cluster is renamed from old to new, and its members cannot keep "
	                      "their state under another name: see RENAME THE CLUSTER OR A MEMBER "
	                      "in failoverd-cookbook(7)");
	free(before);
	free(after);
}
END_TEST

START_TEST(a_member_is_dropped_only_without_vote_and_roles)
{
	struct config *before = make(), *after = make();
	char why[CUT_OFF_WHY_BYTES] = "";

	replace_member(after);
	change_keys(after);
	ck_assert(!cut_off_is_dropped(before, after, 0, (struct cut_off_stake){0}, why));
	ck_assert(cut_off_is_dropped(before, after, 0, (struct cut_off_stake){.owns = true}, why));
	ck_assert_str_eq(why, "the new file no longer lists node beta, which still owns roles and "
	                      "would lose them: `failoverd drain beta` first");
	ck_assert(
	    cut_off_is_dropped(before, after, 0, (struct cut_off_stake){.may_vote = true}, why));
	ck_assert_str_eq(
	    why, "the new file no longer lists voter beta, whose vote is in use and would be lost: "
		 "first set votes = 0 for that voter, in the file of every member");
	before->setup.members[0].is_passive = true;
	ck_assert(
	    cut_off_is_dropped(before, after, 0, (struct cut_off_stake){.may_vote = true}, why));
	ck_assert_ptr_nonnull(
	    strstr(why, "remove the witness only while the other reachable voters are a majority"));
	free(before);
	free(after);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_passive_witness_has_no_address_to_keep,
	    a_member_that_cannot_read_its_key_looks_for_its_name,
	    neither_a_member_nor_the_cluster_gets_another_name,
	    a_member_is_dropped_only_without_vote_and_roles,
	};
	const struct suite suite = {
	    .name = "cut_off",
	    .loops = {{a_member_keeps_its_port_an_address_and_a_key, 5}},
	};
	return suite_run(&suite, tests);
}
