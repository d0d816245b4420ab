/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides whether a received datagram is admitted, checking in order of cost: size and magic,
 * version, cluster, sender, tag, source; then for each of its pages replay, signature and content.
 * Counts refusals by member and reason.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/base/limits.h"
#include "proto/wire/clone.h"
#include "proto/wire/envelope.h"
#include "proto/wire/heartbeat.h"
#include "proto/wire/replay_window.h"
#include "proto/wire/roaming.h"
#include "proto/wire/statement.h"

enum refusal {
	REFUSAL_NONE,    /* the datagram is admitted */
	REFUSAL_TWIN,    /* an admitted page again, on another path; counts for that path */
	REFUSAL_JUNK,    /* not a datagram of this protocol */
	REFUSAL_VERSION, /* another major version */
	/* for another cluster, or for a key that this member does not have */
	REFUSAL_WRONG_CLUSTER,
	REFUSAL_UNKNOWN_MEMBER,
	REFUSAL_BAD_TAG,  /* not sealed with a key that the local file lists for the sender */
	REFUSAL_SOURCE,   /* from a member, but from neither its address nor a proven source */
	REFUSAL_REPLAY,   /* not newer than the pages already heard */
	REFUSAL_TOO_MANY, /* over the member's limit of pages or queries */
	REFUSAL_BAD_SIGNATURE,
	REFUSAL_MALFORMED,  /* from a member, but not understood */
	REFUSAL_CLUSTER_ID, /* from a member that belongs to a cluster with another id */
};
enum { REFUSALS = REFUSAL_CLUSTER_ID + 1 };

/* The last admitted datagrams of a peer, to distinguish a twin from a replay. */
struct admission_recent {
	uint8_t next;
	uint64_t ids[LOSS_WINDOW];
	struct stamp stamps[LOSS_WINDOW]; /* the stamp of each datagram's first page */
	uint8_t seen_on[LOSS_WINDOW];     /* for each datagram, a bit for each path it came on */
};

struct admission_peer {
	uint64_t id;
	struct session session;
	struct confirmation confirmation;
	struct instant pages_full_at; /* the rate limit on the peer's pages; see rate_limit.h */
	/* refusals, counted by sender or, until that is proven, by source address */
	uint64_t refused[REFUSALS];
	struct admission_recent recent;
	struct span heartbeat; /* the heartbeat interval that the peer's newest page declares */
	/* a NAT may lie before the peer, so other source addresses may prove themselves */
	bool roams;
	/* datagrams from unproven sources since a new source was last admitted; clamped */
	uint8_t unproven;
	struct roaming paths[PATHS_MAX];
};

/* A sealed challenge or response (roaming.h), which goes back to the source of a datagram. */
struct admission_reply {
	size_t length; /* 0 if there is no reply to send */
	uint8_t path;
	struct udp_endpoint to;
	uint8_t datagram[DATAGRAM_BYTES];
};

/* The last envelope from a member's address, if it could not be opened. Anyone can cause such a
 * mismatch. */
struct admission_mismatch {
	enum refusal reason;
	struct instant until;
};

/* The state of admission. It is large, but a small cluster touches little of it. */
struct admission {
	uint64_t cluster, pseudonym;
	/* The cluster's id, which the caller sets to member_cluster_id before it asks for pages. */
	uint64_t cluster_id;
	uint8_t member_count;
	struct symmetric_key challenge_secret; /* a random key for roaming challenges */
	/* the reply to the last datagram; the caller sends and clears it */
	struct admission_reply reply;
	uint64_t refused_strangers[REFUSALS];
	struct admission_mismatch mismatches[MEMBERS_MAX];
	struct clone_evidence clones[MEMBERS_MAX]; /* only reported; no vote depends on it */
	struct admission_peer peers[MEMBERS_MAX];
	/* the peers' verified statements */
	struct page_body held[STATEMENT_PAGES_MAX][MEMBERS_MAX];
};

/* Where a datagram came from. */
struct arrival {
	uint8_t source; /* the member that has the source address, or NO_MEMBER */
	uint8_t path;   /* the receiving socket's index */
	struct instant at;
	struct udp_endpoint from;
};

/* An authentic message of the member arrival.source. */
struct message {
	struct arrival arrival;
	uint8_t key;        /* which of the sender's keys opened the message */
	bool is_translated; /* The source is none of the sender's addresses. */
	uint64_t id;
	size_t length;
	/* the first byte is an enum message_kind, or a kind of a later version */
	uint8_t bytes[MESSAGE_BYTES];
	/* The remaining fields apply only to a heartbeat. */
	struct statement_reader reader;
	struct stamp twin;     /* the stamp of the next page if the message is a twin, else zero */
	struct page_body body; /* the body of the page that was admitted last */
};

/* Opens the envelope. Only REFUSAL_NONE sets *message, whose arrival.source is then the sender. Any
 * result may leave a datagram in admission->reply. */
enum refusal admission_open(struct admission *admission, const uint8_t *datagram, size_t length,
                            struct arrival arrival, struct message *message);

/* Returns whether pages are left for admission_next_page. A query or a reply has none. */
bool admission_has_page(const struct message *message);

/* Admits the next page of a message. `heard[i]` has the pages accepted from member i. REFUSAL_NONE
 * sets *page, and REFUSAL_TWIN only its stamp; any other result ends the message. `error` may be
 * NULL; it explains REFUSAL_MALFORMED. */
enum refusal admission_next_page(struct admission *admission, struct message *message,
                                 const struct replay_window heard[MEMBERS_MAX],
                                 struct heartbeat *page, struct error *error);

/* Writes datagram number `index`, from 0, of the last heartbeat for a peer. Returns its length, or
 * 0 if there are no more. */
size_t admission_seal(const struct admission_peer *peer, const struct statement *statement,
                      uint8_t index, struct instant now, uint8_t datagram[DATAGRAM_BYTES]);

/* After an edit of the configuration, continues at the endpoints that `before` has learned. */
void admission_keep_endpoints(struct admission *admission, const struct admission *before,
                              struct instant now);

/* Returns where a second machine answers as `member` (roaming.h), or NULL. While there is such a
 * rival, the member is admitted only from its configured addresses. */
const struct udp_endpoint *admission_rival(const struct admission *admission, uint8_t member,
                                           struct instant now);

/* Counts a refusal made elsewhere, for a member or, with NO_MEMBER, for strangers. */
void admission_count(struct admission *admission, uint8_t member, enum refusal refusal);

/* Returns why recent envelopes of the member were refused, or REFUSAL_NONE if the last envelope was
 * not refused or is old. The result is only for explanations. */
enum refusal admission_mismatch(const struct admission *admission, uint8_t member,
                                struct instant now);

/* Returns the name of a refusal as in failoverd-protocol(7), such as "bad-signature"; never
 * NULL. */
const char *refusal_word(enum refusal refusal);

/* Returns the likely cause of a refusal and what to do, or NULL for REFUSAL_NONE and
 * REFUSAL_TWIN. */
const char *refusal_advice(enum refusal refusal);
