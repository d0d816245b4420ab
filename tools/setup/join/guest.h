/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The joining host: proves that it has the token, introduces itself, and waits for the
 * configuration. A guest that is a member already takes the steps of a push instead.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/address.h"
#include "proto/base/error.h"
#include "proto/wire/join.h"

struct guest_hooks {
	void *context; /* borrowed until `ended` is called */
	/* Called when the inviter has accepted the guest. May block. May call guest_close, after
	 * which no other hook is called. */
	void (*accepted)(void *context, const char *words);
	/* Stores the configuration, which is borrowed for the call. */
	enum code (*store)(void *context, const char *text, size_t length, bool is_private,
	                   struct error *error);
	/* Called once, as the last hook. CODE_OK means that the configuration is stored and that
	 * the inviter will learn so. */
	void (*ended)(void *context, const struct error *error);
};

struct guest_settings {
	uv_loop_t *loop;
	struct address address; /* the inviter's address; with `is_reverse`, this host's address */
	bool is_reverse;        /* the inviter is behind NAT, and opens the connection */
	uint16_t port;
	struct join_token token;
	/* This host's introduction. If it has no addresses, the connection's source address is
	 * used. With `is_reverse`, `address` is used instead, and the local address of the incoming
	 * connection becomes `listen`. */
	struct join_guest self;
	struct guest_hooks hooks;
	/* If this hook is set, the guest carries out the steps of a push and `store` is never
	 * called. The hook may block. It returns the step's result, which the guest frees, or NULL
	 * after it has called guest_close. */
	char *(*take_step)(void *context, const char *step, size_t length);
};

struct guest;

enum code guest_open(struct guest **guest, const struct guest_settings *settings,
                     struct error *error);
/* Returns the session of a guest that has been accepted, borrowed until guest_close. */
const struct join_session *guest_session(const struct guest *guest);
/* Frees the guest from the event loop, once all queued data has been sent. Accepts NULL. */
void guest_close(struct guest *guest);
