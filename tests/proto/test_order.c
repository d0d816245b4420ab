/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Who reads a file first in which a resource is in another role.
 */
#include "proto/explain/reload_order.h"

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/suite.h"

enum { ALPHA, BETA };
enum { WEB, MAIL, ROLES };
enum { ADDRESS = 7, STORE = 8 };

struct lab {
	struct setup before, after;
	struct order_role had[ROLES], have[ROLES];
	uint32_t have_read_another;
	struct order_wait wait;
};

static void add(struct setup *setup, const char *name, uint32_t identity)
{
	struct setup_role *role = &setup->roles[setup->role_count++];
	(void)snprintf(role->name, sizeof role->name, "%s", name);
	role->id = name_id(name);
	role->identities = (struct identities){.count = 1, .ids = {identity}};
	role->node_count = 2;
	role->nodes[1] = BETA;
}

/* alpha, who asks, has web with the address; beta has mail with the store. */
static struct lab *open_lab(void)
{
	struct lab *lab = calloc(1, sizeof *lab);
	lab->before.member_count = lab->after.member_count = 2;
	lab->before.members[ALPHA].id = lab->after.members[ALPHA].id = name_id("alpha");
	lab->before.self = NO_MEMBER; /* as when it is read without the key */
	lab->after.self = ALPHA;
	add(&lab->before, "web", ADDRESS);
	add(&lab->before, "mail", STORE);
	lab->had[WEB] = lab->have[WEB] = (struct order_role){.owner = ALPHA};
	lab->had[MAIL] = lab->have[MAIL] = (struct order_role){.owner = BETA};
	return lab;
}

static bool waits(struct lab *lab)
{
	const struct order_view before = {&lab->before, lab->had, 0};
	const struct order_view after = {&lab->after, lab->have, lab->have_read_another};
	return order_waits_for(before, after, name_id("web"), ADDRESS, &lab->wait);
}

static void only_on(struct setup_role *role, uint8_t node)
{
	role->node_count = 1;
	role->nodes[0] = node;
}

static void expect_beta_first(struct lab *lab)
{
	ck_assert(waits(lab));
	ck_assert_uint_eq(lab->wait.owner, BETA);
	ck_assert_ptr_null(lab->wait.moves);
	lab->have_read_another = 1 << BETA;
	ck_assert(!waits(lab));
	free(lab);
}

START_TEST(what_stays_in_its_role_or_goes_for_good_waits_for_nobody)
{
	struct lab *lab = open_lab();
	add(&lab->after, "web", ADDRESS);
	add(&lab->after, "mail", STORE);
	ck_assert(!waits(lab));
	lab->after.roles[WEB].identities.count = 0;
	ck_assert(!waits(lab));
	free(lab);
}
END_TEST

START_TEST(the_owner_of_the_role_that_gets_it_is_first)
{
	struct lab *lab = open_lab();
	add(&lab->after, "web", STORE);
	add(&lab->after, "mail", ADDRESS);
	ck_assert(waits(lab));
	ck_assert_uint_eq(lab->wait.owner, BETA);
	ck_assert_str_eq(lab->wait.gets->name, "mail");
	ck_assert_str_eq(lab->wait.moves->name, "mail");
	lab->have[MAIL].has_read_another = true;
	ck_assert(!waits(lab));
	lab->have[MAIL] = (struct order_role){.owner = ALPHA};
	ck_assert(!waits(lab));
	free(lab);
}
END_TEST

START_TEST(a_role_with_a_new_name_waits_for_the_owner_of_what_it_was)
{
	struct lab *lab = open_lab();
	add(&lab->after, "web", 9);
	add(&lab->after, "post", ADDRESS);
	lab->after.roles[MAIL].identities =
	    (struct identities){.count = 2, .ids = {STORE, ADDRESS}};
	lab->have[MAIL] = (struct order_role){.owner = NO_MEMBER};
	ck_assert(waits(lab));
	ck_assert_uint_eq(lab->wait.owner, BETA);
	ck_assert_str_eq(lab->wait.gets->name, "post");
	ck_assert_str_eq(lab->wait.moves->name, "mail");
	lab->had[MAIL].has_read_another = true;
	ck_assert(!waits(lab));
	lab->had[MAIL] = (struct order_role){.owner = NO_MEMBER};
	ck_assert(!waits(lab));
	free(lab);
}
END_TEST

START_TEST(a_resource_waits_for_a_node_of_its_new_role)
{
	struct lab *lab = open_lab();
	add(&lab->after, "web", 9);
	add(&lab->after, "post", ADDRESS);
	lab->have[MAIL] = (struct order_role){.owner = NO_MEMBER};
	ck_assert(!waits(lab));
	only_on(&lab->after.roles[MAIL], BETA);
	expect_beta_first(lab);
}
END_TEST

START_TEST(a_role_that_gets_only_new_nodes_waits_for_one_of_them)
{
	struct lab *lab = open_lab();
	add(&lab->after, "web", ADDRESS);
	only_on(&lab->after.roles[WEB], BETA);
	ck_assert(!waits(lab));
	only_on(&lab->before.roles[WEB], ALPHA);
	expect_beta_first(lab);
}
END_TEST

START_TEST(a_node_that_is_new_in_a_role_without_an_owner_waits_for_a_second_member)
{
	struct lab *lab = open_lab();
	add(&lab->after, "web", STORE);
	add(&lab->after, "mail", ADDRESS);
	lab->had[MAIL] = lab->have[MAIL] = (struct order_role){.owner = NO_MEMBER};
	ck_assert(!waits(lab));
	only_on(&lab->before.roles[MAIL], BETA);
	only_on(&lab->after.roles[MAIL], ALPHA);
	expect_beta_first(lab);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    what_stays_in_its_role_or_goes_for_good_waits_for_nobody,
	    the_owner_of_the_role_that_gets_it_is_first,
	    a_role_with_a_new_name_waits_for_the_owner_of_what_it_was,
	    a_resource_waits_for_a_node_of_its_new_role,
	    a_role_that_gets_only_new_nodes_waits_for_one_of_them,
	    a_node_that_is_new_in_a_role_without_an_owner_waits_for_a_second_member,
	};
	return suite_run(&(struct suite){.name = "order"}, tests);
}
