/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The time of day as RFC 3339 text in UTC, with milliseconds. Pure and thread-safe, unlike the C
 * library's functions on some systems. Never for leases.
 */
#pragma once

#include <stdint.h>

/* Room for "2026-12-20T14:35:02.123Z" and the terminating zero. */
enum { UTC_BYTES = 25 };

/* Formats `ms`, the milliseconds since 1970. Times are clamped to the years 1970 to 9999. */
void utc_format(int64_t ms, char out[UTC_BYTES]);
/* Parses a time as utc_format writes it. Returns false if the text is not such a time. */
bool utc_parse(const char *text, int64_t *ms);
