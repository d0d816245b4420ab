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
	void *context; /* borrowed until the end */
	/* May block, and may call guest_close: then no other hook is called. */
	void (*accepted)(void *context, const char *words);
	/* Stores the configuration, which is borrowed for the call. */
	enum code (*store)(void *context, const char *text, size_t length, bool is_private,
	                   struct error *error);
	/* The last call, once. CODE_OK: it is stored, and the other side will know. */
	void (*ended)(void *context, const struct error *error);
};

struct guest_settings {
	uv_loop_t *loop;
	struct address address; /* of the inviter; with `is_reverse`, of this host */
	bool is_reverse;        /* the inviter is behind NAT, and opens the connection */
	uint16_t port;
	struct join_token token;
	/* Without addresses, the one from which the connection leaves is taken. With `is_reverse`
	 * it is `address`, and the one at which the connection arrives is taken for `listen`. */
	struct join_guest self;
	struct guest_hooks hooks;
	/* If this is set, the guest takes steps, and `store` is never called. It may block. It
	 * returns the result, which the guest frees, or NULL after it has called guest_close. */
	char *(*take_step)(void *context, const char *step, size_t length);
};

struct guest;

enum code guest_open(struct guest **guest, const struct guest_settings *settings,
                     struct error *error);
/* Frees it in the loop, after what was sent has left. Accepts NULL. */
void guest_close(struct guest *guest);
