/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The test vectors of failoverd-protocol(7), read from that manual. They were computed from its
 * text without this code or libsodium: a difference cuts off every member of an older version.
 */
#include <check.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "proto/wire/query.h"
#include "proto/wire/statement.h"
#include "tests/suite.h"

enum { VALUE_COLUMN = 12 };

static struct secret_key secret; /* of alpha */
static struct session session;   /* with beta */

/* A value follows its name, and continues on the lines that begin with a blank. */
static void expect(const char *name, const void *bytes, size_t length)
{
	char line[256], start[32], hex[2 * DATAGRAM_BYTES + 1];
	FILE *manual = fopen(MANUAL, "r");
	bool is_within = false;
	size_t at = 0;

	ck_assert_ptr_nonnull(manual);
	sodium_bin2hex(hex, sizeof hex, bytes, length);
	snprintf(start, sizeof start, "%-*s", VALUE_COLUMN, name);
	while (fgets(line, sizeof line, manual) != NULL) {
		is_within =
		    strncmp(line, start, VALUE_COLUMN) == 0 || (is_within && line[0] == ' ');
		if (!is_within)
			continue;
		const size_t digits = strcspn(line + VALUE_COLUMN, "\r\n");
		ck_assert_msg(strncmp(hex + at, line + VALUE_COLUMN, digits) == 0, "%s is %s", name,
		              hex);
		at += digits;
	}
	fclose(manual);
	ck_assert_msg(at == 2 * length, "%s is %s", name, hex);
}

static void setup(void)
{
	uint8_t seed[crypto_sign_SEEDBYTES];
	struct public_key alpha, beta;

	memset(seed, 2, sizeof seed);
	ck_assert_int_eq(crypto_sign_seed_keypair(beta.bytes, secret.bytes, seed), 0);
	memset(seed, 1, sizeof seed);
	ck_assert_int_eq(crypto_sign_seed_keypair(alpha.bytes, secret.bytes, seed), 0);
	session_begin(&session, (struct session_names){"demo", "alpha", "beta"}, &secret, &beta, 1);
}

START_TEST(keys_are_derived_as_the_manual_says)
{
	const struct public_key own = auth_public_key(&secret);
	const struct symmetric_key pair = auth_shared_key(&secret, session.keys, "demo");

	expect("alpha", &own, sizeof own);
	expect("beta", session.keys, sizeof own);
	expect("pair key", &pair, sizeof pair);
	expect("cipher key", &session.to->cipher_key, sizeof pair);
	expect("nonce key", &session.to->nonce_key, sizeof pair);
}
END_TEST

START_TEST(a_page_and_its_renewal_have_the_bytes_of_the_manual)
{
	static struct statement statement;
	struct heartbeat page = {
	    .cluster = name_id("demo"),
	    .sender = name_id("alpha"),
	    .stamp = {1, 0x10002},
	    .timing = {span_ms(200), span_ms(2000), span_ms(500)},
	    .voters = 3,
	    .config = 4,
	    .has_clock = true,
	    .clock = {span_ms(1000).ns},
	    .echo_count = 1,
	    .echoes = {{name_id("beta"), {5, 0x60007}, 100, 1, {{0, 100, 0}}}},
	};
	struct confirmation peer = {0};
	uint8_t message[MESSAGE_BYTES], datagram[DATAGRAM_BYTES];

	ck_assert_int_eq(statement_add(&statement, &page, &secret, NULL), CODE_OK);
	ck_assert(statement_finish(&statement));
	expect("page", message, statement_message(&statement, &peer, 0, page.clock, message));

	page.stamp.seq++;
	peer = (struct confirmation){
	    .ours = statement.digest, .ours_until = INSTANT_NEVER, .theirs = 9};
	ck_assert_int_eq(statement_add(&statement, &page, &secret, NULL), CODE_OK);
	ck_assert(statement_finish(&statement));
	const size_t length = statement_message(&statement, &peer, 0, page.clock, message);
	expect("renewal", message, length);
	expect("datagram", datagram, envelope_seal(session.to, message, length, datagram));
}
END_TEST

START_TEST(a_question_has_the_bytes_of_the_manual)
{
	const struct query query = {
	    .stamp = {1, 2}, .receiver = 5, .document = QUERY_STATUS, .wanted = 0xffff};
	uint8_t message[MESSAGE_BYTES];

	expect("question", message, query_write(&query, message));
}
END_TEST

START_TEST(the_digest_of_a_match_is_made_as_the_manual_says)
{
	static const uint8_t zeros[40];
	uint8_t bytes[8];
	uint64_t digest = 0;

	session.heard_until = INSTANT_NEVER;
	ck_assert(session_digest(&session, zeros, sizeof zeros, (struct instant){0}, &digest));
	for (size_t i = sizeof bytes; i-- > 0; digest >>= 8)
		bytes[i] = (uint8_t)digest;
	expect("match", bytes, sizeof bytes);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    keys_are_derived_as_the_manual_says,
	    a_page_and_its_renewal_have_the_bytes_of_the_manual,
	    a_question_has_the_bytes_of_the_manual,
	    the_digest_of_a_match_is_made_as_the_manual_says,
	};
	return suite_run(&(struct suite){.name = "vectors", .setup = setup}, tests);
}
