/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Completes and checks the [fence] sections.
 *
 * Only one agent of a node is asked for its status. The others are fallbacks, and the lease is over
 * before the first is known to have failed. Several answers could also conflict: "off" from one
 * outlet, "on" from another.
 */
#include "config/fence.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "config/option.h"
#include "config/schema.h"
#include "config/value.h"

const char *option_agent_name(const char *stored)
{
	static const char prefix[] = "param.";
	if (strncmp(stored, prefix, strlen(prefix)) != 0)
		return stored;
	const char *name = stored + strlen(prefix);
	return row_find(SECTION_FENCE, name) != NULL ? name : stored;
}

enum code option_add_fence(struct agent_options *options, const char *name, const char *value,
                           struct error *error)
{
	char path[CONFIG_PATH_BYTES];
	const enum code code = option_check_name(option_agent_name(name), error);
	if (strcmp(name, OPTION_PASSWORD_FILE) == 0 && value_path(value, path, error) != CODE_OK)
		return error_wrap(error, "%s", name);
	return code == CODE_OK ? option_add(options, name, value, error) : code;
}

const char *fence_agent_name(const struct config_fence *fence)
{
	const char *slash = strrchr(fence->agent, '/');
	return slash == NULL ? fence->agent : slash + 1;
}

const char *fence_setting(const struct config_fence *fence, const char *name)
{
	char dashed[OPTION_NAME_BYTES];

	(void)snprintf(dashed, sizeof dashed, "%s", name);
	for (char *at = dashed; (at = strchr(at, '_')) != NULL;)
		*at = '-';
	return option_find(&fence->options, name, option_find(&fence->options, dashed, NULL));
}

const char *fence_plug(const struct config_fence *fence)
{
	return option_find(&fence->options, "plug", option_find(&fence->options, "port", ""));
}

static const char *address_of(const struct config_fence *fence)
{
	return option_find(&fence->options, "ip", option_find(&fence->options, "ipaddr", ""));
}

bool fence_is_outlet(const struct config_fence *fence)
{
	static const char *const families[] = {
	    "fence_apc",     "fence_cdu",     "fence_cyberpower", "fence_eaton",
	    "fence_emerson", "fence_eps",     "fence_ipdu",       "fence_lindypdu",
	    "fence_netio",   "fence_raritan", "fence_tripplite",  "fence_wti"};
	for (size_t i = 0; i < sizeof families / sizeof *families; i++)
		if (strncmp(fence_agent_name(fence), families[i], strlen(families[i])) == 0)
			return true;
	return false;
}

bool fence_is_same_outlet(const struct config_fence *a, const struct config_fence *b)
{
	return strcmp(address_of(a), address_of(b)) == 0 &&
	       strcmp(fence_plug(a), fence_plug(b)) == 0;
}

/* Returns true if the agent has the option missing_as_off. Such an agent reports a virtual machine
 * as off that has just migrated to another host. */
static bool calls_missing_off(const struct config_fence *fence)
{
	const char *name = NULL, *value = NULL;
	while (option_next(&fence->options, &name, &value))
		if (strcasecmp(name, "missing_as_off") == 0 ||
		    strcasecmp(name, "missing-as-off") == 0)
			return true;
	return false;
}

/* Returns true for the agents that ask the management controller of a physical machine for its
 * chassis power. Hypervisor agents may report a paused machine as off, outlet agents see only one
 * power supply, and for storage agents "off" is not about power. */
static bool reads_chassis_power(const char *name)
{
	static const char *const families[] = {"fence_ipmilan", "fence_redfish", "fence_ilo",
	                                       "fence_idrac",   "fence_drac",    "fence_imm"};
	for (size_t i = 0; i < sizeof families / sizeof *families; i++)
		if (strncmp(name, families[i], strlen(families[i])) == 0)
			return true;
	return false;
}

static bool may_be_asked(const struct config_fence *fence)
{
	/* Without `verify` the agent may not know the status action, and fence instead. */
	if (!fence->verify || calls_missing_off(fence) ||
	    strcmp(fence_agent_name(fence), "fence_sbd") == 0)
		return false;
	return fence->early_status == EARLY_YES ||
	       (fence->early_status == EARLY_AUTO && reads_chassis_power(fence_agent_name(fence)));
}

static bool is_one_of_several_outlets(const struct config *config, const struct config_fence *fence)
{
	for (uint8_t i = 0; fence_is_outlet(fence) && i < config->fence_count; i++) {
		const struct config_fence *other = &config->fences[i];
		if (other->member == fence->member && fence_is_outlet(other) &&
		    !fence_is_same_outlet(fence, other))
			return true;
	}
	return false;
}

const struct config_fence *fences_for_status(const struct config *config, uint8_t member)
{
	const struct config_fence *first = NULL;
	for (uint8_t i = 0; i < config->fence_count; i++) {
		const struct config_fence *fence = &config->fences[i];
		if (fence->member == member && may_be_asked(fence) &&
		    !is_one_of_several_outlets(config, fence) &&
		    (first == NULL || fence->turn < first->turn))
			first = fence;
	}
	return first;
}

/* The fencing delay between two nodes without a third vote. It is usually enough for a management
 * controller to cut the power. */
enum { DELAY_MS = 5000 };

static bool is_pair(const struct config *config)
{
	const struct setup *setup = &config->setup;
	for (uint8_t i = 0; i < setup->member_count; i++)
		if (!setup->members[i].is_node || !setup->members[i].votes ||
		    setup->members[i].fence_limit.ns == 0)
			return false;
	return config->two_node && setup->member_count == 2;
}

void fences_complete(struct config *config)
{
	for (uint8_t i = 0; i < config->fence_count; i++) {
		const struct config_fence *fence = &config->fences[i];
		if (fence->member == NO_MEMBER)
			continue;
		struct setup_member *member = &config->setup.members[fence->member];
		member->fence_limit = span_plus(member->fence_limit, fence->timeout);
		member->has_status = fences_for_status(config, fence->member) != NULL;
		member->has_test |= fence->verify;
	}
	config->setup.is_pair = is_pair(config);
	config->setup.fence_delay = span_ms(config->setup.is_pair ? DELAY_MS : 0);
}

static bool has_fence(const struct config *config, uint8_t member, unsigned turn)
{
	for (uint8_t i = 0; i < config->fence_count; i++)
		if (config->fences[i].member == member && config->fences[i].turn == turn)
			return true;
	return false;
}

static bool fence_turn_is_missing(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	const struct config_fence *fence = &config->fences[on->a->index];
	unsigned before = fence->turn - 1U;
	char name[FENCE_NAME_BYTES + 16];
	if (before == 0 || has_fence(config, fence->member, before))
		return false;
	const char *node = config->setup.members[fence->member].name;
	if (before == 1)
		evidence_add(evidence, 'x', node);
	else {
		snprintf(name, sizeof name, "%s %u", node, before);
		evidence_add(evidence, 'x', name);
	}
	return true;
}

static bool fence_is_unused(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	uint8_t member = config->fences[on->a->index].member;
	evidence_add(evidence, 'x', config->setup.members[member].name);
	const bool is_asked = fences_for_status(config, member) == &config->fences[on->a->index];
	for (uint8_t i = 0; i < config->setup.role_count; i++) {
		const struct setup_role *role = &config->setup.roles[i];
		if ((role->fences || (role->on_proof && is_asked)) &&
		    setup_role_lists(role, member))
			return false;
	}
	return !config->setup.is_pair;
}

static bool fence_is_missing(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	const struct setup_role *role = &config->setup.roles[on->a->index];
	if (!role->fences)
		return false;
	for (uint8_t i = 0; i < role->node_count; i++)
		if (!has_fence(config, role->nodes[i], 1))
			evidence_add(evidence, 'x', config->setup.members[role->nodes[i]].name);
	return *evidence->text[0] != '\0';
}

static bool proof_is_missing(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	const struct setup_role *role = &config->setup.roles[on->a->index];
	for (uint8_t i = 0; role->on_proof && i < role->node_count; i++)
		if (fences_for_status(config, role->nodes[i]) == NULL)
			evidence_add(evidence, 'x', config->setup.members[role->nodes[i]].name);
	return *evidence->text[0] != '\0';
}

/* Detects early_status = yes for an agent that reports a suspended machine as off. That machine
 * would resume with its roles. */
static bool status_is_no_proof(const struct subject *on, struct evidence *evidence)
{
	static const char *const agents[] = {"fence_virsh", "fence_vmware_rest",
	                                     "fence_vmware_vcloud"};
	const struct config_fence *fence = &on->draft->config->fences[on->a->index];
	evidence_add(evidence, 'x', fence_agent_name(fence));
	for (size_t i = 0; i < sizeof agents / sizeof *agents; i++)
		if (strcmp(fence_agent_name(fence), agents[i]) == 0)
			return fence->early_status == EARLY_YES;
	return false;
}

/* Detects a Hyper-V machine whose hosts are in separate sections. This is only a warning, because
 * two names may lead to one host. */
static bool hosts_are_separate(const struct subject *on, struct evidence *evidence)
{
	const struct config_fence *a = &on->draft->config->fences[on->a->index];
	const struct config_fence *b = &on->draft->config->fences[on->b->index];
	(void)evidence;
	return a->member == b->member && strcmp(fence_agent_name(a), "fence_hyperv") == 0 &&
	       strcmp(fence_agent_name(b), "fence_hyperv") == 0 &&
	       strcasecmp(option_find(&a->options, "host", ""),
	                  option_find(&b->options, "host", "")) != 0;
}

const struct rule fence_rules[] = {
    {RULE_WARNING, hosts_are_separate, .a = IN_FENCE, .b = IN_FENCE,
     .sentence =
         "{a} and {b} name different Hyper-V hosts, so a powered-off copy of the virtual machine "
         "would count as proof of fencing; list all hosts in one section, separated by commas"},
    {RULE_ERROR, status_is_no_proof, .a = IN_FENCE, .keys = {{SECTION_FENCE, "early_status"}},
     .sentence = "{a}: the fence agent {x} reports a suspended machine as off, although the "
                 "machine could resume and run its roles again; remove early_status"},
    {RULE_ERROR, fence_turn_is_missing, .a = IN_FENCE,
     .sentence = "there is no section [fence {x}] before {a}; the fence agents of a node must be "
                 "numbered without gaps"},
    {RULE_ERROR | RULE_COUNTS, fence_is_missing, .a = IN_ROLE,
     .keys = {{SECTION_ROLE, "fence"}, {SECTION_ROLE, "nodes"}},
     .sentence = "{a} has fence = before-takeover, but there is no [fence NODE] section for the "
                 "following nodes: {x}"},
    {RULE_WARNING | RULE_COUNTS, fence_is_unused, .a = IN_FENCE, .keys = {{SECTION_ROLE, "fence"}},
     .sentence = "{a} is never used: no role that node {x} may own has fence = before-takeover"},
    {RULE_WARNING | RULE_COUNTS, proof_is_missing, .a = IN_ROLE, .keys = {{SECTION_ROLE, "fence"}},
     .sentence = "{a} has fence = on-proof, but no fence agent may be asked for the power status "
                 "of {x}; see the key early_status in failoverd-fence(5)"},
    {.sentence = NULL},
};
