/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The section of reach reports. Each report has its length, so a later version may add fields.
 */
#include <assert.h>

#include "proto/wire/sections.h"

enum { BIT_TROUBLED = 1 << 0, BIT_IPV6 = 1 << 1 };

static size_t width_of(const struct address *address)
{
	return address->family == ADDRESS_IPV6 ? ADDRESS_BYTES : ADDRESS_BYTES_V4;
}

static void put_address(struct writer *writer, const struct address *address)
{
	for (size_t i = 0; i < width_of(address); i++)
		writer_put(writer, address->bytes[i], 1);
}

static struct address get_address(struct reader *reader, uint8_t family)
{
	struct address address = {.family = family};

	for (size_t i = 0; i < width_of(&address); i++)
		address.bytes[i] = (uint8_t)reader_take(reader, 1);
	return address;
}

static void put_report(struct writer *writer, const struct reach_report *report)
{
	assert(report->count <= REACH_ENTRIES_MAX);
	writer_put(writer,
	           (report->is_troubled ? BIT_TROUBLED : 0U) |
	               (report->network.family == ADDRESS_IPV6 ? BIT_IPV6 : 0U),
	           1);
	put_address(writer, &report->network);
	writer_put(writer, report->count, 1);
	for (uint8_t i = 0; i < report->count; i++) {
		assert(report->entries[i].address.family == report->network.family);
		writer_put(writer, report->entries[i].state, 1);
		put_address(writer, &report->entries[i].address);
	}
}

size_t wire_reach_bytes(const struct reach_report *report)
{
	struct writer writer = {};

	put_report(&writer, report);
	return 1 + writer.used;
}

void wire_put_reach(struct writer *writer, const struct heartbeat *page)
{
	assert(page->reach_count <= REACH_REPORTS_PER_PAGE);
	for (uint8_t i = 0; i < page->reach_count; i++) {
		writer_put(writer, wire_reach_bytes(&page->reach[i]) - 1, 1);
		put_report(writer, &page->reach[i]);
	}
}

static void get_report(struct reader *reader, struct reach_report *report)
{
	const uint64_t bits = reader_take(reader, 1);
	const uint8_t family = (bits & BIT_IPV6) != 0 ? ADDRESS_IPV6 : ADDRESS_IPV4;

	report->is_troubled = (bits & BIT_TROUBLED) != 0;
	report->network = get_address(reader, family);
	for (uint64_t left = reader_take(reader, 1); left > 0 && !reader->truncated; left--) {
		const uint64_t state = reader_take(reader, 1);
		const struct reach_entry entry = {get_address(reader, family),
		                                  state < REACH_STATES ? (enum reach_state)state
		                                                       : REACH_UNSURE};

		if (report->count < REACH_ENTRIES_MAX)
			report->entries[report->count++] = entry;
	}
}

enum code wire_get_reach(struct reader *reader, struct heartbeat *page, struct error *error)
{
	while (reader->left > 0 && !reader->truncated) {
		struct reader part = reader_part(reader, (size_t)reader_take(reader, 1));
		struct reach_report report = {};

		get_report(&part, &report);
		if (part.truncated)
			return error_set(error, CODE_INVALID,
			                 "reach report %u in the received heartbeat is truncated",
			                 page->reach_count);
		if (page->reach_count < REACH_REPORTS_PER_PAGE)
			page->reach[page->reach_count++] = report;
	}
	return CODE_OK;
}
