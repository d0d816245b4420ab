/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Writes and parses "key value" lines. Bytes that would break a line or a word are written as %xx.
 */
#include "daemon/base/keyvalue.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

static const char LAST_LINE[] = "end";
static const char DIGITS[] = "0123456789abcdef";

/* All members of the union start at the same address, whatever the byte order. */
union number {
	uint8_t u8;
	uint16_t u16;
	uint32_t u32;
	uint64_t u64;
};

struct output {
	char *bytes;
	size_t size, length;
};

static void put(struct output *text, const char *bytes, size_t length)
{
	if (text->length + length < text->size)
		memcpy(text->bytes + text->length, bytes, length);
	/* grows even without room, so that the caller detects an overflow */
	text->length += length;
}

/* Escapes by hand, because printf would take longer than the kernel takes to add an IP address. */
static void put_escaped(struct output *text, const uint8_t *bytes, size_t length)
{
	for (size_t i = 0; i < length; i++) {
		const char escaped[] = {'%', DIGITS[bytes[i] >> 4], DIGITS[bytes[i] & 0xf]};
		if (bytes[i] > ' ' && bytes[i] < 0x7f && bytes[i] != '%')
			put(text, (const char *)&bytes[i], 1);
		else
			put(text, escaped, sizeof escaped);
	}
}

static void put_number(struct output *text, uint64_t number)
{
	char digits[sizeof "18446744073709551615"];
	size_t first = sizeof digits;
	do {
		digits[--first] = DIGITS[number % 10];
		number /= 10;
	} while (number > 0);
	put(text, digits + first, sizeof digits - first);
}

static uint64_t get_number(const void *place, size_t size)
{
	union number n = {.u64 = 0};
	memcpy(&n, place, size);
	return size == 1 ? n.u8 : size == 2 ? n.u16 : size == 4 ? n.u32 : n.u64;
}

/* Returns the length without trailing zero bytes, which are not written to the file. */
static size_t used_bytes(const uint8_t *bytes, size_t size)
{
	while (size > 0 && bytes[size - 1] == 0)
		size--;
	return size;
}

size_t keyvalue_write(const struct keyvalue_format *format, const void *object, char *out,
                      size_t size)
{
	struct output text = {.bytes = out, .size = size};
	put(&text, format->header, strlen(format->header));
	put(&text, "\n", 1);
	for (size_t i = 0; i < format->count; i++) {
		const struct keyvalue_field *field = &format->fields[i];
		const uint8_t *place = (const uint8_t *)object + field->offset;
		put(&text, field->key, strlen(field->key));
		put(&text, " ", 1);
		if (field->type == KEYVALUE_TEXT)
			put_escaped(&text, place, strnlen((const char *)place, field->size));
		else if (field->type == KEYVALUE_BYTES)
			put_escaped(&text, place, used_bytes(place, field->size));
		else
			put_number(&text, get_number(place, field->size));
		put(&text, "\n", 1);
	}
	put(&text, LAST_LINE, strlen(LAST_LINE));
	put(&text, "\n", 1);
	return text.length;
}

static int hex_value(char c)
{
	const char *found = c == '\0' ? NULL : strchr(DIGITS, c);
	return found == NULL ? -1 : (int)(found - DIGITS);
}

/* Decodes %xx escapes into at most `size` bytes, and fills the rest of `out` with zeros. */
static bool read_escaped(const char *text, uint8_t *out, size_t size)
{
	size_t length = 0;
	memset(out, 0, size);
	for (; *text != '\0'; text++) {
		int value = (unsigned char)*text;
		if (*text == '%') {
			int high = hex_value(text[1]);
			int low = high < 0 ? -1 : hex_value(text[2]);
			if (low < 0)
				return false;
			value = high * 16 + low;
			text += 2;
		}
		if (length == size)
			return false;
		out[length++] = (uint8_t)value;
	}
	return true;
}

static bool read_number(const char *text, uint64_t most, uint64_t *number)
{
	char *end = NULL;
	if (*text < '0' || *text > '9')
		return false;
	*number = strtoull(text, &end, 10);
	return *end == '\0' && *number <= most;
}

static bool read_field(const struct keyvalue_field *field, const char *value, void *object)
{
	uint8_t *place = (uint8_t *)object + field->offset;
	union number n;
	if (field->type == KEYVALUE_TEXT) {
		place[field->size - 1] = 0;
		return read_escaped(value, place, field->size - 1);
	}
	if (field->type == KEYVALUE_BYTES)
		return read_escaped(value, place, field->size);
	const uint64_t most = field->size < 8 ? (UINT64_C(1) << 8 * field->size) - 1 : INT64_MAX;
	uint64_t number;
	if (!read_number(value, field->type == KEYVALUE_FLAG ? 1 : most, &number))
		return false;
	if (field->size == 1)
		n.u8 = (uint8_t)number;
	else if (field->size == 2)
		n.u16 = (uint16_t)number;
	else if (field->size == 4)
		n.u32 = (uint32_t)number;
	else
		n.u64 = number;
	memcpy(place, &n, field->size);
	return true;
}

/* Returns the next line without its newline, or NULL if no line is left. */
static char *cut_line(char **rest)
{
	char *line = *rest, *end = line == NULL ? NULL : strchr(line, '\n');
	if (end != NULL)
		*end++ = '\0';
	*rest = end;
	return line;
}

bool keyvalue_read(const struct keyvalue_format *format, char **text, void *object)
{
	char *line = cut_line(text);
	if (line == NULL || strcmp(line, format->header) != 0)
		return false;
	line = cut_line(text);
	for (size_t i = 0; i < format->count; i++) {
		const struct keyvalue_field *field = &format->fields[i];
		const size_t length = strlen(field->key);
		const bool is_there =
		    line != NULL && strncmp(line, field->key, length) == 0 && line[length] == ' ';
		/* Another version may have no further fields, or other ones. */
		if (i >= format->required && !is_there)
			break;
		if (!is_there || !read_field(field, line + length + 1, object))
			return false;
		line = cut_line(text);
	}
	while (line != NULL && strcmp(line, LAST_LINE) != 0)
		line = cut_line(text);
	return line != NULL;
}
