/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides whether a copy may discard writes. By the rules of in_sync.c a new primary has every
 * acknowledged write, so whatever else an old copy has is worthless. But those rules believe the
 * disks. If a voter's state or the promoted copy was restored from a backup without any sign,
 * the old copy may be the only one with some acknowledged writes.
 *
 * So a rewind needs a proof that is never read from a disk. A restore interrupts what it restores,
 * and the new primary proves that it has watched the takeover without any such interruption:
 *
 *   - Its copy had caught up with the old primary, and has been running ever since.
 *   - At the takeover it hears a majority of the voters that have been running ever since. One of
 *     them knows the last set that was committed, so no set has left it out (R1).
 *   - No other node has owned the role in between, and no quorum was forced.
 *
 * The proof covers the old primary and the nodes that the proof of that one covered. A node is also
 * covered once it receives from the primary, because a driver lets no diverged copy do that.
 *
 * A voter that was silent in between shows by its pages that it has been running: they come from
 * the same process, and its clock has kept pace. A machine that is restored together with its
 * memory keeps its process, but loses the time since its snapshot. A store shows neither, so it has
 * to answer all the time.
 *
 * An interruption that is shorter than a lease goes unseen. Therefore the old copy also refuses the
 * rewind if the last set that it was in lacks the new primary.
 *
 * Some servers can rewind only in their crash recovery, so `start` may get the same leave, for the
 * same proof. Such a recovery may also cut off acknowledged writes that the primary has. The copy
 * must then not be promoted until it has them again, so that `start` needs the permit of R6 as a
 * rebuild does (order.c), and R4 readmits the copy. No proof can cover the loss of the primary's
 * disk in the meantime. For that case failoverd-driver(7) has the driver keep what it cuts off.
 */
#include "proto/replica/rewind.h"

#include <stddef.h>

#include "proto/replica/copy.h"
#include "proto/state/peers.h"

static bool owns(const struct role *role)
{
	return role->claim.state >= CLAIM_HOLDING && role->claim.epoch == role->record.epoch;
}

/* Returns whether the proof was established under this primary, at the newest epoch. */
static bool is_under(const struct role *role, uint8_t primary)
{
	return role->replication.proof.epoch == role->record.epoch &&
	       role->replication.proof.primary == primary;
}

static bool is_interrupted(const struct member *m, uint8_t r)
{
	const struct role *role = &m->roles[r];
	const struct rewind_proof *proof = &role->replication.proof;
	const enum copy_state state = role->replication.status.state;
	const bool has_stopped =
	    state != COPY_UNKNOWN && state != COPY_REPLICA && state != COPY_PRIMARY;
	const bool had_other_owner = proof->epoch != role->record.epoch && !owns(role);
	return has_stopped || had_other_owner || role->claim.is_held || copy_is_rolled_back(m, r) ||
	       role->replication.lead.seed != 0 ||
	       proof->lineage != succession_lineage(&m->membership.stored);
}

void rewind_hear(struct step *step, uint8_t sender, const struct heartbeat *page)
{
	struct peer *peer = &step->m->peers[sender];
	const struct span behind = instant_since(step->now, page->clock);
	const bool has_lost_time =
	    !page->has_clock || behind.ns - peer->clock_behind.ns > step->m->timing.lease.ns;
	if (has_lost_time || !stamp_continues(page->stamp, peer->heard))
		peer->interruptions++;
	peer->clock_behind = behind;
}

/* A silent voter counts again once it has reported on the role, unless the voters have changed:
 * later sets may then have been committed without it. */
static void watch_voters(const struct step *step, uint8_t r, struct rewind_proof *proof)
{
	const struct member *m = step->m;
	for (uint8_t p = 0; proof->voters >> p != 0; p++) {
		const bool counts = peer_counts(m, p, step->now);
		if (!counts)
			proof->silent |= member_bit(p);
		const bool is_doubtful =
		    set_has(proof->silent, p) &&
		    (m->setup->members[p].is_passive || proof->voters_id != m->voters_id);
		if (is_doubtful || m->peers[p].interruptions != proof->interruptions[p])
			proof->voters &= (uint16_t)~member_bit(p);
		if (counts && instant_before(step->now, m->peers[p].roles[r].fresh_until))
			proof->silent &= (uint16_t)~member_bit(p);
	}
	proof->silent &= proof->voters;
}

/* A voter that is silent now stays in the proof, since it has been watched from an earlier time. */
static void establish(struct step *step, uint8_t r, uint8_t primary, uint16_t nodes)
{
	struct member *m = step->m;
	struct rewind_proof *proof = &m->roles[r].replication.proof;
	*proof = (struct rewind_proof){.nodes = nodes & (uint16_t)~member_bit(m->setup->self),
	                               .epoch = m->roles[r].record.epoch,
	                               .primary = primary,
	                               .lineage = succession_lineage(&m->membership.stored),
	                               .voters_id = m->voters_id,
	                               .voters = proof->silent,
	                               .silent = proof->silent};
	/* One node of a pair can change the set alone only after it has fenced the other. */
	proof->needed = m->setup->is_pair ? 1 : quorum_of(m->voters.count);
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		if (peer_counts(m, p, step->now))
			proof->voters |= member_bit(p);
		proof->interruptions[p] = m->peers[p].interruptions;
	}
}

static void update_as_owner(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	struct replication *own = &role->replication;
	uint16_t nodes = own->proof.nodes;
	const uint16_t heard = own->proof.voters & (uint16_t)~own->proof.silent;
	if (!is_under(role, m->setup->self) && set_size(heard) < own->proof.needed)
		nodes = 0;
	if (own->lead.epoch == role->claim.epoch && own->lead.tracks) {
		nodes |= own->status.connected;
		own->last_set = own->lead.committed | copy_set_members(m, r);
	}
	establish(step, r, m->setup->self, nodes);
}

/* Returns the nodes that the rewind proof of `primary` covers, according to its last report. */
static uint16_t proven_by(const struct member *m, uint8_t r, uint8_t primary)
{
	const struct copy_report *said = &m->peers[primary].roles[r].report.copy;
	uint16_t nodes = 0;
	for (uint8_t i = 0; i < COPIES_MAX - 1; i++)
		if (set_has(said->rewindable, i))
			nodes |= member_bit(member_index(m, said->replicas[i].member));
	return nodes;
}

/* A copy outside the set has to catch up before it is added (R4). A copy that is in the set may be
 * there only because of a restore, so its position has to show that it has caught up. */
static void update_as_replica(struct step *step, uint8_t r, uint8_t primary)
{
	struct member *m = step->m;
	struct replication *own = &m->roles[r].replication;
	const struct copy_report *said = &m->peers[primary].roles[r].report.copy;
	const struct replica_report *seen = copy_seen_by(m, r, primary);
	const bool receives =
	    seen != NULL && seen->behind != REPLICA_DISCONNECTED && own->status.follows == primary;
	const bool has_caught_up =
	    receives && (own->status.is_async || own->status.position >= said->position);
	/* The primary's report may predate a partition, even though the primary is heard again. */
	if (instant_reached(step->now, m->peers[primary].roles[r].fresh_until))
		return;
	if (receives)
		own->last_set = copy_set_members(m, r);
	if (!is_under(&m->roles[r], primary) && set_has(copy_set_members(m, r), m->setup->self) &&
	    !has_caught_up)
		return;
	establish(step, r, primary, member_bit(primary) | proven_by(m, r, primary));
}

void rewind_update(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	struct replication *own = &role->replication;
	const uint8_t primary = copy_primary(m, r, step->now);
	/* In the first step the disk still has the set that this node knew before it went down. */
	for (uint8_t i = 0; !own->has_last_set && i < in_sync_count(&role->stored.in_sync); i++)
		own->last_set |= member_bit(member_index(m, role->stored.in_sync.members[i]));
	own->has_last_set = true;
	/* A restored primary writes another history under the old name, which no driver sees. */
	const bool has_forked = primary != NO_MEMBER
	                            ? m->peers[primary].roles[r].report.copy.is_rolled_back
	                            : copy_is_rolled_back(m, r);
	if (has_forked || is_interrupted(m, r))
		own->proof = (struct rewind_proof){.primary = NO_MEMBER};
	if (has_forked)
		return;
	watch_voters(step, r, &own->proof);
	if (owns(role) && instant_before(step->now, role->claim.lease_end))
		update_as_owner(step, r);
	else if (primary != NO_MEMBER && own->status.state == COPY_REPLICA)
		update_as_replica(step, r, primary);
}

bool rewind_is_proven(const struct member *m, uint8_t r, uint8_t node)
{
	return is_under(&m->roles[r], m->setup->self) &&
	       set_has(m->roles[r].replication.proof.nodes, node);
}

bool rewind_is_allowed(const struct member *m, uint8_t r, uint8_t primary)
{
	const struct replication *own = &m->roles[r].replication;
	if (set_has(own->last_set, m->setup->self) && !set_has(own->last_set, primary))
		return false;
	return set_has(proven_by(m, r, primary), m->setup->self);
}
