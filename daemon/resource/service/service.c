/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Kind `service`: a unit of the host's own manager of services. A script whose commands are acts of
 * this program (service_acts.h); and since its processes can be found without asking anybody, what
 * does not end in time is killed.
 */
#include "config/act.h"
#include "daemon/resource/kinds.h"
#include "daemon/resource/script/down.h"
#include "daemon/resource/script/script.h"
#include "daemon/resource/service/acts.h"
#include "daemon/resource/service/check.h"
#include "daemon/resource/service/managed.h"

static enum verdict_of_status verdict(bool exited, int number, const char *last_line)
{
	(void)last_line;
	if (exited && number == SERVICE_IS_DOWN)
		return STATUS_SAYS_NOT_UP;
	return exited && (number == SERVICE_IS_FINE || number == SERVICE_IS_NOT)
	           ? STATUS_SAYS_UP
	           : STATUS_PROVES_NOTHING;
}

static void expect(struct resource *resource, struct span limit)
{
	struct script *script = resource->kind;
	struct command command;
	if (script->phase != SCRIPT_AWAY || resource->config->unit[0] == '\0')
		return;
	act_begin(&command, "unit", "await");
	act_add(&command, resource->config->unit);
	script_task_prepare(&script->commands[COMMAND_START], &command, limit);
}

static_assert((int)MANAGED_WORD_BYTES <= (int)TASK_KIND_BYTES, "the variable fits");

static void add_variables(struct task_environment *environment, const struct script_task *task)
{
	struct managed managed;
	char word[MANAGED_WORD_BYTES];
	if (task->resource->site->config == NULL)
		return;
	managed_list(&managed, task->resource->site->config, task->resource->config);
	managed_format(&managed, word);
	task_environment_add(environment, "%s", word);
}

static const struct dialect dialect = {.add_variables = add_variables,
                                       .is_plain = true,
                                       .watch_goes_on = true,
                                       .not_implemented = SERVICE_CANNOT_RELOAD,
                                       .verdict = verdict};

const struct resource_ops service_ops = {
    SCRIPT_OPS, .expect = expect, .basis = BASIS_UNIT, .dialect = &dialect, .check = service_check,
};
