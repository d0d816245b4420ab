/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Exponential back-off for repeated log lines, which would otherwise fill the log. Pure.
 */
#pragma once

#include <stdbool.h>

enum { LOG_THROTTLE_BYTES = 160 };

/* All zero: nothing was logged yet. */
struct log_throttle {
	char text[LOG_THROTTLE_BYTES]; /* as far as it fits */
	unsigned times;                /* in a row */
};

/* Counts it. True: it is another than the last, or that for the 2nd, 4th, 8th ... time. */
bool log_throttle_is_due(struct log_throttle *throttle, const char *text);
