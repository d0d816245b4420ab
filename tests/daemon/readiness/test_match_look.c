/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What is found at the place of a match, with real files: equal files have equal digests, whatever
 * they are called on the way to them, and every change is noticed.
 */
#include "daemon/readiness/match/digest.h"

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "config/match.h"
#include "tests/suite.h"

static char place[] = "/tmp/failoverd-look-XXXXXX";

static void setup(void)
{
	memcpy(place + strlen(place) - 6, "XXXXXX", 6);
	ck_assert_ptr_nonnull(mkdtemp(place));
}

static const char *path_of(const char *name)
{
	static char path[CONFIG_PATH_BYTES];
	(void)snprintf(path, sizeof path, "%s/%s", place, name);
	return path;
}

static void write_bytes(const char *name, const void *bytes, size_t length)
{
	FILE *file = fopen(path_of(name), "wb");
	ck_assert_ptr_nonnull(file);
	ck_assert_uint_eq(fwrite(bytes, 1, length, file), length);
	ck_assert_int_eq(fclose(file), 0);
}

static void write_file(const char *name, const char *text)
{
	write_bytes(name, text, strlen(text));
}

static void teardown(void)
{
	static const char *const names[] = {"a.conf", "b.conf", ".c.conf", "a.txt", "dir.conf"};
	for (size_t i = 0; i < sizeof names / sizeof *names; i++)
		(void)remove(path_of(names[i]));
	ck_assert_int_eq(rmdir(place), 0);
}

static const uint8_t *digest_of(struct match_sample *sample)
{
	match_take_sample(sample);
	ck_assert_msg(sample->content.state == MATCH_READ, "%s", sample->content.problem);
	return sample->content.digest;
}

START_TEST(a_changed_file_has_another_digest_until_it_is_changed_back)
{
	struct config_match match = {0};
	struct match_sample sample = {.match = &match};
	uint8_t before[CONTENT_BYTES];
	(void)snprintf(match.file, sizeof match.file, "%s", path_of("a.conf"));
	match_take_sample(&sample);
	ck_assert_int_eq(sample.content.state, MATCH_MISSING);
	ck_assert_ptr_nonnull(strstr(sample.content.problem, "a.conf"));
	write_file("a.conf", "one");
	memcpy(before, digest_of(&sample), sizeof before);
	/* At once and with as many bytes: the times may be the same. */
	write_file("a.conf", "two");
	ck_assert_mem_ne(digest_of(&sample), before, sizeof before);
	write_file("a.conf", "one");
	ck_assert_mem_eq(digest_of(&sample), before, sizeof before);
}
END_TEST

START_TEST(of_a_glob_names_and_contents_count)
{
	struct config_match match = {0};
	struct match_sample sample = {.match = &match};
	uint8_t both[CONTENT_BYTES];
	(void)snprintf(match.glob, sizeof match.glob, "%s", path_of("*.c?nf"));
	match_take_sample(&sample);
	ck_assert_int_eq(sample.content.state, MATCH_MISSING);
	write_file("a.conf", "one");
	write_file("b.conf", "two");
	memcpy(both, digest_of(&sample), sizeof both);
	write_file("a.txt", "no matter");
	write_file(".c.conf", "likewise");
	ck_assert_int_eq(mkdir(path_of("dir.conf"), 0700), 0);
	ck_assert_mem_eq(digest_of(&sample), both, sizeof both);
	write_file("a.conf", "two");
	write_file("b.conf", "one");
	ck_assert_mem_ne(digest_of(&sample), both, sizeof both);
	write_file("a.conf", "one");
	ck_assert_int_eq(remove(path_of("b.conf")), 0);
	ck_assert_mem_ne(digest_of(&sample), both, sizeof both);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_changed_file_has_another_digest_until_it_is_changed_back,
	    of_a_glob_names_and_contents_count,
	};
	const struct suite suite = {
	    .name = "match_look",
	    .setup = setup,
	    .teardown = teardown,
	};
	return suite_run(&suite, tests);
}
