/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Parses the value of one key into its field of struct config, and prints it again.
 */
#pragma once

#include "config/findings.h"
#include "config/schema.h"
#include "config/text.h"

/* A key that the file sets, or that gets its default. */
struct field {
	const struct row *row;
	struct config *config;
	uint8_t index;    /* the index of the section among the sections of its kind */
	uint8_t *variant; /* the section's variant, which the keys `type` and `timing` set */
	unsigned line;
	struct findings *findings;
};

/* Parses the value of a key into the configuration. Returns false, and adds findings, if the value
 * is refused. The names of members, roles and resources must be in place, because lists refer to
 * them. */
bool field_parse(const struct field *field, const char *text);

/* Appends the value of a key as the file would have it. Returns false if the key is not set. */
bool field_format(const struct row *row, const struct config *config, uint8_t index,
                  struct text *out);

/* Appends a description of the values of a key: "duration", "yes or no". */
void row_add_value(const struct row *row, struct text *out);
