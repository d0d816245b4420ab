/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One thread waits for the daemon; the other reads keys and draws. The whole screen is redrawn at
 * least once a second, so resizing needs no signal. Uses only common ECMA-48 and xterm escape
 * sequences.
 */
#include "tools/status/status_screen.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "daemon/base/buffer.h"
#include "daemon/io/wait.h"
#include "daemon/platform/loop.h"
#include "tools/client/client.h"
#include "tools/client/document.h"
#include "tools/status/status_view.h"

#define ENTER "\033[?1049h\033[?25l\033[?7l" /* alternate screen, no cursor, no line wrapping */
#define LEAVE "\033[?7h\033[?25h\033[?1049l"
#define TOP   "\033[H"
#define REST  "\033[J"
/* The escape sequence that erases a line. It is printed before the line's text, not after it: a
 * full line leaves the cursor on its last character. */
#define ERASE_LINE "\033[K"

enum { KEY_BYTES = 64 };

struct screen {
	const struct options *options; /* borrowed */
	uv_loop_t loop;
	uv_tty_t keys;
	struct host_requests *requests;
	uv_async_t news;
	char typed[KEY_BYTES];

	uv_mutex_t lock;     /* protects `next` and `error`, which the other thread writes */
	struct status *next; /* owned; a status not yet shown, or NULL */
	struct error error;  /* CODE_OK while the daemon answers */

	struct status *status; /* owned; the status shown, or NULL before the first */
	enum role_order order;
	char chosen[NAME_BYTES]; /* the selected role */
	bool is_open;            /* the selected role's details are shown */
	int top;                 /* the first visible line of the details */
	bool is_over;
};

/* --- the thread that waits for the daemon */

static bool take_status(void *context, struct status *status)
{
	struct screen *screen = context;

	uv_mutex_lock(&screen->lock);
	decode_free(screen->next);
	screen->next = status;
	screen->error.code = CODE_OK;
	uv_mutex_unlock(&screen->lock);
	return uv_async_send(&screen->news) == 0;
}

static void wait_for_daemon(void *context)
{
	struct screen *screen = context;

	for (;;) {
		struct error error;

		(void)watch_status(screen->options->run_dir, take_status, screen, &error);
		uv_mutex_lock(&screen->lock);
		screen->error = error;
		uv_mutex_unlock(&screen->lock);
		(void)uv_async_send(&screen->news);
		(void)wait_again(INSTANT_NEVER, WATCH_RETRY_MS);
	}
}

/* --- drawing */

/* Writes the overview or the details. Returns how many of the last lines are selectable roles. */
static int write_status(struct screen *screen, const struct error *error, const struct paint *paint)
{
	if (error->code != CODE_OK) {
		paint_sentence(paint, PAINT_BAD, '!', error->text);
	} else if (screen->status == NULL) {
		paint_text(paint, "\n");
	} else if (!screen->is_open || !view_detail(screen->status, screen->chosen, paint)) {
		view_overview(screen->status, paint);
		return (int)screen->status->roles.count;
	}
	return 0;
}

/* Copies at most `rows` lines of the text, starting at line `top`. */
static void copy_lines(struct buffer *out, const char *text, int top, int rows)
{
	for (int line = 0; *text != '\0' && line < top + rows; line++) {
		const size_t length = strcspn(text, "\n");

		if (line >= top)
			buffer_add(out, ERASE_LINE "%.*s\r\n", (int)length, text);
		text += length + (text[length] != '\0');
	}
}

static int count_lines(const char *text)
{
	int lines = 0;

	for (; *text != '\0'; text++)
		lines += *text == '\n';
	return lines;
}

/* Copies the overview to `out`. The lines above the roles stay fixed; the roles scroll to show the
 * selected one. */
static void copy_overview(struct buffer *out, const struct screen *screen, const char *text,
                          int roles, int rows)
{
	const int above = count_lines(text) - roles;
	const int fixed = above < rows ? above : rows - 1, room = rows - fixed;
	const int place = role_order_place(screen->status, screen->chosen);

	copy_lines(out, text, 0, fixed);
	copy_lines(out, text, above + (place < room || place == roles ? 0 : place - room + 1),
	           room);
}

static void draw(struct screen *screen)
{
	struct buffer text = {0}, out = {0};
	struct paint paint = paint_stdout();
	const int rows = paint.rows - 1; /* the last row lists the keys */
	struct error error;
	int most, roles;

	uv_mutex_lock(&screen->lock);
	error = screen->error;
	uv_mutex_unlock(&screen->lock);
	paint.into = &text;
	paint.chosen = screen->chosen;
	roles = write_status(screen, &error, &paint);
	if (text.has_failed || text.text == NULL)
		return;
	most = count_lines(text.text) - rows;
	if (screen->top > most)
		screen->top = most > 0 ? most : 0;
	buffer_add(&out, TOP);
	if (roles > 0)
		copy_overview(&out, screen, text.text, roles, rows);
	else
		copy_lines(&out, text.text, screen->top, rows);
	buffer_add(&out, REST "\033[%d;1H%s", paint.rows,
	           screen->is_open ? "q quit   esc back   up, down scroll"
	                           : "q quit   up, down, enter: a role   s sort: ");
	if (!screen->is_open)
		buffer_add(&out, "%s", role_order_name(screen->order));
	if (!out.has_failed)
		(void)fwrite(out.text, 1, out.length, stdout);
	(void)fflush(stdout);
	buffer_clear(&text);
	buffer_clear(&out);
}

static void on_news(uv_async_t *async)
{
	struct screen *screen = async->data;
	struct status *next;

	uv_mutex_lock(&screen->lock);
	next = screen->next;
	screen->next = NULL;
	uv_mutex_unlock(&screen->lock);
	if (next != NULL) {
		decode_free(screen->status);
		screen->status = next;
		role_order_apply(screen->status, screen->order);
		if (screen->chosen[0] == '\0')
			role_order_step(screen->status, screen->chosen, 0);
	}
	draw(screen);
}

/* --- keys */

static void step(struct screen *screen, int by)
{
	if (screen->is_open)
		screen->top = screen->top + by > 0 ? screen->top + by : 0;
	else if (screen->status != NULL)
		role_order_step(screen->status, screen->chosen, by);
}

static void set_open(struct screen *screen, bool is_open)
{
	screen->is_open = is_open && screen->chosen[0] != '\0';
	screen->top = 0;
}

static void sort_again(struct screen *screen)
{
	screen->order = (screen->order + 1) % ROLE_ORDERS;
	if (screen->status != NULL)
		role_order_apply(screen->status, screen->order);
}

static void leave(struct screen *screen)
{
	screen->is_over = true;
	uv_stop(&screen->loop);
}

/* Handles the first key in `typed`, and returns its length in bytes. */
static size_t take_key(struct screen *screen, const char *typed)
{
	static const struct {
		const char *bytes;
		char means;
	} keys[] = {{"\033[A", 'k'}, {"\033[B", 'j'}, {"\033[C", '\r'}, {"\033[D", 'b'},
	            {"\033OA", 'k'}, {"\033OB", 'j'}, {"\033", 'b'},    {"\177", 'b'},
	            {"\n", '\r'},    {"\003", 'q'},   {"\004", 'q'}};
	size_t length = 1;
	char key = typed[0];

	for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
		if (strncmp(typed, keys[i].bytes, strlen(keys[i].bytes)) != 0)
			continue;
		length = strlen(keys[i].bytes);
		key = keys[i].means;
		break;
	}
	if (key == 'q')
		leave(screen);
	else if (key == 'k' || key == 'j')
		step(screen, key == 'j' ? 1 : -1);
	else if (key == '\r' || key == 'b')
		set_open(screen, key == '\r');
	else if (key == 's' && !screen->is_open)
		sort_again(screen);
	return length;
}

static void lend(uv_handle_t *handle, size_t suggested, uv_buf_t *buffer)
{
	struct screen *screen = handle->data;

	(void)suggested;
	*buffer = uv_buf_init(screen->typed, sizeof screen->typed - 1);
}

static void on_typed(uv_stream_t *stream, ssize_t length, const uv_buf_t *buffer)
{
	struct screen *screen = stream->data;

	(void)buffer;
	if (length < 0) { /* the terminal has gone */
		leave(screen);
		return;
	}
	screen->typed[length] = '\0';
	for (size_t at = 0; at < (size_t)length && !screen->is_over;)
		at += take_key(screen, screen->typed + at);
	if (!screen->is_over)
		draw(screen);
}

/* --- running the screen */

static void on_request(void *context, enum host_request request)
{
	(void)request;
	leave(context);
}

bool status_screen_is_possible(void)
{
	return uv_guess_handle(0) == UV_TTY && paint_stdout().has_escapes;
}

static bool open_screen(struct screen *screen)
{
	uv_thread_t thread;

	if (uv_loop_init(&screen->loop) != 0 || uv_mutex_init(&screen->lock) != 0 ||
	    uv_async_init(&screen->loop, &screen->news, on_news) != 0 ||
	    uv_tty_init(&screen->loop, &screen->keys, 0, 1) != 0 ||
	    host_requests_open(&screen->requests, &screen->loop, HOST_STOP | HOST_INTERRUPT,
	                       on_request, screen, &screen->error) != CODE_OK)
		return false;
	screen->news.data = screen;
	screen->keys.data = screen;
	return uv_tty_set_mode(&screen->keys, UV_TTY_MODE_RAW) == 0 &&
	       uv_read_start((uv_stream_t *)&screen->keys, lend, on_typed) == 0 &&
	       uv_thread_create(&thread, wait_for_daemon, screen) == 0;
}

struct status *status_screen_run(const struct options *options)
{
	/* The screen is never freed, because the other thread uses it until the process exits. */
	struct screen *screen = calloc(1, sizeof *screen);

	if (screen == NULL)
		return NULL;
	screen->options = options;
	if (options->operand_count > 0) {
		(void)snprintf(screen->chosen, sizeof screen->chosen, "%s", options->operands[0]);
		screen->is_open = true;
	}
	(void)fputs(ENTER, stdout);
	if (open_screen(screen))
		(void)uv_run(&screen->loop, UV_RUN_DEFAULT);
	(void)uv_tty_reset_mode();
	(void)fputs(LEAVE, stdout);
	(void)fflush(stdout);
	if (!screen->is_over)
		(void)fprintf(
		    stderr,
		    "failoverd: status: cannot set up the terminal for the full-screen view\n");
	return screen->status;
}
