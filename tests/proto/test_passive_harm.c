/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What users would suffer if a claimant broke a rule when it writes the vote of a passive witness:
 * for each rule the shortest story in which nothing else prevents it. A second owner aborts: see
 * cluster_owner.
 */
#include <check.h>

#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA, SHARE, GAMMA };

static const struct span MINUTE = {INT64_C(60) * 1000000000};

/* beta reads of the stop only when it already seeks the role, and its disk is too slow to keep
 * that. An operator wants to be sure and stops the role there, too: so beta would keep a lease
 * without starting anything, and the next process would find a lease and the old order. */
START_TEST(a_stopped_role_is_not_started_by_a_daemon_that_is_killed_in_a_takeover)
{
	struct cluster *c = cluster_new_parted();
	struct durable disk;
	struct kept kept = {0};
	c->store.cached[BETA] = true;
	cluster_request(c, ALPHA, REQUEST_STOP, NO_MEMBER);
	cluster_run(c, span_ms(1500));
	ck_assert_uint_eq(c->last_answer.verdict, VERDICT_ACCEPTED);
	ck_assert_uint_eq(c->store.votes.votes[0].holder, 0);
	cluster_kill(c, ALPHA);
	(void)member_durable(&c->members[BETA], &disk);
	c->disk_full[BETA] = true;
	cluster_request(c, BETA, REQUEST_STOP, NO_MEMBER);
	cluster_run(c, span_ms(3000));
	ck_assert(cluster_decided(c, BETA, DECISION_SEEKING));
	member_keep(&c->members[BETA], &kept);
	c->disk_full[BETA] = false;
	cluster_boot(c, BETA, &disk, &kept);
	cluster_run(c, MINUTE);
	ck_assert_uint_eq(c->starts[BETA], 0);
	cluster_free(c);
}
END_TEST

/* The files differ: a vote of beta itself would be free after a quarter of a second. */
START_TEST(a_node_with_a_short_lease_waits_for_the_owner_with_a_long_one)
{
	struct cluster *c = cluster_new_parted();
	member_set_timing(&c->members[BETA],
	                  (struct timing){span_ms(20), span_ms(200), span_ms(50)});
	cluster_run(c, MINUTE);
	ck_assert_uint_eq(c->starts[BETA], 0);
	cluster_free(c);
}
END_TEST

START_TEST(a_daemon_that_is_restarted_waits_for_the_owner_that_it_does_not_hear)
{
	struct cluster *c = cluster_new_parted();
	struct durable disk;
	struct kept kept = {0};
	(void)member_durable(&c->members[BETA], &disk);
	member_keep(&c->members[BETA], &kept);
	cluster_boot(c, BETA, &disk, &kept);
	cluster_run(c, MINUTE);
	ck_assert_uint_eq(c->starts[BETA], 0);
	cluster_free(c);
}
END_TEST

/* alpha stops the role and starts it again at the next epoch, and dies. beta reads of that only
 * when it has asked for the same epoch. */
START_TEST(no_epoch_has_two_owners_when_the_share_is_read_from_a_cache)
{
	struct cluster *c = cluster_new_parted();
	const uint64_t epoch = c->members[ALPHA].roles[0].claim.epoch + 1;
	c->store.cached[BETA] = true;
	cluster_request(c, ALPHA, REQUEST_STOP, NO_MEMBER);
	cluster_run(c, span_ms(200));
	cluster_request(c, ALPHA, REQUEST_START, NO_MEMBER);
	while (c->starts[ALPHA] < 2)
		cluster_run(c, span_ms(10));
	ck_assert_uint_eq(c->members[ALPHA].roles[0].claim.epoch, epoch);
	ck_assert(!cluster_decided(c, BETA, DECISION_SEEKING));
	cluster_kill(c, ALPHA);
	cluster_run(c, span_ms(10000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	ck_assert_uint_gt(c->members[BETA].roles[0].claim.epoch, epoch);
	cluster_free(c);
}
END_TEST

/* The daemon of alpha hangs. beta takes over, stops the role for an operator, and dies, and the
 * disk of the witness is replaced. alpha, which goes on, still has to bring something down. */
START_TEST(a_stopped_role_is_not_started_when_only_who_did_not_hear_of_it_is_left)
{
	struct cluster *c = cluster_new_parted();
	c->paused[ALPHA] = true;
	c->up[ALPHA] = false;
	c->slow_stop = true;
	cluster_run(c, span_ms(6000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_request(c, BETA, REQUEST_STOP, NO_MEMBER);
	cluster_run(c, span_ms(1500));
	ck_assert_uint_eq(c->last_answer.verdict, VERDICT_ACCEPTED);
	cluster_kill(c, BETA);
	c->store.votes = (struct witness_votes){0};
	c->paused[ALPHA] = false;
	cluster_run(c, span_times(MINUTE, 2));
	const struct claim *claim = &c->members[ALPHA].roles[0].claim;
	ck_assert_int_eq(claim->state, CLAIM_RELEASING);
	cluster_step(
	    c, ALPHA,
	    (struct event){.kind = EVENT_RELEASED, .as.resources = {.epoch = claim->epoch}});
	cluster_run(c, MINUTE);
	ck_assert_uint_eq(c->starts[ALPHA], 1);
	cluster_free(c);
}
END_TEST

/* The file of the witness is older than the role. */
START_TEST(a_role_that_was_added_is_taken_over_like_the_others)
{
	struct cluster *c = cluster_new_with_votes();
	c->store.votes.count = 0;
	cluster_run(c, span_ms(3000));
	cluster_kill(c, ALPHA);
	cluster_run(c, span_ms(6000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}
END_TEST

/* Its clock stood still, too, and the disk of beta is too slow for the record of the new owner. */
START_TEST(an_owner_whose_machine_was_paused_ends_when_it_reads_of_the_next_one)
{
	struct cluster *c = cluster_new_parted();
	const struct instant paused_at = c->now;
	c->paused[ALPHA] = true;
	c->up[ALPHA] = false; /* for nobody */
	c->disk_full[BETA] = true;
	cluster_run(c, span_ms(6000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	c->missed[ALPHA] = instant_since(c->now, paused_at);
	c->paused[ALPHA] = false;
	const struct span third = span_divided(c->setups[ALPHA].timing.lease, 3);
	ck_assert(instant_before(instant_plus(paused_at, third),
	                         member_lease_end(&c->members[ALPHA], 0)));
	cluster_run(c, third);
	ck_assert(!member_may_act(&c->members[ALPHA], 0, c->members[ALPHA].now));
	cluster_free(c);
}
END_TEST

/* A vote counts from the page it is dated by. beta has said so much of late that it may not send
 * one at once. */
START_TEST(a_takeover_waits_for_one_answer_of_a_slow_witness_and_not_for_two)
{
	struct cluster *c = cluster_new_with_votes();
	const struct passive *passive = &c->members[BETA].passive;
	cluster_kill(c, ALPHA);
	c->store.silent = true;
	while (!passive->is_asked || passive->writes == 0) {
		if (passive->is_asked)
			cluster_store_late(c, BETA);
		c->members[BETA].hurries_full_at = instant_plus(c->now, MINUTE);
		cluster_run(c, span_ms(1));
	}
	cluster_run(c, span_ms(1000));
	cluster_store_late(c, BETA);
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}
END_TEST

static void set_fit(struct cluster *c, uint8_t member, bool fit)
{
	cluster_step(
	    c, member,
	    (struct event){.kind = EVENT_FITNESS, .as.fitness = {.effect = fit ? ALLOWS : BARS}});
}

/* gamma may run the role, but has no vote, and is not heard by the others. */
static void add_gamma(struct cluster *c)
{
	cluster_run(c, span_ms(1500)); /* the founding would wait for gamma */
	for (uint8_t i = ALPHA; i <= BETA; i++) {
		struct durable disk;
		(void)member_durable(&c->members[i], &disk);
		struct setup *setup = &c->setups[i];
		setup->members[setup->member_count++] = (struct setup_member){
		    .name = "gamma", .id = name_id("gamma"), .is_node = true, .path_count = 1};
		setup->roles[0].nodes[setup->roles[0].node_count++] = GAMMA;
		cluster_boot(c, i, &disk, NULL);
	}
}

/* The last vote that gamma needs, written as gamma does. */
static void give_gamma_the_vote(struct cluster *c, uint64_t epoch)
{
	struct witness_votes *votes = &c->store.votes;
	const struct timing timing = c->setups[BETA].timing;
	votes->mark.version++;
	votes->mark.writer = name_id("gamma");
	votes->votes[0].holder = name_id("gamma");
	votes->votes[0].granted = votes->votes[0].top = epoch;
	votes->votes[0].by = (struct stamp){1, 1};
	votes->votes[0].lease = timing.lease;
	votes->votes[0].release = timing.release;
}

/* beta gives gamma its vote, and its host restarts. It reads the witness before that has voted, and
 * then not any more. So neither beta nor alpha has heard of the epoch at which gamma was owner. */
START_TEST(no_epoch_has_two_owners_when_a_voter_restarts_between_two_votes)
{
	struct cluster *c = cluster_new_passive();
	struct durable disk;
	add_gamma(c);
	cluster_run(c, span_plus(MINUTE, span_ms(6000)));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	set_fit(c, BETA, false);
	set_fit(c, ALPHA, false);
	cluster_run(c, span_ms(3000));
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	const uint64_t epoch = c->members[BETA].roles[0].voter.seen + 1;
	(void)member_durable(&c->members[BETA], &disk);
	cluster_boot(c, BETA, &disk, NULL);
	set_fit(c, BETA, false);
	cluster_run(c, span_ms(100));
	give_gamma_the_vote(c, epoch);
	c->store.silent = true;
	cluster_run(c, span_ms(5000));
	set_fit(c, BETA, true);
	cluster_run(c, span_ms(2000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	ck_assert_uint_gt(c->members[BETA].roles[0].claim.epoch, epoch);
	cluster_free(c);
}
END_TEST

/* The files are edited one after the other: alpha and beta do not know gamma yet, and cannot read
 * what it has signed. It owns another role by the vote of the witness. */
START_TEST(nodes_with_an_old_file_do_not_write_over_the_vote_of_a_new_node)
{
	struct cluster *c = cluster_new_with_votes();
	struct witness_votes *votes = &c->store.votes;
	const struct timing timing = c->setups[BETA].timing;
	votes->votes[votes->count++] = (struct witness_vote){.role = name_id("archive"),
	                                                     .holder = name_id("gamma"),
	                                                     .granted = 1,
	                                                     .by = {1, 1},
	                                                     .lease = timing.lease,
	                                                     .release = timing.release,
	                                                     .top = 1};
	for (unsigned i = 0; i < 300; i++) {
		votes->mark.version++;
		votes->mark.writer = name_id("gamma");
		votes->votes[1].by.seq++;
		cluster_run(c, span_divided(timing.lease, 3));
		ck_assert_uint_eq(votes->count, 2);
		ck_assert_uint_eq(votes->votes[1].holder, name_id("gamma"));
	}
	cluster_free(c);
}
END_TEST

/* The vote of beta was given to gamma: all were stopped, and the voters adopted, but for beta. */
static void change_voters(struct cluster *c)
{
	enum { NEW = SHARE }; /* place of gamma, and then of the witness */
	struct setup file = c->setups[ALPHA];
	struct durable disk;
	file.members[file.member_count++] = file.members[SHARE];
	file.members[NEW] = (struct setup_member){
	    .name = "gamma", .id = name_id("gamma"), .is_node = true, .votes = true};
	file.members[BETA].votes = false;
	file.roles[0].nodes[file.roles[0].node_count++] = NEW;
	for (uint8_t i = ALPHA; i <= BETA; i++)
		cluster_kill(c, i);
	for (uint8_t i = ALPHA; i <= NEW; i++) {
		c->setups[i] = file;
		c->setups[i].self = i;
		(void)member_durable(&c->members[i == BETA ? BETA : ALPHA], &disk);
		if (i != BETA)
			disk.voters = setup_voters(&file);
		cluster_boot(c, i, &disk, NULL);
	}
}

START_TEST(a_node_that_was_left_out_when_the_voters_were_changed_owns_nothing)
{
	struct cluster *c = cluster_new_with_votes();
	change_voters(c);
	cluster_run(c, span_ms(10000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	c->deaf[BETA] = c->mute[BETA] = true;
	cluster_run(c, MINUTE);
	ck_assert_uint_eq(c->starts[BETA], 0);
	/* The witness has its vote among the new voters. */
	cluster_kill(c, ALPHA);
	cluster_run(c, span_ms(6000));
	ck_assert_uint_eq(cluster_owner(c), SHARE);
	cluster_free(c);
}
END_TEST

/* The role has another name in the file of beta, which has the address up by the vote of the
 * witness. alpha has just been started, with the old file, and does not hear beta. */
START_TEST(an_address_is_not_started_while_another_node_has_it_for_a_role_with_a_new_name)
{
	struct cluster *c = cluster_new_with_votes();
	const struct identities address = {.count = 1, .ids = {42}};
	struct witness_votes *votes = &c->store.votes;
	struct durable disk;
	(void)member_durable(&c->members[ALPHA], &disk);
	cluster_kill(c, ALPHA);
	cluster_kill(c, BETA);
	c->setups[ALPHA].roles[0].identities = address;
	votes->votes[0].holder = 0;
	votes->votes[votes->count++] = (struct witness_vote){.role = name_id("books"),
	                                                     .holder = name_id("beta"),
	                                                     .granted = 1,
	                                                     .by = {1, 1},
	                                                     .lease = span_ms(2000),
	                                                     .release = span_ms(500),
	                                                     .top = 1,
	                                                     .identities = address};
	cluster_boot(c, ALPHA, &disk, NULL);
	for (unsigned i = 0; i < 30; i++) {
		votes->mark.version++;
		votes->votes[1].by.seq++;
		cluster_run(c, span_ms(1000));
		ck_assert_uint_eq(c->starts[ALPHA], 1);
	}
	cluster_run(c, span_ms(10000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_free(c);
}
END_TEST

/* beta is gone for good, and was taken out of the file. */
START_TEST(the_last_node_goes_on_with_the_witness)
{
	struct cluster *c = cluster_new_with_votes();
	struct durable disk;
	(void)member_durable(&c->members[ALPHA], &disk);
	cluster_kill(c, ALPHA);
	cluster_kill(c, BETA);
	c->setups[ALPHA].members[BETA].votes = false;
	ck_assert(change_apply((struct change){CHANGE_REMOVE, c->members[BETA].self_id, 0},
	                       &disk.voters));
	cluster_boot(c, ALPHA, &disk, NULL);
	cluster_run(c, span_ms(10000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	/* Also with a new disk in the file server. */
	c->store.votes = (struct witness_votes){0};
	cluster_run(c, span_times(MINUTE, 2));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_free(c);
}
END_TEST

/* Four nodes and a witness; delta is not heard by the others. */
static struct cluster *without_delta(void)
{
	struct cluster *c = cluster_new(true);
	struct setup file = c->setups[ALPHA];
	file.members[file.member_count++] = (struct setup_member){
	    .name = "delta", .id = name_id("delta"), .is_node = true, .votes = true};
	file.members[file.member_count++] = (struct setup_member){
	    .name = "share", .id = name_id("share"), .votes = true, .is_passive = true};
	file.roles[0].nodes[file.roles[0].node_count++] = 3;
	file.roles[0].fences = true;
	cluster_run(c, span_ms(1500)); /* the founding would wait for delta */
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++)
		cluster_kill(c, i);
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++) {
		struct durable disk;
		(void)member_durable(&c->members[i], &disk);
		for (uint8_t added = CLUSTER_MEMBERS; added < file.member_count; added++)
			ck_assert(change_apply(
			    (struct change){CHANGE_ADD, file.members[added].id, 0}, &disk.voters));
		c->setups[i] = file;
		c->setups[i].self = i;
		cluster_boot(c, i, &disk, NULL);
		set_fit(c, i, false);
	}
	return c;
}

/* delta hangs and could not be switched off, as the third node knows, which voted for it. The
 * witness did, too, but its disk was replaced. */
START_TEST(a_new_disk_of_the_witness_does_not_free_a_role_whose_owner_has_to_be_switched_off)
{
	enum { THIRD = 2 };
	struct cluster *c = without_delta();
	cluster_run(c, span_ms(6000));
	struct voter *voter = &c->members[THIRD].roles[0].voter;
	*voter = (struct voter){.holder = name_id("delta"),
	                        .granted = voter->seen + 1,
	                        .by = {1, 1},
	                        .until = c->now,
	                        .renewed_at = c->now,
	                        .endless = true,
	                        .top = voter->seen + 1,
	                        .seen = voter->seen + 1};
	cluster_run(c, span_times(MINUTE, 2));
	cluster_kill(c, THIRD);
	set_fit(c, ALPHA, true);
	cluster_run(c, MINUTE);
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_stopped_role_is_not_started_by_a_daemon_that_is_killed_in_a_takeover,
	    a_node_with_a_short_lease_waits_for_the_owner_with_a_long_one,
	    a_daemon_that_is_restarted_waits_for_the_owner_that_it_does_not_hear,
	    no_epoch_has_two_owners_when_the_share_is_read_from_a_cache,
	    a_stopped_role_is_not_started_when_only_who_did_not_hear_of_it_is_left,
	    a_role_that_was_added_is_taken_over_like_the_others,
	    an_owner_whose_machine_was_paused_ends_when_it_reads_of_the_next_one,
	    a_takeover_waits_for_one_answer_of_a_slow_witness_and_not_for_two,
	    no_epoch_has_two_owners_when_a_voter_restarts_between_two_votes,
	    nodes_with_an_old_file_do_not_write_over_the_vote_of_a_new_node,
	    a_node_that_was_left_out_when_the_voters_were_changed_owns_nothing,
	    an_address_is_not_started_while_another_node_has_it_for_a_role_with_a_new_name,
	    the_last_node_goes_on_with_the_witness,
	    a_new_disk_of_the_witness_does_not_free_a_role_whose_owner_has_to_be_switched_off,
	};
	return suite_run(&(struct suite){.name = "passive harm"}, tests);
}
