/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Ordering constraints and restart policy. Nothing starts before what it needs is up, and nothing
 * stops before what needs it is down.
 */
#include "daemon/resource/engine/slot.h"

#include <string.h>

/* Whether those that need it have to wait. A resource that is not critical holds up the others only
 * until it has failed once. */
static bool holds_up(const struct group_slot *slot)
{
	if (slot->state == SLOT_UP || slot->options.is_in_background || slot->is_omitted)
		return false;
	return slot->options.critical || slot->options.is_persistent || !slot->has_failed;
}

slot_set group_slots_blocked(const struct group_slot *slots, uint8_t count)
{
	slot_set missing = 0, blocked = 0;
	for (uint8_t i = 0; i < count; i++) {
		missing |= (slot_set)holds_up(&slots[i]) << i;
		if (slots[i].is_omitted)
			blocked |= slot_bit(i);
		else if (slots[i].is_restarting)
			blocked |= slots[i].options.dependents;
	}
	for (uint8_t i = 0; i < count; i++)
		blocked |= (slot_set)((slots[i].options.needs & missing) != 0) << i;
	return blocked;
}

/* Whether it is pending, or is being stopped in order to start again. */
static bool group_slot_is_leaving(const struct group_slot *slot)
{
	return slot->state == SLOT_PENDING || slot->state == SLOT_RESTARTING ||
	       slot->state == SLOT_CLEARING;
}

/* A failed resource waits only for what it restarts. A working one also keeps the order with all
 * that stop at the same time. */
bool group_slot_must_wait(const struct group_slot *slots, uint8_t count, uint8_t index)
{
	const struct group_slot *slot = &slots[index];
	for (uint8_t i = 0; i < count; i++)
		if (group_slot_is_leaving(&slots[i]) &&
		    (slots[i].options.needs >> index & 1) != 0 &&
		    (!slot->is_failed || (slot->options.dependents >> i & 1) != 0))
			return true;
	return false;
}

slot_set group_slots_needed(const struct group_slot *slots, uint8_t count)
{
	slot_set needed = 0;
	for (uint8_t i = 0; i < count; i++)
		needed |= slots[i].state != SLOT_DOWN ? slots[i].options.needs : 0;
	return needed;
}

uint8_t group_slot_restarts(const struct group_slot *slot, struct instant now)
{
	uint8_t count = 0;
	struct instant begin = instant_minus(now, slot->options.window);
	for (uint8_t i = 0; i < slot->recent_count; i++)
		count += instant_before(begin, slot->recent[i]);
	return count;
}

void group_slot_count_restart(struct group_slot *slot, struct instant now)
{
	if (slot->recent_count == CONFIG_TIMES_MAX) {
		memmove(slot->recent, slot->recent + 1,
		        (CONFIG_TIMES_MAX - 1) * sizeof slot->recent[0]);
		slot->recent_count--;
	}
	slot->recent[slot->recent_count++] = now;
	slot->restarts++;
}

/* A script whose stop was killed counts as down only after a second stop, which may use up its
 * time-out as well. */
bool group_slot_is_hopeless(const struct group_slot *slot, struct span interval)
{
	return span_times(interval, slot->times_stuck).ns >=
	       span_times(slot->options.stop_timeout, 2).ns;
}

void group_slot_retime(struct group_slot *slot, struct span start, struct span stop)
{
	slot->options.start_timeout = start;
	slot->options.stop_timeout = stop;
	if (slot->state == SLOT_STARTING)
		slot->until = instant_plus(slot->since, start);
	else if (slot->state == SLOT_STOPPING || slot->state == SLOT_RESTARTING)
		slot->until = instant_plus(slot->since, stop);
}

/* --- consequences */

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
	/* An unfit resource cannot be started, even during a maintenance. */
	if (trouble == TROUBLE_UNFIT && consequence == CONSEQUENCE_OMISSION)
		return consequence;
	return circumstances.is_maintained ? CONSEQUENCE_DEFERRED : consequence;
}
