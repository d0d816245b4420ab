/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Two members that ask each other, over a network that loses, repeats, reorders and records.
 */
#include "daemon/peers/remote.h"

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/platform/platform.h"
#include "tests/daemon/fixtures/loop_fixture.h"
#include "tests/proto/random.h"
#include "tests/proto/sealed.h"
#include "tests/suite.h"

enum {
	MEMBERS = 2,
	AIR_MAX = 256,
	LONG = 100 * 1024,
	PATIENCE_MS = 20000,
};

struct air {
	uint8_t to;
	size_t length;
	uint8_t bytes[DATAGRAM_BYTES];
};

struct end {
	struct config config;
	struct admission admission;
	struct remote remote;
	uint32_t incarnation;
	bool is_heard;
	bool is_expected;
	size_t size;         /* of its documents */
	unsigned made, late; /* so often it is not ready yet */
	bool is_done;
	unsigned results;
	size_t length;
	char text[LONG + 1], why[128];
	int64_t ahead_us;
	uint64_t edition;
	unsigned sent; /* datagrams */
};

static struct loop_fixture loop;
static uv_timer_t wind;
static struct end ends[MEMBERS];
static struct air air[AIR_MAX];
static unsigned air_count, loss_percent;
static struct air recorded; /* the last question that was sent */
static struct random chance;

static struct remote_peer peer(void *context, uint8_t member)
{
	(void)context;
	return (struct remote_peer){.is_heard = ends[member].is_heard,
	                            .is_reachable = ends[member].is_heard,
	                            .is_expected = ends[member].is_expected,
	                            .incarnation = ends[member].incarnation};
}

static void send_datagram(void *context, uint8_t member, uint8_t path, const uint8_t *datagram,
                          size_t length)
{
	struct air one = {.to = member, .length = length};

	((struct end *)context)->sent++;
	ck_assert_uint_eq(path, 0);
	memcpy(one.bytes, datagram, length);
	if (member == 1)
		recorded = one;
	if (air_count < AIR_MAX && random_upto(&chance, 99) >= loss_percent)
		air[air_count++] = one;
}

static bool arrive(const struct air *one)
{
	const struct arrival arrival = {.source = (uint8_t)(1 - one->to), .at = platform_now()};
	struct end *end = &ends[one->to];
	struct message message;

	if (admission_open(&end->admission, one->bytes, one->length, arrival, &message) !=
	    REFUSAL_NONE)
		return false;
	remote_receive(&end->remote, &message);
	return true;
}

/* Delivers what is in the air, in any order. */
static void blow(uv_timer_t *timer)
{
	(void)timer;
	while (air_count > 0) {
		const unsigned i = (unsigned)random_upto(&chance, air_count - 1);
		const struct air one = air[i];

		air[i] = air[--air_count];
		(void)arrive(&one);
	}
}

static bool make(void *context, enum query_subject document, uint64_t, struct buffer *out)
{
	struct end *end = context;

	if (end->made++ < end->late)
		return false;
	if (document != QUERY_STATUS && document != QUERY_FACTS && document != QUERY_CONNECTIONS)
		return true;
	for (size_t i = 0; i < end->size; i++)
		buffer_add(out, "%c", (char)('a' + i * 7 % 26 + i / 1000 % 3));
	return true;
}

static void done(void *context, void *asker, const struct fetch_result *result)
{
	struct end *end = context;

	ck_assert_ptr_eq(asker, end);
	end->is_done = true;
	end->results++;
	end->length = result->text == NULL ? 0 : result->length;
	end->ahead_us = result->ahead_us;
	end->edition = result->edition;
	(void)snprintf(end->why, sizeof end->why, "%s", result->text == NULL ? result->why : "");
	if (result->text != NULL)
		memcpy(end->text, result->text, result->length + 1);
}

static void open_end(uint8_t self, uint8_t keys_of)
{
	struct end *end = &ends[self];
	const struct keys own = sealed_keys(keys_of), other = sealed_keys(1 - self);
	const struct session_names names = {"test", self == 0 ? "a" : "b", self == 0 ? "b" : "a"};
	const struct remote_settings settings = {
	    .config = &end->config,
	    .admission = &end->admission,
	    .loop = &loop.loop,
	    .hooks =
		{.context = end, .peer = peer, .send = send_datagram, .make = make, .done = done},
	};

	memset(end, 0, sizeof *end);
	end->config.setup.self = self;
	end->config.setup.member_count = end->admission.member_count = MEMBERS;
	for (uint8_t i = 0; i < MEMBERS; i++) {
		end->config.setup.members[i].id = 10u + i;
		end->config.members[i].address_count = end->config.members[i].key_count = 1;
	}
	end->admission.pseudonym = envelope_pseudonym(&own.public, "test");
	session_begin(&end->admission.peers[1 - self].session, names, &own.secret, &other.public,
	              1);
	end->is_heard = true;
	end->incarnation = 5;
	end->size = LONG;
	ck_assert_int_eq(remote_open(&end->remote, &settings, NULL), CODE_OK);
}

static void setup(void)
{
	chance = random_announced("remote");
	loop_fixture_open(&loop);
	air_count = loss_percent = 0;
	(void)uv_timer_init(&loop.loop, &wind);
	(void)uv_timer_start(&wind, blow, 1, 1);
	open_end(0, 0);
	open_end(1, 1);
}

static void teardown(void)
{
	for (uint8_t i = 0; i < MEMBERS; i++)
		remote_close(&ends[i].remote);
	uv_close((uv_handle_t *)&wind, NULL);
	loop_fixture_close(&loop);
}

static void ask(enum query_subject document, int limit_ms)
{
	ends[0].is_done = false;
	ck_assert_int_eq(
	    remote_ask(&ends[0].remote, &ends[0], 1, document, span_ms(limit_ms), NULL), CODE_OK);
	ck_assert(loop_fixture_run(&loop, &ends[0].is_done, PATIENCE_MS));
}

static void is_whole(void)
{
	struct buffer expected = {0};

	ck_assert(make(&ends[1], QUERY_STATUS, 0, &expected));
	ck_assert_str_eq(ends[0].why, "");
	ck_assert_uint_eq(ends[0].length, ends[1].size);
	ck_assert_int_eq(memcmp(ends[0].text, expected.text, ends[1].size + 1), 0);
	buffer_clear(&expected);
}

START_TEST(a_document_arrives_whole_and_is_made_once)
{
	const struct instant began = platform_now();

	ask(QUERY_STATUS, PATIENCE_MS);
	ck_assert_uint_eq(ends[1].made, 1);
	is_whole();
	/* Both members read the same clock, so the estimate errs by less than the exchange took. */
	ck_assert_int_le(llabs(ends[0].ahead_us), instant_since(platform_now(), began).ns / 1000);
}
END_TEST

/* As if the last edition had been made long ago. */
static void poll_later(uint64_t known)
{
	struct document *document = &ends[1].remote.answers.documents[QUERY_CONNECTIONS];

	document->made_at = document->continued_at = INSTANT_PAST;
	ends[0].is_done = false;
	ends[0].sent = ends[1].sent = 0;
	ck_assert_int_eq(remote_poll(&ends[0].remote, &ends[0], 1, QUERY_CONNECTIONS, known,
	                             span_ms(PATIENCE_MS), NULL),
	                 CODE_OK);
	ck_assert(loop_fixture_run(&loop, &ends[0].is_done, PATIENCE_MS));
}

START_TEST(a_poll_fetches_a_document_only_if_it_has_changed)
{
	poll_later(0);
	const uint64_t first = ends[0].edition;
	is_whole();

	poll_later(first);
	ck_assert_str_eq(ends[0].why, "it is unchanged");
	ck_assert_uint_le(ends[1].sent, ends[0].sent);

	ends[1].size--;
	poll_later(first);
	is_whole();
}
END_TEST

START_TEST(a_later_process_reuses_no_edition)
{
	poll_later(0);
	const uint64_t first = ends[0].edition;

	remote_close(&ends[1].remote);
	open_end(1, 1);
	ends[1].incarnation++;
	ends[1].size = 10;
	poll_later(first);
	is_whole();
}
END_TEST

START_TEST(facts_from_before_a_check_are_not_sent_after_it)
{
	ends[1].size = 100;
	ask(QUERY_FACTS, PATIENCE_MS);
	ask(QUERY_CHECKED, PATIENCE_MS);
	ends[1].size = 200;
	ask(QUERY_FACTS, PATIENCE_MS);
	ck_assert_uint_eq(ends[0].length, 200);
}
END_TEST

START_TEST(a_third_of_all_datagrams_may_be_lost)
{
	loss_percent = 33;
	ask(QUERY_STATUS, PATIENCE_MS);
	is_whole();
}
END_TEST

START_TEST(a_document_that_takes_time_to_make_is_asked_for_again)
{
	ends[1].late = 2;
	ask(QUERY_STATUS, PATIENCE_MS);
	ck_assert_uint_eq(ends[1].made, 3);
	is_whole();
}
END_TEST

START_TEST(a_member_asks_itself_without_datagrams)
{
	ends[0].is_done = false;
	ck_assert_int_eq(
	    remote_ask(&ends[0].remote, &ends[0], 0, QUERY_STATUS, span_ms(PATIENCE_MS), NULL),
	    CODE_OK);
	(void)uv_timer_stop(&wind);
	ck_assert(loop_fixture_run(&loop, &ends[0].is_done, PATIENCE_MS));
	ck_assert_uint_eq(air_count, 0);
	is_whole();
}
END_TEST

START_TEST(what_a_member_does_not_have_is_said)
{
	ask(QUERY_CONFIG, PATIENCE_MS);
	ck_assert_str_eq(ends[0].why, "the member does not have the requested information");
}
END_TEST

START_TEST(a_silent_member_is_given_up)
{
	loss_percent = 100;
	ask(QUERY_STATUS, 300);
	ck_assert_str_eq(
	    ends[0].why,
	    "the member did not answer in time: is it busy, or the path's MTU below 1280?");
}
END_TEST

START_TEST(a_question_counts_once)
{
	const uint64_t *refused = ends[1].admission.peers[0].refused;

	ends[1].size = 10;
	ask(QUERY_STATUS, PATIENCE_MS);
	ck_assert_uint_eq(refused[REFUSAL_REPLAY], 0);
	for (int i = 0; i < 3; i++)
		ck_assert(arrive(&recorded));
	ck_assert_uint_eq(refused[REFUSAL_REPLAY], 3);
	ck_assert_uint_eq(ends[1].remote.answers.waiting[0].wanted, 0);
	/* Nor does a later life of the daemon, which has forgotten it, answer it. */
	remote_close(&ends[1].remote);
	open_end(1, 1);
	ends[1].incarnation++;
	ck_assert(arrive(&recorded));
	ck_assert_uint_eq(refused[REFUSAL_REPLAY], 1);
	ck_assert_uint_eq(ends[1].remote.answers.waiting[0].wanted, 0);
}
END_TEST

START_TEST(another_key_is_not_understood)
{
	remote_close(&ends[0].remote);
	open_end(0, 2);
	ask(QUERY_STATUS, 2000);
	ck_assert_str_eq(
	    ends[0].why,
	    "the member did not answer in time: is it busy, or the path's MTU below 1280?");
	ck_assert_uint_gt(ends[1].admission.peers[0].refused[REFUSAL_BAD_TAG], 0);
	ck_assert_uint_eq(ends[1].made, 0);
}
END_TEST

START_TEST(strangers_are_not_answered)
{
	const struct arrival arrival = {.source = NO_MEMBER};
	struct message message;

	ends[1].size = 10;
	ask(QUERY_STATUS, PATIENCE_MS);
	ck_assert_int_eq(
	    admission_open(&ends[1].admission, recorded.bytes, recorded.length, arrival, &message),
	    REFUSAL_SOURCE);
}
END_TEST

START_TEST(a_message_that_is_cut_short_is_counted_unless_its_kind_is_unknown)
{
	const struct channel *channel = &ends[0].admission.peers[1].session.to[0];
	struct air one = {.to = 1};

	for (uint8_t kind = MESSAGE_QUERY; kind <= MESSAGE_REPLY + 1; kind++) {
		one.length = envelope_seal(channel, &kind, 1, one.bytes);
		ck_assert(arrive(&one));
	}
	ck_assert_uint_eq(ends[1].admission.peers[0].refused[REFUSAL_MALFORMED], 2);
}
END_TEST

START_TEST(members_that_cannot_answer_are_not_asked)
{
	struct error error;

	ends[1].is_heard = false;
	ck_assert_int_eq(remote_ask(&ends[0].remote, &ends[0], 1, QUERY_STATUS, span_ms(1), &error),
	                 CODE_NOT_FOUND);
	ck_assert_uint_eq(air_count, 0);
}
END_TEST

static void expect_until_it_speaks(bool speaks)
{
	ends[1].is_heard = false;
	ends[1].is_expected = true;
	ck_assert_int_eq(
	    remote_ask(&ends[0].remote, &ends[0], 1, QUERY_STATUS, span_ms(PATIENCE_MS), NULL),
	    CODE_OK);
	ck_assert_uint_eq(air_count, 0);
	ends[1].is_heard = speaks;
	ends[1].is_expected = false;
	ck_assert(loop_fixture_run(&loop, &ends[0].is_done, PATIENCE_MS));
}

START_TEST(a_member_that_is_expected_is_asked_once_it_is_heard)
{
	expect_until_it_speaks(true);
	is_whole();
}
END_TEST

START_TEST(a_member_that_was_expected_in_vain_is_called_silent)
{
	expect_until_it_speaks(false);
	ck_assert_ptr_nonnull(strstr(ends[0].why, "the member is unreachable"));
}
END_TEST

START_TEST(an_asker_that_has_gone_hears_nothing)
{
	const bool never = false;

	ck_assert_int_eq(
	    remote_ask(&ends[0].remote, &ends[0], 1, QUERY_STATUS, span_ms(PATIENCE_MS), NULL),
	    CODE_OK);
	ck_assert_int_eq(
	    remote_ask(&ends[0].remote, &ends[0], 1, QUERY_STATUS, span_ms(PATIENCE_MS), NULL),
	    CODE_OK);
	remote_forget(&ends[0].remote, &ends[0]);
	(void)loop_fixture_run(&loop, &never, 200);
	ck_assert_uint_eq(ends[0].results, 0);
	ask(QUERY_STATUS, PATIENCE_MS);
	is_whole();
}
END_TEST

/* Whatever a member with a key asks for, what leaves in a second is limited. */
START_TEST(a_flood_of_questions_gets_a_limited_answer)
{
	const struct channel *channel = &ends[0].admission.peers[1].session.to[0];
	const uint64_t begun = uv_hrtime();
	struct query question = {.stamp = {.incarnation = 9}, .receiver = 5};
	uint64_t pieces = 0;

	question.document = QUERY_STATUS;
	question.wanted = UINT16_MAX;
	(void)uv_timer_stop(&wind);
	while (uv_hrtime() - begun < 500000000) {
		uint8_t message[MESSAGE_BYTES];
		struct air one = {.to = 1};

		question.stamp.seq++;
		one.length =
		    envelope_seal(channel, message, query_write(&question, message), one.bytes);
		ck_assert(arrive(&one));
		(void)uv_run(&loop.loop, UV_RUN_NOWAIT);
		pieces += air_count;
		air_count = 0;
	}
	ck_assert_uint_gt(pieces, 0);
	ck_assert_uint_le(pieces, 4 * (500 / 4 + 1));
	ck_assert_uint_le(ends[1].made, 1);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_document_arrives_whole_and_is_made_once,
	    a_poll_fetches_a_document_only_if_it_has_changed,
	    a_later_process_reuses_no_edition,
	    facts_from_before_a_check_are_not_sent_after_it,
	    a_third_of_all_datagrams_may_be_lost,
	    a_document_that_takes_time_to_make_is_asked_for_again,
	    a_member_asks_itself_without_datagrams,
	    what_a_member_does_not_have_is_said,
	    a_silent_member_is_given_up,
	    a_question_counts_once,
	    another_key_is_not_understood,
	    strangers_are_not_answered,
	    a_message_that_is_cut_short_is_counted_unless_its_kind_is_unknown,
	    members_that_cannot_answer_are_not_asked,
	    a_member_that_is_expected_is_asked_once_it_is_heard,
	    a_member_that_was_expected_in_vain_is_called_silent,
	    an_asker_that_has_gone_hears_nothing,
	    a_flood_of_questions_gets_a_limited_answer,
	};
	const struct suite suite = {
	    .name = "remote",
	    .setup = setup,
	    .teardown = teardown,
	};
	return suite_run(&suite, tests);
}
