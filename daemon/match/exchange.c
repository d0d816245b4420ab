/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reports of matches on their way to the others and from them. Each goes out at once when it has
 * changed, and once a second, so that a lost page does no harm; what is not repeated is forgotten.
 */
#include <assert.h>
#include <string.h>

#include "daemon/match/matcher.h"
#include "daemon/match/matcher_state.h"
#include "proto/wire/wire.h"

static const struct span REPEAT = {1000000000LL};
static const struct span STALE = {10 * 1000000000LL};
static const int64_t DAY_MS = 24LL * 60 * 60 * 1000;

static uint16_t days_until(int64_t ends_ms)
{
	uv_timeval64_t now = {0};

	if (ends_ms == INT64_MAX)
		return MATCH_DAYS_NONE;
	(void)uv_gettimeofday(&now);
	const int64_t left = ends_ms - now.tv_sec * 1000;
	const int64_t days = left <= 0 ? 0 : (left + DAY_MS - 1) / DAY_MS;
	return days < MATCH_DAYS_NONE ? (uint16_t)days : MATCH_DAYS_NONE - 1;
}

/* For each other node of the role that is heard; a set of members. */
static uint16_t add_digests(const struct matcher *matcher, const struct match_item *item,
                            struct match_report *report, struct instant now)
{
	const struct setup *setup = &matcher->settings.config->setup;
	const struct setup_role *role = &setup->roles[item->match->role];
	uint8_t bytes[sizeof item->id + CONTENT_BYTES];
	uint16_t told = 0;

	memcpy(bytes + sizeof item->id, item->content.digest, CONTENT_BYTES);
	for (size_t i = 0; i < sizeof item->id; i++)
		bytes[i] = (uint8_t)(item->id >> 8 * i);
	for (uint8_t i = 0; i < role->node_count; i++) {
		const uint8_t member = role->nodes[i];
		struct match_digest *digest = &report->digests[report->digest_count];

		if (member == setup->self ||
		    !pairing_digest(&matcher->settings.admission->pairs[member], bytes,
		                    sizeof bytes, now, &digest->digest))
			continue;
		digest->member = setup->members[member].id;
		report->digest_count++;
		told |= (uint16_t)(1u << member);
	}
	return told;
}

static uint16_t heard_nodes(const struct matcher *matcher, const struct match_item *item,
                            struct instant now)
{
	const struct setup *setup = &matcher->settings.config->setup;
	const struct setup_role *role = &setup->roles[item->match->role];
	uint16_t set = 0;

	for (uint8_t i = 0; i < role->node_count; i++)
		if (role->nodes[i] != setup->self &&
		    instant_before(now,
		                   matcher->settings.admission->pairs[role->nodes[i]].heard_until))
			set |= (uint16_t)(1u << role->nodes[i]);
	return set;
}

void matcher_make_report(struct matcher *matcher, struct match_item *item, struct instant now)
{
	const uint16_t days = days_until(item->content.ends_ms);
	const bool is_read = item->content.state == MATCH_READ;

	/* Again with each repetition: the other may have changed its key. */
	if (!item->is_ours || !item->is_known ||
	    (!item->is_changed && item->report.days == days &&
	     instant_since(now, item->said_at).ns < REPEAT.ns &&
	     (!is_read || item->told == heard_nodes(matcher, item, now))))
		return;
	item->report =
	    (struct match_report){.match = item->id, .state = item->content.state, .days = days};
	item->told = is_read ? add_digests(matcher, item, &item->report, now) : 0;
	item->is_changed = false;
	item->said_at = INSTANT_PAST;
}

/* False: it is due and does not fit. */
static bool say_one(struct match_item *item, struct heartbeat *page, struct instant now)
{
	if (!item->is_ours || !item->is_known || instant_since(now, item->said_at).ns < REPEAT.ns)
		return true;
	if (page->match_count == MATCHES_SAID_MAX)
		return false;
	page->matches[page->match_count++] = item->report;
	if (wire_bytes(page) > WIRE_BODY_BYTES) {
		page->match_count--;
		return false;
	}
	item->said_at = now;
	return true;
}

void matcher_say(struct matcher *matcher, struct heartbeat *page, struct instant now)
{
	/* Who was switched off has a page of its own, and no word beside it. */
	if (matcher == NULL || page->fenced_count > 0)
		return;
	matcher_take_files(matcher);
	for (uint8_t i = 0; i < matcher->count; i++) {
		const uint8_t turn = matcher->next;

		matcher_make_report(matcher, &matcher->items[turn], now);
		if (!say_one(&matcher->items[turn], page, now))
			return;
		matcher->next = (uint8_t)((turn + 1) % matcher->count);
	}
}

static bool is_news(const struct match_heard *heard, const struct match_report *report)
{
	const struct match_report *known = &heard->report;

	return heard->at.ns == INSTANT_PAST.ns || known->state != report->state ||
	       known->days != report->days || known->digest_count != report->digest_count ||
	       memcmp(known->digests, report->digests,
	              report->digest_count * sizeof report->digests[0]) != 0;
}

void matcher_hear(struct matcher *matcher, const struct heartbeat *page, uint8_t member,
                  struct instant now)
{
	for (uint8_t i = 0; matcher != NULL && i < page->match_count; i++) {
		const struct match_report *report = &page->matches[i];

		for (uint8_t j = 0; j < matcher->count; j++) {
			struct match_heard *heard = &matcher->items[j].heard[member];

			if (matcher->items[j].id != report->match)
				continue;
			if (is_news(heard, report))
				timer_set(matcher->judges, (struct span){0});
			*heard = (struct match_heard){.at = now, .report = *report};
		}
	}
}

const struct match_report *matcher_report(const struct matcher *matcher, uint8_t match,
                                          uint8_t member, struct instant now)
{
	const struct match_item *item = &matcher->items[match];
	const struct match_heard *heard = &item->heard[member];

	assert(match < matcher->count);
	if (member == matcher->settings.config->setup.self)
		return item->is_known && item->report.match != 0 ? &item->report : NULL;
	return heard->at.ns != INSTANT_PAST.ns && instant_since(now, heard->at).ns < STALE.ns
	           ? &heard->report
	           : NULL;
}
