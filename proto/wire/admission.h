/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides whether a received datagram is admitted, checking in order of cost: size and magic,
 * version, cluster, sender, tag, source; then for each of its pages replay, signature and content.
 * Counts refusals by member and reason.
 */
#pragma once

#include <stdbool.h>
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
	REFUSAL_NONE,          /* let in */
	REFUSAL_TWIN,          /* an admitted page again, on another path; counts for that path */
	REFUSAL_JUNK,          /* not a datagram of this protocol */
	REFUSAL_VERSION,       /* another major version */
	REFUSAL_WRONG_CLUSTER, /* for another cluster, or another key than this member has */
	REFUSAL_UNKNOWN_MEMBER,
	REFUSAL_BAD_TAG,  /* not sealed with a key that the member has here */
	REFUSAL_SOURCE,   /* a member, but from neither its address nor a proven source */
	REFUSAL_REPLAY,   /* not newer than what was heard */
	REFUSAL_TOO_MANY, /* over the member's limit of pages or queries */
	REFUSAL_BAD_SIGNATURE,
	REFUSAL_MALFORMED,  /* from the member, but not understood */
	REFUSAL_CLUSTER_ID, /* from the member, which belongs to a cluster with another id */
};
enum { REFUSALS = REFUSAL_CLUSTER_ID + 1 };

/* The last admitted datagrams of a peer, to distinguish a twin from a replay. */
struct admission_recent {
	uint8_t next;
	uint64_t ids[LOSS_WINDOW];
	struct stamp stamps[LOSS_WINDOW]; /* of the first page of each */
	uint8_t seen_on[LOSS_WINDOW];     /* bit per path */
};

struct admission_peer {
	uint64_t id;
	struct session session;
	struct confirmation confirmation;
	struct instant pages_full_at; /* see rate_limit.h */
	uint64_t refused[REFUSALS];   /* by sender or, until that is proven, by source address */
	struct admission_recent recent;
	struct span heartbeat; /* as its newest page declares */
	bool roams;            /* a NAT may lie in between, so other sources may prove themselves */
	uint8_t unproven; /* datagrams from such sources since one was last admitted; clamped */
	struct roaming paths[PATHS_MAX];
};

/* A sealed challenge or response (roaming.h), which goes back to the source of a datagram. */
struct admission_reply {
	size_t length; /* 0: there is none */
	uint8_t path;
	struct udp_endpoint to;
	uint8_t datagram[DATAGRAM_BYTES];
};

/* The last envelope from the address of a member, if it did not open. Anyone can cause one. */
struct admission_mismatch {
	enum refusal reason;
	struct instant until;
};

/* Large, but a small cluster touches little of it. */
struct admission {
	uint64_t cluster, pseudonym;
	uint64_t
	    cluster_id; /* the caller sets this to member_cluster_id before it asks for pages */
	uint8_t member_count;
	struct symmetric_key challenge_secret; /* random */
	struct admission_reply reply; /* to the last datagram; the caller sends and clears it */
	uint64_t refused_strangers[REFUSALS];
	struct admission_mismatch mismatches[MEMBERS_MAX];
	struct clone_evidence clones[MEMBERS_MAX]; /* only reported, like the mismatches */
	struct admission_peer peers[MEMBERS_MAX];
	struct page_body held[STATEMENT_PAGES_MAX][MEMBERS_MAX]; /* statements, all verified */
};

/* Where a datagram came from. */
struct arrival {
	uint8_t source; /* member that has the source address; NO_MEMBER: none */
	uint8_t path;   /* the receiving socket's index */
	struct instant at;
	struct udp_endpoint from;
};

/* An authentic message of the member arrival.source. */
struct message {
	struct arrival arrival;
	uint8_t key;        /* which of that member's */
	bool is_translated; /* The source is none of that member's addresses. */
	uint64_t id;
	size_t length;
	uint8_t bytes[MESSAGE_BYTES]; /* the first is an enum message_kind, or of a later version */
	/* Of a heartbeat: */
	struct statement_reader reader;
	struct stamp twin;     /* of the next page, if this is a twin; else zero */
	struct page_body body; /* of the page that was admitted last */
};

/* Opens the envelope. Only REFUSAL_NONE sets *message, whose arrival.source is then the sender. Any
 * result may leave a datagram in admission->reply. */
enum refusal admission_open(struct admission *admission, const uint8_t *datagram, size_t length,
                            struct arrival arrival, struct message *message);

/* Whether pages are left for admission_next_page. A query or a reply has none. */
bool admission_has_page(const struct message *message);

/* `heard[i]` is what was accepted from member i. REFUSAL_NONE sets *page, and REFUSAL_TWIN its
 * stamp; any other result ends the message. `error` may be NULL; it explains REFUSAL_MALFORMED. */
enum refusal admission_next_page(struct admission *admission, struct message *message,
                                 const struct replay_window heard[MEMBERS_MAX],
                                 struct heartbeat *page, struct error *error);

/* Writes datagram number `index`, from 0, of the last heartbeat for a peer. Returns its length; 0:
 * there are no more. */
size_t admission_seal(const struct admission_peer *peer, const struct statement *statement,
                      uint8_t index, struct instant now, uint8_t datagram[DATAGRAM_BYTES]);

/* After an edit of the configuration, continues at the endpoints that `before` has learned. */
void admission_keep_endpoints(struct admission *admission, const struct admission *before,
                              struct instant now);

/* Where a second machine answers as this member (roaming.h); NULL: nowhere. Meanwhile the member is
 * admitted only from its configured addresses. */
const struct udp_endpoint *admission_rival(const struct admission *admission, uint8_t member,
                                           struct instant now);

/* Counts a refusal made elsewhere, for a member or, with NO_MEMBER, for strangers. */
void admission_count(struct admission *admission, uint8_t member, enum refusal refusal);

/* Why recent envelopes of the member were refused; REFUSAL_NONE: the last one was not, or is old.
 * Only for explanations. */
enum refusal admission_mismatch(const struct admission *admission, uint8_t member,
                                struct instant now);

/* "bad-signature" and so on, as in failoverd-protocol(7); never NULL. */
const char *refusal_word(enum refusal refusal);

/* The likely cause, and what to do; NULL for REFUSAL_NONE and REFUSAL_TWIN. */
const char *refusal_advice(enum refusal refusal);
