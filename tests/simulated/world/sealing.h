/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Lets the hosts of a world talk in real datagrams: each process has its own statement and
 * admission. Every admitted page must be the one that was sent, byte for byte, so a renewal leads
 * to the same decisions as the pages that it stands for. A checkpoint does not include this.
 */
#pragma once

#include <stdint.h>

#include "proto/wire/heartbeat.h"
#include "tests/simulated/world/agenda.h"

struct sealing;
struct world;

/* Of all runs so far. */
struct sealing_counts {
	uint64_t whole, renewed; /* admitted pages */
	uint64_t cloned;         /* those of them that a clone sent */
	uint64_t twins, replays;
};

/* For world.sealing. */
struct sealing *sealing_open(void);
/* Both accept NULL. */
void sealing_close(struct sealing *sealing);
void sealing_reset(struct sealing *sealing);

/* Adds a page to the heartbeat of a host; and sends that, if it has any. */
void sealing_add(struct world *world, uint8_t host, const struct heartbeat *page);
void sealing_send(struct world *world, uint8_t host);

/* Admits a datagram, and steps the member with its pages. */
void sealing_receive(struct world *world, uint8_t host, const struct happening *item);

/* Until the process ends or the network is healed, a copy of its memory sends other statements
 * with the same key and stamps. It has no member of its own, which would be a second vote. */
void sealing_clone(struct world *world, uint8_t host);

struct sealing_counts sealing_counts(const struct sealing *sealing);
