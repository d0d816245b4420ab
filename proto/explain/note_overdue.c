/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What is said of a release that nothing has proved. Decides nothing.
 */
#include "proto/explain/note_overdue.h"

#include <inttypes.h>
#include <stdio.h>

#include "proto/base/setup.h"

void note_may_run(const struct words *w, char *out, size_t size)
{
	if (w->note->peer == NO_MEMBER && w->note->span.ns < 0)
		snprintf(out, size,
		         "%s: epoch %" PRIu64 " may still run here: a stop has failed; keeping the "
		         "lease until it succeeds or an operator clears it",
		         w->role, w->note->epoch);
	else if (w->note->peer == NO_MEMBER)
		snprintf(out, size,
		         "%s: epoch %" PRIu64
		         " may still run here: not confirmed down %s after its lease expired; "
		         "other nodes may start it; repeating the stop",
		         w->role, w->note->epoch, w->span);
	else
		snprintf(out, size,
		         "%s: may still run on %s, too: epoch %" PRIu64
		         " is not confirmed down there",
		         w->role, w->peer, w->note->epoch);
}

void note_proven_down(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: confirmed down on %s, where it might still have run", w->role,
	         w->peer);
}
