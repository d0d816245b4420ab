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
#include "daemon/resource/probe/run.h"

struct entry {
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
	struct probe_set set;
	bool is_adopted; /* the resource was up under an earlier worker */
	struct entry entries[CONFIG_RESOURCE_PROBES_MAX]; /* indexed like set.runs */
};

static bool ranks(const struct node_probes *all)
{
	return all->set.resource->config->probe_weight > 0;
}

/* Sets the resource's fitness. `why` describes the probe that is down, or is "". The resource's
 * name is added, because a role may have several resources with similar probes. */
static void set_fitness(struct resource *resource, const char *why)
{
	char named[DETAIL_BYTES] = "";
	if (why[0] != '\0')
		text_append(named, sizeof named, "%s: %s", resource->config->name, why);
	resource_object(resource, OBJECTOR_PROBES, why[0] == '\0' ? nullptr : named);
}

/* Derives the penalty and the fitness from the probes. One probe that is down decides, even while
 * others have no result. */
static void conclude(struct node_probes *all)
{
	struct resource *resource = all->set.resource;
	const char *why = "";
	uint16_t penalty = 0;
	for (uint8_t i = all->set.count; all->presence != PRESENCE_ABSENT && i-- > 0;) {
		if (!all->entries[i].has_result)
			penalty = PENALTY_UNKNOWN;
		else if (!all->set.runs[i].count.is_up)
			why = all->entries[i].why;
	}
	if (why[0] != '\0')
		penalty = resource->config->probe_weight;
	else if (penalty == PENALTY_UNKNOWN && all->presence == PRESENCE_ARRIVED)
		why = "the resource's probes have not succeeded on this node yet";
	if (!ranks(all))
		set_fitness(resource, why);
	if (penalty != resource->penalty ||
	    (ranks(all) && strcmp(why, resource->penalty_why) != 0)) {
		resource->penalty = penalty;
		(void)snprintf(resource->penalty_why, DETAIL_BYTES, "%s", ranks(all) ? why : "");
		resource->listener->penalty(resource);
	}
	resource->listener->proceed(resource);
}

/* Counts a probe's result. The first run decides, so that a node soon knows its fitness. But an
 * owner must not lose its role to a single failure just because its worker is new.
 *
 * A probe that cannot run leaves the last result in force, and the role where it is. With neither a
 * result nor the role, the node has not shown that it can run the role, and the run counts as a
 * failure. */
static void on_answered(struct resource *resource, uint8_t index, enum polling_result result,
                        const char *reason)
{
	struct node_probes *all = resource->node_probes;
	struct entry *entry = &all->entries[index];
	struct probe_run *run = &all->set.runs[index];
	const bool has_succeeded = result == RUN_SUCCEEDED, was_up = run->count.is_up;
	if (result == RUN_MISSED && (entry->has_result || all->is_adopted)) {
		entry->has_result = true;
		conclude(all);
		return;
	}
	if (entry->has_result || all->is_adopted)
		(void)polling_count_add(&run->count, has_succeeded);
	else
		polling_count_set(&run->count, has_succeeded);
	entry->has_result |= has_succeeded || !run->count.is_up;
	if (was_up && !run->count.is_up)
		(void)snprintf(entry->why, sizeof entry->why, "probe %s failed: %s",
		               probe_name(run->config).text, reason);
	conclude(all);
}

/* Restarts the probes as at the start of a resource, so that runs follow each other quickly at
 * first. */
static void note_arrival(struct node_probes *all)
{
	all->presence = PRESENCE_ARRIVED;
	for (uint8_t i = 0; i < all->set.count; i++) {
		all->entries[i].has_result = false;
		polling_count_set(&all->set.runs[i].count, true);
	}
	probe_set_begin(&all->set, false);
}

/* The probes object before the kind stops objecting, and the other way round, so that the node is
 * never fit for a moment in between. */
void node_probes_set_presence(struct resource *resource, bool is_here, const char *why)
{
	struct node_probes *all = resource->node_probes;
	if (all == nullptr || ranks(all)) {
		resource_set_fit(resource, is_here, why);
		return;
	}
	if (!is_here) {
		all->presence = PRESENCE_ABSENT;
		all->is_adopted = false;
		probe_set_end(&all->set);
		resource_set_fit(resource, false, why);
	} else if (all->presence == PRESENCE_ABSENT) {
		note_arrival(all);
		conclude(all);
		resource_set_fit(resource, true, "");
	}
	conclude(all);
}

void node_probes_note_adoption(struct node_probes *all)
{
	all->is_adopted = true;
}

bool node_probes_delay_start(const struct node_probes *all)
{
	return !ranks(all) && (!all->set.resource->is_fit || all->set.resource->penalty != 0);
}

void node_probes_close(struct node_probes *all)
{
	if (all != nullptr)
		probe_set_close(&all->set);
	free(all);
}

enum code node_probes_open(struct resource *resource, struct error *error)
{
	struct node_probes *all = calloc(1, sizeof *all);
	if (all == nullptr)
		return error_set(error, CODE_SYSTEM, "out of memory");
	resource->node_probes = all;
	resource->penalty = PENALTY_UNKNOWN;
	all->set.resource = resource;
	all->set.answered = on_answered;
	TRY(probe_set_open(&all->set, error));
	probe_set_begin(&all->set, true);
	return CODE_OK;
}
