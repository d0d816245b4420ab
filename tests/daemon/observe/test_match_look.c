/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What is found at the place of a match, with real files: equal files have equal digests, whatever
 * they are called on the way to them, and every change is noticed.
 */
#include "daemon/observe/match/digest.h"

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "config/match.h"
#include "daemon/certificate.h"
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

static const uint8_t *digest_of(struct match_look *look)
{
	match_look_at(look);
	ck_assert_msg(look->content.state == MATCH_READ, "%s", look->content.problem);
	return look->content.digest;
}

START_TEST(a_changed_file_has_another_digest_until_it_is_changed_back)
{
	struct config_match match = {0};
	struct match_look look = {.match = &match};
	uint8_t before[CONTENT_BYTES];
	(void)snprintf(match.file, sizeof match.file, "%s", path_of("a.conf"));
	match_look_at(&look);
	ck_assert_int_eq(look.content.state, MATCH_MISSING);
	ck_assert_ptr_nonnull(strstr(look.content.problem, "a.conf"));
	write_file("a.conf", "one");
	memcpy(before, digest_of(&look), sizeof before);
	/* At once and with as many bytes: the times may be the same. */
	write_file("a.conf", "two");
	ck_assert_mem_ne(digest_of(&look), before, sizeof before);
	write_file("a.conf", "one");
	ck_assert_mem_eq(digest_of(&look), before, sizeof before);
}
END_TEST

START_TEST(of_a_glob_names_and_contents_count)
{
	struct config_match match = {0};
	struct match_look look = {.match = &match};
	uint8_t both[CONTENT_BYTES];
	(void)snprintf(match.glob, sizeof match.glob, "%s", path_of("*.c?nf"));
	match_look_at(&look);
	ck_assert_int_eq(look.content.state, MATCH_MISSING);
	write_file("a.conf", "one");
	write_file("b.conf", "two");
	memcpy(both, digest_of(&look), sizeof both);
	write_file("a.txt", "no matter");
	write_file(".c.conf", "likewise");
	ck_assert_int_eq(mkdir(path_of("dir.conf"), 0700), 0);
	ck_assert_mem_eq(digest_of(&look), both, sizeof both);
	write_file("a.conf", "two");
	write_file("b.conf", "one");
	ck_assert_mem_ne(digest_of(&look), both, sizeof both);
	write_file("a.conf", "one");
	ck_assert_int_eq(remove(path_of("b.conf")), 0);
	ck_assert_mem_ne(digest_of(&look), both, sizeof both);
}
END_TEST

START_TEST(a_file_without_a_certificate_cannot_be_compared)
{
	struct config_match match = {0};
	struct match_look look = {.match = &match};
	(void)snprintf(match.certificate, sizeof match.certificate, "%s", path_of("a.conf"));
	write_file("a.conf", "-----BEGIN CERTIFICATE-----\nMAA=\n-----END CERTIFICATE-----\n");
	match_look_at(&look);
	ck_assert_int_eq(look.content.state, MATCH_UNREADABLE);
	ck_assert_ptr_nonnull(strstr(look.content.problem, "no certificate"));
}
END_TEST

/* The skeleton of one, from 2001 to the time that is tested. */
static const struct end_row {
	const char *time;
	int64_t ends_ms; /* 0: it is none */
} ends[] = {
    {"\x17\x0d"
     "700101000001Z",
     1000},
    {"\x17\x0d"
     "491231235959Z",
     2524607999000},
    {"\x18\x0f"
     "20500101000000Z",
     2524608000000},
    {"\x18\x0d"
     "20500101000000",
     0},
    {"\x17\x0d"
     "70010100000aZ",
     0},
    {"\x02\x0d"
     "700101000001Z",
     0},
};

enum { DER_BYTES = 256 };

/* What differs between two certificates. */
struct made {
	const char *end, *issuer, *subject, *key, *names;
};

/* `bytes` may be where it goes. */
static size_t element(uint8_t *out, uint8_t tag, const void *bytes, size_t length)
{
	memmove(out + 2, bytes, length);
	out[0] = tag;
	out[1] = (uint8_t)length;
	return length + 2;
}

static size_t text_element(uint8_t *out, const char *text)
{
	return element(out, 0x30, text, strlen(text));
}

/* Extensions with that of the alternative names. */
static size_t add_names(uint8_t *out, const char *names)
{
	static const char id[] = "\x06\x03\x55\x1d\x11";
	uint8_t value[DER_BYTES];
	size_t length = text_element(value, names);
	memcpy(out, id, sizeof id - 1);
	length = sizeof id - 1 + element(out + sizeof id - 1, 0x04, value, length);
	length = element(out, 0x30, out, length);
	length = element(out, 0x30, out, length);
	return element(out, 0xa3, out, length);
}

static size_t make(const struct made *made, uint8_t der[DER_BYTES])
{
	static const char begin[] = "\xa0\x03\x02\x01\x02" /* version */
				    "\x02\x01\x07"         /* serial number */
				    "\x30\x00";            /* signature */
	static const char start[] = "\x17\x0d"
				    "010101000000Z";
	char validity[64];
	size_t length = sizeof begin - 1;
	(void)snprintf(validity, sizeof validity, "%s%s", start, made->end);
	memcpy(der, begin, length);
	length += text_element(der + length, made->issuer);
	length += text_element(der + length, validity);
	length += text_element(der + length, made->subject);
	length += text_element(der + length, made->key);
	length += add_names(der + length, made->names);
	length = element(der, 0x30, der, length);
	return element(der, 0x30, der, length);
}

START_TEST(the_end_of_a_certificate_is_found)
{
	const struct end_row *row = &ends[_i];
	const struct made made = {row->time, "", "", "", ""};
	struct certificate certificate;
	uint8_t der[DER_BYTES];
	const size_t length = make(&made, der);
	const enum code code = certificate_read(der, length, &certificate, NULL);
	ck_assert_int_eq(code, row->ends_ms == 0 ? CODE_INVALID : CODE_OK);
	if (code == CODE_OK)
		ck_assert_int_eq(certificate.ends_ms, row->ends_ms);
	for (size_t cut = 0; cut < length; cut++)
		ck_assert_int_eq(certificate_read(der, cut, &certificate, NULL), CODE_INVALID);
}
END_TEST

#define END                                                                                        \
	"\x17\x0d"                                                                                 \
	"491231235959Z"

/* Each has one thing that the first has not. The names of the last are in another order. */
static const struct made certificates[] = {
    {END, "ca", "app", "key",
     "\x82\x01"
     "a"
     "\x82\x01"
     "b"},
    {END, "other", "app", "key",
     "\x82\x01"
     "a"
     "\x82\x01"
     "b"},
    {END, "ca", "other", "key",
     "\x82\x01"
     "a"
     "\x82\x01"
     "b"},
    {END, "ca", "app", "other",
     "\x82\x01"
     "a"
     "\x82\x01"
     "b"},
    {END, "ca", "app", "key",
     "\x82\x01"
     "a"},
    {END, "ca", "app", "key",
     "\x82\x01"
     "b"
     "\x82\x01"
     "a"},
};

static const struct compare_row {
	uint8_t compare;
	bool is_same[sizeof certificates / sizeof *certificates]; /* as the first */
} compares[] = {
    {0, {true, false, false, false, false, false}},
    {1 << COMPARE_FINGERPRINT, {true, false, false, false, false, false}},
    {1 << COMPARE_SUBJECT, {true, true, false, true, false, true}},
    {1 << COMPARE_ISSUER, {true, false, true, true, true, true}},
    {1 << COMPARE_PUBLIC_KEY, {true, true, true, false, true, true}},
    {1 << COMPARE_SUBJECT | 1 << COMPARE_ISSUER, {true, false, false, true, false, true}},
};

START_TEST(only_the_chosen_parts_of_a_certificate_are_compared)
{
	const struct compare_row *row = &compares[_i];
	struct config_match match = {.compare = row->compare};
	uint8_t first[CONTENT_BYTES];
	(void)snprintf(match.certificate, sizeof match.certificate, "%s", path_of("a.conf"));
	for (size_t i = 0; i < sizeof certificates / sizeof *certificates; i++) {
		struct match_look look = {.match = &match};
		uint8_t der[DER_BYTES];
		const size_t length = make(&certificates[i], der);
		write_bytes("a.conf", der, length);
		const uint8_t *digest = digest_of(&look);
		if (i == 0)
			memcpy(first, digest, sizeof first);
		ck_assert_msg((memcmp(first, digest, sizeof first) == 0) == row->is_same[i],
		              "certificate %zu", i);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_changed_file_has_another_digest_until_it_is_changed_back,
	    of_a_glob_names_and_contents_count,
	    a_file_without_a_certificate_cannot_be_compared,
	};
	const struct suite suite = {
	    .name = "match_look",
	    .setup = setup,
	    .teardown = teardown,
	    .loops = {{only_the_chosen_parts_of_a_certificate_are_compared,
	               sizeof compares / sizeof *compares},
	              {the_end_of_a_certificate_is_found, sizeof ends / sizeof *ends}},
	};
	return suite_run(&suite, tests);
}
