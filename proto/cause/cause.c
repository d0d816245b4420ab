/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The table of causes, and the encoding of a record.
 */
#include "proto/cause/cause.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

static const struct cause_row rows[CAUSE_CODES] = {
    [CAUSE_UNKNOWN] = {"unknown", ORIGIN_UNKNOWN, false, nullptr},
    [CAUSE_SILENT] = {"silent", ORIGIN_OBSERVED, false, nullptr},
    [CAUSE_KILLED] = {"killed", ORIGIN_RECALLED, false, nullptr},
    [CAUSE_POWER_LOST] = {"power-lost", ORIGIN_RECALLED, false, nullptr},
    [CAUSE_WATCHDOG] = {"watchdog", ORIGIN_RECALLED, false, nullptr},
    [CAUSE_REBOOTED] = {"rebooted", ORIGIN_RECALLED, false, nullptr},
    [CAUSE_NOT_RUNNING] = {"not-running", ORIGIN_RECALLED, false, nullptr},
    [CAUSE_FROZEN] = {"frozen", ORIGIN_EXPIRY, false, nullptr},
    [CAUSE_STALLED] = {"stalled", ORIGIN_EXPIRY, false, nullptr},
    [CAUSE_TOO_LATE] = {"too-late", ORIGIN_EXPIRY, false, nullptr},
    [CAUSE_SUPERSEDED] = {"superseded", ORIGIN_EXPIRY, false, nullptr},
    [CAUSE_NO_QUORUM] = {"no-quorum", ORIGIN_EXPIRY, false, nullptr},
    [CAUSE_CUT_OFF] = {"cut-off", ORIGIN_EXPIRY, false, nullptr},
    [CAUSE_NO_VOTES] = {"no-votes", ORIGIN_EXPIRY, false, nullptr},
    [CAUSE_ONE_WAY] = {"one-way", ORIGIN_EXPIRY, false, nullptr},
    [CAUSE_MOVED] = {"moved", ORIGIN_RELEASE, true, "move"},
    [CAUSE_DRAINED] = {"drained", ORIGIN_RELEASE, true, "pause"},
    [CAUSE_STOPPED] = {"stopped", ORIGIN_RELEASE, true, "stop"},
    [CAUSE_FAILBACK] = {"failback", ORIGIN_RELEASE, true, nullptr},
    [CAUSE_RETIRED] = {"retired", ORIGIN_RELEASE, true, nullptr},
    [CAUSE_SHUTDOWN] = {"shutdown", ORIGIN_RELEASE, false, nullptr},
    [CAUSE_CRASH_LOOP] = {"crash-loop", ORIGIN_RELEASE, false, nullptr},
    [CAUSE_FAILED] = {"failed", ORIGIN_RELEASE, false, nullptr},
    [CAUSE_UNFIT] = {"unfit", ORIGIN_RELEASE, false, nullptr},
    [CAUSE_NETWORK_LOST] = {"network-lost", ORIGIN_RELEASE, false, nullptr},
    [CAUSE_CONSTRAINT] = {"constraint", ORIGIN_RELEASE, false, nullptr},
    [CAUSE_PENALTY] = {"penalty", ORIGIN_RELEASE, false, nullptr},
    [CAUSE_NOT_STARTED] = {"not-started", ORIGIN_RELEASE, false, nullptr},
    [CAUSE_RESTARTED] = {"restarted", ORIGIN_INTERRUPTION, true, "restart"},
    [CAUSE_EDITED] = {"edited", ORIGIN_INTERRUPTION, true, nullptr},
    [CAUSE_RESOURCE_FAILED] = {"interrupted", ORIGIN_INTERRUPTION, false, nullptr},
    [CAUSE_STOPPED_BY_HAND] = {"stopped-by-hand", ORIGIN_INTERRUPTION, false, nullptr},
    [CAUSE_RELOADED] = {"reloaded", ORIGIN_INTERRUPTION, false, nullptr},
    [CAUSE_DISK] = {"disk", ORIGIN_RELEASE, false, nullptr},
};

const struct cause_row *cause_row(enum cause_code code)
{
	assert((unsigned)code < CAUSE_CODES);
	return &rows[code];
}

bool cause_code_of(const char *word, enum cause_code *code)
{
	for (unsigned i = 0; i < CAUSE_CODES; i++) {
		if (strcmp(rows[i].word, word) == 0) {
			*code = (enum cause_code)i;
			return true;
		}
	}
	return false;
}

bool cause_is_ending(enum cause_code code)
{
	return cause_row(code)->origin != ORIGIN_INTERRUPTION;
}

/* Of two records that are otherwise equal, the one whose text was not cut to fit is better. */
uint32_t cause_rank(enum cause_code code, uint8_t revision, const char *text)
{
	return (uint32_t)cause_row(code)->origin << 24U | (uint32_t)revision << 16U |
	       (uint32_t)strlen(text);
}

static uint64_t place_of(const struct cause *cause)
{
	return cause_is_ending(cause->code) ? UINT64_MAX : cause->interruption;
}

int cause_compare(const struct cause *a, const struct cause *b)
{
	if (a->epoch != b->epoch)
		return a->epoch < b->epoch ? -1 : 1;
	if (place_of(a) != place_of(b))
		return place_of(a) < place_of(b) ? -1 : 1;
	return 0;
}

void cause_append(struct cause *cause, const char *format, ...)
{
	const size_t used = strlen(cause->text);
	va_list arguments;

	va_start(arguments, format);
	(void)vsnprintf(cause->text + used, sizeof cause->text - used, format, arguments);
	va_end(arguments);
}

/* --- the encoding */

enum {
	LENGTH_BYTES = 2,
	COUNT_BYTES = 6, /* for an interruption and an age */
	FIXED_BYTES = CAUSE_HEAD_BYTES - LENGTH_BYTES,
	BIT_PLANNED = 1 << 0,
	NS_PER_MS = 1000000,
};

bool cause_put(struct writer *writer, const struct setup *setup, const struct cause *cause,
               struct instant now)
{
	const size_t before_text = writer->used + CAUSE_HEAD_BYTES;
	const int64_t age_ms = instant_since(now, cause->at).ns / NS_PER_MS;
	size_t length = strlen(cause->text);

	if (before_text + (length < CAUSE_TEXT_LEAST ? length : CAUSE_TEXT_LEAST) >
	    writer->capacity)
		return false;
	if (before_text + length > writer->capacity)
		length = writer->capacity - before_text;
	writer_put(writer, FIXED_BYTES + length, LENGTH_BYTES);
	writer_put(writer, setup->roles[cause->role].id, 8);
	writer_put(writer, cause->epoch, 8);
	writer_put(writer, setup->members[cause->owner].id, 8);
	writer_put(writer, cause->asked_on == NO_MEMBER ? 0 : setup->members[cause->asked_on].id,
	           8);
	writer_put(writer, cause->interruption, COUNT_BYTES);
	writer_put(writer, age_ms > 0 ? (uint64_t)age_ms : 0, COUNT_BYTES);
	writer_put(writer, cause->code, 1);
	writer_put(writer, cause->revision, 1);
	writer_put(writer, cause->is_planned ? BIT_PLANNED : 0, 1);
	writer_put(writer, length, 1);
	writer_append(writer, (const uint8_t *)cause->text, length);
	return true;
}

bool cause_get(struct reader *reader, const struct setup *setup, struct instant now,
               struct cause *cause)
{
	struct reader part = reader_part(reader, (size_t)reader_take(reader, LENGTH_BYTES));

	cause->role = setup_role_of(setup, reader_take(&part, 8));
	cause->epoch = reader_take(&part, 8);
	cause->owner = setup_member_of(setup, reader_take(&part, 8));
	cause->asked_on = setup_member_of(setup, reader_take(&part, 8));
	cause->interruption = reader_take(&part, COUNT_BYTES);
	const uint64_t age_ms = reader_take(&part, COUNT_BYTES);
	const uint64_t code = reader_take(&part, 1);

	cause->revision = (uint8_t)reader_take(&part, 1);
	cause->is_planned = (reader_take(&part, 1) & BIT_PLANNED) != 0;
	struct reader text = reader_part(&part, (size_t)reader_take(&part, 1));
	size_t used = 0;

	static_assert(UINT8_MAX < CAUSE_TEXT_BYTES, "any text fits");
	while (text.left > 0)
		cause->text[used++] = byte_of_text(reader_take(&text, 1));
	cause->text[used] = '\0';
	if (part.truncated || code >= CAUSE_CODES || cause->role >= setup->role_count ||
	    cause->owner == NO_MEMBER || cause->epoch == 0 || cause->epoch > EPOCH_MAX ||
	    age_ms > (uint64_t)CLOCK_MAX_NS / NS_PER_MS)
		return false;
	cause->code = (enum cause_code)code;
	cause->at = instant_minus(now, span_ms((int64_t)age_ms));
	return true;
}
