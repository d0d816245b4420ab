/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A visitor proves that it has a token, then introduces itself. Until then it occupies a slot in a
 * fixed table for a few seconds, so a flood of strangers displaces only other strangers.
 */
#include "tools/setup/join/inviter.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/platform/platform.h"
#include "tools/setup/join/link.h"
#include "tools/setup/join/token.h"

enum {
	BACKLOG = 64,
	POLL_EVERY_MS = 100,
	CONNECT_EVERY_MS = 500,
	HANDSHAKE_MS = 10000, /* the time limit from connecting to the request */
	STORE_MS = 20000,     /* the minimum wait for all guests to store the file */
	LONGEST = JOIN_KEY_BYTES + JOIN_SEALED_BYTES + JOIN_GUEST_BYTES_MAX,
};

enum stage { VISITOR_FREE, VISITOR_NEW, VISITOR_REPLIED, VISITOR_ACCEPTED, VISITOR_STORED };

struct visitor {
	struct inviter *inviter;
	struct link *link; /* owned; NULL once the connection is closed */
	enum stage stage;
	bool is_outgoing; /* this host has opened the connection */
	struct instant since;
	uint8_t token;
	uint8_t hello[JOIN_HELLO_BYTES];
	struct join_pair pair;
	struct join_session session;
	struct join_guest guest;
};

struct inviter {
	struct inviter_settings settings;
	struct join_token tokens[MEMBERS_MAX];
	/* The key of the new host that has used each token first; all zero until then. */
	struct public_key holders[MEMBERS_MAX];
	uv_tcp_t listener;
	uv_timer_t timer;
	unsigned open; /* the number of open libuv handles */
	struct instant until;
	struct instant connect_at;
	bool is_complete, is_over;
	struct visitor visitors[INVITER_VISITORS_MAX];
};

static void make_token(struct inviter *inviter, uint8_t index)
{
	randombytes_buf(&inviter->tokens[index], sizeof *inviter->tokens);
	if (inviter->settings.answered != NULL)
		token_promise_proof(&inviter->tokens[index]);
}

static void dismiss(struct visitor *visitor)
{
	link_close(visitor->link);
	visitor->link = NULL;
	sodium_memzero(&visitor->session, sizeof visitor->session);
	sodium_memzero(&visitor->pair, sizeof visitor->pair);
	visitor->stage = VISITOR_FREE;
}

static struct visitor *guest_with(struct inviter *inviter, uint8_t token)
{
	for (size_t i = 0; i < INVITER_VISITORS_MAX; i++) {
		struct visitor *visitor = &inviter->visitors[i];
		if (visitor->stage >= VISITOR_ACCEPTED && visitor->token == token)
			return visitor;
	}
	return NULL;
}

/* Lists the accepted guests, plus `another`, a visitor that is not accepted yet and may be NULL. */
static struct inviter_guests collect(struct inviter *inviter, const struct visitor *another)
{
	struct inviter_guests guests = {0};
	for (uint8_t token = 0; token < inviter->settings.count; token++) {
		const struct visitor *guest = guest_with(inviter, token);
		if (guest == NULL && another != NULL && another->token == token)
			guest = another;
		if (guest != NULL)
			guests.items[guests.count++] = guest->guest;
	}
	return guests;
}

static void finish(struct inviter *inviter, enum inviter_end end)
{
	const struct inviter_hooks *hooks = &inviter->settings.hooks;
	if (inviter->is_over)
		return;
	inviter->is_over = true;
	hooks->ended(hooks->context, end);
}

static void send_message(struct visitor *visitor, enum join_kind kind, const char *text,
                         size_t length)
{
	uint8_t *message = malloc(JOIN_SEALED_BYTES + length);
	if (message == NULL)
		return; /* the guest gives up after a while */
	memcpy(message + JOIN_HEAD_BYTES, text, length);
	link_send(visitor->link, message, join_seal(&visitor->session, kind, message, length));
	free(message);
}

static void refuse(struct visitor *visitor, const char *why)
{
	send_message(visitor, JOIN_REFUSED, why, strlen(why));
	dismiss(visitor);
}

/* Finishes once every connected guest has stored the file. Guests that left earlier were reported
 * as missed then. */
static void check_whether_stored(struct inviter *inviter)
{
	size_t stored = 0;
	for (size_t i = 0; i < INVITER_VISITORS_MAX; i++) {
		if (inviter->visitors[i].stage == VISITOR_ACCEPTED)
			return;
		stored += inviter->visitors[i].stage == VISITOR_STORED;
	}
	finish(inviter, stored == inviter->settings.count ? INVITER_DONE : INVITER_PARTLY);
}

static void send_file(struct inviter *inviter)
{
	const struct inviter_hooks *hooks = &inviter->settings.hooks;
	const struct inviter_guests guests = collect(inviter, NULL);
	size_t length = 0;
	if (guests.count < inviter->settings.count)
		return;
	if (inviter->settings.answered != NULL) {
		inviter->is_complete = true;
		finish(inviter, INVITER_DONE);
		return;
	}
	const char *text = hooks->complete(hooks->context, &guests, &length);
	if (text == NULL) {
		finish(inviter, INVITER_FAILED);
		return;
	}
	inviter->is_complete = true;
	/* Extend the deadline for storing the file, but never shorten it: a guest may still be
	 * waiting for a person to confirm the verification words. */
	const struct instant stored = instant_plus(platform_now(), span_ms(STORE_MS));
	if (instant_before(inviter->until, stored))
		inviter->until = stored;
	for (uint8_t token = 0; token < inviter->settings.count; token++)
		send_message(guest_with(inviter, token),
		             inviter->settings.is_private ? JOIN_PRIVATE_FILE : JOIN_FILE, text,
		             length);
}

static void take_hello(struct visitor *visitor, const uint8_t *message, size_t length)
{
	struct inviter *inviter = visitor->inviter;
	uint8_t random[JOIN_KEY_BYTES], reply[JOIN_HELLO_BYTES];
	uint8_t token = 0;
	if (length != JOIN_HELLO_BYTES) {
		dismiss(visitor);
		return;
	}
	while (token < inviter->settings.count &&
	       !join_hello_matches(&inviter->tokens[token], message))
		token++;
	if (token == inviter->settings.count) {
		dismiss(visitor); /* strangers learn nothing, not even why */
		return;
	}
	visitor->token = token;
	memcpy(visitor->hello, message, sizeof visitor->hello);
	randombytes_buf(random, sizeof random);
	visitor->pair = join_pair_of(random);
	sodium_memzero(random, sizeof random);
	join_reply_write(&inviter->tokens[token], &visitor->pair, visitor->hello, reply);
	link_send(visitor->link, reply, sizeof reply);
	visitor->stage = VISITOR_REPLIED;
}

static bool read_request(struct visitor *visitor, uint8_t *message, size_t length)
{
	uint8_t kind;
	size_t said;
	return length > JOIN_KEY_BYTES &&
	       join_session_of_host(&visitor->inviter->tokens[visitor->token], &visitor->pair,
	                            visitor->hello, message, &visitor->session) &&
	       join_unseal(&visitor->session, message + JOIN_KEY_BYTES, length - JOIN_KEY_BYTES,
	                   &kind, &said) &&
	       kind == JOIN_REQUEST &&
	       join_guest_read(message + JOIN_KEY_BYTES + JOIN_HEAD_BYTES, said, &visitor->guest);
}

/* A token has been in a process list once it is used, and perhaps in the log of sudo. Nobody else
 * knows the public key of a new host yet, so that key lets only the same host try again. */
static bool claim_token(const struct visitor *visitor)
{
	struct public_key *holder = &visitor->inviter->holders[visitor->token];
	if (visitor->inviter->settings.answered != NULL)
		return true;
	if (sodium_is_zero(holder->bytes, sizeof holder->bytes))
		*holder = visitor->guest.key;
	return sodium_memcmp(holder, &visitor->guest.key, sizeof *holder) == 0;
}

static void take_request(struct visitor *visitor, uint8_t *message, size_t length)
{
	struct inviter *inviter = visitor->inviter;
	const struct inviter_hooks *hooks = &inviter->settings.hooks;
	struct error error;
	struct address from;
	if (!read_request(visitor, message, length) || !link_peer_address(visitor->link, &from)) {
		dismiss(visitor);
		return;
	}
	const struct visitor *before = guest_with(inviter, visitor->token);
	if (before != NULL) {
		char why[ERROR_TEXT_BYTES];
		(void)snprintf(why, sizeof why,
		               "%s has used this token; if that is not the host you expect, stop "
		               "the command that printed the token, and try again",
		               before->guest.name);
		refuse(visitor, why);
		return;
	}
	if (inviter->is_over) {
		refuse(visitor, "the invitation for this token has ended; ask for a new token");
		return;
	}
	if (!claim_token(visitor)) {
		refuse(visitor,
		       "another host has used this token; stop the command that printed the "
		       "token, and try again");
		return;
	}
	const struct inviter_guests guests = collect(inviter, visitor);
	if (hooks->fits(hooks->context, &guests, &error) != CODE_OK) {
		refuse(visitor, error.text);
		return;
	}
	visitor->stage = VISITOR_ACCEPTED;
	if (inviter->settings.answered != NULL)
		link_allow(visitor->link, LINK_STEP_BYTES);
	send_message(visitor, JOIN_ACCEPTED, "", 0);
	hooks->joined(hooks->context, &visitor->guest, &from, visitor->session.words);
	send_file(inviter);
}

static void take_answer(struct visitor *visitor, uint8_t *message, size_t length)
{
	const struct inviter_settings *settings = &visitor->inviter->settings;
	uint8_t kind;
	size_t said;
	if (!visitor->inviter->is_complete ||
	    !join_unseal(&visitor->session, message, length, &kind, &said))
		return; /* a forged message must not end anything */
	if (kind == JOIN_RESULT && settings->answered != NULL) {
		settings->answered(settings->hooks.context, &visitor->guest,
		                   (const char *)message + JOIN_HEAD_BYTES, said);
	} else if (kind == JOIN_STORED && settings->answered == NULL) {
		visitor->stage = VISITOR_STORED;
		check_whether_stored(visitor->inviter);
	}
}

static void received(void *context, uint8_t *message, size_t length)
{
	struct visitor *visitor = context;
	switch (visitor->stage) {
	case VISITOR_NEW:
		take_hello(visitor, message, length);
		break;
	case VISITOR_REPLIED:
		take_request(visitor, message, length);
		break;
	case VISITOR_ACCEPTED:
		take_answer(visitor, message, length);
		break;
	case VISITOR_STORED:
	case VISITOR_FREE:
		break;
	}
}

static void left(void *context, const char *why)
{
	struct visitor *visitor = context;
	struct inviter *inviter = visitor->inviter;
	const struct inviter_hooks *hooks = &inviter->settings.hooks;
	const enum stage stage = visitor->stage;
	(void)why;
	if (stage == VISITOR_STORED) {
		link_close(visitor->link); /* the guest has stored the file */
		visitor->link = NULL;
		return;
	}
	dismiss(visitor);
	if (stage != VISITOR_ACCEPTED)
		return;
	if (!inviter->is_complete) {
		if (inviter->settings.answered != NULL)
			make_token(inviter, visitor->token);
		hooks->left(hooks->context, &visitor->guest);
		return;
	}
	hooks->missed(hooks->context, &visitor->guest);
	check_whether_stored(inviter);
}

/* Returns a free visitor slot, or else drops the oldest stranger and returns that slot. Returns
 * NULL if all slots hold guests. */
static struct visitor *find_place(struct inviter *inviter)
{
	struct visitor *oldest = NULL;
	for (size_t i = 0; i < INVITER_VISITORS_MAX; i++) {
		struct visitor *visitor = &inviter->visitors[i];
		if (visitor->stage == VISITOR_FREE)
			return visitor;
		if (visitor->stage < VISITOR_ACCEPTED &&
		    (oldest == NULL || instant_before(visitor->since, oldest->since)))
			oldest = visitor;
	}
	if (oldest != NULL)
		dismiss(oldest);
	return oldest;
}

static void visited(uv_stream_t *listener, int status)
{
	struct inviter *inviter = listener->data;
	struct visitor *visitor = status == 0 ? find_place(inviter) : NULL;
	const struct link_hooks hooks = {.context = visitor, .received = received, .ended = left};
	if (visitor == NULL)
		return;
	*visitor = (struct visitor){.inviter = inviter, .since = platform_now()};
	if (link_accept(&visitor->link, listener, LONGEST, &hooks, NULL) == CODE_OK)
		visitor->stage = VISITOR_NEW;
}

/* Connects to a guest that cannot reach this host. Only the direction of the connection differs:
 * the guest still has to prove its token first. */
static void connect_to_guest(struct inviter *inviter, struct instant now)
{
	const struct inviter_settings *settings = &inviter->settings;
	if (settings->connect_to.family == 0 || inviter->is_complete ||
	    instant_before(now, inviter->connect_at))
		return;
	for (size_t i = 0; i < INVITER_VISITORS_MAX; i++)
		if (inviter->visitors[i].stage != VISITOR_FREE && inviter->visitors[i].is_outgoing)
			return;
	struct visitor *visitor = find_place(inviter);
	const struct link_hooks hooks = {.context = visitor, .received = received, .ended = left};
	if (visitor == NULL)
		return;
	inviter->connect_at = instant_plus(now, span_ms(CONNECT_EVERY_MS));
	*visitor = (struct visitor){.inviter = inviter, .is_outgoing = true, .since = now};
	if (link_connect(&visitor->link, settings->loop, &settings->connect_to, settings->port,
	                 LONGEST, &hooks, NULL) == CODE_OK)
		visitor->stage = VISITOR_NEW;
}

static void expire(struct inviter *inviter)
{
	const struct inviter_hooks *hooks = &inviter->settings.hooks;
	for (size_t i = 0; i < INVITER_VISITORS_MAX; i++)
		if (inviter->is_complete && inviter->visitors[i].stage == VISITOR_ACCEPTED)
			hooks->missed(hooks->context, &inviter->visitors[i].guest);
	finish(inviter, inviter->is_complete ? INVITER_PARTLY : INVITER_EXPIRED);
}

static void examine(uv_timer_t *timer)
{
	struct inviter *inviter = timer->data;
	const struct instant now = platform_now();
	for (size_t i = 0; i < INVITER_VISITORS_MAX; i++) {
		struct visitor *visitor = &inviter->visitors[i];
		const bool is_stranger =
		    visitor->stage == VISITOR_NEW || visitor->stage == VISITOR_REPLIED;
		if (is_stranger &&
		    !instant_before(now, instant_plus(visitor->since, span_ms(HANDSHAKE_MS))))
			dismiss(visitor);
	}
	if (!inviter->is_over && !instant_before(now, inviter->until))
		expire(inviter);
	if (!inviter->is_over)
		connect_to_guest(inviter, now);
}

static enum code listen_there(struct inviter *inviter, struct error *error)
{
	const struct inviter_settings *settings = &inviter->settings;
	struct sockaddr_storage here;
	link_address(&settings->address, settings->port, &here);
	int failed = uv_tcp_bind(&inviter->listener, (const struct sockaddr *)&here, 0);
	if (failed == 0)
		failed = uv_listen((uv_stream_t *)&inviter->listener, BACKLOG, visited);
	if (failed == 0)
		return CODE_OK;
	return error_set(error, failed == UV_EADDRINUSE ? CODE_EXISTS : CODE_SYSTEM,
	                 "cannot listen on %s, TCP port %u: %s",
	                 address_string(&settings->address).text, settings->port,
	                 uv_strerror(failed));
}

enum code inviter_open(struct inviter **inviter, const struct inviter_settings *settings,
                       struct error *error)
{
	struct inviter *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM,
		                 "no memory for the connections of joining hosts");
	made->settings = *settings;
	made->until = instant_plus(platform_now(), settings->limit);
	made->connect_at = INSTANT_PAST;
	made->open = 2;
	for (uint8_t i = 0; i < settings->count; i++)
		make_token(made, i);
	(void)uv_tcp_init(settings->loop, &made->listener);
	(void)uv_timer_init(settings->loop, &made->timer);
	made->listener.data = made->timer.data = made;
	(void)uv_timer_start(&made->timer, examine, POLL_EVERY_MS, POLL_EVERY_MS);
	const enum code code = listen_there(made, error);
	if (code == CODE_OK)
		*inviter = made;
	else
		inviter_close(made);
	return code;
}

const struct join_token *inviter_token(const struct inviter *inviter, uint8_t index)
{
	return &inviter->tokens[index];
}

uint16_t inviter_port(const struct inviter *inviter)
{
	struct sockaddr_storage here;
	int length = sizeof here;
	if (uv_tcp_getsockname(&inviter->listener, (struct sockaddr *)&here, &length) != 0)
		return 0;
	/* Both families have the port in the same place, in network order. */
	const uint8_t *port = (const uint8_t *)&((const struct sockaddr_in *)&here)->sin_port;
	return (uint16_t)(port[0] << 8 | port[1]);
}

static struct visitor *guest_named(struct inviter *inviter, const char *name)
{
	for (uint8_t token = 0; token < inviter->settings.count; token++) {
		struct visitor *visitor = guest_with(inviter, token);
		if (visitor != NULL && strcmp(visitor->guest.name, name) == 0)
			return visitor;
	}
	return NULL;
}

const struct join_session *inviter_session(struct inviter *inviter, const char *name)
{
	const struct visitor *visitor = guest_named(inviter, name);
	return visitor != NULL ? &visitor->session : NULL;
}

bool inviter_send_step(struct inviter *inviter, const char *name, const char *step)
{
	struct visitor *visitor = guest_named(inviter, name);
	if (visitor != NULL)
		send_message(visitor, JOIN_STEP, step, strlen(step));
	return visitor != NULL;
}

void inviter_dismiss(struct inviter *inviter, const char *name)
{
	struct visitor *visitor = guest_named(inviter, name);
	if (visitor != NULL)
		dismiss(visitor);
}

static void closed(uv_handle_t *handle)
{
	struct inviter *inviter = handle->data;
	if (--inviter->open > 0)
		return;
	sodium_memzero(inviter, sizeof *inviter);
	free(inviter);
}

void inviter_close(struct inviter *inviter)
{
	if (inviter == NULL)
		return;
	inviter->is_over = true;
	for (size_t i = 0; i < INVITER_VISITORS_MAX; i++)
		dismiss(&inviter->visitors[i]);
	uv_close((uv_handle_t *)&inviter->listener, closed);
	uv_close((uv_handle_t *)&inviter->timer, closed);
}
