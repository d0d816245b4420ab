/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Turns an untrusted datagram into authenticated pages, or a reason for refusing it. Nothing but
 * the head of the envelope is parsed before the tag has proven the sender, and no statement before
 * its signature has. An outsider's flood costs tags; a member's flood costs only its own pages.
 */
#include "proto/wire/admission.h"

#include <assert.h>
#include <string.h>

#include "proto/base/rate_limit.h"

static_assert(PATHS_MAX <= 8, "admission_recent.seen_on must have a bit for each network path");

enum {
	/* The page rate limit of a peer: four pages at 500 heartbeats a second, the most that a
	 * file allows. */
	PAGES_PER_S = 2000,
	/* The burst of pages: more than a hurrying member sends (pace.c), yet few enough to verify
	 * within a fraction of a short lease, while other pages wait. */
	PAGES_AT_ONCE = 500,
	/* How long a peer's last key is the only one tried: longer than a working member is silent
	 * or takes to restart. */
	HEARD_MS = 10000,
	HEARD_HEARTBEATS = 5,
	/* A peer that is silent for this many heartbeats may have restarted, and be unable to say
	 * so. */
	CONFIRMED_HEARTBEATS = 2,
	/* This many datagrams may arrive from a new source before it has proved itself. */
	UNPROVEN_EXPECTED = 32,
};

void admission_count(struct admission *admission, uint8_t member, enum refusal refusal)
{
	if (member < admission->member_count)
		admission->peers[member].refused[refusal]++;
	else
		admission->refused_strangers[refusal]++;
}

static enum refusal refuse(struct admission *admission, uint8_t member, enum refusal reason)
{
	admission_count(admission, member, reason);
	return reason;
}

/* --- the envelope */

static enum refusal mismatch(struct admission *admission, struct arrival arrival,
                             enum refusal reason)
{
	if (arrival.source < admission->member_count && reason != REFUSAL_JUNK)
		admission->mismatches[arrival.source] = (struct admission_mismatch){
		    reason, instant_plus(arrival.at, span_ms(HEARD_MS))};
	return refuse(admission, arrival.source, reason);
}

enum refusal admission_mismatch(const struct admission *admission, uint8_t member,
                                struct instant now)
{
	const struct admission_mismatch *last = &admission->mismatches[member];

	return instant_reached(now, last->until) ? REFUSAL_NONE : last->reason;
}

static bool is_named(const struct admission *admission, uint8_t member, uint32_t pseudonym)
{
	return member < admission->member_count && admission->peers[member].session.key_count > 0 &&
	       admission->peers[member].session.from[0].pseudonyms.sender == pseudonym;
}

/* The member with the source address is tried first, in case two members have the same
 * pseudonym. */
static uint8_t sender_of(const struct admission *admission, uint8_t source, uint32_t pseudonym)
{
	if (is_named(admission, source, pseudonym))
		return source;
	for (uint8_t i = 0; i < admission->member_count; i++)
		if (is_named(admission, i, pseudonym))
			return i;
	return NO_MEMBER;
}

static bool decrypt(const struct session *session, const uint8_t *datagram, size_t length,
                    struct message *message)
{
	for (uint8_t i = 0; i < session->key_count; i++) {
		message->key = i;
		message->length =
		    envelope_open(&session->from[i], datagram, length, message->bytes);
		if (message->length > 0)
			return true;
	}
	return false;
}

static bool is_of(const struct confirmation *known, const struct statement_reader *reader)
{
	return known->theirs == reader->digest && known->page_count == reader->page_count;
}

/* An admitted datagram that arrives on a new path is the sender's intended copy, however late. */
static enum refusal open_heartbeat(struct admission_peer *peer, struct message *message)
{
	struct admission_recent *recent = &peer->recent;
	const uint8_t path = (uint8_t)(1u << message->arrival.path);

	if (!statement_open(&message->reader, message->bytes, message->length))
		return REFUSAL_MALFORMED;
	for (size_t i = 0; i < LOSS_WINDOW; i++) {
		if (recent->ids[i] != message->id)
			continue;
		if ((recent->seen_on[i] & path) != 0)
			return REFUSAL_REPLAY;
		recent->seen_on[i] |= path;
		message->twin = recent->stamps[i];
		return REFUSAL_NONE;
	}
	/* Refuse a renewal that was overtaken by a change, or was meant for the previous
	 * process. */
	if (message->reader.signature == NULL &&
	    (!is_of(&peer->confirmation, &message->reader) || peer->confirmation.missing != 0))
		return REFUSAL_REPLAY;
	return REFUSAL_NONE;
}

/* --- the source */

static struct roaming_arrival roaming_arrival_of(const struct arrival *arrival)
{
	return (struct roaming_arrival){arrival->from, arrival->path, arrival->at};
}

const struct udp_endpoint *admission_rival(const struct admission *admission, uint8_t member,
                                           struct instant now)
{
	const struct admission_peer *peer = &admission->peers[member];

	for (uint8_t path = 0; peer->roams && path < PATHS_MAX; path++)
		if (roaming_is_contested(&peer->paths[path], now))
			return &peer->paths[path].rival.from;
	return NULL;
}

static void reply_with(struct admission *admission, const struct message *message,
                       const uint8_t bytes[ROAMING_MESSAGE_BYTES])
{
	const struct session *session = &admission->peers[message->arrival.source].session;
	struct admission_reply *reply = &admission->reply;

	reply->path = message->arrival.path;
	reply->to = message->arrival.from;
	reply->length = envelope_seal(&session->to[message->key], bytes, ROAMING_MESSAGE_BYTES,
	                              reply->datagram);
}

static bool is_heartbeat(const struct message *message)
{
	return message->bytes[0] == MESSAGE_PAGE || message->bytes[0] == MESSAGE_RENEWAL;
}

/* Reads the stamp of the first page, which is zero if it cannot be known, as in a renewal of
 * statements that this member does not keep. Overwrites message->body. */
static struct stamp peek_stamp(const struct admission *admission, struct message *message)
{
	const uint8_t sender = message->arrival.source;
	const struct confirmation *known = &admission->peers[sender].confirmation;
	struct statement_reader reader;
	struct stamp stamp;

	if (statement_open(&reader, message->bytes, message->length) &&
	    (reader.signature != NULL || (is_of(known, &reader) && known->missing == 0)) &&
	    statement_read(&reader, &admission->held[reader.next][sender], &message->body) &&
	    wire_peek(message->body.bytes, message->body.length, &stamp))
		return stamp;
	return (struct stamp){0};
}

/* Returns whether the source is proven, and challenges it if it is new. A heartbeat is longer than
 * a challenge, so a forged source address gains no amplification. */
static bool hear_source(struct admission *admission, struct message *message)
{
	const struct roaming_arrival arrival = roaming_arrival_of(&message->arrival);
	struct roaming *roaming = &admission->peers[message->arrival.source].paths[arrival.path];
	const struct symmetric_key *secret = &admission->challenge_secret;
	uint8_t challenge[ROAMING_MESSAGE_BYTES];

	if (is_heartbeat(message) &&
	    roaming_challenge(roaming, secret, &arrival, peek_stamp(admission, message), challenge))
		reply_with(admission, message, challenge);
	(void)roaming_take_response(roaming, secret, &arrival, message->bytes, message->length);
	return roaming_hear(roaming, &arrival) &&
	       admission_rival(admission, message->arrival.source, arrival.at) == NULL;
}

/* Checks the source address, which belongs to the member `source`. The first datagrams after a NAT
 * mapping changes are no fault, and are not counted. */
static enum refusal check_source(struct admission *admission, struct message *message,
                                 uint8_t source)
{
	const uint8_t sender = message->arrival.source;
	struct admission_peer *peer = &admission->peers[sender];
	const bool is_proven = peer->roams && hear_source(admission, message);
	uint8_t response[ROAMING_MESSAGE_BYTES];

	if (source != sender && !is_proven) {
		if (!peer->roams || peer->unproven == UNPROVEN_EXPECTED)
			return refuse(admission, sender, REFUSAL_SOURCE);
		peer->unproven++;
		return REFUSAL_SOURCE;
	}
	struct roaming *roaming = &peer->paths[message->arrival.path];

	if (source != sender && !udp_endpoint_equal(&message->arrival.from, &roaming->current))
		peer->unproven = 0;
	if (roaming_respond(roaming, &admission->challenge_secret, message->bytes, message->length,
	                    message->arrival.at, response))
		reply_with(admission, message, response);
	return REFUSAL_NONE;
}

enum refusal admission_open(struct admission *admission, const uint8_t *datagram, size_t length,
                            struct arrival arrival, struct message *message)
{
	struct envelope_head head;
	const enum code code = envelope_peek(datagram, length, &head);

	assert(arrival.path < PATHS_MAX);
	if (code != CODE_OK)
		return mismatch(admission, arrival,
		                code == CODE_UNSUPPORTED ? REFUSAL_VERSION : REFUSAL_JUNK);
	if (head.pseudonyms.cluster != admission->pseudonym)
		return mismatch(admission, arrival, REFUSAL_WRONG_CLUSTER);
	const uint8_t sender = sender_of(admission, arrival.source, head.pseudonyms.sender);
	if (sender == NO_MEMBER)
		return mismatch(admission, arrival, REFUSAL_UNKNOWN_MEMBER);
	if (!decrypt(&admission->peers[sender].session, datagram, length, message))
		return mismatch(admission, arrival, REFUSAL_BAD_TAG);
	message->arrival = arrival;
	message->arrival.source = sender;
	message->is_translated = arrival.source != sender;
	if (check_source(admission, message, arrival.source) != REFUSAL_NONE)
		return REFUSAL_SOURCE;
	/* only a page can clear this */
	if (admission->mismatches[sender].reason != REFUSAL_CLUSTER_ID)
		admission->mismatches[sender].reason = REFUSAL_NONE;
	message->id = head.id | 1; /* never 0, which marks an unused entry in admission_recent */
	message->twin = (struct stamp){0};
	message->reader.next = message->reader.end = 0;
	if (!is_heartbeat(message))
		return REFUSAL_NONE;
	const enum refusal reason = open_heartbeat(&admission->peers[sender], message);
	/* Between two NATs, a peer may send each datagram to two endpoints of this member. */
	if (reason == REFUSAL_REPLAY &&
	    roaming_has_candidate(&admission->peers[sender].paths[arrival.path], arrival.at))
		return reason;
	return reason == REFUSAL_NONE ? reason : refuse(admission, sender, reason);
}

static void keep_endpoints(struct admission_peer *peer, const struct admission_peer *before,
                           struct instant now)
{
	for (uint8_t path = 0; peer->roams && path < PATHS_MAX; path++) {
		const struct roaming_memory memory = roaming_remember(&before->paths[path], now);

		if (udp_endpoint_equal(&peer->paths[path].configured,
		                       &before->paths[path].configured))
			roaming_resume(&peer->paths[path], &memory);
	}
}

void admission_keep_endpoints(struct admission *admission, const struct admission *before,
                              struct instant now)
{
	for (uint8_t i = 0; i < admission->member_count; i++)
		for (uint8_t k = 0; k < before->member_count; k++)
			if (admission->peers[i].id == before->peers[k].id)
				keep_endpoints(&admission->peers[i], &before->peers[k], now);
}

size_t admission_seal(const struct admission_peer *peer, const struct statement *statement,
                      uint8_t index, struct instant now, uint8_t datagram[DATAGRAM_BYTES])
{
	uint8_t message[MESSAGE_BYTES];
	const size_t length =
	    statement_message(statement, &peer->confirmation, index, now, message);

	if (length == 0 || peer->session.key_count == 0)
		return 0;
	return envelope_seal(session_channel(&peer->session, statement->turn - 1, now), message,
	                     length, datagram);
}

/* --- the pages of a message */

bool admission_has_page(const struct message *message)
{
	return message->reader.next < message->reader.end;
}

static enum refusal malformed(struct error *error, const char *why)
{
	(void)error_set(error, CODE_INVALID, "%s", why);
	return REFUSAL_MALFORMED;
}

static enum refusal check_page(struct admission *admission, struct message *message,
                               const struct replay_window *heard, struct heartbeat *page,
                               struct error *error)
{
	struct admission_peer *peer = &admission->peers[message->arrival.source];
	const struct page_body *held =
	    &admission->held[message->reader.next][message->arrival.source];
	struct page_body *body = &message->body;
	struct stamp stamp;

	if (!statement_read(&message->reader, held, body) ||
	    !wire_peek(body->bytes, body->length, &stamp))
		return malformed(error, "a page of the received heartbeat is truncated");
	/* The stamps of another cluster cannot be compared with those in the replay window. */
	if (cluster_ids_conflict(admission->cluster_id, wire_peek_cluster_id(body->bytes)))
		return REFUSAL_CLUSTER_ID;
	if (!replay_window_is_news(heard, stamp))
		return REFUSAL_REPLAY;
	if (!rate_limit_take(&peer->pages_full_at, message->arrival.at,
	                     span_us(1000000 / PAGES_PER_S), PAGES_AT_ONCE))
		return REFUSAL_TOO_MANY;
	if (message->reader.signature != NULL && !statement_equal(body, held) &&
	    !auth_verify(body->bytes, wire_statement_bytes(body->bytes, body->length),
	                 &peer->session.keys[message->key], message->reader.signature))
		return REFUSAL_BAD_SIGNATURE;
	if (wire_decode(body->bytes, body->length, page, error) != CODE_OK)
		return REFUSAL_MALFORMED;
	if (page->cluster != admission->cluster || page->sender != peer->id)
		return malformed(error, "the signed heartbeat names another cluster or sender than "
		                        "the datagram that carries it");
	return REFUSAL_NONE;
}

/* Only the newest page says which key and which statements are current. */
static void follow(struct admission_peer *peer, const struct message *message,
                   struct span heartbeat)
{
	const struct statement_reader *reader = &message->reader;
	const struct instant now = message->arrival.at;
	struct confirmation *known = &peer->confirmation;

	peer->heartbeat = heartbeat;
	peer->session.key = message->key;
	peer->session.heard_until =
	    instant_later(instant_plus(now, span_ms(HEARD_MS)),
	                  instant_plus(now, span_times(heartbeat, HEARD_HEARTBEATS)));
	known->ours = reader->confirmed;
	known->ours_until = instant_plus(now, span_times(heartbeat, CONFIRMED_HEARTBEATS));
	if (is_of(known, reader))
		return;
	known->theirs = reader->digest;
	known->page_count = reader->page_count;
	known->missing = (UINT64_C(1) << reader->page_count) - 1;
}

static void remember(struct admission *admission, const struct message *message, struct stamp stamp)
{
	struct admission_peer *peer = &admission->peers[message->arrival.source];
	struct admission_recent *recent = &peer->recent;
	const unsigned index = message->reader.next - 1u;
	const bool is_renewal = message->reader.signature == NULL;

	if (!is_renewal || index == 0) {
		recent->ids[recent->next] = message->id;
		recent->stamps[recent->next] = stamp;
		recent->seen_on[recent->next] = (uint8_t)(1u << message->arrival.path);
		recent->next = (uint8_t)((recent->next + 1) % LOSS_WINDOW);
	}
	if (is_renewal || !is_of(&peer->confirmation, &message->reader))
		return;
	struct page_body *held = &admission->held[index][message->arrival.source];
	held->length = wire_statement_bytes(message->body.bytes, message->body.length);
	memcpy(held->bytes, message->body.bytes, held->length);
	peer->confirmation.missing &= ~(UINT64_C(1) << index);
}

/* Takes the sender's endpoint away from other peers. Otherwise the sender would get the datagrams
 * for an absent member, and report them as from another cluster. */
static void take_endpoint(struct admission *admission, const struct arrival *arrival)
{
	const struct roaming *taken = &admission->peers[arrival->source].paths[arrival->path];

	for (uint8_t i = 0; i < admission->member_count; i++)
		if (admission->peers[i].roams)
			roaming_yield(&admission->peers[i].paths[arrival->path], taken,
			              arrival->at);
}

enum refusal admission_next_page(struct admission *admission, struct message *message,
                                 const struct replay_window heard[MEMBERS_MAX],
                                 struct heartbeat *page, struct error *error)
{
	const uint8_t sender = message->arrival.source;
	const struct roaming_arrival arrival = roaming_arrival_of(&message->arrival);
	struct admission_peer *peer = &admission->peers[sender];

	assert(admission_has_page(message));
	if (message->twin.incarnation != 0) {
		roaming_hear_page(&peer->paths[arrival.path], &arrival, peer->heartbeat);
		page->stamp = message->twin;
		message->twin.seq++;
		message->reader.next++;
		return refuse(admission, sender, REFUSAL_TWIN);
	}
	const enum refusal reason = check_page(admission, message, &heard[sender], page, error);
	struct clone_evidence *clone = &admission->clones[sender];
	if (reason == REFUSAL_REPLAY)
		clone_note_refused(clone, message->arrival.path, message->arrival.at);
	if (reason != REFUSAL_NONE) {
		message->reader.end = 0;
		return reason == REFUSAL_CLUSTER_ID ? mismatch(admission, message->arrival, reason)
		                                    : refuse(admission, sender, reason);
	}
	admission->mismatches[sender].reason = REFUSAL_NONE;
	if (stamp_newer(page->stamp, heard[sender].newest))
		follow(peer, message, page->timing.heartbeat);
	roaming_hear_page(&peer->paths[arrival.path], &arrival, peer->heartbeat);
	if (message->is_translated)
		take_endpoint(admission, &message->arrival);
	remember(admission, message, page->stamp);
	clone_note_admitted(clone, message->arrival.path, page->timing.heartbeat);
	return REFUSAL_NONE;
}

const char *refusal_word(enum refusal refusal)
{
	static const char *const words[REFUSALS] = {
	    [REFUSAL_NONE] = "let-in",
	    [REFUSAL_TWIN] = "twin",
	    [REFUSAL_JUNK] = "junk",
	    [REFUSAL_VERSION] = "version",
	    [REFUSAL_WRONG_CLUSTER] = "wrong-cluster",
	    [REFUSAL_BAD_TAG] = "bad-tag",
	    [REFUSAL_UNKNOWN_MEMBER] = "unknown-member",
	    [REFUSAL_SOURCE] = "source",
	    [REFUSAL_REPLAY] = "replay",
	    [REFUSAL_TOO_MANY] = "too-many",
	    [REFUSAL_BAD_SIGNATURE] = "bad-signature",
	    [REFUSAL_MALFORMED] = "malformed",
	    [REFUSAL_CLUSTER_ID] = "cluster-id",
	};
	return words[refusal];
}

const char *refusal_advice(enum refusal refusal)
{
	static const char *const texts[REFUSALS] = {
	    [REFUSAL_JUNK] = "not a datagram of the failoverd protocol",
	    [REFUSAL_VERSION] =
		"the sender uses another major version of the protocol: upgrade the older member",
	    [REFUSAL_WRONG_CLUSTER] = "the name in [cluster] or the key of this member differs: "
				      "compare both configuration files",
	    [REFUSAL_UNKNOWN_MEMBER] = "the sender is not in this configuration",
	    [REFUSAL_BAD_TAG] =
		"the sender's key is not in this configuration: compare the keys in both files",
	    [REFUSAL_SOURCE] =
		"the source address is not one of the member's: compare `address`; "
		"across NAT, the answers may be blocked, or two hosts may use the same key",
	    [REFUSAL_REPLAY] = "the network delays or duplicates datagrams; if it continues, two "
			       "hosts may use the same key, or traffic is being replayed",
	    [REFUSAL_TOO_MANY] = "the sender exceeds the rate limit for datagrams",
	    [REFUSAL_BAD_SIGNATURE] = "the datagram is sealed, but not signed by the sender: the "
				      "receiving member's key may be stolen",
	    [REFUSAL_MALFORMED] = "the datagram is authentic, but its content is not valid",
	    [REFUSAL_CLUSTER_ID] = "the sender belongs to another cluster of the same name",
	};
	return texts[refusal];
}
