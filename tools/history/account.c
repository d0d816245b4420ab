/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Quotes the recorded cause of an outage, names the user behind it, and adds what members observed
 * while the outage lasted.
 */
#include "tools/history/account.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/text.h"
#include "proto/base/count.h"

/* The tolerance between members' times: clocks are compared to within half a round trip. */
enum { COMPARED_MS = 20 };

[[gnu::format(__printf__, 2, 3)]] static void say(struct account *account, const char *format, ...)
{
	struct text text = text_continue(account->text, sizeof account->text);
	va_list arguments;

	va_start(arguments, format);
	text_format_list(&text, format, arguments);
	va_end(arguments);
}

/* Returns the part of a log line after its "web: " or "no owner for 5 s: " prefix. */
static const char *after_colon(const char *text)
{
	const char *colon = strstr(text, ": ");

	return colon == nullptr ? text : colon + 2;
}

static const struct journal_entry *last_of(const struct incident *incident, const char *event,
                                           const char *peer)
{
	return incident_last(incident, incident->end, (struct wanted_entry){event, nullptr, peer});
}

/* --- the user, whom only the journal of the member that took the command names */

/* Returns the last command with this verb that `member` had taken by `time_ms` and did not refuse.
 * It names the role or node `about`, unless that is nullptr. */
static const struct journal_entry *find_command(const struct incident *incident, const char *member,
                                                const char *verb, const char *about,
                                                int64_t time_ms)
{
	const struct journal_entry *found = nullptr, *before = nullptr;

	for (size_t i = 0; i < incident->count; i++) {
		const struct journal_entry *entry = &incident->entries[i];

		if (strcmp(entry->reason, verb) != 0 || strcmp(entry->member, member) != 0 ||
		    (about != nullptr && strcmp(entry->role, about) != 0 &&
		     strcmp(entry->peer, about) != 0))
			continue;
		if (entry_is(entry, "command") && entry->time_ms > time_ms + COMPARED_MS)
			break;
		if (entry_is(entry, "command")) {
			before = found;
			found = entry;
		} else if (entry_is(entry, "command-refused")) {
			found = before;
		}
	}
	return found;
}

/* Quotes a record, with the user's name in place of "an operator". */
static void quote(struct account *account, const struct incident *incident,
                  const struct recorded *record)
{
	static constexpr char nobody[] = "an operator";
	const char *verb = cause_row(record->code)->verb, *asked_on = record->entry->asked_on;
	const char *gap = strstr(record->text, nobody);
	/* A restart may name a resource, and the command may be about a role that this one
	 * follows. */
	const bool names_role =
	    record->code != CAUSE_RESTARTED && strncmp(record->text, "it was", 6) == 0;
	const char *role = names_role ? incident->role : nullptr;
	const struct journal_entry *command =
	    verb == nullptr ? nullptr
			    : find_command(incident, asked_on, verb,
	                                   record->code == CAUSE_DRAINED ? incident->from : role,
	                                   record->time_ms);

	if (account->asked_on[0] == '\0') {
		account->asked_on = asked_on;
		account->command = command;
	}
	if (gap == nullptr || command == nullptr || command->user[0] == '\0')
		say(account, "%s", record->text);
	else
		say(account, "%.*s%s%s", (int)(gap - record->text), record->text, command->user,
		    gap + strlen(nobody));
}

/* --- observations */

static void add_silence(struct account *account, const struct incident *incident)
{
	const struct journal_entry *lost = incident->silence;
	const struct journal_entry *off = last_of(incident, "found-off", incident->from);

	if (lost == nullptr || strcmp(lost->peer, incident->from) != 0)
		return;
	const struct journal_entry *back =
	    incident_next(incident, incident_index(incident, lost),
	                  (struct wanted_entry){"member-back", nullptr, incident->from});

	if (off != nullptr && off->time_ms >= incident->began.earliest_ms)
		say(account, ", and its fence agent found it powered off");
	else if (back == nullptr && !entry_is(lost, "member-restarted"))
		say(account, ", and has not been heard since: it is powered off, hung or cut off");
}

/* Quotes the entry that shows best how an outage without a record began. */
static void add_first_sign(struct account *account, const struct incident *incident)
{
	const struct journal_entry *seen = incident->loss;
	const struct journal_entry *releasing = incident_last(
	    incident, incident->end, (struct wanted_entry){"releasing", incident->from, nullptr});

	if (releasing != nullptr && releasing->epoch == incident->epoch &&
	    (seen == nullptr || strcmp(seen->reason, "release") == 0 || entry_is(seen, "released")))
		seen = releasing;
	if (seen == nullptr)
		seen = incident_restart(incident);
	if (seen == nullptr)
		seen = incident->silence;
	if (seen == nullptr)
		seen = last_of(incident, "owner-leaving", incident->from);
	say(account, "the cause is not recorded");
	if (seen != nullptr)
		say(account, "; %s logged \"%s\"", seen->member,
		    seen->role[0] != '\0' ? after_colon(seen->text) : seen->text);
}

/* Returns whether the entry `later` shows that the obstacle reported in `unowned` is gone, or no
 * longer known. */
static bool ends_obstacle(const struct journal_entry *unowned, const struct journal_entry *later)
{
	static const struct {
		const char *obstacle; /* nullptr matches any obstacle */
		/* the event, in the same member's journal, that ends the obstacle */
		const char *event;
	} endings[] = {
	    {nullptr, "unowned"},
	    {nullptr, "seeking"},
	    {nullptr, "acquired"},
	    {nullptr, "owner-seen"},
	    {nullptr, "daemon-started"},
	    {"no-quorum", "quorum-back"},
	    {"maintenance", "maintenance-over"},
	    {"abstaining", "may-vote"},
	    {"fencing", "fenced"},
	    {"fence-failed", "fenced"},
	    {"unfit", "fit"},
	    {"unfit", "resumed"},
	    {"unfit", "cleared"},
	};

	if (later->role[0] != '\0' && strcmp(later->role, unowned->role) != 0)
		return false;
	if (strcmp(later->member, unowned->member) != 0)
		return entry_is(later, "acquired");
	for (size_t i = 0; i < COUNT_OF(endings); i++)
		if (entry_is(later, endings[i].event) &&
		    (endings[i].obstacle == nullptr ||
		     strcmp(endings[i].obstacle, unowned->reason) == 0))
			return true;
	return false;
}

static bool is_in_force(const struct incident *incident, const struct journal_entry *unowned)
{
	for (size_t i = incident_index(incident, unowned) + 1; i < incident->end; i++)
		if (ends_obstacle(unowned, &incident->entries[i]))
			return false;
	return true;
}

/* Adds why a role that no node is starting stays down, as a node has last reported it. */
static void add_obstacle(struct account *account, const struct incident *incident)
{
	const struct journal_entry *wanted = last_of(incident, "wanted", nullptr);
	const struct journal_entry *unowned = last_of(incident, "unowned", nullptr);

	while (unowned != nullptr && !is_in_force(incident, unowned))
		unowned = incident_last(incident, incident_index(incident, unowned),
		                        (struct wanted_entry){"unowned", nullptr, nullptr});
	if (wanted != nullptr && incident_index(incident, wanted) > incident->sign &&
	    strcmp(wanted->reason, "started") == 0)
		say(account, "; an operator started the role again, but it has not come up");
	if (unowned != nullptr && (incident->next == nullptr || unowned > incident->next) &&
	    strcmp(unowned->reason, "stopped") != 0)
		say(account, "; %s cannot acquire the role: %s", unowned->member,
		    after_colon(after_colon(unowned->text)));
}

static void add_data_loss(struct account *account, const struct incident *incident)
{
	const struct journal_entry *loss = last_of(incident, "data-loss-accepted", nullptr);

	if (loss == nullptr)
		return;
	const struct journal_entry *command =
	    find_command(incident, loss->asked_on, "reseed", incident->role, loss->time_ms);

	say(account, "; a loss of data was accepted by %s",
	    command != nullptr && command->user[0] != '\0' ? command->user : "an operator");
	if (loss->asked_on[0] != '\0')
		say(account, ", on %s", loss->asked_on);
}

/* Quotes the first record of a later owner on which the role failed. A repeated failure on the
 * previous owner says nothing new. */
static void add_failed_start(struct account *account, const struct incident *incident)
{
	for (size_t i = incident->sign; incident->from[0] != '\0' && i < incident->end; i++) {
		const struct journal_entry *entry = &incident->entries[i];

		if (entry->epoch <= incident->epoch || strcmp(entry->role, incident->role) != 0 ||
		    (incident->ending.code == CAUSE_FAILED &&
		     strcmp(entry->peer, incident->from) == 0))
			continue;
		const struct recorded record = cause_entry_read(entry);

		if (record.code == CAUSE_FAILED) {
			say(account, "; then %s", record.text);
			return;
		}
	}
}

static void add_observations(struct account *account, const struct incident *incident)
{
	const struct journal_entry *fenced = last_of(incident, "fenced", incident->from);
	const struct journal_entry *stuck = incident_next(
	    incident, incident->sign, (struct wanted_entry){"stop-failed", nullptr, nullptr});

	if (fenced != nullptr && fenced->time_ms >= incident->began.earliest_ms)
		say(account, "; it was fenced");
	if (stuck != nullptr && incident_index(incident, stuck) < incident->end)
		say(account, "; stopping the role failed on %s: %s", stuck->member, stuck->text);
	add_failed_start(account, incident);
	add_data_loss(account, incident);
	if (!incident->is_over)
		add_obstacle(account, incident);
}

/* --- planned work that has gone wrong */

/* Returns whether the entry reports that the role waits for something that no operator has asked
 * for. */
static bool is_unplanned_wait(const struct journal_entry *entry)
{
	return entry_is(entry, "unowned") && strcmp(entry->reason, "stopped") != 0 &&
	       strcmp(entry->reason, "paused") != 0 && strcmp(entry->reason, "constraint") != 0;
}

/* Failures of earlier epochs are ignored, because a returning host may record them meanwhile. */
static bool is_failure(const struct incident *incident, const struct journal_entry *entry,
                       bool is_stopped)
{
	static const char *const failures[] = {"failed",  "stop-failed", "may-run",
	                                       "stalled", "lease-over",  nullptr};
	const struct recorded record = cause_entry_read(entry);

	/* A node acquires a stopped role only to store a command, and may lose it harmlessly. */
	if (is_stopped && entry->epoch > incident->epoch)
		return record.code == CAUSE_FAILED || entry_is(entry, "failed") ||
		       entry_is_failure(entry);
	if (record.entry != nullptr)
		return entry->epoch > incident->epoch && !record.is_planned &&
		       record.code != CAUSE_UNKNOWN && record.code != CAUSE_NOT_STARTED;
	return entry->epoch >= incident->epoch &&
	       (entry_is_any(entry, failures) || entry_is_failure(entry));
}

/* A resource that goes down in a maintenance is logged as failed only when the maintenance ends,
 * together with all others that are down by then. Returns whether the entry at `index` is one of
 * those. */
static bool is_held_back(const struct incident *incident, size_t index)
{
	const enum cause_code code = incident->interruption.code;

	if ((code != CAUSE_RESOURCE_FAILED && code != CAUSE_STOPPED_BY_HAND) ||
	    incident->loss == nullptr || !incident_is_old_failure(incident, index))
		return false;
	for (size_t i = incident->sign; i < incident->end; i++) {
		const struct journal_entry *entry = &incident->entries[i];

		if (strcmp(entry->role, incident->role) == 0 &&
		    strcmp(entry->resource, incident->loss->resource) == 0 &&
		    incident_is_old_failure(incident, i))
			return llabs(entry->time_ms - incident->entries[index].time_ms) <=
			       COMPARED_MS;
	}
	return false;
}

/* A role that was handed over or started again must come up without a failure or a wait. */
static bool has_gone_wrong(const struct incident *incident, enum cause_code code)
{
	const struct journal_entry *releasing = incident_next(
	    incident, incident->first, (struct wanted_entry){"releasing", incident->from, nullptr});
	const char *successor =
	    releasing != nullptr && releasing->epoch == incident->epoch ? releasing->peer : "";
	/* A stop has no successor, and a drain need not have one. */
	const bool is_handed =
	    successor[0] != '\0' || (code != CAUSE_STOPPED && code != CAUSE_DRAINED);
	bool is_wanted = is_handed, is_stopped = code == CAUSE_STOPPED;

	for (size_t i = incident->sign; i < incident->end; i++) {
		const struct journal_entry *entry = &incident->entries[i];

		if (is_handed && !is_stopped && entry_is(entry, "member-lost") &&
		    (strcmp(entry->peer, incident->from) == 0 ||
		     strcmp(entry->peer, successor) == 0))
			return true;
		if (strcmp(entry->role, incident->role) != 0)
			continue;
		if (entry_is(entry, "wanted") || (entry->epoch > incident->epoch &&
		                                  cause_entry_read(entry).code == CAUSE_STOPPED)) {
			is_wanted = strcmp(entry->reason, "started") == 0;
			is_stopped = !is_wanted;
		}
		if ((is_wanted && is_unplanned_wait(entry)) ||
		    (is_failure(incident, entry, is_stopped) && !is_held_back(incident, i)))
			return true;
	}
	return false;
}

/* --- the account */

static void quote_records(struct account *account, const struct incident *incident)
{
	const struct recorded *first = &incident->interruption, *ending = &incident->ending;
	const bool has_ended = ending->code != CAUSE_UNKNOWN;
	/* The record of a failed role says all that the record of the failed resource says. */
	const bool has_both =
	    first->entry != nullptr && has_ended &&
	    !(first->code == CAUSE_RESOURCE_FAILED && ending->code == CAUSE_FAILED);

	if (has_ended && !has_both)
		first = ending;
	account->code = first->code;
	account->is_planned = first->is_planned && (!has_both || ending->is_planned) &&
	                      !has_gone_wrong(incident, first->code);
	quote(account, incident, first);
	if (has_both) {
		say(account, "; then ");
		quote(account, incident, ending);
	}
	if (ending->code == CAUSE_SILENT)
		add_silence(account, incident);
}

void account_make(const struct incident *incident, struct account *account)
{
	*account = (struct account){.asked_on = ""};
	if (incident->from[0] == '\0')
		say(account, "the journals show no earlier owner of the role");
	else if (incident->interruption.entry != nullptr || incident->ending.code != CAUSE_UNKNOWN)
		quote_records(account, incident);
	else
		add_first_sign(account, incident);
	add_observations(account, incident);
}
