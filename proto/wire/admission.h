/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides whether a received datagram is admitted, checking in order of cost: size and magic,
 * version, cluster, tag, sender, source, replay, signature, content. Counts refusals by member and
 * reason. Apart from queries (query.h), nothing else parses datagrams.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/limits.h"
#include "proto/wire/auth.h"
#include "proto/wire/heartbeat.h"
#include "proto/wire/renewal.h"
#include "proto/wire/replay_window.h"
#include "proto/wire/session_keys.h"

enum refusal {
	REFUSAL_NONE,    /* let in */
	REFUSAL_TWIN,    /* an admitted page again, on another path; counts for that path */
	REFUSAL_JUNK,    /* not a datagram of this protocol */
	REFUSAL_VERSION, /* another major version */
	REFUSAL_WRONG_CLUSTER,
	REFUSAL_BAD_TAG,     /* made without the configuration file, or for another receiver */
	REFUSAL_UNKNOWN_KEY, /* no such member here */
	REFUSAL_SOURCE,      /* a member, but not from one of its addresses */
	REFUSAL_REPLAY,      /* not newer than what was heard */
	REFUSAL_TOO_MANY,    /* over the member's limit of signature checks */
	REFUSAL_BAD_SIGNATURE,
	REFUSAL_MALFORMED, /* signed by the member, but not understood */
};
enum { REFUSALS = REFUSAL_MALFORMED + 1 };

/* Short signatures of recent pages, to distinguish a twin from a replay. */
struct admission_recent {
	uint32_t incarnation;
	uint64_t seqs[LOSS_WINDOW];
	uint64_t signatures[LOSS_WINDOW];
	uint8_t seen_on[LOSS_WINDOW]; /* bit per path */
};

struct admission {
	uint64_t cluster;
	uint8_t self;
	uint8_t member_count;
	uint64_t ids[MEMBERS_MAX];
	uint8_t key_count[MEMBERS_MAX];
	struct public_key keys[MEMBERS_MAX][SEAL_KEYS_MAX];
	struct tag_key tag_keys[SEAL_KEYS_MAX]; /* open ones, for what is sent to this member */
	uint8_t tag_key_count;
	struct session_keys pairs[MEMBERS_MAX]; /* with each other member */
	bool trusts_pairs; /* a tag of the pair is proof enough: see check_content */
	struct span lease; /* of this member: how long a signature covers renewals */

	struct renewal renewals[MEMBERS_MAX];
	struct admission_recent recent[MEMBERS_MAX];
	uint64_t refused[MEMBERS_MAX][REFUSALS]; /* by claimed sender or by source address */
	uint64_t refused_strangers[REFUSALS];    /* neither is known */
};

/* Where a datagram came from. */
struct arrival {
	uint8_t source; /* member that has the source address; NO_MEMBER: none */
	uint8_t path;   /* the receiving socket's index */
	struct instant at;
};

/* `heard[i]` is what was accepted from member i. REFUSAL_NONE sets *heartbeat and *sender;
 * REFUSAL_TWIN sets *sender and heartbeat->stamp; any other result changes only the counters.
 * `error` may be NULL; it explains REFUSAL_MALFORMED. */
enum refusal admission_receive(struct admission *admission, const uint8_t *datagram, size_t length,
                               struct arrival arrival,
                               const struct replay_window heard[MEMBERS_MAX],
                               struct heartbeat *heartbeat, uint8_t *sender, struct error *error);

/* Counts a refusal made elsewhere, for a member or, with NO_MEMBER, for strangers. */
void admission_count(struct admission *admission, uint8_t member, enum refusal refusal);

/* "bad-signature" and so on, as in failoverd-protocol(7); never NULL. */
const char *refusal_word(enum refusal refusal);
