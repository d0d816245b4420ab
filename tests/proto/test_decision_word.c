/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/explain/decision.c: every decision and every reason has a word of its own.
 */
#include "proto/explain/decision.h"

#include "proto/state/effect.h"

#include <check.h>
#include <string.h>

#include "tests/suite.h"

static const char *word_of_decision(int i)
{
	return decision_word((enum decision_kind)i);
}

static const char *word_of_release(int i)
{
	return release_word((enum release_reason)i);
}

static const char *word_of_refusal(int i)
{
	return refused_vote_word((enum refusal_reason)i);
}

static const char *word_of_obstacle(int i)
{
	return obstacle_word((enum obstacle)i);
}

static const struct {
	int count;
	const char *(*word)(int i);
} lists[] = {
    {DECISIONS, word_of_decision},
    {RELEASE_REASONS, word_of_release},
    {REFUSAL_REASONS, word_of_refusal},
    {OBSTACLES, word_of_obstacle},
};

START_TEST(each_has_a_word_of_its_own)
{
	for (int i = 0; i < lists[_i].count; i++) {
		const char *word = lists[_i].word(i);
		ck_assert_msg(word != NULL, "%d has none", i);
		ck_assert_uint_eq(strspn(word, "abcdefghijklmnopqrstuvwxyz-"), strlen(word));
		for (int j = 0; j < i; j++)
			ck_assert_msg(strcmp(word, lists[_i].word(j)) != 0, "%s twice", word);
	}
}
END_TEST

int main(void)
{
	const struct suite suite = {
	    .name = "decision_word",
	    .loops = {{each_has_a_word_of_its_own, sizeof lists / sizeof *lists}},
	};
	return suite_run(&suite, NULL);
}
