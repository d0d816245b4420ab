/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The table of resource types, and the time limits of their actions.
 */
#include "config/resource_type.h"

#include <assert.h>
#include <stddef.h>
#include <string.h>

#include "config/digest.h"
#include "config/dns.h"
#include "config/health_port.h"
#include "config/ocf.h"
#include "config/probe.h"
#include "config/replicated.h"
#include "config/route.h"
#include "config/service.h"
#include "config/vip.h"

enum { OPTIONAL = false, REQUIRED = true };

const char TYPE_ADVISED[] = "as the agent advises";
const char TYPE_OF_UNIT[] = "as the unit allows";

static const struct type types[RESOURCE_TYPES] = {
    [RESOURCE_VIP] = {.word = "vip",
                      .is_address = true,
                      .identity = digest_address,
                      .rules = address_rules,
                      .keys = {{"address", REQUIRED},
                               {"interface", OPTIONAL},
                               {"track", OPTIONAL},
                               {"vlan", OPTIONAL},
                               {"mac", OPTIONAL},
                               {"tickle", OPTIONAL}},
                      .defaults = {{"start_timeout", "5s"},
                                   {"stop_timeout", "5s"},
                                   {"restart_dependents", "no"}}},
    [RESOURCE_PROCESS] = {.word = "process",
                          .identity = digest_program,
                          .keys = {{"command", REQUIRED},
                                   {"user", OPTIONAL},
                                   {"directory", OPTIONAL},
                                   {"environment", OPTIONAL},
                                   {"accept_overlap", OPTIONAL},
                                   {"disks", OPTIONAL},
                                   {"stop_signal", OPTIONAL},
                                   {"reload_signal", OPTIONAL},
                                   {"ready", OPTIONAL},
                                   {"ready_delay", OPTIONAL},
                                   {"memory_max", OPTIONAL},
                                   {"tasks_max", OPTIONAL},
                                   {"everywhere", OPTIONAL}}},
    [RESOURCE_SCRIPT] = {.word = "script",
                         .identity = digest_program,
                         .keys = {{"start", REQUIRED},
                                  {"stop", REQUIRED},
                                  {"reload", OPTIONAL},
                                  {"status", OPTIONAL},
                                  {"standby", OPTIONAL},
                                  {"disks", OPTIONAL},
                                  {"everywhere", OPTIONAL},
                                  {"stray", OPTIONAL},
                                  {"kill_suffices", OPTIONAL},
                                  {"accept_overlap", OPTIONAL},
                                  {"status_interval", OPTIONAL},
                                  {"status_timeout", OPTIONAL},
                                  {"status_fall", OPTIONAL},
                                  {"user", OPTIONAL},
                                  {"directory", OPTIONAL},
                                  {"environment", OPTIONAL}}},
    [RESOURCE_OCF] = {.word = "ocf",
                      .identity = digest_program,
                      .add_commands = ocf_add_commands,
                      .rules = ocf_rules,
                      .keys = {{"agent", REQUIRED},
                               {"param.NAME", OPTIONAL},
                               {"everywhere", OPTIONAL},
                               {"stray", OPTIONAL},
                               {"kill_suffices", OPTIONAL},
                               {"accept_overlap", OPTIONAL},
                               {"disks", OPTIONAL},
                               {"status_depth", OPTIONAL},
                               {"status_interval", OPTIONAL},
                               {"status_timeout", OPTIONAL},
                               {"status_fall", OPTIONAL},
                               {"user", OPTIONAL},
                               {"directory", OPTIONAL},
                               {"environment", OPTIONAL}},
                      .defaults = {{"start_timeout", TYPE_ADVISED},
                                   {"stop_timeout", TYPE_ADVISED},
                                   {"status_timeout", TYPE_ADVISED},
                                   {"status_interval", TYPE_ADVISED},
                                   {"user", "root"}}},
    [RESOURCE_SERVICE] = {.word = "service",
                          .identity = digest_unit,
                          .add_commands = unit_add_commands,
                          .rules = unit_rules,
                          .keys = {{"unit", REQUIRED},
                                   {"start_parameters", OPTIONAL},
                                   {"restart_grace", OPTIONAL},
                                   {"disks", OPTIONAL},
                                   {"status_fall", OPTIONAL},
                                   {"everywhere", OPTIONAL},
                                   {"stray", OPTIONAL},
                                   {"kill_suffices", OPTIONAL},
                                   {"accept_overlap", OPTIONAL},
                                   {"user", OPTIONAL}},
                          .defaults = {{"start_timeout", TYPE_OF_UNIT},
                                       {"stop_timeout", TYPE_OF_UNIT},
                                       {"user", "root"}}},
    [RESOURCE_FOLLOW] = {.word = "follow",
                         .identity = digest_follow,
                         .keys = {{"service", OPTIONAL},
                                  {"address", OPTIONAL},
                                  {"command", OPTIONAL},
                                  {"status_interval", OPTIONAL},
                                  {"status_timeout", OPTIONAL},
                                  {"status_fall", OPTIONAL},
                                  {"user", OPTIONAL},
                                  {"directory", OPTIONAL},
                                  {"environment", OPTIONAL}},
                         .defaults = {{"status_interval", "1s"}}},
    /* A silent name server is no reason to move a role. The update is retried at least every five
     * seconds, which never exhausts the default restart limit of this type. */
    [RESOURCE_DNS] = {.word = "dns",
                      .is_in_background = true,
                      .identity = digest_record,
                      .add_commands = dns_add_commands,
                      .rules = dns_rules,
                      .keys = {{"record", REQUIRED},
                               {"target", OPTIONAL},
                               {"server", REQUIRED},
                               {"ttl", OPTIONAL},
                               {"tsig_key", OPTIONAL},
                               {"keytab", OPTIONAL},
                               {"allow_unsigned", OPTIONAL},
                               {"status_interval", OPTIONAL},
                               {"user", OPTIONAL}},
                      .defaults = {{"critical", "no"},
                                   {"restart", "32/1m"},
                                   {"restart_dependents", "no"},
                                   {"user", "root"}}},
    [RESOURCE_PROBE] = {.word = "probe",
                        .is_inert = true,
                        .identity = digest_by_name,
                        .rules = probe_type_rules,
                        .keys = {{"user", OPTIONAL},
                                 {"directory", OPTIONAL},
                                 {"environment", OPTIONAL}},
                        .defaults = {{"restart_dependents", "no"}}},
    [RESOURCE_HEALTH_PORT] = {.word = "health_port",
                              .identity = digest_program,
                              .add_commands = health_port_add_commands,
                              .rules = health_port_rules,
                              .keys = {{"port", REQUIRED}, {"user", OPTIONAL}},
                              .defaults = {{"stop_timeout", "1s"}, {"restart_dependents", "no"}}},
    /* A failed primary is not restarted by default, because a replica takes over faster than a
     * primary recovers. */
    [RESOURCE_REPLICATED] = {.word = "replicated",
                             .identity = digest_program,
                             .add_commands = replicated_add_commands,
                             .rules = replicated_rules,
                             .keys = {{"driver", REQUIRED},
                                      {"param.NAME", OPTIONAL},
                                      {"copies", OPTIONAL},
                                      {"min_copies", OPTIONAL},
                                      {"max_lag", OPTIONAL},
                                      {"status_interval", OPTIONAL},
                                      {"status_timeout", OPTIONAL},
                                      {"status_fall", OPTIONAL},
                                      {"user", OPTIONAL},
                                      {"directory", OPTIONAL},
                                      {"environment", OPTIONAL}},
                             .defaults = {{"status_interval", "1s"}, {"restart", "none"}}},
    [RESOURCE_ROUTE] = {.word = "route",
                        .identity = digest_by_name,
                        .rules = route_rules,
                        .keys = {{"route", OPTIONAL}, {"rule", OPTIONAL}},
                        .defaults = {{"start_timeout", "5s"},
                                     {"stop_timeout", "5s"},
                                     {"restart_dependents", "no"}}},
};

const struct type *type_at(enum resource_type type)
{
	assert((unsigned)type < RESOURCE_TYPES);
	return &types[type];
}

const char *type_word(enum resource_type type)
{
	return type_at(type)->word;
}

bool type_is_address(const struct config_resource *resource)
{
	return type_at(resource->type)->is_address;
}

bool probe_is_of_node(const struct config_resource *resource)
{
	return resource->probe_weight > 0 || type_at(resource->type)->is_inert ||
	       resource->type == RESOURCE_FOLLOW;
}

bool type_find(const char *word, enum resource_type *type)
{
	for (enum resource_type i = 0; i < RESOURCE_TYPES; i++) {
		if (strcmp(types[i].word, word) != 0)
			continue;
		*type = i;
		return true;
	}
	return false;
}

const struct type_key *type_key(enum resource_type type, const char *key)
{
	const struct type_key *keys = type_at(type)->keys;
	for (size_t i = 0; i < TYPE_KEYS_MAX && keys[i].key != NULL; i++)
		if (*keys[i].key == *key && strcmp(keys[i].key, key) == 0)
			return &keys[i];
	return NULL;
}

const char *type_default(enum resource_type type, const char *key)
{
	const struct type_default *defaults = type_at(type)->defaults;
	for (size_t i = 0; i < TYPE_DEFAULTS_MAX && defaults[i].key != NULL; i++)
		if (*defaults[i].key == *key && strcmp(defaults[i].key, key) == 0)
			return defaults[i].text;
	return NULL;
}

/* Advised times come from a foreign program, so they are clamped. */

enum {
	FALLBACK_TIMEOUT_MS = 60 * 1000,
	FALLBACK_INTERVAL_MS = 10 * 1000,
	/* Advised times are limited to the narrowest bounds that the corresponding keys have. */
	ADVICE_MS_MIN = 100,
	ADVICE_MS_MAX = 3600 * 1000,
};

/* The upper bound for the timeouts of a unit is a year, because a unit may extend its timeouts
 * repeatedly. */
static const struct span UNIT_MAX = {365 * 24 * 3600 * 1000000000LL};

static struct span choose(struct span set, struct span advised, int64_t fallback_ms,
                          struct span most)
{
	if (set.ns > 0)
		return set;
	if (advised.ns < span_ms(ADVICE_MS_MIN).ns)
		return span_ms(fallback_ms);
	return advised.ns < most.ns ? advised : most;
}

struct action_times times_of(const struct config_resource *resource,
                             const struct action_times *advised)
{
	const struct action_times advice = advised != NULL ? *advised : (struct action_times){0};
	const struct span most =
	    resource->type == RESOURCE_SERVICE ? UNIT_MAX : span_ms(ADVICE_MS_MAX);
	struct span start =
	    choose(resource->start_timeout, advice.start, FALLBACK_TIMEOUT_MS, most);
	/* An agent's advice does not cover the probes that complete the start. */
	if (resource->start_timeout.ns == 0 && resource->probe_rise > 0 &&
	    !probe_is_of_node(resource))
		start = span_plus(span_plus(start, resource->probe_delay),
		                  span_times(resource->probe_interval, resource->probe_rise - 1));
	return (struct action_times){
	    .start = start,
	    .stop = choose(resource->stop_timeout, advice.stop, FALLBACK_TIMEOUT_MS, most),
	    .status = choose(resource->status_timeout, advice.status, FALLBACK_TIMEOUT_MS, most),
	    .interval =
		choose(resource->status_interval, advice.interval, FALLBACK_INTERVAL_MS, most),
	};
}

bool times_are_set(const struct config_resource *resource)
{
	return resource->start_timeout.ns > 0 && resource->stop_timeout.ns > 0 &&
	       resource->status_timeout.ns > 0 && resource->status_interval.ns > 0;
}
