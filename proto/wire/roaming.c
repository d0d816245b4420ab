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

/* A candidate that delivers no new page for so many heartbeats is forgotten. */
enum { CANDIDATE_HEARTBEATS = 10 };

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
	    .new_full_at = INSTANT_PAST,
	    .old_full_at = INSTANT_PAST,
	};
}

void roaming_resume(struct roaming *roaming, const struct udp_endpoint *endpoint)
{
	if (endpoint->family == roaming->configured.family && endpoint->port != 0)
		roaming->current = *endpoint;
}

/* --- the choice of the endpoint */

static bool is_candidate(const struct roaming *roaming, const struct roaming_arrival *arrival)
{
	return instant_before(arrival->at, roaming->candidate_until) &&
	       udp_endpoint_equal(&arrival->from, &roaming->candidate);
}

static bool uses_candidate(const struct roaming *roaming, struct instant now)
{
	return instant_before(now, roaming->candidate_until) &&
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

bool roaming_challenge(struct roaming *roaming, const struct symmetric_key *secret,
                       const struct roaming_arrival *arrival, struct stamp stamp,
                       uint8_t challenge[ROAMING_MESSAGE_BYTES])
{
	const bool is_new = !stamp_newer(roaming->newest_page, stamp);
	const uint64_t time = (uint64_t)arrival->at.ns;
	struct writer writer = {challenge, ROAMING_MESSAGE_BYTES, 0};

	if (is_new)
		roaming->newest_page = stamp;
	if (udp_endpoint_equal(&arrival->from, &roaming->current) ||
	    is_candidate(roaming, arrival) || !may_send(roaming, is_new, arrival->at))
		return false;
	writer_put(&writer, MESSAGE_CHALLENGE, 1);
	writer_put(&writer, time, 8);
	writer_put(&writer, cookie_of(secret, arrival, time), 8);
	return true;
}

bool roaming_respond(struct roaming *roaming, const uint8_t *message, size_t length,
                     struct instant now, uint8_t response[ROAMING_MESSAGE_BYTES])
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
	memcpy(response, message, ROAMING_MESSAGE_BYTES);
	response[0] = MESSAGE_RESPONSE;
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

	if (!instant_before(roaming->proved_at, sent) ||
	    instant_reached(arrival->at, instant_plus(sent, span_ms(ROAMING_RESPONSE_MS))))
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
