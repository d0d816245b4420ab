/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Private values, which stay on this host: the arguments of commands, the values of variables and
 * of an agent's options, the query and the expected text of an HTTP probe, and
 * the digest_key. Any of them may be a password, whatever it is called. Text for other hosts, the
 * status or the journal has *** in their place.
 */
#pragma once

#include "config/config.h"
#include "config/schema.h"
#include "config/text.h"

/* Appends the public part of a value in its printed form. Returns whether it has a private one. */
bool redact_value(enum value_kind kind, const char *value, struct text *out);
/* The same for a probe. */
bool redact_probe(const struct config_probe *probe, struct text *out);

/* What a program was given, and so may repeat. Each may be NULL. */
struct given {
	const struct config_resource
	    *resource; /* its commands, variables, parameters and secrets */
	const struct command *command;
	const struct agent_options *options;
	const struct command *secret_files;
};

/*
 * Replaces private values in a line that the program wrote, in place. It finds a value and its
 * parts, such as X in -pX, user:X or ?token=X, from four characters on; not what the program has
 * encoded or cut up otherwise. The secrets of files are not known here, so the line of a program
 * that has any becomes empty.
 */
void redact_output(const struct given *given, char *line);
/* Replaces all private values of the configuration in the same way. Too slow for the worker. */
void redact_text(const struct config *config, char *text);
