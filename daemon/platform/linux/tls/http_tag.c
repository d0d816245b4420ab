/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Extracts an entity tag. It is opaque: everything between the blanks is kept.
 */
#include "daemon/platform/linux/tls/http_tag.h"

#include <string.h>

static bool is_blank(char c)
{
	return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

bool http_tag_read(const char *line, size_t length, char tag[HTTP_TAG_BYTES])
{
	static const char name[] = "etag:";
	const size_t name_length = sizeof name - 1;
	size_t at = name_length;

	if (length < name_length)
		return false;
	for (size_t i = 0; i < name_length; i++)
		if ((line[i] >= 'A' && line[i] <= 'Z' ? line[i] - 'A' + 'a' : line[i]) != name[i])
			return false;
	while (at < length && is_blank(line[at]))
		at++;
	while (length > at && is_blank(line[length - 1]))
		length--;
	if (length - at >= HTTP_TAG_BYTES || memchr(line + at, '\0', length - at) != NULL)
		return false;
	memcpy(tag, line + at, length - at);
	tag[length - at] = '\0';
	return true;
}
