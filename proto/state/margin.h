/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Measures how long a lease has to be on this member. Whether or not the member owns a role, it
 * measures how old the newest page that a majority had answered became before the majority answered
 * another. That includes the network, pauses of hosts, and their load. The result is for display;
 * no decision depends on it.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/limits.h"

/* The histogram has eight classes for each doubling, from a millisecond to some hours. */
enum { MARGIN_CLASSES = 192 };

struct margin {
	/* For each member, when this incarnation sent the newest page that the member has heard. */
	struct instant answered[MEMBERS_MAX];
	/* when the newest page that a majority has heard was sent; 0 if none yet */
	struct instant majority;
	uint64_t count;
	uint32_t classes[MARGIN_CLASSES];
};

struct step;

/* Records that `sender` has heard the page that this member sent at `echoed`, which is INSTANT_PAST
 * if the sender echoes nothing. */
void margin_hear(struct step *step, uint8_t sender, struct instant echoed);

/* Returns the longest time that falls into this class of the histogram. */
struct span margin_limit(unsigned class);
