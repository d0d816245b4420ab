/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How the nodes of a role agree on its replication secret. The owner's secret is the one that
 * counts, and each replica requests it from its primary. This state is no part of `struct member`,
 * so that no recording and no state file contains it. failoverd-protocol(7) has the two messages.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/wire/envelope.h"

enum { REPLICATION_SECRET_BYTES = 16, SECRET_NONCE_BYTES = 16 };

/* A digest of the public keys of a role's nodes. */
struct secret_holders {
	uint8_t bytes[AUTH_KEY_BYTES];
};

struct replication_secret {
	uint8_t bytes[REPLICATION_SECRET_BYTES];
	/* The only nodes that can know the secret; all zero if that is not certain. */
	struct secret_holders holders;
};

/* Identifies the owner of the role. The owner's secret can change only together with one of these
 * values. */
struct secret_source {
	uint8_t node; /* the owner, which may be this node; NO_MEMBER if no primary is known */
	uint32_t incarnation;
	uint64_t epoch;
};

/* The role as the configuration of this node describes it. */
struct secret_settings {
	uint64_t role; /* the role's id */
	uint16_t nodes;
	uint8_t self;
	struct secret_holders holders;
	struct span retry; /* the interval between two requests for the secret */
	void (*random)(void *bytes, size_t size); /* must be random enough for keys */
};

struct secret_exchange {
	struct secret_settings settings;
	struct replication_secret secret;
	bool is_confirmed; /* an owner has used `secret` since secret_begin */
	struct secret_source source;
	/* when to request the secret; INSTANT_NEVER while no reply is awaited */
	struct instant request_at;
	uint8_t nonce[SECRET_NONCE_BYTES];
};

/* Returns the digest of the nodes' public keys. Their order does not matter; they are sorted in
 * place. */
struct secret_holders secret_holders_of(struct public_key *keys, size_t count);

/* Begins with the stored secret, or with a new one if `stored` is NULL. */
void secret_begin(struct secret_exchange *exchange, const struct secret_settings *settings,
                  const struct replication_secret *stored);

/* Advances the exchange, and may replace the secret. Call it before the secret is used, and
 * regularly. Returns the length of a request that has to be sent to source.node, or 0. */
size_t secret_update(struct secret_exchange *exchange, struct secret_source source,
                     struct instant now, uint8_t request[MESSAGE_BYTES]);

/* Takes any authentic message from the member `sender`, and ignores messages that are not for this
 * exchange. The call may replace the secret. Returns the length of a reply for the sender, or 0. */
size_t secret_receive(struct secret_exchange *exchange, uint8_t sender, const uint8_t *message,
                      size_t length, uint8_t reply[MESSAGE_BYTES]);
