/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which of two nodes gives way when they have split the votes and do not hear each other.
 */
#include "proto/policy/split_vote.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/solo.h"
#include "tests/suite.h"

enum { OWN_EPOCH = 5 };

/* The member has the lowest id. B is the rival, and has the votes of C and D. */
START_TEST(the_lower_epoch_gives_way_before_ids_decide)
{
	for (uint64_t epoch = OWN_EPOCH - 1; epoch <= OWN_EPOCH + 1; epoch++) {
		const struct role_report vote = {.holder = MEMBER_ID + B, .granted = epoch};
		struct solo *s = solo_new();
		s->m.roles[0].claim.state = CLAIM_SEEKING;
		s->m.roles[0].claim.epoch = OWN_EPOCH;
		solo_hear(s, "CDE");
		solo_hear_role(s, C, 0, vote);
		ck_assert(!split_vote_is_lost(solo_step(s), 0));
		solo_hear_role(s, D, 0, vote);
		ck_assert(split_vote_is_lost(solo_step(s), 0) == (epoch > OWN_EPOCH));
		free(s);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_lower_epoch_gives_way_before_ids_decide,
	};
	return suite_run(&(struct suite){.name = "split_vote"}, tests);
}
