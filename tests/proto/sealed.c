/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Derives keys as daemon/state/keys.c does, without a configuration.
 */
#include "tests/proto/sealed.h"

#include <assert.h>
#include <sodium.h>
#include <string.h>

struct keys sealed_keys(uint8_t number)
{
	uint8_t seed[crypto_sign_SEEDBYTES] = {number, 1, 2, 3};
	struct keys keys;
	int failed = crypto_sign_seed_keypair(keys.public.bytes, keys.secret.bytes, seed);
	assert(failed == 0);
	(void)failed;
	return keys;
}

struct session sealed_session(uint8_t self, uint8_t peer)
{
	const struct keys own = sealed_keys(self), other = sealed_keys(peer);
	const char own_name[] = {(char)('a' + self), 0}, other_name[] = {(char)('a' + peer), 0};
	struct session session;

	session_begin(&session, (struct session_names){"test", own_name, other_name}, &own.secret,
	              &other.public, 1);
	return session;
}

void sealed_admission(struct admission *admission, uint8_t self)
{
	const struct keys own = sealed_keys(self);

	memset(admission, 0, sizeof *admission);
	admission->cluster = 1;
	admission->pseudonym = envelope_pseudonym(&own.public, "test");
	admission->member_count = SEALED_MEMBERS;
	for (uint8_t i = 0; i < SEALED_MEMBERS; i++)
		if (i != self)
			admission->peers[i] =
			    (struct admission_peer){.id = 10u + i,
			                            .session = sealed_session(self, i),
			                            .pages_full_at = INSTANT_PAST};
}

void sealed_restart(struct admission *admission)
{
	for (uint8_t i = 0; i < SEALED_MEMBERS; i++) {
		struct admission_peer *peer = &admission->peers[i];
		*peer = (struct admission_peer){
		    .id = peer->id, .session = peer->session, .pages_full_at = INSTANT_PAST};
		peer->session.heard_until = INSTANT_PAST;
		for (size_t page = 0; page < STATEMENT_PAGES_MAX; page++)
			admission->held[page][i].length = 0;
	}
}

struct datagram sealed_message(const struct channel *channel, const uint8_t *message, size_t length)
{
	struct datagram datagram;

	datagram.length = envelope_seal(channel, message, length, datagram.bytes);
	return datagram;
}
