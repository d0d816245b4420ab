/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The contract of vote_store.h while calls of Windows fail. stores.py provides the store, and
 * describes it in the environment variables STORE_*.
 */
#include "daemon/vote_store/vote_store.h"

#include <check.h>
#include <sodium.h>
#include <stdlib.h>

#include "config/schema.h"
#include "tests/suite.h"
#include "tests/windows/injection/injector.h"
#include "tests/windows/injection/sweep.h"

static struct store_place place;
/* Another node's view of the store. None of its calls fails. */
static struct vote_store *other;

static const char *setting(const char *name)
{
	return getenv(name) != NULL ? getenv(name) : "";
}

static void describe_place(void)
{
	struct config_store *at = &place.at;
	place = (struct store_place){.cluster = "ledger", .patience = span_ms(60000)};
	while (strcmp(witness_type_word(place.type), setting("STORE_TYPE")) != 0)
		ck_assert_int_lt(++place.type, WITNESS_TYPES);
	(void)snprintf(at->path, sizeof at->path, "%s", setting("STORE_PATH"));
	(void)snprintf(at->urls[0], sizeof at->urls[0], "%s", setting("STORE_URL"));
	at->url_count = at->urls[0][0] != '\0';
	(void)snprintf(at->login, sizeof at->login, "%s", setting("STORE_LOGIN"));
	(void)snprintf(at->password_file, sizeof at->password_file, "%s", setting("STORE_SECRET"));
	(void)snprintf(at->ca, sizeof at->ca, "%s", setting("STORE_CA"));
	(void)snprintf(at->certificate, sizeof at->certificate, "%s", setting("STORE_CLIENT"));
}

static struct store_value read_truth(void)
{
	struct store_value value;
	struct error error;
	ck_assert_msg(other->kind->read(other, &value, &error) == CODE_OK, "%s", error.text);
	return value;
}

static bool is_same(const struct store_value *a, const struct store_value *b)
{
	return value_mark_equal(&a->mark, &b->mark) && a->length == b->length &&
	       memcmp(a->bytes, b->bytes, a->length) == 0;
}

struct vote {
	uint8_t bytes[32];
};

static struct vote new_vote(void)
{
	struct vote vote;
	randombytes_buf(&vote, sizeof vote);
	return vote;
}

static bool has_vote(const struct store_value *value, const struct vote *vote)
{
	return value->length == sizeof *vote && memcmp(value->bytes, vote, sizeof *vote) == 0;
}

static enum code write_vote(struct vote_store *store, const struct store_value *follows,
                            const struct vote *vote, struct store_value *newest,
                            struct error *error)
{
	return store->kind->write(store, &follows->mark, vote->bytes, sizeof *vote, newest, error);
}

static struct store_value let_the_other_vote(void)
{
	const struct store_value before = read_truth();
	const struct vote vote = new_vote();
	struct store_value after;
	ck_assert_int_eq(write_vote(other, &before, &vote, &after, NULL), CODE_OK);
	ck_assert(has_vote(&after, &vote));
	return after;
}

static void open_other(void)
{
	struct error error;
	bool is_new;
	describe_place();
	ck_assert_msg(vote_store_open(&other, &place, &error) == CODE_OK &&
	                  other->kind->identify(other, &is_new, &error) == CODE_OK,
	              "%s", error.text);
	place = other->place;
	(void)let_the_other_vote();
}

static void close_store(struct vote_store *store)
{
	if (store != NULL)
		store->kind->close(store);
}

static void close_other(void)
{
	close_store(other);
	sweep_judge();
}

/* The first three codes say that the store is absent or belongs to others. */
static void expect_cause(enum code code, const struct error *error)
{
	sweep_expect(code != CODE_NOT_FOUND && code != CODE_INVALID && code != CODE_EXISTS &&
	                 sweep_is_named(error->text),
	             error->text);
}

START_TEST(a_read_gives_the_newest_vote_or_names_its_cause)
{
	const struct store_value truth = read_truth();
	while (sweep_next()) {
		struct vote_store *store = NULL;
		struct store_value found;
		struct error error;
		sweep_begin();
		enum code code = vote_store_open(&store, &place, &error);
		if (code == CODE_OK)
			code = store->kind->read(store, &found, &error);
		sweep_end();
		if (code == CODE_OK)
			sweep_expect(is_same(&found, &truth), "it has read something else");
		else
			expect_cause(code, &error);
		close_store(store);
	}
}
END_TEST

/* A failed write can still be on its way to the server. Only one write can follow `before`, so a
 * rival write decides whether it counts. Returns the rival's value if that won, else `before`. */
static struct store_value race_late_write(const struct store_value *before)
{
	const struct vote rival = new_vote();
	struct store_value after;
	ck_assert_int_eq(write_vote(other, before, &rival, &after, NULL), CODE_OK);
	return has_vote(&after, &rival) ? after : *before;
}

/* In the second loop another node has voted since the writer's last read. The writer keeps its
 * store, so what a failure has left in it shows in the read that follows. */
START_TEST(a_write_never_pretends_and_never_overwrites_a_newer_vote)
{
	struct vote_store *store = NULL;
	struct store_value known, found;
	struct error error;
	ck_assert_int_eq(vote_store_open(&store, &place, NULL), CODE_OK);
	ck_assert_int_eq(store->kind->read(store, &known, NULL), CODE_OK);
	while (sweep_next()) {
		struct store_value before = _i == 1 ? let_the_other_vote() : known;
		const struct vote vote = new_vote();
		sweep_begin();
		const enum code code = write_vote(store, &known, &vote, &found, &error);
		sweep_end();
		const struct store_value at_once = read_truth();
		/* After an error, the write may take effect as late as with the next read. */
		ck_assert_int_eq(store->kind->read(store, &known, NULL), CODE_OK);
		if (code != CODE_OK && is_same(&at_once, &before) && is_same(&known, &before)) {
			before = race_late_write(&before);
			ck_assert_int_eq(store->kind->read(store, &known, NULL), CODE_OK);
		}
		const struct store_value truth = read_truth();
		const bool is_written = _i == 0 && has_vote(&truth, &vote);
		sweep_expect(is_same(&known, &truth), "the next read is wrong");
		sweep_expect(is_written || is_same(&truth, &before), "a vote is lost");
		if (code == CODE_OK)
			sweep_expect(is_same(&found, &at_once) && is_written == (_i == 0),
			             "the answer differs from the store");
		else
			expect_cause(code, &error);
	}
	close_store(store);
}
END_TEST

START_TEST(a_store_that_is_in_use_never_gets_a_new_identity)
{
	const struct store_value truth = read_truth();
	while (sweep_next()) {
		struct vote_store *store = NULL;
		struct error error;
		bool is_new = false;
		ck_assert_int_eq(vote_store_open(&store, &place, NULL), CODE_OK);
		sweep_begin();
		const enum code code = store->kind->identify(store, &is_new, &error);
		sweep_end();
		if (code == CODE_OK)
			sweep_expect(!is_new && strcmp(store->place.at.id, place.at.id) == 0,
			             "it has a new identity");
		else
			expect_cause(code, &error);
		close_store(store);
		const struct store_value after = read_truth();
		sweep_expect(is_same(&after, &truth), "a vote is lost");
	}
}
END_TEST

/* The certificate of that server has its address as the common name, which does not count beside
 * the alternative name of another host. */
START_TEST(a_false_server_is_never_accepted)
{
	describe_place();
	while (sweep_next()) {
		struct vote_store *store = NULL;
		struct store_value found;
		struct error error;
		sweep_begin();
		if (vote_store_open(&store, &place, &error) == CODE_OK)
			ck_assert_int_ne(store->kind->read(store, &found, &error), CODE_OK);
		sweep_end();
		sweep_expect(strstr(error.text, "is for impostor, not for") != NULL ||
		                 sweep_is_named(error.text),
		             error.text);
		close_store(store);
	}
}
END_TEST

int main(void)
{
	const TTest *const refusals[SUITE_TESTS_MAX] = {a_false_server_is_never_accepted};
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_read_gives_the_newest_vote_or_names_its_cause,
	    a_store_that_is_in_use_never_gets_a_new_identity,
	};
	const struct suite suite = {
	    .name = "failing witnesses",
	    .setup = open_other,
	    .teardown = close_other,
	    .loops = {{a_write_never_pretends_and_never_overwrites_a_newer_vote, 2}}};
	if (sodium_init() < 0)
		return EXIT_FAILURE;
	injector_install();
	if (getenv("STORE_IS_FALSE") != NULL)
		return suite_run(&(struct suite){.name = "false witness", .teardown = sweep_judge},
		                 refusals);
	return suite_run(&suite, tests);
}
