/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tests the probes of the path MTU between two members, in simulated time.
 */
#include "proto/wire/mtu.h"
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
	return suite_run(&(struct suite){.name = "mtu"}, tests);
}
