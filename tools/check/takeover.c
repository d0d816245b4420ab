/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The bound on a takeover, for the cluster and for each role, and whether this host can keep the
 * promise that the bound rests on; see config/overlap.h.
 */
#include <stdio.h>

#include "config/overlap.h"
#include "config/print.h"
#include "daemon/base/json.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/watchdog.h"
#include "proto/base/count.h"
#include "tools/check/checks.h"
#include "tools/client/document.h"

/* --- the means to reset this host */

/* Returns whether the watchdog alone can be relied on for a stop that may take this long. */
static bool has_watchdog(const struct config *config, struct span stop)
{
	struct watchdog_facts facts;

	return config->watchdog != USE_OFF &&
	       platform_watchdog_query(config->watchdog_device, &facts, NULL) == CODE_OK &&
	       (config->watchdog == USE_REQUIRED ||
	        (facts.trust != WATCHDOG_ASSUMED &&
	         facts.shortest.ns <= span_plus(config->setup.timing.lease, stop).ns));
}

void check_overlap(struct check *check, const struct config_resource *resource)
{
	const struct config *config = check->config;
	const struct span stop =
	    overlap_stop_time(resource, check->stops[resource - config->resources]);
	const struct check_name row = check_name(resource->name, "reset");
	struct error why;

	/* The daemon knows all of this itself, except for a unit that it has not started yet. */
	if (stop.ns == 0 || !overlap_matters_anywhere(config, resource) ||
	    (check->is_periodic && resource->type != RESOURCE_SERVICE))
		return;
	const enum code code = config->escalate == ESCALATE_NONE
	                           ? error_set(&why, CODE_DENIED, "escalate = none forbids it")
	                           : platform_check_right(check->guard, RIGHT_REBOOT, &why);

	if (code == CODE_OK || has_watchdog(config, stop))
		check_ok(check, row.text,
		         "only its stop command ends it; if that fails or is late after a lost "
		         "lease, this host is reset by %s",
		         has_watchdog(config, stop)
		             ? "its watchdog"
		             : "a reboot, which needs a live guard or worker");
	else if (code == CODE_SYSTEM)
		check_unknown(check, row.text, "%s", why.text);
	else
		check_missing(
		    check, row.text,
		    "it would run twice if its stop hung, as this host has no known watchdog and "
		    "cannot reboot: %s. To accept that, add `accept_overlap = yes` to "
		    "[resource %s], or `kill_suffices = yes` if killing it is enough",
		    why.text, resource->name);
}

/* --- the bound */

static void print_pair_time(const struct setup *setup)
{
	(void)printf(
	    "\nA failed owner is replaced within %.3f s, plus one write to the disk and the "
	    "time the resources need to start:\n  the promise, a heartbeat, two turns of "
	    "%.0f s, and the timeouts of its fence agents\n  Nothing fails over while "
	    "fencing fails, and a node that boots alone may have to wait for the other.\n"
	    "  A witness avoids both, and is faster.\n",
	    (double)setup_pair_takeover(setup).ns / 1e9, (double)setup->fence_delay.ns / 1e9);
}

/* Returns the time that the measured round trips add to a takeover, or 0 if no daemon runs. */
static struct span measured_distance(const struct check *check)
{
	if (check->is_periodic)
		return (struct span){};
	[[gnu::cleanup(cleanup_status)]] struct status *status = check_ask_status(check);

	return (struct span){(int64_t)(status->timing.distance_ms.value * 1e6)};
}

/* The bound is lease + release, stretched by the allowed clock drift, plus the election. */
static void print_formula(const struct timing *timing, struct span distance, struct span takeover)
{
	(void)printf("\nA failed owner is replaced within %.3f s, plus the time the resources need "
	             "to start:\n  promise %.3f s = (lease %.3f s + release %.3f s) x 1.01 / 0.99 "
	             "for clocks that differ by up to 1 %%\n  + %.3f s for the order of candidates "
	             "and two round trips (one heartbeat)\n",
	             (double)takeover.ns / 1e9, (double)timing_promise(*timing).ns / 1e9,
	             (double)timing->lease.ns / 1e9, (double)timing->release.ns / 1e9,
	             (double)timing->heartbeat.ns / 1e9);
	if (distance.ns > 0)
		(void)printf("  + %.3f s for two round trips to a distant voter, as measured\n",
		             (double)distance.ns / 1e9);
}

/* Writes what would shorten the role's takeover. */
static void write_advice(const struct config *config, uint8_t role,
                         const struct role_release *needed, char text[CHECK_TEXT_BYTES])
{
	const char *advice = "a shorter `timing` would shorten it";

	if (config->roles[role].release.ns > 0)
		advice = "a shorter `release` of the role would shorten it";
	else if (needed->slowest != NULL && needed->release.ns > 0) {
		(void)snprintf(
		    text, CHECK_TEXT_BYTES,
		    "it waits for the stop of %s, which may take %s; a shorter "
		    "`stop_timeout` there would shorten it, as would `kill_suffices = yes` "
		    "or `watchdog = required`",
		    needed->slowest->name, span_string(needed->stop).text);
		return;
	}
	(void)snprintf(text, CHECK_TEXT_BYTES, "%s", advice);
}

static struct span takeover_of(const struct check *check, uint8_t role, struct span election)
{
	const struct setup *setup = &check->config->setup;
	const struct span release = setup_release(
	    setup, setup->timing, overlap_release(check->config, role, check->stops).release);

	return setup->is_pair
	           ? setup_pair_takeover(setup)
	           : span_plus(timing_promise(timing_with_release(setup->timing, release)),
	                       election);
}

static void add_role(const struct check *check, uint8_t role, struct span election, cJSON *list)
{
	const struct setup *setup = &check->config->setup;
	const struct role_release needed = overlap_release(check->config, role, check->stops);
	const struct span release = setup_release(setup, setup->timing, needed.release);
	const struct span takeover = takeover_of(check, role, election);
	cJSON *item = cJSON_CreateObject();
	char advice[CHECK_TEXT_BYTES];

	write_advice(check->config, role, &needed, advice);
	(void)cJSON_AddItemToArray(list, item);
	(void)cJSON_AddStringToObject(item, "name", setup->roles[role].name);
	json_ms(item, "release_ms", release);
	(void)cJSON_AddNumberToObject(item, "takeover_ms", (double)takeover.ns / 1e6);
	(void)cJSON_AddNumberToObject(
	    item, "served_ms",
	    (double)served_bound(check->config, role, check->advice, takeover).total.ns / 1e6);
	(void)cJSON_AddStringToObject(item, "advice", advice);
	if (check->format != CHECK_TEXT || setup->is_pair)
		return;
	(void)printf("  %s: within %.3f s%s, with a release of %s; %s\n", setup->roles[role].name,
	             (double)takeover.ns / 1e9,
	             setup->roles[role].fences ? " plus the fencing" : "",
	             span_string(release).text, advice);
	if (setup->roles[role].is_gated)
		(void)printf("  %s: within %.3f s where its owner has a packet gate "
		             "(release_mode = gate)\n",
		             setup->roles[role].name,
		             (double)span_plus(setup_gated_promise(setup), election).ns / 1e9);
}

/* --- the bound for a sick owner */

static void print_failure(const struct served_failure *way)
{
	(void)printf("    a failure of %s: %u x (%s to notice + %s to stop)", way->resource->name,
	             way->restarts + 1U, span_string(way->notice).text,
	             span_string(way->stop).text);
	if (way->between.ns > 0)
		(void)printf(" + %s between restarts", span_string(way->between).text);
	if (way->others.ns > 0)
		(void)printf(" + %s to stop the rest", span_string(way->others).text);
	(void)putchar('\n');
	if (way->may_stay)
		(void)printf(
		    "      such failures may come too slowly to use up its restarts, and the "
		    "role would stay: lengthen the period of `restart`\n");
}

static void print_served(const struct check *check, uint8_t role, struct span takeover)
{
	const struct served_bound bound =
	    served_bound(check->config, role, check->advice, takeover);
	const struct setup_role *setup = &check->config->setup.roles[role];
	const struct {
		const char *fault;
		struct span verdict;
	} verdicts[] = {{"a sick disk", bound.disk}, {"a dead port to the clients", bound.port}};

	(void)printf(
	    "  role %s is served again within %.3f s%s: %.3f s for the takeover, after the "
	    "longest of\n",
	    setup->name, (double)bound.total.ns / 1e9, setup->fences ? " plus the fencing" : "",
	    (double)takeover.ns / 1e9);
	for (size_t i = 0; i < COUNT_OF(verdicts); i++)
		if (verdicts[i].verdict.ns > 0)
			(void)printf("    %s: %s to notice + %s to stop\n", verdicts[i].fault,
			             span_string(verdicts[i].verdict).text,
			             span_string(bound.stops).text);
	if (bound.failure.notice.ns > 0 ||
	    bound.failure.total.ns > span_plus(span_longer(bound.disk, bound.port), bound.stops).ns)
		print_failure(&bound.failure);
}

static void print_all_served(const struct check *check, struct span election)
{
	const struct setup *setup = &check->config->setup;

	if (setup->role_count > 0)
		(void)printf(
		    "\nIf an owner is sick and another node is ready, these bounds apply. They "
		    "leave out the time that the resources need to start,\nwhich is up to "
		    "start_timeout for each restart and on the next node:\n");
	for (uint8_t r = 0; r < setup->role_count; r++)
		if (!setup->roles[r].retired)
			print_served(check, r, takeover_of(check, r, election));
}

void check_takeover(const struct check *check, cJSON *result)
{
	const struct setup *setup = &check->config->setup;
	const struct span distance = measured_distance(check);
	const struct span election = span_plus(setup->timing.heartbeat, distance);
	const struct span takeover = setup->is_pair
	                                 ? setup_pair_takeover(setup)
	                                 : span_plus(timing_promise(setup->timing), election);

	(void)cJSON_AddNumberToObject(result, "takeover_ms", (double)takeover.ns / 1e6);
	if (check->format == CHECK_TEXT && setup->is_pair)
		print_pair_time(setup);
	else if (check->format == CHECK_TEXT)
		print_formula(&setup->timing, distance, takeover);
	cJSON *list = cJSON_AddArrayToObject(result, "roles");

	for (uint8_t r = 0; r < setup->role_count; r++)
		if (!setup->roles[r].retired)
			add_role(check, r, election, list);
	if (check->format == CHECK_TEXT)
		print_all_served(check, election);
}
