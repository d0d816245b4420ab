/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Who may speak: the tag that keeps outsiders from costing anything, the Ed25519 signature that
 * says which member it was, and the encryption of what only one member may read. The
 * only user of libsodium in proto/ besides name_id and digests. Knows nothing of what a body means.
 *
 * A datagram is body | signature (64) | tag (16). The signature covers the body and is made once;
 * the tag covers body and signature and is made for each receiver. There are two kinds of tag key:
 * an open one, which everybody with the configuration can compute, and  one of
 * the pair, which only sender and receiver can. session_keys.h says which is used.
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

/* The same for what the member with `secret` sends to the one with key `other`, and for what it
 * gets from there; only these two can make them. `other` is a point of the curve: config/ refuses
 * what is none. */
void auth_pair_keys(const char *cluster_name, const struct secret_key *secret,
                    const struct public_key *other, struct tag_key *to, struct tag_key *from);

/* A digest with a key made of both: what is `to` for one of the pair is `from` for the other, and
 * the digest is the same for the two. */
uint64_t auth_common_digest(const struct tag_key *to, const struct tag_key *from,
                            const uint8_t *bytes, size_t length);

/* Signs `body_length` bytes at `datagram` and writes the signature behind them. */
void auth_sign(uint8_t *datagram, size_t body_length, const struct secret_key *secret);
/* Zeros in place of the signature, and whether a whole datagram has those. */
void auth_leave_bare(uint8_t *datagram, size_t body_length);
bool auth_is_bare(const uint8_t *datagram, size_t length);

/* Writes the tag behind body and signature; returns the length of the whole datagram. */
size_t auth_tag(uint8_t *datagram, size_t body_length, const struct tag_key *key);

bool auth_tag_matches(const uint8_t *datagram, size_t length, const struct tag_key *key);
bool auth_signature_matches(const uint8_t *datagram, size_t length, const struct public_key *key);

/* The key that encrypts questions (question.h) in the direction of this key of a pair. */
struct tag_key auth_question_key(const struct tag_key *pair);

/* Encrypts the bytes of `datagram` from `head` to `length` in place and writes the proof behind
 * them, which covers the head, too. The head ends with a nonce that was never used with this key.
 * Returns the length with the proof. */
size_t auth_encrypt(uint8_t *datagram, size_t head, size_t length, const struct tag_key *key);
/* The other way: `length` is with the proof; `plain` has room for what stands between. False: it
 * was not made with this key, or changed since. */
bool auth_decrypt(const uint8_t *datagram, size_t head, size_t length, const struct tag_key *key,
                  uint8_t *plain);

/* Signs and opens a known datagram with a known key and checks the bytes, and that one flipped bit
 * is refused; false means that this build of the cryptography must not be used. */
bool auth_self_test(void);
