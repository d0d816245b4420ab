/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Rules about watchdog, fence agents and resources.
 */
#include "config/rules_layers.h"

#include <stdio.h>
#include <string.h>

#include "config/fences.h"
#include "config/fit.h"
#include "config/hook.h"
#include "config/probe.h"
#include "config/type.h"

enum { LEASE_PROBES = 4 };

static bool watchdog_does_not_fit(const struct config *config, struct evidence *evidence)
{
	struct span timeout;
	struct error error;
	if (fit_watchdog(config->setup.timing, config->watchdog_timeout, &timeout, &error) ==
	    CODE_OK)
		return false;
	note(evidence, 'x', error.text);
	return true;
}

bool required_watchdog_does_not_fit(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	return config->watchdog == USE_REQUIRED && watchdog_does_not_fit(config, evidence);
}

bool wanted_watchdog_does_not_fit(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	return config->watchdog == USE_AUTO && watchdog_does_not_fit(config, evidence);
}

static bool has_fence(const struct config *config, uint8_t member, unsigned turn)
{
	for (uint8_t i = 0; i < config->fence_count; i++)
		if (config->fences[i].member == member && config->fences[i].turn == turn)
			return true;
	return false;
}

bool fence_turn_is_missing(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	const struct config_fence *fence = &config->fences[on->a->index];
	unsigned before = fence->turn - 1U;
	char name[FENCE_NAME_BYTES + 8];
	if (before == 0 || has_fence(config, fence->member, before))
		return false;
	const char *node = config->setup.members[fence->member].name;
	if (before == 1)
		note(evidence, 'x', node);
	else {
		snprintf(name, sizeof name, "%s %u", node, before);
		note(evidence, 'x', name);
	}
	return true;
}

bool fence_is_unused(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	uint8_t member = config->fences[on->a->index].member;
	note(evidence, 'x', config->setup.members[member].name);
	const bool is_asked = fences_for_status(config, member) == &config->fences[on->a->index];
	for (uint8_t i = 0; i < config->setup.role_count; i++) {
		const struct setup_role *role = &config->setup.roles[i];
		if ((role->fences || (role->on_proof && is_asked)) &&
		    setup_role_lists(role, member))
			return false;
	}
	return !config->setup.is_pair;
}

bool fence_is_missing(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	const struct setup_role *role = &config->setup.roles[on->a->index];
	if (!role->fences)
		return false;
	for (uint8_t i = 0; i < role->node_count; i++)
		if (!has_fence(config, role->nodes[i], 1))
			note(evidence, 'x', config->setup.members[role->nodes[i]].name);
	return *evidence->text[0] != '\0';
}

bool proof_is_missing(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	const struct setup_role *role = &config->setup.roles[on->a->index];
	for (uint8_t i = 0; role->on_proof && i < role->node_count; i++)
		if (fences_for_status(config, role->nodes[i]) == NULL)
			note(evidence, 'x', config->setup.members[role->nodes[i]].name);
	return *evidence->text[0] != '\0';
}

/* The gate drops what speaks for an address. A MAC address of its own also sends without one, and
 * switches would learn the wrong port from that. */
static void note_unsilenced(const struct config *config, uint8_t role, struct evidence *evidence)
{
	char text[NAME_BYTES + 64];
	for (uint8_t i = 0; i < config->roles[role].resource_count; i++) {
		const struct config_resource *resource =
		    &config->resources[config->roles[role].resources[i]];
		if (type_is_address(resource) && !resource->mac_is_virtual)
			continue;
		snprintf(text, sizeof text, "the packet gate does not silence %s'%s'",
		         type_is_address(resource) ? "the virtual MAC address of " : "",
		         resource->name);
		note(evidence, 'x', text);
		return;
	}
}

bool gate_is_not_enough(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	const uint8_t role = on->a->index;
	if (!config->setup.roles[role].is_gated)
		return false;
	if (config->gate == USE_OFF)
		note(evidence, 'x', "[cluster] has gate = off");
	else if (config->setup.roles[role].fences)
		note(evidence, 'x', "with fence = before-takeover a takeover waits for fencing");
	else if (hook_limit(config, role).ns > 0)
		note(evidence, 'x', "the packet gate does not stop the command of notify_wait");
	else
		note_unsilenced(config, role, evidence);
	return *evidence->text[0] != '\0';
}

bool lease_has_no_probe(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	(void)evidence;
	return config->resources[on->a->index].probe_lease &&
	       probe_next(config, on->a->index, NULL) == NULL;
}

/* Two runs may lie between two successes without a failure, and one may fail. */
bool probes_are_too_slow(const struct subject *on, struct evidence *evidence)
{
	const struct config_resource *resource = &on->draft->config->resources[on->a->index];
	const struct span lease = on->draft->config->setup.timing.lease;
	note_span(evidence, 'x', resource->probe_interval);
	note_span(evidence, 'y', lease);
	note_span(evidence, 'z', span_divided(lease, LEASE_PROBES));
	return resource->probe_lease &&
	       span_times(resource->probe_interval, LEASE_PROBES).ns > lease.ns;
}

/* Else an answer that is in time for its probe comes too late for the lease. The default is no
 * longer than the interval. */
bool probe_outlasts_lease(const struct subject *on, struct evidence *evidence)
{
	const struct config_resource *resource = &on->draft->config->resources[on->a->index];
	const struct span lease = on->draft->config->setup.timing.lease;
	note_span(evidence, 'x', resource->probe_timeout);
	note_span(evidence, 'y', resource->probe_interval);
	note_span(evidence, 'z', lease);
	return resource->probe_lease && resource->probe_timeout.ns > 0 &&
	       span_plus(resource->probe_interval, resource->probe_timeout).ns >= lease.ns;
}

/* Between two successes lies an interval; the first may come right after the delays. */
bool start_is_too_slow(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	const struct config_resource *resource = &config->resources[on->a->index];
	struct span least = resource->ready_delay;
	if (probe_next(config, on->a->index, NULL) != NULL)
		least = span_plus(span_plus(least, resource->probe_delay),
		                  span_times(resource->probe_interval, resource->probe_rise - 1));
	note_span(evidence, 'x', least);
	note_span(evidence, 'y', resource->start_timeout);
	return resource->start_timeout.ns > 0 && least.ns >= resource->start_timeout.ns;
}

bool resource_is_unlisted(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	(void)evidence;
	for (uint8_t i = 0; i < config->setup.role_count; i++) {
		const struct config_role *role = &config->roles[i];
		if (memchr(role->resources, on->a->index, role->resource_count) != NULL)
			return false;
	}
	return true;
}
