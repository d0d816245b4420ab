/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A member whose key is in other hands says what is legal and not true. What it can do, and what it
 * cannot, stands in failoverd-protocol(7).
 */
#include <check.h>
#include <string.h>

#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };

/* Far beyond what any cluster uses, far below what a page can carry. */
static const uint64_t HIGH = UINT64_C(1) << 40;

static struct cluster *lied_to(bool third_is_node,
                               void (*lie)(struct cluster *c, struct heartbeat *page))
{
	struct cluster *c = cluster_settled(third_is_node);
	c->lie = lie;
	c->liar = THIRD;
	return c;
}

static struct cluster *owned_by_alpha(void (*lie)(struct cluster *c, struct heartbeat *page))
{
	return lied_to(false, lie);
}

static void expect_takeover(struct cluster *c)
{
	c->lie = NULL;
	cluster_run(c, span_ms(1000));
	c->dead[ALPHA] = true;
	cluster_run(c, span_ms(4000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	ck_assert_uint_lt(c->members[BETA].roles[0].claim.epoch, HIGH);
}

static void say_the_last_epoch(struct cluster *c, struct heartbeat *page)
{
	(void)c;
	for (uint8_t r = 0; r < page->role_count; r++)
		page->roles[r].top = EPOCH_MAX;
}

START_TEST(an_epoch_that_nobody_reaches_does_not_end_all_takeovers)
{
	struct cluster *c = owned_by_alpha(say_the_last_epoch);
	cluster_run(c, span_ms(10000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	expect_takeover(c);
	cluster_free(c);
}
END_TEST

static void say_one_block_more(struct cluster *c, struct heartbeat *page)
{
	c->lied += EPOCH_BLOCK;
	for (uint8_t r = 0; r < page->role_count; r++)
		page->roles[r].top = c->members[ALPHA].reserved_epoch + EPOCH_BLOCK;
	page->unsure_epoch = c->members[BETA].reserved_epoch + EPOCH_BLOCK;
}

START_TEST(epochs_that_rise_with_each_page_keep_no_disk_busy)
{
	struct cluster *c = owned_by_alpha(say_one_block_more);
	uint64_t before = c->members[ALPHA].write_seq;
	cluster_run(c, span_ms(60000));
	/* 300 heartbeats. */
	ck_assert_uint_gt(c->lied, 200 * EPOCH_BLOCK);
	ck_assert_uint_lt(c->members[ALPHA].write_seq - before, 90);
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	expect_takeover(c);
	cluster_free(c);
}
END_TEST

static void remember_many_lives(struct cluster *c, struct heartbeat *page)
{
	(void)c;
	for (uint8_t i = 0; i < page->echo_count; i++)
		page->echoes[i].stamp.incarnation = INCARNATION_MAX - 1;
}

START_TEST(one_member_alone_cannot_use_up_the_lives_of_another)
{
	struct cluster *c = owned_by_alpha(remember_many_lives);
	cluster_run(c, span_ms(10000));
	ck_assert_uint_eq(c->members[BETA].incarnation, 1);
	expect_takeover(c);
	cluster_free(c);
}
END_TEST

/* It goes on voting as it should. */
static void claim_as_a_witness(struct cluster *c, struct heartbeat *page)
{
	for (uint8_t r = 0; r < page->role_count; r++) {
		page->roles[r].is_candidate = true;
		page->roles[r].claim = CLAIM_HOLDING;
		page->roles[r].phase = PHASE_UP;
		page->roles[r].claim_epoch = c->members[BETA].roles[0].voter.seen + 1;
		page->roles[r].top = page->roles[r].claim_epoch;
	}
}

START_TEST(a_witness_gets_no_vote_and_keeps_no_node_from_a_role)
{
	struct cluster *c = owned_by_alpha(claim_as_a_witness);
	cluster_run(c, span_ms(10000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	ck_assert_uint_ne(c->members[BETA].roles[0].voter.holder, c->members[THIRD].self_id);
	c->dead[ALPHA] = true;
	cluster_run(c, span_ms(4000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}
END_TEST

enum { ROLES_SAID = 16 };
static const uint64_t UNKNOWN_ROLE = UINT64_C(1) << 32;

/* As a node would whose file has them: ROLES_SAID new ones from number `lied` on. */
static void claim_unknown_roles(struct cluster *c, struct heartbeat *page)
{
	for (page->role_count = 1; page->role_count < ROLES_SAID; page->role_count++)
		page->roles[page->role_count] = (struct role_report){
		    .role = UNKNOWN_ROLE + c->lied + page->role_count,
		    .is_candidate = true,
		    .claim = CLAIM_SEEKING,
		    .claim_epoch = c->members[ALPHA].roles[0].voter.seen + 1,
		    .record = {.epoch = 1, .wanted = WANTED_STOPPED},
		};
}

static void claim_others_each_time(struct cluster *c, struct heartbeat *page)
{
	c->lied += ROLES_SAID;
	claim_unknown_roles(c, page);
}

/* Of those that claim_unknown_roles claims, how many the member has a place for. */
static unsigned places_of(const struct cluster *c, uint8_t member)
{
	unsigned count = 0;
	for (uint8_t r = 1; r < c->members[member].role_count; r++) {
		const uint64_t number = c->members[member].roles[r].id - UNKNOWN_ROLE;
		count += number >= c->lied && number < c->lied + ROLES_SAID;
	}
	return count;
}

START_TEST(a_witness_gets_no_vote_for_a_role_that_nobody_else_knows)
{
	struct cluster *c = owned_by_alpha(claim_unknown_roles);
	cluster_run(c, span_ms(1000));
	for (uint8_t r = 0; r < c->members[ALPHA].role_count; r++)
		ck_assert_uint_ne(c->members[ALPHA].roles[r].voter.holder,
		                  c->members[THIRD].self_id);
	ck_assert(cluster_decided(c, ALPHA, DECISION_UNLISTED));
	cluster_free(c);
}
END_TEST

START_TEST(roles_that_one_member_invents_leave_room_for_those_of_others)
{
	struct cluster *c = lied_to(true, claim_others_each_time);
	cluster_run(c, span_ms(60000));
	ck_assert(cluster_decided(c, ALPHA, DECISION_TOO_MANY_ROLES));
	ck_assert_uint_lt(c->members[ALPHA].role_count, ROLES_MAX / 2);
	/* A node whose file has new roles already, as in every rolling edit. */
	c->liar = BETA;
	c->lied = UINT32_MAX / 2;
	c->lie = claim_unknown_roles;
	cluster_run(c, span_ms(1000));
	ck_assert_uint_eq(places_of(c, ALPHA), ROLES_SAID - 1);
	ck_assert_uint_eq(places_of(c, THIRD), ROLES_SAID - 1);
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_free(c);
}
END_TEST

START_TEST(roles_that_nobody_has_any_more_give_their_places_back)
{
	struct cluster *c = lied_to(true, claim_unknown_roles);
	for (int edit = 0; edit < 10; edit++) {
		c->lied += ROLES_SAID;
		cluster_run(c, span_ms(1000));
		ck_assert_uint_eq(places_of(c, ALPHA), ROLES_SAID - 1);
		c->lie = NULL;
		cluster_run(c, span_ms(30000));
		c->lie = claim_unknown_roles;
	}
	ck_assert(!cluster_decided(c, ALPHA, DECISION_TOO_MANY_ROLES));
	cluster_free(c);
}
END_TEST

static struct cluster *without_the_third(void (*lie)(struct cluster *c, struct heartbeat *page))
{
	struct cluster *c = cluster_new(true);
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++)
		c->setups[i].roles[0].node_count = 2;
	cluster_run(c, span_ms(6000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	c->lie = lie;
	c->liar = THIRD;
	return c;
}

START_TEST(a_node_gets_no_vote_for_a_role_that_does_not_list_it)
{
	struct cluster *c = without_the_third(claim_as_a_witness);
	cluster_run(c, span_ms(10000));
	c->dead[ALPHA] = true;
	cluster_run(c, span_ms(4000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	ck_assert(cluster_decided(c, BETA, DECISION_UNLISTED));
	cluster_free(c);
}
END_TEST

/* A rolling edit: alpha has not read yet that the third may own the role. */
START_TEST(a_new_node_gets_the_vote_of_those_with_the_older_file)
{
	struct cluster *c = cluster_new(true);
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++) {
		struct setup_role *role = &c->setups[i].roles[0];
		role->nodes[0] = BETA;
		role->nodes[1] = THIRD;
		role->node_count = i == ALPHA ? 1 : 2;
		c->setups[i].config_digest = i == ALPHA ? 1 : 2;
	}
	cluster_run(c, span_ms(6000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	c->dead[BETA] = true;
	cluster_run(c, span_ms(4000));
	ck_assert_uint_eq(cluster_owner(c), THIRD);
	ck_assert(!cluster_decided(c, ALPHA, DECISION_UNLISTED));
	cluster_free(c);
}
END_TEST

static void have_another_file(struct cluster *c, struct heartbeat *page)
{
	page->config = 2;
	claim_as_a_witness(c, page);
}

START_TEST(nor_does_a_file_help_that_only_it_has)
{
	struct cluster *c = without_the_third(have_another_file);
	cluster_run(c, span_ms(10000));
	c->dead[ALPHA] = true;
	cluster_run(c, span_ms(4000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}
END_TEST

static const struct identities ADDRESS = {.count = 1, .ids = {77}};

/* The first role has an address. The second has no resources and lists only the third node. */
static struct cluster *with_two_roles(void)
{
	struct cluster *c = cluster_new(true);
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++) {
		struct setup *setup = &c->setups[i];
		setup->roles[0].node_count = 2;
		setup->roles[0].identities = ADDRESS;
		setup->roles[setup->role_count++] = (struct setup_role){
		    .name = "other", .id = name_id("other"), .node_count = 1, .nodes = {THIRD}};
		cluster_boot(c, i, NULL, NULL);
	}
	/* The fixture knows the resources of one role only. */
	cluster_step(
	    c, THIRD,
	    (struct event){.kind = EVENT_FITNESS, .as.fitness = {.role = 1, .effect = BARS}});
	cluster_run(c, span_ms(6000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	return c;
}

static void claim_the_address(struct cluster *c, struct heartbeat *page)
{
	if (c->lied == name_id("other"))
		page->role_count--;
	page->roles[page->role_count++] = (struct role_report){.role = c->lied,
	                                                       .is_candidate = true,
	                                                       .claim = CLAIM_HOLDING,
	                                                       .claim_epoch = 1,
	                                                       .identities = ADDRESS};
}

START_TEST(a_node_keeps_nobody_from_a_role_by_claiming_its_resources_under_another_name)
{
	const uint64_t names[] = {UNKNOWN_ROLE, name_id("other")};
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		struct cluster *c = with_two_roles();
		c->lie = claim_the_address;
		c->liar = THIRD;
		c->lied = names[i];
		cluster_run(c, span_ms(1000));
		cluster_kill(c, ALPHA);
		cluster_run(c, span_ms(4000));
		ck_assert_uint_eq(cluster_owner(c), BETA);
		ck_assert(cluster_decided(c, BETA, DECISION_UNLISTED));
		cluster_free(c);
	}
}
END_TEST

/* A rolling edit: beta alone has read that the address has another name and other nodes. */
START_TEST(an_owner_keeps_the_vote_for_resources_that_the_file_gives_to_other_nodes)
{
	struct cluster *c = with_two_roles();
	struct durable durable;
	struct kept kept;
	cluster_kill(c, THIRD);
	c->setups[BETA].config_digest = 2;
	c->setups[BETA].roles[0].id = name_id("journal");
	c->setups[BETA].roles[0].nodes[0] = THIRD;
	member_durable(&c->members[BETA], &durable);
	member_keep(&c->members[BETA], &kept);
	cluster_boot(c, BETA, &durable, &kept);
	cluster_run(c, span_ms(10000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	ck_assert_uint_eq(c->starts[ALPHA], 1);
	cluster_free(c);
}
END_TEST

static void have_another_cluster(struct cluster *c, struct heartbeat *page)
{
	claim_unknown_roles(c, page);
	page->config = page->voters = page->roles_id = 2;
	page->timing = (struct timing){span_ms(20), span_ms(200), span_ms(50)};
}

START_TEST(no_page_changes_the_configuration_or_the_voters)
{
	static struct setup before;
	struct cluster *c = lied_to(true, have_another_cluster);
	const struct member *alpha = &c->members[ALPHA];
	struct durable disk;
	memcpy(&before, alpha->setup, sizeof before);
	cluster_run(c, span_ms(10000));
	ck_assert(cluster_decided(c, ALPHA, DECISION_CONFIG_DIFFERS));
	ck_assert(alpha->peers[c->liar].voters_differ);
	ck_assert_mem_eq(alpha->setup, &before, sizeof before);
	ck_assert_mem_eq(&alpha->timing, &before.timing, sizeof before.timing);
	const struct voters voters = setup_voters(&before);
	member_durable(alpha, &disk);
	ck_assert_uint_eq(voters_digest(&disk.voters), voters_digest(&voters));
	ck_assert_uint_eq(alpha->voters_id, c->members[BETA].voters_id);
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_free(c);
}
END_TEST

static void seek_anew(struct cluster *c, struct heartbeat *page)
{
	c->lied++;
	page->role_count = ROLES_SAID;
	for (uint8_t r = 1; r < ROLES_SAID; r++)
		page->roles[r] = (struct role_report){.role = UNKNOWN_ROLE + r,
		                                      .is_candidate = true,
		                                      .claim = CLAIM_SEEKING,
		                                      .claim_epoch = c->lied % EPOCH_BLOCK};
}

START_TEST(a_claim_that_changes_with_each_page_fills_no_log)
{
	struct cluster *c = lied_to(true, seek_anew);
	cluster_run(c, span_ms(20000));
	ck_assert(cluster_decided(c, ALPHA, DECISION_LEFT_OUT));
	c->decision_count = 0;
	cluster_run(c, span_ms(60000));
	/* One a second of each of the other two. */
	ck_assert_uint_lt(c->decision_count, 130);
	cluster_free(c);
}
END_TEST

static struct heartbeat overheard;

static void keep_a_copy(struct cluster *c, struct heartbeat *page)
{
	seek_anew(c, page);
	overheard = *page;
}

/* Heartbeats that alpha begins in a second in which each page of the third asks for a vote. */
static unsigned provoke(struct cluster *c, unsigned pages)
{
	const struct event event = {.kind = EVENT_HEARTBEAT,
	                            .as.heartbeat = {.sender = THIRD, .page = &overheard},
	                            .now = c->now};
	unsigned heartbeats = 0;
	for (unsigned i = 0; i < pages; i++) {
		struct event next = event;
		struct heartbeat answer;
		next.now = instant_plus(c->now, span_us(1000000 / pages * i));
		overheard.stamp.seq++;
		overheard.roles[1].claim_epoch++;
		member_step(&c->members[ALPHA], &next, &c->out);
		heartbeats += c->out.send;
		while (c->out.send && member_next_page(&c->members[ALPHA], next.now, &answer))
			;
	}
	return heartbeats;
}

START_TEST(pages_at_a_high_rate_are_not_answered_one_by_one)
{
	struct cluster *c = lied_to(true, keep_a_copy);
	cluster_run(c, span_ms(1000));
	ck_assert_uint_gt(provoke(c, 400), 100);
	c->now = instant_plus(c->now, span_ms(1000));
	ck_assert_uint_lt(provoke(c, 2000), 350);
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    an_epoch_that_nobody_reaches_does_not_end_all_takeovers,
	    epochs_that_rise_with_each_page_keep_no_disk_busy,
	    one_member_alone_cannot_use_up_the_lives_of_another,
	    a_witness_gets_no_vote_and_keeps_no_node_from_a_role,
	    a_witness_gets_no_vote_for_a_role_that_nobody_else_knows,
	    roles_that_one_member_invents_leave_room_for_those_of_others,
	    roles_that_nobody_has_any_more_give_their_places_back,
	    a_node_gets_no_vote_for_a_role_that_does_not_list_it,
	    a_new_node_gets_the_vote_of_those_with_the_older_file,
	    nor_does_a_file_help_that_only_it_has,
	    a_node_keeps_nobody_from_a_role_by_claiming_its_resources_under_another_name,
	    an_owner_keeps_the_vote_for_resources_that_the_file_gives_to_other_nodes,
	    no_page_changes_the_configuration_or_the_voters,
	    a_claim_that_changes_with_each_page_fills_no_log,
	    pages_at_a_high_rate_are_not_answered_one_by_one,
	};
	return suite_run(&(struct suite){.name = "liar"}, tests);
}
