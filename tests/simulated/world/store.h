/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The store of a passive witness: keeps what was written last, and replaces it for a writer that
 * knows its mark. Requests and answers take their time, get lost, and may land after their sender
 * died; a read may be old. Links to the witness in net.h are links to the store. Knows no rule of
 * the protocol.
 */
#pragma once

#include <stdint.h>

#include "proto/record/witness_votes.h"

struct world;
struct happening;

/* What was written last is kept, to be read late or put back; so are requests under way. */
enum { STORE_HISTORY = 32, STORE_REQUESTS = 256 };

struct store {
	struct witness_votes *history; /* owned; a ring */
	uint64_t count;                /* written so far; 0: it is empty */
	struct store_request {
		uint32_t serial;
		struct witness_request request; /* then the answer */
		enum witness_answer answer;
	} *requests; /* owned; a ring */
	uint32_t serial;
	int64_t delay;
	unsigned stale_permille;
	uint16_t refuses; /* the hosts that can read it but not write, as a set */
	uint64_t decided; /* writes that gave a vote */
};

void store_open(struct store *store);
void store_close(struct store *store);
/* Empty, or with a free vote for each role. */
void store_reset(struct world *world);

/* `host` has a request. */
void store_ask(struct world *world, uint8_t host);
/* HAPPEN_STORE and HAPPEN_STORED. */
void store_land(struct world *world, const struct happening *item);
void store_answer(struct world *world, uint8_t host, const struct happening *item);

/* Puts an old copy in its place, or nothing: older than what every node has on its disk. False:
 * there is none. */
bool store_put_back(struct world *world);
/* Whether it has a vote for each role, as new as what the nodes know. */
bool store_is_whole(const struct world *world);
