/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Computes and checks the timeout of a watchdog.
 */
#include "config/watchdog.h"

#include <assert.h>

#include "config/overlap.h"
#include "config/value.h"

static const struct span SECOND = {1000000000};
/* How late a watchdog device may fire, whatever its timeout. 2 % of the timeout is added: twice the
 * drift allowed between members. */
static const struct span TICK = {100000000};
static const int64_t RATE_DIVISOR = 50;
/* A device may fire early by two thirds of its timeout, which the stop command would lack. */
enum { STOP_TIMEOUT_MAX_S = 20 };

static struct span whole_seconds(int64_t ns)
{
	return (struct span){ns < 0 ? 0 : ns - ns % SECOND.ns};
}

/* Returns the longest timeout with which the watchdog can still be fed in time. */
static struct span longest_by_lease(struct timing timing)
{
	return whole_seconds(timing.lease.ns + timing.release.ns / 2 - timing.heartbeat.ns);
}

/* Returns the longest timeout that resets the host in time even if the device fires late. */
static struct span longest_by_release(struct timing timing)
{
	return whole_seconds((timing.release.ns / 2 - TICK.ns) * RATE_DIVISOR);
}

static struct span least_release(struct span timeout)
{
	return span_times(span_plus(TICK, span_divided(timeout, RATE_DIVISOR)), 2);
}

static enum code refuse_lease(struct timing timing, struct error *error)
{
	return error_set(
	    error, CODE_INVALID,
	    "no watchdog is fast enough for a lease of %s, because watchdog devices count in whole "
	    "seconds; lease + release/2 - heartbeat must be at least 1s",
	    span_string(timing.lease).text);
}

static enum code refuse_timeout(struct span timeout, struct span longest, struct error *error)
{
	return error_set(error, CODE_INVALID,
	                 "a watchdog timeout of %s resets a host too late, when another node may "
	                 "have taken over; at most %s (lease + release/2 - heartbeat) is allowed",
	                 span_string(timeout).text, span_string(longest).text);
}

static enum code refuse_release(struct timing timing, struct span timeout, struct error *error)
{
	return error_set(error, CODE_INVALID,
	                 "release = %s is too short to cover a watchdog with a timeout of %s that "
	                 "fires late; at least %s is needed",
	                 span_string(timing.release).text, span_string(timeout).text,
	                 span_string(least_release(timeout)).text);
}

enum code watchdog_fit(struct timing timing, struct span wanted, struct span *timeout,
                       struct error *error)
{
	assert(wanted.ns % SECOND.ns == 0);
	struct span by_lease = longest_by_lease(timing), by_release = longest_by_release(timing);
	struct span fit = by_lease.ns < by_release.ns ? by_lease : by_release;
	if (fit.ns < SECOND.ns)
		fit = SECOND;
	if (wanted.ns != 0)
		fit = wanted;
	if (by_lease.ns < SECOND.ns)
		return refuse_lease(timing, error);
	if (fit.ns > by_lease.ns)
		return refuse_timeout(fit, by_lease, error);
	if (fit.ns > by_release.ns)
		return refuse_release(timing, fit, error);
	*timeout = fit;
	return CODE_OK;
}

struct span watchdog_margin(struct span release, struct span timeout)
{
	const struct span late = span_plus(TICK, span_divided(timeout, RATE_DIVISOR));
	return span_shorter(span_divided(release, 2),
	                    span_longer(overlap_reset_margin(release), late));
}

/* The timeout is long, so that a worker that stalls for a moment costs no reset. */
struct span watchdog_fit_stop(struct timing timing, struct span wanted)
{
	const struct span most = wanted.ns > 0 ? wanted : span_times(SECOND, STOP_TIMEOUT_MAX_S);
	const struct span margin = watchdog_margin(timing.release, most);
	const struct span left =
	    whole_seconds(timing.lease.ns + timing.release.ns - margin.ns - timing.heartbeat.ns);
	return span_longer(SECOND, span_shorter(most, left));
}

static bool watchdog_does_not_fit(const struct config *config, struct evidence *evidence)
{
	struct span timeout;
	struct error error;
	if (watchdog_fit(config->setup.timing, config->watchdog_timeout, &timeout, &error) ==
	    CODE_OK)
		return false;
	evidence_add(evidence, 'x', error.text);
	return true;
}

static bool required_watchdog_does_not_fit(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	return config->watchdog == USE_REQUIRED && watchdog_does_not_fit(config, evidence);
}

static bool wanted_watchdog_does_not_fit(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	return config->watchdog == USE_AUTO && watchdog_does_not_fit(config, evidence);
}

const struct rule watchdog_rules[] = {
    {RULE_ERROR, required_watchdog_does_not_fit,
     .keys = {{SECTION_CLUSTER, "watchdog"},
              {SECTION_CLUSTER, "watchdog_timeout"},
              {SECTION_CLUSTER, "lease"},
              {SECTION_CLUSTER, "release"},
              {SECTION_CLUSTER, "heartbeat"},
              {SECTION_CLUSTER, "timing"}},
     .sentence = "watchdog = required is not possible: {x}"},
    {RULE_WARNING, wanted_watchdog_does_not_fit,
     .keys = {{SECTION_CLUSTER, "watchdog"},
              {SECTION_CLUSTER, "watchdog_timeout"},
              {SECTION_CLUSTER, "lease"},
              {SECTION_CLUSTER, "release"},
              {SECTION_CLUSTER, "heartbeat"},
              {SECTION_CLUSTER, "timing"}},
     .sentence = "watchdog = auto has no effect: {x}"},
    {.sentence = NULL},
};
