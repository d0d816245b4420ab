/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Points in time as people type and read them: in local time, as date(1) shows it.
 */
#pragma once

#include <stdint.h>

#include "proto/base/error.h"

enum { MOMENT_BYTES = 32, ZONE_BYTES = 64 };

/* Parses a point in time: "10m" (ten minutes ago); "03:12" or "03:12:30" (the most recent such
 * time); "2026-12-20", with or without a time; or what `history --json` prints. `now` and *ms are
 * milliseconds since 1970. Returns CODE_INVALID with a message for anything else. */
enum code moment_parse(const char *text, int64_t now, int64_t *ms, struct error *error);

/* Parses, like moment_parse, the end of a period that begins at `since` (0 if not given). "03:12"
 * is the first such time after `since`. Without `since`, a time that is still to come today is
 * refused with CODE_INVALID, because the user may mean yesterday. */
enum code moment_parse_end(const char *text, int64_t now, int64_t since, int64_t *ms,
                           struct error *error);

/* Formats a time as "Dec 20 03:12:30.123". */
void moment_format(int64_t ms, char out[MOMENT_BYTES]);
/* The name of the time zone at that moment: "CET". */
void moment_zone(int64_t ms, char out[ZONE_BYTES]);
