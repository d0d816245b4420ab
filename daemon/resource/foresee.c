/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A transition, role by role.
 */
#include "daemon/resource/foresee.h"

#include "daemon/resource/role.h"
#include "daemon/resource/transition.h"

static enum foreseen foresee(const struct transition *transition, uint8_t role,
                             const struct config_resource *resource)
{
	const struct transition_step *step = transition_find(transition, resource->name);
	if (resource_kind(resource->type)->parts->what == NULL && step == NULL)
		return FORESEEN_KEPT; /* nothing of it outlives the daemon */
	if (step == NULL || step->fate == FATE_DROPPED ||
	    (step->role != role && !step->record.place.is_shared))
		return FORESEEN_STARTED;
	return step->fate == FATE_KEPT ? FORESEEN_KEPT : FORESEEN_RESTARTED;
}

enum code runner_foresee(const struct runner_cleaning *asked,
                         void (*each)(void *context, uint8_t role, const char *resource,
                                      enum foreseen what),
                         void *context, struct error *error)
{
	const struct config *config = asked->config;
	struct transition transition = {0};
	struct cleaning cleaning;
	enum code code = clean_begin(&cleaning, asked, error);
	if (code == CODE_OK)
		code = transition_make(&transition, &cleaning, error);
	for (uint8_t r = 0; code == CODE_OK && r < config->setup.role_count; r++)
		for (uint8_t i = 0; asked->adopted[r] != 0 && role_is_listed(&config->setup, r) &&
		                    i < config->roles[r].resource_count;
		     i++) {
			const struct config_resource *resource =
			    &config->resources[config->roles[r].resources[i]];
			each(context, r, resource->name, foresee(&transition, r, resource));
		}
	for (size_t i = 0; code == CODE_OK && i < transition.count; i++)
		if (transition.steps[i].config == NULL)
			each(context, transition.steps[i].role, transition.steps[i].record.resource,
			     FORESEEN_STOPPED);
	transition_clear(&transition);
	clean_end(&cleaning);
	return code;
}
