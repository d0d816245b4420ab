/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/wire/auth.c: the primitives. test_vectors.c has their known answers.
 */
#include "proto/wire/auth.h"

#include <check.h>
#include <string.h>

#include "tests/proto/sealed.h"
#include "tests/suite.h"

START_TEST(the_cryptography_gives_the_known_answer)
{
	ck_assert(auth_self_test());
}
END_TEST

START_TEST(a_signature_fits_one_key_and_one_text)
{
	const struct keys keys = sealed_keys(1), other = sealed_keys(2);
	uint8_t text[] = "text", signature[AUTH_SIGNATURE_BYTES];

	auth_sign(text, sizeof text, &keys.secret, signature);
	ck_assert(auth_verify(text, sizeof text, &keys.public, signature));
	ck_assert(!auth_verify(text, sizeof text, &other.public, signature));
	text[sizeof text - 1] ^= 1;
	ck_assert(!auth_verify(text, sizeof text, &keys.public, signature));
}
END_TEST

START_TEST(a_purpose_does_not_run_into_what_is_hashed)
{
	static const uint8_t key[AUTH_KEY_BYTES] = {1};

	ck_assert_uint_ne(auth_short_hash(key, "ab", "c", 1), auth_short_hash(key, "a", "bc", 2));
}
END_TEST

START_TEST(a_shared_key_belongs_to_two_keys_and_one_cluster)
{
	const struct keys a = sealed_keys(0), b = sealed_keys(1), c = sealed_keys(2);
	const struct symmetric_key keys[] = {
	    auth_shared_key(&a.secret, &b.public, "test"),
	    auth_shared_key(&b.secret, &a.public, "test"),
	    auth_shared_key(&a.secret, &b.public, "tes"),
	    auth_shared_key(&c.secret, &b.public, "test"),
	};

	ck_assert_mem_eq(&keys[0], &keys[1], sizeof *keys);
	ck_assert_mem_ne(&keys[0], &keys[2], sizeof *keys);
	ck_assert_mem_ne(&keys[0], &keys[3], sizeof *keys);
}
END_TEST

START_TEST(an_empty_text_is_decrypted_and_nothing_shorter)
{
	const struct symmetric_key key = {{1, 2, 3}};
	uint8_t bytes[AUTH_NONCE_BYTES + AUTH_TAG_BYTES] = {1}, plain[1];
	const size_t whole = auth_encrypt(bytes, AUTH_NONCE_BYTES, AUTH_NONCE_BYTES, &key);

	ck_assert(auth_decrypt(bytes, AUTH_NONCE_BYTES, whole, &key, plain));
	for (size_t length = 0; length < whole; length++)
		ck_assert(!auth_decrypt(bytes, AUTH_NONCE_BYTES, length, &key, plain));
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_cryptography_gives_the_known_answer,
	    a_signature_fits_one_key_and_one_text,
	    a_purpose_does_not_run_into_what_is_hashed,
	    a_shared_key_belongs_to_two_keys_and_one_cluster,
	    an_empty_text_is_decrypted_and_nothing_shorter,
	};
	return suite_run(&(struct suite){.name = "auth"}, tests);
}
