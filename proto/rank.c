/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Who should own a role: the ready before the others, those whose definition of it agrees with ours
 * before those whose differs, those where it did not fail before those where it did, those where no
 * other role has to go or stay behind for it before those where one has to, those not in quarantine
 * before those that are, those without a role that it avoids before those with one, and then the
 * order of `nodes`. A latecomer (latecomer.c) ranks as if it were not ready. Every node computes
 * this from the same heartbeats; when two disagree, both seek and one of them gets the majority.
 */
#include "proto/rank.h"

#include <stddef.h>

#include "proto/latecomer.h"
#include "proto/peers.h"
#include "proto/placement.h"
#include "proto/quarantine.h"
#include "proto/readiness.h"
#include "proto/retire.h"
#include "proto/step.h"

static const struct setup_role *setup_role_at(const struct member *m, uint8_t r)
{
	return r < m->setup->role_count ? &m->setup->roles[r] : NULL;
}

/* Place in `nodes`; node_count when it is not there. */
static uint8_t place_of(const struct setup_role *role, uint8_t member)
{
	for (uint8_t i = 0; i < role->node_count; i++)
		if (role->nodes[i] == member)
			return i;
	return role->node_count;
}

bool rank_lists(const struct member *m, uint8_t r, uint8_t member)
{
	const struct setup_role *role = &m->setup->roles[r];
	return place_of(role, member) < role->node_count;
}

bool rank_is_listed_before(const struct member *m, uint8_t r, uint8_t a, uint8_t b)
{
	const struct setup_role *role = &m->setup->roles[r];
	return place_of(role, a) < place_of(role, b);
}

struct instant peer_role_failed_at(const struct peer_role_report *before,
                                   const struct role_report *report, struct instant now)
{
	if (!before->known)
		return INSTANT_PAST;
	return report->failures > before->report.failures ? now : before->failed_at;
}

static struct standing reported_standing(const struct member *m, uint8_t r, uint8_t member,
                                         struct instant now)
{
	if (member == m->setup->self)
		return (struct standing){.reachable = true,
		                         .known = true,
		                         .unfit = election_unfit(m, r, now),
		                         .failures = m->roles[r].failures};
	const struct peer_role_report *heard = &m->peers[member].roles[r];
	struct standing standing = {.reachable = peer_is_fresh(m, member, now),
	                            .known = heard->known && heard->report.is_candidate,
	                            .unfit = UNFIT_UNLISTED};
	if (!standing.known)
		return standing;
	const struct setup_role *role = setup_role_at(m, r);
	/* Nobody owns without a vote of its own: what is handed to it would be owned by nobody. */
	const struct peer *peer = &m->peers[member];
	bool is_mute = peer->abstaining || peer->relearning;
	standing.unfit =
	    heard->report.unfit == UNFIT_NOT && is_mute ? UNFIT_MUTE : heard->report.unfit;
	/* One that counts with other voters gets no vote from those of this member: what is handed
	 * to it would be owned by nobody, and come back. */
	standing.has_other_voters = !peer_same_voters(m, member);
	standing.mismatch = (role != NULL && heard->report.definition != role->definition) ||
	                    standing.has_other_voters;
	standing.failures = heard->report.failures;
	return standing;
}

struct standing rank_standing(const struct member *m, uint8_t r, uint8_t member, struct instant now)
{
	struct standing standing = reported_standing(m, r, member, now);
	if (standing.unfit != UNFIT_NOT && standing.unfit != UNFIT_CONSTRAINT &&
	    standing.unfit != UNFIT_YIELDS)
		return standing;
	const enum unfit unfit = readiness_unfit(m, r, member);
	if (unfit != UNFIT_NOT)
		standing.unfit = unfit;
	return standing;
}

bool rank_is_ready(struct standing standing)
{
	return standing.reachable && standing.known && standing.unfit == UNFIT_NOT;
}

bool rank_can_take_over(struct standing standing)
{
	return rank_is_ready(standing) && !standing.has_other_voters;
}

/* The role would do harm there. */
static bool is_costly(const struct member *m, uint8_t r, uint8_t member, struct instant now)
{
	return placement_displaces(m, r, member) ||
	       placement_leaves_behind(m, r, member, now) != ROLES_MAX;
}

static bool is_quarantined(const struct member *m, uint8_t member, struct instant now)
{
	return quarantine_left(m, member, now).ns > 0;
}

/* Smaller is better. */
static unsigned key_with(const struct member *m, uint8_t r, uint8_t member, uint64_t avoided,
                         struct instant now)
{
	struct standing standing = rank_standing(m, r, member, now);
	return (unsigned)!rank_is_ready(standing) << 13 | (unsigned)standing.mismatch << 12 |
	       (unsigned)(standing.failures > 0) << 11 |
	       (unsigned)placement_has_any(m, avoided, member) << 8 |
	       place_of(&m->setup->roles[r], member);
}

static unsigned key_of(const struct member *m, uint8_t r, uint8_t member, struct instant now)
{
	return key_with(m, r, member, m->setup->roles[r].avoid, now) |
	       (unsigned)latecomer_is_put_off(m, r, member, now) << 13 |
	       (unsigned)is_costly(m, r, member, now) << 10 |
	       (unsigned)is_quarantined(m, member, now) << 9;
}

bool rank_is_better(const struct member *m, uint8_t r, uint8_t a, uint8_t b, struct instant now)
{
	return key_of(m, r, a, now) < key_of(m, r, b, now);
}

uint8_t rank_of(const struct member *m, uint8_t r, uint8_t member, struct instant now)
{
	const struct setup_role *role = setup_role_at(m, r);
	if (role == NULL)
		return member; /* only heard of: any fixed order will do */
	unsigned own = key_of(m, r, member, now);
	uint8_t better = 0;
	for (uint8_t i = 0; i < role->node_count; i++) {
		uint8_t other = role->nodes[i];
		bool reachable = rank_standing(m, r, other, now).reachable;
		if (other != member && reachable && key_of(m, r, other, now) < own)
			better++;
	}
	return better;
}

bool rank_is_home(const struct member *m, uint8_t r, struct instant now)
{
	return key_with(m, r, m->setup->self, m->setup->roles[r].avoid, now) == 0;
}

static bool is_target(const struct member *m, uint8_t r, uint8_t member, struct instant now)
{
	struct standing standing = rank_standing(m, r, member, now);
	return member != m->setup->self && rank_is_ready(standing) && !standing.mismatch;
}

uint8_t rank_next(const struct member *m, uint8_t r, uint8_t owner, struct instant now)
{
	const struct setup_role *role = &m->setup->roles[r];
	uint8_t best = NO_MEMBER;
	for (uint8_t i = 0; i < role->node_count; i++) {
		const uint8_t node = role->nodes[i];
		if (node != owner && rank_can_take_over(rank_standing(m, r, node, now)) &&
		    (best == NO_MEMBER || rank_is_better(m, r, node, best, now)))
			best = node;
	}
	return best;
}

uint8_t rank_best_other(const struct member *m, uint8_t r, struct instant now)
{
	const struct setup_role *role = setup_role_at(m, r);
	uint8_t best = NO_MEMBER;
	for (uint8_t i = 0; role != NULL && i < role->node_count; i++) {
		uint8_t other = role->nodes[i];
		if (is_target(m, r, other, now) &&
		    (best == NO_MEMBER || rank_is_better(m, r, other, best, now)))
			best = other;
	}
	return best;
}

/*
 * Of two roles that avoid each other only the later one moves away from the other, and none goes
 * where it would do harm. So every role moves because of earlier ones alone: the first comes to
 * rest, then the second, and so on. If both moved, they would meet on the next node, for ever.
 */
uint8_t rank_preferred(const struct member *m, uint8_t r, struct instant now)
{
	const struct setup_role *role = &m->setup->roles[r];
	uint64_t avoided = role->avoid & placement_earlier(m, r);
	unsigned least = key_with(m, r, m->setup->self, avoided, now);
	uint8_t best = NO_MEMBER;
	for (uint8_t i = 0; i < role->node_count; i++) {
		uint8_t other = role->nodes[i];
		unsigned key = key_with(m, r, other, avoided, now);
		if (key >= least || !is_target(m, r, other, now) || is_costly(m, r, other, now) ||
		    is_quarantined(m, other, now))
			continue;
		least = key;
		best = other;
	}
	return best;
}
