/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Rules about votes. Two nodes that are to replace each other need a third vote, or fence agents
 * for both (proto/voters/two_node.c).
 */
#include "config/rules_quorum.h"

#include "proto/base/quorum.h"

enum { USUAL_FLOOR = 3 };

static unsigned count_voters(const struct draft *draft)
{
	const struct setup *setup = &draft->config->setup;
	unsigned count = 0;
	for (uint8_t i = 0; i < setup->member_count; i++)
		count += setup->members[i].votes ? 1 : 0;
	return count;
}

static unsigned count_nodes(const struct setup *setup)
{
	unsigned count = 0;
	for (uint8_t i = 0; i < setup->member_count; i++)
		count += setup->members[i].is_node ? 1 : 0;
	return count;
}

/* Whether one of two nodes that are to replace each other would take the majority with it. */
static bool lacks_vote(const struct draft *draft)
{
	const struct setup *setup = &draft->config->setup;
	const unsigned voters = count_voters(draft);
	if (!draft->config->two_node || count_nodes(setup) != 2)
		return false;
	for (uint8_t i = 0; i < setup->member_count; i++)
		if (setup->members[i].is_node && setup->members[i].votes &&
		    voters - 1 < quorum_of((uint8_t)voters))
			return true;
	return false;
}

bool has_no_voter(const struct subject *on, struct evidence *evidence)
{
	(void)evidence;
	return on->draft->config->setup.member_count > 0 && count_voters(on->draft) == 0;
}

bool voters_are_even(const struct subject *on, struct evidence *evidence)
{
	unsigned voters = count_voters(on->draft);
	note_number(evidence, 'x', voters);
	note_number(evidence, 'y', voters / 2);
	note(evidence, 'z',
	     setup_passive(&on->draft->config->setup) != NO_MEMBER
	         ? "remove the passive witness, or add a voter on another machine"
	         : "add a [witness NAME] on another machine, or with type = directory, etcd or s3 "
	           "where all nodes can write");
	return voters > 0 && voters % 2 == 0 && !lacks_vote(on->draft);
}

bool voter_is_single(const struct subject *on, struct evidence *evidence)
{
	(void)evidence;
	return count_voters(on->draft) == 1;
}

bool nodes_are_not_two(const struct subject *on, struct evidence *evidence)
{
	const unsigned nodes = count_nodes(&on->draft->config->setup);
	note_number(evidence, 'x', nodes);
	return on->draft->config->two_node && nodes != 2;
}

bool pair_lacks_vote(const struct subject *on, struct evidence *evidence)
{
	(void)evidence;
	return lacks_vote(on->draft) && on->draft->config->fence_count == 0;
}

bool pair_lacks_fence(const struct subject *on, struct evidence *evidence)
{
	(void)evidence;
	return lacks_vote(on->draft) && on->draft->config->fence_count > 0 &&
	       !on->draft->config->setup.is_pair;
}

/* Else a vote would change hands faster than a role. */
bool dynamic_is_hasty(const struct subject *on, struct evidence *evidence)
{
	const struct setup *setup = &on->draft->config->setup;
	note_span(evidence, 'x', setup->dynamic);
	note_span(evidence, 'y', setup->timing.lease);
	return setup->dynamic.ns > 0 && setup->dynamic.ns < setup->timing.lease.ns;
}

bool dynamic_is_idle(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	note_number(evidence, 'x', setup_floor(&config->setup));
	note_number(evidence, 'y', count_voters(on->draft));
	return config->setup.dynamic.ns > 0 &&
	       count_voters(on->draft) <= setup_floor(&config->setup);
}

bool floor_is_out_of_reach(const struct subject *on, struct evidence *evidence)
{
	const struct setup *setup = &on->draft->config->setup;
	const uint8_t least = setup_floor(setup);
	note_number(evidence, 'x', least);
	note_number(evidence, 'y', setup->floor);
	return setup->dynamic.ns > 0 && setup->floor < least && count_voters(on->draft) > least;
}

bool floor_is_idle(const struct subject *on, struct evidence *evidence)
{
	(void)evidence;
	return on->draft->config->setup.dynamic.ns == 0 && on->draft->config->floor != USUAL_FLOOR;
}

bool floor_is_one(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	(void)evidence;
	return config->setup.dynamic.ns > 0 && setup_floor(&config->setup) == 1 &&
	       count_voters(on->draft) > 1;
}
