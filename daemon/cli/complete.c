/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd complete`: how a command line can go on, from the tables of commands and options and
 * from the names in the configuration; so it works when no daemon runs. The scripts that shells
 * need are in scripts/completion and know nothing of this program.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/lines.h"
#include "daemon/cli/commands.h"
#include "daemon/io/file.h"

enum { CONFIG_BYTES_MAX = 256 * 1024 };

/* What operands are called in the table of commands, and the sections that have such names. */
static const struct named {
	const char *operand, *section, *other_section;
} named[] = {
    {"ROLE", "role", NULL},        {"NODE", "node", NULL},         {"TARGET", "node", NULL},
    {"MEMBER", "node", "witness"}, {"RESOURCE", "resource", NULL},
};

struct names {
	const struct named *named;
	const char *begun; /* the word so far */
};

static void offer(const char *begun, const char *word, const char *what)
{
	if (strncmp(word, begun, strlen(begun)) == 0)
		(void)printf("%s\t%s\n", word, what);
}

static void offer_commands(const char *begun)
{
	size_t count;
	const struct subcommand *table = commands_table(&count);

	for (size_t i = 0; i < count; i++)
		offer(begun, table[i].name, table[i].summary);
}

static void offer_options(const struct subcommand *command, const char *begun)
{
	for (unsigned kind = 0; kind < OPTIONS; kind++) {
		const struct option_words option = options_words(kind);

		if ((command->accepts >> kind & 1) != 0 || kind == OPTION_HELP)
			offer(begun, option.name, option.help);
	}
}

/* --- names */

static void look_at_section(void *context, unsigned line, const char *inside)
{
	const struct names *names = context;
	char kind[16], name[NAME_BYTES];

	(void)line;
	if (sscanf(inside, " %15s %31s", kind, name) == 2 &&
	    (strcmp(kind, names->named->section) == 0 ||
	     (names->named->other_section != NULL &&
	      strcmp(kind, names->named->other_section) == 0)))
		offer(names->begun, name, kind);
}

static void offer_names(const char *config, struct names *names)
{
	const struct lines_user user = {.context = names, .section = look_at_section};
	uint8_t *bytes = malloc(CONFIG_BYTES_MAX);
	size_t length;

	if (bytes != NULL && file_read(config, bytes, CONFIG_BYTES_MAX, &length, NULL) == CODE_OK)
		(void)lines_read((const char *)bytes, length, &user);
	free(bytes);
}

/* The operand with this number, as "[ROLE|MEMBER]" or "NODE..." names it; the last may be several.
 * What can be of two kinds is offered of both. */
static void offer_operands(const struct options *options, const struct subcommand *command,
                           unsigned number, const char *begun)
{
	const char *at = command->operands;

	while (number > 0 && strchr(at, ' ') != NULL) {
		at = strchr(at, ' ') + 1;
		number--;
	}
	if (number > 0 && strstr(at, "...") == NULL)
		return;
	for (size_t i = 0; i < sizeof named / sizeof named[0]; i++) {
		const char *found = strstr(at, named[i].operand);

		if (found != NULL && found < at + strcspn(at, " "))
			offer_names(options->config, &(struct names){&named[i], begun});
	}
}

enum exit_code command_complete(const struct options *options)
{
	const char *begun = options->operands[options->operand_count - 1];
	const struct subcommand *command = NULL;
	unsigned number = 0;
	size_t count;
	const struct subcommand *table = commands_table(&count);

	if (options->operand_count == 1) {
		offer_commands(begun);
		return EXIT_DONE;
	}
	for (size_t i = 0; i < count; i++)
		if (strcmp(table[i].name, options->operands[0]) == 0)
			command = &table[i];
	if (command == NULL)
		return EXIT_DONE;
	for (int i = 1; i < options->operand_count - 1; i++)
		number += options->operands[i][0] != '-';
	if (begun[0] == '-')
		offer_options(command, begun);
	else
		offer_operands(options, command, number, begun);
	return EXIT_DONE;
}
