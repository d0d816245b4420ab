/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Everybody who has the configuration can make an open tag in the name of any member, and so make
 * the receiver check a signature, which costs fifty times as much as a tag. Only the two of a pair
 * can make its tags. After a member used one, its open tags are refused for a while, so a flood in
 * its name costs the receiver tags alone.
 *
 * A daemon that has just started does not know which of two keys its peer uses during a rotation,
 * so it tries each tag key in turn, one for each page, until it hears the peer. The open tag is
 * among them: it lets a peer whose file has another key for this member report a bad signature
 * instead of a bad tag.
 *
 * Signatures of one member, right or wrong, are checked at a limited rate: one that floods the
 * others, or in whose name somebody does, has only its own pages refused.
 */
#include "proto/wire/session_keys.h"

#include <assert.h>

#include "proto/base/rate_limit.h"

enum {
	/* Longer than a working member is silent for, and than its restart; so many heartbeats,
	 * where they are rare. */
	LATELY_MS = 10000,
	LATELY_HEARTBEATS = 5,
	/* 500 heartbeats a second, the most that a file may ask for, of four pages; what open tags
	 * are for needs no more than a few each heartbeat. */
	CHECKS_PER_S = 2000,
	OPEN_CHECKS_PER_S = 200,
	/* Ahead of that rate. More than a member that hurries sends (pace.c), and checked in a
	 * fraction of a short lease: the pages of the others wait meanwhile. */
	CHECKS_AT_ONCE = 500,
};

void pairing_begin(struct pairing *pairing, const char *cluster_name,
                   const struct secret_key *secret, const struct public_key *keys,
                   uint8_t key_count, struct span heartbeat)
{
	const struct span least = span_ms(LATELY_MS);
	const struct span some = span_times(heartbeat, LATELY_HEARTBEATS);
	assert(key_count > 0 && key_count <= SEAL_KEYS_MAX);
	*pairing = (struct pairing){.key_count = key_count,
	                            .lately = some.ns > least.ns ? some : least,
	                            .open = auth_tag_key(cluster_name, &keys[0]),
	                            .heard_until = INSTANT_PAST,
	                            .paired_until = INSTANT_PAST,
	                            .checks_full_at = INSTANT_PAST,
	                            .open_checks_full_at = INSTANT_PAST};
	for (uint8_t i = 0; i < key_count; i++)
		auth_pair_keys(cluster_name, secret, &keys[i], &pairing->to[i], &pairing->from[i]);
}

bool pairing_is_heard(const struct pairing *pairing, struct instant now)
{
	return instant_before(now, pairing->heard_until);
}

const struct tag_key *pairing_tag(struct pairing *pairing, struct instant now)
{
	if (pairing_is_heard(pairing, now))
		return &pairing->to[pairing->key];
	unsigned attempt = pairing->attempts++ % (pairing->key_count + 1u);
	return attempt == 1 ? &pairing->open : &pairing->to[attempt == 0 ? 0 : attempt - 1];
}

bool pairing_is_open(const struct pairing *pairing, struct instant now)
{
	return !instant_before(now, pairing->paired_until);
}

bool pairing_may_check(struct pairing *pairing, bool is_paired, struct instant now)
{
	const int rate = is_paired ? CHECKS_PER_S : OPEN_CHECKS_PER_S;
	return rate_limit_take(is_paired ? &pairing->checks_full_at : &pairing->open_checks_full_at,
	                       now, span_us(1000000 / rate), is_paired ? CHECKS_AT_ONCE : rate);
}

void pairing_heard(struct pairing *pairing, uint8_t key, bool is_paired, struct instant now)
{
	struct instant until = instant_plus(now, pairing->lately);
	assert(key < pairing->key_count);
	pairing->heard_until = until;
	pairing->key = key;
	pairing->attempts = 0;
	if (is_paired)
		pairing->paired_until = until;
}

bool pairing_digest(const struct pairing *pairing, const uint8_t *bytes, size_t length,
                    struct instant now, uint64_t *digest)
{
	if (!pairing_is_heard(pairing, now))
		return false;
	*digest = auth_common_digest(&pairing->to[pairing->key], &pairing->from[pairing->key],
	                             bytes, length);
	return true;
}
