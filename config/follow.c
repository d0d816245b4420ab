/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Checks resources of type `follow`, and tells the protocol which roles have one.
 */
#include "config/follow.h"

#include "config/local.h"
#include "config/schema.h"
#include "config/service.h"

static const struct config_resource *resource_of(const struct subject *on)
{
	return &on->draft->config->resources[on->a->index];
}

static bool follows_not_one_thing(const struct subject *on, struct evidence *evidence)
{
	const struct config_resource *resource = resource_of(on);
	const int count = (resource->followed_unit[0] != '\0') + (resource->address.family != 0) +
	                  (resource->start.word_count > 0);
	(void)evidence;
	return resource->type == RESOURCE_FOLLOW && count != 1;
}

/* Detects a per-node address or service without a value for all nodes. That common value identifies
 * the resource, and decides what kind of thing is followed. */
static bool local_value_stands_alone(const struct subject *on, struct evidence *evidence)
{
	const struct config_resource *resource = resource_of(on);
	const struct config_local *local = NULL;
	while (resource->type == RESOURCE_FOLLOW &&
	       (local = local_next(on->draft->config, on->a->index, local)) != NULL) {
		const struct row *row = schema_row(local->row);
		if ((row->value == VALUE_NETWORKS && resource->address.family == 0) ||
		    (row->value == VALUE_UNIT && resource->followed_unit[0] == '\0')) {
			evidence_add(evidence, 'x', row->key);
			return true;
		}
	}
	return false;
}

/* Detects a role that follows a service which the role itself starts: the role would wait
 * forever. */
static bool follows_own_service(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	const char *followed = resource_of(on)->followed_unit;
	for (uint8_t r = 0; followed[0] != '\0' && r < config->setup.role_count; r++) {
		const struct config_role *role = &config->roles[r];
		if (memchr(role->resources, on->a->index, role->resource_count) == NULL)
			continue;
		for (uint8_t i = 0; i < role->resource_count; i++) {
			const struct config_resource *other =
			    &config->resources[role->resources[i]];
			if (other->everywhere || other->unit[0] == '\0' ||
			    !unit_may_be_same(other->unit, followed))
				continue;
			evidence_add(evidence, 'x', other->name);
			return true;
		}
	}
	return false;
}

const struct rule follow_rules[] = {
    {RULE_ERROR, follows_not_one_thing, .a = IN_RESOURCE,
     .keys = {{SECTION_RESOURCE, "command"},
              {SECTION_RESOURCE, "address"},
              {SECTION_RESOURCE, "service"}},
     .sentence = "{a} has type = follow, and needs exactly one of the keys service, address and "
                 "command, to decide on which node its role runs"},
    {RULE_ERROR, local_value_stands_alone, .a = IN_RESOURCE,
     .keys = {{SECTION_RESOURCE, "address"}, {SECTION_RESOURCE, "service"}},
     .sentence = "{a} sets the key {x} only for individual nodes; also set {x} without a node "
                 "name, as the default for all nodes"},
    {RULE_ERROR, follows_own_service, .a = IN_RESOURCE, .keys = {{SECTION_RESOURCE, "service"}},
     .sentence = "{a} waits for the service that resource {x} starts in the same role, so the role "
                 "could never start; name a service that another system starts"},
    {.sentence = NULL},
};

void follow_mark_roles(struct config *config)
{
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		for (uint8_t i = 0; i < config->roles[r].resource_count; i++)
			config->setup.roles[r].follows |=
			    config->resources[config->roles[r].resources[i]].type ==
				RESOURCE_FOLLOW &&
			    config_is_critical(config, r, i);
}
