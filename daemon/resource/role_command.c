/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Refuses what cannot be done, before anything stops. A restart is up to the group, a reload to the
 * kind of the resource.
 */
#include "daemon/resource/role_command.h"

#include "daemon/resource/role.h"
#include "daemon/resource/role_acts.h"
#include "daemon/resource/shared.h"

static void answer(void *context, enum verdict verdict)
{
	struct local_role *role = context;
	role->untold.verdict = verdict;
	role->untold.answered = true;
	role->site->tell_soon(role->site);
}

/* group.count: the role has no such resource. */
static uint8_t find_slot(const struct local_role *role, uint64_t resource)
{
	uint8_t slot = 0;
	while (slot < role->group.count && name_id(role->resources[slot].config->name) != resource)
		slot++;
	return slot;
}

/* Whether a restart of the role would neither stop nor start anything. */
static bool is_all_held(const struct local_role *role)
{
	for (uint8_t i = 0; i < role->group.count; i++)
		if (role->group.slots[i].state != SLOT_UP || !shared_is_held(&role->resources[i]))
			return false;
	return role->group.count > 0;
}

static void restart(struct local_role *role, uint8_t scope)
{
	struct error error;
	const enum code code = role_restart(role, scope, &error);
	if (code != CODE_OK)
		answer(role, code == CODE_EXISTS ? VERDICT_BUSY : VERDICT_NOT_UP);
}

static void reload(struct local_role *role, uint8_t slot)
{
	struct resource *resource = &role->resources[slot];
	if (resource->ops->reload == NULL) {
		answer(role, VERDICT_UNSUPPORTED);
	} else if (role->group.slots[slot].state != SLOT_UP) {
		answer(role, VERDICT_NOT_UP);
	} else {
		log_write(role_log(role), LEVEL_INFO, "resource %s: reloading on request",
		          resource->config->name);
		resource->ops->reload(resource, (struct reload_answer){answer, role});
	}
}

void role_command(struct local_role *role, uint64_t resource, bool reloads)
{
	const uint8_t slot = find_slot(role, resource);
	if (resource == 0 && !reloads && is_all_held(role))
		answer(role, VERDICT_UNSUPPORTED);
	else if (resource == 0 && !reloads)
		restart(role, MAINTENANCE_ROLE);
	else if (slot == role->group.count)
		answer(role, VERDICT_MISMATCH);
	else if (reloads)
		reload(role, slot);
	else
		restart(role, slot);
}
