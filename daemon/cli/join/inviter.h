/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The inviting host: waits for one guest per token, and sends the configuration to all when the
 * last has arrived, so that no file lacks a member. Listens only until then, and for a limited
 * time. Guests that are members already get no file: they stay connected, and take the steps of a
 * push.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/address.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/wire/join.h"

enum {
	/* Connections of strangers; the oldest makes room for the next one. */
	INVITER_VISITORS_MAX = 64,
};

/* Those who are accepted, in the order of their tokens. */
struct inviter_guests {
	size_t count;
	struct join_guest items[MEMBERS_MAX];
};

enum inviter_end {
	INVITER_DONE,    /* every guest has stored the file */
	INVITER_PARTLY,  /* the file is complete, but not every guest has said that it stored it */
	INVITER_EXPIRED, /* not all came; no file was sent */
	INVITER_FAILED,  /* `complete` failed; no file was sent */
};

struct inviter_hooks {
	void *context; /* borrowed until the end */
	/* Whether these can be members together; the last to come hears the error. */
	enum code (*fits)(void *context, const struct inviter_guests *guests, struct error *error);
	/* `from`: where its connection comes from, whatever addresses it claims. */
	void (*joined)(void *context, const struct join_guest *guest, const struct address *from,
	               const char *words);
	/* Before the file was complete: its token is valid again. */
	void (*left)(void *context, const struct join_guest *guest);
	/* All are here. Returns the configuration, borrowed until the end; NULL: it failed. May
	 * block. */
	const char *(*complete)(void *context, const struct inviter_guests *guests, size_t *length);
	/* Of a guest that did not confirm that it stored the file. */
	void (*missed)(void *context, const struct join_guest *guest);
	void (*ended)(void *context, enum inviter_end end); /* the last call, once */
};

struct inviter_settings {
	uv_loop_t *loop;
	struct address address;
	uint16_t port; /* 0: any; see inviter_port */
	/* A guest that cannot reach this host waits there, at the same port. Family 0: none
	 * does. */
	struct address connect_to;
	struct span limit;
	uint8_t count;   /* of tokens and guests, at most MEMBERS_MAX - 1 */
	bool is_private; /* the guests are to keep the file from other users */
	struct inviter_hooks hooks;
	/* If this is set, the guests take steps: `complete` is never called, `ended` is called with
	 * INVITER_DONE when all are here, and `missed` follows for each guest that leaves later.
	 * The result of a step is borrowed for the call. */
	void (*answered)(void *context, const struct join_guest *guest, const char *result,
	                 size_t length);
};

struct inviter;

/* Makes the tokens and listens. CODE_EXISTS: the port is taken. CODE_SYSTEM. */
enum code inviter_open(struct inviter **inviter, const struct inviter_settings *settings,
                       struct error *error);
const struct join_token *inviter_token(const struct inviter *inviter, uint8_t index);
uint16_t inviter_port(const struct inviter *inviter);
/* Sends a step to the guest of that name. False: it is not connected. */
bool inviter_send_step(struct inviter *inviter, const char *name, const char *step);
/* Ends the connection to the guest of that name, and calls no hook. */
void inviter_dismiss(struct inviter *inviter, const char *name);
/* After `ended`, or before it, which then is not called. The rest is freed in the loop. */
void inviter_close(struct inviter *inviter);
