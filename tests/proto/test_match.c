/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which node is held to differ, from the digests that nodes make for each other.
 */
#include "proto/wire/match.h"

#include <check.h>

#include "tests/suite.h"

enum { NODES = 4 };

/* What each node has: equal letters are equal contents; '-' is nothing, '?' cannot be read, and a
 * node with ' ' is silent. A digest for another is made of the pair and the letter. */
struct scene {
	struct match_report reports[NODES];
	struct match_node nodes[NODES];
};

static void make(struct scene *scene, const char letters[NODES], unsigned fit)
{
	*scene = (struct scene){0};
	for (uint8_t i = 0; i < NODES; i++) {
		struct match_report *report = &scene->reports[i];
		report->state = letters[i] == '-'   ? MATCH_MISSING
		                : letters[i] == '?' ? MATCH_UNREADABLE
		                                    : MATCH_READ;
		for (uint8_t o = 0; o < NODES && report->state == MATCH_READ; o++)
			if (o != i)
				report->digests[report->digest_count++] = (struct match_digest){
				    o + 1u, ((i + 1u) * (o + 1u) << 8) + (uint8_t)letters[i]};
		scene->nodes[i] = (struct match_node){
		    .id = i + 1u,
		    .report = letters[i] == ' ' ? NULL : report,
		    .is_fit = (fit >> i & 1) != 0,
		};
	}
}

static const struct row {
	const char *letters;
	uint8_t owner; /* NODES: nobody */
	unsigned fit;
	bool differ;
	struct match_verdict verdict;
	unsigned yields; /* nodes that leave the role to others */
} rows[] = {
    {"aaaa", 0, 15, false, {.good = 15}, 0},
    /* The owner is right, also alone. */
    {"abbb", 0, 15, false, {.good = 1, .odd = 14}, 14},
    /* Nobody owns it: the majority; of two halves, that of the best node. */
    {"abbb", NODES, 15, false, {.good = 14, .odd = 1}, 1},
    {"abba", NODES, 15, false, {.good = 9, .odd = 6}, 6},
    {"abcd", NODES, 15, false, {.good = 1, .odd = 14}, 14},
    {"abcb", NODES, 15, false, {.good = 10, .odd = 5}, 5},
    {"---a", NODES, 15, false, {.good = 8, .missing = 7}, 7},
    /* Each has to differ from each, not only from the owner. */
    {"abbc", 0, 15, true, {.good = 11, .odd = 4}, 4},
    {"abcc", 3, 15, true, {.good = 11, .odd = 4}, 4},
    /* If no good node could run it, all others may. */
    {"abbb", NODES, 1, false, {.good = 14, .odd = 1}, 0},
    {"abcd", NODES, 0, false, {.good = 1, .odd = 14}, 0},
    {"abbb", 0, 14, false, {.good = 1, .odd = 14}, 0},
    /* Not all have it, or say so. */
    {"a-?a", 0, 15, false, {.good = 9, .missing = 2, .unreadable = 4}, 6},
    {"-aab", 0, 15, false, {.good = 6, .missing = 1, .odd = 8}, 9},
    {"a b ", 0, 15, false, {.good = 1, .odd = 4}, 4},
    {"----", 0, 15, false, {.missing = 15}, 0},
    /* Each should have another. */
    {"abcd", 0, 15, true, {.good = 15}, 0},
    {"abca", 0, 15, true, {.good = 7, .odd = 8}, 8},
};

START_TEST(the_same_reports_lead_to_this)
{
	const struct row *row = &rows[_i];
	struct scene scene;
	make(&scene, row->letters, row->fit);
	const struct match_verdict verdict =
	    match_judge(scene.nodes, NODES, row->owner, row->differ);
	ck_assert_uint_eq(verdict.good, row->verdict.good);
	ck_assert_uint_eq(verdict.odd, row->verdict.odd);
	ck_assert_uint_eq(verdict.missing, row->verdict.missing);
	ck_assert_uint_eq(verdict.unreadable, row->verdict.unreadable);
	for (uint8_t i = 0; i < NODES; i++)
		ck_assert_uint_eq(match_yields(&verdict, scene.nodes, NODES, i),
		                  row->yields >> i & 1);
}
END_TEST

START_TEST(what_two_nodes_did_not_say_for_each_other_is_no_difference)
{
	struct scene scene;
	make(&scene, "ab  ", 3);
	scene.reports[1].digest_count = 0;
	ck_assert_uint_eq(match_judge(scene.nodes, NODES, 0, false).odd, 0);
	ck_assert_uint_eq(match_judge(scene.nodes, NODES, 1, false).odd, 0);
}
END_TEST

START_TEST(only_a_digest_for_a_node_of_the_reference_makes_a_node_odd)
{
	struct scene scene;
	make(&scene, "aba ", 7);
	scene.reports[1].digests[0].member = 0;
	ck_assert_uint_eq(match_judge(scene.nodes, NODES, 0, false).odd, 0);
	make(&scene, "aaa ", 7);
	scene.reports[2].digests[0].member = 0;
	ck_assert_uint_eq(match_judge(scene.nodes, NODES, 0, true).odd, 2);
}
END_TEST

START_TEST(clocks_are_measured_from_the_one_in_the_middle)
{
	int64_t three[MEMBERS_MAX] = {0, 90000, -10}, two[MEMBERS_MAX] = {0, 90000};
	match_clocks(three, 3);
	ck_assert_int_eq(three[0], 0);
	ck_assert_int_eq(three[1], 90000);
	ck_assert_int_eq(three[2], -10);
	match_clocks(two, 2);
	ck_assert_int_eq(two[0], 0);
	ck_assert_int_eq(two[1], 90000);
	int64_t own[MEMBERS_MAX] = {0, -90000, -90001};
	match_clocks(own, 3);
	ck_assert_int_eq(own[0], 90000);
}
END_TEST

START_TEST(a_node_need_not_differ_from_itself)
{
	struct scene scene;
	struct match_report *own = &scene.reports[0];
	make(&scene, "abcd", 15);
	own->digests[own->digest_count++] = (struct match_digest){scene.nodes[0].id, 1};
	ck_assert_uint_eq(match_judge(scene.nodes, NODES, 0, true).odd, 0);
}
END_TEST

START_TEST(the_middle_clock_is_found_wherever_it_stands)
{
	static const int64_t orders[][3] = {{5, 7, 20}, {5, 20, 7}, {7, 5, 20}, {7, 20, 5},
	                                    {20, 5, 7}, {20, 7, 5}, {7, 7, 20}, {7, 5, 7}};
	for (size_t row = 0; row < sizeof orders / sizeof *orders; row++) {
		const int64_t *clocks = orders[row];
		int64_t offsets[MEMBERS_MAX] = {clocks[0], clocks[1], clocks[2]};
		match_clocks(offsets, 3);
		for (size_t i = 0; i < 3; i++)
			ck_assert_int_eq(offsets[i], clocks[i] - 7);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    what_two_nodes_did_not_say_for_each_other_is_no_difference,
	    only_a_digest_for_a_node_of_the_reference_makes_a_node_odd,
	    clocks_are_measured_from_the_one_in_the_middle,
	    a_node_need_not_differ_from_itself,
	    the_middle_clock_is_found_wherever_it_stands,
	};
	const struct suite suite = {
	    .name = "match",
	    .loops = {{the_same_reports_lead_to_this, sizeof rows / sizeof *rows}},
	};
	return suite_run(&suite, tests);
}
