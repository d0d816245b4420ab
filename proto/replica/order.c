/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Chooses the next verb for the driver of a copy. The verb follows from the last status and from
 * what the cluster has decided, never from what was ordered before. So a verb that failed, lied or
 * was killed is simply ordered again, and a new worker has nothing to take over.
 */
#include <stddef.h>

#include "proto/member.h"
#include "proto/replica/copy.h"
#include "proto/replica/in_sync.h"
#include "proto/replica/rewind.h"
#include "proto/state/peers.h"

static void order_seed(const struct replication *own, struct copy_order *order)
{
	order->data = own->lead.seed;
	order->is_urgent = true;
	if (own->status.state == COPY_UNKNOWN || own->lead.seed_has_failed)
		return;
	if (own->status.data != order->data)
		order->verb = VERB_CREATE;
	else if (own->status.state == COPY_STOPPED)
		order->verb = VERB_START;
}

/* Fills in the order for a node on which the role's resources are up, starting or stopping. */
static void order_owner(const struct member *m, uint8_t r, struct instant now,
                        struct copy_order *order)
{
	const struct replication *own = &m->roles[r].replication;
	order->wait_for = in_sync_awaited(m, r);
	if (!in_sync_is_committed(m, r, now)) /* R2, R3 */
		return;
	order->may_promote = in_sync_allows_start(m, r, now);
	if (own->status.state == COPY_STOPPED_PRIMARY)
		order->position = own->status.position;
	if (own->status.state == COPY_STOPPED && own->status.data == order->data &&
	    m->roles[r].phase != PHASE_STOPPING)
		order->verb = VERB_START;
	if (own->status.state != COPY_PRIMARY)
		return;
	order->is_urgent = in_sync_is_changing(m, r);
	if (!own->status.is_async && own->status.waits_for != order->wait_for)
		order->verb = VERB_WAIT_FOR;
	else if (!own->lead.has_checkpoint && in_sync_target_is_ready(m, r, now))
		order->verb = VERB_CHECKPOINT;
}

/* Returns whether the primary permits a rebuild or rewind of this copy (rule R6 of in_sync.c). The
 * copy's ticket is in every report until the rebuild or the rewind is over. */
static bool has_permit(const struct member *m, uint8_t r, uint8_t primary)
{
	const struct replica_report *seen = copy_seen_by(m, r, primary);
	const uint32_t ticket = m->roles[r].replication.ticket;
	return seen != NULL && ticket != 0 && seen->permit == ticket;
}

static bool runs_elsewhere(const struct member *m, uint8_t r, struct instant now)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct role_report *report = copy_report_of(m, r, p, now);
		if (report != NULL && report->claim == CLAIM_HOLDING && report->phase != PHASE_DOWN)
			return true;
	}
	return false;
}

static bool hears_all_nodes(const struct member *m, uint8_t r, struct instant now)
{
	for (uint8_t i = 0; i < m->setup->roles[r].node_count; i++) {
		const uint8_t p = m->setup->roles[r].nodes[i];
		if (p != m->setup->self && copy_report_of(m, r, p, now) == NULL)
			return false;
	}
	return true;
}

/* A start without the permit costs a full copy later, so the start waits while a permit may come. A
 * copy that could take over waits only during the first heartbeats of its daemon, which has yet to
 * hear who owns the role. A copy outside the set delays no takeover, and waits for up to a
 * lease. */
static bool awaits_permit(const struct member *m, uint8_t r, uint8_t primary, struct instant now)
{
	const struct instant limit =
	    instant_plus(m->roles[r].replication.ticket_at, m->timing.lease);
	if (!copy_rewinds_at_start(m, r) || instant_reached(now, limit) ||
	    (primary != NO_MEMBER && has_permit(m, r, primary)))
		return false;
	if (peers_are_expected(m, now))
		return runs_elsewhere(m, r, now) || !hears_all_nodes(m, r, now);
	return runs_elsewhere(m, r, now) && !set_has(copy_set_members(m, r), m->setup->self);
}

static bool may_rewind(const struct member *m, uint8_t r, const struct copy_order *order)
{
	const bool starts_with_permit = order->verb == VERB_START && copy_rewinds_at_start(m, r) &&
	                                order->primary != NO_MEMBER &&
	                                has_permit(m, r, order->primary);
	return (order->verb == VERB_REBUILD || starts_with_permit) &&
	       rewind_is_allowed(m, r, order->primary);
}

static enum copy_verb verb_to_follow(const struct member *m, uint8_t r, struct copy_order *order)
{
	const struct replication *own = &m->roles[r].replication;
	if (copy_is_rolled_back(m, r)) {
		order->primary = NO_MEMBER;
		order->epoch = 0;
		return own->status.follows != NO_MEMBER ? VERB_FOLLOW : VERB_STATUS;
	}
	const bool follows =
	    own->status.follows == order->primary && own->followed_epoch == order->epoch;
	return order->primary == NO_MEMBER || follows ? VERB_STATUS : VERB_FOLLOW;
}

static enum copy_verb verb_of_replica(const struct member *m, uint8_t r, struct instant now,
                                      struct copy_order *order)
{
	const struct copy_status *status = &m->roles[r].replication.status;
	const bool is_ours = status->data == order->data;
	/* Data without an id is left running until it is replaced. */
	if (status->state == COPY_PRIMARY && status->data != 0)
		return VERB_DEMOTE;
	if (status->state == COPY_UNKNOWN || copy_is_in_maintenance(m, r, now))
		return VERB_STATUS;
	if (status->state == COPY_UNRESPONSIVE)
		return VERB_DEMOTE;
	if (m->leaving)
		return is_ours && !copy_is_stopped(status->state) && status->state != COPY_EMPTY
		           ? VERB_STOP
		           : VERB_STATUS;
	if (copy_needs_rebuild(m, r))
		return order->primary != NO_MEMBER && has_permit(m, r, order->primary)
		           ? VERB_REBUILD
		           : VERB_STATUS;
	if (m->roles[r].replication.command.verb == VERB_STOP &&
	    !set_has(copy_set_members(m, r), m->setup->self))
		return VERB_STOP;
	if (is_ours && status->state == COPY_STOPPED)
		return awaits_permit(m, r, order->primary, now) ? VERB_STATUS : VERB_START;
	/* Until the role runs elsewhere, this node may get it again and start the copy as a
	 * primary. */
	if (is_ours && status->state == COPY_STOPPED_PRIMARY && runs_elsewhere(m, r, now))
		return VERB_START;
	return is_ours && status->state == COPY_REPLICA ? verb_to_follow(m, r, order) : VERB_STATUS;
}

/* Adds an operator's command to the order. A reload even goes before `follow`, which may keep
 * failing without the new settings. */
static void add_command(enum copy_verb wanted, struct copy_order *order)
{
	if (wanted == VERB_RELOAD && (order->verb == VERB_STATUS || order->verb == VERB_FOLLOW))
		order->verb = VERB_RELOAD;
	order->is_requested = wanted != VERB_STATUS && order->verb == wanted;
}

struct copy_order member_copy_order(const struct member *m, uint8_t r, struct instant now)
{
	const struct role *role = &m->roles[r];
	const enum copy_state state = role->replication.status.state;
	struct copy_order order = {
	    .primary = NO_MEMBER,
	    .data = role->record.in_sync.data,
	    .state_id = m->next_state_id + 1,
	    .is_urgent = state == COPY_UNKNOWN || state == COPY_STARTING,
	};
	if (!copy_is_here(m, r))
		return (struct copy_order){.primary = NO_MEMBER};
	if (role->replication.lead.seed != 0) {
		order.epoch = role->claim.epoch;
		order_seed(&role->replication, &order);
	} else if (role->phase != PHASE_DOWN) {
		order.epoch = role->claim.epoch;
		order_owner(m, r, now, &order);
	} else if (order.data != 0) {
		order.primary = copy_primary(m, r, now);
		order.epoch = order.primary != NO_MEMBER ? role->record.epoch : 0;
		order.is_urgent |= order.primary == NO_MEMBER && copy_may_be_behind(m, r, now) &&
		                   copy_status_is_old(m, r);
		order.verb = verb_of_replica(m, r, now, &order);
		order.may_rewind = may_rewind(m, r, &order);
	}
	if (order.verb == VERB_STATUS && role->replication.is_clearing)
		order.verb = VERB_CLEAR;
	add_command(role->replication.command.verb, &order);
	return order;
}

const char *verb_word(enum copy_verb verb)
{
	static const char *const words[COPY_VERBS] = {
	    [VERB_STATUS] = "status",         [VERB_CREATE] = "create",
	    [VERB_START] = "start",           [VERB_STOP] = "stop",
	    [VERB_FOLLOW] = "follow",         [VERB_REBUILD] = "rebuild",
	    [VERB_PROMOTE] = "promote",       [VERB_WAIT_FOR] = "wait-for",
	    [VERB_CHECKPOINT] = "checkpoint", [VERB_DEMOTE] = "demote",
	    [VERB_CLEAR] = "clear",           [VERB_RELOAD] = "reload",
	};
	return words[verb];
}
