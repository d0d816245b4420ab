/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A replica of a busy primary is always a little behind, so its lag is measured in time, as by
 * Kafka's replica.lag.time.max.ms (KIP-16): the primary's position is marked, and a replica that
 * reaches the mark has all that the primary had at that time.
 */
#include "proto/replica/progress.h"

#include "proto/base/setup.h"

static void mark(struct progress *progress, const struct copy_status *status, uint8_t member)
{
	progress->mark = status->position;
	progress->marked_at = status->asked_at;
	progress->is_mark_awaited = set_has(status->waits_for, member);
}

static void check(struct progress *progress, const struct copy_status *status, uint8_t member)
{
	if (!set_has(status->connected, member) || status->confirmed[member] < progress->mark)
		return;
	progress->caught_up_at = progress->marked_at;
	progress->has_caught_up = true;
	/* Rule R4 of in_sync.c: if the primary has waited for the replica since the mark, every
	 * write that was acknowledged without the replica lies before the mark. */
	progress->has_all = progress->is_mark_awaited;
	mark(progress, status, member);
}

void progress_begin(struct progress *progress, const struct copy_status *status, uint8_t member)
{
	*progress = (struct progress){.caught_up_at = status->asked_at,
	                              .diverged_at = INSTANT_NEVER,
	                              .dropped = progress->dropped};
	mark(progress, status, member);
}

void progress_hear(struct progress *progress, const struct copy_status *status, uint8_t member)
{
	const bool is_awaited = set_has(status->waits_for, member);
	if (!is_awaited || !set_has(status->connected, member))
		progress_doubt(progress);
	progress->was_connected |= set_has(status->connected, member);
	check(progress, status, member);
	if (is_awaited && !progress->is_mark_awaited)
		mark(progress, status, member);
	check(progress, status, member); /* the replica may have reached the new mark, too */
}

void progress_doubt(struct progress *progress)
{
	progress->is_mark_awaited = progress->has_all = false;
}

struct span progress_lag(const struct progress *progress, const struct copy_status *status)
{
	return instant_since(status->asked_at, progress->caught_up_at);
}
