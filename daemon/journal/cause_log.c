/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The hand-over record has one value for each role, with all of the role's records.
 */
#include "daemon/journal/cause_log.h"

#include <string.h>

#include "daemon/base/wall_clock.h"
#include "daemon/journal/cause_entry.h"
#include "daemon/journal/reader.h"
#include "daemon/platform/platform.h"
#include "proto/base/count.h"

enum { LAST_BYTES = 32 * 1024 };

static void save(const struct cause_log *log, uint8_t role)
{
	uint8_t bytes[CAUSES_SAVED_BYTES];

	handover_put(log->handover, HANDOVER_CAUSES, log->causes->member->setup->roles[role].name,
	             bytes, causes_save(log->causes, role, bytes));
}

static void read_journal(const struct cause_log *log, const char *state_dir)
{
	const bool has_kept = log->causes->member->has_kept;
	struct recall recall = {.causes = log->causes, .now_ms = wall_clock_ms()};
	struct journal_reader *reader = nullptr;
	struct journal_entry entry;

	if (journal_reader_open(&reader, state_dir, nullptr) != CODE_OK)
		return;
	/* A worker that was killed may have written its last records only to the journal. */
	if (has_kept)
		journal_reader_keep_last(reader, LAST_BYTES);
	while (journal_reader_find(reader, recall_needs, &entry))
		recall_take(&recall, &entry);
	journal_reader_close(reader);
	if (!has_kept)
		recall_finish(&recall);
}

void cause_log_restore(const struct cause_log *log, const char *state_dir)
{
	const struct member *member = log->causes->member;

	/* Without its state, the member may be about to join another cluster. */
	if (member->relearning)
		return;
	if (!member->has_kept || log->causes->host.last_exit != EXIT_WAS_ORDERLY)
		read_journal(log, state_dir);
	for (uint8_t r = 0; r < member->setup->role_count; r++) {
		size_t length = 0;
		const uint8_t *bytes = handover_find(log->handover, HANDOVER_CAUSES,
		                                     member->setup->roles[r].name, &length);

		causes_load(log->causes, bytes, length);
		if (causes_last(log->causes, r) != nullptr)
			save(log, r);
	}
}

void cause_log_write(const struct cause_log *log)
{
	const struct setup *setup = log->causes->member->setup;
	bool has_expired = false;

	for (const struct cause *cause = causes_take_new(log->causes); cause != nullptr;
	     cause = causes_take_new(log->causes)) {
		struct journal_entry entry;

		cause_entry_make(setup, cause, platform_now(), &entry);
		journal_write(log->journal, &entry);
		save(log, cause->role);
		has_expired |=
		    cause->owner == setup->self && cause_row(cause->code)->origin == ORIGIN_EXPIRY;
	}
	/* A next worker that found an expired lease without its record would blame the death of
	 * this one. */
	if (has_expired)
		handover_flush(log->handover);
}

static void interrupt(const struct cause_log *log, const struct resource_change *change)
{
	static const struct {
		const char *reason;
		enum cause_code code;
		bool is_for_other;
	} reasons[] = {
	    {"failed", CAUSE_RESOURCE_FAILED, false}, {"stopped", CAUSE_STOPPED_BY_HAND, false},
	    {"restart", CAUSE_RESTARTED, false},      {"edit", CAUSE_EDITED, false},
	    {"reload", CAUSE_RELOADED, false},        {"leader", CAUSE_RESOURCE_FAILED, true},
	    {"shared", CAUSE_RESOURCE_FAILED, true},
	};
	static constexpr char label[] = ": interrupted: ";
	const char *text = strstr(change->text, label);

	for (size_t i = 0; i < COUNT_OF(reasons); i++) {
		if (strcmp(change->reason, reasons[i].reason) != 0)
			continue;
		const struct interruption interruption = {
		    .code = reasons[i].code,
		    .is_for_other = reasons[i].is_for_other,
		    .is_maintained = change->is_maintained,
		    .text = text != nullptr ? text + strlen(label) : change->text};

		causes_interrupt(log->causes, change->role, &interruption, platform_now());
	}
	cause_log_write(log);
}

void cause_log_resource(const struct cause_log *log, const struct resource_change *change)
{
	if (change->kind == CHANGE_INTERRUPTED)
		interrupt(log, change);
	else if (change->kind == CHANGE_RESTORED)
		causes_restore(log->causes, change->role);
	else if (change->kind == CHANGE_FAILED && !change->is_optional)
		causes_note_failure(log->causes, change->role, name_id(change->resource));
}
