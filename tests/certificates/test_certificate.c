/* SPDX-License-Identifier: Apache-2.0 */
/*
 * daemon/io/certificate.c with the system's library, on the files that make.py wrote here.
 */
#include <check.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "config/match.h"
#include "daemon/io/certificate.h"
#include "daemon/io/file.h"
#include "daemon/platform/x509.h"
#include "tests/suite.h"

static struct certificate read_file(const char *path, uint8_t compare)
{
	struct certificate certificate;
	struct error error = {0};

	ck_assert_msg(certificate_read(path, compare, &certificate, &error) == CODE_OK, "%s",
	              error.text);
	return certificate;
}

START_TEST(every_system_computes_the_same_digest)
{
	const struct certificate certificate = read_file(
	    "p256.der", 1 << COMPARE_SUBJECT | 1 << COMPARE_ISSUER | 1 << COMPARE_PUBLIC_KEY);
	char hex[2 * CERTIFICATE_DIGEST_BYTES + 1];

	(void)sodium_bin2hex(hex, sizeof hex, certificate.digest, sizeof certificate.digest);
	ck_assert_str_eq(hex, "19c55d82bdaf78728b5397b7d194975691d8886822f6f14775a3e7ce047d83f7");
}
END_TEST

/* Until 2049 the year has two digits, then four. */
START_TEST(the_end_of_a_certificate_is_found)
{
	ck_assert_int_eq(read_file("1970.der", 0).ends_ms, 1000);
	ck_assert_int_eq(read_file("p256.der", 0).ends_ms, 2524607999000);
	ck_assert_int_eq(read_file("2050.der", 0).ends_ms, 2524608000000);
}
END_TEST

static void ignore(void *context, enum certificate_part part, struct der bytes)
{
	(void)context, (void)part, (void)bytes;
}

START_TEST(anything_else_is_no_certificate)
{
	struct certificate certificate;
	struct error error;
	uint8_t der[1024];
	size_t length;

	ck_assert_int_eq(certificate_read("p256.key", 0, &certificate, &error), CODE_INVALID);
	ck_assert_ptr_nonnull(strstr(error.text, "p256.key: no certificate"));
	ck_assert_int_eq(certificate_read("absent", 0, &certificate, &error), CODE_NOT_FOUND);
	ck_assert_int_eq(file_read("p256.der", der, sizeof der, &length, &error), CODE_OK);
	for (size_t cut = 0; cut < length; cut++)
		ck_assert_int_eq(platform_certificate_read((struct der){der, cut}, ignore, NULL,
		                                           &certificate.ends_ms, &error),
		                 CODE_INVALID);
}
END_TEST

/* Each differs from the first in one respect. */
static const char *const files[] = {"p256.der", "issuer.der",      "subject.der",
                                    "rsa.der",  "fewer-names.der", "reordered.der"};

static const struct compare_row {
	uint8_t compare;
	bool is_same[sizeof files / sizeof *files]; /* as the first */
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
	const struct certificate first = read_file(files[0], row->compare);

	for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
		const struct certificate other = read_file(files[i], row->compare);
		const bool is_same = memcmp(first.digest, other.digest, sizeof first.digest) == 0;

		ck_assert_msg(is_same == row->is_same[i], "%s", files[i]);
	}
}
END_TEST

static const char FOREIGN[] = "does not belong";

static const struct key_row {
	const char *certificate, *key;
	const char *problem; /* NULL: they belong together */
} keys[] = {
    {"rsa.der", "rsa.key", NULL},
    {"rsa.der", "rsa-traditional.key", NULL},
    {"rsa.der", "rsa-other.key", FOREIGN},
    {"rsa.der", "p256.key", FOREIGN},
    {"p256.der", "p256.key", NULL},
    {"p256.der", "p256-traditional.key", NULL},
    {"p256.der", "p256-other.key", FOREIGN},
    {"p256.der", "p256-forged.key", FOREIGN},
    {"p256.der", "rsa.key", FOREIGN},
    {"p256.der", "p256.der", "no private key"},
    {"ed25519.der", "ed25519.key", NULL},
    {"ed25519.der", "ed25519-other.key", FOREIGN},
};

START_TEST(a_private_key_belongs_to_its_certificate_only)
{
	const struct key_row *row = &keys[_i];
	struct error error = {0};
	const enum code code = certificate_check_key(row->certificate, row->key, &error);

	ck_assert_msg((code == CODE_OK) == (row->problem == NULL), "%s: %s", row->key, error.text);
	ck_assert_msg(code == CODE_OK || strstr(error.text, row->problem) != NULL, "%s",
	              error.text);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    every_system_computes_the_same_digest,
	    the_end_of_a_certificate_is_found,
	    anything_else_is_no_certificate,
	};
	const struct suite suite = {
	    .name = "certificate",
	    .loops = {{only_the_chosen_parts_of_a_certificate_are_compared,
	               sizeof compares / sizeof *compares},
	              {a_private_key_belongs_to_its_certificate_only, sizeof keys / sizeof *keys}},
	};
	return uv_chdir(FIXTURES) != 0 ? 1 : suite_run(&suite, tests);
}
