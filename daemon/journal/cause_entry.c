/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A `cause` entry holds the whole record, so the journal is also the records' memory across a
 * reboot.
 */
#include "daemon/journal/cause_entry.h"

#include <stdio.h>
#include <string.h>

#include "proto/base/count.h"

enum { NS_PER_MS = 1000000 };

/* The text of an entry is the role, this, and the sentence. */
static constexpr char LABEL[] = ": cause: ";

void cause_entry_make(const struct setup *setup, const struct cause *cause, struct instant now,
                      struct journal_entry *entry)
{
	const char *role = setup->roles[cause->role].name;
	const struct journal_number numbers[] = {
	    {"planned", cause->is_planned ? 1 : 0},
	    {"revision", cause->revision},
	    {"interruption", (int64_t)cause->interruption},
	    {"ago_ms", instant_since(now, cause->at).ns / NS_PER_MS},
	};
	char text[JOURNAL_TEXT_BYTES];

	static_assert(COUNT_OF(numbers) <= JOURNAL_NUMBERS_MAX, "an entry holds the whole record");
	*entry = (struct journal_entry){.level = LEVEL_INFO, .epoch = (int64_t)cause->epoch};
	(void)snprintf(text, sizeof text, "%s%s%s", role, LABEL, cause->text);
	journal_set(entry->event, sizeof entry->event, "cause");
	journal_set(entry->role, sizeof entry->role, role);
	journal_set(entry->peer, sizeof entry->peer, setup->members[cause->owner].name);
	journal_set(entry->reason, sizeof entry->reason, cause_row(cause->code)->word);
	journal_set(entry->text, sizeof entry->text, text);
	if (cause->asked_on != NO_MEMBER)
		journal_set(entry->asked_on, sizeof entry->asked_on,
		            setup->members[cause->asked_on].name);
	for (size_t i = 0; i < COUNT_OF(numbers); i++)
		if (numbers[i].value > 0)
			journal_add_number(entry, numbers[i].name, numbers[i].value);
}

struct recorded cause_entry_read(const struct journal_entry *entry)
{
	enum cause_code code = CAUSE_UNKNOWN;

	if (strcmp(entry->event, "cause") != 0 || !cause_code_of(entry->reason, &code))
		return (struct recorded){.text = ""};
	const char *label = strstr(entry->text, LABEL);

	return (struct recorded){.entry = entry,
	                         .code = code,
	                         .revision = (uint8_t)journal_number(entry, "revision"),
	                         .is_planned = journal_number(entry, "planned") != 0,
	                         .interruption = journal_number(entry, "interruption"),
	                         .time_ms = entry->time_ms - journal_number(entry, "ago_ms"),
	                         .text = label != nullptr ? label + strlen(LABEL) : entry->text};
}

bool cause_entry_is_better(const struct recorded *record, const struct recorded *than)
{
	return cause_rank(record->code, record->revision, record->text) >
	       cause_rank(than->code, than->revision, than->text);
}

/* --- after a reboot */

static bool ends_ownership(const char *event)
{
	static const char *const events[] = {"releasing", "released", "lease-over", "stalled"};

	for (size_t i = 0; i < COUNT_OF(events); i++)
		if (strcmp(event, events[i]) == 0)
			return true;
	return false;
}

bool recall_needs(const char *event)
{
	return strcmp(event, "cause") == 0 || strcmp(event, "acquired") == 0 ||
	       strcmp(event, "state-lost") == 0 || ends_ownership(event);
}

static uint8_t member_named(const struct setup *setup, const char *name)
{
	for (uint8_t i = 0; i < setup->member_count; i++)
		if (strcmp(setup->members[i].name, name) == 0)
			return i;
	return NO_MEMBER;
}

static void take_record(const struct recall *recall, uint8_t role, const struct recorded *record)
{
	const struct member *member = recall->causes->member;
	const int64_t age_ms = recall->now_ms - record->time_ms;
	const bool is_dated = age_ms > 0 && age_ms < CLOCK_MAX_NS / NS_PER_MS;
	struct cause cause = {.epoch = (uint64_t)record->entry->epoch,
	                      .interruption = (uint64_t)record->interruption,
	                      .at = instant_minus(member->now, span_ms(is_dated ? age_ms : 0)),
	                      .code = record->code,
	                      .role = role,
	                      .owner = member_named(member->setup, record->entry->peer),
	                      .asked_on = member_named(member->setup, record->entry->asked_on),
	                      .revision = record->revision,
	                      .is_planned = record->is_planned};

	cause_append(&cause, "%s", record->text);
	if (cause.owner != NO_MEMBER)
		causes_keep(recall->causes, &cause);
}

void recall_take(struct recall *recall, const struct journal_entry *entry)
{
	const struct setup *setup = recall->causes->member->setup;
	const uint8_t role = setup_role_of(setup, name_id(entry->role));
	const struct recorded record = cause_entry_read(entry);

	/* What came before a loss of the state may be of another cluster, with other epochs. */
	if (strcmp(entry->event, "state-lost") == 0) {
		causes_forget(recall->causes);
		memset(recall->held, 0, sizeof recall->held);
	}
	if (role == setup->role_count || entry->epoch <= 0)
		return;
	if (record.entry != nullptr)
		take_record(recall, role, &record);
	if (strcmp(entry->event, "acquired") == 0)
		recall->held[role] = (uint64_t)entry->epoch;
	if (recall->held[role] == (uint64_t)entry->epoch &&
	    (ends_ownership(entry->event) ||
	     (record.entry != nullptr && cause_row(record.code)->origin == ORIGIN_RECALLED)))
		recall->held[role] = 0;
}

void recall_finish(const struct recall *recall)
{
	for (uint8_t r = 0; r < recall->causes->member->setup->role_count; r++)
		if (recall->held[r] != 0)
			causes_recall(recall->causes, r, recall->held[r]);
}
