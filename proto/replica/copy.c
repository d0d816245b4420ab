/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides whether the local copy is current. The in-sync set names nodes, but its promise is about
 * their data: a copy that was emptied, replaced or restored from a backup is not the one that was
 * put into the set. The data id and the floor of the set reveal that. Such a copy follows no
 * primary until it is out of the set, so it cannot pass the floor while it still lacks acknowledged
 * writes. A backup that is newer than the floor goes unnoticed if the host was rebooted too;
 * rewind.c limits the harm.
 */
#include "proto/replica/copy.h"

#include <assert.h>
#include <stddef.h>

#include "proto/state/peers.h"

/* When highest_durable has this value, the copy counts as rolled back until it leaves the in-sync
 * set or is seeded again. */
static const uint64_t POSITION_UNREACHABLE = UINT64_MAX;

bool copy_is_here(const struct member *m, uint8_t r)
{
	return r < m->setup->role_count && m->setup->roles[r].copies > 0 &&
	       member_is_candidate(m, r) && !m->setup->roles[r].retired;
}

uint16_t copy_set_members(const struct member *m, uint8_t r)
{
	const struct in_sync_set *set = &m->roles[r].record.in_sync;
	uint16_t members = 0;
	if (set->lineage != succession_lineage(&m->membership.stored))
		return 0;
	for (uint8_t i = 0; i < in_sync_count(set); i++)
		members |= member_bit(member_index(m, set->members[i]));
	return members;
}

const struct role_report *copy_report_of(const struct member *m, uint8_t r, uint8_t peer,
                                         struct instant now)
{
	const struct peer_role_report *heard = &m->peers[peer].roles[r];
	const bool is_there = peer != m->setup->self && peer_is_fresh(m, peer, now) &&
	                      heard->known && heard->report.is_candidate;
	return is_there ? &heard->report : NULL;
}

/* Rule R7: a primary counts only once the record of its epoch is on disk here, so no reboot leads
 * back to an earlier primary. */
uint8_t copy_primary(const struct member *m, uint8_t r, struct instant now)
{
	const struct role *role = &m->roles[r];
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct role_report *report = copy_report_of(m, r, p, now);
		if (report == NULL || report->claim != CLAIM_HOLDING ||
		    report->phase == PHASE_DOWN || report->copy.state != COPY_PRIMARY ||
		    report->copy.data != role->record.in_sync.data)
			continue;
		if (report->claim_epoch == role->record.epoch &&
		    report->claim_epoch == role->stored.epoch)
			return p;
	}
	return NO_MEMBER;
}

const struct replica_report *copy_seen_by(const struct member *m, uint8_t r, uint8_t primary)
{
	const struct copy_report *said = &m->peers[primary].roles[r].report.copy;
	for (uint8_t i = 0; i < COPIES_MAX - 1; i++)
		if (said->replicas[i].member == m->self_id)
			return &said->replicas[i];
	return NULL;
}

struct seed_obstacles copy_seed_obstacles(const struct member *m, uint8_t r, struct instant now)
{
	struct seed_obstacles found = {0};
	for (uint8_t i = 0; i < m->setup->roles[r].node_count; i++) {
		const uint8_t p = m->setup->roles[r].nodes[i];
		const struct role_report *report = copy_report_of(m, r, p, now);
		if (p == m->setup->self)
			continue;
		if (report != NULL && report->copy.data != 0)
			found.seeded |= member_bit(p);
		else if (report == NULL || report->definition != m->setup->roles[r].definition ||
		         report->copy.state == COPY_BROKEN ||
		         report->copy.state == COPY_UNRESPONSIVE)
			found.unseen |= member_bit(p);
		else if (report->copy.state == COPY_UNKNOWN)
			found.pending |= member_bit(p);
		else if (report->copy.state != COPY_EMPTY && !report->copy.lacks_user_data)
			found.used |= member_bit(p);
	}
	return found;
}

bool copy_is_in_maintenance(const struct member *m, uint8_t r, struct instant now)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct role_report *report = copy_report_of(m, r, p, now);
		if (report != NULL && report->maintenance_s != 0)
			return true;
	}
	return false;
}

bool copy_is_withdrawing(const struct member *m, uint8_t r)
{
	const enum copy_verb verb = m->roles[r].replication.command.verb;
	return verb == VERB_STOP || verb == VERB_REBUILD;
}

static bool is_member(const struct member *m, uint8_t r)
{
	const struct role *role = &m->roles[r];
	return set_has(copy_set_members(m, r), m->setup->self) &&
	       role->replication.status.data == role->record.in_sync.data;
}

/* A copy that has diverged from a lost primary has more than was acknowledged, not less. */
static bool can_be_promoted(enum copy_state state)
{
	return state == COPY_REPLICA || state == COPY_DIVERGED || state == COPY_STOPPED_PRIMARY;
}

bool copy_is_rolled_back(const struct member *m, uint8_t r)
{
	const struct replication *own = &m->roles[r].replication;
	const enum copy_state state = own->status.state;
	if (!can_be_promoted(state) && state != COPY_PRIMARY)
		return false;
	return is_member(m, r) && (own->status.position < m->roles[r].record.in_sync.floor ||
	                           own->status.position < own->highest_durable);
}

bool copy_needs_rebuild(const struct member *m, uint8_t r)
{
	const struct copy_status *status = &m->roles[r].replication.status;
	if (m->roles[r].replication.command.verb == VERB_REBUILD)
		return true;
	if (copy_set_members(m, r) == 0 || status->state == COPY_UNKNOWN ||
	    status->state == COPY_BROKEN || status->state == COPY_UNRESPONSIVE)
		return false;
	return status->state == COPY_EMPTY || status->state == COPY_DIVERGED ||
	       status->data != m->roles[r].record.in_sync.data;
}

bool copy_rewinds_at_start(const struct member *m, uint8_t r)
{
	const struct copy_status *status = &m->roles[r].replication.status;
	return status->rewinds_at_start && status->state == COPY_STOPPED && !status->is_async;
}

/* --- user data without a data id, such as a restored dump or the database of a new node. Someone
 * has put it there, so only an operator has it replaced: by a rebuild, or by a loss that was
 * accepted while the data was there. A daemon that has missed or forgotten that acceptance waits
 * for the rebuild. */

bool copy_is_spared(const struct member *m, uint8_t r)
{
	const struct replication *own = &m->roles[r].replication;
	return own->status.data == 0 && own->status.user_data == USER_DATA_PRESENT &&
	       own->status.state != COPY_EMPTY && own->waiver != WAIVER_GIVEN &&
	       own->command.verb != VERB_REBUILD && copy_needs_rebuild(m, r);
}

void copy_ask_waiver(struct member *m, uint8_t r)
{
	struct replication *own = &m->roles[r].replication;
	if (own->waiver != WAIVER_NONE)
		return;
	own->waiver = WAIVER_ASKED;
	own->data_before_waiver = m->roles[r].record.in_sync.data;
}

static void waiver_hear(struct replication *own, const struct copy_status *status)
{
	if (status->data != 0 || status->state == COPY_EMPTY)
		own->waiver = WAIVER_NONE;
	/* A running replica that loses its mark still has nothing but the primary's data. */
	else if (own->status.data != 0 && own->status.state == COPY_REPLICA &&
	         status->state == COPY_REPLICA)
		own->waiver = WAIVER_GIVEN;
}

/* --- what the copy is fit for */

static bool needs_ticket(const struct member *m, uint8_t r)
{
	return (copy_needs_rebuild(m, r) && !copy_is_spared(m, r)) || copy_rewinds_at_start(m, r);
}

bool copy_is_current(const struct member *m, uint8_t r)
{
	return is_member(m, r) && !copy_is_rolled_back(m, r);
}

bool copy_is_promotable(const struct member *m, uint8_t r)
{
	const enum copy_state state = m->roles[r].replication.status.state;
	return copy_is_current(m, r) && can_be_promoted(state);
}

/* --- asynchronous copies. The set does not say which of them has the last writes, so the one with
 * the highest position goes first. After a planned move that is the old primary, until its
 * successor has all. */

static const struct copy_report *rival(const struct member *m, uint8_t r, uint8_t p,
                                       struct instant now)
{
	const struct role_report *report = copy_report_of(m, r, p, now);
	const bool is_rival = report != NULL && set_has(copy_set_members(m, r), p) &&
	                      report->definition == m->setup->roles[r].definition;
	return is_rival ? &report->copy : NULL;
}

static bool another_may_write(const struct member *m, uint8_t r, struct instant now)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct copy_report *other = rival(m, r, p, now);
		if (other != NULL && (other->state == COPY_PRIMARY || other->state == COPY_UNKNOWN))
			return true;
	}
	return false;
}

/* Returns whether peer `p` could take the role over. A paused peer counts if it has handed the role
 * over for an operator, because it is resumed if that fails. Waiting for any other peer would trade
 * the loss of max_lag for an endless outage. */
static bool may_take_over(const struct member *m, uint8_t r, uint8_t p)
{
	const struct role_report *report = &m->peers[p].roles[r].report;
	if (report->effect == BARS_PAUSED)
		return report->successor != 0;
	return !m->peers[p].readiness.disk_fails &&
	       (report->effect == ALLOWS || report->effect == BARS_UNTIL_SYNC ||
	        report->effect == YIELDS || report->effect == BARS_BRIEFLY);
}

static bool another_is_ahead(const struct member *m, uint8_t r, struct instant now)
{
	const struct copy_status *own = &m->roles[r].replication.status;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct copy_report *other = rival(m, r, p, now);
		if (other != NULL && other->state != COPY_BROKEN && !other->is_rolled_back &&
		    other->data == own->data && other->position > own->position &&
		    may_take_over(m, r, p))
			return true;
	}
	return false;
}

bool copy_may_be_behind(const struct member *m, uint8_t r, struct instant now)
{
	return m->roles[r].replication.status.is_async &&
	       (another_may_write(m, r, now) || another_is_ahead(m, r, now));
}

bool copy_status_is_old(const struct member *m, uint8_t r)
{
	const struct replication *own = &m->roles[r].replication;
	return !instant_before(own->primary_at, own->status.asked_at);
}

/* --- synchronous copies after a cold start. The set or a copy may come from a backup then, so the
 * copy with the highest position goes first. The wait for it is limited, because nothing shows that
 * a restore has happened, and rewind.c keeps the writes if it has. */

static bool is_coming_up(enum copy_state state)
{
	return state == COPY_UNKNOWN || state == COPY_STOPPED || state == COPY_STARTING;
}

static bool yields_after_start(const struct member *m, uint8_t r, struct instant now)
{
	const struct replication *own = &m->roles[r].replication;
	if (own->status.is_async || !instant_before(now, own->compares_until))
		return false;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct copy_report *other = rival(m, r, p, now);
		if (other != NULL && may_take_over(m, r, p) && is_coming_up(other->state))
			return true;
	}
	return another_is_ahead(m, r, now);
}

static bool has_owner(const struct member *m, uint8_t r, struct instant now)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct role_report *report = copy_report_of(m, r, p, now);
		if (report != NULL && report->claim >= CLAIM_HOLDING)
			return true;
	}
	return m->roles[r].claim.state >= CLAIM_HOLDING;
}

/* Limits the wait for other copies' positions after a cold start. The time runs from when this copy
 * could be promoted and a majority is there to vote. */
static void comparison_update(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct replication *own = &m->roles[r].replication;
	const struct span limit = span_plus(timing_promise(m->timing), m->setup->roles[r].max_lag);
	uint8_t voters = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (peer_counts(m, p, step->now))
			voters++;
	if (has_owner(m, r, step->now))
		own->compares_until = INSTANT_PAST;
	else if (own->status.state == COPY_STOPPED || own->status.state == COPY_STARTING ||
	         voters < quorum_of(m->voters.count))
		own->compares_until = INSTANT_NEVER;
	else
		own->compares_until =
		    instant_earlier(own->compares_until, instant_plus(step->now, limit));
}

bool copy_is_unfit(const struct member *m, uint8_t r, struct instant now)
{
	if (!copy_is_here(m, r))
		return false;
	/* Once the role has started, the resource itself reports a failure. */
	if (m->roles[r].claim.state == CLAIM_HOLDING && m->roles[r].phase != PHASE_DOWN)
		return !set_has(copy_set_members(m, r), m->setup->self) ||
		       m->roles[r].replication.highest_durable == POSITION_UNREACHABLE;
	return !copy_is_promotable(m, r) || yields_after_start(m, r, now) ||
	       (m->roles[r].replication.status.is_async && !another_may_write(m, r, now) &&
	        another_is_ahead(m, r, now) && !copy_status_is_old(m, r));
}

/* --- events that change the copy's state */

uint32_t copy_draw(struct step *step, uint32_t old)
{
	const uint32_t drawn = 1 + (uint32_t)step_jitter(step, (struct span){UINT32_MAX - 1}).ns;
	return drawn == old ? drawn + 1 : drawn;
}

void copy_hear(struct step *step, uint8_t r, const struct copy_status *status)
{
	struct member *m = step->m;
	struct replication *own = &m->roles[r].replication;
	const bool was_rolled_back = copy_is_rolled_back(m, r);
	assert(status->state != COPY_UNKNOWN);
	if (status->state != own->status.state || status->data != own->status.data ||
	    status->has_kept != own->status.has_kept || status->verb != VERB_STATUS ||
	    (status->data == 0 && status->user_data != own->status.user_data))
		step_changed(step);
	waiver_hear(own, status);
	own->status = *status;
	/* A copy that is not a primary waits for the set from its promotion on. */
	if (status->state != COPY_UNRESPONSIVE)
		own->awaited = status->is_async                ? 0
		               : status->state == COPY_PRIMARY ? status->waits_for
		                                               : UINT16_MAX;
	own->is_clearing &= status->has_kept && status->verb != VERB_CLEAR;
	own->cannot_start = copy_is_stopped(status->state) && status->verb != VERB_CREATE &&
	                    status->verb != VERB_REBUILD &&
	                    (own->cannot_start || status->verb == VERB_START);
	if (status->verb == VERB_FOLLOW && !status->has_failed)
		own->followed_epoch = status->epoch;
	/* The ticket is dropped only on a status, because between two statuses a rebuild or a
	 * rewind may be in progress. */
	if (!needs_ticket(m, r))
		own->ticket = 0;
	if (is_member(m, r) && status->durable > own->highest_durable)
		own->highest_durable = status->durable;
	if (was_rolled_back || !copy_is_rolled_back(m, r))
		return;
	/* The primary was restored under the running role, as in a maintenance. Its new writes will
	 * pass the old position, but they are not the writes that it has lost. */
	if (status->state == COPY_PRIMARY && !status->is_async && status->verb != VERB_PROMOTE &&
	    m->roles[r].phase == PHASE_UP)
		own->highest_durable = POSITION_UNREACHABLE;
	step_changed(step);
	step_log(step, (struct decision){.kind = DECISION_ROLLED_BACK,
	                                 .role = m->roles[r].id,
	                                 .peer = NO_MEMBER});
}

/* Forgets that the copy is a primary, or the next owner would mistake it for a second primary. */
void copy_released(struct member *m, uint8_t r)
{
	struct copy_status *status = &m->roles[r].replication.status;
	if (status->state == COPY_PRIMARY)
		status->state = COPY_UNKNOWN;
}

bool copy_clear(struct member *m, uint8_t r)
{
	struct replication *own = &m->roles[r].replication;
	own->is_clearing = own->status.has_kept;
	return own->is_clearing;
}

void copy_update(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct replication *own = &m->roles[r].replication;
	comparison_update(step, r);
	/* The other copy may have written until this node heard of its demotion. */
	own->primary_at = another_may_write(m, r, step->now)
	                      ? INSTANT_NEVER
	                      : instant_earlier(own->primary_at, step->now);
	if (copy_primary(m, r, step->now) == NO_MEMBER)
		own->followed_epoch = 0;
	if (!set_has(copy_set_members(m, r), m->setup->self) || own->lead.seed != 0)
		own->highest_durable = 0;
	if (own->waiver == WAIVER_ASKED &&
	    m->roles[r].record.in_sync.data != own->data_before_waiver)
		own->waiver = WAIVER_GIVEN;
	if (own->ticket == 0 && needs_ticket(m, r)) {
		own->ticket = copy_draw(step, 0);
		own->ticket_at = step->now;
		step_changed(step);
	}
}

void copy_fill_report(const struct member *m, uint8_t r, struct copy_report *report)
{
	const struct replication *own = &m->roles[r].replication;
	if (own->status.state == COPY_UNKNOWN)
		return;
	*report = (struct copy_report){
	    .state = own->cannot_start ? COPY_BROKEN : own->status.state,
	    .is_async = own->status.is_async,
	    .is_rolled_back = copy_is_rolled_back(m, r),
	    .lacks_user_data = own->status.data == 0 && own->status.user_data == USER_DATA_NONE,
	    .has_kept = own->status.has_kept,
	    .counts_transactions = own->status.counts_transactions,
	    .is_withdrawing = copy_is_withdrawing(m, r),
	    .data = own->status.data,
	    .ticket = own->ticket,
	    .position = own->status.position,
	    .durable = own->status.durable,
	};
}
