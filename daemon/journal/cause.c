/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An owner that loses a role knows why. Others see only what it does, and whether it can be heard.
 */
#include "daemon/journal/cause.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

enum {
	/* What led to the end of a lease happened at most so long before it. */
	NEAR_MS = 10000,
	/* Between a command and what it does. */
	COMMAND_MS = 30000,
};

static void say(struct cause *cause, const char *format, ...) __attribute__((format(printf, 2, 3)));

static void say(struct cause *cause, const char *format, ...)
{
	const size_t used = strlen(cause->text);
	va_list arguments;
	va_start(arguments, format);
	(void)vsnprintf(cause->text + used, sizeof cause->text - used, format, arguments);
	va_end(arguments);
}

static size_t index_of(const struct incident *incident, const struct journal_entry *entry)
{
	return (size_t)(entry - incident->entries);
}

static bool is_near(const struct journal_entry *earlier, const struct journal_entry *later,
                    int64_t ms)
{
	return earlier != NULL && earlier <= later && entry_ms_between(earlier, later) <= ms;
}

static bool is_later(const struct journal_entry *entry, const struct journal_entry *than)
{
	return entry != NULL && (than == NULL || entry > than);
}

/* What stands behind "web: " or "resource app: " in a line of the log. */
static const char *after_name(const char *text)
{
	const char *colon = strstr(text, ": ");
	return colon == NULL ? text : colon + 2;
}

/* --- operators */

/* What was typed last and has to do with the entry; NULL: nothing is known. `about`: the role or
 * the node that it names; `asked`: the entry that names the member where it was typed, if one does.
 * The commands of other members may stand among the entries, see why.h. */
static const struct journal_entry *command_before(const struct incident *incident,
                                                  const struct journal_entry *entry,
                                                  const char *verb, const char *about,
                                                  const struct journal_entry *asked)
{
	const struct journal_entry *first = incident->entries + incident->first;
	for (const struct journal_entry *at = entry; at > first; at--) {
		const struct journal_entry *command = at - 1;
		if (!is_near(command, entry, COMMAND_MS))
			return NULL;
		if (entry_is(command, "command") && strcmp(command->reason, verb) == 0 &&
		    (asked->asked_on[0] == '\0' || strcmp(command->member, asked->asked_on) == 0) &&
		    (strcmp(command->role, about) == 0 || strcmp(command->peer, about) == 0))
			return command;
	}
	return NULL;
}

/* "moved by root, on w1"; `asked`: the entry that names the member; `command`: as above. */
static void say_who(struct cause *cause, const struct incident *incident, const char *did,
                    const struct journal_entry *asked, const struct journal_entry *command)
{
	const char *where = asked->asked_on[0] != '\0' ? asked->asked_on
	                    : command != NULL          ? command->member
	                                               : incident->self;
	cause->is_certain = command != NULL && command->user[0] != '\0';
	say(cause, "%s by %s", did, cause->is_certain ? command->user : "an operator");
	if (asked->asked_on[0] != '\0' || command != NULL)
		say(cause, ", on %s", where);
	if (strcmp(where, incident->self) != 0)
		cause->knows_more = where;
}

/* --- as its owner saw it */

static void say_move(struct cause *cause, const struct incident *incident,
                     const struct journal_entry *loss)
{
	const size_t end = index_of(incident, loss);
	const struct journal_entry *paused = incident_last(incident, end, "paused", NULL);
	const struct journal_entry *resumed = incident_last(incident, end, "resumed", NULL);
	if (!is_later(paused, resumed)) {
		say_who(cause, incident, "it was moved", loss,
		        command_before(incident, loss, "move", incident->role, loss));
		return;
	}
	say(cause, "%s was ", incident->self);
	say_who(cause, incident, "drained", paused,
	        command_before(incident, loss, "pause", incident->self, paused));
}

static void say_stop(struct cause *cause, const struct incident *incident,
                     const struct journal_entry *loss)
{
	const struct journal_entry *wanted =
	    incident_last(incident, index_of(incident, loss), "wanted", NULL);
	const struct journal_entry *asked = wanted == NULL ? loss : wanted;
	say_who(cause, incident, "it was stopped", asked,
	        command_before(incident, loss, "stop", incident->role, asked));
}

static void say_failure(struct cause *cause, const struct incident *incident,
                        const struct journal_entry *loss)
{
	const size_t end = index_of(incident, loss);
	const struct journal_entry *failed = incident_last(incident, end, "resource-failed", NULL);
	say(cause, "it failed on %s", incident->self);
	if (failed == NULL)
		return;
	if (journal_number(failed, "silent_ms") > 0)
		cause->loss = failed;
	if (incident_failed_before(incident, failed))
		say(cause, ", and its restarts were used up");
	say(cause, ": %s", failed->text);
}

static void say_unfit(struct cause *cause, const struct incident *incident,
                      const struct journal_entry *loss)
{
	const struct journal_entry *unable =
	    incident_last(incident, index_of(incident, loss), "unable", NULL);
	say(cause, "%s cannot run it", incident->self);
	if (unable != NULL)
		say(cause, ": %s", after_name(after_name(unable->text)));
}

static void say_shutdown(struct cause *cause, const struct incident *incident,
                         const struct journal_entry *loss)
{
	const char *how = incident_crash_loop(incident, loss) ? "kept crashing" : "was shut down";
	say(cause, "the daemon on %s %s", incident->self, how);
}

/* What is said of it in the log. */
static void say_reason(struct cause *cause, const struct incident *incident,
                       const struct journal_entry *loss)
{
	(void)incident;
	say(cause, "%s", after_name(after_name(loss->text)));
}

static const struct {
	const char *reason;
	void (*say)(struct cause *cause, const struct incident *incident,
	            const struct journal_entry *loss);
} releases[] = {
    {"move", say_move},   {"stop", say_stop},         {"failed", say_failure},
    {"unfit", say_unfit}, {"shutdown", say_shutdown}, {"", say_reason},
};

static void say_start(struct cause *cause, const struct incident *incident,
                      const struct journal_entry *started)
{
	static const struct {
		const char *reason, *before, *after;
	} starts[] = {
	    {"killed", "the daemon on ", " was killed or crashed"},
	    {"power-lost", "", " lost its power, crashed or was reset"},
	    {"watchdog", "", " was reset by its watchdog"},
	    {"boot", "", " was rebooted"},
	    {"", "the daemon on ", " was not running"},
	};
	size_t i = 0;
	while (starts[i].reason[0] != '\0' && strcmp(starts[i].reason, started->reason) != 0)
		i++;
	say(cause, "%s%s%s", starts[i].before, incident->self, starts[i].after);
}

/* Who has a majority of the voters and does not notice is cut off one way: the others do not hear
 * it. */
static void say_lease_over(struct cause *cause, const struct incident *incident,
                           const struct journal_entry *loss)
{
	const size_t end = index_of(incident, loss);
	const struct journal_entry *started = incident_last(incident, end, "daemon-started", NULL);
	const struct journal_entry *paused = incident_last(incident, end, "process-paused", NULL);
	const struct journal_entry *stood = incident_last(incident, end, "clock-stood", NULL);
	const struct journal_entry *back = incident_next(incident, end, "quorum-back", NULL);
	const struct journal_entry *lost = incident_next(incident, end, "member-lost", NULL);
	const struct journal_entry *one_way = incident_next(incident, end, "member-one-way", NULL);
	const struct journal_entry *votes = incident_next(incident, end, "last-votes", NULL);
	/* A start or a pause before the last renewal did no harm. */
	const int64_t silent_ms = journal_number(loss, "silent_ms");
	const bool was_paused = is_near(paused, loss, silent_ms);
	if (is_near(started, loss, silent_ms < NEAR_MS ? silent_ms : NEAR_MS)) {
		say_start(cause, incident, started);
	} else if (was_paused || is_near(stood, loss, NEAR_MS)) {
		say(cause, "%s stood still: %s", incident->self,
		    (was_paused ? paused : stood)->text);
	} else if (votes != NULL && votes->epoch == loss->epoch &&
	           strcmp(votes->reason, "late") == 0) {
		say(cause,
		    "the timing is too short: votes reached %s too late for its lease of %u ms; "
		    "see `failoverd check --timing`",
		    incident->self, (unsigned)journal_number(votes, "lease_ms"));
	} else if (one_way != NULL && (back == NULL || one_way < back)) {
		say(cause,
		    "the network of %s worked one way only: the others did not hear it, although "
		    "it heard them",
		    incident->self);
	} else if (is_near(incident_last(incident, end, "member-lost", NULL), loss, NEAR_MS) ||
	           (lost != NULL && (back == NULL || lost < back))) {
		say(cause, "%s was cut off from the other members", incident->self);
	} else {
		say(cause, "%s had no quorum: the others did not hear it, or not in time",
		    incident->self);
	}
}

static void say_own_loss(struct cause *cause, const struct incident *incident,
                         const struct journal_entry *loss)
{
	cause->loss = loss;
	if (entry_is(loss, "lease-over")) {
		say_lease_over(cause, incident, loss);
		return;
	}
	if (entry_is(loss, "stalled")) {
		say(cause, "its resources on %s did not answer any more", incident->self);
		return;
	}
	size_t i = 0;
	while (releases[i].reason[0] != '\0' && strcmp(releases[i].reason, loss->reason) != 0)
		i++;
	releases[i].say(cause, incident, loss);
}

/* The first one: a forced release may follow an orderly one. */
static const struct journal_entry *own_loss(const struct incident *incident)
{
	static const char *const events[] = {"releasing", "lease-over", "stalled"};
	const struct journal_entry *first = NULL;
	for (size_t i = 0; i < sizeof events / sizeof events[0]; i++) {
		const struct journal_entry *found =
		    incident_next(incident, incident->first, events[i], NULL);
		if (found != NULL && index_of(incident, found) <= incident->turn &&
		    (first == NULL || found < first))
			first = found;
	}
	return first;
}

static void explain_as_owner(struct cause *cause, const struct incident *incident)
{
	const struct journal_entry *loss = own_loss(incident);
	const struct journal_entry *started =
	    incident_last(incident, incident->turn, "daemon-started", NULL);
	if (loss != NULL)
		say_own_loss(cause, incident, loss);
	else if (started != NULL)
		say_start(cause, incident, started);
	else
		say(cause, "another node won it at a higher epoch");
}

/* --- as another member saw it */

static void say_silence(struct cause *cause, const struct incident *incident,
                        const struct journal_entry *lost)
{
	const struct journal_entry *back =
	    incident_next(incident, index_of(incident, lost), "member-back", incident->from);
	cause->loss = lost;
	cause->knows_more = back == NULL ? "" : incident->from;
	say(cause, "%s fell silent", incident->from);
	if (back == NULL)
		say(cause, ", and was not heard since: it has no power, hangs, or is cut off");
	else if (journal_number(back, "incarnation") == journal_number(lost, "incarnation"))
		say(cause, "; its daemon did not end, so its network was interrupted, or the host "
		           "stood still");
	else
		say(cause, "; its daemon started anew later, so it or its host had failed");
}

static void say_hand_over(struct cause *cause, const struct incident *incident)
{
	static const struct {
		const char *word, *text;
	} reasons[] = {
	    {"failed-here", "it failed on %s"},
	    {"paused", "%s was drained"},
	    {"leaving", "the daemon on %s was shut down"},
	    {"resource-unfit", "%s cannot run it"},
	    {"not-heard-on-network", "%s was not heard on the network of its address"},
	    {"constraint", "another role does not allow it on %s"},
	};
	const struct journal_entry *candidates =
	    incident_last(incident, incident->turn + 1, "candidates", NULL);
	const struct journal_entry *turn = &incident->entries[incident->turn];
	const struct journal_entry *drained =
	    command_before(incident, turn, "pause", incident->from, turn);
	const struct journal_entry *moved =
	    command_before(incident, turn, "move", incident->role, turn);
	cause->knows_more = incident->from;
	if (drained != NULL) {
		say(cause, "%s was ", incident->from);
		say_who(cause, incident, "drained", turn, drained);
		return;
	}
	for (size_t i = 0; i < sizeof reasons / sizeof reasons[0]; i++) {
		if (!entry_calls_node(candidates, incident->from, reasons[i].word))
			continue;
		const char *gap = strstr(reasons[i].text, "%s");
		say(cause, "%.*s%s%s", (int)(gap - reasons[i].text), reasons[i].text,
		    incident->from, gap + 2);
		return;
	}
	if (moved != NULL)
		say_who(cause, incident, "it was moved", turn, moved);
	else
		say(cause, "%s released it", incident->from);
}

static void explain_as_other(struct cause *cause, const struct incident *incident)
{
	const struct journal_entry *unowned = incident_first_unowned(incident);
	/* What becomes of the owner after it has let go is not the cause. */
	const size_t end = unowned != NULL && index_of(incident, unowned) < incident->turn
	                       ? index_of(incident, unowned)
	                       : incident->turn;
	const char *from = incident->from;
	const struct journal_entry *lost = incident_last(incident, end, "member-lost", from);
	const struct journal_entry *back = incident_last(incident, end, "member-back", from);
	const struct journal_entry *leaving = incident_last(incident, end, "member-leaving", from);
	const struct journal_entry *one_way = incident_last(incident, end, "member-one-way", from);
	/* It was fenced because of what is explained here: later, as a rule. */
	const struct journal_entry *fenced =
	    incident_last(incident, incident->turn, "fenced", from);
	const struct journal_entry *off =
	    incident_last(incident, incident->turn, "found-off", from);
	if (is_later(leaving, back)) {
		cause->knows_more = from;
		say(cause, "the daemon on %s was shut down", from);
	} else if (is_later(off, back)) {
		cause->loss = off;
		say(cause, "%s fell silent, and its fence agent found it powered off", from);
	} else if (is_later(lost, back)) {
		say_silence(cause, incident, lost);
		if (is_later(fenced, lost))
			say(cause, "; it was fenced");
	} else if (is_later(one_way, back)) {
		cause->loss = one_way;
		cause->knows_more = from;
		say(cause, "%s was heard, but did not hear the others", from);
	} else {
		say_hand_over(cause, incident);
	}
}

/* --- all of them */

static void explain_restart(struct cause *cause, const struct incident *incident)
{
	cause->loss = incident_last(incident, incident->turn + 1, "resource-failed", NULL);
	if (cause->loss != NULL)
		say(cause, "%s", cause->loss->text);
}

/* Why this node does not take it either. */
static void say_obstacle(struct cause *cause, const struct incident *incident)
{
	const struct journal_entry *turn = &incident->entries[incident->turn];
	if (entry_is(turn, "unowned"))
		say(cause, "; %s cannot acquire it: %s", incident->self,
		    after_name(after_name(turn->text)));
}

void cause_find(const struct incident *incident, struct cause *cause)
{
	*cause = (struct cause){.knows_more = ""};
	if (incident->kind == INCIDENT_RESTARTED)
		explain_restart(cause, incident);
	else if (incident->from[0] == '\0')
		say(cause, "nobody owned it before, as far as this journal reaches");
	else if (strcmp(incident->from, incident->self) == 0)
		explain_as_owner(cause, incident);
	else
		explain_as_other(cause, incident);
	if (incident->kind == INCIDENT_DOWN && strcmp(incident->from, incident->self) != 0)
		say_obstacle(cause, incident);
}
