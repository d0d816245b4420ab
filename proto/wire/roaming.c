/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Challenges new sources, and chooses between the current endpoint of a peer and a candidate. The
 * argument is in roaming.h.
 */
#include "proto/wire/roaming.h"

#include <string.h>

#include "proto/base/bytes.h"
#include "proto/base/rate_limit.h"
#include "proto/wire/envelope.h"

enum {
	/* A candidate that delivers no new page for this many heartbeats is forgotten. */
	CANDIDATE_HEARTBEATS = 10,
	/* A rival that answers no challenge for this many heartbeats counts as stopped. */
	RIVAL_HEARTBEATS = 10,
	/* Known sources are challenged at half the rate at which the peer responds. */
	ASK_MS = 2 * 1000 / ROAMING_MESSAGES_PER_S,
	PROCESS_BYTES = 4,
};

bool udp_endpoint_equal(const struct udp_endpoint *one, const struct udp_endpoint *other)
{
	return one->family == other->family && one->port == other->port &&
	       memcmp(one->bytes, other->bytes, sizeof one->bytes) == 0;
}

void roaming_begin(struct roaming *roaming, const struct udp_endpoint *configured,
                   struct span heartbeat)
{
	*roaming = (struct roaming){
	    .configured = *configured,
	    .current = *configured,
	    .heartbeat = heartbeat,
	    .current_busy_until = INSTANT_PAST,
	    .candidate_busy_until = INSTANT_PAST,
	    .candidate_until = INSTANT_PAST,
	    .settled_at = INSTANT_NEVER,
	    .proved_at = INSTANT_PAST,
	    .answers = {.last_since = INSTANT_PAST, .may_ask_at = INSTANT_PAST},
	    .rival = {.heard_until = INSTANT_PAST},
	    .new_full_at = INSTANT_PAST,
	    .old_full_at = INSTANT_PAST,
	};
}

struct roaming_memory roaming_remember(const struct roaming *roaming, struct instant now)
{
	return (struct roaming_memory){roaming_endpoint(roaming, now), roaming->rival};
}

void roaming_resume(struct roaming *roaming, const struct roaming_memory *memory)
{
	if (memory->endpoint.family == roaming->configured.family && memory->endpoint.port != 0)
		roaming->current = memory->endpoint;
	roaming->rival = memory->rival;
}

bool roaming_is_contested(const struct roaming *roaming, struct instant now)
{
	return instant_before(now, roaming->rival.heard_until);
}

/* --- the choice of the endpoint */

bool roaming_has_candidate(const struct roaming *roaming, struct instant now)
{
	return instant_before(now, roaming->candidate_until);
}

static bool is_candidate(const struct roaming *roaming, const struct roaming_arrival *arrival)
{
	return roaming_has_candidate(roaming, arrival->at) &&
	       udp_endpoint_equal(&arrival->from, &roaming->candidate);
}

static bool uses_candidate(const struct roaming *roaming, struct instant now)
{
	return roaming_has_candidate(roaming, now) &&
	       instant_reached(now, roaming->current_busy_until);
}

static void keep_candidate(struct roaming *roaming, struct instant now)
{
	roaming->candidate_until =
	    instant_plus(now, span_times(roaming->heartbeat, CANDIDATE_HEARTBEATS));
}

bool roaming_hear(struct roaming *roaming, const struct roaming_arrival *arrival)
{
	if (!udp_endpoint_equal(&arrival->from, &roaming->current))
		return is_candidate(roaming, arrival) && uses_candidate(roaming, arrival->at);
	roaming->settled_at = INSTANT_NEVER; /* the current endpoint still exists */
	return true;
}

void roaming_hear_page(struct roaming *roaming, const struct roaming_arrival *arrival,
                       struct span heartbeat)
{
	const struct instant now = arrival->at;
	const struct instant busy_until =
	    instant_plus(now, span_plus(heartbeat, span_divided(heartbeat, 2)));

	roaming->heartbeat = heartbeat;
	if (udp_endpoint_equal(&arrival->from, &roaming->current))
		roaming->current_busy_until = busy_until;
	if (!is_candidate(roaming, arrival))
		return;
	/* A time in which the peer was silent everywhere says nothing about the current
	 * endpoint. */
	if (roaming->settled_at.ns == INSTANT_NEVER.ns ||
	    instant_reached(now, roaming->candidate_busy_until))
		roaming->settled_at = instant_plus(now, span_ms(ROAMING_SETTLE_MS));
	roaming->candidate_busy_until = busy_until;
	keep_candidate(roaming, now);
	if (instant_before(now, roaming->settled_at))
		return;
	roaming->current = roaming->candidate;
	roaming->current_busy_until = busy_until;
	roaming->candidate_until = roaming->candidate_busy_until = INSTANT_PAST;
}

void roaming_yield(struct roaming *roaming, const struct roaming *other, struct instant now)
{
	if (udp_endpoint_equal(&roaming->current, &other->current) &&
	    instant_before(now, other->current_busy_until) &&
	    instant_reached(now, roaming->current_busy_until))
		roaming->current = roaming->configured;
}

/* The configured endpoint is the last resort: both members may have lost their mappings. */
size_t roaming_destinations(const struct roaming *roaming, struct instant now,
                            struct udp_endpoint destinations[ROAMING_DESTINATIONS_MAX])
{
	bool has_configured = udp_endpoint_equal(&roaming->current, &roaming->configured);
	size_t count = 0;

	destinations[count++] = roaming->current;
	if (uses_candidate(roaming, now)) {
		destinations[count++] = roaming->candidate;
		has_configured |= udp_endpoint_equal(&roaming->candidate, &roaming->configured);
	}
	if (!has_configured && instant_reached(now, roaming->current_busy_until))
		destinations[count++] = roaming->configured;
	return count;
}

struct udp_endpoint roaming_endpoint(const struct roaming *roaming, struct instant now)
{
	return uses_candidate(roaming, now) ? roaming->candidate : roaming->current;
}

/* --- challenges and responses */

static bool may_send(struct roaming *roaming, bool is_new, struct instant now)
{
	return rate_limit_take(is_new ? &roaming->new_full_at : &roaming->old_full_at, now,
	                       span_ms(1000 / ROAMING_MESSAGES_PER_S), ROAMING_MESSAGES_AT_ONCE);
}

static uint64_t cookie_of(const struct symmetric_key *secret, const struct roaming_arrival *arrival,
                          uint64_t time)
{
	uint8_t bytes[8 + 1 + 1 + sizeof arrival->from.bytes + 2];
	struct writer writer = {bytes, sizeof bytes, 0};

	writer_put(&writer, time, 8);
	writer_put(&writer, arrival->path, 1);
	writer_put(&writer, arrival->from.family, 1);
	writer_append(&writer, arrival->from.bytes, sizeof arrival->from.bytes);
	writer_put(&writer, arrival->from.port, 2);
	return auth_short_hash(secret->bytes, "failoverd endpoint", bytes, sizeof bytes);
}

/* A known source is challenged again if the last response has come from elsewhere. */
static bool may_ask_again(struct roaming *roaming, const struct roaming_arrival *arrival)
{
	struct roaming_answers *answers = &roaming->answers;

	if (answers->last == 0 || udp_endpoint_equal(&arrival->from, &answers->last_from) ||
	    instant_before(arrival->at, answers->may_ask_at))
		return false;
	answers->may_ask_at = instant_plus(arrival->at, span_ms(ASK_MS));
	return true;
}

bool roaming_challenge(struct roaming *roaming, const struct symmetric_key *secret,
                       const struct roaming_arrival *arrival, struct stamp stamp,
                       uint8_t challenge[ROAMING_MESSAGE_BYTES])
{
	const bool is_new = !stamp_newer(roaming->newest_page, stamp);
	const uint64_t time = (uint64_t)arrival->at.ns;
	struct writer writer = {challenge, ROAMING_MESSAGE_BYTES, 0};

	if (is_new)
		roaming->newest_page = stamp;
	const bool is_known =
	    udp_endpoint_equal(&arrival->from, &roaming->current) || is_candidate(roaming, arrival);

	if (is_known ? !may_ask_again(roaming, arrival) : !may_send(roaming, is_new, arrival->at))
		return false;
	writer_put(&writer, MESSAGE_CHALLENGE, 1);
	writer_put(&writer, time, 8);
	writer_put(&writer, cookie_of(secret, arrival, time), 8);
	writer_put(&writer, 0, PROCESS_BYTES);
	return true;
}

static uint32_t process_of(const struct symmetric_key *secret)
{
	const uint8_t nothing = 0;

	return (uint32_t)auth_short_hash(secret->bytes, "failoverd process", &nothing, 1) | 1;
}

bool roaming_respond(struct roaming *roaming, const struct symmetric_key *secret,
                     const uint8_t *message, size_t length, struct instant now,
                     uint8_t response[ROAMING_MESSAGE_BYTES])
{
	struct reader reader = {message, length, false};

	if (length != ROAMING_MESSAGE_BYTES || reader_take(&reader, 1) != MESSAGE_CHALLENGE)
		return false;
	const uint64_t time = reader_take(&reader, 8);
	const bool is_new = time > roaming->newest_challenge;

	if (is_new)
		roaming->newest_challenge = time;
	if (!may_send(roaming, is_new, now))
		return false;
	struct writer writer = {response, ROAMING_MESSAGE_BYTES, 0};

	writer_put(&writer, MESSAGE_RESPONSE, 1);
	writer_append(&writer, message + 1, ROAMING_MESSAGE_BYTES - 1 - PROCESS_BYTES);
	writer_put(&writer, process_of(secret), PROCESS_BYTES);
	return true;
}

/* --- clones */

/* Returns whether this process and another one have each answered twice, in turn. An answer counts
 * only if its challenge was sent after the other process had answered, so delays prove nothing. */
static bool answers_in_turn(struct roaming_answers *answers, const struct roaming_arrival *arrival,
                            uint32_t process, struct instant sent)
{
	if (process == answers->last)
		answers->last_from = arrival->from;
	if (process == answers->last || !instant_before(answers->last_since, sent))
		return false;
	const bool has_other_returned = answers->has_last_returned;

	answers->has_last_returned = process == answers->before_last;
	answers->before_last = answers->last;
	answers->last = process;
	answers->last_since = arrival->at;
	answers->last_from = arrival->from;
	return has_other_returned && answers->has_last_returned;
}

/* Takes a valid response to a challenge from the time `sent`, and returns whether it is from a
 * rival. */
static bool is_of_rival(struct roaming *roaming, const struct roaming_arrival *arrival,
                        uint32_t process, struct instant sent)
{
	struct roaming_rival *rival = &roaming->rival;
	const bool is_other_current =
	    udp_endpoint_equal(&roaming->answers.last_from, &roaming->current);
	const bool is_in_use = udp_endpoint_equal(&arrival->from, &roaming->current) ||
	                       (is_candidate(roaming, arrival) && !is_other_current);

	if (process != rival->process &&
	    (!answers_in_turn(&roaming->answers, arrival, process, sent) || is_in_use))
		return false;
	rival->process = process;
	rival->from = arrival->from;
	rival->heard_until =
	    instant_later(rival->heard_until,
	                  instant_plus(sent, span_times(roaming->heartbeat, RIVAL_HEARTBEATS)));
	if (udp_endpoint_equal(&arrival->from, &roaming->candidate))
		roaming->candidate_until = roaming->candidate_busy_until = INSTANT_PAST;
	return true;
}

bool roaming_take_response(struct roaming *roaming, const struct symmetric_key *secret,
                           const struct roaming_arrival *arrival, const uint8_t *message,
                           size_t length)
{
	struct reader reader = {message, length, false};

	if (length != ROAMING_MESSAGE_BYTES || reader_take(&reader, 1) != MESSAGE_RESPONSE)
		return false;
	const uint64_t time = reader_take(&reader, 8);

	if (reader_take(&reader, 8) != cookie_of(secret, arrival, time))
		return false;
	const struct instant sent = {(int64_t)time};
	const uint32_t process = (uint32_t)reader_take(&reader, PROCESS_BYTES) | 1;

	if (instant_reached(arrival->at, instant_plus(sent, span_ms(ROAMING_RESPONSE_MS))) ||
	    is_of_rival(roaming, arrival, process, sent) ||
	    !instant_before(roaming->proved_at, sent))
		return false;
	/* A candidate that delivers pages may be the only way to the peer, and keeps its place. */
	if (udp_endpoint_equal(&arrival->from, &roaming->current) ||
	    instant_before(arrival->at, roaming->candidate_busy_until))
		return false;
	roaming->proved_at = sent;
	roaming->candidate = arrival->from;
	keep_candidate(roaming, arrival->at);
	return true;
}
