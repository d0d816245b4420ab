/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a member that does not own a replicated role says of its copies, while the voters disagree
 * about the in-sync set. B is the primary.
 */
#include <check.h>
#include <stdlib.h>

#include "proto/explain/copies_view.h"
#include "tests/proto/solo.h"
#include "tests/suite.h"

enum { DATA = 9 };

/* Members are named by their letters. */
static struct record record_of(uint32_t version, const char *members)
{
	struct record record = {.epoch = CLAIM_EPOCH,
	                        .in_sync = {.version = version, .data = DATA}};

	for (unsigned i = 0; members[i] != '\0'; i++)
		record.in_sync.members[i] = MEMBER_ID + (uint64_t)(members[i] - 'A');
	return record;
}

static void store(struct solo *s, const char *voters, struct record record)
{
	s->role->record = record;
	for (; *voters != '\0'; voters++) {
		if (*voters == 'A')
			s->role->stored = record;
		else
			s->m.peers[*voters - 'A'].roles[CLAIM_ROLE].report.record = record;
	}
}

static struct copy_report *report_of(struct solo *s, uint8_t node)
{
	return &s->m.peers[node].roles[CLAIM_ROLE].report.copy;
}

/* C receives from B; A does not. */
static struct solo *with_set(const char *members)
{
	struct solo *s = solo_new();

	s->setup.roles[CLAIM_ROLE].copies = 2;
	s->setup.roles[CLAIM_ROLE].max_lag = span_ms(5000);
	solo_hear(s, "BCDE");
	solo_hear_claim(s, B, CLAIM_HOLDING, CLAIM_EPOCH)->report.phase = PHASE_UP;
	for (uint8_t peer = C; peer <= E; peer++)
		(void)solo_hear_role(s, peer, CLAIM_ROLE,
		                     (struct role_report){.is_candidate = peer == C});
	*report_of(s, B) = (struct copy_report){
	    .state = COPY_PRIMARY, .data = DATA, .replicas = {{.member = MEMBER_ID + C}}};
	*report_of(s, C) = (struct copy_report){.state = COPY_REPLICA, .data = DATA};
	store(s, "ABCDE", record_of(1, members));
	return s;
}

static struct copies_view view_of(const struct solo *s)
{
	struct copies_view view;

	ck_assert(member_view_copies(&s->m, CLAIM_ROLE, s->now, &view));
	return view;
}

START_TEST(a_copy_is_in_sync_only_when_a_majority_has_stored_that)
{
	struct solo *s = with_set("B");

	store(s, "BC", record_of(2, "BC"));
	ck_assert_int_eq(view_of(s).copies[C].sync, SYNC_CATCHING_UP);
	store(s, "D", record_of(2, "BC"));
	ck_assert_int_eq(view_of(s).copies[C].sync, SYNC_CURRENT);
	store(s, "B", record_of(3, "BC")); /* a new floor */
	ck_assert_uint_eq(view_of(s).in_sync, member_bit(B) | member_bit(C));
	ck_assert_uint_eq(view_of(s).missing, 0);
	free(s);
}
END_TEST

START_TEST(writes_wait_until_a_majority_has_stored_the_loss_of_a_copy)
{
	struct solo *s = with_set("BC");

	report_of(s, B)->replicas[0].behind = REPLICA_DISCONNECTED;
	ck_assert_uint_eq(view_of(s).missing, member_bit(C));
	store(s, "AB", record_of(2, "B"));
	ck_assert_int_eq(view_of(s).copies[C].sync, SYNC_STALE);
	ck_assert_uint_eq(view_of(s).missing, member_bit(C));
	store(s, "E", record_of(2, "B"));
	ck_assert_uint_eq(view_of(s).missing, 0);
	free(s);
}
END_TEST

START_TEST(a_member_of_the_set_with_other_data_is_not_in_sync)
{
	struct solo *s = with_set("BC");

	report_of(s, C)->is_rolled_back = true;
	ck_assert_int_eq(view_of(s).copies[C].fault, FAULT_ROLLED_BACK);
	ck_assert_uint_eq(view_of(s).in_sync, member_bit(B));
	*report_of(s, C) = (struct copy_report){.state = COPY_EMPTY, .ticket = 5};
	ck_assert_int_eq(view_of(s).copies[C].sync, SYNC_STALE);
	report_of(s, B)->replicas[0].permit = 5;
	ck_assert_int_eq(view_of(s).copies[C].sync, SYNC_REBUILDING);
	*report_of(s, C) = (struct copy_report){.state = COPY_PRIMARY, .data = DATA};
	ck_assert_int_eq(view_of(s).copies[C].fault, FAULT_WRITABLE);
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_copy_is_in_sync_only_when_a_majority_has_stored_that,
	    writes_wait_until_a_majority_has_stored_the_loss_of_a_copy,
	    a_member_of_the_set_with_other_data_is_not_in_sync,
	};
	return suite_run(&(struct suite){.name = "copies_view"}, tests);
}
