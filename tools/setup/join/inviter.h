/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The inviting host: waits for one guest per token, and sends the configuration to all when the
 * last has arrived, so that no file lacks a member. Listens only until then, and for a limited
 * time. Guests that are members already get no file: they stay connected, and take the steps of a
 * push.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/address.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/wire/join.h"

enum {
	/* The most simultaneous connections. The oldest stranger is dropped to make room for a new
	 * one. */
	INVITER_VISITORS_MAX = 64,
};

/* The accepted guests, in the order of their tokens. */
struct inviter_guests {
	size_t count;
	struct join_guest items[MEMBERS_MAX];
};

enum inviter_end {
	INVITER_DONE,    /* every guest has stored the file */
	INVITER_PARTLY,  /* the file is complete, but not every guest has said that it stored it */
	INVITER_EXPIRED, /* not all guests came; no file was sent */
	INVITER_FAILED,  /* `complete` failed; no file was sent */
};

struct inviter_hooks {
	void *context; /* borrowed until `ended` is called */
	/* Checks that the guests can be members together. The guest that came last receives the
	 * error. */
	enum code (*fits)(void *context, const struct inviter_guests *guests, struct error *error);
	/* Called when a guest is accepted. `from` is the source address of the guest's connection,
	 * whatever addresses the guest claims. */
	void (*joined)(void *context, const struct join_guest *guest, const struct address *from,
	               const char *words);
	/* Called when a guest leaves before the file is complete. Only that guest can use
	 * its token again. The key of a member is no secret, so in a push the token is replaced. */
	void (*left)(void *context, const struct join_guest *guest);
	/* Called when all guests have arrived. Returns the configuration, which stays borrowed
	 * until `ended`, or NULL on failure. May block. */
	const char *(*complete)(void *context, const struct inviter_guests *guests, size_t *length);
	/* Called for each guest that did not confirm that it stored the file. */
	void (*missed)(void *context, const struct join_guest *guest);
	void (*ended)(void *context, enum inviter_end end); /* called once, as the last hook */
};

struct inviter_settings {
	uv_loop_t *loop;
	struct address address;
	uint16_t port; /* 0 lets the system choose a port; see inviter_port */
	/* The address of a guest that cannot reach this host and waits for a connection on the same
	 * port. Family 0 means that there is no such guest. */
	struct address connect_to;
	struct span limit;
	uint8_t count;   /* the number of tokens and guests, at most MEMBERS_MAX - 1 */
	bool is_private; /* the guests must make the file unreadable to other users */
	struct inviter_hooks hooks;
	/* If this hook is set, the guests carry out the steps of a push, and the hook receives each
	 * result, borrowed for the call. `complete` is then never called, `ended` is called with
	 * INVITER_DONE when all guests have arrived, and `missed` follows for each guest that
	 * leaves later. */
	void (*answered)(void *context, const struct join_guest *guest, const char *result,
	                 size_t length);
};

struct inviter;

/* Makes the tokens and listens. Returns CODE_EXISTS if the port is taken, otherwise CODE_SYSTEM on
 * failure. */
enum code inviter_open(struct inviter **inviter, const struct inviter_settings *settings,
                       struct error *error);
const struct join_token *inviter_token(const struct inviter *inviter, uint8_t index);
uint16_t inviter_port(const struct inviter *inviter);
/* Returns the session with the named guest, borrowed until the next event, or NULL. */
const struct join_session *inviter_session(struct inviter *inviter, const char *name);
/* Sends a step to the named guest. Returns false if that guest is not connected. */
bool inviter_send_step(struct inviter *inviter, const char *name, const char *step);
/* Ends the connection to the guest of that name, and calls no hook. */
void inviter_dismiss(struct inviter *inviter, const char *name);
/* Closes the inviter. If `ended` has not been called yet, it never will be. The memory is freed
 * from the event loop. */
void inviter_close(struct inviter *inviter);
