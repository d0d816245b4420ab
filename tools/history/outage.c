/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds an outage in one pass that follows the role from owner to owner. Epochs decide which entry
 * is newer, not times: a host that was frozen writes about its old epoch long after the next owner
 * is up.
 *
 * The entries of one member are in the order in which it wrote them. Between members the order is
 * only as good as their clocks.
 */
#include "tools/history/outage.h"

#include <string.h>

/* A clock that stopped at most this long before a lease's expiry dates the outage. */
enum { INCIDENT_NEAR_MS = 10000 };

/* --- searching the journals */

bool entry_is(const struct journal_entry *entry, const char *event)
{
	return strcmp(entry->event, event) == 0;
}

bool entry_is_any(const struct journal_entry *entry, const char *const *events)
{
	while (*events != NULL && !entry_is(entry, *events))
		events++;
	return *events != NULL;
}

const char *entry_owner(const struct journal_entry *entry)
{
	return entry_is(entry, "owner-seen") ? entry->peer : entry->member;
}

/* Returns when the entry's writer last heard the member, or last had a vote or a successful
 * check. */
static int64_t entry_last_heard_ms(const struct journal_entry *entry)
{
	return entry->time_ms - journal_number(entry, "silent_ms");
}

bool entry_is_failure(const struct journal_entry *entry)
{
	return entry_is(entry, "resource-failed") && journal_number(entry, "optional") == 0;
}

/* Returns whether the entry shows that its writer started without the previous daemon's roles. */
static bool entry_is_fresh_start(const struct journal_entry *entry)
{
	if (entry_is(entry, "daemon-started"))
		return strcmp(entry->reason, "power-lost") == 0 ||
		       strcmp(entry->reason, "watchdog") == 0 || strcmp(entry->reason, "boot") == 0;
	return entry_is(entry, "joined") && journal_number(entry, "abstains_ms") > 0;
}

size_t incident_index(const struct incident *incident, const struct journal_entry *entry)
{
	return (size_t)(entry - incident->entries);
}

static bool matches(const struct incident *incident, size_t index, struct wanted_entry wanted)
{
	const struct journal_entry *entry = &incident->entries[index];
	return (wanted.event == NULL || entry_is(entry, wanted.event)) &&
	       (entry->role[0] == '\0' || strcmp(entry->role, incident->role) == 0) &&
	       (wanted.member == NULL || strcmp(entry->member, wanted.member) == 0) &&
	       (wanted.peer == NULL || strcmp(entry->peer, wanted.peer) == 0);
}

const struct journal_entry *incident_last(const struct incident *incident, size_t end,
                                          struct wanted_entry wanted)
{
	for (size_t i = end; i > incident->first; i--)
		if (matches(incident, i - 1, wanted))
			return &incident->entries[i - 1];
	return NULL;
}

const struct journal_entry *incident_next(const struct incident *incident, size_t from,
                                          struct wanted_entry wanted)
{
	for (size_t i = from; i < incident->count; i++)
		if (matches(incident, i, wanted))
			return &incident->entries[i];
	return NULL;
}

static bool is_same_failure(const struct journal_entry *a, const struct journal_entry *b)
{
	return a->incarnation == b->incarnation &&
	       journal_number(a, "failure") == journal_number(b, "failure");
}

/* Returns whether another role's failed start of a shared resource was also an attempt of this
 * role. Only the roles that wait for a shared resource's start record its failure. */
static bool is_shared_attempt(const struct incident *incident, size_t index)
{
	const struct journal_entry *entry = &incident->entries[index];
	const struct journal_entry *acquired =
	    incident_last(incident, index, (struct wanted_entry){"acquired", NULL, NULL});
	const struct journal_entry *released =
	    incident_last(incident, index, (struct wanted_entry){"released", entry->member, NULL});
	bool is_used = false;
	if (strcmp(entry->member, acquired != NULL ? acquired->member : incident->from) != 0 ||
	    (released != NULL && (acquired == NULL || released > acquired)))
		return false;
	for (size_t i = incident->first; i < incident->end; i++) {
		const struct journal_entry *other = &incident->entries[i];
		const bool is_own = strcmp(other->role, incident->role) == 0;
		if (strcmp(other->resource, entry->resource) != 0)
			continue;
		if ((is_own || i < index) && strcmp(other->member, entry->member) == 0 &&
		    is_same_failure(other, entry))
			return false;
		is_used |= is_own;
	}
	return is_used;
}

/* Returns whether the entry records the failure that began the outage. A grace period or a
 * maintenance can delay that entry. */
static bool is_first_failure(const struct incident *incident, size_t index)
{
	const struct journal_entry *entry = &incident->entries[index], *loss = incident->loss;
	if (loss == NULL || entry->epoch != loss->epoch ||
	    strcmp(entry->resource, loss->resource) != 0 ||
	    (strcmp(loss->reason, "failed") != 0 && strcmp(loss->reason, "stopped") != 0))
		return false;
	for (size_t i = incident->first; i < index; i++)
		if (matches(incident, i,
		            (struct wanted_entry){entry->event, entry->member, NULL}) &&
		    strcmp(incident->entries[i].resource, entry->resource) == 0)
			return false;
	return true;
}

/* Returns the entry in which the failed resource last came up on the same member since the outage
 * began, or NULL. */
static const struct journal_entry *incident_start_of(const struct incident *incident,
                                                     const struct journal_entry *failure)
{
	const struct wanted_entry up = {"resource-up", failure->member, NULL};
	const struct journal_entry *start = failure;
	do
		start = incident_last(incident, incident_index(incident, start), up);
	while (start != NULL && strcmp(start->resource, failure->resource) != 0);
	return start != NULL && incident_index(incident, start) > incident->sign ? start : NULL;
}

bool incident_is_old_failure(const struct incident *incident, size_t index)
{
	const struct journal_entry *entry = &incident->entries[index];
	return entry_is_failure(entry) && strcmp(entry->reason, "running") == 0 &&
	       entry->epoch == incident->epoch && incident_start_of(incident, entry) == nullptr;
}

bool incident_is_attempt(const struct incident *incident, size_t index)
{
	const struct journal_entry *entry = &incident->entries[index];
	if (index <= incident->sign || index >= incident->end || !entry_is_failure(entry))
		return false;
	/* A resource that had been running since before the outage did not fail to start. */
	if (incident_is_old_failure(incident, index))
		return false;
	if (strcmp(entry->role, incident->role) == 0)
		return !is_first_failure(incident, index);
	return journal_number(entry, "failure") != 0 && is_shared_attempt(incident, index);
}

static const struct journal_entry *oldest_of(const struct incident *incident, const char *member)
{
	for (size_t i = 0; i < incident->count; i++)
		if (strcmp(incident->entries[i].member, member) == 0)
			return &incident->entries[i];
	return NULL;
}

bool incident_has_journal(const struct incident *incident, const char *member)
{
	return oldest_of(incident, member) != NULL;
}

bool incident_is_cut(const struct incident *incident, const char *member, size_t index)
{
	const struct journal_entry *oldest = oldest_of(incident, member);
	return oldest != NULL && oldest->sequence > 1 && incident_index(incident, oldest) > index;
}

const struct journal_entry *incident_restart(const struct incident *incident)
{
	const struct wanted_entry start = {"daemon-started", incident->from, NULL};
	const struct journal_entry *loss = incident->loss;
	if (loss != NULL) {
		/* A daemon start before since_ms left enough time to renew the lease, and is not
		 * the cause. */
		const struct journal_entry *last =
		    incident_last(incident, incident_index(incident, loss), start);
		const int64_t since_ms = loss->time_ms - journal_number(loss, "silent_ms") / 2;
		return last != NULL && last->time_ms >= since_ms ? last : NULL;
	}
	for (size_t i = incident->first; i < incident->count; i++)
		if (strcmp(incident->entries[i].member, incident->from) == 0 &&
		    entry_is_fresh_start(&incident->entries[i]))
			return incident_last(incident, i + 1, start);
	return incident_next(incident, incident->sign, start);
}

/* Returns the daemon start of another member that gave the previous owner its quorum back, provided
 * that no member had lost contact with that owner; otherwise NULL. */
static const struct journal_entry *incident_absent_voter(const struct incident *incident)
{
	const char *from = incident->from;
	const size_t loss = incident_index(incident, incident->loss);
	const int64_t heard_ms = entry_last_heard_ms(incident->loss);
	for (size_t i = incident->first; i < incident->end; i++) {
		const struct journal_entry *entry = &incident->entries[i];
		const bool is_own = strcmp(entry->member, from) == 0;
		if (entry->time_ms <= heard_ms)
			continue;
		if (is_own ? i > loss && entry_is(entry, "quorum-back")
		           : entry_is(entry, "member-lost") && strcmp(entry->peer, from) == 0)
			break;
		if (!is_own && i > loss && entry_is(entry, "daemon-started"))
			return entry;
	}
	return NULL;
}

const struct journal_entry *incident_pause(const struct incident *incident)
{
	const struct journal_entry *loss = incident->loss;
	const size_t end = incident_index(incident, loss);
	const struct journal_entry *paused = incident_last(
	    incident, end, (struct wanted_entry){"process-paused", incident->from, NULL});
	const struct journal_entry *stood = incident_last(
	    incident, end, (struct wanted_entry){"clock-stood", incident->from, NULL});
	/* Count a pause only if it ended in the second half of the time without votes: a pause
	 * before the last renewal did no harm, nor did a short one. */
	if (paused != NULL &&
	    loss->time_ms - paused->time_ms <= journal_number(loss, "silent_ms") / 2)
		return paused;
	return stood != NULL && loss->time_ms - stood->time_ms <= INCIDENT_NEAR_MS ? stood : NULL;
}

static bool incident_votes_were_late(const struct incident *incident)
{
	const struct journal_entry *votes =
	    incident_next(incident, incident_index(incident, incident->loss),
	                  (struct wanted_entry){"last-votes", incident->from, NULL});
	return votes != NULL && votes->epoch == incident->epoch &&
	       strcmp(votes->reason, "late") == 0;
}

enum {
	/* A program that exits by itself within this time has failed to start. */
	STARTED_MS = 1000,
	/* Two journal entries that are at most this far apart may stem from the same event. */
	SAME_MS = 50,
	/* The most by which two members' journal times may still differ after their clock offset is
	 * corrected. */
	SKEW_MS = 1000,
	/* The longest time from the return of a node that has lost its roles until they have a new
	 * owner. */
	TAKEOVER_MS = 10000,
};

static const char *const losses[] = {"interrupted", "lease-over", "stalled", "released", NULL};

struct pass {
	struct incident now; /* the outage under way, or the one that would come next */
	const struct journal_entry *owner; /* the entry that showed the current owner, or NULL */
	bool is_down;
	bool is_interrupted; /* the owner's last entry says that the role is interrupted */
	bool has_failure;    /* a failure was recorded during this outage */
};

static bool is_of(const struct journal_entry *entry, const char *role,
                  const struct journal_entry *owner)
{
	return owner != NULL && entry->epoch == owner->epoch && strcmp(entry->role, role) == 0 &&
	       strcmp(entry->member, entry_owner(owner)) == 0;
}

/* --- the records of the outage */

/* Returns the best record that any journal has of the end of the previous ownership or, if
 * `interruption` is not 0, of that interruption. */
static struct recorded find_record(const struct incident *incident, int64_t interruption)
{
	struct recorded best = {.text = ""};
	for (size_t i = 0; i < incident->count; i++) {
		const struct journal_entry *entry = &incident->entries[i];
		/* The epochs start over in a new cluster. */
		if (entry_is(entry, "cluster-formed") && i >= incident->end)
			break;
		if (entry_is(entry, "cluster-formed") && i < incident->first)
			best = (struct recorded){.text = ""};
		if (entry->epoch != incident->epoch || strcmp(entry->role, incident->role) != 0 ||
		    strcmp(entry->peer, incident->from) != 0)
			continue;
		const struct recorded record = cause_entry_read(entry);
		if (record.entry != NULL &&
		    (cause_is_ending(record.code) ? 0 : record.interruption) == interruption &&
		    (best.entry == NULL || cause_entry_is_better(&record, &best)))
			best = record;
	}
	return best;
}

static void find_records(struct incident *incident)
{
	const bool has_left = incident->next != NULL || !incident->is_over;
	incident->interruption = (struct recorded){.text = ""};
	incident->ending = has_left ? find_record(incident, 0) : incident->interruption;
	for (size_t i = incident->sign; i < incident->end; i++) {
		const struct journal_entry *entry = &incident->entries[i];
		if (entry->epoch != incident->epoch ||
		    !matches(incident, i, (struct wanted_entry){"cause", incident->from, NULL}))
			continue;
		const struct recorded record = cause_entry_read(entry);
		if (!cause_is_ending(record.code)) {
			incident->interruption = record;
			return;
		}
	}
	if (incident->ending.interruption != 0)
		incident->interruption = find_record(incident, incident->ending.interruption);
}

/* --- when the outage began and ended */

static struct window window_from(int64_t earliest_ms, const struct journal_entry *entry)
{
	const int64_t latest_ms = earliest_ms + journal_number(entry, "interval_ms");
	return (struct window){earliest_ms,
	                       latest_ms < entry->time_ms ? latest_ms : entry->time_ms};
}

static void begin_at(struct incident *incident, enum onset onset, const struct journal_entry *entry)
{
	const bool is_heard = onset == ONSET_SILENCE || onset == ONSET_CHECK;
	incident->onset = onset;
	incident->began =
	    window_from(is_heard ? entry_last_heard_ms(entry) : entry->time_ms, entry);
}

/* Returns the entry in which the owner recorded losing the role. A release without a preceding
 * `releasing` is forced, and its reason may be written afterwards. */
static const struct journal_entry *find_loss(const struct incident *incident)
{
	const struct journal_entry *forced = NULL;
	bool is_announced = false;
	for (size_t i = incident->first; i < incident->count; i++) {
		const struct journal_entry *entry = &incident->entries[i];
		if (entry->epoch != incident->epoch || strcmp(entry->role, incident->role) != 0 ||
		    strcmp(entry->member, incident->from) != 0)
			continue;
		is_announced |= entry_is(entry, "releasing");
		if (forced != NULL && (is_announced || entry_is(entry, "released")))
			break;
		if (!entry_is_any(entry, losses))
			continue;
		if (is_announced || strcmp(entry->reason, "release") != 0)
			return entry;
		forced = entry;
	}
	return forced;
}

/* Returns the entry that reports the owner's last heartbeat before `until_ms`, from a member that
 * did not hear the owner again until `again_ms`. */
static const struct journal_entry *find_silence(const struct incident *incident, int64_t until_ms,
                                                int64_t again_ms)
{
	static const char *const events[] = {"member-lost", "found-off", "member-restarted", NULL};
	const struct journal_entry *found = NULL;
	for (size_t i = incident->first; i < incident->count; i++) {
		const struct journal_entry *entry = &incident->entries[i], *back = entry;
		if (!entry_is_any(entry, events) || strcmp(entry->peer, incident->from) != 0 ||
		    entry_last_heard_ms(entry) > until_ms)
			continue;
		if (!entry_is(entry, "member-restarted"))
			back = incident_next(
			    incident, i,
			    (struct wanted_entry){"member-back", entry->member, entry->peer});
		if ((back == NULL || back->time_ms >= again_ms) &&
		    (found == NULL || entry_last_heard_ms(entry) > entry_last_heard_ms(found)))
			found = entry;
	}
	return found;
}

/* Sets the start of an outage that the owner did not record, because its journal is missing or its
 * host failed. */
static void begin_unrecorded(struct incident *incident)
{
	const struct journal_entry *sign = &incident->entries[incident->sign];
	const struct journal_entry *restart = incident_restart(incident);
	const struct journal_entry *silence =
	    restart != NULL && restart <= sign
		? find_silence(incident, restart->time_ms, restart->time_ms - SAME_MS)
		: find_silence(incident, sign->time_ms, sign->time_ms - TAKEOVER_MS);
	const struct journal_entry *left =
	    incident_last(incident, incident->sign + 1,
	                  (struct wanted_entry){"member-leaving", NULL, incident->from});
	const struct journal_entry *seeking =
	    incident_last(incident, incident->sign, (struct wanted_entry){"seeking", NULL, NULL});
	/* Ignore the silence if the owner was heard again without a restart: it has then released
	 * the role for another reason. */
	if (silence != NULL && entry_is(silence, "member-restarted") && restart == NULL)
		silence = NULL;
	const struct journal_entry *stopping =
	    incident_last(incident, incident->sign + 1,
	                  (struct wanted_entry){"owner-leaving", NULL, incident->from});
	if (stopping != NULL && stopping->epoch == incident->epoch) {
		const bool was_down = strcmp(stopping->reason, "not-up") == 0;
		begin_at(incident, was_down ? ONSET_UNKNOWN : ONSET_STOP, stopping);
	} else if (cause_row(incident->ending.code)->origin == ORIGIN_RELEASE) {
		incident->onset = incident->ending.interruption != 0 ? ONSET_UNKNOWN : ONSET_STOP;
		incident->began =
		    (struct window){incident->ending.time_ms, incident->ending.time_ms};
	} else if (silence != NULL && (left == NULL || left < silence)) {
		incident->silence = silence;
		begin_at(incident, ONSET_SILENCE, silence);
	} else {
		const bool has_sought = seeking != NULL && seeking->epoch == sign->epoch;
		begin_at(incident, ONSET_UNKNOWN, has_sought ? seeking : sign);
	}
}

/* Sets the start of an outage that only the owner's next daemon recorded, and returns false for any
 * other outage. That daemon cannot know how long the role served without its predecessor, so the
 * outage begins with the last sign of life. */
static bool begin_without_daemon(struct incident *incident)
{
	const struct journal_entry *loss = incident->loss;
	const struct wanted_entry start = {"daemon-started", incident->from, nullptr};
	const bool has_expired = entry_is(loss, "lease-over");
	const struct journal_entry *restart =
	    has_expired ? incident_restart(incident)
			: incident_last(incident, incident_index(incident, loss), start);
	if (restart == nullptr || (!has_expired && restart < &incident->entries[incident->sign]))
		return false;
	const struct journal_entry *silence =
	    find_silence(incident, restart->time_ms, restart->time_ms - SAME_MS);
	if (silence == nullptr && !has_expired)
		return false;
	incident->silence = silence != nullptr ? silence : loss;
	begin_at(incident, ONSET_SILENCE, incident->silence);
	return true;
}

/* Sets the start of an outage in which the lease expired. Clients lose a partitioned host at once,
 * but a host that only lacks votes serves them until the lease expires. */
static void begin_without_lease(struct incident *incident)
{
	const struct journal_entry *loss = incident->loss;
	/* If the owner was frozen, search for its silence a little earlier: a host that resumes is
	 * heard again, and finds old votes, before it records the loss. */
	const bool was_paused = incident_pause(incident) != NULL;
	const struct journal_entry *silence =
	    find_silence(incident, loss->time_ms - (was_paused ? SAME_MS : 0),
	                 loss->time_ms - (was_paused ? SKEW_MS : 0));
	const struct journal_entry *stood =
	    incident_last(incident, incident_index(incident, loss),
	                  (struct wanted_entry){"clock-stood", incident->from, NULL});
	if (!was_paused &&
	    (incident_votes_were_late(incident) || incident_absent_voter(incident) != NULL)) {
		const struct journal_entry *votes =
		    incident_next(incident, incident_index(incident, loss),
		                  (struct wanted_entry){"last-votes", incident->from, NULL});
		const int64_t end_ms =
		    votes == NULL ? loss->time_ms
				  : entry_last_heard_ms(loss) + journal_number(votes, "lease_ms");
		begin_at(incident, ONSET_LEASE, loss);
		if (end_ms < loss->time_ms)
			incident->began = (struct window){end_ms, end_ms};
		return;
	}
	const bool is_heard_later =
	    silence != NULL && !entry_is(silence, "member-restarted") &&
	    (stood != NULL || entry_last_heard_ms(silence) > entry_last_heard_ms(loss));
	incident->silence = is_heard_later ? silence : loss;
	begin_at(incident, ONSET_SILENCE, incident->silence);
}

/* Sets the start of an outage that began with a stop. A host that is cut off may stop a resource
 * for another reason before its lease expires; the outage then begins with the silence. */
static void begin_with_stop(struct incident *incident)
{
	const struct journal_entry *loss = incident->loss;
	const struct journal_entry *silence = find_silence(incident, loss->time_ms, loss->time_ms);
	const struct journal_entry *releasing =
	    incident_last(incident, incident_index(incident, loss),
	                  (struct wanted_entry){"releasing", incident->from, NULL});
	const struct journal_entry *cut =
	    incident_next(incident, incident_index(incident, loss),
	                  (struct wanted_entry){"quorum-lost", incident->from, NULL});
	begin_at(incident, journal_number(loss, "silent_ms") > 0 ? ONSET_CHECK : ONSET_STOP,
	         entry_is(loss, "released") && releasing != NULL ? releasing : loss);
	if (silence == NULL || entry_is(silence, "member-restarted") || cut == NULL ||
	    cut->time_ms > silence->time_ms + SKEW_MS)
		return;
	const struct window heard = window_from(entry_last_heard_ms(silence), silence);
	if (heard.latest_ms + SAME_MS < incident->began.earliest_ms) {
		incident->silence = silence;
		begin_at(incident, ONSET_SILENCE, silence);
	}
}

static void find_beginning(struct incident *incident)
{
	incident->loss = incident->from[0] == '\0' ? NULL : find_loss(incident);
	if (incident->from[0] == '\0')
		begin_at(incident, ONSET_UNKNOWN, &incident->entries[incident->sign]);
	else if (incident->loss == NULL)
		begin_unrecorded(incident);
	else if (begin_without_daemon(incident))
		incident->was_unattended = true;
	else if (entry_is(incident->loss, "lease-over"))
		begin_without_lease(incident);
	else
		begin_with_stop(incident);
	/* Mark the start of the outage as unknown if the owner's journal is truncated and does not
	 * show the role up: this ownership may have been one of many failed attempts. */
	if (incident->loss != NULL && entry_is(incident->loss, "released") &&
	    incident_is_cut(incident, incident->from, incident->first))
		incident->onset = ONSET_UNKNOWN;
}

/* Sets the end of the outage as a window, since a probe notices a ready resource only after a
 * delay. */
static void find_end(struct incident *incident)
{
	const struct journal_entry *last = &incident->entries[incident->end - 1];
	int64_t earliest_ms = INT64_MIN;
	for (size_t i = incident->sign; incident->is_up && i < incident->end; i++) {
		const struct journal_entry *entry = &incident->entries[i];
		const int64_t ms = entry->time_ms - journal_number(entry, "interval_ms");
		if (entry_is(entry, "resource-up") && is_of(entry, incident->role, last) &&
		    journal_number(entry, "optional") == 0 && ms > earliest_ms)
			earliest_ms = ms;
	}
	incident->ended =
	    (struct window){earliest_ms == INT64_MIN ? last->time_ms : earliest_ms, last->time_ms};
}

/* --- from owner to owner */

/* Returns whether the entry shows a new owner. A journal may begin after the role was acquired, and
 * epochs start over when all state is lost. */
static bool shows_new_owner(const struct pass *pass, const struct journal_entry *entry)
{
	static const char *const events[] = {"acquired",  "owner-seen", "up", "interrupted",
	                                     "releasing", "lease-over", NULL};
	if (!entry_is_any(entry, events))
		return false;
	if (pass->owner == NULL || entry->epoch > pass->owner->epoch)
		return true;
	return entry_is(entry, "acquired") && entry->time_ms > pass->owner->time_ms + SKEW_MS &&
	       !(entry_is(pass->owner, "owner-seen") && is_of(entry, entry->role, pass->owner));
}

/* Returns the owner's own entry for the start of this ownership, or NULL if its journal lacks
 * one. */
static const struct journal_entry *find_start(const struct incident *incident,
                                              const struct journal_entry *owner)
{
	for (size_t i = incident_index(incident, owner); i < incident->count; i++) {
		const struct journal_entry *entry = &incident->entries[i];
		if (!entry_is(entry, "acquired") && !entry_is(entry, "up"))
			continue;
		if (is_of(entry, incident->role, owner))
			return entry;
		if (strcmp(entry->role, incident->role) == 0 && entry->epoch > owner->epoch &&
		    entry->time_ms > owner->time_ms + SKEW_MS)
			break;
	}
	return NULL;
}

/* Returns whether an owner whose journal is missing can have brought the role up. */
static bool may_have_served(const struct incident *incident, const struct journal_entry *owner)
{
	if (!entry_is(owner, "owner-seen") || strcmp(owner->reason, "not-up") != 0)
		return true;
	for (size_t i = incident_index(incident, owner); i < incident->count; i++) {
		const struct journal_entry *entry = &incident->entries[i];
		if (entry->epoch == owner->epoch && strcmp(entry->role, owner->role) == 0 &&
		    entry_is(entry, "up-seen"))
			return true;
	}
	return false;
}

/* Returns whether an adopted role was in fact still down: a new daemon assumes that what it adopts
 * is up until it has checked. `next` is the first interruption after `up`. */
static bool was_still_down(const struct incident *incident, const struct journal_entry *up,
                           const struct journal_entry *next)
{
	const struct journal_entry *last =
	    incident_last(incident, incident_index(incident, up),
	                  (struct wanted_entry){"interrupted", up->member, NULL});
	return strcmp(up->reason, "adopted") == 0 && last != NULL &&
	       strcmp(last->resource, next->resource) == 0 &&
	       (strcmp(next->reason, "failed") == 0 || strcmp(next->reason, "stopped") == 0) &&
	       incident_start_of(incident, next) == NULL &&
	       entry_last_heard_ms(next) < up->time_ms + STARTED_MS;
}

/* Returns whether the role failed so soon after `up` that it cannot have served clients. SIGKILL
 * comes from outside, so it says nothing about the start, unless the role keeps failing. */
static bool is_false_start(const struct pass *pass, const struct journal_entry *up)
{
	const struct incident *incident = &pass->now;
	const struct journal_entry *next =
	    incident_next(incident, incident_index(incident, up),
	                  (struct wanted_entry){"interrupted", up->member, NULL});
	if (next == NULL || next->epoch != up->epoch)
		return false;
	if (was_still_down(incident, up, next))
		return true;
	if (strcmp(next->reason, "failed") != 0)
		return false;
	const struct journal_entry *start = incident_start_of(incident, next);
	if (start == NULL && entry_is(up, "restored")) /* the resource ran all the time */
		return false;
	const int64_t started_ms = (start != NULL && start < up ? start : up)->time_ms;
	if (journal_number(next, "silent_ms") > 0)
		return pass->has_failure && entry_last_heard_ms(next) < started_ms + SAME_MS;
	return next->time_ms < started_ms + STARTED_MS &&
	       (pass->has_failure || strstr(next->text, "by signal 9") == NULL);
}

static void go_down(struct pass *pass, size_t index)
{
	if (pass->is_down)
		return;
	pass->is_down = true;
	pass->has_failure = false;
	pass->now.sign = index;
}

/* Returns whether the entry shows that the owner has forgotten or lost the role, or that the owner
 * itself reports the role as unowned. */
static bool shows_loss(const struct pass *pass, const struct journal_entry *entry)
{
	if (pass->owner == NULL || strcmp(entry->member, entry_owner(pass->owner)) != 0)
		return false;
	return entry_is_fresh_start(entry) || entry_is(entry, "unowned") ||
	       (entry_is_any(entry, losses) && entry->epoch == pass->owner->epoch);
}

/* Returns whether the entry is the record of the ownership's end, from an owner whose journal
 * cannot show that end. */
static bool reports_loss(const struct pass *pass, const struct journal_entry *entry)
{
	if (pass->owner == NULL || entry->epoch != pass->owner->epoch)
		return false;
	const struct recorded record = cause_entry_read(entry);
	return record.entry != NULL && cause_is_ending(record.code) &&
	       (cause_row(record.code)->origin == ORIGIN_RECALLED ||
	        !incident_has_journal(&pass->now, entry->peer) ||
	        incident_is_cut(&pass->now, entry->peer, incident_index(&pass->now, entry)));
}

/* Returns whether the entry is the start of the owner's next daemon, after a release whose end the
 * previous daemon did not live to write. */
static bool follows_release(const struct incident *now, size_t index)
{
	if (!matches(now, index, (struct wanted_entry){"daemon-started", now->from, nullptr}))
		return false;
	const struct journal_entry *releasing =
	    incident_last(now, index, (struct wanted_entry){"releasing", now->from, nullptr});
	return releasing != nullptr && releasing->epoch == now->epoch && find_loss(now) == nullptr;
}

/* Processes one entry. Returns true if the outage in pass->now ends with this entry. */
static bool advance(struct pass *pass, size_t index)
{
	struct incident *now = &pass->now;
	const struct journal_entry *entry = &now->entries[index];
	const bool is_role = strcmp(entry->role, now->role) == 0;
	if (!is_role && entry->role[0] != '\0')
		return false;
	if (is_role && shows_new_owner(pass, entry)) {
		const struct journal_entry *start = find_start(now, entry);
		go_down(pass, index);
		pass->owner = entry;
		pass->is_interrupted = false;
		now->next = start != NULL ? start : entry;
		if (start == NULL)
			return may_have_served(now, entry);
	}
	if (shows_loss(pass, entry) || reports_loss(pass, entry) || follows_release(now, index))
		go_down(pass, index);
	if (!is_of(entry, now->role, pass->owner))
		return false;
	if (entry_is(entry, "interrupted") || entry_is(entry, "restored"))
		pass->is_interrupted = entry_is(entry, "interrupted");
	pass->has_failure |= entry_is_failure(entry) || (entry_is(entry, "interrupted") &&
	                                                 strcmp(entry->reason, "failed") == 0);
	now->is_up = pass->is_down && !pass->is_interrupted &&
	             (entry_is(entry, "up") || entry_is(entry, "restored")) &&
	             !is_false_start(pass, entry);
	return now->is_up;
}

/* Whether `member` has lost contact with the owner and not heard it since. */
static bool still_misses(const struct incident *incident, const char *member)
{
	static const char *const events[] = {"member-lost", "member-leaving", "member-one-way",
	                                     "found-off"};
	const struct journal_entry *back =
	    incident_last(incident, incident->count,
	                  (struct wanted_entry){"member-back", member, incident->from});
	for (size_t i = 0; i < sizeof events / sizeof events[0]; i++)
		if (incident_next(incident,
		                  back != NULL ? incident_index(incident, back) : incident->first,
		                  (struct wanted_entry){events[i], member, incident->from}) != NULL)
			return true;
	return false;
}

/* Detects an outage without the owner's journal: every other member misses the owner, or a member
 * that hears it sees no owner. */
static void detect_absence(struct pass *pass)
{
	const struct incident *now = &pass->now;
	const char *members[MEMBERS_MAX];
	unsigned count = 0, missing = 0;
	size_t last = now->count;
	for (size_t i = now->count; i > 0; i--) {
		const struct journal_entry *entry = &now->entries[i - 1];
		unsigned known = 0;
		while (known < count && strcmp(members[known], entry->member) != 0)
			known++;
		if (known < count || count == MEMBERS_MAX || strcmp(entry->member, now->from) == 0)
			continue;
		members[count++] = entry->member;
		const struct journal_entry *unowned = incident_last(
		    now, now->count, (struct wanted_entry){"unowned", entry->member, NULL});
		if (still_misses(now, entry->member))
			missing++;
		else if (unowned != NULL && strcmp(unowned->reason, "no-quorum") != 0 &&
		         !incident_has_journal(now, now->from) &&
		         incident_next(now, incident_index(now, unowned),
		                       (struct wanted_entry){"member-back", entry->member,
		                                             now->from}) == NULL)
			last = incident_index(now, unowned);
	}
	if (count > 0 && missing == count)
		last = now->count - 1;
	if (last < now->count)
		go_down(pass, last);
}

void outage_measure(struct incident *incident)
{
	find_records(incident);
	find_beginning(incident);
	if (incident->first > 0) {
		const int64_t up_ms = incident->entries[incident->first - 1].time_ms;
		struct window *began = &incident->began;
		began->earliest_ms = began->earliest_ms > up_ms ? began->earliest_ms : up_ms;
		began->latest_ms = began->latest_ms > up_ms ? began->latest_ms : up_ms;
	}
	find_end(incident);
}

void outage_each(const struct journal_entry *entries, size_t count, const char *role,
                 void (*take)(void *context, const struct incident *incident), void *context)
{
	struct pass pass = {.now = {.entries = entries, .count = count, .role = role, .from = ""}};
	for (size_t i = 0; i < count; i++) {
		if (!advance(&pass, i))
			continue;
		pass.now.end = i + 1;
		pass.now.is_over = true;
		take(context, &pass.now);
		/* The next outage may begin at once: the entry that shows a new owner may also show
		 * that this owner has lost the role. */
		pass.is_down = entry_is_any(&entries[i], losses);
		pass.now = (struct incident){.entries = entries,
		                             .count = count,
		                             .role = role,
		                             .from = entry_owner(pass.owner),
		                             .epoch = pass.owner->epoch,
		                             .first = pass.now.is_up ? i + 1 : i,
		                             .sign = i};
	}
	if (!pass.is_down && pass.owner != NULL)
		detect_absence(&pass);
	pass.now.end = count;
	if (pass.is_down)
		take(context, &pass.now);
}
