/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The guest expects messages in a fixed order. A message not made with the token ends the attempt.
 */
#include "tools/setup/join/guest.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/config.h"
#include "config/text.h"
#include "tools/setup/join/link.h"

enum {
	LONGEST = JOIN_SEALED_BYTES + CONFIG_FILE_BYTES,
	BACKLOG = 16,
	HANDSHAKE_MS = 10000,
	WAIT_MS = (JOIN_MINUTES + 1) * 60 * 1000, /* the time limit while other guests join */
};

enum stage { GUEST_GREETS, GUEST_ASKS, GUEST_WAITS, GUEST_IS_OVER };

struct guest {
	struct guest_settings settings;
	struct link *link; /* owned */
	uv_timer_t timer;
	uv_tcp_t listener; /* the listening socket, used only with is_reverse */
	unsigned open;     /* the number of open libuv handles */
	enum stage stage;
	uint8_t hello[JOIN_HELLO_BYTES];
	struct join_pair pair;
	struct join_session session;
};

static void finish(struct guest *guest, const struct error *error)
{
	if (guest->stage == GUEST_IS_OVER)
		return;
	guest->stage = GUEST_IS_OVER;
	guest->settings.hooks.ended(guest->settings.hooks.context, error);
}

static void fail(struct guest *guest, enum code code, const char *why)
{
	struct error error;
	(void)error_set(&error, code, "%s: %s", address_string(&guest->settings.address).text, why);
	finish(guest, &error);
}

static struct join_address join_address_of(const struct address *address)
{
	struct join_address made = {.family = address->family};
	memcpy(made.bytes, address->bytes, sizeof made.bytes);
	return made;
}

static void take_addresses_of_link(struct guest *guest)
{
	struct join_guest *self = &guest->settings.self;
	struct address own;
	if (!link_own_address(guest->link, &own))
		return;
	const struct address *known = guest->settings.is_reverse ? &guest->settings.address : &own;
	self->addresses[self->address_count++] = join_address_of(known);
	if (memcmp(known, &own, sizeof own) != 0)
		self->listen[self->listen_count++] = join_address_of(&own);
}

static void ask(struct guest *guest)
{
	uint8_t message[JOIN_KEY_BYTES + JOIN_SEALED_BYTES + JOIN_GUEST_BYTES_MAX];
	const struct join_guest *self = &guest->settings.self;
	if (self->address_count == 0)
		take_addresses_of_link(guest);
	memcpy(message, guest->pair.public, JOIN_KEY_BYTES);
	const size_t said = join_guest_write(self, message + JOIN_KEY_BYTES + JOIN_HEAD_BYTES);
	const size_t length =
	    join_seal(&guest->session, JOIN_REQUEST, message + JOIN_KEY_BYTES, said);
	link_send(guest->link, message, JOIN_KEY_BYTES + length);
	guest->stage = GUEST_ASKS;
}

/* Drops a connection that has not proved the token. Anybody can connect to a listening guest, and
 * must not be able to end its wait. */
static void drop_stranger(struct guest *guest)
{
	link_close(guest->link);
	guest->link = NULL;
}

static void take_reply(struct guest *guest, const uint8_t *message, size_t length)
{
	const struct join_token *token = &guest->settings.token;
	if (length == JOIN_HELLO_BYTES && join_reply_matches(token, guest->hello, message) &&
	    join_session_of_guest(token, &guest->pair, message, &guest->session))
		ask(guest);
	else if (guest->settings.is_reverse)
		drop_stranger(guest);
	else
		fail(guest, CODE_DENIED,
		     "the remote host does not have this token: it may be mistyped or meant for "
		     "another host");
}

static void store(struct guest *guest, const char *text, size_t length, bool is_private)
{
	const struct guest_hooks *hooks = &guest->settings.hooks;
	uint8_t message[JOIN_SEALED_BYTES];
	struct error error = {.code = CODE_OK};
	if (hooks->store(hooks->context, text, length, is_private, &error) == CODE_OK) {
		error.code = CODE_OK;
		link_send(guest->link, message,
		          join_seal(&guest->session, JOIN_STORED, message, 0));
	}
	finish(guest, &error);
}

static void expired(uv_timer_t *timer);

static void take_step(struct guest *guest, const char *step, size_t length)
{
	char *result = guest->settings.take_step(guest->settings.hooks.context, step, length);
	if (result == NULL)
		return;
	const size_t size = strlen(result);
	uint8_t *message = malloc(JOIN_SEALED_BYTES + size);
	uv_update_time(guest->settings.loop); /* refresh the loop's time: the step has blocked */
	(void)uv_timer_start(&guest->timer, expired, WAIT_MS, 0);
	if (message != NULL) {
		memcpy(message + JOIN_HEAD_BYTES, result, size);
		link_send(guest->link, message,
		          join_seal(&guest->session, JOIN_RESULT, message, size));
	} else {
		fail(guest, CODE_SYSTEM,
		     "out of memory while sending the result of a setup step to the inviting host");
	}
	free(message);
	free(result);
}

static void take_message(struct guest *guest, uint8_t *message, size_t length)
{
	uint8_t kind;
	size_t said;
	char why[ERROR_TEXT_BYTES];
	if (!join_unseal(&guest->session, message, length, &kind, &said)) {
		fail(guest, CODE_DENIED, "the reply was altered in transit; try again");
		return;
	}
	const char *text = (const char *)message + JOIN_HEAD_BYTES;
	const bool takes_steps = guest->settings.take_step != NULL;
	if (kind == JOIN_ACCEPTED && guest->stage == GUEST_ASKS) {
		guest->stage = GUEST_WAITS;
		(void)uv_timer_start(&guest->timer, expired, WAIT_MS, 0);
		guest->settings.hooks.accepted(guest->settings.hooks.context, guest->session.words);
	} else if ((kind == JOIN_FILE || kind == JOIN_PRIVATE_FILE) &&
	           guest->stage == GUEST_WAITS && !takes_steps) {
		store(guest, text, said, kind == JOIN_PRIVATE_FILE);
	} else if (kind == JOIN_STEP && guest->stage == GUEST_WAITS && takes_steps) {
		take_step(guest, text, said);
	} else if (kind == JOIN_REFUSED) {
		(void)snprintf(why, sizeof why, "refused: %.*s", (int)said, text);
		plain_make(why);
		fail(guest, CODE_DENIED, why);
	} else {
		fail(guest, CODE_UNSUPPORTED,
		     "the remote host runs a different version of failoverd");
	}
}

static void received(void *context, uint8_t *message, size_t length)
{
	struct guest *guest = context;
	if (guest->stage == GUEST_GREETS)
		take_reply(guest, message, length);
	else if (guest->stage != GUEST_IS_OVER)
		take_message(guest, message, length);
}

static void ended(void *context, const char *why)
{
	struct guest *guest = context;
	char text[ERROR_TEXT_BYTES];
	if (guest->settings.is_reverse && guest->stage == GUEST_GREETS) {
		drop_stranger(guest);
		return;
	}
	if (guest->stage == GUEST_WAITS)
		(void)snprintf(text, sizeof text,
		               "the session with the inviting host ended early: %s", why);
	else if (link_is_connected(guest->link))
		(void)snprintf(text, sizeof text,
		               "the remote host does not accept this token: it was mistyped, is "
		               "for another host, or has expired");
	else
		(void)snprintf(
		    text, sizeof text,
		    "%s; is the command that printed the token still waiting there, and does the "
		    "firewall let TCP port %u through? If that host is behind NAT, give its "
		    "command %s",
		    why, guest->settings.port,
		    guest->settings.take_step != NULL ? "a remote login: -- ssh root@%m"
						      : "the option --connect-to");
	fail(guest, CODE_DENIED, text);
}

static void expired(uv_timer_t *timer)
{
	struct guest *guest = timer->data;
	if (guest->settings.is_reverse && guest->stage == GUEST_GREETS)
		fail(guest, CODE_TIMEOUT,
		     "timed out: no inviting host with this token has connected to this address");
	else
		ended(guest, "no answer");
}

static enum code connect_to_inviter(struct guest *guest, struct error *error)
{
	const struct guest_settings *settings = &guest->settings;
	const struct link_hooks hooks = {.context = guest, .received = received, .ended = ended};
	const enum code code =
	    link_connect(&guest->link, settings->loop, &settings->address, settings->port,
	                 settings->take_step != NULL ? LINK_STEP_BYTES : LONGEST, &hooks, error);
	if (code == CODE_OK)
		link_send(guest->link, guest->hello, sizeof guest->hello);
	return code;
}

/* Accepts a connection and sends the hello. The new connection replaces one that has not proved the
 * token. The hello reveals neither the token nor this guest's key, so each connection may get the
 * same hello. */
static void visited(uv_stream_t *listener, int status)
{
	struct guest *guest = listener->data;
	const struct link_hooks hooks = {.context = guest, .received = received, .ended = ended};
	if (status != 0 || guest->stage != GUEST_GREETS)
		return;
	drop_stranger(guest);
	if (link_accept(&guest->link, listener, LONGEST, &hooks, NULL) == CODE_OK)
		link_send(guest->link, guest->hello, sizeof guest->hello);
}

/* Listens on every address, because only the NAT knows to which one it maps the public address. */
static enum code listen_for_inviter(struct guest *guest, struct error *error)
{
	const struct address any = {.family = guest->settings.address.family};
	struct sockaddr_storage here;
	link_address(&any, guest->settings.port, &here);
	int failed = uv_tcp_bind(&guest->listener, (const struct sockaddr *)&here, 0);
	if (failed == 0)
		failed = uv_listen((uv_stream_t *)&guest->listener, BACKLOG, visited);
	if (failed == 0)
		return CODE_OK;
	return error_set(error, CODE_SYSTEM, "cannot listen on TCP port %u: %s",
	                 guest->settings.port, uv_strerror(failed));
}

enum code guest_open(struct guest **guest, const struct guest_settings *settings,
                     struct error *error)
{
	struct guest *made = calloc(1, sizeof *made);
	uint8_t random[JOIN_KEY_BYTES];
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "no memory");
	made->settings = *settings;
	randombytes_buf(random, sizeof random);
	made->pair = join_pair_of(random);
	sodium_memzero(random, sizeof random);
	join_hello_write(&settings->token, &made->pair, made->hello);
	(void)uv_timer_init(settings->loop, &made->timer);
	(void)uv_tcp_init(settings->loop, &made->listener);
	made->timer.data = made->listener.data = made;
	made->open = 2;
	(void)uv_timer_start(&made->timer, expired, settings->is_reverse ? WAIT_MS : HANDSHAKE_MS,
	                     0);
	const enum code code = settings->is_reverse ? listen_for_inviter(made, error)
	                                            : connect_to_inviter(made, error);
	if (code != CODE_OK) {
		guest_close(made);
		return code;
	}
	*guest = made;
	return CODE_OK;
}

const struct join_session *guest_session(const struct guest *guest)
{
	return &guest->session;
}

static void closed(uv_handle_t *handle)
{
	struct guest *guest = handle->data; /* every handle points to its guest */
	if (--guest->open > 0)
		return;
	sodium_memzero(guest, sizeof *guest);
	free(guest);
}

void guest_close(struct guest *guest)
{
	if (guest == NULL)
		return;
	guest->stage = GUEST_IS_OVER;
	link_close(guest->link);
	uv_close((uv_handle_t *)&guest->listener, closed);
	uv_close((uv_handle_t *)&guest->timer, closed);
}
