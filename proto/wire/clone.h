/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Detects that two machines send as the same member. The pages of one are admitted, and those of
 * the other are authentic but refused as old. The result is only reported; no vote depends on it.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"

/* The evidence that one peer has a clone. It is initially all zero. */
struct clone_evidence {
	/* a bit for each path that had a new page since the last sign of a clone */
	uint8_t admitted_on;
	uint8_t signs;      /* how often new and old pages have alternated, clamped */
	struct span memory; /* how long a sign of a clone counts */
	struct instant first_at, last_at;
};

/* Notes an admitted page; `heartbeat` is its sender's heartbeat interval. */
void clone_note_admitted(struct clone_evidence *evidence, uint8_t path, struct span heartbeat);
/* Notes an authentic page that was refused as old, and is no copy of a recent datagram. */
void clone_note_refused(struct clone_evidence *evidence, uint8_t path, struct instant now);
/* Returns whether admitted and refused pages have alternated for seconds, and still do. */
bool clone_is_suspected(const struct clone_evidence *evidence, struct instant now);
