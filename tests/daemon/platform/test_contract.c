/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What every system has to do alike: clock, secrets, files, shared memory, commands and accounts.
 */
#include "daemon/platform/platform.h"

#include <check.h>
#include <string.h>
#include <uv.h>

#include "daemon/io/file.h"
#include "daemon/platform/files.h"
#include "daemon/platform/sockets.h"
#include "tests/daemon/fixtures/place.h"
#include "tests/suite.h"

enum { SECRET_BYTES = 64, LINE_BYTES = 16, SHARED_BYTES = 10000 };

START_TEST(the_clock_moves_and_never_goes_back)
{
	const struct instant begin = platform_now();
	struct instant before = begin;
	do {
		const struct instant now = platform_now();
		ck_assert(!instant_before(now, before));
		before = now;
	} while (instant_since(before, begin).ns < span_ms(20).ns);
	ck_assert_int_gt(begin.ns, 0);
}
END_TEST

START_TEST(a_boot_has_one_identity)
{
	const struct boot none = {{0}};
	struct boot a, b;
	ck_assert_int_eq(platform_boot(&a, NULL), CODE_OK);
	ck_assert_int_eq(platform_boot(&b, NULL), CODE_OK);
	ck_assert_mem_eq(&a, &b, sizeof a);
	ck_assert_mem_ne(&a, &none, sizeof a);
}
END_TEST

START_TEST(a_secret_that_was_made_private_can_be_read)
{
	static const char line[] = "a secret\r\n";
	const char *path = path_of("secret");
	char secret[SECRET_BYTES];
	struct error error = {.text = ""};
	size_t length = 0;
	ck_assert_int_eq(file_create(path, 0600, (const uint8_t *)line, sizeof line - 1, &error),
	                 CODE_OK);
	ck_assert_msg(platform_check_secret(path, &error) == CODE_OK, "%s", error.text);
	ck_assert_int_eq(platform_secret_read(path, secret, sizeof secret, &length, &error),
	                 CODE_OK);
	ck_assert_str_eq(secret, "a secret");
	ck_assert_uint_eq(length, 8);
	ck_assert_int_eq(file_create(path, 0600, (const uint8_t *)line, sizeof line - 1, &error),
	                 CODE_EXISTS);
}
END_TEST

/* As Notepad and Windows PowerShell write them. */
START_TEST(a_byte_order_mark_is_no_part_of_a_secret)
{
	static const uint8_t narrow[] = "\xef\xbb\xbfword\r\n", wide[] = "\xff\xfew\0\r\0\n\0";
	char secret[SECRET_BYTES];
	struct error error;
	size_t length = 0;
	const char *path = path_of("narrow");
	ck_assert_int_eq(file_create(path, 0600, narrow, sizeof narrow - 1, &error), CODE_OK);
	ck_assert_int_eq(platform_secret_read(path, secret, sizeof secret, &length, &error),
	                 CODE_OK);
	ck_assert_str_eq(secret, "word");
	ck_assert_uint_eq(length, 4);
	path = path_of("wide");
	ck_assert_int_eq(file_create(path, 0600, wide, sizeof wide - 1, &error), CODE_OK);
	ck_assert_int_eq(platform_secret_read(path, secret, sizeof secret, &length, &error),
	                 CODE_INVALID);
	ck_assert_ptr_nonnull(strstr(error.text, "is in UTF-16"));
}
END_TEST

START_TEST(a_file_is_replaced_as_a_whole)
{
	const char *path = path_of("state");
	uint8_t bytes[LINE_BYTES];
	struct error error = {.text = ""};
	size_t length = 0;
	for (int i = 0; i < 3; i++) {
		const uint8_t content[] = {'v', (uint8_t)('0' + i)};
		ck_assert_msg(file_replace(path, content, sizeof content, &error) == CODE_OK, "%s",
		              error.text);
	}
	ck_assert_int_eq(file_read(path, bytes, sizeof bytes, &length, NULL), CODE_OK);
	ck_assert_uint_eq(length, 2);
	ck_assert_mem_eq(bytes, "v2", 2);
	ck_assert_int_eq(file_read(path_of("state.old"), bytes, sizeof bytes, &length, NULL),
	                 CODE_OK);
	ck_assert_mem_eq(bytes, "v1", 2);
}
END_TEST

START_TEST(a_file_is_told_from_another_of_its_name)
{
	const char *path = path_of("numbered");
	const uint8_t content[] = {'v'};
	ck_assert_int_eq(file_replace(path, content, sizeof content, NULL), CODE_OK);
	const uint64_t first = platform_file_number(path);
	ck_assert_uint_ne(first, 0);
	ck_assert_uint_eq(platform_file_number(path), first);
	ck_assert_int_eq(file_replace(path, content, sizeof content, NULL), CODE_OK);
	ck_assert_uint_ne(platform_file_number(path), first);
	ck_assert_uint_eq(platform_file_number(path_of("missing")), 0);
}
END_TEST

/* --- shared memory */

static uint8_t *open_shared(bool *is_cut)
{
	void *memory = NULL;
	struct error error = {.text = ""};
	const enum code code =
	    platform_shared_open(path_of("memory"), SHARED_BYTES, &memory, is_cut, &error);
	ck_assert_msg(code == CODE_OK, "%s", error.text);
	return memory;
}

START_TEST(shared_memory_is_shared_and_outlives_its_users)
{
	bool is_cut = false;
	uint8_t *first = open_shared(&is_cut);
	ck_assert(is_cut && first[SHARED_BYTES - 1] == 0);
	uint8_t *second = open_shared(&is_cut);
	first[SHARED_BYTES - 1] = 7;
	ck_assert(!is_cut && second[SHARED_BYTES - 1] == 7);
	platform_shared_close(first, SHARED_BYTES);
	platform_shared_close(second, SHARED_BYTES);
	void *found = NULL;
	ck_assert_int_eq(platform_shared_find(path_of("memory"), SHARED_BYTES - 1, &found, NULL),
	                 CODE_NOT_FOUND);
	ck_assert_int_eq(platform_shared_find(path_of("memory"), SHARED_BYTES, &found, NULL),
	                 CODE_OK);
	ck_assert_uint_eq(((uint8_t *)found)[SHARED_BYTES - 1], 7);
	platform_shared_close(found, SHARED_BYTES);
}
END_TEST

START_TEST(forgotten_memory_stays_with_those_who_have_it)
{
	bool is_cut = false;
	uint8_t *old = open_shared(&is_cut);
	old[0] = 7;
	ck_assert_int_eq(platform_shared_forget(path_of("memory"), NULL), CODE_OK);
	uint8_t *next = open_shared(&is_cut);
	ck_assert(is_cut && next[0] == 0 && old[0] == 7);
	platform_shared_close(old, SHARED_BYTES);
	platform_shared_close(next, SHARED_BYTES);
}
END_TEST

/* --- commands */

struct talk {
	uv_loop_t loop;
	uv_pipe_t listener, server, client;
	uv_connect_t connect;
	uv_write_t write;
	struct access *access;
	bool has_right;
	int status;
	char line[LINE_BYTES];
};

static void lend(uv_handle_t *handle, size_t suggested, uv_buf_t *buffer)
{
	struct talk *talk = handle->data;
	(void)suggested;
	*buffer = uv_buf_init(talk->line, sizeof talk->line);
}

static void on_read(uv_stream_t *stream, ssize_t length, const uv_buf_t *buffer)
{
	(void)buffer;
	ck_assert_int_eq(length, 5);
	uv_stop(stream->loop);
}

static void on_client(uv_stream_t *listener, int status)
{
	struct talk *talk = listener->data;
	ck_assert_int_eq(status, 0);
	ck_assert_int_eq(uv_pipe_init(&talk->loop, &talk->server, 0), 0);
	talk->server.data = talk;
	ck_assert_int_eq(uv_accept(listener, (uv_stream_t *)&talk->server), 0);
	talk->has_right = platform_access_has(talk->access, &talk->server);
	ck_assert_int_eq(uv_read_start((uv_stream_t *)&talk->server, lend, on_read), 0);
}

static void on_connected(uv_connect_t *connect, int status)
{
	struct talk *talk = connect->handle->data;
	uv_buf_t buffer = uv_buf_init((char *)(uintptr_t)"hello", 5);
	talk->status = status;
	if (status == 0)
		ck_assert_int_eq(
		    uv_write(&talk->write, (uv_stream_t *)&talk->client, &buffer, 1, NULL), 0);
	else
		uv_stop(&talk->loop);
}

static void close_each(uv_handle_t *handle, void *unused)
{
	(void)unused;
	if (!uv_is_closing(handle))
		uv_close(handle, NULL);
}

static void begin_talk(struct talk *talk)
{
	memset(talk, 0, sizeof *talk);
	ck_assert_int_eq(uv_loop_init(&talk->loop), 0);
	ck_assert_int_eq(uv_pipe_init(&talk->loop, &talk->client, 0), 0);
	talk->client.data = talk;
}

static void end_talk(struct talk *talk)
{
	uv_walk(&talk->loop, close_each, NULL);
	ck_assert_int_eq(uv_run(&talk->loop, UV_RUN_DEFAULT), 0);
	ck_assert_int_eq(uv_loop_close(&talk->loop), 0);
	platform_access_close(talk->access);
}

START_TEST(this_user_may_give_commands)
{
	const char *path = path_of("control.sock");
	struct error error = {.text = ""};
	struct talk talk;
	begin_talk(&talk);
	ck_assert_msg(platform_access_open(&talk.access, "", &error) == CODE_OK, "%s", error.text);
	ck_assert_int_eq(uv_pipe_init(&talk.loop, &talk.listener, 0), 0);
	talk.listener.data = &talk;
	ck_assert_msg(
	    platform_access_listen(talk.access, &talk.listener, path, on_client, &error) == CODE_OK,
	    "%s", error.text);
	platform_access_connect(&talk.connect, &talk.client, path, on_connected);
	(void)uv_run(&talk.loop, UV_RUN_DEFAULT);
	ck_assert_int_eq(talk.status, 0);
	ck_assert(talk.has_right);
	ck_assert_mem_eq(talk.line, "hello", 5);
	end_talk(&talk);
}
END_TEST

START_TEST(without_a_daemon_nobody_answers)
{
	struct talk talk;
	begin_talk(&talk);
	platform_access_connect(&talk.connect, &talk.client, path_of("nobody"), on_connected);
	(void)uv_run(&talk.loop, UV_RUN_DEFAULT);
	ck_assert_int_eq(talk.status, UV_ENOENT);
	end_talk(&talk);
}
END_TEST

START_TEST(users_and_groups_are_found_by_name)
{
	struct user self, user;
	struct error error = {.text = ""};
	struct access *access = NULL;
	ck_assert_int_eq(platform_self(&self, &error), CODE_OK);
	ck_assert_int_eq(platform_user(self.name, &user, &error), CODE_OK);
	ck_assert_int_eq(platform_user("no-such-user", &user, &error), CODE_NOT_FOUND);
	ck_assert_int_eq(platform_access_open(&access, "no-such-group", &error), CODE_NOT_FOUND);
	ck_assert_ptr_nonnull(strstr(error.text, "no-such-group"));
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_clock_moves_and_never_goes_back,
	    a_boot_has_one_identity,
	    a_secret_that_was_made_private_can_be_read,
	    a_byte_order_mark_is_no_part_of_a_secret,
	    a_file_is_replaced_as_a_whole,
	    a_file_is_told_from_another_of_its_name,
	    shared_memory_is_shared_and_outlives_its_users,
	    forgotten_memory_stays_with_those_who_have_it,
	    this_user_may_give_commands,
	    without_a_daemon_nobody_answers,
	    users_and_groups_are_found_by_name,
	};
	const struct suite suite = {
	    .name = "contract", .setup = make_place, .teardown = remove_place};
	return suite_run(&suite, tests);
}
