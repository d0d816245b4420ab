/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Stores the replication secret, and seals its messages. The file secret.RESOURCE has one line of
 * hexadecimal digits: the secret, then its holders. It only spares the drivers a change of the
 * secret at each restart, so nothing waits for a write, and a failed write does no harm.
 */
#include "daemon/replica/secret.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/base/cleanup.h"
#include "daemon/base/keyvalue.h"
#include "daemon/io/writer.h"
#include "proto/member.h"

enum { FILE_DIGITS = 2 * sizeof(struct replication_secret) };

static_assert(DRIVER_SECRET_BYTES == 2 * REPLICATION_SECRET_BYTES + 1, "the driver gets all of it");

static const struct keyvalue_field field = {"secret", KEYVALUE_HEX, 0,
                                            sizeof(struct replication_secret)};
static const struct keyvalue_format row = {nullptr, &field, 1, 1};

static void encode(void *context, struct buffer *content)
{
	const struct copy_secret *secret = context;
	keyvalue_add(&row, &secret->saved, content);
}

static bool load(struct copy_secret *secret)
{
	[[gnu::cleanup(cleanup_memory)]] char *text =
	    writer_load(secret->file, FILE_DIGITS + 1, nullptr);
	char *rest = text;
	return keyvalue_read(&row, &rest, &secret->saved);
}

static void format_text(struct copy_secret *secret)
{
	(void)sodium_bin2hex(secret->text, sizeof secret->text, secret->exchange.secret.bytes,
	                     REPLICATION_SECRET_BYTES);
}

static bool save_if_changed(struct copy_secret *secret)
{
	if (!secret->exchange.is_confirmed ||
	    memcmp(&secret->saved, &secret->exchange.secret, sizeof secret->saved) == 0)
		return false;
	secret->saved = secret->exchange.secret;
	format_text(secret);
	writer_save(secret->file);
	return true;
}

static struct secret_settings describe_role(const struct config *config, uint8_t r)
{
	const struct setup_role *role = &config->setup.roles[r];
	struct secret_settings settings = {.role = role->id,
	                                   .self = config->setup.self,
	                                   .retry = config->setup.timing.heartbeat,
	                                   .random = randombytes_buf};
	struct public_key keys[MEMBERS_MAX * SEAL_KEYS_MAX];
	size_t count = 0;
	for (uint8_t i = 0; i < role->node_count; i++) {
		const struct config_member *node = &config->members[role->nodes[i]];
		settings.nodes |= member_bit(role->nodes[i]);
		for (uint8_t k = 0; k < node->key_count; k++)
			keys[count++] = node->keys[k];
	}
	settings.holders = secret_holders_of(keys, count);
	return settings;
}

static enum code open_file(struct copy_secret *secret, const struct copies_settings *settings,
                           const char *resource, struct error *error)
{
	const struct writer_settings file = {.loop = settings->loop,
	                                     .log = settings->log,
	                                     .topic = "replication secret",
	                                     .consequence =
	                                         "replication continues, but the replication "
	                                         "secret may change when the daemon restarts",
	                                     .context = secret,
	                                     .encode = encode};
	char name[sizeof "secret." + NAME_BYTES];
	(void)snprintf(name, sizeof name, "secret.%s", resource);
	*secret = (struct copy_secret){.settings = settings};
	return writer_open(&secret->file, settings->state_dir, name, &file, error);
}

enum code copy_secret_open(struct copy_secret *secret, const struct copies_settings *settings,
                           const char *resource, uint8_t role, struct error *error)
{
	const struct secret_settings described = describe_role(settings->config, role);
	if (open_file(secret, settings, resource, error) != CODE_OK)
		return error->code;
	secret_begin(&secret->exchange, &described, load(secret) ? &secret->saved : NULL);
	format_text(secret);
	return CODE_OK;
}

void copy_secret_read(struct copy_secret *secret, const struct copies_settings *settings,
                      const char *resource)
{
	if (open_file(secret, settings, resource, NULL) == CODE_OK && load(secret)) {
		secret->exchange.secret = secret->saved;
		format_text(secret);
	}
	writer_close(secret->file);
	secret->file = NULL;
}

void copy_secret_close(struct copy_secret *secret)
{
	writer_close(secret->file);
	sodium_memzero(secret, sizeof *secret);
}

/* Sends the message on every path, like a heartbeat, because any path may be down in one
 * direction. */
static void send_sealed(const struct copies_settings *settings, uint8_t member,
                        const uint8_t *message, size_t length)
{
	const struct session *session = &settings->admission->peers[member].session;
	const struct setup *setup = &settings->config->setup;
	const uint8_t ours = setup->members[setup->self].path_count;
	uint8_t datagram[DATAGRAM_BYTES];
	const size_t sealed = envelope_seal(&session->to[session->key], message, length, datagram);
	for (uint8_t path = 0; path < ours && path < setup->members[member].path_count; path++)
		net_send_one(settings->net, member, path, datagram, sealed);
}

static struct secret_source source_of(const struct member *member, const struct copy_order *order)
{
	struct secret_source source = {.node = order->primary, .epoch = order->epoch};
	if (order->primary != NO_MEMBER)
		source.incarnation = member_heard(member)[order->primary].newest.incarnation;
	else if (order->epoch != 0)
		source.node = member->setup->self;
	return source;
}

void copy_secret_update(struct copy_secret *secret, const struct copy_order *order)
{
	uint8_t request[MESSAGE_BYTES];
	if (secret->file == NULL)
		return;
	const struct secret_source source = source_of(secret->settings->member, order);
	const size_t length = secret_update(&secret->exchange, source, platform_now(), request);
	if (length > 0)
		send_sealed(secret->settings, source.node, request, length);
	(void)save_if_changed(secret);
}

bool copy_secret_receive(struct copy_secret *secret, const struct message *message)
{
	const uint8_t sender = message->arrival.source;
	const bool was_confirmed = secret->exchange.is_confirmed;
	uint8_t reply[MESSAGE_BYTES];
	if (secret->file == NULL)
		return false;
	const size_t length =
	    secret_receive(&secret->exchange, sender, message->bytes, message->length, reply);
	if (length > 0)
		send_sealed(secret->settings, sender, reply, length);
	return save_if_changed(secret) || secret->exchange.is_confirmed != was_confirmed;
}
