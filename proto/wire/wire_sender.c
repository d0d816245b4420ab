/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sections of a page in which its sender speaks of itself: its timing, and its membership.
 */
#include "proto/base/bytes.h"
#include "proto/wire/wire_sections.h"

enum { MICROSECOND_NS = 1000 };

/* Rounded up: a declared lease may only make a promise longer than it has to be. */
static void put_span(struct writer *writer, struct span span)
{
	assert(span.ns >= 0 && span.ns <= (int64_t)UINT32_MAX * MICROSECOND_NS);
	writer_put(writer, (uint64_t)(span.ns + MICROSECOND_NS - 1) / MICROSECOND_NS, 4);
}

static struct span get_span(struct reader *reader)
{
	return span_us((int64_t)reader_take(reader, 4));
}

void wire_put_timing(struct writer *writer, const struct heartbeat *heartbeat)
{
	put_span(writer, heartbeat->timing.heartbeat);
	put_span(writer, heartbeat->timing.lease);
	put_span(writer, heartbeat->timing.release);
	put_span(writer, heartbeat->longest_promise);
}

enum code wire_get_timing(struct reader *reader, struct heartbeat *heartbeat, struct error *error)
{
	(void)error;
	heartbeat->timing.heartbeat = get_span(reader);
	heartbeat->timing.lease = get_span(reader);
	heartbeat->timing.release = get_span(reader);
	heartbeat->longest_promise = get_span(reader);
	return CODE_OK;
}

enum {
	BIT_PAUSED = 1 << 0,
	BIT_RELEARNING = 1 << 1,
	BIT_ABSTAINING = 1 << 2,
	BIT_LEAVING = 1 << 3,
	BIT_STRAY = 1 << 4,
	BIT_UNSURE = 1 << 5,
	BIT_FOLLOWS = 1 << 6,
	BIT_SPEAKS = 1 << 7,
};

enum {
	BIT_DISK_FAILS = 1 << 0,
	BIT_CANNOT_VOTE = 1 << 1,
	BIT_WITNESS_REFUSES = 1 << 2,
	BIT_MAY_GO_ALONE = 1 << 3,
	BIT_LACKS_GUARD = 1 << 4,
};

/* Left out where it is all zero. */
static void put_readiness(struct writer *writer, const struct readiness_report *report)
{
	const unsigned bits = (report->disk_fails ? BIT_DISK_FAILS : 0u) |
	                      (report->cannot_vote ? BIT_CANNOT_VOTE : 0u) |
	                      (report->witness_refuses ? BIT_WITNESS_REFUSES : 0u) |
	                      (report->may_go_alone ? BIT_MAY_GO_ALONE : 0u) |
	                      (report->lacks_guard ? BIT_LACKS_GUARD : 0u);

	if (bits == 0 && report->lacks == 0)
		return;
	writer_put(writer, report->lacks, 2);
	writer_put(writer, bits, 1);
}

static void get_readiness(struct reader *reader, struct readiness_report *report)
{
	if (reader->left == 0)
		return;
	report->lacks = (uint16_t)reader_take(reader, 2);
	const uint64_t bits = reader_take(reader, 1);
	report->disk_fails = (bits & BIT_DISK_FAILS) != 0;
	report->cannot_vote = (bits & BIT_CANNOT_VOTE) != 0;
	report->witness_refuses = (bits & BIT_WITNESS_REFUSES) != 0;
	report->may_go_alone = (bits & BIT_MAY_GO_ALONE) != 0;
	report->lacks_guard = (bits & BIT_LACKS_GUARD) != 0;
}

void wire_put_membership(struct writer *writer, const struct heartbeat *heartbeat)
{
	unsigned bits =
	    (heartbeat->paused ? BIT_PAUSED : 0u) | (heartbeat->relearning ? BIT_RELEARNING : 0u) |
	    (heartbeat->abstaining ? BIT_ABSTAINING : 0u) | (heartbeat->leaving ? BIT_LEAVING : 0u);

	bits |= heartbeat->stray ? BIT_STRAY : 0u;
	bits |= heartbeat->unsure_epoch != 0 ? BIT_UNSURE : 0u;
	bits |= heartbeat->chain != CHAIN_UNKNOWN ? BIT_FOLLOWS : 0u;
	bits |= heartbeat->chain == CHAIN_SAID ? BIT_SPEAKS : 0u;
	writer_put(writer, heartbeat->voters, 8);
	writer_put(writer, heartbeat->config, 8);
	writer_put(writer, bits, 1);
	writer_put(writer, heartbeat->relearned_ms, 4);
	writer_put(writer, heartbeat->pause_counter, 4);
	if (heartbeat->unsure_epoch != 0)
		writer_put(writer, heartbeat->unsure_epoch, 8);
	put_readiness(writer, &heartbeat->readiness);
}

enum code wire_get_membership(struct reader *reader, struct heartbeat *heartbeat,
                              struct error *error)
{
	(void)error;
	heartbeat->voters = reader_take(reader, 8);
	heartbeat->config = reader_take(reader, 8);
	uint64_t bits = reader_take(reader, 1);
	heartbeat->paused = (bits & BIT_PAUSED) != 0;
	heartbeat->relearning = (bits & BIT_RELEARNING) != 0;
	heartbeat->abstaining = (bits & BIT_ABSTAINING) != 0;
	heartbeat->leaving = (bits & BIT_LEAVING) != 0;
	heartbeat->stray = (bits & BIT_STRAY) != 0;
	if ((bits & BIT_FOLLOWS) != 0)
		heartbeat->chain = (bits & BIT_SPEAKS) != 0 ? CHAIN_SAID : CHAIN_QUIET;
	heartbeat->relearned_ms = (uint32_t)reader_take(reader, 4);
	heartbeat->pause_counter = (uint32_t)reader_take(reader, 4);
	heartbeat->unsure_epoch = (bits & BIT_UNSURE) != 0 ? reader_take(reader, 8) : 0;
	get_readiness(reader, &heartbeat->readiness);
	return CODE_OK;
}
