/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The names of a story, and the lines that write its configuration file.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/simulated/reconciler/story.h"

void story_require(const struct story *story, bool condition, const char *complaint)
{
	if (condition)
		return;
	printf("%s:%u: %s\n", story->path, story->line, complaint);
	exit(1);
}

unsigned story_name(struct story *story, const char *word)
{
	story_require(story, word != NULL, "a name is missing");
	char text[NAME_BYTES];
	unsigned name = 1;
	snprintf(text, sizeof text, "%.*s", (int)strcspn(word, ":?,"), word);
	for (; name < NAMES_MAX && story->names[name][0] != '\0'; name++)
		if (strcmp(story->names[name], text) == 0)
			return name;
	story_require(story, name < NAMES_MAX, "the story has too many names");
	memcpy(story->names[name], text, sizeof text);
	story->resources[name].is = (struct instance_definition){.name = name,
	                                                         .identity = name,
	                                                         .start_timeout = span_ms(60000),
	                                                         .stop_timeout = span_ms(60000),
	                                                         .restarts = 3,
	                                                         .window = span_ms(900000),
	                                                         .restarts_dependents = true};
	return name;
}

uint32_t story_names(struct story *story, const char *list)
{
	const char *comma = strchr(list, ',');
	const uint32_t first = 1U << story_name(story, list);
	return first | (comma != NULL ? story_names(story, comma + 1) : 0);
}

uint8_t story_role(const struct story *story, unsigned name)
{
	for (uint8_t r = 0; r < story->role_count; r++)
		if (story->roles[r].name == name)
			return r;
	return strcmp(story->names[name], "node") == 0 ? story->role_count : STORY_ROLES + 1;
}

struct span story_span(const struct story *story, const char *word)
{
	struct span span = {0};
	story_require(story, word_duration(word, &span.ns), "a duration is missing");
	return span;
}

static bool set_flag(struct instance_definition *is, const char *word)
{
	const struct {
		const char *word;
		bool *flag, value;
	} flags[] = {
	    {"address", &is->is_address, true},
	    {"background", &is->is_in_background, true},
	    {"stateless", &is->is_stateless, true},
	    {"everywhere", &is->is_everywhere, true},
	    {"everywhere=no", &is->is_everywhere, false},
	    {"restart_dependents=no", &is->restarts_dependents, false},
	    {"stray=report", &is->leaves_strays, true},
	};
	for (size_t i = 0; i < sizeof flags / sizeof flags[0]; i++)
		if (strcmp(word, flags[i].word) == 0) {
			*flags[i].flag = flags[i].value;
			is->restarts_dependents &= !is->is_address;
			return true;
		}
	return false;
}

static void set_key(struct story *story, struct resource_section *section, const char *word)
{
	struct instance_definition *is = &section->is;
	const char *value;
	uint64_t number;
	if ((value = word_value(word, "needs")) != NULL) {
		section->has_needs = true;
		section->needs = story_names(story, value);
	} else if ((value = word_value(word, "command")) != NULL) {
		is->identity = story_name(story, value);
	} else if ((value = word_value(word, "start_timeout")) != NULL) {
		is->start_timeout = story_span(story, value);
	} else if ((value = word_value(word, "stop_timeout")) != NULL) {
		is->stop_timeout = story_span(story, value);
	} else if (word_number(word_value(word, "restart"), &number)) {
		is->restarts = (uint8_t)number;
	} else if (strcmp(word, "ocf") == 0) {
		is->stop_proof = STOP_NEEDS_STATUS;
	} else if (strcmp(word, "unit") == 0) {
		is->stop_proof = STOP_IS_PROOF;
	} else {
		story_require(story, set_flag(is, word), "a resource has no such key");
	}
}

static void edit_resources(struct story *story, const struct words *words)
{
	const uint32_t names = story_names(story, words->word[1]);
	for (unsigned name = 0; name < NAMES_MAX; name++)
		for (unsigned w = 2; names_have(names, name) && w < words->count; w++)
			set_key(story, &story->resources[name], words->word[w]);
}

static void edit_role(struct story *story, const struct words *words)
{
	struct role_section role = {.name = story_name(story, words->word[1])};
	for (unsigned w = 2; w < words->count; w++) {
		const char *word = words->word[w];
		if (word_value(word, "with") != NULL) {
			role.leader = story_name(story, word_value(word, "with"));
		} else if (strcmp(word, "hook=yes") == 0) {
			role.has_hook = true;
		} else {
			const unsigned name = story_name(story, word);
			story_require(story, role.count < LIST_MAX, "the list is too long");
			role.list[role.count++] = name;
			role.optional |= (uint32_t)(strchr(word, '?') != NULL) << name;
		}
	}
	uint8_t r = story_role(story, role.name);
	if (r >= story->role_count)
		r = story->role_count++;
	story_require(story, r < STORY_ROLES, "the story has too many roles");
	story->roles[r] = role;
}

static void remove_role(struct story *story, const char *word)
{
	const uint8_t r = story_role(story, story_name(story, word));
	const struct worker *worker = &story->worker;
	story_require(story, r < worker->table.role_count, "the worker has no such role");
	story->roles[r].is_removed = true;
	for (uint8_t l = 0; l < story->roles[r].count; l++)
		story->roles[r].loaded[l].was_alone =
		    !worker->records[worker->listings[r][l].instance].is_shared;
}

bool file_edit(struct story *story, const struct words *words)
{
	if (words->count < 2)
		return false;
	if (strcmp(words->word[0], "role") == 0)
		edit_role(story, words);
	else if (strcmp(words->word[0], "resource") == 0)
		edit_resources(story, words);
	else if (strcmp(words->word[0], "remove") == 0)
		remove_role(story, words->word[1]);
	else if (strcmp(words->word[0], "change") == 0)
		story->resources[story_name(story, words->word[1])].is.identity += NAMES_MAX;
	else
		return false;
	story->is_edited = true;
	return true;
}
