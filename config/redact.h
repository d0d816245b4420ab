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

/* Appends the public part of a value in its printed form. Returns true if the value also has a
 * private part. */
bool redact_value(enum value_kind kind, const char *value, struct text *out);
/* Appends the public part of a probe. Returns true if the probe also has a private part. */
bool redact_probe(const struct config_probe *probe, struct text *out);

/* The values that a program was given, and so may repeat in its output. Each field may be NULL. */
struct given {
	const struct config_resource
	    *resource; /* a resource's commands, variables, parameters and secrets */
	const struct command *command;
	const struct agent_options *options;
	const struct command *secret_files;
};

/*
 * Replaces private values, in place, in a line that a program wrote. Finds a value and its parts of
 * at least four characters, such as X in -pX, user:X or ?token=X, but not what the program has
 * encoded or cut up in other ways. The contents of secret files are not known here, so the line
 * becomes empty if the program has any secret files.
 */
void redact_output(const struct given *given, char *line);
/* Replaces all private values of the configuration in `text`, as redact_output does. This is too
 * slow for the worker. */
void redact_text(const struct config *config, char *text);
