/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How this member and another tag what they send to each other: with a key that only the two can
 * make, once each knows that the other can. Knows no datagrams and no votes.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/wire/auth.h"

struct pairing {
	uint8_t key_count; /* of the other: two while its key is being replaced */
	struct tag_key to[SEAL_KEYS_MAX], from[SEAL_KEYS_MAX];
	struct tag_key open; /* for what goes to it, made of what stands in the configuration */

	struct span lately;
	struct instant heard_until;  /* it was heard lately, and then: */
	uint8_t key;                 /* the one it signs with */
	struct instant paired_until; /* a tag of the pair was heard lately */
	unsigned attempts;           /* while it is not heard */
	struct instant checks_full_at, open_checks_full_at;
};

/* `keys` are those of the other, `secret` is of this member. Both send once a `heartbeat`. */
void pairing_begin(struct pairing *pairing, const char *cluster_name,
                   const struct secret_key *secret, const struct public_key *keys,
                   uint8_t key_count, struct span heartbeat);

/* Whether the other was heard lately, so that it is known which tag it takes. */
bool pairing_is_heard(const struct pairing *pairing, struct instant now);

/* The key for the next datagram to the other. */
const struct tag_key *pairing_tag(struct pairing *pairing, struct instant now);

/* Whether a datagram with an open tag may be from the other. */
bool pairing_is_open(const struct pairing *pairing, struct instant now);

/* Whether one more signature of the other may be checked now. */
bool pairing_may_check(struct pairing *pairing, bool is_paired, struct instant now);

/* A signature of the other was right: made with its key number `key`,  under a tag of the pair or
 * an open one. */
void pairing_heard(struct pairing *pairing, uint8_t key, bool is_paired, struct instant now);

/* A digest that only these two can make, the same on both sides: neither a third who sees it nor
 * one who has the configuration can try out what was digested. False while the other is not heard,
 * for then it is not known which of its keys it uses. */
bool pairing_digest(const struct pairing *pairing, const uint8_t *bytes, size_t length,
                    struct instant now, uint64_t *digest);
