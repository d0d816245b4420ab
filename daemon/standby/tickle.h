/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `tickle = yes`: makes the clients of a lost owner notice that their connections are gone.
 *
 * The owner lists the TCP connections of such addresses, and the other nodes of the role fetch that
 * list with a query. A node that has started the role sends a tickle ACK for each connection in the
 * last list that it has. No lease depends on any of this: a list that is old or missing only leaves
 * clients to their own time-outs.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/base/buffer.h"
#include "daemon/io/log.h"
#include "proto/base/error.h"

/* For one fetch: fifteen standbys that fetch the longest list at once take 7 s. */
enum { TICKLE_FETCH_MS = 10000 };

struct handover;
struct tickler;

struct tickler_hooks {
	void *context; /* borrowed until closed */
	/* The roles that are up on a member, which may be this one; a bit each. */
	uint64_t (*roles_up)(void *context, uint8_t member);
	/* Fetches the member's list, unless that still has the edition `known`. True: answered by
	 * tickler_receive. */
	bool (*fetch)(void *context, uint8_t member, uint64_t known);
};

struct tickler_settings {
	const struct config *config; /* this and the others: borrowed until closed */
	struct log *log;
	struct handover *handover;
	uv_loop_t *loop;
	struct tickler_hooks hooks;
};

/* Leaves *tickler alone if no role of this node has such an address. The other functions accept
 * NULL, and none blocks. */
enum code tickler_open(struct tickler **tickler, const struct tickler_settings *settings,
                       struct error *error);
/* Leaves the lists of other and previous owners in the hand-over record, for the next worker. */
void tickler_close(struct tickler *tickler);

/* The role is up here: tickles the connections of its previous owner. */
void tickler_started(struct tickler *tickler, uint8_t role);

/* Appends this node's list (connection_list.h); nothing if it has no such address now. */
void tickler_document(const struct tickler *tickler, struct buffer *document);
/* Ends a fetch. `document` is borrowed for the call; NULL: it has failed, or nothing has
 * changed. */
void tickler_receive(struct tickler *tickler, uint8_t member, const char *document, size_t length,
                     uint64_t edition);
