/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The errors and warnings about a file, in order of lines.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "config/config.h"

enum { FINDINGS_MAX = 64, FINDING_BYTES = 320 };

struct finding {
	bool is_error;            /* false: a warning, the configuration is usable */
	unsigned line;            /* 0: of the whole file */
	char text[FINDING_BYTES]; /* what was found, and what was expected */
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

/* What a rule found, as text for the placeholders of its sentence. */

enum { EVIDENCE_MAX = 3, EVIDENCE_BYTES = 240 };

struct evidence {
	char text[EVIDENCE_MAX][EVIDENCE_BYTES]; /* {x}, {y}, {z} */
};

/* Each appends an item to the list for `slot`. Items that do not fit are dropped. */
void evidence_add(struct evidence *evidence, char slot, const char *item);
void evidence_number(struct evidence *evidence, char slot, unsigned number);
void evidence_span(struct evidence *evidence, char slot, struct span span);
void evidence_address(struct evidence *evidence, char slot, const struct address *address);
