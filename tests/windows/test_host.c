/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What Windows provides for a host: clock, secrets, files and their rights, the lock, and the pipe
 * for commands. The contracts are those of Linux; what they rest on differs.
 */
#include "daemon/platform/platform.h"

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "daemon/file.h"
#include "daemon/platform/access.h"
#include "daemon/platform/files.h"
#include "daemon/platform/secret.h"
#include "daemon/platform/self.h"
#include "daemon/platform/windows/accounts.h"
#include "daemon/platform/windows/rights.h"
#include "tests/suite.h"

#include <sddl.h>

enum { PATH_BYTES = 512, SECRET_BYTES = 64, LINE_BYTES = 16 };

static char place[PATH_BYTES];

static void make_place(void)
{
	char above[PATH_BYTES / 2];
	size_t size = sizeof above;
	uv_fs_t request;
	ck_assert_int_eq(uv_os_tmpdir(above, &size), 0);
	(void)snprintf(place, sizeof place, "%s/failoverd-XXXXXX", above);
	ck_assert_int_eq(uv_fs_mkdtemp(NULL, &request, place, NULL), 0);
	(void)snprintf(place, sizeof place, "%s", request.path);
	uv_fs_req_cleanup(&request);
}

static void remove_place(void)
{
	uv_fs_t all, one;
	uv_dirent_t entry;
	char path[PATH_BYTES];
	ck_assert_int_ge(uv_fs_scandir(NULL, &all, place, 0, NULL), 0);
	while (uv_fs_scandir_next(&all, &entry) != UV_EOF) {
		ck_assert_int_eq(file_path(path, place, entry.name, NULL), CODE_OK);
		(void)uv_fs_unlink(NULL, &one, path, NULL);
		uv_fs_req_cleanup(&one);
	}
	uv_fs_req_cleanup(&all);
	ck_assert_int_eq(uv_fs_rmdir(NULL, &one, place, NULL), 0);
	uv_fs_req_cleanup(&one);
}

static const char *path_of(const char *name)
{
	static char path[PATH_BYTES];
	ck_assert_int_eq(file_path(path, place, name, NULL), CODE_OK);
	return path;
}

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

START_TEST(a_secret_that_others_can_read_is_refused_with_advice)
{
	static const char line[] = "a secret\n";
	const char *path = path_of("open");
	struct error error = {.text = ""};
	ck_assert_int_eq(file_create(path, 0644, (const uint8_t *)line, sizeof line - 1, &error),
	                 CODE_OK);
	ck_assert_int_eq(platform_check_secret(path, &error), CODE_DENIED);
	ck_assert_ptr_nonnull(strstr(error.text, "icacls"));
	ck_assert_int_eq(platform_check_secret(path_of("none"), &error), CODE_NOT_FOUND);
}
END_TEST

/* Wine keeps no such list with a file. */
static void expect_rights(const wchar_t *path, int mode, bool is_directory, const char *expected)
{
	PSECURITY_DESCRIPTOR rights = NULL;
	char *text = NULL;
	ck_assert(rights_for(path, mode, is_directory, &rights));
	ck_assert(ConvertSecurityDescriptorToStringSecurityDescriptorA(
	    rights, SDDL_REVISION_1, OWNER_SECURITY_INFORMATION | DACL_SECURITY_INFORMATION, &text,
	    NULL));
	ck_assert_str_eq(text, expected);
	LocalFree(text);
	LocalFree(rights);
}

#define SERVICE "S-1-5-80-758118525-4063947972-906590411-3616279749-1373630723"

/* Under wine all are one user. On Windows the service refuses a key that names another. */
START_TEST(what_an_administrator_makes_names_no_person)
{
	PSID service = NULL;
	expect_rights(L"C:\\key", 0600, false,
	              "O:BAD:P(A;;FA;;;SY)(A;;FA;;;BA)(A;;FA;;;" SERVICE ")");
	expect_rights(L"C:\\run", 0755, true,
	              "O:BAD:P(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)(A;OICI;FA;;;" SERVICE
	              ")(A;;0x1200a9;;;WD)");
	ck_assert(ConvertStringSidToSidA(SERVICE, &service) && account_is_trusted(service));
	LocalFree(service);
}
END_TEST

START_TEST(a_witness_on_a_share_has_the_rights_of_its_directory)
{
	PSECURITY_DESCRIPTOR rights = NULL;
	ck_assert(rights_for(L"//server/share/vote", 0644, false, &rights) && rights == NULL);
	ck_assert(rights_for(L"//server/share/key", 0600, false, &rights) && rights != NULL);
	LocalFree(rights);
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

START_TEST(a_file_is_told_from_another_of_its_name_and_from_a_device)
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
	ck_assert_int_eq(file_open_to_read("NUL"), UV_EFTYPE);
	ck_assert_int_eq(file_open_to_read("C:\\windows"), UV_EFTYPE);
}
END_TEST

static void CALLBACK let_go(ULONG_PTR file)
{
	CloseHandle((HANDLE)file);
}

/* As a virus scanner does. It lets go during the first pause. */
START_TEST(a_file_that_somebody_has_open_for_a_moment_is_replaced)
{
	const char *path = path_of("scanned");
	struct error error = {.text = ""};
	ck_assert_int_eq(file_replace(path, (const uint8_t *)"1", 1, &error), CODE_OK);
	HANDLE held =
	    CreateFileA(path, GENERIC_READ, FILE_SHARE_READ, NULL, OPEN_EXISTING, 0, NULL);
	ck_assert_ptr_ne(held, INVALID_HANDLE_VALUE);
	ck_assert_int_eq(file_replace(path, (const uint8_t *)"2", 1, &error), CODE_DENIED);
	ck_assert(QueueUserAPC(let_go, GetCurrentThread(), (ULONG_PTR)held));
	ck_assert_msg(file_replace(path, (const uint8_t *)"3", 1, &error) == CODE_OK, "%s",
	              error.text);
}
END_TEST

START_TEST(a_lock_is_seen_by_others_and_names_its_holder)
{
	const char *path = path_of("lock");
	char number[LINE_BYTES];
	struct error error = {.text = ""};
	ck_assert_int_eq(platform_check_lock(path, &error), CODE_OK);
	ck_assert_int_eq(platform_lock(path, &error), CODE_OK);
	ck_assert_int_eq(platform_check_lock(path, &error), CODE_EXISTS);
	(void)snprintf(number, sizeof number, "%d", (int)uv_os_getpid());
	ck_assert_ptr_nonnull(strstr(error.text, number));
	ck_assert_int_eq(platform_lock(path, &error), CODE_EXISTS);
	ck_assert_int_eq(platform_lock_holder(path), uv_os_getpid());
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
	uv_buf_t buffer = uv_buf_init((char *)(uintptr_t) "hello", 5);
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
	ck_assert_mem_eq(self.identity, user.identity, sizeof self.identity);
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
	    a_secret_that_others_can_read_is_refused_with_advice,
	    what_an_administrator_makes_names_no_person,
	    a_witness_on_a_share_has_the_rights_of_its_directory,
	    a_file_is_replaced_as_a_whole,
	    a_file_is_told_from_another_of_its_name_and_from_a_device,
	    a_file_that_somebody_has_open_for_a_moment_is_replaced,
	    this_user_may_give_commands,
	    without_a_daemon_nobody_answers,
	    users_and_groups_are_found_by_name,
	};
	const TTest *const last[SUITE_TESTS_MAX] = {
	    a_lock_is_seen_by_others_and_names_its_holder,
	};
	const struct suite suite = {
	    .name = "host of Windows", .setup = make_place, .teardown = remove_place};
	const int result = suite_run(&suite, tests);
	/* The lock stays until this process ends, and the file with it. */
	const int other =
	    suite_run(&(struct suite){.name = "host of Windows", .setup = make_place}, last);
	return result == EXIT_SUCCESS ? other : result;
}
