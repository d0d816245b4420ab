/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Text for a person at a terminal or a program behind a pipe: cells of a width, wrapped sentences,
 * colours. A pipe gets neither colours nor line breaks inside a sentence.
 */
#pragma once

#include <stdbool.h>

struct buffer;

enum paint_colour { PAINT_PLAIN, PAINT_GOOD, PAINT_WARN, PAINT_BAD, PAINT_HEAD, PAINT_CHOSEN };

struct paint {
	bool has_escapes; /* the terminal understands those of ECMA-48 */
	bool colour;
	int columns;         /* 0: nothing is wrapped or cut */
	int rows;            /* 0: without limit */
	const char *chosen;  /* a name that stands out; NULL: none */
	struct buffer *into; /* borrowed; NULL: standard output */
};

/* Looks at standard output. Colours stay off with NO_COLOR (no-color.org) or TERM=dumb set. */
struct paint paint_stdout(void);

/* As printf. */
void paint_text(const struct paint *paint, const char *format, ...)
    __attribute__((format(__printf__, 2, 3)));

/* Prints `text` padded to `width` columns and a blank; a longer one is cut, and ends in "~", where
 * columns are limited, and shifts its row where not. */
void paint_cell(const struct paint *paint, enum paint_colour colour, const char *text, int width);
/* The same for a name, which may be the chosen one. */
void paint_name(const struct paint *paint, const char *name, int width);
/* Prints the last cell of a row and ends the line; `used` columns precede it. */
void paint_rest(const struct paint *paint, enum paint_colour colour, const char *text, int used);
/* Prints a sentence behind a mark of one character, wrapped under itself between words. */
void paint_sentence(const struct paint *paint, enum paint_colour colour, char mark,
                    const char *text);
/* How many lines that takes. */
int paint_lines(const struct paint *paint, const char *text);
