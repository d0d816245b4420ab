/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The exchange of the replication secret, between three nodes and a witness.
 */
#include "proto/replica/secret.h"

#include <check.h>
#include <string.h>

#include "proto/base/setup.h"
#include "tests/suite.h"

enum { ALPHA, BETA, GAMMA, WITNESS, HOSTS };
enum { PAIR = 3, TRIO = 7, EVERYBODY = 15, RETRY_MS = 200 };

struct letter {
	uint8_t bytes[MESSAGE_BYTES];
	size_t length;
};

static struct secret_exchange hosts[HOSTS];
static struct secret_source owner;
static struct instant now;
static uint32_t draws;

static void count_up(void *bytes, size_t size)
{
	draws++;
	memset(bytes, 0, size);
	memcpy(bytes, &draws, sizeof draws);
}

static void start(uint8_t host, uint16_t nodes, const struct replication_secret *stored)
{
	const struct secret_settings settings = {.role = 1,
	                                         .nodes = nodes,
	                                         .self = host,
	                                         .holders = {{(uint8_t)nodes}},
	                                         .retry = span_ms(RETRY_MS),
	                                         .random = count_up};
	secret_begin(&hosts[host], &settings, stored);
}

static struct letter update(uint8_t host)
{
	struct letter request = {0};
	request.length = secret_update(&hosts[host], owner, now, request.bytes);
	return request;
}

static struct letter deliver(uint8_t from, uint8_t to, struct letter letter)
{
	struct letter reply = {0};
	reply.length = secret_receive(&hosts[to], from, letter.bytes, letter.length, reply.bytes);
	return reply;
}

static void fetch(uint8_t host)
{
	deliver(owner.node, host, deliver(host, owner.node, update(host)));
}

static void promote(uint8_t host)
{
	owner = (struct secret_source){.node = host, .epoch = owner.epoch + 1};
	ck_assert_uint_eq(update(host).length, 0);
}

static void reload(uint8_t host, uint16_t nodes)
{
	const struct replication_secret stored = hosts[host].secret;
	start(host, nodes, &stored);
	owner.incarnation += owner.node == host;
	fetch(host);
}

static bool agree(uint8_t a, uint8_t b)
{
	return memcmp(hosts[a].secret.bytes, hosts[b].secret.bytes, REPLICATION_SECRET_BYTES) == 0;
}

/* The witness acts as if it were a node of the role. */
static void begin(void)
{
	for (uint8_t host = 0; host < HOSTS; host++)
		start(host, host == WITNESS ? EVERYBODY : TRIO, NULL);
	promote(ALPHA);
}

START_TEST(replicas_adopt_the_secret_and_it_outlasts_reloads_and_takeovers)
{
	begin();
	ck_assert(!agree(ALPHA, BETA) && !hosts[BETA].is_confirmed);
	fetch(BETA);
	fetch(GAMMA);
	ck_assert(hosts[BETA].is_confirmed);
	reload(ALPHA, TRIO);
	promote(BETA);
	ck_assert(agree(ALPHA, GAMMA) && agree(BETA, GAMMA));
}
END_TEST

START_TEST(a_request_is_repeated_until_it_is_answered)
{
	begin();
	ck_assert_uint_gt(update(BETA).length, 0);
	ck_assert_uint_eq(update(BETA).length, 0);
	now = instant_plus(now, span_ms(RETRY_MS));
	fetch(BETA);
	ck_assert(agree(ALPHA, BETA));
	now = instant_plus(now, span_ms(RETRY_MS));
	ck_assert_uint_eq(update(BETA).length, 0);
}
END_TEST

START_TEST(a_node_that_never_got_the_secret_can_take_over)
{
	begin();
	fetch(GAMMA);
	promote(BETA);
	fetch(ALPHA);
	fetch(GAMMA);
	ck_assert(agree(BETA, ALPHA) && agree(BETA, GAMMA));
}
END_TEST

START_TEST(a_witness_gets_no_reply_and_is_not_asked)
{
	begin();
	ck_assert_uint_eq(deliver(WITNESS, ALPHA, update(WITNESS)).length, 0);
	promote(WITNESS);
	ck_assert_uint_eq(update(BETA).length, 0);
}
END_TEST

START_TEST(a_witness_plants_no_secret_even_if_it_knows_the_nonce)
{
	begin();
	const struct letter request = update(BETA);
	promote(WITNESS);
	const struct letter reply = deliver(BETA, WITNESS, request);
	ck_assert_uint_gt(reply.length, 0);
	deliver(WITNESS, BETA, reply);
	update(BETA);
	deliver(WITNESS, BETA, reply);
	ck_assert(!agree(WITNESS, BETA));
}
END_TEST

START_TEST(a_reply_that_is_old_or_short_or_for_another_role_is_ignored)
{
	begin();
	const struct letter old = deliver(BETA, ALPHA, update(BETA));
	reload(ALPHA, PAIR);
	const struct letter reply = deliver(BETA, ALPHA, update(BETA));
	struct letter wrong = reply;
	deliver(ALPHA, BETA, old);
	for (wrong.length = 0; wrong.length < reply.length; wrong.length++)
		deliver(ALPHA, BETA, wrong);
	wrong.bytes[1] ^= 1;
	deliver(ALPHA, BETA, wrong);
	ck_assert(!hosts[BETA].is_confirmed);
	deliver(ALPHA, BETA, reply);
	ck_assert(agree(ALPHA, BETA));
}
END_TEST

START_TEST(a_removed_node_does_not_get_the_next_secret_from_one_that_has_yet_to_reload)
{
	begin();
	fetch(GAMMA);
	reload(ALPHA, PAIR);
	fetch(BETA);
	ck_assert(agree(ALPHA, BETA) && !agree(ALPHA, GAMMA));
	ck_assert_uint_eq(deliver(GAMMA, BETA, update(GAMMA)).length, 0);
	promote(BETA);
	fetch(GAMMA);
	ck_assert(!agree(ALPHA, GAMMA));
	fetch(ALPHA);
	promote(ALPHA);
	ck_assert(!agree(ALPHA, GAMMA));
}
END_TEST

START_TEST(a_node_cannot_prepare_a_secret_that_outlasts_its_removal)
{
	begin();
	promote(GAMMA);
	hosts[GAMMA].secret.holders = (struct secret_holders){{PAIR}};
	fetch(ALPHA);
	ck_assert(agree(ALPHA, GAMMA));
	reload(ALPHA, PAIR);
	promote(ALPHA);
	ck_assert(!agree(ALPHA, GAMMA));
}
END_TEST

START_TEST(the_holders_depend_on_the_keys_but_not_on_their_order)
{
	struct public_key keys[][3] = {
	    {{{1}}, {{2}}, {{3}}}, {{{3}}, {{2}}, {{1}}}, {{{1}}, {{2}}, {{4}}}};
	struct secret_holders holders[3];
	for (size_t i = 0; i < 3; i++)
		holders[i] = secret_holders_of(keys[i], 3);
	ck_assert_mem_eq(&holders[0], &holders[1], sizeof *holders);
	ck_assert_mem_ne(&holders[0], &holders[2], sizeof *holders);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    replicas_adopt_the_secret_and_it_outlasts_reloads_and_takeovers,
	    a_request_is_repeated_until_it_is_answered,
	    a_node_that_never_got_the_secret_can_take_over,
	    a_witness_gets_no_reply_and_is_not_asked,
	    a_witness_plants_no_secret_even_if_it_knows_the_nonce,
	    a_reply_that_is_old_or_short_or_for_another_role_is_ignored,
	    a_removed_node_does_not_get_the_next_secret_from_one_that_has_yet_to_reload,
	    a_node_cannot_prepare_a_secret_that_outlasts_its_removal,
	    the_holders_depend_on_the_keys_but_not_on_their_order,
	};
	return suite_run(&(struct suite){.name = "replication_secret"}, tests);
}
