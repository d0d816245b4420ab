/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An agent is OCF_ROOT/resource.d/PROVIDER/NAME, and does what its first argument says.
 */
#include "config/ocf.h"

#include <stdio.h>
#include <string.h>

#include "config/value.h"

enum { RESOURCE = 1 << SECTION_RESOURCE };

static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789";

/* A file name that leads nowhere else; `end` is what must follow it. */
static const char *skip_name(const char *text, char end)
{
	size_t length = strspn(text, letters);
	while (length > 0 && text[length] != '\0' && strchr("-.", text[length]) != NULL)
		length += 1 + strspn(text + length + 1, letters);
	return length > 0 && text[length] == end ? text + length : NULL;
}

enum code ocf_agent(const char *text, char agent[CONFIG_AGENT_BYTES], struct error *error)
{
	const char *at = strncmp(text, "ocf:", 4) == 0 ? skip_name(text + 4, ':') : NULL;
	if (at == NULL || skip_name(at + 1, '\0') == NULL)
		return error_set(error, CODE_INVALID,
		                 "'%s' is not of the form ocf:PROVIDER:NAME, such as "
		                 "ocf:heartbeat:Filesystem",
		                 excerpt_of(text).text);
	if (strlen(text) >= CONFIG_AGENT_BYTES)
		return error_set(error, CODE_TOO_LARGE,
		                 "'%s' is longer than the %d characters that an agent may have",
		                 excerpt_of(text).text, CONFIG_AGENT_BYTES - 1);
	(void)snprintf(agent, CONFIG_AGENT_BYTES, "%s", text);
	return CODE_OK;
}

static unsigned count(const struct agent_options *parameters)
{
	const char *name = NULL, *value;
	unsigned found = 0;
	while (option_next(parameters, &name, &value))
		found++;
	return found;
}

enum code ocf_parameter(struct agent_options *parameters, const char *name, const char *value,
                        struct error *error)
{
	if (name[strspn(name, letters)] != '\0' || strchr("0123456789", *name) != NULL)
		return error_set(error, CODE_INVALID,
		                 "'%s' is not a parameter of an agent; expected letters, digits "
		                 "and '_'",
		                 excerpt_of(name).text);
	if (strncmp(name, "CRM_meta_", strlen("CRM_meta_")) == 0)
		return error_set(error, CODE_INVALID,
		                 "the parameter '%s' cannot be set: failoverd sets it itself",
		                 name);
	if (count(parameters) == OCF_PARAMETERS_MAX)
		return error_set(error, CODE_TOO_LARGE,
		                 "'%s' is one parameter too many; an agent can have at most %d",
		                 name, OCF_PARAMETERS_MAX);
	return option_add(parameters, name, value, error);
}

static void set_command(struct command *command, const char *agent, const char *action)
{
	const char *provider = agent + strlen("ocf:"), *name = strchr(provider, ':') + 1;
	int length = snprintf(command->words, sizeof command->words, OCF_ROOT "/resource.d/%.*s/%s",
	                      (int)(name - provider) - 1, provider, name) +
	             1;
	length += snprintf(command->words + length, sizeof command->words - (size_t)length, "%s",
	                   action) +
	          1;
	static_assert(sizeof command->words > CONFIG_AGENT_BYTES + 64, "both words have room");
	command->length = (uint16_t)length;
	command->word_count = 2;
}

void ocf_add_commands(struct config_resource *resource, const struct config_member *self)
{
	(void)self;
	if (resource->agent[0] == '\0')
		return; /* refused */
	set_command(&resource->start, resource->agent, "start");
	set_command(&resource->stop, resource->agent, "stop");
	set_command(&resource->status, resource->agent, "monitor");
	set_command(&resource->reload, resource->agent, "reload");
}

/* Agents that do nothing, or refuse to, unless one of their instances is promoted. */
static const struct {
	const char *agent, *parameter, *value; /* parameter NULL: always */
} promotable[] = {
    {"ocf:linbit:drbd", NULL, NULL},
    {"ocf:heartbeat:drbd", NULL, NULL},
    {"ocf:heartbeat:conntrackd", NULL, NULL},
    {"ocf:heartbeat:galera", NULL, NULL},
    {"ocf:heartbeat:mariadb", NULL, NULL},
    {"ocf:heartbeat:mpathpersist", NULL, NULL},
    {"ocf:heartbeat:rabbitmq-server-ha", NULL, NULL},
    {"ocf:heartbeat:sg_persist", NULL, NULL},
    {"ocf:heartbeat:pgsqlms", NULL, NULL},
    {"ocf:heartbeat:pgsql", "rep_mode", "async"},
    {"ocf:heartbeat:pgsql", "rep_mode", "sync"},
};

static const struct config_resource *resource_of(const struct subject *on)
{
	return &on->draft->config->resources[on->a->index];
}

static bool has_parameter(const struct config_resource *resource, const char *wanted,
                          const char *wanted_value)
{
	const char *name = NULL, *value;
	while (option_next(&resource->parameters, &name, &value))
		if (strcmp(name, wanted) == 0 && strcmp(value, wanted_value) == 0)
			return true;
	return false;
}

static bool needs_promotion(const struct subject *on, struct evidence *evidence)
{
	const struct config_resource *resource = resource_of(on);
	char with[CONFIG_AGENT_BYTES + 32];
	for (size_t i = 0; i < sizeof promotable / sizeof *promotable; i++) {
		const char *parameter = promotable[i].parameter, *value = promotable[i].value;
		if (strcmp(resource->agent, promotable[i].agent) != 0 ||
		    (parameter != NULL && !has_parameter(resource, parameter, value)))
			continue;
		(void)snprintf(with, sizeof with, "%s%s%s%s%s", resource->agent,
		               parameter == NULL ? "" : " with ",
		               parameter == NULL ? "" : parameter, parameter == NULL ? "" : " = ",
		               parameter == NULL ? "" : value);
		note(evidence, 'x', with);
		return true;
	}
	return false;
}

static bool is_address(const struct subject *on, struct evidence *evidence)
{
	const struct config_resource *resource = resource_of(on);
	note(evidence, 'x', resource->agent);
	return strcmp(resource->agent, "ocf:heartbeat:IPaddr2") == 0 ||
	       strcmp(resource->agent, "ocf:heartbeat:IPaddr") == 0;
}

/* File systems that only one host may have mounted. */
static bool is_for_one(const struct config_resource *resource)
{
	static const char *const types[] = {"ext2", "ext3",  "ext4", "xfs",
	                                    "jfs",  "btrfs", "f2fs", "reiserfs"};
	for (size_t i = 0; i < sizeof types / sizeof *types; i++)
		if (strcmp(resource->agent, "ocf:heartbeat:Filesystem") == 0 &&
		    has_parameter(resource, "fstype", types[i]))
			return true;
	return false;
}

/* Unmounting kills programs and writes what is cached, which may take longer than `release`. */
static bool is_mounted_twice(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	if (!is_for_one(resource_of(on)) || config->watchdog == USE_REQUIRED)
		return false;
	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		const struct config_role *role = &config->roles[r];
		if (memchr(role->resources, on->a->index, role->resource_count) == NULL ||
		    config->setup.roles[r].fences)
			continue;
		note(evidence, 'x', config->setup.roles[r].name);
		return true;
	}
	return false;
}

const struct rule ocf_rules[] = {
    {RULE_WARNING, is_mounted_twice, .a = RESOURCE,
     .keys = {{SECTION_RESOURCE, "agent"}, {SECTION_RESOURCE, "type"}},
     .sentence = "{a}: after a partition both nodes may have this file system mounted for a "
                 "moment, which destroys it; set fence = before-takeover in [role {x}], or "
                 "watchdog = required"},
    {RULE_ERROR, needs_promotion, .a = RESOURCE,
     .keys = {{SECTION_RESOURCE, "agent"}, {SECTION_RESOURCE, "type"}},
     .sentence = "{a}: the agent {x} runs on several nodes and needs one of them promoted; "
                 "failoverd runs a resource only on the owner of its role"},
    {RULE_WARNING, is_address, .a = RESOURCE,
     .keys = {{SECTION_RESOURCE, "agent"}, {SECTION_RESOURCE, "type"}},
     .sentence = "{a}: use type = vip instead of the agent {x}: such an address is silent as soon "
                 "as the lease expires, even if the daemon hangs"},
    {.sentence = NULL},
};
