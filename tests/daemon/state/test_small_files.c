/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The small files of the state directory keep the bytes that 0.10.0 reads and writes, so that an
 * upgrade and a downgrade lose nothing.
 */
#include <check.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/io/file.h"
#include "daemon/replica/secret.h"
#include "daemon/state/applied.h"
#include "daemon/state/rehearsals.h"
#include "daemon/state/suspension.h"
#include "proto/base/count.h"
#include "tests/daemon/fixtures/place.h"
#include "tests/suite.h"

enum { TEXT_BYTES = 256 };

static char directory[FILE_PATH_BYTES];

static void store(const char *name, const void *bytes, size_t length)
{
	make_place();
	(void)snprintf(directory, sizeof directory, "%s", path_of("."));
	ck_assert_int_eq(file_replace(path_of(name), bytes, length, nullptr), CODE_OK);
}

static void expect_written(const char *name, const char *expected)
{
	char text[TEXT_BYTES] = "";
	size_t length;
	ck_assert_int_eq(uv_run(uv_default_loop(), UV_RUN_DEFAULT), 0);
	ck_assert_int_eq(
	    file_read(path_of(name), (uint8_t *)text, sizeof text - 1, &length, nullptr), CODE_OK);
	ck_assert_str_eq(text, expected);
	remove_place();
}

START_TEST(a_maintenance_keeps_its_bytes)
{
	static const char file[] = "18446744073709551614 1798000000000 3600000\nnew racks, 100%";
	struct suspension suspension;
	char expected[TEXT_BYTES];
	store("maintenance", file, strlen(file));
	ck_assert_int_eq(
	    suspension_open(&suspension, uv_default_loop(), nullptr, directory, nullptr), CODE_OK);
	ck_assert_uint_eq(suspension.command.counter, UINT64_MAX - 1);
	ck_assert_int_eq(suspension.saved_ms, 1798000000000);
	ck_assert_uint_eq(suspension.command.left_ms, 3600000);
	ck_assert_str_eq(suspension.command.reason, "new racks, 100%");
	suspension_note(&suspension,
	                &(struct disarm_report){.counter = 7, .left_ms = 5, .reason = "a b"});
	(void)snprintf(expected, sizeof expected, "7 %" PRId64 " 5\na b", suspension.saved_ms);
	suspension_close(&suspension);
	expect_written("maintenance", expected);
}
END_TEST

static const char *const damaged[] = {"", "7 1 5", "7 1\nx", "7 -1 5\nx", "7 1 4294967295\nx"};

START_TEST(a_damaged_maintenance_is_ignored)
{
	struct suspension suspension;
	store("maintenance", damaged[_i], strlen(damaged[_i]));
	ck_assert_int_eq(suspension_open(&suspension, nullptr, nullptr, directory, nullptr),
	                 CODE_OK);
	ck_assert_uint_eq(suspension.command.counter, 0);
	suspension_close(&suspension);
	remove_place();
}
END_TEST

START_TEST(rehearsals_keep_their_bytes)
{
	static const char file[] = "gone 5 6\ndb x\nweb-1 1798000000 250\n";
	static const struct setup setup = {.role_count = 2,
	                                   .roles = {{.name = "web-1"}, {.name = "db"}}};
	struct rehearsals rehearsals;
	char expected[TEXT_BYTES];
	store("rehearsals", file, strlen(file));
	ck_assert_int_eq(
	    rehearsals_open(&rehearsals, &setup, uv_default_loop(), nullptr, directory, nullptr),
	    CODE_OK);
	ck_assert_int_eq(rehearsals.roles[0].longest.ns, span_ms(250).ns);
	ck_assert_int_eq(rehearsals.roles[1].at, 0);
	rehearsals_note(&rehearsals, 1, span_ms(9));
	(void)snprintf(expected, sizeof expected, "web-1 1798000000 250\ndb %" PRId64 " 9\n",
	               rehearsals.roles[1].at);
	rehearsals_close(&rehearsals);
	expect_written("rehearsals", expected);
}
END_TEST

START_TEST(a_replication_secret_is_one_line_of_digits)
{
	struct copy_secret secret;
	char file[2 * sizeof secret.saved + 1];
	for (size_t i = 0; i < sizeof file - 1; i++)
		file[i] = "0123456789abcdef"[i % 15];
	file[sizeof file - 1] = '\n';
	store("secret.db", file, sizeof file);
	copy_secret_read(&secret, &(struct copies_settings){.state_dir = directory}, "db");
	ck_assert_uint_eq(strlen(secret.text), 2 * (size_t)REPLICATION_SECRET_BYTES);
	ck_assert_mem_eq(secret.text, file, strlen(secret.text));
	remove_place();
}
END_TEST

START_TEST(the_applied_record_is_a_digest_in_host_order)
{
	const uint64_t record[3] = {0x1122334455667788};
	store("applied", record, sizeof record);
	ck_assert_uint_eq(applied_digest(directory), record[0]);
	remove_place();
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_maintenance_keeps_its_bytes,
	    rehearsals_keep_their_bytes,
	    a_replication_secret_is_one_line_of_digits,
	    the_applied_record_is_a_digest_in_host_order,
	};
	const struct suite suite = {
	    .name = "small files",
	    .loops = {{a_damaged_maintenance_is_ignored, COUNT_OF(damaged)}}};
	return suite_run(&suite, tests);
}
