/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Fills names into a text, so that a table can hold sentences that differ in their order of words.
 */
#pragma once

#include <stddef.h>

struct template_part {
	const char *name; /* the placeholder with its braces: "{role}" */
	const char *value;
};

/* Copies `text`, with each {name} replaced by its value. Each name must be among `parts`. */
void template_expand(const char *text, const struct template_part *parts, size_t count, char *out,
                     size_t size);
