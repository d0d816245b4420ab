/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Probes as the file has them: which kinds there are, what each is asked with, and whether that can
 * be meant. Knows neither how a question is put nor what an answer leads to.
 */
#pragma once

#include "config/config.h"
#include "config/field.h"
#include "config/rules.h"
#include "proto/base/error.h"

struct text;

enum {
	PROBE_HOST_BYTES = 254, /* the longest name in DNS, with its zero */
	PROBE_WORDS_MAX = 6,    /* of the kind with most: http URL status N match TEXT */
};

/* What a probe asks. Texts are borrowed from the words it was read from; NULL or 0: not asked. */
struct probe_question {
	char host[PROBE_HOST_BYTES]; /* a name, or an address without brackets */
	uint16_t port;
	const char *url;
	uint32_t status;
	const char *match; /* in the body of the answer */
	const char *name;  /* for which the certificate is valid ... */
	uint32_t days;     /* ... and for how much longer */
	const char *path;
	struct span newer;       /* the file was changed within that time */
	const char *certificate; /* that the key belongs to; NULL: it is in the same file */
};

/* "tcp", "http", ... */
const char *probe_word(enum probe_kind kind);
/* CODE_NOT_FOUND: there is none of that name. */
enum code probe_find(const char *word, enum probe_kind *kind, struct error *error);

/* "http http://127.0.0.1:8080/health status 200". Sets `kind` and `words`. `doubt` is as that of
 * value_command_doubted. */
enum code probe_parse(const char *text, struct config_probe *probe, struct error *doubt,
                      struct error *error);
/* What it asks; of `exec`, whose words are the command, nothing. CODE_INVALID: nothing that can be
 * asked. */
enum code probe_read(const struct config_probe *probe, struct probe_question *question,
                     struct error *error);

/* The command that asks: that of `exec`, else this very program. */
void probe_command(const struct config_probe *probe, struct command *command);

/* As the file has it, in one form whatever the blanks and quotes were. */
void probe_format(const struct config_probe *probe, struct text *out);
/* The probe of this resource behind `before`, or the first for NULL. NULL: there are no more. */
const struct config_probe *probe_next(const struct config *config, uint8_t resource,
                                      const struct config_probe *before);

/* How long one run of a probe of this resource may take. */
struct span probe_time_limit(const struct config_resource *resource);

/* --- field_probe:
 * The probes of a resource, as a form of field.c.
 */

/* Called once for each line that has the key. */
enum code take_probe(const struct field *field, void *at, const char *text, struct error *error);

extern const struct rule probe_rules[];
