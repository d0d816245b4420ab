/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Looks up roles and resources by linear search, since a configuration is small.
 */
#include "tools/config/lookup.h"

#include <string.h>

#include "config/digest.h"

bool lookup_role(const struct config *config, const char *name, uint8_t *index)
{
	*index = setup_role_of(&config->setup, name_id(name));
	return *index < config->setup.role_count && !config->setup.roles[*index].forgotten;
}

uint64_t lookup_program(const struct config *config, const char *name)
{
	for (unsigned i = 0; i < config->resource_count; i++)
		if (strcmp(config->resources[i].name, name) == 0)
			return digest_program(&config->resources[i]);
	return 0;
}

bool lookup_runs_everywhere(const struct config *config, uint8_t role)
{
	for (uint8_t i = 0; i < config->roles[role].resource_count; i++)
		if (config->resources[config->roles[role].resources[i]].everywhere &&
		    config_is_critical(config, role, i))
			return true;
	return false;
}
