/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The background writer of small files.
 */
#include "daemon/io/writer.h"

#include <check.h>
#include <stdlib.h>

#include "tests/daemon/fixtures/place.h"
#include "tests/suite.h"

struct owner {
	uv_loop_t loop;
	struct writer *writer;
	int value;
	unsigned encoded, written, failed;
};

static void encode(void *context, struct buffer *content)
{
	struct owner *owner = context;
	owner->encoded++;
	buffer_add(content, "%d", owner->value);
}

static void written(void *context, bool has_failed)
{
	struct owner *owner = context;
	owner->written++;
	owner->failed += has_failed;
}

static void open_owner(struct owner *owner, const char *name)
{
	const struct writer_settings settings = {
	    .loop = &owner->loop, .context = owner, .encode = encode, .written = written};
	*owner = (struct owner){0};
	ck_assert_int_eq(uv_loop_init(&owner->loop), 0);
	ck_assert_int_eq(writer_open(&owner->writer, path_of("."), name, &settings, NULL), CODE_OK);
}

static void close_owner(struct owner *owner)
{
	writer_close(owner->writer);
	(void)uv_run(&owner->loop, UV_RUN_DEFAULT);
	ck_assert_int_eq(uv_loop_close(&owner->loop), 0);
}

static void save_three(struct owner *owner)
{
	for (int i = 101; i <= 103; i++) {
		owner->value = i;
		writer_save(owner->writer);
	}
}

static void expect_file(size_t limit, const char *expected)
{
	struct owner reader;
	open_owner(&reader, "file");
	char *text = writer_load(reader.writer, limit, NULL);
	ck_assert_str_eq(text, expected);
	free(text);
	close_owner(&reader);
}

START_TEST(changes_during_a_write_share_the_next)
{
	struct owner owner;
	make_place();
	expect_file(3, "");
	open_owner(&owner, "file");
	save_three(&owner);
	(void)uv_run(&owner.loop, UV_RUN_DEFAULT);
	ck_assert_uint_eq(owner.encoded, 2);
	ck_assert_uint_eq(owner.written, 2);
	ck_assert_uint_eq(owner.failed, 0);
	close_owner(&owner);
	expect_file(3, "103");
	expect_file(2, "");
	remove_place();
}
END_TEST

START_TEST(the_last_change_is_written_after_closing)
{
	struct owner owner;
	make_place();
	open_owner(&owner, "file");
	save_three(&owner);
	close_owner(&owner);
	ck_assert_uint_eq(owner.written, 0);
	expect_file(3, "103");
	remove_place();
}
END_TEST

START_TEST(a_failure_is_reported_and_not_retried)
{
	struct owner owner;
	make_place();
	open_owner(&owner, "missing/file");
	writer_save(owner.writer);
	(void)uv_run(&owner.loop, UV_RUN_DEFAULT);
	ck_assert_uint_eq(owner.failed, 1);
	close_owner(&owner);
	remove_place();
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    changes_during_a_write_share_the_next,
	    the_last_change_is_written_after_closing,
	    a_failure_is_reported_and_not_retried,
	};
	return suite_run(&(struct suite){.name = "writer"}, tests);
}
