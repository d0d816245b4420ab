/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Interference with a virtual address: other programs that remove it, and other hosts that claim
 * it. Pure.
 *
 * Restoring a removed address is a repair, not a failure: it is back before clients notice, however
 * often that happens, and moving the role would cost more. Three limits contain a program that
 * keeps removing it. The log gets the first repair, and then counts with back-off. Beyond
 * REPAIRS_AT_ONCE in a second, repairs are REPAIRS_PAUSE_MS apart, which bounds their cost. An
 * address that is gone for more than half of a second despite repairs is unusable here: that is a
 * failure, and another node may do better.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "config/address.h"
#include "proto/base/clock.h"

enum {
	REPAIRS_MINUTE_S = 60,
	REPAIRS_AT_ONCE = 50, /* in a second; each may cost two milliseconds of a processor */
	REPAIRS_PAUSE_MS = 8,
	/* In a second: fewer than this may be one long pause of this process, and prove nothing. */
	REPAIRS_MANY = 20,
	REPAIRS_TRIES = 5, /* of one repair */
	REPAIRS_BY_BYTES = 48,
	REPAIRS_TEXT_BYTES = 128,
};

/* All zero: there was none. */
struct repairs {
	bool is_open;              /* removed and not yet restored */
	unsigned misses;           /* of this repair */
	struct instant gone_at;    /* of the last */
	struct instant back_at;    /* when it was last restored */
	char by[REPAIRS_BY_BYTES]; /* the last remover; "": unknown */
	uint32_t total, logged;    /* of all; of those the log has */
	int64_t second;            /* of the clock; the newest that `counts` holds */
	uint16_t counts[REPAIRS_MINUTE_S];
	struct instant window; /* the second over which repairs are judged */
	uint32_t in_window;
	struct span away;      /* in that window */
	struct instant log_at; /* not before */
	struct span pause;     /* between the last line and that */
};

/* The address is unexpectedly gone; ignored while a repair is open. `by` may be "". True: repairs
 * do not help, which counts as a failure. */
bool repairs_begin(struct repairs *repairs, const char *by, struct instant now);
/* The earliest time at which it may be restored. */
struct instant repairs_due(const struct repairs *repairs);
/* Restoring it failed. True: retry, as it may have been removed midway; false: give up. */
bool repairs_miss(struct repairs *repairs);
/* It is restored. True: a log line is due. */
bool repairs_end(struct repairs *repairs, struct instant now);
/* Abandons the open repair. */
void repairs_give_up(struct repairs *repairs);

/* When the next log line is due; INSTANT_NEVER: all repairs are logged. */
struct instant repairs_log_at(const struct repairs *repairs);
/* A line is being logged. True: it is the first; false: it is a count. */
bool repairs_mark_logged(struct repairs *repairs, struct instant now);

unsigned repairs_last_minute(const struct repairs *repairs, struct instant now);
/* "removed 40 times in the last minute; last by process 7 (ip)", "" when there was none. */
void repairs_text(const struct repairs *repairs, struct instant now, char text[REPAIRS_TEXT_BYTES]);

/* Address conflicts. Two hosts that answered each other's every claim would flood the link; one
 * that never answered would leave its neighbours with a stale entry after one wrong frame. So the
 * first claim is answered at once, and later ones with back-off. */

enum { STATION_TEXT_BYTES = 18 };

/* All zero: there was none. */
struct address_conflict {
	uint32_t signs;
	uint8_t station[STATION_BYTES]; /* of the last */
	struct instant heard_at;        /* likewise */
	struct instant answer_at;       /* not before */
	struct span pause;              /* between the last answer and that */
	struct instant began_at;        /* the first claim of the present series */
	struct span gaps[2];            /* between its last three claims; 0: there were fewer */
};

/* Counts a claim. True: answer and log it. */
bool address_conflict_count(struct address_conflict *conflict, const uint8_t station[STATION_BYTES],
                            struct instant now);
/* Whether the claims have continued for seconds, and the next one is not overdue. */
bool address_conflict_persists(const struct address_conflict *conflict, struct instant now);
/* "02:00:5e:00:53:01" */
void station_format(const uint8_t station[STATION_BYTES], char text[STATION_TEXT_BYTES]);
