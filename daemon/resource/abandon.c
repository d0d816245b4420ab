/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The one rule for all kinds whose processes can be found.
 */
#include "daemon/resource/abandon.h"

#include "daemon/resource/callbacks.h"

/* The paths of an orphan are not watched, so nothing is known about them. */
bool abandon_is_allowed(const struct resource *resource)
{
	const struct resource_context *context = resource->context;

	if (context->hooks == nullptr || context->hooks->abandons == nullptr ||
	    resource->recorded != nullptr || resource->stop_mode != STOP_RECORDED)
		return false;
	const uint8_t role = resource_role(resource);

	return role < context->config->setup.role_count &&
	       context->hooks->abandons(context->hooks->context, role);
}

bool abandon_processes(const struct resource *resource, struct group_fate fate)
{
	if (fate.may_run || !fate.has_killed || !abandon_is_allowed(resource))
		return false;
	log_write(resource->context->log, LEVEL_WARNING,
	          "resource %s: killed; it exits when its disk answers, and counts as stopped",
	          resource->config->name);
	return true;
}
