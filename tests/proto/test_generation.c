/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Generations as values and on the wire, and what they cost a cluster that has none.
 */
#include <check.h>
#include <string.h>

#include "proto/wire/wire.h"
#include "tests/proto/cluster.h"
#include "tests/proto/pages.h"
#include "tests/suite.h"

static struct heartbeat largest(void)
{
	struct heartbeat page = page_fenced();
	struct generation_report *report = &page.generation;
	page.fenced_count = 0;
	page.has_generation = true;
	for (uint8_t i = 0; i < page.echo_count; i++)
		page.echoes[i].path_count = 0;
	report->voters.state_ids[3] = 77;
	for (; report->voters.count < MEMBERS_MAX; report->voters.count++)
		report->voters.ids[report->voters.count] = 10u + report->voters.count;
	report->succession = (struct succession){
	    CLUSTER_ID_LEGACY,     {1, 2, 3}, {10, true, {4, 5, 6}, "", 14}, true, true, 8, 7,
	    {CHANGE_REMOVE, 11, 0}};
	memset(report->succession.forcing.reason, 'x', FORCE_REASON_BYTES - 1);
	report->stance = (struct stance){9, {CHANGE_REMOVE, 12, 0}, 13, {CHANGE_REMOVE, 13, 0}};
	page.voters = generation_digest(&report->succession, &report->voters);
	return page;
}

static enum code transmit(const struct heartbeat *page, struct heartbeat *heard)
{
	uint8_t body[WIRE_BODY_BYTES];
	size_t length = 0;
	struct error error;
	ck_assert_int_eq(wire_encode(page, body, &length, &error), CODE_OK);
	return wire_decode(body, length, heard, &error);
}

START_TEST(the_largest_section_fits_beside_all_echoes_and_arrives)
{
	struct heartbeat page = largest(), heard;
	const size_t bytes = wire_bytes(&page);
	ck_assert_int_eq(transmit(&page, &heard), CODE_OK);
	ck_assert(page_equal(&page, &heard));
	page.generation.voters.count = 0;
	ck_assert_uint_eq(bytes - wire_bytes(&page), WIRE_SECTION_BYTES + WIRE_GENERATION_BYTES);
}
END_TEST

START_TEST(a_section_that_no_member_can_say_is_refused)
{
	enum { FLAWS = 8 };
	for (int flaw = 0; flaw < FLAWS; flaw++) {
		struct heartbeat page = largest(), heard;
		struct generation_report *report = &page.generation;
		report->voters.ids[0] = flaw == 0 ? 11 : flaw == 1 ? 0 : 10;
		report->succession.accepted += flaw == 2 ? 2 : 0;
		report->succession.change.member += flaw == 3 ? 100 : 0;
		report->succession.forcing.maker *= flaw != 4;
		report->stance.desired.kind = flaw == 5 ? CHANGE_ADD : CHANGE_REMOVE;
		report->stance.proposal.kind =
		    flaw == 6 ? (enum change_kind)CHANGE_KINDS : CHANGE_REMOVE;
		page.voters = generation_digest(&report->succession, &report->voters) + (flaw == 7);
		ck_assert_msg(transmit(&page, &heard) == CODE_INVALID, "flaw %d", flaw);
	}
}
END_TEST

START_TEST(a_change_adds_or_removes_one_voter_and_leaves_one)
{
	const struct voters two = {2, {3, 7}, {0}};
	struct voters voters = two;
	ck_assert(!change_apply((struct change){CHANGE_ADD, 3, 0}, &voters));
	ck_assert(!change_apply((struct change){CHANGE_REMOVE, 5, 0}, &voters));
	ck_assert(change_apply((struct change){CHANGE_ADD, 5, 0}, &voters) && voters.ids[1] == 5);
	ck_assert(change_equal(change_between(&two, &voters), (struct change){CHANGE_ADD, 5, 0}));
	ck_assert(change_apply((struct change){CHANGE_REMOVE, 3, 0}, &voters));
	ck_assert_uint_eq(change_between(&two, &voters).kind, CHANGE_NONE);
	ck_assert(change_apply((struct change){CHANGE_REMOVE, 7, 0}, &voters));
	ck_assert(!change_apply((struct change){CHANGE_REMOVE, 5, 0}, &voters));
}
END_TEST

static void expect_no_section(struct cluster *c, struct heartbeat *page)
{
	c->lied++;
	ck_assert(!page->has_generation && page->generation.voters.count == 0);
}

/* That holds in a takeover and a return, once the cluster is founded. */
START_TEST(a_cluster_whose_voters_never_change_sends_not_a_byte_more)
{
	struct cluster *c = cluster_settled(false);
	struct durable disk;
	c->lie = expect_no_section;
	c->liar = 1;
	cluster_run(c, span_ms(10000));
	(void)member_durable(&c->members[0], &disk);
	cluster_kill(c, 0);
	cluster_run(c, span_ms(10000));
	cluster_boot(c, 0, &disk, NULL);
	cluster_run(c, span_ms(10000));
	ck_assert(cluster_owner(c) == 1 && !c->members[0].relearning);
	(void)member_durable(&c->members[1], &disk);
	ck_assert(succession_is_blank(&disk.succession));
	ck_assert_uint_gt(c->lied, 0);
	cluster_free(c);
}
END_TEST

START_TEST(a_force_is_told_by_both_its_time_and_its_tag)
{
	const struct generation_id first = {0}, later = {1, 0, 0}, tagged = {0, 1, 0};
	ck_assert(!generation_is_first(later) && !generation_same_force(first, later));
	ck_assert(!generation_is_first(tagged) && !generation_same_force(first, tagged));
	ck_assert(generation_same_force(later, (struct generation_id){1, 0, 9}));
}
END_TEST

START_TEST(the_digest_depends_on_the_state_of_every_voter)
{
	const struct succession second = {.id.number = 1};
	const struct voters voters = {3, {3, 5, 7}, {0}};
	for (uint8_t i = 0; i < voters.count; i++) {
		struct voters other = voters;
		other.state_ids[i] = 9;
		ck_assert_uint_ne(generation_digest(&second, &other),
		                  generation_digest(&second, &voters));
	}
	END_TEST
}

START_TEST(a_promise_alone_has_to_be_stored)
{
	ck_assert(succession_is_blank(&(struct succession){0}));
	ck_assert(!succession_is_blank(&(struct succession){.promised = 16}));
}
END_TEST

START_TEST(sound_voters_are_one_to_sixteen_in_order_and_with_known_states)
{
	const struct succession second = {.id.number = 1};
	struct voters full = largest().generation.voters;
	ck_assert(succession_is_sound(&second, &full));
	full.count++;
	ck_assert(!succession_is_sound(&second, &full));
	ck_assert(!succession_is_sound(&second, &(struct voters){0}));
	ck_assert(!succession_is_sound(&second, &(struct voters){2, {7, 3}, {0}}));
	ck_assert(!succession_is_sound(&second, &(struct voters){1, {3}, {STATE_ID_UNKNOWN}}));
}
END_TEST

START_TEST(a_succession_that_contradicts_itself_is_not_sound)
{
	const struct voters voters = {1, {3}, {0}};
	const struct succession rows[] = {
	    {.is_unsettled = true},  {.id.force = 1, .forcing.maker = 3, .is_contested = true},
	    {.forcing.recovery = 1}, {.id.tag = 1},
	    {.forcing.maker = 3},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++)
		ck_assert_msg(!succession_is_sound(&rows[i], &voters), "row %u", i);
}
END_TEST

START_TEST(a_reason_without_an_end_is_not_sound)
{
	struct generation_report report = largest().generation;
	ck_assert(succession_is_sound(&report.succession, &report.voters));
	report.succession.forcing.reason[FORCE_REASON_BYTES - 1] = 'x';
	ck_assert(!succession_is_sound(&report.succession, &report.voters));
}
END_TEST

START_TEST(changes_differ_by_kind_member_or_state)
{
	const struct change add = {CHANGE_ADD, 3, 0};
	ck_assert(!change_equal(add, (struct change){CHANGE_REMOVE, 3, 0}));
	ck_assert(!change_equal(add, (struct change){CHANGE_ADD, 4, 0}));
	ck_assert(!change_equal(add, (struct change){CHANGE_ADD, 3, 9}));
}
END_TEST

START_TEST(an_addition_needs_a_member_its_state_and_room)
{
	struct voters voters = largest().generation.voters;
	ck_assert(!change_apply((struct change){CHANGE_ADD, 5, 9}, &voters));
	ck_assert(change_apply((struct change){CHANGE_REMOVE, 10, 9}, &voters));
	ck_assert(!change_apply((struct change){CHANGE_ADD, 0, 9}, &voters));
	ck_assert(!change_apply((struct change){CHANGE_ADD, 5, STATE_ID_UNKNOWN}, &voters));
	ck_assert(change_apply((struct change){CHANGE_ADD, 5, 9}, &voters));
}
END_TEST

START_TEST(no_single_change_gives_a_voter_another_state_or_moves_two)
{
	const struct voters one = {1, {3}, {0}}, two = {2, {3, 5}, {0}};
	const struct voters three = {3, {3, 5, 7}, {0}}, renewed = {2, {3, 5}, {9, 0}};
	ck_assert(change_equal(change_between(&two, &one), (struct change){CHANGE_REMOVE, 5, 0}));
	ck_assert_uint_eq(change_between(&one, &renewed).kind, CHANGE_NONE);
	ck_assert_uint_eq(change_between(&one, &three).kind, CHANGE_NONE);
	ck_assert_uint_eq(change_between(&three, &one).kind, CHANGE_NONE);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_largest_section_fits_beside_all_echoes_and_arrives,
	    a_section_that_no_member_can_say_is_refused,
	    a_change_adds_or_removes_one_voter_and_leaves_one,
	    a_cluster_whose_voters_never_change_sends_not_a_byte_more,
	    a_force_is_told_by_both_its_time_and_its_tag,
	    the_digest_depends_on_the_state_of_every_voter,
	    a_promise_alone_has_to_be_stored,
	    sound_voters_are_one_to_sixteen_in_order_and_with_known_states,
	    a_succession_that_contradicts_itself_is_not_sound,
	    a_reason_without_an_end_is_not_sound,
	    changes_differ_by_kind_member_or_state,
	    an_addition_needs_a_member_its_state_and_room,
	    no_single_change_gives_a_voter_another_state_or_moves_two,
	};
	return suite_run(&(struct suite){.name = "generation"}, tests);
}
