/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Calls libsodium; see auth.h.
 */
#include "proto/wire/auth.h"

#include <assert.h>
#include <sodium.h>
#include <string.h>

#include "proto/base/bytes.h"

static_assert(SEAL_PUBLIC_BYTES == crypto_sign_PUBLICKEYBYTES, "Ed25519 public key");
static_assert(SEAL_SECRET_BYTES == crypto_sign_SECRETKEYBYTES, "Ed25519 secret key");
static_assert(AUTH_SIGNATURE_BYTES == crypto_sign_BYTES, "Ed25519 signature");
static_assert(AUTH_KEY_BYTES == crypto_generichash_KEYBYTES, "BLAKE2b key");
static_assert(AUTH_KEY_BYTES == crypto_scalarmult_BYTES, "X25519 secret");
static_assert(AUTH_KEY_BYTES == crypto_aead_xchacha20poly1305_ietf_KEYBYTES, "cipher key");
static_assert(AUTH_NONCE_BYTES == crypto_aead_xchacha20poly1305_ietf_NPUBBYTES, "nonce");
static_assert(AUTH_TAG_BYTES == crypto_aead_xchacha20poly1305_ietf_ABYTES, "authenticator");

struct public_key auth_public_key(const struct secret_key *secret)
{
	struct public_key key;
	crypto_sign_ed25519_sk_to_pk(key.bytes, secret->bytes);
	return key;
}

struct symmetric_key auth_hash(const uint8_t key[AUTH_KEY_BYTES], const char *purpose,
                               const void *bytes, size_t length)
{
	struct symmetric_key hash;
	crypto_generichash_state state;

	crypto_generichash_init(&state, key, AUTH_KEY_BYTES, sizeof hash.bytes);
	crypto_generichash_update(&state, (const uint8_t *)purpose, strlen(purpose) + 1);
	crypto_generichash_update(&state, bytes, length);
	crypto_generichash_final(&state, hash.bytes, sizeof hash.bytes);
	return hash;
}

uint64_t auth_short_hash(const uint8_t key[AUTH_KEY_BYTES], const char *purpose, const void *bytes,
                         size_t length)
{
	const struct symmetric_key hash = auth_hash(key, purpose, bytes, length);
	return reader_take(&(struct reader){hash.bytes, sizeof hash.bytes, false}, 8);
}

struct symmetric_key auth_shared_key(const struct secret_key *secret,
                                     const struct public_key *other, const char *cluster_name)
{
	uint8_t own[crypto_scalarmult_SCALARBYTES], theirs[crypto_scalarmult_BYTES];
	struct symmetric_key shared;

	bool made = crypto_sign_ed25519_pk_to_curve25519(theirs, other->bytes) == 0 &&
	            crypto_sign_ed25519_sk_to_curve25519(own, secret->bytes) == 0 &&
	            crypto_scalarmult(shared.bytes, own, theirs) == 0;
	assert(made);
	(void)made;
	sodium_memzero(own, sizeof own);
	shared = auth_hash(shared.bytes, "failoverd pair", cluster_name, strlen(cluster_name));
	return shared;
}

void auth_sign(const uint8_t *bytes, size_t length, const struct secret_key *secret,
               uint8_t signature[AUTH_SIGNATURE_BYTES])
{
	int failed = crypto_sign_detached(signature, NULL, bytes, length, secret->bytes);
	assert(failed == 0);
	(void)failed;
}

bool auth_verify(const uint8_t *bytes, size_t length, const struct public_key *key,
                 const uint8_t signature[AUTH_SIGNATURE_BYTES])
{
	return crypto_sign_verify_detached(signature, bytes, length, key->bytes) == 0;
}

size_t auth_encrypt(uint8_t *datagram, size_t head, size_t length, const struct symmetric_key *key)
{
	assert(head >= AUTH_NONCE_BYTES && length >= head);
	int failed = crypto_aead_xchacha20poly1305_ietf_encrypt(
	    datagram + head, NULL, datagram + head, length - head, datagram, head, NULL,
	    datagram + head - AUTH_NONCE_BYTES, key->bytes);
	assert(failed == 0);
	(void)failed;
	return length + AUTH_TAG_BYTES;
}

bool auth_decrypt(const uint8_t *datagram, size_t head, size_t length,
                  const struct symmetric_key *key, uint8_t *plain)
{
	if (length < head + AUTH_TAG_BYTES)
		return false;
	return crypto_aead_xchacha20poly1305_ietf_decrypt(
		   plain, NULL, NULL, datagram + head, length - head, datagram, head,
		   datagram + head - AUTH_NONCE_BYTES, key->bytes) == 0;
}

bool auth_self_test(void)
{
	static const uint8_t body[] = "failoverd seal self-test";
	static const uint8_t seed[crypto_sign_SEEDBYTES] = {[0] = 1, [31] = 2};
	static const uint8_t known[AUTH_SIGNATURE_BYTES] = {
	    0x20, 0x75, 0x83, 0xa7, 0x8b, 0xd2, 0x34, 0xc8, 0x33, 0x4d, 0x67, 0xd0, 0x22,
	    0x09, 0x43, 0xb7, 0x56, 0xb8, 0xc0, 0x37, 0xd8, 0x95, 0xdc, 0x55, 0x8f, 0x1b,
	    0x52, 0x67, 0xa5, 0x49, 0x71, 0x95, 0xfa, 0xa1, 0x21, 0x15, 0xcf, 0x8e, 0xd2,
	    0x16, 0xa4, 0xcf, 0x1d, 0xd2, 0xdc, 0xea, 0xa3, 0x0b, 0xa0, 0x5f, 0x65, 0xe0,
	    0xab, 0x2f, 0xf6, 0xcb, 0xf1, 0xd6, 0x1a, 0x01, 0x0c, 0x47, 0xdf, 0x00,
	};
	uint8_t signature[AUTH_SIGNATURE_BYTES];
	struct public_key public;
	struct secret_key secret;

	if (crypto_sign_seed_keypair(public.bytes, secret.bytes, seed) != 0)
		return false;
	auth_sign(body, sizeof body, &secret, signature);
	return memcmp(signature, known, sizeof known) == 0 &&
	       auth_verify(body, sizeof body, &public, known) &&
	       !auth_verify(body, sizeof body - 1, &public, known);
}
