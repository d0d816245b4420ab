/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The time of day as RFC 3339 text in UTC, with milliseconds. Pure and thread-safe, unlike the C
 * library's functions on some systems. Never for leases.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* "2026-12-20T14:35:02.123Z" and its zero. */
enum { UTC_BYTES = 25 };

/* `ms` since 1970; times before that and after the year 9999 become the nearest one between. */
void utc_format(int64_t ms, char out[UTC_BYTES]);
/* False: the text is no such time. */
bool utc_parse(const char *text, int64_t *ms);
