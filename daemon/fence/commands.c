/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An agent says "off" with exit status 2. Ordinary programs exit with that when they fail, so a
 * command has to say it with 0; and in words, because scripts often exit with 0 after an error.
 */
#include "daemon/fence/commands.h"

#include <string.h>

#include "config/act.h"
#include "config/option.h"
#include "config/value.h"
#include "daemon/platform/programs.h"

static bool may_run(const char *path)
{
	return platform_may_use(NULL, path, USE_EXECUTE, NULL) == CODE_OK;
}

static enum code find_agent(const char *name, struct fence_commands *commands, struct error *error)
{
	char found[CONFIG_PATH_BYTES];
	const bool is_path = value_is_absolute(name);
	if (is_path ? !may_run(name) : !platform_find_agent(name, found))
		return error_set(error, CODE_NOT_FOUND,
		                 "there is no program %s on this host; install it (fence-agents)",
		                 name);
	*commands = (struct fence_commands){.says_off = 2, .says_on = 0};
	act_add(&commands->off, is_path ? name : found);
	commands->status = commands->off;
	return CODE_OK;
}

static enum code find_command(const struct config_fence *fence, const char *key,
                              struct command *command, struct error *error)
{
	const char *name = NULL, *value = NULL;
	while (option_next(&fence->options, &name, &value)) {
		if (strcmp(name, key) != 0)
			continue;
		if (value_command(value, command, error) != CODE_OK)
			return error_wrap(error, "%s", key);
		return may_run(command->words)
		           ? CODE_OK
		           : error_set(error, CODE_NOT_FOUND,
		                       "%s: there is no program %s on this host", key,
		                       command->words);
	}
	return error_set(error, CODE_INVALID, "`%s = COMMAND` is missing in its section", key);
}

enum code fence_commands_find(const struct config_fence *fence, enum fence_purpose purpose,
                              struct fence_commands *commands, struct error *error)
{
	if (strcmp(fence->agent, "command") != 0)
		return find_agent(fence->agent, commands, error);
	*commands = (struct fence_commands){.says_off = 0, .says_on = 1, .word = "off"};
	if (purpose == FENCE_TO_IDENTIFY)
		return CODE_OK;
	if (purpose == FENCE_TO_ASK)
		return find_command(fence, "is_off", &commands->status, error);
	const enum code code = find_command(fence, "off", &commands->off, error);
	return code == CODE_OK && fence->verify
	           ? find_command(fence, "is_off", &commands->status, error)
	           : code;
}
