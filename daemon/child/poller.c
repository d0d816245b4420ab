/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Gives the polling schedule a clock, a timer and a program, and makes no decisions.
 */
#include "daemon/child/poller.h"

#include <assert.h>
#include <stdlib.h>

#include "daemon/base/timer.h"
#include "daemon/platform/platform.h"

struct poller {
	struct poller_settings settings;
	struct polling polling;
	uv_loop_t *loop;
	struct timer *timer;     /* owned */
	struct instant alarm;    /* the deadline that the timer was last set for */
	struct program *program; /* owned; nullptr unless a program of poller_run is running */
};

static struct polling_rules rules_of(const struct poller *poller)
{
	return poller->settings.rules(poller->settings.context);
}

static void set_timer(struct poller *poller)
{
	const struct polling_rules rules = rules_of(poller);
	const enum polling_state state = poller->polling.state;
	const bool awaits_turn =
	    poller->settings.takes_turns && (state == POLLING_IDLE || state == POLLING_DISCARDED);

	poller->alarm = awaits_turn ? INSTANT_NEVER : polling_deadline(&poller->polling, &rules);
	if (instant_before(poller->alarm, INSTANT_NEVER))
		timer_set(poller->timer, instant_since(poller->alarm, platform_now()));
	else
		timer_stop(poller->timer);
}

static void kill_run(struct poller *poller)
{
	if (poller->program != nullptr)
		program_kill(poller->program);
	else if (poller->settings.kill != nullptr)
		poller->settings.kill(poller->settings.context);
}

static enum polling_action step(struct poller *poller, struct polling_input input)
{
	const struct poller_settings *settings = &poller->settings;
	const struct polling_rules rules = rules_of(poller);
	const enum polling_action action =
	    polling_step(&poller->polling, &rules, input, platform_now());

	if (action == POLLING_START)
		settings->start(settings->context);
	if (action == POLLING_KILL || action == POLLING_TIME_OUT)
		kill_run(poller);
	if ((action == POLLING_TIME_OUT || action == POLLING_STUCK) &&
	    settings->timed_out != nullptr)
		settings->timed_out(settings->context, action == POLLING_STUCK);
	set_timer(poller);
	return action;
}

static enum polling_action pass_time(struct poller *poller, bool may_start, struct instant reached)
{
	return step(poller, (struct polling_input){.event = may_start ? POLL_TIME : POLL_TIME_HELD,
	                                           .at = reached});
}

static void on_timer(void *context)
{
	struct poller *poller = context;

	(void)pass_time(poller, !poller->settings.takes_turns, poller->alarm);
}

bool poller_turn(struct poller *poller, bool may_start)
{
	return pass_time(poller, may_start, INSTANT_PAST) == POLLING_START;
}

static void discard(struct poller *poller, struct polling_input input)
{
	(void)step(poller, input);
	if (poller->polling.state == POLLING_DISCARDED && !poller->settings.takes_turns)
		(void)poller_turn(poller, false);
}

void poller_begin(struct poller *poller, struct instant first, struct span first_pause)
{
	discard(poller, (struct polling_input){
			    .event = POLL_BEGIN, .at = first, .first_pause = first_pause});
}

void poller_discard(struct poller *poller, struct instant next)
{
	discard(poller, (struct polling_input){.event = POLL_DISCARD, .at = next});
}

void poller_request(struct poller *poller, struct instant at)
{
	(void)step(poller, (struct polling_input){.event = POLL_REQUEST, .at = at});
}

void poller_hasten(struct poller *poller)
{
	(void)step(poller, (struct polling_input){.event = POLL_HASTEN});
}

void poller_heard(struct poller *poller)
{
	(void)step(poller, (struct polling_input){.event = POLL_HEARD});
}

bool poller_answer(struct poller *poller, enum polling_result result)
{
	return step(poller, (struct polling_input){.event = POLL_ANSWER, .result = result}) ==
	       POLLING_ACCEPT;
}

void poller_finish(struct poller *poller, enum polling_result result)
{
	(void)poller_answer(poller, result);
	(void)step(poller, (struct polling_input){.event = POLL_GONE});
}

void poller_gone(struct poller *poller)
{
	poller_finish(poller, RUN_MISSED);
	(void)poller_turn(poller, !poller->settings.takes_turns);
}

/* --- a run that is a program */

static bool is_wanted(const struct poller *poller)
{
	return poller->polling.state == POLLING_RUNNING || poller->polling.state == POLLING_LATE;
}

static void on_output(void *context, const char *bytes, size_t length)
{
	const struct poller *poller = context;

	if (is_wanted(poller))
		poller->settings.output(poller->settings.context, bytes, length);
}

static void on_line(void *context, const char *line)
{
	const struct poller *poller = context;

	if (is_wanted(poller) && poller->settings.line != nullptr)
		poller->settings.line(poller->settings.context, line);
}

static void on_cut(void *context)
{
	const struct poller *poller = context;

	if (is_wanted(poller) && poller->settings.cut != nullptr)
		poller->settings.cut(poller->settings.context);
}

static enum polling_result result_of(const struct program_end *end)
{
	if (end->problem[0] != '\0' || end->child.failed_to_load)
		return RUN_MISSED;
	return program_status(end) == 0 ? RUN_SUCCEEDED : RUN_FAILED;
}

static void on_ended(void *context, const struct program_end *end)
{
	struct poller *poller = context;
	const bool was_wanted = is_wanted(poller);
	struct program_end timed = *end;

	timed.limit = rules_of(poller).timeout;
	program_close(poller->program);
	poller->program = nullptr;
	poller_finish(poller, result_of(end));
	if (was_wanted)
		poller->settings.ended(poller->settings.context, &timed);
	(void)poller_turn(poller, !poller->settings.takes_turns);
}

enum code poller_run(struct poller *poller, const struct child_options *options,
                     struct error *error)
{
	const struct program_events events = {
	    .context = poller,
	    .output = poller->settings.output != nullptr ? on_output : nullptr,
	    .line = on_line,
	    .cut = on_cut,
	    .ended = on_ended};

	assert(poller->polling.state == POLLING_RUNNING && poller->program == nullptr);
	const enum code code = program_start(&poller->program, poller->loop, options,
	                                     PROGRAM_NO_LIMIT, &events, error);
	if (code != CODE_OK)
		poller_finish(poller, RUN_MISSED);
	return code;
}

/* --- state and life cycle */

const struct polling *poller_state(const struct poller *poller)
{
	return &poller->polling;
}

bool poller_is_busy(const struct poller *poller)
{
	return poller->polling.state != POLLING_IDLE;
}

struct instant poller_due(const struct poller *poller)
{
	const struct polling_rules rules = rules_of(poller);

	return polling_due(&poller->polling, &rules);
}

struct poller *poller_open(uv_loop_t *loop, const struct poller_settings *settings)
{
	struct poller *poller = malloc(sizeof *poller);

	if (poller == nullptr)
		return nullptr;
	*poller = (struct poller){.settings = *settings,
	                          .polling = polling_stopped(),
	                          .loop = loop,
	                          .timer = timer_open(loop, on_timer, poller)};
	if (poller->timer != nullptr)
		return poller;
	free(poller);
	return nullptr;
}

void poller_close(struct poller *poller)
{
	if (poller == nullptr)
		return;
	timer_close(poller->timer);
	program_close(poller->program);
	free(poller);
}
