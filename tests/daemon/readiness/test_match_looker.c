/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A change is noticed when it happens, and not only at the next look that was planned.
 */
#include "daemon/readiness/match/scanner.h"

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <uv.h>

#include "tests/suite.h"

enum { PATIENCE_MS = 30000 };

/* Longer than the test may take. */
static const struct span PAUSE = {3600 * 1000000000LL};

static char place[] = "/tmp/failoverd-looker-XXXXXX";
static struct config *config;
static struct scanner *looker;
static struct match_content found[2];

static void write_file(const char *name, const char *text)
{
	char path[64], other[72];
	(void)snprintf(path, sizeof path, "%s/%s", place, name);
	(void)snprintf(other, sizeof other, "%s.new", path);
	FILE *file = fopen(other, "w");
	ck_assert_ptr_nonnull(file);
	ck_assert_int_ge(fputs(text, file), 0);
	ck_assert_int_eq(fclose(file), 0);
	ck_assert_int_eq(rename(other, path), 0);
}

static void setup(void)
{
	memcpy(place + strlen(place) - 6, "XXXXXX", 6);
	ck_assert_ptr_nonnull(mkdtemp(place));
	config = calloc(1, sizeof *config);
	config->match_count = 2;
	(void)snprintf(config->matches[0].file, CONFIG_PATH_BYTES, "%s/app.conf", place);
	(void)snprintf(config->matches[1].glob, CONFIG_PATH_BYTES, "%s/*.d", place);
	write_file("app.conf", "one");
	write_file("a.d", "one");
	memset(found, 0, sizeof found);
	ck_assert_int_eq(scanner_open(&looker, config, 3, PAUSE, NULL), CODE_OK);
}

static void teardown(void)
{
	static const char *const names[] = {"app.conf", "a.d", "b.d"};
	char path[64];
	scanner_close(looker);
	free(config);
	for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
		(void)snprintf(path, sizeof path, "%s/%s", place, names[i]);
		(void)remove(path);
	}
	ck_assert_int_eq(rmdir(place), 0);
}

static void take(void *context, uint8_t match, const struct match_content *content)
{
	bool *is_taken = context;
	found[match] = *content;
	*is_taken = true;
}

/* Until the next look has been taken. */
static void wait_look(void)
{
	bool is_taken = false;
	for (int ms = 0; ms < PATIENCE_MS && !is_taken; ms++) {
		scanner_take(looker, &is_taken, take);
		if (!is_taken)
			uv_sleep(1);
	}
	ck_assert_msg(is_taken, "nothing was looked at");
}

START_TEST(a_change_is_noticed_before_the_next_planned_look)
{
	struct match_content before[2];
	wait_look();
	memcpy(before, found, sizeof before);
	ck_assert_int_eq(found[0].state, MATCH_READ);
	write_file("app.conf", "two");
	wait_look();
	ck_assert_mem_ne(found[0].digest, before[0].digest, CONTENT_BYTES);
	ck_assert_mem_eq(found[1].digest, before[1].digest, CONTENT_BYTES);
	write_file("b.d", "one");
	wait_look();
	ck_assert_mem_ne(found[1].digest, before[1].digest, CONTENT_BYTES);
}
END_TEST

START_TEST(what_is_no_file_is_read_without_being_watched)
{
	scanner_close(looker);
	memset(config->matches, 0, 2 * sizeof config->matches[0]);
	(void)snprintf(config->matches[0].registry, sizeof config->matches[0].registry,
	               "HKLM\\SOFTWARE\\Ledger\\Endpoint");
	(void)snprintf(config->matches[1].service_account,
	               sizeof config->matches[1].service_account, "ledger");
	ck_assert_int_eq(scanner_open(&looker, config, 3, PAUSE, NULL), CODE_OK);
	wait_look();
	ck_assert_str_ne(found[0].problem, "");
	ck_assert_str_ne(found[1].problem, "");
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_change_is_noticed_before_the_next_planned_look,
	    what_is_no_file_is_read_without_being_watched,
	};
	const struct suite suite = {
	    .name = "match_looker",
	    .seconds = 60,
	    .setup = setup,
	    .teardown = teardown,
	};
	return suite_run(&suite, tests);
}
