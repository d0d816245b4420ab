/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Looks up the names in a request.
 */
#include "daemon/control/call.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "config/text.h"
#include "daemon/status/status.h"

void call_refuse(const struct call *call, const char *format, ...)
{
	char text[ERROR_TEXT_BYTES];
	va_list arguments;

	va_start(arguments, format);
	(void)vsnprintf(text, sizeof text, format, arguments);
	va_end(arguments);
	control_refuse(call->client, text);
}

struct status_sources call_sources(const struct call *call)
{
	return call->daemon->hooks.sources(call->daemon->hooks.context);
}

uint8_t call_role(const struct call *call)
{
	const struct setup *setup = call->setup;
	const char *name = call->request->role;
	char text[ERROR_TEXT_BYTES];

	for (uint8_t i = 0; i < setup->role_count; i++) {
		if (strcmp(setup->roles[i].name, name) == 0)
			return i;
	}
	(void)snprintf(text, sizeof text, "unknown role %s; the roles are", name);
	for (uint8_t i = 0; i < setup->role_count; i++)
		text_append(text, sizeof text, "%s %s", i == 0 ? "" : ",", setup->roles[i].name);
	control_refuse(call->client, setup->role_count == 0 ? "this cluster has no roles" : text);
	return ROLES_MAX;
}

uint8_t call_node(const struct call *call)
{
	const struct setup *setup = call->setup;
	const char *name = call->request->node;
	char text[ERROR_TEXT_BYTES];

	for (uint8_t i = 0; i < setup->member_count; i++) {
		if (strcmp(setup->members[i].name, name) != 0)
			continue;
		/* `clear` accepts a witness, which may have an orphan from its time as a node. */
		if (setup->members[i].is_node ||
		    (!setup->members[i].is_passive && strcmp(call->request->action, "clear") == 0))
			return i;
		call_refuse(call, "%s is a witness, which only votes and runs no roles", name);
		return NO_MEMBER;
	}
	(void)snprintf(text, sizeof text, "unknown node %s; the nodes are", name);
	for (uint8_t i = 0, shown = 0; i < setup->member_count; i++) {
		if (setup->members[i].is_node)
			text_append(text, sizeof text, "%s %s", shown++ == 0 ? "" : ",",
			            setup->members[i].name);
	}
	control_refuse(call->client, text);
	return NO_MEMBER;
}

uint8_t call_find_member(const struct setup *setup, const char *name, size_t length)
{
	for (uint8_t i = 0; i < setup->member_count; i++) {
		const char *its = setup->members[i].name;
		if (strlen(its) == length && memcmp(its, name, length) == 0)
			return i;
	}
	return NO_MEMBER;
}

uint16_t call_members(const struct call *call)
{
	const char *list = call->request->members;
	uint16_t found = 0;

	while (*list != '\0') {
		const size_t length = strcspn(list, ",");
		const uint8_t member = call_find_member(call->setup, list, length);

		if (member == NO_MEMBER) {
			call_refuse(call, "unknown member %.*s", (int)length, list);
			return 0;
		}
		found = (uint16_t)(found | 1U << member);
		list += length + (list[length] == ',');
	}
	if (found == 0)
		control_refuse(call->client, "the request names no \"members\"");
	return found;
}

struct scopes scopes_of(const struct config *config, uint8_t role, const char *name)
{
	struct scopes scopes = {0};

	for (uint8_t r = 0; r < config->setup.role_count; r++)
		if (strcmp(config->setup.roles[r].name, name) == 0)
			return (struct scopes){.is_role = r == role};
	for (uint8_t i = 0; i < config->roles[role].resource_count; i++) {
		const struct config_resource *one =
		    &config->resources[config->roles[role].resources[i]];

		if (strcmp(one->name, name) == 0 ||
		    (one->turn != 0 && strcmp(config->resources[one->whole].name, name) == 0))
			scopes.slots |= slot_bit(i);
	}
	return scopes;
}
