/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Any bytes as a body: what is understood must be believable and must survive being said again.
 */
#include <assert.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/peers/bulletin.h"
#include "proto/base/bytes.h"
#include "proto/wire/wire.h"
#include "tests/proto/pages.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* We always write the section of roles, though others may leave it out; and spell out paths of
 * unknown age. */
static size_t optional_bytes(const struct heartbeat *page)
{
	size_t bytes = WIRE_SECTION_BYTES;
	for (uint8_t i = 0; i < page->echo_count; i++)
		if (page->echoes[i].paths[0].age_us == UINT32_MAX)
			bytes += (size_t)page->echoes[i].path_count * WIRE_PATH_BYTES;
	return bytes;
}

/* In place of the statement's length the input has that of the rest, or each insertion into the
 * statement would fail at the head. The copy ends where it ends, so that the sanitizer sees the
 * first byte too many. */
static uint8_t *with_length(const uint8_t *data, size_t size)
{
	uint8_t *copy = malloc(size == 0 ? 1 : size);
	assert(copy != NULL);
	memcpy(copy, data, size);
	const uint16_t rest = (uint16_t)reader_take(&(struct reader){data, size, false}, 8);
	writer_patch(&(struct writer){copy, size, 0}, 6, size - rest, 2);
	return copy;
}

static void survives(const struct heartbeat *first, size_t size)
{
	struct heartbeat second;
	struct error error;
	uint8_t body[WIRE_BODY_BYTES], again[WIRE_BODY_BYTES];
	size_t length, again_length;

	assert(heartbeat_check(first, &error) == CODE_OK);
	if (wire_encode(first, body, &length, &error) != CODE_OK) {
		assert(error.code == CODE_TOO_LARGE &&
		       size > WIRE_BODY_BYTES - optional_bytes(first));
		return;
	}
	assert(length <= wire_bytes(first) && length <= size + optional_bytes(first));
	assert(wire_decode(body, length, &second, &error) == CODE_OK);
	assert(page_equal(first, &second));
	assert(wire_encode(&second, again, &again_length, &error) == CODE_OK);
	assert(length == again_length && memcmp(body, again, length) == 0);
}

/* Each condition can be looked up, and posting them all again does not overfill the page. */
static void posts_again(const struct heartbeat *heard)
{
	const struct instant now = {1};
	[[gnu::cleanup(bulletin_close)]] struct bulletin bulletin = {};
	struct heartbeat page = *heard;

	(void)bulletin_hear(&bulletin, heard, 0, now);
	for (uint8_t i = 0; i < heard->condition_count; i++) {
		const struct condition_report *report = &heard->conditions[i];
		const struct topic topic = {POSTING_CONDITION, report->role,
		                            report->condition.code};

		assert(bulletin_find(&bulletin, 0, topic, now) != nullptr);
		assert(strlen(bulletin_bar(&bulletin, 0, report->role, now)) <
		       CONDITION_TEXT_BYTES);
		bulletin_post_condition(&bulletin, report->role, &report->condition, now);
	}
	bulletin_fill_page(&bulletin, &page, instant_plus(now, span_ms(5000)));
	assert(wire_bytes(&page) <= WIRE_BODY_BYTES || wire_bytes(&page) == wire_bytes(heard));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct heartbeat page;
	struct error error;

	if (size > WIRE_BODY_BYTES)
		return 0;
	uint8_t *input = with_length(data, size);
	if (wire_decode(input, size, &page, &error) == CODE_OK) {
		struct stamp stamp;
		assert(wire_peek(input, size, &stamp) && stamp_equal(stamp, page.stamp));
		survives(&page, size);
		posts_again(&page);
	}
	free(input);
	return 0;
}
