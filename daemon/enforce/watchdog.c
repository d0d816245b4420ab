/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Feeds the watchdog device. A failure is logged when it begins, changes and ends, not on every
 * retry.
 */
#include "daemon/enforce/watchdog.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "config/print.h"
#include "config/watchdog.h"
#include "daemon/enforce/ledger.h"
#include "daemon/io/log.h"
#include "daemon/platform/platform.h"

enum {
	LINE_BYTES = ERROR_TEXT_BYTES + 64,
	/* More consecutive orders than this would be a bug in the rules. */
	ORDERS_MAX = 8,
	SLOW_LOG_EVERY_MS = 60000,
	DISARMING_TIMEOUT_MS = 30000, /* a timeout that any device accepts */
};

static void log_message(const struct watchdog_feeder *feeder, enum log_level level,
                        const char *format, ...) __attribute__((format(__printf__, 3, 4)));

static void log_message(const struct watchdog_feeder *feeder, enum log_level level,
                        const char *format, ...)
{
	char line[LINE_BYTES];
	va_list args;

	va_start(args, format);
	(void)vsnprintf(line, sizeof line, format, args);
	va_end(args);
	feeder->hooks.log_message(feeder->hooks.context, level, line);
}

static void begin_trouble(struct watchdog_feeder *feeder, const struct error *error)
{
	if (strcmp(feeder->trouble, error->text) == 0)
		return;
	(void)snprintf(feeder->trouble, sizeof feeder->trouble, "%s", error->text);
	/* Most hosts have no device, and their operator has not asked for one. */
	const bool is_usual = feeder->use == USE_WHEN_NEEDED && !feeder->proven;
	log_message(feeder,
	            feeder->required ? LEVEL_ERROR
	            : is_usual       ? LEVEL_INFO
	                             : LEVEL_WARNING,
	            "watchdog: %s: %s",
	            feeder->required ? "required by the configuration, but cannot be used"
	                             : "not used",
	            error->text);
}

static void end_trouble(struct watchdog_feeder *feeder)
{
	if (!feeder->proven)
		log_message(
		    feeder, LEVEL_INFO,
		    "watchdog: %s (%s), resets this host %s after it was last fed; armed while "
		    "this node owns a role%s%s%s",
		    feeder->device.path, feeder->facts.identity,
		    span_string(feeder->policy.timeout).text,
		    feeder->use == USE_WHEN_NEEDED ? " that only a stop command ends" : "",
		    feeder->facts.basis[0] != '\0' ? "; " : "", feeder->facts.basis);
	else if (feeder->trouble[0] != '\0')
		log_message(feeder, LEVEL_INFO, "watchdog: %s works again", feeder->device.path);
	feeder->proven = true;
	feeder->trouble[0] = '\0';
}

static void begin_use(struct watchdog_feeder *feeder, struct span timeout)
{
	if (feeder->in_use)
		watchdog_set_timeout(&feeder->policy, timeout);
	else
		watchdog_init(&feeder->policy, timeout, true);
	feeder->in_use = true;
}

void watchdog_feeder_open(struct watchdog_feeder *feeder,
                          const struct watchdog_feeder_settings *settings)
{
	struct error error;
	struct span timeout;

	memset(feeder, 0, sizeof *feeder);
	feeder->required = settings->use == USE_REQUIRED;
	feeder->heartbeat = settings->timing.heartbeat;
	feeder->hooks = settings->hooks;
	feeder->slow_logged_at = INSTANT_PAST;
	for (uint8_t r = 0; r < ROLES_MAX; r++)
		feeder->ends[r] = INSTANT_PAST;
	platform_watchdog_init(&feeder->device, settings->device);
	feeder->use = settings->use;
	/* A device that the new file does not ask for still has to be disarmed. */
	if (settings->was_left_armed)
		begin_use(feeder, span_ms(DISARMING_TIMEOUT_MS));
	if (settings->use == USE_OFF || settings->use == USE_WHEN_NEEDED)
		return;
	if (watchdog_fit(settings->timing, settings->timeout, &timeout, &error) != CODE_OK) {
		begin_trouble(feeder, &error);
		return;
	}
	feeder->watched = UINT64_MAX;
	begin_use(feeder, timeout);
}

void watchdog_feeder_need(struct watchdog_feeder *feeder, uint64_t roles, struct span timeout)
{
	if (feeder->use != USE_WHEN_NEEDED)
		return;
	feeder->watched = roles;
	if (roles != 0)
		begin_use(feeder, timeout);
}

static bool owns_any(const struct watchdog_feeder *feeder)
{
	for (uint8_t r = 0; r < ROLES_MAX; r++) {
		if (feeder->ends[r].ns != INSTANT_PAST.ns)
			return true;
	}
	return false;
}

void watchdog_feeder_close(struct watchdog_feeder *feeder)
{
	struct error error;

	if (!feeder->in_use || !feeder->device.is_open)
		return;
	if (owns_any(feeder)) {
		log_message(
		    feeder, LEVEL_WARNING,
		    "watchdog: left armed, because a role may be up here: it resets this host "
		    "unless the daemon restarts in time");
		platform_watchdog_abandon(&feeder->device);
	} else if (platform_watchdog_disarm(&feeder->device, &error) != CODE_OK) {
		begin_trouble(feeder, &error);
	}
}

/* Returns whether the lease end has moved enough to pass it on. Each feeding is a system call,
 * which a small gain between two heartbeats does not justify. */
static bool gains(const struct watchdog_feeder *feeder, uint8_t role, struct instant lease_end)
{
	const struct span gained = instant_since(lease_end, feeder->ends[role]);

	return gained.ns < 0 || gained.ns >= feeder->heartbeat.ns / 4;
}

void watchdog_feeder_update(struct watchdog_feeder *feeder, uint8_t role, struct instant lease_end,
                            struct span release)
{
	const bool owned = feeder->ends[role].ns != INSTANT_PAST.ns;
	/* A role stays watched until it is down, even if its stop command has left the file. */
	const bool owns =
	    lease_end.ns != INSTANT_PAST.ns && (owned || set_has(feeder->watched, role));

	if (!feeder->in_use || (!owned && !owns))
		return;
	if (!owns) {
		feeder->ends[role] = INSTANT_PAST;
		watchdog_released(&feeder->policy, role);
	} else if (!owned || gains(feeder, role, lease_end) ||
	           release.ns != feeder->releases[role].ns) {
		feeder->ends[role] = lease_end;
		feeder->releases[role] = release;
		watchdog_hold(&feeder->policy, role, lease_end, release);
	}
}

static enum code carry_out(struct watchdog_feeder *feeder, enum watchdog_action action,
                           struct span *armed, struct error *error)
{
	switch (action) {
	case WATCHDOG_NOTHING:
		return CODE_OK;
	case WATCHDOG_ARM:
		if (!feeder->proven)
			(void)platform_watchdog_query(feeder->device.path, &feeder->facts, NULL);
		if (feeder->use == USE_WHEN_NEEDED && feeder->facts.longest.ns > 0)
			feeder->policy.timeout =
			    span_shorter(feeder->policy.timeout, feeder->facts.longest);
		return platform_watchdog_arm(&feeder->device, feeder->policy.timeout, armed, error);
	case WATCHDOG_PET:
		return platform_watchdog_pet(&feeder->device, error);
	case WATCHDOG_DISARM:
		return platform_watchdog_disarm(&feeder->device, error);
	}
	return CODE_INVALID;
}

static void log_silence(const struct watchdog_feeder *feeder, struct span silent)
{
	const struct span rest = {feeder->policy.armed.ns - silent.ns};

	log_message(
	    feeder, LEVEL_WARNING,
	    "watchdog: not fed for %s, because no majority has confirmed this node as owner: this "
	    "host is reset in %s unless a majority does or all of its roles are down",
	    span_string(span_ms(silent.ns / 1000000)).text,
	    span_string(span_ms(rest.ns < 0 ? 0 : rest.ns / 1000000)).text);
}

static void log_slow(struct watchdog_feeder *feeder, struct instant after, struct span took)
{
	if (took.ns <= feeder->heartbeat.ns / 2 ||
	    instant_since(after, feeder->slow_logged_at).ns < span_ms(SLOW_LOG_EVERY_MS).ns)
		return;
	feeder->slow_logged_at = after;
	log_message(feeder, LEVEL_WARNING,
	            "watchdog: %s took %s to respond, and blocked the daemon that long",
	            feeder->device.path, span_string(span_ms(took.ns / 1000000)).text);
}

static void log_late(const struct watchdog_feeder *feeder, struct span late)
{
	if (late.ns > 0)
		log_message(feeder, LEVEL_ERROR,
		            "watchdog: fed %s late: the daemon was delayed, so a watchdog reset of "
		            "this host would come that much too late",
		            span_string_rounded(late).text);
}

/* Logs that the device was armed or disarmed, unless it is disarmed right after arming, as at
 * startup. */
static void log_done(const struct watchdog_feeder *feeder, enum watchdog_action action,
                     struct span armed)
{
	if (action == WATCHDOG_ARM && owns_any(feeder))
		log_message(feeder, LEVEL_INFO, "watchdog: armed with a timeout of %s",
		            span_string(armed).text);
	if (action == WATCHDOG_DISARM && feeder->feedings > 0)
		log_message(feeder, LEVEL_INFO, "watchdog: disarmed: this node owns no role");
}

static void obey(struct watchdog_feeder *feeder, enum watchdog_action action, struct instant before)
{
	struct error error;
	struct span armed = {0}, late;
	const enum code code = carry_out(feeder, action, &armed, &error);
	const struct instant after = platform_now();

	log_slow(feeder, after, instant_since(after, before));
	if (code != CODE_OK) {
		begin_trouble(feeder, &error);
		watchdog_failed(&feeder->policy, action, after);
		return;
	}
	end_trouble(feeder);
	late = watchdog_done(&feeder->policy, action, after, armed);
	log_done(feeder, action, armed);
	log_late(feeder, late);
	feeder->feedings = action == WATCHDOG_PET ? feeder->feedings + 1 : feeder->feedings;
	feeder->feedings = action == WATCHDOG_DISARM ? 0 : feeder->feedings;
}

void watchdog_feeder_turn(struct watchdog_feeder *feeder)
{
	if (!feeder->in_use)
		return;
	for (unsigned i = 0; i < ORDERS_MAX; i++) {
		const struct instant now = platform_now();
		const struct watchdog_order order = watchdog_next(&feeder->policy, now);

		if (order.silent.ns > 0)
			log_silence(feeder, order.silent);
		if (order.action == WATCHDOG_NOTHING)
			return;
		obey(feeder, order.action, now);
	}
}

struct instant watchdog_feeder_deadline(const struct watchdog_feeder *feeder)
{
	return feeder->in_use ? watchdog_deadline(&feeder->policy) : INSTANT_NEVER;
}

bool watchdog_feeder_works(const struct watchdog_feeder *feeder)
{
	return feeder->proven && feeder->trouble[0] == '\0';
}

bool watchdog_feeder_covers(const struct watchdog_feeder *feeder, uint8_t role)
{
	return feeder->in_use && watchdog_covers(&feeder->policy, role);
}

bool watchdog_feeder_allows(const struct watchdog_feeder *feeder, uint8_t role)
{
	return !feeder->required || watchdog_feeder_covers(feeder, role);
}

const char *watchdog_feeder_obstacle(const struct watchdog_feeder *feeder)
{
	if (!feeder->required || feeder->trouble[0] == '\0')
		return NULL;
	return feeder->trouble;
}

/* --- the layer */

static void wake_up(uv_timer_t *timer);

static void log_line(void *context, enum log_level level, const char *line)
{
	log_write(context, level, "%s", line);
}

static bool is_any_candidate(const struct setup *setup)
{
	for (uint8_t r = 0; r < setup->role_count; r++) {
		if (setup_role_lists(&setup->roles[r], setup->self))
			return true;
	}
	return false;
}

static const char *obstacle(const struct watchdog_layer *layer)
{
	const char *why = watchdog_feeder_obstacle(&layer->feeder);

	return why == NULL ? "" : why;
}

/* Sets the timer for the next watchdog action or report. The member must not be stepped from inside
 * a step, so reports wait for the timer. */
static void schedule(struct watchdog_layer *layer)
{
	const bool unreported = strcmp(obstacle(layer), layer->reported) != 0 ||
	                        watchdog_feeder_works(&layer->feeder) != layer->reported_works;
	const struct instant due = watchdog_feeder_deadline(&layer->feeder);
	const int64_t left = instant_since(due, platform_now()).ns;

	if (!unreported && due.ns == INSTANT_NEVER.ns) {
		(void)uv_timer_stop(&layer->timer);
		return;
	}
	uv_update_time(layer->settings.loop);
	(void)uv_timer_start(&layer->timer, wake_up,
	                     unreported || left <= 0 ? 0 : (uint64_t)(left / 1000000) + 1, 0);
}

static void report_fitness(struct watchdog_layer *layer)
{
	const struct setup *setup = &layer->settings.config->setup;
	char why[sizeof layer->reported + 16];

	if (strcmp(obstacle(layer), layer->reported) == 0)
		return;
	(void)snprintf(layer->reported, sizeof layer->reported, "%s", obstacle(layer));
	(void)snprintf(why, sizeof why, "watchdog: %s", layer->reported);
	for (uint8_t r = 0; r < setup->role_count; r++) {
		if (setup_role_lists(&setup->roles[r], setup->self))
			layer->settings.fitness(layer->settings.context, r, CONDITION_WATCHDOG,
			                        layer->reported[0] == '\0' ? NULL : why);
	}
}

static void report_works(struct watchdog_layer *layer)
{
	if (watchdog_feeder_works(&layer->feeder) == layer->reported_works)
		return;
	layer->reported_works = !layer->reported_works;
	layer->settings.watchdog_works(layer->settings.context, layer->reported_works);
}

static void turn(struct watchdog_layer *layer)
{
	const struct watchdog_feeder *feeder = &layer->feeder;

	watchdog_feeder_turn(&layer->feeder);
	if (layer->settings.memory != NULL && feeder->proven)
		atomic_store(&layer->settings.memory->has_armed_watchdog, feeder->device.is_open);
}

static void wake_up(uv_timer_t *timer)
{
	struct watchdog_layer *layer = timer->data;

	turn(layer);
	report_fitness(layer);
	report_works(layer);
	schedule(layer);
}

void watchdog_layer_open(struct watchdog_layer *layer, const struct layer_settings *settings)
{
	const struct config *config = settings->config;
	const struct watchdog_feeder_settings feeder = {
	    .use = is_any_candidate(&config->setup) ? config->watchdog : USE_OFF,
	    .device = config->watchdog_device,
	    .timeout = config->watchdog_timeout,
	    .timing = config->setup.timing,
	    .hooks = {.context = settings->log, .log_message = log_line},
	    .was_left_armed =
		settings->memory != NULL && atomic_load(&settings->memory->has_armed_watchdog),
	};

	layer->settings = *settings;
	layer->is_open = true;
	(void)uv_timer_init(settings->loop, &layer->timer);
	layer->timer.data = layer;
	watchdog_feeder_open(&layer->feeder, &feeder);
}

void watchdog_layer_update(struct watchdog_layer *layer)
{
	const struct leases *leases = layer->settings.leases;

	if (!layer->is_open)
		return; /* the layer is closed, and the loop is ending */
	for (uint8_t r = 0; r < leases->count; r++)
		watchdog_feeder_update(&layer->feeder, r, leases->end[r], leases->release[r]);
	turn(layer);
	schedule(layer);
}

void watchdog_layer_need(struct watchdog_layer *layer, uint64_t roles, struct span timeout)
{
	watchdog_feeder_need(&layer->feeder, roles, timeout);
}

void watchdog_layer_close(struct watchdog_layer *layer)
{
	if (!layer->is_open)
		return;
	watchdog_feeder_close(&layer->feeder);
	uv_close((uv_handle_t *)&layer->timer, NULL);
	layer->is_open = false;
}
