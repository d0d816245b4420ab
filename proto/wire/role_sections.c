/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sections that report on roles: in full, their identities, and in brief.
 */
#include <assert.h>

#include "proto/base/count.h"
#include "proto/record/varint.h"
#include "proto/wire/sections.h"

enum {
	BIT_CANDIDATE = 1 << 0,
	BIT_SUCCESSOR = 1 << 1,
	BIT_GRANT = 1 << 2,
	BIT_TOP = 1 << 3,
	BIT_RECORD = 1 << 4,
	BIT_FENCES = 1 << 5,
	BIT_ENDLESS = 1 << 6,
	BIT_MAY_RUN = 1 << 7,
};
/* The flags in the optional last byte of a role report. */
enum {
	MORE_PLACED = 1 << 0,
	MORE_EXPIRED = 1 << 1,
	MORE_GATED = 1 << 2,
	MORE_MAINTENANCE = 1 << 3,
	MORE_NO_TAKEOVER = 1 << 4, /* the reason takes two bits, starting with this one */
	MORE_PENALTY = 1 << 6,
	MORE_COPIES = 1 << 7, /* the in-sync set follows, and then the copy if it is known */
};

/* Returns the flags that say which parts a report has. Thanks to them, an idle role on a witness
 * takes ten bytes. */
static unsigned role_bits(const struct role_report *report)
{
	const struct record *record = &report->record;
	bool has_record =
	    record->epoch != 0 || record->counter != 0 || record->wanted != WANTED_STARTED;

	return (report->is_candidate ? BIT_CANDIDATE : 0u) |
	       (report->is_candidate && report->successor != 0 ? BIT_SUCCESSOR : 0u) |
	       (report->holder != 0 ? BIT_GRANT : 0u) | (report->top != 0 ? BIT_TOP : 0u) |
	       (has_record ? BIT_RECORD : 0u) |
	       (report->is_candidate && report->fences ? BIT_FENCES : 0u) |
	       (report->holder != 0 && report->endless ? BIT_ENDLESS : 0u) |
	       (report->is_candidate && report->may_run ? BIT_MAY_RUN : 0u);
}

static void put_candidate(struct writer *writer, const struct role_report *report)
{
	writer_put(writer, report->claim, 1);
	writer_put(writer, report->phase, 1);
	writer_put(writer, report->effect, 1);
	writer_put(writer, report->failures, 1);
	writer_put(writer, report->definition, 4);
	writer_put(writer, report->claim_epoch, 8);
}

static void get_candidate(struct reader *reader, struct role_report *report)
{
	report->is_candidate = true;
	report->claim = (enum claim_state)reader_take(reader, 1);
	report->phase = (enum role_phase)reader_take(reader, 1);
	report->effect = (enum condition_effect)reader_take(reader, 1);
	report->failures = (uint8_t)reader_take(reader, 1);
	report->definition = (uint32_t)reader_take(reader, 4);
	report->claim_epoch = reader_take(reader, 8);
}

static void put_successor(struct writer *writer, const struct role_report *report)
{
	writer_put(writer, report->successor, 8);
}

static void get_successor(struct reader *reader, struct role_report *report)
{
	report->successor = reader_take(reader, 8);
}

static void put_grant(struct writer *writer, const struct role_report *report)
{
	writer_put(writer, report->holder, 8);
	writer_put(writer, report->granted, 8);
	writer_put(writer, report->by.incarnation, 4);
	writer_put(writer, report->by.seq, 8);
}

static void get_grant(struct reader *reader, struct role_report *report)
{
	report->holder = reader_take(reader, 8);
	report->granted = reader_take(reader, 8);
	report->by.incarnation = (uint32_t)reader_take(reader, 4);
	report->by.seq = reader_take(reader, 8);
}

static void put_top(struct writer *writer, const struct role_report *report)
{
	writer_put(writer, report->top, 8);
}

static void get_top(struct reader *reader, struct role_report *report)
{
	report->top = reader_take(reader, 8);
}

static void put_record(struct writer *writer, const struct role_report *report)
{
	writer_put(writer, report->record.epoch, 8);
	writer_put(writer, report->record.counter, 4);
	writer_put(writer, report->record.wanted, 1);
}

static void get_record(struct reader *reader, struct role_report *report)
{
	report->record.epoch = reader_take(reader, 8);
	report->record.counter = (uint32_t)reader_take(reader, 4);
	report->record.wanted = (enum wanted)reader_take(reader, 1);
}

static const struct group {
	unsigned bit;
	void (*put)(struct writer *writer, const struct role_report *report);
	void (*get)(struct reader *reader, struct role_report *report);
} groups[] = {
    {BIT_CANDIDATE, put_candidate, get_candidate},
    {BIT_SUCCESSOR, put_successor, get_successor},
    {BIT_GRANT, put_grant, get_grant},
    {BIT_TOP, put_top, get_top},
    {BIT_RECORD, put_record, get_record},
};
enum { GROUPS = sizeof groups / sizeof groups[0] };

static bool has_copies(const struct role_report *report)
{
	return report->record.in_sync.version != 0 || report->copy.state != COPY_UNKNOWN;
}

static unsigned number_of(enum condition_code no_takeover)
{
	unsigned number = COUNT_OF(REPORTED_NO_TAKEOVER) - 1;
	while (number > 0 && REPORTED_NO_TAKEOVER[number] != no_takeover)
		number--;
	return number;
}

static unsigned candidate_bits(const struct role_report *report)
{
	return (report->placed ? MORE_PLACED : 0u) | (report->expired ? MORE_EXPIRED : 0u) |
	       (release_is_gated(report->release) ? MORE_GATED : 0u) |
	       (report->in_maintenance ? MORE_MAINTENANCE : 0u) |
	       number_of(report->no_takeover) * MORE_NO_TAKEOVER |
	       (report->penalty != 0 ? MORE_PENALTY : 0u);
}

void wire_put_role(struct writer *writer, const struct role_report *report)
{
	unsigned bits = role_bits(report);

	writer_put(writer, report->role, 8);
	size_t length_at = writer->used;
	writer_put(writer, 0, 1);
	writer_put(writer, bits, 1);
	for (size_t i = 0; i < GROUPS; i++)
		if ((bits & groups[i].bit) != 0)
			groups[i].put(writer, report);
	const unsigned more = (report->is_candidate ? candidate_bits(report) : 0u) |
	                      (has_copies(report) ? MORE_COPIES : 0u);
	if (more != 0)
		writer_put(writer, more, 1);
	/* An owner names no successor, so the report is no longer than WIRE_ROLE_BYTES. */
	if (report->is_candidate && report->in_maintenance)
		writer_put(writer, report->maintenance_s, 4);
	if (report->is_candidate && report->penalty != 0)
		writer_put(writer, report->penalty, 2);
	if (has_copies(report))
		in_sync_put(writer, &report->record.in_sync);
	if (report->is_candidate && report->copy.state != COPY_UNKNOWN)
		copy_report_put(writer, &report->copy);
	writer_patch(writer, length_at, writer->used - length_at - 1, 1);
}

/* Reads one role report, ignoring bytes after the known ones. Returns false for an impossible
 * value. */
static bool get_role(struct reader *reader, struct role_report *report)
{
	*report = (struct role_report){.role = reader_take(reader, 8)};
	size_t length = (size_t)reader_take(reader, 1);
	struct reader part = reader_part(reader, length);
	uint64_t bits = reader_take(&part, 1);
	for (size_t i = 0; i < GROUPS; i++)
		if ((bits & groups[i].bit) != 0)
			groups[i].get(&part, report);
	report->fences = (bits & BIT_FENCES) != 0;
	report->endless = (bits & BIT_ENDLESS) != 0;
	report->may_run = (bits & BIT_MAY_RUN) != 0;
	uint64_t more = part.left > 0 ? reader_take(&part, 1) : 0;
	report->placed = (more & MORE_PLACED) != 0;
	report->expired = (more & MORE_EXPIRED) != 0;
	report->release = span_ms((more & MORE_GATED) != 0 ? GATED_RELEASE_MS : 0);
	report->in_maintenance = (more & MORE_MAINTENANCE) != 0;
	report->no_takeover = REPORTED_NO_TAKEOVER[more / MORE_NO_TAKEOVER & 3];
	if (report->in_maintenance)
		report->maintenance_s = (uint32_t)reader_take(&part, 4);
	if ((more & MORE_PENALTY) != 0)
		report->penalty = (uint16_t)reader_take(&part, 2);
	const bool is_valid = (more & MORE_COPIES) == 0 ||
	                      (in_sync_get(&part, &report->record.in_sync) &&
	                       (part.left == 0 || copy_report_get(&part, &report->copy)));
	reader->truncated |= part.truncated;
	return is_valid || part.truncated;
}

/* A page that a grant can refer to: the newest of a member that this page names. */
struct source {
	uint64_t member;
	struct stamp newest;
};

/* Returns source `number` of a page: 0 is the sender, and higher numbers are the echoes. Beyond the
 * last echo, `member` is 0. */
static struct source source_at(const struct heartbeat *page, uint64_t number)
{
	if (number == 0)
		return (struct source){page->sender, page->stamp};
	if (number > page->echo_count)
		return (struct source){0};
	return (struct source){page->echoes[number - 1].member, page->echoes[number - 1].stamp};
}

static uint64_t source_of(const struct heartbeat *page, const struct role_report *report)
{
	uint64_t number = 0;
	while (number <= page->echo_count && source_at(page, number).member != report->holder)
		number++;
	return number;
}

/* Turns the page number in a grant into its distance from the holder's newest page, and back. This
 * way a renewed vote does not change the statement. */
static void flip_grant(const struct heartbeat *page, struct role_report *report)
{
	const struct source source = source_at(page, source_of(page, report));
	if (source.member != 0 && source.newest.incarnation == report->by.incarnation)
		report->by.seq = source.newest.seq - report->by.seq;
}

void wire_put_roles(struct writer *writer, const struct heartbeat *heartbeat)
{
	assert(heartbeat->role_count <= PAGE_ROLES_MAX);
	for (uint8_t i = 0; i < heartbeat->role_count; i++) {
		if (wire_is_brief(heartbeat, &heartbeat->roles[i]))
			continue;
		struct role_report report = heartbeat->roles[i];
		flip_grant(heartbeat, &report);
		wire_put_role(writer, &report);
	}
}

enum code wire_get_roles(struct reader *reader, struct heartbeat *heartbeat, struct error *error)
{
	while (reader->left > 0) {
		if (heartbeat->role_count == PAGE_ROLES_MAX)
			return error_set(error, CODE_INVALID,
			                 "the received heartbeat has more than the allowed %d role "
			                 "reports on one page",
			                 PAGE_ROLES_MAX);
		struct role_report *report = &heartbeat->roles[heartbeat->role_count++];
		if (!get_role(reader, report))
			return error_set(error, CODE_INVALID,
			                 "the received heartbeat has an invalid report on "
			                 "replicated data or its in-sync copies");
		flip_grant(heartbeat, report);
	}
	return CODE_OK;
}

/* Identities: what the claims of a page cover. The section follows the roles that it is about; a
 * role that is not on the page is skipped. */

void wire_put_role_identities(struct writer *writer, const struct role_report *report)
{
	const struct identities *set = &report->identities;
	if (!report->is_candidate || set->count == 0)
		return;
	assert(set->count <= IDENTITIES_MAX);
	writer_put(writer, report->role, 8);
	writer_put(writer, set->count, 1);
	for (uint8_t i = 0; i < set->count; i++)
		writer_put(writer, set->ids[i], 4);
}

void wire_put_identities(struct writer *writer, const struct heartbeat *heartbeat)
{
	for (uint8_t i = 0; i < heartbeat->role_count; i++)
		if (!wire_is_brief(heartbeat, &heartbeat->roles[i]))
			wire_put_role_identities(writer, &heartbeat->roles[i]);
}

enum code wire_get_identities(struct reader *reader, struct heartbeat *heartbeat,
                              struct error *error)
{
	while (reader->left > 0) {
		struct identities set = {0};
		uint64_t role = reader_take(reader, 8);
		set.count = (uint8_t)reader_take(reader, 1);
		if (set.count > IDENTITIES_MAX)
			return error_set(error, CODE_INVALID,
			                 "the heartbeat has %u resource identities for one role, "
			                 "at most %d are allowed",
			                 set.count, IDENTITIES_MAX);
		for (uint8_t i = 0; i < set.count; i++)
			set.ids[i] = (uint32_t)reader_take(reader, 4);
		for (uint8_t r = 0; r < heartbeat->role_count; r++)
			if (heartbeat->roles[r].role == role && heartbeat->roles[r].is_candidate)
				heartbeat->roles[r].identities = set;
	}
	return CODE_OK;
}

/*
 * Brief reports take a tenth of the bytes, so that all roles fit into one or two pages; each page
 * must be signed, and checked by every receiver.
 *
 * They omit the ids, definitions and identities of the roles, because sender and receiver have the
 * same list. Epochs are distances from the highest one, and the page that a vote refers to is a
 * distance from the holder's page echoed in the same datagram.
 */

enum {
	BRIEF_CANDIDATE = 1 << 0,
	BRIEF_FENCES = 1 << 1,
	BRIEF_MAY_RUN = 1 << 2,
	BRIEF_PLACED = 1 << 3,
	BRIEF_FAILURES = 1 << 4, /* failures or a penalty follow */
	BRIEF_GRANT = 1 << 5,
	BRIEF_ENDLESS = 1 << 6,
	BRIEF_OTHER_EPOCHS = 1 << 7, /* the epochs of grant and record differ from the highest */

	/* Far more than a brief report takes, as its numbers have ten bytes at most. */
	REPORT_BYTES = 96,
	LIST_BYTES = 8,
};

bool wire_is_brief(const struct heartbeat *page, const struct role_report *report)
{
	if (page->roles_id == 0 || report->number == 0 || report->successor != 0 ||
	    report->expired || report->in_maintenance || report->no_takeover != CONDITION_NONE ||
	    has_copies(report))
		return false;
	const struct source source = source_at(page, source_of(page, report));
	return report->holder == 0 ||
	       (source.member != 0 && source.newest.incarnation == report->by.incarnation &&
	        source.newest.seq >= report->by.seq);
}

static void pack_u8(struct codec *codec, uint8_t *value)
{
	varint_bytes(codec, value, 1);
}

static void pack_distance(struct codec *codec, uint64_t *value, uint64_t from)
{
	int64_t distance = (int64_t)(*value - from);
	varint_i64(codec, &distance);
	*value = from + (uint64_t)distance;
}

static uint8_t bits_of(const struct role_report *report)
{
	const bool has_other_epochs = report->record.epoch != report->top ||
	                              (report->holder != 0 && report->granted != report->top);
	return (uint8_t)((report->is_candidate ? BRIEF_CANDIDATE : 0) |
	                 (report->fences ? BRIEF_FENCES : 0) |
	                 (report->may_run ? BRIEF_MAY_RUN : 0) |
	                 (report->placed ? BRIEF_PLACED : 0) |
	                 (report->failures != 0 || report->penalty != 0 ? BRIEF_FAILURES : 0) |
	                 (report->holder != 0 ? BRIEF_GRANT : 0) |
	                 (report->endless ? BRIEF_ENDLESS : 0) |
	                 (has_other_epochs ? BRIEF_OTHER_EPOCHS : 0));
}

static void pack_candidate(struct codec *codec, struct role_report *report)
{
	static_assert(CONDITION_EFFECTS <= 16, "an effect must fit into four bits");
	uint8_t state = (uint8_t)((unsigned)report->claim | (unsigned)report->phase << 2 |
	                          (unsigned)report->effect << 4);
	pack_u8(codec, &state);
	report->claim = (enum claim_state)(state & 3);
	report->phase = (enum role_phase)(state >> 2 & 3);
	report->effect = (enum condition_effect)(state >> 4);
	pack_distance(codec, &report->claim_epoch, report->top);
}

static void pack_failures(struct codec *codec, struct role_report *report)
{
	uint64_t number = (uint64_t)report->penalty << 8 | report->failures;
	varint_u64(codec, &number);
	codec->has_failed |= number >> 8 > UINT16_MAX;
	report->failures = (uint8_t)number;
	report->penalty = (uint16_t)(number >> 8);
}

static void pack_grant(struct codec *codec, const struct heartbeat *page,
                       struct role_report *report)
{
	uint64_t number = codec->is_reading ? 0 : source_of(page, report);
	varint_u64(codec, &number);
	const struct source source = source_at(page, number);
	uint64_t behind = source.newest.seq - report->by.seq;
	varint_u64(codec, &behind);
	codec->has_failed |= source.member == 0 || behind > source.newest.seq;
	report->holder = source.member;
	report->by = (struct stamp){source.newest.incarnation, source.newest.seq - behind};
}

static void pack_epochs(struct codec *codec, uint8_t bits, struct role_report *report)
{
	const bool is_other = (bits & BRIEF_OTHER_EPOCHS) != 0;
	if (!is_other)
		report->record.epoch = report->top;
	else
		pack_distance(codec, &report->record.epoch, report->top);
	if ((bits & BRIEF_GRANT) == 0)
		return;
	if (!is_other)
		report->granted = report->top;
	else
		pack_distance(codec, &report->granted, report->top);
}

static void pack_record(struct codec *codec, struct record *record)
{
	uint64_t number = (uint64_t)record->counter << 1 | (record->wanted == WANTED_STOPPED);
	varint_u64(codec, &number);
	codec->has_failed |= number >> 1 > UINT32_MAX;
	record->counter = (uint32_t)(number >> 1);
	record->wanted = (number & 1) != 0 ? WANTED_STOPPED : WANTED_STARTED;
}

/* Writes or reads one report. */
static void pack_report(struct codec *codec, const struct heartbeat *page,
                        struct role_report *report)
{
	uint8_t bits = bits_of(report);
	pack_u8(codec, &report->number);
	pack_u8(codec, &bits);
	varint_u64(codec, &report->top);
	report->is_candidate = (bits & BRIEF_CANDIDATE) != 0;
	report->fences = (bits & BRIEF_FENCES) != 0;
	report->may_run = (bits & BRIEF_MAY_RUN) != 0;
	report->placed = (bits & BRIEF_PLACED) != 0;
	report->endless = (bits & BRIEF_ENDLESS) != 0;
	if (report->is_candidate)
		pack_candidate(codec, report);
	if ((bits & BRIEF_FAILURES) != 0)
		pack_failures(codec, report);
	if ((bits & BRIEF_GRANT) != 0)
		pack_grant(codec, page, report);
	pack_epochs(codec, bits, report);
	pack_record(codec, &report->record);
}

void wire_put_brief_role(struct writer *writer, const struct heartbeat *page,
                         const struct role_report *report)
{
	uint8_t bytes[REPORT_BYTES];
	struct codec codec = varint_writer(bytes, sizeof bytes);
	struct role_report said = *report;
	pack_report(&codec, page, &said);
	writer_append(writer, bytes, codec.at);
}

void wire_put_brief(struct writer *writer, const struct heartbeat *heartbeat)
{
	writer_put(writer, heartbeat->roles_id, LIST_BYTES);
	for (uint8_t i = 0; i < heartbeat->role_count; i++)
		if (wire_is_brief(heartbeat, &heartbeat->roles[i]))
			wire_put_brief_role(writer, heartbeat, &heartbeat->roles[i]);
}

enum code wire_get_brief(struct reader *reader, struct heartbeat *heartbeat, struct error *error)
{
	heartbeat->roles_id = reader_take(reader, LIST_BYTES);
	if (heartbeat->roles_id == 0 && !reader->truncated)
		return error_set(error, CODE_INVALID, "no list");
	struct codec codec = varint_reader(reader->bytes, reader->left);
	while (codec.at < codec.size && !codec.has_failed) {
		if (heartbeat->role_count == PAGE_ROLES_MAX)
			return error_set(
			    error, CODE_INVALID,
			    "the received heartbeat has more than the allowed %d roles on one page",
			    PAGE_ROLES_MAX);
		struct role_report *report = &heartbeat->roles[heartbeat->role_count++];
		*report = (struct role_report){0};
		pack_report(&codec, heartbeat, report);
		codec.has_failed |= report->number == 0;
	}
	if (codec.has_failed)
		return error_set(error, CODE_INVALID,
		                 "this section of the received heartbeat is truncated, or has an "
		                 "impossible value");
	return CODE_OK;
}
