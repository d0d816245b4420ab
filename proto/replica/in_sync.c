/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Why no acknowledged write is lost. A replica cannot know whether it is current; the voters can.
 * They store the in-sync set in the role's record, as in PacificA (Lin, Yang, Zhang, Zhou, 2008)
 * and Vertical Paxos (Lamport, Malkhi, Zhou, 2009). A set is committed when a majority has it on
 * disk.
 *
 *   R1  Only a member of the newest set is promoted. A voter refuses a candidate with an older
 *       record than its own (voter.c), so an owner knows the last committed set, or a later one.
 *   R2  It commits a set at its own epoch before it promotes. That outranks whatever an earlier
 *       owner left at a minority.
 *   R3  The primary acknowledges a write only when every member has it. It stops waiting for one
 *       only when the newest set, without that one, is committed.
 *   R4  A replica is added only after the primary has waited for it, and it has then caught up.
 *   R5  A voter counts towards a commit only while its vote is with this owner. So a vote for a
 *       later owner came after the set was on that disk, and R1 applies.
 *   R6  A copy is rebuilt or rewound only while a committed set leaves it out, and no later one
 *       has it.
 *   R7  A replica follows only the primary of the newest epoch that it knows (copy.c).
 *
 * So every set that a later owner can find consists of copies for which the primary has waited
 * since they had all that was acknowledged. An old primary acknowledges nothing once a member of
 * its set is promoted, because that one confirms nothing more, and it cannot commit a smaller set.
 * This holds even if the old primary outlasts its lease, with one gap in R5: a voter gives its vote
 * back to an owner whatever it has granted since (voter.c). So an owner whose clock has stopped
 * must notice that (clock_correction.c), unless the record of its successor has reached that voter.
 *
 * A primary that was shut down cleanly may be promoted without running as a replica first, which
 * would cost PostgreSQL its unlogged tables. No rule asks whether a copy runs. If another node
 * has acknowledged a write since, it has either committed a set without this copy (R3), which R1
 * then excludes, or this copy has received the write and so is no stopped primary any more. The
 * driver reports the exact position, so a restored copy is recognized like any other (copy.c). Such
 * a start is a `promote`: it waits for R2, and its writes wait for the set. Stopped data can be
 * replaced between two statuses, so the order names the position that was judged.
 *
 * An asynchronous driver cannot keep R3. Its set has the copies that were within max_lag.
 */
#include "proto/replica/in_sync.h"

#include <assert.h>
#include <stddef.h>

#include "proto/lease/record.h"
#include "proto/policy/disk_health.h"
#include "proto/replica/copy.h"
#include "proto/replica/probation.h"
#include "proto/replica/progress.h"
#include "proto/replica/rewind.h"
#include "proto/state/peers.h"

/* The least time between two raises of the set's floor, as each raise is a write on every voter. */
enum { FLOOR_INTERVAL_MS = 5000 };

static uint8_t node_count(const struct member *m, uint8_t r)
{
	assert(m->setup->roles[r].node_count <= COPIES_MAX);
	return m->setup->roles[r].node_count;
}

/* Returns the progress of the replica on `member`, or NULL if that is not another node of the
 * role. */
static const struct progress *progress_of(const struct member *m, uint8_t r, uint8_t member)
{
	for (uint8_t i = 0; i < node_count(m, r) && member != m->setup->self; i++)
		if (m->setup->roles[r].nodes[i] == member)
			return &m->roles[r].replication.lead.progress[i];
	return NULL;
}

static bool is_holding(const struct member *m, uint8_t r)
{
	return m->roles[r].claim.state == CLAIM_HOLDING;
}

/* Returns whether this owner may write the in-sync set. It may do so even while the role stops,
 * because a file system cannot be unmounted while its writes wait for a lost copy. */
static bool may_write(const struct member *m, uint8_t r, struct instant now)
{
	const struct role *role = &m->roles[r];
	return role->claim.state >= CLAIM_HOLDING && instant_before(now, role->claim.lease_end) &&
	       role->record.epoch == role->claim.epoch && !record_is_last(&role->record);
}

static bool leads(const struct member *m, uint8_t r, struct instant now)
{
	return may_write(m, r, now) &&
	       m->roles[r].replication.lead.epoch == m->roles[r].claim.epoch &&
	       set_has(copy_set_members(m, r), m->setup->self);
}

/* --- committing */

/* Returns whether voter `p` has stored the newest set while its vote is with this owner (rule R5).
 * Both facts come from one report. */
static bool has_stored(const struct member *m, uint8_t r, uint8_t p)
{
	const struct role *role = &m->roles[r];
	const struct role_report *report = &m->peers[p].roles[r].report;
	const bool is_self = p == m->setup->self;
	const struct record *stored = is_self ? &role->stored : &report->record;
	const uint64_t holder = is_self ? role->voter.holder : report->holder;
	const uint64_t granted = is_self ? role->voter.granted : report->granted;
	return holder == m->self_id && granted == role->claim.epoch &&
	       stored->epoch == role->record.epoch &&
	       stored->in_sync.version == role->record.in_sync.version;
}

static bool majority_has_stored(const struct member *m, uint8_t r, struct instant now)
{
	uint8_t votes = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (peer_counts(m, p, now) && !peer_is_relearning(m, p) && has_stored(m, r, p))
			votes++;
	return votes >= quorum_of(m->voters.count);
}

bool in_sync_is_committed(const struct member *m, uint8_t r, struct instant now)
{
	const struct leadership *lead = &m->roles[r].replication.lead;
	return leads(m, r, now) && lead->has_committed &&
	       lead->version == m->roles[r].record.in_sync.version;
}

bool in_sync_cannot_commit(const struct member *m, uint8_t r)
{
	return copy_is_here(m, r) && m->disk_fails &&
	       record_newer(&m->roles[r].record, &m->roles[r].stored);
}

static void log_changes(struct step *step, uint8_t r, uint16_t members)
{
	const struct member *m = step->m;
	const uint16_t changed = members ^ m->roles[r].replication.lead.committed;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct progress *progress = progress_of(m, r, p);
		if (!set_has(changed, p))
			continue;
		step_log(step, (struct decision){
				   .kind = set_has(members, p) ? DECISION_IN_SYNC : DECISION_STALE,
				   .role = m->roles[r].id,
				   .epoch = m->roles[r].claim.epoch,
				   .peer = p,
				   .detail = progress != NULL ? (uint8_t)progress->dropped
		                                              : STALE_REMOVED,
				   .count = set_size(members),
				   .total = m->setup->roles[r].copies});
	}
}

static void note_commit(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct leadership *lead = &m->roles[r].replication.lead;
	const uint16_t members = copy_set_members(m, r);
	if (in_sync_is_committed(m, r, step->now))
		return;
	lead->pending_since = instant_earlier(lead->pending_since, step->now);
	if (!majority_has_stored(m, r, step->now))
		return;
	log_changes(step, r, members);
	lead->has_committed = true;
	lead->version = m->roles[r].record.in_sync.version;
	lead->committed = members;
	lead->excluded = (uint16_t)~members;
	lead->pending_since = INSTANT_NEVER;
}

static void propose(struct step *step, uint8_t r, struct in_sync_set set, uint16_t members)
{
	struct member *m = step->m;
	struct replication *own = &m->roles[r].replication;
	uint8_t count = 0;
	assert(set_has(members, m->setup->self) && set_size(members) <= IN_SYNC_MAX);
	if (set_size(members) < in_sync_count(&set))
		set.shrunk_s = own->status.wall_s;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (set_has(members, p))
			set.members[count++] = m->setup->members[p].id;
	while (count < IN_SYNC_MAX)
		set.members[count++] = 0;
	set.lineage = succession_lineage(&m->membership.stored);
	own->lead.excluded &= (uint16_t)~members;
	record_write_set(step, r, &set);
}

bool in_sync_allows_start(const struct member *m, uint8_t r, struct instant now)
{
	return m->setup->roles[r].copies == 0 ||
	       (copy_is_here(m, r) && is_holding(m, r) && in_sync_is_committed(m, r, now) &&
	        copy_is_promotable(m, r) && !copy_may_be_behind(m, r, now));
}

/* Below min_copies the primary also waits for nodes outside the set, preferring connected ones. */
uint16_t in_sync_awaited(const struct member *m, uint8_t r)
{
	const struct setup_role *role = &m->setup->roles[r];
	const struct replication *own = &m->roles[r].replication;
	uint16_t awaited = copy_set_members(m, r) | own->lead.joining | member_bit(m->setup->self);
	for (unsigned i = 0; i < 2u * role->node_count && set_size(awaited) < role->min_copies;
	     i++) {
		const uint8_t node = role->nodes[i % role->node_count];
		if (i >= role->node_count || set_has(own->status.connected, node))
			awaited |= member_bit(node);
	}
	return awaited & (uint16_t)~member_bit(m->setup->self);
}

/* --- which replicas could join the set */

/* Returns whether the replica on `p` may join the set (rule R6). The replica must not be under
 * rebuild, and must have stored this epoch, so that it takes no permit from an earlier owner. A
 * permit from this owner needs a ticket. */
static bool is_sound(const struct member *m, uint8_t r, uint8_t p, struct instant now)
{
	const struct role *role = &m->roles[r];
	const struct role_report *report = copy_report_of(m, r, p, now);
	return report != NULL && report->copy.state == COPY_REPLICA && report->copy.ticket == 0 &&
	       report->copy.data == role->record.in_sync.data && report->effect != BARS_LEAVING &&
	       report->record.epoch == role->claim.epoch && !report->copy.is_withdrawing;
}

static bool is_within(const struct member *m, uint8_t r, uint8_t p, struct span lag)
{
	const struct replication *own = &m->roles[r].replication;
	const struct progress *progress = progress_of(m, r, p);
	return own->lead.tracks && progress != NULL && set_has(own->status.connected, p) &&
	       progress->has_caught_up && progress_lag(progress, &own->status).ns <= lag.ns;
}

/* Returns whether the replica is close enough to join: writes stall while it catches up. */
static bool is_close(const struct member *m, uint8_t r, uint8_t p)
{
	return is_within(m, r, p, span_divided(m->setup->roles[r].max_lag, 2));
}

/* Returns how much longer the replica on node `i` of the role is kept out for having been slow. An
 * operator's move overrules that. Below min_copies, writes wait for a replica in any case. */
static struct span probation_of(const struct member *m, uint8_t r, uint8_t i, struct instant now)
{
	const struct setup_role *role = &m->setup->roles[r];
	const struct leadership *lead = &m->roles[r].replication.lead;
	if (set_has(lead->move_target, role->nodes[i]) ||
	    set_size(copy_set_members(m, r)) < role->min_copies)
		return (struct span){0};
	return probation_left(&lead->probation[i], role->max_lag, now);
}

/* Returns whether the primary may begin to wait for the replica on node `i` of the role. */
static bool may_join(const struct member *m, uint8_t r, uint8_t i, struct instant now)
{
	const uint8_t p = m->setup->roles[r].nodes[i];
	return is_sound(m, r, p, now) && is_close(m, r, p) && probation_of(m, r, i, now).ns == 0;
}

/* No write waits for an asynchronous replica, so its lag is not held against it. */
static void note_stall(struct step *step, uint8_t r, uint8_t i)
{
	struct replication *own = &step->m->roles[r].replication;
	if (!own->status.is_async)
		probation_note_stall(&own->lead.probation[i], step->now);
}

/* A replica that is in the set has served its probation. An operator who restarts a replica or its
 * daemon has presumably repaired it. */
static void probation_update(struct step *step, uint8_t r, uint8_t i, uint16_t members)
{
	struct member *m = step->m;
	const uint8_t p = m->setup->roles[r].nodes[i];
	const struct role_report *report = copy_report_of(m, r, p, step->now);
	if (set_has(members, p) || m->peers[p].leaving ||
	    (report != NULL && (report->copy.is_withdrawing || report->effect == BARS_LEAVING)))
		probation_end(&m->roles[r].replication.lead.probation[i]);
}

/* Returns the number of `members` that no operator's command is about to stop. */
static unsigned count_staying(const struct member *m, uint8_t r, uint16_t members)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p != m->setup->self && m->peers[p].roles[r].report.copy.is_withdrawing)
			members &= (uint16_t)~member_bit(p);
	return set_size(members);
}

/* A withdrawing replica stays in the set while another replica can take its place first. */
static bool awaits_substitute(const struct member *m, uint8_t r, struct instant now)
{
	const uint16_t members = copy_set_members(m, r);
	if (set_size(members) == IN_SYNC_MAX ||
	    count_staying(m, r, members) >= m->setup->roles[r].copies)
		return false;
	for (uint8_t i = 0; i < node_count(m, r); i++)
		if (!set_has(members, m->setup->roles[r].nodes[i]) && may_join(m, r, i, now))
			return true;
	return false;
}

/* --- dropping: safe at any time, so these reasons only trade a stall against a copy */

static bool is_damaged(const struct copy_report *copy, uint32_t data)
{
	return copy->state != COPY_UNKNOWN &&
	       (copy->state == COPY_EMPTY || copy->state == COPY_BROKEN ||
	        copy->state == COPY_UNRESPONSIVE || copy->data != data || copy->is_rolled_back);
}

/* Returns whether the copy runs and will connect, or has handed the role over and is restarting as
 * a replica. */
static bool is_on_its_way(const struct member *m, uint8_t r, const struct role_report *report)
{
	return report->copy.state == COPY_REPLICA ||
	       (m->roles[r].claim.policy.cause == START_MOVE && report->effect != BARS_UNTIL_RETRY);
}

/* A primary whose disk hangs may count writes that it cannot send. To drop the replica for that lag
 * would leave no node to take over. So while only the replica's disks are known to work, it may lag
 * until the verdict on the primary's is in. */
static struct span lag_limit(const struct member *m, uint8_t r, uint8_t p)
{
	const struct span max_lag = m->setup->roles[r].max_lag;
	const bool is_own_fault = !m->roles[r].replication.status.is_async &&
	                          !set_has(m->peers[m->setup->self].disks.working, r) &&
	                          set_has(m->peers[p].disks.working, r);
	return is_own_fault ? span_plus(max_lag, span_ms(DISK_VERDICT_MS)) : max_lag;
}

static enum stale_reason judge_replica(const struct member *m, uint8_t r, uint8_t p,
                                       const struct role_report *report)
{
	const struct copy_status *status = &m->roles[r].replication.status;
	const struct progress *progress = progress_of(m, r, p);
	if (report->copy.state == COPY_PRIMARY)
		return STALE_DIVERGED;
	/* A replica also diverges when the primary is restored from a backup, and then has the only
	 * current copy. So the primary's own status must be newer than the replica's report. */
	if (report->copy.state == COPY_DIVERGED)
		return instant_before(status->asked_at, progress->diverged_at) ? STALE_NOT
		                                                               : STALE_DIVERGED;
	if (!status->is_async && !set_has(status->waits_for, p))
		return STALE_UNAWAITED;
	if (!status->is_async && !set_has(status->connected, p) &&
	    (progress->was_connected || !is_on_its_way(m, r, report)))
		return STALE_DISCONNECTED;
	if (progress_lag(progress, status).ns > lag_limit(m, r, p).ns)
		return set_has(status->connected, p) ? STALE_LAGGING : STALE_DISCONNECTED;
	return STALE_NOT;
}

/* Returns whether this owner may be deaf: it has missed two heartbeats of `p`, and no majority has
 * renewed its lease since. If the owner can send but not receive, the voters would store a set that
 * leaves out the one node that can take over. Waiting costs little, because without answers the
 * owner could not commit that set. A new worker has not heard any peer yet, and counts from its
 * start. */
static bool may_be_deaf(const struct member *m, uint8_t r, uint8_t p, struct instant now)
{
	const struct peer *peer = &m->peers[p];
	const struct instant silent = instant_plus(instant_later(peer->heard_at, m->started_at),
	                                           span_times(peer->timing.heartbeat, 2));
	return instant_reached(now, silent) &&
	       instant_before(m->roles[r].claim.confirmed_at, silent);
}

/* Returns why the copy on `p` must leave the set, or STALE_NOT. Before the promotion only useless
 * copies are dropped, so that the others can still take over if the promotion fails. */
static enum stale_reason judge(struct step *step, uint8_t r, uint8_t p)
{
	const struct member *m = step->m;
	const struct role_report *report = copy_report_of(m, r, p, step->now);
	if (progress_of(m, r, p) == NULL)
		return STALE_REMOVED;
	if (m->peers[p].leaving || (report != NULL && report->effect == BARS_LEAVING))
		return STALE_LEAVING;
	if (may_be_deaf(m, r, p, step->now))
		return STALE_NOT;
	if (report == NULL)
		return step_reached(step, peers_expected_until(m)) ? STALE_UNREACHABLE : STALE_NOT;
	if (is_damaged(&report->copy, m->roles[r].record.in_sync.data))
		return STALE_DAMAGED;
	if (report->copy.is_withdrawing && m->roles[r].replication.lead.tracks &&
	    is_holding(m, r) && !awaits_substitute(m, r, step->now))
		return STALE_WITHDRAWN;
	return m->roles[r].replication.lead.tracks ? judge_replica(m, r, p, report) : STALE_NOT;
}

static void note_divergence(struct step *step, uint8_t r, uint8_t p, struct progress *progress)
{
	const struct role_report *report = copy_report_of(step->m, r, p, step->now);
	progress->diverged_at = report != NULL && report->copy.state == COPY_DIVERGED
	                            ? instant_earlier(progress->diverged_at, step->now)
	                            : INSTANT_NEVER;
}

/* Returns the members that stay in the set. A move adds its target beyond `copies`. */
static uint16_t keepers(struct step *step, uint8_t r, uint16_t members)
{
	struct member *m = step->m;
	const struct setup_role *role = &m->setup->roles[r];
	struct leadership *lead = &m->roles[r].replication.lead;
	const bool trims = lead->tracks && lead->move_target == 0 && is_holding(m, r);
	uint16_t kept = member_bit(m->setup->self);
	for (uint8_t i = 0; i < node_count(m, r); i++) {
		const uint8_t p = role->nodes[i];
		note_divergence(step, r, p, &lead->progress[i]);
		probation_update(step, r, i, members);
		if (p == m->setup->self || !set_has(members, p))
			continue;
		enum stale_reason reason = judge(step, r, p);
		if (reason == STALE_NOT && trims && count_staying(m, r, kept) >= role->copies)
			reason = STALE_SURPLUS;
		if (reason == STALE_NOT)
			kept |= member_bit(p);
		else
			lead->progress[i].dropped = reason;
		if (reason == STALE_LAGGING)
			note_stall(step, r, i);
	}
	return kept;
}

/* --- adding */

static bool has_room(const struct member *m, uint8_t r, uint16_t members, uint8_t p)
{
	const bool is_target = set_has(m->roles[r].replication.lead.move_target, p);
	return !set_has(members, p) && set_size(members) < IN_SYNC_MAX &&
	       (is_target || count_staying(m, r, members) < m->setup->roles[r].copies);
}

/* Returns the replica that is joining the set, or NO_MEMBER. */
static uint8_t choose_joining(struct step *step, uint8_t r, uint16_t members)
{
	struct member *m = step->m;
	const struct setup_role *role = &m->setup->roles[r];
	struct leadership *lead = &m->roles[r].replication.lead;
	uint8_t first = COPIES_MAX;
	for (uint8_t i = 0; i < node_count(m, r); i++) {
		const uint8_t p = role->nodes[i];
		if (!has_room(m, r, members, p) || !is_sound(m, r, p, step->now))
			continue;
		if (set_has(lead->joining, p) && is_within(m, r, p, role->max_lag))
			return p;
		if (set_has(lead->joining & m->roles[r].replication.status.connected, p))
			note_stall(step, r, i);
		if (first == COPIES_MAX && may_join(m, r, i, step->now))
			first = i;
	}
	lead->joining = 0;
	if (first == COPIES_MAX)
		return NO_MEMBER;
	progress_doubt(&lead->progress[first]);
	lead->joining = member_bit(role->nodes[first]);
	return role->nodes[first];
}

static void grow(struct step *step, uint8_t r, uint16_t members)
{
	struct member *m = step->m;
	struct replication *own = &m->roles[r].replication;
	struct in_sync_set set = m->roles[r].record.in_sync;
	const uint8_t p = choose_joining(step, r, members);
	if (p == NO_MEMBER || !in_sync_is_committed(m, r, step->now) ||
	    (!own->status.is_async && !progress_of(m, r, p)->has_all))
		return;
	const uint64_t durable = m->peers[p].roles[r].report.copy.durable;
	set.floor = durable < set.floor ? durable : set.floor;
	own->lead.joining = 0;
	propose(step, r, set, members | member_bit(p));
}

static void raise_floor(struct step *step, uint8_t r, uint16_t members)
{
	struct member *m = step->m;
	struct replication *own = &m->roles[r].replication;
	struct in_sync_set set = m->roles[r].record.in_sync;
	uint64_t least = own->status.durable;
	if (!in_sync_is_committed(m, r, step->now) || own->lead.move_target != 0 ||
	    instant_before(step->now, instant_plus(own->lead.floor_at, span_ms(FLOOR_INTERVAL_MS))))
		return;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const uint64_t durable = m->peers[p].roles[r].report.copy.durable;
		if (p != m->setup->self && set_has(members, p) && durable < least)
			least = durable;
	}
	if (least <= set.floor)
		return;
	set.floor = least;
	own->lead.floor_at = step->now;
	propose(step, r, set, members);
	/* The new set has the same members as the committed set, so nothing waits for a disk. */
	own->lead.version = m->roles[r].record.in_sync.version;
}

bool in_sync_is_changing(const struct member *m, uint8_t r)
{
	const struct replication *own = &m->roles[r].replication;
	return own->lead.joining != 0 || own->lead.move_target != 0 ||
	       (copy_set_members(m, r) & ~member_bit(m->setup->self) & ~own->status.connected) != 0;
}

/* --- an operator's commands */

/* Returns the owner's leadership state, which begins afresh with each claim. */
static struct leadership *leadership_of(struct step *step, uint8_t r)
{
	struct role *role = &step->m->roles[r];
	struct leadership *lead = &role->replication.lead;
	if (lead->epoch != role->claim.epoch)
		*lead = (struct leadership){.epoch = role->claim.epoch,
		                            .committed = copy_set_members(step->m, r),
		                            .pending_since = INSTANT_NEVER,
		                            .floor_at = step->now};
	return lead;
}

void in_sync_seed(struct step *step, uint8_t r)
{
	struct role *role = &step->m->roles[r];
	struct leadership *lead = leadership_of(step, r);
	assert(role->claim.state == CLAIM_HOLDING && role->phase == PHASE_DOWN);
	lead->seed = copy_draw(step, role->record.in_sync.data);
	lead->seed_has_failed = false;
}

/* A seeded copy gets its id before any set names it. So an interrupted seed command leaves foreign
 * data, which is kept aside, and never a set whose only member could be created again. */
static void seed_update(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct replication *own = &m->roles[r].replication;
	if (own->status.data != own->lead.seed ||
	    (own->status.state != COPY_REPLICA && own->status.state != COPY_STOPPED_PRIMARY))
		return;
	own->lead.committed = member_bit(m->setup->self);
	propose(step, r,
	        (struct in_sync_set){.data = own->lead.seed, .shrunk_s = own->status.wall_s},
	        own->lead.committed);
	own->lead.seed = 0;
}

bool in_sync_target_is_ready(const struct member *m, uint8_t r, struct instant now)
{
	const uint16_t target = m->roles[r].replication.lead.move_target;
	return (copy_set_members(m, r) & target) != 0 && in_sync_is_committed(m, r, now) &&
	       is_close(m, r, (uint8_t)__builtin_ctz(target));
}

enum move_wait in_sync_prepare_move(struct step *step, uint8_t r, uint8_t target,
                                    uint64_t requester, uint64_t request)
{
	const struct member *m = step->m;
	struct leadership *lead = leadership_of(step, r);
	const struct role_report *report = copy_report_of(m, r, target, step->now);
	const bool is_stuck = in_sync_cannot_commit(m, r) && !in_sync_is_committed(m, r, step->now);
	if (!copy_is_here(m, r) || !lead->tracks || is_stuck || report == NULL ||
	    report->copy.ticket != 0 || is_damaged(&report->copy, m->roles[r].record.in_sync.data))
		return MOVE_GO;
	if (lead->move_target != 0 &&
	    (lead->move_requester != requester || lead->move_request != request))
		return MOVE_BUSY;
	lead->has_checkpoint &= lead->move_target != 0;
	lead->move_target = member_bit(target);
	lead->move_requester = requester;
	lead->move_request = request;
	lead->is_move_asked = true;
	const bool is_ready = lead->has_checkpoint && report->effect != BARS_UNTIL_SYNC &&
	                      in_sync_target_is_ready(m, r, step->now);
	return is_ready ? MOVE_GO : MOVE_WAIT;
}

/* --- each step */

void in_sync_hear(struct step *step, uint8_t r, const struct copy_status *status)
{
	struct member *m = step->m;
	if (!copy_is_here(m, r))
		return;
	copy_hear(step, r, status);
	if (m->roles[r].claim.state < CLAIM_HOLDING)
		return;
	struct leadership *lead = leadership_of(step, r);
	const bool is_primary = status->state == COPY_PRIMARY && m->roles[r].phase != PHASE_DOWN;
	for (uint8_t i = 0; is_primary && i < node_count(m, r); i++) {
		if (!lead->tracks)
			progress_begin(&lead->progress[i], status, m->setup->roles[r].nodes[i]);
		progress_hear(&lead->progress[i], status, m->setup->roles[r].nodes[i]);
	}
	lead->tracks = is_primary;
	for (uint8_t i = 0; i < node_count(m, r); i++) {
		const struct setup_role *role = &m->setup->roles[r];
		probation_hear(&lead->probation[i], is_within(m, r, role->nodes[i], role->max_lag),
		               role->max_lag, step->now);
	}
	lead->has_checkpoint |= status->verb == VERB_CHECKPOINT;
	lead->seed_has_failed |=
	    lead->seed != 0 && status->epoch == lead->epoch &&
	    ((status->verb == VERB_CREATE && status->data != lead->seed) ||
	     (status->data == lead->seed &&
	      (m->roles[r].replication.cannot_start || status->state == COPY_BROKEN ||
	       status->state == COPY_UNRESPONSIVE)));
}

static void lead_update(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	struct leadership *lead = &role->replication.lead;
	/* An owner that has kept its lease through a force or a recovery has missed no set. */
	if (lead->has_committed &&
	    role->record.in_sync.lineage != succession_lineage(&m->membership.stored))
		propose(step, r, role->record.in_sync, member_bit(m->setup->self));
	if (!leads(m, r, step->now))
		return;
	/* An owner that holds the role only for a command, or whose own copy has failed, drops no
	 * replica. */
	const bool will_promote =
	    is_holding(m, r) && role->record.wanted == WANTED_STARTED && copy_is_promotable(m, r);
	if (copy_is_current(m, r) && (lead->tracks || will_promote)) {
		const uint16_t members = copy_set_members(m, r), kept = keepers(step, r, members);
		if (set_size(kept) != in_sync_count(&role->record.in_sync))
			propose(step, r, role->record.in_sync, kept);
	}
	note_commit(step, r);
	grow(step, r, copy_set_members(m, r));
	if (lead->tracks && is_holding(m, r))
		raise_floor(step, r, copy_set_members(m, r));
}

void in_sync_update(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	/* The role runs without replication now, so the set would go out of date unnoticed. */
	if (m->setup->roles[r].copies == 0 && role->record.in_sync.data != 0 &&
	    !m->setup->roles[r].retired && is_holding(m, r) && may_write(m, r, step->now))
		record_write_set(step, r, &(struct in_sync_set){0});
	if (!copy_is_here(m, r))
		return;
	copy_update(step, r);
	/* The previous worker died before the record of its new epoch was on disk. */
	if (role->claim.state == CLAIM_HOLDING && role->record.epoch < role->claim.epoch)
		record_restamp(step, r);
	rewind_update(step, r);
	if (!may_write(m, r, step->now)) {
		role->replication.lead.seed = 0;
		return;
	}
	struct leadership *lead = leadership_of(step, r);
	if (!lead->is_move_asked)
		lead->move_target = 0;
	lead->is_move_asked = false;
	if (!role->operation.active)
		lead->seed = 0;
	if (lead->seed != 0)
		seed_update(step, r);
	else
		lead_update(step, r);
}

static struct replica_report report_on(const struct member *m, uint8_t r, uint8_t p,
                                       struct instant now)
{
	const struct replication *own = &m->roles[r].replication;
	const struct role_report *said = copy_report_of(m, r, p, now);
	const uint64_t position = own->status.position, confirmed = own->status.confirmed[p];
	const int64_t lag_ms = progress_lag(progress_of(m, r, p), &own->status).ns / span_ms(1).ns;
	struct replica_report report = {
	    .member = m->setup->members[p].id,
	    .behind = REPLICA_DISCONNECTED,
	    .lag_ms = lag_ms < UINT32_MAX ? (uint32_t)lag_ms : UINT32_MAX,
	};
	if (set_has(own->status.connected, p))
		report.behind = confirmed < position ? position - confirmed : 0;
	/* rule R6: only a copy outside the set gets a permit */
	if (said != NULL && set_has(own->lead.excluded, p))
		report.permit = said->copy.ticket;
	return report;
}

static void report_probation(struct copy_report *report, uint8_t replica, struct span left)
{
	const int64_t seconds = (left.ns + span_ms(1000).ns - 1) / span_ms(1000).ns;
	if (seconds > 0)
		report->on_probation |= (uint8_t)(1U << replica);
	if (seconds > report->probation_s)
		report->probation_s = seconds < UINT16_MAX ? (uint16_t)seconds : UINT16_MAX;
}

void in_sync_fill_report(const struct member *m, uint8_t r, struct instant now,
                         struct copy_report *report)
{
	uint8_t count = 0;
	if (!copy_is_here(m, r))
		return;
	copy_fill_report(m, r, report);
	if (report->state != COPY_PRIMARY || !leads(m, r, now) ||
	    !m->roles[r].replication.lead.tracks)
		return;
	for (uint8_t i = 0; i < node_count(m, r); i++) {
		const uint8_t p = m->setup->roles[r].nodes[i];
		if (p == m->setup->self)
			continue;
		if (rewind_is_proven(m, r, p))
			report->rewindable |= (uint8_t)(1u << count);
		report_probation(report, count, probation_of(m, r, i, now));
		report->replicas[count++] = report_on(m, r, p, now);
	}
}
