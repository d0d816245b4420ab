/* SPDX-License-Identifier: Apache-2.0 */
/*
 * After a renewal, member.c does not ask again whether to seek the roles that another node claims.
 * When it takes that shortcut, and that no election comes later for it.
 */
#include <check.h>
#include <stdlib.h>

#include "tests/proto/solo.h"
#include "tests/suite.h"

enum { NO_ROLE = ROLES_MAX };
/* So long after its heartbeat, a member that keeps step answers the owner at once. */
enum { IN_STEP_MS = HEARTBEAT_MS * 3 / 4 };

static void happen(struct solo *s, struct event event)
{
	struct heartbeat page;
	event.now = s->now;
	member_step(&s->m, &event, &s->out);
	ck_assert_pstr_eq(s->out.broken, NULL);
	while (member_next_page(&s->m, s->now, &page))
		continue;
}

/* The next page of a peer, which echoes the last of A. Its number leaves room for a late one. */
static struct heartbeat page_of(const struct solo *s, uint8_t peer)
{
	return (struct heartbeat){
	    .sender = s->setup.members[peer].id,
	    .stamp = {1, s->m.peers[peer].heard.seq + 2},
	    .timing = s->setup.timing,
	    .voters = s->m.voters_id,
	    .config = s->setup.config_digest,
	    .echo_count = 1,
	    .echoes = {{.member = s->m.self_id, .stamp = {s->m.incarnation, s->m.seq}}},
	};
}

/* B owns every role. The report on `lost` was on a page that did not arrive. */
static struct heartbeat page_of_owner(const struct solo *s, uint8_t lost)
{
	struct heartbeat page = page_of(s, B);
	for (uint8_t r = 0; r < s->m.role_count; r++)
		if (r != lost)
			page.roles[page.role_count++] =
			    (struct role_report){.role = s->m.roles[r].id,
			                         .is_candidate = true,
			                         .claim = CLAIM_HOLDING,
			                         .claim_epoch = CLAIM_EPOCH,
			                         .phase = PHASE_UP};
	return page;
}

static struct event arrival(const struct heartbeat *page, bool is_renewal)
{
	return (struct event){.kind = EVENT_HEARTBEAT,
	                      .as.heartbeat = {.page = page,
	                                       .sender = (uint8_t)(page->sender - MEMBER_ID),
	                                       .is_renewal = is_renewal}};
}

static void renew_at(struct solo *s, int64_t ms, uint8_t lost)
{
	const struct heartbeat page = page_of_owner(s, lost);
	s->now = solo_at(ms);
	happen(s, arrival(&page, true));
}

/* A heartbeat of A, and the answers of B and C. */
static void beat(struct solo *s, int64_t ms, uint8_t lost)
{
	s->now = solo_at(ms);
	happen(s, (struct event){.kind = EVENT_DEADLINE});
	const struct heartbeat owner = page_of_owner(s, lost), other = page_of(s, C);
	happen(s, arrival(&owner, false));
	happen(s, arrival(&other, false));
}

/* The first of three nodes with as many roles as can be, a heartbeat before LEASE_MS. That is when
 * its next heartbeat is due, and when the only report on `lost` stops counting. */
static struct solo *standing_by(uint8_t lost)
{
	struct solo *s = solo_among(3);
	s->setup.keeps_step = true;
	s->setup.role_count = ROLES_MAX;
	for (unsigned r = 0; r < ROLES_MAX; r++)
		s->setup.roles[r] =
		    (struct setup_role){.id = ROLE_ID + r, .node_count = 3, .nodes = {A, B, C}};
	s->now = solo_at(-2 * LEASE_MS);
	solo_boot(s, &s->disk, NULL);
	for (int64_t ms = -2 * LEASE_MS; ms < LEASE_MS; ms += HEARTBEAT_MS) {
		s->now = solo_at(ms);
		happen(s, (struct event){.kind = EVENT_PERSISTED, .as.write_seq = s->m.write_seq});
		beat(s, ms, ms > 0 ? lost : NO_ROLE);
	}
	ck_assert_int_eq(solo_ms(member_deadline(&s->m)), LEASE_MS);
	for (unsigned r = 0; r < ROLES_MAX; r++)
		ck_assert_int_eq(s->m.roles[r].obstacle, OBSTACLE_CLAIMED);
	return s;
}

enum flaw { NONE, NEW_STATEMENT, NO_PAGE, OVERTAKEN, OLDER_ECHO, WAS_STALE, FLAWS };

/* The role is stopped behind the back of the member, which shows whether it looks again. */
START_TEST(only_the_newest_page_of_a_peer_that_stays_as_fresh_spares_the_candidacy)
{
	struct solo *s = standing_by(NO_ROLE);
	struct heartbeat page = page_of_owner(s, NO_ROLE);
	struct event event = arrival(&page, _i != NEW_STATEMENT);
	if (_i == NO_PAGE)
		event.kind = EVENT_DEADLINE;
	if (_i == OVERTAKEN)
		page.stamp.seq = s->m.peers[B].heard.seq - 1;
	if (_i == OLDER_ECHO)
		page.echoes[0].stamp.seq -= s->m.page_count;
	if (_i == WAS_STALE)
		s->m.peers[B].fresh_until = s->now;
	s->role->record.wanted = WANTED_STOPPED;
	solo_wait(s, 1);
	happen(s, event);
	ck_assert_uint_eq(s->out.count, 0);
	ck_assert_int_eq(s->role->obstacle, _i == NONE ? OBSTACLE_CLAIMED : OBSTACLE_UNWANTED);
	free(s);
}
END_TEST

START_TEST(a_renewal_that_echoes_nothing_ends_the_claims_of_its_sender)
{
	struct solo *s = standing_by(NO_ROLE);
	struct heartbeat page = page_of_owner(s, NO_ROLE);
	page.echo_count = 0;
	happen(s, arrival(&page, true));
	ck_assert_int_eq(s->role->obstacle, OBSTACLE_PROMISED);
	free(s);
}
END_TEST

/* The first renewal makes the heartbeat due early, so that the end of the claim lies before the
 * next one. The second finds it there. */
START_TEST(renewals_keep_the_wake_up_for_the_end_of_a_claim)
{
	static const uint8_t roles[] = {0, 1, 2, ROLES_MAX - 1};
	for (unsigned i = 0; i < sizeof roles / sizeof *roles; i++) {
		struct solo *s = standing_by(roles[i]);
		renew_at(s, LEASE_MS - HEARTBEAT_MS + IN_STEP_MS, roles[i]);
		ck_assert(s->out.send);
		ck_assert_int_eq(solo_ms(member_deadline(&s->m)), LEASE_MS);
		renew_at(s, LEASE_MS - 1, roles[i]);
		ck_assert(!s->out.send);
		ck_assert_int_eq(solo_ms(member_deadline(&s->m)), LEASE_MS);
		free(s);
	}
}
END_TEST

/* A busy host reads its socket before it looks at its timer. */
START_TEST(a_renewal_after_the_deadline_begins_the_election_as_the_deadline_would)
{
	for (int is_renewal = 0; is_renewal <= 1; is_renewal++) {
		struct solo *s = standing_by(CLAIM_ROLE);
		const struct heartbeat page = page_of_owner(s, CLAIM_ROLE);
		s->now = s->role->voter.until;
		happen(s,
		       is_renewal ? arrival(&page, true) : (struct event){.kind = EVENT_DEADLINE});
		ck_assert_int_eq(s->claim->state, CLAIM_SEEKING);
		ck_assert_uint_eq(s->role->voter.holder, s->m.self_id);
		ck_assert(s->out.send && !s->m.changed);
		free(s);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_renewal_that_echoes_nothing_ends_the_claims_of_its_sender,
	    renewals_keep_the_wake_up_for_the_end_of_a_claim,
	    a_renewal_after_the_deadline_begins_the_election_as_the_deadline_would,
	};
	const struct suite suite = {
	    .name = "renewal",
	    .loops = {{only_the_newest_page_of_a_peer_that_stays_as_fresh_spares_the_candidacy,
	               FLAWS}},
	};
	return suite_run(&suite, tests);
}
