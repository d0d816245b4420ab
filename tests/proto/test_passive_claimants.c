/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which generations the votes of a passive witness name, and whom that shuts out.
 */
#include <check.h>
#include <stdlib.h>

#include "proto/state/peers.h"
#include "proto/voters/handover.h"
#include "proto/witness/claimants.h"
#include "tests/proto/witnessed.h"
#include "tests/suite.h"

/* What 0.10.0 writes before any force, and expects to read. */
enum { FIRST = 1, OWN = 3 };

static uint64_t naming(uint32_t generation)
{
	return FIRST + 2 * (uint64_t)generation;
}

/* A is in generation OWN, hears these members, and has read votes that name `named`. */
static struct solo *reading(uint64_t named, const char *heard)
{
	struct solo *s = witnessed_new();
	struct witness_votes votes = witnessed_votes(s, NO_MEMBER, 0);
	s->m.membership.stored.id.number = OWN;
	solo_hear(s, heard);
	for (unsigned p = 0; p < SOLO_MEMBERS; p++)
		s->m.peers[p].minor = 1;
	votes.voters = named;
	witnessed_answer(s, &votes);
	return s;
}

START_TEST(the_votes_count_from_the_generation_that_they_name)
{
	const struct {
		uint64_t named;
		bool counts, are_later;
	} rows[] = {
	    {0, true, false},
	    {FIRST, true, false},
	    {naming(OWN), true, false},
	    {naming(OWN + 1), false, true},
	    {UINT64_C(1) << 32 | FIRST, false, false},
	    {UINT32_C(1) << 30 | FIRST, false, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		struct solo *s = reading(rows[i].named, "");
		ck_assert_msg(peer_counts(&s->m, WITNESS, s->now) == rows[i].counts, "row %u", i);
		ck_assert_msg(claimants_are_later(&s->m) == rows[i].are_later, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(the_generation_is_raised_only_while_every_member_is_in_it)
{
	struct solo *s = reading(naming(1), "BDE");
	ck_assert_uint_eq(claimants_wanted(&s->m), naming(OWN));
	ck_assert(claimants_are_outdated(&s->m));
	s->m.peers[D].voters++;
	ck_assert_uint_eq(claimants_wanted(&s->m), naming(1));
	free(s);
	s = reading(naming(1), "BE");
	ck_assert(!claimants_are_outdated(&s->m));
	free(s);
}
END_TEST

START_TEST(a_member_of_an_earlier_version_keeps_the_witness)
{
	struct solo *s = reading(naming(OWN), "E");
	s->m.peers[E].minor = 0;
	ck_assert_uint_eq(claimants_wanted(&s->m), FIRST);
	ck_assert(claimants_are_outdated(&s->m));
	free(s);
}
END_TEST

START_TEST(a_member_has_not_learned_from_a_witness_that_names_an_earlier_generation)
{
	for (uint32_t named = OWN - 1; named <= OWN; named++) {
		struct solo *s = reading(naming(named), "BDE");
		ck_assert(set_has(handover_awaited(&s->m, s->now), WITNESS) == (named < OWN));
		free(s);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_votes_count_from_the_generation_that_they_name,
	    the_generation_is_raised_only_while_every_member_is_in_it,
	    a_member_of_an_earlier_version_keeps_the_witness,
	    a_member_has_not_learned_from_a_witness_that_names_an_earlier_generation,
	};
	return suite_run(&(struct suite){.name = "passive claimants"}, tests);
}
