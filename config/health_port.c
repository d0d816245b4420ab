/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The command and the rules of a resource of type health_port.
 */
#include "config/health_port.h"

#include <stdio.h>

#include "config/command.h"

void health_port_command(const struct config_resource *resource, const char *action,
                         struct command *command)
{
	char port[sizeof "65535"];
	(void)snprintf(port, sizeof port, "%u", resource->port);
	command_begin_self(command, "health-port", action);
	command_add(command, port);
}

void health_port_add_commands(struct config_resource *resource, const struct config_member *self)
{
	(void)self;
	health_port_command(resource, "serve", &resource->start);
}

static uint16_t port_of(const struct subject *on, const struct section *section)
{
	return on->draft->config->resources[section->index].port;
}

static bool ports_are_the_same(const struct subject *on, struct evidence *evidence)
{
	evidence_number(evidence, 'x', port_of(on, on->a));
	return port_of(on, on->a) != 0 && port_of(on, on->a) == port_of(on, on->b);
}

static bool is_port_of_a_node(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	evidence_number(evidence, 'x', port_of(on, on->a));
	for (uint8_t i = 0; i < config->setup.member_count; i++)
		if (config->setup.members[i].is_node &&
		    config->members[i].port == port_of(on, on->a))
			return true;
	return false;
}

const struct rule health_port_rules[] = {
    {RULE_ERROR, ports_are_the_same, .a = IN_RESOURCE, .b = IN_RESOURCE,
     .keys = {{SECTION_RESOURCE, "port"}, {SECTION_RESOURCE, "type"}},
     .sentence = "{a} and {b} use the same health port {x}; give each resource a port of its own"},
    {RULE_ERROR, is_in_several_roles, .a = IN_RESOURCE,
     .keys = {{SECTION_ROLE, "resources"}, {SECTION_RESOURCE, "type"}},
     .sentence = "{a} is listed in several roles ({x}), but a health port can show a load balancer "
                 "the owner of only one role"},
    {RULE_ERROR, is_port_of_a_node, .a = IN_RESOURCE,
     .keys = {{SECTION_RESOURCE, "port"}, {SECTION_RESOURCE, "type"}},
     .sentence = "{a}: failoverd itself uses port {x} on the nodes, to admit new members; choose "
                 "another health port"},
    {.sentence = NULL},
};
