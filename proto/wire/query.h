/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Queries between members: one asks another for a document, and the reply comes in numbered pieces.
 * failoverd-protocol(7) has the same tables. All integers are unsigned and big-endian.
 *
 *   query      4 incarnation   8 seq   4 incarnation of the receiver   1 document
 *              8 edition (0: the newest)   2 first piece   2 bits: which of the 16 from it on
 *              8 only the journal's lines before this one (left out if 0)
 *   piece      8 seq of the query   1 document   8 edition   4 length of the whole document
 *              2 number of the piece   8 microseconds since 1970 on the sender's clock
 *              then the bytes of the piece
 *
 * Each is a message (envelope.h), after its kind. A later minor version may extend a query.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/base/limits.h"
#include "proto/wire/envelope.h"
#include "proto/wire/heartbeat.h"

enum {
	/* The size of a piece: what fits into a message after 32 bytes of fields. */
	REPLY_PIECE_BYTES = MESSAGE_BYTES - 32,
	/* The most pieces for one query: 19 KB, which 1 Mbit/s carries in 150 ms. No heartbeat
	 * waits longer behind them. */
	REPLY_PIECES_MAX = 16,
	/* The largest document: more than the configuration or the status of the largest
	 * cluster. */
	REPLY_BYTES_MAX = 512 * 1024,
};

enum query_subject {
	QUERY_STATUS = 1,      /* what the control socket answers to `status` */
	QUERY_FACTS = 2,       /* what `check --all` compares */
	QUERY_CONFIG = 3,      /* the lines of the configuration that is in use, without secrets */
	QUERY_JOURNAL = 4,     /* the last lines of the journal */
	QUERY_CHECKED = 5,     /* empty; sent once the facts include a recent `check` */
	QUERY_CONNECTIONS = 6, /* the TCP connections of the member's addresses with `tickle` */
	QUERY_SUMMARY = 7,     /* as QUERY_JOURNAL, without the routine entries */
};
enum { QUERY_SUBJECTS = QUERY_SUMMARY + 1 };

struct query {
	struct stamp stamp; /* the sender's stamp, to prevent replays */
	uint32_t receiver;  /* the receiver's incarnation, to prevent replays */
	uint8_t document;   /* an enum query_subject, or one that this version does not know */
	uint64_t edition;   /* the edition of the pieces received so far; 0 if there are none */
	uint16_t first;
	uint16_t wanted; /* bit i requests piece first + i */
	uint64_t before; /* for a journal: only the lines before the one with this number; 0: all */
};

struct reply_piece {
	uint64_t seq; /* the seq of the query that is answered */
	uint8_t document;
	uint64_t edition;
	/* the length of the whole document; 0 if the sender has no such document */
	uint32_t length;
	uint16_t number;
	uint64_t utc_us;      /* when the piece was sent, on the sender's clock */
	const uint8_t *bytes; /* borrowed */
	size_t size;
};

/* Returns the size of piece `number` of a document, or 0 beyond its end. */
size_t reply_piece_size(uint32_t length, uint16_t number);

/* These write a query or a reply piece as a message, and return its length. */
size_t query_write(const struct query *query, uint8_t message[MESSAGE_BYTES]);
size_t reply_write(const struct reply_piece *piece, uint8_t message[MESSAGE_BYTES]);

/* These read a query or a reply piece from a message, which the piece borrows. They return false,
 * with the output undefined, if the message is of another kind or a value is invalid. */
bool query_read(const uint8_t *message, size_t length, struct query *query);
bool reply_read(const uint8_t *message, size_t length, struct reply_piece *piece);
