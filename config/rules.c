/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The rules, and one predicate for each. An error is what could not work, or not safely; a warning
 * is what works and is probably not meant.
 */
#include "config/rules.h"

#include <stdio.h>
#include <string.h>

#include "config/constraints.h"
#include "config/hook.h"
#include "config/match.h"
#include "config/needs.h"
#include "config/print.h"
#include "config/rules_address.h"
#include "config/rules_key.h"
#include "config/rules_layers.h"
#include "config/rules_quorum.h"
#include "config/spread.h"
#include "config/type.h"
#include "config/witness.h"

enum {
	MEMBER = 1 << SECTION_NODE | 1 << SECTION_WITNESS,
	NODE = 1 << SECTION_NODE,
	WITNESS = 1 << SECTION_WITNESS,
	ROLE = 1 << SECTION_ROLE,
	RESOURCE = 1 << SECTION_RESOURCE,
	FENCE = 1 << SECTION_FENCE,
	MATCH = 1 << SECTION_MATCH,

	LEASE_HEARTBEATS = 4, /* so that three heartbeats may be lost in a row */
	SHORT_LEASE_MS = 200,
};

static unsigned count_kind(const struct draft *draft, unsigned kinds)
{
	unsigned count = 0;
	for (unsigned i = 0; i < draft->section_count; i++)
		count += kinds >> draft->sections[i].kind & 1;
	return count;
}

static bool has_no_cluster(const struct subject *on, struct evidence *evidence)
{
	(void)evidence;
	return count_kind(on->draft, 1 << SECTION_CLUSTER) == 0;
}

static bool has_no_node(const struct subject *on, struct evidence *evidence)
{
	(void)evidence;
	return count_kind(on->draft, 1 << SECTION_NODE) == 0;
}

static bool lease_is_too_short(const struct subject *on, struct evidence *evidence)
{
	const struct timing *timing = &on->draft->config->setup.timing;
	struct span least = span_times(timing->heartbeat, LEASE_HEARTBEATS);
	note_span(evidence, 'x', timing->lease);
	note_span(evidence, 'y', timing->heartbeat);
	note_span(evidence, 'z', least);
	return timing->lease.ns < least.ns;
}

static bool addresses_are_shared(const struct subject *on, struct evidence *evidence)
{
	const struct config_member *one = member_of(on->draft, on->a),
				   *other = member_of(on->draft, on->b);
	for (uint8_t i = 0; i < one->address_count; i++)
		for (uint8_t j = 0; j < other->address_count; j++)
			if (memcmp(&one->addresses[i], &other->addresses[j],
			           sizeof *one->addresses) == 0)
				note_address(evidence, 'x', &one->addresses[i]);
	return *evidence->text[0] != '\0';
}

static bool families_differ(const struct subject *on, struct evidence *evidence)
{
	const struct config_member *one = member_of(on->draft, on->a),
				   *other = member_of(on->draft, on->b);
	for (uint8_t i = 0; i < one->address_count && i < other->address_count; i++) {
		if (one->addresses[i].family == other->addresses[i].family)
			continue;
		note_number(evidence, 'x', i + 1U);
		note_address(evidence, 'y', &one->addresses[i]);
		note_address(evidence, 'z', &other->addresses[i]);
		return true;
	}
	return false;
}

/* On the wire members and roles are known by their ids alone. */
static bool member_ids_are_shared(const struct subject *on, struct evidence *evidence)
{
	const struct setup_member *members = on->draft->config->setup.members;
	(void)evidence;
	return members[on->a->index].id == members[on->b->index].id;
}

static bool role_ids_are_shared(const struct subject *on, struct evidence *evidence)
{
	const struct setup_role *roles = on->draft->config->setup.roles;
	(void)evidence;
	return roles[on->a->index].id == roles[on->b->index].id;
}

static bool self_is_unknown(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	unsigned keys = 0;
	char text[KEY_TEXT_BYTES];
	if (on->draft->self == NULL || config->setup.self != NO_MEMBER)
		return false;
	for (uint8_t i = 0; i < config->setup.member_count; i++)
		keys += config->members[i].key_count;
	key_format(on->draft->self, text);
	note_number(evidence, 'x', keys);
	note(evidence, 'y', text);
	return true;
}

static bool has_no_role(const struct subject *on, struct evidence *evidence)
{
	(void)evidence;
	return count_kind(on->draft, ROLE) == 0;
}

static bool node_is_single(const struct subject *on, struct evidence *evidence)
{
	const struct setup *setup = &on->draft->config->setup;
	const struct setup_role *role = &setup->roles[on->a->index];
	if (role->node_count != 1)
		return false;
	note(evidence, 'x', setup->members[role->nodes[0]].name);
	return true;
}

static bool lease_is_risky(const struct subject *on, struct evidence *evidence)
{
	struct span lease = on->draft->config->setup.timing.lease;
	note_span(evidence, 'x', lease);
	return lease.ns < span_ms(SHORT_LEASE_MS).ns;
}

static bool lease_is_long(const struct subject *on, struct evidence *evidence)
{
	struct span lease = on->draft->config->setup.timing.lease;
	note_span(evidence, 'x', lease);
	return lease.ns > span_ms(LONG_LEASE_MS).ns;
}

/* Compared with the member that has most, so that a node is named once. A witness on one network is
 * how most clusters are built. */
static bool has_fewer_addresses(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	uint8_t most = 0;
	for (uint8_t i = 1; i < config->setup.member_count; i++)
		if (config->members[i].address_count > config->members[most].address_count)
			most = i;
	note_number(evidence, 'x', config->members[on->a->index].address_count);
	note_number(evidence, 'y', config->members[most].address_count);
	note(evidence, 'z', config->setup.members[most].name);
	return config->members[on->a->index].address_count < config->members[most].address_count;
}

static const struct rule rules[] = {
    {RULE_ERROR | RULE_COUNTS, has_no_cluster,
     .sentence = "there is no section [cluster]; expected one, with a key 'name'"},
    {RULE_ERROR | RULE_COUNTS, has_no_node,
     .sentence =
         "there is no section [node NAME]; expected one for each machine that may own roles"},
    {RULE_ERROR | RULE_COUNTS, has_no_voter, .keys = {{SECTION_NODE, "votes"}},
     .sentence = "no member has a vote; expected votes = 1 for an odd number of members"},
    {RULE_ERROR | RULE_COUNTS, nodes_are_not_two, .keys = {{SECTION_CLUSTER, "two_node"}},
     .sentence = "two_node = yes is for two nodes, and the number of nodes is {x}"},
    {RULE_ERROR | RULE_COUNTS, pair_lacks_vote,
     .keys = {{SECTION_CLUSTER, "two_node"}, {SECTION_NODE, "votes"}},
     .sentence = "two_node = yes needs a third vote or fencing: a witness on any third machine, a "
                 "file share, the USB share of a router, an etcd, an object store, or a [fence] "
                 "section for each node; see TWO NODES ALONE in failoverd-cookbook(7)"},
    {RULE_ERROR | RULE_COUNTS, pair_lacks_fence,
     .keys = {{SECTION_CLUSTER, "two_node"}, {SECTION_NODE, "votes"}},
     .sentence = "two_node = yes without a third vote needs a vote and a [fence] section for each "
                 "of the two nodes, and no other member; see TWO NODES ALONE in "
                 "failoverd-cookbook(7)"},
    {RULE_ERROR | RULE_COUNTS, self_is_unknown, .keys = {{SECTION_NODE, "key"}},
     .sentence = "none of the {x} keys in this file is the key of this host, {y}; add it to the "
                 "section of this host, or use the matching secret key"},
    {RULE_ERROR, lease_is_too_short,
     .keys = {{SECTION_CLUSTER, "lease"},
              {SECTION_CLUSTER, "heartbeat"},
              {SECTION_CLUSTER, "timing"}},
     .sentence = "the lease of {x} is shorter than 4 heartbeats of {y}; expected at least {z}"},
    {RULE_ERROR, dynamic_is_hasty,
     .keys = {{SECTION_CLUSTER, "dynamic"},
              {SECTION_CLUSTER, "lease"},
              {SECTION_CLUSTER, "timing"}},
     .sentence = "dynamic = {x} is shorter than the lease; expected at least {y}"},
    {RULE_ERROR, addresses_are_shared, .a = MEMBER, .b = MEMBER,
     .keys = {{SECTION_NODE, "address"}}, .sentence = "{a} and {b} share the address {x}"},
    {RULE_ERROR, families_differ, .a = MEMBER, .b = MEMBER, .keys = {{SECTION_NODE, "address"}},
     .sentence =
         "path {x} between {a} and {b} would lead from {y} to {z}; expected two IPv4 or two IPv6 "
         "addresses"},
    {RULE_ERROR, keys_are_shared, .a = MEMBER, .b = MEMBER, .keys = {{SECTION_NODE, "key"}},
     .sentence = "{a} and {b} share a key; expected a key pair of its own for each member"},
    {RULE_ERROR, key_is_secret, .a = MEMBER, .keys = {{SECTION_NODE, "key"}},
     .sentence = "{a} has a secret key here, which is no longer secret: generate a new pair, and "
                 "write here what `failoverd keygen` prints"},
    {RULE_ERROR, member_ids_are_shared, .a = MEMBER, .b = MEMBER,
     .sentence = "the names of {a} and {b} have the same hash; rename one of them"},
    {RULE_ERROR, role_ids_are_shared, .a = ROLE, .b = ROLE,
     .sentence = "the names of {a} and {b} have the same hash; rename one of them"},
    {RULE_ERROR, role_needs_itself, .a = ROLE,
     .keys = {{SECTION_ROLE, "with"}, {SECTION_ROLE, "after"}},
     .sentence = "{a} needs itself, by way of {x}; remove one of these keys"},
    {RULE_ERROR, roles_follow_and_exclude, .a = ROLE, .b = ROLE,
     .keys = {{SECTION_ROLE, "never_with"}, {SECTION_ROLE, "with"}},
     .sentence = "{a} and {b} never share a node, and both are on that of '{x}'; remove with or "
                 "never_with"},
    {RULE_ERROR, role_cannot_follow, .a = ROLE,
     .keys = {{SECTION_ROLE, "with"}, {SECTION_ROLE, "nodes"}},
     .sentence = "{a} is only with '{x}', and has none of its nodes; expected {y}"},
    {RULE_ERROR, role_has_no_home, .a = ROLE,
     .keys = {{SECTION_ROLE, "failback"}, {SECTION_ROLE, "nodes"}},
     .sentence = "{a} has failback, but prefers no node; add the key nodes, best first"},
    {RULE_ERROR, role_outranks_leader, .a = ROLE,
     .keys = {{SECTION_ROLE, "priority"}, {SECTION_ROLE, "with"}},
     .sentence = "{a} is only with '{x}', and has a higher priority; expected at most {y}"},
    {RULE_ERROR, role_fits_nowhere, .a = ROLE,
     .keys = {{SECTION_ROLE, "load"}, {SECTION_ROLE, "nodes"}, {SECTION_NODE, "capacity"}},
     .sentence = "{a} has a load of {x}, and none of its nodes a capacity above {y}"},
    {RULE_ERROR, fence_turn_is_missing, .a = FENCE,
     .sentence = "there is no section [fence {x}] before {a}; agents are counted without a gap"},
    {RULE_ERROR | RULE_COUNTS, fence_is_missing, .a = ROLE,
     .keys = {{SECTION_ROLE, "fence"}, {SECTION_ROLE, "nodes"}},
     .sentence = "{a} has fence = before-takeover, but there is no section [fence NODE] for {x}"},
    {RULE_ERROR, needs_are_impossible, .a = ROLE,
     .keys = {{SECTION_ROLE, "resources"}, {SECTION_RESOURCE, "needs"}},
     .sentence = "in {a}, '{x}' needs '{y}', {z}"},
    {RULE_ERROR, hook_is_missing, .a = ROLE,
     .keys = {{SECTION_ROLE, "notify_wait"}, {SECTION_ROLE, "notify"}, {SECTION_CLUSTER, "notify"}},
     .sentence = "{a} has notify_wait, but no command to wait for; set notify"},
    {RULE_ERROR, gate_is_not_enough, .a = ROLE,
     .keys = {{SECTION_ROLE, "release"}, {SECTION_ROLE, "resources"}, {SECTION_RESOURCE, "type"}},
     .sentence = "{a} cannot have release = gate: {x}"},
    {RULE_ERROR, lease_has_no_probe, .a = RESOURCE,
     .keys = {{SECTION_RESOURCE, "probe_lease"}, {SECTION_RESOURCE, "probe"}},
     .sentence = "{a} has probe_lease = yes, but no probe"},
    {RULE_ERROR, probes_are_too_slow, .a = RESOURCE,
     .keys = {{SECTION_RESOURCE, "probe_interval"},
              {SECTION_RESOURCE, "probe_lease"},
              {SECTION_CLUSTER, "lease"},
              {SECTION_CLUSTER, "timing"}},
     .sentence = "with probe_lease = yes, a probe_interval of {x} is too long for a lease of {y}; "
                 "at most {z} is possible"},
    {RULE_WARNING, probe_outlasts_lease, .a = RESOURCE,
     .keys = {{SECTION_RESOURCE, "probe_timeout"},
              {SECTION_CLUSTER, "lease"},
              {SECTION_CLUSTER, "timing"}},
     .sentence = "with probe_lease = yes, probe_timeout ({x}) and probe_interval ({y}) together "
                 "must be shorter than the lease ({z})"},
    {RULE_ERROR, start_is_too_slow, .a = RESOURCE,
     .keys = {{SECTION_RESOURCE, "probe_rise"},
              {SECTION_RESOURCE, "probe_interval"},
              {SECTION_RESOURCE, "start_timeout"}},
     .sentence = "{a} can never start: ready_delay, probe_delay and probe_rise add up to {x}, and "
                 "the start_timeout is {y}"},
    {RULE_ERROR, match_has_no_subject, .a = MATCH, .keys = MATCH_SUBJECTS,
     .sentence = "{a} compares nothing; expected one of file, glob, command, version, certificate, "
                 "registry and service_account"},
    {RULE_ERROR, match_has_many_subjects, .a = MATCH, .keys = MATCH_SUBJECTS,
     .sentence = "{a} has {x}; only one of these is possible in a section"},
    {RULE_ERROR, match_lacks_certificate, .a = MATCH,
     .keys = {{SECTION_MATCH, "compare"},
              {SECTION_MATCH, "private_key"},
              {SECTION_MATCH, "certificate"}},
     .sentence = "{a} has {x}, which needs a certificate"},
    {RULE_ERROR, match_paths_are_long, .a = MATCH,
     .keys = {{SECTION_MATCH, "private_key"}, {SECTION_MATCH, "certificate"}},
     .sentence = "{a} has a certificate and a private_key of more than {x} characters together"},
    {RULE_ERROR, glob_is_in_directory, .a = MATCH, .keys = {{SECTION_MATCH, "glob"}},
     .sentence = "the glob of {a} has * or ? in a directory; only the last part of the path may"},
    {RULE_ERROR, witness_lacks_key, .a = WITNESS, .keys = {{SECTION_WITNESS, "type"}},
     .sentence = "{a} has type = {y}, but no {x}; `failoverd witness init` prints the id"},
    {RULE_ERROR, witness_has_foreign_key, .a = WITNESS, .keys = {{SECTION_WITNESS, "type"}},
     .sentence = "{a} has type = {y}, and such a witness has no {x}; remove that key"},
    {RULE_ERROR, witness_has_half_a_pair, .a = WITNESS, .keys = {{SECTION_WITNESS, "type"}},
     .sentence = "{a} has {x}, which needs {y}"},
    {RULE_ERROR, witness_has_spare_url, .a = WITNESS, .keys = {{SECTION_WITNESS, "url"}},
     .sentence = "{a} has {x} URLs; an object store has one"},
    {RULE_ERROR, passive_witness_is_idle, .a = WITNESS,
     .keys = {{SECTION_WITNESS, "votes"}, {SECTION_WITNESS, "type"}},
     .sentence = "{a} has type = {y} and no vote; remove the section, or votes = 0"},
    {RULE_ERROR, passive_witnesses_are_many, .a = WITNESS, .b = WITNESS,
     .keys = {{SECTION_WITNESS, "type"}},
     .sentence = "{a} and {b} are both no hosts; only one such witness is possible"},
    {RULE_ERROR, promise_is_long_for_witness, .a = WITNESS,
     .keys = {{SECTION_CLUSTER, "lease"},
              {SECTION_CLUSTER, "release"},
              {SECTION_CLUSTER, "timing"},
              {SECTION_WITNESS, "type"}},
     .sentence = "lease and release have {x} together, which is too long for {a} with "
                 "type = {y}; less than {z} is possible"},
    {RULE_ERROR, required_watchdog_does_not_fit,
     .keys = {{SECTION_CLUSTER, "watchdog"},
              {SECTION_CLUSTER, "watchdog_timeout"},
              {SECTION_CLUSTER, "lease"},
              {SECTION_CLUSTER, "release"},
              {SECTION_CLUSTER, "heartbeat"},
              {SECTION_CLUSTER, "timing"}},
     .sentence = "watchdog = required is not possible: {x}"},

    {RULE_WARNING | RULE_COUNTS, has_no_role,
     .sentence = "there is no section [role NAME]; nothing will fail over"},
    {RULE_WARNING | RULE_COUNTS, voter_is_single, .keys = {{SECTION_NODE, "votes"}},
     .sentence = "there is only one voter; without it nothing can run or fail over"},
    {RULE_WARNING | RULE_COUNTS, voters_are_even, .keys = {{SECTION_NODE, "votes"}},
     .sentence = "{x} voters are an even number; when {y} of them are lost, the rest has no "
                 "quorum: {z}"},
    {RULE_WARNING | RULE_COUNTS, dynamic_is_idle,
     .keys = {{SECTION_CLUSTER, "dynamic"}, {SECTION_CLUSTER, "floor"}, {SECTION_NODE, "votes"}},
     .sentence = "dynamic has no effect: {x} voters always keep their votes, and there are {y}"},
    {RULE_WARNING | RULE_COUNTS, floor_is_out_of_reach,
     .keys = {{SECTION_CLUSTER, "floor"}, {SECTION_CLUSTER, "dynamic"}},
     .sentence = "a passive witness takes no part in changes of the voters, so dynamic leaves {x} "
                 "of them, not {y}; set floor = {x}"},
    {RULE_WARNING, floor_is_idle,
     .keys = {{SECTION_CLUSTER, "floor"}, {SECTION_CLUSTER, "dynamic"}},
     .sentence = "floor has no effect without the key 'dynamic'"},
    {RULE_WARNING | RULE_COUNTS, floor_is_one,
     .keys = {{SECTION_CLUSTER, "floor"}, {SECTION_CLUSTER, "dynamic"}},
     .sentence = "with floor = 1 the last vote is that of one member; if that one fails, no other "
                 "can take over"},
    {RULE_WARNING, lease_is_risky,
     .keys = {{SECTION_CLUSTER, "lease"},
              {SECTION_CLUSTER, "timing"},
              {SECTION_CLUSTER, "heartbeat"}},
     .sentence =
         "the lease of {x} is short; below 200ms a pause of a busy host can cause a failover: see "
         "`failoverd check --timing`"},
    {RULE_WARNING, lease_is_long,
     .keys = {{SECTION_CLUSTER, "lease"},
              {SECTION_CLUSTER, "timing"},
              {SECTION_CLUSTER, "heartbeat"}},
     .sentence = "the lease of {x} is longer than a minute; a takeover waits for it, and so does "
                 "the vote of every member that reboots"},
    {RULE_WARNING, wanted_watchdog_does_not_fit,
     .keys = {{SECTION_CLUSTER, "watchdog"},
              {SECTION_CLUSTER, "watchdog_timeout"},
              {SECTION_CLUSTER, "lease"},
              {SECTION_CLUSTER, "release"},
              {SECTION_CLUSTER, "heartbeat"},
              {SECTION_CLUSTER, "timing"}},
     .sentence = "watchdog = auto has no effect: {x}"},
    {RULE_WARNING | RULE_COUNTS, fence_is_unused, .a = FENCE, .keys = {{SECTION_ROLE, "fence"}},
     .sentence = "{a} is never used: no role that {x} may own has fence = before-takeover"},
    {RULE_WARNING | RULE_COUNTS, proof_is_missing, .a = ROLE, .keys = {{SECTION_ROLE, "fence"}},
     .sentence = "{a} has fence = on-proof, but no agent may be asked for the status of {x}; "
                 "see early_status"},
    {RULE_WARNING, has_fewer_addresses, .a = NODE, .keys = {{SECTION_NODE, "address"}},
     .sentence = "only {x} of the {y} paths of '{z}' lead to {a}, which has fewer addresses"},
    {RULE_WARNING, witness_password_is_open, .a = WITNESS, .keys = {{SECTION_WITNESS, "url"}},
     .sentence = "{a} sends its password to {x}, where others can read it on the way; use https"},
    {RULE_WARNING, witness_is_idle, .a = WITNESS, .keys = {{SECTION_WITNESS, "votes"}},
     .sentence = "{a} has no vote, and a witness does nothing else"},
    {RULE_WARNING, node_is_single, .a = ROLE, .keys = {{SECTION_ROLE, "nodes"}},
     .sentence = "{a} has the only node '{x}'; it cannot fail over"},
    {RULE_WARNING, role_is_held, .a = ROLE, .keys = {{SECTION_ROLE, "no_majority"}},
     .sentence = "{a} has no_majority = hold: after a partition two nodes may run it at the same "
                 "time"},
    {RULE_WARNING, role_never_returns, .a = ROLE,
     .keys = {{SECTION_ROLE, "failback_between"}, {SECTION_ROLE, "failback"}},
     .sentence = "{a} has failback_between, but no key 'failback', so it never returns"},
    {RULE_WARNING, role_waits_for_nobody, .a = ROLE,
     .keys = {{SECTION_ROLE, "after_timeout"}, {SECTION_ROLE, "after"}},
     .sentence = "{a} has after_timeout, but no key 'after', so it waits for nothing"},
    {RULE_WARNING, role_cannot_follow_everywhere, .a = ROLE,
     .keys = {{SECTION_ROLE, "nodes"}, {SECTION_ROLE, "with"}},
     .sentence = "{a} is down while '{x}' is on {y}, which is not among its nodes"},
    {RULE_WARNING, roles_exclude_each_other, .a = ROLE, .b = ROLE,
     .keys = {{SECTION_ROLE, "never_with"}, {SECTION_ROLE, "nodes"}},
     .sentence = "{a} and {b} never run at the same time: '{x}' is the only node of both, and they "
                 "never share one"},
    {RULE_WARNING | RULE_COUNTS, resource_is_unlisted, .a = RESOURCE,
     .keys = {{SECTION_ROLE, "resources"}}, .sentence = "{a} is in no role; nothing will start it"},
};

size_t rules_count(void)
{
	return sizeof rules / sizeof *rules;
}

const struct rule *rules_at(size_t index)
{
	return &rules[index];
}
