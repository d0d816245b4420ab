/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Looks up names in the configuration. If a name is unknown, the error lists the known ones.
 */
#include "daemon/control/names.h"

#include <stdio.h>
#include <string.h>

#include "proto/base/error.h"

uint8_t names_role(const struct setup *setup, struct control_client *client, const char *name)
{
	char text[ERROR_TEXT_BYTES];
	size_t used;

	for (uint8_t i = 0; i < setup->role_count; i++) {
		if (strcmp(setup->roles[i].name, name) == 0)
			return i;
	}
	used = (size_t)snprintf(text, sizeof text, "unknown role %s; the roles are", name);
	for (uint8_t i = 0; i < setup->role_count && used < sizeof text; i++)
		used += (size_t)snprintf(text + used, sizeof text - used, "%s %s",
		                         i == 0 ? "" : ",", setup->roles[i].name);
	control_refuse(client, setup->role_count == 0 ? "this cluster has no roles" : text);
	return ROLES_MAX;
}

uint8_t names_node(const struct setup *setup, struct control_client *client, const char *name)
{
	char text[ERROR_TEXT_BYTES];
	size_t used;

	for (uint8_t i = 0; i < setup->member_count; i++) {
		if (strcmp(setup->members[i].name, name) != 0)
			continue;
		if (setup->members[i].is_node)
			return i;
		(void)snprintf(text, sizeof text, "%s is a witness, which only votes", name);
		control_refuse(client, text);
		return NO_MEMBER;
	}
	used = (size_t)snprintf(text, sizeof text, "unknown node %s; the nodes are", name);
	for (uint8_t i = 0, shown = 0; i < setup->member_count && used < sizeof text; i++) {
		if (setup->members[i].is_node)
			used += (size_t)snprintf(text + used, sizeof text - used, "%s %s",
			                         shown++ == 0 ? "" : ",", setup->members[i].name);
	}
	control_refuse(client, text);
	return NO_MEMBER;
}

uint8_t names_find_member(const struct setup *setup, const char *name, size_t length)
{
	for (uint8_t i = 0; i < setup->member_count; i++) {
		const char *its = setup->members[i].name;
		if (strlen(its) == length && memcmp(its, name, length) == 0)
			return i;
	}
	return NO_MEMBER;
}

uint16_t names_members(const struct setup *setup, struct control_client *client, const char *list)
{
	char text[ERROR_TEXT_BYTES];
	uint16_t found = 0;

	while (*list != '\0') {
		const size_t length = strcspn(list, ",");
		const uint8_t member = names_find_member(setup, list, length);

		if (member == NO_MEMBER) {
			(void)snprintf(text, sizeof text, "unknown member %.*s", (int)length, list);
			control_refuse(client, text);
			return 0;
		}
		found = (uint16_t)(found | 1U << member);
		list += length + (list[length] == ',');
	}
	if (found == 0)
		control_refuse(client, "there are no \"members\"");
	return found;
}
