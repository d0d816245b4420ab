/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The cryptographic primitives, all from libsodium: BLAKE2b (RFC 7693), Ed25519 (RFC 8032), X25519
 * (RFC 7748) and XChaCha20-Poly1305.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

enum {
	SEAL_PUBLIC_BYTES = 32,
	SEAL_SECRET_BYTES = 64, /* libsodium's form: seed and public key */
	SEAL_KEYS_MAX = 2,      /* the most public keys of one member, during a key rotation */
	AUTH_KEY_BYTES = 32,
	AUTH_SIGNATURE_BYTES = 64,
	AUTH_NONCE_BYTES = 24,
	AUTH_TAG_BYTES = 16,
};

struct public_key {
	uint8_t bytes[SEAL_PUBLIC_BYTES];
};

struct secret_key {
	uint8_t bytes[SEAL_SECRET_BYTES];
};

struct symmetric_key {
	uint8_t bytes[AUTH_KEY_BYTES];
};

struct public_key auth_public_key(const struct secret_key *secret);

/* auth_hash returns the keyed hash of `purpose` with its terminator, followed by `bytes`.
 * auth_short_hash returns the first 8 bytes of that hash. */
struct symmetric_key auth_hash(const uint8_t key[AUTH_KEY_BYTES], const char *purpose,
                               const void *bytes, size_t length);
uint64_t auth_short_hash(const uint8_t key[AUTH_KEY_BYTES], const char *purpose, const void *bytes,
                         size_t length);

/* Returns a key that only the holders of the two key pairs can compute. `other` must be a valid
 * point. */
struct symmetric_key auth_shared_key(const struct secret_key *secret,
                                     const struct public_key *other, const char *cluster_name);

void auth_sign(const uint8_t *bytes, size_t length, const struct secret_key *secret,
               uint8_t signature[AUTH_SIGNATURE_BYTES]);
bool auth_verify(const uint8_t *bytes, size_t length, const struct public_key *key,
                 const uint8_t signature[AUTH_SIGNATURE_BYTES]);

/* Encrypts `datagram` from `head` to `length` in place, and appends a tag that also covers the
 * head. The head must end with a nonce that this key uses for no other text. Returns the new
 * length. */
size_t auth_encrypt(uint8_t *datagram, size_t head, size_t length, const struct symmetric_key *key);
/* Reverses auth_encrypt; `length` includes the tag. Returns false if the key is wrong or a byte was
 * changed. */
bool auth_decrypt(const uint8_t *datagram, size_t head, size_t length,
                  const struct symmetric_key *key, uint8_t *plain);

/* A known-answer test of signing and verifying. If it fails, this build of the library must not be
 * used. */
bool auth_self_test(void);
