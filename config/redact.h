/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Puts *** in place of secrets (secret.h): in the configuration by their position, in other text by
 * searching for them. No function here makes a text longer in place.
 */
#pragma once

#include "config/config.h"
#include "config/schema.h"
#include "config/secret.h"
#include "config/text.h"

/* Appends a value in its printed form, without its secrets. `name` is the name of a parameter or an
 * agent's option, and "" for other keys. Returns true if the value has a secret. */
bool redact_value(enum value_kind kind, const char *name, const char *value, struct text *out);
/* Appends a probe without its secrets. Returns true if it has one. */
bool redact_probe(const struct config_probe *probe, struct text *out);

/* The search for known secrets in one text. Everything is marked before anything is replaced,
 * because secrets may overlap. */
struct redaction {
	char *text; /* borrowed; truncated to the size of `is_marked` */
	bool is_marked[CONFIG_LINE_BYTES];
};

/* Begins a search, and returns the finder that takes the secrets to search for. A secret is also
 * found if the text was cut off within it, but not if a program has encoded it. */
struct secret_finder redaction_begin(struct redaction *redaction, char *text);
/* A secret_finder's function, for a secret that is a part of the redaction's own text. */
void redaction_mark(void *context, const char *secret, size_t length);
/* Replaces what was found, and the secrets that the text gives away by itself. */
void redaction_end(struct redaction *redaction);

/* Replaces the secrets that `text` gives away by itself, such as the X in "password=X". */
void redact_evident(char *text);
/* Replaces all secrets of the configuration in `text`. This is too slow for the worker. */
void redact_text(const struct config *config, char *text);
