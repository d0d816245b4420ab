/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Refuses new unlogged tables and sequences, whose contents no replica has.
 *
 * The refusal begins when the driver has put a mark into the data directory, which is the working
 * directory of the server. Unlogged tables that exist by then keep working.
 */
#include "shim.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

static pg_object_hook *next_object_hook;
static pg_utility_hook *next_utility_hook;

static void refuse(const char *subject)
{
	if (access("failoverd.refuses-unlogged", F_OK) == 0)
		shim_report(PG_ERROR, subject,
		            "would be emptied by a takeover: omit UNLOGGED, or add "
		            "`param.accept_unlogged_loss = yes` to the resource in failoverd.ini");
}

/* VACUUM FULL and ALTER TABLE, also with SET UNLOGGED, fill a table that is named after the old
 * one. */
static bool replaces_unlogged_table(unsigned relation)
{
	static const char prefix[] = "pg_temp_";
	const char *name = get_rel_name(relation);

	if (strncmp(name, prefix, sizeof prefix - 1) != 0)
		return false;
	const unsigned old = (unsigned)strtoul(name + sizeof prefix - 1, NULL, 10);

	return get_rel_name(old) != NULL && get_rel_persistence(old) == PG_UNLOGGED;
}

static void on_object(int access, unsigned catalog, unsigned object, int column, void *more)
{
	if (next_object_hook != NULL)
		next_object_hook(access, catalog, object, column, more);
	if (access != PG_AFTER_CREATION || catalog != PG_RELATIONS || column != 0)
		return;
	CommandCounterIncrement(); /* this makes the relation visible, as the server does next */
	if (get_rel_persistence(object) != PG_UNLOGGED)
		return;
	if (get_rel_relkind(object) == PG_SEQUENCE)
		refuse("an unlogged sequence");
	if (get_rel_relkind(object) == PG_TABLE && !replaces_unlogged_table(object))
		refuse("an unlogged table");
}

static bool says_set_unlogged(const char *text)
{
	for (const char *word = text; (word = strcasestr(word, "set")) != NULL;) {
		const char *const gap = word += strlen("set");

		while (isspace((unsigned char)*word))
			word++;
		if (word > gap && strncasecmp(word, "unlogged", strlen("unlogged")) == 0)
			return true;
	}
	return false;
}

/* No hook learns that a sequence becomes unlogged, and the parsed statement differs between the
 * versions. */
static void on_utility(void *statement, const char *text, bool is_read_only, int context,
                       void *parameters, void *environment, void *receiver, void *result)
{
	if (strcmp(GetCommandTagName(CreateCommandTag(statement)), "ALTER SEQUENCE") == 0 &&
	    says_set_unlogged(text))
		refuse("an unlogged sequence");
	next_utility_hook(statement, text, is_read_only, context, parameters, environment, receiver,
	                  result);
}

void unlogged_refuse(void)
{
	if (getenv("FAILOVERD_SHIM_UNLOGGED") != NULL)
		return;
	next_object_hook = object_access_hook;
	object_access_hook = on_object;
	next_utility_hook = ProcessUtility_hook;
	ProcessUtility_hook = on_utility;
}
