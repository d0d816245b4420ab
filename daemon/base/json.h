/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Values of JSON documents such as the status. The writers make text safe for terminals. The
 * readers accept NULL and missing keys, so lookups can be chained.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/setup.h"
#include "proto/wire/admission.h"

void json_number(cJSON *to, const char *name, uint64_t value);
/* As text: readers hold numbers in 53 bits (RFC 8259, section 6). */
void json_exact(cJSON *to, const char *name, uint64_t value);
void json_ms(cJSON *to, const char *name, struct span span);
/* The value, or null unless `is_known`. */
void json_number_if(cJSON *to, const char *name, uint64_t value, bool is_known);
void json_ms_if(cJSON *to, const char *name, struct span span, bool is_known);
void json_bool(cJSON *to, const char *name, bool value);
void json_null(cJSON *to, const char *name);
/* The text, or null when it is empty or `says` is false; what does not print becomes "?". */
void json_text(cJSON *to, const char *name, const char *text, bool says);
/* The name of the member with this index; null for NO_MEMBER. */
void json_member(cJSON *to, const char *name, const struct setup *setup, uint8_t member);
/* Appends a sentence of at most 511 bytes, formatted as by printf. */
void json_sentence(cJSON *list, const char *format, ...) __attribute__((format(__printf__, 2, 3)));
/* Appends an empty object, and returns it; NULL without memory. */
cJSON *json_append(cJSON *list);
/* "refused": only what was refused at all. */
void json_refused(cJSON *to, const uint64_t counts[REFUSALS]);

/* --- reading */

const cJSON *json_get(const cJSON *from, const char *name);
/* The string of that name, else `otherwise`; borrowed from the document. */
const char *json_string(const cJSON *from, const char *name, const char *otherwise);
double json_double(const cJSON *from, const char *name); /* 0: there is none */
bool json_is(const cJSON *from, const char *name);       /* true is there */
/* Whether the string of that name is `text`; a missing one is "". False if `text` is NULL. */
bool json_equals(const cJSON *from, const char *name, const char *text);
/* The first object of an array for which json_equals holds; NULL: there is none. */
const cJSON *json_find(const cJSON *list, const char *name, const char *text);
/* The one object of an array whose `name` is this; NULL: there is none. */
const cJSON *json_named(const cJSON *list, const char *name);
/* Whether an array has this string. */
bool json_lists(const cJSON *list, const char *text);
