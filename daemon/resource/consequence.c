/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The same questions in the same order for every kind of trouble.
 */
#include "daemon/resource/consequence.h"

/* Probes end with the beginning of a stop, and may depend on what stops earlier. */
static bool is_expected(enum trouble trouble, const struct group_slot *slot, bool is_released)
{
	return trouble == TROUBLE_STALE && !slot->is_failed &&
	       (is_released || group_slot_is_leaving(slot));
}

static bool restart_helps(enum trouble trouble, const struct group_slot *slot, struct instant now)
{
	switch (trouble) {
	case TROUBLE_FAILED:
		/* A critical resource that never came up since the role was started is no better
		 * after a second try here; another node may do. */
		return (slot->was_up || !slot->options.critical) &&
		       group_slot_restarts(slot, now) < slot->options.restarts;
	case TROUBLE_STALE:
		/* Until it is down it may hang, and its restart with it. */
		return slot->state == SLOT_DOWN || slot->state == SLOT_WAITING ||
		       slot->state == SLOT_STARTING;
	case TROUBLE_UNFIT:
		break;
	}
	return false;
}

enum consequence consequence_of(enum trouble trouble, const struct group_slot *slot,
                                struct circumstances circumstances)
{
	if (is_expected(trouble, slot, circumstances.is_released))
		return CONSEQUENCE_NONE;
	const enum consequence consequence = restart_helps(trouble, slot, circumstances.now)
	                                         ? CONSEQUENCE_RESTART
	                                     : slot->options.critical ? CONSEQUENCE_FAILOVER
	                                                              : CONSEQUENCE_OMISSION;
	/* An unfit resource cannot be started, whether or not someone is at work on it. */
	if (trouble == TROUBLE_UNFIT && consequence == CONSEQUENCE_OMISSION)
		return consequence;
	return circumstances.is_maintained ? CONSEQUENCE_DEFERRED : consequence;
}
