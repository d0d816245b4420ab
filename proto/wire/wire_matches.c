/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The section of what is compared between nodes. Nothing in it makes a page invalid but an entry
 * that ends beyond the section.
 */
#include <assert.h>

#include "proto/wire/wire_sections.h"

enum {
	FIXED_BYTES = 4, /* state, days, count */
	DIGEST_BYTES = 16,
};
static_assert(FIXED_BYTES + MATCH_DIGESTS_MAX * DIGEST_BYTES <= UINT8_MAX, "a byte has the length");

void wire_put_matches(struct writer *writer, const struct heartbeat *heartbeat)
{
	assert(heartbeat->match_count <= MATCHES_SAID_MAX);
	for (uint8_t i = 0; i < heartbeat->match_count; i++) {
		const struct match_report *report = &heartbeat->matches[i];
		assert(report->digest_count <= MATCH_DIGESTS_MAX);
		writer_put(writer, report->match, 8);
		writer_put(writer, FIXED_BYTES + (uint64_t)report->digest_count * DIGEST_BYTES, 1);
		writer_put(writer, report->state, 1);
		writer_put(writer, report->days, 2);
		writer_put(writer, report->digest_count, 1);
		for (uint8_t d = 0; d < report->digest_count; d++) {
			writer_put(writer, report->digests[d].member, 8);
			writer_put(writer, report->digests[d].digest, 8);
		}
	}
}

static void get_digests(struct reader *reader, struct match_report *report)
{
	const uint8_t count = (uint8_t)reader_take(reader, 1);
	for (uint8_t i = 0; i < count && !reader->truncated; i++) {
		const struct match_digest digest = {.member = reader_take(reader, 8),
		                                    .digest = reader_take(reader, 8)};
		if (report->digest_count < MATCH_DIGESTS_MAX)
			report->digests[report->digest_count++] = digest;
	}
}

enum code wire_get_matches(struct reader *reader, struct heartbeat *heartbeat, struct error *error)
{
	while (reader->left > 0 && !reader->truncated) {
		struct match_report report = {.match = reader_take(reader, 8)};
		struct reader part = reader_part(reader, (size_t)reader_take(reader, 1));
		const uint8_t state = (uint8_t)reader_take(&part, 1);
		report.days = (uint16_t)reader_take(&part, 2);
		get_digests(&part, &report);
		if (part.truncated)
			return error_set(error, CODE_INVALID, "match %u: cut short",
			                 heartbeat->match_count);
		/* A later version may know more states, and say more. */
		if (state >= MATCH_STATES || heartbeat->match_count == MATCHES_SAID_MAX)
			continue;
		report.state = (enum match_state)state;
		heartbeat->matches[heartbeat->match_count++] = report;
	}
	return CODE_OK;
}
