/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The side that is asked: who waits for which pieces, and how many leave in one turn of the loop,
 * so that questions never delay a heartbeat by more than a moment. Knows no key and no socket.
 */
#pragma once

#include <stdint.h>
#include <uv.h>

#include "daemon/remote/documents.h"
#include "proto/base/error.h"
#include "proto/base/limits.h"
#include "proto/wire/query.h"

struct timer;

/* How a question came, and how its answer goes back. */
struct answers_way {
	uint8_t member;
	uint8_t path;
	uint8_t key; /* number of the other's public key */
};

struct answers_waiting {
	struct stamp newest; /* of the questions that counted */
	struct question question;
	uint16_t wanted; /* of its pieces: those that have not left yet */
	struct answers_way way;
};

struct answers {
	struct documents documents;
	void *context; /* borrowed */
	void (*send)(void *context, const struct answers_way *way, struct piece *piece);
	struct answers_waiting waiting[MEMBERS_MAX];
	uint8_t last;           /* member whose turn it was */
	struct instant next_at; /* not before, the next pieces leave */
	struct timer *timer;    /* owned */
};

/* `answers` has its hooks already. CODE_SYSTEM: no memory. */
enum code answers_open(struct answers *answers, uv_loop_t *loop, struct error *error);
/* Takes a question that is authentic and for this incarnation of the daemon. False: it is a replay.
 * A member that asks again before it was answered takes back what it asked before. */
bool answers_take(struct answers *answers, const struct answers_way *way,
                  const struct question *question);
void answers_close(struct answers *answers); /* accepts one that is not open */
