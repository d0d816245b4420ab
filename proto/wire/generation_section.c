/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The section about the sender's generation, and the choice of the next one.
 */
#include "proto/wire/sections.h"

enum {
	BIT_UNSETTLED = 1 << 0,
	BIT_RECOVERED = 1 << 1,
	BIT_OTHERS_OFF = 1 << 2,
	BIT_CONTESTED = 1 << 3,
};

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
	writer_put(writer, change.state_id, 4);
}

static struct change get_change(struct reader *reader)
{
	struct change change;
	change.kind = (enum change_kind)reader_take(reader, 1);
	change.member = reader_take(reader, 8);
	change.state_id = (uint32_t)reader_take(reader, 4);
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
	               (succession->is_contested ? BIT_CONTESTED : 0u) |
	               (forcing->recovery != 0 ? BIT_RECOVERED : 0u) |
	               (forcing->others_are_off ? BIT_OTHERS_OFF : 0u),
	           1);
	writer_put(writer, report->voters.count, 1);
	for (uint8_t i = 0; i < report->voters.count; i++) {
		writer_put(writer, report->voters.ids[i], 8);
		writer_put(writer, report->voters.state_ids[i], 4);
	}
	writer_put(writer, succession->promised, 8);
	writer_put(writer, succession->accepted, 8);
	put_change(writer, succession->change);
	writer_put(writer, report->stance.file, 8);
	put_change(writer, report->stance.desired);
	writer_put(writer, report->stance.ballot, 8);
	put_change(writer, report->stance.proposal);
	writer_put(writer, forcing->maker, 8);
	put_id(writer, forcing->basis);
	if (forcing->recovery != 0)
		writer_put(writer, forcing->recovery, 4);
	wire_put_text(writer, forcing->reason, sizeof forcing->reason);
}

enum code wire_get_generation(struct reader *reader, struct heartbeat *heartbeat,
                              struct error *error)
{
	struct generation_report *report = &heartbeat->generation;
	struct succession *succession = &report->succession;
	struct forcing *forcing = &succession->forcing;

	succession->cluster_id = heartbeat->cluster_id;
	succession->id = get_id(reader);
	const uint64_t bits = reader_take(reader, 1);
	succession->is_unsettled = (bits & BIT_UNSETTLED) != 0;
	succession->is_contested = (bits & BIT_CONTESTED) != 0;
	forcing->others_are_off = (bits & BIT_OTHERS_OFF) != 0;
	const uint8_t count = (uint8_t)reader_take(reader, 1);
	if (count == 0 || count > MEMBERS_MAX)
		return error_set(error, CODE_INVALID,
		                 "the heartbeat lists %u voters, expected 1 to %d", count,
		                 MEMBERS_MAX);
	report->voters.count = count;
	for (uint8_t i = 0; i < count; i++) {
		report->voters.ids[i] = reader_take(reader, 8);
		report->voters.state_ids[i] = (uint32_t)reader_take(reader, 4);
	}
	succession->promised = reader_take(reader, 8);
	succession->accepted = reader_take(reader, 8);
	succession->change = get_change(reader);
	report->stance.file = reader_take(reader, 8);
	report->stance.desired = get_change(reader);
	report->stance.ballot = reader_take(reader, 8);
	report->stance.proposal = get_change(reader);
	forcing->maker = reader_take(reader, 8);
	forcing->basis = get_id(reader);
	forcing->recovery = (bits & BIT_RECOVERED) != 0 ? (uint32_t)reader_take(reader, 4) : 0;
	wire_get_text(reader, forcing->reason, sizeof forcing->reason);
	if (!reader->truncated && !generation_report_is_sound(report, heartbeat->voters))
		return error_set(error, CODE_INVALID,
		                 "the received heartbeat describes a set of voters that is "
		                 "impossible for its sender");
	return CODE_OK;
}
