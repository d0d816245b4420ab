/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Compares each run record with the configuration; then resources that need an outgoing one become
 * outgoing too, until nothing changes. Both the recorded order and the new one count.
 */
#include "daemon/resource/engine/transition.h"

#include <stdlib.h>
#include <string.h>

#include "config/everywhere.h"
#include "config/role.h"
#include "daemon/resource/engine/cleanup.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/run_record.h"

/* Those of one configuration, and as many outgoing ones. */
enum { STEPS_MAX = 2 * CONFIG_RESOURCES_MAX };

struct making {
	struct transition *transition;
	const struct cleaning *cleaning;
};

static bool is_here(const struct cleaning *cleaning, uint8_t role)
{
	return cleaning->asked->adopted[role] != 0 &&
	       setup_role_lists(&cleaning->config->setup.roles[role], cleaning->config->setup.self);
}

static const struct config_resource *find_in_role(const struct config *config, uint8_t role,
                                                  const char *name)
{
	for (uint8_t i = 0; i < config->roles[role].resource_count; i++) {
		const struct config_resource *resource =
		    &config->resources[config->roles[role].resources[i]];
		if (strcmp(resource->name, name) == 0)
			return resource;
	}
	return NULL;
}

static bool matches(const struct cleaning *cleaning, const struct transition_step *step,
                    const struct config_resource *config)
{
	return resource_kind(config->type)->parts == step->part &&
	       step->part->matches(&cleaning->site, config, &step->record);
}

/* A shared resource stays while any role here lists it, and goes if any of them defines it
 * differently. */
static bool consult_sharers(const struct cleaning *cleaning, struct transition_step *step)
{
	bool is_same = true;
	for (uint8_t r = 0; r < cleaning->config->setup.role_count; r++) {
		const struct config_resource *config =
		    find_in_role(cleaning->config, r, step->record.resource);
		if (config == NULL || !is_here(cleaning, r))
			continue;
		is_same = is_same && matches(cleaning, step, config);
		if (step->config == NULL && is_same) {
			step->config = config;
			step->role = r;
		}
	}
	return is_same;
}

static enum fate judge(const struct cleaning *cleaning, struct transition_step *step)
{
	step->config = find_in_role(cleaning->config, step->role, step->record.resource);
	if (step->record.epoch != cleaning->asked->adopted[step->role])
		return FATE_STALE;
	const bool was_everywhere = everywhere_is_role(step->record.role);
	if (step->record.place.is_shared && !was_everywhere && !consult_sharers(cleaning, step))
		return FATE_CHANGED;
	if (step->config == NULL)
		return FATE_DROPPED;
	/* The guard and the packet gate know only what runs under a lease. */
	if (!matches(cleaning, step, step->config) || step->config->everywhere != was_everywhere)
		return FATE_CHANGED;
	if (step->record.is_stopping)
		return FATE_STOPPING;
	const struct resource_ops *ops = resource_kind(step->config->type);
	return ops->continues == NULL ||
	               ops->continues(&cleaning->site, step->config, &step->record)
	           ? FATE_KEPT
	           : FATE_INTERRUPTED;
}

static enum code add_step(void *context, const char *name, const struct leftover *record,
                          struct error *error)
{
	const struct making *making = context;
	struct transition *transition = making->transition;
	const struct resource_part *part = clean_part_of(name, record);
	const uint8_t role = clean_adopting_role(making->cleaning, record);
	if (part == NULL || part->matches == NULL || role == ROLES_MAX)
		return CODE_OK;
	if (transition->count == STEPS_MAX)
		return error_set(error, CODE_TOO_LARGE, "%s has records of more than %d resources",
		                 making->cleaning->site.run_dir, STEPS_MAX);
	struct transition_step *steps =
	    realloc(transition->steps, (transition->count + 1) * sizeof *steps);
	if (steps == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	transition->steps = steps;
	struct transition_step *step = &steps[transition->count++];
	*step = (struct transition_step){.record = *record, .part = part, .role = role};
	step->fate = judge(making->cleaning, step);
	return CODE_OK;
}

/* NULL: nothing of that name runs. */
static const struct transition_step *transition_find(const struct transition *transition,
                                                     const char *resource)
{
	for (size_t i = 0; i < transition->count; i++)
		if (strcmp(transition->steps[i].record.resource, resource) == 0)
			return &transition->steps[i];
	return NULL;
}

/* A retired role is about to be released, and the file no longer says which of the others follow
 * it. What it shares with them stays. */
static bool leaves_without(const struct setup *setup, const struct transition_step *needed,
                           const struct transition_step *step)
{
	return setup->roles[needed->role].retired && !setup->roles[step->role].retired &&
	       !needed->record.place.is_shared;
}

/* A second step of the same name is an unknown part of it, see cleanup.h. */
static bool loses_recorded_need(const struct transition *transition,
                                const struct transition_step *step, const struct setup *setup)
{
	for (size_t i = 0; i < transition->count; i++) {
		const struct transition_step *other = &transition->steps[i];
		if ((other->fate != FATE_KEPT || leaves_without(setup, other, step)) &&
		    (place_restarts_with(&step->record.place, other->record.resource) ||
		     strcmp(step->record.resource, other->record.resource) == 0))
			return true;
	}
	return false;
}

/* A file system that is put before a running database must not be mounted over its files. For what
 * was needed before and is down, see awaits_crashed. */
static bool is_to_start(const struct transition *transition, const struct transition_step *step,
                        const struct config_resource *needed)
{
	const struct transition_step *running = transition_find(transition, needed->name);
	if (resource_kind(needed->type)->parts->what == NULL)
		return false;
	return running != NULL ? running->fate != FATE_KEPT
	                       : !place_needs(&step->record.place, needed->name);
}

static bool awaits_need_in(const struct transition *transition, const struct transition_step *step,
                           const struct config *config, uint8_t role)
{
	const struct config_role *of = &config->roles[role];
	slot_set causes = 0;
	for (uint8_t i = 0; i < of->resource_count; i++)
		if (&config->resources[of->resources[i]] == step->config)
			causes |= needs_restarted_by(config, role, i);
	for (uint8_t i = 0; causes != 0 && i < of->resource_count; i++)
		if (set_has(causes, i) &&
		    is_to_start(transition, step, &config->resources[of->resources[i]]))
			return true;
	return false;
}

/* `with` forms no circle. */
bool transition_follows(const struct setup *setup, uint8_t follower, uint8_t leader)
{
	for (uint8_t r = 0; r < setup->role_count; r++)
		if ((setup->roles[follower].with >> r & 1) != 0)
			return r == leader || transition_follows(setup, r, leader);
	return false;
}

/* As in any restart in place, see role.h. */
static bool interrupts_followers(const struct transition *transition, const struct config *config,
                                 uint8_t role)
{
	for (uint8_t i = 0; i < config->roles[role].resource_count; i++) {
		const struct config_resource *resource =
		    &config->resources[config->roles[role].resources[i]];
		const struct transition_step *running = transition_find(transition, resource->name);
		if (running != NULL && running->fate != FATE_KEPT && resource->restart_dependents &&
		    config_is_critical(config, role, i))
			return true;
	}
	return false;
}

/* A shared resource keeps running for its other roles. */
static bool awaits_leader(const struct transition *transition, const struct transition_step *step,
                          const struct config *config, uint8_t role)
{
	return !step->record.place.is_shared &&
	       transition_follows(&config->setup, step->role, role) &&
	       interrupts_followers(transition, config, role);
}

/* A resource that failed and was cleaned up has no record, and the previous worker may not have
 * stopped all its dependents. */
static bool awaits_crashed(const struct transition *transition, const struct transition_step *step,
                           const struct cleaning *cleaning, uint8_t role)
{
	const struct config *config = cleaning->config;
	for (uint8_t i = 0; i < config->roles[role].resource_count; i++) {
		const struct config_resource *needed =
		    &config->resources[config->roles[role].resources[i]];
		if (resource_kind(needed->type)->parts->what != NULL &&
		    config_is_critical(config, role, i) &&
		    place_restarts_with(&step->record.place, needed->name) &&
		    transition_find(transition, needed->name) == NULL)
			return true;
	}
	return false;
}

static bool is_dependent(const struct transition *transition, const struct transition_step *step,
                         const struct cleaning *cleaning)
{
	for (uint8_t r = 0; r < cleaning->config->setup.role_count; r++)
		if (is_here(cleaning, r) &&
		    (awaits_need_in(transition, step, cleaning->config, r) ||
		     awaits_leader(transition, step, cleaning->config, r) ||
		     awaits_crashed(transition, step, cleaning, r)))
			return true;
	return loses_recorded_need(transition, step, &cleaning->config->setup);
}

enum code transition_make(struct transition *transition, const struct cleaning *cleaning,
                          struct error *error)
{
	struct making making = {transition, cleaning};
	*transition = (struct transition){0};
	const enum code code = run_records_read(cleaning->site.run_dir, add_step, &making, error);
	for (bool has_grown = code == CODE_OK; has_grown;) {
		has_grown = false;
		for (size_t i = 0; i < transition->count; i++) {
			struct transition_step *step = &transition->steps[i];
			if (step->fate != FATE_KEPT || !is_dependent(transition, step, cleaning))
				continue;
			step->fate = FATE_DEPENDENT;
			has_grown = true;
		}
	}
	return code;
}

void transition_clear(struct transition *transition)
{
	free(transition->steps);
	*transition = (struct transition){0};
}

/* --- the preview of a reload */

static enum preview_change preview(const struct transition *transition, uint8_t role,
                                   const struct config_resource *resource)
{
	const struct transition_step *step = transition_find(transition, resource->name);
	if (resource_kind(resource->type)->parts->what == NULL && step == NULL)
		return PREVIEW_KEPT; /* nothing of it outlives the daemon */
	if (step == NULL || step->fate == FATE_DROPPED ||
	    (step->role != role && !step->record.place.is_shared))
		return PREVIEW_STARTED;
	return step->fate == FATE_KEPT ? PREVIEW_KEPT : PREVIEW_RESTARTED;
}

enum code reload_preview(const struct cleanup_options *asked,
                         void (*each)(void *context, uint8_t role, const char *resource,
                                      enum preview_change what),
                         void *context, struct error *error)
{
	const struct config *config = asked->config;
	struct transition transition = {0};
	struct cleaning cleaning;
	enum code code = clean_begin(&cleaning, asked, error);
	if (code == CODE_OK)
		code = transition_make(&transition, &cleaning, error);
	for (uint8_t r = 0; code == CODE_OK && r < config->setup.role_count; r++)
		for (uint8_t i = 0; is_here(&cleaning, r) && i < config->roles[r].resource_count;
		     i++) {
			const struct config_resource *resource =
			    &config->resources[config->roles[r].resources[i]];
			each(context, r, resource->name, preview(&transition, r, resource));
		}
	for (size_t i = 0; code == CODE_OK && i < transition.count; i++)
		if (transition.steps[i].config == NULL)
			each(context, transition.steps[i].role, transition.steps[i].record.resource,
			     PREVIEW_STOPPED);
	transition_clear(&transition);
	clean_end(&cleaning);
	return code;
}
