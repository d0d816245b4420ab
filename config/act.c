/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The first word stands for this program, wherever it is installed.
 */
#include "config/act.h"

#include <assert.h>
#include <string.h>

const char COMMAND_SELF[] = "failoverd";

void act_add(struct command *command, const char *word)
{
	const size_t size = strlen(word) + 1;
	assert(command->length + size <= sizeof command->words);
	memcpy(command->words + command->length, word, size);
	command->length = (uint16_t)(command->length + size);
	command->word_count++;
}

void act_begin(struct command *command, const char *verb, const char *act)
{
	memset(command, 0, sizeof *command);
	act_add(command, COMMAND_SELF);
	act_add(command, "internal");
	act_add(command, verb);
	act_add(command, act);
}
