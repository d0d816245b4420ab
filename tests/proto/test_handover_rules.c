/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/voters/handover.c on a prepared member: from whom it has learned, and when that is enough.
 */
#include <check.h>
#include <stdlib.h>

#include "proto/voters/handover.h"
#include "tests/proto/solo.h"
#include "tests/suite.h"

static const struct succession second = {.id.number = 1, .is_unsettled = true};
static const struct succession forced = {
    .id = {1, 5, 0}, .forcing.maker = MEMBER_ID + B, .is_unsettled = true};

/* A whole heartbeat of each of `heard` has arrived. */
static struct solo *in_generation(struct succession succession, const char *voters,
                                  const char *heard)
{
	struct solo *s = solo_new();
	solo_set_voters(s, voters);
	s->disk = (struct durable){.voters = s->m.voters, .succession = succession};
	solo_boot(s, &s->disk, NULL);
	solo_hear(s, heard);
	for (; *heard != '\0'; heard++)
		s->m.peers[*heard - 'A'].is_learned = true;
	return s;
}

static bool awaits(const struct solo *s, uint8_t member)
{
	return set_has(handover_awaited(&s->m, s->now), member);
}

static bool begins_to_wait(struct solo *s)
{
	handover_update(solo_step(s));
	return s->m.membership.is_informed;
}

static void hear_endless_vote_of_b(struct solo *s, uint8_t role, uint64_t holder)
{
	solo_hear_role(s, B, role, (struct role_report){.holder = holder, .endless = true});
}

START_TEST(a_promise_without_an_end_is_shared_only_by_the_same_promise)
{
	for (uint8_t r = 0; r < SOLO_ROLES; r++) {
		struct solo *s = in_generation(second, "ABC", "B");
		hear_endless_vote_of_b(s, r, MEMBER_ID + C);
		s->m.roles[r].voter = (struct voter){.holder = MEMBER_ID + C};
		ck_assert(awaits(s, B));
		s->m.roles[r].voter.endless = true;
		ck_assert(!awaits(s, B));
		s->m.roles[r].voter.holder = MEMBER_ID + B;
		ck_assert(awaits(s, B));
		free(s);
	}
	END_TEST
}

START_TEST(it_need_not_be_shared_if_the_force_says_that_its_holder_is_off)
{
	enum { NONE, NOT_SAID, CHANGED_SINCE, HOLDER_NAMED, FLAWS };
	for (int flaw = NONE; flaw < FLAWS; flaw++) {
		struct succession own = forced;
		own.forcing.others_are_off = flaw != NOT_SAID;
		own.id.number = flaw == CHANGED_SINCE;
		struct solo *s = in_generation(own, flaw == HOLDER_NAMED ? "ABC" : "AB", "B");
		hear_endless_vote_of_b(s, 0, MEMBER_ID + C);
		ck_assert_msg(awaits(s, B) == (flaw != NONE), "flaw %d", flaw);
		free(s);
	}
	END_TEST
}

START_TEST(it_need_not_be_shared_if_its_holder_owns_the_role_in_the_forced_generation)
{
	enum { NONE, STRANGER, ELSEWHERE, SAID_BEFORE_IT_ENTERED, FLAWS };
	const struct role_report owns = {.claim = CLAIM_HOLDING};
	for (int flaw = NONE; flaw < FLAWS; flaw++) {
		struct solo *s = in_generation(forced, "ABC", "BC");
		hear_endless_vote_of_b(s, 0, flaw == STRANGER ? 99 : MEMBER_ID + C);
		solo_hear_role(s, C, 0, owns)->stamp = (struct stamp){1, 5};
		s->m.membership.peers[C].since =
		    (struct stamp){1, flaw == SAID_BEFORE_IT_ENTERED ? 6 : 5};
		s->m.peers[C].voters += flaw == ELSEWHERE;
		ck_assert_msg(awaits(s, B) == (flaw != NONE), "flaw %d", flaw);
		free(s);
	}
	END_TEST
}

START_TEST(of_the_members_without_a_vote_only_a_passive_witness_is_not_awaited)
{
	struct solo *s = in_generation(second, "ABC", "BC");
	solo_hear_passive(s);
	ck_assert_uint_eq(handover_awaited(&s->m, s->now), member_bit(D));
	free(s);
}
END_TEST

START_TEST(a_passive_witness_that_is_read_in_another_generation_has_nothing_to_tell)
{
	enum { NONE, SILENT, NOT_READ, SAME_GENERATION, FLAWS };
	const struct role_report vote = {.holder = MEMBER_ID + B, .endless = true};
	for (int flaw = NONE; flaw < FLAWS; flaw++) {
		struct solo *s = in_generation(second, "ABE", "");
		solo_hear_passive(s);
		solo_hear_role(s, E, 0, vote);
		s->m.passive.is_silent = flaw == SILENT;
		s->m.peers[E].is_learned = flaw != NOT_READ;
		s->m.peers[E].voters += flaw != SAME_GENERATION;
		ck_assert_msg(awaits(s, E) == (flaw != NONE), "flaw %d", flaw);
		free(s);
	}
	END_TEST
}

START_TEST(any_voter_of_the_generation_contests_it_by_its_word_or_by_a_lost_state)
{
	for (unsigned p = B; p <= E; p++) {
		struct solo *s = in_generation(forced, "ABDE", "BCDE");
		s->m.membership.peers[p].is_contested = true;
		ck_assert(handover_is_contested(&s->m) == (p != C));
		s->m.membership.peers[p].is_contested = false;
		s->m.peers[p].relearning = true;
		ck_assert(handover_is_contested(&s->m) == (p != C));
		s->m.peers[p].voters++;
		ck_assert(!handover_is_contested(&s->m));
		free(s);
	}
	END_TEST
}

START_TEST(all_members_are_not_enough_while_the_file_lacks_a_forced_voter)
{
	struct solo *s = in_generation(forced, "ABE", "BCD");
	s->setup.member_count = E;
	ck_assert_uint_eq(handover_awaited(&s->m, s->now), 0);
	ck_assert(!begins_to_wait(s));
	free(s);
}
END_TEST

START_TEST(the_wait_begins_with_a_majority_of_members_and_known_epochs)
{
	enum { NONE, PASSIVE, EPOCHS_UNKNOWN, FLAWS };
	for (int flaw = NONE; flaw < FLAWS; flaw++) {
		struct solo *s = in_generation(second, "ABE", "E");
		if (flaw == PASSIVE)
			solo_hear_passive(s);
		s->m.epoch_jump = flaw == EPOCHS_UNKNOWN ? EPOCH_BLOCK : 0;
		ck_assert_msg(begins_to_wait(s) == (flaw == NONE), "flaw %d", flaw);
		free(s);
	}
	END_TEST
}

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_promise_without_an_end_is_shared_only_by_the_same_promise,
	    it_need_not_be_shared_if_the_force_says_that_its_holder_is_off,
	    it_need_not_be_shared_if_its_holder_owns_the_role_in_the_forced_generation,
	    of_the_members_without_a_vote_only_a_passive_witness_is_not_awaited,
	    a_passive_witness_that_is_read_in_another_generation_has_nothing_to_tell,
	    any_voter_of_the_generation_contests_it_by_its_word_or_by_a_lost_state,
	    all_members_are_not_enough_while_the_file_lacks_a_forced_voter,
	    the_wait_begins_with_a_majority_of_members_and_known_epochs,
	};
	return suite_run(&(struct suite){.name = "handover_rules"}, tests);
}
