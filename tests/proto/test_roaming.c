/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The endpoint of a peer across NAT, with mappings that change and an attacker on the path.
 */
#include <string.h>

#include "proto/wire/roaming.h"
#include "tests/suite.h"

enum { HEARTBEAT_MS = 200, SETTLING = ROAMING_SETTLE_MS / HEARTBEAT_MS + 3 };

static const struct udp_endpoint configured = {2, {10, 0, 0, 1}, 7360};
static const struct udp_endpoint mapped = {2, {198, 51, 100, 1}, 4000};
static const struct udp_endpoint remapped = {2, {198, 51, 100, 1}, 4001};
static const struct udp_endpoint attacker = {2, {192, 0, 2, 66}, 4000};
static const struct symmetric_key secret = {{1}}, original = {{2}}, copy = {{3}}, reloaded = {{4}};

static struct roaming here, there;
static struct instant now;
static struct stamp stamp;
static bool is_page_admitted;
static const struct symmetric_key *process; /* the secret of the process that answers */

static void setup(void)
{
	now = (struct instant){INT64_C(1000000000000)};
	stamp = (struct stamp){1, 1};
	process = &original;
	roaming_begin(&here, &configured, span_ms(HEARTBEAT_MS));
	roaming_begin(&there, &configured, span_ms(HEARTBEAT_MS));
}

static struct roaming_arrival from(struct udp_endpoint source)
{
	return (struct roaming_arrival){source, 0, now};
}

static void next_heartbeat(void)
{
	now = instant_plus(now, span_ms(HEARTBEAT_MS));
	stamp.seq++;
	is_page_admitted = false;
}

static bool challenge(struct udp_endpoint source, uint8_t response[ROAMING_MESSAGE_BYTES])
{
	const struct roaming_arrival arrival = from(source);
	uint8_t message[ROAMING_MESSAGE_BYTES];

	return roaming_challenge(&here, &secret, &arrival, stamp, message) &&
	       roaming_respond(&there, process, message, sizeof message, now, response);
}

static bool respond(struct udp_endpoint source, const uint8_t response[ROAMING_MESSAGE_BYTES])
{
	const struct roaming_arrival arrival = from(source);

	return roaming_take_response(&here, &secret, &arrival, response, ROAMING_MESSAGE_BYTES);
}

/* The present page arrives from a source that also relays challenges. Only its first admitted copy
 * is new. Returns whether the source is admitted. */
static bool deliver(struct udp_endpoint source)
{
	const struct roaming_arrival arrival = from(source);
	const bool is_admitted = roaming_hear(&here, &arrival) && !roaming_is_contested(&here, now);
	uint8_t response[ROAMING_MESSAGE_BYTES];

	if (is_admitted && !is_page_admitted)
		roaming_hear_page(&here, &arrival, span_ms(HEARTBEAT_MS));
	is_page_admitted |= is_admitted;
	if (challenge(source, response))
		(void)respond(source, response);
	return is_admitted;
}

static bool sends_to(struct udp_endpoint endpoint)
{
	struct udp_endpoint all[ROAMING_DESTINATIONS_MAX];
	const size_t count = roaming_destinations(&here, now, all);
	unsigned times = 0;

	for (size_t i = 0; i < count; i++)
		times += udp_endpoint_equal(&all[i], &endpoint);
	ck_assert_uint_le(times, 1);
	return times == 1;
}

static void settle_at(struct udp_endpoint source)
{
	for (int i = 0; i < SETTLING; i++) {
		next_heartbeat();
		(void)deliver(source);
	}
	ck_assert(udp_endpoint_equal(&here.current, &source));
}

START_TEST(a_changed_mapping_costs_one_heartbeat)
{
	settle_at(mapped);
	ck_assert(sends_to(mapped) && !sends_to(configured));
	next_heartbeat();
	ck_assert(!deliver(remapped));
	next_heartbeat();
	ck_assert(deliver(remapped));
	ck_assert(sends_to(remapped) && sends_to(mapped));
	settle_at(remapped);
	ck_assert(!sends_to(mapped));
}
END_TEST

START_TEST(a_silent_peer_is_also_sought_at_its_configured_endpoint)
{
	settle_at(mapped);
	next_heartbeat();
	next_heartbeat();
	ck_assert(sends_to(mapped) && sends_to(configured));
}
END_TEST

START_TEST(a_response_counts_once_for_its_endpoint_and_not_late)
{
	uint8_t response[ROAMING_MESSAGE_BYTES], late[ROAMING_MESSAGE_BYTES];

	ck_assert(challenge(mapped, response));
	ck_assert(!respond(attacker, response) && !respond(remapped, response));
	for (size_t i = 0; i < sizeof response - sizeof here.rival.process; i++) {
		response[i] ^= 1;
		ck_assert(!respond(mapped, response));
		response[i] ^= 1;
	}
	ck_assert(!sends_to(mapped));
	ck_assert(respond(mapped, response));
	ck_assert(!respond(mapped, response));
	next_heartbeat();
	ck_assert(challenge(remapped, late));
	now = instant_plus(now, span_ms(ROAMING_RESPONSE_MS));
	ck_assert(!respond(remapped, late));
	ck_assert(!sends_to(mapped) && !sends_to(remapped));
}
END_TEST

/* With _i = 1 the peer first pauses, so that the copies are the new pages ever after. */
START_TEST(an_attacker_whose_copies_come_first_never_replaces_the_endpoint)
{
	settle_at(mapped);
	for (int i = 0; i < 3 * SETTLING; i++) {
		next_heartbeat();
		(void)deliver(attacker);
		if (_i == 0 || i > 1)
			ck_assert(deliver(mapped));
		ck_assert(sends_to(mapped));
	}
}
END_TEST

START_TEST(a_pause_of_the_peer_does_not_count_for_the_candidate)
{
	settle_at(mapped);
	for (int i = 0; i < 3 * SETTLING; i++) {
		next_heartbeat();
		if (i % 3 == 0)
			(void)deliver(attacker);
	}
	ck_assert(sends_to(mapped));
}
END_TEST

START_TEST(a_candidate_that_delivers_keeps_its_place)
{
	for (int i = 0; i < 2; i++) {
		next_heartbeat();
		(void)deliver(mapped);
	}
	next_heartbeat();
	ck_assert(!deliver(attacker) && deliver(mapped));
	ck_assert(sends_to(mapped) && !sends_to(attacker));
}
END_TEST

START_TEST(a_second_source_is_neither_admitted_nor_sent_to_while_the_first_delivers)
{
	settle_at(mapped);
	for (int i = 0; i < 3 * SETTLING; i++) {
		next_heartbeat();
		ck_assert(!deliver(remapped) && !sends_to(remapped) && deliver(mapped));
	}
}
END_TEST

/* The machine at `source` sends a page of its own, a little after the previous one. */
static bool deliver_as(const struct symmetric_key *sender, struct udp_endpoint source)
{
	now = instant_plus(now, span_ms(1));
	process = sender;
	is_page_admitted = false;
	return deliver(source);
}

static void run_both(const struct symmetric_key *at_mapped, const struct symmetric_key *at_remapped)
{
	for (int i = 0; i < 4; i++) {
		next_heartbeat();
		(void)deliver_as(at_mapped, mapped);
		(void)deliver_as(at_remapped, remapped);
	}
	ck_assert(roaming_is_contested(&here, now));
	ck_assert(udp_endpoint_equal(&here.rival.from, &remapped));
	ck_assert(!deliver_as(at_mapped, mapped));
}

/* Fault 61: a copy of a member at another address. */
START_TEST(a_clone_stays_refused_when_the_original_pauses_or_this_member_reloads)
{
	settle_at(mapped);
	run_both(&original, &copy);
	const struct roaming_memory memory = roaming_remember(&here, now);
	roaming_begin(&here, &configured, span_ms(HEARTBEAT_MS));
	roaming_resume(&here, &memory);
	for (int i = 0; i < 3 * SETTLING; i++) {
		next_heartbeat();
		ck_assert(!deliver_as(&copy, remapped) && !sends_to(remapped));
	}
	for (int i = 0; i < SETTLING; i++)
		next_heartbeat();
	ck_assert(deliver_as(&original, mapped));
}
END_TEST

/* Here the clone is heard first, as it may be after a reboot of the witness. */
START_TEST(an_original_that_became_the_rival_is_admitted_after_its_reload)
{
	run_both(&copy, &original);
	process = &reloaded;
	for (int i = 0; i < SETTLING; i++)
		next_heartbeat();
	settle_at(remapped);
}
END_TEST

START_TEST(an_original_is_admitted_again_if_a_clone_has_come_and_gone_while_it_was_cut_off)
{
	const struct symmetric_key *const senders[] = {&original, &copy, &original};

	for (size_t turn = 0; turn < 3; turn++) {
		process = senders[turn];
		for (int i = 0; i < SETTLING; i++)
			next_heartbeat();
		settle_at(process == &copy ? remapped : mapped);
	}
	for (int i = 0; i < 3 * SETTLING; i++) {
		next_heartbeat();
		ck_assert(!deliver_as(&copy, remapped));
	}
}
END_TEST

START_TEST(a_late_response_of_the_previous_process_proves_no_clone)
{
	uint8_t late[ROAMING_MESSAGE_BYTES];

	settle_at(mapped);
	next_heartbeat();
	ck_assert(challenge(attacker, late));
	process = &reloaded;
	for (int i = 0; i < SETTLING; i++) {
		next_heartbeat();
		(void)deliver(remapped);
		(void)respond(attacker, late);
		ck_assert(deliver(mapped));
	}
}
END_TEST

START_TEST(a_flood_of_recordings_is_limited_and_holds_up_no_new_page)
{
	const struct roaming_arrival arrival = from(attacker);
	uint8_t message[ROAMING_MESSAGE_BYTES];
	unsigned challenges = 0;

	stamp = (struct stamp){2, 1};
	(void)deliver(configured);
	for (uint64_t seq = 0; seq < 1000; seq++)
		challenges +=
		    roaming_challenge(&here, &secret, &arrival, (struct stamp){1, seq}, message);
	ck_assert_uint_eq(challenges, ROAMING_MESSAGES_AT_ONCE);
	ck_assert(challenge(mapped, message));
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_changed_mapping_costs_one_heartbeat,
	    a_silent_peer_is_also_sought_at_its_configured_endpoint,
	    a_response_counts_once_for_its_endpoint_and_not_late,
	    a_pause_of_the_peer_does_not_count_for_the_candidate,
	    a_candidate_that_delivers_keeps_its_place,
	    a_second_source_is_neither_admitted_nor_sent_to_while_the_first_delivers,
	    a_clone_stays_refused_when_the_original_pauses_or_this_member_reloads,
	    an_original_that_became_the_rival_is_admitted_after_its_reload,
	    an_original_is_admitted_again_if_a_clone_has_come_and_gone_while_it_was_cut_off,
	    a_late_response_of_the_previous_process_proves_no_clone,
	    a_flood_of_recordings_is_limited_and_holds_up_no_new_page,
	};
	const struct suite suite = {
	    .name = "roaming",
	    .setup = setup,
	    .loops = {{an_attacker_whose_copies_come_first_never_replaces_the_endpoint, 2}},
	};
	return suite_run(&suite, tests);
}
