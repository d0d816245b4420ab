/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The side that asks: which documents are on their way here, which pieces are missing, and when to
 * ask for them again. Of one member, one document at a time. Knows no key and no socket.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/base/limits.h"
#include "proto/wire/query.h"

struct timer;

enum {
	/* Two commands at once may ask every member. */
	FETCHES_MAX = 2 * MEMBERS_MAX,
	FETCH_PIECES_MAX = DOCUMENT_BYTES_MAX / QUESTION_PIECE_BYTES + 1,
};

/* What became of one question to one member. */
struct fetch_result {
	uint8_t member;
	uint8_t document;
	const char
	    *text; /* with a terminating zero, borrowed for the call; NULL: `why` says why not */
	size_t length;
	const char *why;
	struct span round_trip; /* the shortest; 0: not measured */
	int64_t ahead_us;       /* the clock there before the one here, give or take half of that */
};

struct fetch {
	void *asker; /* borrowed; NULL: this place is free */
	uint8_t member, document;
	bool is_asking; /* false: another document of the same member comes first */
	struct instant until;

	char *bytes; /* owned */
	uint32_t length;
	uint64_t edition;
	uint64_t edition_seq; /* of the question that brought its first piece */
	size_t missing;       /* pieces */
	bool has[FETCH_PIECES_MAX];

	uint64_t first_seq;    /* of the questions for this document */
	struct question asked; /* last */
	bool is_answered;      /* by a piece */
	struct instant asked_at;
	struct instant moved_at; /* the last question left, or a piece came after it */
	struct span patience;
	unsigned turn; /* which path: the next one after a question that brought nothing */
	struct span round_trip;
	int64_t ahead_us;
};

struct fetches {
	void *context; /* borrowed */
	/* Fails with the reason if the member cannot answer any more, which ends its fetches. */
	enum code (*check)(void *context, uint8_t member, struct error *error);
	/* Stamps the question and sends it. Each turn takes another path, if there are several. */
	void (*ask)(void *context, uint8_t member, unsigned turn, struct question *question);
	/* Called once for each fetch that was begun and not forgotten. */
	void (*done)(void *context, void *asker, const struct fetch_result *result);
	struct fetch fetches[FETCHES_MAX];
	struct timer *timer; /* owned */
};

/* `fetches` has its hooks already. CODE_SYSTEM: no memory. */
enum code fetches_open(struct fetches *fetches, uv_loop_t *loop, struct error *error);
/* Asks the member, for `limit` at most. CODE_TOO_LARGE: too many questions are under way. */
enum code fetches_begin(struct fetches *fetches, void *asker, uint8_t member,
                        enum question_document document, struct span limit, struct error *error);
/* Takes an authentic piece; those that nobody waits for change nothing. */
void fetches_take(struct fetches *fetches, uint8_t member, const struct piece *piece,
                  struct instant now);
/* `asker` is gone: it gets no results any more. */
void fetches_forget(struct fetches *fetches, const void *asker);
void fetches_close(struct fetches *fetches); /* accepts one that is not open */
