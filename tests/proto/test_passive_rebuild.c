/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tests of roles that have no entry in the record of a passive witness: a new role gets its vote,
 * and a role whose entry was lost does not.
 */
#include <check.h>

#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA };

static const struct span TAKEOVER = {INT64_C(8) * 1000000000};
static const struct span RESET = {INT64_C(63) * 1000000000};

/* The role keeps its address under every name. */
static void reboot_with_name(struct cluster *c, uint8_t node, const char *role)
{
	struct durable disk;
	(void)member_durable(&c->members[node], &disk);
	cluster_kill(c, node);
	c->setups[node].roles[0].id = name_id(role);
	c->setups[node].roles[0].identities = (struct identities){.count = 1, .ids = {42}};
	cluster_boot(c, node, &disk, NULL);
}

static void reset_record(struct cluster *c)
{
	const struct witness_mark mark = {
	    c->store.votes.mark.version + WITNESS_VERSION_LEAP, name_id("beta"), {1, 1}};
	c->store.votes = (struct witness_votes){.mark = mark};
}

START_TEST(one_node_starts_a_new_role_with_the_record_of_witness_init)
{
	struct cluster *c = cluster_new_passive();
	c->store.votes.mark = (struct witness_mark){.version = 1, .writer = name_id("alpha")};
	cluster_run(c, TAKEOVER);
	cluster_kill(c, BETA);
	reboot_with_name(c, ALPHA, "books");
	cluster_run(c, TAKEOVER);
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_free(c);
}
END_TEST

START_TEST(one_node_starts_and_stops_a_new_role_with_a_rebuilt_record)
{
	struct cluster *c = cluster_new_with_votes();
	cluster_kill(c, BETA);
	reboot_with_name(c, ALPHA, "books");
	cluster_run(c, TAKEOVER);
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_request(c, ALPHA, REQUEST_STOP, NO_MEMBER);
	cluster_run(c, TAKEOVER);
	ck_assert_uint_eq(c->last_answer.verdict, VERDICT_ACCEPTED);
	cluster_kill(c, ALPHA);
	reboot_with_name(c, BETA, "books");
	cluster_run(c, RESET);
	ck_assert_uint_eq(c->starts[BETA], 0);
	cluster_free(c);
}
END_TEST

START_TEST(a_renamed_role_waits_for_the_unheard_owner_of_its_old_name)
{
	struct cluster *c = cluster_new_parted();
	cluster_kill(c, BETA);
	reboot_with_name(c, ALPHA, "ledger");
	cluster_run(c, TAKEOVER);
	reboot_with_name(c, BETA, "books");
	cluster_run(c, RESET);
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_kill(c, ALPHA);
	cluster_run(c, TAKEOVER);
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}
END_TEST

START_TEST(one_node_does_not_take_a_lost_entry_for_a_new_role)
{
	struct cluster *c = cluster_new_with_votes();
	const struct witness_vote known = c->store.votes.votes[0];
	cluster_kill(c, BETA);
	cluster_run(c, TAKEOVER);
	reset_record(c);
	c->store.votes.votes[c->store.votes.count++] = known;
	cluster_run(c, RESET);
	reboot_with_name(c, ALPHA, "books");
	cluster_run(c, RESET);
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_free(c);
}
END_TEST

START_TEST(a_full_record_may_have_dropped_the_entry_of_any_role)
{
	struct cluster *c = cluster_new_with_votes();
	struct witness_votes *votes = &c->store.votes;
	for (; votes->count < ROLES_MAX; votes->count++)
		votes->votes[votes->count].role = votes->count;
	cluster_kill(c, BETA);
	reboot_with_name(c, ALPHA, "books");
	cluster_run(c, RESET);
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_free(c);
}
END_TEST

START_TEST(a_rebuilt_record_has_the_commands_for_roles_that_no_file_names)
{
	struct cluster *c = cluster_new_with_votes();
	cluster_request(c, ALPHA, REQUEST_STOP, NO_MEMBER);
	cluster_run(c, TAKEOVER);
	reboot_with_name(c, ALPHA, "books");
	reboot_with_name(c, BETA, "books");
	cluster_run(c, TAKEOVER);
	c->store.votes = (struct witness_votes){0};
	cluster_run(c, RESET);
	const struct witness_vote *old = witness_votes_find(&c->store.votes, name_id("ledger"));
	ck_assert(witness_votes_are_complete(&c->store.votes));
	ck_assert(old != NULL && old->record.wanted == WANTED_STOPPED && old->top > 0);
	cluster_free(c);
}
END_TEST

START_TEST(a_record_is_not_declared_complete_while_the_files_differ)
{
	struct cluster *c = cluster_new_with_votes();
	c->setups[BETA].config_digest++;
	cluster_run(c, TAKEOVER);
	reset_record(c);
	cluster_run(c, RESET);
	ck_assert(!witness_votes_are_complete(&c->store.votes));
	c->setups[BETA].config_digest--;
	cluster_run(c, TAKEOVER);
	ck_assert(witness_votes_are_complete(&c->store.votes));
	cluster_free(c);
}
END_TEST

START_TEST(a_node_gives_back_the_endless_vote_for_a_name_that_its_file_has_dropped)
{
	struct cluster *c = cluster_new_with_votes();
	cluster_kill(c, BETA);
	c->setups[ALPHA].roles[0].fences = true;
	reboot_with_name(c, ALPHA, "ledger");
	cluster_run(c, TAKEOVER);
	ck_assert(c->store.votes.votes[0].endless);
	c->setups[ALPHA].roles[0].fences = false;
	reboot_with_name(c, ALPHA, "books");
	cluster_run(c, TAKEOVER);
	cluster_kill(c, ALPHA);
	reboot_with_name(c, BETA, "books");
	cluster_run(c, TAKEOVER);
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}
END_TEST

START_TEST(the_mark_of_a_rebuilt_record_is_stored)
{
	static struct witness_votes written = {.mark.version = 1, .is_rebuilt = true}, read;
	uint8_t bytes[64];
	struct codec writer = varint_writer(bytes, sizeof bytes);
	witness_votes_pack(&writer, &written);
	struct codec reader = varint_reader(bytes, writer.at);
	witness_votes_pack(&reader, &read);
	ck_assert(!reader.has_failed && read.is_rebuilt && read.count == 0);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    one_node_starts_a_new_role_with_the_record_of_witness_init,
	    one_node_starts_and_stops_a_new_role_with_a_rebuilt_record,
	    a_renamed_role_waits_for_the_unheard_owner_of_its_old_name,
	    one_node_does_not_take_a_lost_entry_for_a_new_role,
	    a_full_record_may_have_dropped_the_entry_of_any_role,
	    a_rebuilt_record_has_the_commands_for_roles_that_no_file_names,
	    a_record_is_not_declared_complete_while_the_files_differ,
	    a_node_gives_back_the_endless_vote_for_a_name_that_its_file_has_dropped,
	    the_mark_of_a_rebuilt_record_is_stored,
	};
	return suite_run(&(struct suite){.name = "passive rebuild"}, tests);
}
