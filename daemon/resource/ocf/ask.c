/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One action, in the environment of any other action.
 */
#include "daemon/resource/ocf/ask.h"

#include <stdio.h>
#include <string.h>

#include "daemon/resource/kinds.h"
#include "daemon/resource/script/script.h"
#include "daemon/resource/task.h"

/* `options` points into the rest. */
struct call {
	struct task_environment environment;
	struct command command;
	struct child_options options;
};

static void prepare(struct call *call, const struct ocf_question *question)
{
	const struct config_resource *config = question->config;
	const struct resource_site site = {.node = ""};
	struct resource resource = {.config = config, .site = &site, .ops = &ocf_ops, .role = ""};
	const struct script_task task = {
	    .resource = &resource, .which = COMMAND_STATUS, .is_probe = true};
	struct command *command = &call->command;
	*command = (struct command){.word_count = 2};
	command->length = (uint16_t)(snprintf(command->words, sizeof command->words, "%s%c%s",
	                                      config->start.words, '\0', question->action) +
	                             1);
	task_environment_fill(&call->environment, &resource, "status", question->user);
	ocf_ops.dialect->add_variables(&call->environment, &task);
	call->options = (struct child_options){.command = command,
	                                       .environment = call->environment.words,
	                                       .directory = config->directory,
	                                       .user = question->user,
	                                       .name = config->name};
}

enum code ocf_ask_begin(struct program **program, uv_loop_t *loop,
                        const struct ocf_question *question, const struct program_events *events,
                        struct error *error)
{
	struct call call;
	prepare(&call, question);
	return program_start(program, loop, &call.options, events, error);
}

enum code ocf_ask(const struct config_resource *config, const char *action, const struct user *user,
                  struct ocf_answer *answer, struct error *error)
{
	const struct ocf_question question = {config, action, user};
	struct program_result result = {.text = answer->text, .size = sizeof answer->text};
	struct call call;
	memset(answer, 0, sizeof *answer);
	prepare(&call, &question);
	const enum code code =
	    program_run(&call.options, span_ms(OCF_ASK_S * 1000), &result, error);
	answer->end = result.end.child;
	answer->length = result.length;
	if (code == CODE_TIMEOUT)
		return error_set(error, CODE_SYSTEM, "%s took longer than %d s", action, OCF_ASK_S);
	if (code == CODE_OK && result.end.problem[0] != '\0')
		return error_set(error, CODE_SYSTEM, "%s %s", action, result.end.problem);
	return code;
}
