/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reports of roles in a tenth of the bytes, so that all roles of a cluster fit into one or two
 * pages: each page has to be signed, and checked by every receiver.
 *
 * The names of the roles, their definitions and their identities are left out: sender and receiver
 * have the same list of them. Epochs stand as distances from the highest one, and the page that a
 * vote is by as its distance from the page of the holder that the same datagram echoes.
 */
#include "proto/wire/wire_sections.h"

#include "proto/record/packer.h"

enum {
	BIT_CANDIDATE = 1 << 0,
	BIT_FENCES = 1 << 1,
	BIT_MAY_RUN = 1 << 2,
	BIT_PLACED = 1 << 3,
	BIT_FAILURES = 1 << 4,
	BIT_GRANT = 1 << 5,
	BIT_ENDLESS = 1 << 6,
	BIT_OTHER_EPOCHS = 1 << 7, /* of the grant and of the record: not the highest one */

	/* Far more than a report takes: numbers of ten bytes at most. */
	REPORT_BYTES = 96,
	LIST_BYTES = 8,
};

/* What a grant can be by: the newest page of a member that this page names. */
struct source {
	uint64_t member;
	struct stamp newest;
};

/* Number 0 is the sender, the others are the echoes; no member: there is none. */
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

bool wire_is_brief(const struct heartbeat *page, const struct role_report *report)
{
	if (page->roles_id == 0 || report->number == 0 || report->successor != 0 ||
	    report->expired || report->in_maintenance || report->readiness != READY)
		return false;
	const struct source source = source_at(page, source_of(page, report));
	return report->holder == 0 ||
	       (source.member != 0 && source.newest.incarnation == report->by.incarnation &&
	        source.newest.seq >= report->by.seq);
}

static void pack_u8(struct packer *packer, uint8_t *value)
{
	pack_bytes(packer, value, 1);
}

static void pack_distance(struct packer *packer, uint64_t *value, uint64_t from)
{
	int64_t distance = (int64_t)(*value - from);
	pack_signed(packer, &distance);
	*value = from + (uint64_t)distance;
}

static uint8_t bits_of(const struct role_report *report)
{
	const bool has_other_epochs = report->record.epoch != report->top ||
	                              (report->holder != 0 && report->granted != report->top);
	return (uint8_t)((report->is_candidate ? BIT_CANDIDATE : 0) |
	                 (report->fences ? BIT_FENCES : 0) | (report->may_run ? BIT_MAY_RUN : 0) |
	                 (report->placed ? BIT_PLACED : 0) |
	                 (report->failures != 0 ? BIT_FAILURES : 0) |
	                 (report->holder != 0 ? BIT_GRANT : 0) |
	                 (report->endless ? BIT_ENDLESS : 0) |
	                 (has_other_epochs ? BIT_OTHER_EPOCHS : 0));
}

static void pack_candidate(struct packer *packer, struct role_report *report)
{
	uint8_t state = (uint8_t)((unsigned)report->claim | (unsigned)report->phase << 2 |
	                          (unsigned)report->unfit << 4);
	pack_u8(packer, &state);
	report->claim = (enum claim_state)(state & 3);
	report->phase = (enum role_phase)(state >> 2 & 3);
	report->unfit = (enum unfit)(state >> 4);
	pack_distance(packer, &report->claim_epoch, report->top);
}

static void pack_grant(struct packer *packer, const struct heartbeat *page,
                       struct role_report *report)
{
	uint64_t number = packer->is_reading ? 0 : source_of(page, report);
	pack_number(packer, &number);
	const struct source source = source_at(page, number);
	uint64_t behind = source.newest.seq - report->by.seq;
	pack_number(packer, &behind);
	packer->has_failed |= source.member == 0 || behind > source.newest.seq;
	report->holder = source.member;
	report->by = (struct stamp){source.newest.incarnation, source.newest.seq - behind};
}

static void pack_epochs(struct packer *packer, uint8_t bits, struct role_report *report)
{
	const bool is_other = (bits & BIT_OTHER_EPOCHS) != 0;
	if (!is_other)
		report->record.epoch = report->top;
	else
		pack_distance(packer, &report->record.epoch, report->top);
	if ((bits & BIT_GRANT) == 0)
		return;
	if (!is_other)
		report->granted = report->top;
	else
		pack_distance(packer, &report->granted, report->top);
}

static void pack_record(struct packer *packer, struct record *record)
{
	uint64_t number = (uint64_t)record->counter << 1 | (record->wanted == WANTED_STOPPED);
	pack_number(packer, &number);
	packer->has_failed |= number >> 1 > UINT32_MAX;
	record->counter = (uint32_t)(number >> 1);
	record->wanted = (number & 1) != 0 ? WANTED_STOPPED : WANTED_STARTED;
}

/* Writes or reads one report. */
static void pack_report(struct packer *packer, const struct heartbeat *page,
                        struct role_report *report)
{
	uint8_t bits = bits_of(report);
	pack_u8(packer, &report->number);
	pack_u8(packer, &bits);
	pack_number(packer, &report->top);
	report->is_candidate = (bits & BIT_CANDIDATE) != 0;
	report->fences = (bits & BIT_FENCES) != 0;
	report->may_run = (bits & BIT_MAY_RUN) != 0;
	report->placed = (bits & BIT_PLACED) != 0;
	report->endless = (bits & BIT_ENDLESS) != 0;
	if (report->is_candidate)
		pack_candidate(packer, report);
	if ((bits & BIT_FAILURES) != 0)
		pack_u8(packer, &report->failures);
	if ((bits & BIT_GRANT) != 0)
		pack_grant(packer, page, report);
	pack_epochs(packer, bits, report);
	pack_record(packer, &report->record);
}

void wire_put_brief_role(struct writer *writer, const struct heartbeat *page,
                         const struct role_report *report)
{
	uint8_t bytes[REPORT_BYTES];
	struct packer packer = packer_write(bytes, sizeof bytes);
	struct role_report said = *report;
	pack_report(&packer, page, &said);
	writer_append(writer, bytes, packer.at);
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
	struct packer packer = packer_read(reader->bytes, reader->left);
	while (packer.at < packer.size && !packer.has_failed) {
		if (heartbeat->role_count == PAGE_ROLES_MAX)
			return error_set(error, CODE_INVALID, "more than %d roles", PAGE_ROLES_MAX);
		struct role_report *report = &heartbeat->roles[heartbeat->role_count++];
		*report = (struct role_report){0};
		pack_report(&packer, heartbeat, report);
		packer.has_failed |= report->number == 0;
	}
	if (packer.has_failed)
		return error_set(error, CODE_INVALID, "cut short, or an impossible value");
	return CODE_OK;
}
