/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Where a peer is on one path, if a NAT may lie between the two members. The peer is answered at
 * the source of its fresh datagrams, as in WireGuard. A source must first prove that it leads to
 * the peer by returning a challenge, as in QUIC (RFC 9000, 8.2). A challenge and its response are
 *
 *   1 kind   8 the challenger's clock   8 keyed hash of that time, the path and the endpoint
 *   4 a random number that names the responding process; 0 in a challenge
 *
 * Why a replayed or redirected datagram cannot cut a working path:
 *
 * 1. A datagram from an unknown source causes nothing but a challenge, for which no state is kept.
 *    Only the peer can seal the response. It counts once, for a few seconds, and only from the
 *    endpoint that was challenged. So no recording proves anything, whatever its incarnation.
 * 2. An attacker who relays the challenge becomes the candidate, but never replaces the current
 *    endpoint at once. The current endpoint gets every heartbeat and is always admitted.
 * 3. The candidate becomes current only after it has delivered new pages for ROAMING_SETTLE_MS
 *    without a break, while no authentic datagram has come from the current endpoint. An original
 *    that arrives after the attacker's copy is refused as a replay, but still prevents that.
 *
 * While the current endpoint delivers new pages, the candidate is neither admitted nor sent to.
 * That alone does not keep out a clone of the peer: it would wait for a pause of the original, and
 * the two could then have a majority each. So while two sources send, they are challenged in turn.
 * Two processes that each answer twice, in turn, prove that two machines run with the key; a relay,
 * a recording or a restart cannot show that. Nor can a clone that came and went while the original
 * was cut off, so that original is admitted again. Of the two, the process that is not at the
 * endpoint in use becomes the rival. It is refused for as long as it lives, even if the other falls
 * silent. And as the rival may be the original, no source is admitted while the rival answers.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/wire/auth.h"
#include "proto/wire/heartbeat.h"

enum {
	ROAMING_MESSAGE_BYTES = 21,
	ROAMING_DESTINATIONS_MAX = 3,
	ROAMING_SETTLE_MS = 2000,
	ROAMING_RESPONSE_MS = 5000, /* how long a challenge is valid */
	/* The rate limit for challenges and responses on one path. Datagrams to a host that does
	 * not exist wait in the socket's buffer, so without a limit a flood of replayed datagrams
	 * would displace heartbeats. */
	ROAMING_MESSAGES_PER_S = 20,
	ROAMING_MESSAGES_AT_ONCE = 8,
};

/* An IP address and a UDP port. */
struct udp_endpoint {
	uint8_t family;    /* an enum address_family; 0 if there is no endpoint */
	uint8_t bytes[16]; /* the IP address in network order; IPv4 uses the first 4 bytes */
	uint16_t port;
};

/* The peer's processes that have answered challenges; 0 stands for no process. */
struct roaming_answers {
	uint32_t last, before_last;
	bool has_last_returned;        /* `last` has also answered before `before_last` */
	struct instant last_since;     /* when `last` began to answer */
	struct udp_endpoint last_from; /* the endpoint from which `last` answered most recently */
	struct instant may_ask_at;     /* when a known source may be challenged again */
};

struct roaming_rival {
	uint32_t process; /* the rival's process; 0 if there is no rival */
	struct udp_endpoint from;
	struct instant heard_until;
};

/* The roaming state that outlasts a reload. */
struct roaming_memory {
	struct udp_endpoint endpoint;
	struct roaming_rival rival;
};

struct roaming {
	struct udp_endpoint configured, current, candidate;
	struct span heartbeat; /* the peer's heartbeat interval */
	/* An endpoint is busy for a heartbeat and a half after it has delivered a new page. */
	struct instant current_busy_until, candidate_busy_until;
	struct instant candidate_until; /* when the candidate has to prove itself again */
	struct instant settled_at;      /* when the candidate may become current */
	struct instant proved_at;       /* the time in the last response that counted */
	struct roaming_answers answers;
	struct roaming_rival rival;
	/* A page or challenge that is older than these may be a replay, and has its own rate
	 * limit. */
	struct stamp newest_page;
	uint64_t newest_challenge;
	struct instant new_full_at, old_full_at; /* the rate limits for new and old datagrams */
};

/* One authentic datagram of the peer. */
struct roaming_arrival {
	struct udp_endpoint from;
	uint8_t path;
	struct instant at;
};

bool udp_endpoint_equal(const struct udp_endpoint *one, const struct udp_endpoint *other);

/* Begins at the configured endpoint. `heartbeat` applies until the peer has declared its own. */
void roaming_begin(struct roaming *roaming, const struct udp_endpoint *configured,
                   struct span heartbeat);
struct roaming_memory roaming_remember(const struct roaming *roaming, struct instant now);
/* Continues with what roaming_remember returned before a reload. */
void roaming_resume(struct roaming *roaming, const struct roaming_memory *memory);
/* Returns whether two machines have answered as the peer, and the rival still does. */
bool roaming_is_contested(const struct roaming *roaming, struct instant now);

/* Notes an authentic datagram; call it for every one, even a replayed one. Returns whether the
 * datagram's source is the current endpoint, or a candidate that is in use. */
bool roaming_hear(struct roaming *roaming, const struct roaming_arrival *arrival);
/* Notes a page; call it for each page that was admitted, or that arrived on this path for the first
 * time. */
void roaming_hear_page(struct roaming *roaming, const struct roaming_arrival *arrival,
                       struct span heartbeat);

/* Takes any authentic page with this stamp. Returns true, and has then written a challenge, if the
 * source has to prove itself. `secret` is random, and is known only to this process. */
bool roaming_challenge(struct roaming *roaming, const struct symmetric_key *secret,
                       const struct roaming_arrival *arrival, struct stamp stamp,
                       uint8_t challenge[ROAMING_MESSAGE_BYTES]);
/* Takes any admitted message. If the message is a challenge, writes the response and returns
 * true. */
bool roaming_respond(struct roaming *roaming, const struct symmetric_key *secret,
                     const uint8_t *message, size_t length, struct instant now,
                     uint8_t response[ROAMING_MESSAGE_BYTES]);
/* Takes any authentic message. Returns true if it is a response that has made its source the
 * candidate. */
bool roaming_take_response(struct roaming *roaming, const struct symmetric_key *secret,
                           const struct roaming_arrival *arrival, const uint8_t *message,
                           size_t length);

/* Forgets a learned endpoint that is silent, if a NAT has given it to the peer of `other`. */
void roaming_yield(struct roaming *roaming, const struct roaming *other, struct instant now);
/* Returns whether the peer is heard at two endpoints, so that its datagrams may well arrive
 * twice. */
bool roaming_has_candidate(const struct roaming *roaming, struct instant now);

/* Writes the endpoints that get a datagram for the peer, each once, and returns their number. */
size_t roaming_destinations(const struct roaming *roaming, struct instant now,
                            struct udp_endpoint destinations[ROAMING_DESTINATIONS_MAX]);
/* Returns the endpoint at which the peer is most likely to be. */
struct udp_endpoint roaming_endpoint(const struct roaming *roaming, struct instant now);
