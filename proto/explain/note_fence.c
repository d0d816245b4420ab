/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sentences about switching hosts off, one function each; note.c names them.
 */
#include "proto/explain/note_fence.h"

#include <inttypes.h>
#include <stdio.h>

void note_fencing(const struct words *w, char *out, size_t size)
{
	const bool is_pair = w->note->role == 0;
	snprintf(out, size, "%s%sfencing %s (incarnation %" PRIu64 ", at most %s): %s", w->role,
	         is_pair ? "" : ": ", w->peer, w->note->epoch, w->span,
	         is_pair ? "this node continues alone once it is off"
	                 : "it may still run the role, without quorum for a lease");
}

void note_fence_delayed(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "fencing %s in %s: if it is only cut off, it fences this node first",
	         w->peer, w->span);
}

void note_fence_barred(const struct words *w, char *out, size_t size)
{
	snprintf(
	    out, size,
	    "not fencing %s: it may have continued without this node; waiting for it (if it is "
	    "off and stays off: force-quorum --others-are-off)",
	    w->peer);
}

void note_partner_forgot(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s has lost its state and may have run alone before: skipping epochs; commands "
	         "given there meanwhile are lost, check status",
	         w->peer);
}

void note_alone_not_stored(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "cannot continue without %s: the state is not stored; %s until a write succeeds",
	         w->peer, w->note->detail != 0 ? "silent" : "waiting");
}

void note_fenced(const struct words *w, char *out, size_t size)
{
	snprintf(
	    out, size,
	    "%s fenced, power-off confirmed after %s: votes for its incarnations up to %" PRIu64
	    " are free",
	    w->peer, w->span, w->note->epoch);
}

void note_fence_failed(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s could not be fenced (%" PRIu32
	         " time%s in a row); not taking over its roles, retrying in %s",
	         w->peer, w->note->count, w->note->count == 1 ? "" : "s", w->span);
}

void note_fence_cancelled(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s need not be fenced any more; its agent may have powered it off already",
	         w->peer);
}

void note_freed_by_off(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: vote for %s at epoch %" PRIu64 " is free: %s %s", w->role, w->peer,
	         w->note->epoch, w->other,
	         w->note->count != 0 ? "reports that node powered off" : "had that node fenced");
}

void note_not_off(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s was not fenced: its fence agent reported success but the node is alive, or it "
	         "controls another host; fencing protects no role until that is repaired",
	         w->peer);
}

void note_called_off(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s reports that this host was fenced, but it is alive: the fence agent for this "
	         "host had no effect, or controls another host; fencing protects no role until "
	         "that is repaired",
	         w->peer);
}

void note_found_off(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s is powered off: no heartbeat for %s, and its fence agent confirms it to %s",
	         w->peer, w->span, w->other);
}

void note_status_works(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "the fence agent of %s reports it on after %s", w->peer, w->span);
}

void note_status_fails(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         w->note->count != 0
	             ? "the fence agent of %s reports it off, although it was heard just before: "
	               "check the agent, then reload"
	             : "the fence agent of %s reports no status: fencing with it is likely to fail",
	         w->peer);
}
