/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Adds up the waits of the pollers and the reconciler. Resources may stop at the same time, but
 * need not, so their stops are added.
 */
#include "config/served_bound.h"

#include <string.h>

#include "config/probe.h"
#include "config/role.h"
#include "proto/base/backoff.h"
#include "proto/policy/disk_health.h"
#include "proto/policy/reach.h"

constexpr int HUNG_STOP_MS = 5000;
/* The delays of restarts in place, as in proto/resource/lifecycle.c. */
constexpr int RESTART_FIRST_MS = 200;
constexpr int RESTART_LAST_MS = 5000;

struct terms {
	const struct config *config;
	const struct resource_advice *advice;
	uint64_t family; /* the roles that `with` ties together, which stop together */
};

static uint8_t index_of(const struct config *config, const struct config_resource *resource)
{
	return (uint8_t)(resource - config->resources);
}

static bool has_probe(const struct config *config, const struct config_resource *resource)
{
	return resource->probe_weight == 0 &&
	       probe_next(config, index_of(config, resource), nullptr) != nullptr;
}

static bool is_program(const struct config_resource *resource)
{
	return resource->type == RESOURCE_PROCESS || resource->type == RESOURCE_SERVICE ||
	       resource->type == RESOURCE_SCRIPT || resource->type == RESOURCE_OCF;
}

/* Returns the role and all that follow it, directly or not. */
static uint64_t followers_of(const struct setup *setup, uint8_t role)
{
	uint64_t roles = UINT64_C(1) << role;

	for (uint64_t before = 0; before != roles;) {
		before = roles;
		for (uint8_t r = 0; r < setup->role_count; r++)
			if ((setup->roles[r].with & roles) != 0)
				roles |= UINT64_C(1) << r;
	}
	return roles;
}

static uint64_t family_of(const struct setup *setup, uint8_t role)
{
	uint64_t family = 0;

	for (uint8_t r = 0; r < setup->role_count; r++)
		if (set_has(followers_of(setup, r), role))
			family |= followers_of(setup, r);
	return family;
}

static struct action_times times_with(const struct terms *terms,
                                      const struct config_resource *resource)
{
	return times_of(resource, &terms->advice[index_of(terms->config, resource)].times);
}

/* --- stops */

struct span served_hung_stop(const struct config *config, const struct config_resource *resource)
{
	const uint64_t roles = roles_listing(config, index_of(config, resource));
	struct span limit = span_longer(span_ms(HUNG_STOP_MS), config->setup.timing.release);

	for (uint8_t r = 0; r < config->setup.role_count; r++)
		if (set_has(roles, r))
			limit = span_longer(limit, config->roles[r].release);
	return limit;
}

/* The daemon itself ends the other types, whatever the state of the host's disks and programs. */
static struct span stop_of(const struct terms *terms, const struct config_resource *resource)
{
	return is_program(resource) || resource->type == RESOURCE_REPLICATED ||
	               resource->type == RESOURCE_DNS
	           ? times_with(terms, resource).stop
	           : (struct span){};
}

static struct span stop_after_failure(const struct terms *terms,
                                      const struct config_resource *resource)
{
	const struct config *config = terms->config;
	const bool is_killable = resource->type == RESOURCE_PROCESS ||
	                         (resource->type == RESOURCE_SERVICE &&
	                          resource->kill_suffices != KILL_DOES_NOT_SUFFICE &&
	                          !terms->advice[index_of(config, resource)].needs_stop_command);

	if (!is_killable)
		return stop_of(terms, resource);
	/* Without a probe, such a resource fails by exiting. */
	return has_probe(config, resource)
	           ? span_shorter(stop_of(terms, resource), served_hung_stop(config, resource))
	           : (struct span){};
}

/* Adds the stops of the resources of `roles`, except for the first `skipped` ones of `role`. */
static struct span stops_of(const struct terms *terms, uint64_t roles, uint8_t role,
                            uint8_t skipped)
{
	const struct config *config = terms->config;
	struct span sum = {};

	for (uint8_t i = 0; i < config->resource_count; i++)
		if ((roles_listing(config, i) & roles) != 0 &&
		    memchr(config->roles[role].resources, i, skipped) == nullptr)
			sum = span_plus(sum, stop_of(terms, &config->resources[i]));
	return sum;
}

static struct span release_of(const struct terms *terms, uint8_t role)
{
	struct span sum = stops_of(terms, terms->family, role, 0);

	for (uint8_t r = 0; r < terms->config->setup.role_count; r++)
		if (set_has(terms->family, r))
			sum = span_plus(sum, hook_limit(terms->config, r));
	return sum;
}

/* --- noticing */

/* The slowest case is a wrong answer just before each timeout, because a run that times out is
 * repeated at once. */
static struct span probe_notice(const struct config_resource *resource)
{
	const struct span interval = resource->probe_interval, timeout = probe_time_limit(resource);

	return span_plus(span_plus(interval, timeout),
	                 span_times(span_longer(interval, timeout), resource->probe_fall - 1));
}

/* A service manager reports a failure at once. */
static struct span status_notice(const struct terms *terms, const struct config_resource *resource)
{
	const struct action_times times = times_with(terms, resource);

	if (resource->type == RESOURCE_SERVICE ||
	    (resource->status.word_count == 0 && resource->type != RESOURCE_REPLICATED))
		return (struct span){};
	return span_times(span_plus(times.interval, times.status), resource->status_fall);
}

static struct served_failure failure_of(const struct terms *terms, uint8_t role, uint8_t place)
{
	const struct config *config = terms->config;
	const struct config_resource *resource =
	    &config->resources[config->roles[role].resources[place]];
	const bool is_of_node =
	    type_at(resource->type)->is_inert || resource->type == RESOURCE_FOLLOW;
	const struct span dependents =
	    resource->restart_dependents
		? stops_of(terms, followers_of(&config->setup, role), role, place + 1)
		: (struct span){};
	struct served_failure way = {
	    .resource = resource,
	    .notice =
		span_longer(status_notice(terms, resource),
	                    has_probe(config, resource) ? probe_notice(resource) : (struct span){}),
	    .stop = stop_after_failure(terms, resource),
	    .restarts = is_of_node ? 0 : resource->restarts,
	    .others = {release_of(terms, role).ns - stop_of(terms, resource).ns}};
	const struct span round = span_plus(way.notice, way.stop);

	for (unsigned i = 0; i < way.restarts; i++)
		way.between =
		    span_plus(span_plus(way.between, dependents),
		              backoff(span_ms(RESTART_FIRST_MS), span_ms(RESTART_LAST_MS), i));
	const struct span restarting = span_plus(span_times(round, way.restarts), way.between);

	way.may_stay = way.restarts > 0 && restarting.ns >= resource->restart_window.ns;
	way.total = span_plus(span_plus(restarting, round), way.others);
	return way;
}

static void add_role(struct served_bound *bound, const struct terms *terms, uint8_t role)
{
	const struct config *config = terms->config;

	for (uint8_t place = 0; place < config->roles[role].resource_count; place++) {
		const struct config_resource *resource =
		    &config->resources[config->roles[role].resources[place]];
		const struct served_failure way = failure_of(terms, role, place);

		if (type_is_address(resource))
			bound->port = reach_verdict(config->setup.timing);
		else
			bound->disk = span_ms(DISK_VERDICT_MS);
		if (config_is_critical(config, role, place) &&
		    (bound->failure.resource == nullptr || way.total.ns > bound->failure.total.ns))
			bound->failure = way;
	}
}

struct served_bound served_bound(const struct config *config, uint8_t role,
                                 const struct resource_advice *advice, struct span takeover)
{
	const struct terms terms = {config, advice, family_of(&config->setup, role)};
	struct served_bound bound = {.stops = release_of(&terms, role)};

	for (uint8_t r = 0; r < config->setup.role_count; r++)
		if (set_has(terms.family, r))
			add_role(&bound, &terms, r);
	const struct span handing_over =
	    span_plus(span_longer(bound.disk, bound.port), bound.stops);

	bound.total = span_plus(span_longer(handing_over, bound.failure.total), takeover);
	return bound;
}

const struct config_resource *served_unprobed(const struct config *config, uint8_t role)
{
	const struct config_resource *found = nullptr;

	for (uint8_t place = 0; place < config->roles[role].resource_count; place++) {
		const struct config_resource *resource =
		    &config->resources[config->roles[role].resources[place]];

		if (!config_is_critical(config, role, place))
			continue;
		if (resource->type == RESOURCE_REPLICATED || has_probe(config, resource))
			return nullptr;
		/* The last program usually serves, and the others prepare for it. */
		if (is_program(resource))
			found = resource;
	}
	return found;
}
