/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Points in time as people type and read them: in local time, as date(1) shows it.
 */
#pragma once

#include <stdint.h>

#include "proto/base/error.h"

enum { MOMENT_BYTES = 32, ZONE_BYTES = 64 };

/* Parses "10m" (ago); "03:12" or "03:12:30" (the last such time); "2026-12-20", with or without a
 * time; or what `history --json` prints. `now` and *ms: since 1970. CODE_INVALID with a
 * sentence. */
enum code moment_parse(const char *text, int64_t now, int64_t *ms, struct error *error);

/* Likewise for the end of a period that begins at `since` (0: not given): "03:12" is the first such
 * time after that. Without a beginning, a time that is still to come today is refused with
 * CODE_INVALID, as yesterday may be meant. */
enum code moment_parse_end(const char *text, int64_t now, int64_t since, int64_t *ms,
                           struct error *error);

/* "Dec 20 03:12:30.123" */
void moment_format(int64_t ms, char out[MOMENT_BYTES]);
/* The name of the time zone at that moment: "CET". */
void moment_zone(int64_t ms, char out[ZONE_BYTES]);
