/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Derives the keys of a pair, and seals and opens datagrams.
 *
 * A pair keeps its keys for years, and a nonce must never serve two messages. A counter would
 * repeat after a lost disk, and a random generator in a cloned virtual machine. So the nonce is a
 * keyed hash of the message, a synthetic IV (RFC 5297): it repeats only with the message.
 */
#include "proto/wire/envelope.h"

#include <assert.h>
#include <sodium.h>
#include <string.h>

#include "proto/base/bytes.h"

/* The cipher's nonce is these 16 bytes, preceded by the eight bytes before them in the envelope. */
enum { NONCE_BYTES = 16 };

uint64_t envelope_pseudonym(const struct public_key *receiver, const char *name)
{
	return auth_short_hash(receiver->bytes, "failoverd pseudonym", name, strlen(name));
}

/* Hashing the public keys in the order of `ends` gives each direction its own keys. */
static struct channel channel_of(const struct symmetric_key *shared, const char *cluster,
                                 const char *sender, const struct public_key ends[2])
{
	struct channel channel = {.pseudonyms = {envelope_pseudonym(&ends[1], cluster),
	                                         (uint32_t)envelope_pseudonym(&ends[1], sender)}};
	channel.cipher_key = auth_hash(shared->bytes, "failoverd cipher", ends, 2 * sizeof *ends);
	channel.nonce_key = auth_hash(shared->bytes, "failoverd nonce", ends, 2 * sizeof *ends);
	return channel;
}

void session_begin(struct session *session, struct session_names names,
                   const struct secret_key *secret, const struct public_key *keys,
                   uint8_t key_count)
{
	const struct public_key own = auth_public_key(secret);

	assert(key_count > 0 && key_count <= SEAL_KEYS_MAX);
	*session = (struct session){.key_count = key_count, .heard_until = INSTANT_PAST};
	for (uint8_t i = 0; i < key_count; i++) {
		const struct public_key to[] = {own, keys[i]}, from[] = {keys[i], own};
		struct symmetric_key shared = auth_shared_key(secret, &keys[i], names.cluster);
		session->keys[i] = keys[i];
		session->to[i] = channel_of(&shared, names.cluster, names.self, to);
		session->from[i] = channel_of(&shared, names.cluster, names.peer, from);
		sodium_memzero(&shared, sizeof shared);
	}
}

const struct channel *session_channel(const struct session *session, unsigned turn,
                                      struct instant now)
{
	const bool is_heard = instant_before(now, session->heard_until);
	return &session->to[is_heard ? session->key : turn % session->key_count];
}

bool session_digest(const struct session *session, const uint8_t *bytes, size_t length,
                    struct instant now, uint64_t *digest)
{
	if (!instant_before(now, session->heard_until))
		return false;
	struct symmetric_key key = session->to[session->key].nonce_key;
	for (size_t i = 0; i < sizeof key.bytes; i++)
		key.bytes[i] ^= session->from[session->key].nonce_key.bytes[i];
	*digest = auth_short_hash(key.bytes, "failoverd match", bytes, length);
	sodium_memzero(&key, sizeof key);
	return true;
}

size_t envelope_seal(const struct channel *channel, const uint8_t *message, size_t length,
                     uint8_t datagram[DATAGRAM_BYTES])
{
	const struct symmetric_key nonce = auth_hash(channel->nonce_key.bytes, "", message, length);
	struct writer writer = {datagram, DATAGRAM_BYTES, 0};

	assert(length > 0 && length <= MESSAGE_BYTES);
	writer_put(&writer, WIRE_MAGIC, 4);
	writer_put(&writer, WIRE_MAJOR, 1);
	writer_put(&writer, channel->pseudonyms.cluster, 8);
	writer_put(&writer, channel->pseudonyms.sender, 4);
	writer_append(&writer, nonce.bytes, NONCE_BYTES);
	writer_append(&writer, message, length);
	return auth_encrypt(datagram, ENVELOPE_HEAD_BYTES, writer.used, &channel->cipher_key);
}

enum code envelope_peek(const uint8_t *datagram, size_t length, struct envelope_head *head)
{
	struct reader reader = {datagram, length, false};

	if (length <= ENVELOPE_HEAD_BYTES + AUTH_TAG_BYTES || length > DATAGRAM_BYTES ||
	    reader_take(&reader, 4) != WIRE_MAGIC)
		return CODE_INVALID;
	if (reader_take(&reader, 1) != WIRE_MAJOR)
		return CODE_UNSUPPORTED;
	head->pseudonyms.cluster = reader_take(&reader, 8);
	head->pseudonyms.sender = (uint32_t)reader_take(&reader, 4);
	head->id = reader_take(&reader, 8);
	return CODE_OK;
}

size_t envelope_open(const struct channel *channel, const uint8_t *datagram, size_t length,
                     uint8_t message[MESSAGE_BYTES])
{
	assert(length <= DATAGRAM_BYTES);
	if (!auth_decrypt(datagram, ENVELOPE_HEAD_BYTES, length, &channel->cipher_key, message))
		return 0;
	return length - ENVELOPE_HEAD_BYTES - AUTH_TAG_BYTES;
}
