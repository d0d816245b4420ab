/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Puts the cause of an outage into words. The owner's journal says why the owner lost the role.
 * Without that journal, the others show only what the owner did and whether it was reachable.
 */
#include "tools/history/outage.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

enum {
	/* A command is taken as the cause of an event only if it came at most this long before. */
	COMMAND_MS = 30000,
	/* The tolerance between members' times: clocks are compared to within half a round trip. */
	COMPARED_MS = 20,
};

__attribute__((format(__printf__, 2, 3))) static void describe(struct cause *cause,
                                                               const char *format, ...)
{
	const size_t used = strlen(cause->text);
	va_list arguments;
	va_start(arguments, format);
	(void)vsnprintf(cause->text + used, sizeof cause->text - used, format, arguments);
	va_end(arguments);
}

/* Returns the previous owner's last `event` entry before `entry`, or NULL. */
static const struct journal_entry *own_last(const struct incident *incident,
                                            const struct journal_entry *entry, const char *event)
{
	return incident_last(incident, incident_index(incident, entry),
	                     (struct wanted_entry){event, incident->from, NULL});
}

static const struct journal_entry *own_next(const struct incident *incident,
                                            const struct journal_entry *entry, const char *event)
{
	return incident_next(incident, incident_index(incident, entry),
	                     (struct wanted_entry){event, incident->from, NULL});
}

static bool is_near(const struct journal_entry *earlier, const struct journal_entry *later,
                    int64_t ms)
{
	return earlier != NULL && earlier <= later && later->time_ms - earlier->time_ms <= ms;
}

static bool is_later(const struct journal_entry *entry, const struct journal_entry *than)
{
	return entry != NULL && (than == NULL || entry > than);
}

/* Returns the part of a log line after its "web: " or "resource app: " prefix. */
static const char *after_name(const char *text)
{
	const char *colon = strstr(text, ": ");
	return colon == NULL ? text : colon + 2;
}

/* --- operators */

/* Returns the last `action` command that can have caused the entry, or NULL. The command must name
 * the role or node `about`, unless that is NULL, and must have been run on the member `asked_on`,
 * unless that is "". */
static const struct journal_entry *command_before(const struct incident *incident,
                                                  const struct journal_entry *entry,
                                                  const char *action, const char *about,
                                                  const char *asked_on)
{
	const struct journal_entry *at = entry, *end = incident->entries + incident->count;
	while (at < end && at->time_ms <= entry->time_ms + COMPARED_MS)
		at++;
	for (; at > incident->entries && at[-1].time_ms >= entry->time_ms - COMMAND_MS; at--) {
		const struct journal_entry *command = at - 1;
		if (entry_is(command, "command") && strcmp(command->reason, action) == 0 &&
		    (asked_on[0] == '\0' || strcmp(command->member, asked_on) == 0) &&
		    (about == NULL || strcmp(command->role, about) == 0 ||
		     strcmp(command->peer, about) == 0))
			return command;
	}
	return NULL;
}

/* Appends who gave the command, as in "moved by root, on w1". `asked` is the entry that the command
 * caused; `action` is the command's name, and `about` the role or node that it names, or NULL for
 * any. */
static void describe_who(struct cause *cause, const struct incident *incident, const char *did,
                         const struct journal_entry *asked, const char *action, const char *about)
{
	const struct journal_entry *command =
	    command_before(incident, asked, action, about, asked->asked_on);
	cause->command = command;
	cause->asked_on = command != NULL ? command->member : asked->asked_on;
	describe(cause, "%s by %s", did,
	         command != NULL && command->user[0] != '\0' ? command->user : "an operator");
	if (cause->asked_on[0] != '\0')
		describe(cause, ", on %s", cause->asked_on);
}

/* --- from the owner's journal */

static void describe_move(struct cause *cause, const struct incident *incident,
                          const struct journal_entry *loss)
{
	struct incident whole = *incident;
	whole.first = 0; /* search all entries: a pause may precede the role's start */
	const struct journal_entry *paused = own_last(&whole, loss, "paused");
	if (!is_later(paused, own_last(&whole, loss, "resumed"))) {
		describe_who(cause, incident, "it was moved", loss, "move", incident->role);
		return;
	}
	describe(cause, "%s was ", incident->from);
	describe_who(cause, incident, "drained", paused, "pause", incident->from);
}

static void describe_stop(struct cause *cause, const struct incident *incident,
                          const struct journal_entry *loss)
{
	const struct journal_entry *wanted = own_last(incident, loss, "wanted");
	describe_who(cause, incident, "it was stopped", wanted == NULL ? loss : wanted, "stop",
	             incident->role);
}

/* Returns whether the resource in `failed` had already failed during the same ownership. */
static bool failed_before(const struct incident *incident, const struct journal_entry *failed)
{
	for (const struct journal_entry *entry = incident->entries; entry < failed; entry++)
		if (entry_is(entry, "resource-failed") && entry->epoch == failed->epoch &&
		    strcmp(entry->role, failed->role) == 0 &&
		    strcmp(entry->resource, failed->resource) == 0)
			return true;
	return false;
}

/* Whether the resource of `failed` was up again on the owner at `loss`. */
static bool has_recovered(const struct incident *incident, const struct journal_entry *failed,
                          const struct journal_entry *loss)
{
	const struct journal_entry *up = own_last(incident, loss, "resource-up");
	while (is_later(up, failed) && strcmp(up->resource, failed->resource) != 0)
		up = own_last(incident, up, "resource-up");
	return is_later(up, failed);
}

static void describe_failure(struct cause *cause, const struct incident *incident,
                             const struct journal_entry *loss)
{
	const struct journal_entry *failed = own_last(incident, loss, "resource-failed");
	while (failed != NULL && !entry_is_failure(failed))
		failed = own_last(incident, failed, "resource-failed");
	describe(cause, "it failed on %s", incident->from);
	if (failed == NULL || has_recovered(incident, failed, loss))
		return;
	if (failed_before(incident, failed))
		describe(cause, ", and its restarts were used up");
	describe(cause, ": %s", failed->text);
}

static void describe_unfit(struct cause *cause, const struct incident *incident,
                           const struct journal_entry *loss)
{
	const struct journal_entry *unable = own_last(incident, loss, "unable");
	describe(cause, "%s cannot run the role", incident->from);
	if (is_later(unable, own_last(incident, loss, "fit")))
		describe(cause, ": %s", after_name(after_name(unable->text)));
}

/* Whether the text ends a clause with "of ROLE", as in "only on the node of db; next is beta". */
static bool names_role(const char *text, const char *role)
{
	const size_t length = strlen(role);
	for (const char *at = text; length > 0 && (at = strstr(at, " of ")) != NULL; at += 4)
		if (strncmp(at + 4, role, length) == 0 &&
		    (at[4 + length] == '\0' || at[4 + length] == ';'))
			return true;
	return false;
}

/* Returns the entry with the penalty that the node of `loss` had for the role at that moment, or
 * NULL. The entry may be older than the ownership, but not older than the daemon, which reports
 * penalties again when it starts. */
static const struct journal_entry *penalty_at(const struct incident *incident,
                                              const struct journal_entry *loss, const char *role)
{
	for (const struct journal_entry *at = loss; at-- > incident->entries;) {
		const bool is_of_role = strcmp(at->role, role) == 0;
		if (strcmp(at->member, loss->member) != 0)
			continue;
		if (entry_is(at, "daemon-started") || (is_of_role && entry_is(at, "penalty-gone")))
			break;
		if (is_of_role && entry_is(at, "penalty"))
			return at;
	}
	return NULL;
}

/* Returns the role's penalty entry, or else that of the first follower that left with the role and
 * had a penalty. */
static const struct journal_entry *find_penalty(const struct incident *incident,
                                                const struct journal_entry *loss)
{
	const struct journal_entry *found = penalty_at(incident, loss, loss->role);
	const struct journal_entry *end = incident->entries + incident->count;
	for (const struct journal_entry *at = loss;
	     found == NULL && at < end && is_near(loss, at, COMMAND_MS); at++)
		if (entry_is(at, "releasing") && strcmp(at->member, loss->member) == 0 &&
		    names_role(at->text, loss->role))
			found = penalty_at(incident, loss, at->role);
	return found;
}

static void describe_penalty(struct cause *cause, const struct incident *incident,
                             const struct journal_entry *loss)
{
	const struct journal_entry *penalty = find_penalty(incident, loss);
	describe(cause, "%s had a lower penalty for failing probes than %s", loss->peer,
	         incident->from);
	if (penalty == NULL)
		return;
	describe(cause, ", which had a penalty of %u",
	         (unsigned)journal_number(penalty, "penalty"));
	if (strcmp(penalty->role, loss->role) != 0)
		describe(cause, " for %s", penalty->role);
	describe(cause, ": %s", after_name(after_name(penalty->text)));
}

static void describe_shutdown(struct cause *cause, const struct incident *incident,
                              const struct journal_entry *loss)
{
	struct incident whole = *incident;
	whole.first = 0;
	const struct journal_entry *started = own_last(&whole, loss, "daemon-started");
	const bool is_loop = started != NULL && strcmp(started->reason, "crash-loop") == 0;
	describe(cause, "the daemon on %s %s", incident->from,
	         is_loop ? "kept crashing" : "was shut down");
}

/* Appends the reason for the loss in the words of the log line. */
static void describe_reason(struct cause *cause, const struct incident *incident,
                            const struct journal_entry *loss)
{
	(void)incident;
	describe(cause, "%s", after_name(after_name(loss->text)));
}

static void describe_start(struct cause *cause, const struct journal_entry *started)
{
	static const struct {
		const char *reason, *before, *after;
	} starts[] = {
	    {"killed", "the daemon on ", " was killed or crashed"},
	    {"power-lost", "", " lost power, crashed or was reset"},
	    {"watchdog", "", " was reset by its watchdog"},
	    {"boot", "", " was rebooted"},
	    {"", "the daemon on ", " was not running"},
	};
	size_t i = 0;
	while (starts[i].reason[0] != '\0' && strcmp(starts[i].reason, started->reason) != 0)
		i++;
	describe(cause, "%s%s%s", starts[i].before, started->member, starts[i].after);
}

/* Explains why the owner's lease expired. An owner that hears the voters but gets no votes is cut
 * off in one direction. */
static void describe_lease_over(struct cause *cause, const struct incident *incident,
                                const struct journal_entry *loss)
{
	const char *from = incident->from;
	const struct journal_entry *started = incident_restart(incident);
	const struct journal_entry *absent = incident_absent_voter(incident);
	const struct journal_entry *paused = incident_pause(incident);
	const struct journal_entry *back = own_next(incident, loss, "quorum-back");
	const struct journal_entry *lost = own_next(incident, loss, "member-lost");
	const struct journal_entry *one_way = own_next(incident, loss, "member-one-way");
	if (started != NULL) {
		describe_start(cause, started);
	} else if (paused != NULL) {
		describe(cause, "%s was frozen: %s", from, paused->text);
	} else if (incident_votes_were_late(incident)) {
		describe(
		    cause,
		    "the lease is too short: votes reached %s too late for its lease of %u ms; see "
		    "`failoverd check --timing`",
		    from,
		    (unsigned)journal_number(own_next(incident, loss, "last-votes"), "lease_ms"));
	} else if (absent != NULL) {
		describe(cause, "%s lost its quorum: ", from);
		describe_start(cause, absent);
	} else if (one_way != NULL && (back == NULL || one_way < back)) {
		describe(
		    cause,
		    "the network of %s worked one way only: the others did not hear it, although "
		    "it heard them",
		    from);
	} else if (is_near(own_last(incident, loss, "member-lost"), loss, INCIDENT_NEAR_MS) ||
	           (lost != NULL && (back == NULL || lost < back))) {
		describe(cause, "%s was cut off from the other members", from);
	} else {
		describe(cause, "%s had no quorum: the others did not hear it, or not in time",
		         from);
	}
}

static void describe_release(struct cause *cause, const struct incident *incident,
                             const struct journal_entry *releasing)
{
	static const struct {
		const char *reason;
		void (*describe)(struct cause *cause, const struct incident *incident,
		                 const struct journal_entry *loss);
	} releases[] = {
	    {"move", describe_move},         {"stop", describe_stop},
	    {"failed", describe_failure},    {"unfit", describe_unfit},
	    {"shutdown", describe_shutdown}, {"penalty", describe_penalty},
	    {"", describe_reason},
	};
	size_t i = 0;
	while (releases[i].reason[0] != '\0' && strcmp(releases[i].reason, releasing->reason) != 0)
		i++;
	releases[i].describe(cause, incident, releasing);
	cause->is_planned = strcmp(releasing->reason, "move") == 0 ||
	                    strcmp(releasing->reason, "stop") == 0 ||
	                    strcmp(releasing->reason, "failback") == 0;
	cause->successor = releasing->peer;
}

/* Explains `entry`, which records the owner's decision to stop the role. */
static void describe_decision(struct cause *cause, const struct incident *incident,
                              const struct journal_entry *entry)
{
	cause->is_planned = entry_is(entry, "restarting") || strcmp(entry->reason, "edit") == 0;
	cause->successor = incident->from;
	if (entry_is(entry, "releasing"))
		describe_release(cause, incident, entry);
	else if (entry_is(entry, "restarting"))
		describe_who(cause, incident, "it was restarted", entry, "restart", NULL);
	else if (entry_is(entry, "stalled"))
		describe(cause, "the role's resources on %s stopped responding", incident->from);
	else if (entry_is(entry, "lease-over"))
		describe_lease_over(cause, incident, entry);
	else
		describe_reason(cause, incident, entry);
}

/* Returns the event of another role that made `entry` stop this role, or NULL if none is known. */
static const struct journal_entry *find_leader(const struct incident *incident,
                                               const struct journal_entry *entry)
{
	static const char *const events[] = {"releasing", "lease-over", "stalled", "restarting",
	                                     NULL};
	const bool is_shared = strcmp(entry->reason, "shared") == 0;
	if (!is_shared && strcmp(entry->reason, "leader") != 0 &&
	    strcmp(entry->reason, "constraint") != 0)
		return NULL;
	for (const struct journal_entry *at = entry; at-- > incident->entries;) {
		if (!is_near(at, entry, COMMAND_MS))
			break;
		if (strcmp(at->member, entry->member) != 0 || strcmp(at->role, entry->role) == 0)
			continue;
		const bool is_interruption =
		    entry_is(at, "interrupted") &&
		    (strcmp(at->reason, "failed") == 0 || strcmp(at->reason, "stopped") == 0 ||
		     strcmp(at->reason, "reload") == 0 || strcmp(at->reason, "edit") == 0);
		if (is_shared ? entry_is(at, "restarting") ||
		                    (is_interruption && strcmp(at->resource, entry->resource) == 0)
		              : names_role(entry->text, at->role) &&
		                    (is_interruption || entry_is_any(at, events)))
			return at;
	}
	return NULL;
}

/* Returns the entry of the decision that led to the first resource stopping or failing. */
static const struct journal_entry *find_decision(const struct incident *incident)
{
	const struct journal_entry *loss = incident->loss;
	const struct journal_entry *before = own_last(incident, loss, "releasing");
	const struct journal_entry *after = own_next(incident, loss, "releasing");
	const struct journal_entry *restarting = own_last(incident, loss, "restarting");
	if (entry_is(loss, "lease-over") || entry_is(loss, "stalled"))
		return loss;
	if (before != NULL && strcmp(loss->reason, "failed") != 0)
		return before;
	if (strcmp(loss->reason, "restart") == 0 && restarting != NULL)
		return restarting;
	if (after != NULL && incident_index(incident, after) < incident->end &&
	    after->epoch == incident->epoch &&
	    (strcmp(after->reason, loss->reason) == 0 || strcmp(loss->reason, "release") == 0))
		return after;
	return loss;
}

/* If `entry` releases this role for the sake of a follower, as in "api, which must run with this
 * role, can run only on another node", adds the failure that had stopped the follower here. */
static void describe_follower(struct cause *cause, const struct incident *incident,
                              const struct journal_entry *entry)
{
	const char *text = after_name(after_name(entry->text));
	const char *end = strstr(text, ", which ");
	char role[NAME_BYTES];
	struct incident its = *incident;

	if (strcmp(entry->reason, "constraint") != 0 || end == NULL)
		return;
	(void)snprintf(role, sizeof role, "%.*s", (int)(end - text), text);
	its.role = role;
	its.loss = own_last(&its, entry, "releasing");
	if (its.loss == NULL || strcmp(its.loss->reason, "failed") != 0)
		return;
	its.epoch = its.loss->epoch;
	describe(cause, "; role %s had stopped because ", role);
	describe_failure(cause, &its, its.loss);
}

static void explain_by_owner(struct cause *cause, const struct incident *incident)
{
	const struct journal_entry *decision = find_decision(incident);
	const struct journal_entry *leader = find_leader(incident, decision);
	struct incident its = *incident;
	if (incident->silence != NULL && !entry_is(decision, "lease-over")) {
		describe(cause, "%s was cut off from the other members", incident->from);
	} else if (leader != NULL) {
		its.role = leader->role;
		its.loss = leader;
		its.epoch = leader->epoch;
		describe(cause, "it had to stop together with role %s: ", leader->role);
		describe_decision(cause, &its, leader);
	} else {
		describe_decision(cause, incident, decision);
		describe_follower(cause, incident, decision);
	}
}

/* --- from the journals of the others */

/* Returns the last `event` entry about the owner, up to the first sign of the outage. */
static const struct journal_entry *seen_last(const struct incident *incident, const char *event)
{
	return incident_last(incident, incident->sign + 1,
	                     (struct wanted_entry){event, NULL, incident->from});
}

static void describe_silence(struct cause *cause, const struct incident *incident)
{
	const struct journal_entry *lost = incident->silence;
	const struct journal_entry *back =
	    incident_next(incident, incident_index(incident, lost),
	                  (struct wanted_entry){"member-back", lost->member, incident->from});
	describe(cause, "%s fell silent", incident->from);
	if (seen_last(incident, "found-off") != NULL &&
	    seen_last(incident, "found-off")->time_ms >= incident->began.earliest_ms)
		describe(cause, ", and its fence agent found it powered off");
	else if (back == NULL)
		describe(cause,
		         ", and has not been heard since: it is powered off, hung or cut off");
	else if (journal_number(back, "incarnation") == journal_number(lost, "incarnation"))
		describe(cause, "; its daemon kept running, so its network was interrupted, or the "
		                "host was frozen");
	else
		describe(cause, "; its daemon started again later, so it or its host had failed");
}

/* Returns whether a `candidates` entry, such as "web: nodes: alpha paused, beta ready", describes
 * the node with `word`. */
static bool calls_node(const struct journal_entry *candidates, const char *node, const char *word)
{
	char said[2 * NAME_BYTES + JOURNAL_WORD_BYTES];
	(void)snprintf(said, sizeof said, " %s %s", node, word);
	return candidates != NULL && strstr(candidates->text, said) != NULL;
}

/* Returns the last `stop` command for the role in this ownership, or NULL. The search has no time
 * limit: the first sign of the outage may be the next owner, long after the command. */
static const struct journal_entry *find_stop(const struct incident *incident)
{
	const struct wanted_entry any = {"command", NULL, NULL};
	const struct journal_entry *command = incident_last(incident, incident->sign + 1, any);
	while (command != NULL &&
	       (strcmp(command->reason, "stop") != 0 || command->role[0] == '\0'))
		command = incident_last(incident, incident_index(incident, command), any);
	return command;
}

/* Explains a release by an owner with which nothing was wrong: looks for an operator's `move` or
 * `stop` command. */
static void describe_by_command(struct cause *cause, const struct incident *incident)
{
	const struct journal_entry *sign = &incident->entries[incident->sign];
	const struct journal_entry *stop = find_stop(incident);
	const struct journal_entry *move =
	    command_before(incident, sign, "move", incident->role, "");
	/* A move from before this ownership only brought the role to the owner, and does not
	 * count. */
	const bool was_moved = move != NULL && incident_index(incident, move) >= incident->first;
	cause->is_planned = was_moved || stop != NULL;
	if (was_moved)
		describe_who(cause, incident, "it was moved", sign, "move", incident->role);
	else if (stop != NULL)
		describe_who(cause, incident, "it was stopped", stop, "stop", incident->role);
	else
		describe(cause, "%s released it", incident->from);
}

static void describe_hand_over(struct cause *cause, const struct incident *incident)
{
	static const struct {
		const char *word, *text;
	} reasons[] = {
	    {"failed-here", "it failed on %s"},
	    {"unreachable", "the heartbeats of %s did not arrive in time"},
	    {"paused", "%s was drained"},
	    {"leaving", "the daemon on %s was shut down"},
	    {"resource-unfit", "%s cannot run the role"},
	    {"not-heard-on-network",
	     "no heartbeats from %s arrived on the network of the role's address"},
	    {"not-listed", "the configuration no longer lets %s own the role"},
	    {"constraint", "a constraint with another role does not allow this role on %s"},
	};
	const struct journal_entry *sign = &incident->entries[incident->sign];
	const struct journal_entry *candidates = incident_last(
	    incident, incident->sign, (struct wanted_entry){"candidates", NULL, NULL});
	if (is_later(command_before(incident, sign, "pause", incident->from, ""),
	             command_before(incident, sign, "resume", incident->from, ""))) {
		describe(cause, "%s was ", incident->from);
		describe_who(cause, incident, "drained", sign, "pause", incident->from);
		cause->is_planned = true;
		return;
	}
	for (size_t i = 0; i < sizeof reasons / sizeof reasons[0]; i++) {
		if (!calls_node(candidates, incident->from, reasons[i].word))
			continue;
		const char *gap = strstr(reasons[i].text, "%s");
		describe(cause, "%.*s%s%s", (int)(gap - reasons[i].text), reasons[i].text,
		         incident->from, gap + 2);
		return;
	}
	describe_by_command(cause, incident);
}

static void explain_by_others(struct cause *cause, const struct incident *incident)
{
	const struct journal_entry *started = incident_restart(incident);
	const struct journal_entry *back = seen_last(incident, "member-back");
	if (started != NULL)
		describe_start(cause, started);
	else if (incident->silence != NULL)
		describe_silence(cause, incident);
	else if (is_later(seen_last(incident, "member-leaving"), back))
		describe(cause, "the daemon on %s was shut down", incident->from);
	else if (is_later(seen_last(incident, "member-one-way"), back))
		describe(cause,
		         "%s could send heartbeats, but received none from the other members",
		         incident->from);
	else
		describe_hand_over(cause, incident);
}

/* --- the cause */

/* Returns whether the entry `later` shows that the obstacle reported in `unowned` is gone, or no
 * longer known. */
static bool ends_obstacle(const struct journal_entry *unowned, const struct journal_entry *later)
{
	static const struct {
		const char *obstacle; /* NULL matches any obstacle */
		/* the event, in the same member's journal, that ends the obstacle */
		const char *event;
	} endings[] = {
	    {NULL, "unowned"},
	    {NULL, "seeking"},
	    {NULL, "acquired"},
	    {NULL, "owner-seen"},
	    {NULL, "daemon-started"},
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
	for (size_t i = 0; i < sizeof endings / sizeof endings[0]; i++)
		if (entry_is(later, endings[i].event) &&
		    (endings[i].obstacle == NULL ||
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

/* Returns the last report of an obstacle that is still in force, or NULL. */
static const struct journal_entry *find_obstacle(const struct incident *incident)
{
	const struct wanted_entry report = {"unowned", NULL, NULL};
	const struct journal_entry *unowned = incident_last(incident, incident->end, report);
	while (unowned != NULL && !is_in_force(incident, unowned))
		unowned = incident_last(incident, incident_index(incident, unowned), report);
	return unowned;
}

/* Appends why a role that no node is starting stays down. */
static void describe_obstacle(struct cause *cause, const struct incident *incident)
{
	const struct journal_entry *unowned = find_obstacle(incident);
	const struct journal_entry *wanted =
	    incident_last(incident, incident->end, (struct wanted_entry){"wanted", NULL, NULL});
	if (wanted != NULL && incident_index(incident, wanted) > incident->sign &&
	    strcmp(wanted->reason, "started") == 0)
		describe(cause, "; an operator started the role again, but it has not come up");
	if (is_later(unowned, incident->next) && strcmp(unowned->reason, "stopped") != 0)
		describe(cause, "; %s cannot acquire the role: %s", unowned->member,
		         after_name(after_name(unowned->text)));
}

static void describe_loss(struct cause *cause, const struct incident *incident)
{
	const struct journal_entry *loss = incident_last(
	    incident, incident->end, (struct wanted_entry){"data-loss-accepted", NULL, NULL});
	const struct journal_entry *first_command = cause->command;
	if (loss == NULL)
		return;
	describe_who(cause, incident, "; a loss of data was accepted", loss, "reseed",
	             incident->role);
	cause->command = first_command;
}

/* Returns whether something went wrong during an outage that began as planned work. A role that was
 * handed over or started again must come up without any node reporting a wait. Failures of earlier
 * epochs are ignored, because a returning host may record them meanwhile. */
static bool has_gone_wrong(const struct incident *incident, const struct cause *cause)
{
	static const char *const failures[] = {"failed",  "stop-failed", "may-run",
	                                       "stalled", "lease-over",  NULL};
	const bool is_handed = cause->successor[0] != '\0';
	bool is_wanted = is_handed;
	for (size_t i = incident->sign; i < incident->end; i++) {
		const struct journal_entry *entry = &incident->entries[i];
		if (is_handed && entry_is(entry, "member-lost") &&
		    (strcmp(entry->peer, incident->from) == 0 ||
		     strcmp(entry->peer, cause->successor) == 0))
			return true;
		if (strcmp(entry->role, incident->role) != 0)
			continue;
		if (entry_is(entry, "wanted"))
			is_wanted = strcmp(entry->reason, "started") == 0;
		if (entry_is(entry, "unowned")
		        ? is_wanted && strcmp(entry->reason, "stopped") != 0
		        : entry->epoch >= incident->epoch &&
		              (entry_is_any(entry, failures) || entry_is_failure(entry)))
			return true;
	}
	return is_handed && incident->next != NULL &&
	       strcmp(entry_owner(incident->next), cause->successor) != 0;
}

void cause_find(const struct incident *incident, struct cause *cause)
{
	const struct journal_entry *fenced = incident_last(
	    incident, incident->end, (struct wanted_entry){"fenced", NULL, incident->from});
	*cause = (struct cause){.asked_on = "", .successor = ""};
	if (incident->from[0] == '\0')
		describe(cause, "the journals show no earlier owner of the role");
	else if (incident->loss != NULL)
		explain_by_owner(cause, incident);
	else
		explain_by_others(cause, incident);
	if (fenced != NULL && fenced->time_ms >= incident->began.earliest_ms)
		describe(cause, "; it was fenced");
	const struct journal_entry *stuck = incident_next(
	    incident, incident->sign, (struct wanted_entry){"stop-failed", NULL, NULL});
	if (stuck != NULL && incident_index(incident, stuck) < incident->end)
		describe(cause, "; stopping the role failed on %s: %s", stuck->member, stuck->text);
	describe_loss(cause, incident);
	cause->is_planned = cause->is_planned && !has_gone_wrong(incident, cause);
	if (!incident->is_over)
		describe_obstacle(cause, incident);
}
