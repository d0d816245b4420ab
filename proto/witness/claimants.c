/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A store checks no key, so it cannot refuse a machine that was replaced. That machine has to read
 * in the votes that they are not for it. They name the last force, and the first generation of that
 * force which may use them. A claimant can replace only votes that it has read, so once they name a
 * generation, no member of an earlier one gets the witness's vote again.
 *
 * After an ordinary change of the voters that adds nothing: a majority of the earlier generation
 * has left it on disk. But a voter that has lost its state is removed by fewer (membership.c), and
 * its old machine, if that still exists, may have a majority there together with the witness. So a
 * member that needs the witness to settle waits until the votes name its generation, and then for a
 * promise (handover.c). No voter is added before that.
 *
 * The generation is raised only while every member of the file is in it, which such a removal
 * requires anyway. So no member that is merely behind loses the witness.
 *
 * The generation is added to the force's tag. A member that does not know this takes the votes for
 * those of another force, and leaves them alone unless it hears a majority of members. That shuts
 * out a replaced machine of any version. It would also cost a member of such a version the witness,
 * so the votes name generation 0 as long as one takes part.
 */
#include "proto/witness/claimants.h"

#include "proto/state/peers.h"

enum {
	/* The first minor version of the protocol whose members read the generation. */
	FIRST_MINOR = 1,
	/* A generation that seems further ahead is that of another force in the same second. */
	AHEAD_MAX = 1 << 16,
};

static uint64_t name_of(const struct member *m, uint32_t number)
{
	const struct generation_id id = m->membership.stored.id;
	return (uint64_t)id.force << 32 | (uint32_t)((id.tag | 1) + 2 * number);
}

/* Returns the generation that the votes name, or UINT32_MAX if they are for another force. */
static uint32_t first_generation(const struct member *m)
{
	const uint64_t named = m->passive.votes.voters, first = name_of(m, 0);
	if (named == 0)
		return 0;
	const uint32_t number = (uint32_t)(named - first) / 2;
	return named == name_of(m, number) ? number : UINT32_MAX;
}

bool claimants_include_self(const struct member *m)
{
	const uint32_t first = first_generation(m);
	return first != UINT32_MAX && first <= m->membership.stored.id.number;
}

bool claimants_are_later(const struct member *m)
{
	return m->passive.is_known && !claimants_include_self(m) &&
	       first_generation(m) - m->membership.stored.id.number < AHEAD_MAX;
}

uint64_t claimants_wanted(const struct member *m)
{
	bool are_all_here = true;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		if (p == m->setup->self || m->setup->members[p].is_passive)
			continue;
		const bool is_here = peer_is_fresh(m, p, m->now) && peer_same_voters(m, p);
		if (is_here && m->peers[p].minor < FIRST_MINOR)
			return name_of(m, 0);
		are_all_here &= is_here;
	}
	if (are_all_here)
		return name_of(m, m->membership.stored.id.number);
	return name_of(m, claimants_include_self(m) ? first_generation(m) : 0);
}

bool claimants_are_outdated(const struct member *m)
{
	return m->passive.is_known && claimants_include_self(m) &&
	       claimants_wanted(m) != name_of(m, first_generation(m));
}
