/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Prints cells and sentences. Widths are counted in bytes, since the text is plain ASCII by now.
 */
#include "tools/client/paint.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "daemon/base/buffer.h"

enum {
	INDENT = 2, /* the width of the mark and blank before a sentence */
	/* A terminal that does not report its size is assumed to be the smallest in common use. */
	COLUMNS_LEAST = 80,
	ROWS_LEAST = 24,
};

static void ask_size(struct paint *paint)
{
	uv_loop_t loop;
	uv_tty_t tty;
	int columns = 0, rows = 0;

	if (uv_loop_init(&loop) != 0)
		return;
	if (uv_tty_init(&loop, &tty, 1, 0) == 0) {
		if (uv_tty_get_winsize(&tty, &columns, &rows) == 0 && columns > 0 && rows > 0) {
			paint->columns = columns;
			paint->rows = rows;
		}
		uv_close((uv_handle_t *)&tty, NULL);
	}
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	(void)uv_loop_close(&loop);
}

/* Returns whether the terminal understands escape sequences. A Windows console has no TERM, so
 * libuv is asked, which has probed the console in ask_size. */
static bool has_escapes(void)
{
	const char *term = getenv("TERM");
	uv_tty_vtermstate_t state = UV_TTY_UNSUPPORTED;

	if (term != NULL)
		return strcmp(term, "dumb") != 0;
	return uv_tty_get_vterm_state(&state) == 0 && state == UV_TTY_SUPPORTED;
}

struct paint paint_stdout(void)
{
	const char *no_colour = getenv("NO_COLOR");
	struct paint paint = {0};

	if (uv_guess_handle(1) != UV_TTY)
		return paint;
	paint.columns = COLUMNS_LEAST;
	paint.rows = ROWS_LEAST;
	ask_size(&paint);
	paint.has_escapes = has_escapes();
	paint.colour = paint.has_escapes && (no_colour == NULL || no_colour[0] == '\0');
	return paint;
}

void paint_text(const struct paint *paint, const char *format, ...)
{
	va_list words;

	va_start(words, format);
	if (paint->into != NULL)
		buffer_add_list(paint->into, format, words);
	else
		(void)vprintf(format, words);
	va_end(words);
}

/* Returns whether the colour is printed. PAINT_CHOSEN is printed even with colours off: it is
 * reverse video, and nothing else marks the selection. */
static bool is_shown(const struct paint *paint, enum paint_colour colour)
{
	return colour == PAINT_CHOSEN ? paint->has_escapes : paint->colour && colour != PAINT_PLAIN;
}

static void begin(const struct paint *paint, enum paint_colour colour)
{
	static const char *const codes[] = {
	    [PAINT_PLAIN] = "",           [PAINT_GOOD] = "\033[32m", [PAINT_WARN] = "\033[33m",
	    [PAINT_BAD] = "\033[1;31m",   [PAINT_HEAD] = "\033[1m",  [PAINT_CHOSEN] = "\033[7m",
	    [PAINT_PLANNED] = "\033[36m",
	};

	if (is_shown(paint, colour))
		paint_text(paint, "%s", codes[colour]);
}

static void end(const struct paint *paint, enum paint_colour colour)
{
	if (is_shown(paint, colour))
		paint_text(paint, "%s", "\033[0m");
}

/* Prints `text`, cut to `width` columns if the output width is limited. Returns the number of
 * columns used. */
static int print_cut(const struct paint *paint, const char *text, int width)
{
	const int length = (int)strlen(text);

	if (paint->columns == 0 || length <= width) {
		paint_text(paint, "%s", text);
		return length;
	}
	if (width > 1)
		paint_text(paint, "%.*s", width - 1, text);
	if (width > 0)
		paint_text(paint, "~");
	return width;
}

void paint_cell(const struct paint *paint, enum paint_colour colour, const char *text, int width)
{
	int used;

	begin(paint, colour);
	used = print_cut(paint, text, width);
	end(paint, colour);
	paint_text(paint, "%*s ", used < width ? width - used : 0, "");
}

void paint_name(const struct paint *paint, const char *name, int width)
{
	const bool is_chosen = paint->chosen != NULL && strcmp(paint->chosen, name) == 0;

	paint_cell(paint, is_chosen ? PAINT_CHOSEN : PAINT_PLAIN, name, width);
}

void paint_rest(const struct paint *paint, enum paint_colour colour, const char *text, int used)
{
	begin(paint, colour);
	(void)print_cut(paint, text, paint->columns - used);
	end(paint, colour);
	paint_text(paint, "\n");
}

/* Returns the length of the first line of `text`, broken at the last blank that fits, or within a
 * word that is too long. */
static size_t line_of(const struct paint *paint, const char *text)
{
	const size_t length = strlen(text);
	const size_t room = paint->columns > INDENT + 1 ? (size_t)(paint->columns - INDENT) : 1;
	size_t fits = room;

	if (paint->columns == 0 || length <= room)
		return length;
	while (fits > 0 && text[fits] != ' ')
		fits--;
	return fits > 0 ? fits : room;
}

void paint_sentence(const struct paint *paint, enum paint_colour colour, char mark,
                    const char *text)
{
	do {
		const size_t length = line_of(paint, text);

		begin(paint, colour);
		paint_text(paint, "%c %.*s", mark, (int)length, text);
		end(paint, colour);
		paint_text(paint, "\n");
		text += length;
		text += strspn(text, " ");
		mark = ' ';
	} while (*text != '\0');
}

int paint_lines(const struct paint *paint, const char *text)
{
	int lines = 0;

	do {
		text += line_of(paint, text);
		text += strspn(text, " ");
		lines++;
	} while (*text != '\0');
	return lines;
}
