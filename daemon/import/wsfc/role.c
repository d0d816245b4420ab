/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A group depends on nothing outside: Windows does not allow it. So each is put in order alone.
 */
#include "daemon/import/wsfc/role.h"

#include <string.h>
#include <strings.h>

/* --- resources */

static void add_part(struct wsfc_role *role, struct part *all, unsigned count, struct part *part);

/* Those in brackets, such as "([IP Address]) and ([Cluster Disk 1])". */
static void add_needs(struct wsfc_role *role, struct part *all, unsigned count, const char *needs)
{
	size_t length;
	for (const char *at = strchr(needs, '['); at != NULL; at = strchr(at + 1 + length, '[')) {
		length = strcspn(at + 1, "]");
		for (unsigned i = 0; i < count; i++)
			if (strncasecmp(all[i].source->name, at + 1, length) == 0 &&
			    all[i].source->name[length] == '\0')
				add_part(role, all, count, &all[i]);
	}
}

/* Marked before what it needs is looked at, so that a circle ends. */
static void add_part(struct wsfc_role *role, struct part *all, unsigned count, struct part *part)
{
	if (part->is_seen)
		return;
	part->is_seen = true;
	if (part->source->needs != NULL)
		add_needs(role, all, count, part->source->needs);
	role->parts[role->part_count++] = *part;
}

void role_collect(const struct wsfc *wsfc, const struct wsfc_object *group, struct wsfc_role *role)
{
	struct part all[ROLE_PARTS_MAX] = {0};
	unsigned count = 0;
	*role = (struct wsfc_role){.group = group};
	for (const struct wsfc_object *at = wsfc->resources; at != NULL; at = at->next) {
		if (strcasecmp(at->group, group->name) != 0)
			continue;
		if (count == ROLE_PARTS_MAX) {
			role->left_out++;
			continue;
		}
		all[count++] = (struct part){.source = at, .kind = kind_of(at)};
	}
	for (unsigned i = 0; i < count; i++)
		add_part(role, all, count, &all[i]);
}

/* --- nodes */

static bool is_possible(const struct wsfc_role *role, const char *node)
{
	for (unsigned i = 0; i < role->part_count; i++) {
		const char *owners = role->parts[i].source->owners;
		if (owners != NULL && *owners != '\0' && !wsfc_lists(owners, node))
			return false;
	}
	return true;
}

static void add_node(const struct import *import, struct wsfc_role *role, unsigned node,
                     bool is_left[MEMBERS_MAX])
{
	if (is_left[node])
		role->nodes[role->node_count++] = &import->nodes[node];
	is_left[node] = false;
}

static void add_preferred(const struct import *import, struct wsfc_role *role, const char *owners,
                          bool is_left[MEMBERS_MAX])
{
	static const char between[] = "\n ,";
	for (const char *at = owners + strspn(owners, between); *at != '\0';
	     at += strspn(at, between)) {
		const size_t length = strcspn(at, between);
		for (unsigned i = 0; i < import->node_count; i++) {
			const char *name = import->nodes[i].source->name;
			if (strncasecmp(name, at, length) == 0 && name[length] == '\0')
				add_node(import, role, i, is_left);
		}
		at += length;
	}
}

void role_find_nodes(const struct import *import, struct wsfc_role *role)
{
	bool is_left[MEMBERS_MAX];
	for (unsigned i = 0; i < import->node_count; i++)
		is_left[i] = is_possible(role, import->nodes[i].source->name);
	if (role->group->owners != NULL)
		add_preferred(import, role, role->group->owners, is_left);
	for (unsigned i = 0; i < import->node_count; i++)
		add_node(import, role, i, is_left);
}

bool role_reaches(const struct import *import, const struct wsfc_role *role,
                  const struct part *part)
{
	const char *network = wsfc_text(part->source->parameters, "Network");
	for (unsigned i = 0; i < role->node_count; i++)
		if (!import_reaches(import, role->nodes[i], network))
			return false;
	return true;
}
