/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How values look in the status document: numbers, milliseconds, text fit for terminals and
 * parsers. Knows no member and no daemon.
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
/* The text, or null when it is empty or `says` is false; what does not print becomes "?". */
void json_text(cJSON *to, const char *name, const char *text, bool says);
/* The name of the member with this index; null for NO_MEMBER. */
void json_member(cJSON *to, const char *name, const struct setup *setup, uint8_t member);
void json_sentence(cJSON *list, const char *sentence);
/* "refused": only what was refused at all. */
void json_refused(cJSON *to, const uint64_t counts[REFUSALS]);
