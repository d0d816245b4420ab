/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An owner that is heard on one network, but not on the network of its address, keeps its votes
 * while no client reaches it: a cable with carrier at a dead switch port, or a wrong VLAN. It then
 * hands over the roles with an address in that network, as when its interface has no carrier.
 *
 * There are two ways to know. The daemon asks hosts on that network, and reports the nodes that
 * reach what this node does not (reach.c). And if heartbeats use that network too, the other
 * members say in each echo on which paths they hear the owner. Both of these must then hold for
 * four heartbeats:
 *
 *   - some member that has an address in that network is heard, and every such member reports that
 *     it has not heard the owner there for a lease;
 *   - another node could take the role now, and a third member hears that node there.
 *
 * So two members alone never decide which of them is deaf, a network that is dead for all members
 * moves nothing, and the role goes to a node that is not cut off itself. If that node goes away,
 * the former owner is fit again. Safety does not depend on any of this.
 */
#include "proto/policy/client_path.h"

#include "proto/policy/fitness.h"
#include "proto/policy/rank.h"
#include "proto/state/peers.h"

static uint8_t paths_of(const struct echo *echo, struct span lease)
{
	uint8_t paths = 0;
	for (uint8_t i = 0; i < echo->path_count && i < PATHS_MAX; i++)
		if (echo->paths[i].age_us != UINT32_MAX &&
		    (int64_t)echo->paths[i].age_us * 1000 < lease.ns)
			paths |= (uint8_t)(1u << i);
	return paths;
}

void client_path_hear(struct step *step, uint8_t sender, const struct heartbeat *page)
{
	struct member *m = step->m;
	struct peer *peer = &m->peers[sender];
	struct span lease =
	    m->timing.lease.ns > page->timing.lease.ns ? m->timing.lease : page->timing.lease;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		peer->hears[p] = 0;
	for (uint8_t i = 0; i < page->echo_count; i++) {
		uint8_t p = member_index(m, page->echoes[i].member);
		if (p != NO_MEMBER)
			peer->hears[p] = paths_of(&page->echoes[i], lease);
	}
}

/* Returns true if a third member, other than this member and `who`, hears `who` on the path.
 * Otherwise *with is the number of third members that could. */
static bool is_heard(const struct member *m, uint8_t who, uint8_t path, struct instant now,
                     uint8_t *with)
{
	*with = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		if (p == m->setup->self || p == who || !peer_is_fresh(m, p, now) ||
		    m->setup->members[p].path_count <= path)
			continue;
		(*with)++;
		if ((m->peers[p].hears[who] >> path & 1) != 0)
			return true;
	}
	return false;
}

static bool has_better(const struct member *m, uint8_t r, uint8_t path, struct instant now)
{
	uint8_t with, best = rank_best_other(m, r, now);
	return best != NO_MEMBER && is_heard(m, best, path, now, &with);
}

static bool is_off(const struct member *m, uint8_t r, struct instant now)
{
	uint8_t with, count = m->setup->members[m->setup->self].path_count;
	for (uint8_t path = 0; count > 1 && path < count; path++)
		if ((m->setup->roles[r].paths >> path & 1) != 0 &&
		    !is_heard(m, m->setup->self, path, now, &with) && with > 0 &&
		    has_better(m, r, path, now))
			return true;
	return false;
}

void client_path_update(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	struct role *role = &step->m->roles[r];
	const struct span doubt = span_times(m->timing.heartbeat, DOUBT_HEARTBEATS);
	if (r >= m->setup->role_count)
		return;
	const uint16_t better = role->better_connected != 0
	                            ? role->better_connected & rank_targets(m, r, step->now)
	                            : 0;
	if (better == 0 && (m->setup->roles[r].paths == 0 || !is_off(m, r, step->now))) {
		role->unheard_since = INSTANT_NEVER;
		return;
	}
	if (role->unheard_since.ns == INSTANT_NEVER.ns)
		role->unheard_since = step->now;
	/* A successor that is not known to be better may be cut off too, and gets the time to say
	 * so. */
	const uint8_t best = better != 0 ? rank_best_other(m, r, step->now) : NO_MEMBER;
	if (best != NO_MEMBER && set_has(better, best))
		role->unheard_since =
		    instant_earlier(role->unheard_since, instant_minus(step->now, doubt));
	(void)step_reached(step, instant_plus(role->unheard_since, doubt));
}
