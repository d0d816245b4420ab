/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Where the resource is and what each face waits for. A failure is told to every face; each role
 * then stops and starts its own as it would any resource. The last stop and the first start are
 * those of the one behind, so that the dependents in all roles are down in between.
 */
#include "daemon/resource/engine/shared.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "config/type.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/probe/probe.h"
#include "daemon/resource/run_record.h"
#include "daemon/resource/tracking.h"

/* What the role of a face wants. */
enum want {
	WANT_NOTHING,
	WANT_START,   /* it waits for the answer */
	WANT_UP,      /* it was told that the resource is up */
	WANT_REMAINS, /* it was up and is to restart; the role still stops what needs it */
	WANT_DOWN,    /* it waits for the end */
};

struct face {
	struct shared *shared;
	struct resource *resource; /* borrowed: what the role knows */
	enum want want;
	struct face *next;
};

enum state { IS_DOWN, IS_STARTING, IS_UP, IS_BROKEN, IS_STOPPING };

struct shared {
	struct resource behind;
	enum state state;
	bool is_adopted; /* it was looked for what an earlier incarnation left */
	struct face *faces;
	struct shared *next;
};

static const struct face *find_want(const struct shared *shared, enum want want)
{
	const struct face *face = shared->faces;
	while (face != NULL && face->want != want)
		face = face->next;
	return face;
}

static void run_for(struct shared *shared, const struct resource *face)
{
	shared->behind.role = face->role;
	shared->behind.role_id = face->role_id;
	shared->behind.epoch = face->epoch;
	shared->behind.occasion = face->occasion;
}

/* Answers every face that waits for it. An answer may lead to the next act of the same role, or of
 * another one, so each time the list is looked at anew. */
static void answer(struct shared *shared, enum want waiting, enum want then,
                   enum group_report report)
{
	struct face *face;
	while ((face = (struct face *)find_want(shared, waiting)) != NULL) {
		face->want = then;
		memcpy(face->resource->detail, shared->behind.detail, DETAIL_BYTES);
		resource_report(face->resource, report);
	}
}

/* Does what is due: an answer, or a start. */
static void proceed(struct shared *shared)
{
	const struct face *first = find_want(shared, WANT_START);
	if (shared->state == IS_UP) {
		answer(shared, WANT_START, WANT_UP, REPORT_UP);
	} else if (shared->state == IS_DOWN && first != NULL) {
		shared->state = IS_STARTING;
		run_for(shared, first->resource);
		shared->behind.ops->start(&shared->behind);
	}
}

static void hear_report(struct resource *behind, enum group_report report)
{
	struct shared *shared = behind->owner;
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
		behind->shared_failures++;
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

static void hear_fitness(struct resource *behind)
{
	const struct shared *shared = behind->owner;
	for (struct face *face = shared->faces; face != NULL; face = face->next)
		resource_set_fit(face->resource, behind->is_fit, behind->unfit_why);
}

static void hear_observation(struct resource *behind)
{
	const struct shared *shared = behind->owner;
	for (const struct face *face = shared->faces; face != NULL; face = face->next)
		face->resource->listener->observed(face->resource);
}

static void hear_proven(struct resource *behind)
{
	const struct shared *shared = behind->owner;
	for (struct face *face = shared->faces; face != NULL; face = face->next) {
		if (face->want == WANT_NOTHING || face->want == WANT_DOWN)
			continue;
		face->resource->proven_at = behind->proven_at;
		face->resource->listener->proven(face->resource);
	}
}

static void hear_times(struct resource *behind)
{
	const struct shared *shared = behind->owner;
	for (struct face *face = shared->faces; face != NULL; face = face->next) {
		face->resource->advised = behind->advised;
		face->resource->listener->retimed(face->resource);
	}
}

static void hear_stop_failed(struct resource *behind)
{
	const struct shared *shared = behind->owner;
	for (struct face *face = shared->faces; face != NULL; face = face->next) {
		if (face->want != WANT_DOWN)
			continue;
		memcpy(face->resource->detail, behind->detail, DETAIL_BYTES);
		face->resource->listener->stop_failed(face->resource);
	}
}

/* Each role has a lease of its own; it takes one of those that want it here. */
static bool may_act(const struct resource *behind)
{
	const struct shared *shared = behind->owner;
	for (const struct face *face = shared->faces; face != NULL; face = face->next)
		if ((face->want == WANT_START || face->want == WANT_UP) &&
		    resource_may_act(face->resource))
			return true;
	return false;
}

static uint8_t index_of_role(const struct resource *behind)
{
	const struct shared *shared = behind->owner;
	const struct face *face = shared->faces;
	while (face->next != NULL && face->resource->role_id != behind->role_id)
		face = face->next;
	return resource_role(face->resource);
}

/* One role is enough to tell of it. */
static void hear_probe(struct resource *behind, unsigned fall)
{
	const struct shared *shared = behind->owner;
	const struct face *face = shared->faces;
	while (face != NULL && face->want != WANT_UP)
		face = face->next;
	if (face == NULL)
		return;
	memcpy(face->resource->detail, behind->detail, DETAIL_BYTES);
	face->resource->listener->probe_failed(face->resource, fall);
}

static const struct resource_listener listener = {.report = hear_report,
                                                  .probe_failed = hear_probe,
                                                  .fitness = hear_fitness,
                                                  .observed = hear_observation,
                                                  .may_act = may_act,
                                                  .role = index_of_role,
                                                  .retimed = hear_times,
                                                  .stop_failed = hear_stop_failed,
                                                  .proven = hear_proven};

static bool is_here(const struct shared *shared)
{
	return shared->state == IS_STARTING || shared->state == IS_UP;
}

static bool is_user(const struct face *face)
{
	if (face->want == WANT_START)
		return is_here(face->shared);
	return face->want == WANT_UP || face->want == WANT_REMAINS;
}

/* Another role that has it here; NULL: there is none. */
static const struct face *other_user(const struct face *leaving)
{
	const struct face *face = leaving->shared->faces;
	while (face != NULL && (face == leaving || !is_user(face)))
		face = face->next;
	return face;
}

/* True: nothing is left of it for this role, and the rest is another's. */
static bool leave(struct face *face)
{
	struct shared *shared = face->shared;
	const struct face *other = other_user(face);
	if (shared->state == IS_DOWN) /* it may have been started by hand */
		run_for(shared, face->resource);
	if (other == NULL)
		return false;
	face->want = WANT_NOTHING;
	if (shared->behind.role_id == face->resource->role_id) {
		run_for(shared, other->resource);
		run_tracking_hand_over(&shared->behind);
	}
	resource_report(face->resource, REPORT_DOWN);
	return true;
}

/* Also a role in maintenance, which has ignored the failure. */
static void interrupt_all(const struct shared *shared)
{
	for (const struct face *face = shared->faces; face != NULL; face = face->next)
		if (face->want == WANT_REMAINS)
			face->resource->listener->interrupted(face->resource);
}

void shared_restart(struct resource *resource)
{
	if (resource->ops != &shared_ops)
		return;
	struct shared *shared = ((struct face *)resource->kind)->shared;
	if (shared->state == IS_UP)
		shared->state = IS_BROKEN;
	for (struct face *face = shared->faces; face != NULL; face = face->next)
		if (face->want == WANT_UP)
			face->want = WANT_REMAINS;
	interrupt_all(shared);
}

static void shared_start(struct resource *resource)
{
	struct face *face = resource->kind;
	face->want = WANT_START;
	interrupt_all(face->shared);
	proceed(face->shared);
}

static void shared_stop(struct resource *resource)
{
	struct face *face = resource->kind;
	struct shared *shared = face->shared;
	if (leave(face))
		return;
	face->want = WANT_DOWN;
	if (shared->state == IS_STOPPING)
		return;
	shared->state = IS_STOPPING;
	shared->behind.occasion = resource->occasion;
	shared->behind.ops->stop(&shared->behind);
}

static void shared_kill(struct resource *resource, struct span limit)
{
	struct face *face = resource->kind;
	struct shared *shared = face->shared;
	if (leave(face))
		return;
	face->want = WANT_DOWN;
	shared->state = IS_STOPPING;
	shared->behind.occasion = resource->occasion;
	shared->behind.ops->kill(&shared->behind, limit);
}

/* What an earlier incarnation left up was up for one of the roles, and is that one's still; if that
 * role had not gone on here, cleanup.c would have ended it. */
static enum code adopt_behind(struct shared *shared, struct error *error)
{
	static const enum state states[] = {[FOUND_NOTHING] = IS_DOWN,
	                                    [FOUND_UP] = IS_UP,
	                                    [FOUND_STARTING] = IS_STARTING,
	                                    [FOUND_REMAINS] = IS_BROKEN};
	enum group_found found = FOUND_NOTHING;
	struct leftover record;
	if (!run_tracking_last(&shared->behind, &record))
		return CODE_OK;
	for (const struct face *face = shared->faces; face != NULL; face = face->next)
		if (strcmp(face->resource->role, record.role) == 0)
			run_for(shared, face->resource);
	shared->behind.epoch = record.epoch;
	enum code code = shared->behind.ops->adopt(&shared->behind, &found, error);
	shared->state = states[found];
	return code;
}

static enum code shared_adopt(struct resource *resource, enum group_found *found,
                              struct error *error)
{
	struct face *face = resource->kind;
	struct shared *shared = face->shared;
	enum code code = shared->is_adopted ? CODE_OK : adopt_behind(shared, error);
	shared->is_adopted = true;
	*found = shared->state == IS_DOWN       ? FOUND_NOTHING
	         : shared->state == IS_UP       ? FOUND_UP
	         : shared->state == IS_STARTING ? FOUND_STARTING
	                                        : FOUND_REMAINS;
	face->want = *found == FOUND_UP         ? WANT_UP
	             : *found == FOUND_STARTING ? WANT_START
	                                        : WANT_NOTHING;
	return code;
}

static struct shared *find(const struct resource *face)
{
	struct shared *shared = *face->site->shared;
	while (shared != NULL && !place_is_same(shared->behind.config, face->config))
		shared = shared->next;
	return shared;
}

static enum code open_behind(const struct resource *face, struct shared **shared,
                             struct error *error)
{
	struct shared *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->behind = (struct resource){.config = face->config,
	                                 .site = face->site,
	                                 .ops = resource_kind(face->config->type),
	                                 .listener = &listener,
	                                 .owner = made,
	                                 .is_fit = true};
	run_for(made, face);
	enum code code = probing_open(&made->behind, error);
	if (code != CODE_OK) {
		free(made);
		return code;
	}
	made->next = *face->site->shared;
	*face->site->shared = made;
	*shared = made;
	return CODE_OK;
}

static enum code shared_open(struct resource *resource, struct error *error)
{
	struct shared *shared = find(resource);
	struct face *face = calloc(1, sizeof *face);
	enum code code = face != NULL ? CODE_OK : error_set(error, CODE_SYSTEM, "out of memory");
	if (code == CODE_OK && shared == NULL)
		code = open_behind(resource, &shared, error);
	if (code != CODE_OK) {
		free(face);
		return code;
	}
	*face = (struct face){.shared = shared, .resource = resource, .next = shared->faces};
	shared->faces = face;
	resource->kind = face;
	resource_set_fit(resource, shared->behind.is_fit, shared->behind.unfit_why);
	return CODE_OK;
}

/* With the last face goes what is behind. */
static void shared_close(struct resource *resource)
{
	struct face *face = resource->kind, **at = &face->shared->faces;
	struct shared *shared = face->shared, **link = resource->site->shared;
	while (*at != face)
		at = &(*at)->next;
	*at = face->next;
	free(face);
	if (shared->faces != NULL)
		return;
	while (*link != shared)
		link = &(*link)->next;
	*link = shared->next;
	shared->behind.ops->close(&shared->behind);
	free(shared);
}

const struct resource *shared_behind(const struct resource *resource)
{
	const struct face *face = resource->ops == &shared_ops ? resource->kind : NULL;
	return face != NULL ? &face->shared->behind : resource;
}

bool shared_is_held(const struct resource *resource)
{
	return shared_runs(resource) && other_user(resource->kind) != NULL;
}

bool shared_runs(const struct resource *resource)
{
	return resource->ops == &shared_ops && is_here(((struct face *)resource->kind)->shared);
}

static void shared_reload(struct resource *resource, struct reload_answer answer)
{
	struct resource *behind = &((struct face *)resource->kind)->shared->behind;
	if (behind->ops->reload != NULL)
		behind->ops->reload(behind, answer);
	else
		answer.give(answer.context, VERDICT_UNSUPPORTED);
}

static void shared_clear(struct resource *resource)
{
	struct resource *behind = &((struct face *)resource->kind)->shared->behind;
	if (behind->ops->clear != NULL)
		behind->ops->clear(behind);
}

/* What outlives the daemon has the records of the one behind. */
static const struct resource_part parts[] = {{.what = NULL}};

const struct resource_ops shared_ops = {
    .open = shared_open,
    .close = shared_close,
    .adopt = shared_adopt,
    .start = shared_start,
    .stop = shared_stop,
    .kill = shared_kill,
    .clear = shared_clear,
    .reload = shared_reload,
    .parts = parts,
};
