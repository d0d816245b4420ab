/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A role with a release of its own is waited for that long, also by a voter that has rebooted, and
 * delays neither another role nor a planned move.
 */
#include "proto/lease/release.h"

#include <check.h>

#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };
enum { SLOW };
enum { LONG_MS = 20000, USUAL_MS = 500, SETTLE_MS = 3000, STEP_MS = 50 };

static struct cluster *owned(int64_t release_ms)
{
	struct cluster *c = cluster_new(false);
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++) {
		c->setups[i].roles[SLOW].release = span_ms(release_ms);
		c->setups[i].roles[SLOW].identities = (struct identities){1, {7}};
		cluster_boot(c, i, NULL, NULL);
	}
	cluster_run(c, span_ms(3 * SETTLE_MS));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	return c;
}

static int64_t limit_ms(const struct cluster *c, uint8_t member)
{
	return member_release_limit(&c->members[member], SLOW).ns / 1000000;
}

static void need(struct cluster *c, int64_t ms)
{
	cluster_step(c, ALPHA,
	             (struct event){.kind = EVENT_RELEASE, .as.release = {SLOW, span_ms(ms)}});
}

static void reboot(struct cluster *c, uint8_t member)
{
	struct durable durable;
	(void)member_durable(&c->members[member], &durable);
	cluster_boot(c, member, &durable, NULL);
}

/* Returns how long after `since` beta starts the role. */
static int64_t takeover_ms(struct cluster *c, struct instant since)
{
	for (int ms = 0; c->starts[BETA] == 0; ms += STEP_MS) {
		ck_assert_int_lt(ms, 3 * LONG_MS);
		cluster_run(c, span_ms(STEP_MS));
	}
	return instant_since(c->now, since).ns / 1000000;
}

static struct instant lose_owner(struct cluster *c)
{
	const struct instant end = member_lease_end(&c->members[ALPHA], SLOW);
	cluster_kill(c, ALPHA);
	return end;
}

START_TEST(a_takeover_waits_for_the_release_of_the_role)
{
	struct cluster *c = owned(LONG_MS);
	ck_assert_int_eq(limit_ms(c, ALPHA), LONG_MS);
	const int64_t took = takeover_ms(c, lose_owner(c));
	ck_assert_int_ge(took, LONG_MS);
	ck_assert_int_le(took, LONG_MS + 1000);
	cluster_free(c);
}
END_TEST

START_TEST(a_release_that_only_the_owner_knows_counts_as_well)
{
	struct cluster *c = owned(0);
	need(c, LONG_MS);
	cluster_run(c, span_ms(SETTLE_MS));
	ck_assert(member_release_is_promised(&c->members[ALPHA], SLOW));
	ck_assert_int_ge(takeover_ms(c, lose_owner(c)), LONG_MS);
	cluster_free(c);
}
END_TEST

START_TEST(the_owner_counts_only_on_what_a_majority_has_promised)
{
	struct cluster *c = owned(0);
	c->disk_full[BETA] = c->disk_full[THIRD] = true;
	need(c, LONG_MS);
	cluster_run(c, span_ms(3 * SETTLE_MS));
	ck_assert(!member_release_is_promised(&c->members[ALPHA], SLOW));
	ck_assert_int_eq(limit_ms(c, ALPHA), USUAL_MS);
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	ck_assert_uint_eq(c->starts[ALPHA], 1);
	cluster_free(c);
}
END_TEST

START_TEST(voters_that_have_rebooted_still_wait_for_the_release)
{
	struct cluster *c = owned(LONG_MS);
	const struct instant end = lose_owner(c);
	reboot(c, BETA);
	reboot(c, THIRD);
	ck_assert_int_ge(takeover_ms(c, end), LONG_MS);
	cluster_free(c);
}
END_TEST

START_TEST(so_do_they_with_another_list_of_roles)
{
	struct cluster *c = owned(LONG_MS);
	const struct instant end = lose_owner(c);
	for (uint8_t i = BETA; i <= THIRD; i++) {
		c->setups[i].roles[SLOW].release = (struct span){0};
		c->setups[i].roles[SLOW].definition++;
		reboot(c, i);
	}
	ck_assert_int_ge(takeover_ms(c, end), LONG_MS);
	cluster_free(c);
}
END_TEST

START_TEST(after_a_reboot_only_the_slow_role_waits)
{
	struct cluster *c = owned(LONG_MS);
	reboot(c, THIRD);
	const struct member *m = &c->members[THIRD];
	ck_assert_int_lt(instant_since(m->abstain_until, c->now).ns, span_ms(SETTLE_MS).ns);
	ck_assert_uint_eq(m->long_promises.forgotten.roles, role_bit(SLOW));
	cluster_free(c);
}
END_TEST

START_TEST(a_planned_move_waits_only_for_the_stop)
{
	struct cluster *c = owned(LONG_MS);
	for (uint8_t i = BETA; i <= THIRD; i++) {
		reboot(c, i);
		cluster_run(c, span_ms(SETTLE_MS + 1000));
	}
	const struct instant asked = c->now;
	cluster_request(c, ALPHA, REQUEST_MOVE, BETA);
	ck_assert_int_lt(takeover_ms(c, asked), 1000);
	cluster_free(c);
}
END_TEST

START_TEST(an_owner_that_reports_its_stop_ends_the_wait)
{
	struct cluster *c = owned(LONG_MS);
	c->deaf[ALPHA] = c->mute[ALPHA] = true;
	cluster_run(c, span_ms(SETTLE_MS));
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	c->deaf[ALPHA] = c->mute[ALPHA] = false;
	cluster_run(c, span_ms(2 * SETTLE_MS));
	ck_assert_uint_ne(cluster_owner(c), NO_MEMBER);
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_takeover_waits_for_the_release_of_the_role,
	    a_release_that_only_the_owner_knows_counts_as_well,
	    the_owner_counts_only_on_what_a_majority_has_promised,
	    voters_that_have_rebooted_still_wait_for_the_release,
	    so_do_they_with_another_list_of_roles,
	    after_a_reboot_only_the_slow_role_waits,
	    a_planned_move_waits_only_for_the_stop,
	    an_owner_that_reports_its_stop_ends_the_wait,
	};
	return suite_run(&(struct suite){.name = "release"}, tests);
}
