/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Roles and resources are looked up by linear search, since a configuration is small.
 */
#include "tools/config/impact.h"

#include <string.h>

#include "config/digest.h"
#include "config/edit.h"
#include "config/print.h"
#include "config/replicated.h"
#include "tools/client/document.h"
#include "tools/config/schedule.h"

/* A resource that a maintenance has left down does not count against its role. */
static bool is_failing(const struct status_role *role)
{
	const char *missing = view_missing(role);

	return missing != nullptr && !view_in_maintenance(role) &&
	       text_is_set(status_role_resource_named(&role->resources, missing)->detail);
}

bool impact_is_up(const struct status_role *role)
{
	if (!role->configured || role->wanted != STATUS_ROLE_WANTED_STARTED)
		return false;
	if (role->phase == STATUS_ROLE_PHASE_UP ||
	    strcmp(view_node(role, role->owner)->phase, "up") == 0)
		return !is_failing(role);
	FOR_EACH (node, role->nodes)
		if (node->failures > 0)
			return false;
	return role->phase == STATUS_ROLE_PHASE_STARTING;
}

bool impact_is_broken(const struct status_role *role, const char *node)
{
	FOR_EACH (instance, role->instances)
		if (strcmp(instance->member, node) == 0 && strcmp(instance->state, "failed") == 0 &&
		    status_role_resource_named(&role->resources, instance->name)->critical)
			return true;
	return strcmp(view_node(role, node)->reason, "resource-unfit") == 0;
}

static bool restarts_copies(const struct config *before, const struct config *after, uint8_t role)
{
	const uint8_t index = replicated_of(after, role);

	if (index == CONFIG_RESOURCES_MAX)
		return false;
	const struct config_resource *data = &after->resources[index];

	for (uint8_t i = 0; i < before->resource_count; i++)
		if (strcmp(before->resources[i].name, data->name) == 0)
			return digest_program(&before->resources[i]) != digest_program(data);
	return true;
}

static bool runs_everywhere(const struct config *config, uint8_t role)
{
	for (uint8_t i = 0; i < config->roles[role].resource_count; i++)
		if (config->resources[config->roles[role].resources[i]].everywhere &&
		    config_is_critical(config, role, i))
			return true;
	return false;
}

static bool differs(const struct config *before, const struct config *after, uint8_t role)
{
	const uint8_t was = setup_role_of(&before->setup, after->setup.roles[role].id);

	return was >= before->setup.role_count ||
	       digest_role(before, was, FOR_THIS_HOST) != digest_role(after, role, FOR_THIS_HOST);
}

/* A role that receives a running resource has to be up after the change. */
static void pass_on(struct role_impact impacts[ROLES_MAX], const struct config *before,
                    const struct config *after, const struct status *status)
{
	for (uint8_t was = 0; was < before->setup.role_count; was++) {
		const struct status_role *seen =
		    status_role_named(&status->roles, before->setup.roles[was].name);
		const uint64_t successors =
		    impact_is_up(seen) ? edit_successors(before, was, after) : 0;
		/* A node whose file differs from this member's has probably switched already. */
		const bool is_held =
		    strcmp(seen->owner, status->self) != 0 &&
		    !status_member_named(&status->members, seen->owner)->config_differs;

		for (uint8_t r = 0; r < after->setup.role_count; r++) {
			if (!set_has(successors, r))
				continue;
			if (is_held && after->setup.roles[r].id != before->setup.roles[was].id)
				impacts[r].awaits_node = true;
			if (impacts[r].past == PAST_UP)
				continue;
			impacts[r].past = PAST_UP;
			impacts[r].owner = seen->owner;
		}
	}
}

void impact_assess(struct role_impact impacts[ROLES_MAX], const struct config *before,
                   const struct config *after, const struct status *status, bool is_changed)
{
	const struct setup *setup = &after->setup;
	struct reload_schedule placed;

	reload_schedule_make(&placed, setup, status);
	for (uint8_t r = 0; r < setup->role_count; r++) {
		const struct status_role *seen =
		    status_role_named(&status->roles, setup->roles[r].name);
		const uint8_t next = placed.schedule.nodes[r];
		const bool is_up = impact_is_up(seen);
		struct role_impact *role = &impacts[r];

		*role = (struct role_impact){
		    .name = setup->roles[r].name,
		    .definition = setup->roles[r].definition,
		    .past = !seen->configured ? PAST_NONE
		            : is_up           ? PAST_UP
		                              : PAST_DOWN,
		    .owner = seen->owner,
		    .next = next != NO_MEMBER ? setup->members[next].name : "",
		    .stays = is_up && !reload_schedule_stops(&placed, r),
		    .is_changed = before != nullptr ? differs(before, after, r) : is_changed,
		    .restarts_copies =
			is_up && before != nullptr && restarts_copies(before, after, r)};
		role->changes_instances = is_up && role->is_changed && runs_everywhere(after, r);
	}
	if (before != nullptr)
		pass_on(impacts, before, after, status);
}
