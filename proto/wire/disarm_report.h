/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How members report a suspension of failover. hold.c has the rules.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

enum { DISARM_NOTE_BYTES = 56, DISARM_MAX_MS = 24 * 3600 * 1000 };

struct disarm_report {
	uint64_t counter;             /* orders what was said; 0: nothing was */
	uint64_t by;                  /* the member where it was typed */
	uint32_t left_ms;             /* 0: it is over */
	bool holds;                   /* owners keep their roles without a majority */
	char note[DISARM_NOTE_BYTES]; /* why; see byte_of_text */
};
