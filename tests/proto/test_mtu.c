/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tests the probes of the path MTU between two members, in simulated time.
 */
#include "proto/wire/mtu.h"
#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { INCARNATION = 3, DETECTION_MS = MTU_PROBE_MS + MTU_PROBES_LOST * MTU_RETRY_MS };
enum network { CARRIES_ALL, DROPS_LONG, SILENT_WITHIN_LEASE, DROPS_ALL };

struct scene {
	struct mtu_path here, there;
	struct message probe, echo; /* the last of each */
	struct instant now, heard_at;
};

/* Returns the number of probes that were sent. */
static unsigned run(struct scene *s, int ms, enum network network)
{
	uint8_t unused[MESSAGE_BYTES];
	unsigned count = 0;

	s->probe.length = s->echo.length = MESSAGE_BYTES;
	for (; ms > 0; ms -= MTU_RETRY_MS) {
		s->now = instant_plus(s->now, span_ms(MTU_RETRY_MS));
		if (network == CARRIES_ALL || network == DROPS_LONG)
			s->heard_at = s->now;
		if (!mtu_probe(&s->here, network != DROPS_ALL, instant_since(s->now, s->heard_at),
		               INCARNATION, s->now, s->probe.bytes))
			continue;
		count++;
		if (network != CARRIES_ALL)
			continue;
		ck_assert(mtu_receive(&s->there, &s->probe, INCARNATION, s->echo.bytes));
		ck_assert(!mtu_receive(&s->here, &s->echo, INCARNATION, unused));
	}
	return count;
}

START_TEST(a_path_is_reported_only_while_it_drops_just_the_long_datagrams)
{
	struct scene s = {0};

	ck_assert_uint_eq(run(&s, 2 * MTU_PROBE_MS + MTU_RETRY_MS, CARRIES_ALL), 2);
	run(&s, DETECTION_MS - MTU_RETRY_MS, DROPS_LONG);
	ck_assert(!mtu_is_too_small(&s.here));
	ck_assert_uint_eq(run(&s, MTU_PROBE_MS, DROPS_LONG), 1);
	ck_assert(mtu_is_too_small(&s.here));
	run(&s, MTU_PROBE_MS, CARRIES_ALL);
	ck_assert(!mtu_is_too_small(&s.here));
	ck_assert_uint_eq(run(&s, 2 * DETECTION_MS, DROPS_ALL), 0);
	ck_assert(!mtu_is_too_small(&s.here));
}
END_TEST

START_TEST(a_peer_that_falls_silent_under_a_long_lease_is_not_reported)
{
	for (int ms = 0; ms <= 2 * MTU_PROBE_MS; ms += MTU_RETRY_MS) {
		struct scene s = {0};

		run(&s, ms, CARRIES_ALL);
		run(&s, 2 * DETECTION_MS, SILENT_WITHIN_LEASE);
		ck_assert(!mtu_is_too_small(&s.here));
		run(&s, DETECTION_MS + MTU_RETRY_MS, DROPS_LONG);
		ck_assert(mtu_is_too_small(&s.here));
	}
}
END_TEST

/* Runs the cluster while no probe of its first member to the second one gets an echo. Returns
 * whether the path was ever reported. */
static bool is_ever_reported(struct cluster *c, struct mtu_path *path, int ms)
{
	uint8_t probe[MESSAGE_BYTES];
	struct peer_view view;
	bool was_reported = false;

	for (; ms > 0; ms -= MTU_RETRY_MS) {
		cluster_run(c, span_ms(MTU_RETRY_MS));
		member_view_peer(&c->members[0], 1, c->now, &view);
		(void)mtu_probe(path, view.fresh, view.paths[0].two_way_age, INCARNATION, c->now,
		                probe);
		was_reported |= mtu_is_too_small(path);
	}
	return was_reported;
}

START_TEST(a_one_way_cut_is_not_reported)
{
	constexpr int LEASE_MS = 4 * DETECTION_MS;
	struct cluster *c = cluster_new(false);
	struct mtu_path path = {};
	bool *cut = _i == 0 ? &c->deaf[1] : &c->mute[1];

	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++) {
		c->setups[i].timing.lease = span_ms(LEASE_MS);
		cluster_boot(c, i, nullptr, nullptr);
	}
	cluster_run(c, span_ms(LEASE_MS));
	*cut = true;
	ck_assert(!is_ever_reported(c, &path, 2 * LEASE_MS));
	*cut = false;
	ck_assert(is_ever_reported(c, &path, 2 * DETECTION_MS));
	cluster_free(c);
}
END_TEST

START_TEST(replayed_and_short_messages_have_no_effect)
{
	struct scene s = {0};
	uint8_t echo[MESSAGE_BYTES];

	run(&s, 2 * MTU_PROBE_MS, CARRIES_ALL);
	ck_assert(!mtu_receive(&s.there, &s.probe, INCARNATION, echo));
	run(&s, DETECTION_MS, DROPS_LONG);
	ck_assert(!mtu_receive(&s.here, &s.echo, INCARNATION, echo));
	ck_assert(mtu_is_too_small(&s.here));
	ck_assert(!mtu_receive(&s.there, &s.probe, INCARNATION + 1, echo));
	s.probe.length--;
	ck_assert(!mtu_receive(&s.there, &s.probe, INCARNATION, echo));
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_path_is_reported_only_while_it_drops_just_the_long_datagrams,
	    a_peer_that_falls_silent_under_a_long_lease_is_not_reported,
	    replayed_and_short_messages_have_no_effect,
	};
	const struct suite suite = {.name = "mtu", .loops = {{a_one_way_cut_is_not_reported, 2}}};
	return suite_run(&suite, tests);
}
