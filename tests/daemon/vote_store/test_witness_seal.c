/* SPDX-License-Identifier: Apache-2.0 */
/*
 * daemon/vote_store/seal.c: what a node has written for this store of this cluster is read as it
 * was, and nothing else is.
 */
#include "daemon/vote_store/seal.h"

#include <check.h>
#include <string.h>

#include "tests/daemon/fixtures/witness_fixture.h"
#include "tests/suite.h"

static struct witness_fixture fixture;
static struct witness_votes votes, again;
static uint8_t sealed[SEALED_BYTES];

static size_t seal(void)
{
	witness_fixture_votes(&fixture, BETA, 17, &votes);
	return witness_seal(&fixture.config, SHARE, 1, &votes, &fixture.secrets[BETA], sealed);
}

static enum code unseal(size_t length)
{
	struct error error;
	const enum code code =
	    witness_unseal(&fixture.config, SHARE, 1, sealed, length, &again, &error);

	ck_assert(code == CODE_OK || error.text[0] != '\0');
	return code;
}

static void open_fixture(void)
{
	witness_fixture_open(&fixture, 1000);
}

static void close_fixture(void)
{
	witness_fixture_close(&fixture);
}

START_TEST(votes_are_read_as_they_were_written)
{
	ck_assert_int_eq(unseal(seal()), CODE_OK);
	ck_assert_mem_eq(&again, &votes, sizeof votes);
}
END_TEST

START_TEST(every_changed_byte_and_every_cut_is_noticed)
{
	const size_t length = seal();

	for (size_t i = 0; i < length; i++) {
		sealed[i] ^= 0x20;
		ck_assert_int_ne(unseal(length), CODE_OK);
		sealed[i] ^= 0x20;
		ck_assert_int_ne(unseal(i), CODE_OK);
	}
	ck_assert_int_eq(unseal(length), CODE_OK);
}
END_TEST

START_TEST(votes_of_another_store_or_writer_are_none)
{
	const size_t length = seal();
	char *id = fixture.config.members[SHARE].store.id;

	id[0] = id[0] == '0' ? '1' : '0';
	ck_assert_int_eq(unseal(length), CODE_DAMAGED);
	ck_assert(!witness_read_unverified(&fixture.config, SHARE, 1, sealed, length, &again));
	id[0] = id[0] == '0' ? '1' : '0';
	/* Alpha signs in the name of beta. */
	(void)witness_seal(&fixture.config, SHARE, 1, &votes, &fixture.secrets[ALPHA], sealed);
	ck_assert_int_eq(unseal(length), CODE_DENIED);
	/* Beta is no member any more. */
	(void)seal();
	fixture.config.setup.members[BETA].id++;
	ck_assert_int_eq(unseal(length), CODE_DAMAGED);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    votes_are_read_as_they_were_written,
	    every_changed_byte_and_every_cut_is_noticed,
	    votes_of_another_store_or_writer_are_none,
	};
	const struct suite suite = {
	    .name = "seal",
	    .setup = open_fixture,
	    .teardown = close_fixture,
	};
	return suite_run(&suite, tests);
}
