/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the paths in the configuration of a resource.
 */
#include "daemon/readiness/disks/paths.h"

#include <string.h>

#include "config/command.h"
#include "config/mount.h"
#include "config/option.h"
#include "config/value.h"

bool disk_paths_add(struct disk_paths *list, enum disk_use use, const char *path)
{
	const size_t length = strlen(path);
	unsigned i = 0;

	if (length >= CONFIG_PATH_BYTES || strpbrk(path, "\r\n") != nullptr ||
	    !value_is_absolute(path))
		return false;
	while (i < list->count && strcmp(list->paths[i], path) != 0)
		i++;
	if (i == DISK_PATHS_MAX)
		return false;
	if (i == list->count)
		memcpy(list->paths[list->count++], path, length + 1);
	if (use > list->uses[i])
		list->uses[i] = (uint8_t)use;
	return true;
}

static void add_mount(struct disk_paths *list, const struct agent_options *parameters)
{
	const bool is_read_only = mount_is_read_only(option_find(parameters, "options", ""));
	char device[CONFIG_PATH_BYTES];

	(void)disk_paths_add(list, is_read_only ? ROLE_READS : ROLE_MOUNTS,
	                     option_find(parameters, "directory", ""));
	if (mount_device(option_find(parameters, "device", ""), device))
		(void)disk_paths_add(list, ROLE_READS, device);
}

void disk_paths_of_config(struct disk_paths *list, const struct config_resource *resource)
{
	const char *agent = strrchr(resource->agent, ':');

	for (unsigned i = 0; i < resource->disks.word_count; i++)
		(void)disk_paths_add(list, ROLE_STORES, command_word(&resource->disks, i));
	if (agent != nullptr && strcmp(agent, ":Filesystem") == 0)
		add_mount(list, &resource->parameters);
	/* The other types run nothing there that serves clients. */
	if ((resource->type == RESOURCE_PROCESS || resource->type == RESOURCE_SCRIPT ||
	     resource->type == RESOURCE_OCF) &&
	    strcmp(resource->directory, "/") != 0)
		(void)disk_paths_add(list, ROLE_MAY_WRITE, resource->directory);
}

bool disk_paths_are_listed(const struct config_resource *resource)
{
	return SERVICES_NAME_PATHS && resource->unit[0] != '\0';
}

static uint64_t roles_of(const struct config *config, uint8_t index, bool must_be_critical)
{
	const struct config_resource *resource = &config->resources[index];
	struct disk_paths list = {};
	uint64_t roles = 0;

	disk_paths_of_config(&list, resource);
	if (list.count == 0 && resource->driver[0] == '\0' && !disk_paths_are_listed(resource))
		return 0;
	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		const struct setup_role *role = &config->setup.roles[r];

		if (role->retired || !setup_role_lists(role, config->setup.self))
			continue;
		for (uint8_t place = 0; place < config->roles[r].resource_count; place++)
			if (config->roles[r].resources[place] == index &&
			    (!must_be_critical || config_is_critical(config, r, place)))
				roles |= UINT64_C(1) << r;
	}
	return roles;
}

uint64_t disk_paths_roles(const struct config *config, uint8_t index)
{
	return roles_of(config, index, true);
}

uint64_t disk_paths_users(const struct config *config, uint8_t index)
{
	return roles_of(config, index, false);
}
