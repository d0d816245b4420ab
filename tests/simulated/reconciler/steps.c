/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Calls the reconciler, puts its actions into words, and answers them as the resource kinds would.
 */
#include <stdio.h>
#include <string.h>

#include "tests/simulated/reconciler/story.h"

/* I stands for the instance, R for the role, and T for the span. */
static const char *const TEXTS[ACTION_KINDS] = {
    [ACTION_START] = "start I",
    [ACTION_STOP] = "stop I",
    [ACTION_KILL] = "kill I",
    [ACTION_RECHECK] = "recheck I",
    [ACTION_CONFIRM] = "monitor I",
    [ACTION_ASSIGN] = "I passes to R",
    [ACTION_BEFORE_START] = "before-start R",
    [ACTION_AFTER_STOP] = "after-stop R",
    [ACTION_STARTED] = "R up",
    [ACTION_FAILED] = "R failed by I",
    [ACTION_DROPPED] = "R has no orphans",
    [ACTION_RELEASED] = "R released",
    [ACTION_STOP_FAILED] = "I blocks R",
    [ACTION_ESCALATE] = "escalate I",
    [ACTION_RESTARTED] = "R restarted",
    [ACTION_NOT_RESTARTED] = "R not restarted for I",
    [ACTION_RESTART_BUSY] = "R is busy",
    [ACTION_RESTART_IDLE] = "R is not here",
    [ACTION_RESTART_HELD] = "R has nothing of its own",
    [NOTICE_UP] = "I up after T",
    [NOTICE_DOWN] = "I down after T",
    [NOTICE_TIMED_OUT] = "I timed out",
    [NOTICE_START_FAILED] = "I did not start",
    [NOTICE_FAILED] = "I failed after T",
    [NOTICE_IGNORED] = "I ignored",
    [NOTICE_STUCK] = "I stuck for T",
    [NOTICE_RETRIED] = "I retried",
    [NOTICE_MAINTENANCE_OVER] = "maintenance of I over",
};

/* These are for the actions that have no instance. */
static const char *const ROLE_TEXTS[ACTION_KINDS] = {
    [ACTION_FAILED] = "R failed by its hook",
    [ACTION_NOT_RESTARTED] = "R not restarted",
    [NOTICE_MAINTENANCE_OVER] = "maintenance of R over",
};

static const char *span_text(struct span span, char text[NAME_BYTES])
{
	const int ms = (int)(span.ns / 1000000);
	snprintf(text, NAME_BYTES, "%d%s", ms % 1000 == 0 ? ms / 1000 : ms,
	         ms % 1000 == 0 ? "s" : "ms");
	return text;
}

void steps_tell(struct story *story, const char *text)
{
	const size_t skipped = story->told.length == 0 ? strspn(story->separator, ",; ") : 0;
	transcript_add(&story->told, story->separator + skipped);
	transcript_add(&story->told, text);
	snprintf(story->separator, sizeof story->separator, ", ");
}

static void tell_instance(struct story *story, const struct instance *instance)
{
	bool is_in_file = false;
	for (uint8_t r = 0; r < story->role_count; r++)
		is_in_file |= roles_have(instance->roles, r) && !story->roles[r].is_removed;
	transcript_add(&story->told, is_in_file ? "" : "old ");
	transcript_add(&story->told, story->names[instance->is.name]);
}

static void tell_action(struct story *story, const struct reconcile_action *action)
{
	const char *text = TEXTS[action->kind];
	const char *role = action->role == story->role_count
	                       ? "node"
	                       : story->names[story->roles[action->role].name];
	char span[NAME_BYTES];
	if (!story->tells_notices && (action->kind >= NOTICE_UP || action->kind == ACTION_DROPPED))
		return;
	if (action->instance == NO_INSTANCE && ROLE_TEXTS[action->kind] != NULL)
		text = ROLE_TEXTS[action->kind];
	if (action->kind == ACTION_KILL && action->span.ns != 0)
		text = "kill I within T";
	for (steps_tell(story, ""); *text != '\0'; text++)
		if (*text == 'I')
			tell_instance(story, &story->worker.all[action->instance]);
		else if (*text == 'T')
			transcript_add(&story->told, span_text(action->span, span));
		else
			transcript_add(&story->told, *text == 'R' ? role : (char[]){*text, '\0'});
}

/* INPUT_TIME: the action is not answered. */
static enum input_kind answer_to(const struct story *story, const struct reconcile_action *action)
{
	static const enum input_kind answers[ACTION_KINDS] = {
	    [ACTION_START] = INPUT_UP,
	    [ACTION_STOP] = INPUT_DOWN,
	    [ACTION_KILL] = INPUT_DOWN,
	    [ACTION_BEFORE_START] = INPUT_PREPARED,
	    [ACTION_AFTER_STOP] = INPUT_FINISHED,
	};
	if (answers[action->kind] == INPUT_TIME)
		return INPUT_TIME;
	const uint64_t name = action->instance == NO_INSTANCE
	                          ? story->roles[action->role].name
	                          : story->worker.all[action->instance].is.name;
	if (names_have(story->held, name))
		return INPUT_TIME;
	return action->kind == ACTION_START && names_have(story->broken, name)
	           ? INPUT_FAILED
	           : answers[action->kind];
}

void steps_input(struct story *story, struct reconcile_input input)
{
	input.more_follows = true;
	reconcile_step(&story->worker.table, &input, story->now, &story->actions);
}

static void apply_rules(struct story *story)
{
	reconcile_step(&story->worker.table, &(struct reconcile_input){.kind = INPUT_TIME},
	               story->now, &story->actions);
}

/* The daemon makes no step before the deadline, so such a step must have nothing to do. */
static void check_idle(struct story *story)
{
	const struct worker before = story->worker;
	story_require(story, instant_before(story->now, before.table.deadline),
	              "the deadline is not in the future");
	apply_rules(story);
	for (size_t i = 0; i < story->actions.count; i++)
		steps_tell(story, "AN ACTION IS OVERDUE");
	story->actions.count = 0;
	story->worker = before;
}

void steps_settle(struct story *story)
{
	bool is_answered = true;
	for (unsigned steps = 0; is_answered; steps++) {
		story_require(story, steps < 100, "the actions do not end");
		apply_rules(story);
		const size_t count = story->actions.count;
		is_answered = false;
		for (size_t i = 0; i < count; i++) {
			const struct reconcile_action *action = &story->items[i];
			const enum input_kind kind = answer_to(story, action);
			tell_action(story, action);
			steps_input(story, (struct reconcile_input){.kind = kind,
			                                            .role = action->role,
			                                            .instance = action->instance});
			is_answered |= kind != INPUT_TIME;
		}
		story->actions.count -= count;
		memmove(story->items, story->items + count,
		        story->actions.count * sizeof story->items[0]);
		story->separator[0] = ';';
	}
	check_idle(story);
}

void steps_wait(struct story *story, struct span span)
{
	const struct instant begin = story->now, end = instant_plus(begin, span);
	char text[NAME_BYTES];
	while (instant_reached(end, story->worker.table.deadline)) {
		story->now = story->worker.table.deadline;
		snprintf(story->separator, sizeof story->separator, "; [%s] ",
		         span_text(instant_since(story->now, begin), text));
		steps_settle(story);
	}
	snprintf(story->separator, sizeof story->separator, "; ");
	story->now = end;
	check_idle(story);
}
