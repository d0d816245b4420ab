/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which entries of the journals tell an outage. Pure.
 */
#pragma once

#include "daemon/journal/incident.h"

enum { STEPS_MAX = 200 };

struct steps {
	unsigned count;
	const struct journal_entry *entries[STEPS_MAX]; /* borrowed */
	size_t left_out;                                /* between the two halves */
};

/* `command`: the one that caused the outage; NULL: none. *steps is all zero. */
void steps_find(const struct incident *incident, const struct journal_entry *command,
                struct steps *steps);
