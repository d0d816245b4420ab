/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `tickle = yes`: makes the clients of a lost owner notice that their connections are gone.
 *
 * The owner lists the TCP connections of such addresses, and the other nodes of the role fetch that
 * list with a query. A node that has started the role sends a tickle ACK for each connection in the
 * last list that it has. No lease depends on any of this: an old or missing list only leaves
 * clients to their own timeouts.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/base/buffer.h"
#include "daemon/io/log.h"
#include "proto/base/error.h"

/* The timeout of one fetch. Fifteen standbys that fetch the longest list at once take 7 s. */
enum { TICKLE_FETCH_MS = 10000 };

struct handover;
struct tickler;

struct tickler_hooks {
	void *context; /* borrowed until closed */
	/* Returns the roles that are up on a member, which may be this node; one bit for each
	 * role. */
	uint64_t (*roles_up)(void *context, uint8_t member);
	/* Fetches the member's connection list, unless its edition is still `known`. Returns true
	 * if tickler_receive will be called with the result. */
	bool (*fetch)(void *context, uint8_t member, uint64_t known);
};

struct tickler_settings {
	const struct config *config; /* borrowed until tickler_close, like all these pointers */
	struct log *log;
	struct handover *handover;
	uv_loop_t *loop;
	struct tickler_hooks hooks;
};

/* Creates the tickler. Leaves *tickler unchanged if no role of this node has an address with
 * `tickle = yes`. The other functions accept NULL, and none blocks. */
enum code tickler_open(struct tickler **tickler, const struct tickler_settings *settings,
                       struct error *error);
/* Frees the tickler, and saves the connection lists of other and previous owners in the hand-over
 * record for the next worker. */
void tickler_close(struct tickler *tickler);

/* Tickles the connections of the role's previous owner; called when the role is up here. */
void tickler_started(struct tickler *tickler, uint8_t role);

/* Appends this node's connection list (connection_list.h) to `document`. Appends nothing if no
 * address with `tickle = yes` is here now. */
void tickler_document(const struct tickler *tickler, struct buffer *document);
/* Delivers the result of a fetch. `document` is borrowed for the call; it is NULL if the fetch
 * failed or the list has not changed. */
void tickler_receive(struct tickler *tickler, uint8_t member, const char *document, size_t length,
                     uint64_t edition);
