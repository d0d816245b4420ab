/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Works out the state of each copy. Only the owner knows when an in-sync set is committed. Any
 * member with a quorum knows the last committed set or a later one, and what each voter has stored.
 * So a copy is called in sync if the newest set includes it, and the sets stored by a majority do
 * too. That stays true while only the floor or the epoch changes.
 */
#include "proto/explain/copies_view.h"

#include <stddef.h>

#include "proto/policy/readiness.h"
#include "proto/replica/copy.h"
#include "proto/replica/in_sync.h"
#include "proto/state/peers.h"

/* The inputs from which the view of a role's copies is built, including this node's own report. */
struct sources {
	const struct member *m;
	uint8_t role;
	struct instant now;
	struct copy_report own;
};

/* --- the voters */

static const struct record *stored_by(const struct sources *from, uint8_t voter)
{
	const struct member *m = from->m;
	const struct peer_role_report *heard = &m->peers[voter].roles[from->role];
	if (voter == m->setup->self)
		return &m->roles[from->role].stored;
	return heard->known ? &heard->report.record : NULL;
}

/* With `has_it`, returns true if a majority of voters has stored an in-sync set with `node`.
 * Otherwise returns true if a majority has stored a set without `node` at the newest epoch. */
static bool majority_agrees(const struct sources *from, uint8_t node, bool has_it)
{
	const struct member *m = from->m;
	const struct record *newest = &m->roles[from->role].record;
	uint8_t votes = 0;
	for (uint8_t i = 0; i < m->voters.count; i++) {
		const uint8_t voter = member_index(m, m->voters.ids[i]);
		const struct record *stored = voter == NO_MEMBER ? NULL : stored_by(from, voter);
		if (stored != NULL && stored->in_sync.data == newest->in_sync.data &&
		    in_sync_has(&stored->in_sync, m->setup->members[node].id) == has_it &&
		    (has_it || stored->epoch == newest->epoch))
			votes++;
	}
	return votes >= quorum_of(m->voters.count);
}

/* --- the nodes */

static const struct copy_report *last_report(const struct sources *from, uint8_t node)
{
	return node == from->m->setup->self ? &from->own
	                                    : &from->m->peers[node].roles[from->role].report.copy;
}

static bool is_reachable(const struct sources *from, uint8_t node)
{
	return node == from->m->setup->self ||
	       copy_report_of(from->m, from->role, node, from->now) != NULL;
}

static enum role_phase phase_of(const struct sources *from, uint8_t node)
{
	const struct member *m = from->m;
	return node == m->setup->self ? m->roles[from->role].phase
	                              : m->peers[node].roles[from->role].report.phase;
}

/* Returns the primary's report about the replica on `node`, or NULL if there is no primary or no
 * such report. */
static const struct replica_report *seen_by_primary(const struct sources *from, uint8_t primary,
                                                    uint8_t node)
{
	for (uint8_t i = 0; primary != NO_MEMBER && i < COPIES_MAX - 1; i++) {
		const struct replica_report *seen = &last_report(from, primary)->replicas[i];
		if (seen->member == from->m->setup->members[node].id)
			return seen;
	}
	return NULL;
}

static enum copy_fault fault_of(const struct sources *from, const struct copies_view *view,
                                const struct copy_view *copy)
{
	static const enum copy_fault by_state[COPY_STATES] = {
	    [COPY_UNKNOWN] = FAULT_UNASKED,           [COPY_EMPTY] = FAULT_EMPTY,
	    [COPY_STOPPED] = FAULT_STOPPED,           [COPY_STARTING] = FAULT_STARTING,
	    [COPY_DIVERGED] = FAULT_DIVERGED,         [COPY_BROKEN] = FAULT_BROKEN,
	    [COPY_UNRESPONSIVE] = FAULT_UNRESPONSIVE, [COPY_STOPPED_PRIMARY] = FAULT_STOPPED,
	};
	const struct copy_report *report = last_report(from, copy->member);
	const enum copy_fault fault = by_state[report->state];
	if (!is_reachable(from, copy->member))
		return FAULT_UNREACHABLE;
	if (fault != FAULT_NONE && fault <= FAULT_EMPTY)
		return fault;
	if (view->data == 0)
		return FAULT_NONE;
	if (report->data != view->data)
		return FAULT_FOREIGN;
	if (report->is_rolled_back)
		return FAULT_ROLLED_BACK;
	if (report->state == COPY_PRIMARY)
		return phase_of(from, copy->member) == PHASE_DOWN ? FAULT_WRITABLE : FAULT_NONE;
	if (fault == FAULT_NONE && view->primary != NO_MEMBER && !copy->is_connected)
		return FAULT_DISCONNECTED;
	return fault;
}

bool copy_is_seen(const struct copy_view *copy)
{
	return copy->fault == FAULT_NONE || copy->fault >= FAULT_EMPTY ||
	       (copy->fault == FAULT_BROKEN && copy->data != 0);
}

/* Returns true if the report asks for a rebuild. A copy that has the role's data and has yet to
 * start has its ticket only for a rewind. */
static bool asks_for_rebuild(const struct copies_view *view, const struct copy_report *report)
{
	const bool is_to_start = report->state == COPY_STOPPED || report->state == COPY_BROKEN;
	return report->ticket != 0 &&
	       (!is_to_start || report->data != view->data || report->is_withdrawing);
}

static enum copy_sync sync_of(const struct sources *from, const struct copies_view *view,
                              const struct copy_view *copy)
{
	const struct setup_role *role = &from->m->setup->roles[from->role];
	const struct replica_report *seen = seen_by_primary(from, view->primary, copy->member);
	const struct copy_report *report = last_report(from, copy->member);
	const bool has_lost_data = copy->fault >= FAULT_EMPTY && copy->fault <= FAULT_ROLLED_BACK;
	if (copy->member == view->primary)
		return SYNC_PRIMARY;
	if (seen != NULL && asks_for_rebuild(view, report) && seen->permit == report->ticket &&
	    copy->fault != FAULT_UNREACHABLE)
		return SYNC_REBUILDING;
	if (copy->fault == FAULT_BROKEN || copy->fault == FAULT_UNRESPONSIVE)
		return SYNC_BROKEN;
	if (!view->has_quorum)
		return SYNC_UNKNOWN;
	if (view->data == 0)
		return copy_is_seen(copy) && copy->data == 0 ? SYNC_UNSEEDED : SYNC_UNKNOWN;
	if (copy->is_in_set && !has_lost_data && majority_agrees(from, copy->member, true))
		return SYNC_CURRENT;
	/* A primary may list a replica as connected for minutes after the replica has lost
	 * power. */
	if (copy->is_connected && !has_lost_data && copy->fault != FAULT_UNREACHABLE)
		return !copy->is_in_set && copy->lag.ns <= role->max_lag.ns &&
		               set_size(view->last_set) >= role->copies
		           ? SYNC_FOLLOWING
		           : SYNC_CATCHING_UP;
	/* A void in-sync set does not count, but its members may well be current. */
	return set_has(view->last_set, copy->member) && !has_lost_data ? SYNC_UNKNOWN : SYNC_STALE;
}

static struct copy_view view_copy(const struct sources *from, const struct copies_view *view,
                                  uint8_t node)
{
	const struct copy_report *report = last_report(from, node);
	const struct replica_report *seen = seen_by_primary(from, view->primary, node);
	struct copy_view copy = {
	    .member = node,
	    .is_in_set = set_has(copy_set_members(from->m, from->role), node),
	    .state = report->state,
	    .data = report->data,
	    .has_kept = report->has_kept,
	    .position = report->data == view->data || view->data == 0 ? report->position : 0,
	    .is_connected = seen != NULL && seen->behind != REPLICA_DISCONNECTED,
	};
	if (copy.is_connected) {
		copy.behind = seen->behind;
		copy.lag = span_ms(seen->lag_ms);
	}
	if (seen != NULL) {
		const struct copy_report *primary = last_report(from, view->primary);
		if (set_has(primary->on_probation, (uint8_t)(seen - primary->replicas)))
			copy.probation = span_ms(primary->probation_s * INT64_C(1000));
	}
	copy.fault = fault_of(from, view, &copy);
	copy.sync = sync_of(from, view, &copy);
	return copy;
}

/* --- all of them */

static void view_primary(const struct sources *from, struct copies_view *view)
{
	struct role_view role;
	member_view_role(from->m, from->role, from->now, &role);
	const bool runs = role.owner != NO_MEMBER && !role.is_phase_unknown &&
	                  role.owner_phase != PHASE_DOWN &&
	                  last_report(from, role.owner)->state == COPY_PRIMARY &&
	                  set_has(copy_set_members(from->m, from->role), role.owner);
	view->primary = runs ? role.owner : NO_MEMBER;
	view->has_unheard_owner = role.is_phase_unknown;
}

/* Works out what writes are waiting for: missing replicas (rule R3 of in_sync.c), or min_copies. */
static void view_waiting(const struct sources *from, struct copies_view *view)
{
	uint8_t receiving = 1;
	if (view->primary == NO_MEMBER || view->is_async)
		return;
	for (uint8_t i = 0; i < view->count; i++) {
		const struct copy_view *copy = &view->copies[i];
		if (copy->is_connected)
			receiving++;
		else if (copy->member != view->primary &&
		         (copy->is_in_set || !majority_agrees(from, copy->member, false)))
			view->missing |= member_bit(copy->member);
	}
	view->lacks_copies = receiving < from->m->setup->roles[from->role].min_copies;
}

bool member_view_copies(const struct member *m, uint8_t r, struct instant now,
                        struct copies_view *view)
{
	*view = (struct copies_view){.primary = NO_MEMBER};
	if (r >= m->setup->role_count || m->setup->roles[r].copies == 0)
		return false;
	const struct setup_role *role = &m->setup->roles[r];
	const struct in_sync_set *set = &m->roles[r].record.in_sync;
	struct sources from = {.m = m, .role = r, .now = now};
	struct member_view self;
	member_view(m, now, &self);
	view->has_quorum = self.quorum;
	in_sync_fill_report(m, r, now, &from.own);
	view->data = set->data;
	view->is_void = set->data != 0 && set->lineage != succession_lineage(&m->membership.stored);
	view->was_recovered = m->membership.stored.forcing.recovery != 0;
	view->shrunk_s = set->shrunk_s;
	view_primary(&from, view);
	for (uint8_t i = 0; i < in_sync_count(set); i++)
		view->last_set |= member_bit(member_index(m, set->members[i]));
	for (uint8_t i = 0; i < role->node_count && i < COPIES_MAX; i++) {
		/* Only this daemon still lists itself as a node of a retired role, in order to
		 * release the role. */
		if (role->retired && role->nodes[i] == m->setup->self)
			continue;
		const struct copy_view copy = view_copy(&from, view, role->nodes[i]);
		view->copies[view->count++] = copy;
		view->is_async |= last_report(&from, copy.member)->is_async;
		view->counts_transactions |= last_report(&from, copy.member)->counts_transactions;
		if (copy.sync == SYNC_PRIMARY || copy.sync == SYNC_CURRENT)
			view->in_sync |= member_bit(copy.member);
	}
	view_waiting(&from, view);
	return true;
}

const struct copy_view *copies_find(const struct copies_view *view, uint8_t member)
{
	for (uint8_t i = 0; i < view->count; i++)
		if (view->copies[i].member == member)
			return &view->copies[i];
	return NULL;
}

bool copies_lack_current(const struct copies_view *view)
{
	for (uint8_t i = 0; i < view->count; i++) {
		const struct copy_view *copy = &view->copies[i];
		if (copy->is_in_set &&
		    (copy->fault == FAULT_NONE || copy->fault >= FAULT_WRITABLE ||
		     copy->fault == FAULT_UNASKED))
			return false;
	}
	return view->has_quorum && view->primary == NO_MEMBER && !view->has_unheard_owner;
}

struct copies_outlook copies_without(const struct copies_view *view, uint16_t down)
{
	struct copies_outlook outlook = {0};
	for (uint8_t i = 0; i < view->count; i++) {
		const struct copy_view *copy = &view->copies[i];
		if (set_has(down, copy->member) || copy->fault == FAULT_UNREACHABLE)
			continue;
		outlook.in_sync += set_has(view->in_sync, copy->member);
		if (set_has(view->in_sync, copy->member) || copy->is_connected)
			outlook.receiving++;
	}
	return outlook;
}

uint16_t copies_blocking_disks(const struct member *m, const struct copies_view *view,
                               uint16_t down)
{
	if (view->is_async || view->primary == NO_MEMBER || set_has(down, view->primary) ||
	    (down & view->in_sync) == 0)
		return 0;
	return readiness_blocking_disks(m, view->primary, down);
}

/* --- words */

const char *sync_word(enum copy_sync sync)
{
	static const char *const words[COPY_SYNCS] = {
	    [SYNC_UNKNOWN] = "unknown",       [SYNC_UNSEEDED] = "unseeded",
	    [SYNC_PRIMARY] = "primary",       [SYNC_CURRENT] = "in-sync",
	    [SYNC_FOLLOWING] = "following",   [SYNC_CATCHING_UP] = "catching-up",
	    [SYNC_REBUILDING] = "rebuilding", [SYNC_STALE] = "stale",
	    [SYNC_BROKEN] = "broken",
	};
	return words[sync];
}

static const struct {
	const char *word, *text;
} faults[COPY_FAULTS] = {
    [FAULT_NONE] = {"", ""},
    [FAULT_UNREACHABLE] = {"unreachable", "the node is unreachable"},
    [FAULT_UNASKED] = {"no-status", "the replication driver has not reported yet"},
    [FAULT_UNRESPONSIVE] = {"unresponsive", "the replication driver returns no status"},
    [FAULT_BROKEN] = {"broken", "this copy cannot run"},
    [FAULT_EMPTY] = {"empty", "this copy of the data is empty"},
    [FAULT_FOREIGN] = {"foreign", "this copy holds a different data set"},
    [FAULT_ROLLED_BACK] = {"rolled-back",
                           "this copy has less data than before, as after a restore"},
    [FAULT_WRITABLE] = {"writable", "this copy accepts writes, but its node does not own the role"},
    [FAULT_DIVERGED] = {"diverged", "this copy has diverged from the primary"},
    [FAULT_STOPPED] = {"stopped", "this copy is not running"},
    [FAULT_STARTING] = {"starting", "this copy is starting"},
    [FAULT_DISCONNECTED] = {"disconnected", "this replica is not connected to the primary"},
};

const char *fault_word(enum copy_fault fault)
{
	return faults[fault].word;
}

const char *fault_text(enum copy_fault fault)
{
	return faults[fault].text;
}
