/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One timer looks at all containers and processes, as long as there is anything to look for.
 */
#include "daemon/resource/engine/oversight.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/resource/engine/runner_state.h"
#include "daemon/resource/kinds/script.h"

enum {
	LOOK_MS = 1000,
	/* An engine or a service manager gets this many looks to react first. */
	LOOKS_TO_FAIL = 3,
	/* Processes that end so soon after the start have only helped with it. So have those that
	 * end as long after it as the last time, within SAME_MS; restarting the resource for them
	 * would never end. */
	HELPER_MS = 5000,
	SAME_MS = 2000,
};

/* What is known about a resource that is up. */
struct watch {
	bool has_processes; /* the start has left processes that are expected to stay */
	bool is_managed;    /* the service manager watches a process outside the unit's group */
	bool was_away;      /* at the last look the resource had failed, or was stopped by hand */
	uint8_t empties;    /* the looks in a row at which a unit had no processes */
	uint8_t misses;     /* the looks in a row at which all was gone */
	struct span last_lifetime;   /* how long the processes of the previous start lasted */
	struct instant reload_until; /* a reload may replace what the start left until then */
	char doubt[DETAIL_BYTES];
};

struct oversight {
	struct runner *runner;
	struct footprints *footprints; /* owned */
	struct timer *timer;           /* owned */
	bool is_looking;               /* the timer is set */
	bool can_see;           /* the host shows its containers and its services' processes */
	struct watch watches[]; /* indexed like config->resources */
};

static struct footprint *footprint_of(const struct oversight *oversight,
                                      const struct resource *resource)
{
	return oversight != NULL && resource != NULL && resource->ops->parts == script_parts
	           ? footprint_find(oversight->footprints, resource->config->name)
	           : NULL;
}

static bool is_unit(const struct resource *resource)
{
	return resource->config->type == RESOURCE_SERVICE;
}

/* Other units than services, such as mounts and timers, are what their manager sees of them. */
static bool may_be_hollow(const struct oversight *oversight, const struct resource *resource)
{
	const char *suffix = strrchr(resource->config->unit, '.');
	return oversight->can_see && suffix != NULL && strcmp(suffix, ".service") == 0;
}

static bool needs_watch(const struct oversight *oversight, const struct resource *resource)
{
	if (resource->probing != NULL)
		return false;
	return is_unit(resource) ? may_be_hollow(oversight, resource) &&
	                               !oversight->watches[resource->instance].is_managed
	                         : resource->config->status.word_count == 0;
}

/* --- looking */

struct census {
	unsigned running, ended;
	const char *example; /* a container that has ended */
};

static struct census count_containers(const struct oversight *oversight,
                                      const struct footprint *footprint)
{
	struct census census = {0};
	for (const struct container *one = footprint->containers;
	     one < footprint->containers + footprint->count; one++) {
		if (one->is_suspect ||
		    footprint_is_stopped_by_other(oversight->footprints, footprint, one->name))
			continue;
		census.running += one->runs;
		census.ended += !one->runs;
		census.example = one->runs ? census.example : one->name;
	}
	return census;
}

/* Returns whether the processes that have just ended were not the service. */
static bool were_helpers(struct watch *watch, const struct instance *instance)
{
	const struct instant end =
	    instant_minus(platform_now(), span_ms((int64_t)watch->empties * LOOK_MS));
	const struct span lifetime = instant_since(end, instance->now.up_at);
	const int64_t difference = llabs(lifetime.ns - watch->last_lifetime.ns);
	watch->last_lifetime = lifetime;
	return lifetime.ns < span_ms(HELPER_MS).ns || difference < span_ms(SAME_MS).ns;
}

/* Returns whether the processes of the start count as running. A service manager may be about to
 * report their end, or to replace them. */
static bool processes_live(struct watch *watch, const struct resource *resource)
{
	if (!watch->has_processes)
		return false;
	if (script_has_processes(resource)) {
		watch->empties = 0;
		return true;
	}
	if (!is_unit(resource) || watch->empties == LOOKS_TO_FAIL)
		return false;
	watch->empties++;
	return true;
}

static void describe(struct watch *watch, const struct resource *resource, struct census census)
{
	const char *line = is_unit(resource) ? "probe = exec COMMAND" : "status = COMMAND";
	if (census.example != NULL)
		(void)snprintf(watch->doubt, DETAIL_BYTES,
		               "container %s has ended: restart the resource, or add `%s`",
		               census.example, line);
	else if (census.running == 0 || census.ended > 0)
		(void)snprintf(watch->doubt, DETAIL_BYTES,
		               "no process or container of its start is left: add `%s`", line);
	else
		watch->doubt[0] = '\0';
}

static void judge(struct oversight *oversight, struct resource *resource,
                  struct footprint *footprint, bool is_maintained)
{
	const struct instance *instance = instance_at(oversight->runner, resource->instance);
	struct watch *watch = &oversight->watches[resource->instance];
	const bool lives = processes_live(watch, resource);
	/* A unit with processes answers for its own containers. */
	struct census census = lives && is_unit(resource) ? (struct census){0}
	                                                  : count_containers(oversight, footprint);
	/* In a maintenance or a reload, other processes may have taken over unseen. */
	if (watch->has_processes && !lives && watch->misses == 0 && census.ended == 0 &&
	    (census.running > 0 || is_maintained || were_helpers(watch, instance))) {
		watch->has_processes = false;
		footprint_set_work(oversight->footprints, footprint, WORK_ANY);
	}
	census.running += lives;
	census.ended += watch->has_processes && !lives;
	describe(watch, resource, census);
	if (census.running > 0 || census.ended == 0)
		watch->misses = 0;
	else if (watch->misses < LOOKS_TO_FAIL)
		watch->misses++;
	if (watch->misses < LOOKS_TO_FAIL || is_maintained)
		return;
	if (census.example != NULL)
		resource_report_problem(resource, REPORT_FAILED, "container %s has ended",
		                        census.example);
	else
		resource_report_problem(resource, REPORT_FAILED,
		                        "the processes of its start have ended");
}

static void look_at(struct oversight *oversight, struct resource *resource,
                    struct footprint *footprint)
{
	const struct runner *runner = oversight->runner;
	const struct instance *instance = instance_at(runner, resource->instance);
	struct watch *watch = &oversight->watches[resource->instance];
	const struct instant now = platform_now();
	if (instance->now.state != INSTANCE_UP)
		return;
	const bool is_away = instance->is_seen_down;
	const bool is_maintained =
	    instant_before(now, instance_maintained_until(&runner->table.instances, instance)) ||
	    instant_before(now, watch->reload_until);
	/* An operator may recreate the containers in the meantime. */
	footprint->phase = (is_away || is_maintained) && footprint->work != WORK_NONE
	                       ? FOOTPRINT_STARTING
	                       : FOOTPRINT_UP;
	if (watch->was_away && !is_away && is_unit(resource))
		watch->has_processes = script_has_processes(resource);
	watch->was_away = is_away;
	if (is_away) {
		watch->misses = watch->empties = 0;
		watch->doubt[0] = '\0';
	} else if (needs_watch(oversight, resource)) {
		judge(oversight, resource, footprint, is_maintained);
	}
}

static void look_again(struct oversight *oversight)
{
	if (!oversight->is_looking)
		timer_set(oversight->timer, span_ms(LOOK_MS));
	oversight->is_looking = true;
}

static void on_look(void *context)
{
	struct oversight *oversight = context;
	struct runner *runner = oversight->runner;
	bool is_scanned = false;
	oversight->is_looking = false;
	for (uint8_t i = 0; i < runner->context.config->resource_count; i++) {
		struct footprint *footprint = footprint_of(oversight, runner->resources[i]);
		if (footprint == NULL ||
		    (footprint->phase == FOOTPRINT_IDLE && footprint->count == 0))
			continue;
		if (!is_scanned && (footprint->work != WORK_NONE || footprint->count > 0)) {
			(void)footprints_scan(oversight->footprints);
			is_scanned = true;
		}
		look_again(oversight);
		look_at(oversight, runner->resources[i], footprint);
	}
}

/* --- the runner's operations */

/* Begins to watch a resource that is up, and returns what its stop has to end. */
static enum footprint_work begin_watch(struct oversight *oversight, const struct resource *resource)
{
	struct watch *watch = &oversight->watches[resource->instance];
	*watch =
	    (struct watch){.last_lifetime = watch->last_lifetime, .reload_until = INSTANT_PAST};
	look_again(oversight);
	if (is_unit(resource) && !may_be_hollow(oversight, resource))
		return WORK_NONE;
	watch->has_processes = script_has_processes(resource);
	watch->is_managed = !watch->has_processes && resource->mark.main_pid != 0;
	if (!watch->has_processes && !watch->is_managed)
		return WORK_ANY;
	return is_unit(resource) && resource->mark.stop_limit.ns == 0 ? WORK_NONE : WORK_PROCESSES;
}

/* Tells the status at once if there is nothing to watch. */
static void describe_start(struct oversight *oversight, const struct resource *resource,
                           const struct footprint *footprint)
{
	struct watch *watch = &oversight->watches[resource->instance];
	if (needs_watch(oversight, resource) && !watch->has_processes)
		describe(watch, resource, count_containers(oversight, footprint));
}

void oversight_adopt(struct oversight *oversight)
{
	for (uint8_t i = 0;
	     oversight != NULL && i < oversight->runner->context.config->resource_count; i++) {
		const struct resource *resource = oversight->runner->resources[i];
		struct footprint *footprint = footprint_of(oversight, resource);
		if (footprint == NULL)
			continue;
		const enum script_phase phase = ((const struct script *)resource->kind)->phase;
		if (phase == SCRIPT_STARTING)
			oversight_start(oversight, resource);
		if (phase != SCRIPT_RUNNING)
			continue;
		footprint_adopt(oversight->footprints, footprint, begin_watch(oversight, resource));
		oversight->watches[i].has_processes |= footprint->work == WORK_PROCESSES;
		describe_start(oversight, resource, footprint);
	}
}

void oversight_start(struct oversight *oversight, const struct resource *resource)
{
	struct footprint *footprint = footprint_of(oversight, resource);
	if (footprint == NULL || (is_unit(resource) && !may_be_hollow(oversight, resource)))
		return;
	footprint_starts(oversight->footprints, footprint);
	look_again(oversight);
}

void oversight_reload(struct oversight *oversight, const struct resource *resource)
{
	struct footprint *footprint = footprint_of(oversight, resource);
	if (footprint == NULL || footprint->work == WORK_NONE)
		return;
	oversight->watches[resource->instance].reload_until =
	    instant_plus(platform_now(), resource_times(resource).start);
	footprint->phase = FOOTPRINT_STARTING;
}

bool oversight_sees_container(const struct footprint *footprint)
{
	for (int i = 0; footprint != NULL && i < footprint->count; i++)
		if (footprint->containers[i].runs)
			return true;
	return false;
}

void oversight_stop(struct oversight *oversight, struct resource *resource)
{
	struct footprint *footprint = footprint_of(oversight, resource);
	if (footprint == NULL)
		return;
	footprint_stops(oversight->footprints, footprint);
	((struct script *)resource->kind)->is_sweeping =
	    is_unit(resource) && resource->stop_mode == STOP_STRAY &&
	    (footprint->owes_stop || oversight_sees_container(footprint));
}

/* Returns whether a failed stop after a reboot may only mean that there was nothing to stop: the
 * resource has started no container, and either its status command is there to tell, or its work
 * was processes. */
static bool is_stop_needless(const struct resource *resource, const struct footprint *footprint)
{
	for (int i = 0; i < footprint->count; i++)
		if (!footprint->containers[i].is_suspect)
			return false;
	return footprint->work == WORK_PROCESSES ||
	       (!is_unit(resource) && !script_is_constant(&resource->config->status));
}

void oversight_report(struct oversight *oversight, const struct resource *resource,
                      enum kind_report report)
{
	struct footprint *footprint = footprint_of(oversight, resource);
	if (footprint == NULL || report == REPORT_FAILED)
		return;
	if (report == REPORT_UP) {
		if (resource->recorded != NULL || footprint->phase == FOOTPRINT_STOPPING)
			return;
		footprint_is_up(oversight->footprints, footprint, begin_watch(oversight, resource));
		describe_start(oversight, resource, footprint);
		return;
	}
	/* A refused start has done nothing, but a start or a stop is sure to follow. */
	if (report == REPORT_REFUSED) {
		footprint->phase = FOOTPRINT_IDLE;
		return;
	}
	const bool has_failed =
	    resource->stop_mode == STOP_STRAY && resource->stray_problem[0] != '\0';
	const bool was_owed = footprint->owes_stop;
	footprint_stopped(oversight->footprints, footprint, !has_failed);
	if (footprint->owes_stop && is_stop_needless(resource, footprint))
		footprint_set_work(oversight->footprints, footprint, WORK_NONE);
	if (was_owed && !has_failed)
		log_write(resource->context->log, LEVEL_INFO,
		          "resource %s: stopped, because this host went down while it was up",
		          resource->config->name);
	look_again(oversight);
}

void oversight_clear(struct oversight *oversight, const struct resource *resource)
{
	struct footprint *footprint = footprint_of(oversight, resource);
	if (footprint == NULL || !footprint->owes_stop)
		return;
	log_write(resource->context->log, LEVEL_WARNING,
	          "resource %s: now counts as down, because an operator ran `failoverd clear`",
	          resource->config->name);
	footprint_set_work(oversight->footprints, footprint, WORK_NONE);
}

const char *oversight_doubt(const struct oversight *oversight, const struct resource *resource)
{
	return footprint_of(oversight, resource) != NULL &&
	               instance_at(oversight->runner, resource->instance)->now.state == INSTANCE_UP
	           ? oversight->watches[resource->instance].doubt
	           : "";
}

const struct footprint *oversight_footprint(const struct oversight *oversight, const char *name)
{
	return oversight != NULL ? footprint_find(oversight->footprints, name) : NULL;
}

/* --- opening */

enum code oversight_open(struct oversight **oversight, struct runner *runner, const char *state_dir,
                         struct error *error)
{
	struct footprints *footprints = NULL;
	const enum code code = footprints_open(&footprints, &runner->context, state_dir, error);
	if (footprints == NULL)
		return code;
	struct oversight *made = calloc(1, sizeof *made + runner->context.config->resource_count *
	                                                      sizeof *made->watches);
	if (made == NULL ||
	    (made->timer = timer_open(runner->context.loop, on_look, made)) == NULL) {
		footprints_close(footprints);
		free(made);
		return error_set(error, CODE_SYSTEM, "out of memory");
	}
	made->runner = runner;
	made->footprints = footprints;
	made->can_see = footprints_scan(footprints);
	look_again(made);
	*oversight = made;
	return CODE_OK;
}

void oversight_close(struct oversight *oversight)
{
	if (oversight == NULL)
		return;
	timer_close(oversight->timer);
	footprints_close(oversight->footprints);
	free(oversight);
}
