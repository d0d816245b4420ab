/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sections with text for people: resources, disarm, host, conditions and matches. Only an
 * entry that overruns its section makes a page with such reports invalid.
 */
#include <assert.h>
#include <string.h>

#include "proto/wire/sections.h"

enum {
	FIXED_BYTES = 6,       /* a resource report's state, seconds and text length */
	MAINTENANCE_BYTES = 5, /* a maintenance's seconds and reason length */
};

void wire_put_text(struct writer *writer, const char *text, size_t size)
{
	size_t length = strnlen(text, size - 1);
	writer_put(writer, length, 1);
	for (size_t i = 0; i < length; i++)
		writer_put(writer, (uint8_t)text[i], 1);
}

void wire_get_text(struct reader *reader, char *text, size_t size)
{
	size_t length = (size_t)reader_take(reader, 1);
	struct reader part = reader_part(reader, length);
	size_t used = 0;
	while (part.left > 0 && used < size - 1)
		text[used++] = byte_of_text(reader_take(&part, 1));
	text[used] = '\0';
}

static void put_resource(struct writer *writer, const struct resource_report *report)
{
	size_t length = strnlen(report->detail, sizeof report->detail - 1);
	const bool has_maintenance = report->maintenance_s != 0 || report->reason[0] != '\0';
	if (has_maintenance)
		length += MAINTENANCE_BYTES + strnlen(report->reason, sizeof report->reason - 1);
	writer_put(writer, report->role, 8);
	writer_put(writer, report->resource, 8);
	writer_put(writer, FIXED_BYTES + length, 1);
	writer_put(writer, report->state, 1);
	writer_put(writer, report->seconds, 4);
	wire_put_text(writer, report->detail, sizeof report->detail);
	if (!has_maintenance)
		return;
	writer_put(writer, report->maintenance_s, 4);
	wire_put_text(writer, report->reason, sizeof report->reason);
}

size_t wire_resource_bytes(const struct resource_report *report)
{
	struct writer writer = {};
	put_resource(&writer, report);
	return writer.used;
}

void wire_put_resources(struct writer *writer, const struct heartbeat *heartbeat)
{
	assert(heartbeat->resource_count <= RESOURCES_PER_PAGE);
	for (uint8_t i = 0; i < heartbeat->resource_count; i++)
		put_resource(writer, &heartbeat->resources[i]);
}

bool wire_has_reminder(const struct heartbeat *heartbeat)
{
	return heartbeat->reminder.member != 0;
}

void wire_put_reminder(struct writer *writer, const struct heartbeat *heartbeat)
{
	writer_put(writer, heartbeat->reminder.member, 8);
	writer_put(writer, heartbeat->reminder.counter, 4);
	writer_put(writer, heartbeat->reminder.paused, 1);
}

enum code wire_get_reminder(struct reader *reader, struct heartbeat *heartbeat, struct error *error)
{
	heartbeat->reminder.member = reader_take(reader, 8);
	heartbeat->reminder.counter = (uint32_t)reader_take(reader, 4);
	heartbeat->reminder.paused = (reader_take(reader, 1) & 1) != 0;
	if (heartbeat->reminder.member == 0)
		return error_set(error, CODE_INVALID, "the received heartbeat reminds no member");
	return CODE_OK;
}

void wire_put_disarm(struct writer *writer, const struct heartbeat *heartbeat)
{
	const struct disarm_report *disarm = &heartbeat->disarm;
	writer_put(writer, disarm->counter, 8);
	writer_put(writer, disarm->by, 8);
	wire_put_text(writer, disarm->reason, sizeof disarm->reason);
}

enum code wire_get_disarm(struct reader *reader, struct heartbeat *heartbeat, struct error *error)
{
	struct disarm_report *disarm = &heartbeat->disarm;
	(void)error;
	disarm->counter = reader_take(reader, 8);
	disarm->by = reader_take(reader, 8);
	wire_get_text(reader, disarm->reason, sizeof disarm->reason);
	return CODE_OK;
}

static void put_host(struct writer *writer, const struct host_report *report)
{
	writer_put(writer, report->wall_ms, 8);
	wire_put_text(writer, report->version, sizeof report->version);
}

size_t wire_host_bytes(const struct host_report *report)
{
	struct writer writer = {};
	put_host(&writer, report);
	return writer.used;
}

void wire_put_host(struct writer *writer, const struct heartbeat *heartbeat)
{
	put_host(writer, &heartbeat->host);
}

enum code wire_get_host(struct reader *reader, struct heartbeat *heartbeat, struct error *error)
{
	struct host_report host = {.wall_ms = reader_take(reader, 8)};
	(void)error;
	wire_get_text(reader, host.version, sizeof host.version);
	/* The limit keeps the difference of two wall clocks within a signed number. */
	if (host.wall_ms > 0 && host.wall_ms <= WALL_MAX_MS)
		heartbeat->host = host;
	return CODE_OK;
}

enum { CONDITION_FIXED_BYTES = 3 }; /* a condition's code, effect and text length */
static_assert(CONDITION_CODES <= UINT8_MAX && CONDITION_TEXT_BYTES - 1 <= UINT8_MAX,
              "the code of a condition and the length of its text must each fit into one byte");

static void put_condition(struct writer *writer, const struct condition_report *report)
{
	const struct condition *condition = &report->condition;
	const size_t length = strnlen(condition->text, sizeof condition->text - 1);
	writer_put(writer, report->role, 8);
	writer_put(writer, CONDITION_FIXED_BYTES + length, 2);
	writer_put(writer, condition->code, 1);
	writer_put(writer, condition->effect, 1);
	wire_put_text(writer, condition->text, sizeof condition->text);
}

size_t wire_condition_bytes(const struct condition_report *report)
{
	struct writer writer = {};
	put_condition(&writer, report);
	return writer.used;
}

void wire_put_conditions(struct writer *writer, const struct heartbeat *heartbeat)
{
	assert(heartbeat->condition_count <= CONDITIONS_PER_PAGE);
	for (uint8_t i = 0; i < heartbeat->condition_count; i++)
		put_condition(writer, &heartbeat->conditions[i]);
}

enum code wire_get_conditions(struct reader *reader, struct heartbeat *heartbeat,
                              struct error *error)
{
	while (reader->left > 0 && !reader->truncated) {
		struct condition_report report = {.role = reader_take(reader, 8)};
		struct reader part = reader_part(reader, (size_t)reader_take(reader, 2));
		/* An unknown code is kept, because its effect and its text can still be shown. */
		report.condition.code = (enum condition_code)reader_take(&part, 1);
		report.condition.effect = (enum condition_effect)reader_take(&part, 1);
		wire_get_text(&part, report.condition.text, sizeof report.condition.text);
		if (part.truncated)
			return error_set(error, CODE_INVALID,
			                 "condition %u in the received heartbeat is truncated",
			                 heartbeat->condition_count);
		if (heartbeat->condition_count < CONDITIONS_PER_PAGE)
			heartbeat->conditions[heartbeat->condition_count++] = report;
	}
	return CODE_OK;
}

enum code wire_get_resources(struct reader *reader, struct heartbeat *heartbeat,
                             struct error *error)
{
	while (reader->left > 0 && !reader->truncated) {
		struct resource_report report = {.role = reader_take(reader, 8)};
		report.resource = reader_take(reader, 8);
		size_t length = (size_t)reader_take(reader, 1);
		struct reader part = reader_part(reader, length);
		uint8_t state = (uint8_t)reader_take(&part, 1);
		report.seconds = (uint32_t)reader_take(&part, 4);
		wire_get_text(&part, report.detail, sizeof report.detail);
		if (part.left >= MAINTENANCE_BYTES) {
			report.maintenance_s = (uint32_t)reader_take(&part, 4);
			wire_get_text(&part, report.reason, sizeof report.reason);
		}
		if (part.truncated)
			return error_set(
			    error, CODE_INVALID,
			    "resource report %u in the received heartbeat is truncated",
			    heartbeat->resource_count);
		/* A later version may add states and fields. */
		if (state >= RESOURCE_STATES || heartbeat->resource_count == RESOURCES_PER_PAGE)
			continue;
		report.state = (enum resource_state)state;
		heartbeat->resources[heartbeat->resource_count++] = report;
	}
	return CODE_OK;
}

/* --- the section of matches */

enum {
	MATCH_FIXED_BYTES = 4, /* a match report's state, days and digest count */
	DIGEST_BYTES = 16,
};
static_assert(MATCH_FIXED_BYTES + MATCH_DIGESTS_MAX * DIGEST_BYTES <= UINT8_MAX,
              "the length of a [match] report must fit into one byte");

static void put_match(struct writer *writer, const struct match_report *report)
{
	assert(report->digest_count <= MATCH_DIGESTS_MAX);
	writer_put(writer, report->match, 8);
	writer_put(writer, MATCH_FIXED_BYTES + (uint64_t)report->digest_count * DIGEST_BYTES, 1);
	writer_put(writer, report->state, 1);
	writer_put(writer, report->days, 2);
	writer_put(writer, report->digest_count, 1);
	for (uint8_t d = 0; d < report->digest_count; d++) {
		writer_put(writer, report->digests[d].member, 8);
		writer_put(writer, report->digests[d].digest, 8);
	}
}

size_t wire_match_bytes(const struct match_report *report)
{
	struct writer writer = {};
	put_match(&writer, report);
	return writer.used;
}

void wire_put_matches(struct writer *writer, const struct heartbeat *heartbeat)
{
	assert(heartbeat->match_count <= MATCHES_PER_PAGE);
	for (uint8_t i = 0; i < heartbeat->match_count; i++)
		put_match(writer, &heartbeat->matches[i]);
}

static void get_digests(struct reader *reader, struct match_report *report)
{
	const uint8_t count = (uint8_t)reader_take(reader, 1);
	for (uint8_t i = 0; i < count && !reader->truncated; i++) {
		struct match_digest digest = {.member = reader_take(reader, 8)};
		digest.digest = reader_take(reader, 8);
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
			return error_set(error, CODE_INVALID,
			                 "[match] report %u in the received heartbeat is truncated",
			                 heartbeat->match_count);
		/* A later version may add states and fields. */
		if (state >= MATCH_STATES || heartbeat->match_count == MATCHES_PER_PAGE)
			continue;
		report.state = (enum match_state)state;
		heartbeat->matches[heartbeat->match_count++] = report;
	}
	return CODE_OK;
}

/* --- the section of causes */

void wire_put_causes(struct writer *writer, const struct heartbeat *heartbeat)
{
	assert(heartbeat->causes_length <= sizeof heartbeat->causes);
	writer_append(writer, heartbeat->causes, heartbeat->causes_length);
}

enum code wire_get_causes(struct reader *reader, struct heartbeat *heartbeat, struct error *)
{
	const size_t length =
	    reader->left < sizeof heartbeat->causes ? reader->left : sizeof heartbeat->causes;

	memcpy(heartbeat->causes, reader_part(reader, length).bytes, length);
	heartbeat->causes_length = (uint16_t)length;
	return CODE_OK;
}
