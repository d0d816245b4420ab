/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Disks that hang, fill up or are busy, in simulated time: what a node concludes from its probes,
 * and whether the role then moves.
 */
#include <check.h>

#include "proto/policy/disk_health.h"
#include "proto/policy/disk_verdict.h"
#include "tests/proto/cluster.h"
#include "tests/suite.h"

constexpr uint8_t ALPHA = 0;
constexpr uint8_t BETA = 1;
constexpr uint8_t THIRD = 2;
constexpr int TICK_MS = 50;
constexpr int MINUTE_MS = 60'000;
constexpr uint64_t MIB = UINT64_C(1) << 20U;
constexpr uint64_t GIB = 1'024 * MIB;
constexpr struct disk_sample GOOD = {.traits = SAMPLE_EXISTS | SAMPLE_WRITABLE | SAMPLE_MOUNT_POINT,
                                     .file_system = 1,
                                     .bytes = {50 * GIB, 100 * GIB},
                                     .inodes = {500'000, 1'000'000}};

struct disk {
	struct disk_sample sample;
	bool hangs, is_unwatched;
	int takes_ms; /* for a probe, during which the device completes other requests */
	struct disk_record record;
	struct instant due_at;
	struct role_disks told;
};

struct scene {
	struct cluster *c;
	struct disk disks[CLUSTER_MEMBERS];
};

static void probe(struct disk *disk, struct instant now)
{
	struct disk_record *record = &disk->record;

	if (!record->is_probing && instant_reached(now, disk->due_at)) {
		disk_record_begin(record, disk_record_needs_sync(record), now);
		disk->due_at = instant_plus(now, span_ms(DISK_PROBE_MS));
	}
	if (!record->is_probing || disk->hangs)
		return;
	if (instant_before(now, instant_plus(record->began_at, span_ms(disk->takes_ms))))
		disk_record_progress(record, now);
	else
		disk_record_end(record, &disk->sample, now);
}

static struct role_disks state_of(const struct disk_record *record, struct instant now)
{
	struct disk_tally tally = {};

	(void)disk_tally_add(&tally, record, now);
	return disk_tally_result(&tally);
}

/* Returns the owner afterwards. */
static uint8_t run(struct scene *s, int ms)
{
	for (int passed = 0; passed < ms; passed += TICK_MS) {
		for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++) {
			struct disk *disk = &s->disks[i];

			if (disk->is_unwatched || s->c->dead[i])
				continue;
			probe(disk, s->c->now);
			const struct role_disks found = state_of(&disk->record, s->c->now);

			if (found.state != disk->told.state ||
			    found.since.ns != disk->told.since.ns)
				cluster_step(
				    s->c, i,
				    (struct event){.kind = EVENT_DISKS, .as.disks = {0, found}});
			disk->told = found;
		}
		cluster_run(s->c, span_ms(TICK_MS));
	}
	return cluster_owner(s->c);
}

/* The nodes probe at different moments. */
static struct scene begin(bool third_is_node)
{
	struct scene s = {.c = cluster_settled(third_is_node)};

	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++)
		s.disks[i] =
		    (struct disk){.sample = GOOD,
		                  .is_unwatched = i == THIRD && !third_is_node,
		                  .record = disk_record_make(ROLE_STORES),
		                  .due_at = instant_plus(s.c->now, span_ms(INT64_C(700) * i))};
	ck_assert_uint_eq(run(&s, 6'000), ALPHA);
	return s;
}

constexpr unsigned SICKNESSES = 5;

static void sicken(struct disk *disk, unsigned how)
{
	disk->hangs = how == 0;
	disk->sample.bytes.free = how == 1 ? 2 * MIB : GOOD.bytes.free;
	disk->sample.inodes.free = how == 2 ? 0 : GOOD.inodes.free;
	disk->sample.traits =
	    GOOD.traits | (how == 3 ? SAMPLE_READ_ONLY : 0U) | (how == 4 ? SAMPLE_FAILS : 0U);
}

static void mend(struct disk *disk)
{
	sicken(disk, SICKNESSES);
}

START_TEST(a_sick_owner_hands_over_in_time_and_the_role_stays_there)
{
	for (unsigned i = 0; i < 4 * SICKNESSES; i++) {
		struct scene s = begin(false);

		(void)run(&s, (int)(i / SICKNESSES * 550));
		sicken(&s.disks[ALPHA], i % SICKNESSES);
		ck_assert_uint_eq(run(&s, DISK_PATIENCE_MS - TICK_MS), ALPHA);
		ck_assert_uint_eq(run(&s, DISK_VERDICT_MS - DISK_PATIENCE_MS), BETA);
		ck_assert_str_eq(s.c->causes[ALPHA].word, "disk");
		ck_assert(s.c->members[ALPHA].roles[0].claim.policy.kills == (i % SICKNESSES == 0));
		sicken(&s.disks[BETA], i % SICKNESSES);
		ck_assert_uint_eq(run(&s, 2 * DISK_VERDICT_MS), BETA);
		cluster_free(s.c);
	}
}
END_TEST

START_TEST(a_fault_that_all_nodes_share_moves_nothing_when_it_begins_or_ends)
{
	for (unsigned i = 0; i < 4 * SICKNESSES; i++) {
		struct scene s = begin(false);

		(void)run(&s, (int)(i / SICKNESSES * 550));
		sicken(&s.disks[ALPHA], i % SICKNESSES);
		(void)run(&s, 2'000);
		sicken(&s.disks[BETA], i % SICKNESSES);
		(void)run(&s, 2 * DISK_VERDICT_MS);
		mend(&s.disks[BETA]);
		(void)run(&s, 2'000);
		mend(&s.disks[ALPHA]);
		ck_assert_uint_eq(run(&s, DISK_VERDICT_MS), ALPHA);
		ck_assert_uint_eq(s.c->starts[BETA], 0);
		cluster_free(s.c);
	}
}
END_TEST

START_TEST(the_role_moves_when_only_the_other_disk_recovers)
{
	struct scene s = begin(false);

	s.disks[ALPHA].hangs = s.disks[BETA].hangs = true;
	ck_assert_uint_eq(run(&s, MINUTE_MS), ALPHA);
	mend(&s.disks[BETA]);
	ck_assert_uint_eq(run(&s, DISK_VERDICT_MS), BETA);
	cluster_free(s.c);
}
END_TEST

START_TEST(a_nearly_full_node_helps_against_a_hang_but_not_against_a_full_disk)
{
	struct scene s = begin(false);

	s.disks[BETA].sample.bytes.free = 200 * MIB;
	sicken(&s.disks[ALPHA], 1);
	ck_assert_uint_eq(run(&s, MINUTE_MS), ALPHA);
	s.disks[ALPHA].hangs = true;
	ck_assert_uint_eq(run(&s, DISK_VERDICT_MS), BETA);
	cluster_free(s.c);
}
END_TEST

START_TEST(only_a_node_that_is_known_to_be_good_is_a_target)
{
	struct scene s = begin(true);

	s.disks[BETA].takes_ms = 5'000;
	s.disks[ALPHA].hangs = true;
	ck_assert_uint_eq(run(&s, DISK_VERDICT_MS), THIRD);
	cluster_free(s.c);

	s = begin(false);
	cluster_kill(s.c, BETA);
	s.disks[ALPHA].hangs = true;
	ck_assert_uint_eq(run(&s, MINUTE_MS), ALPHA);
	/* Its next daemon says nothing about disks, like one of an earlier release. */
	s.disks[BETA].is_unwatched = true;
	cluster_boot(s.c, BETA, nullptr, nullptr);
	ck_assert_uint_eq(run(&s, MINUTE_MS), ALPHA);
	cluster_free(s.c);
}
END_TEST

START_TEST(snapshots_and_a_busy_device_move_nothing)
{
	struct scene s = begin(false);

	for (unsigned i = 0; i < 10; i++) {
		s.disks[ALPHA].hangs = true;
		(void)run(&s, 6'000);
		ck_assert_int_eq(disk_record_fault(&s.disks[ALPHA].record, s.c->now), DISK_FINE);
		s.disks[ALPHA].hangs = false;
		(void)run(&s, 1'350);
	}
	for (int takes_ms = 1'500; takes_ms < MINUTE_MS; takes_ms *= 3) {
		s.disks[ALPHA].takes_ms = takes_ms;
		(void)run(&s, DISK_VERDICT_MS);
		ck_assert_int_eq(disk_record_fault(&s.disks[ALPHA].record, s.c->now), DISK_SLOW);
		(void)run(&s, MINUTE_MS);
		s.disks[ALPHA].takes_ms = 0;
		(void)run(&s, DISK_VERDICT_MS);
		ck_assert_int_eq(disk_record_fault(&s.disks[ALPHA].record, s.c->now), DISK_FINE);
	}
	ck_assert_uint_eq(s.c->starts[BETA], 0);
	cluster_free(s.c);
}
END_TEST

static void maintain(struct cluster *c, enum maintained what)
{
	const uint64_t epoch = c->members[ALPHA].roles[0].claim.epoch;

	cluster_step(c, ALPHA,
	             (struct event){.kind = EVENT_MAINTENANCE,
	                            .as.maintenance = {0, epoch, what, INSTANT_PAST}});
}

START_TEST(maintenance_suspends_the_move)
{
	struct scene s = begin(false);

	maintain(s.c, MAINTAINED_RESOURCES);
	s.disks[ALPHA].hangs = true;
	ck_assert_uint_eq(run(&s, MINUTE_MS), ALPHA);
	cluster_step(
	    s.c, ALPHA,
	    (struct event){.kind = EVENT_DISARM, .as.disarm = {span_ms(MINUTE_MS), "a test", 1}});
	maintain(s.c, MAINTAINED_NOTHING);
	ck_assert_uint_eq(run(&s, MINUTE_MS - 1'000), ALPHA);
	ck_assert_uint_eq(run(&s, DISK_VERDICT_MS), BETA);
	cluster_free(s.c);
}
END_TEST

/* --- single paths */

constexpr struct instant NOW = {INT64_C(1'000'000'000'000)};

static void see(struct disk_record *record, unsigned traits, uint64_t free_bytes)
{
	struct disk_sample sample = GOOD;

	sample.traits = traits;
	sample.bytes.free = free_bytes;
	for (unsigned i = 0; i < 2; i++) {
		disk_record_begin(record, disk_record_needs_sync(record), NOW);
		disk_record_end(record, &sample, NOW);
	}
}

START_TEST(a_fault_depends_on_what_the_role_does_there)
{
	constexpr unsigned SEEN = SAMPLE_EXISTS;
	constexpr unsigned OPEN = SEEN | SAMPLE_WRITABLE;
	constexpr unsigned CLOSED = SEEN | SAMPLE_READ_ONLY;
	constexpr unsigned CONFINED = SEEN | SAMPLE_CONFINED;
	constexpr uint64_t ROOM = 50 * GIB;
	static const struct {
		uint64_t free;
		enum disk_use use;
		unsigned before, after;
		enum disk_fault fault;
	} rows[] = {
	    {9 * GIB, ROLE_STORES, OPEN, OPEN, DISK_LOW},
	    {GIB / 2, ROLE_STORES, OPEN, OPEN, DISK_TIGHT},
	    {0, ROLE_STORES, OPEN, OPEN | SAMPLE_SYSTEM, DISK_FULL},
	    {0, ROLE_MAY_WRITE, OPEN, OPEN | SAMPLE_SYSTEM, DISK_LOW},
	    {0, ROLE_LOGS, OPEN, OPEN | SAMPLE_SYSTEM, DISK_LOW},
	    {0, ROLE_MAY_WRITE, OPEN, OPEN, DISK_FULL},
	    {0, ROLE_MAY_WRITE, SEEN, SEEN, DISK_FINE},
	    {0, ROLE_READS, OPEN, CLOSED, DISK_FINE},
	    {0, ROLE_MAY_WRITE, CLOSED, CLOSED, DISK_FINE},
	    {0, ROLE_LOGS, CLOSED, CLOSED, DISK_FINE},
	    {0, ROLE_MOUNTS, OPEN, OPEN, DISK_FINE},
	    {0, ROLE_STORES, OPEN, 0, DISK_FINE},
	    {ROOM, ROLE_MAY_WRITE, OPEN, CLOSED, DISK_READ_ONLY},
	    {ROOM, ROLE_STORES, CLOSED, CLOSED, DISK_READ_ONLY},
	    {ROOM, ROLE_STORES, CONFINED, CONFINED, DISK_FINE},
	    {ROOM, ROLE_STORES, OPEN, CONFINED, DISK_READ_ONLY},
	    {ROOM, ROLE_LOGS, CONFINED, CLOSED, DISK_READ_ONLY},
	    {ROOM, ROLE_READS, SEEN, SAMPLE_FAILS, DISK_ERRORS},
	};

	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		struct disk_record record = disk_record_make(rows[i].use);

		see(&record, rows[i].before, ROOM);
		see(&record, rows[i].after, rows[i].free);
		ck_assert_msg(disk_record_fault(&record, NOW) == rows[i].fault, "row %zu", i);
	}
}
END_TEST

static enum disk_state state_of_both(const struct disk_record *a, const struct disk_record *b)
{
	struct disk_tally tally = {};

	(void)disk_tally_add(&tally, a, NOW);
	(void)disk_tally_add(&tally, b, NOW);
	return disk_tally_result(&tally).state;
}

START_TEST(a_file_system_that_moves_with_the_role_is_known_only_by_its_device)
{
	struct disk_record mount = disk_record_make(ROLE_MOUNTS),
			   other = disk_record_make(ROLE_READS);

	see(&mount, SAMPLE_EXISTS, GIB);
	see(&other, SAMPLE_EXISTS, GIB);
	ck_assert_int_eq(state_of_both(&mount, &other), DISKS_UNKNOWN);
	see(&other, SAMPLE_EXISTS | SAMPLE_DEVICE, 0);
	ck_assert_int_eq(state_of_both(&mount, &other), DISKS_TIGHT);
	see(&mount, GOOD.traits | SAMPLE_READ_ONLY, 50 * GIB);
	ck_assert_int_eq(state_of_both(&mount, &other), DISKS_BROKEN);
	see(&mount, SAMPLE_EXISTS, GIB);
	ck_assert_int_eq(state_of_both(&mount, &other), DISKS_UNKNOWN);
	ck_assert(instant_before(instant_plus(NOW, span_ms(MINUTE_MS)), mount.doubted_until));
}
END_TEST

START_TEST(only_a_known_private_file_system_is_left_without_fencing)
{
	static const struct {
		enum disk_use use;
		unsigned traits;
		bool alone, with_reboot;
	} rows[] = {
	    {ROLE_STORES, SAMPLE_EXISTS | SAMPLE_PRIVATE, true, true},
	    {ROLE_READS, SAMPLE_PRIVATE, true, true},
	    {ROLE_STORES, SAMPLE_EXISTS, false, false},
	    {ROLE_READS, 0, false, false},
	    {ROLE_MOUNTS, SAMPLE_EXISTS | SAMPLE_PRIVATE, false, true},
	    {ROLE_READS, SAMPLE_EXISTS | SAMPLE_DEVICE, false, true},
	};

	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		struct disk_record record = disk_record_make(rows[i].use);

		see(&record, rows[i].traits, GIB);
		const enum disk_sharing sharing = disk_record_sharing(&record);

		ck_assert(disk_sharing_lets_leave(sharing, false, false) == rows[i].alone);
		ck_assert(disk_sharing_lets_leave(sharing, false, true) == rows[i].with_reboot);
		ck_assert(disk_sharing_lets_leave(sharing, true, false) == rows[i].with_reboot);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_sick_owner_hands_over_in_time_and_the_role_stays_there,
	    a_fault_that_all_nodes_share_moves_nothing_when_it_begins_or_ends,
	    the_role_moves_when_only_the_other_disk_recovers,
	    a_nearly_full_node_helps_against_a_hang_but_not_against_a_full_disk,
	    only_a_node_that_is_known_to_be_good_is_a_target,
	    snapshots_and_a_busy_device_move_nothing,
	    maintenance_suspends_the_move,
	    a_fault_depends_on_what_the_role_does_there,
	    a_file_system_that_moves_with_the_role_is_known_only_by_its_device,
	    only_a_known_private_file_system_is_left_without_fencing,
	};
	return suite_run(&(struct suite){.name = "disk_health"}, tests);
}
