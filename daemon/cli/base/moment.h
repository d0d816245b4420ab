/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Moments as people type and read them: in local time, as `date` shows it. Knows no
 * option and no journal.
 */
#pragma once

#include <stdint.h>

#include "proto/base/error.h"

enum { MOMENT_BYTES = 32, ZONE_BYTES = 64 };

/* Since 1970. */
int64_t moment_now(void);

/*
 * "10m" ago; "03:12" or "03:12:30", the last time it was that late; "2026-12-20", its beginning, or
 * with a time behind it; or what `history --json` prints. `now` and *ms: since 1970. CODE_INVALID
 * with a sentence.
 */
enum code moment_parse(const char *text, int64_t now, int64_t *ms, struct error *error);

/* Likewise the end of a time that begins at `since` (0: not said): "03:12" is the first time after
 * that it was, or will be, that late. Without a beginning, a time that is still to come today is
 * refused with CODE_INVALID: it may as well be meant for yesterday. */
enum code moment_parse_end(const char *text, int64_t now, int64_t since, int64_t *ms,
                           struct error *error);

/* "Dec 20 03:12:30.123" */
void moment_format(int64_t ms, char out[MOMENT_BYTES]);
/* The name of the time zone at that moment: "CET". */
void moment_zone(int64_t ms, char out[ZONE_BYTES]);
