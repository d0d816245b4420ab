/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Questions between members: one asks another for a document and receives it in numbered pieces.
 * The layout of both datagrams and their encryption. Knows no socket, no clock, and nothing of what
 * a document says. failoverd-protocol(7) has the same tables. All integers are unsigned and
 * big-endian.
 *
 *   head       4 magic "FOVQ"   1 layout   1 kind: 1 question, 2 piece   8 sender   24 nonce
 *   question   4 incarnation   8 seq   4 incarnation of the receiver   1 document
 *              8 edition (0: the newest)   2 first piece   2 bits: which of the 16 from it on
 *   piece      8 seq of the question   1 document   8 edition   4 length of the whole document
 *              2 number of the piece   8 microseconds since 1970 on the sender's clock
 *              then the bytes of the piece
 *
 * What follows the head is encrypted for one receiver and ends with 16 bytes that authenticate it
 * and the head (XChaCha20-Poly1305). A later minor version may add bytes at the end of a question.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/limits.h"
#include "proto/wire/auth.h"
#include "proto/wire/heartbeat.h"

enum {
	QUESTION_LAYOUT = 1,
	QUESTION_HEAD_BYTES = 14 + AUTH_NONCE_BYTES,
	/* So many fit into a datagram beside the 31 bytes before them. */
	QUESTION_PIECE_BYTES = DATAGRAM_BYTES - QUESTION_HEAD_BYTES - AUTH_PROOF_BYTES - 31,
	/* Pieces of one question: 19 KB, which a link of 1 Mbit/s carries in 150 ms. Heartbeats
	 * wait no longer than that behind them. */
	QUESTION_PIECES_MAX = 16,
	/* The configuration of the largest cluster and its status have less. */
	DOCUMENT_BYTES_MAX = 512 * 1024,
};

enum question_document {
	DOCUMENT_STATUS = 1,  /* what the control socket answers to `status` */
	DOCUMENT_FACTS = 2,   /* what `check --all` compares */
	DOCUMENT_CONFIG = 3,  /* the lines of the configuration that is in use, without secrets */
	DOCUMENT_JOURNAL = 4, /* the last lines of the journal */
	DOCUMENT_CHECKED = 5, /* empty; it comes once the facts have a recent `check` of the host */
};
enum { DOCUMENTS = DOCUMENT_CHECKED + 1 };

enum question_kind { QUESTION_ASKS = 1, QUESTION_ANSWERS = 2 };

struct question {
	struct stamp stamp; /* of the asker: a question counts once */
	uint32_t
	    receiver; /* its incarnation: a question of its earlier incarnation does not count */
	uint8_t document; /* also one that this version does not know */
	uint64_t edition; /* of the pieces before; 0: none was received yet */
	uint16_t first;
	uint16_t wanted; /* bit i: piece first + i */
};

struct piece {
	uint64_t seq; /* of the question that it answers */
	uint8_t document;
	uint64_t edition;
	uint32_t length; /* of the whole document; 0: the sender has no such document */
	uint16_t number;
	uint64_t utc_us;      /* when it was sent, on the sender's clock */
	const uint8_t *bytes; /* borrowed */
	size_t size;
};

/* Bytes of piece `number` of a document; 0: it has no such piece. */
size_t question_piece_size(uint32_t length, uint16_t number);

/* Reads the head without believing it. False: it is no datagram of this kind and layout. */
bool question_peek(const uint8_t *datagram, size_t length, enum question_kind *kind,
                   uint64_t *sender);

/* Write a whole datagram and return its length. `nonce` is random and never used again. */
size_t question_write(const struct question *question, uint64_t sender,
                      const uint8_t nonce[AUTH_NONCE_BYTES], const struct tag_key *key,
                      uint8_t datagram[DATAGRAM_BYTES]);
size_t question_write_piece(const struct piece *piece, uint64_t sender,
                            const uint8_t nonce[AUTH_NONCE_BYTES], const struct tag_key *key,
                            uint8_t datagram[DATAGRAM_BYTES]);

/* Decrypt a datagram that question_peek has accepted into `plain`, which a piece borrows. False: it
 * was not made with `key`, or says what cannot be; then *question or *piece is unspecified. */
bool question_read(const uint8_t *datagram, size_t length, const struct tag_key *key,
                   uint8_t plain[DATAGRAM_BYTES], struct question *question);
bool question_read_piece(const uint8_t *datagram, size_t length, const struct tag_key *key,
                         uint8_t plain[DATAGRAM_BYTES], struct piece *piece);
