/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A role with `with_replica` stays with a current replica, in the simulated world. The database
 * starts on A, and both roles list A first.
 */
#include <check.h>

#include "proto/explain/forecast.h"
#include "proto/policy/fitness.h"
#include "tests/simulated/world/world.h"
#include "tests/suite.h"

enum { A, B, C, MEMBERS };
enum { READER = DATA_ROLE + 1, SEEDS = 8 };
enum { MS = 1000000, MAX_LAG_MS = 3000, SOON_MS = 2000, SETTLE_MS = 12000, BACK_OFF_MS = 30000 };

static struct world *world;

static void pass(int64_t ms)
{
	ck_assert_msg(world_run(world, world->now + ms * MS), "%s", world->check.violation);
}

static void expect_after(int64_t ms, uint8_t primary, uint8_t reader)
{
	pass(ms);
	const uint8_t writes = world_owner(world, DATA_ROLE), reads = world_owner(world, READER);
	ck_assert_msg(writes == primary && reads == reader,
	              "at %d ms the owners are %u and %u, not %u and %u", (int)(world->now / MS),
	              writes, reads, primary, reader);
}

static struct database *copy_on(uint8_t node)
{
	return &world->hosts[node].database;
}

static unsigned reader_starts(void)
{
	unsigned starts = 0;
	for (uint8_t h = 0; h < MEMBERS; h++)
		starts += world->hosts[h].presence[READER].starts;
	return starts;
}

/* With two nodes, C is a witness. */
static void begin_unseeded(uint8_t nodes, bool is_async)
{
	struct plan plan = {.seed = 5,
	                    .member_count = MEMBERS,
	                    .role_count = 2,
	                    .path_count = 1,
	                    .formed = true,
	                    .wire = true,
	                    .guard = true,
	                    .restarts = true,
	                    .restart_max = 20 * MS,
	                    .keeps = true,
	                    .write_max = MS,
	                    .is_async = is_async,
	                    .status_interval = 500 * MS,
	                    .verb_max = 50 * MS,
	                    .network = {.delay = MS / 5}};
	plan.roles[DATA_ROLE] = (struct plan_role){.node_count = nodes,
	                                           .nodes = {A, B, C},
	                                           .copies = 2,
	                                           .min_copies = 1,
	                                           .max_lag = span_ms(MAX_LAG_MS)};
	plan.roles[READER] = (struct plan_role){
	    .node_count = nodes, .nodes = {A, B, C}, .with_replica = role_bit(DATA_ROLE)};
	for (uint8_t h = 0; h < MEMBERS; h++)
		plan.members[h] =
		    (struct plan_member){.is_node = h < nodes,
		                         .votes = true,
		                         .role_count = 2,
		                         .timing = {span_ms(200), span_ms(2000), span_ms(500)}};
	world = world_open();
	world_reset(world, &plan);
	world->check.data.is_calm = true;
	world->check.data.loss_max = INT64_MAX;
	expect_after(SETTLE_MS, NO_MEMBER, NO_MEMBER);
}

/* The in-sync set is A and B. */
static void begin(uint8_t nodes, bool is_async)
{
	begin_unseeded(nodes, is_async);
	copy_on(C)->is_stalled = true;
	world_request(world, A, REQUEST_SEED, DATA_ROLE, A);
	expect_after(SETTLE_MS, A, B);
	copy_on(C)->is_stalled = false;
	expect_after(SETTLE_MS, A, B);
}

static struct forecast *forecast(void)
{
	static struct forecast made;
	forecast_begin(world->hosts[C].member, world->hosts[C].member->now, &made);
	return &made;
}

enum harm { STALLED, BROKEN, CUT_OFF, UNAPPLIED, HARMS };

static void set_harm(enum harm harm, bool is_on)
{
	copy_on(B)->is_stalled = is_on && harm == STALLED;
	copy_on(B)->is_broken = is_on && harm == BROKEN;
	copy_on(B)->replay_stops_at = is_on && harm == UNAPPLIED ? copy_on(B)->synced : 0;
	net_cut(&world->net, A, B, is_on && harm == CUT_OFF);
	net_cut(&world->net, B, A, is_on && harm == CUT_OFF);
}

static void expect_fallback(enum harm harm, bool is_async)
{
	begin(2, is_async);
	const unsigned starts = reader_starts();
	set_harm(harm, true);
	expect_after(harm == BROKEN ? SOON_MS : SETTLE_MS, A, A);
	expect_after(2 * BACK_OFF_MS, A, A);
	set_harm(harm, false);
	expect_after(BACK_OFF_MS + SETTLE_MS, A, B);
	ck_assert_uint_eq(reader_starts(), starts + 2);
	ck_assert_uint_eq(world->hosts[A].presence[DATA_ROLE].starts, 1);
	world_close(world);
}

START_TEST(it_falls_back_to_the_primary_and_returns)
{
	for (enum harm harm = 0; harm < HARMS; harm++)
		expect_fallback(harm, false);
	expect_fallback(STALLED, true);
}
END_TEST

START_TEST(an_asynchronous_replica_need_not_save_what_it_serves)
{
	begin(2, true);
	set_harm(UNAPPLIED, true);
	expect_after(SETTLE_MS, A, B);
	world_close(world);
}
END_TEST

START_TEST(a_replica_that_keeps_falling_behind_does_not_get_it_back)
{
	begin(2, false);
	const unsigned starts = reader_starts();
	for (unsigned i = 0; i < 10; i++) {
		set_harm(STALLED, i % 2 == 0);
		pass(SETTLE_MS);
	}
	ck_assert_uint_eq(reader_starts(), starts + 1);
	world_close(world);
}
END_TEST

START_TEST(it_goes_to_another_replica_before_the_primary_and_stays_there)
{
	begin(3, false);
	const unsigned starts = reader_starts();
	set_harm(BROKEN, true);
	expect_after(SOON_MS, A, C);
	set_harm(BROKEN, false);
	expect_after(BACK_OFF_MS, A, C);
	ck_assert_uint_eq(reader_starts(), starts + 1);
	world_close(world);
}
END_TEST

START_TEST(it_does_not_wait_for_the_slow_stop_of_a_replica_that_is_restarted)
{
	begin(2, false);
	world->plan.verb_max = span_ms(1000 * SOON_MS).ns;
	world_request(world, C, REQUEST_RESTART_COPY, DATA_ROLE, B);
	expect_after(SOON_MS, A, A);
	world_close(world);
}
END_TEST

START_TEST(it_changes_sides_after_every_move)
{
	begin(2, false);
	for (unsigned i = 0; i < 6; i++) {
		const uint8_t to = i % 2 == 0 ? B : A;
		world_request(world, C, REQUEST_MOVE, DATA_ROLE, to);
		expect_after(SOON_MS, to, to);
		expect_after(SETTLE_MS, to, to == A ? B : A);
	}
	world_close(world);
}
END_TEST

START_TEST(a_takeover_does_not_interrupt_it)
{
	begin(2, false);
	const unsigned starts = reader_starts();
	host_crash(world, A, true, false);
	expect_after(SETTLE_MS, B, B);
	ck_assert_uint_eq(reader_starts(), starts);
	host_boot(world, A);
	expect_after(2 * SETTLE_MS, B, A);
	world_close(world);
}
END_TEST

START_TEST(without_a_primary_it_stays_only_with_the_in_sync_set)
{
	begin(3, false);
	world_request(world, C, REQUEST_MOVE, READER, C);
	world_request(world, C, REQUEST_PAUSE, 0, A);
	expect_after(SETTLE_MS, A, C);
	world_request(world, C, REQUEST_STOP, DATA_ROLE, NO_MEMBER);
	expect_after(SOON_MS, NO_MEMBER, C);
	expect_after(SETTLE_MS, NO_MEMBER, B);
	world_close(world);
}
END_TEST

START_TEST(it_gives_a_node_no_reason_to_fence_the_primary)
{
	begin(3, false);
	world_request(world, C, REQUEST_MOVE, READER, C);
	expect_after(SOON_MS, A, C);
	ck_assert(!fitness_has_use(world->hosts[C].member, world->hosts[C].member->now));
	world_close(world);
}
END_TEST

START_TEST(a_stale_copy_never_gets_it)
{
	begin(2, false);
	set_harm(STALLED, true);
	expect_after(SETTLE_MS, A, A);
	struct forecast *f = forecast();
	ck_assert(!forecast_move(f, READER, B));
	ck_assert_int_eq(f->roles[READER].constraint.kind, CONSTRAINT_REPLICA);
	world_request(world, C, REQUEST_MOVE, READER, B);
	expect_after(SOON_MS, A, A);
	forecast_failure(forecast(), member_bit(A));
	ck_assert_uint_eq(f->roles[READER].next, NO_MEMBER);
	host_crash(world, A, true, false);
	expect_after(SETTLE_MS, NO_MEMBER, NO_MEMBER);
	world_close(world);
}
END_TEST

START_TEST(forecasts_know_that_a_promotion_makes_a_copy_current)
{
	begin(2, false);
	set_harm(UNAPPLIED, true);
	expect_after(SETTLE_MS, A, A);
	struct forecast *f = forecast();
	ck_assert(forecast_drain(f, A, NO_MEMBER));
	ck_assert_uint_eq(f->roles[READER].next, B);
	forecast_failure(forecast(), member_bit(A));
	ck_assert_uint_eq(f->roles[READER].next, B);
	host_crash(world, A, true, false);
	expect_after(SETTLE_MS, B, B);
	world_close(world);
}
END_TEST

START_TEST(it_returns_to_a_drained_replica_soon_after_that_is_resumed)
{
	begin(2, false);
	world_request(world, C, REQUEST_PAUSE, 0, B);
	pass(SOON_MS);
	world_request(world, C, REQUEST_MOVE, READER, NO_MEMBER);
	expect_after(SETTLE_MS, A, A);
	world_request(world, C, REQUEST_RESUME, 0, B);
	expect_after(SETTLE_MS, A, B);
	world_close(world);
}
END_TEST

START_TEST(an_operator_can_keep_it_on_the_primary)
{
	begin(2, false);
	world_request(world, C, REQUEST_MOVE, READER, A);
	expect_after(2 * BACK_OFF_MS, A, A);
	world_close(world);
}
END_TEST

START_TEST(a_new_worker_moves_nothing)
{
	begin(3, false);
	for (uint8_t reader = B; reader <= C; reader++) {
		world_request(world, C, REQUEST_MOVE, READER, reader);
		pass(SOON_MS);
		const unsigned starts = reader_starts();
		for (uint8_t h = 0; h < MEMBERS; h++) {
			host_crash(world, h, false, false);
			expect_after(SETTLE_MS, A, reader);
		}
		ck_assert_uint_eq(reader_starts(), starts);
	}
	world_close(world);
}
END_TEST

static void maintain_cluster(bool is_on)
{
	world_plan(world, 0,
	           &(struct happening){.kind = HAPPEN_DISARM,
	                               .host = B,
	                               .as.limit = span_ms(is_on ? 2 * SETTLE_MS : 0)});
}

static void maintain_role(bool is_on)
{
	const struct member *m = world->hosts[B].member;
	struct event event = {
	    .kind = EVENT_MAINTENANCE,
	    .as.maintenance = {.role = READER,
	                       .epoch = m->roles[READER].claim.epoch,
	                       .what = is_on ? MAINTAINED_ROLE : MAINTAINED_NOTHING,
	                       .until = instant_plus(m->now, span_ms(2 * SETTLE_MS))}};
	host_step(world, B, &event);
}

static void expect_kept_by(void (*maintain)(bool is_on))
{
	begin(2, false);
	maintain(true);
	set_harm(STALLED, true);
	expect_after(SETTLE_MS, A, B);
	maintain(false);
	expect_after(SOON_MS, A, A);
	world_close(world);
}

START_TEST(a_maintenance_keeps_it_in_place)
{
	expect_kept_by(maintain_cluster);
	expect_kept_by(maintain_role);
}
END_TEST

static void do_random_harm(struct rng *rng, uint8_t nodes)
{
	const uint8_t node = (uint8_t)rng_below(rng, nodes);
	const uint64_t kind = rng_below(rng, 5);
	if (kind == 0)
		set_harm((enum harm)rng_below(rng, HARMS), true);
	else if (kind == 1)
		world_request(world, C, REQUEST_MOVE, DATA_ROLE, node);
	else if (kind == 2)
		database_crash(world, node, false);
	else
		host_crash(world, node, kind == 3, false);
	pass(rng_between(rng, 100, SETTLE_MS));
	if (kind == 3)
		host_boot(world, node);
	pass(SOON_MS);
}

static bool is_with_a_replica(void)
{
	const uint8_t primary = world_owner(world, DATA_ROLE), reader = world_owner(world, READER);
	return primary != NO_MEMBER && reader != NO_MEMBER &&
	       set_has(copy_on(primary)->connected, reader);
}

START_TEST(it_comes_to_rest_with_a_replica_after_random_faults)
{
	for (unsigned seed = 0; seed < SEEDS; seed++) {
		const uint8_t nodes = seed % 2 == 0 ? 2 : 3;
		struct rng rng = {seed};
		begin(nodes, false);
		for (unsigned i = 0; i < 8; i++)
			do_random_harm(&rng, nodes);
		set_harm(STALLED, false);
		pass(BACK_OFF_MS);
		for (unsigned i = 0; i < 5 && !is_with_a_replica(); i++)
			pass(BACK_OFF_MS);
		const unsigned starts = reader_starts();
		pass(SETTLE_MS);
		ck_assert_msg(is_with_a_replica() && reader_starts() == starts, "seed %u", seed);
		world_close(world);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    it_falls_back_to_the_primary_and_returns,
	    an_asynchronous_replica_need_not_save_what_it_serves,
	    a_replica_that_keeps_falling_behind_does_not_get_it_back,
	    it_goes_to_another_replica_before_the_primary_and_stays_there,
	    it_does_not_wait_for_the_slow_stop_of_a_replica_that_is_restarted,
	    it_changes_sides_after_every_move,
	    a_takeover_does_not_interrupt_it,
	    without_a_primary_it_stays_only_with_the_in_sync_set,
	    it_gives_a_node_no_reason_to_fence_the_primary,
	    a_stale_copy_never_gets_it,
	    forecasts_know_that_a_promotion_makes_a_copy_current,
	    it_returns_to_a_drained_replica_soon_after_that_is_resumed,
	    an_operator_can_keep_it_on_the_primary,
	    a_new_worker_moves_nothing,
	    a_maintenance_keeps_it_in_place,
	    it_comes_to_rest_with_a_replica_after_random_faults,
	};
	return suite_run(&(struct suite){.name = "read_only", .seconds = 60}, tests);
}
