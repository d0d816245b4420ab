/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Follows each role from holder to holder. Work begins with the record of a planned release. It
 * then counts as planned until the role is up, something fails, or nothing happens for as long as a
 * promise lasts.
 */
#include "proto/cause/planned.h"

#include "proto/explain/copies_view.h"
#include "proto/policy/placement.h"
#include "proto/policy/request.h"
#include "proto/policy/scheduler.h"
#include "proto/state/peers.h"

/* The time that replicas get to reconnect after planned work. A former primary has to start again
 * as a replica before it can connect. */
enum { RECONNECT_MS = 10000 };

/* What a node, which may be this member, says of a role. */
struct said {
	bool is_fresh;
	bool is_troubled; /* the node's lease has expired, or its stop has failed */
	enum claim_state claim;
	enum role_phase phase;
	uint8_t failures;
	uint64_t epoch, successor;
};

static struct said said_here(const struct member *m, uint8_t r)
{
	const struct role *role = &m->roles[r];
	const struct claim *claim = &role->claim;
	const bool is_releasing = claim->state == CLAIM_RELEASING;
	return (struct said){.is_fresh = true,
	                     .is_troubled = claim->may_run || (is_releasing && claim->forced),
	                     .claim = claim->state,
	                     .phase = role->phase,
	                     .failures = role->failures,
	                     .epoch = claim->epoch,
	                     .successor = claim->state == CLAIM_NONE ? claim->successor : 0};
}

static struct said said_by(const struct member *m, uint8_t r, uint8_t node, struct instant now)
{
	const struct peer_role_report *heard = &m->peers[node].roles[r];
	const struct role_report *report = &heard->report;
	if (node == m->setup->self)
		return said_here(m, r);
	return (struct said){.is_fresh = heard->known && report->is_candidate &&
	                                 instant_before(now, heard->fresh_until),
	                     .is_troubled = report->may_run || report->expired,
	                     .claim = report->claim,
	                     .phase = report->phase,
	                     .failures = report->failures,
	                     .epoch = report->claim_epoch,
	                     .successor = report->successor};
}

static bool is_stopped(const struct member *m, uint8_t r)
{
	while (r != ROLES_MAX && m->roles[r].record.wanted != WANTED_STOPPED)
		r = scheduler_leader(m->setup, r);
	return r != ROLES_MAX;
}

static uint16_t count_failures(const struct member *m, uint8_t r)
{
	const struct setup_role *role = &m->setup->roles[r];
	unsigned count = 0;
	for (uint8_t i = 0; i < role->node_count; i++)
		count += said_by(m, r, role->nodes[i], m->now).failures;
	return (uint16_t)count;
}

static void extend(struct planned_role *role, const struct member *m)
{
	role->deadline = instant_plus(m->now, timing_promise(m->timing));
}

static void begin(struct planned_role *role, const struct member *m, uint8_t r,
                  enum planned_work work)
{
	role->work = work;
	role->failures = count_failures(m, r);
	role->successor = 0;
	extend(role, m);
}

/* --- the holder */

static void note_holding(struct planned_role *role, const struct said *said)
{
	role->is_held = true;
	role->may_be_moved = false;
	role->is_up = said->phase == PHASE_UP;
	role->epoch = said->epoch;
	if (role->is_up)
		role->work = PLANNED_NONE;
}

/* Updates the role from the report of the node that held it. Returns false if that node no longer
 * holds the role. */
static bool follow_holder(struct planned *planned, const struct member *m, uint8_t r)
{
	struct planned_role *role = &planned->roles[r];
	const struct said said = said_by(m, r, role->node, m->now);
	if (said.is_fresh && said.claim == CLAIM_HOLDING && said.epoch == role->epoch) {
		note_holding(role, &said);
		return true;
	}
	role->may_be_moved = role->is_up || role->work != PLANNED_NONE;
	role->work = PLANNED_NONE;
	role->is_held = role->is_up = false;
	return false;
}

/* Begins a move once its record is known, which may be a heartbeat after the release. */
static void follow_record(struct planned_role *role, const struct causes *causes, uint8_t r)
{
	const struct cause *cause = causes_ending(causes, r, role->epoch);
	if (cause == nullptr || cause->code == CAUSE_UNKNOWN)
		return;
	role->may_be_moved = false;
	if (cause->is_planned && cause->code != CAUSE_STOPPED && cause->interruption == 0)
		begin(role, causes->member, r, PLANNED_MOVE);
}

static void find_holder(struct planned_role *role, const struct member *m, uint8_t r)
{
	const struct setup_role *setup = &m->setup->roles[r];
	for (uint8_t i = 0; i < setup->node_count; i++) {
		const uint8_t node = setup->nodes[i];
		const struct said said = said_by(m, r, node, m->now);
		if (!said.is_fresh || said.claim != CLAIM_HOLDING)
			continue;
		if (role->successor != 0 && role->successor != m->setup->members[node].id)
			role->work = PLANNED_NONE;
		role->node = node;
		role->successor = 0;
		note_holding(role, &said);
		extend(role, m);
		return;
	}
}

/* --- work that is under way */

static bool has_leader_failed(const struct planned *planned, const struct member *m, uint8_t r)
{
	const uint8_t leader = scheduler_leader(m->setup, r);
	return leader != ROLES_MAX && !planned->roles[leader].is_up &&
	       planned->roles[leader].work == PLANNED_NONE;
}

/* Returns true if planned work is still under way on a role that has to be up before role `r`. */
static bool waits_for_other(const struct planned *planned, const struct member *m, uint8_t r)
{
	const uint8_t leader = scheduler_leader(m->setup, r);
	const struct constraint after = placement_starts_after(m, r);
	return (leader != ROLES_MAX && planned->roles[leader].work != PLANNED_NONE) ||
	       (after.kind != CONSTRAINT_NONE && planned->roles[after.role].work != PLANNED_NONE);
}

/* Returns true if the handover has failed: the old owner has named no successor, or the successor
 * is gone. */
static bool lacks_successor(struct planned_role *role, const struct member *m,
                            const struct said *said)
{
	if (role->is_held || role->work != PLANNED_MOVE || said->claim == CLAIM_RELEASING)
		return false;
	if (role->successor == 0)
		role->successor = said->successor;
	const uint8_t next = member_index(m, role->successor);
	return next == NO_MEMBER || (next != m->setup->self && !peer_is_fresh(m, next, m->now));
}

/* Ends planned work that has failed or stalled. The deadline is extended during a stop or a start,
 * because the timeouts of the resources limit those. */
static void follow_work(struct planned *planned, const struct member *m, uint8_t r)
{
	struct planned_role *role = &planned->roles[r];
	const struct said said =
	    role->node == NO_MEMBER ? (struct said){0} : said_by(m, r, role->node, m->now);
	const bool is_releasing = said.claim == CLAIM_RELEASING;
	if ((said.is_fresh && (is_releasing || (role->is_held && said.phase == PHASE_STARTING))) ||
	    waits_for_other(planned, m, r))
		extend(role, m);
	if (said.is_troubled || (is_releasing && !said.is_fresh) ||
	    count_failures(m, r) > role->failures || has_leader_failed(planned, m, r) ||
	    lacks_successor(role, m, &said) || instant_reached(m->now, role->deadline))
		role->work = PLANNED_NONE;
}

static void follow_role(struct planned *planned, const struct causes *causes, uint8_t r)
{
	const struct member *m = causes->member;
	struct planned_role *role = &planned->roles[r];
	const bool was_stopped = role->is_stopped;
	role->is_stopped = is_stopped(m, r);
	if (!role->is_held || !follow_holder(planned, m, r)) {
		if (role->may_be_moved)
			follow_record(role, causes, r);
		find_holder(role, m, r);
	}
	if (role->is_stopped)
		role->work = PLANNED_NONE;
	else if (was_stopped && !role->is_up)
		begin(role, m, r, PLANNED_START);
}

/* Returns true if a restart is requested for the role or for a role that it follows. */
static bool is_restarting(const struct member *m, uint8_t r, struct instant now)
{
	while (r != ROLES_MAX && !request_is_pending(m, r, REQUEST_RESTART, now))
		r = scheduler_leader(m->setup, r);
	return r != ROLES_MAX;
}

static bool has_any_request(const struct member *m)
{
	bool has = m->request_count > 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		has |= m->peers[p].request_count > 0;
	return has;
}

/* --- replicas after the work */

/* Returns true if a member of the in-sync set is not connected, and no member has a worse fault. */
static bool lacks_only_connections(const struct member *m, uint8_t r, struct instant now)
{
	struct copies_view view;
	bool lacks = false;
	if (!member_view_copies(m, r, now, &view))
		return false;
	for (uint8_t i = 0; i < view.count; i++) {
		const struct copy_view *copy = &view.copies[i];
		if (!copy->is_in_set || copy->fault == FAULT_NONE)
			continue;
		if (copy->fault < FAULT_STOPPED || copy->member == view.primary)
			return false;
		lacks = true;
	}
	return lacks;
}

static void follow_replicas(struct planned_role *role, const struct member *m, uint8_t r,
                            bool is_in_work)
{
	if (is_in_work)
		role->reconnect_by = instant_plus(m->now, span_ms(RECONNECT_MS));
	else if (instant_before(m->now, role->reconnect_by) &&
	         (!role->is_up || !lacks_only_connections(m, r, m->now)))
		role->reconnect_by = (struct instant){0};
}

bool planned_is_reconnecting(const struct planned *planned, const struct member *m, uint8_t r,
                             struct instant now)
{
	return r < m->setup->role_count && instant_before(now, planned->roles[r].reconnect_by) &&
	       lacks_only_connections(m, r, now);
}

/* --- all roles */

void planned_init(struct planned *planned)
{
	for (uint8_t r = 0; r < ROLES_MAX; r++)
		planned->roles[r] = (struct planned_role){.node = NO_MEMBER};
}

uint64_t planned_update(struct planned *planned, const struct causes *causes)
{
	const struct member *m = causes->member;
	const bool has_requests = has_any_request(m);
	uint64_t affected = 0;
	for (uint8_t r = 0; r < m->setup->role_count; r++) {
		struct planned_role *role = &planned->roles[r];
		const bool was_planned = role->work != PLANNED_NONE;
		follow_role(planned, causes, r);
		const bool is_up_by_work =
		    role->is_up && (was_planned || (has_requests && is_restarting(m, r, m->now)));
		follow_replicas(role, m, r, is_up_by_work || role->work != PLANNED_NONE);
		if (is_up_by_work || role->is_stopped)
			affected |= UINT64_C(1) << r;
	}
	for (uint8_t r = 0; r < m->setup->role_count; r++) {
		if (planned->roles[r].work != PLANNED_NONE)
			follow_work(planned, m, r);
		affected |= (uint64_t)(planned->roles[r].work != PLANNED_NONE) << r;
	}
	return affected;
}

enum planned_work planned_view(const struct planned *planned, const struct member *m, uint8_t r,
                               struct instant now)
{
	const struct planned_role *role = &planned->roles[r];
	if (r >= m->setup->role_count)
		return PLANNED_NONE;
	if (!role->is_stopped)
		return role->is_up && is_restarting(m, r, now) ? PLANNED_RESTART : role->work;
	if (role->node == NO_MEMBER)
		return PLANNED_NONE;
	const struct said said = said_by(m, r, role->node, now);
	return said.is_fresh && !said.is_troubled && said.claim == CLAIM_RELEASING ? PLANNED_STOP
	                                                                           : PLANNED_NONE;
}
