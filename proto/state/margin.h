/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How long a lease has to be here. Whether this member owns a role or not, it measures how old the
 * newest page became that a majority had answered, before the majority answered another. That takes
 * in the network, pauses of hosts, and how busy they are. For display; no decision depends on it.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/limits.h"

/* Eight classes for each doubling, from a millisecond to some hours. */
enum { MARGIN_CLASSES = 192 };

struct margin {
	struct instant
	    answered[MEMBERS_MAX]; /* the newest page of this incarnation that each has heard */
	struct instant majority;   /* the same of a majority; 0: not yet */
	uint64_t count;
	uint32_t classes[MARGIN_CLASSES];
};

struct step;

/* A page of `sender` says that it heard what this member sent at `echoed`; INSTANT_PAST: nothing.
 */
void margin_hear(struct step *step, uint8_t sender, struct instant echoed);

/* The longest that falls into this class. */
struct span margin_limit(unsigned class);
