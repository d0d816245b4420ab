/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/policy/placement.c: the order in which roles are decided, and who gives way. The scenarios
 * in tests/simulated/scenario test the effects in a cluster.
 */
#include "proto/policy/placement.h"

#include <check.h>
#include <stdlib.h>

#include "proto/policy/request.h"
#include "tests/suite.h"

enum { ALPHA, BETA, MEMBERS, ROLES = 4 };

struct lab {
	struct setup setup;
	struct member m;
	struct effects out;
};

/* One member with four roles that both nodes may own. */
static struct lab *lab_new(void)
{
	struct lab *lab = calloc(1, sizeof *lab);
	ck_assert_ptr_nonnull(lab);
	lab->setup = (struct setup){.name_hash = 1,
	                            .timing = {span_ms(200), span_ms(2000), span_ms(500)},
	                            .self = ALPHA,
	                            .member_count = MEMBERS,
	                            .role_count = ROLES};
	for (uint8_t i = 0; i < MEMBERS; i++)
		lab->setup.members[i] = (struct setup_member){
		    .id = 1u + i, .is_node = true, .votes = true, .path_count = 1};
	for (uint8_t r = 0; r < ROLES; r++)
		lab->setup.roles[r] =
		    (struct setup_role){.id = 10u + r, .node_count = 2, .nodes = {ALPHA, BETA}};
	return lab;
}

static void begin(struct lab *lab)
{
	member_init(&lab->m, &lab->setup, NULL, NULL, 1, (struct instant){1000});
}

static void own(struct lab *lab, uint8_t r)
{
	lab->m.roles[r].claim.state = CLAIM_HOLDING;
	lab->m.roles[r].phase = PHASE_UP;
}

START_TEST(roles_decide_by_priority_then_family_by_family_as_in_the_file)
{
	static const uint8_t expected[ROLES] = {3, 2, 0, 1};
	struct lab *lab = lab_new();
	lab->setup.roles[3].priority = 7;
	lab->setup.roles[0].with = 1u << 2;
	begin(lab);
	for (uint8_t i = 0; i < ROLES; i++)
		ck_assert_uint_eq(lab->m.order[i], expected[i]);
	ck_assert_uint_eq(placement_earlier(&lab->m, 0), 1u << 3 | 1u << 2);
	free(lab);
}
END_TEST

/* A file that was changed while both were up: if both went, both would be down. */
START_TEST(of_two_owned_roles_exactly_one_gives_way)
{
	for (uint16_t priority = 0; priority < 2; priority++) {
		struct lab *lab = lab_new();
		lab->setup.roles[0].never_with = 1u << 1;
		lab->setup.roles[1].never_with = 1u << 0;
		lab->setup.roles[1].priority = priority;
		begin(lab);
		own(lab, 0);
		own(lab, 1);
		bool first_goes = placement_forbids(&lab->m, 0, ALPHA).kind != CONSTRAINT_NONE;
		bool second_goes = placement_forbids(&lab->m, 1, ALPHA).kind != CONSTRAINT_NONE;
		ck_assert(first_goes == (priority == 1));
		ck_assert(second_goes == (priority == 0));
		free(lab);
	}
}
END_TEST

START_TEST(a_node_without_capacity_keeps_what_it_has)
{
	struct lab *lab = lab_new();
	lab->setup.members[ALPHA].capacity = 3;
	for (uint8_t r = 0; r < ROLES; r++)
		lab->setup.roles[r].load = 1;
	lab->setup.roles[3].load = 4;
	begin(lab);
	own(lab, 0);
	own(lab, 1);
	ck_assert_int_eq(placement_forbids(&lab->m, 2, ALPHA).kind, CONSTRAINT_NONE);
	lab->setup.roles[2].load = 2;
	ck_assert_int_eq(placement_forbids(&lab->m, 2, ALPHA).kind, CONSTRAINT_CAPACITY);
	ck_assert_int_eq(placement_forbids(&lab->m, 3, ALPHA).kind, CONSTRAINT_LOAD);
	ck_assert_int_eq(placement_forbids(&lab->m, 3, BETA).kind, CONSTRAINT_NONE);
	for (uint8_t r = 0; r < 2; r++)
		ck_assert_int_eq(placement_forbids(&lab->m, r, ALPHA).kind, CONSTRAINT_NONE);
	free(lab);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    roles_decide_by_priority_then_family_by_family_as_in_the_file,
	    of_two_owned_roles_exactly_one_gives_way,
	    a_node_without_capacity_keeps_what_it_has,
	};
	return suite_run(&(struct suite){.name = "placement"}, tests);
}
