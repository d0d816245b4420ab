/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The envelope of every datagram between members: a message, sealed for its one receiver with
 * XChaCha20-Poly1305 under a key that only the two can derive.
 *
 *   4 "FOVD"   1 major version   8 cluster   4 sender   16 nonce   the message   16 tag
 *
 * Cluster and sender are pseudonyms: hashes of the names, keyed with the receiver's public key.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/base/limits.h"
#include "proto/wire/auth.h"

enum {
	WIRE_MAGIC = 0x464f5644, /* "FOVD" */
	WIRE_MAJOR = 2,          /* the major protocol version, which must match between members */
	ENVELOPE_HEAD_BYTES = 33,
	MESSAGE_BYTES = DATAGRAM_BYTES - ENVELOPE_HEAD_BYTES - AUTH_TAG_BYTES,
};

/* The first byte of a message; see statement.h, query.h, mtu.h, roaming.h and
 * replica/secret.h. */
enum message_kind {
	MESSAGE_PAGE = 1,
	MESSAGE_RENEWAL,
	MESSAGE_QUERY,
	MESSAGE_REPLY,
	MESSAGE_SECRET_REQUEST,
	MESSAGE_SECRET_REPLY,
	MESSAGE_MTU_PROBE = 8,
	MESSAGE_MTU_ECHO,
	MESSAGE_CHALLENGE,
	MESSAGE_RESPONSE,
};

struct pseudonyms {
	uint64_t cluster;
	uint32_t sender;
};

/* The keys and pseudonyms for one direction between two members' keys. */
struct channel {
	struct pseudonyms pseudonyms;
	struct symmetric_key cipher_key, nonce_key;
};

/* The keys between this member and one peer. The peer has two keys during a key rotation. */
struct session {
	uint8_t key_count; /* 0 for this member itself, and for a passive witness */
	struct public_key keys[SEAL_KEYS_MAX];
	struct channel to[SEAL_KEYS_MAX], from[SEAL_KEYS_MAX];
	uint8_t key;                /* the index of the key that the peer was last heard with */
	struct instant heard_until; /* until this time, only `key` is tried */
};

struct session_names {
	const char *cluster, *self, *peer;
};

/* Derives the session with a peer. `keys` are the peer's; config/ has checked that they are valid
 * points. */
void session_begin(struct session *session, struct session_names names,
                   const struct secret_key *secret, const struct public_key *keys,
                   uint8_t key_count);

/* Returns the channel for heartbeat number `turn`. While the peer is not heard, each of its keys is
 * used in turn. */
const struct channel *session_channel(const struct session *session, unsigned turn,
                                      struct instant now);

/* Computes a digest that both members compute alike, and from which no third party can guess the
 * input, even with the configuration. Returns false while the peer is not heard, because its key is
 * then unknown. */
bool session_digest(const struct session *session, const uint8_t *bytes, size_t length,
                    struct instant now, uint64_t *digest);

/* Returns the pseudonym that stands for `name` in datagrams for `receiver`. */
uint64_t envelope_pseudonym(const struct public_key *receiver, const char *name);

/* Seals a message of 1 to MESSAGE_BYTES bytes. Returns the length of the datagram. */
size_t envelope_seal(const struct channel *channel, const uint8_t *message, size_t length,
                     uint8_t datagram[DATAGRAM_BYTES]);

struct envelope_head {
	struct pseudonyms pseudonyms;
	uint64_t id; /* half of the nonce, which is equal only for copies of one datagram */
};

/* Reads the unauthenticated head of a datagram. Returns CODE_INVALID for a wrong size or magic, and
 * CODE_UNSUPPORTED for another major version. There is no error text, because this runs for every
 * datagram of a flood. */
enum code envelope_peek(const uint8_t *datagram, size_t length, struct envelope_head *head);

/* Opens a datagram that envelope_peek has accepted. Returns the length of the message, or 0 if it
 * is not authentic. */
size_t envelope_open(const struct channel *channel, const uint8_t *datagram, size_t length,
                     uint8_t message[MESSAGE_BYTES]);
