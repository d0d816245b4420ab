/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A sentence that comes again and again, told more and more rarely: what is tried every few seconds
 * for as long as it takes would fill the log. Pure; writes nothing.
 */
#pragma once

#include <stdbool.h>

enum { REFRAIN_BYTES = 160 };

/* All zero: nothing was told. */
struct refrain {
	char text[REFRAIN_BYTES]; /* as far as it fits */
	unsigned times;           /* in a row */
};

/* Counts it. True: it is another than the last, or that for the 2nd, 4th, 8th ... time. */
bool refrain_is_due(struct refrain *refrain, const char *text);
