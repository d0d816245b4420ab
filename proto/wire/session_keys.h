/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The tag keys between this member and one peer, the choice among them, and the rate limit for that
 * peer's signatures.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/wire/auth.h"

struct session_keys {
	uint8_t key_count; /* of the peer: two during a rotation */
	struct tag_key to[SEAL_KEYS_MAX], from[SEAL_KEYS_MAX];
	struct tag_key open; /* towards the peer, from the configuration alone */

	struct span lately;
	struct instant heard_until;  /* it was heard lately, and then: */
	uint8_t key;                 /* the one it signs with */
	struct instant paired_until; /* a tag of the pair was heard lately */
	unsigned attempts;           /* while it is not heard */
	struct instant checks_full_at, open_checks_full_at;
};

/* `keys` are the peer's, `secret` is this member's. Both send once per `heartbeat`. */
void session_begin(struct session_keys *session, const char *cluster_name,
                   const struct secret_key *secret, const struct public_key *keys,
                   uint8_t key_count, struct span heartbeat);

/* Whether the peer was heard recently, so that its key is known. */
bool session_is_heard(const struct session_keys *session, struct instant now);

/* The key for the next datagram to the peer. */
const struct tag_key *session_tag(struct session_keys *session, struct instant now);

/* Whether open tags are accepted from the peer. */
bool session_accepts_open(const struct session_keys *session, struct instant now);

/* Whether another of its signatures may be checked now. */
bool session_may_check(struct session_keys *session, bool is_paired, struct instant now);

/* Records a valid signature by its key number `key`, under a pair tag or an open one. */
void session_heard(struct session_keys *session, uint8_t key, bool is_paired, struct instant now);

/* A digest that both compute alike, and from which no third party can guess the input, even with
 * the configuration. False until the peer is heard, because its key is unknown. */
bool session_digest(const struct session_keys *session, const uint8_t *bytes, size_t length,
                    struct instant now, uint64_t *digest);
