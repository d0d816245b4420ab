/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a driver prints: the same status in whatever pieces it comes, and one that the member takes.
 */
#include <assert.h>
#include <string.h>

#include "config/text.h"
#include "daemon/replica/status.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static const struct setup setup = {
    .member_count = 3, .members = {{.name = "alpha"}, {.name = "beta"}, {.name = "gamma"}}};

static enum code read_all(struct status_reader *reader, const uint8_t *bytes, size_t length,
                          size_t piece)
{
	struct error error;
	status_reader_begin(reader, &setup);
	for (size_t at = 0; at < length; at += piece)
		status_reader_feed(reader, (const char *)bytes + at,
		                   piece < length - at ? piece : length - at);
	return status_reader_end(reader, &error);
}

/* The first byte says how long the pieces are. */
int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	struct status_reader whole, pieces;
	const struct copy_status *status = &whole.status;
	if (length == 0)
		return 0;
	const enum code code = read_all(&whole, bytes + 1, length - 1, length);
	assert(read_all(&pieces, bytes + 1, length - 1, bytes[0] + 1U) == code);
	if (code != CODE_OK)
		return 0;
	assert(bytes[length - 1] == '\n');
	assert(status->state >= COPY_EMPTY && status->state <= COPY_STOPPED_PRIMARY &&
	       status->state != COPY_UNRESPONSIVE);
	assert(status->state == pieces.status.state && status->position == pieces.status.position);
	assert(status->follows == NO_MEMBER || status->follows < setup.member_count);
	assert((status->waits_for | status->connected) >> setup.member_count == 0);
	assert(!set_has(status->connected, setup.self));
	plain_make(pieces.detail);
	assert(strcmp(pieces.detail, whole.detail) == 0);
	return 0;
}
