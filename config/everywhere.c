/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Checks the resources that run everywhere.
 */
#include "config/everywhere.h"

#include <string.h>

#include "config/role.h"

bool everywhere_is_role(const char *name)
{
	return strcmp(name, EVERYWHERE_ROLE) == 0;
}

static bool is_ours(const struct setup *setup, uint8_t role)
{
	return setup_role_lists(&setup->roles[role], setup->self) && !setup->roles[role].retired;
}

bool everywhere_is_used(const struct config *config)
{
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		for (uint8_t i = 0;
		     is_ours(&config->setup, r) && i < config->roles[r].resource_count; i++)
			if (config->resources[config->roles[r].resources[i]].everywhere)
				return true;
	return false;
}

/* --- rules */

static bool name_is_taken(const struct subject *on, struct evidence *evidence)
{
	(void)evidence;
	return everywhere_is_role(on->draft->config->setup.roles[on->a->index].name);
}

static bool needs_the_owner(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	const struct config_role *role = &config->roles[on->a->index];
	for (uint8_t i = 0; i < role->resource_count; i++) {
		const struct config_resource *resource = &config->resources[role->resources[i]];
		const slot_set needs = resource->everywhere ? needs_of(config, on->a->index, i) : 0;
		for (uint8_t j = 0; j < role->resource_count; j++) {
			const struct config_resource *needed =
			    &config->resources[role->resources[j]];
			if (!set_has(needs, j) || needed->everywhere)
				continue;
			evidence_add(evidence, 'x', resource->name);
			evidence_add(evidence, 'y', needed->name);
			return true;
		}
	}
	return false;
}

static bool is_probed_while_down(const struct subject *on, struct evidence *evidence)
{
	const struct config_resource *resource = &on->draft->config->resources[on->a->index];
	(void)evidence;
	return resource->everywhere && resource->probe_standby;
}

static unsigned count_up_to(const struct config *config, uint8_t last)
{
	unsigned count = 0;
	for (uint8_t i = 0; i <= last; i++)
		count += config->resources[i].everywhere;
	return config->resources[last].everywhere ? count : 0;
}

static bool is_one_too_many(const struct subject *on, struct evidence *evidence)
{
	evidence_number(evidence, 'x', EVERYWHERE_MAX);
	return count_up_to(on->draft->config, on->a->index) == EVERYWHERE_MAX + 1;
}

static bool leaves_no_role(const struct subject *on, struct evidence *evidence)
{
	evidence_number(evidence, 'x', ROLES_MAX - 1);
	return on->draft->config->setup.role_count == ROLES_MAX &&
	       count_up_to(on->draft->config, on->a->index) == 1;
}

const struct rule everywhere_rules[] = {
    {RULE_ERROR, name_is_taken, .a = IN_ROLE,
     .sentence = "{a} has a name that failoverd reserves for running the resources with everywhere "
                 "= yes; rename the role"},
    {RULE_ERROR, needs_the_owner, .a = IN_ROLE,
     .keys = {{SECTION_ROLE, "resources"},
              {SECTION_RESOURCE, "needs"},
              {SECTION_RESOURCE, "everywhere"}},
     .sentence = "in {a}, resource '{x}' runs on every node, but needs resource '{y}', which runs "
                 "only on the role's owner; list '{x}' first, or set its key 'needs'"},
    {RULE_ERROR, is_probed_while_down, .a = IN_RESOURCE,
     .keys = {{SECTION_RESOURCE, "probe_standby"}, {SECTION_RESOURCE, "everywhere"}},
     .sentence =
         "{a} has everywhere = yes, so its probes already run on every node; remove probe_standby"},
    {RULE_ERROR, is_one_too_many, .a = IN_RESOURCE, .keys = {{SECTION_RESOURCE, "everywhere"}},
     .sentence = "{a}: at most {x} resources can have everywhere = yes"},
    {RULE_ERROR, leaves_no_role, .a = IN_RESOURCE, .keys = {{SECTION_RESOURCE, "everywhere"}},
     .sentence = "{a} has everywhere = yes, which limits the configuration to {x} roles, but the "
                 "file defines more"},
    {.sentence = NULL},
};
