/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Rules for [cluster]: timing and quorum. Two nodes that are to replace each other need a third
 * vote, or fence agents for both (proto/voters/two_node.c).
 */
#include "config/cluster.h"

#include "proto/base/quorum.h"

enum {
	MIN_VOTERS_DEFAULT = 3,
	/* A printed configuration shows this timeout even if the command is not set. */
	TIMEOUT_DEFAULT_MS = 60000,
	LEASE_HEARTBEATS = 4, /* the shortest lease, in heartbeats: three in a row may be lost */
	SHORT_LEASE_MS = 200,
};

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

/* Whether losing one node of a two_node cluster would lose the majority. */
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

static bool has_no_voter(const struct subject *on, struct evidence *evidence)
{
	(void)evidence;
	return on->draft->config->setup.member_count > 0 && count_voters(on->draft) == 0;
}

static bool voters_are_even(const struct subject *on, struct evidence *evidence)
{
	unsigned voters = count_voters(on->draft);
	evidence_number(evidence, 'x', voters);
	evidence_number(evidence, 'y', voters / 2);
	evidence_add(
	    evidence, 'z',
	    setup_passive(&on->draft->config->setup) != NO_MEMBER
		? "for an odd number of voters, remove the passive witness, or add a voter on "
		  "another machine"
		: "add a [witness NAME] on another machine, or with type = directory, etcd or s3 "
		  "where all nodes can write");
	return voters > 0 && voters % 2 == 0 && !lacks_vote(on->draft);
}

static bool voter_is_single(const struct subject *on, struct evidence *evidence)
{
	(void)evidence;
	return count_voters(on->draft) == 1;
}

static bool nodes_are_not_two(const struct subject *on, struct evidence *evidence)
{
	const unsigned nodes = count_nodes(&on->draft->config->setup);
	evidence_number(evidence, 'x', nodes);
	return on->draft->config->two_node && nodes != 2;
}

static bool pair_lacks_vote(const struct subject *on, struct evidence *evidence)
{
	(void)evidence;
	return lacks_vote(on->draft) && on->draft->config->fence_count == 0;
}

static bool pair_lacks_fence(const struct subject *on, struct evidence *evidence)
{
	(void)evidence;
	return lacks_vote(on->draft) && on->draft->config->fence_count > 0 &&
	       !on->draft->config->setup.is_pair;
}

/* drop_voter_after must not be shorter than the lease: votes must not change hands faster than
 * roles. */
static bool drop_voter_after_is_hasty(const struct subject *on, struct evidence *evidence)
{
	const struct setup *setup = &on->draft->config->setup;
	evidence_span(evidence, 'x', setup->drop_voter_after);
	evidence_span(evidence, 'y', setup->timing.lease);
	return setup->drop_voter_after.ns > 0 &&
	       setup->drop_voter_after.ns < setup->timing.lease.ns;
}

static bool drop_voter_after_is_idle(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	evidence_number(evidence, 'x', setup_min_voters(&config->setup));
	evidence_number(evidence, 'y', count_voters(on->draft));
	return config->setup.drop_voter_after.ns > 0 &&
	       count_voters(on->draft) <= setup_min_voters(&config->setup);
}

static bool min_voters_is_out_of_reach(const struct subject *on, struct evidence *evidence)
{
	const struct setup *setup = &on->draft->config->setup;
	const uint8_t least = setup_min_voters(setup);
	evidence_number(evidence, 'x', least);
	evidence_number(evidence, 'y', setup->min_voters);
	return setup->drop_voter_after.ns > 0 && setup->min_voters < least &&
	       count_voters(on->draft) > least;
}

static bool min_voters_is_idle(const struct subject *on, struct evidence *evidence)
{
	(void)evidence;
	return on->draft->config->setup.drop_voter_after.ns == 0 &&
	       on->draft->config->min_voters != MIN_VOTERS_DEFAULT;
}

static bool has_no_cluster(const struct subject *on, struct evidence *evidence)
{
	(void)evidence;
	return draft_count(on->draft, IN_CLUSTER) == 0;
}

static bool has_no_node(const struct subject *on, struct evidence *evidence)
{
	(void)evidence;
	return draft_count(on->draft, IN_NODE) == 0;
}

static bool has_no_role(const struct subject *on, struct evidence *evidence)
{
	(void)evidence;
	return draft_count(on->draft, IN_ROLE) == 0;
}

static bool lease_is_too_short(const struct subject *on, struct evidence *evidence)
{
	const struct timing *timing = &on->draft->config->setup.timing;
	struct span least = span_times(timing->heartbeat, LEASE_HEARTBEATS);
	evidence_span(evidence, 'x', timing->lease);
	evidence_span(evidence, 'y', timing->heartbeat);
	evidence_span(evidence, 'z', least);
	return timing->lease.ns < least.ns;
}

static bool lease_is_risky(const struct subject *on, struct evidence *evidence)
{
	struct span lease = on->draft->config->setup.timing.lease;
	evidence_span(evidence, 'x', lease);
	return lease.ns < span_ms(SHORT_LEASE_MS).ns;
}

static bool lease_is_long(const struct subject *on, struct evidence *evidence)
{
	struct span lease = on->draft->config->setup.timing.lease;
	evidence_span(evidence, 'x', lease);
	return lease.ns > span_ms(LONG_LEASE_MS).ns;
}

static bool hook_timeout_is_idle(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	(void)evidence;
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		if (config->roles[r].hook.word_count > 0)
			return false;
	return config->hook.word_count == 0 &&
	       config->hook_timeout.ns != span_ms(TIMEOUT_DEFAULT_MS).ns;
}

static bool notify_timeout_is_idle(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	(void)evidence;
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		if (config->roles[r].notify.word_count > 0 ||
		    config->roles[r].notify_state.word_count > 0)
			return false;
	return config->notify.word_count == 0 &&
	       config->notify_timeout.ns != span_ms(TIMEOUT_DEFAULT_MS).ns;
}

const struct rule cluster_rules[] = {
    {RULE_ERROR | RULE_COUNTS, has_no_cluster,
     .sentence = "there is no section [cluster]; expected one, with a key 'name'"},
    {RULE_ERROR | RULE_COUNTS, has_no_node,
     .sentence =
         "there is no section [node NAME]; expected one for each machine that may own roles"},
    {RULE_ERROR | RULE_COUNTS, has_no_voter, .keys = {{SECTION_NODE, "votes"}},
     .sentence = "no member has a vote; expected votes = 1 for an odd number of members"},
    {RULE_ERROR | RULE_COUNTS, nodes_are_not_two, .keys = {{SECTION_CLUSTER, "two_node"}},
     .sentence = "two_node = yes requires exactly two [node] sections, but the file has {x}"},
    {RULE_ERROR | RULE_COUNTS, pair_lacks_vote,
     .keys = {{SECTION_CLUSTER, "two_node"}, {SECTION_NODE, "votes"}},
     .sentence = "two_node = yes needs a third vote or fencing: a witness on any third machine, a "
                 "file share, the USB share of a router, an etcd, an object store, or a [fence] "
                 "section for each node; see TWO NODES ALONE in failoverd-cookbook(7)"},
    {RULE_ERROR | RULE_COUNTS, pair_lacks_fence,
     .keys = {{SECTION_CLUSTER, "two_node"}, {SECTION_NODE, "votes"}},
     .sentence = "without a third vote, two_node = yes requires that both nodes have a vote and a "
                 "[fence] section, and that the cluster has no other member; see TWO NODES ALONE "
                 "in failoverd-cookbook(7)"},
    {RULE_ERROR, lease_is_too_short,
     .keys = {{SECTION_CLUSTER, "lease"},
              {SECTION_CLUSTER, "heartbeat"},
              {SECTION_CLUSTER, "timing"}},
     .sentence = "the lease of {x} is shorter than 4 heartbeats of {y}; expected at least {z}"},
    {RULE_ERROR, drop_voter_after_is_hasty,
     .keys = {{SECTION_CLUSTER, "drop_voter_after"},
              {SECTION_CLUSTER, "lease"},
              {SECTION_CLUSTER, "timing"}},
     .sentence = "drop_voter_after = {x} is shorter than the lease; expected at least {y}"},
    {RULE_WARNING | RULE_COUNTS, has_no_role,
     .sentence = "there is no section [role NAME]; nothing will fail over"},
    {RULE_WARNING | RULE_COUNTS, voter_is_single, .keys = {{SECTION_NODE, "votes"}},
     .sentence =
         "the cluster has only one voter; if that member fails, no role can run or fail over"},
    {RULE_WARNING | RULE_COUNTS, voters_are_even, .keys = {{SECTION_NODE, "votes"}},
     .sentence = "the cluster has an even number of voters ({x}); after the loss of {y} of them, "
                 "there is no quorum and nothing fails over: {z}"},
    {RULE_WARNING | RULE_COUNTS, drop_voter_after_is_idle,
     .keys = {{SECTION_CLUSTER, "drop_voter_after"},
              {SECTION_CLUSTER, "min_voters"},
              {SECTION_NODE, "votes"}},
     .sentence = "drop_voter_after has no effect: it never leaves fewer than {x} voters, and the "
                 "cluster has only {y}"},
    {RULE_WARNING | RULE_COUNTS, min_voters_is_out_of_reach,
     .keys = {{SECTION_CLUSTER, "min_voters"}, {SECTION_CLUSTER, "drop_voter_after"}},
     .sentence = "a passive witness takes no part in changes of the voter set, so drop_voter_after "
                 "leaves {x} voters, not {y}; set min_voters = {x}"},
    {RULE_WARNING, min_voters_is_idle,
     .keys = {{SECTION_CLUSTER, "min_voters"}, {SECTION_CLUSTER, "drop_voter_after"}},
     .sentence = "min_voters has no effect without the key 'drop_voter_after'"},
    {RULE_WARNING, lease_is_risky,
     .keys = {{SECTION_CLUSTER, "lease"},
              {SECTION_CLUSTER, "timing"},
              {SECTION_CLUSTER, "heartbeat"}},
     .sentence = "the lease of {x} is short; with a lease below 200ms, a brief stall of a busy "
                 "host can cause a needless failover: see `failoverd check --timing`"},
    {RULE_WARNING, lease_is_long,
     .keys = {{SECTION_CLUSTER, "lease"},
              {SECTION_CLUSTER, "timing"},
              {SECTION_CLUSTER, "heartbeat"}},
     .sentence = "the lease of {x} is longer than a minute; every takeover is delayed that long, "
                 "and a member that reboots cannot vote for that long"},
    {RULE_WARNING | RULE_COUNTS, hook_timeout_is_idle,
     .keys = {{SECTION_CLUSTER, "hook_timeout"}, {SECTION_CLUSTER, "hook"}, {SECTION_ROLE, "hook"}},
     .sentence = "hook_timeout has no effect without the key 'hook'"},
    {RULE_WARNING | RULE_COUNTS, notify_timeout_is_idle,
     .keys = {{SECTION_CLUSTER, "notify_timeout"},
              {SECTION_CLUSTER, "notify"},
              {SECTION_ROLE, "notify"}},
     .sentence = "notify_timeout has no effect without the key 'notify'"},
    {.sentence = NULL},
};
