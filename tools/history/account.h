/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What is said about the cause of an outage. The cause is the one that a daemon has recorded, and
 * is never derived from other entries: those only add what else was observed. Pure.
 */
#pragma once

#include "tools/history/outage.h"

enum { ACCOUNT_BYTES = 640 };

/* All pointers are borrowed. */
struct account {
	char text[ACCOUNT_BYTES];
	enum cause_code code;                /* CAUSE_UNKNOWN if no cause is recorded */
	const struct journal_entry *command; /* the command that led to the outage, or nullptr */
	const char *asked_on;                /* the member on which the command was run, or "" */
	/* Planned work began the outage, and nothing has failed during it. */
	bool is_planned;
};

void account_make(const struct incident *incident, struct account *account);
