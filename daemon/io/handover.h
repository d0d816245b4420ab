/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The hand-over record: what the parts of a worker leave to the next worker of this boot, as values
 * by section and key. It is kept in memory, and saved as the file `handover` in the run directory.
 *
 * A file that is damaged, or of another boot or version, counts as empty. So "never two copies"
 * must not depend on the record: votes are in the ledger, and what runs is in the run records. The
 * checksum detects damage, not forgery: each part validates the values that it reads.
 *
 * Every function accepts NULL for the record, which is then empty and stores nothing. All are for
 * the thread of the loop.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "daemon/base/keyvalue.h"
#include "proto/base/error.h"

/* These numbers are stored in the file. A section gets a new number if its values change their
 * meaning. */
enum handover_section {
	HANDOVER_RESOURCES = 1,
	HANDOVER_MAINTENANCE = 2,
	HANDOVER_STRAYS = 3,
	HANDOVER_STOP_TIMES = 4,
	HANDOVER_HOOKS = 5,
	HANDOVER_PENALTIES = 6,
	HANDOVER_NOTIFY_STATE = 7,
	HANDOVER_CONNECTIONS = 8,
	HANDOVER_READINESS = 9,
	HANDOVER_OBSERVATIONS = 10, /* see handover_carry */
	HANDOVER_YIELDS = 11,
	HANDOVER_CAUSES = 15,
	/* keyed by name, for a start that judges a configuration edit */
	HANDOVER_RUNNING_STRAYS = 20,
	HANDOVER_DISK_PATHS = 25,
	HANDOVER_ABANDONED = 26,
	HANDOVER_LANDMARKS = 27,
};

enum {
	HANDOVER_KEY_BYTES = 128,    /* with the terminating zero */
	HANDOVER_TEXT_BYTES = 12288, /* the limit for a struct stored as text */
	HANDOVER_ENTRIES_MAX = 2048,
	/* the limit for all entries; connections may take half */
	HANDOVER_BYTES_MAX = 2 * 1024 * 1024,
	/* Changes within this time share one write, so the write comes after a takeover or a
	 * move. */
	HANDOVER_DELAY_MS = 20,
};

struct handover;
struct log;

/* Reads the record, blocking only on an in-memory file system. Borrows the arguments until closed.
 * A command passes NULL for `loop` and `log`, and its changes are never saved. Returns NULL if
 * memory runs out or the boot ID is unavailable. */
struct handover *handover_open(const char *run_dir, uv_loop_t *loop, struct log *log);
/* Saves the last changes and frees the record. The loop has to run once more afterwards. */
void handover_close(struct handover *record);

/* Returns the value, or NULL and a length of 0. The bytes are not aligned, and are borrowed until
 * the next change of the record. */
const void *handover_find(struct handover *record, enum handover_section section, const char *key,
                          size_t *length);
/* Copies a value of exactly `size` bytes. Returns false, and leaves `value` unchanged, if there is
 * no such value. */
bool handover_get(struct handover *record, enum handover_section section, const char *key,
                  void *value, size_t size);
/* Stores a copy of the value, without I/O; an unchanged value causes no write. A full record first
 * drops the entries that this worker has never used, such as those of removed roles. If the value
 * still does not fit, the key is removed and a warning is logged. */
void handover_put(struct handover *record, enum handover_section section, const char *key,
                  const void *value, size_t length);
void handover_remove(struct handover *record, enum handover_section section, const char *key);

/* These load and save a struct as text, which other versions can read and whose strings and flags
 * are valid when loaded. Loading returns false if there is no valid value; `object` may then be
 * partly filled. */
bool handover_load(struct handover *record, enum handover_section section, const char *key,
                   const struct keyvalue_format *format, void *object);
void handover_save(struct handover *record, enum handover_section section, const char *key,
                   const struct keyvalue_format *format, const void *object);

enum handover_direction { HANDOVER_LOAD, HANDOVER_SAVE };

/* Saves or loads counters and last results, which change too often to be saved each time. A part
 * saves them when it closes, and loads them when it opens. The worker clears their section once it
 * has started, and at a shutdown: so they outlast only a reload, and are never out of date. */
void handover_carry(struct handover *record, enum handover_direction direction, const char *subject,
                    const struct keyvalue_format *format, void *object);
/* Removes all entries of the section. */
void handover_clear(struct handover *record, enum handover_section section);

/* Saves pending changes now, for a change that must survive a crash within HANDOVER_DELAY_MS.
 * Blocks on a file system in memory. A failed write is logged, and repeated every second. */
void handover_flush(struct handover *record);
