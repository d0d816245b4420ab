/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The section of activities. Each entry has its length, so a later version may add fields.
 */
#include <assert.h>

#include "proto/wire/sections.h"

enum { BIT_BUSY = 1 << 0, BIT_LEFT_DOWN = 1 << 1, BIT_FAILURES = 1 << 2, FIXED_BYTES = 24 };
static_assert(FIXED_BYTES + NAME_BYTES + ACTIVITY_DETAIL_BYTES <= UINT8_MAX,
              "the length of an activity must fit into one byte");

static void put_activity(struct writer *writer, const struct activity_report *report)
{
	const bool has_failures =
	    report->failed_ago_ms != UINT32_MAX || report->broke_ago_ms != UINT32_MAX;

	writer_put(writer, report->role, 8);
	writer_put(writer, report->definition, 4);
	writer_put(writer, report->state, 1);
	writer_put(writer,
	           (report->is_busy ? BIT_BUSY : 0U) |
	               (report->has_left_down ? BIT_LEFT_DOWN : 0U) |
	               (has_failures ? BIT_FAILURES : 0U),
	           1);
	if (has_failures) {
		writer_put(writer, report->failed_ago_ms, 4);
		writer_put(writer, report->broke_ago_ms, 4);
	}
	wire_put_text(writer, report->cause.resource, sizeof report->cause.resource);
	wire_put_text(writer, report->cause.detail, sizeof report->cause.detail);
}

size_t wire_activity_bytes(const struct activity_report *report)
{
	struct writer writer = {};

	put_activity(&writer, report);
	return 1 + writer.used;
}

void wire_put_activities(struct writer *writer, const struct heartbeat *page)
{
	assert(page->activity_count <= ACTIVITIES_PER_PAGE);
	for (uint8_t i = 0; i < page->activity_count; i++) {
		const size_t start = writer->used;

		writer_put(writer, 0, 1);
		put_activity(writer, &page->activities[i]);
		writer_patch(writer, start, writer->used - start - 1, 1);
	}
}

/* Returns false for a state that only a later version knows. */
static bool get_activity(struct reader *reader, struct activity_report *report)
{
	report->role = reader_take(reader, 8);
	report->definition = (uint32_t)reader_take(reader, 4);
	const uint64_t state = reader_take(reader, 1);
	const uint64_t bits = reader_take(reader, 1);

	report->is_busy = (bits & BIT_BUSY) != 0;
	report->has_left_down = (bits & BIT_LEFT_DOWN) != 0;
	report->failed_ago_ms = report->broke_ago_ms = UINT32_MAX;
	if ((bits & BIT_FAILURES) != 0) {
		report->failed_ago_ms = (uint32_t)reader_take(reader, 4);
		report->broke_ago_ms = (uint32_t)reader_take(reader, 4);
	}
	wire_get_text(reader, report->cause.resource, sizeof report->cause.resource);
	wire_get_text(reader, report->cause.detail, sizeof report->cause.detail);
	report->state = state < ACTIVITY_STATES ? (enum activity_state)state : ACTIVITY_IDLE;
	return state < ACTIVITY_STATES;
}

enum code wire_get_activities(struct reader *reader, struct heartbeat *page, struct error *error)
{
	while (reader->left > 0 && !reader->truncated) {
		struct reader part = reader_part(reader, (size_t)reader_take(reader, 1));
		struct activity_report report = {};
		const bool is_known = get_activity(&part, &report);

		if (part.truncated)
			return error_set(error, CODE_INVALID,
			                 "activity %u in the received heartbeat is truncated",
			                 page->activity_count);
		if (is_known && page->activity_count < ACTIVITIES_PER_PAGE)
			page->activities[page->activity_count++] = report;
	}
	return CODE_OK;
}
