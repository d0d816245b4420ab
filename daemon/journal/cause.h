/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The cause of an incident in words, as the member that wrote the journal can know it. Pure.
 */
#pragma once

#include "daemon/journal/incident.h"

enum { CAUSE_BYTES = 512 };

struct cause {
	char text[CAUSE_BYTES];
	/* The entry with which the role went down, as far as that was seen; NULL: it was not. */
	const struct journal_entry *loss;
	const char *knows_more; /* a member; "": none; borrowed */
	bool is_certain;        /* nobody knows the cause better, although one may know more */
};

void cause_find(const struct incident *incident, struct cause *cause);
