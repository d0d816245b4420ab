/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sentences about the passive witness; see passive.c.
 */
#include "proto/explain/note_witness.h"

#include <stdio.h>

void note_witness_needed(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: its lease needs the vote of %s: too few other members answer",
	         w->role, w->peer);
}

void note_witness_spare(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: members alone are a majority again; %s is not needed", w->role,
	         w->peer);
}

void note_witness_empty(const struct words *w, char *out, size_t size)
{
	const char *why = w->note->count == 0
	                      ? "has no votes yet"
	                      : "has lost votes, as when a backup or an empty disk takes its place";

	snprintf(out, size,
	         "%s %s: it votes after a minute with a majority of members that have their state; "
	         "without them it takes force-quorum",
	         w->peer, why);
}

void note_witness_votes(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s votes", w->peer);
}
