/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What failoverd-protocol(7) admits that a thief can do with the key of a member. When one of these
 * tests fails, the manual may promise more.
 */
#include <check.h>

#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };

static void begin_to_lie(struct cluster *c, uint8_t liar,
                         void (*lie)(struct cluster *c, struct heartbeat *page))
{
	c->lie = lie;
	c->liar = liar;
	/* The fixture aborts when the resources of two are up. */
	c->up[ALPHA] = false;
}

static bool both_own(const struct cluster *c)
{
	return member_may_act(&c->members[ALPHA], 0, c->now) &&
	       member_may_act(&c->members[BETA], 0, c->now);
}

static void vote_for_who_listens(struct cluster *c, struct heartbeat *page)
{
	const uint8_t node = c->deaf[ALPHA] ? BETA : ALPHA;
	const struct claim *claim = &c->members[node].roles[0].claim;
	struct role_report *report = &page->roles[0];
	*report = (struct role_report){.role = report->role, .number = report->number};
	if (claim->state == CLAIM_NONE)
		return;
	report->holder = c->members[node].self_id;
	report->granted = report->top = claim->epoch;
	report->by = c->members[THIRD].peers[node].heard;
}

/* The nodes do not hear each other, and the witness in turns. */
START_TEST(a_vote_for_two_nodes_at_once_makes_two_owners)
{
	struct cluster *c = cluster_settled(false);
	begin_to_lie(c, THIRD, vote_for_who_listens);
	for (unsigned turn = 0; turn < 40 && !both_own(c); turn++) {
		c->deaf[ALPHA] = c->mute[ALPHA] = turn % 2 == 0;
		c->deaf[BETA] = c->mute[BETA] = turn % 2 != 0;
		cluster_run(c, span_ms(600));
	}
	ck_assert(both_own(c));
	cluster_free(c);
}
END_TEST

static void vote_for_nobody(struct cluster *c, struct heartbeat *page)
{
	(void)c;
	page->roles[0].holder = page->roles[0].granted = 0;
	page->roles[0].by = (struct stamp){0};
}

START_TEST(a_vote_that_is_withheld_prevents_a_takeover)
{
	struct cluster *c = cluster_settled(false);
	begin_to_lie(c, THIRD, vote_for_nobody);
	cluster_kill(c, ALPHA);
	cluster_run(c, span_ms(20000));
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_free(c);
}
END_TEST

static void own_it(struct cluster *c, struct heartbeat *page)
{
	(void)c;
	page->roles[0].claim = CLAIM_HOLDING;
	page->roles[0].claim_epoch = page->roles[0].top = 10;
}

START_TEST(the_key_of_a_node_owns_its_roles)
{
	struct cluster *c = cluster_settled(true);
	begin_to_lie(c, THIRD, own_it);
	cluster_run(c, span_ms(6000));
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	for (uint8_t i = ALPHA; i <= BETA; i++)
		ck_assert_uint_eq(c->members[i].roles[0].voter.holder, c->members[THIRD].self_id);
	cluster_free(c);
}
END_TEST

static void own_it_with_fencing(struct cluster *c, struct heartbeat *page)
{
	own_it(c, page);
	page->roles[0].fences = true;
}

START_TEST(a_claim_with_fencing_binds_votes_until_the_node_is_heard_in_a_new_life)
{
	struct cluster *c = cluster_settled(true);
	struct durable disk;
	begin_to_lie(c, THIRD, own_it_with_fencing);
	cluster_run(c, span_ms(6000));
	c->lie = NULL;
	cluster_kill(c, THIRD);
	cluster_run(c, span_ms(30 * 60000));
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	member_durable(&c->members[THIRD], &disk);
	cluster_boot(c, THIRD, &disk, NULL);
	cluster_run(c, span_ms(6000));
	ck_assert_uint_ne(cluster_owner(c), NO_MEMBER);
	cluster_free(c);
}
END_TEST

static void give_it_up(struct cluster *c, struct heartbeat *page)
{
	vote_for_nobody(c, page);
	page->roles[0].claim = CLAIM_NONE;
	page->roles[0].effect = BARS_PAUSED;
}

START_TEST(a_role_given_up_in_the_name_of_its_owner_has_two_until_the_lease_ends)
{
	struct cluster *c = cluster_settled(false);
	begin_to_lie(c, ALPHA, give_it_up);
	c->deaf[ALPHA] = true;
	cluster_run(c, span_ms(1000));
	ck_assert(both_own(c));
	cluster_run(c, span_ms(1000));
	ck_assert(!member_may_act(&c->members[ALPHA], 0, c->now));
	cluster_free(c);
}
END_TEST

static void have_fenced_alpha(struct cluster *c, struct heartbeat *page)
{
	vote_for_nobody(c, page);
	page->fenced[0] = (struct fenced){c->members[ALPHA].self_id, 1, 1};
	page->fenced_count = 1;
}

START_TEST(a_false_report_of_fencing_frees_votes_only_where_there_is_a_fence)
{
	for (int has_fence = 0; has_fence < 2; has_fence++) {
		struct cluster *c = cluster_settled(true);
		c->setups[BETA].members[ALPHA].fence_limit = span_ms(has_fence * 3000);
		c->deaf[ALPHA] = c->mute[ALPHA] = true;
		begin_to_lie(c, THIRD, have_fenced_alpha);
		cluster_run(c, span_ms(1000));
		ck_assert(member_may_act(&c->members[ALPHA], 0, c->now));
		ck_assert_int_eq(cluster_decided(c, BETA, DECISION_FREED_BY_OFF), has_fence);
		cluster_free(c);
	}
}
END_TEST

static void count_dropouts_of_beta(struct cluster *c, struct heartbeat *page)
{
	page->dropouts =
	    (struct dropout_report){.member = c->members[BETA].self_id, .counter = 1, .count = 5};
}

START_TEST(any_node_can_be_put_in_quarantine)
{
	struct cluster *c = cluster_settled(false);
	struct peer_view view;
	begin_to_lie(c, THIRD, count_dropouts_of_beta);
	cluster_run(c, span_ms(1000));
	member_view_peer(&c->members[ALPHA], BETA, c->now, &view);
	ck_assert_int_gt(view.quarantine.ns, 0);
	cluster_free(c);
}
END_TEST

static void command(struct cluster *c, struct heartbeat *page)
{
	page->request_count = 2;
	page->requests[0] =
	    (struct request){.id = 1, .kind = REQUEST_STOP, .role = c->setups[0].roles[0].id};
	page->requests[1] =
	    (struct request){.id = 2, .kind = REQUEST_PAUSE, .target = c->members[BETA].self_id};
	page->disarm = (struct disarm_report){.counter = 1, .by = page->sender, .left_ms = 60000};
}

START_TEST(the_key_of_a_witness_gives_the_commands_of_an_operator)
{
	struct cluster *c = cluster_settled(false);
	begin_to_lie(c, THIRD, command);
	cluster_run(c, span_ms(1000));
	ck_assert_uint_eq(c->members[ALPHA].roles[0].stored.wanted, WANTED_STOPPED);
	ck_assert(c->members[BETA].paused);
	ck_assert(c->members[BETA].disarm.is_on);
	cluster_free(c);
}
END_TEST

static void know_of_a_later_owner(struct cluster *c, struct heartbeat *page)
{
	(void)c;
	page->roles[0].record.epoch = 2;
}

START_TEST(word_of_a_later_owner_ends_a_lease)
{
	struct cluster *c = cluster_settled(false);
	begin_to_lie(c, THIRD, know_of_a_later_owner);
	cluster_run(c, span_ms(250));
	ck_assert(!member_may_act(&c->members[ALPHA], 0, c->now));
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_vote_for_two_nodes_at_once_makes_two_owners,
	    a_vote_that_is_withheld_prevents_a_takeover,
	    the_key_of_a_node_owns_its_roles,
	    a_claim_with_fencing_binds_votes_until_the_node_is_heard_in_a_new_life,
	    a_role_given_up_in_the_name_of_its_owner_has_two_until_the_lease_ends,
	    a_false_report_of_fencing_frees_votes_only_where_there_is_a_fence,
	    any_node_can_be_put_in_quarantine,
	    the_key_of_a_witness_gives_the_commands_of_an_operator,
	    word_of_a_later_owner_ends_a_lease,
	};
	return suite_run(&(struct suite){.name = "liar_can"}, tests);
}
