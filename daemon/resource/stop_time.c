/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Saves stop times in the hand-over record, and loads them.
 */
#include "daemon/resource/stop_time.h"

#include "config/digest.h"
#include "config/resource_type.h"
#include "config/role.h"
#include "daemon/io/handover.h"

struct saved {
	uint64_t digest; /* the digest of the stop command that was measured */
	struct stop_time time;
};

static const struct keyvalue_field fields[] = {
    {"digest", KEYVALUE_BYTES, offsetof(struct saved, digest), 8},
    {"last", KEYVALUE_NUMBER, offsetof(struct saved, time.last.ns), 8},
    {"longest", KEYVALUE_NUMBER, offsetof(struct saved, time.longest.ns), 8},
};
static const struct keyvalue_format format = {"failoverd-stop 1", fields, 3, 3};

struct stop_time stop_time_find(struct handover *record, const struct config_resource *resource)
{
	struct saved saved = {.time.is_known = true};
	const bool is_valid =
	    handover_load(record, HANDOVER_STOP_TIMES, resource->name, &format, &saved) &&
	    saved.digest == digest_stop(resource) && saved.time.longest.ns >= saved.time.last.ns;
	return is_valid ? saved.time : (struct stop_time){0};
}

void stop_time_add(struct stop_time *time, struct handover *record,
                   const struct config_resource *resource, struct span took)
{
	time->is_known = true;
	time->last = took;
	if (took.ns > time->longest.ns)
		time->longest = took;
	handover_save(record, HANDOVER_STOP_TIMES, resource->name, &format,
	              &(struct saved){digest_stop(resource), *time});
}

struct timing stop_time_timing(const struct config *config, const struct config_resource *resource)
{
	const uint64_t roles = roles_listing(config, (uint8_t)(resource - config->resources));
	struct span shortest = span_ms(roles != 0 ? TIMING_MAX_MS : 0);
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		if (set_has(roles, r))
			shortest = span_shorter(shortest, config->setup.roles[r].release);
	return timing_with_release(config->setup.timing, shortest);
}

bool stop_time_is_long(const struct stop_time *time, struct timing timing)
{
	return time->is_known && time->longest.ns > timing.release.ns / 2;
}

struct span stop_time_of_daemon(const struct config *config)
{
	const struct span most = span_ms(24 * 3600 * 1000);
	struct span sum = span_ms(60 * 1000);
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		sum = span_plus(sum, hook_limit(config, r));
	for (uint8_t i = 0; i < config->resource_count; i++)
		sum = span_plus(sum, times_of(&config->resources[i], NULL).stop);
	return sum.ns < most.ns ? sum : most;
}
