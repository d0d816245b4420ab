/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Authentication of datagrams: a cheap tag that keeps outsiders out, an Ed25519 signature that
 * identifies the member, and encryption for queries.
 *
 * A datagram is body | signature (64) | tag (16). The signature covers the body and is made once;
 * the tag covers both and is made for each receiver. There are two kinds of tag key: the open key,
 * which anyone with the configuration can compute, and the pair key, which only sender and receiver
 * can. session_keys.h chooses between them.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/limits.h"
#include "proto/wire/wire.h"

enum {
	SEAL_PUBLIC_BYTES = 32,
	SEAL_SECRET_BYTES = 64, /* libsodium's form: seed and public key */
	SEAL_TAG_KEY_BYTES = 32,
	SEAL_KEYS_MAX = 2, /* public keys of one member during rotation */
	AUTH_NONCE_BYTES = 24,
	AUTH_PROOF_BYTES = 16, /* behind what is encrypted */
};

struct public_key {
	uint8_t bytes[SEAL_PUBLIC_BYTES];
};

struct secret_key {
	uint8_t bytes[SEAL_SECRET_BYTES];
};

struct tag_key {
	uint8_t bytes[SEAL_TAG_KEY_BYTES];
};

struct auth_digest {
	uint8_t bytes[32];
};

/* BLAKE2b without a key (RFC 7693). */
struct auth_digest auth_digest(const uint8_t *bytes, size_t length);

struct tag_key auth_tag_key(const char *cluster_name, const struct public_key *receiver);

/* The pair keys for both directions between the member with `secret` and the one with `other`,
 * which must be a valid point; config/ checks that. */
void auth_pair_keys(const char *cluster_name, const struct secret_key *secret,
                    const struct public_key *other, struct tag_key *to, struct tag_key *from);

/* A digest keyed with both directions, so that both members compute the same. */
uint64_t auth_common_digest(const struct tag_key *to, const struct tag_key *from,
                            const uint8_t *bytes, size_t length);

/* Signs `body_length` bytes at `datagram` and appends the signature. */
void auth_sign(uint8_t *datagram, size_t body_length, const struct secret_key *secret);
/* A bare datagram has zeros in place of the signature. */
void auth_leave_bare(uint8_t *datagram, size_t body_length);
bool auth_is_bare(const uint8_t *datagram, size_t length);

/* Appends the tag to body and signature, and returns the length of the datagram. */
size_t auth_tag(uint8_t *datagram, size_t body_length, const struct tag_key *key);

bool auth_tag_matches(const uint8_t *datagram, size_t length, const struct tag_key *key);
bool auth_signature_matches(const uint8_t *datagram, size_t length, const struct public_key *key);

/* The key that encrypts queries (query.h) in the direction of this pair key. */
struct tag_key auth_query_key(const struct tag_key *pair);

/* Encrypts `datagram` from `head` to `length` in place, and appends an authenticator that also
 * covers the head. The head must end with a nonce that is new for this key. Returns the new
 * length. */
size_t auth_encrypt(uint8_t *datagram, size_t head, size_t length, const struct tag_key *key);
/* The reverse; `length` includes the authenticator. False if the key is wrong or the datagram was
 * modified. */
bool auth_decrypt(const uint8_t *datagram, size_t head, size_t length, const struct tag_key *key,
                  uint8_t *plain);

/* A known-answer test of signing and verifying. If it fails, this build of the library must not be
 * used. */
bool auth_self_test(void);
