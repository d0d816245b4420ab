/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The state file: loaded at startup, and written by a thread whenever the member's durable state
 * changes. At most one write is under way; a newer state replaces one that is waiting. A failed
 * write is retried until it succeeds, and nothing that depends on it happens before.
 *
 * Unlike the writer of other small files (io/writer.h), the store writes in place (slot_file.h),
 * tests the disk between writes, drops a waiting state when it is closed, and reports when its last
 * write has ended.
 */
#pragma once

#include <stdint.h>
#include <uv.h>

#include "daemon/state/state_file.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/state/snapshot_state.h"

enum store_origin {
	STORE_FOUND,    /* *durable is what was written last */
	STORE_SALVAGED, /* *durable is derived from an older state */
	STORE_LOST,     /* there was state, but none is usable; start as new */
	STORE_NONE,     /* this member never had any state */
};

/*
 * Reads DIR/state and changes nothing. `text`, which may be empty, says what was wrong with the
 * file.
 *
 * An older state is one that was restored (provenance.h), or the state.old that version 1 has left
 * beside a damaged file. It must not be believed, because this member may have voted and promised
 * since. That copy is only a lower bound. Its incarnation and reserved epochs, raised by what one
 * write can add, keep this member from reusing numbers. Its records and voters are no worse than
 * none. And without its state id the member has to be admitted again, like one that has lost
 * everything.
 *
 * Returns CODE_INVALID if the state belongs to another cluster or member, CODE_UNSUPPORTED if a
 * newer failoverd wrote it, and CODE_DENIED or CODE_SYSTEM if it cannot be read. In these cases the
 * daemon must refuse to run, not start as new.
 */
enum code store_load(const char *directory, const struct state_owner *owner,
                     struct durable *durable, enum store_origin *origin, struct error *text,
                     struct error *error);

/* Renames DIR/state to DIR/state.damaged for inspection, unless the disk is so full that the next
 * write needs its space. */
void store_set_aside(const char *directory);

/* The store calls these hooks from the event loop. */
struct store_hooks {
	void *context; /* borrowed until store_close's `closed` */
	void (*written)(void *context, uint64_t write_seq);
	/* Called on the first of a series of failures, and with NULL when a write succeeds
	 * again. */
	void (*trouble)(void *context, const struct error *error);
};

struct store;

enum code store_open(struct store **store, uv_loop_t *loop, const char *directory,
                     const struct state_owner *owner, const struct store_hooks *hooks,
                     struct error *error);
/* Writes and syncs the state before returning. Use this only at startup. */
enum code store_write_now(struct store *store, const struct durable *durable, struct error *error);
/* Copies *durable for a background write, and returns at once. The `written` hook is called later,
 * with this write_seq or a newer one. */
void store_write(struct store *store, const struct durable *durable, uint64_t write_seq);
/* Starts monitoring the disk; call this after a first write. From then on the `trouble` hook is
 * also called within a second or so when the disk refuses writes or hangs, and within a minute when
 * writes would fail for another reason. */
void store_watch(struct store *store);
/* Returns whether the disk has just completed a write within `limit`. If not, starts a trial write,
 * and the caller asks again some milliseconds later. Also returns false while a state is still to
 * be written, because the next worker could not start without that write. Does not block. */
bool store_probe(struct store *store, struct span limit);
/* How long successful writes took, with their syncs. */
struct store_times {
	struct span last, slowest;
};
/* Returns the write times since store_open. A write in progress counts once it has taken longer
 * than the last one. */
struct store_times store_times(const struct store *store);
/* Returns what is wrong with the disk, or NULL if the last write succeeded and nothing suggests
 * that the next would fail. */
const char *store_trouble(const struct store *store);
/* Finishes a write that is under way, drops one that is waiting, and frees the store. */
void store_close(struct store *store, void (*closed)(void *context), void *context);

/* --- loading with log messages, and the request to join */

struct log;

struct state_source {
	const char *directory; /* the state directory */
	struct state_owner owner;
	struct log *log;
	const char *head; /* prefix of each log line; may be "" */
};

/* Loads this member's stored state, logs the outcome, and sets a damaged file aside. Blocks. If
 * *remembered is true, *durable is set; otherwise the member starts as new. */
enum code state_load(const struct state_source *source, struct durable *durable, bool *remembered,
                     struct error *error);

/* A request to join is a file in the state directory until the state itself records it. So it
 * survives a crash, applies to one start rather than to each worker, and works when a service
 * manager runs the command. These functions block. */
enum code join_flag_set(const char *directory, struct error *error);
bool join_flag_is_set(const char *directory);
void join_flag_clear(const char *directory);
