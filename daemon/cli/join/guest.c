/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Messages are expected in a fixed order. Any that was not made with the token ends the attempt.
 */
#include "daemon/cli/join/guest.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/config.h"
#include "config/text.h"
#include "daemon/cli/join/link.h"

enum {
	LONGEST = JOIN_SEALED_BYTES + CONFIG_FILE_BYTES,
	HANDSHAKE_MS = 10000,
	WAIT_MS = (JOIN_MINUTES + 1) * 60 * 1000, /* for the other guests */
};

enum stage { GUEST_GREETS, GUEST_ASKS, GUEST_WAITS, GUEST_IS_OVER };

struct guest {
	struct guest_settings settings;
	struct link *link; /* owned */
	uv_timer_t timer;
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

static void ask(struct guest *guest)
{
	uint8_t message[JOIN_KEY_BYTES + JOIN_SEALED_BYTES + JOIN_GUEST_BYTES];
	struct join_guest *self = &guest->settings.self;
	struct address own;
	if (self->address_count == 0 && link_own_address(guest->link, &own)) {
		self->address_count = 1;
		self->addresses[0].family = own.family;
		memcpy(self->addresses[0].bytes, own.bytes, sizeof own.bytes);
	}
	memcpy(message, guest->pair.public, JOIN_KEY_BYTES);
	join_guest_write(self, message + JOIN_KEY_BYTES + JOIN_HEAD_BYTES);
	const size_t length =
	    join_seal(&guest->session, JOIN_REQUEST, message + JOIN_KEY_BYTES, JOIN_GUEST_BYTES);
	link_send(guest->link, message, JOIN_KEY_BYTES + length);
	guest->stage = GUEST_ASKS;
}

static void take_reply(struct guest *guest, const uint8_t *message, size_t length)
{
	const struct join_token *token = &guest->settings.token;
	if (length != JOIN_HELLO_BYTES || !join_reply_matches(token, guest->hello, message) ||
	    !join_session_of_guest(token, &guest->pair, message, &guest->session))
		fail(guest, CODE_DENIED, "the host there does not have this token");
	else
		ask(guest);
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
	uv_update_time(guest->settings.loop); /* the step has blocked the loop */
	(void)uv_timer_start(&guest->timer, expired, WAIT_MS, 0);
	if (message != NULL) {
		memcpy(message + JOIN_HEAD_BYTES, result, size);
		link_send(guest->link, message,
		          join_seal(&guest->session, JOIN_RESULT, message, size));
	} else {
		fail(guest, CODE_SYSTEM, "there is no memory for the result of a step");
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
		fail(guest, CODE_UNSUPPORTED, "it runs a different version of failoverd");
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
	if (guest->stage == GUEST_WAITS)
		(void)snprintf(text, sizeof text, "the invitation has ended: %s", why);
	else if (link_is_connected(guest->link))
		(void)snprintf(text, sizeof text,
		               "it does not accept this token: it was mistyped, is for another "
		               "host, or has expired");
	else
		(void)snprintf(
		    text, sizeof text,
		    "%s; is the command that printed the token still waiting there, and does the "
		    "firewall let TCP port %u through?",
		    why, guest->settings.port);
	fail(guest, CODE_DENIED, text);
}

static void expired(uv_timer_t *timer)
{
	struct guest *guest = timer->data;
	ended(guest, "no answer");
}

enum code guest_open(struct guest **guest, const struct guest_settings *settings,
                     struct error *error)
{
	struct guest *made = calloc(1, sizeof *made);
	const struct link_hooks hooks = {.context = made, .received = received, .ended = ended};
	uint8_t random[JOIN_KEY_BYTES];
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "no memory");
	made->settings = *settings;
	randombytes_buf(random, sizeof random);
	made->pair = join_pair_of(random);
	sodium_memzero(random, sizeof random);
	join_hello_write(&settings->token, &made->pair, made->hello);
	(void)uv_timer_init(settings->loop, &made->timer);
	made->timer.data = made;
	(void)uv_timer_start(&made->timer, expired, HANDSHAKE_MS, 0);
	const enum code code =
	    link_connect(&made->link, settings->loop, &settings->address, settings->port,
	                 settings->take_step != NULL ? LINK_STEP_BYTES : LONGEST, &hooks, error);
	if (code != CODE_OK) {
		guest_close(made);
		return code;
	}
	link_send(made->link, made->hello, sizeof made->hello);
	*guest = made;
	return CODE_OK;
}

static void closed(uv_handle_t *handle)
{
	struct guest *guest = handle->data; /* which has the handle, too */
	sodium_memzero(guest, sizeof *guest);
	free(guest);
}

void guest_close(struct guest *guest)
{
	if (guest == NULL)
		return;
	guest->stage = GUEST_IS_OVER;
	link_close(guest->link);
	uv_close((uv_handle_t *)&guest->timer, closed);
}
