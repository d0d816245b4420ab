/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps a sorted list of postings for each member. A page takes the postings that are due in the
 * order of their urgency, and among equals the one that has waited longest.
 */
#include "daemon/peers/bulletin.h"

#include <stdlib.h>
#include <string.h>

#include "proto/progress/activity.h"
#include "proto/wire/wire.h"

constexpr struct span REPEAT = {1'000'000'000};
/* A posting is forgotten this long, plus its sender's lease, after it was last heard. */
constexpr struct span LIFETIME = {10'000'000'000};
/* A condition of a role keeps at least this much of its text on a page with too little room. */
constexpr size_t LEAST_TEXT_BYTES = 64;

struct bulletin_entry {
	struct topic topic;
	struct posting_heard last; /* for this member, `at` is when the posting last changed */
	union {
		struct {
			struct instant due_since; /* INSTANT_NEVER if the posting is not due */
			struct instant repeat_at;
			size_t bytes; /* the size on a page; valid while the posting is due */
		} own;
		struct {
			struct stamp stamp; /* the stamp of the page that carried the posting */
			struct instant until;
		} heard;
	};
};

/* --- the kinds of postings */

static struct topic topic_of_network(const struct address *address)
{
	struct topic topic = {.kind = POSTING_REACH};

	memcpy(&topic.role, address->bytes, sizeof topic.role);
	memcpy(&topic.subject, address->bytes + sizeof topic.role, sizeof topic.subject);
	return topic;
}

static struct topic topic_of(const struct posting *posting)
{
	switch (posting->kind) {
	case POSTING_MATCH:
		return (struct topic){POSTING_MATCH, 0, posting->as.match.match};
	case POSTING_CONDITION:
		return (struct topic){POSTING_CONDITION, posting->as.condition.role,
		                      posting->as.condition.condition.code};
	case POSTING_RESOURCE:
		return (struct topic){POSTING_RESOURCE, posting->as.resource.role,
		                      posting->as.resource.resource};
	case POSTING_ACTIVITY:
		return (struct topic){POSTING_ACTIVITY, posting->as.activity.role, 0};
	case POSTING_REACH:
		return topic_of_network(&posting->as.reach.network);
	case POSTING_HOST:
		break;
	}
	return (struct topic){POSTING_HOST, 0, 0};
}

static bool is_same_match(const struct match_report *a, const struct match_report *b)
{
	return a->state == b->state && a->days == b->days && a->digest_count == b->digest_count &&
	       memcmp(a->digests, b->digests, a->digest_count * sizeof a->digests[0]) == 0;
}

static bool is_same_condition(const struct condition *a, const struct condition *b)
{
	return a->effect == b->effect && strcmp(a->text, b->text) == 0;
}

static bool is_same_resource(const struct resource_report *a, const struct resource_report *b)
{
	return a->state == b->state && (a->maintenance_s != 0) == (b->maintenance_s != 0) &&
	       strcmp(a->detail, b->detail) == 0 && strcmp(a->reason, b->reason) == 0;
}

/* A new failure shows in that the last one is less long ago. */
static bool is_same_activity(const struct activity_report *a, const struct activity_report *later)
{
	return a->state == later->state && a->is_busy == later->is_busy &&
	       a->has_left_down == later->has_left_down &&
	       a->failed_ago_ms <= later->failed_ago_ms && a->broke_ago_ms <= later->broke_ago_ms &&
	       strcmp(a->cause.resource, later->cause.resource) == 0 &&
	       strcmp(a->cause.detail, later->cause.detail) == 0;
}

/* Compares two postings on one topic, of which `b` is the later. Time that has passed is not a
 * change. */
static bool is_same(const struct posting *a, const struct posting *b)
{
	switch (a->kind) {
	case POSTING_MATCH:
		return is_same_match(&a->as.match, &b->as.match);
	case POSTING_CONDITION:
		return is_same_condition(&a->as.condition.condition, &b->as.condition.condition);
	case POSTING_RESOURCE:
		return is_same_resource(&a->as.resource, &b->as.resource);
	case POSTING_ACTIVITY:
		return is_same_activity(&a->as.activity, &b->as.activity);
	case POSTING_REACH:
		return false; /* each report is about a new round of questions */
	case POSTING_HOST:
		break;
	}
	return strcmp(a->as.host.version, b->as.host.version) == 0;
}

static size_t bytes_of(const struct posting *posting)
{
	switch (posting->kind) {
	case POSTING_MATCH:
		return wire_match_bytes(&posting->as.match);
	case POSTING_CONDITION:
		return wire_condition_bytes(&posting->as.condition);
	case POSTING_RESOURCE:
		return wire_resource_bytes(&posting->as.resource);
	case POSTING_ACTIVITY:
		return wire_activity_bytes(&posting->as.activity);
	case POSTING_REACH:
		return wire_reach_bytes(&posting->as.reach);
	case POSTING_HOST:
		break;
	}
	return wire_host_bytes(&posting->as.host);
}

/* Where a page has the postings of one kind. */
struct place {
	uint8_t count, most;
	const void *items;
	size_t item_bytes;
};

static struct place place_of(const struct heartbeat *page, enum posting_kind kind)
{
	switch (kind) {
	case POSTING_MATCH:
		return (struct place){page->match_count, MATCHES_PER_PAGE, page->matches,
		                      sizeof *page->matches};
	case POSTING_CONDITION:
		return (struct place){page->condition_count, CONDITIONS_PER_PAGE, page->conditions,
		                      sizeof *page->conditions};
	case POSTING_RESOURCE:
		return (struct place){page->resource_count, RESOURCES_PER_PAGE, page->resources,
		                      sizeof *page->resources};
	case POSTING_ACTIVITY:
		return (struct place){page->activity_count, ACTIVITIES_PER_PAGE, page->activities,
		                      sizeof *page->activities};
	case POSTING_REACH:
		return (struct place){page->reach_count, REACH_REPORTS_PER_PAGE, page->reach,
		                      sizeof *page->reach};
	case POSTING_HOST:
		break;
	}
	return (struct place){page->host.wall_ms != 0, 1, &page->host, sizeof page->host};
}

static void append(struct heartbeat *page, const struct posting *posting)
{
	switch (posting->kind) {
	case POSTING_MATCH:
		page->matches[page->match_count++] = posting->as.match;
		break;
	case POSTING_CONDITION:
		page->conditions[page->condition_count++] = posting->as.condition;
		break;
	case POSTING_RESOURCE:
		page->resources[page->resource_count++] = posting->as.resource;
		break;
	case POSTING_ACTIVITY:
		page->activities[page->activity_count++] = posting->as.activity;
		break;
	case POSTING_REACH:
		page->reach[page->reach_count++] = posting->as.reach;
		break;
	case POSTING_HOST:
		page->host = posting->as.host;
		break;
	}
}

static bool has_ended(const struct posting *posting)
{
	return posting->kind == POSTING_CONDITION &&
	       posting->as.condition.condition.text[0] == '\0';
}

/* --- the lists */

static bool is_before(struct topic a, struct topic b)
{
	if (a.kind != b.kind)
		return a.kind < b.kind;
	return a.role != b.role ? a.role < b.role : a.subject < b.subject;
}

/* Returns the index of the first entry that is not before the topic. */
static uint16_t index_of(const struct bulletin_list *list, struct topic topic)
{
	uint16_t low = 0, high = list->count;

	while (low < high) {
		const uint16_t middle = (uint16_t)((low + high) / 2);

		if (is_before(list->entries[middle].topic, topic))
			low = (uint16_t)(middle + 1);
		else
			high = middle;
	}
	return low;
}

static struct bulletin_entry *find(const struct bulletin_list *list, struct topic topic)
{
	const uint16_t index = index_of(list, topic);

	return index < list->count && !is_before(topic, list->entries[index].topic)
	           ? &list->entries[index]
	           : nullptr;
}

static bool grow(struct bulletin_list *list)
{
	const uint16_t capacity = (uint16_t)(list->capacity == 0 ? 1 : 2 * list->capacity);

	if (capacity > BULLETIN_POSTINGS_MAX)
		return false;
	struct bulletin_entry *entries = realloc(list->entries, capacity * sizeof *entries);

	if (entries == nullptr)
		return false;
	list->entries = entries;
	list->capacity = capacity;
	return true;
}

/* Adds an empty entry for a new topic. Returns a null pointer if there is no room. */
static struct bulletin_entry *insert(struct bulletin_list *list, struct topic topic)
{
	if (list->count == list->capacity && !grow(list))
		return nullptr;
	const uint16_t index = index_of(list, topic);
	struct bulletin_entry *entry = &list->entries[index];

	memmove(entry + 1, entry, (size_t)(list->count++ - index) * sizeof *entry);
	*entry = (struct bulletin_entry){.topic = topic};
	return entry;
}

void bulletin_close(struct bulletin *bulletin)
{
	free(bulletin->own.entries);
	for (uint8_t i = 0; i < MEMBERS_MAX; i++)
		free(bulletin->heard[i].entries);
	*bulletin = (struct bulletin){};
}

/* --- sending */

void bulletin_withdraw(struct bulletin *bulletin, struct topic topic)
{
	struct bulletin_list *own = &bulletin->own;
	struct bulletin_entry *entry = find(own, topic);

	if (entry != nullptr)
		memmove(entry, entry + 1,
		        (size_t)(own->entries + --own->count - entry) * sizeof *entry);
}

void bulletin_post(struct bulletin *bulletin, const struct posting *posting, struct instant now)
{
	const struct topic topic = topic_of(posting);
	struct bulletin_entry *entry = find(&bulletin->own, topic);
	const bool is_new = entry == nullptr || !is_same(&entry->last.posting, posting);

	if (entry == nullptr) {
		if (has_ended(posting) || (entry = insert(&bulletin->own, topic)) == nullptr)
			return;
		entry->own.due_since = INSTANT_NEVER;
	}
	if (!is_new && has_ended(posting) &&
	    instant_reached(now, instant_plus(entry->last.at, LIFETIME))) {
		bulletin_withdraw(bulletin, topic);
		return;
	}
	entry->last.posting = *posting;
	if (is_new)
		entry->last.at = now;
	/* A change goes before the repetitions, but not before those that are overdue. */
	if (is_new || instant_reached(now, entry->own.repeat_at))
		entry->own.due_since = instant_earlier(entry->own.due_since,
		                                       is_new ? instant_minus(now, REPEAT) : now);
	if (entry->own.due_since.ns != INSTANT_NEVER.ns)
		entry->own.bytes = bytes_of(posting);
}

void bulletin_post_condition(struct bulletin *bulletin, uint64_t role,
                             const struct condition *condition, struct instant now)
{
	const struct posting posting = {POSTING_CONDITION, .as.condition = {role, *condition}};

	bulletin_post(bulletin, &posting, now);
}

enum urgency {
	URGENCY_HOST,   /* each page has the clock of the moment at which it was made */
	URGENCY_MEMBER, /* a fault of the member decides the health that the others show */
	URGENCY_MATCH,  /* a node yields its roles by the other nodes' matches and reach */
	URGENCY_USUAL,
};

static enum urgency urgency_of(struct topic topic)
{
	if (topic.kind == POSTING_CONDITION && topic.role == 0)
		return URGENCY_MEMBER;
	if (topic.kind == POSTING_MATCH || topic.kind == POSTING_REACH)
		return URGENCY_MATCH;
	return topic.kind == POSTING_HOST ? URGENCY_HOST : URGENCY_USUAL;
}

static bool goes_before(const struct bulletin_entry *a, const struct bulletin_entry *b)
{
	if (urgency_of(a->topic) != urgency_of(b->topic))
		return urgency_of(a->topic) < urgency_of(b->topic);
	return instant_before(a->own.due_since, b->own.due_since);
}

/* Returns how many bytes may be cut from the text of a condition. That of a role first waits for a
 * page with more room. */
static size_t spare_text(const struct bulletin_entry *entry, struct instant now)
{
	const bool is_urgent = urgency_of(entry->topic) == URGENCY_MEMBER;

	if (entry->topic.kind != POSTING_CONDITION ||
	    (!is_urgent && instant_since(now, entry->own.due_since).ns < 2 * REPEAT.ns))
		return 0;
	const size_t length = strlen(entry->last.posting.as.condition.condition.text);
	const size_t least = is_urgent ? 1 : LEAST_TEXT_BYTES;

	return length > least ? length - least : 0;
}

static size_t bytes_on(const struct heartbeat *page, const struct bulletin_entry *entry)
{
	return entry->own.bytes +
	       (place_of(page, entry->topic.kind).count == 0 ? WIRE_SECTION_BYTES : 0);
}

static struct bulletin_entry *next_due(const struct bulletin_list *own,
                                       const struct heartbeat *page, size_t room,
                                       struct instant now)
{
	struct bulletin_entry *next = nullptr;

	for (uint16_t i = 0; i < own->count; i++) {
		struct bulletin_entry *entry = &own->entries[i];

		if (entry->own.due_since.ns == INSTANT_NEVER.ns ||
		    (next != nullptr && !goes_before(entry, next)))
			continue;
		const struct place place = place_of(page, entry->topic.kind);

		if (place.count < place.most &&
		    bytes_on(page, entry) <= room + spare_text(entry, now))
			next = entry;
	}
	return next;
}

/* A member that has just returned must not call the cluster healthy, so a problem goes into every
 * heartbeat, unless it leaves no room for the other postings. The pages of one heartbeat are made
 * at the same instant. */
static struct span interval_of(const struct bulletin_entry *entry, bool is_cut)
{
	if (entry->topic.kind == POSTING_HOST)
		return (struct span){};
	/* The report of the role says "up" in each heartbeat, so each must say if it is not. */
	if (entry->topic.kind == POSTING_ACTIVITY)
		return activity_is_down(entry->last.posting.as.activity.state,
		                        entry->last.posting.as.activity.has_left_down)
		           ? span_us(1)
		           : REPEAT;
	const bool is_problem =
	    urgency_of(entry->topic) == URGENCY_MEMBER && entry->topic.subject == CONDITION_PROBLEM;

	return is_problem && !is_cut && !has_ended(&entry->last.posting) ? span_us(1) : REPEAT;
}

void bulletin_fill_page(struct bulletin *bulletin, struct heartbeat *page, struct instant now)
{
	const size_t used = wire_bytes(page);
	size_t room = used < WIRE_BODY_BYTES ? WIRE_BODY_BYTES - used : 0;
	struct bulletin_entry *entry;

	/* A page about fenced members carries nothing else. */
	while (page->fenced_count == 0 &&
	       (entry = next_due(&bulletin->own, page, room, now)) != nullptr) {
		struct posting posting = entry->last.posting;
		const size_t bytes = bytes_on(page, entry),
			     excess = bytes > room ? bytes - room : 0;

		if (excess > 0) {
			char *text = posting.as.condition.condition.text;

			text[strlen(text) - excess] = '\0';
		}
		append(page, &posting);
		room -= bytes - excess;
		entry->own.due_since = INSTANT_NEVER;
		entry->own.repeat_at = instant_plus(now, interval_of(entry, excess > 0));
	}
}

/* --- receiving */

static void drop_expired(struct bulletin_list *list, struct instant now)
{
	uint16_t kept = 0;

	for (uint16_t i = 0; i < list->count; i++)
		if (instant_before(now, list->entries[i].heard.until))
			list->entries[kept++] = list->entries[i];
	list->count = kept;
}

/* A new worker does not know the conditions of the previous one, so it could not end them, and it
 * has its own activities. Its other postings take a moment to make, and the earlier ones stand
 * until then. */
static void end_conditions(struct bulletin_list *list)
{
	for (uint16_t i = 0; i < list->count; i++)
		if (list->entries[i].topic.kind == POSTING_CONDITION ||
		    list->entries[i].topic.kind == POSTING_ACTIVITY)
			list->entries[i].heard.until = INSTANT_PAST;
}

/* Returns whether the posting is new. */
static bool keep(struct bulletin_list *list, const struct posting *posting,
                 const struct heartbeat *page, struct instant now)
{
	const struct topic topic = topic_of(posting);
	struct bulletin_entry *entry = find(list, topic);

	if (entry != nullptr && entry->heard.stamp.incarnation == page->stamp.incarnation &&
	    stamp_newer(entry->heard.stamp, page->stamp))
		return false;
	const bool is_new = entry == nullptr || instant_reached(now, entry->heard.until) ||
	                    !is_same(&entry->last.posting, posting);

	if (entry == nullptr && list->count == list->capacity)
		drop_expired(list, now);
	if (entry == nullptr && (entry = insert(list, topic)) == nullptr)
		return false;
	entry->last = (struct posting_heard){*posting, now};
	entry->heard.stamp = page->stamp;
	entry->heard.until = instant_plus(now, span_plus(LIFETIME, page->timing.lease));
	return is_new;
}

unsigned bulletin_hear(struct bulletin *bulletin, const struct heartbeat *page, uint8_t member,
                       struct instant now)
{
	struct bulletin_list *list = &bulletin->heard[member];
	unsigned changed = 0;

	if (list->incarnation != page->stamp.incarnation)
		end_conditions(list);
	list->incarnation = page->stamp.incarnation;
	for (unsigned kind = 0; kind < POSTING_KINDS; kind++) {
		const struct place place = place_of(page, (enum posting_kind)kind);

		for (uint8_t i = 0; i < place.count && (bulletin->ignored >> kind & 1) == 0; i++) {
			struct posting posting = {.kind = (enum posting_kind)kind};

			memcpy(&posting.as, (const char *)place.items + i * place.item_bytes,
			       place.item_bytes);
			if (keep(list, &posting, page, now))
				changed |= 1U << kind;
		}
	}
	return changed;
}

const struct posting_heard *bulletin_find(const struct bulletin *bulletin, uint8_t member,
                                          struct topic topic, struct instant now)
{
	const struct bulletin_entry *entry = find(&bulletin->heard[member], topic);

	return entry != nullptr && instant_before(now, entry->heard.until) ? &entry->last : nullptr;
}

const char *bulletin_condition(const struct bulletin *bulletin, uint8_t member, uint64_t role,
                               enum condition_code code, struct instant now)
{
	const struct posting_heard *heard =
	    bulletin_find(bulletin, member, (struct topic){POSTING_CONDITION, role, code}, now);

	return heard != nullptr ? heard->posting.as.condition.condition.text : "";
}

const char *bulletin_bar(const struct bulletin *bulletin, uint8_t member, uint64_t role,
                         struct instant now)
{
	const struct bulletin_list *list = &bulletin->heard[member];
	const struct topic first = {POSTING_CONDITION, role, 0},
			   last = {POSTING_CONDITION, role, UINT64_MAX};
	const struct condition *bar = nullptr;

	for (uint16_t i = index_of(list, first), end = index_of(list, last); i < end; i++) {
		const struct bulletin_entry *entry = &list->entries[i];
		const struct condition *condition = &entry->last.posting.as.condition.condition;

		if (instant_before(now, entry->heard.until) && !has_ended(&entry->last.posting) &&
		    condition_precedes(condition, bar))
			bar = condition;
	}
	return bar != nullptr ? bar->text : "";
}
