/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The lines of a history: > marks an order, < a report, and = an action of the reconciler.
 */
#include <inttypes.h>

#include "tests/simulated/sim/resources/trial.h"

static const char *const input_words[INPUT_KINDS] = {
    [INPUT_TIME] = "step",
    [INPUT_START] = "start",
    [INPUT_RELEASE] = "release",
    [INPUT_FORCE] = "force",
    [INPUT_PREPARED] = "prepared",
    [INPUT_NOT_PREPARED] = "not prepared",
    [INPUT_FINISHED] = "finished",
    [INPUT_RESTART] = "restart",
    [INPUT_CLEAR] = "clear",
    [INPUT_MAINTAIN] = "maintenance",
    [INPUT_UP] = "up",
    [INPUT_FAILED] = "failed",
    [INPUT_DOWN] = "down",
    [INPUT_STOP_FAILED] = "stop failed",
};

static void tell_input(struct world *world, uint8_t h, const struct stimulus *stimulus)
{
	const struct reconcile_input *input = &stimulus->input;
	const bool is_named = (input->kind == INPUT_RESTART || input->kind == INPUT_MAINTAIN) &&
	                      stimulus->name != NO_NAME;
	if (input->kind == INPUT_ENABLE)
		story_tell(world, h, "> enabled roles: %#" PRIx64, input->roles);
	else if (input->kind == INPUT_DRAIN)
		story_tell(world, h, input->is_so ? "> drain" : "> resume");
	else if (input->kind != INPUT_TIME)
		story_tell(world, h, "> %s r%u %c", input_words[input->kind], input->role + 1u,
		           is_named ? 'a' + stimulus->name : ' ');
}

void tell_stimulus(struct world *world, uint8_t h, const struct stimulus *stimulus)
{
	static const char *const words[] = {
	    [STIMULUS_OPEN] = "a worker begins",
	    [STIMULUS_CLOSE] = "the worker ends",
	    [STIMULUS_POWER_OFF] = "the power fails",
	    [STIMULUS_FORGET] = "the hand-over record is lost",
	    [STIMULUS_GUARD] = "the guard kills",
	    [STIMULUS_BREAK] = "somebody stops",
	    [STIMULUS_START_BY_HAND] = "somebody starts",
	};
	const struct opening *opening = &stimulus->opening;
	if (world->story.sink == NULL)
		return;
	if (stimulus->kind == STIMULUS_INPUT)
		tell_input(world, h, stimulus);
	else if (stimulus->kind > STIMULUS_INPUT)
		story_tell(world, h, "> %s p%u", words[stimulus->kind], stimulus->program);
	else
		story_tell(world, h, "> %s", words[stimulus->kind]);
	lists_tell(world, h, opening->lists, opening->role_count);
	for (uint8_t r = 0; r < opening->role_count; r++)
		if (opening->epochs[r] != 0)
			story_tell(world, h, "> adopt r%u", r + 1u);
}

void tell_action(struct world *world, uint8_t h, const struct reconcile_action *action,
                 const struct resource_keys *section)
{
	static const char *const words[ACTION_KINDS] = {
	    [ACTION_START] = "START",
	    [ACTION_STOP] = "STOP",
	    [ACTION_KILL] = "KILL",
	    [ACTION_RECHECK] = "recheck",
	    [ACTION_CONFIRM] = "confirm",
	    [ACTION_ASSIGN] = "assign",
	    [ACTION_BEFORE_START] = "before-start",
	    [ACTION_AFTER_STOP] = "after-stop",
	    [ACTION_STARTED] = "started",
	    [ACTION_FAILED] = "failed",
	    [ACTION_RELEASED] = "released",
	    [NOTICE_TIMED_OUT] = "timed out",
	    [NOTICE_IGNORED] = "ignored",
	};
	if (world->story.sink == NULL || words[action->kind] == NULL)
		return;
	if (section == NULL)
		story_tell(world, h, "= %s r%u", words[action->kind], action->role + 1u);
	else
		story_tell(world, h, "= %s p%u r%u", words[action->kind], section->program,
		           action->role + 1u);
}

void tell_report(struct world *world, uint8_t h, uint8_t subject, enum input_kind kind)
{
	const bool is_hook = kind < INPUT_UP;
	if (world->story.sink != NULL)
		story_tell(world, h, "< %c%d %s", is_hook ? 'r' : 'p', subject + is_hook,
		           input_words[kind]);
}
