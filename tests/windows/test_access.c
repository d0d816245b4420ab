/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The contract of sockets.h, where others connect and leave all the time, or take names first.
 */
#include "daemon/platform/sockets.h"

#include <accctrl.h>
#include <aclapi.h>
#include <check.h>
#include <stdatomic.h>
#include <stdio.h>
#include <windows.h>

#include "tests/suite.h"

enum { ROUNDS = 300 };

static char name[64], pipe_path[128], common_path[128];

static void choose_names(void)
{
	(void)snprintf(name, sizeof name, "test-%lu", GetCurrentProcessId());
	(void)snprintf(common_path, sizeof common_path, "\\\\.\\pipe\\%s", name);
	(void)snprintf(pipe_path, sizeof pipe_path,
	               "\\\\.\\pipe\\ProtectedPrefix\\Administrators\\%s", name);
}

static void knock(void *context)
{
	const atomic_bool *is_over = context;
	while (!atomic_load(is_over)) {
		HANDLE opened =
		    CreateFileA(pipe_path, GENERIC_READ, 0, NULL, OPEN_EXISTING, 0, NULL);
		if (opened != INVALID_HANDLE_VALUE)
			CloseHandle(opened);
	}
}

static void ignore(uv_stream_t *listener, int status)
{
	(void)listener;
	(void)status;
}

/* Those of a pipe that Windows made without being told any are for everybody. */
static bool has_own_rights(void)
{
	PSECURITY_DESCRIPTOR facts = NULL;
	PACL list = NULL;
	HANDLE another = CreateNamedPipeA(pipe_path, PIPE_ACCESS_DUPLEX, PIPE_TYPE_BYTE,
	                                  PIPE_UNLIMITED_INSTANCES, 0, 0, 0, NULL);
	const DWORD failed = GetSecurityInfo(another, SE_KERNEL_OBJECT, DACL_SECURITY_INFORMATION,
	                                     NULL, NULL, &list, NULL, &facts);
	bool is_own = failed == ERROR_SUCCESS && list != NULL;
	for (DWORD i = 0; is_own && i < list->AceCount; i++) {
		ACCESS_ALLOWED_ACE *entry;
		ck_assert(GetAce(list, i, (void **)&entry));
		is_own = !IsWellKnownSid(&entry->SidStart, WinWorldSid);
	}
	LocalFree(facts);
	CloseHandle(another);
	return is_own;
}

START_TEST(a_pipe_keeps_its_rights_while_clients_come_and_go)
{
	uv_thread_t knocker;
	atomic_bool is_over = false;
	uv_loop_t loop;
	struct access *access;
	struct error error;
	ck_assert_int_eq(uv_loop_init(&loop), 0);
	ck_assert_int_eq(uv_thread_create(&knocker, knock, &is_over), 0);
	unsigned open = 0;
	for (int i = 0; i < ROUNDS; i++) {
		uv_pipe_t pipe;
		(void)uv_pipe_init(&loop, &pipe, 0);
		ck_assert_int_eq(platform_access_open(&access, "", &error), CODE_OK);
		ck_assert_msg(platform_access_listen(access, &pipe, name, ignore, &error) ==
		                  CODE_OK,
		              "%s", error.text);
		open += !has_own_rights();
		uv_close((uv_handle_t *)&pipe, NULL);
		(void)uv_run(&loop, UV_RUN_DEFAULT);
		platform_access_close(access);
	}
	atomic_store(&is_over, true);
	(void)uv_thread_join(&knocker);
	ck_assert_int_eq(uv_loop_close(&loop), 0);
	ck_assert_msg(open == 0, "open to everybody in %u of %d rounds", open, ROUNDS);
}
END_TEST

static HANDLE take_common_name(void)
{
	HANDLE pipe =
	    CreateNamedPipeA(common_path, PIPE_ACCESS_DUPLEX, PIPE_TYPE_BYTE, 1, 0, 0, 0, NULL);
	ck_assert(pipe != INVALID_HANDLE_VALUE);
	return pipe;
}

static bool has_client(HANDLE pipe)
{
	return PeekNamedPipe(pipe, NULL, 0, NULL, NULL, NULL);
}

static void expect_success(uv_connect_t *request, int status)
{
	ck_assert_int_eq(status, 0);
	uv_stop(request->handle->loop);
}

static void connect_client(uv_loop_t *loop, uv_pipe_t *client)
{
	uv_connect_t request;
	(void)uv_pipe_init(loop, client, 0);
	platform_access_connect(&request, client, name, expect_success);
	(void)uv_run(loop, UV_RUN_DEFAULT);
}

START_TEST(a_name_that_any_user_can_take_stops_neither_daemon_nor_client)
{
	HANDLE common = take_common_name();
	uv_loop_t loop;
	uv_pipe_t pipe, client;
	struct access *access;
	struct error error;
	ck_assert_int_eq(uv_loop_init(&loop), 0);
	(void)uv_pipe_init(&loop, &pipe, 0);
	ck_assert_int_eq(platform_access_open(&access, "", &error), CODE_OK);
	ck_assert_msg(platform_access_listen(access, &pipe, name, ignore, &error) == CODE_OK, "%s",
	              error.text);
	connect_client(&loop, &client);
	ck_assert(!has_client(common));
	uv_close((uv_handle_t *)&client, NULL);
	uv_close((uv_handle_t *)&pipe, NULL);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	platform_access_close(access);
	CloseHandle(common);
}
END_TEST

/* The installer's `reload` has to reach a daemon of 0.10.0. */
START_TEST(a_client_finds_a_daemon_at_a_common_pipe)
{
	HANDLE common = take_common_name();
	uv_loop_t loop;
	uv_pipe_t client;
	ck_assert_int_eq(uv_loop_init(&loop), 0);
	connect_client(&loop, &client);
	ck_assert(has_client(common));
	uv_close((uv_handle_t *)&client, NULL);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	CloseHandle(common);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_pipe_keeps_its_rights_while_clients_come_and_go,
	    a_name_that_any_user_can_take_stops_neither_daemon_nor_client,
	    a_client_finds_a_daemon_at_a_common_pipe,
	};
	return suite_run(&(struct suite){.name = "access on Windows", .setup = choose_names},
	                 tests);
}
