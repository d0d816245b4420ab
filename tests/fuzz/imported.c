/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The lines one by one, and then all of them as a configuration.
 */
#include "tests/fuzz/imported.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/load.h"
#include "config/text.h"

struct output {
	size_t length;
	char text[CONFIG_FILE_BYTES + 1024];
};

static void add(void *context, const char *text, size_t length)
{
	struct output *output = context;
	if (output->length + length >= sizeof output->text)
		abort();
	memcpy(output->text + output->length, text, length);
	output->length += length;
}

/* Text of others neither begins lines of its own nor steers a terminal. */
static void check_line(const char *line)
{
	char plain[CONFIG_LINE_BYTES];
	const size_t length = strlen(line);
	if (length >= sizeof plain)
		abort();
	memcpy(plain, line, length + 1);
	plain_make(plain);
	if (strcmp(plain, line) != 0)
		abort();
	if (*line != '\0' && *line != ';' && *line != '[' && strstr(line, " = ") == NULL)
		abort();
}

static void check_lines(const struct output *output)
{
	char line[CONFIG_LINE_BYTES + 1];
	for (const char *at = output->text; *at != '\0';) {
		const size_t length = strcspn(at, "\n");
		(void)snprintf(line, sizeof line, "%.*s", (int)length, at);
		check_line(line);
		at += length + (at[length] == '\n');
	}
}

/* Whether this line is one that people have to complete. */
static bool has_hole(const char *text, unsigned line)
{
	while (line-- > 1 && *text != '\0')
		text += strcspn(text, "\n") + 1;
	const char *hole = strstr(text, "= <");
	return hole != NULL && hole < text + strcspn(text, "\n");
}

/* Addresses and names of hosts are copied, and those of a source may contradict each other. */
static bool is_of_source(const struct finding *finding)
{
	return strstr(finding->text, "address") != NULL ||
	       strstr(finding->text, "both update the DNS record") != NULL;
}

static void check_configuration(const struct output *output)
{
	static struct config config;
	static struct findings findings;
	(void)config_load(output->text, output->length, NULL, &config, &findings);
	for (unsigned i = 0; i < findings.count; i++) {
		const struct finding *finding = &findings.items[i];
		if (finding->is_error && finding->line > 0 &&
		    !has_hole(output->text, finding->line) && !is_of_source(finding)) {
			(void)fprintf(stderr, "%s\n%u: %s\n", output->text, finding->line,
			              finding->text);
			abort();
		}
	}
}

void imported_check(const struct sheet *sheet)
{
	static struct output output;
	memset(&output, 0, sizeof output);
	sheet_write(sheet, &(struct sink){.write = add, .context = &output});
	check_lines(&output);
	check_configuration(&output);
}
