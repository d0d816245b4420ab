/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The run directory, interfaces and the words for errors, while calls of Windows fail.
 */
#include <check.h>
#include <io.h>
#include <stdio.h>
#include <string.h>

#include "daemon/platform/files.h"
#include "daemon/platform/network.h"
#include "daemon/platform/platform.h"
#include "daemon/worker/shutdown.h"
#include "tests/suite.h"
#include "tests/windows/injection/injector.h"
#include "tests/windows/injection/sweep.h"

#include "daemon/platform/windows/system.h"

enum { SHARED_BYTES = 4096 };
static const char LEDGER[] = "C:\\failoverd-failing-ledger";

/* A ledger that counts as cut or missing is replaced, and the guard forgets what is up. */
START_TEST(a_whole_ledger_is_never_cut_or_missing)
{
	void *kept = NULL;
	bool is_cut;
	struct error error;
	ck_assert_int_eq(platform_shared_open(LEDGER, SHARED_BYTES, &kept, &is_cut, NULL), CODE_OK);
	while (sweep_next()) {
		void *memory = NULL;
		is_cut = false;
		sweep_begin();
		const enum code code =
		    _i == 0 ? platform_shared_open(LEDGER, SHARED_BYTES, &memory, &is_cut, &error)
			    : platform_shared_find(LEDGER, SHARED_BYTES, &memory, &error);
		sweep_end();
		sweep_expect(code == CODE_OK ? !is_cut : sweep_is_named(error.text),
		             code == CODE_OK ? "the ledger counts as cut" : error.text);
		platform_shared_close(memory, SHARED_BYTES);
	}
	platform_shared_close(kept, SHARED_BYTES);
	ck_assert(DeleteFileA(LEDGER));
}
END_TEST

START_TEST(a_file_is_made_or_the_cause_is_named)
{
	static const char path[] = "C:\\failoverd-failing-file";
	while (sweep_next()) {
		sweep_begin();
		const int file = platform_file_make(path, 0600);
		sweep_end();
		if (file < 0)
			sweep_expect(sweep_is_named(uv_strerror(file)), uv_strerror(file));
		else
			ck_assert(_close(file) == 0 && DeleteFileA(path));
	}
}
END_TEST

START_TEST(libuv_names_the_cause_in_its_own_functions)
{
	while (sweep_next()) {
		uv_fs_t request;
		sweep_begin();
		const int failed = uv_fs_stat(NULL, &request, "C:\\windows", NULL);
		sweep_end();
		uv_fs_req_cleanup(&request);
		sweep_expect(failed == 0 || sweep_is_named(uv_strerror(failed)),
		             uv_strerror(failed));
	}
}
END_TEST

static void note_loss(void *context, const char *name)
{
	(void)name;
	*(bool *)context = true;
}

/* A worker that misses a file of its run directory hands over every role. */
START_TEST(a_file_of_the_run_directory_is_gone_only_if_it_was_removed)
{
	static const char memory[] = "C:\\failoverd-failing-run\\memory";
	static struct run_directory directory;
	bool is_lost = false;
	const struct run_directory_settings settings = {.loop = uv_default_loop(),
	                                                .path = "C:\\failoverd-failing-run",
	                                                .lost = note_loss,
	                                                .context = &is_lost};
	(void)platform_directory_make(settings.path, 0700);
	(void)platform_file_remove(memory);
	ck_assert_int_eq(_close(platform_file_make(memory, 0600)), 0);
	ck_assert_int_eq(run_directory_open(&directory, &settings, NULL), CODE_OK);
	const uv_timer_cb recheck = directory.recheck.timer_cb;
	while (sweep_next()) {
		sweep_begin();
		recheck(&directory.recheck);
		sweep_end();
		sweep_expect(!is_lost, "the file counts as gone");
		is_lost = false;
	}
	ck_assert(DeleteFileA(memory) && RemoveDirectoryA(settings.path));
	recheck(&directory.recheck);
	ck_assert(is_lost);
	run_directory_close(&directory);
}
END_TEST

/* A node whose interface is absent gives its roles away. Wine calls the loopback interface "lo". */
START_TEST(an_interface_that_is_there_is_never_absent)
{
	static const char *const names[] = {"lo", "127.0.0.0/8"};
	struct network_link link;
	struct error error;
	while (sweep_next()) {
		struct network *network = NULL;
		sweep_begin();
		const enum code code = network_open(&network, &error);
		const bool is_there =
		    code == CODE_OK && network_link(network, names[_i], &link) != LINK_ABSENT;
		sweep_end();
		sweep_expect(code == CODE_OK ? is_there : sweep_is_named(error.text),
		             code == CODE_OK ? "the interface counts as absent" : error.text);
		network_close(network);
	}
}
END_TEST

/* Guard and worker must read the same clock, which they both have to find. */
START_TEST(a_function_of_a_loaded_library_is_always_found)
{
	while (sweep_next()) {
		sweep_begin();
		const system_any found = system_function("kernelbase.dll", "GetTickCount64");
		sweep_end();
		sweep_expect(found != NULL, "the function counts as missing");
	}
}
END_TEST

START_TEST(an_error_has_words_where_the_system_has_none)
{
	while (sweep_next()) {
		sweep_begin();
		const struct reason reason = text_reason(WSAEADDRNOTAVAIL);
		sweep_end();
		sweep_expect(strstr(reason.text, "address") != NULL, reason.text);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_function_of_a_loaded_library_is_always_found,
	    an_error_has_words_where_the_system_has_none,
	    a_file_of_the_run_directory_is_gone_only_if_it_was_removed,
	    a_file_is_made_or_the_cause_is_named,
	    libuv_names_the_cause_in_its_own_functions,
	};
	const struct suite suite = {.name = "failing host",
	                            .teardown = sweep_judge,
	                            .loops = {{a_whole_ledger_is_never_cut_or_missing, 2},
	                                      {an_interface_that_is_there_is_never_absent, 2}}};
	injector_install();
	return suite_run(&suite, tests);
}
