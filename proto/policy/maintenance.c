/* SPDX-License-Identifier: Apache-2.0 */
/*
 * While an operator works on a role, the owner does not give the role up on its own initiative. Nor
 * does the owner give up the role's leaders, as their release would take the role along.
 * Maintenance of single resources blocks only the moves that are a matter of placement: a failure
 * of another resource still counts.
 *
 * Maintenance is part of the claim and ends with the claim. Maintenance does not block an
 * operator's command, a shutdown or the end of the lease. The shell keeps track of the maintenance
 * time, and reports each change.
 */
#include "proto/policy/maintenance.h"

#include "proto/policy/placement.h"
#include "proto/policy/scheduler.h"

enum { SECOND_NS = 1000000000 };

/* The least maintenance that blocks each kind of release; MAINTAINED_NOTHING: none does. */
static const enum maintained blocked_by[RELEASE_REASONS] = {
    [RELEASE_FAILED] = MAINTAINED_ROLE,          [RELEASE_UNFIT] = MAINTAINED_ROLE,
    [RELEASE_NETWORK] = MAINTAINED_ROLE,         [RELEASE_FAILBACK] = MAINTAINED_RESOURCES,
    [RELEASE_CONSTRAINT] = MAINTAINED_RESOURCES, [RELEASE_PENALTY] = MAINTAINED_RESOURCES,
    [RELEASE_DISK] = MAINTAINED_RESOURCES,
};

uint64_t maintenance_target(struct maintenance_order order)
{
	return (uint64_t)order.duration_ms << 32 | order.resource;
}

struct maintenance_order maintenance_order_of(uint64_t target)
{
	return (struct maintenance_order){(uint32_t)target, (uint32_t)(target >> 32)};
}

void maintenance_hear(struct step *step, const struct event *event)
{
	struct claim *claim = &step->m->roles[event->as.maintenance.role].claim;
	if (claim->state != CLAIM_HOLDING || claim->epoch != event->as.maintenance.epoch)
		return;
	claim->policy.maintained = event->as.maintenance.what;
	claim->policy.maintained_until = event->as.maintenance.until;
	step_changed(step);
}

void maintenance_fill_report(const struct claim *claim, struct instant now,
                             struct role_report *report)
{
	report->in_maintenance = claim->policy.maintained != MAINTAINED_NOTHING;
	if (claim->policy.maintained != MAINTAINED_ROLE)
		return;
	const struct span left =
	    instant_since(instant_later(claim->policy.maintained_until, now), now);
	report->maintenance_s = (uint32_t)(left.ns / SECOND_NS + 1);
}

static enum maintained maintained_at(const struct member *m, uint8_t r, uint8_t member)
{
	const struct peer_role_report *heard = &m->peers[member].roles[r];
	if (member == m->setup->self)
		return m->roles[r].claim.policy.maintained;
	if (!heard->known || !heard->report.in_maintenance)
		return MAINTAINED_NOTHING;
	return heard->report.maintenance_s != 0 ? MAINTAINED_ROLE : MAINTAINED_RESOURCES;
}

/* Returns true if role `r` is `leader`, or follows `leader` directly or through other roles. */
static bool follows(const struct setup *setup, uint8_t r, uint8_t leader)
{
	for (uint8_t i = 0; r != ROLES_MAX && r != leader && i < setup->role_count; i++)
		r = scheduler_leader(setup, r);
	return r == leader;
}

bool maintenance_blocks(const struct member *m, uint8_t r, uint8_t member,
                        enum release_reason reason)
{
	const enum maintained least = blocked_by[reason];
	if (least == MAINTAINED_NOTHING)
		return false;
	if (maintained_at(m, r, member) >= least)
		return true;
	for (uint8_t o = 0; (m->leaders >> r & 1) != 0 && o < m->setup->role_count; o++)
		if (maintained_at(m, o, member) >= least && follows(m->setup, o, r))
			return true;
	return false;
}

bool maintenance_defers(struct step *step, uint8_t r, enum release_reason reason)
{
	struct member *m = step->m;
	struct claim *claim = &m->roles[r].claim;
	/* Even in maintenance, a role cannot stay without the role that it follows. */
	const bool defers = maintenance_blocks(m, r, m->setup->self, reason) &&
	                    placement_forbids(m, r, m->setup->self).kind != CONSTRAINT_WITH;
	if (defers && !claim->policy.deferral_noted)
		step_log(step, (struct decision){.kind = DECISION_DEFERRED,
		                                 .role = m->roles[r].id,
		                                 .epoch = claim->epoch,
		                                 .peer = NO_MEMBER,
		                                 .detail = (uint8_t)reason});
	claim->policy.deferral_noted |= defers;
	return defers;
}
