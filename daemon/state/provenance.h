/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Recognizes a state that was restored from a backup. Each write notes facts of the host that a
 * restore cannot bring back, and each start compares them with the present ones.
 *
 * A restore that makes a new file changes the identity of the state file. A restore that writes
 * over the existing file does not. For that case an empty *serial file*, "serial.N", has the number
 * of the last write in its name. Such a restore either leaves a serial file that is ahead of the
 * state, or deletes it and recreates the old one with another identity. A restore of a whole
 * virtual machine changes only its generation id, and a disk image in another machine meets
 * another system UUID.
 *
 * A false alarm on all members would stop the cluster. So modification and change times, owners and
 * device numbers are not used, no time is compared with a clock, and a fact that is unknown on
 * either side proves nothing.
 */
#pragma once

#include <stdint.h>

#include "daemon/platform/files.h"

/* Digests of the IDs that the firmware reports for this machine. A value of 0 means unknown. */
struct machine_identity {
	uint64_t vm_generation, system_uuid;
};

/* The facts about the host that are stored with each write of the state. A value of 0 means
 * unknown. */
struct provenance {
	uint64_t serial;
	struct file_identity state_file, serial_file;
	struct machine_identity machine;
};

/* Returns the identity of this machine. May block briefly. */
struct machine_identity provenance_machine(void);

/* Returns the present facts of the state file at `path`, with `machine` as given. Blocks. */
struct provenance provenance_read(const char *path, struct machine_identity machine);

/* Compares the stored facts with the present ones. Returns a static sentence that names the sign of
 * a restore, or NULL if there is none. */
const char *provenance_mismatch(const struct provenance *noted, const struct provenance *present);

/* Leaves exactly one serial file beside `path`, with this number. The state with that number must
 * already be on disk. Blocks. Failures are ignored: a serial file that is missing or behind raises
 * no alarm. */
void provenance_set_serial(const char *path, uint64_t serial);
