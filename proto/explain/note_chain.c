/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sentences about who the voters are; see membership.c.
 */
#include "proto/explain/note_chain.h"

#include <inttypes.h>
#include <stdio.h>

#include "proto/base/generation.h"

void note_voters_differ(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s has a different voter set: its votes do not count here, nor "
	         "ours there",
	         w->peer);
}

void note_file_voters_differ(const struct words *w, char *out, size_t size)
{
	(void)w;
	snprintf(out, size,
	         "the configuration file has a different voter set than this cluster was started "
	         "with; keeping the old one (to change it: set-voters)");
}

void note_generation(const struct words *w, char *out, size_t size)
{
	const struct note *note = w->note;
	const char *who = note->peer == NO_MEMBER ? "a former member" : w->peer;
	const char *what = note->total != 0 ? " has no vote for now (dynamic)" : " has no vote";
	if (note->detail == CHANGE_ADD)
		what = " has a vote";
	if (note->detail == CHANGE_ADD && note->peer == NO_MEMBER)
		who = "a member that this file does not name";
	if (note->detail != CHANGE_ADD && note->detail != CHANGE_REMOVE) {
		who = "";
		what =
		    note->detail == CHANGE_RENEW ? "the voters stay" : "caught up with the others";
	}
	snprintf(out, size, "generation %" PRIu64 ": %s%s; a majority is %" PRIu32 " of %" PRIu32,
	         note->epoch, who, what, note->count / 2 + 1, note->count);
}

void note_generation_doubted(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s alone says that the voters have changed, which is not believed; if the quorum "
	         "was forced there, start this member again with run --join",
	         w->peer);
}

void note_forced(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "quorum was forced on %s%s: %s",
	         w->note->peer == NO_MEMBER ? "a former member" : w->peer,
	         w->note->detail != 0 ? ", with no other member running" : "",
	         w->note->text == NULL ? "" : w->note->text);
}

void note_force_open(const struct words *w, char *out, size_t size)
{
	(void)w;
	snprintf(out, size,
	         "the forced quorum is open: all its voters were heard, and their "
	         "earlier promises are over");
}

void note_force_refused(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "refusing the forced quorum of %s: the other members may have a majority that it "
	         "does not know of; switch them off and force it again",
	         w->peer);
}

void note_joining(const struct words *w, char *out, size_t size)
{
	(void)w;
	snprintf(out, size, "joining: no vote until the running cluster is heard");
}

void note_join_over(const struct words *w, char *out, size_t size)
{
	(void)w;
	snprintf(out, size, "no longer joining");
}
