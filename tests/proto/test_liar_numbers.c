/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A member whose key is in other hands lies about numbers that only grow: incarnations, epochs,
 * counters of records, promises. And the way back for members that have stored such a lie.
 */
#include <check.h>

#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };

/* Far beyond what any cluster uses, far below what a page can carry. */
static const uint64_t HIGH = UINT64_C(1) << 50;

/* Ten minutes of lease and ten of release, with the drift. */
enum { LONGEST_MS = 1225000 };

typedef void lie(struct cluster *c, struct heartbeat *page);

static void lie_for(struct cluster *c, lie *told, int64_t ms)
{
	c->lie = told;
	c->liar = THIRD;
	cluster_run(c, span_ms(ms));
	c->lie = NULL;
}

static uint64_t epoch_of_owner(const struct cluster *c)
{
	ck_assert_uint_ne(cluster_owner(c), NO_MEMBER);
	return c->members[cluster_owner(c)].roles[0].claim.epoch;
}

static void expect_takeover(struct cluster *c)
{
	const uint64_t before = epoch_of_owner(c);
	cluster_kill(c, ALPHA);
	cluster_run(c, span_ms(4000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	ck_assert_uint_gt(epoch_of_owner(c), before);
	ck_assert_uint_lt(epoch_of_owner(c), HIGH);
}

static bool has_vote(const struct cluster *c, uint8_t member)
{
	const struct member *m = &c->members[member];
	return !m->relearning && voters_contain(&m->voters, m->self_id);
}

static bool disbelieves(const struct cluster *c, uint8_t member, uint8_t peer)
{
	struct peer_view view;
	member_view_peer(&c->members[member], peer, c->now, &view);
	return view.disbelieved;
}

static void reboot_with_epoch(struct cluster *c, uint8_t member, uint64_t epoch)
{
	struct durable disk;
	member_durable(&c->members[member], &disk);
	disk.reserved_epoch = epoch;
	cluster_kill(c, member);
	cluster_boot(c, member, &disk, NULL);
}

static void reboot_without_state(struct cluster *c, uint8_t member)
{
	cluster_kill(c, member);
	cluster_boot(c, member, NULL, NULL);
}

/* --- incarnations */

static void use_the_last_life(struct cluster *c, struct heartbeat *page)
{
	(void)c;
	page->stamp.incarnation = INCARNATION_MAX;
}

static bool hears(const struct cluster *c, uint8_t member, uint8_t peer)
{
	struct peer_view view;
	member_view_peer(&c->members[member], peer, c->now, &view);
	return view.fresh;
}

START_TEST(a_member_whose_lives_a_thief_used_up_is_heard_after_reboots_of_the_others)
{
	struct cluster *c = cluster_settled(false);
	const uint64_t epoch = epoch_of_owner(c);
	lie_for(c, use_the_last_life, 1000);
	reboot_without_state(c, THIRD);
	cluster_run(c, span_ms(10000));
	ck_assert(!hears(c, ALPHA, THIRD) && !hears(c, BETA, THIRD));
	ck_assert_uint_eq(epoch_of_owner(c), epoch);
	for (uint8_t member = ALPHA; member <= BETA; member++) {
		struct durable disk;
		member_durable(&c->members[member], &disk);
		reboot_with_epoch(c, member, disk.reserved_epoch);
		cluster_run(c, span_ms(10000));
	}
	ck_assert(hears(c, ALPHA, THIRD) && hears(c, BETA, THIRD));
	ck_assert(!c->members[THIRD].relearning);
	ck_assert_uint_gt(epoch_of_owner(c), epoch);
	cluster_free(c);
}
END_TEST

static void remember_one_life_more(struct cluster *c, struct heartbeat *page)
{
	for (uint8_t i = 0; i < page->echo_count; i++)
		if (page->echoes[i].member == c->members[BETA].self_id)
			page->echoes[i].stamp.incarnation = c->members[BETA].incarnation + 1;
}

START_TEST(one_member_alone_cannot_make_another_abstain_again_and_again)
{
	struct cluster *c = cluster_settled(false);
	lie_for(c, remember_one_life_more, 500);
	cluster_run(c, span_ms(6000));
	lie_for(c, remember_one_life_more, 60000);
	ck_assert_uint_eq(c->members[BETA].incarnation, 3);
	ck_assert(!c->members[BETA].abstaining);
	ck_assert(cluster_decided(c, BETA, DECISION_INCARNATION_DISBELIEVED));
	ck_assert(disbelieves(c, BETA, THIRD));
	ck_assert(!disbelieves(c, BETA, ALPHA));
	cluster_run(c, span_ms(1000));
	expect_takeover(c);
	cluster_free(c);
}
END_TEST

static void hear_clone_of_beta(struct cluster *c, uint8_t member)
{
	const uint32_t incarnation = c->members[BETA].incarnation + 1;
	c->members[member].heard[BETA].newest.incarnation = incarnation;
	c->members[member].peers[BETA].heard.incarnation = incarnation;
}

START_TEST(a_member_that_is_needed_for_a_majority_is_believed_each_time)
{
	struct cluster *c = cluster_settled(false);
	cluster_kill(c, THIRD);
	for (unsigned i = 0; i < 4; i++) {
		hear_clone_of_beta(c, ALPHA);
		cluster_run(c, span_ms(3000));
	}
	ck_assert_uint_eq(c->members[BETA].incarnation, 9);
	ck_assert(!disbelieves(c, BETA, ALPHA));
	cluster_free(c);
}
END_TEST

START_TEST(the_first_of_two_that_report_a_clone_is_not_called_a_liar)
{
	struct cluster *c = cluster_settled(false);
	for (unsigned i = 0; i < 4; i++) {
		hear_clone_of_beta(c, ALPHA);
		cluster_run(c, span_ms(400));
		if (i > 0)
			hear_clone_of_beta(c, THIRD);
		cluster_run(c, span_ms(6000));
	}
	ck_assert_uint_eq(c->members[BETA].incarnation, 9);
	ck_assert(!cluster_decided(c, BETA, DECISION_INCARNATION_DISBELIEVED));
	cluster_free(c);
}
END_TEST

/* --- epochs */

static void say_epoch(struct cluster *c, struct heartbeat *page)
{
	page->roles[0].top = c->lied;
}

static void make_forget_and_say_epoch(struct cluster *c, struct heartbeat *page)
{
	if (c->members[BETA].incarnation == 1)
		remember_one_life_more(c, page);
	say_epoch(c, page);
}

START_TEST(a_member_that_was_made_to_relearn_does_not_learn_the_last_epoch)
{
	struct cluster *c = cluster_settled(false);
	c->lied = EPOCH_MAX;
	lie_for(c, make_forget_and_say_epoch, 5000);
	ck_assert_uint_lt(c->members[BETA].reserved_epoch, HIGH);
	ck_assert(disbelieves(c, BETA, THIRD));
	cluster_run(c, span_ms(30000));
	expect_takeover(c);
	cluster_free(c);
}
END_TEST

/* It may be true, and what this member granted before it lost its state. */
START_TEST(an_epoch_that_one_voter_alone_remembers_is_waited_for_and_not_forgotten)
{
	struct cluster *c = cluster_settled(false);
	const uint64_t remembered = 100 * EPOCH_LEAP;
	c->members[THIRD].roles[0].voter.top = c->members[THIRD].roles[0].voter.seen = remembered;
	reboot_without_state(c, BETA);
	for (unsigned s = 0; s < 120; s++) {
		cluster_run(c, span_ms(1000));
		ck_assert(!has_vote(c, BETA) || c->members[ALPHA].roles[0].voter.top >= remembered);
	}
	expect_takeover(c);
	ck_assert_uint_gt(epoch_of_owner(c), remembered);
	cluster_free(c);
}
END_TEST

START_TEST(a_member_that_is_not_believed_shows_that_this_is_no_first_start)
{
	struct cluster *c = cluster_settled(false);
	c->members[THIRD].roles[0].voter.top = c->members[THIRD].roles[0].voter.seen = HIGH;
	cluster_kill(c, ALPHA);
	reboot_without_state(c, BETA);
	cluster_run(c, span_ms(1000));
	reboot_without_state(c, ALPHA);
	cluster_run(c, span_ms(10000));
	ck_assert_uint_ne(c->members[BETA].state_id, STATE_ID_INITIAL);
	ck_assert(cluster_owner(c) == NO_MEMBER || epoch_of_owner(c) > HIGH);
	cluster_free(c);
}
END_TEST

START_TEST(a_member_without_state_believes_any_epoch_of_a_majority_at_once)
{
	struct cluster *c = cluster_settled(false);
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++)
		reboot_with_epoch(c, i, HIGH / 2);
	cluster_run(c, span_ms(8000));
	ck_assert_uint_gt(epoch_of_owner(c), HIGH / 2);
	reboot_without_state(c, BETA);
	cluster_run(c, span_ms(4000));
	expect_takeover(c);
	cluster_free(c);
}
END_TEST

static void say_a_leap_more(struct cluster *c, struct heartbeat *page)
{
	page->roles[0].top = c->members[BETA].roles[0].voter.seen + EPOCH_LEAP;
}

START_TEST(a_member_that_was_led_away_from_the_others_is_caught_up_with)
{
	struct cluster *c = cluster_settled(false);
	c->deaf[ALPHA] = c->mute[BETA] = true;
	lie_for(c, say_a_leap_more, 1000);
	ck_assert_uint_gt(c->members[BETA].roles[0].voter.seen, 3 * EPOCH_LEAP);
	c->deaf[ALPHA] = c->mute[BETA] = false;
	cluster_run(c, span_ms(10000));
	expect_takeover(c);
	cluster_free(c);
}
END_TEST

/* --- the way back */

START_TEST(a_member_with_the_last_epoch_recovers_and_no_epoch_falls)
{
	struct cluster *c = cluster_settled(false);
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++)
		reboot_with_epoch(c, i, i == BETA ? EPOCH_MAX : 5000);
	cluster_run(c, span_ms(10000));
	ck_assert(disbelieves(c, ALPHA, BETA));
	ck_assert_uint_gt(epoch_of_owner(c), 5000);
	reboot_without_state(c, BETA);
	cluster_run(c, span_ms(4000));
	expect_takeover(c);
	cluster_free(c);
}
END_TEST

static struct cluster *with_two_at_the_last_epoch(void)
{
	struct cluster *c = cluster_settled(false);
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++)
		reboot_with_epoch(c, i, i == ALPHA ? 5000 : EPOCH_MAX);
	cluster_run(c, span_ms(10000));
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	return c;
}

START_TEST(of_two_with_the_last_epoch_one_does_not_recover_while_the_other_has_it)
{
	struct cluster *c = with_two_at_the_last_epoch();
	reboot_without_state(c, BETA);
	cluster_run(c, span_ms(20000));
	ck_assert(!has_vote(c, BETA));
	ck_assert_uint_lt(c->members[BETA].reserved_epoch, HIGH);
	cluster_free(c);
}
END_TEST

/* One after the other, so that each hears the member that remembers before it hears the other. */
START_TEST(two_with_the_last_epoch_recover_what_the_third_remembers)
{
	struct cluster *c = with_two_at_the_last_epoch();
	cluster_kill(c, THIRD);
	reboot_without_state(c, BETA);
	cluster_run(c, span_ms(1000));
	reboot_without_state(c, THIRD);
	cluster_run(c, span_ms(20000));
	cluster_force_all(c, ALPHA);
	ck_assert_uint_gt(epoch_of_owner(c), 5000);
	expect_takeover(c);
	cluster_free(c);
}
END_TEST

/* --- records */

static void count_with_each_page(struct cluster *c, struct heartbeat *page)
{
	page->roles[0].record.counter = (uint32_t)++c->lied;
}

START_TEST(a_counter_that_rises_with_each_page_keeps_no_disk_busy)
{
	struct cluster *c = cluster_new(false);
	cluster_run(c, span_ms(6000));
	const uint64_t before = c->members[ALPHA].write_seq;
	lie_for(c, count_with_each_page, 120000);
	ck_assert_uint_gt(c->lied, 600);
	/* One a second of each of the others, after their credits. */
	ck_assert_uint_lt(c->members[ALPHA].write_seq - before, 2 * (120 + 64));
	ck_assert(disbelieves(c, ALPHA, THIRD));
	cluster_run(c, span_ms(2000));
	expect_takeover(c);
	cluster_free(c);
}
END_TEST

START_TEST(the_owner_is_not_slowed_down_by_that_limit)
{
	struct cluster *c = cluster_settled(false);
	for (unsigned i = 0; i < 200; i++) {
		const uint8_t next = cluster_owner(c) == ALPHA ? BETA : ALPHA;
		cluster_request(c, THIRD, REQUEST_MOVE, next);
		cluster_run(c, span_ms(50));
		ck_assert_uint_eq(cluster_owner(c), next);
		ck_assert_uint_eq(c->members[THIRD].roles[0].stored.epoch, epoch_of_owner(c));
	}
	cluster_free(c);
}
END_TEST

static void stop_with_the_last_counter(struct cluster *c, struct heartbeat *page)
{
	page->roles[0].record = (struct record){c->lied, UINT32_MAX, WANTED_STOPPED, {0}};
}

START_TEST(a_role_that_was_stopped_with_the_last_counter_can_be_started)
{
	struct cluster *c = cluster_settled(false);
	c->lied = epoch_of_owner(c);
	lie_for(c, stop_with_the_last_counter, 5000);
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_request(c, BETA, REQUEST_START, NO_MEMBER);
	cluster_run(c, span_ms(4000));
	ck_assert_uint_eq(c->last_answer.verdict, VERDICT_ACCEPTED);
	ck_assert_uint_gt(epoch_of_owner(c), c->lied);
	cluster_free(c);
}
END_TEST

static void start_with_the_last_counter(struct cluster *c, struct heartbeat *page)
{
	page->roles[0].record = (struct record){c->lied, UINT32_MAX, WANTED_STARTED, {0}};
}

START_TEST(a_role_that_runs_with_the_last_counter_can_be_stopped)
{
	struct cluster *c = cluster_settled(false);
	c->lied = epoch_of_owner(c);
	lie_for(c, start_with_the_last_counter, 10000);
	ck_assert_uint_ne(cluster_owner(c), NO_MEMBER);
	cluster_request(c, BETA, REQUEST_STOP, NO_MEMBER);
	cluster_run(c, span_ms(10000));
	ck_assert_uint_eq(c->last_answer.verdict, VERDICT_ACCEPTED);
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_free(c);
}
END_TEST

static void have_a_record_of_a_later_owner(struct cluster *c, struct heartbeat *page)
{
	page->roles[0].record.epoch = c->lied;
}

START_TEST(a_record_of_an_epoch_to_come_does_not_end_each_lease_until_then)
{
	struct cluster *c = cluster_settled(false);
	c->lied = 1000000;
	lie_for(c, have_a_record_of_a_later_owner, 300);
	cluster_run(c, span_ms(10000));
	ck_assert_uint_gt(epoch_of_owner(c), c->lied);
	cluster_free(c);
}
END_TEST

/* --- promises */

static void know_of_a_long_promise(struct cluster *c, struct heartbeat *page)
{
	(void)c;
	page->longest_promise = span_us(UINT32_MAX);
}

START_TEST(no_member_waits_for_a_longer_promise_than_there_can_be)
{
	struct cluster *c = cluster_settled(false);
	reboot_without_state(c, BETA);
	lie_for(c, know_of_a_long_promise, 1000);
	const struct span left = instant_since(c->members[ALPHA].membership.settles_at, c->now);
	ck_assert_int_gt(left.ns, span_ms(LONGEST_MS - 2000).ns);
	ck_assert_int_lt(left.ns, span_ms(LONGEST_MS).ns);
	cluster_free(c);
}
END_TEST

START_TEST(nor_for_one_that_an_older_version_has_stored)
{
	struct cluster *c = cluster_settled(false);
	struct durable disk;
	member_durable(&c->members[BETA], &disk);
	disk.longest_promise = span_us(UINT32_MAX);
	cluster_boot(c, BETA, &disk, NULL);
	const struct span left = instant_since(c->members[BETA].abstain_until, c->now);
	ck_assert_int_gt(left.ns, span_ms(LONGEST_MS - 2000).ns);
	ck_assert_int_lt(left.ns, span_ms(LONGEST_MS).ns);
	cluster_free(c);
}
END_TEST

/* --- contests */

static void say_given_way(struct cluster *c, struct heartbeat *page)
{
	(void)c;
	for (uint8_t i = 0; i < page->role_count; i++)
		page->roles[i].claim_epoch = HIGH;
}

START_TEST(a_node_that_pretends_to_have_given_way_does_not_keep_another_asking)
{
	struct cluster *c = cluster_settled(true);
	c->lie = say_given_way;
	c->liar = THIRD;
	expect_takeover(c);
	ck_assert_uint_le(epoch_of_owner(c), 3);
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_member_whose_lives_a_thief_used_up_is_heard_after_reboots_of_the_others,
	    one_member_alone_cannot_make_another_abstain_again_and_again,
	    a_member_that_is_needed_for_a_majority_is_believed_each_time,
	    the_first_of_two_that_report_a_clone_is_not_called_a_liar,
	    a_member_that_was_made_to_relearn_does_not_learn_the_last_epoch,
	    an_epoch_that_one_voter_alone_remembers_is_waited_for_and_not_forgotten,
	    a_member_that_is_not_believed_shows_that_this_is_no_first_start,
	    a_member_without_state_believes_any_epoch_of_a_majority_at_once,
	    a_member_that_was_led_away_from_the_others_is_caught_up_with,
	    a_member_with_the_last_epoch_recovers_and_no_epoch_falls,
	    of_two_with_the_last_epoch_one_does_not_recover_while_the_other_has_it,
	    two_with_the_last_epoch_recover_what_the_third_remembers,
	    a_counter_that_rises_with_each_page_keeps_no_disk_busy,
	    the_owner_is_not_slowed_down_by_that_limit,
	    a_role_that_was_stopped_with_the_last_counter_can_be_started,
	    a_role_that_runs_with_the_last_counter_can_be_stopped,
	    a_record_of_an_epoch_to_come_does_not_end_each_lease_until_then,
	    no_member_waits_for_a_longer_promise_than_there_can_be,
	    nor_for_one_that_an_older_version_has_stored,
	    a_node_that_pretends_to_have_given_way_does_not_keep_another_asking,
	};
	return suite_run(&(struct suite){.name = "liar_numbers"}, tests);
}
