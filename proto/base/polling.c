/* SPDX-License-Identifier: Apache-2.0 */
/*
 * No deadline is stored. Each is derived from the state and the current rules, so an answer may
 * change the interval that follows it.
 */
#include "proto/base/polling.h"

#include "proto/base/backoff.h"

struct polling polling_stopped(void)
{
	return (struct polling){.requested = INSTANT_NEVER, .interval_from = INSTANT_NEVER};
}

static struct span pause_of(const struct polling *polling, const struct polling_rules *rules)
{
	if (polling->first_pause.ns == 0 || polling->retries == 0)
		return rules->interval;
	return backoff(polling->first_pause, rules->interval, polling->retries - 1);
}

struct instant polling_due(const struct polling *polling, const struct polling_rules *rules)
{
	const struct instant due = instant_earlier(
	    polling->requested, instant_shift(polling->interval_from, pause_of(polling, rules).ns));

	return rules->not_before.ns == 0 ? due : instant_later(due, rules->not_before);
}

static struct instant timeout_after(struct instant from, const struct polling_rules *rules)
{
	return rules->timeout.ns == 0 ? INSTANT_NEVER : instant_shift(from, rules->timeout.ns);
}

struct instant polling_deadline(const struct polling *polling, const struct polling_rules *rules)
{
	switch (polling->state) {
	case POLLING_IDLE:
		return polling_due(polling, rules);
	case POLLING_DISCARDED:
		return INSTANT_PAST;
	case POLLING_ENDING:
		if (rules->pace != PACE_BOUNDED)
			return INSTANT_NEVER;
		return timeout_after(
		    instant_later(polling_due(polling, rules), polling->timeout_from), rules);
	case POLLING_RUNNING:
	case POLLING_LATE:
		break;
	}
	return timeout_after(polling->timeout_from, rules);
}

static void conclude(struct polling *polling, const struct polling_rules *rules,
                     enum polling_state state, struct instant now)
{
	polling->state = state;
	polling->timeout_from = now;
	polling->interval_from = rules->pace == PACE_FIXED_DELAY ? now : polling->began;
}

static enum polling_action start(struct polling *polling, struct instant now)
{
	polling->state = POLLING_RUNNING;
	polling->requested = polling->interval_from = INSTANT_NEVER;
	polling->began = polling->timeout_from = now;
	return POLLING_START;
}

static enum polling_action time_out(struct polling *polling, const struct polling_rules *rules,
                                    struct instant now)
{
	const bool was_running = polling->state == POLLING_RUNNING;

	conclude(polling, rules, POLLING_LATE, now);
	polling->timeouts++;
	if (rules->pace == PACE_BOUNDED)
		polling->requested = INSTANT_PAST;
	return was_running ? POLLING_TIME_OUT : POLLING_STUCK;
}

static enum polling_action pass_time(struct polling *polling, const struct polling_rules *rules,
                                     struct polling_input input, struct instant now)
{
	if (instant_before(instant_later(now, input.at), polling_deadline(polling, rules)))
		return POLLING_WAIT;
	if (polling->state == POLLING_IDLE)
		return input.event == POLL_TIME ? start(polling, now) : POLLING_WAIT;
	if (polling->state != POLLING_DISCARDED)
		return time_out(polling, rules, now);
	polling->state = POLLING_ENDING;
	polling->timeout_from = now;
	return POLLING_KILL;
}

static void discard(struct polling *polling, struct instant next, struct instant now)
{
	if (polling->state == POLLING_RUNNING)
		polling->state = POLLING_DISCARDED;
	else if (polling->state == POLLING_LATE)
		polling->state = POLLING_ENDING;
	polling->timeout_from = now;
	polling->requested = next;
	polling->interval_from = INSTANT_NEVER;
}

static enum polling_action answer(struct polling *polling, const struct polling_rules *rules,
                                  enum polling_result result, struct instant now)
{
	if (polling->state != POLLING_RUNNING)
		return POLLING_WAIT;
	conclude(polling, rules, POLLING_ENDING, now);
	if (result != RUN_MISSED)
		polling->timeouts = 0;
	if (result == RUN_SUCCEEDED)
		polling->first_pause = (struct span){0};
	else if (polling->first_pause.ns != 0)
		polling->retries++;
	return POLLING_ACCEPT;
}

enum polling_action polling_step(struct polling *polling, const struct polling_rules *rules,
                                 struct polling_input input, struct instant now)
{
	switch (input.event) {
	case POLL_TIME:
	case POLL_TIME_HELD:
		return pass_time(polling, rules, input, now);
	case POLL_BEGIN:
		polling->timeouts = polling->retries = 0;
		polling->first_pause = input.first_pause;
		discard(polling, input.at, now);
		break;
	case POLL_DISCARD:
		discard(polling, input.at, now);
		break;
	case POLL_REQUEST:
		polling->requested = instant_earlier(polling->requested, input.at);
		break;
	case POLL_HASTEN:
		if (polling->state != POLLING_RUNNING &&
		    instant_before(polling_due(polling, rules), INSTANT_NEVER))
			polling->requested = instant_earlier(polling->requested, now);
		break;
	case POLL_HEARD:
		if (polling->state != POLLING_RUNNING)
			break;
		polling->timeout_from = now;
		polling->timeouts = 0;
		return POLLING_ACCEPT;
	case POLL_ANSWER:
		return answer(polling, rules, input.result, now);
	case POLL_GONE:
		(void)answer(polling, rules, RUN_MISSED, now);
		polling->state = POLLING_IDLE;
		break;
	}
	return POLLING_WAIT;
}

enum polling_change polling_count_add(struct polling_count *count, bool has_succeeded)
{
	if (has_succeeded == count->is_up) {
		count->in_row = 0;
		return COUNT_SAME;
	}
	count->in_row++;
	if (count->in_row < (count->is_up ? count->fall : count->rise))
		return COUNT_SAME;
	polling_count_set(count, has_succeeded);
	return has_succeeded ? COUNT_ROSE : COUNT_FELL;
}

void polling_count_set(struct polling_count *count, bool is_up)
{
	count->is_up = is_up;
	count->in_row = 0;
}
