/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tags, signatures and encryption with libsodium: keyed BLAKE2b, Ed25519, XChaCha20-Poly1305.
 */
#include "proto/wire/auth.h"

#include <assert.h>
#include <sodium.h>
#include <string.h>

static_assert(SEAL_PUBLIC_BYTES == crypto_sign_PUBLICKEYBYTES, "Ed25519 public key");
static_assert(SEAL_SECRET_BYTES == crypto_sign_SECRETKEYBYTES, "Ed25519 secret key");
static_assert(WIRE_SIGNATURE_BYTES == crypto_sign_BYTES, "Ed25519 signature");
static_assert(WIRE_TAG_BYTES >= crypto_generichash_BYTES_MIN, "BLAKE2b output");
static_assert(SEAL_TAG_KEY_BYTES == crypto_generichash_KEYBYTES, "BLAKE2b key");
static_assert(SEAL_TAG_KEY_BYTES == crypto_scalarmult_BYTES, "X25519 secret");
static_assert(SEAL_TAG_KEY_BYTES == crypto_aead_xchacha20poly1305_ietf_KEYBYTES, "cipher key");
static_assert(AUTH_NONCE_BYTES == crypto_aead_xchacha20poly1305_ietf_NPUBBYTES, "nonce");
static_assert(AUTH_PROOF_BYTES == crypto_aead_xchacha20poly1305_ietf_ABYTES, "authenticator");

/* The name is hashed with its terminator, so that it cannot run into the key. An outsider without
 * the configuration file lacks the receiver's public key. */
struct tag_key auth_tag_key(const char *cluster_name, const struct public_key *receiver)
{
	static const char purpose[] = "failoverd tag";
	struct tag_key key;
	crypto_generichash_state state;

	crypto_generichash_init(&state, receiver->bytes, sizeof receiver->bytes, sizeof key.bytes);
	crypto_generichash_update(&state, (const uint8_t *)purpose, sizeof purpose);
	crypto_generichash_update(&state, (const uint8_t *)cluster_name, strlen(cluster_name) + 1);
	crypto_generichash_final(&state, key.bytes, sizeof key.bytes);
	return key;
}

/* `shared` is secret, and each direction has a key of its own. */
static struct tag_key pair_key(const char *cluster_name, const uint8_t shared[SEAL_TAG_KEY_BYTES],
                               const uint8_t *sender, const uint8_t *receiver)
{
	static const char purpose[] = "failoverd pair tag";
	struct tag_key key;
	crypto_generichash_state state;

	crypto_generichash_init(&state, shared, SEAL_TAG_KEY_BYTES, sizeof key.bytes);
	crypto_generichash_update(&state, (const uint8_t *)purpose, sizeof purpose);
	crypto_generichash_update(&state, (const uint8_t *)cluster_name, strlen(cluster_name) + 1);
	crypto_generichash_update(&state, sender, SEAL_PUBLIC_BYTES);
	crypto_generichash_update(&state, receiver, SEAL_PUBLIC_BYTES);
	crypto_generichash_final(&state, key.bytes, sizeof key.bytes);
	return key;
}

void auth_pair_keys(const char *cluster_name, const struct secret_key *secret,
                    const struct public_key *other, struct tag_key *to, struct tag_key *from)
{
	uint8_t own[crypto_scalarmult_SCALARBYTES], theirs[crypto_scalarmult_BYTES];
	uint8_t shared[SEAL_TAG_KEY_BYTES];
	/* libsodium's form of a secret key ends with the public one. */
	const uint8_t *public = secret->bytes + SEAL_SECRET_BYTES - SEAL_PUBLIC_BYTES;

	bool made = crypto_sign_ed25519_pk_to_curve25519(theirs, other->bytes) == 0 &&
	            crypto_sign_ed25519_sk_to_curve25519(own, secret->bytes) == 0 &&
	            crypto_scalarmult(shared, own, theirs) == 0;
	assert(made);
	(void)made;
	*to = pair_key(cluster_name, shared, public, other->bytes);
	*from = pair_key(cluster_name, shared, other->bytes, public);
	sodium_memzero(own, sizeof own);
	sodium_memzero(shared, sizeof shared);
}

uint64_t auth_common_digest(const struct tag_key *to, const struct tag_key *from,
                            const uint8_t *bytes, size_t length)
{
	static const char purpose[] = "failoverd match";
	uint8_t hash[crypto_generichash_BYTES_MIN];
	crypto_generichash_state state;
	struct tag_key key;
	uint64_t digest = 0;

	for (size_t i = 0; i < sizeof key.bytes; i++)
		key.bytes[i] = to->bytes[i] ^ from->bytes[i];
	crypto_generichash_init(&state, key.bytes, sizeof key.bytes, sizeof hash);
	crypto_generichash_update(&state, (const uint8_t *)purpose, sizeof purpose);
	crypto_generichash_update(&state, bytes, length);
	crypto_generichash_final(&state, hash, sizeof hash);
	sodium_memzero(&key, sizeof key);
	for (size_t i = 0; i < sizeof digest; i++)
		digest = digest << 8 | hash[i];
	return digest;
}

struct auth_digest auth_digest(const uint8_t *bytes, size_t length)
{
	struct auth_digest digest;
	crypto_generichash(digest.bytes, sizeof digest.bytes, bytes, length, NULL, 0);
	return digest;
}

void auth_sign(uint8_t *datagram, size_t body_length, const struct secret_key *secret)
{
	assert(body_length <= WIRE_BODY_BYTES);
	int failed = crypto_sign_detached(datagram + body_length, NULL, datagram, body_length,
	                                  secret->bytes);
	assert(failed == 0);
	(void)failed;
}

void auth_leave_bare(uint8_t *datagram, size_t body_length)
{
	assert(body_length <= WIRE_BODY_BYTES);
	memset(datagram + body_length, 0, WIRE_SIGNATURE_BYTES);
}

bool auth_is_bare(const uint8_t *datagram, size_t length)
{
	static const uint8_t none[WIRE_SIGNATURE_BYTES];

	assert(length >= WIRE_TRAILER_BYTES);
	return memcmp(datagram + length - WIRE_TRAILER_BYTES, none, sizeof none) == 0;
}

/* The tag over `length` bytes. */
static void make_tag(uint8_t tag[WIRE_TAG_BYTES], const uint8_t *datagram, size_t length,
                     const struct tag_key *key)
{
	int failed = crypto_generichash(tag, WIRE_TAG_BYTES, datagram, length, key->bytes,
	                                sizeof key->bytes);
	assert(failed == 0);
	(void)failed;
}

size_t auth_tag(uint8_t *datagram, size_t body_length, const struct tag_key *key)
{
	size_t tagged = body_length + WIRE_SIGNATURE_BYTES;

	assert(body_length <= WIRE_BODY_BYTES);
	make_tag(datagram + tagged, datagram, tagged, key);
	return tagged + WIRE_TAG_BYTES;
}

bool auth_tag_matches(const uint8_t *datagram, size_t length, const struct tag_key *key)
{
	uint8_t tag[WIRE_TAG_BYTES];

	if (length < WIRE_TRAILER_BYTES || length > DATAGRAM_BYTES)
		return false;
	make_tag(tag, datagram, length - WIRE_TAG_BYTES, key);
	return sodium_memcmp(tag, datagram + length - WIRE_TAG_BYTES, sizeof tag) == 0;
}

bool auth_signature_matches(const uint8_t *datagram, size_t length, const struct public_key *key)
{
	if (length < WIRE_TRAILER_BYTES || length > DATAGRAM_BYTES)
		return false;
	size_t body_length = length - WIRE_TRAILER_BYTES;
	return crypto_sign_verify_detached(datagram + body_length, datagram, body_length,
	                                   key->bytes) == 0;
}

struct tag_key auth_query_key(const struct tag_key *pair)
{
	static const char purpose[] = "failoverd question";
	struct tag_key key;
	int failed = crypto_generichash(key.bytes, sizeof key.bytes, (const uint8_t *)purpose,
	                                sizeof purpose, pair->bytes, sizeof pair->bytes);
	assert(failed == 0);
	(void)failed;
	return key;
}

size_t auth_encrypt(uint8_t *datagram, size_t head, size_t length, const struct tag_key *key)
{
	assert(head >= AUTH_NONCE_BYTES && length >= head);
	int failed = crypto_aead_xchacha20poly1305_ietf_encrypt(
	    datagram + head, NULL, datagram + head, length - head, datagram, head, NULL,
	    datagram + head - AUTH_NONCE_BYTES, key->bytes);
	assert(failed == 0);
	(void)failed;
	return length + AUTH_PROOF_BYTES;
}

bool auth_decrypt(const uint8_t *datagram, size_t head, size_t length, const struct tag_key *key,
                  uint8_t *plain)
{
	if (length < head + AUTH_PROOF_BYTES)
		return false;
	return crypto_aead_xchacha20poly1305_ietf_decrypt(
		   plain, NULL, NULL, datagram + head, length - head, datagram, head,
		   datagram + head - AUTH_NONCE_BYTES, key->bytes) == 0;
}

bool auth_self_test(void)
{
	static const char body[] = "failoverd seal self-test";
	static const uint8_t seed[crypto_sign_SEEDBYTES] = {[0] = 1, [31] = 2};
	static const uint8_t trailer[WIRE_TRAILER_BYTES] = {
	    0x20, 0x75, 0x83, 0xa7, 0x8b, 0xd2, 0x34, 0xc8, 0x33, 0x4d, 0x67, 0xd0, 0x22, 0x09,
	    0x43, 0xb7, 0x56, 0xb8, 0xc0, 0x37, 0xd8, 0x95, 0xdc, 0x55, 0x8f, 0x1b, 0x52, 0x67,
	    0xa5, 0x49, 0x71, 0x95, 0xfa, 0xa1, 0x21, 0x15, 0xcf, 0x8e, 0xd2, 0x16, 0xa4, 0xcf,
	    0x1d, 0xd2, 0xdc, 0xea, 0xa3, 0x0b, 0xa0, 0x5f, 0x65, 0xe0, 0xab, 0x2f, 0xf6, 0xcb,
	    0xf1, 0xd6, 0x1a, 0x01, 0x0c, 0x47, 0xdf, 0x00, 0x06, 0x20, 0x2e, 0x41, 0xd7, 0x56,
	    0xaf, 0x2a, 0x9a, 0x8c, 0xc7, 0x53, 0x95, 0x01, 0xbc, 0xa3,
	};
	uint8_t datagram[sizeof body + WIRE_TRAILER_BYTES];
	struct public_key public;
	struct secret_key secret;

	if (crypto_sign_seed_keypair(public.bytes, secret.bytes, seed) != 0)
		return false;
	struct tag_key tag_key = auth_tag_key("self-test", &public);
	memcpy(datagram, body, sizeof body);
	auth_sign(datagram, sizeof body, &secret);
	size_t length = auth_tag(datagram, sizeof body, &tag_key);
	if (length != sizeof datagram ||
	    memcmp(datagram + sizeof body, trailer, sizeof trailer) != 0)
		return false;
	if (!auth_tag_matches(datagram, length, &tag_key) ||
	    !auth_signature_matches(datagram, length, &public))
		return false;
	datagram[3] ^= 0x10;
	return !auth_tag_matches(datagram, length, &tag_key) &&
	       !auth_signature_matches(datagram, length, &public);
}
