/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What [match NAME] compares on Windows alone: a value of the registry with its type, and the
 * account of a service.
 */
#include "daemon/platform/service_check.h"

#include <check.h>
#include <stdio.h>
#include <string.h>
#include <windows.h>

#include "daemon/observe/match/digest.h"
#include "tests/suite.h"

#define KEY L"SOFTWARE\\failoverd-test"

static struct config_match match = {.registry = "HKLM\\SOFTWARE\\failoverd-test\\Endpoint"};

static void set(DWORD type, const void *bytes, DWORD length)
{
	ck_assert_int_eq(RegSetKeyValueW(HKEY_LOCAL_MACHINE, KEY, L"Endpoint", type, bytes, length),
	                 ERROR_SUCCESS);
}

static void teardown(void)
{
	(void)RegDeleteTreeW(HKEY_LOCAL_MACHINE, KEY);
}

static const uint8_t *digest_of(struct match_look *look)
{
	match_look_at(look);
	ck_assert_msg(look->content.state == MATCH_READ, "%s", look->content.problem);
	return look->content.digest;
}

START_TEST(a_value_of_the_registry_is_compared_with_its_type)
{
	struct match_look look = {.match = &match};
	uint8_t before[CONTENT_BYTES];
	match_look_at(&look);
	ck_assert_int_eq(look.content.state, MATCH_MISSING);
	ck_assert_ptr_nonnull(strstr(look.content.problem, "Endpoint"));
	set(REG_SZ, L"a", 4);
	memcpy(before, digest_of(&look), sizeof before);
	ck_assert_mem_eq(digest_of(&look), before, sizeof before);
	set(REG_SZ, L"b", 4);
	ck_assert_mem_ne(digest_of(&look), before, sizeof before);
	set(REG_BINARY, L"a", 4);
	ck_assert_mem_ne(digest_of(&look), before, sizeof before);
	set(REG_SZ, L"a", 4);
	ck_assert_mem_eq(digest_of(&look), before, sizeof before);
}
END_TEST

START_TEST(the_account_of_a_service_is_found)
{
	uint8_t account[256];
	size_t length;
	struct error error;
	ck_assert_int_eq(
	    platform_service_account("PlugPlay", account, sizeof account, &length, &error),
	    CODE_OK);
	ck_assert_str_eq((char *)account, "localsystem");
	ck_assert_uint_eq(length, strlen("localsystem"));
	ck_assert_int_eq(
	    platform_service_account("no-such", account, sizeof account, &length, &error),
	    CODE_NOT_FOUND);
	ck_assert_ptr_nonnull(strstr(error.text, "no-such"));
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_value_of_the_registry_is_compared_with_its_type,
	    the_account_of_a_service_is_found,
	};
	const struct suite suite = {
	    .name = "registry",
	    .setup = teardown,
	    .teardown = teardown,
	};
	return suite_run(&suite, tests);
}
