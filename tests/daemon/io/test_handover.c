/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The hand-over record: what the next worker finds, when it is written, and its limits.
 */
#include "daemon/io/handover.h"

#include <check.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/base/timer.h"
#include "daemon/io/file.h"
#include "daemon/io/run_file.h"
#include "tests/daemon/fixtures/place.h"
#include "tests/suite.h"

struct worker {
	char run_dir[FILE_PATH_BYTES];
	uv_loop_t loop;
	struct handover *record;
};

static void begin(struct worker *worker)
{
	(void)snprintf(worker->run_dir, sizeof worker->run_dir, "%s", path_of("."));
	ck_assert_int_eq(uv_loop_init(&worker->loop), 0);
	worker->record = handover_open(worker->run_dir, &worker->loop, NULL);
	ck_assert_ptr_nonnull(worker->record);
}

static void end(struct worker *worker)
{
	handover_close(worker->record);
	(void)uv_run(&worker->loop, UV_RUN_DEFAULT);
	ck_assert_int_eq(uv_loop_close(&worker->loop), 0);
}

static void ignore(void *context)
{
	(void)context;
}

/* Timers ring in the order of their deadlines. */
static void run_for(struct worker *worker, int64_t ms)
{
	struct timer *timer = timer_open(&worker->loop, ignore, NULL);
	timer_set(timer, span_ms(ms));
	(void)uv_run(&worker->loop, UV_RUN_DEFAULT);
	timer_close(timer);
}

static void put(struct worker *worker, const char *key, int value)
{
	handover_put(worker->record, HANDOVER_HOOKS, key, &value, sizeof value);
}

/* The value that a command finds in the file, or -1. */
static int saved(const char *key)
{
	int value = -1;
	struct handover *record = handover_open(path_of("."), NULL, NULL);
	(void)handover_get(record, HANDOVER_HOOKS, key, &value, sizeof value);
	handover_remove(record, HANDOVER_HOOKS, key); /* which must not reach the file */
	handover_close(record);
	return value;
}

START_TEST(the_last_value_of_each_section_and_key_is_handed_over)
{
	struct worker worker;
	begin(&worker);
	put(&worker, "web", 1);
	put(&worker, "web2", 2);
	put(&worker, "gone", 3);
	put(&worker, "web", 4);
	handover_put(worker.record, HANDOVER_STRAYS, "web", "abcd", 4);
	handover_put(worker.record, HANDOVER_HOOKS, "short", "a", 1);
	handover_remove(worker.record, HANDOVER_HOOKS, "gone");
	end(&worker);
	ck_assert(saved("web") == 4 && saved("web2") == 2 && saved("web") == 4);
	ck_assert(saved("gone") == -1 && saved("short") == -1);
}
END_TEST

START_TEST(changes_are_written_later_and_an_equal_value_is_no_change)
{
	struct worker worker;
	begin(&worker);
	put(&worker, "web", 1);
	ck_assert_int_eq(saved("web"), -1);
	run_for(&worker, HANDOVER_DELAY_MS);
	ck_assert_int_eq(saved("web"), 1);
	file_remove(path_of("handover"));
	put(&worker, "web", 1);
	end(&worker);
	ck_assert_int_eq(saved("web"), -1);
}
END_TEST

START_TEST(a_failed_write_is_repeated)
{
	struct worker worker;
	begin(&worker);
	ck_assert_int_eq(mkdir(path_of("handover"), 0700), 0);
	put(&worker, "web", 1);
	run_for(&worker, HANDOVER_DELAY_MS);
	ck_assert_int_eq(rmdir(path_of("handover")), 0);
	run_for(&worker, 1000);
	ck_assert_int_eq(saved("web"), 1);
	end(&worker);
}
END_TEST

static size_t sample(uint8_t bytes[256])
{
	struct worker worker;
	size_t length;
	begin(&worker);
	put(&worker, "web", 1);
	put(&worker, "db", 2);
	end(&worker);
	ck_assert_int_eq(file_read(path_of("handover"), bytes, 256, &length, NULL), CODE_OK);
	return length;
}

static bool is_trusted(const uint8_t *bytes, size_t length)
{
	ck_assert(run_file_replace(path_of("."), "handover", (const char *)bytes, length, NULL) ==
	          CODE_OK);
	return saved("web") != -1 || saved("db") != -1;
}

START_TEST(a_damaged_file_is_empty)
{
	uint8_t bytes[256];
	const size_t length = sample(bytes);
	for (size_t i = 0; i < length; i++) {
		ck_assert(!is_trusted(bytes, i));
		bytes[i] ^= 1;
		ck_assert(!is_trusted(bytes, length));
		bytes[i] ^= 1;
	}
	ck_assert(is_trusted(bytes, length));
}
END_TEST

START_TEST(another_version_or_boot_or_a_wrong_length_is_empty_despite_its_checksum)
{
	enum { VERSION = 7, BOOT = 8, VALUE = 34, LAST_LENGTH = 42 };
	static const size_t offsets[] = {VERSION, BOOT, VALUE, LAST_LENGTH};
	static const uint8_t key[32] = "failoverd hand-over";
	uint8_t bytes[256];
	const size_t length = sample(bytes);
	bytes[offsets[_i]]++;
	crypto_onetimeauth_poly1305(bytes + length - 16, bytes, length - 16, key);
	ck_assert(is_trusted(bytes, length) == (offsets[_i] == VALUE));
}
END_TEST

START_TEST(a_full_record_drops_only_what_this_worker_never_used)
{
	struct worker worker;
	char key[16];
	begin(&worker);
	for (int i = 0; i < HANDOVER_ENTRIES_MAX; i++) {
		(void)snprintf(key, sizeof key, "%d", i);
		put(&worker, key, i);
	}
	put(&worker, "more", 1);
	end(&worker);
	ck_assert(saved("more") == -1 && saved("8") == 8);
	begin(&worker);
	ck_assert(handover_get(worker.record, HANDOVER_HOOKS, "7", &(int){0}, sizeof(int)));
	put(&worker, "more", 1);
	void *huge = calloc(1, HANDOVER_BYTES_MAX);
	handover_put(worker.record, HANDOVER_HOOKS, "huge", huge, HANDOVER_BYTES_MAX);
	free(huge);
	end(&worker);
	ck_assert(saved("more") == 1 && saved("7") == 7 && saved("8") == -1);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_last_value_of_each_section_and_key_is_handed_over,
	    changes_are_written_later_and_an_equal_value_is_no_change,
	    a_failed_write_is_repeated,
	    a_damaged_file_is_empty,
	    a_full_record_drops_only_what_this_worker_never_used,
	};
	const struct suite suite = {
	    .name = "handover",
	    .setup = make_place,
	    .teardown = remove_place,
	    .loops = {{another_version_or_boot_or_a_wrong_length_is_empty_despite_its_checksum, 4}},
	};
	return suite_run(&suite, tests);
}
