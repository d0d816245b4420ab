/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Translates a vrrp_sync_group or a lone instance into a role: its nodes, failback and resources.
 */
#include "daemon/tools/import/keepalived/role.h"

#include <stdio.h>
#include <string.h>

#include "config/print.h"
#include "config/text.h"

enum { PRIORITY_DEFAULT = 100, PRIORITY_MAX = 255, DELAY_MAX_S = 1000 };

/* --- nodes */

/* A host's priority. One whose file is missing ranks below a master and above the others. */
static double rank_of(const struct keepalived *import, const struct keepalived_role *role,
                      unsigned host)
{
	const struct block *first = keepalived_first(role->instances[0]);
	const struct block *lines = keepalived_on(role->instances[0], host);
	if (lines == NULL && import->hosts[host].tree.first == NULL)
		return strcmp(block_value(first, "state"), "BACKUP") == 0 ? PRIORITY_MAX + 1 : 0;
	return keepalived_number(block_value(lines, "priority"), 1, PRIORITY_MAX,
	                         PRIORITY_DEFAULT) +
	       (strcmp(block_value(lines, "state"), "MASTER") == 0 ? 0.5 : 0);
}

static bool can_own(const struct keepalived *import, const struct keepalived_role *role,
                    unsigned host)
{
	for (unsigned i = 0; i < role->instance_count; i++)
		if (role->instances[i]->on[host] != NULL)
			return true;
	return import->hosts[host].tree.first == NULL;
}

static void find_nodes(const struct keepalived *import, struct keepalived_role *role)
{
	for (unsigned host = 0; host < import->host_count; host++) {
		if (!can_own(import, role, host))
			continue;
		unsigned at = role->node_count++;
		for (; at > 0 &&
		       rank_of(import, role, role->nodes[at - 1]) < rank_of(import, role, host);
		     at--)
			role->nodes[at] = role->nodes[at - 1];
		role->nodes[at] = host;
	}
}

static void write_nodes(struct keepalived *import, const struct keepalived_role *role)
{
	struct text list = {0};
	bool is_known = true;
	for (unsigned i = 0; i < role->node_count; i++) {
		text_add_item(&list, 0, import->hosts[role->nodes[i]].name);
		is_known = is_known && import->hosts[role->nodes[i]].tree.first != NULL;
	}
	sheet_key(&import->sheet, "nodes", "%s ; %s", list.bytes,
	          is_known ? "by priority" : "best first: check the order, as a file is missing");
}

/* keepalived moves an address back to the host with the highest priority, unless that has
 * nopreempt; equal priorities do not preempt. */
static void write_failback(struct keepalived *import, const struct keepalived_role *role)
{
	const struct block *best = keepalived_on(role->instances[0], role->nodes[0]);
	char text[SPAN_TEXT_BYTES];
	if (best == NULL)
		best = keepalived_first(role->instances[0]);
	if (block_find(best, "nopreempt") != NULL || role->node_count < 2 ||
	    (int)rank_of(import, role, role->nodes[0]) ==
	        (int)rank_of(import, role, role->nodes[1]))
		return;
	const double delay =
	    keepalived_number(block_value(best, "preempt_delay"), 0, DELAY_MAX_S, 0);
	span_text(span_ms((int64_t)(delay * 1000)), text);
	sheet_key(&import->sheet, "failback", "%s ; %s", text,
	          delay > 0 ? "preempt_delay"
	                    : "there was no nopreempt; without this line it stays where it is");
}

/* --- sections */

static void write_part(struct keepalived *import, const struct keepalived_role *role,
                       const struct part *part)
{
	sheet_gap(&import->sheet);
	if (part->kind == PART_ROUTE)
		sheet_comment(&import->sheet,
		              "It needs the package resource-agents, and the drop-in ocf.conf: see "
		              "failoverd-security(7).");
	if (part->kind == PART_SCRIPT)
		sheet_comment(
		    &import->sheet,
		    "What notify_* ran. Both commands must succeed when there is nothing to "
		    "do, and `start` may run again where it has run.");
	sheet_section(&import->sheet, "resource", part->name);
	if (part->kind == PART_ADDRESS)
		address_write(import, role, part);
	else if (part->kind == PART_ROUTE)
		route_write(import, part);
	else
		script_write(import, role, part);
	if (part == role->parts)
		track_write(import, role);
}

static void write_role(struct keepalived *import, struct keepalived_role *role)
{
	struct text list = {0};
	if (import->role_names.count == ROLES_MAX) {
		sheet_remark(&import->sheet, "%.60s: left out, as there are more than %d roles.",
		             role->source, ROLES_MAX);
		return;
	}
	find_nodes(import, role);
	role_find_addresses(import, role);
	role_find_routes(import, role);
	role_find_scripts(import, role);
	if (role->part_count == 0) {
		sheet_remark(&import->sheet, "%.60s: no role, as it has no addresses.",
		             role->source);
		return;
	}
	role->name = names_add(&import->role_names, role->source);
	for (unsigned i = 0; i < role->part_count; i++)
		text_add_item(&list, 0, role->parts[i].name);
	sheet_gap(&import->sheet);
	sheet_section(&import->sheet, "role", role->name);
	write_nodes(import, role);
	sheet_key(&import->sheet, "resources", "%s", list.bytes);
	write_failback(import, role);
	for (unsigned i = 0; i < role->part_count; i++)
		write_part(import, role, &role->parts[i]);
}

/* --- groups */

static struct keepalived_instance *find_instance(struct keepalived *import, unsigned host,
                                                 const char *name)
{
	for (unsigned i = 0; i < import->instance_count; i++) {
		const struct block *block = import->instances[i].on[host];
		if (block != NULL && strcmp(block_word(block, 1), name) == 0)
			return &import->instances[i];
	}
	return NULL;
}

static void add_member(struct keepalived *import, struct keepalived_role *role, unsigned host,
                       const char *name)
{
	struct keepalived_instance *instance = find_instance(import, host, name);
	if (instance == NULL || instance->is_written)
		return;
	if (role->instance_count == ROLE_INSTANCES_MAX) {
		sheet_remark(&import->sheet,
		             "%.60s: not in the role of its group, which is too large.", name);
		return;
	}
	instance->is_written = true;
	role->instances[role->instance_count++] = instance;
}

/* `group` is the block of this host. Names may share a line. */
static void write_group(struct keepalived *import, unsigned host, const struct block *group)
{
	struct keepalived_role role = {.source = block_word(group, 1), .group_keyword = "GROUP"};
	const struct block *names = block_find(group->inner, "group");
	for (const struct block *at = names != NULL ? names->inner : NULL; at != NULL;
	     at = at->next)
		for (unsigned i = 0; i < at->word_count; i++)
			add_member(import, &role, host, block_word(at, i));
	for (unsigned i = 0; i < import->host_count; i++) {
		const struct block *same =
		    block_named(import->hosts[i].tree.first, "vrrp_sync_group", role.source);
		role.group[i] = same != NULL ? same->inner : NULL;
	}
	if (role.instance_count > 0)
		write_role(import, &role);
}

void keepalived_roles(struct keepalived *import)
{
	for (unsigned host = 0; host < import->host_count; host++) {
		const struct block *group =
		    block_find(import->hosts[host].tree.first, "vrrp_sync_group");
		for (; group != NULL; group = block_again(group))
			write_group(import, host, group);
	}
	for (unsigned i = 0; i < import->instance_count; i++) {
		struct keepalived_instance *instance = &import->instances[i];
		unsigned host = 0;
		while (instance->on[host] == NULL)
			host++;
		struct keepalived_role role = {.source = block_word(instance->on[host], 1),
		                               .group_keyword = "INSTANCE",
		                               .instance_count = 1,
		                               .instances = {instance}};
		if (!instance->is_written)
			write_role(import, &role);
	}
}
