/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The state file on disk: two slots (slot.h) and a block for trial writes. The file gets all its
 * space when it is made. After that it is overwritten in place, which needs neither free space nor
 * a rename.
 *
 * Every state goes into both slots, and the first is synced before the second is touched. So a
 * power cut tears at most one slot. A write counts only when both are synced, so every intact slot
 * holds all that this member has acknowledged. If the slots took turns instead, a reader could not
 * tell a torn write from later damage to the newest slot, and would believe an outdated state.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "daemon/state/slot.h"
#include "proto/base/error.h"

enum {
	SLOT_COUNT = 2,
	SLOT_FILE_TRIAL_BYTES = 4096,
	SLOT_FILE_BYTES = SLOT_COUNT * SLOT_BYTES + SLOT_FILE_TRIAL_BYTES,
};

struct slot_choice {
	unsigned intact;  /* the number of intact slots; if 0, the other fields are zero */
	unsigned index;   /* the index of the newest intact slot */
	struct slot slot; /* the newest intact slot, which points into the file's bytes */
};

/* Finds the newest intact slot in the bytes of a file. */
struct slot_choice slot_file_choose(const uint8_t *bytes, size_t length);

/* The following functions block, and fail with the codes of file_failure. */

/* Stores an encoded state, which survives a power cut when this returns CODE_OK. A file that is
 * missing or has the wrong size is recreated, and only that needs free space. */
enum code slot_file_write(const char *path, const uint8_t *state, size_t length,
                          struct machine_identity machine, struct error *error);

/* Writes and syncs the file's trial block, to learn whether the disk accepts writes. */
enum code slot_file_try(const char *path, struct error *error);

/* Returns whether the file is intact, holds this state, and would not be mistaken for a restored
 * file. */
bool slot_file_holds(const char *path, const uint8_t *state, size_t length);
