/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Advice is kept within bounds: it is the text of a foreign program.
 */
#include "config/times.h"

#include <stddef.h>

enum {
	FALLBACK_TIMEOUT_MS = 60 * 1000,
	FALLBACK_INTERVAL_MS = 10 * 1000,
	/* The narrowest bounds that the keys have. */
	ADVICE_MS_MIN = 100,
	ADVICE_MS_MAX = 3600 * 1000,
};

/* A unit may extend its time-outs again and again. */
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
	/* An agent knows nothing of the probes that complete its start. */
	if (resource->start_timeout.ns == 0 && resource->probe_rise > 0)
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
