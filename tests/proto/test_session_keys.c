/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Two members and what somebody with their configuration can do to them.
 */
#include "proto/wire/session_keys.h"

#include <check.h>
#include <string.h>

#include "proto/wire/wire.h"
#include "tests/proto/sealed.h"
#include "tests/suite.h"

static const struct instant NOW = {INT64_C(1000000000000)};

static struct session_keys with(uint8_t own, uint8_t other)
{
	struct session_keys session;
	struct keys self = sealed_keys(own), its = sealed_keys(other);
	session_begin(&session, "test", &self.secret, &its.public, 1, span_ms(200));
	return session;
}

static bool is_same(const struct symmetric_key *a, const struct symmetric_key *b)
{
	return memcmp(a->bytes, b->bytes, sizeof a->bytes) == 0;
}

START_TEST(the_two_of_a_pair_have_the_same_keys_and_nobody_else_has)
{
	struct session_keys alpha = with(0, 1), beta = with(1, 0), other = with(2, 1);
	ck_assert(is_same(&alpha.to[0], &beta.from[0]));
	ck_assert(is_same(&alpha.from[0], &beta.to[0]));
	ck_assert(!is_same(&alpha.to[0], &alpha.from[0]));
	ck_assert(!is_same(&alpha.to[0], &other.to[0]));
	ck_assert(!is_same(&alpha.to[0], &alpha.open));
}
END_TEST

START_TEST(a_digest_is_the_same_for_the_two_of_a_pair_and_for_nobody_else)
{
	struct session_keys alpha = with(0, 1), beta = with(1, 0), other = with(2, 1);
	const uint8_t bytes[] = {1, 2, 3};
	uint64_t one, two, three;
	ck_assert(!session_digest(&alpha, bytes, sizeof bytes, NOW, &one)); /* not heard */
	session_heard(&alpha, 0, true, NOW);
	session_heard(&beta, 0, true, NOW);
	session_heard(&other, 0, true, NOW);
	ck_assert(session_digest(&alpha, bytes, sizeof bytes, NOW, &one));
	ck_assert(session_digest(&beta, bytes, sizeof bytes, NOW, &two));
	ck_assert(session_digest(&other, bytes, sizeof bytes, NOW, &three));
	ck_assert_uint_eq(one, two);
	ck_assert_uint_ne(one, three);
	ck_assert(session_digest(&beta, bytes, sizeof bytes - 1, NOW, &two));
	ck_assert_uint_ne(one, two);
}
END_TEST

START_TEST(an_unheard_member_gets_an_open_tag_with_the_second_page)
{
	struct session_keys session = with(0, 1);
	ck_assert(is_same(session_tag(&session, NOW), &session.to[0]));
	ck_assert(is_same(session_tag(&session, NOW), &session.open));
	session_heard(&session, 0, true, NOW);
	ck_assert(is_same(session_tag(&session, NOW), &session.to[0]));
}
END_TEST

START_TEST(while_a_key_is_replaced_the_other_is_reached_with_either)
{
	struct session_keys session;
	struct keys self = sealed_keys(0);
	const struct public_key its[] = {sealed_keys(1).public, sealed_keys(9).public};
	bool tried = false;
	session_begin(&session, "test", &self.secret, its, 2, span_ms(200));
	for (int i = 0; i < 3; i++)
		tried = tried || is_same(session_tag(&session, NOW), &session.to[1]);
	ck_assert(tried);
	session_heard(&session, 1, true, NOW);
	ck_assert(is_same(session_tag(&session, NOW), &session.to[1]));
}
END_TEST

START_TEST(who_was_heard_with_a_tag_of_the_pair_does_not_use_an_open_one_for_a_while)
{
	struct session_keys session = with(0, 1);
	ck_assert(session_accepts_open(&session, NOW));
	session_heard(&session, 0, false, NOW);
	ck_assert(session_accepts_open(&session, NOW));
	session_heard(&session, 0, true, NOW);
	ck_assert(!session_accepts_open(&session, NOW));
	ck_assert(!session_accepts_open(&session, instant_plus(NOW, span_ms(9999))));
	ck_assert(session_accepts_open(&session, instant_plus(NOW, span_ms(10000))));
}
END_TEST

/* Else half of its pages would come with a tag that the other refuses. */
START_TEST(who_speaks_rarely_is_remembered_for_longer)
{
	struct session_keys session;
	struct keys self = sealed_keys(0), its = sealed_keys(1);
	session_begin(&session, "test", &self.secret, &its.public, 1, span_ms(120000));
	session_heard(&session, 0, true, NOW);
	for (int i = 0; i < 3; i++)
		ck_assert(is_same(session_tag(&session, instant_plus(NOW, span_ms(240000))),
		                  &session.to[0]));
	ck_assert(!session_accepts_open(&session, instant_plus(NOW, span_ms(240000))));
}
END_TEST

static unsigned checks(struct session_keys *session, bool is_paired, struct instant now)
{
	unsigned count = 0;
	while (session_may_check(session, is_paired, now))
		count++;
	return count;
}

START_TEST(signatures_of_one_member_are_checked_at_a_limited_rate)
{
	struct session_keys session = with(0, 1);
	ck_assert_uint_eq(checks(&session, false, NOW), 200);
	ck_assert_uint_eq(checks(&session, true, NOW), 500);
	ck_assert_uint_eq(checks(&session, false, instant_plus(NOW, span_ms(100))), 20);
	ck_assert_uint_eq(checks(&session, true, instant_plus(NOW, span_ms(100))), 200);
}
END_TEST

START_TEST(a_member_that_falls_silent_is_tried_with_the_pair_tag_first)
{
	struct session_keys session = with(0, 1);
	const struct instant later = instant_plus(NOW, session.lately);
	(void)session_tag(&session, NOW);
	session_heard(&session, 0, true, NOW);
	ck_assert(is_same(session_tag(&session, later), &session.to[0]));
	ck_assert(is_same(session_tag(&session, later), &session.open));
}
END_TEST

START_TEST(a_digest_is_made_with_the_key_that_the_other_was_heard_with)
{
	struct session_keys session, other = with(9, 0);
	const struct keys self = sealed_keys(0);
	const struct public_key its[] = {sealed_keys(1).public, sealed_keys(9).public};
	const uint8_t byte = 1;
	uint64_t digest = 0;
	session_begin(&session, "test", &self.secret, its, 2, span_ms(200));
	session_heard(&session, 1, true, NOW);
	ck_assert(session_digest(&session, &byte, 1, NOW, &digest));
	ck_assert_uint_eq(digest, auth_common_digest(&other.to[0], &other.from[0], &byte, 1));
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_two_of_a_pair_have_the_same_keys_and_nobody_else_has,
	    a_digest_is_the_same_for_the_two_of_a_pair_and_for_nobody_else,
	    an_unheard_member_gets_an_open_tag_with_the_second_page,
	    while_a_key_is_replaced_the_other_is_reached_with_either,
	    who_was_heard_with_a_tag_of_the_pair_does_not_use_an_open_one_for_a_while,
	    who_speaks_rarely_is_remembered_for_longer,
	    signatures_of_one_member_are_checked_at_a_limited_rate,
	    a_member_that_falls_silent_is_tried_with_the_pair_tag_first,
	    a_digest_is_made_with_the_key_that_the_other_was_heard_with,
	};
	return suite_run(&(struct suite){.name = "session_keys"}, tests);
}
