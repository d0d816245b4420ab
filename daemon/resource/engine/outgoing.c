/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Stops outgoing resources. Each has a one-slot group of its own, for time-outs and killing. Their
 * order comes from the run records, and may cross roles.
 */
#include "daemon/resource/engine/outgoing.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/digest.h"
#include "config/everywhere.h"
#include "config/print.h"
#include "daemon/base/timer.h"
#include "daemon/resource/callbacks.h"
#include "daemon/resource/engine/cleanup.h"
#include "daemon/resource/engine/group.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/run_record.h"
#include "daemon/resource/task.h"
#include "daemon/resource/tracking.h"

struct entry {
	struct outgoing *outgoing;
	struct leftover record;
	struct config_resource config;
	struct resource resource;
	struct group group;
	uint8_t role;
	bool is_open, is_busy, is_down;
	bool is_edited;   /* the file has changed or dropped it */
	bool is_optional; /* as recorded, and in the file if that still has it */
	/* Owned: the `stop` command of an earlier worker. It may finish, but its exit status is
	 * lost, so the command is run again. NULL: there is none. */
	struct task *earlier_stop;
	struct instant earlier_until;
	struct span forced_limit; /* of a forced release that waits for the end of that; else 0 */
};

struct outgoing {
	const struct resource_site *site;
	struct outgoing_events events;
	struct timer *alarm; /* owned */
	bool has_news;       /* for events.gone */
	size_t count;
	struct entry entries[];
};

static void proceed_soon(struct outgoing *outgoing)
{
	timer_set(outgoing->alarm, (struct span){0});
}

/* --- one resource */

static void note_down(struct entry *entry)
{
	const struct resource_site *site = entry->outgoing->site;
	char text[NAME_BYTES + 32];
	const struct resource_change change = {.kind = CHANGE_DOWN,
	                                       .role = entry->role,
	                                       .epoch = entry->record.epoch,
	                                       .resource = entry->config.name,
	                                       .text = text};
	(void)snprintf(text, sizeof text, "resource %s: down", entry->config.name);
	log_write(site->log, LEVEL_INFO, "%s", text);
	if (site->hooks->changed != NULL && !everywhere_is_role(entry->record.role))
		site->hooks->changed(site->hooks->context, &change);
	entry->is_down = entry->outgoing->has_news = true;
}

static void kill_entry(struct entry *entry, struct span limit)
{
	char timeout[SPAN_TEXT_BYTES];
	span_text(resource_times(&entry->resource).stop, timeout);
	if (entry->group.phase != GROUP_FORCING)
		log_write(entry->outgoing->site->log, LEVEL_WARNING,
		          "resource %s: did not stop within %s: killing it", entry->config.name,
		          timeout);
	entry->resource.ops->kill(&entry->resource, limit);
}

/* A shared resource may be the leader's own, whichever role it is recorded for. */
static bool needs(const struct entry *one, const struct entry *other)
{
	return place_needs(&one->record.place, other->config.name) ||
	       (!one->record.place.is_shared &&
	        transition_follows(&one->outgoing->site->config->setup, one->role, other->role));
}

/* Whether its role can run while it does not stop. */
static bool is_dispensable(const struct entry *entry)
{
	const struct outgoing *outgoing = entry->outgoing;
	for (size_t i = 0; i < outgoing->count; i++) {
		const struct entry *other = &outgoing->entries[i];
		if (!other->is_down && !other->is_optional && needs(entry, other))
			return false;
	}
	return entry->is_optional;
}

static void note_failure(struct entry *entry, bool is_stuck)
{
	struct outgoing *outgoing = entry->outgoing;
	const bool is_final = is_stuck || entry->resource.is_stop_final;
	outgoing->events.stop_failed(outgoing->events.context, &entry->resource,
	                             is_final && !is_dispensable(entry));
	if (entry->is_optional) {
		outgoing->has_news = true;
		proceed_soon(outgoing);
	}
}

static void note_stuck(struct entry *entry)
{
	const struct outgoing *outgoing = entry->outgoing;
	struct resource *resource = &entry->resource;
	log_write(outgoing->site->log, LEVEL_ERROR,
	          "resource %s: cannot be stopped, so role %s cannot be released%s%s",
	          entry->config.name, resource->role, resource->detail[0] == '\0' ? "" : ": ",
	          resource->detail);
	resource->may_run = true;
	note_failure(entry, true);
}

static void carry_out(struct entry *entry)
{
	struct outgoing *outgoing = entry->outgoing;
	struct resource *resource = &entry->resource;
	struct group_action action;
	if (entry->is_busy)
		return;
	entry->is_busy = true;
	while (group_next(&entry->group, &action)) {
		if (action.kind == ACTION_STOP)
			resource->ops->stop(resource);
		else if (action.kind == ACTION_KILL)
			kill_entry(entry, action.limit);
		else if (action.kind == ACTION_RELEASED)
			note_down(entry);
		else if (action.kind == ACTION_ESCALATE)
			outgoing->events.stuck(outgoing->events.context, entry->role);
		else if (action.kind == ACTION_STUCK)
			note_stuck(entry);
	}
	entry->is_busy = false;
}

static void release(struct entry *entry, bool forced, struct span limit)
{
	group_release(&entry->group, entry->record.epoch, forced, limit, platform_now());
	carry_out(entry);
}

/* A failure changes nothing: it is to stop in any case. */
static void on_report(struct resource *resource, enum group_report report)
{
	struct entry *entry = resource->owner;
	if (report != REPORT_DOWN)
		return;
	group_report(&entry->group, 0, report, platform_now());
	carry_out(entry);
	proceed_soon(entry->outgoing);
}

static void on_stop_failed(struct resource *resource)
{
	note_failure(resource->owner, false);
}

static void on_times(struct resource *resource)
{
	struct entry *entry = resource->owner;
	const struct action_times times = resource_times(resource);
	group_slot_retime(&entry->group.slots[0], times.start, times.stop);
	proceed_soon(entry->outgoing);
}

static void ignore(struct resource *resource)
{
	(void)resource;
}

static bool may_act(const struct resource *resource)
{
	(void)resource;
	return false;
}

static uint8_t index_of_role(const struct resource *resource)
{
	const struct entry *entry = resource->owner;
	return entry->role;
}

static const struct resource_listener listener = {.report = on_report,
                                                  .fitness = ignore,
                                                  .observed = ignore,
                                                  .may_act = may_act,
                                                  .role = index_of_role,
                                                  .retimed = on_times,
                                                  .stop_failed = on_stop_failed,
                                                  .proven = ignore};

static void on_earlier_ended(void *context, const char *problem)
{
	struct entry *entry = context;
	(void)problem;
	task_kill(entry->earlier_stop); /* what it left */
}

static void on_earlier_gone(void *context)
{
	struct entry *entry = context;
	task_close(entry->earlier_stop);
	entry->earlier_stop = NULL;
	if (entry->forced_limit.ns > 0)
		release(entry, true, entry->forced_limit);
	proceed_soon(entry->outgoing);
}

/* --- their order */

static bool is_waiting(const struct entry *entry)
{
	return entry->group.phase == GROUP_STARTING && entry->earlier_stop == NULL;
}

static bool is_needed(const struct outgoing *outgoing, const struct entry *entry)
{
	for (size_t i = 0; i < outgoing->count; i++)
		if (!outgoing->entries[i].is_down && needs(&outgoing->entries[i], entry))
			return true;
	return false;
}

/* Two roles can list the resources that they share in opposite orders: then one goes first. */
static void stop_next(struct outgoing *outgoing)
{
	struct entry *first = NULL;
	bool is_any_stopping = false;
	for (size_t i = 0; i < outgoing->count; i++) {
		struct entry *entry = &outgoing->entries[i];
		if (is_waiting(entry) && !is_needed(outgoing, entry))
			release(entry, false, (struct span){0});
		if (is_waiting(entry) && (first == NULL || entry->record.place.is_shared >
		                                               first->record.place.is_shared))
			first = entry;
		is_any_stopping |= !is_waiting(entry) && !entry->is_down;
	}
	if (first != NULL && !is_any_stopping && !outgoing->has_news)
		release(first, false, (struct span){0});
}

static struct instant next_deadline(const struct outgoing *outgoing)
{
	struct instant next = INSTANT_NEVER;
	for (size_t i = 0; i < outgoing->count; i++) {
		const struct entry *entry = &outgoing->entries[i];
		next = instant_earlier(next, entry->earlier_stop != NULL
		                                 ? entry->earlier_until
		                                 : group_deadline(&entry->group));
	}
	return next;
}

static void proceed(void *context)
{
	struct outgoing *outgoing = context;
	const struct instant now = platform_now();
	if (outgoing->has_news) {
		outgoing->has_news = false;
		outgoing->events.gone(outgoing->events.context);
	}
	for (size_t i = 0; i < outgoing->count; i++) {
		struct entry *entry = &outgoing->entries[i];
		if (entry->earlier_stop != NULL && instant_reached(now, entry->earlier_until)) {
			entry->earlier_until = INSTANT_NEVER;
			task_kill(entry->earlier_stop);
		}
		group_tick(&entry->group, now);
		carry_out(entry);
	}
	stop_next(outgoing);
	outgoing->events.stopping(outgoing->events.context);
	const struct instant next = outgoing->has_news ? now : next_deadline(outgoing);
	if (instant_before(next, INSTANT_NEVER))
		timer_set(outgoing->alarm, instant_since(next, now));
}

static void force(struct entry *entry, struct span limit)
{
	if (entry->earlier_stop == NULL) {
		release(entry, true, limit);
		return;
	}
	entry->forced_limit = limit.ns > 0 ? limit : span_ms(1);
	task_kill(entry->earlier_stop);
}

void outgoing_release(struct outgoing *outgoing, uint8_t role, struct occasion occasion,
                      bool forced, struct span limit)
{
	struct resource *resource;
	for (size_t at = 0; (resource = outgoing_next(outgoing, &at)) != NULL;) {
		if (resource_role(resource) != role)
			continue;
		resource->occasion = occasion;
		if (forced)
			force(resource->owner, limit);
		proceed_soon(outgoing);
	}
}

/* --- queries */

struct resource *outgoing_next(struct outgoing *outgoing, size_t *at)
{
	while (outgoing != NULL && *at < outgoing->count) {
		struct entry *entry = &outgoing->entries[(*at)++];
		if (!entry->is_down)
			return &entry->resource;
	}
	return NULL;
}

const struct resource *outgoing_next_edited(struct outgoing *outgoing, size_t *at)
{
	const struct resource *resource = outgoing_next(outgoing, at);
	while (resource != NULL && !outgoing->entries[*at - 1].is_edited)
		resource = outgoing_next(outgoing, at);
	return resource;
}

bool outgoing_interrupts(const struct outgoing *outgoing, uint8_t role, const char *name)
{
	for (size_t i = 0; outgoing != NULL && i < outgoing->count; i++) {
		const struct entry *entry = &outgoing->entries[i];
		if (!entry->is_optional && !is_waiting(entry) &&
		    (entry->role == role || strcmp(entry->config.name, name) == 0))
			return true;
	}
	return false;
}

bool outgoing_has_role(struct outgoing *outgoing, uint8_t role)
{
	const struct resource *resource;
	for (size_t at = 0; (resource = outgoing_next(outgoing, &at)) != NULL;)
		if (resource_role(resource) == role)
			return true;
	return false;
}

const struct resource *outgoing_failed(struct outgoing *outgoing, uint8_t role)
{
	const struct resource *resource;
	for (size_t at = 0; (resource = outgoing_next(outgoing, &at)) != NULL;)
		if (resource_role(resource) == role && resource->may_run)
			return resource;
	return NULL;
}

bool outgoing_holds_role(struct outgoing *outgoing, uint8_t role)
{
	const struct resource *resource;
	for (size_t at = 0; (resource = outgoing_next(outgoing, &at)) != NULL;)
		if (resource_role(resource) == role &&
		    (!is_dispensable(resource->owner) || outgoing_failed(outgoing, role) == NULL))
			return true;
	return false;
}

const struct resource *outgoing_find(struct outgoing *outgoing, const char *name)
{
	const struct resource *resource;
	for (size_t at = 0; (resource = outgoing_next(outgoing, &at)) != NULL;)
		if (strcmp(resource->config->name, name) == 0)
			return resource;
	return NULL;
}

/* It must not keep a critical resource from restarting for ever. */
static bool is_passed_over(const struct resource *resource)
{
	return resource->may_run && is_dispensable(resource->owner);
}

bool outgoing_restarts_with(struct outgoing *outgoing, const char *name)
{
	const struct resource *resource;
	for (size_t at = 0; (resource = outgoing_next(outgoing, &at)) != NULL;)
		if (!is_passed_over(resource) &&
		    place_restarts_with(&resource->recorded->place, name))
			return true;
	return false;
}

bool outgoing_collides(struct outgoing *outgoing, const struct config_resource *resource)
{
	const struct resource *other;
	for (size_t at = 0; (other = outgoing_next(outgoing, &at)) != NULL;)
		if (strcmp(other->config->name, resource->name) == 0 ||
		    other->recorded->place.identity == digest_identity(resource))
			return true;
	return false;
}

/* --- opening */

/* A stop under way cannot wait for the advice of its agent, which the record has. */
static void keep_advice(struct config_resource *config, const struct leftover *record)
{
	const struct action_times advised = {.stop = record->stop_timeout,
	                                     .status = record->status_timeout};
	const struct action_times times = times_of(config, &advised);
	config->start_timeout = times.start;
	config->stop_timeout = times.stop;
	config->status_timeout = times.status;
	config->status_interval = times.interval;
}

/* A stop that has begun is repeated as the file describes it now: that may be its repair. */
static enum code define(struct entry *entry, const struct transition_step *step,
                        struct error *error)
{
	struct config_resource *config = &entry->config;
	if (step->fate == FATE_STOPPING) {
		*config = *step->config;
		if (resource_kind(config->type)->basis == BASIS_AGENT)
			keep_advice(config, &step->record);
		return CODE_OK;
	}
	memcpy(config->name, step->record.resource, sizeof config->name);
	config->stop_timeout = step->record.stop_timeout;
	/* Not used, but with these unset an agent would be asked for its advice. */
	config->start_timeout = config->status_interval = times_of(config, NULL).stop;
	return step->part->define(entry->outgoing->site, &step->record, config, error);
}

static enum code adopt_earlier_stop(struct entry *entry, struct error *error)
{
	const struct task_options options = {.resource = &entry->resource, .what = "stop"};
	const struct task_events events = {
	    .context = entry, .ended = on_earlier_ended, .gone = on_earlier_gone};
	struct leftover record;
	if (entry->resource.ops->dialect == NULL ||
	    tracking_find(&entry->resource, options.what, &record, error) != CODE_OK)
		return CODE_OK;
	entry->earlier_until = instant_plus(platform_now(), resource_times(&entry->resource).stop);
	/* This one only waits for an operator, and its success would be lost. */
	if (entry->resource.is_stop_final)
		entry->earlier_until = platform_now();
	return task_adopt(&entry->earlier_stop, &options, &record, &events, error);
}

static void begin_group(struct entry *entry)
{
	const struct group_slot_options options = {
	    .critical = true, .stop_timeout = resource_times(&entry->resource).stop};
	group_init(&entry->group, &options, 1);
	entry->group.is_held = true;
	group_adopt(&entry->group, entry->record.epoch,
	            (enum group_found[GROUP_SLOTS_MAX]){FOUND_UP}, platform_now());
}

static bool is_optional(const struct config *config, const struct transition_step *step)
{
	struct leftover_place now = {.is_optional = true};
	if (step->config != NULL)
		place_find(config, step->config, &now);
	return (step->record.place.is_optional && now.is_optional) ||
	       everywhere_is_role(step->record.role);
}

static enum code open_entry(struct entry *entry, const struct transition_step *step,
                            struct error *error)
{
	static const char *const reasons[] = {
	    [FATE_DROPPED] = "its role no longer has it",
	    [FATE_CHANGED] = "its configuration has changed",
	    [FATE_STALE] = "it is left over from an earlier ownership",
	    [FATE_STOPPING] = "its stop was under way",
	    [FATE_INTERRUPTED] = "the result of its start is unknown",
	    [FATE_DEPENDENT] = "it needs a resource that stops or starts",
	};
	const struct resource_site *site = entry->outgoing->site;
	enum group_found found;
	entry->record = step->record;
	entry->role = step->role;
	entry->is_edited = step->fate == FATE_CHANGED || step->fate == FATE_DROPPED;
	entry->is_optional = is_optional(site->config, step);
	enum code code = define(entry, step, error);
	if (code != CODE_OK)
		return code;
	entry->resource = (struct resource){
	    .config = &entry->config,
	    .site = site,
	    .ops = step->part == unknown_parts ? &unknown_ops : resource_kind(entry->config.type),
	    .role = entry->record.role,
	    .role_id = site->config->setup.roles[step->role].id,
	    .epoch = entry->record.epoch,
	    .occasion = {step->config != NULL ? "restart" : "reload", ""},
	    .recorded = &entry->record,
	    .listener = &listener,
	    .owner = entry,
	    .is_fit = true};
	begin_group(entry);
	code = entry->resource.ops->open(&entry->resource, error);
	entry->is_open = code == CODE_OK;
	if (code == CODE_OK)
		code = entry->resource.ops->adopt(&entry->resource, &found, error);
	if (code == CODE_OK)
		code = adopt_earlier_stop(entry, error);
	if (code == CODE_OK && step->part != unknown_parts)
		log_write(site->log, LEVEL_INFO, "resource %s: %s: stopping it", entry->config.name,
		          reasons[step->fate]);
	return code;
}

enum code outgoing_open(struct outgoing **outgoing, const struct resource_site *site,
                        const struct transition *transition, const struct outgoing_events *events,
                        struct error *error)
{
	size_t count = 0;
	for (size_t i = 0; i < transition->count; i++)
		count += transition->steps[i].fate != FATE_KEPT;
	if (count == 0)
		return CODE_OK;
	struct outgoing *made = calloc(1, sizeof *made + count * sizeof made->entries[0]);
	if (made != NULL)
		made->alarm = timer_open(site->loop, proceed, made);
	if (made == NULL || made->alarm == NULL) {
		free(made);
		return error_set(error, CODE_SYSTEM, "out of memory");
	}
	made->site = site;
	made->events = *events;
	for (size_t i = 0; i < transition->count; i++) {
		const struct transition_step *step = &transition->steps[i];
		if (step->fate == FATE_KEPT)
			continue;
		made->entries[made->count].outgoing = made;
		if (open_entry(&made->entries[made->count++], step, error) != CODE_OK) {
			outgoing_close(made);
			return error_wrap(error, "resource %s", step->record.resource);
		}
	}
	proceed_soon(made);
	*outgoing = made;
	return CODE_OK;
}

void outgoing_close(struct outgoing *outgoing)
{
	if (outgoing == NULL)
		return;
	for (size_t i = 0; i < outgoing->count; i++) {
		struct entry *entry = &outgoing->entries[i];
		task_close(entry->earlier_stop);
		if (entry->is_open)
			entry->resource.ops->close(&entry->resource);
	}
	timer_close(outgoing->alarm);
	free(outgoing);
}
