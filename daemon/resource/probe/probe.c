/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Health checks. Probes are inserted between a resource and its listener: they wrap some operations
 * of its kind, and see its reports first.
 */
#include "daemon/resource/probe/probe.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/probe.h"
#include "config/text.h"
#include "daemon/child/account.h"
#include "daemon/resource/orphan.h"
#include "daemon/resource/probe/node.h"
#include "daemon/resource/tracking.h"

enum { TIMES_BYTES = 32 };

struct entry {
	struct probing *probing;
	const struct config_probe *config;
	struct probe_count count;
	struct probe_run *run;    /* owned */
	struct instant proven_at; /* when the probe last succeeded */
	struct instant failed_at; /* when the first failed run since that success began */
	uint8_t runs_missed;      /* consecutive runs during a start that could not be executed */
	bool has_succeeded;       /* the probe has succeeded since probing began */
	bool is_leaving;          /* the probe was stopped, but processes of its last run remain */
};

struct probing {
	struct resource *resource;
	struct resource_ops ops;                  /* the kind's operations, some of them wrapped */
	const struct resource_ops *kind;          /* the kind's original operations */
	const struct resource_listener *listener; /* the real listener */
	struct resource_listener between; /* a copy of the listener that intercepts some calls */
	struct account accounts[PROBE_KINDS];
	bool is_on;
	bool is_confirmed;  /* the listener has been told that the resource is up */
	bool is_standby;    /* probing on a standby, where the resource is down */
	bool is_unfit;      /* a standby probe has failed */
	bool is_observing;  /* a probe has failed, and the resource has not been stopped yet */
	bool kind_is_unfit; /* the resource's kind has reported this host unfit */
	char kind_why[DETAIL_BYTES]; /* the kind's reason for `kind_is_unfit` */
	bool kind_failed;            /* the kind itself has reported a failure, not just a probe */
	bool kind_is_starting;       /* the kind has not reported the resource up since `start` */
	bool delays_stop; /* the kind's `stop` is called once all probe processes are gone */
	char problem[DETAIL_BYTES + 2]; /* ": " followed by the last probe failure, or "" */
	uint8_t count;
	struct entry entries[CONFIG_RESOURCE_PROBES_MAX];
};

/* --- all probes */

static void begin_all(struct probing *probing, bool is_up)
{
	probing->is_on = true;
	probing->is_confirmed = is_up;
	probing->is_standby = probing->is_observing = probing->delays_stop = false;
	probing->problem[0] = '\0';
	probing->resource->silent_for = probing->resource->unchecked_for = (struct span){0};
	probing->resource->unready_at = platform_now();
	for (uint8_t i = 0; i < probing->count; i++) {
		struct entry *entry = &probing->entries[i];
		entry->count.is_up = is_up;
		entry->count.in_row = entry->runs_missed = 0;
		entry->has_succeeded = entry->is_leaving = false;
		probe_run_begin(entry->run, is_up);
	}
}

static void end_all(struct probing *probing)
{
	probing->is_on = probing->is_confirmed = probing->is_standby = false;
	probing->is_observing = false;
	for (uint8_t i = 0; i < probing->count; i++)
		probing->entries[i].is_leaving = probe_run_end(probing->entries[i].run);
	resource_set_unmonitored(probing->resource, MONITOR_PROBES, "");
}

static bool is_leaving(const struct probing *probing)
{
	for (uint8_t i = 0; i < probing->count; i++)
		if (probing->entries[i].is_leaving)
			return true;
	return false;
}

static bool all_are_up(const struct probing *probing)
{
	for (uint8_t i = 0; i < probing->count; i++)
		if (!probing->entries[i].count.is_up)
			return false;
	return true;
}

/* Passes on a report that the resource is no longer up. */
static void report_end(struct probing *probing, enum kind_report report)
{
	end_all(probing);
	probing->listener->report(probing->resource, report);
}

/* --- while the resource is down */

static void report_fitness(struct probing *probing)
{
	struct resource *resource = probing->resource;
	const char *why = probing->kind_is_unfit ? probing->kind_why
	                  : probing->is_unfit    ? resource->detail
	                                         : "";
	resource->is_fit = !probing->kind_is_unfit && !probing->is_unfit;
	(void)snprintf(resource->unfit_why, DETAIL_BYTES, "%s", why);
	probing->listener->fitness(resource);
}

static void set_unfit(struct probing *probing, bool is_unfit)
{
	if (probing->is_unfit == is_unfit)
		return;
	probing->is_unfit = is_unfit;
	report_fitness(probing);
}

/* Starts the standby probes, unless the role is here and the resource is only down for a
 * restart. */
static void begin_standby(struct probing *probing)
{
	const struct resource *resource = probing->resource;
	if (!resource->config->probe_standby || probing->listener->may_act(resource))
		return;
	begin_all(probing, true);
	probing->is_confirmed = false;
	probing->is_standby = true;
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
	               probe_name(entry->config).text, times, reason);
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
	probing->listener->observed(probing->resource);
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
	probing->is_observing = true;
	doubt(resource);
	probing->listener->report(resource, REPORT_FAILED);
	for (uint8_t i = 0; probing->is_observing && i < probing->count; i++) {
		probing->entries[i].is_leaving = false;
		probe_run_begin(probing->entries[i].run, true);
	}
}

static void take_failure(struct entry *entry, const char *reason)
{
	struct probing *probing = entry->probing;
	const bool matters = (probing->is_confirmed || probing->is_standby) && entry->count.is_up;
	note_problem(entry, matters ? entry->count.in_row + 1U : 0, reason);
	if (entry->count.in_row == 0)
		entry->failed_at = probe_run_began(entry->run);
	if (!probing->is_confirmed)
		probing->resource->unready_at = probe_run_began(entry->run);
	const enum probe_change change = probe_count_add(&entry->count, false);
	if (matters && probing->is_standby)
		set_unfit(probing, probing->is_unfit || change == PROBE_FELL);
	else if (matters && change == PROBE_FELL)
		report_fall(entry);
	else if (matters)
		probing->listener->probe_failed(probing->resource, entry->count.fall);
}

static void note_recovery(const struct entry *entry, unsigned failures)
{
	struct resource *resource = entry->probing->resource;
	(void)snprintf(resource->detail, DETAIL_BYTES, "probe %s succeeds again after %u failure%s",
	               probe_name(entry->config).text, failures, failures == 1 ? "" : "s");
	log_write(resource->context->log, LEVEL_INFO, "resource %s: %s", resource->config->name,
	          resource->detail);
}

/* Updates the resource's proven_at. The role's lease depends on the probe whose last success is
 * oldest. */
static void prove(const struct probing *probing)
{
	struct resource *resource = probing->resource;
	struct instant at = INSTANT_NEVER;
	if (!resource->config->probe_lease || !probing->is_confirmed)
		return;
	for (uint8_t i = 0; i < probing->count; i++)
		at = instant_earlier(at, probing->entries[i].proven_at);
	resource->proven_at = at;
	probing->listener->observed(resource);
}

/* Tells the listener that the resource is up, once all probes agree. */
static void confirm(struct probing *probing)
{
	if (probing->is_confirmed || !all_are_up(probing))
		return;
	probing->is_confirmed = true;
	prove(probing);
	probing->resource->detail[0] = '\0';
	probing->resource->awaits_probe = false;
	probing->listener->report(probing->resource, REPORT_UP);
	tracking_update(probing->resource, MARK_UNCHANGED);
}

static void take_success(struct entry *entry)
{
	struct probing *probing = entry->probing;
	entry->proven_at = platform_now();
	entry->has_succeeded = true;
	const unsigned failures = entry->count.is_up ? entry->count.in_row : 0;
	(void)probe_count_add(&entry->count, true);
	if (probing->is_standby) {
		set_unfit(probing, !all_are_up(probing));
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
	if (probing->is_standby || probing->is_observing)
		return;
	entry->proven_at = platform_now();
	if (!probing->is_confirmed && !entry->count.is_up &&
	    ++entry->runs_missed >= entry->count.fall) {
		entry->count.is_up = true;
		entry->count.in_row = 0;
	}
	prove(probing);
	confirm(probing);
}

static void report_obstacle(const struct probing *probing)
{
	const char *why = "";
	for (uint8_t i = 0; i < probing->count && why[0] == '\0'; i++)
		why = probe_run_obstacle(probing->entries[i].run);
	resource_set_unmonitored(probing->resource, MONITOR_PROBES, why);
}

static void on_answered(void *context, enum probe_result result, const char *reason)
{
	struct entry *entry = context;
	report_obstacle(entry->probing);
	if (result == PROBE_CANNOT_RUN) {
		take_missed_run(entry);
		return;
	}
	entry->runs_missed = 0;
	if (entry->probing->is_observing) {
		(void)probe_count_add(&entry->count, reason == NULL);
		if (reason != NULL && !entry->count.is_up && entry->probing->kind_failed)
			note_problem(entry, 0, reason);
		set_unproven(entry->probing, !all_are_up(entry->probing));
	} else if (reason == NULL) {
		take_success(context);
	} else {
		take_failure(context, reason);
	}
}

static void on_gone(void *context)
{
	struct entry *entry = context;
	struct probing *probing = entry->probing;
	entry->is_leaving = false;
	if (!probing->delays_stop || is_leaving(probing))
		return;
	probing->delays_stop = false;
	probing->kind->stop(probing->resource);
}

/* --- between the resource and its listener */

/* Stops tying the lease to the probes: the kind has noticed the failure, so missing probe results
 * do not indicate a hang. */
static void withdraw_proof(const struct probing *probing)
{
	struct resource *resource = probing->resource;
	if (!resource->config->probe_lease)
		return;
	resource->proven_at = INSTANT_NEVER;
	probing->listener->observed(resource);
}

static void on_report(struct resource *resource, enum kind_report report)
{
	if (report == REPORT_FAILED && resource->probing->is_confirmed)
		withdraw_proof(resource->probing);
	if (report == REPORT_FAILED &&
	    (resource->probing->is_confirmed || resource->probing->is_observing))
		doubt(resource);
	resource->probing->kind_failed = report == REPORT_FAILED;
	resource->probing->kind_is_starting &= report != REPORT_UP;
	if (report != REPORT_UP)
		report_end(resource->probing, report);
	if (report == REPORT_DOWN)
		begin_standby(resource->probing);
	else if (report == REPORT_UP && !resource->probing->is_on)
		begin_all(resource->probing, false);
}

/* Passes an observation on to the listener. If the resource runs again after an ignored failure,
 * first restarts its probes, which it must pass too. */
static void on_observation(struct resource *resource)
{
	struct probing *probing = resource->probing;
	if (probing->kind_failed && resource->failed_at.ns == 0 && resource->unproven_at.ns != 0 &&
	    !probing->is_on && !probing->is_observing) {
		begin_all(probing, false);
		probing->is_on = false;
		probing->is_observing = true;
	}
	probing->listener->observed(resource);
}

static void on_fitness(struct resource *resource)
{
	struct probing *probing = resource->probing;
	probing->kind_is_unfit = !resource->is_fit;
	memcpy(probing->kind_why, resource->unfit_why, sizeof probing->kind_why);
	report_fitness(probing);
}

static enum code probed_adopt(struct resource *resource, enum found *found, struct error *error)
{
	struct probing *probing = resource->probing;
	struct run_record record;
	const bool is_recorded = tracking_find_any(resource, &record);
	resource->awaits_probe = is_recorded && record.awaits_probe;
	resource->unproven_at = is_recorded ? record.unproven_at : (struct instant){0};
	enum code code = probing->kind->adopt(resource, found, error);
	if (code != CODE_OK || *found != FOUND_UP)
		return code;
	if (resource->awaits_probe) {
		*found = FOUND_STARTING;
		begin_all(probing, false);
		return CODE_OK;
	}
	begin_all(probing, true);
	for (uint8_t i = 0; i < probing->count; i++)
		probing->entries[i].proven_at = platform_now();
	prove(probing);
	return CODE_OK;
}

static void probed_start(struct resource *resource)
{
	end_all(resource->probing);
	set_unfit(resource->probing, false);
	resource->silent_for = resource->unchecked_for = (struct span){0};
	resource->unproven_at = (struct instant){0};
	resource->awaits_probe = resource->probing->kind_is_starting = true;
	resource->probing->kind->start(resource);
}

/* Stops the probes before the resource, because a probe may use what is being stopped. */
static void probed_stop(struct resource *resource)
{
	struct probing *probing = resource->probing;
	end_all(probing);
	probing->kind_failed = false;
	probing->delays_stop = is_leaving(probing);
	if (!probing->delays_stop)
		probing->kind->stop(resource);
}

static void probed_kill(struct resource *resource, struct span limit)
{
	end_all(resource->probing);
	resource->probing->delays_stop = resource->probing->kind_failed = false;
	resource->probing->kind->kill(resource, limit);
}

/* Rechecks a failed resource. Its probes have not counted since the failure, and count again now,
 * unless the resource cannot recover. */
static void probed_recheck(struct resource *resource)
{
	struct probing *probing = resource->probing;
	const bool asks_kind = probing->kind_failed || probing->kind_is_starting;
	if (asks_kind && probing->kind->recheck == NULL) {
		probing->listener->report(resource, REPORT_FAILED);
		return;
	}
	if (!probing->kind_is_starting)
		begin_all(probing, !resource->awaits_probe);
	if (asks_kind)
		probing->kind->recheck(resource);
}

static void free_probing(struct probing *probing)
{
	for (uint8_t i = 0; i < probing->count; i++)
		probe_run_close(probing->entries[i].run);
	free(probing);
}

static void probed_close(struct resource *resource)
{
	struct probing *probing = resource->probing;
	probing->kind->close(resource);
	free_probing(probing);
}

/* --- opening */

static enum code open_entries(struct probing *probing, uint8_t index, struct error *error)
{
	const struct resource *resource = probing->resource;
	const struct config_probe *probe = NULL;
	while ((probe = probe_next(resource->context->config, index, probe)) != NULL) {
		struct entry *entry = &probing->entries[probing->count];
		entry->probing = probing;
		entry->config = probe;
		entry->count.rise = (uint8_t)resource->config->probe_rise;
		entry->count.fall = (uint8_t)resource->config->probe_fall;
		entry->run = probe_run_open(&(struct probe_run_options){
		    .resource = probing->resource,
		    .probe = probe,
		    .account =
			probe_account(&probing->accounts[probe->kind], resource, probe->kind),
		    .what = probe_parts[probing->count].what,
		    .answered = on_answered,
		    .gone = on_gone,
		    .context = entry});
		if (entry->run == NULL)
			return error_set(error, CODE_SYSTEM, "out of memory");
		probing->count++;
	}
	return CODE_OK;
}

static void step_between(struct probing *probing)
{
	struct resource *resource = probing->resource;
	probing->kind = resource->ops;
	probing->listener = resource->listener;
	probing->ops = *resource->ops;
	probing->ops.adopt = probed_adopt;
	probing->ops.start = probed_start;
	probing->ops.stop = probed_stop;
	probing->ops.kill = probed_kill;
	probing->ops.recheck = probed_recheck;
	probing->ops.close = probed_close;
	resource->ops = &probing->ops;
	probing->between = *resource->listener;
	probing->between.report = on_report;
	probing->between.observed = on_observation;
	probing->between.fitness = on_fitness;
	resource->listener = &probing->between;
	resource->probing = probing;
}

enum code probing_open(struct resource *resource, struct error *error)
{
	const struct config *config = resource->context->config;
	const struct resource_ops *kind = resource->ops;
	const uint8_t index = (uint8_t)(resource->config - config->resources);
	if (probe_next(config, index, NULL) == NULL)
		return kind->open(resource, error);
	if (probe_is_of_node(resource->config))
		return node_probes_open(resource, error);
	struct probing *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->resource = resource;
	enum code code = open_entries(made, index, error);
	if (code == CODE_OK) {
		step_between(made);
		code = kind->open(resource, error);
	}
	if (code == CODE_OK)
		begin_standby(made);
	if (code != CODE_OK) {
		resource->ops = kind;
		resource->probing = NULL;
		free_probing(made);
	}
	return code;
}

bool probing_is_pending(const struct resource *resource)
{
	const struct probing *probing = resource->probing;
	for (uint8_t i = 0; probing != NULL && i < probing->count; i++)
		if (!probing->entries[i].has_succeeded)
			return true;
	return false;
}

const char *probing_give_up(struct resource *resource)
{
	if (resource->probing == NULL)
		return "";
	end_all(resource->probing);
	return resource->probing->problem;
}
