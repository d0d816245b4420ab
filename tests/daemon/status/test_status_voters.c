/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What status says when the voters need an operator.
 */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/status/sections.h"
#include "tests/proto/cluster.h"
#include "tests/proto/puppets.h"
#include "tests/suite.h"

/* The sentence is the text of the generation, which `failoverd quorum` prints, and the first
 * warning. Returns the generation, to be deleted. */
static cJSON *expect_sentence(const struct member *member, struct instant now, const char *sentence)
{
	cJSON *status = cJSON_CreateObject();
	const struct status_health verdict = {.warnings =
	                                          cJSON_AddArrayToObject(status, "warnings")};

	status_voters(status, &verdict, member, now);
	cJSON *generation = cJSON_DetachItemFromObject(status, "generation");
	ck_assert_pstr_eq(cJSON_GetStringValue(cJSON_GetObjectItem(generation, "text")), sentence);
	ck_assert_pstr_eq(cJSON_GetStringValue(cJSON_GetArrayItem(verdict.warnings, 0)), sentence);
	cJSON_Delete(status);
	return generation;
}

START_TEST(voters_that_have_all_lost_their_state_are_told_to_force)
{
	struct cluster *c = cluster_settled(false);
	struct durable disks[2];

	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++) {
		cluster_kill(c, i);
	}
	for (uint8_t i = A; i <= B; i++) {
		(void)member_durable(&c->members[i], &disks[i]);
		disks[i].succession.id.number = 1;
	}
	disks[A].state_id = disks[B].state_id = STATE_ID_UNKNOWN;
	cluster_boot(c, A, &disks[A], NULL);
	cluster_boot(c, B, &disks[B], NULL);
	cluster_boot(c, C, NULL, NULL);
	cluster_run(c, span_ms(20000));
	cJSON *generation =
	    expect_sentence(&c->members[A], c->now,
	                    "voters have lost their state, and commands such as `stop` may be "
	                    "lost with it: to accept that, run `failoverd "
	                    "force-quorum --voters MEMBER,... --reason TEXT` on the node with the "
	                    "most recent information");
	ck_assert_pstr_eq(cJSON_GetStringValue(cJSON_GetObjectItem(generation, "hindrance")),
	                  "forgotten");
	ck_assert(cJSON_IsFalse(cJSON_GetObjectItem(generation, "contested")));
	cJSON_Delete(generation);
	cluster_free(c);
}
END_TEST

/* A has forced A and B, but B is in a later generation than the one that was replaced. */
START_TEST(a_voter_that_contests_a_force_says_what_to_do)
{
	struct puppets *p = puppets_new(B, SET_ABCD, SET_ABCD);

	memcpy(p->setup.members[C].name, "gamma", sizeof "gamma");
	p->disk.succession = succession_second();
	puppets_silence(p, SET_C, true);
	puppets_enter(p, SET_ALL, succession_forced(A, false), SET_AB);
	puppets_boot(p, true);
	puppets_beat(p, 2 * A_PROMISE);
	cJSON *generation =
	    expect_sentence(&p->member, p->now,
	                    "the voters set by `failoverd force-quorum` do not count yet: "
	                    "waiting for gamma; if the wait "
	                    "does not end, see `failoverd help force-quorum`");
	ck_assert(cJSON_IsTrue(cJSON_GetObjectItem(generation, "contested")));
	cJSON_Delete(generation);
	free(p);
}
END_TEST

START_TEST(a_change_that_waits_for_reachable_members_does_not_suggest_a_force)
{
	struct puppets *p = puppets_new(A, SET_ABC, SET_ABCD);

	memcpy(p->setup.members[B].name, "beta", sizeof "beta");
	memcpy(p->setup.members[C].name, "gamma", sizeof "gamma");
	p->disk.succession = succession_second();
	p->disk.succession.is_unsettled = true;
	puppets_enter(p, SET_ALL, p->disk.succession, SET_ABC);
	/* A has yet to take over this promise, which draws the moment out. */
	p->of[B].role = p->of[C].role =
	    (struct role_report){p->of[B].role.role, .holder = B + 1, .granted = 3,
	                         .by = {1, 1},       .endless = true, .top = 3};
	puppets_boot(p, true);
	puppets_beat(p, 2 * A_PROMISE);
	cJSON_Delete(expect_sentence(
	    &p->member, p->now,
	    "the last change of the voters is not finished: waiting for beta, gamma"));
	free(p);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    voters_that_have_all_lost_their_state_are_told_to_force,
	    a_voter_that_contests_a_force_says_what_to_do,
	    a_change_that_waits_for_reachable_members_does_not_suggest_a_force,
	};
	const struct suite suite = {.name = "status of voters"};
	return suite_run(&suite, tests);
}
