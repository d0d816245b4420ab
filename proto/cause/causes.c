/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps the newest records of each role, and spreads them by gossip. Every member sends every
 * record that it has, so a member that missed the owner still learns what the owner decided.
 *
 * No record is acknowledged. A record that is new here goes into every heartbeat for a promise, and
 * then into fewer and fewer. So a member that has a quorum hears of a release before it could take
 * the owner's silence for the cause. When a member returns, all records count as new again.
 */
#include "proto/cause/causes.h"

#include <string.h>

#include "proto/base/rate_limit.h"
#include "proto/wire/wire.h"

enum {
	REPEAT_MAX_MS = 10 * 60 * 1000,
	/* Each new record costs a line of the journal. A member may send all that it has at once,
	 * and one more in each interval. */
	NEW_AT_ONCE = ROLES_MAX * CAUSES_KEPT,
	NEW_EACH_MS = 100,
	/* A member that has been silent for so many heartbeats may have missed a record. */
	AWAY_HEARTBEATS = 4,
};

/* --- the records */

static void renew(struct causes *causes, struct held_cause *held)
{
	held->news_at = causes->member->now;
	held->send_at = held->cause.code == CAUSE_UNKNOWN ? INSTANT_NEVER : INSTANT_PAST;
	causes->send_at = instant_earlier(causes->send_at, held->send_at);
}

/* An owner without votes cannot tell whether its network or the voters have failed. A majority that
 * missed the owner meanwhile proves that it was the network. */
static void combine(const struct setup *setup, struct cause *cause, enum cause_code other)
{
	const char *owner = setup->members[cause->owner].name;

	if (other != CAUSE_SILENT ||
	    (cause->code != CAUSE_NO_QUORUM && cause->code != CAUSE_NO_VOTES))
		return;
	cause->code = cause->code == CAUSE_NO_QUORUM ? CAUSE_CUT_OFF : CAUSE_ONE_WAY;
	cause->revision = 1;
	cause->text[0] = '\0';
	if (cause->code == CAUSE_CUT_OFF)
		cause_append(cause, "%s was cut off from the other members", owner);
	else
		cause_append(cause,
		             "the network of %s worked one way only: the others did not hear it, "
		             "although it heard them",
		             owner);
}

static bool is_better(const struct cause *cause, const struct cause *than)
{
	return cause_rank(cause->code, cause->revision, cause->text) >
	       cause_rank(than->code, than->revision, than->text);
}

/* Returns whether `cause` improves `known`, and then the result in *merged. */
static bool merge(const struct setup *setup, const struct cause *known, const struct cause *cause,
                  struct cause *merged)
{
	const bool replaces = is_better(cause, known);

	*merged = replaces ? *cause : *known;
	merged->at = instant_earlier(known->at, cause->at);
	combine(setup, merged, (replaces ? known : cause)->code);
	return is_better(merged, known);
}

/* Returns the number of the role's records that are about earlier changes. */
static uint8_t place_of(const struct causes *causes, const struct cause *cause)
{
	uint8_t place = 0;

	while (place < causes->roles[cause->role].count &&
	       cause_compare(&causes->held[cause->role][place].cause, cause) < 0)
		place++;
	return place;
}

static struct held_cause *make_room(struct causes *causes, uint8_t r, uint8_t place)
{
	struct held_cause *held = causes->held[r];
	uint8_t *count = &causes->roles[r].count;

	if (*count == CAUSES_KEPT) {
		memmove(held, held + 1, (place - 1U) * sizeof *held);
		return &held[place - 1];
	}
	memmove(held + place + 1, held + place, (size_t)(*count - place) * sizeof *held);
	(*count)++;
	return &held[place];
}

/* Returns where the record is stored now, or nullptr if it adds nothing. `full_at` is the rate
 * limit of the member that sent it, or nullptr. */
static struct held_cause *store(struct causes *causes, const struct cause *cause,
                                struct instant *full_at)
{
	const uint8_t place = place_of(causes, cause);
	const uint8_t count = causes->roles[cause->role].count;
	struct held_cause *held = causes->held[cause->role] + place;
	const bool is_known = place < count && cause_compare(&held->cause, cause) == 0;
	struct cause merged = *cause;

	if (is_known ? !merge(causes->member->setup, &held->cause, cause, &merged)
	             : place == 0 && count == CAUSES_KEPT)
		return nullptr;
	if (full_at != nullptr &&
	    !rate_limit_take(full_at, causes->member->now, span_ms(NEW_EACH_MS), NEW_AT_ONCE))
		return nullptr;
	if (!is_known)
		held = make_room(causes, cause->role, place);
	held->cause = merged;
	held->is_new = causes->has_new = true;
	renew(causes, held);
	return held;
}

bool causes_add(struct causes *causes, const struct cause *cause)
{
	return store(causes, cause, nullptr) != nullptr;
}

void causes_keep(struct causes *causes, const struct cause *cause)
{
	struct held_cause *held = store(causes, cause, nullptr);

	if (held != nullptr)
		held->is_new = false;
}

void causes_forget(struct causes *causes)
{
	for (uint8_t r = 0; r < causes->member->setup->role_count; r++)
		causes->roles[r] = (struct role_causes){};
}

const struct cause *causes_take_new(struct causes *causes)
{
	for (uint8_t r = 0; causes->has_new && r < causes->member->setup->role_count; r++) {
		for (uint8_t i = 0; i < causes->roles[r].count; i++) {
			struct held_cause *held = &causes->held[r][i];

			if (held->is_new) {
				held->is_new = false;
				return &held->cause;
			}
		}
	}
	causes->has_new = false;
	return nullptr;
}

const struct cause *causes_last(const struct causes *causes, uint8_t role)
{
	for (uint8_t i = causes->roles[role].count; i > 0; i--)
		if (causes->held[role][i - 1].cause.code != CAUSE_NOT_STARTED)
			return &causes->held[role][i - 1].cause;
	return nullptr;
}

const struct cause *causes_ending(const struct causes *causes, uint8_t role, uint64_t epoch)
{
	for (uint8_t i = causes->roles[role].count; i > 0; i--) {
		const struct cause *cause = &causes->held[role][i - 1].cause;

		if (cause->epoch == epoch && cause_is_ending(cause->code))
			return cause;
	}
	return nullptr;
}

/* --- heartbeats */

static void note_return(struct causes *causes, uint8_t sender, const struct heartbeat *page)
{
	const struct member *m = causes->member;
	const struct span away = span_times(page->timing.heartbeat, AWAY_HEARTBEATS);
	/* A member that is heard but does not hear this one has missed records, too. */
	const bool hears = instant_before(m->now, m->peers[sender].fresh_until);
	const bool was_away =
	    page->stamp.incarnation != causes->peers[sender].incarnation ||
	    instant_before(instant_plus(causes->peers[sender].heard_at, away), m->now);

	if (!hears)
		return;
	if (page->stamp.incarnation != causes->peers[sender].incarnation)
		causes->peers[sender].since = m->now;
	causes->peers[sender].incarnation = page->stamp.incarnation;
	causes->peers[sender].heard_at = m->now;
	for (uint8_t r = 0; was_away && r < m->setup->role_count; r++)
		for (uint8_t i = 0; i < causes->roles[r].count; i++)
			renew(causes, &causes->held[r][i]);
}

/* A record beyond the known epochs would pass for the last change for good. But after a reboot, the
 * owner's journal may be all that is left of its epoch. And a member that has just booted knows
 * only a bound on the epochs at first, and a sender that is leaving will not repeat the record. */
static bool is_plausible(const struct member *m, uint8_t sender, const struct cause *cause)
{
	const uint64_t seen = m->roles[cause->role].voter.seen;

	return cause->epoch <= seen || (seen == 0 && cause->epoch <= m->reserved_epoch) ||
	       (cause->owner == sender && cause_row(cause->code)->origin == ORIGIN_RECALLED);
}

void causes_hear(struct causes *causes, uint8_t sender, const struct heartbeat *page)
{
	const struct member *m = causes->member;
	struct reader reader = {page->causes, page->causes_length, false};
	struct cause cause;

	if (page->cluster_id != member_cluster_id(m))
		return;
	note_return(causes, sender, page);
	while (reader.left > 0 && !reader.truncated) {
		if (cause_get(&reader, m->setup, m->now, &cause) && cause.code != CAUSE_UNKNOWN &&
		    is_plausible(m, sender, &cause))
			(void)store(causes, &cause, &causes->peers[sender].full_at);
	}
}

/* Returns the record that has been due for the longest time; of those, the newest. */
static struct held_cause *find_next(struct causes *causes)
{
	struct held_cause *next = nullptr;

	for (uint8_t r = 0; r < causes->member->setup->role_count; r++) {
		for (uint8_t i = 0; i < causes->roles[r].count; i++) {
			struct held_cause *held = &causes->held[r][i];

			if (next == nullptr || held->send_at.ns < next->send_at.ns ||
			    (held->send_at.ns == next->send_at.ns &&
			     instant_reached(held->cause.at, next->cause.at)))
				next = held;
		}
	}
	causes->send_at = next != nullptr ? next->send_at : INSTANT_NEVER;
	return next;
}

static void schedule(const struct member *m, struct held_cause *held, struct instant now)
{
	const struct span age = instant_since(now, held->news_at);
	const struct span pause = age.ns < timing_promise(m->timing).ns
	                              ? span_us(1)
	                              : span_shorter(age, span_ms(REPEAT_MAX_MS));

	held->send_at = instant_plus(now, pause);
}

void causes_fill_page(struct causes *causes, struct heartbeat *page, struct instant now)
{
	/* Repetitions go into one page of a heartbeat, so that its renewal stays short. */
	const struct instant due = now.ns == causes->repeated_at.ns ? INSTANT_PAST : now;

	if (instant_before(due, causes->send_at))
		return;
	const size_t used = wire_bytes(page) + WIRE_SECTION_BYTES;
	const size_t room = used < WIRE_BODY_BYTES ? WIRE_BODY_BYTES - used : 0;
	struct writer writer = {page->causes,
	                        room < sizeof page->causes ? room : sizeof page->causes, 0};

	for (struct held_cause *held = find_next(causes);
	     held != nullptr && instant_reached(due, held->send_at); held = find_next(causes)) {
		/* Only the first record of a page is cut to fit. */
		if ((writer.used > 0 &&
		     writer.used + CAUSE_HEAD_BYTES + strlen(held->cause.text) > writer.capacity) ||
		    !cause_put(&writer, causes->member->setup, &held->cause, now))
			break;
		schedule(causes->member, held, now);
		causes->repeated_at = now;
	}
	page->causes_length = (uint16_t)writer.used;
}

/* --- the next daemon, whose clock is the same */

size_t causes_save(const struct causes *causes, uint8_t role, uint8_t bytes[CAUSES_SAVED_BYTES])
{
	struct writer writer = {bytes, CAUSES_SAVED_BYTES, 0};
	const struct instant now = causes->member->now;

	writer_put(&writer, (uint64_t)now.ns, sizeof now.ns);
	for (uint8_t i = 0; i < causes->roles[role].count; i++)
		(void)cause_put(&writer, causes->member->setup, &causes->held[role][i].cause, now);
	return writer.used;
}

void causes_load(struct causes *causes, const uint8_t *bytes, size_t length)
{
	struct reader reader = {bytes, length, false};
	const uint64_t saved_ns = reader_take(&reader, sizeof saved_ns);
	struct cause cause;

	while (saved_ns <= (uint64_t)CLOCK_MAX_NS && reader.left > 0 && !reader.truncated)
		if (cause_get(&reader, causes->member->setup, (struct instant){(int64_t)saved_ns},
		              &cause))
			causes_keep(causes, &cause);
}
