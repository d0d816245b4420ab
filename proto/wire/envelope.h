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

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/base/limits.h"
#include "proto/wire/auth.h"

enum {
	WIRE_MAGIC = 0x464f5644, /* "FOVD" */
	WIRE_MAJOR = 2,          /* must match */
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

/* One direction between two keys. */
struct channel {
	struct pseudonyms pseudonyms;
	struct symmetric_key cipher_key, nonce_key;
};

/* The keys between this member and one peer, which has two during a rotation. */
struct session {
	uint8_t key_count; /* 0: this member itself, or a passive witness */
	struct public_key keys[SEAL_KEYS_MAX];
	struct channel to[SEAL_KEYS_MAX], from[SEAL_KEYS_MAX];
	uint8_t key;                /* the one that the peer was last heard with, */
	struct instant heard_until; /* which is tried alone until then */
};

struct session_names {
	const char *cluster, *self, *peer;
};

/* `keys` are the peer's; config/ has checked that they are valid points. */
void session_begin(struct session *session, struct session_names names,
                   const struct secret_key *secret, const struct public_key *keys,
                   uint8_t key_count);

/* The channel for heartbeat number `turn`: each key in turn, unless the peer is heard. */
const struct channel *session_channel(const struct session *session, unsigned turn,
                                      struct instant now);

/* A digest that both compute alike, and from which no third party can guess the input, even with
 * the configuration. False while the peer is not heard, because its key is unknown. */
bool session_digest(const struct session *session, const uint8_t *bytes, size_t length,
                    struct instant now, uint64_t *digest);

/* What datagrams for `receiver` have in place of a name. */
uint64_t envelope_pseudonym(const struct public_key *receiver, const char *name);

/* Seals a message of 1 to MESSAGE_BYTES bytes. Returns the length of the datagram. */
size_t envelope_seal(const struct channel *channel, const uint8_t *message, size_t length,
                     uint8_t datagram[DATAGRAM_BYTES]);

struct envelope_head {
	struct pseudonyms pseudonyms;
	uint64_t id; /* half of the nonce: the same only for copies of one datagram */
};

/* Reads the unauthenticated head. CODE_INVALID: a wrong size or magic. CODE_UNSUPPORTED: another
 * major version. There is no error text, because this runs for every datagram of a flood. */
enum code envelope_peek(const uint8_t *datagram, size_t length, struct envelope_head *head);

/* Opens what envelope_peek has accepted. Returns the length of the message; 0: not authentic. */
size_t envelope_open(const struct channel *channel, const uint8_t *datagram, size_t length,
                     uint8_t message[MESSAGE_BYTES]);
