/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What strangers send costs the comparison of a few bytes; what comes from the address of a member,
 * a decryption at a limited rate. A question counts once: it has a stamp that grows, and names the
 * incarnation of the daemon that it is for, so that a recorded one means nothing to a later
 * incarnation.
 */
#include "daemon/remote/remote.h"

#include <sodium.h>
#include <string.h>

#include "daemon/platform/platform.h"
#include "proto/base/rate_limit.h"

enum {
	/* Of one member. More than the pieces that a member sends, see answers.c. */
	DECRYPTIONS_PER_S = 2000,
};

static struct remote_peer peer_of(const struct remote *remote, uint8_t member)
{
	return remote->settings.hooks.peer(remote->settings.hooks.context, member);
}

static uint64_t own_id(const struct remote *remote)
{
	const struct setup *setup = &remote->settings.config->setup;

	return setup->members[setup->self].id;
}

/* --- out */

static void send_piece(void *context, const struct answers_way *way, struct piece *piece)
{
	struct remote *remote = context;
	const struct remote_hooks *hooks = &remote->settings.hooks;
	uint8_t nonce[AUTH_NONCE_BYTES], datagram[DATAGRAM_BYTES];
	uv_timeval64_t now = {0};
	size_t length;

	(void)uv_gettimeofday(&now);
	piece->utc_us = (uint64_t)(now.tv_sec * INT64_C(1000000) + now.tv_usec);
	if (way->member == remote->settings.config->setup.self) {
		fetches_take(&remote->fetches, way->member, piece, platform_now());
		return;
	}
	randombytes_buf(nonce, sizeof nonce);
	length = question_write_piece(piece, own_id(remote), nonce,
	                              &remote->keys[way->member].to[way->key], datagram);
	hooks->send(hooks->context, way->member, way->path, datagram, length);
}

static uint8_t path_count(const struct config *config, uint8_t member)
{
	const uint8_t ours = config->members[config->setup.self].address_count;
	const uint8_t theirs = config->members[member].address_count;

	return ours < theirs ? ours : theirs;
}

static void send_question(void *context, uint8_t member, unsigned turn, struct question *question)
{
	struct remote *remote = context;
	const struct config *config = remote->settings.config;
	const struct remote_hooks *hooks = &remote->settings.hooks;
	/* It signs its heartbeats with the key that it has. */
	const uint8_t key = remote->settings.admission->pairs[member].key;
	const uint8_t path = (uint8_t)(turn % path_count(config, member));
	uint8_t nonce[AUTH_NONCE_BYTES], datagram[DATAGRAM_BYTES];
	size_t length;

	question->stamp.incarnation = peer_of(remote, config->setup.self).incarnation;
	question->stamp.seq = ++remote->seq;
	question->receiver = peer_of(remote, member).incarnation;
	if (member == config->setup.self) {
		const struct answers_way here = {.member = member};

		(void)answers_take(&remote->answers, &here, question);
		return;
	}
	/* Neither its incarnation nor its key is known yet: it would count this as an attack. The
	 * question is repeated like a lost one. */
	if (peer_of(remote, member).is_expected)
		return;
	randombytes_buf(nonce, sizeof nonce);
	length = question_write(question, own_id(remote), nonce, &remote->keys[member].to[key],
	                        datagram);
	hooks->send(hooks->context, member, path, datagram, length);
}

/* --- in */

/* True: it was decrypted. */
static bool take(struct remote *remote, enum question_kind kind, const struct answers_way *way,
                 const uint8_t *datagram, size_t length, enum refusal *refusal)
{
	const struct tag_key *key = &remote->keys[way->member].from[way->key];
	const uint8_t self = remote->settings.config->setup.self;
	uint8_t plain[DATAGRAM_BYTES];
	struct question question;
	struct piece piece;

	if (kind == QUESTION_ANSWERS) {
		if (!question_read_piece(datagram, length, key, plain, &piece))
			return false;
		fetches_take(&remote->fetches, way->member, &piece, platform_now());
		return true;
	}
	if (!question_read(datagram, length, key, plain, &question))
		return false;
	if (question.receiver != peer_of(remote, self).incarnation ||
	    !answers_take(&remote->answers, way, &question))
		*refusal = REFUSAL_REPLAY;
	return true;
}

static enum refusal judge(struct remote *remote, enum question_kind kind, uint64_t sender,
                          struct arrival arrival, const uint8_t *datagram, size_t length)
{
	const struct config *config = remote->settings.config;
	struct answers_way way = {.member = arrival.source, .path = arrival.path};
	enum refusal refusal = REFUSAL_NONE;

	if (arrival.source == NO_MEMBER || arrival.source == config->setup.self ||
	    config->setup.members[arrival.source].id != sender)
		return REFUSAL_SOURCE;
	if (!credit_take(&remote->keys[way.member].full_at, arrival.at,
	                 span_us(1000000 / DECRYPTIONS_PER_S), DECRYPTIONS_PER_S))
		return REFUSAL_TOO_MANY;
	for (; way.key < config->members[way.member].key_count; way.key++)
		if (take(remote, kind, &way, datagram, length, &refusal))
			return refusal;
	return REFUSAL_BAD_TAG;
}

bool remote_receive(struct remote *remote, struct arrival arrival, const uint8_t *datagram,
                    size_t length)
{
	enum question_kind kind;
	enum refusal refusal;
	uint64_t sender;

	if (!question_peek(datagram, length, &kind, &sender))
		return false;
	refusal = judge(remote, kind, sender, arrival, datagram, length);
	if (refusal != REFUSAL_NONE)
		admission_count(remote->settings.admission, arrival.source, refusal);
	return true;
}

/* --- asking */

/* Whether pages came in its name that were made with other keys or another configuration. */
static bool was_refused(const struct remote *remote, uint8_t member)
{
	const uint64_t *refused = remote->settings.admission->refused[member];

	return refused[REFUSAL_BAD_TAG] > 0 || refused[REFUSAL_BAD_SIGNATURE] > 0 ||
	       refused[REFUSAL_UNKNOWN_KEY] > 0 || refused[REFUSAL_WRONG_CLUSTER] > 0;
}

static enum code check_peer(void *context, uint8_t member, struct error *error)
{
	const struct remote_peer peer = peer_of(context, member);

	if (peer.is_expected)
		return CODE_OK;
	if (!peer.is_heard && was_refused(context, member))
		return error_set(
		    error, CODE_NOT_FOUND,
		    "nothing is heard from it, and datagrams in its name were refused: if "
		    "its daemon runs, compare keys and names in the two configurations");
	if (!peer.is_heard)
		return error_set(error, CODE_NOT_FOUND,
		                 "nothing is heard from it: is its daemon running, and the UDP "
		                 "port open between the two?");
	if (!peer.is_reachable)
		return error_set(error, CODE_NOT_FOUND,
		                 "it is heard, but does not hear this member");
	if (peer.minor < QUESTION_SINCE_MINOR)
		return error_set(error, CODE_UNSUPPORTED,
		                 "it runs an older version of failoverd, which answers no "
		                 "questions: upgrade it");
	return CODE_OK;
}

enum code remote_ask(struct remote *remote, void *asker, uint8_t member,
                     enum question_document document, struct span limit, struct error *error)
{
	const enum code code = check_peer(remote, member, error);

	return code != CODE_OK
	           ? code
	           : fetches_begin(&remote->fetches, asker, member, document, limit, error);
}

void remote_forget(struct remote *remote, const void *asker)
{
	fetches_forget(&remote->fetches, asker);
}

static void pass_on(void *context, void *asker, const struct fetch_result *result)
{
	const struct remote *remote = context;

	remote->settings.hooks.done(remote->settings.hooks.context, asker, result);
}

enum code remote_open(struct remote *remote, const struct remote_settings *settings,
                      struct error *error)
{
	const struct config *config = settings->config;
	const struct remote_hooks *hooks = &settings->hooks;
	enum code code;

	remote->settings = *settings;
	for (uint8_t i = 0; i < config->setup.member_count; i++) {
		const struct pairing *pair = &settings->admission->pairs[i];
		struct remote_keys *keys = &remote->keys[i];

		keys->full_at = INSTANT_PAST;
		for (uint8_t k = 0; k < pair->key_count; k++) {
			keys->to[k] = auth_question_key(&pair->to[k]);
			keys->from[k] = auth_question_key(&pair->from[k]);
		}
	}
	remote->answers.documents.context = hooks->context;
	remote->answers.documents.make = hooks->make;
	remote->answers.context = remote;
	remote->answers.send = send_piece;
	remote->fetches.context = remote;
	remote->fetches.check = check_peer;
	remote->fetches.ask = send_question;
	remote->fetches.done = pass_on;
	code = answers_open(&remote->answers, settings->loop, error);
	return code == CODE_OK ? fetches_open(&remote->fetches, settings->loop, error) : code;
}

void remote_close(struct remote *remote)
{
	answers_close(&remote->answers);
	fetches_close(&remote->fetches);
	sodium_memzero(remote->keys, sizeof remote->keys);
}
