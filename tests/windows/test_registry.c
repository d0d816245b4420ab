/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What [match NAME] compares on Windows alone: a registry value with its type, a whole key, and the
 * account of a service.
 */
#include "daemon/platform/service_check.h"

#include <check.h>
#include <stdio.h>
#include <string.h>
#include <windows.h>

#include "daemon/readiness/match/digest.h"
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

static const uint8_t *digest_of(struct match_sample *look)
{
	match_take_sample(look);
	ck_assert_msg(look->content.state == MATCH_READ, "%s", look->content.problem);
	return look->content.digest;
}

START_TEST(a_value_of_the_registry_is_compared_with_its_type)
{
	struct match_sample look = {.match = &match};
	uint8_t before[CONTENT_BYTES];
	match_take_sample(&look);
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

static const struct config_match whole = {.registry = "HKLM\\SOFTWARE\\failoverd-test"};

static void put(const wchar_t *key, const wchar_t *name, const wchar_t *text)
{
	const DWORD length = (DWORD)((wcslen(text) + 1) * sizeof *text);
	ck_assert_int_eq(RegSetKeyValueW(HKEY_LOCAL_MACHINE, key, name, REG_SZ, text, length),
	                 ERROR_SUCCESS);
}

static void make_key(const wchar_t *name)
{
	HKEY key;
	ck_assert_int_eq(RegCreateKeyW(HKEY_LOCAL_MACHINE, name, &key), ERROR_SUCCESS);
	(void)RegCloseKey(key);
}

static void fill_key(void)
{
	teardown();
	put(KEY, L"Port", L"443");
	put(KEY, L"Name", L"secret");
	put(KEY L"\\Sub\\Deep", L"", L"x");
}

START_TEST(a_key_is_the_same_whatever_the_order_and_the_case_of_its_names)
{
	struct match_sample look = {.match = &whole};
	uint8_t before[CONTENT_BYTES];
	match_take_sample(&look);
	ck_assert_int_eq(look.content.state, MATCH_MISSING);
	fill_key();
	memcpy(before, digest_of(&look), sizeof before);
	ck_assert_ptr_nonnull(strstr(look.content.outline, "has 3 values and 2 subkeys"));
	ck_assert_ptr_nonnull(strstr(look.content.outline, "subkey Sub\\Deep was written last"));
	ck_assert_ptr_null(strstr(look.content.outline, "secret"));
	teardown();
	put(KEY L"\\SUB\\deep", L"", L"x");
	put(KEY, L"NAME", L"secret");
	put(KEY, L"port", L"443");
	ck_assert_mem_eq(digest_of(&look), before, sizeof before);
}
END_TEST

START_TEST(every_change_below_a_key_is_a_difference)
{
	/* Each row sets up to two values. The last two rows swap data, and move a value. */
	static const wchar_t *const changes[][6] = {
	    {KEY, L"Name", L"Secret"},
	    {KEY, L"More", L""},
	    {KEY L"\\Sub\\Deep", L"", L"y"},
	    {KEY, L"Port", L"secret", KEY, L"Name", L"443"},
	    {KEY L"\\Sub\\Deep", L"", L"443", KEY, L"Port", L"x"},
	};
	struct match_sample look = {.match = &whole};
	uint8_t before[CONTENT_BYTES];
	fill_key();
	memcpy(before, digest_of(&look), sizeof before);
	make_key(KEY L"\\Empty");
	ck_assert_mem_ne(digest_of(&look), before, sizeof before);
	for (size_t i = 0; i < sizeof changes / sizeof *changes; i++) {
		fill_key();
		for (size_t j = 0; j < 6 && changes[i][j] != NULL; j += 3)
			put(changes[i][j], changes[i][j + 1], changes[i][j + 2]);
		ck_assert_mem_ne(digest_of(&look), before, sizeof before);
	}
}
END_TEST

static void expect_too_large(void)
{
	struct match_sample look = {.match = &whole};
	match_take_sample(&look);
	ck_assert_int_eq(look.content.state, MATCH_UNREADABLE);
	ck_assert_ptr_nonnull(strstr(look.content.problem, "compare a smaller key"));
	teardown();
}

START_TEST(a_key_is_read_up_to_its_limits_and_refused_beyond_them)
{
	static const uint8_t data[REGISTRY_BYTES_MAX];
	struct match_sample look = {.match = &whole};
	wchar_t name[MAX_PATH] = KEY;
	for (unsigned i = 0; i < REGISTRY_DEPTH_MAX; i++)
		ck_assert_int_eq(wcscat_s(name, MAX_PATH, L"\\d"), 0);
	make_key(name);
	(void)digest_of(&look);
	ck_assert_int_eq(wcscat_s(name, MAX_PATH, L"\\d"), 0);
	make_key(name);
	expect_too_large();

	set(REG_BINARY, data, sizeof data);
	(void)digest_of(&look);
	put(KEY L"\\Sub", L"More", L"x");
	expect_too_large();

	for (int i = 0; i < REGISTRY_ENTRIES_MAX; i++)
		put(KEY, _itow(i, name, 10), L"");
	(void)digest_of(&look);
	put(KEY, L"More", L"");
	expect_too_large();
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
	    a_key_is_the_same_whatever_the_order_and_the_case_of_its_names,
	    every_change_below_a_key_is_a_difference,
	    a_key_is_read_up_to_its_limits_and_refused_beyond_them,
	    the_account_of_a_service_is_found,
	};
	const struct suite suite = {
	    .name = "registry",
	    .setup = teardown,
	    .teardown = teardown,
	};
	return suite_run(&suite, tests);
}
