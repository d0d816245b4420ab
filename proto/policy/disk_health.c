/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An owner whose file system is hung, full or broken hands the role over if that helps: another
 * node can take the role, and its file systems were good after the fault began here. Otherwise the
 * role keeps running, because it may still serve some clients.
 *
 * A node reports "good" only while it has a successful probe that began within DISK_FRESH_MS. So a
 * report that was made DISK_FRESH_MS after the fault began rests on a later probe, and a fault that
 * both nodes share moves nothing. A node that is nearly full is no target for an owner that is
 * full, since both hold the same data. Safety does not depend on any of this.
 */
#include "proto/policy/disk_health.h"

#include "proto/policy/maintenance.h"
#include "proto/policy/rank.h"
#include "proto/policy/scheduler.h"
#include "proto/state/disarm.h"
#include "proto/state/event.h"
#include "proto/state/step.h"
#include "proto/wire/wire.h"

/* A probe may have failed the role before its disk counted as hung. */
static void hurry_release(struct step *step, uint8_t r)
{
	struct claim *claim = &step->m->roles[r].claim;

	if (claim->state != CLAIM_RELEASING || claim->forced || claim->policy.kills ||
	    !disk_health_kills(step->m, r))
		return;
	claim->policy.kills = true;
	if (!claim->release_due)
		step_release(step, r);
}

void disk_health_hear_host(struct step *step, const struct event *event)
{
	struct member *m = step->m;
	const uint8_t r = event->as.disks.role;
	const enum disk_state state = event->as.disks.found.state;
	struct disk_report *own = &m->peers[m->setup->self].disks;

	m->roles[r].disks = event->as.disks.found;
	own->working &= ~role_bit(r);
	own->roomy &= ~role_bit(r);
	own->working |= state == DISKS_GOOD || state == DISKS_TIGHT ? role_bit(r) : 0;
	own->roomy |= state == DISKS_GOOD ? role_bit(r) : 0;
	m->reports_disks = true;
	hurry_release(step, r);
	step_changed(step);
}

void disk_health_fill_page(const struct member *m, struct heartbeat *page)
{
	if (!m->reports_disks || page->roles_id == 0)
		return;
	page->disks = m->peers[m->setup->self].disks;
	page->has_disks = true;
	if (wire_bytes(page) > WIRE_BODY_BYTES) {
		page->disks = (struct disk_report){};
		page->has_disks = false;
	}
}

void disk_health_hear_page(struct member *m, uint8_t sender, const struct heartbeat *page,
                           struct instant made_after)
{
	struct peer *peer = &m->peers[sender];

	if (!page->has_disks)
		return;
	peer->disks = page->roles_id == m->roles_id ? page->disks : (struct disk_report){};
	peer->disks_after = made_after;
}

/* Returns the role, and those of its followers that may move it, as far as they are sick here. */
static uint64_t sick_roles(const struct member *m, uint8_t r)
{
	const uint64_t family =
	    role_bit(r) | (set_has(m->leaders, r) ? scheduler_influencers(m->setup, r) : 0);
	uint64_t sick = 0;

	for (uint64_t left = family; left != 0; left &= left - 1) {
		const uint8_t o = (uint8_t)__builtin_ctzll(left);

		if (disks_are_sick(m->roles[o].disks.state) &&
		    (o == r || m->roles[o].claim.state != CLAIM_NONE))
			sick |= role_bit(o);
	}
	return sick;
}

/* An old report proves nothing either: the node's next pages may have had no room for one. */
static bool is_known_good(const struct peer *peer, uint8_t r, struct role_disks own,
                          struct instant now)
{
	const struct span fresh = span_ms(DISK_FRESH_MS);

	return set_has(own.state == DISKS_FULL ? peer->disks.roomy : peer->disks.working, r) &&
	       instant_reached(peer->disks_after, instant_plus(own.since, fresh)) &&
	       instant_before(
		   now, instant_plus(peer->disks_after, span_plus(fresh, peer->timing.lease)));
}

uint8_t disk_health_target(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	const uint64_t sick = m->setup->roles[r].with == 0 ? sick_roles(m, r) : 0;
	struct constraint constraint;
	bool is_due = false;

	if (sick == 0 || disarm_is_on(m, step->now))
		return NO_MEMBER;
	uint16_t targets = rank_targets(m, r, step->now);

	for (uint64_t left = sick; left != 0; left &= left - 1) {
		const uint8_t o = (uint8_t)__builtin_ctzll(left);
		const struct role_disks own = m->roles[o].disks;

		is_due |= step_reached(step, instant_plus(own.since, span_ms(DISK_PATIENCE_MS)));
		for (uint8_t p = 0; p < m->setup->member_count; p++)
			if (!is_known_good(&m->peers[p], o, own, step->now))
				targets &= (uint16_t)~member_bit(p);
	}
	const uint8_t target =
	    is_due && targets != 0 ? rank_move(m, r, targets, step->now, &constraint) : NO_MEMBER;

	return target == NO_MEMBER || maintenance_defers(step, r, RELEASE_DISK) ? NO_MEMBER
	                                                                        : target;
}

/* A database writes a checkpoint when it stops, and may wait for space to do so. A follower is
 * released for its constraint, and its leader waits for it. */
bool disk_health_kills(const struct member *m, uint8_t r)
{
	const enum disk_state state = m->roles[r].disks.state;

	if (state != DISKS_HUNG && (!disks_are_sick(state) || m->setup->roles[r].copies == 0))
		return false;
	if (state == DISKS_HUNG && m->roles[r].claim.state == CLAIM_RELEASING &&
	    m->roles[r].claim.reason == RELEASE_FAILED)
		return true;
	const struct claim *head = &m->roles[scheduler_head(m->setup, r)].claim;

	return head->state == CLAIM_RELEASING && head->reason == RELEASE_DISK;
}

/* A killed process never returns to its own code. Its last write may still reach the hung disk, but
 * no other node reads that one. A role with fencing asks for more than this proof. The reason of
 * the release does not matter: a probe may notice the hang first, and a follower has its own. */
bool disk_health_abandons(const struct member *m, uint8_t r, bool is_private)
{
	return is_private && !m->setup->roles[r].fences && m->roles[r].disks.state == DISKS_HUNG &&
	       m->roles[r].claim.state == CLAIM_RELEASING;
}

uint8_t disk_health_sick_role(const struct member *m, uint8_t r)
{
	const uint64_t sick = sick_roles(m, r);

	return sick == 0 || set_has(sick, r) ? r : (uint8_t)__builtin_ctzll(sick);
}
