/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Options of agents, sorted by name so that equal sets have equal bytes.
 */
#include "config/option.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "config/command.h"
#include "config/value.h"

const char OPTION_PASSWORD_FILE[] = "password_file";

/* Option names that the file must not set, because the daemon chooses the action. `option` is an
 * old name for `action`; current agents ignore it and fall back to a reboot. */
static const char *const reserved[] = {"action", "option"};

bool option_next(const struct agent_options *options, const char **name, const char **value)
{
	const char *next = *name == NULL ? options->bytes : *value + strlen(*value) + 1;
	if (next == options->bytes + options->length)
		return false;
	*name = next;
	*value = next + strlen(next) + 1;
	return true;
}

const char *option_find(const struct agent_options *options, const char *wanted,
                        const char *otherwise)
{
	const char *name = NULL, *value = NULL;

	while (option_next(options, &name, &value))
		if (strcmp(name, wanted) == 0)
			return value;
	return otherwise;
}

enum code option_check_name(const char *name, struct error *error)
{
	static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
				      "0123456789_-";
	if (name[strspn(name, letters)] != '\0')
		return error_set(error, CODE_INVALID,
		                 "'%s' is not a valid name for a fence agent option; expected "
		                 "letters, digits, '-' and '_'",
		                 excerpt_of(name).text);
	for (size_t i = 0; i < sizeof reserved / sizeof *reserved; i++)
		if (strcasecmp(name, reserved[i]) == 0)
			return error_set(
			    error, CODE_INVALID,
			    "the fence agent option '%s' is reserved: failoverd sets it itself",
			    name);
	return CODE_OK;
}

enum code option_check_secrets(const struct command *files, struct error *error)
{
	enum code code = CODE_OK;
	for (uint8_t i = 0; code == CODE_OK && i < files->word_count; i++) {
		const char *word = command_word(files, i);
		char name[CONFIG_COMMAND_BYTES];
		(void)snprintf(name, sizeof name, "%.*s", (int)strcspn(word, "="), word);
		code = option_check_name(name, error);
	}
	return code;
}

enum code option_add(struct agent_options *options, const char *name, const char *value,
                     struct error *error)
{
	const char *other = NULL, *its_value;
	size_t place = options->length, added = strlen(name) + strlen(value) + 2;
	while (option_next(options, &other, &its_value)) {
		int order = strcmp(other, name);
		if (order == 0)
			return error_set(error, CODE_EXISTS, "the agent option '%s' is set twice",
			                 name);
		if (order > 0 && place == options->length)
			place = (size_t)(other - options->bytes);
	}
	if (options->length + added > sizeof options->bytes)
		return error_set(
		    error, CODE_TOO_LARGE,
		    "the agent's options are too long; at most %d bytes are allowed in total",
		    CONFIG_OPTIONS_BYTES);
	char *at = options->bytes + place;
	memmove(at + added, at, options->length - place);
	memcpy(at, name, strlen(name) + 1);
	memcpy(at + strlen(name) + 1, value, strlen(value) + 1);
	options->length = (uint16_t)(options->length + added);
	return CODE_OK;
}
