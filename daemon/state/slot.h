/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The format of one of the two slots of the state file. The decoder accepts any input.
 *
 * All integers are big-endian:
 *   0  8  serial number of the write, from 1
 *   8 16  number and birth time of the state file
 *  24 16  number and birth time of the serial file
 *  40  8  generation id of the virtual machine
 *  48  8  digest of the system UUID
 *  56  2  length of the state
 *  58  -  the state, as state_file.h describes it, with its version
 *   -  32 BLAKE2b-256 of everything before
 * The rest of the slot has no meaning.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "daemon/state/provenance.h"

enum {
	/* A slot's size is a multiple of the block size, so that a torn write reaches only one
	 * slot. */
	SLOT_BYTES = 16384,
	SLOT_HEAD_BYTES = 58,
	SLOT_SUM_BYTES = 32,
	SLOT_STATE_BYTES = SLOT_BYTES - SLOT_HEAD_BYTES - SLOT_SUM_BYTES,
};

struct slot {
	struct provenance provenance;
	const uint8_t *state; /* borrowed */
	size_t length;        /* at most SLOT_STATE_BYTES */
};

/* Encodes the slot into `bytes`. Returns the number of bytes used, and leaves the rest
 * untouched. */
size_t slot_encode(const struct slot *slot, uint8_t bytes[SLOT_BYTES]);

/* Decodes a slot from at most `length` bytes, into which slot->state then points. Returns false and
 * leaves *slot untouched if the slot is damaged. */
bool slot_decode(const uint8_t *bytes, size_t length, struct slot *slot);
