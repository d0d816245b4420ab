/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Numbers and durations. Where a row has bounds, they are part of it.
 */
#include "config/field_number.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/print.h"
#include "config/value.h"

enum code take_port(const struct field *field, void *at, const char *text, struct error *error)
{
	uint32_t port;
	(void)field;
	enum code code = value_number(text, 1, UINT16_MAX, &port, error);
	if (code == CODE_OK)
		*(uint16_t *)at = (uint16_t)port;
	return code;
}

/* 0 is "there is none". */
bool format_port(const void *at, const struct config *config, struct text *out)
{
	char text[8];
	(void)config;
	if (*(const uint16_t *)at == 0)
		return false;
	snprintf(text, sizeof text, "%u", *(const uint16_t *)at);
	text_add(out, text);
	return true;
}

enum code take_number(const struct field *field, void *at, const char *text, struct error *error)
{
	uint32_t number, low = 0, high = 0;
	enum code code = value_number(field->row->low, 0, UINT16_MAX, &low, NULL);
	if (code == CODE_OK)
		code = value_number(field->row->high, 0, UINT16_MAX, &high, NULL);
	assert(code == CODE_OK);
	code = value_number(text, low, high, &number, error);
	if (code == CODE_OK)
		*(uint16_t *)at = (uint16_t)number;
	return code;
}

bool format_number(const void *at, const struct config *config, struct text *out)
{
	return format_port(at, config, out);
}

enum code take_votes(const struct field *field, void *at, const char *text, struct error *error)
{
	uint32_t votes;
	(void)field;
	enum code code = value_number(text, 0, 1, &votes, error);
	if (code == CODE_OK)
		*(bool *)at = votes == 1;
	return code;
}

bool format_votes(const void *at, const struct config *config, struct text *out)
{
	(void)config;
	text_add(out, *(const bool *)at ? "1" : "0");
	return true;
}

static struct span bound(const char *text)
{
	struct span span = {0};
	enum code code = value_span(text, &span, NULL);
	assert(code == CODE_OK);
	(void)code;
	return span;
}

enum code take_span(const struct field *field, void *at, const char *text, struct error *error)
{
	struct span span;
	enum code code = value_span(text, &span, error);
	if (code != CODE_OK)
		return code;
	if (span.ns < bound(field->row->low).ns)
		return error_set(error, CODE_INVALID, "'%s' is too short; at least %s is needed",
		                 excerpt_of(text).text, field->row->low);
	if (span.ns > bound(field->row->high).ns)
		return error_set(error, CODE_INVALID, "'%s' is too long; at most %s is allowed",
		                 excerpt_of(text).text, field->row->high);
	memcpy(at, &span, sizeof span);
	return CODE_OK;
}

bool format_span(const void *at, const struct config *config, struct text *out)
{
	char text[SPAN_TEXT_BYTES];
	const struct span *span = at;
	(void)config;
	span_text(*span, text);
	text_add(out, text);
	return true;
}

enum code take_seconds(const struct field *field, void *at, const char *text, struct error *error)
{
	struct span span = {0};
	enum code code = take_span(field, &span, text, error);
	if (code != CODE_OK)
		return code;
	if (span.ns % span_ms(1000).ns != 0)
		return error_set(error, CODE_INVALID, "'%s' is not a whole number of seconds",
		                 excerpt_of(text).text);
	memcpy(at, &span, sizeof span);
	return CODE_OK;
}

/* 0 is "not set". */
bool format_span_if_set(const void *at, const struct config *config, struct text *out)
{
	const struct span *span = at;
	return span->ns != 0 && format_span(at, config, out);
}

/* "2", or "4-7". False: it is neither. */
static bool read_range(const char *text, uint32_t *first, uint32_t *last)
{
	char begin[4] = "";
	const size_t length = strcspn(text, "-");
	const char *end = text[length] == '-' ? text + length + 1 : text;
	if (length >= sizeof begin)
		return false;
	memcpy(begin, text, length);
	return value_number(begin, 0, CONFIG_CPUS - 1, first, NULL) == CODE_OK &&
	       value_number(end, *first, CONFIG_CPUS - 1, last, NULL) == CODE_OK;
}

enum code take_cpus(const struct field *field, void *at, const char *text, struct error *error)
{
	uint64_t *cpus = at;
	uint32_t first = 0, last = 0;
	(void)field;
	if (!read_range(text, &first, &last))
		return error_set(error, CODE_INVALID,
		                 "'%s' is neither a processor from 0 to %d nor a range such as 4-7",
		                 excerpt_of(text).text, CONFIG_CPUS - 1);
	for (; first <= last; first++)
		*cpus |= UINT64_C(1) << first;
	return CODE_OK;
}

bool format_cpus(const void *at, const struct config *config, struct text *out)
{
	const uint64_t cpus = *(const uint64_t *)at;
	const size_t start = out->length;
	(void)config;
	for (unsigned i = 0; i < CONFIG_CPUS; i++) {
		unsigned last = i;
		char text[16];
		if ((cpus >> i & 1) == 0)
			continue;
		while (last + 1 < CONFIG_CPUS && (cpus >> (last + 1) & 1) != 0)
			last++;
		int length = snprintf(text, sizeof text, "%u", i);
		if (last > i)
			(void)snprintf(text + length, sizeof text - (size_t)length, "-%u", last);
		text_add_item(out, start, text);
		i = last;
	}
	return cpus != 0;
}

static const char size_units[] = "KMG";
enum { SIZE_DIGITS_MAX = 9 };

/* "512M"; 0: it is none. */
static uint64_t size_of(const char *text)
{
	const size_t digits = strspn(text, "0123456789");
	const char *unit = text[digits] == '\0' ? NULL : strchr(size_units, text[digits]);
	if (digits == 0 || digits > SIZE_DIGITS_MAX || unit == NULL || text[digits + 1] != '\0')
		return 0;
	return strtoull(text, NULL, 10) << (10 * (unit - size_units + 1));
}

enum code take_size(const struct field *field, void *at, const char *text, struct error *error)
{
	const uint64_t size = size_of(text);
	if (size < size_of(field->row->low) || size > size_of(field->row->high))
		return error_set(error, CODE_INVALID,
		                 "'%s' is not a size from %s to %s, such as 512M or 2G",
		                 excerpt_of(text).text, field->row->low, field->row->high);
	*(uint64_t *)at = size;
	return CODE_OK;
}

bool format_size(const void *at, const struct config *config, struct text *out)
{
	uint64_t size = *(const uint64_t *)at >> 10;
	unsigned unit = 0;
	char text[24];
	(void)config;
	if (size == 0)
		return false;
	for (; size % 1024 == 0 && size_units[unit + 1] != '\0'; unit++)
		size /= 1024;
	(void)snprintf(text, sizeof text, "%" PRIu64 "%c", size, size_units[unit]);
	text_add(out, text);
	return true;
}
