/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What has changed in the cluster lately, in sentences: found by comparing each status document
 * with the one before. Reads no clock.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>
#include <stdint.h>

enum { HISTORY_MAX = 100, HISTORY_TEXT_BYTES = 160 };

struct history_entry {
	int64_t unix_ms;
	bool is_bad; /* what people should look at first */
	char text[HISTORY_TEXT_BYTES];
};

/* Begins empty, with zeros. */
struct history {
	int64_t unix_ms; /* the time of what is noted next */
	uint64_t count;  /* the last HISTORY_MAX of them are kept */
	struct history_entry entries[HISTORY_MAX];
};

/* Notes what differs between two documents. */
void history_compare(struct history *history, const cJSON *before, const cJSON *after);
/* As printf: what no document tells. */
void history_note(struct history *history, bool is_bad, const char *format, ...)
    __attribute__((format(__printf__, 3, 4)));
/* An array of objects with the members `at` (milliseconds since 1970), `bad` and `text`, the latest
 * first. The caller frees it; NULL without memory. */
cJSON *history_json(const struct history *history);
