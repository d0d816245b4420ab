/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One action, in the environment of any other action.
 */
#include "daemon/resource/ocf/ask.h"

#include <stdio.h>
#include <string.h>

#include "daemon/resource/kinds.h"
#include "daemon/resource/script/script.h"
#include "daemon/resource/task_environment.h"
#include "daemon/resource/timers.h"

struct asking {
	uv_loop_t loop;
	struct program *program;
	struct timer *limit;
	struct ocf_answer *answer;
	char problem[PROGRAM_TEXT_BYTES]; /* "" for none */
};

static void on_output(void *context, const char *bytes, size_t length)
{
	struct ocf_answer *answer = ((struct asking *)context)->answer;
	const size_t room = sizeof answer->text - answer->length;
	if (length > room)
		length = room;
	memcpy(answer->text + answer->length, bytes, length);
	answer->length += length;
}

static void on_ended(void *context, const struct program_end *end)
{
	struct asking *asking = context;
	asking->answer->end = end->child;
	if (end->problem[0] != '\0')
		memcpy(asking->problem, end->problem, sizeof asking->problem);
	program_close(asking->program);
	timer_close(asking->limit);
}

static void on_late(void *context)
{
	struct asking *asking = context;
	snprintf(asking->problem, sizeof asking->problem, "took longer than %d s", OCF_ASK_S);
	(void)program_kill(asking->program);
}

enum code ocf_ask_begin(struct program **program, uv_loop_t *loop,
                        const struct ocf_question *question, const struct program_events *events,
                        struct error *error)
{
	const struct config_resource *config = question->config;
	const struct user *user = question->user;
	const struct resource_site site = {.node = ""};
	struct resource resource = {.config = config, .site = &site, .ops = &ocf_ops, .role = ""};
	const struct script_task task = {
	    .resource = &resource, .which = COMMAND_STATUS, .is_probe = true};
	struct task_environment environment;
	struct command command = {.word_count = 2};
	command.length = (uint16_t)(snprintf(command.words, sizeof command.words, "%s%c%s",
	                                     config->start.words, '\0', question->action) +
	                            1);
	task_environment_fill(&environment, &resource, "status", user);
	ocf_ops.dialect->add_variables(&environment, &task);
	const struct child_options options = {.command = &command,
	                                      .environment = environment.words,
	                                      .directory = config->directory,
	                                      .user = user,
	                                      .name = config->name};
	return program_start(program, loop, &options, events, error);
}

enum code ocf_ask(const struct config_resource *config, const char *action, const struct user *user,
                  struct ocf_answer *answer, struct error *error)
{
	struct asking asking = {.answer = answer};
	const struct ocf_question question = {config, action, user};
	const struct program_events events = {
	    .context = &asking, .output = on_output, .ended = on_ended};
	memset(answer, 0, sizeof *answer);
	if (uv_loop_init(&asking.loop) != 0)
		return error_set(error, CODE_SYSTEM, "out of memory");
	asking.limit = timer_open(&asking.loop, on_late, &asking);
	enum code code = asking.limit == NULL ? error_set(error, CODE_SYSTEM, "out of memory")
	                                      : ocf_ask_begin(&asking.program, &asking.loop,
	                                                      &question, &events, error);
	if (code == CODE_OK)
		timer_set(asking.limit, span_ms(OCF_ASK_S * 1000));
	else
		timer_close(asking.limit);
	uv_run(&asking.loop, UV_RUN_DEFAULT);
	uv_loop_close(&asking.loop);
	if (code == CODE_OK && asking.problem[0] != '\0')
		return error_set(error, CODE_SYSTEM, "%s %s", action, asking.problem);
	return code;
}
