/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A cluster is founded once, and gets a random id that every page carries. A member without state
 * belongs to no cluster. It joins the first one that it hears (membership.c), and from then on it
 * ignores every other one (receive.c).
 *
 * Silence does not show that there is no cluster: running members send nothing to a host that their
 * configuration lacks, and cannot be understood by one that has a new key. So a majority is not
 * enough to found one. Every member of the configuration must say, on a fresh page, that it belongs
 * to no cluster, and the store of a passive witness must be unused. Only an operator can waive that
 * (force.c).
 *
 * One member, the founder, then stores the id and the first voters, each with the state id that it
 * reported. A host that loses its state afterwards draws another state id, and so is never taken
 * for one of the first voters (recovery.c).
 */
#include "proto/voters/founding.h"

#include "proto/state/peers.h"
#include "proto/state/voter_set.h"
#include "proto/voters/membership.h"

/* The founder is the voter with the lowest id. Nodes go before witnesses, because the founder has
 * to reach every member, and witnesses need not reach each other. */
static uint8_t founder_of(const struct setup *setup)
{
	const struct setup_member *best = NULL;
	for (uint8_t p = 0; p < setup->member_count; p++) {
		const struct setup_member *member = &setup->members[p];
		if (!member->votes || member->is_passive)
			continue;
		if (best == NULL ||
		    (member->is_node != best->is_node ? member->is_node : member->id < best->id))
			best = member;
	}
	return best == NULL ? setup->self : (uint8_t)(best - setup->members);
}

/* The digest of the voters covers the cluster id. So a peer with the same digest as this member
 * belongs to no cluster either, and its configuration names the same voters. */
static bool is_ready(const struct member *m, uint8_t p, struct instant now)
{
	if (m->setup->members[p].is_passive)
		return !voters_include(m, p) ||
		       (!m->passive.is_foreign &&
		        instant_before(INSTANT_PAST, m->peers[p].heard_at));
	return peer_is_fresh(m, p, now) && peer_same_voters(m, p) &&
	       peer_state_id(m, p) != STATE_ID_UNKNOWN;
}

uint16_t founding_awaited(const struct member *m, struct instant now)
{
	const uint8_t founder = founder_of(m->setup);
	uint16_t missing = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (!is_ready(m, p, now))
			missing |= member_bit(p);
	return missing == 0 && founder != m->setup->self ? member_bit(founder) : missing;
}

static uint64_t draw_cluster_id(struct step *step)
{
	return 1 + (uint64_t)step_jitter(step, (struct span){INT64_MAX}).ns;
}

uint64_t founding_cluster_id(struct step *step)
{
	const struct member *m = step->m;
	uint64_t id = m->membership.next.cluster_id;
	for (uint8_t p = 0; p < m->setup->member_count && id == CLUSTER_ID_NONE; p++)
		if (instant_before(INSTANT_PAST, m->peers[p].heard_at))
			id = m->peers[p].cluster_id;
	return id != CLUSTER_ID_NONE ? id : draw_cluster_id(step);
}

void founding_update(struct step *step)
{
	const struct member *m = step->m;
	if (m->membership.next.cluster_id != CLUSTER_ID_NONE || founding_awaited(m, step->now) != 0)
		return;
	struct voters voters = m->voters;
	for (uint8_t i = 0; i < voters.count; i++)
		voters.state_ids[i] = peer_state_id(m, member_index(m, voters.ids[i]));
	membership_enter(step, draw_cluster_id(step), (struct generation_id){0},
	                 &(struct forcing){0}, &voters);
}
