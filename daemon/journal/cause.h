/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The cause of an outage in words, as far as the journals at hand tell it. Pure.
 */
#pragma once

#include "daemon/journal/incident.h"

enum { CAUSE_BYTES = 512 };

/* All pointers are borrowed. */
struct cause {
	char text[CAUSE_BYTES];
	const struct journal_entry *command; /* that led to it; NULL: none is known */
	const char *asked_on;                /* where one was typed; "": nowhere */
};

void cause_find(const struct incident *incident, struct cause *cause);
