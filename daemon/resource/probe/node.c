/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Turns the results of the probes of a node into a penalty, or into its fitness.
 */
#include "daemon/resource/probe/node.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/probe.h"
#include "config/text.h"
#include "daemon/resource/orphan.h"
#include "daemon/resource/probe/run.h"

struct entry {
	struct node_probes *all;
	const struct config_probe *config;
	struct probe_run *run; /* owned */
	struct probe_count count;
	bool has_result;
	char why[DETAIL_BYTES]; /* the failure that took the probe down */
};

/* Whether the system that a `follow` resource follows is on this node. Other resources stay at
 * PRESENCE_ASSUMED. */
enum presence {
	PRESENCE_ASSUMED, /* the followed system has not been missed since this worker started */
	PRESENCE_ABSENT,  /* the followed system is not here, so the probes do not run */
	/* the followed system has arrived; the node is unfit until the probes succeed */
	PRESENCE_ARRIVED,
};

struct node_probes {
	enum presence presence;
	struct resource *resource;
	struct resource_ops ops;         /* the kind's operations, some of them wrapped */
	const struct resource_ops *kind; /* the kind's original operations */
	struct account accounts[PROBE_KINDS];
	bool is_adopted;  /* the resource was up under an earlier worker */
	bool is_starting; /* the resource's start waits for the probes without a weight */
	uint8_t count;
	struct entry entries[CONFIG_RESOURCE_PROBES_MAX];
};

static bool ranks(const struct node_probes *all)
{
	return all->resource->config->probe_weight > 0;
}

/* Sets the resource's fitness. `why` describes the probe that is down, or is "". The resource's
 * name is added, because a role may have several resources with similar probes. */
static void set_fitness(struct resource *resource, const char *why)
{
	char named[DETAIL_BYTES] = "";
	if (why[0] != '\0')
		text_append(named, sizeof named, "%s: %s", resource->config->name, why);
	resource_set_fit(resource, why[0] == '\0', named);
}

/* Derives the penalty and the fitness from the probes. One probe that is down decides, even while
 * others have no result. */
static void conclude(struct node_probes *all)
{
	struct resource *resource = all->resource;
	const char *why = "";
	uint16_t penalty = 0;
	for (uint8_t i = all->count; all->presence != PRESENCE_ABSENT && i-- > 0;) {
		if (!all->entries[i].has_result)
			penalty = PENALTY_UNKNOWN;
		else if (!all->entries[i].count.is_up)
			why = all->entries[i].why;
	}
	if (why[0] != '\0')
		penalty = resource->config->probe_weight;
	else if (penalty == PENALTY_UNKNOWN && all->presence == PRESENCE_ARRIVED)
		why = "the resource's probes have not succeeded on this node yet";
	if (!ranks(all) && all->presence != PRESENCE_ABSENT)
		set_fitness(resource, why);
	if (penalty != resource->penalty ||
	    (ranks(all) && strcmp(why, resource->penalty_why) != 0)) {
		resource->penalty = penalty;
		(void)snprintf(resource->penalty_why, DETAIL_BYTES, "%s", ranks(all) ? why : "");
		resource->listener->penalty(resource);
	}
	if (all->is_starting && resource->is_fit && penalty == 0) {
		all->is_starting = false;
		all->kind->start(resource);
	}
}

static void report_obstacle(const struct node_probes *all)
{
	const char *why = "";
	for (uint8_t i = 0; i < all->count && why[0] == '\0'; i++)
		why = probe_run_obstacle(all->entries[i].run);
	resource_set_unmonitored(all->resource, MONITOR_PROBES, why);
}

/* Counts a probe's result. The first run decides, so that a node soon knows its fitness. But an
 * owner must not lose its role to a single failure just because its worker is new.
 *
 * A probe that cannot run leaves the last result in force, and the role where it is. With neither a
 * result nor the role, the node has not shown that it can run the role, and the run counts as a
 * failure. */
static void on_answered(void *context, enum probe_result result, const char *reason)
{
	struct entry *entry = context;
	const bool has_succeeded = reason == NULL, was_up = entry->count.is_up;
	report_obstacle(entry->all);
	if (result == PROBE_CANNOT_RUN && (entry->has_result || entry->all->is_adopted)) {
		entry->has_result = true;
		conclude(entry->all);
		return;
	}
	(void)probe_count_add(&entry->count, has_succeeded);
	if (!entry->has_result && !entry->all->is_adopted)
		entry->count =
		    (struct probe_count){entry->count.rise, entry->count.fall, has_succeeded, 0};
	entry->has_result |= has_succeeded || !entry->count.is_up;
	if (was_up && !entry->count.is_up)
		(void)snprintf(entry->why, sizeof entry->why, "probe %s failed: %s",
		               probe_name(entry->config).text, reason);
	conclude(entry->all);
}

/* Does nothing, because nothing waits for a node probe's processes to exit. */
static void on_gone(void *context)
{
	(void)context;
}

/* Restarts the probes as at the start of a resource, so that runs follow each other quickly at
 * first. */
static void begin_anew(struct node_probes *all)
{
	all->presence = PRESENCE_ARRIVED;
	for (uint8_t i = 0; i < all->count; i++) {
		struct entry *entry = &all->entries[i];
		entry->has_result = false;
		entry->count.is_up = true;
		entry->count.in_row = 0;
		probe_run_begin(entry->run, false);
	}
}

void node_probes_set_presence(struct resource *resource, bool is_here, const char *why)
{
	struct node_probes *all = resource->node_probes;
	if (all == NULL || ranks(all)) {
		resource_set_fit(resource, is_here, why);
		return;
	}
	if (!is_here) {
		all->presence = PRESENCE_ABSENT;
		all->is_adopted = false;
		for (uint8_t i = 0; i < all->count; i++)
			(void)probe_run_end(all->entries[i].run);
		report_obstacle(all);
		resource_set_fit(resource, false, why);
	} else if (all->presence == PRESENCE_ABSENT) {
		begin_anew(all);
	}
	conclude(all);
}

static enum code probed_adopt(struct resource *resource, enum found *found, struct error *error)
{
	resource->node_probes->is_adopted = true;
	return resource->node_probes->kind->adopt(resource, found, error);
}

static void barred_start(struct resource *resource)
{
	resource->node_probes->is_starting = true;
	conclude(resource->node_probes);
}

static void barred_stop(struct resource *resource)
{
	resource->node_probes->is_starting = false;
	resource->node_probes->kind->stop(resource);
}

static void barred_kill(struct resource *resource, struct span limit)
{
	resource->node_probes->is_starting = false;
	resource->node_probes->kind->kill(resource, limit);
}

static void free_all(struct node_probes *all)
{
	for (uint8_t i = 0; i < all->count; i++)
		probe_run_close(all->entries[i].run);
	free(all);
}

static void probed_close(struct resource *resource)
{
	struct node_probes *all = resource->node_probes;
	all->kind->close(resource);
	free_all(all);
}

static enum code open_entries(struct node_probes *all, struct error *error)
{
	struct resource *resource = all->resource;
	const struct config *config = resource->context->config;
	const uint8_t index = (uint8_t)(resource->config - config->resources);
	const struct config_probe *probe = NULL;
	while ((probe = probe_next(config, index, probe)) != NULL) {
		struct entry *entry = &all->entries[all->count];
		entry->all = all;
		entry->config = probe;
		entry->count = (struct probe_count){.rise = (uint8_t)resource->config->probe_rise,
		                                    .fall = (uint8_t)resource->config->probe_fall,
		                                    .is_up = true};
		entry->run = probe_run_open(&(struct probe_run_options){
		    .resource = resource,
		    .probe = probe,
		    .account = probe_account(&all->accounts[probe->kind], resource, probe->kind),
		    .what = probe_parts[all->count].what,
		    .answered = on_answered,
		    .gone = on_gone,
		    .context = entry});
		if (entry->run == NULL)
			return error_set(error, CODE_SYSTEM, "out of memory");
		all->count++;
	}
	return CODE_OK;
}

static void begin(struct node_probes *all)
{
	struct resource *resource = all->resource;
	all->kind = resource->ops;
	all->ops = *resource->ops;
	all->ops.adopt = probed_adopt;
	all->ops.close = probed_close;
	if (!ranks(all)) {
		all->ops.start = barred_start;
		all->ops.stop = barred_stop;
		all->ops.kill = barred_kill;
	}
	resource->ops = &all->ops;
	resource->node_probes = all;
	resource->penalty = PENALTY_UNKNOWN;
	for (uint8_t i = 0; i < all->count; i++)
		probe_run_begin(all->entries[i].run, true);
}

enum code node_probes_open(struct resource *resource, struct error *error)
{
	struct node_probes *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->resource = resource;
	enum code code = open_entries(made, error);
	if (code == CODE_OK)
		code = resource->ops->open(resource, error);
	if (code == CODE_OK)
		begin(made);
	else
		free_all(made);
	return code;
}
