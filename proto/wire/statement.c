/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Signs pages, and writes and reads the messages of a heartbeat.
 *
 * A renewal must never continue another statement than its sender meant. The digest hashes every
 * change since the process began, so it names one statement, even among clones, and does not return
 * when a change is undone. A wrong confirmation can only make a receiver drop renewals.
 */
#include "proto/wire/statement.h"

#include <assert.h>
#include <string.h>

#include "proto/base/bytes.h"

static_assert(STATEMENT_PAGES_MAX < 64,
              "confirmation.missing must have a bit for each heartbeat page");

bool statement_equal(const struct page_body *a, const struct page_body *b)
{
	const size_t length = wire_statement_bytes(a->bytes, a->length);
	return length > 0 && length <= b->length && memcmp(a->bytes, b->bytes, length) == 0;
}

enum code statement_add(struct statement *statement, const struct heartbeat *page,
                        const struct secret_key *secret, struct error *error)
{
	struct page_body body;

	if (statement->added == STATEMENT_PAGES_MAX)
		return error_set(error, CODE_TOO_LARGE,
		                 "the outgoing heartbeat needs more than the allowed %d pages",
		                 STATEMENT_PAGES_MAX);
	const enum code code = wire_encode(page, body.bytes, &body.length, error);
	if (code != CODE_OK)
		return code;
	struct signed_page *last = &statement->pages[statement->added++];
	if (!statement_equal(&body, &last->body)) {
		auth_sign(body.bytes, wire_statement_bytes(body.bytes, body.length), secret,
		          last->signature);
		statement->has_changed = true;
	}
	last->body.length = body.length;
	memcpy(last->body.bytes, body.bytes, body.length);
	return CODE_OK;
}

/* The digest hashes the pages' signatures, each of which is as good as a hash of what it signs. */
static void make_digest(struct statement *statement)
{
	for (uint8_t i = 0; i < statement->page_count; i++)
		statement->chain = auth_hash(statement->chain.bytes, i == 0 ? "first" : "next",
		                             statement->pages[i].signature, AUTH_SIGNATURE_BYTES);
	statement->digest = auth_short_hash(statement->chain.bytes, "digest", "", 0) | 1;
}

/* The pages of one heartbeat have nearly the same counters, so each is encoded as a delta from the
 * previous page. */
static void make_renewal(struct statement *statement)
{
	struct codec codec = varint_writer(statement->renewal, sizeof statement->renewal);
	uint8_t before[WIRE_BODY_BYTES] = {0};

	for (uint8_t i = 0; i < statement->page_count; i++) {
		struct page_body *body = &statement->pages[i].body;
		const size_t stated = wire_statement_bytes(body->bytes, body->length);
		uint64_t length = body->length - stated;
		varint_u64(&codec, &length);
		varint_delta(&codec, body->bytes + stated, before, (size_t)length);
		memcpy(before, body->bytes + stated, (size_t)length);
	}
	statement->renewal_length = codec.has_failed ? 0 : codec.at;
}

bool statement_finish(struct statement *statement)
{
	if (statement->added == 0)
		return false;
	const bool is_new = statement->has_changed || statement->added != statement->page_count;
	statement->page_count = statement->added;
	statement->added = 0;
	statement->has_changed = false;
	statement->turn++;
	if (is_new)
		make_digest(statement);
	make_renewal(statement);
	return true;
}

size_t statement_message(const struct statement *statement, const struct confirmation *peer,
                         uint8_t index, struct instant now, uint8_t message[MESSAGE_BYTES])
{
	const bool renews = statement->renewal_length > 0 && peer->ours == statement->digest &&
	                    instant_before(now, peer->ours_until);
	struct writer writer = {message, MESSAGE_BYTES, 0};

	if (index >= (renews ? 1 : statement->page_count))
		return 0;
	writer_put(&writer, renews ? MESSAGE_RENEWAL : MESSAGE_PAGE, 1);
	writer_put(&writer, statement->digest, 8);
	writer_put(&writer, peer->missing == 0 ? peer->theirs : 0, 8);
	writer_put(&writer, statement->page_count, 1);
	if (renews) {
		writer_append(&writer, statement->renewal, statement->renewal_length);
	} else {
		const struct signed_page *page = &statement->pages[index];
		writer_put(&writer, index, 1);
		writer_append(&writer, page->signature, sizeof page->signature);
		writer_append(&writer, page->body.bytes, page->body.length);
	}
	assert(writer.used <= writer.capacity);
	return writer.used;
}

bool statement_open(struct statement_reader *reader, const uint8_t *message, size_t length)
{
	struct reader head = {message, length, false};
	const bool renews = reader_take(&head, 1) == MESSAGE_RENEWAL;

	assert(length <= MESSAGE_BYTES);
	*reader = (struct statement_reader){.digest = reader_take(&head, 8)};
	reader->confirmed = reader_take(&head, 8);
	reader->page_count = (uint8_t)reader_take(&head, 1);
	if (!renews) {
		reader->next = (uint8_t)reader_take(&head, 1);
		reader->signature = reader_part(&head, AUTH_SIGNATURE_BYTES).bytes;
	}
	if (head.truncated || reader->page_count > STATEMENT_PAGES_MAX ||
	    reader->next >= reader->page_count)
		return false;
	reader->end = renews ? reader->page_count : (uint8_t)(reader->next + 1);
	reader->codec = varint_reader(head.bytes, head.left);
	return true;
}

bool statement_read(struct statement_reader *reader, const struct page_body *held,
                    struct page_body *body)
{
	uint64_t length = 0;

	assert(reader->next < reader->end);
	reader->next++;
	if (reader->signature != NULL) {
		body->length = reader->codec.size;
		memcpy(body->bytes, reader->codec.bytes, body->length);
		return true;
	}
	varint_u64(&reader->codec, &length);
	if (length > WIRE_BODY_BYTES - held->length)
		return false;
	varint_delta(&reader->codec, reader->rest, reader->rest, (size_t)length);
	memcpy(body->bytes, held->bytes, held->length);
	memcpy(body->bytes + held->length, reader->rest, (size_t)length);
	body->length = held->length + (size_t)length;
	return !reader->codec.has_failed;
}
