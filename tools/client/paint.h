/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Prints text for a terminal or a pipe: fixed-width cells, wrapped sentences and colours. A pipe
 * gets neither colours nor line breaks inside a sentence.
 */
#pragma once

struct buffer;

enum paint_colour {
	PAINT_PLAIN,
	PAINT_GOOD,
	PAINT_PLANNED,
	PAINT_WARN,
	PAINT_BAD,
	PAINT_HEAD,
	PAINT_CHOSEN,
};

struct paint {
	bool has_escapes; /* the terminal understands ECMA-48 escape sequences */
	bool colour;
	int columns;         /* the output width; 0 means that nothing is wrapped or cut */
	int rows;            /* the output height; 0 means unlimited */
	const char *chosen;  /* the name to highlight, or NULL */
	struct buffer *into; /* the borrowed output buffer; NULL means standard output */
};

/* Returns the settings that suit standard output. Colours are off if NO_COLOR (no-color.org) or
 * TERM=dumb is set. */
struct paint paint_stdout(void);

/* Prints formatted text, like printf, to the destination of `paint`. */
void paint_text(const struct paint *paint, const char *format, ...)
    __attribute__((format(__printf__, 2, 3)));

/* Prints `text` padded to `width` columns, and a space. If the output width is limited, longer text
 * is cut and ends in "~"; otherwise it pushes the rest of the row to the right. */
void paint_cell(const struct paint *paint, enum paint_colour colour, const char *text, int width);
/* Prints a name as a table cell, highlighted if it is paint->chosen. */
void paint_name(const struct paint *paint, const char *name, int width);
/* Prints the last cell of a row and ends the line; `used` columns precede it. */
void paint_rest(const struct paint *paint, enum paint_colour colour, const char *text, int used);
/* Prints a one-character mark and a sentence, wrapped between words with a hanging indent. */
void paint_sentence(const struct paint *paint, enum paint_colour colour, char mark,
                    const char *text);
/* Returns how many lines paint_sentence would print for `text`. */
int paint_lines(const struct paint *paint, const char *text);
