/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Health checks: turns the results of the probes of a resource into reports.
 */
#include "daemon/resource/probe/probe.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/probe.h"
#include "config/served_bound.h"
#include "config/text.h"
#include "daemon/resource/probe/node.h"
#include "daemon/resource/tracking.h"

enum { TIMES_BYTES = 32 };

enum probing_state {
	PROBING_OFF,
	PROBING_STANDBY,   /* the resource is down, and the probes decide this node's fitness */
	PROBING_AWAITED,   /* the resource has been started, and is up once all probes are */
	PROBING_CONFIRMED, /* the listener has been told that the resource is up */
	PROBING_OBSERVING, /* the resource has failed, and the results are only for the status */
};

/* What the kind has been asked and has reported, whatever the probes say. */
enum kind_state { KIND_SETTLED, KIND_STARTING, KIND_START_FAILED, KIND_FAILED, KIND_STOPPING };

struct entry {
	struct probing *probing;
	struct probe_run *run;
	struct instant proven_at; /* when the probe last succeeded */
	struct instant failed_at; /* when the first failed run since that success began */
	uint8_t runs_missed;      /* consecutive runs during a start that could not be executed */
	bool has_succeeded;       /* the probe has succeeded since probing began */
};

struct probing {
	struct resource *resource;
	enum probing_state state;
	enum kind_state kind;
	bool is_hung; /* the probes have failed the resource, and have not succeeded since */
	char problem[DETAIL_BYTES + 2]; /* ": " followed by the last probe failure, or "" */
	struct probe_set set;
	struct entry entries[CONFIG_RESOURCE_PROBES_MAX]; /* indexed like set.runs */
};

/* --- all probes */

static void begin_all(struct probing *probing, enum probing_state state)
{
	const bool is_up = state == PROBING_CONFIRMED || state == PROBING_STANDBY;
	probing->state = state;
	probing->is_hung = false;
	if (state != PROBING_STANDBY)
		resource_object(probing->resource, OBJECTOR_PROBES, nullptr);
	probing->problem[0] = '\0';
	probing->resource->silent_for = probing->resource->unchecked_for = (struct span){0};
	probing->resource->unready_at = platform_now();
	for (uint8_t i = 0; i < probing->set.count; i++) {
		struct entry *entry = &probing->entries[i];
		polling_count_set(&entry->run->count, is_up);
		entry->runs_missed = 0;
		entry->has_succeeded = false;
	}
	probe_set_begin(&probing->set, is_up);
}

static void end_all(struct probing *probing)
{
	probing->state = PROBING_OFF;
	probe_set_end(&probing->set);
}

static bool all_are_up(const struct probing *probing)
{
	for (uint8_t i = 0; i < probing->set.count; i++)
		if (!probing->set.runs[i].count.is_up)
			return false;
	return true;
}

static bool kind_has_failed(const struct probing *probing)
{
	return probing->kind == KIND_FAILED || probing->kind == KIND_START_FAILED;
}

/* --- one probe */

/* Writes a probe failure to `detail`, which the status also shows while the resource is neither up
 * nor failed. */
static void note_problem(const struct entry *entry, unsigned failures, const char *reason)
{
	struct probing *probing = entry->probing;
	char *detail = probing->resource->detail, times[TIMES_BYTES] = "";
	if (probing->resource->failed_at.ns != 0) /* keep the cause that the kind has reported */
		return;
	if (failures > 1)
		(void)snprintf(times, sizeof times, " %u times in a row", failures);
	(void)snprintf(detail, DETAIL_BYTES, "probe %s failed%s: %s",
	               probe_name(entry->run->config).text, times, reason);
	(void)snprintf(probing->problem, sizeof probing->problem, ": %s", detail);
}

static void doubt(struct resource *resource)
{
	if (resource->unproven_at.ns == 0)
		resource->unproven_at = platform_now();
}

static void set_unproven(const struct probing *probing, bool is_unproven)
{
	if ((probing->resource->unproven_at.ns != 0) == is_unproven)
		return;
	probing->resource->unproven_at = is_unproven ? platform_now() : (struct instant){0};
	probing->resource->listener->observed(probing->resource);
	tracking_update(probing->resource, MARK_UNCHANGED);
}

/* Reports that a probe has failed the resource. If the failure has no consequences, as during
 * maintenance, the probes continue for the status. */
static void report_fall(const struct entry *entry)
{
	struct probing *probing = entry->probing;
	struct resource *resource = probing->resource;
	resource->silent_for = instant_since(platform_now(), entry->proven_at);
	resource->unchecked_for = instant_since(entry->failed_at, entry->proven_at);
	end_all(probing);
	probing->state = PROBING_OBSERVING;
	probing->is_hung = true;
	doubt(resource);
	resource->listener->probed(resource, REPORT_FAILED);
	if (probing->state == PROBING_OBSERVING)
		probe_set_begin(&probing->set, true);
}

static void take_failure(struct entry *entry, const char *reason)
{
	struct probing *probing = entry->probing;
	struct resource *resource = probing->resource;
	struct polling_count *count = &entry->run->count;
	const bool matters = probing->state != PROBING_AWAITED && count->is_up;
	note_problem(entry, matters ? count->in_row + 1U : 0, reason);
	if (count->in_row == 0)
		entry->failed_at = probe_run_began(entry->run);
	if (probing->state != PROBING_CONFIRMED)
		resource->unready_at = probe_run_began(entry->run);
	const bool fell = polling_count_add(count, false) == COUNT_FELL;
	if (!matters)
		return;
	if (probing->state == PROBING_CONFIRMED && fell)
		report_fall(entry);
	else if (probing->state == PROBING_CONFIRMED)
		resource->listener->probe_failed(resource, count->fall);
	else if (fell && !resource->objections[OBJECTOR_PROBES].holds)
		resource_object(resource, OBJECTOR_PROBES, resource->detail);
}

static void note_recovery(const struct entry *entry, unsigned failures)
{
	struct resource *resource = entry->probing->resource;
	(void)snprintf(resource->detail, DETAIL_BYTES, "probe %s succeeds again after %u failure%s",
	               probe_name(entry->run->config).text, failures, failures == 1 ? "" : "s");
	log_write(resource->context->log, LEVEL_INFO, "resource %s: %s", resource->config->name,
	          resource->detail);
}

/* Updates the resource's proven_at. The role's lease depends on the probe whose last success is
 * oldest. */
static void prove(const struct probing *probing)
{
	struct resource *resource = probing->resource;
	struct instant at = INSTANT_NEVER;
	if (!resource->config->probe_lease || probing->state != PROBING_CONFIRMED)
		return;
	for (uint8_t i = 0; i < probing->set.count; i++)
		at = instant_earlier(at, probing->entries[i].proven_at);
	resource->proven_at = at;
	resource->listener->observed(resource);
}

/* Tells the listener that the resource is up, once all probes agree. */
static void confirm(struct probing *probing)
{
	if (probing->state != PROBING_AWAITED || !all_are_up(probing))
		return;
	probing->state = PROBING_CONFIRMED;
	prove(probing);
	probing->resource->detail[0] = '\0';
	probing->resource->awaits_probe = false;
	probing->resource->listener->probed(probing->resource, REPORT_UP);
	tracking_update(probing->resource, MARK_UNCHANGED);
}

static void take_success(struct entry *entry)
{
	struct probing *probing = entry->probing;
	entry->proven_at = platform_now();
	entry->has_succeeded = true;
	const unsigned failures = entry->run->count.is_up ? entry->run->count.in_row : 0;
	(void)polling_count_add(&entry->run->count, true);
	if (probing->state == PROBING_STANDBY) {
		if (all_are_up(probing))
			resource_object(probing->resource, OBJECTOR_PROBES, nullptr);
		return;
	}
	if (failures > 0 && probing->resource->failed_at.ns == 0)
		note_recovery(entry, failures);
	if (!probing_is_pending(probing->resource))
		set_unproven(probing, false);
	prove(probing);
	confirm(probing);
}

/* Handles a probe that could not be run. That says nothing against the resource, so it does not
 * hold back the lease of the role. Nor does it hold up a start for long: the same obstacle may
 * exist on every node. */
static void take_missed_run(struct entry *entry)
{
	struct probing *probing = entry->probing;
	if (probing->state == PROBING_STANDBY || probing->state == PROBING_OBSERVING)
		return;
	entry->proven_at = platform_now();
	if (probing->state == PROBING_AWAITED && !entry->run->count.is_up &&
	    ++entry->runs_missed >= entry->run->count.fall)
		polling_count_set(&entry->run->count, true);
	prove(probing);
	confirm(probing);
}

/* A service that an administrator stops or restarts has its restart_grace. A paused one may as well
 * be hung. */
static bool is_away_on_purpose(const struct probing *probing)
{
	const struct manual_stop *stop = &probing->resource->manual_stop;
	return probing->state == PROBING_CONFIRMED && stop->since.ns != 0 && !stop->is_paused;
}

static void on_answered(struct resource *resource, uint8_t index, enum polling_result result,
                        const char *reason)
{
	struct probing *probing = resource->probing;
	struct entry *entry = &probing->entries[index];
	if (result == RUN_MISSED) {
		take_missed_run(entry);
		return;
	}
	entry->runs_missed = 0;
	if (probing->state == PROBING_OBSERVING) {
		(void)polling_count_add(&entry->run->count, result == RUN_SUCCEEDED);
		if (result == RUN_FAILED && !entry->run->count.is_up && kind_has_failed(probing))
			note_problem(entry, 0, reason);
		probing->is_hung &= !all_are_up(probing);
		set_unproven(probing, !all_are_up(probing));
	} else if (result == RUN_SUCCEEDED) {
		take_success(entry);
	} else if (is_away_on_purpose(probing)) {
		polling_count_set(&entry->run->count, true);
	} else {
		take_failure(entry, reason);
	}
}

/* --- what the kind reports */

/* Stops tying the lease to the probes: the kind has noticed the failure, so missing probe results
 * do not indicate a hang. */
static void withdraw_proof(const struct probing *probing)
{
	struct resource *resource = probing->resource;
	if (!resource->config->probe_lease)
		return;
	resource->proven_at = INSTANT_NEVER;
	resource->listener->observed(resource);
}

static void note_kind_failure(struct probing *probing)
{
	if (probing->state == PROBING_CONFIRMED)
		withdraw_proof(probing);
	if (probing->state == PROBING_CONFIRMED || probing->state == PROBING_OBSERVING)
		doubt(probing->resource);
	if (probing->kind == KIND_STARTING)
		probing->kind = KIND_START_FAILED;
	else if (probing->kind == KIND_SETTLED)
		probing->kind = KIND_FAILED;
}

bool probing_take_report(struct resource *resource, enum kind_report report)
{
	struct probing *probing = resource->probing;
	if (probing == nullptr)
		return true;
	if (report == REPORT_UP && probing->kind == KIND_STOPPING)
		return false; /* The start has ended while the stop waits for a probe. */
	if (report == REPORT_FAILED)
		note_kind_failure(probing);
	else
		probing->kind = KIND_SETTLED;
	if (report != REPORT_UP)
		end_all(probing);
	else if (probing->state != PROBING_AWAITED && probing->state != PROBING_CONFIRMED)
		begin_all(probing, PROBING_AWAITED);
	return report != REPORT_UP;
}

void probing_note_down(struct resource *resource)
{
	if (resource->probing != nullptr && resource->config->probe_standby &&
	    !resource_may_act(resource))
		begin_all(resource->probing, PROBING_STANDBY);
}

void probing_note_observation(struct resource *resource)
{
	struct probing *probing = resource->probing;
	if (probing != nullptr && probing->state == PROBING_OFF && kind_has_failed(probing) &&
	    resource->failed_at.ns == 0 && resource->unproven_at.ns != 0)
		begin_all(probing, PROBING_OBSERVING);
}

/* --- what the runner asks of the kind */

void probing_restore(struct resource *resource)
{
	struct run_record record;
	if (resource->node_probes != nullptr)
		node_probes_note_adoption(resource->node_probes);
	if (resource->probing == nullptr || !tracking_find_any(resource, &record))
		return;
	resource->awaits_probe = record.awaits_probe;
	resource->unproven_at = record.unproven_at;
}

enum found probing_adopt(struct resource *resource, enum found found)
{
	struct probing *probing = resource->probing;
	if (probing == nullptr || found != FOUND_UP)
		return found;
	if (resource->awaits_probe) {
		begin_all(probing, PROBING_AWAITED);
		return FOUND_STARTING;
	}
	begin_all(probing, PROBING_CONFIRMED);
	for (uint8_t i = 0; i < probing->set.count; i++)
		probing->entries[i].proven_at = platform_now();
	prove(probing);
	return FOUND_UP;
}

void probing_note_start(struct resource *resource)
{
	if (resource->probing == nullptr)
		return;
	end_all(resource->probing);
	resource_object(resource, OBJECTOR_PROBES, nullptr);
	resource->silent_for = resource->unchecked_for = (struct span){0};
	resource->unproven_at = (struct instant){0};
	resource->awaits_probe = true;
	resource->probing->kind = KIND_STARTING;
}

void probing_note_stop(struct resource *resource)
{
	if (resource->probing == nullptr)
		return;
	end_all(resource->probing);
	resource->probing->kind = KIND_STOPPING;
	resource->probing->is_hung = false;
}

bool probing_delays_start(const struct resource *resource)
{
	return resource->node_probes != nullptr && node_probes_delay_start(resource->node_probes);
}

bool probing_delays_stop(const struct resource *resource)
{
	return resource->probing != nullptr && probe_set_is_busy(&resource->probing->set);
}

bool probing_needs_kind(const struct resource *resource)
{
	return resource->probing == nullptr || resource->probing->kind != KIND_SETTLED;
}

void probing_recheck(struct resource *resource)
{
	struct probing *probing = resource->probing;
	if (probing != nullptr && (probing->kind == KIND_SETTLED || probing->kind == KIND_FAILED))
		begin_all(probing, resource->awaits_probe ? PROBING_AWAITED : PROBING_CONFIRMED);
}

/* --- opening */

enum code probing_open(struct resource *resource, struct error *error)
{
	const struct config *config = resource->context->config;
	if (probe_next(config, (uint8_t)(resource->config - config->resources), nullptr) == nullptr)
		return CODE_OK;
	if (probe_is_of_node(resource->config))
		return node_probes_open(resource, error);
	struct probing *probing = calloc(1, sizeof *probing);
	if (probing == nullptr)
		return error_set(error, CODE_SYSTEM, "out of memory");
	resource->probing = probing;
	probing->resource = probing->set.resource = resource;
	probing->set.answered = on_answered;
	TRY(probe_set_open(&probing->set, error));
	for (uint8_t i = 0; i < probing->set.count; i++)
		probing->entries[i] =
		    (struct entry){.probing = probing, .run = &probing->set.runs[i]};
	probing_note_down(resource);
	return CODE_OK;
}

void probing_close(struct resource *resource)
{
	node_probes_close(resource->node_probes);
	if (resource->probing != nullptr)
		probe_set_close(&resource->probing->set);
	free(resource->probing);
}

bool probing_is_pending(const struct resource *resource)
{
	const struct probing *probing = resource->probing;
	for (uint8_t i = 0; probing != NULL && i < probing->set.count; i++)
		if (!probing->entries[i].has_succeeded)
			return true;
	return false;
}

uint8_t probing_failures(const struct resource *resource)
{
	const struct probing *probing = resource->probing;
	uint8_t most = 0;
	if (probing == nullptr || probing->state != PROBING_CONFIRMED)
		return 0;
	for (uint8_t i = 0; i < probing->set.count; i++)
		if (probing->set.runs[i].count.in_row > most)
			most = probing->set.runs[i].count.in_row;
	return most;
}

const char *probing_give_up(struct resource *resource)
{
	if (resource->probing == NULL)
		return "";
	resource->probing->is_hung = resource->probing->state == PROBING_AWAITED;
	end_all(resource->probing);
	return resource->probing->problem;
}

struct span probing_kill_after(const struct resource *resource)
{
	return resource->probing != nullptr && resource->probing->is_hung
	           ? served_hung_stop(resource->context->config, resource->config)
	           : (struct span){};
}
