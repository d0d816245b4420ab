/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Selects the entries that `failoverd why` shows, and writes its sentences. The command shows every
 * step of the role's loss and of its last start, and a few steps of each attempt in between.
 * outage.c finds the outage and its records, and account.c words the cause.
 */
#include "tools/history/explain.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "config/text.h"
#include "tools/history/account.h"
#include "tools/history/outage.h"

/* --- the steps */

/* Entries that may explain an outage are shown if they precede it by at most this long. */
enum { LEAD_MS = 30 * 1000 };

enum about {
	ABOUT_ROLE, /* show the entry if it is about the role */
	/* show the entry if it is about the role and not a step of a failed attempt */
	ABOUT_DETAIL,
	/* show the entry if it is about the role and the named member's own journal lacks it */
	ABOUT_UNSEEN,
	/* show the entry if its peer had the role; only once, however many members report it */
	ABOUT_PEER,
	ABOUT_WRITER, /* show the entry if the member that wrote it had the role */
};

/* The events that `why` shows. `history --all --verbose` shows all others. */
static const struct rule {
	const char *event;
	enum about about;
	bool may_lead; /* the event is shown even if it precedes the outage */
} rules[] = {
    {"resource-failed", ABOUT_ROLE, true},
    {"probe-failed", ABOUT_ROLE, true},
    {"unable", ABOUT_ROLE, true},
    {"penalty", ABOUT_ROLE, true},
    {"copy-stale", ABOUT_ROLE, true},
    {"copy-rolled-back", ABOUT_ROLE, true},
    {"seeded", ABOUT_ROLE, false},
    {"data-loss-accepted", ABOUT_ROLE, false},
    {"command", ABOUT_ROLE, false},
    {"wanted", ABOUT_ROLE, true},
    {"restarting", ABOUT_ROLE, true},
    {"cleared", ABOUT_ROLE, false},
    {"paused", ABOUT_WRITER, true},
    {"resumed", ABOUT_WRITER, false},
    {"daemon-started", ABOUT_WRITER, false},
    {"process-paused", ABOUT_WRITER, false},
    {"clock-stood", ABOUT_WRITER, false},
    {"voters-too-slow", ABOUT_WRITER, true},
    {"quorum-lost", ABOUT_WRITER, false},
    {"quorum-back", ABOUT_WRITER, false},
    {"member-lost", ABOUT_PEER, false},
    {"last-heartbeats", ABOUT_PEER, false},
    {"member-one-way", ABOUT_PEER, false},
    {"member-leaving", ABOUT_PEER, true},
    {"fencing", ABOUT_ROLE, false},
    {"fenced", ABOUT_PEER, false},
    {"fence-failed", ABOUT_PEER, false},
    {"found-off", ABOUT_PEER, false},
    {"lease-over", ABOUT_ROLE, false},
    {"last-votes", ABOUT_ROLE, false},
    {"stalled", ABOUT_ROLE, false},
    {"failed", ABOUT_ROLE, true},
    {"failover-limit", ABOUT_ROLE, false},
    {"deferred", ABOUT_ROLE, false},
    {"releasing", ABOUT_DETAIL, true},
    {"interrupted", ABOUT_DETAIL, false},
    {"resource-down", ABOUT_DETAIL, false},
    {"released", ABOUT_DETAIL, false},
    {"stop-failed", ABOUT_ROLE, false},
    {"may-run", ABOUT_ROLE, false},
    {"seeking", ABOUT_DETAIL, false},
    {"candidates", ABOUT_DETAIL, true},
    {"withdrawn", ABOUT_DETAIL, false},
    {"acquired", ABOUT_ROLE, false},
    {"owner-leaving", ABOUT_UNSEEN, false},
    {"owner-seen", ABOUT_UNSEEN, false},
    {"waiting", ABOUT_DETAIL, false},
    {"waited", ABOUT_ROLE, false},
    {"resource-up", ABOUT_DETAIL, false},
    {"up", ABOUT_DETAIL, false},
    {"restored", ABOUT_DETAIL, false},
    {"unowned", ABOUT_ROLE, false},
};

/* Whether the node owned the role before the outage or during it. */
static bool had_role(const struct incident *incident, const char *node)
{
	const struct journal_entry *acquired =
	    incident_next(incident, incident->sign, (struct wanted_entry){"acquired", node, NULL});
	const struct journal_entry *seen = incident_next(
	    incident, incident->sign, (struct wanted_entry){"owner-seen", NULL, node});
	if (acquired == NULL && seen != NULL && incident->next != NULL &&
	    seen->epoch > incident->epoch && seen->epoch <= incident->next->epoch &&
	    incident_index(incident, seen) < incident->end && strcmp(seen->reason, "not-up") == 0)
		return true;
	return strcmp(node, incident->from) == 0 ||
	       (acquired != NULL && incident_index(incident, acquired) < incident->end);
}

/* Returns whether the entry adds nothing to the last step of its kind: members report the same
 * thing, and a node repeats why it cannot acquire the role after each attempt. */
static bool is_repeated(const struct steps *steps, const struct journal_entry *entry)
{
	const bool is_unowned = entry_is(entry, "unowned");
	for (unsigned i = steps->count; i > 0; i--) {
		const struct journal_entry *last = steps->entries[i - 1];
		if (!entry_is(last, entry->event) || strcmp(last->peer, entry->peer) != 0)
			continue;
		if (!is_unowned)
			return strcmp(last->member, entry->member) != 0 &&
			       last->epoch == entry->epoch;
		if (strcmp(last->member, entry->member) == 0)
			return strcmp(last->reason, entry->reason) == 0;
	}
	return false;
}

static bool is_detail_shown(const struct incident *incident, const struct journal_entry *entry)
{
	/* Show an interruption by a failure only if no `resource-failed` entry precedes it, as
	 * during a maintenance. That entry has the same text. */
	if (entry_is(entry, "interrupted") && strcmp(entry->reason, "failed") == 0)
		return entry == incident->loss &&
		       incident_last(
			   incident, incident_index(incident, entry),
			   (struct wanted_entry){"resource-failed", entry->member, NULL}) == NULL;
	if (entry_is(entry, "releasing") && strcmp(entry->reason, "failed") != 0)
		return true;
	return entry->epoch == incident->epoch ||
	       (incident->next != NULL && entry->epoch >= incident->next->epoch);
}

/* Returns whether an entry written after the outage still belongs to it: a previous owner that was
 * frozen or reset records only later how it lost the role. */
static bool is_epilogue(const struct incident *incident, const struct journal_entry *entry)
{
	if (strcmp(entry->member, incident->from) != 0 || incident->next == NULL)
		return false;
	if (entry->role[0] != '\0')
		return entry->epoch == incident->epoch;
	if (entry_is(entry, "daemon-started"))
		return entry == incident_restart(incident);
	return incident->loss != NULL && entry < incident->loss;
}

static bool is_shown(const struct incident *incident, const struct steps *steps, size_t index)
{
	const struct journal_entry *entry = &incident->entries[index];
	const int64_t lead_ms = incident->began.earliest_ms - entry->time_ms;
	const bool is_role = strcmp(entry->role, incident->role) == 0;
	const struct rule *row = rules, *end = rules + sizeof rules / sizeof rules[0];
	if (!is_role && entry->role[0] != '\0')
		return incident_is_attempt(incident, index);
	while (row < end && !entry_is(entry, row->event))
		row++;
	if (row == end || (index >= incident->end && !is_epilogue(incident, entry)) ||
	    (index < incident->sign && lead_ms > (row->may_lead ? LEAD_MS : 0)))
		return false;
	switch (row->about) {
	case ABOUT_ROLE:
		return is_role ? !(entry_is(entry, "unowned") && is_repeated(steps, entry))
		               : entry_is(entry, "command");
	case ABOUT_DETAIL:
		return is_detail_shown(incident, entry);
	case ABOUT_UNSEEN:
		return (!incident_has_journal(incident, entry->peer) ||
		        incident_is_cut(incident, entry->peer, index)) &&
		       !is_repeated(steps, entry);
	case ABOUT_PEER:
		return had_role(incident, entry->peer) && !is_repeated(steps, entry) &&
		       (strcmp(entry->member, incident->from) != 0 || incident->silence == NULL);
	case ABOUT_WRITER:
		return had_role(incident, entry->member);
	}
	return false;
}

/* Appends a step. If there are too many steps, the first and the last ones are kept. */
static void add(struct steps *steps, const struct journal_entry *entry)
{
	if (steps->count == STEPS_MAX) {
		for (unsigned i = STEPS_MAX / 2; i + 1 < STEPS_MAX; i++)
			steps->entries[i] = steps->entries[i + 1];
		steps->count--;
		steps->left_out++;
	}
	steps->entries[steps->count++] = entry;
}

/* Collects the steps to show. `command` is the command that caused the outage, or NULL. */
static void find_steps(const struct incident *incident, const struct journal_entry *command,
                       struct steps *steps)
{
	if (command != NULL && incident_index(incident, command) < incident->first)
		add(steps, command);
	for (size_t i = incident->first; i < incident->count; i++)
		if (&incident->entries[i] == command || is_shown(incident, steps, i))
			add(steps, &incident->entries[i]);
}

/* --- the sentences */

enum {
	/* An uncertainty in the length of an outage is mentioned only if it is at least this
	 * large. */
	DOUBT_MS = 10,
	/* The most pairs of a resource and a node that the summary of the attempts names. */
	PLACES_MAX = 8,
};

__attribute__((format(__printf__, 2, 3))) static void describe(char sentence[WHY_SENTENCE_BYTES],
                                                               const char *format, ...)
{
	struct text text = text_continue(sentence, WHY_SENTENCE_BYTES);
	va_list arguments;
	va_start(arguments, format);
	text_format_list(&text, format, arguments);
	va_end(arguments);
}

static void describe_span(char sentence[WHY_SENTENCE_BYTES], int64_t ms)
{
	if (ms < 10000)
		describe(sentence, "%" PRId64 " ms", ms < 0 ? 0 : ms);
	else if (ms < 600000)
		describe(sentence, "%" PRId64 ".%d s", ms / 1000, (int)(ms % 1000 / 100));
	else
		describe(sentence, "%" PRId64 " min", (ms + 30000) / 60000);
}

static int64_t middle_of(struct window window)
{
	return window.earliest_ms + (window.latest_ms - window.earliest_ms) / 2;
}

static const char *last_owner(const struct incident *incident)
{
	return incident->next != NULL ? entry_owner(incident->next) : incident->from;
}

/* Returns whether the status shows the role up where the journals cannot: on a node other than the
 * last owner in the journals, or on a node whose journal is missing. */
static bool is_up_elsewhere(const struct incident *incident, const struct why_query *query)
{
	return !incident->is_over && query->owner != NULL &&
	       (strcmp(query->owner, last_owner(incident)) != 0 ||
	        !incident_has_journal(incident, query->owner));
}

/* Returns whether the role is still on its owner, which the journals show only as unreachable. */
static bool has_stayed(const struct incident *incident, const struct why_query *query)
{
	return is_up_elsewhere(incident, query) && incident->next == NULL &&
	       incident->loss == NULL && incident->ending.entry == NULL &&
	       strcmp(query->owner, incident->from) == 0;
}

/* Returns whether the role is certainly down. A member that is cut off, or has only just resumed,
 * would not know of another owner. */
static bool is_surely_down(const struct incident *incident, const struct why_query *query)
{
	const struct journal_entry *last = incident->next != NULL ? incident->next : incident->loss;
	if (query->is_majority)
		return true;
	if (!query->is_running || last == NULL || strcmp(entry_owner(last), query->self) != 0)
		return false;
	for (; last < incident->entries + incident->count; last++)
		if (strcmp(last->member, query->self) == 0 &&
		    strcmp(last->role, incident->role) == 0 &&
		    (entry_is(last, "lease-over") || entry_is(last, "released")))
			return false;
	return true;
}

static void write_cause(const struct incident *incident, const struct why_query *query,
                        const struct account *account, char *out)
{
	const char *role = incident->role, *from = incident->from, *to = last_owner(incident);
	if (has_stayed(incident, query)) {
		describe(out,
		         "%s is still on %s as far as %s knows, but this member cannot reach that "
		         "node: no outage is known",
		         role, from, query->self);
		return;
	}
	if (is_up_elsewhere(incident, query))
		describe(out, "%s is on %s now%s; before that", role, query->owner,
		         query->is_unheard ? ", according to the witness" : "");
	else if (!incident->is_over && is_surely_down(incident, query))
		describe(out, "%s is down", role);
	else if (!incident->is_over)
		describe(out, "%s has no owner, as far as member %s knows", role, query->self);
	else if (from[0] == '\0')
		describe(out, "%s started on %s", role, to);
	else if (incident->next == NULL)
		describe(out, "%s stayed on %s, and was interrupted", role, from);
	else if (strcmp(from, to) == 0)
		describe(out, "%s was interrupted on %s", role, to);
	else
		describe(out, "%s went from %s to %s", role, from, to);
	describe(out, ": %s", account->text);
}

static void write_outage(const struct incident *incident, const struct why_query *query, char *out)
{
	static const char *const onsets[] = {
	    [ONSET_UNKNOWN] = "the first sign of it",
	    [ONSET_STOP] = "the first resource that stopped on ",
	    [ONSET_CHECK] = "a resource failure between two health checks on ",
	    [ONSET_SILENCE] = "the loss of contact with ",
	    [ONSET_LEASE] = "the end of the role's lease on ",
	};
	const bool is_over = incident->is_over, is_known = incident->onset != ONSET_UNKNOWN;
	const struct window began = incident->began;
	const struct window ended =
	    is_over ? incident->ended : (struct window){query->now_ms, query->now_ms};
	const int64_t doubt_ms =
	    (began.latest_ms - began.earliest_ms + ended.latest_ms - ended.earliest_ms + 1) / 2;
	/* Write no length unless the journals show the role up again or it is certainly still down:
	 * a member that was away learns of the next owner long after the election. */
	if (is_over ? !incident->is_up
	            : !is_surely_down(incident, query) || is_up_elsewhere(incident, query))
		return;
	describe(out, "%s %s down for %s", incident->role, is_over ? "was" : "has been",
	         is_known ? "" : "at least ");
	describe_span(out, middle_of(ended) - middle_of(began));
	if (doubt_ms >= DOUBT_MS) {
		describe(out, ", give or take ");
		describe_span(out, doubt_ms);
	}
	describe(out, ": %s %s%s", is_over ? "from" : "since", onsets[incident->onset],
	         is_known ? incident->from : "");
	if (is_over)
		describe(out, " until it was up on %s", last_owner(incident));
	describe(out, ".");
}

/* Adds how long the clients waited that could still reach a cut-off owner. No member can know
 * whether clients were cut off too. */
static void write_partition(const struct incident *incident, char *out)
{
	const struct journal_entry *loss = incident->loss;
	if (incident->onset != ONSET_SILENCE || !incident->is_up || loss == NULL ||
	    incident->was_unattended || incident_index(incident, loss) >= incident->end ||
	    incident_pause(incident) != NULL)
		return;
	describe(out, "\nClients that could still reach %s were served longer, and waited ",
	         incident->from);
	describe_span(out, middle_of(incident->ended) - loss->time_ms);
	describe(out, ".");
}

/* Writes a summary such as "2 attempts to start the role failed: app on beta, db on alpha." */
static void write_attempts(const struct incident *incident, char *out)
{
	struct place {
		const struct journal_entry *entry;
		unsigned count;
	} places[PLACES_MAX + 1] = {{0}};
	unsigned count = 0;
	for (size_t i = incident->sign + 1; i < incident->end; i++) {
		const struct journal_entry *entry = &incident->entries[i];
		struct place *place = places;
		if (!incident_is_attempt(incident, i))
			continue;
		while (place < places + PLACES_MAX && place->entry != NULL &&
		       (strcmp(place->entry->member, entry->member) != 0 ||
		        strcmp(place->entry->resource, entry->resource) != 0))
			place++;
		*place = (struct place){entry, place->count + 1};
		count++;
	}
	if (count == 0)
		return;
	describe(out, "%u attempt%s to start the role failed:", count, count == 1 ? "" : "s");
	for (unsigned i = 0; i < PLACES_MAX && places[i].entry != NULL; i++) {
		const struct journal_entry *entry = places[i].entry;
		describe(out, "%s %s on %s", i == 0 ? "" : ",",
		         entry->resource[0] != '\0' ? entry->resource : "the hook", entry->member);
		if (places[i].count > 1)
			describe(out, " (%u times)", places[i].count);
	}
	describe(out, "%s.", places[PLACES_MAX].count > 0 ? ", and others" : "");
}

static void write_more(const struct incident *incident, const struct account *account, char *out)
{
	const char *members[3 + MEMBERS_MAX] = {incident->from, last_owner(incident),
	                                        account->asked_on};
	size_t count = 3;
	for (size_t i = incident->sign; i < incident->end && count < 3 + MEMBERS_MAX; i++) {
		const struct journal_entry *entry = &incident->entries[i];
		if (entry_is(entry, "owner-seen") && strcmp(entry->role, incident->role) == 0 &&
		    strcmp(entry->peer, members[count - 1]) != 0)
			members[count++] = entry->peer;
	}
	for (size_t i = 0; i < count; i++) {
		bool is_named = members[i][0] == '\0' || incident_has_journal(incident, members[i]);
		for (size_t j = 0; j < i; j++)
			is_named = is_named || strcmp(members[i], members[j]) == 0;
		if (!is_named)
			describe(out, "%s%s",
			         out[0] == '\0' ? "No journal could be fetched from " : " or ",
			         members[i]);
	}
	if (out[0] != '\0')
		describe(out, ".");
	if (incident->is_over && !incident->is_up && incident->from[0] != '\0' &&
	    entry_is(incident->next, "owner-seen") &&
	    incident_has_journal(incident, last_owner(incident)))
		describe(out, "%sThe journal of %s does not record when the role started there.",
		         out[0] != '\0' ? "\n" : "", last_owner(incident));
	if (incident->onset == ONSET_UNKNOWN &&
	    incident_is_cut(incident, incident->from, incident->first))
		describe(out, "%sOlder entries of the journal of %s are not available.",
		         out[0] != '\0' ? "\n" : "", incident->from);
}

/* Returns when the outage ended, or 0. If only the status shows that the role is up, the outage
 * lasted at least until its last step. */
static int64_t find_ending(const struct incident *incident, const struct why_query *query,
                           const struct why *why)
{
	int64_t ms = why->time_ms;
	if (incident->is_over)
		ms = middle_of(incident->ended);
	else if (!is_up_elsewhere(incident, query))
		return 0;
	else if (why->steps.count > 0)
		ms = why->steps.entries[why->steps.count - 1]->time_ms;
	return ms > why->time_ms ? ms : why->time_ms;
}

void why_describe(const struct incident *incident, const struct why_query *query, struct why *why)
{
	struct account account;
	memset(why, 0, sizeof *why);
	account_make(incident, &account);
	write_cause(incident, query, &account, why->cause);
	why->time_ms = middle_of(incident->began);
	find_steps(incident, account.command, &why->steps);
	write_attempts(incident, why->attempts);
	if (incident->from[0] != '\0' || why->attempts[0] != '\0')
		write_outage(incident, query, why->outage);
	write_partition(incident, why->outage);
	write_more(incident, &account, why->more);
	why->is_whole = incident->is_up;
	why->role = incident->role;
	why->from = incident->from;
	why->to = is_up_elsewhere(incident, query) ? query->owner
	          : incident->is_over              ? last_owner(incident)
	                                           : "";
	why->user = account.command != NULL ? account.command->user : "";
	why->ended_ms = find_ending(incident, query, why);
	why->is_planned = account.is_planned;
	why->code = account.code;
	why->is_doubtful = has_stayed(incident, query);
	why->is_uncertain = why->ended_ms == 0 && query->is_owner_unknown;
	why->severity =
	    summary_of_outage(&(struct outage_facts){.is_planned = why->is_planned,
	                                             .is_recorded = why->code != CAUSE_UNKNOWN,
	                                             .is_uncertain = why->is_uncertain});
}

bool why_explain(const struct journal_entry *entries, size_t count, const struct why_query *query,
                 struct why *why)
{
	struct incident incident;
	memset(why, 0, sizeof *why);
	if (!outage_find(entries, count, query->role, query->at_ms, &incident))
		return false;
	why_describe(&incident, query, why);
	return true;
}

const char *why_step_text(const struct why *why, const struct journal_entry *step)
{
	const size_t head = strlen(why->role);
	if (strncmp(step->text, why->role, head) == 0 && strncmp(step->text + head, ": ", 2) == 0)
		return step->text + head + 2;
	return step->text;
}
