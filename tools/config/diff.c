/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd config diff`, and the comparison behind it: section by section, because neither the
 * order of sections nor that of keys means anything.
 */
#include "tools/config/diff.h"

#include <stdio.h>
#include <string.h>

#include "config/config.h"
#include "tools/client/document.h"
#include "tools/client/gather.h"

static const char *text_of(const cJSON *line)
{
	const char *text = cJSON_GetStringValue(line);

	return text == NULL ? "" : text;
}

static bool is_head(const cJSON *line)
{
	return text_of(line)[0] == '[';
}

/* Returns the header line of the named section, or NULL if there is no such section. */
static const cJSON *find_section(const cJSON *document, const char *head)
{
	const cJSON *line;

	cJSON_ArrayForEach(line, json_get(document, "lines"))
	{
		if (is_head(line) && strcmp(text_of(line), head) == 0)
			return line;
	}
	return NULL;
}

static bool has_line(const cJSON *head, const char *text)
{
	if (head == NULL)
		return false;
	for (const cJSON *line = head->next; line != NULL && !is_head(line); line = line->next)
		if (strcmp(text_of(line), text) == 0)
			return true;
	return false;
}

/* Appends to `to` each line that `section` has and `other` lacks, prefixed with `sign`. */
static void add_lines(cJSON *to, char sign, const cJSON *section, const cJSON *other)
{
	if (section == NULL)
		return;
	for (const cJSON *line = section->next; line != NULL && !is_head(line); line = line->next) {
		char marked[2 * CONFIG_LINE_BYTES + 8];

		if (text_of(line)[0] == '\0' || has_line(other, text_of(line)))
			continue;
		(void)snprintf(marked, sizeof marked, "%c %s", sign, text_of(line));
		(void)cJSON_AddItemToArray(to, cJSON_CreateString(marked));
	}
}

static void add_section(cJSON *to, const cJSON *ours, const cJSON *theirs)
{
	cJSON *lines = cJSON_CreateArray();
	const bool is_one_sided = ours == NULL || theirs == NULL;

	add_lines(lines, '-', ours, theirs);
	add_lines(lines, '+', theirs, ours);
	if (is_one_sided || cJSON_GetArraySize(lines) > 0)
		(void)cJSON_AddItemToArray(
		    to, cJSON_CreateString(text_of(ours != NULL ? ours : theirs)));
	while (cJSON_GetArraySize(lines) > 0)
		(void)cJSON_AddItemToArray(to, cJSON_DetachItemFromArray(lines, 0));
	cJSON_Delete(lines);
}

cJSON *config_diff(const cJSON *ours, const cJSON *theirs)
{
	cJSON *found = cJSON_CreateArray();
	const cJSON *line;

	cJSON_ArrayForEach(line, json_get(ours, "lines"))
	{
		if (is_head(line))
			add_section(found, line, find_section(theirs, text_of(line)));
	}
	cJSON_ArrayForEach(line, json_get(theirs, "lines"))
	{
		if (is_head(line) && find_section(ours, text_of(line)) == NULL)
			add_section(found, NULL, line);
	}
	return found;
}

void config_diff_print(const cJSON *lines, const struct paint *paint)
{
	const cJSON *line;

	cJSON_ArrayForEach(line, lines)
	{
		const char sign = text_of(line)[0];

		(void)printf("    ");
		paint_rest(paint,
		           sign == '-'   ? PAINT_BAD
		           : sign == '+' ? PAINT_GOOD
		                         : PAINT_PLAIN,
		           text_of(line), 4);
	}
	if (cJSON_GetArraySize(lines) == 0)
		(void)printf("    (only the order of the sections or of the probes differs)\n");
}

/* Compares the digests of the two files. The lines cannot decide, because they hold each host's own
 * values and default users. */
static bool are_same(const struct gathered_member *here, const struct gathered_member *there)
{
	const char *ours = json_string(here->document, "digest", NULL);

	return json_equals(there->document, "digest", ours);
}

/* Prints how the member `name` differs from this host. `found` has both, in any order. */
static enum exit_code compare(const struct gathered *found, const char *name)
{
	const char *self = found->self;
	const struct gathered_member *here = gathered_member_named(&found->members, self);
	const struct gathered_member *there = gathered_member_named(&found->members, name);
	const struct paint paint = paint_stdout();
	cJSON *lines;

	if (!there->ok) {
		(void)fprintf(stderr, "failoverd: config: %s: %s\n", name,
		              text_or(there->error, "no answer"));
		return EXIT_REFUSED;
	}
	lines = config_diff(here->document, there->document);
	const bool is_same = are_same(here, there);
	if (is_same)
		(void)printf("%s and %s have the same configuration%s\n", self, name,
		             json_is(here->document, "lacks_digest_key")
		                 ? ", but without a digest_key the arguments, variables and "
		                   "parameters in it are not compared"
		                 : "");
	else
		(void)printf("lines with - are only on %s, lines with + only on %s\n", self, name);
	if (!is_same)
		config_diff_print(lines, &paint);
	cJSON_Delete(lines);
	return is_same ? EXIT_DONE : EXIT_REFUSED;
}

static enum exit_code run_config_diff(const struct options *options)
{
	const char *name = options->operands[0];
	const struct gather_question question = {"config", "config", name, options->timeout};
	[[gnu::cleanup(cleanup_gathered)]] struct gathered *found = nullptr;
	enum exit_code result = gather(options, &question, &found);

	if (result == EXIT_DONE)
		result = compare(found, name);
	return result;
}

const struct subcommand command_config_diff = {
    .name = "config diff",
    .operands = "MEMBER",
    .least = 1,
    .most = 1,
    .options = {CLIENT_OPTIONS},
    .run = run_config_diff,
    .summary = "compare another member's configuration with this one",
    .details = "Prints the lines that only MEMBER (+) or only this host (-) has, as the daemons "
	       "use them. Exit code 0: they mean the same; 1: they differ, or there is no answer.",
};
