/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A member's statement is what its heartbeat says apart from counters and reports (wire.h). It is
 * signed once for each change, and sent until the receiver confirms it by its digest. From then on
 * one renewal stands for all pages of a heartbeat, and the receiver rebuilds them byte for byte.
 *
 *   both       1 kind   8 digest   8 digest that the sender confirms, or 0   1 number of pages
 *   page       1 which of them   64 signature of its statement   its body
 *   renewal    for each page the rest of its body: a length, and a delta from the one before
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/record/varint.h"
#include "proto/wire/wire.h"

/* The most pages of a heartbeat, including the pages for a generation and for fenced nodes. */
enum { STATEMENT_PAGES_MAX = PAGES_MAX + 2 };

struct page_body {
	size_t length;
	uint8_t bytes[WIRE_BODY_BYTES];
};

/* What this member and one peer know of each other's statement. Initially all zero. */
struct confirmation {
	uint64_t ours; /* the digest of this member's statement that the peer has confirmed */
	struct instant ours_until; /* until when the confirmation in `ours` counts */
	uint64_t theirs;           /* the digest of the peer's newest statement */
	uint64_t missing; /* the set of pages of the peer's statement that have not arrived */
	uint8_t page_count;
};

/* The last heartbeat of this member. Initially all zero. */
struct statement {
	struct symmetric_key chain; /* a hash chain over every change of the statement so far */
	uint64_t digest;
	unsigned turn; /* how many heartbeats were finished */
	uint8_t page_count, added;
	bool has_changed;
	size_t renewal_length; /* 0 if the renewal does not fit into a message */
	uint8_t renewal[MESSAGE_BYTES - WIRE_MESSAGE_HEAD_BYTES];
	struct signed_page {
		uint8_t signature[AUTH_SIGNATURE_BYTES];
		struct page_body body;
	} pages[STATEMENT_PAGES_MAX];
};

/* Adds the next page of a heartbeat, and signs it if its statement has changed. Fails as
 * wire_encode does, or with CODE_TOO_LARGE for one page too many. */
enum code statement_add(struct statement *statement, const struct heartbeat *page,
                        const struct secret_key *secret, struct error *error);
/* Finishes the heartbeat. Returns false if it has no page, so that nothing is to be sent. */
bool statement_finish(struct statement *statement);

/* Writes message number `index`, from 0, of the finished heartbeat for one peer. Returns its
 * length, or 0 if there are no more. */
size_t statement_message(const struct statement *statement, const struct confirmation *peer,
                         uint8_t index, struct instant now, uint8_t message[MESSAGE_BYTES]);

/* A reader for a received page or renewal. The reader borrows the message. */
struct statement_reader {
	uint64_t digest, confirmed;
	uint8_t page_count;
	uint8_t next, end;        /* the pages that are left to read */
	const uint8_t *signature; /* NULL if the message is a renewal */
	struct codec codec;
	uint8_t rest[WIRE_BODY_BYTES]; /* the previous page's body after its statement */
};

/* Begins to read a message. Returns false if the message is malformed; it then has no page. */
bool statement_open(struct statement_reader *reader, const uint8_t *message, size_t length);
/* Reads page `next`, which must be below `end`; a renewal continues the statement in `held`.
 * Returns false if the page is malformed. */
bool statement_read(struct statement_reader *reader, const struct page_body *held,
                    struct page_body *body);

/* Returns whether two bodies begin with the same statement. */
bool statement_equal(const struct page_body *a, const struct page_body *b);
