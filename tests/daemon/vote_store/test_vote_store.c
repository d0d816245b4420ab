/* SPDX-License-Identifier: Apache-2.0 */
/*
 * daemon/vote_store/vote_store.h: what every store of votes promises, on a real one. Of many
 * writers one wins each number, and the wrong store is neither read nor written.
 */
#include "daemon/vote_store/vote_store.h"

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/daemon/fixtures/witness_fixture.h"
#include "tests/suite.h"

enum { WRITERS = 4, NUMBERS = 100 };

START_TEST(a_value_replaces_the_one_that_it_follows)
{
	struct store_bench *bench = store_bench_open();

	ck_assert_int_eq(store_bench_read(bench), CODE_OK);
	ck_assert_uint_eq(bench->value.mark.number, 0);
	ck_assert_int_eq(store_bench_write(bench, "one"), CODE_OK);
	store_bench_expect(bench, 1, "one");
	const struct value_mark first = bench->value.mark;
	ck_assert_int_eq(store_bench_write(bench, "two"), CODE_OK);
	store_bench_expect(bench, 2, "two");
	/* Too late: the newest value stays. */
	bench->value.mark = first;
	ck_assert_int_eq(store_bench_write(bench, "late"), CODE_OK);
	store_bench_expect(bench, 2, "two");
	store_bench_close(bench);
}
END_TEST

/* Tells the parent which numbers it got. */
[[noreturn]] static void write_numbers(struct store_bench *bench, unsigned writer, int out)
{
	uint8_t won[NUMBERS + 1] = {0};
	char text[16];

	(void)snprintf(text, sizeof text, "writer %u", writer);
	bench->store = witness_fixture_store(&bench->fixture);
	while (store_bench_read(bench) != CODE_OK)
		;
	while (bench->value.mark.number < NUMBERS) {
		/* Whether it was written tells the next answer. */
		if (store_bench_write(bench, text) != CODE_OK)
			while (store_bench_read(bench) != CODE_OK)
				;
		if (bench->value.mark.number <= NUMBERS &&
		    memcmp(bench->value.bytes, text, strlen(text)) == 0)
			won[bench->value.mark.number] = 1;
	}
	_exit(write(out, won, sizeof won) == sizeof won ? 0 : 1);
}

START_TEST(of_many_writers_one_gets_each_number)
{
	struct store_bench *bench = store_bench_open();
	unsigned winners[NUMBERS + 1] = {0};
	int pipes[WRITERS][2];

	for (unsigned i = 0; i < WRITERS; i++) {
		ck_assert_int_eq(pipe(pipes[i]), 0);
		if (fork() == 0)
			write_numbers(bench, i, pipes[i][1]);
		(void)close(pipes[i][1]);
	}
	for (unsigned i = 0; i < WRITERS; i++) {
		uint8_t won[NUMBERS + 1];
		int status;

		ck_assert_int_eq(read(pipes[i][0], won, sizeof won), sizeof won);
		(void)close(pipes[i][0]);
		(void)wait(&status);
		ck_assert_int_eq(status, 0);
		for (unsigned n = 1; n <= NUMBERS; n++)
			winners[n] += won[n];
	}
	/* A winner whose value was replaced at once does not learn that it was one. */
	for (unsigned n = 1; n <= NUMBERS; n++)
		ck_assert_msg(winners[n] <= 1, "number %u was written %u times", n, winners[n]);
	ck_assert_uint_eq(winners[NUMBERS], 1);
	store_bench_close(bench);
}
END_TEST

START_TEST(a_probe_for_writes_changes_no_value)
{
	struct store_bench *bench = store_bench_open();

	ck_assert_int_eq(store_bench_write(bench, "votes"), CODE_OK);
	ck_assert_int_eq(bench->store->kind->try_write(bench->store, NULL), CODE_OK);
	ck_assert_int_eq(store_bench_read(bench), CODE_OK);
	store_bench_expect(bench, 1, "votes");
	ck_assert_int_eq(bench->store->kind->try_write(bench->store, NULL), CODE_OK);
	ck_assert_int_eq(store_bench_write(bench, "more"), CODE_OK);
	store_bench_expect(bench, 2, "more");
	store_bench_close(bench);
}
END_TEST

START_TEST(a_trial_is_beside_the_votes)
{
	struct store_bench *bench = store_bench_open();

	ck_assert_int_eq(store_bench_write(bench, "votes"), CODE_OK);
	struct store_place place = bench->store->place;
	place.trial = 1;
	struct vote_store *votes = bench->store;
	ck_assert_int_eq(vote_store_open(&bench->store, &place, NULL), CODE_OK);
	ck_assert_int_eq(bench->store->kind->clear(bench->store, NULL), CODE_OK);
	ck_assert_int_eq(store_bench_read(bench), CODE_OK);
	store_bench_expect(bench, 0, "");
	ck_assert_int_eq(store_bench_write(bench, "trial"), CODE_OK);
	store_bench_expect(bench, 1, "trial");
	ck_assert_int_eq(bench->store->kind->clear(bench->store, NULL), CODE_OK);
	ck_assert_int_eq(store_bench_read(bench), CODE_OK);
	store_bench_expect(bench, 0, "");
	bench->store->kind->close(bench->store);
	bench->store = votes;
	ck_assert_int_eq(store_bench_read(bench), CODE_OK);
	store_bench_expect(bench, 1, "votes");
	store_bench_close(bench);
}
END_TEST

/* As one that was deleted, or the wrong one, or a directory that is not mounted. */
START_TEST(a_store_without_identity_stays_empty)
{
	struct store_bench *bench = store_bench_open();

	bench->store->kind->disown(bench->store);
	ck_assert_int_eq(store_bench_write(bench, "one"), CODE_NOT_FOUND);
	ck_assert_int_eq(store_bench_read(bench), CODE_NOT_FOUND);
	ck_assert_ptr_nonnull(strstr(bench->error.text, "witness init"));
	store_bench_close(bench);
}
END_TEST

START_TEST(the_longest_votes_fit)
{
	struct store_bench *bench = store_bench_open();
	const struct value_mark none = {.number = 0};
	uint8_t *bytes = malloc(SEALED_BYTES);

	ck_assert_ptr_nonnull(bytes);
	for (size_t i = 0; i < SEALED_BYTES; i++)
		bytes[i] = (uint8_t)(i * i >> 3);
	ck_assert_int_eq(bench->store->kind->write(bench->store, &none, bytes, SEALED_BYTES,
	                                           &bench->value, NULL),
	                 CODE_OK);
	ck_assert_int_eq(store_bench_read(bench), CODE_OK);
	ck_assert_uint_eq(bench->value.length, SEALED_BYTES);
	ck_assert_mem_eq(bench->value.bytes, bytes, SEALED_BYTES);
	ck_assert_int_eq(store_bench_write(bench, "short"), CODE_OK);
	store_bench_expect(bench, 2, "short");
	free(bytes);
	store_bench_close(bench);
}
END_TEST

START_TEST(a_store_with_another_identity_is_left_alone)
{
	struct store_bench *bench = store_bench_open();
	struct store_place *place = &bench->store->place;
	const struct store_place right = *place;
	bool is_new = true;

	(void)snprintf(place->at.id, sizeof place->at.id, "00112233445566778899aabbccddeeff");
	ck_assert_int_eq(store_bench_write(bench, "one"), CODE_INVALID);
	*place = right;
	(void)snprintf(place->cluster, sizeof place->cluster, "other");
	ck_assert_int_eq(store_bench_write(bench, "one"), CODE_INVALID);
	/* It never becomes another cluster's, and stays what it is for its own. */
	ck_assert_int_eq(bench->store->kind->identify(bench->store, &is_new, NULL), CODE_EXISTS);
	*place = right;
	ck_assert_int_eq(bench->store->kind->identify(bench->store, &is_new, NULL), CODE_OK);
	ck_assert_str_eq(place->at.id, right.at.id);
	ck_assert(!is_new);
	store_bench_close(bench);
}
END_TEST

/* The first argument: only the test of many writers, as where answers are lost. */
int main(int argc, char **argv)
{
	const TTest *const writers[SUITE_TESTS_MAX] = {
	    of_many_writers_one_gets_each_number,
	};
	const TTest *const all[SUITE_TESTS_MAX] = {
	    of_many_writers_one_gets_each_number,        a_value_replaces_the_one_that_it_follows,
	    a_probe_for_writes_changes_no_value,         a_trial_is_beside_the_votes,
	    a_store_without_identity_stays_empty,        the_longest_votes_fit,
	    a_store_with_another_identity_is_left_alone,
	};
	const bool is_whole = argc < 2 || strcmp(argv[1], "writers") != 0;
	return suite_run(&(struct suite){.name = "store", .seconds = 50}, is_whole ? all : writers);
}
