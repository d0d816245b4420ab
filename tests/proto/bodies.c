/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Knows where things stand in a body by failoverd-protocol(7), and nothing of what they mean.
 */
#include "tests/proto/bodies.h"

#include <check.h>
#include <string.h>

struct body body_of(const struct heartbeat *page)
{
	struct body body;
	struct error error = {CODE_OK, ""};
	ck_assert_msg(wire_encode(page, body.bytes, &body.length, &error) == CODE_OK, "%s",
	              error.text);
	return body;
}

struct heartbeat body_decoded(const struct body *body)
{
	struct heartbeat page;
	struct error error = {CODE_OK, ""};
	ck_assert_msg(wire_decode(body->bytes, body->length, &page, &error) == CODE_OK, "%s",
	              error.text);
	return page;
}

void body_refused(const struct body *body, const char *because)
{
	struct heartbeat page;
	struct error error = {CODE_OK, ""};

	ck_assert_int_eq(wire_decode(body->bytes, body->length, &page, &error), CODE_INVALID);
	ck_assert_int_eq(wire_decode(body->bytes, body->length, &page, NULL), CODE_INVALID);
	ck_assert_msg(strstr(error.text, because) != NULL, "\"%s\" does not say \"%s\"", error.text,
	              because);
}

enum { LENGTH_AT = 6, ECHO_BYTES = 17 };

static size_t length_at(const struct body *body, size_t at)
{
	return (size_t)body->bytes[at] << 8 | body->bytes[at + 1];
}

static void set_length_at(struct body *body, size_t at, size_t length)
{
	body->bytes[at] = (uint8_t)(length >> 8);
	body->bytes[at + 1] = (uint8_t)length;
}

size_t body_counters(const struct body *body)
{
	return length_at(body, LENGTH_AT);
}

void body_insert(struct body *body, size_t offset, const uint8_t *bytes, size_t length)
{
	ck_assert_uint_le(body->length + length, WIRE_BODY_BYTES);
	memmove(body->bytes + offset + length, body->bytes + offset, body->length - offset);
	memcpy(body->bytes + offset, bytes, length);
	body->length += length;
	if (offset <= body_counters(body))
		set_length_at(body, LENGTH_AT, body_counters(body) + length);
}

void body_remove(struct body *body, size_t offset, size_t length)
{
	body->length -= length;
	memmove(body->bytes + offset, body->bytes + offset + length, body->length - offset);
	if (offset < body_counters(body))
		set_length_at(body, LENGTH_AT, body_counters(body) - length);
}

static size_t behind_number(const struct body *body, size_t at)
{
	while (body->bytes[at] >= 0x80)
		at++;
	return at + 1;
}

static size_t behind_counters(const struct body *body)
{
	size_t at = behind_number(body, body_counters(body) + 9);
	for (size_t echo = 1; echo <= body->bytes[WIRE_HEAD_BYTES]; echo++) {
		const size_t paths = body->bytes[WIRE_HEAD_BYTES + echo * ECHO_BYTES];
		const bool has_paths = (body->bytes[at + 2] & 1) != 0;
		at = behind_number(body, at + 2) + (has_paths ? paths * WIRE_PATH_BYTES : 0);
	}
	return at;
}

size_t body_section_end(const struct body *body, size_t at)
{
	return at + WIRE_SECTION_BYTES + length_at(body, at + 1);
}

size_t body_section(const struct body *body, uint8_t kind)
{
	size_t at = WIRE_HEAD_BYTES + 1 + (size_t)body->bytes[WIRE_HEAD_BYTES] * ECHO_BYTES;
	while (at < body->length && body->bytes[at] != kind) {
		at = body_section_end(body, at);
		if (at == body_counters(body))
			at = behind_counters(body);
	}
	ck_assert_uint_lt(at, body->length);
	return at;
}

void body_grow_section(struct body *body, size_t at, const uint8_t *bytes, size_t length)
{
	body_insert(body, body_section_end(body, at), bytes, length);
	set_length_at(body, at + 1, length_at(body, at + 1) + length);
}
