/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tracks the state of a shared instance and what each proxy waits for. A failure is reported to
 * every proxy, and each role then restarts its proxy like any other resource. The last stop and the
 * first start reach the instance, so the dependents in all roles are down in between.
 */
#include "daemon/resource/engine/shared.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "config/everywhere.h"
#include "config/resource_type.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/probe/probe.h"
#include "daemon/resource/run_record.h"
#include "daemon/resource/tracking.h"

/* What the role of a proxy wants. */
enum want {
	WANT_NOTHING,
	WANT_START,   /* it waits for the answer */
	WANT_UP,      /* the resource was reported up */
	WANT_REMAINS, /* it was up and is to restart; the role still stops what needs it */
	WANT_DOWN,    /* it waits for the end */
};

struct proxy {
	struct shared *shared;
	struct resource *resource; /* borrowed: the role's view of it */
	enum want want;
	struct proxy *next;
};

enum state { IS_DOWN, IS_STARTING, IS_UP, IS_BROKEN, IS_STOPPING };

struct shared {
	struct resource instance;
	enum state state;
	bool is_adopted; /* adoption has been attempted */
	struct proxy *proxies;
	struct proxy *implicit; /* that of the implicit role; NULL: it does not run everywhere */
	struct shared *next;
};

static const struct proxy *find_want(const struct shared *shared, enum want want)
{
	const struct proxy *proxy = shared->proxies;
	while (proxy != NULL && proxy->want != want)
		proxy = proxy->next;
	return proxy;
}

static void run_for(struct shared *shared, const struct resource *proxy)
{
	shared->instance.role = proxy->role;
	shared->instance.role_id = proxy->role_id;
	shared->instance.epoch = proxy->epoch;
	shared->instance.occasion = proxy->occasion;
}

/* Answers every waiting proxy. An answer may trigger the next action of any role, so the list is
 * searched again each time. */
static void answer(struct shared *shared, enum want waiting, enum want then,
                   enum group_report report)
{
	struct proxy *proxy;
	while ((proxy = (struct proxy *)find_want(shared, waiting)) != NULL) {
		proxy->want = then;
		memcpy(proxy->resource->detail, shared->instance.detail, DETAIL_BYTES);
		resource_report(proxy->resource, report);
	}
}

/* Does what is due: an answer, or a start. */
static void proceed(struct shared *shared)
{
	const struct proxy *first = find_want(shared, WANT_START);
	if (shared->implicit != NULL)
		first = shared->implicit->want == WANT_START ? shared->implicit : NULL;
	if (shared->state == IS_UP) {
		answer(shared, WANT_START, WANT_UP, REPORT_UP);
	} else if (shared->state == IS_DOWN && first != NULL) {
		shared->state = IS_STARTING;
		run_for(shared, first->resource);
		shared->instance.ops->start(&shared->instance);
	}
}

static void on_report(struct resource *instance, enum group_report report)
{
	struct shared *shared = instance->owner;
	switch (report) {
	case REPORT_UP:
		if (shared->state != IS_STARTING)
			return;
		shared->state = IS_UP;
		break;
	case REPORT_REFUSED:
		if (shared->state != IS_STARTING)
			return;
		shared->state = IS_DOWN;
		answer(shared, WANT_START, WANT_NOTHING, report);
		return;
	case REPORT_FAILED:
		if (shared->state != IS_STARTING && shared->state != IS_UP)
			return;
		shared->state = IS_BROKEN;
		instance->shared_failures++;
		answer(shared, WANT_START, WANT_NOTHING, report);
		answer(shared, WANT_UP, WANT_REMAINS, report);
		return;
	case REPORT_DOWN:
		if (shared->state != IS_STOPPING)
			return;
		shared->state = IS_DOWN;
		answer(shared, WANT_DOWN, WANT_NOTHING, report);
		break;
	}
	proceed(shared);
}

static void on_fitness(struct resource *instance)
{
	const struct shared *shared = instance->owner;
	for (struct proxy *proxy = shared->proxies; proxy != NULL; proxy = proxy->next)
		if (shared->implicit == NULL ||
		    proxy == shared->implicit) /* see role_everywhere.c */
			resource_set_fit(proxy->resource, instance->is_fit, instance->unfit_why);
}

static void on_penalty(struct resource *instance)
{
	const struct shared *shared = instance->owner;
	for (const struct proxy *proxy = shared->proxies; proxy != NULL; proxy = proxy->next)
		proxy->resource->listener->penalty(proxy->resource);
}

static void on_observation(struct resource *instance)
{
	const struct shared *shared = instance->owner;
	for (const struct proxy *proxy = shared->proxies; proxy != NULL; proxy = proxy->next)
		proxy->resource->listener->observed(proxy->resource);
}

static void on_proven(struct resource *instance)
{
	const struct shared *shared = instance->owner;
	for (struct proxy *proxy = shared->proxies; proxy != NULL; proxy = proxy->next) {
		if (proxy->want == WANT_NOTHING || proxy->want == WANT_DOWN)
			continue;
		proxy->resource->proven_at = instance->proven_at;
		proxy->resource->listener->proven(proxy->resource);
	}
}

static void on_times(struct resource *instance)
{
	const struct shared *shared = instance->owner;
	for (struct proxy *proxy = shared->proxies; proxy != NULL; proxy = proxy->next) {
		proxy->resource->advised = instance->advised;
		proxy->resource->listener->retimed(proxy->resource);
	}
}

static void on_stop_failed(struct resource *instance)
{
	const struct shared *shared = instance->owner;
	for (struct proxy *proxy = shared->proxies; proxy != NULL; proxy = proxy->next) {
		if (proxy->want != WANT_DOWN)
			continue;
		memcpy(proxy->resource->detail, instance->detail, DETAIL_BYTES);
		proxy->resource->listener->stop_failed(proxy->resource);
	}
}

/* Each role has a lease of its own; it takes one of those that want it here. */
static bool may_act(const struct resource *instance)
{
	const struct shared *shared = instance->owner;
	for (const struct proxy *proxy = shared->proxies; proxy != NULL; proxy = proxy->next)
		if ((proxy->want == WANT_START || proxy->want == WANT_UP) &&
		    resource_may_act(proxy->resource))
			return true;
	return false;
}

static uint8_t index_of_role(const struct resource *instance)
{
	const struct shared *shared = instance->owner;
	const struct proxy *proxy = shared->proxies;
	while (proxy->next != NULL && proxy->resource->role_id != instance->role_id)
		proxy = proxy->next;
	return resource_role(proxy->resource);
}

/* Reported through one role only. */
static void on_probe_failed(struct resource *instance, unsigned fall)
{
	const struct shared *shared = instance->owner;
	const struct proxy *proxy = shared->proxies;
	while (proxy != NULL && proxy->want != WANT_UP)
		proxy = proxy->next;
	if (proxy == NULL)
		return;
	memcpy(proxy->resource->detail, instance->detail, DETAIL_BYTES);
	proxy->resource->listener->probe_failed(proxy->resource, fall);
}

static const struct resource_listener listener = {.report = on_report,
                                                  .probe_failed = on_probe_failed,
                                                  .fitness = on_fitness,
                                                  .penalty = on_penalty,
                                                  .observed = on_observation,
                                                  .may_act = may_act,
                                                  .role = index_of_role,
                                                  .retimed = on_times,
                                                  .stop_failed = on_stop_failed,
                                                  .proven = on_proven};

static bool is_here(const struct shared *shared)
{
	return shared->state == IS_STARTING || shared->state == IS_UP;
}

static bool is_user(const struct proxy *proxy)
{
	if (proxy->want == WANT_START)
		return is_here(proxy->shared);
	return proxy->want == WANT_UP || proxy->want == WANT_REMAINS;
}

/* Another role that has it here; NULL: there is none. */
static const struct proxy *other_user(const struct proxy *leaving)
{
	const struct proxy *proxy = leaving->shared->proxies;
	while (proxy != NULL && (proxy == leaving || !is_user(proxy)))
		proxy = proxy->next;
	return proxy;
}

/* True: the role is done with the resource, which keeps running for another. */
static bool leave(struct proxy *proxy)
{
	struct shared *shared = proxy->shared;
	const struct proxy *other = other_user(proxy);
	if (shared->state == IS_DOWN) /* it may have been started by hand */
		run_for(shared, proxy->resource);
	if (other == NULL)
		return false;
	proxy->want = WANT_NOTHING;
	if (shared->instance.role_id == proxy->resource->role_id) {
		run_for(shared, other->resource);
		tracking_hand_over(&shared->instance);
	}
	resource_report(proxy->resource, REPORT_DOWN);
	return true;
}

/* Includes roles in maintenance, which have ignored the failure. */
static void interrupt_all(const struct shared *shared)
{
	for (const struct proxy *proxy = shared->proxies; proxy != NULL; proxy = proxy->next)
		if (proxy->want == WANT_REMAINS)
			proxy->resource->listener->interrupted(proxy->resource);
}

static void break_off(struct shared *shared)
{
	if (shared->state == IS_UP)
		shared->state = IS_BROKEN;
	for (struct proxy *proxy = shared->proxies; proxy != NULL; proxy = proxy->next)
		if (proxy->want == WANT_UP)
			proxy->want = WANT_REMAINS;
	interrupt_all(shared);
}

void shared_restart(struct resource *resource)
{
	if (resource->ops == &shared_ops)
		break_off(((struct proxy *)resource->kind)->shared);
}

static void stop_instance(struct shared *shared, const struct resource *proxy)
{
	if (shared->state == IS_STOPPING)
		return;
	shared->state = IS_STOPPING;
	shared->instance.occasion = proxy->occasion;
	shared->instance.ops->stop(&shared->instance);
}

/* Only the implicit role stops what runs everywhere, once the others have stopped what needs it.
 * They never wait for that. */
static void stop_everywhere(struct proxy *proxy)
{
	struct shared *shared = proxy->shared;
	const bool is_implicit = proxy == shared->implicit;
	proxy->want = is_implicit ? WANT_DOWN : WANT_NOTHING;
	if (is_implicit)
		break_off(shared);
	if (shared->implicit->want == WANT_DOWN && find_want(shared, WANT_REMAINS) == NULL) {
		run_for(shared, shared->implicit->resource);
		stop_instance(shared, shared->implicit->resource);
	}
	if (!is_implicit)
		resource_report(proxy->resource, REPORT_DOWN);
}

static void shared_start(struct resource *resource)
{
	struct proxy *proxy = resource->kind;
	proxy->want = WANT_START;
	interrupt_all(proxy->shared);
	proceed(proxy->shared);
}

static void shared_stop(struct resource *resource)
{
	struct proxy *proxy = resource->kind;
	struct shared *shared = proxy->shared;
	if (shared->implicit != NULL) {
		stop_everywhere(proxy);
	} else if (!leave(proxy)) {
		proxy->want = WANT_DOWN;
		stop_instance(shared, resource);
	}
}

static void shared_kill(struct resource *resource, struct span limit)
{
	struct proxy *proxy = resource->kind;
	struct shared *shared = proxy->shared;
	if (shared->implicit != NULL && proxy != shared->implicit) {
		stop_everywhere(proxy);
		return;
	}
	if (shared->implicit == NULL && leave(proxy))
		return;
	proxy->want = WANT_DOWN;
	shared->state = IS_STOPPING;
	shared->instance.occasion = resource->occasion;
	shared->instance.ops->kill(&shared->instance, limit);
}

/* What an earlier worker left up still belongs to the recorded role; had that role not been
 * adopted, cleanup.c would have stopped it. */
static enum code adopt_instance(struct shared *shared, struct error *error)
{
	static const enum state states[] = {[FOUND_NOTHING] = IS_DOWN,
	                                    [FOUND_UP] = IS_UP,
	                                    [FOUND_STARTING] = IS_STARTING,
	                                    [FOUND_REMAINS] = IS_BROKEN};
	enum group_found found = FOUND_NOTHING;
	struct leftover record = {.epoch = 0};
	if (!type_at(shared->instance.config->type)->is_inert &&
	    !tracking_find_any(&shared->instance, &record))
		return CODE_OK;
	for (const struct proxy *proxy = shared->proxies; proxy != NULL; proxy = proxy->next)
		if (strcmp(proxy->resource->role, record.role) == 0)
			run_for(shared, proxy->resource);
	shared->instance.epoch = record.epoch;
	enum code code = shared->instance.ops->adopt(&shared->instance, &found, error);
	shared->state = states[found];
	return code;
}

static enum code shared_adopt(struct resource *resource, enum group_found *found,
                              struct error *error)
{
	struct proxy *proxy = resource->kind;
	struct shared *shared = proxy->shared;
	enum code code = shared->is_adopted ? CODE_OK : adopt_instance(shared, error);
	shared->is_adopted = true;
	*found = shared->state == IS_DOWN       ? FOUND_NOTHING
	         : shared->state == IS_UP       ? FOUND_UP
	         : shared->state == IS_STARTING ? FOUND_STARTING
	                                        : FOUND_REMAINS;
	proxy->want = *found == FOUND_UP         ? WANT_UP
	              : *found == FOUND_STARTING ? WANT_START
	                                         : WANT_NOTHING;
	return code;
}

static struct shared *find(const struct resource *proxy)
{
	struct shared *shared = *proxy->site->shared;
	while (shared != NULL && !place_is_same(shared->instance.config, proxy->config))
		shared = shared->next;
	return shared;
}

static enum code open_instance(const struct resource *proxy, struct shared **shared,
                               struct error *error)
{
	struct shared *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->instance = (struct resource){.config = proxy->config,
	                                   .site = proxy->site,
	                                   .ops = resource_kind(proxy->config->type),
	                                   .listener = &listener,
	                                   .owner = made,
	                                   .is_fit = true};
	run_for(made, proxy);
	enum code code = probing_open(&made->instance, error);
	if (code != CODE_OK) {
		free(made);
		return code;
	}
	made->next = *proxy->site->shared;
	*proxy->site->shared = made;
	*shared = made;
	return CODE_OK;
}

static enum code shared_open(struct resource *resource, struct error *error)
{
	struct shared *shared = find(resource);
	struct proxy *proxy = calloc(1, sizeof *proxy);
	enum code code = proxy != NULL ? CODE_OK : error_set(error, CODE_SYSTEM, "out of memory");
	if (code == CODE_OK && shared == NULL)
		code = open_instance(resource, &shared, error);
	if (code != CODE_OK) {
		free(proxy);
		return code;
	}
	struct proxy **at = &shared->proxies;
	if (everywhere_is_role(resource->role)) {
		shared->implicit = proxy;
		run_for(shared, resource);
		/* The others learn of a failure before it is stopped for that. */
		while (*at != NULL)
			at = &(*at)->next;
	}
	*proxy = (struct proxy){.shared = shared, .resource = resource, .next = *at};
	*at = resource->kind = proxy;
	resource_set_fit(resource, shared->instance.is_fit, shared->instance.unfit_why);
	return CODE_OK;
}

/* Closing the last proxy closes the instance. */
static void shared_close(struct resource *resource)
{
	struct proxy *proxy = resource->kind, **at = &proxy->shared->proxies;
	struct shared *shared = proxy->shared, **link = resource->site->shared;
	while (*at != proxy)
		at = &(*at)->next;
	*at = proxy->next;
	free(proxy);
	if (shared->proxies != NULL)
		return;
	while (*link != shared)
		link = &(*link)->next;
	*link = shared->next;
	shared->instance.ops->close(&shared->instance);
	free(shared);
}

const struct resource *shared_instance(const struct resource *resource)
{
	const struct proxy *proxy = resource->ops == &shared_ops ? resource->kind : NULL;
	return proxy != NULL ? &proxy->shared->instance : resource;
}

bool shared_is_held(const struct resource *resource)
{
	return shared_runs(resource) && other_user(resource->kind) != NULL;
}

bool shared_runs(const struct resource *resource)
{
	return resource->ops == &shared_ops && is_here(((struct proxy *)resource->kind)->shared);
}

static void shared_reload(struct resource *resource, struct reload_answer answer)
{
	struct resource *instance = &((struct proxy *)resource->kind)->shared->instance;
	if (instance->ops->reload != NULL)
		instance->ops->reload(instance, answer);
	else
		answer.give(answer.context, VERDICT_UNSUPPORTED);
}

static void shared_clear(struct resource *resource)
{
	struct resource *instance = &((struct proxy *)resource->kind)->shared->instance;
	if (instance->ops->clear != NULL)
		instance->ops->clear(instance);
}

/* Only the implicit role is in maintenance whenever another is, so that all have deferred the same
 * failure. The first to look does so for all. */
static void shared_look(struct resource *resource)
{
	struct shared *shared = ((struct proxy *)resource->kind)->shared;
	struct resource *instance = &shared->instance;
	if (shared->implicit != NULL && ((struct proxy *)resource->kind)->want == WANT_UP)
		return;
	if (shared->implicit == NULL || shared->implicit->want != WANT_REMAINS ||
	    instance->ops->look == NULL || resource_failed_at(instance).ns != 0) {
		resource->listener->report(resource, REPORT_FAILED);
		return;
	}
	shared->state = IS_UP;
	instance->detail[0] = '\0';
	for (struct proxy *proxy = shared->proxies; proxy != NULL; proxy = proxy->next)
		if (proxy->want == WANT_REMAINS)
			proxy->want = WANT_UP;
	instance->ops->look(instance);
}

/* Only the instance has run records. */
static const struct resource_part parts[] = {{.what = NULL}};

const struct resource_ops shared_ops = {
    .open = shared_open,
    .close = shared_close,
    .adopt = shared_adopt,
    .start = shared_start,
    .stop = shared_stop,
    .kill = shared_kill,
    .clear = shared_clear,
    .look = shared_look,
    .reload = shared_reload,
    .parts = parts,
};
