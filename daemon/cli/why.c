/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd why`: the last thing that happened to a role, from the journal of this member; if
 * another one knows the cause better, also from the journal there.
 */
#include "daemon/journal/why.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "daemon/cli/entries.h"
#include "daemon/cli/gather.h"
#include "daemon/cli/moment.h"
#include "daemon/cli/view_values.h"

/* For the answers of all members. */
enum { LIMIT_MS = 1000 };

struct telling {
	const struct options *options;
	int64_t at;
	char self[NAME_BYTES];  /* whose journal it is; a copy, as entries move when they grow */
	struct entries entries; /* owned */
	struct why why;         /* borrows from them */
};

/* Adds the commands of all members but the one whose entries these are. */
static void add_commands(struct entries *entries, const cJSON *members, const char *writer)
{
	const cJSON *member;

	cJSON_ArrayForEach(member, members)
	{
		const int64_t ahead_ms = (int64_t)(view_number(member, "clock_ahead_us") / 1000);

		if (strcmp(view_text(member, "name", ""), writer) != 0)
			(void)entries_add_commands(entries, view_get(member, "document"), ahead_ms,
			                           NULL);
	}
}

/* The owner before knows why it let go. */
static void ask_owner_before(struct telling *telling, const cJSON *members)
{
	const char *role = telling->options->operands[0], *name = telling->why.asks;
	const cJSON *member = view_named(members, name);
	const int64_t ahead_ms = (int64_t)(view_number(member, "clock_ahead_us") / 1000);
	struct entries entries = {0};
	struct why why;

	if (entries_take(&entries, view_get(member, "document"), role, ahead_ms, NULL) == CODE_OK) {
		add_commands(&entries, members, name);
		if (why_tell_same(entries.items, entries.count, role, telling->at, &telling->why,
		                  &why))
			why_learn(&telling->why, &why);
	}
	entries_free(&entries);
}

/* Who gave a command is written down where it was typed. What cannot be asked leaves the cause as
 * it is known here. */
static void ask_others(struct telling *telling)
{
	const struct gather_question question = {"why", "journal", NULL, span_ms(LIMIT_MS)};
	const char *role = telling->options->operands[0];
	const char *self = telling->self;
	const cJSON *members;
	cJSON *found = NULL;
	struct error error;

	if (gather_quietly(telling->options->run_dir, &question, &found, &error) != CODE_OK)
		return;
	/* Else the journal is that of another host. */
	if (strcmp(view_text(found, "self", ""), self) == 0) {
		members = view_get(found, "members");
		add_commands(&telling->entries, members, self);
		(void)why_tell(telling->entries.items, telling->entries.count, role, telling->at,
		               &telling->why);
		if (telling->why.asks[0] != '\0')
			ask_owner_before(telling, members);
	}
	cJSON_Delete(found);
}

/* The journal has no entry for an owner that only the passive witness shows. */
static void ask_for_unheard_owner(struct telling *telling)
{
	const char *role = telling->options->operands[0];
	const char *self = telling->self;
	const struct gather_question question = {"why", "status", self, span_ms(LIMIT_MS)};
	cJSON *found = NULL;
	struct error error;

	if (gather_quietly(telling->options->run_dir, &question, &found, &error) != CODE_OK)
		return;
	const cJSON *status = view_get(view_named(view_get(found, "members"), self), "document");
	const cJSON *now = view_named(view_get(status, "roles"), role);

	if (strcmp(view_text(now, "phase", ""), "unknown") == 0)
		why_add_unheard_owner(&telling->why, role, view_text(now, "owner", "?"));
	cJSON_Delete(found);
}

static void print_why(const struct why *why, const char *role)
{
	const size_t head = strlen(role);
	char time[MOMENT_BYTES], zone[ZONE_BYTES];

	moment_format(why->time_ms, time);
	moment_zone(why->time_ms, zone);
	(void)printf("%s\n\n%s %s\n", why->cause, time, zone);
	for (unsigned i = 0; i < why->count; i++) {
		const struct journal_entry *entry = why->lines[i].entry;
		const char *text = entry->text;

		/* The role is known. */
		if (strncmp(text, role, head) == 0 && strncmp(text + head, ": ", 2) == 0)
			text += head + 2;
		(void)printf("%+9" PRId64 " ms  %s%s%s%s\n", why->lines[i].ms, text,
		             entry->user[0] != '\0' ? " (by " : "", entry->user,
		             entry->user[0] != '\0' ? ")" : "");
	}
	if (why->outage[0] != '\0')
		(void)printf("\n%s\n", why->outage);
	if (why->more[0] != '\0')
		(void)printf("%s%s\n", why->outage[0] == '\0' ? "\n" : "", why->more);
}

static enum exit_code explain(struct telling *telling)
{
	const char *role = telling->options->operands[0];
	struct error error;

	if (entries_read(&telling->entries, telling->options->state_dir, role, &error) != CODE_OK) {
		(void)fprintf(stderr, "failoverd: why: %s\n", error.text);
		return EXIT_REFUSED;
	}
	if (!why_tell(telling->entries.items, telling->entries.count, role, telling->at,
	              &telling->why)) {
		(void)fprintf(
		    stderr,
		    "failoverd: why: nothing happened to a role %s, as far as the journal "
		    "of this member reaches\n",
		    role);
		return EXIT_REFUSED;
	}
	(void)snprintf(telling->self, sizeof telling->self, "%s", telling->entries.items[0].member);
	if (telling->why.asks[0] != '\0')
		ask_others(telling);
	if (telling->why.kind == INCIDENT_DOWN && telling->options->moment == NULL)
		ask_for_unheard_owner(telling);
	print_why(&telling->why, role);
	return EXIT_DONE;
}

enum exit_code command_why(const struct options *options)
{
	struct telling telling = {.options = options, .at = moment_now()};
	struct error error;
	enum exit_code result;

	if (options->moment != NULL &&
	    moment_parse(options->moment, telling.at, &telling.at, &error) != CODE_OK) {
		(void)fprintf(stderr, "failoverd: why: --at: %s\n", error.text);
		return EXIT_USAGE;
	}
	result = explain(&telling);
	entries_free(&telling.entries);
	return result;
}
