/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Exponential back-off for repeated log lines, which would otherwise fill the log. Pure.
 */
#pragma once

enum { LOG_THROTTLE_BYTES = 160 };

/* A zeroed throttle means that nothing has been logged yet. */
struct log_throttle {
	char text[LOG_THROTTLE_BYTES]; /* the last message, truncated to fit */
	unsigned times;                /* how many times in a row the last message has occurred */
};

/* Counts the message. Returns true if it should be logged: it differs from the last message, or
 * occurs for the 2nd, 4th, 8th ... time in a row. */
bool log_throttle_is_due(struct log_throttle *throttle, const char *text);
