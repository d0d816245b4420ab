/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Derives from the probe keys how long a node must be better before a role moves there.
 */
#include "config/ranking.h"

#include "config/local.h"
#include "config/probe.h"
#include "config/resource_type.h"

/* Returns the longest time between the moments at which two nodes notice the same change. One node
 * may begin a probe run at once and get its answers without delay. The other node has just begun a
 * run, and each of its runs takes the whole timeout. */
static struct span skew_of(const struct config_resource *resource)
{
	const struct span interval = resource->probe_interval, limit = probe_time_limit(resource);
	const struct span overrun = {limit.ns > interval.ns ? limit.ns - interval.ns : 0};
	const uint16_t runs = resource->probe_rise > resource->probe_fall ? resource->probe_rise
	                                                                  : resource->probe_fall;
	return span_plus(span_plus(interval, limit), span_times(overrun, runs));
}

/* Returns the least time from a change until the start of the last of the `runs` probe runs that
 * are needed to notice the change. */
static struct span delay_of(const struct config_resource *resource, uint16_t runs)
{
	return span_times(resource->probe_interval, runs - 1);
}

/* Returns the penalty_wait of resource `index` in the role. Nodes may have different probe
 * settings, so the slowest node is compared with the fastest. */
static struct span wait_for(struct config *config, const struct setup_role *role, uint8_t index)
{
	int64_t first[2] = {INT64_MAX, INT64_MAX}, last[2] = {0, 0}, wait = 0;
	for (uint8_t n = 0; n < role->node_count; n++) {
		struct config_resource on;
		local_resolve(config, index, role->nodes[n], &on);
		for (unsigned i = 0; i < 2 && on.probe_weight > 0; i++) {
			const int64_t early =
			    delay_of(&on, i == 0 ? on.probe_rise : on.probe_fall).ns;
			const int64_t late = early + skew_of(&on).ns;
			first[i] = early < first[i] ? early : first[i];
			last[i] = late > last[i] ? late : last[i];
			wait = last[i] - first[i] > wait ? last[i] - first[i] : wait;
		}
	}
	return (struct span){wait};
}

void ranking_find(struct config *config)
{
	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		struct setup_role *role = &config->setup.roles[r];
		for (uint8_t i = 0; i < config->roles[r].resource_count; i++) {
			const uint8_t index = config->roles[r].resources[i];
			if (probe_next(config, index, NULL) == NULL)
				continue;
			const struct span wait = wait_for(config, role, index);
			role->probes_nodes |=
			    wait.ns > 0 || probe_is_of_node(&config->resources[index]);
			if (wait.ns > role->penalty_wait.ns)
				role->penalty_wait = wait;
			if (wait.ns > config->resources[index].penalty_wait.ns)
				config->resources[index].penalty_wait = wait;
		}
	}
}
