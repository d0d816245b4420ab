/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The section for roles whose release is longer than the cluster's.
 *
 * The section of the timing has the longest release on the page, and this section shortens it role
 * by role. So a voter that skips this section promises too much, never too little.
 */
#include "proto/wire/sections.h"

enum { MICROSECOND_NS = 1000 };
static const uint64_t BIT_ABSTAINS = UINT64_C(1) << 31;

static bool has_long_release(const struct role_report *report)
{
	return report->release.ns != 0 && !release_is_gated(report->release);
}

size_t wire_release_bytes(const struct role_report *report)
{
	return has_long_release(report) || report->abstains ? WIRE_RELEASE_BYTES : 0;
}

bool wire_has_releases(const struct heartbeat *page)
{
	for (uint8_t i = 0; i < page->role_count; i++)
		if (wire_release_bytes(&page->roles[i]) > 0)
			return true;
	return false;
}

struct span wire_longest_release(const struct heartbeat *page)
{
	struct span longest = page->timing.release;
	for (uint8_t i = 0; i < page->role_count; i++)
		if (has_long_release(&page->roles[i]))
			longest = span_longer(longest, page->roles[i].release);
	return longest;
}

/* Times are rounded up, which can only make a promise longer. */
static uint64_t microseconds(struct span span)
{
	return (uint64_t)(span.ns + MICROSECOND_NS - 1) / MICROSECOND_NS;
}

/* Writes the entries of the full or of the brief reports, and returns the next position. */
static uint8_t put_entries(struct writer *writer, const struct heartbeat *page, bool is_brief,
                           uint8_t position)
{
	for (const struct role_report *report = page->roles;
	     report < page->roles + page->role_count; report++) {
		if (wire_is_brief(page, report) != is_brief)
			continue;
		if (wire_release_bytes(report) > 0) {
			writer_put(writer, position, 1);
			writer_put(writer,
			           (has_long_release(report) ? microseconds(report->release) : 0) |
			               (report->abstains ? BIT_ABSTAINS : 0),
			           4);
		}
		position++;
	}
	return position;
}

/* An entry names its report by the position on the page, where the full reports come first. */
void wire_put_releases(struct writer *writer, const struct heartbeat *page)
{
	writer_put(writer, microseconds(page->timing.release), 4);
	(void)put_entries(writer, page, true, put_entries(writer, page, false, 0));
}

enum code wire_get_releases(struct reader *reader, struct heartbeat *page, struct error *error)
{
	page->timing.release = span_us((int64_t)reader_take(reader, 4));
	while (reader->left >= WIRE_RELEASE_BYTES) {
		const uint64_t position = reader_take(reader, 1), value = reader_take(reader, 4);
		const struct span release = span_us((int64_t)(value & ~BIT_ABSTAINS));
		if (position >= page->role_count || release.ns > span_ms(TIMING_MAX_MS).ns)
			return error_set(error, CODE_INVALID,
			                 "the received heartbeat has a release for a role that it "
			                 "does not report, or one of more than ten minutes");
		page->roles[position].abstains = (value & BIT_ABSTAINS) != 0;
		if (release.ns != 0)
			page->roles[position].release = release;
	}
	return CODE_OK;
}
