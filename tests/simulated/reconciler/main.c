/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Plays files of stories about the reconciler alone, and prints the first line of each story that
 * gives other actions than it expects. README.md has the language.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/simulated/reconciler/story.h"

enum { LINE_BYTES = 1024 };

static void begin_story(struct story *story)
{
	transcript_close(&story->told);
	*story = (struct story){.path = story->path,
	                        .line = story->line,
	                        .now = {span_ms(3600000).ns},
	                        .actions.items = story->items};
}

/* Reads a line together with the indented lines that continue it. */
static bool read_line(struct story *story, FILE *file, char line[LINE_BYTES])
{
	size_t length = 0;
	while (fgets(line + length, (int)(LINE_BYTES - length - 1), file) != NULL) {
		int next = getc(file);
		const bool continues = next == ' ';
		while (next == ' ')
			next = getc(file);
		ungetc(next, file);
		story->line++;
		length = strcspn(line, "\n");
		story_require(story, line[length] == '\n', "the line is too long, or has no end");
		line[length++] = continues ? ' ' : '\0';
		if (!continues)
			return true;
	}
	return false;
}

/* The inputs that "+" joins are recorded before the rules are applied. */
static void play_inputs(struct story *story, const char *inputs)
{
	char input[LINE_BYTES];
	struct words words;
	transcript_clear(&story->told);
	do {
		const size_t length = strcspn(inputs, "+&");
		snprintf(input, sizeof input, "%.*s", (int)length, inputs);
		story_require(story, words_split(input, &words), "the line has too many words");
		inputs += length;
		if (file_edit(story, &words))
			continue;
		verbs_do(story, &words);
		if (*inputs != '+')
			steps_settle(story);
	} while (*inputs++ != '\0');
}

static bool play_line(struct story *story, char *line)
{
	char *arrow = strstr(line, " -> "), *inputs = line;
	const char *expected = arrow != NULL ? arrow + strlen(" -> ") : "";
	unsigned long times = 1;
	if (arrow != NULL)
		*arrow = '\0';
	if (strncmp(line, "repeat ", strlen("repeat ")) == 0)
		times = strtoul(line + strlen("repeat "), &inputs, 10);
	story_require(story, times > 0, "a number is missing");
	while (times-- > 0) {
		play_inputs(story, inputs);
		if (strcmp(expected, transcript_text(&story->told)) != 0) {
			printf("%s:%u: %s\n    - %s\n    + %s\n", story->path, story->line, line,
			       expected, transcript_text(&story->told));
			return false;
		}
	}
	return true;
}

static bool play_file(const char *path)
{
	struct story story = {.path = path};
	char line[LINE_BYTES];
	bool is_story_good = true, is_file_good = true;
	FILE *file = fopen(path, "r");
	story_require(&story, file != NULL, "the file cannot be read");
	begin_story(&story);
	while (read_line(&story, file, line))
		if (strncmp(line, "== ", 3) == 0) {
			begin_story(&story);
			is_story_good = true;
		} else if (line[0] != '\0' && line[0] != '#' && is_story_good) {
			is_story_good = play_line(&story, line);
			is_file_good &= is_story_good;
		}
	transcript_close(&story.told);
	fclose(file);
	return is_file_good;
}

int main(int argc, char **argv)
{
	bool is_good = true;
	if (argc < 2) {
		puts("usage: reconciler FILE...");
		return 2;
	}
	for (int i = 1; i < argc; i++)
		is_good &= play_file(argv[i]);
	return is_good ? 0 : 1;
}
