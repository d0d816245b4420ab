/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which epochs this member may have granted or used before its host restarted, and when it knows.
 *
 * An epoch is given to one owner only, ever: a voter refuses what it granted before, and `top` says
 * what that was. A restart of the host forgets `top`; the disk only knows an upper bound, the end
 * of the reserved block. To jump there is safe, but has a cost: every voter that hears of it has to
 * follow, and one whose disk is full cannot, so a live majority may find no owner.
 *
 * So the jump waits for others to vouch. Take an epoch e that this member granted or used before.
 * It matters only if a majority Q of the voters granted it: otherwise no role was ever owned at it.
 * If a member granted or asked for e, each whole heartbeat that it makes afterwards holds e. Among
 * the heartbeats made since this start there is such a one
 *
 *   - in any n - q + 1 other voters, of n with quorum q: they include another of Q. It granted e
 *     before its heartbeat was made if that was when the abstention of this member was over: what
 *     this member promised before its restart has ended by then, and completes no majority any
 *     more. (The heartbeat echoes something that was sent later than that.)
 *   - in all other voters, also before that time, where every node is a voter: the claimant is one
 *     of them, and had e before it asked this member for it; or it is this member itself, and who
 *     granted it e did so before it heard of the new incarnation, which its heartbeat echoes.
 *
 * A member that vouches must know its own epochs: it is neither recovering nor waiting here itself.
 *
 * This member jumps at once when it needs an epoch, when a node requests its vote at one that it
 * may have used, when too few members are there to vouch, and when they take too long. So no
 * election waits for this; and the others reserve ahead what it would jump to, so that none waits
 * for a disk either.
 */
#include "proto/lease/epochs.h"

#include <stddef.h>

#include "proto/lease/voter.h"
#include "proto/state/listed.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"
#include "proto/state/voter_set.h"

/* How many heartbeats to wait for other members after a start and after the abstention, since they
 * are not heard at once. */
enum { PATIENCE = 4 };

void epochs_begin(struct member *m, uint64_t reserved)
{
	m->epoch_jump = reserved;
}

void epochs_jump(struct step *step)
{
	struct member *m = step->m;
	if (m->epoch_jump == 0)
		return;
	for (uint8_t r = 0; r < m->role_count; r++)
		voter_raise_top(&m->roles[r].voter, m->epoch_jump);
	if (m->epoch_jump > m->epoch_floor)
		m->epoch_floor = m->epoch_jump;
	m->epoch_jump = 0;
	step_changed(step);
}

/* Gives back unneeded reserved epochs. Each start reserves a block beyond what may have been used,
 * so without this the next restart would have to jump a block for every earlier restart. Every
 * epoch that was ever granted is below `top` now, and `top` is below the end of the block that
 * stays reserved. */
static void shrink(struct step *step)
{
	struct member *m = step->m;
	const uint64_t first = generation_epoch(m->membership.next.id);
	uint64_t used = m->epoch_floor > first ? m->epoch_floor : first;
	for (uint8_t r = 0; r < m->role_count; r++)
		if (m->roles[r].voter.seen > used)
			used = m->roles[r].voter.seen;
	if (epoch_block_end(used) >= m->reserved_epoch)
		return;
	m->reserved_epoch = epoch_block_end(used);
	if (m->reserved_on_disk > m->reserved_epoch)
		m->reserved_on_disk = m->reserved_epoch;
	m->reserved_write_seq = step_persist(step);
}

/* Ends the uncertainty about used epochs. What the other members know of each role covers whatever
 * this member has used. This member used no more than its disk allowed, so an epoch beyond that is
 * not its own. */
static void know(struct step *step)
{
	struct member *m = step->m;
	for (uint8_t r = 0; r < m->role_count; r++) {
		struct voter *voter = &m->roles[r].voter;
		voter_raise_top(voter, voter->seen < m->epoch_jump ? voter->seen : m->epoch_jump);
	}
	m->epoch_jump = 0;
	shrink(step);
	step_changed(step);
}

void epochs_hear(struct step *step, uint8_t sender, const struct heartbeat *page,
                 struct instant echoed)
{
	struct member *m = step->m;
	struct peer *peer = &m->peers[sender];
	if (page->unsure_epoch != 0 || !listed_are_known(m, page) ||
	    stamp_newer(m->membership.peers[sender].since, page->stamp))
		return;
	page_set_add(&peer->fresh, page->stamp, page->has_requests);
	peer->is_learned |= page_set_is_complete(&peer->fresh);
	if (page->relearning)
		return;
	page_set_add(&peer->sure, page->stamp, page->has_requests);
	peer->vouches |= page_set_is_complete(&peer->sure);
	if (instant_before(echoed, m->abstain_until))
		return;
	page_set_add(&peer->late, page->stamp, page->has_requests);
	peer->vouches_late |= page_set_is_complete(&peer->late);
}

void epochs_hear_role(struct step *step, const struct role_report *report, bool is_fresh)
{
	struct member *m = step->m;
	if (m->epoch_jump == 0)
		return;
	/* epoch_floor stands for the epochs of all roles that are not in the table. */
	if (roles_find(m, report->role) >= m->role_count && report->top > m->epoch_floor)
		m->epoch_floor = report->top < m->epoch_jump ? report->top : m->epoch_jump;
	if (is_fresh && report->is_candidate && report->claim == CLAIM_SEEKING &&
	    report->claim_epoch <= m->epoch_jump)
		epochs_jump(step);
}

void epochs_doubt_peer(struct peer *peer)
{
	peer->fresh = peer->sure = peer->late = (struct page_set){0};
	peer->is_learned = peer->vouches = peer->vouches_late = false;
}

void epochs_doubt(struct member *m)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		epochs_doubt_peer(&m->peers[p]);
}

static bool every_node_votes(const struct member *m)
{
	for (uint8_t i = 0; i < m->setup->member_count; i++)
		if (m->setup->members[i].is_node &&
		    !voters_contain(&m->voters, m->setup->members[i].id))
			return false;
	return true;
}

bool epochs_suffice(const struct member *m, uint8_t all, uint8_t late)
{
	uint8_t others = (uint8_t)(m->voters.count - voters_contain(&m->voters, m->self_id));
	uint8_t needed = (uint8_t)(m->voters.count - quorum_of(m->voters.count) + 1);
	return late >= needed || (all >= others && others > 0 && every_node_votes(m));
}

static bool others_vouch(const struct member *m)
{
	uint8_t all = 0, late = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		if (p == m->setup->self || !peer_same_voters(m, p) ||
		    !voters_contain(&m->voters, m->setup->members[p].id))
			continue;
		all = (uint8_t)(all + m->peers[p].vouches);
		late = (uint8_t)(late + m->peers[p].vouches_late);
	}
	return epochs_suffice(m, all, late) && handover_is_vouched(m);
}

/* Returns whether the reachable voters could vouch in time for this member's epochs. */
static bool others_could(const struct member *m, struct instant now)
{
	uint8_t could = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p != m->setup->self && peer_counts(m, p, now) && !m->peers[p].relearning &&
		    m->peers[p].unsure_epoch == 0)
			could++;
	return epochs_suffice(m, could, could);
}

uint64_t epochs_to_reserve(const struct member *m)
{
	const uint64_t first = generation_epoch(m->membership.next.id);
	uint64_t highest = m->epoch_jump > first ? m->epoch_jump : first;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		if (m->peers[p].needed_epoch > highest)
			highest = m->peers[p].needed_epoch;
	}
	return highest;
}

void epochs_update(struct step *step)
{
	struct member *m = step->m;
	const struct span patience = span_times(m->timing.heartbeat, PATIENCE);
	if (m->epoch_jump == 0)
		return;
	if (others_vouch(m))
		know(step);
	else if ((step_reached(step, instant_plus(m->started_at, patience)) &&
	          !others_could(m, step->now)) ||
	         step_reached(step, instant_plus(m->abstain_until, patience)))
		epochs_jump(step);
}
