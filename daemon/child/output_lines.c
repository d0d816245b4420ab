/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Splits a child's output into lines for the log.
 */
#include "daemon/child/output_lines.h"

#include <string.h>

#include "config/text.h"

static const struct span SECOND = {1000000000};

void output_lines_init(struct output_lines *lines, void (*show)(void *, const char *, uint64_t),
                       void *context)
{
	memset(lines, 0, sizeof *lines);
	lines->second = INSTANT_PAST;
	lines->show = show;
	lines->context = context;
}

static void show(struct output_lines *lines, const char *line)
{
	lines->show(lines->context, line, lines->left_out);
	lines->left_out = 0;
}

static void show_tail(struct output_lines *lines)
{
	uint64_t kept = lines->held_back < LINES_TAIL ? lines->held_back : LINES_TAIL;
	lines->left_out += lines->held_back - kept;
	for (uint64_t i = lines->held_back - kept; i < lines->held_back; i++)
		show(lines, lines->tail[i % LINES_TAIL]);
	lines->held_back = 0;
}

static void pass_on(struct output_lines *lines, struct instant now)
{
	if (instant_reached(now, instant_plus(lines->second, SECOND))) {
		show_tail(lines);
		lines->second = now;
		lines->shown = 0;
	}
	if (lines->shown == LINES_PER_SECOND) {
		memcpy(lines->tail[lines->held_back % LINES_TAIL], lines->text, sizeof lines->text);
		lines->held_back++;
		return;
	}
	lines->shown++;
	show(lines, lines->text);
}

/* Returns false for lines that usually follow the reason for a failure instead of giving it: "Try
 * 'sleep --help' for more information.", "See 'systemctl status x' for details.", and stack
 * traces. */
static bool says_why(const char *line)
{
	static const char *const others[] = {"See ", "Try ", "at ", "... "};
	const char *text = line + strspn(line, " \t");
	for (size_t i = 0; i < sizeof others / sizeof *others; i++)
		if (strncmp(text, others[i], strlen(others[i])) == 0)
			return false;
	return *text != '\0';
}

/* Strips the prefix with which an OCF agent marks the reason for its failure, and returns whether
 * the line had it. More lines may follow the reason. */
static bool take_reason(struct output_lines *lines)
{
	static const char mark[] = "ocf-exit-reason:";
	const size_t length = sizeof mark - 1;
	if (strncmp(lines->text, mark, length) != 0)
		return false;
	memmove(lines->text, lines->text + length, sizeof lines->text - length);
	return true;
}

static void keep_reason(struct output_lines *lines)
{
	const bool is_reason = take_reason(lines);
	const bool is_blank = lines->text[strspn(lines->text, " \t")] == '\0';
	if (is_reason || (!lines->has_reason &&
	                  (says_why(lines->text) || (lines->last[0] == '\0' && !is_blank))))
		memcpy(lines->last, lines->text, sizeof lines->last);
	lines->has_reason |= is_reason;
}

static void finish_line(struct output_lines *lines, struct instant now)
{
	if (lines->length > LINES_LENGTH_MAX) {
		memcpy(lines->text + LINES_LENGTH_MAX, "...", 3);
		lines->length = LINES_LENGTH_MAX + 3;
	}
	/* Strip carriage returns only at the end of the line. Within a line they become blanks,
	 * because removing them could join the pieces of a secret that was not masked. */
	while (lines->length > 0 && lines->text[lines->length - 1] == '\r')
		lines->length--;
	lines->text[lines->length] = '\0';
	lines->length = 0;
	plain_make(lines->text);
	if (lines->take != NULL && lines->take(lines->context, lines->text))
		return;
	keep_reason(lines);
	pass_on(lines, now);
}

void output_lines_feed(struct output_lines *lines, const char *bytes, size_t length,
                       struct instant now)
{
	for (size_t i = 0; i < length; i++) {
		unsigned char c = (unsigned char)bytes[i];
		if (c == '\n') {
			finish_line(lines, now);
			continue;
		}
		if (lines->length < LINES_LENGTH_MAX)
			lines->text[lines->length] = c == '\0' ? '?' : (char)c;
		if (lines->length <= LINES_LENGTH_MAX)
			lines->length++;
	}
}

void output_lines_end(struct output_lines *lines, struct instant now)
{
	if (lines->length > 0)
		finish_line(lines, now);
	show_tail(lines);
}
