/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A report is sent when it changes, and repeated: often after a change or the return of a member,
 * and otherwise seldom. It holds until its sender's worker is replaced or falls silent.
 */
#include "daemon/peers/activities.h"

#include <string.h>

#include "proto/state/peers.h"
#include "proto/wire/wire.h"

constexpr int64_t BRISK_REPEAT_MS = 1000;
constexpr int64_t BRISK_MS = 10000;
constexpr int64_t CALM_REPEAT_MS = 10000;

static bool is_same(const struct activity *a, const struct activity *b)
{
	return a->is_known == b->is_known && a->state == b->state && a->is_busy == b->is_busy &&
	       a->has_left_down == b->has_left_down && a->failed_at.ns == b->failed_at.ns &&
	       a->broke_at.ns == b->broke_at.ns &&
	       memcmp(&a->cause, &b->cause, sizeof a->cause) == 0;
}

/* Returns false if the role's report is due and does not fit. */
static bool add_report(struct activities *activities, const struct member *m, uint8_t r,
                       struct heartbeat *page, struct instant now)
{
	auto role = &activities->roles[r];

	if (!role->own.now.is_known)
		return true;
	const struct activity activity = activity_of_self(&role->own, m, r, now);
	const bool is_brisk = instant_before(now, activities->brisk_until);
	const struct span repeat = span_ms(is_brisk ? BRISK_REPEAT_MS : CALM_REPEAT_MS);

	if (!is_same(&activity, &role->sent))
		activities->brisk_until = instant_plus(now, span_ms(BRISK_MS));
	else if (instant_before(now, instant_plus(role->sent_at, repeat)))
		return true;
	if (page->activity_count == ACTIVITIES_PER_PAGE)
		return false;
	page->activities[page->activity_count++] =
	    activity_to_report(&activity, m->roles[r].id, now);
	if (wire_bytes(page) > WIRE_BODY_BYTES) {
		page->activity_count--;
		return false;
	}
	role->sent = activity;
	role->sent_at = now;
	return true;
}

void activities_fill_page(struct activities *activities, const struct member *m,
                          struct heartbeat *page, struct instant now)
{
	const uint8_t count = m->setup->role_count;

	/* A page about fenced members carries nothing else. */
	for (uint8_t i = 0; i < count && page->fenced_count == 0; i++) {
		if (!add_report(activities, m, activities->next, page, now))
			return;
		activities->next = (uint8_t)((activities->next + 1) % count);
	}
}

void activities_hear(struct activities *activities, const struct member *m,
                     const struct heartbeat *page, uint8_t sender, struct instant now)
{
	if (page->stamp.incarnation != m->peers[sender].heard.incarnation ||
	    !peer_is_fresh(m, sender, now))
		activities->brisk_until = instant_plus(now, span_ms(BRISK_MS));
	for (uint8_t i = 0; i < page->activity_count; i++) {
		const uint8_t r = setup_role_of(m->setup, page->activities[i].role);

		if (r < m->setup->role_count &&
		    !stamp_continues(activities->roles[r].heard[sender].stamp, page->stamp))
			activities->roles[r].heard[sender] = (struct activity_heard){
			    activity_from_report(&page->activities[i], now), page->stamp, now};
	}
}

struct activity activities_find(const struct activities *activities, const struct member *m,
                                uint8_t role, uint8_t node, struct instant now)
{
	const struct activity_heard *heard = &activities->roles[role].heard[node];
	const struct peer *peer = &m->peers[node];

	if (node == m->setup->self)
		return activity_of_self(&activities->roles[role].own, m, role, now);
	return heard->stamp.incarnation == peer->heard.incarnation &&
	               instant_reached(instant_plus(heard->at, m->timing.heartbeat),
	                               peer->first_heard_at)
	           ? heard->activity
	           : (struct activity){};
}
