/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The file tells which scripts and agents need a stop command. Whether a unit does, and what an
 * agent advises, shows only when the resource is about to start. The start is then put off for the
 * round trip that a longer promise takes.
 *
 * A role that is up is never given up because the host cannot reset itself, which happens after an
 * upgrade or an edit. That would turn a risk into a certain outage, so the status reports it.
 */
#include "daemon/enforce/slow_stops.h"

#include <stdio.h>

#include "config/watchdog.h"
#include "daemon/platform/platform.h"

static const struct config *config_of(const struct slow_stops *stops)
{
	return stops->settings.config;
}

static bool is_up(const struct slow_stops *stops, uint8_t role)
{
	return stops->settings.member->roles[role].phase == PHASE_UP;
}

/* Has the watchdog armed for the slow roles, and the guard reboot for them. */
static void prepare_reset(const struct slow_stops *stops)
{
	const struct config *config = config_of(stops);
	struct timing shortest = config->setup.timing;
	shortest.release = span_ms(TIMING_MAX_MS);
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		if (set_has(stops->slow, r))
			shortest.release = span_shorter(
			    shortest.release, setup_release(&config->setup, config->setup.timing,
			                                    stops->roles[r].release));
	watchdog_layer_need(stops->watchdog, stops->slow,
	                    watchdog_fit_stop(shortest, config->watchdog_timeout));
}

static void judge(struct slow_stops *stops)
{
	const struct setup *setup = &config_of(stops)->setup;
	stops->slow = 0;
	for (uint8_t r = 0; r < setup->role_count; r++) {
		const struct role_release now =
		    overlap_release(config_of(stops), r, stops->learned);
		if (now.release.ns != stops->roles[r].release.ns)
			stops->unreported |= role_bit(r);
		stops->roles[r] = now;
		if (now.slowest != NULL && setup_role_lists(&setup->roles[r], setup->self))
			stops->slow |= role_bit(r);
	}
	prepare_reset(stops);
}

static void reboot_if_due(void *context)
{
	struct slow_stops *stops = context;
	const struct instant next =
	    last_resort_update(&stops->last_resort, stops->settings.memory, platform_now());
	if (next.ns != INSTANT_NEVER.ns)
		timer_set(stops->timer, instant_since(next, platform_now()));
}

enum code slow_stops_open(struct slow_stops *stops, const struct layer_settings *settings,
                          struct watchdog_layer *watchdog, struct error *error)
{
	const struct config *config = settings->config;
	stops->settings = *settings;
	stops->watchdog = watchdog;
	stops->may_reboot = config->escalate != ESCALATE_NONE && settings->memory != NULL &&
	                    platform_check_right(0, RIGHT_REBOOT, NULL) == CODE_OK;
	stops->last_resort.is_worker = true;
	stops->last_resort.log = settings->log;
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		stops->roles[r].release = config->setup.roles[r].release;
	judge(stops);
	if (settings->memory != NULL)
		atomic_store(&settings->memory->escalates,
		             (config->escalate == ESCALATE_REBOOT ? ESCALATES_ALWAYS : 0) |
		                 (stops->may_reboot ? ESCALATES_STOPS : 0));
	stops->timer = timer_open(settings->loop, reboot_if_due, stops);
	if (stops->timer == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	return reboot_reason_path(stops->last_resort.path, settings->state_dir, error);
}

bool slow_stops_learn(struct slow_stops *stops, const struct config_resource *resource,
                      struct span learned)
{
	struct span *known = &stops->learned[resource - config_of(stops)->resources];
	if (known->ns != learned.ns) {
		*known = learned;
		judge(stops);
	}
	return overlap_stop_time(resource, learned).ns > 0 &&
	       overlap_matters_anywhere(config_of(stops), resource);
}

/* Nobody knows when an unmeasured device of an unknown kind fires. */
static bool is_trusted(const struct watchdog_feeder *feeder)
{
	return feeder->required || feeder->facts.trust != WATCHDOG_ASSUMED;
}

bool slow_stops_can_reset(const struct slow_stops *stops, uint8_t role,
                          char why[SLOW_STOPS_WHY_BYTES])
{
	const struct watchdog_feeder *feeder = &stops->watchdog->feeder;
	/* A required watchdog has an objection of its own, and an untried one has no trouble. */
	if (!set_has(stops->slow, role) || stops->may_reboot || feeder->required ||
	    (feeder->in_use && set_has(feeder->watched, role) && feeder->trouble[0] == '\0' &&
	     (!feeder->proven || is_trusted(feeder))))
		return true;
	(void)snprintf(why, SLOW_STOPS_WHY_BYTES,
	               "the host cannot reset itself if the stop of %s hangs: see `failoverd "
	               "check`, or set accept_overlap = yes for it",
	               stops->roles[role].slowest->name);
	return false;
}

static void report_fitness(struct slow_stops *stops, uint8_t role)
{
	char why[SLOW_STOPS_WHY_BYTES];
	const bool refuses = !is_up(stops, role) && !slow_stops_can_reset(stops, role, why);
	if (refuses == set_has(stops->refused, role))
		return;
	stops->refused ^= role_bit(role);
	stops->settings.fitness(stops->settings.context, role, CONDITION_RESET,
	                        refuses ? why : NULL);
}

void slow_stops_turn(struct slow_stops *stops)
{
	const uint64_t doubted = (stops->may_reboot ? 0 : stops->slow) | stops->refused;
	if (stops->timer == NULL || (stops->unreported | doubted) == 0)
		return;
	for (uint8_t r = 0; r < config_of(stops)->setup.role_count; r++) {
		if (set_has(doubted, r))
			report_fitness(stops, r);
		if (!set_has(stops->unreported, r))
			continue;
		stops->unreported &= ~role_bit(r);
		stops->settings.release_needed(stops->settings.context, r, stops->roles[r].release);
	}
}

/* The member takes a step when a lease ends, so the timer is set no later than that. */
void slow_stops_update(struct slow_stops *stops)
{
	const struct leases *leases = stops->settings.leases;
	if (stops->timer == NULL || !stops->may_reboot)
		return;
	for (uint8_t r = 0; r < leases->count; r++)
		if (leases_has_claim(leases, r) &&
		    instant_reached(stops->settings.member->now, leases->end[r]))
			timer_set(stops->timer, (struct span){0});
}

bool slow_stops_allow(const struct slow_stops *stops, uint8_t role)
{
	const struct watchdog_feeder *feeder = &stops->watchdog->feeder;
	if (!set_has(stops->slow, role) || is_up(stops, role))
		return true;
	return !set_has(stops->unreported, role) &&
	       member_release_is_promised(stops->settings.member, role) &&
	       (stops->may_reboot || (watchdog_feeder_covers(feeder, role) && is_trusted(feeder)));
}

void slow_stops_close(struct slow_stops *stops)
{
	timer_close(stops->timer);
	stops->timer = NULL;
}
