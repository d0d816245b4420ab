/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Replaces the names in a text; see template.h.
 */
#include "proto/explain/template.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

void template_expand(const char *text, const struct template_part *parts, size_t count, char *out,
                     size_t size)
{
	size_t used = 0;
	*out = '\0';
	while (*text != '\0' && used < size) {
		const int plain = (int)strcspn(text, "{");
		const char *next = text + plain, *value = "";
		for (size_t i = 0; *next == '{'; i++) {
			assert(i < count);
			if (strncmp(next, parts[i].name, strlen(parts[i].name)) != 0)
				continue;
			value = parts[i].value;
			next += strlen(parts[i].name);
			break;
		}
		used += (size_t)snprintf(out + used, size - used, "%.*s%s", plain, text, value);
		text = next;
	}
}
