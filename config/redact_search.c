/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Searches text for secrets. Marks their characters, and then replaces each run of marked
 * characters.
 */
#include "config/redact.h"

#include <string.h>

enum {
	STARS_LENGTH = 3,
	PART_MIN = 4,  /* shorter matches are in every sentence */
	INNER_MIN = 8, /* a shorter secret counts only as a word of its own */
};

void redaction_mark(void *context, const char *secret, size_t length)
{
	struct redaction *redaction = context;
	for (size_t at = (size_t)(secret - redaction->text); length > 0 && at < CONFIG_LINE_BYTES;
	     length--)
		redaction->is_marked[at++] = true;
}

static bool is_alphanumeric(char c)
{
	return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

/* Returns how many characters at the start of `text` repeat the secret, or its beginning if the
 * text was cut off there. */
static size_t repeated_length(const char *text, const char *secret, size_t length)
{
	size_t same = 0;
	while (same < length && text[same] != '\0' && text[same] == secret[same])
		same++;
	const bool is_cut = text[same] == '\0' || strncmp(text + same, "...", 3) == 0;
	return same == length || is_cut ? same : 0;
}

/* Returns true if a short match is probably chance, because it lies inside a word. An option such
 * as -p may be attached to a password. */
static bool is_coincidence(const char *text, size_t at, size_t length)
{
	const bool follows_option = at >= 2 && text[at - 2] == '-';
	return length < INNER_MIN &&
	       ((at > 0 && is_alphanumeric(text[at - 1]) && !follows_option) ||
	        is_alphanumeric(text[at + length]));
}

static void mark_repetitions(void *context, const char *secret, size_t length)
{
	struct redaction *redaction = context;
	const char *text = redaction->text;
	for (const char *at = text; (at = strchr(at, *secret)) != NULL; at++) {
		const size_t same = repeated_length(at, secret, length);
		if (same >= (same == length ? STARS_LENGTH : PART_MIN) &&
		    !is_coincidence(text, (size_t)(at - text), same))
			redaction_mark(redaction, at, same);
	}
}

struct secret_finder redaction_begin(struct redaction *redaction, char *text)
{
	const size_t length = strnlen(text, CONFIG_LINE_BYTES - 1);
	text[length] = '\0';
	redaction->text = text;
	memset(redaction->is_marked, false, length);
	return (struct secret_finder){mark_repetitions, redaction};
}

void redaction_end(struct redaction *redaction)
{
	char *out = redaction->text;
	size_t stars = 0;
	secrets_in_text(redaction->text, (struct secret_finder){redaction_mark, redaction});
	for (size_t at = 0; redaction->text[at] != '\0'; at++) {
		stars = redaction->is_marked[at] ? stars + 1 : 0;
		if (stars <= STARS_LENGTH)
			*out++ = stars > 0 ? '*' : redaction->text[at];
	}
	*out = '\0';
}

void redact_evident(char *text)
{
	struct redaction redaction;
	(void)redaction_begin(&redaction, text);
	redaction_end(&redaction);
}
