/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Nothing starts before what it needs is up, and nothing stops before what needs it is down.
 */
#include "daemon/resource/group_slot.h"

/* Whether those that need it have to wait. A resource that is not critical holds up the others only
 * until it has failed once. */
static bool holds_up(const struct group_slot *slot)
{
	if (slot->state == SLOT_UP || slot->options.is_in_background)
		return false;
	return slot->options.critical || !slot->has_failed;
}

uint16_t group_slots_missing(const struct group_slot *slots, uint8_t count)
{
	uint16_t missing = 0;
	for (uint8_t i = 0; i < count; i++)
		missing |= (uint16_t)(holds_up(&slots[i]) << i);
	return missing;
}

uint16_t group_slots_needed(const struct group_slot *slots, uint8_t count)
{
	uint16_t needed = 0;
	for (uint8_t i = 0; i < count; i++)
		needed |= slots[i].state != SLOT_DOWN ? slots[i].options.needs : 0;
	return needed;
}

void group_slot_retime(struct group_slot *slot, struct span start, struct span stop)
{
	slot->options.start_timeout = start;
	slot->options.stop_timeout = stop;
	if (slot->state == SLOT_STARTING)
		slot->until = instant_plus(slot->since, start);
}
