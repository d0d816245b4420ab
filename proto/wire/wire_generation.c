/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The section in which its sender speaks of its generation, and of the choice of the next one.
 */
#include "proto/wire/wire_sections.h"

enum { BIT_UNSETTLED = 1 << 0, BIT_JOINING = 1 << 1, BIT_OTHERS_OFF = 1 << 2 };

static void put_id(struct writer *writer, struct generation_id id)
{
	writer_put(writer, id.force, 4);
	writer_put(writer, id.tag, 4);
	writer_put(writer, id.number, 4);
}

static struct generation_id get_id(struct reader *reader)
{
	struct generation_id id;
	id.force = (uint32_t)reader_take(reader, 4);
	id.tag = (uint32_t)reader_take(reader, 4);
	id.number = (uint32_t)reader_take(reader, 4);
	return id;
}

static void put_change(struct writer *writer, struct change change)
{
	writer_put(writer, change.kind, 1);
	writer_put(writer, change.member, 8);
}

static struct change get_change(struct reader *reader)
{
	struct change change;
	change.kind = (enum change_kind)reader_take(reader, 1);
	change.member = reader_take(reader, 8);
	return change;
}

void wire_put_generation(struct writer *writer, const struct heartbeat *heartbeat)
{
	const struct generation_report *report = &heartbeat->generation;
	const struct succession *succession = &report->succession;
	const struct forcing *forcing = &succession->forcing;

	put_id(writer, succession->id);
	writer_put(writer,
	           (succession->is_unsettled ? BIT_UNSETTLED : 0u) |
	               (succession->is_joining ? BIT_JOINING : 0u) |
	               (forcing->others_are_off ? BIT_OTHERS_OFF : 0u),
	           1);
	writer_put(writer, report->voters.count, 1);
	for (uint8_t i = 0; i < report->voters.count; i++)
		writer_put(writer, report->voters.ids[i], 8);
	writer_put(writer, succession->promised, 8);
	writer_put(writer, succession->accepted, 8);
	put_change(writer, succession->change);
	writer_put(writer, report->stance.file, 8);
	put_change(writer, report->stance.wish);
	writer_put(writer, report->stance.ballot, 8);
	put_change(writer, report->stance.proposal);
	writer_put(writer, forcing->maker, 8);
	put_id(writer, forcing->basis);
	wire_put_text(writer, forcing->note, sizeof forcing->note);
}

enum code wire_get_generation(struct reader *reader, struct heartbeat *heartbeat,
                              struct error *error)
{
	struct generation_report *report = &heartbeat->generation;
	struct succession *succession = &report->succession;
	struct forcing *forcing = &succession->forcing;

	succession->id = get_id(reader);
	const uint64_t bits = reader_take(reader, 1);
	succession->is_unsettled = (bits & BIT_UNSETTLED) != 0;
	succession->is_joining = (bits & BIT_JOINING) != 0;
	forcing->others_are_off = (bits & BIT_OTHERS_OFF) != 0;
	const uint8_t count = (uint8_t)reader_take(reader, 1);
	if (count == 0 || count > MEMBERS_MAX)
		return error_set(error, CODE_INVALID, "%u voters, 1 to %d", count, MEMBERS_MAX);
	for (report->voters.count = 0; report->voters.count < count;)
		report->voters.ids[report->voters.count++] = reader_take(reader, 8);
	succession->promised = reader_take(reader, 8);
	succession->accepted = reader_take(reader, 8);
	succession->change = get_change(reader);
	report->stance.file = reader_take(reader, 8);
	report->stance.wish = get_change(reader);
	report->stance.ballot = reader_take(reader, 8);
	report->stance.proposal = get_change(reader);
	forcing->maker = reader_take(reader, 8);
	forcing->basis = get_id(reader);
	wire_get_text(reader, forcing->note, sizeof forcing->note);
	if (!reader->truncated && !generation_report_is_sound(report, heartbeat->voters))
		return error_set(error, CODE_INVALID, "none that the sender can be in");
	return CODE_OK;
}
