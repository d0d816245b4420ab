/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The counters of a page: what changes from one heartbeat to the next although nothing happens.
 * Each function writes the value that it is given, or reads one, and returns it.
 */
#include "proto/wire/sections.h"

enum { PATH_FAR_BEHIND = 0xff, PATH_LONG_AGO = 0xffffff, CLOCK_BYTES = 7 };

static const uint64_t NO_CLOCK = (UINT64_C(1) << 8 * CLOCK_BYTES) - 1;

static uint64_t pack_fixed(struct codec *codec, uint64_t value, size_t width)
{
	uint8_t bytes[sizeof value];
	writer_put(&(struct writer){bytes, width, 0}, value, width);
	varint_bytes(codec, bytes, width);
	return reader_take(&(struct reader){bytes, width, false}, width);
}

static uint64_t pack_number(struct codec *codec, uint64_t value, unsigned bits)
{
	varint_u64(codec, &value);
	codec->has_failed |= value >> bits != 0;
	return value;
}

/* Packs the low bits of a sequence number; the page's statement has the upper bits. */
static uint64_t pack_seq(struct codec *codec, uint64_t seq)
{
	return seq | pack_fixed(codec, seq, WIRE_SEQ_LOW_BITS / 8);
}

/* Packs a value that is clamped to `most`. A clamped value is read as UINT32_MAX, which means
 * unknown. */
static uint32_t pack_clamped(struct codec *codec, uint32_t value, uint32_t most, size_t width)
{
	value = (uint32_t)pack_fixed(codec, value < most ? value : most, width);
	return value == most ? UINT32_MAX : value;
}

/* A path that lost nothing and brought the echoed page needs no bytes. */
static bool needs_paths(const struct echo *echo)
{
	for (uint8_t i = 0; i < echo->path_count; i++)
		if (echo->paths[i].seq_behind != 0 || echo->paths[i].loss_percent != 0 ||
		    echo->paths[i].age_us != echo->age_us)
			return true;
	return false;
}

static struct echo pack_echo(struct codec *codec, struct echo echo)
{
	echo.stamp.seq = pack_seq(codec, echo.stamp.seq);
	const uint64_t age =
	    pack_number(codec, (uint64_t)echo.age_us << 1 | needs_paths(&echo), 33);
	echo.age_us = (uint32_t)(age >> 1);
	for (struct path_echo *path = echo.paths; path < echo.paths + echo.path_count; path++) {
		if ((age & 1) == 0) {
			path->age_us = echo.age_us < PATH_LONG_AGO ? echo.age_us : UINT32_MAX;
			continue;
		}
		path->seq_behind = pack_clamped(codec, path->seq_behind, PATH_FAR_BEHIND, 1);
		path->age_us = pack_clamped(codec, path->age_us, PATH_LONG_AGO, 3);
		path->loss_percent = (uint8_t)pack_fixed(codec, path->loss_percent, 1);
	}
	return echo;
}

/* A writer that only counts bytes is charged the counters' largest size. Otherwise the roles would
 * shift between the pages, and change the pages' statements. */
void wire_put_counters(struct writer *writer, const struct heartbeat *page)
{
	uint8_t bytes[WIRE_COUNTERS_BYTES + MEMBERS_MAX * WIRE_ECHO_BYTES];
	struct codec codec = varint_writer(bytes, sizeof bytes);

	if (writer->bytes == NULL) {
		writer->used += WIRE_COUNTERS_BYTES;
		if (page->disarm.counter == 0 && page->disarm.left_ms == 0)
			writer->used -= WIRE_DISARM_COUNTER_BYTES;
		for (uint8_t i = 0; i < page->echo_count; i++)
			writer->used += WIRE_ECHO_COUNTERS_BYTES +
			                (size_t)page->echoes[i].path_count * WIRE_PATH_BYTES;
		return;
	}
	pack_seq(&codec, page->stamp.seq);
	pack_fixed(&codec, page->has_clock ? (uint64_t)page->clock.ns / 1000 : NO_CLOCK,
	           CLOCK_BYTES);
	pack_number(&codec, page->disarm.left_ms, 32);
	for (uint8_t i = 0; i < page->echo_count; i++)
		pack_echo(&codec, page->echoes[i]);
	writer_append(writer, bytes, codec.at);
}

enum code wire_get_counters(struct reader *reader, struct heartbeat *page, struct error *error)
{
	struct codec codec = varint_reader(reader->bytes, reader->left);

	page->stamp.seq = pack_seq(&codec, page->stamp.seq);
	const uint64_t us = pack_fixed(&codec, 0, CLOCK_BYTES);
	page->has_clock = us != NO_CLOCK;
	if (page->has_clock && us > (uint64_t)CLOCK_MAX_NS / 1000)
		return error_set(
		    error, CODE_INVALID,
		    "invalid heartbeat: the clock value in its counters is out of range");
	page->clock.ns = page->has_clock ? (int64_t)us * 1000 : 0;
	page->disarm.left_ms = (uint32_t)pack_number(&codec, 0, 32);
	for (uint8_t i = 0; i < page->echo_count; i++)
		page->echoes[i] = pack_echo(&codec, page->echoes[i]);
	reader_part(reader, codec.at);
	if (codec.has_failed)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: its counters are truncated or too large");
	return CODE_OK;
}
