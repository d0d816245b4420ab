/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Encodes and validates the report on a copy.
 */
#include "proto/wire/copies.h"

#include <assert.h>

#include "proto/base/bytes.h"

const char *copy_word(enum copy_state state)
{
	static const char *const words[COPY_STATES] = {
	    [COPY_UNKNOWN] = "unknown",           [COPY_EMPTY] = "empty",
	    [COPY_STOPPED] = "stopped",           [COPY_STARTING] = "starting",
	    [COPY_REPLICA] = "replica",           [COPY_DIVERGED] = "diverged",
	    [COPY_PRIMARY] = "primary",           [COPY_BROKEN] = "broken",
	    [COPY_UNRESPONSIVE] = "unresponsive", [COPY_STOPPED_PRIMARY] = "stopped-primary",
	};
	assert((unsigned)state < COPY_STATES);
	return words[state];
}

/* The first byte of a copy report has the state, and `rewindable` in the bits above it. */
enum { STATE_BITS = 4, STATE_MASK = (1 << STATE_BITS) - 1 };
static_assert(COPY_STATES <= 1 << STATE_BITS && STATE_BITS + COPIES_MAX - 1 <= 8, "both fit");

/* The second byte of a copy report: four flags, three bits for the number of replicas, and one more
 * flag. A copy without a data id cannot be rolled back, so that bit has another meaning for it. */
enum {
	BIT_ASYNC = 1 << 0,
	BIT_ROLLED_BACK = 1 << 1,
	BIT_NO_USER_DATA = BIT_ROLLED_BACK,
	BIT_KEPT = 1 << 2,
	BIT_WITHDRAWING = 1 << 3,
	REPLICAS_SHIFT = 4,
	REPLICAS_MASK = 7,
	BIT_TRANSACTIONS = 1 << 7,
};
static_assert(COPIES_MAX - 1 <= REPLICAS_MASK, "the number fits");

void copy_report_put(struct writer *writer, const struct copy_report *report)
{
	unsigned count = 0;

	while (count < COPIES_MAX - 1 && report->replicas[count].member != 0)
		count++;
	writer_put(writer, report->state | (unsigned)report->rewindable << STATE_BITS, 1);
	writer_put(writer,
	           (report->is_async ? BIT_ASYNC : 0u) |
	               (report->is_rolled_back ? BIT_ROLLED_BACK : 0u) |
	               (report->lacks_user_data ? BIT_NO_USER_DATA : 0u) |
	               (report->has_kept ? BIT_KEPT : 0u) |
	               (report->counts_transactions ? BIT_TRANSACTIONS : 0u) |
	               (report->is_withdrawing ? BIT_WITHDRAWING : 0u) | count << REPLICAS_SHIFT,
	           1);
	writer_put(writer, report->data, 4);
	writer_put(writer, report->ticket, 4);
	writer_put(writer, report->position, 8);
	writer_put(writer, report->durable, 8);
	for (unsigned i = 0; i < count; i++) {
		writer_put(writer, report->replicas[i].member, 8);
		writer_put(writer, report->replicas[i].behind, 8);
		writer_put(writer, report->replicas[i].lag_ms, 4);
		writer_put(writer, report->replicas[i].permit, 4);
	}
	if (report->on_probation != 0) {
		writer_put(writer, report->on_probation, 1);
		writer_put(writer, report->probation_s, 2);
	}
}

bool copy_report_get(struct reader *reader, struct copy_report *report)
{
	const uint64_t first = reader_take(reader, 1), bits = reader_take(reader, 1);
	const uint64_t state = first & STATE_MASK, rewindable = first >> STATE_BITS;
	const uint64_t count = bits >> REPLICAS_SHIFT & REPLICAS_MASK;

	if (state == COPY_UNKNOWN || state >= COPY_STATES || count >= COPIES_MAX ||
	    rewindable >> count != 0)
		return false;
	*report = (struct copy_report){.state = (enum copy_state)state,
	                               .is_async = (bits & BIT_ASYNC) != 0,
	                               .has_kept = (bits & BIT_KEPT) != 0,
	                               .counts_transactions = (bits & BIT_TRANSACTIONS) != 0,
	                               .is_withdrawing = (bits & BIT_WITHDRAWING) != 0,
	                               .rewindable = (uint8_t)rewindable};
	report->data = (uint32_t)reader_take(reader, 4);
	report->is_rolled_back = report->data != 0 && (bits & BIT_ROLLED_BACK) != 0;
	report->lacks_user_data = report->data == 0 && (bits & BIT_NO_USER_DATA) != 0;
	report->ticket = (uint32_t)reader_take(reader, 4);
	report->position = reader_take(reader, 8);
	report->durable = reader_take(reader, 8);
	for (unsigned i = 0; i < count; i++) {
		struct replica_report *replica = &report->replicas[i];

		replica->member = reader_take(reader, 8);
		replica->behind = reader_take(reader, 8);
		replica->lag_ms = (uint32_t)reader_take(reader, 4);
		replica->permit = (uint32_t)reader_take(reader, 4);
		if (replica->member == 0)
			return false;
	}
	if (reader->left >= 3) {
		report->on_probation = (uint8_t)(reader_take(reader, 1) & ((1U << count) - 1));
		const uint16_t seconds = (uint16_t)reader_take(reader, 2);

		report->probation_s = report->on_probation != 0 ? seconds : 0;
	}
	return true;
}
