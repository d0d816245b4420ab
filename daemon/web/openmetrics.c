/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Samples are the same in both formats. OpenMetrics describes a counter by its name without
 * "_total", and marks the end of the text.
 */
#include "daemon/web/openmetrics.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

static const char *skip_blanks(const char *text)
{
	return text + strspn(text, " \t");
}

/* What follows `word`, which is in lower case; NULL: the text does not begin with it. */
static const char *behind(const char *text, const char *word)
{
	for (text = skip_blanks(text); *word != '\0'; text++, word++)
		if (tolower((unsigned char)*text) != *word)
			return NULL;
	return skip_blanks(text);
}

/* Of the first entry in `list`, as RFC 9110, 12.5.1 has it; 0: it is for another type. */
static double weight_of_entry(const char *list, const char *type)
{
	const char *at = behind(list, type);

	if (at == NULL || strcspn(at, ";,") > 0)
		return 0;
	for (; *at == ';'; at += 1 + strcspn(at + 1, ";,")) {
		const char *number = behind(at + 1, "q=");

		if (number != NULL)
			return strtod(number, NULL);
	}
	return 1;
}

static double weight_of(const char *list, const char *type)
{
	double best = 0;

	while (list != NULL) {
		const double weight = weight_of_entry(list, type);
		const char *comma = strchr(list, ',');

		best = weight > best ? weight : best;
		list = comma != NULL ? comma + 1 : NULL;
	}
	return best;
}

bool openmetrics_is_preferred(const char *accept)
{
	const double weight = weight_of(accept, "application/openmetrics-text");

	return weight > 0 && weight >= weight_of(accept, "text/plain");
}

void openmetrics_write(struct buffer *buffer, const char *text)
{
	static const char total[] = "_total";
	const size_t before_name = strlen("# TYPE "), ending = strlen(total);

	while (*text != '\0') {
		const char *end = strchr(text, '\n') + 1;
		const char *name_end = *text == '#' ? strchr(text + before_name, ' ') : NULL;

		if (name_end != NULL && strncmp(name_end - ending, total, ending) == 0) {
			buffer_add_bytes(buffer, text, (size_t)(name_end - ending - text));
			text = name_end;
		}
		buffer_add_bytes(buffer, text, (size_t)(end - text));
		text = end;
	}
	buffer_add(buffer, "# EOF\n");
}
