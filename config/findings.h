/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Collects what is wrong with a file, in order of lines. Knows nothing of what is collected; the
 * types are in load.h, for its callers.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "config/config.h"

enum { FINDINGS_MAX = 64, FINDING_BYTES = 320 };

struct finding {
	bool is_error;            /* false: a warning, the configuration is usable */
	unsigned line;            /* 0: of the whole file */
	char text[FINDING_BYTES]; /* what was found, what was expected, the nearest valid name */
};

struct findings {
	unsigned errors;
	unsigned warnings;
	unsigned count; /* entries below; more than FINDINGS_MAX are counted, not kept */
	struct finding items[FINDINGS_MAX];
};

void findings_error(struct findings *findings, unsigned line, const char *format, ...)
    __attribute__((format(__printf__, 3, 4)));
void findings_warning(struct findings *findings, unsigned line, const char *format, ...)
    __attribute__((format(__printf__, 3, 4)));

/* "file:line: error: text" without newline. */
void finding_format(const struct finding *finding, const char *file, char *out, size_t size);

/* --- evidence:
 * What a rule found, as words for the places {x}, {y} and {z} of its sentence. Knows no rule.
 */

enum { EVIDENCE_MAX = 3, EVIDENCE_BYTES = 240 };

struct evidence {
	char text[EVIDENCE_MAX][EVIDENCE_BYTES]; /* {x}, {y}, {z} of the sentence */
};

/* Each adds one more item to a list; what does not fit is left out, for the first ones say enough.
 */
void note(struct evidence *evidence, char slot, const char *item);
void note_number(struct evidence *evidence, char slot, unsigned number);
void note_span(struct evidence *evidence, char slot, struct span span);
void note_address(struct evidence *evidence, char slot, const struct address *address);
