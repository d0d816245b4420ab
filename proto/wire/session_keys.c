/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Anyone with the configuration can make an open tag in any member's name, and so make the receiver
 * check a signature, which costs fifty times as much as a tag. Only the two members can make their
 * pair tags. Once a member has used one, its open tags are refused for a while, so a flood in its
 * name costs the receiver only tags.
 *
 * A daemon that has just started does not know which of two keys its peer uses during a rotation,
 * so it tries each tag key in turn, one for each page, until it hears the peer. The open tag is
 * among them: it lets a peer whose file has another key for this member report a bad signature
 * instead of a bad tag.
 *
 * The signatures of each member, valid or not, are checked at a limited rate, so a flood by it or
 * in its name affects only its own pages.
 */
#include "proto/wire/session_keys.h"

#include <assert.h>

#include "proto/base/rate_limit.h"

enum {
	/* Longer than a working member is silent or takes to restart; at least this many
	 * heartbeats. */
	LATELY_MS = 10000,
	LATELY_HEARTBEATS = 5,
	/* Four pages at 500 heartbeats a second, the most that a file allows. Open tags need only a
	 * few for each heartbeat. */
	CHECKS_PER_S = 2000,
	OPEN_CHECKS_PER_S = 200,
	/* The burst. More than a hurrying member sends (pace.c), and checked within a fraction of a
	 * short lease, while other pages wait. */
	CHECKS_AT_ONCE = 500,
};

void session_begin(struct session_keys *session, const char *cluster_name,
                   const struct secret_key *secret, const struct public_key *keys,
                   uint8_t key_count, struct span heartbeat)
{
	const struct span least = span_ms(LATELY_MS);
	const struct span some = span_times(heartbeat, LATELY_HEARTBEATS);
	assert(key_count > 0 && key_count <= SEAL_KEYS_MAX);
	*session = (struct session_keys){.key_count = key_count,
	                                 .lately = some.ns > least.ns ? some : least,
	                                 .open = auth_tag_key(cluster_name, &keys[0]),
	                                 .heard_until = INSTANT_PAST,
	                                 .paired_until = INSTANT_PAST,
	                                 .checks_full_at = INSTANT_PAST,
	                                 .open_checks_full_at = INSTANT_PAST};
	for (uint8_t i = 0; i < key_count; i++)
		auth_pair_keys(cluster_name, secret, &keys[i], &session->to[i], &session->from[i]);
}

bool session_is_heard(const struct session_keys *session, struct instant now)
{
	return instant_before(now, session->heard_until);
}

const struct tag_key *session_tag(struct session_keys *session, struct instant now)
{
	if (session_is_heard(session, now))
		return &session->to[session->key];
	unsigned attempt = session->attempts++ % (session->key_count + 1u);
	return attempt == 1 ? &session->open : &session->to[attempt == 0 ? 0 : attempt - 1];
}

bool session_accepts_open(const struct session_keys *session, struct instant now)
{
	return !instant_before(now, session->paired_until);
}

bool session_may_check(struct session_keys *session, bool is_paired, struct instant now)
{
	const int rate = is_paired ? CHECKS_PER_S : OPEN_CHECKS_PER_S;
	return rate_limit_take(is_paired ? &session->checks_full_at : &session->open_checks_full_at,
	                       now, span_us(1000000 / rate), is_paired ? CHECKS_AT_ONCE : rate);
}

void session_heard(struct session_keys *session, uint8_t key, bool is_paired, struct instant now)
{
	struct instant until = instant_plus(now, session->lately);
	assert(key < session->key_count);
	session->heard_until = until;
	session->key = key;
	session->attempts = 0;
	if (is_paired)
		session->paired_until = until;
}

bool session_digest(const struct session_keys *session, const uint8_t *bytes, size_t length,
                    struct instant now, uint64_t *digest)
{
	if (!session_is_heard(session, now))
		return false;
	*digest = auth_common_digest(&session->to[session->key], &session->from[session->key],
	                             bytes, length);
	return true;
}
