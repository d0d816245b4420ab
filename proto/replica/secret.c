/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Draws the replication secret of a role, and hands it from the owner to the replicas.
 *
 * Why only the nodes of the role know the owner's secret:
 *
 * - A secret is random. It is sent to, and accepted from, only a member that the local
 *   configuration lists for the role, in an envelope that no third member can open or forge.
 *   Nothing that a witness says changes that list.
 * - A secret is labelled with the keys of the nodes for which it was drawn. An owner whose
 *   configuration has other keys draws a new one, and only an owner replies. So a removed node or
 *   a retired key gets no later secret, not even by way of a node that has yet to reload.
 * - A label is believed only if it equals the receiver's own, which includes the sender. So a node
 *   cannot prepare a secret that outlasts its removal.
 * - A reply repeats the nonce of the request, so a recorded reply brings no old secret back.
 *
 * No secret has to survive: an owner that has none draws one, and drivers follow the change. That
 * is why a takeover never waits for this exchange, nor for a disk.
 */
#include "proto/replica/secret.h"

#include <string.h>

#include "proto/base/bytes.h"
#include "proto/base/setup.h"

struct secret_holders secret_holders_of(struct public_key *keys, size_t count)
{
	static const uint8_t no_key[AUTH_KEY_BYTES] = {0};
	struct secret_holders holders;
	for (size_t i = 1; i < count; i++)
		for (size_t j = i; j > 0 && memcmp(&keys[j - 1], &keys[j], sizeof *keys) > 0; j--) {
			const struct public_key lower = keys[j];
			keys[j] = keys[j - 1];
			keys[j - 1] = lower;
		}
	const struct symmetric_key hash =
	    auth_hash(no_key, "failoverd holders", keys, count * sizeof *keys);
	memcpy(holders.bytes, hash.bytes, sizeof holders.bytes);
	return holders;
}

static void draw(struct secret_exchange *exchange)
{
	exchange->settings.random(exchange->secret.bytes, sizeof exchange->secret.bytes);
	exchange->secret.holders = exchange->settings.holders;
}

static bool has_other_holders(const struct secret_exchange *exchange)
{
	return memcmp(&exchange->secret.holders, &exchange->settings.holders,
	              sizeof(struct secret_holders)) != 0;
}

static bool is_node_of_role(const struct secret_exchange *exchange, uint8_t member)
{
	return (exchange->settings.nodes & member_bit(member)) != 0;
}

void secret_begin(struct secret_exchange *exchange, const struct secret_settings *settings,
                  const struct replication_secret *stored)
{
	*exchange = (struct secret_exchange){
	    .settings = *settings, .source.node = NO_MEMBER, .request_at = INSTANT_NEVER};
	if (stored != NULL)
		exchange->secret = *stored;
	else
		draw(exchange);
}

static void change_source(struct secret_exchange *exchange, struct secret_source source)
{
	exchange->source = source;
	exchange->request_at = INSTANT_NEVER;
	if (source.node == exchange->settings.self) {
		if (has_other_holders(exchange))
			draw(exchange);
		exchange->is_confirmed = true;
	} else if (is_node_of_role(exchange, source.node)) {
		exchange->settings.random(exchange->nonce, sizeof exchange->nonce);
		exchange->request_at = INSTANT_PAST;
	}
}

static void put_head(struct writer *writer, enum message_kind kind, uint64_t role,
                     const uint8_t nonce[SECRET_NONCE_BYTES])
{
	writer_put(writer, kind, 1);
	writer_put(writer, role, 8);
	writer_append(writer, nonce, SECRET_NONCE_BYTES);
}

size_t secret_update(struct secret_exchange *exchange, struct secret_source source,
                     struct instant now, uint8_t request[MESSAGE_BYTES])
{
	struct writer writer = {request, MESSAGE_BYTES, 0};
	if (source.node != exchange->source.node || source.epoch != exchange->source.epoch ||
	    source.incarnation != exchange->source.incarnation)
		change_source(exchange, source);
	if (instant_before(now, exchange->request_at))
		return 0;
	exchange->request_at = instant_plus(now, exchange->settings.retry);
	put_head(&writer, MESSAGE_SECRET_REQUEST, exchange->settings.role, exchange->nonce);
	return writer.used;
}

static size_t answer(const struct secret_exchange *exchange, uint8_t sender, const uint8_t *nonce,
                     uint8_t reply[MESSAGE_BYTES])
{
	const struct replication_secret *secret = &exchange->secret;
	struct writer writer = {reply, MESSAGE_BYTES, 0};
	if (!is_node_of_role(exchange, sender) || exchange->source.node != exchange->settings.self)
		return 0;
	put_head(&writer, MESSAGE_SECRET_REPLY, exchange->settings.role, nonce);
	writer_append(&writer, secret->bytes, sizeof secret->bytes);
	writer_append(&writer, secret->holders.bytes, sizeof secret->holders.bytes);
	return writer.used;
}

static void adopt(struct secret_exchange *exchange, uint8_t sender, const uint8_t *nonce,
                  struct reader *reader)
{
	struct replication_secret *secret = &exchange->secret;
	const struct reader bytes = reader_part(reader, sizeof secret->bytes);
	const struct reader holders = reader_part(reader, sizeof secret->holders.bytes);
	if (reader->truncated || exchange->request_at.ns == INSTANT_NEVER.ns ||
	    sender != exchange->source.node ||
	    memcmp(nonce, exchange->nonce, SECRET_NONCE_BYTES) != 0)
		return;
	memcpy(secret->bytes, bytes.bytes, sizeof secret->bytes);
	memcpy(secret->holders.bytes, holders.bytes, sizeof secret->holders.bytes);
	if (has_other_holders(exchange))
		secret->holders = (struct secret_holders){0};
	exchange->request_at = INSTANT_NEVER;
	exchange->is_confirmed = true;
}

size_t secret_receive(struct secret_exchange *exchange, uint8_t sender, const uint8_t *message,
                      size_t length, uint8_t reply[MESSAGE_BYTES])
{
	struct reader reader = {message, length, false};
	const uint64_t kind = reader_take(&reader, 1);
	const uint64_t role = reader_take(&reader, 8);
	const struct reader nonce = reader_part(&reader, SECRET_NONCE_BYTES);
	if (reader.truncated || role != exchange->settings.role)
		return 0;
	if (kind == MESSAGE_SECRET_REPLY)
		adopt(exchange, sender, nonce.bytes, &reader);
	return kind == MESSAGE_SECRET_REQUEST ? answer(exchange, sender, nonce.bytes, reply) : 0;
}
