/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One search at a time, and never on the loop: a process asks for a unit, and a thread for the file
 * of an agent. Only a clear "it is not there" counts as missing.
 */
#include "daemon/worker/standby.h"

#include <stdio.h>
#include <stdlib.h>

#include "config/act.h"
#include "daemon/platform/platform.h"
#include "daemon/program.h"
#include "daemon/resource/output_lines.h"
#include "daemon/resource/resource.h"
#include "daemon/resource/service/acts.h"
#include "daemon/resource/service/managed.h"
#include "daemon/resource/timers.h"

enum {
	/* At most one search begins in a tick, however many resources there are. */
	TICK_MS = 500,
	PRESENT_EVERY_MS = 10 * 1000,
	/* Somebody may be waiting for the repair to show. */
	MISSING_EVERY_MS = 2 * 1000,
	TIME_LIMIT_MS = 10 * 1000,
};

/* A resource of a role. */
struct subject {
	const struct config_resource *resource;
	uint8_t role;
	struct instant due;             /* of the next search, or of the end of this one */
	char lack[HOST_ROLE_WHY_BYTES]; /* "": none is known */
};

struct standby {
	struct standby_settings settings;
	struct timer *timer;     /* owned */
	struct subject *sought;  /* NULL: no search is under way */
	struct program *program; /* owned; NULL: none runs */
	struct output_lines lines;
	uv_fs_t request;
	bool is_resting;                          /* the timer: every role is owned here */
	bool is_closed;                           /* freed when the request ends */
	const struct subject *barring[ROLES_MAX]; /* why the node is not ready; NULL: it is */
	unsigned count;
	struct subject subjects[];
};

/* --- searching */

static void conclude(struct standby *standby, const char *lack)
{
	struct subject *subject = standby->sought;

	(void)snprintf(subject->lack, sizeof subject->lack, "%.*s", HOST_ROLE_WHY_BYTES - 1, lack);
	subject->due = instant_plus(platform_now(),
	                            span_ms(lack[0] != '\0' ? MISSING_EVERY_MS : PRESENT_EVERY_MS));
	standby->sought = NULL;
}

static void on_agent(uv_fs_t *request)
{
	struct standby *standby = request->data;
	const bool is_missing = request->result == UV_ENOENT;
	char lack[HOST_ROLE_WHY_BYTES];

	uv_fs_req_cleanup(request);
	if (standby->is_closed) {
		free(standby);
		return;
	}
	(void)snprintf(lack, sizeof lack, "%.128s is not installed",
	               standby->sought->resource->agent);
	conclude(standby, is_missing ? lack : "");
}

static bool seek_agent(struct standby *standby, const char *path)
{
	standby->request.data = standby;
	return uv_fs_stat(standby->settings.loop, &standby->request, path, on_agent) == 0;
}

static void ignore_line(void *context, const char *line, uint64_t left_out)
{
	(void)context, (void)line, (void)left_out;
}

static void on_output(void *context, const char *bytes, size_t length)
{
	struct standby *standby = context;

	output_lines_feed(&standby->lines, bytes, length, platform_now());
}

static void on_cut(void *context)
{
	(void)context; /* it prints one line */
}

static void on_unit(void *context, const struct program_end *end)
{
	struct standby *standby = context;
	const bool is_missing = end->child.exited && end->child.status == SERVICE_IS_DOWN;

	output_lines_end(&standby->lines, platform_now());
	program_close(standby->program);
	standby->program = NULL;
	conclude(standby, is_missing ? standby->lines.last : "");
}

static bool seek_unit(struct standby *standby, const struct config_resource *resource)
{
	struct managed managed;
	char units[MANAGED_WORD_BYTES];
	struct command command;
	struct error error;
	const struct child_options options = {.command = &command,
	                                      .environment = (const char *const[]){units, NULL},
	                                      .directory = "",
	                                      .name = "standby"};
	const struct program_events events = {
	    .context = standby, .output = on_output, .cut = on_cut, .ended = on_unit};

	act_begin(&command, "unit", "find");
	act_add(&command, resource->unit);
	managed_list(&managed, standby->settings.config, resource);
	managed_format(&managed, units);
	output_lines_init(&standby->lines, ignore_line, NULL);
	return program_start(&standby->program, standby->settings.loop, &options, &events,
	                     &error) == CODE_OK;
}

static void seek_next(struct standby *standby, struct instant now)
{
	struct subject *next = &standby->subjects[0];

	for (unsigned i = 1; i < standby->count; i++)
		if (instant_before(standby->subjects[i].due, next->due))
			next = &standby->subjects[i];
	if (instant_before(now, next->due))
		return;
	standby->sought = next;
	next->due = instant_plus(now, span_ms(TIME_LIMIT_MS));
	if (resource_kind(next->resource->type)->basis == BASIS_AGENT
	        ? !seek_agent(standby, next->resource->start.words)
	        : !seek_unit(standby, next->resource))
		conclude(standby, "");
}

/* --- judging */

/* A bar begins only under another owner. Otherwise two nodes that lack the same thing could give
 * way to each other for ever. It lasts while another node is ready. */
static bool may_bar(const struct role_view *view, bool is_barred)
{
	for (uint8_t i = 0; is_barred && i < view->candidate_count; i++)
		if (candidate_is_ready(&view->candidates[i]))
			return true;
	return view->owner != NO_MEMBER;
}

/* True: this node owns the role. */
static bool judge(struct standby *standby, struct subject *subject, struct instant now)
{
	const struct standby_settings *settings = &standby->settings;
	const struct subject **barring = &standby->barring[subject->role];
	struct role_view view;

	member_view_role(settings->member, subject->role, now, &view);
	if (view.claim != CLAIM_NONE) { /* an owner finds out by running it */
		subject->lack[0] = '\0';
		subject->due = instant_plus(now, span_ms(TICK_MS));
	}
	const bool bars = subject->lack[0] != '\0' && may_bar(&view, *barring != NULL);
	if (bars ? *barring == NULL : *barring == subject) {
		*barring = bars ? subject : NULL;
		settings->fitness(settings->context, subject->role, FIT_STANDBY,
		                  bars ? subject->lack : NULL);
	}
	return view.claim == CLAIM_HOLDING;
}

static void on_tick(void *context)
{
	struct standby *standby = context;
	const struct instant now = platform_now();
	bool owns_all = true;

	for (unsigned i = 0; i < standby->count; i++)
		owns_all = judge(standby, &standby->subjects[i], now) && owns_all;
	standby->is_resting = owns_all && standby->sought == NULL;
	if (standby->is_resting)
		return;
	timer_set(standby->timer, span_ms(TICK_MS));
	if (standby->sought == NULL)
		seek_next(standby, now);
	else if (standby->program != NULL && instant_reached(now, standby->sought->due))
		(void)program_kill(standby->program);
}

void standby_follow(struct standby *standby, const struct leases *leases)
{
	for (unsigned i = 0; standby != NULL && standby->is_resting && i < standby->count; i++) {
		if (leases->end[standby->subjects[i].role].ns != INSTANT_PAST.ns)
			continue;
		standby->is_resting = false;
		timer_set(standby->timer, span_ms(TICK_MS));
	}
}

void standby_pause(struct standby *standby, struct instant until)
{
	for (unsigned i = 0; standby != NULL && i < standby->count; i++)
		if (&standby->subjects[i] != standby->sought)
			standby->subjects[i].due = instant_later(standby->subjects[i].due, until);
}

/* --- opening */

/* Returns how many there are. `subjects` NULL: only counts. */
static unsigned list_subjects(const struct config *config, struct subject *subjects)
{
	unsigned count = 0;

	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		const struct setup_role *role = &config->setup.roles[r];

		if (!setup_role_lists(role, config->setup.self))
			continue;
		for (uint8_t i = 0; i < config->roles[r].resource_count; i++) {
			const struct config_resource *resource =
			    &config->resources[config->roles[r].resources[i]];
			const struct resource_ops *kind = resource_kind(resource->type);

			if (kind->basis != BASIS_NONE && config_is_critical(config, r, i)) {
				if (subjects != NULL)
					subjects[count] =
					    (struct subject){.resource = resource, .role = r};
				count++;
			}
			if (kind->may_provide)
				break;
		}
	}
	return count;
}

enum code standby_open(struct standby **standby, const struct standby_settings *settings,
                       struct error *error)
{
	const unsigned count = list_subjects(settings->config, NULL);

	if (count == 0)
		return CODE_OK;
	struct standby *made = calloc(1, sizeof *made + count * sizeof *made->subjects);
	if (made == NULL || (made->timer = timer_open(settings->loop, on_tick, made)) == NULL) {
		free(made);
		return error_set(error, CODE_SYSTEM, "out of memory");
	}
	made->settings = *settings;
	made->count = list_subjects(settings->config, made->subjects);
	timer_set(made->timer, span_ms(TICK_MS));
	*standby = made;
	return CODE_OK;
}

void standby_close(struct standby *standby)
{
	if (standby == NULL)
		return;
	const bool awaits_thread = standby->sought != NULL && standby->program == NULL;

	timer_close(standby->timer);
	program_close(standby->program);
	standby->is_closed = true;
	if (!awaits_thread)
		free(standby);
}
