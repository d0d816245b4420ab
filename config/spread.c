/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The roles are dealt to the nodes in the order of the file, so every member comes to the same
 * result. A hash of the names would not depend on that order, but would put two roles on the same
 * one of two nodes in every second cluster.
 */
#include "config/spread.h"

#include "config/draft.h"

/* Roles with the same first node get different second ones, so that they spread when it fails. */
static void deal(struct setup_role *role, const uint8_t *nodes, uint8_t count, unsigned turn)
{
	role->node_count = count;
	role->nodes[0] = nodes[turn % count];
	for (unsigned i = 0, others = count - 1u; i < others; i++)
		role->nodes[i + 1] = nodes[(turn + 1 + (turn / count + i) % others) % count];
}

void spread_roles(struct setup *setup)
{
	uint8_t nodes[MEMBERS_MAX], count = 0;
	unsigned turn = 0;
	for (uint8_t i = 0; i < setup->member_count; i++)
		if (setup->members[i].is_node)
			nodes[count++] = i;
	for (uint8_t r = 0; r < setup->role_count && count > 0; r++) {
		struct setup_role *role = &setup->roles[r];
		/* A role that is with another does not choose its node, and takes no turn. */
		if (role->node_count == 0)
			deal(role, nodes, count, role->with == 0 ? turn++ : 0);
	}
}

/* It would move whenever a role above it is removed from the file. */
bool role_has_no_home(const struct subject *on, struct evidence *evidence)
{
	(void)evidence;
	return on->draft->config->setup.roles[on->a->index].fails_back &&
	       on->a->key_lines[row_index(row_find(SECTION_ROLE, "nodes"))] == 0;
}
