/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Only resources that a role lists count, because the daemon neither watches nor stops any other.
 */
#include "config/successor.h"

#include <string.h>

#include "config/digest.h"
#include "config/role.h"

bool successor_can_find(const struct config *after, const struct config_resource *resource)
{
	uint64_t (*const digest)(const struct config_resource *) =
	    resource->unit[0] != '\0' ? digest_unit : digest_status;

	for (uint8_t i = 0; i < after->resource_count; i++)
		if (roles_listing(after, i) != 0 &&
		    digest(&after->resources[i]) == digest(resource))
			return true;
	return false;
}

/* A resource that keeps its name may get another stop command, because that is how a broken one is
 * mended. */
static bool replaces(const struct config_resource *next, const struct config_resource *resource)
{
	return digest_stop(next) == digest_stop(resource) ||
	       (strcmp(next->name, resource->name) == 0 && next->type == resource->type &&
	        strcmp(next->unit, resource->unit) == 0);
}

bool successor_can_stop(const struct config *after, const struct config_resource *resource)
{
	for (uint8_t i = 0; i < after->resource_count; i++)
		if (roles_listing(after, i) != 0 && replaces(&after->resources[i], resource))
			return true;
	return false;
}
